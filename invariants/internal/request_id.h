// What the log invariants know of a RequestId (core/protocol.h), whatever its fields are called.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_REQUEST_ID_H_
#define STAMPEDE_INVARIANTS_INTERNAL_REQUEST_ID_H_

#include <concepts>
#include <cstdint>
#include <string>
#include <utility>

#include "stampede/core/fingerprint.h"
#include "stampede/core/show.h"

namespace stampede::internal {

// A client and the number of its request, which is 0 if no client has requested the entry. Any
// other kind of id counts as a client with one request.
template <class Id>
std::pair<std::uint64_t, std::uint64_t> ClientAndRequest(const Id& id) {
  if constexpr (requires { Mix(id.client, id.request); }) {
    return {id.client, id.request};
  } else {
    return {Fingerprint(id), id == Id() ? 0 : 1};
  }
}

template <class Request>
std::string NameOfRequest(const Request& request) {
  if constexpr (requires { request.Name(); }) {
    return request.Name();
  } else {
    return Show(request);
  }
}

}  // namespace stampede::internal

#endif  // STAMPEDE_INVARIANTS_INTERNAL_REQUEST_ID_H_
