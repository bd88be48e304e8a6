// What the log invariants know of a RequestId (docs/contract.md), whatever its fields are
// called.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_REQUEST_ID_H_
#define STAMPEDE_INVARIANTS_INTERNAL_REQUEST_ID_H_

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "stampede/core/fingerprint.h"
#include "stampede/core/show.h"

namespace stampede::internal {

// An id need not have a default constructor.
template <class Id>
using StoredRequestId = std::conditional_t<std::default_initializable<Id>, Id, std::optional<Id>>;
template <class Id>
const Id& IdIn(const StoredRequestId<Id>& stored) {
  if constexpr (std::default_initializable<Id>) {
    return stored;
  } else {
    return *stored;  // NOLINT(bugprone-unchecked-optional-access): set with its row
  }
}

// A client and the number of its request, which is 0 if no client has requested the entry. Any
// other kind of id counts as a client with one request.
template <class Id>
std::pair<std::uint64_t, std::uint64_t> ClientAndRequest(const Id& id) {
  if constexpr (requires { Mix(id.client, id.request); }) {
    return {id.client, id.request};
  } else if constexpr (std::default_initializable<Id>) {
    return {Fingerprint(id), id == Id() ? 0 : 1};
  } else {
    return {Fingerprint(id), 1};
  }
}
template <class Id>
requires(!std::default_initializable<Id>) std::pair<std::uint64_t, std::uint64_t> ClientAndRequest(
    const std::optional<Id>& stored) {
  return stored.has_value() ? ClientAndRequest(*stored) : std::pair<std::uint64_t, std::uint64_t>();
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
