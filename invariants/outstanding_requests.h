// Tracks the log positions at which the requests for clients' operations are decided.
#ifndef STAMPEDE_INVARIANTS_OUTSTANDING_REQUESTS_H_
#define STAMPEDE_INVARIANTS_OUTSTANDING_REQUESTS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <variant>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/core/observation.h"

namespace stampede {

// Keeps each client's outstanding requests, and the latest given-up requests, which the log may
// still decide. Only for protocols with a log; otherwise it is empty. Constant time per operation.
template <class P>
class OutstandingRequests {
 public:
  struct Request {
    OperationNumber number;
    typename P::RequestId id;
    std::uint64_t floor = 0;     // highest position answered before this request was invoked
    std::uint64_t position = 0;  // position in the decided log; 0: not decided yet
    bool reads_only = false;     // it may be answered without a log position
    bool done = true;
  };

  void Start() {
    clients_.clear();
    given_up_.clear();
  }

  // Records a client's invocation or restart. REQUIRES: a client took the step.
  void Learn(const Observation<P>& seen, std::uint64_t latest_answered) {
    auto& requests = Of(seen.node.index());
    if (std::holds_alternative<Boot<P>>(seen.input.event)) {
      for (Request& request : requests) request.done = true;
      return;
    }
    const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event);
    if (invoke == nullptr) return;
    auto free = std::find_if(requests.begin(), requests.end(),
                             [](const Request& request) { return request.done; });
    if (free == requests.end()) {
      free = requests.emplace(requests.end());
    } else if (free->position == 0 && !free->reads_only) {
      if (given_up_.size() == kMostGivenUp) given_up_.erase(given_up_.begin());
      given_up_.push_back({seen.node.index(), *free});
    }
    *free = {invoke->number,
             RequestOf<P>(seen.client(), invoke->number),
             latest_answered,
             0,
             P::ReadsOnly(invoke->operation),
             false};
  }

  // The undecided request with this id; nullptr if the client has not made it recently.
  Request* Undecided(std::size_t client, const typename P::RequestId& id) {
    for (Request& request : Of(client)) {
      if (request.id == id && request.position == 0) return &request;
    }
    for (GivenUp& given_up : given_up_) {
      Request& request = given_up.request;
      if (given_up.client == client && request.id == id && request.position == 0) return &request;
    }
    return nullptr;
  }

  // Marks the request of operation `number` as done and returns it. Returns nullptr if the
  // operation is not outstanding; that is a protocol error and is reported elsewhere.
  const Request* Finish(const Observation<P>& seen, OperationNumber number) {
    for (Request& request : Of(seen.node.index())) {
      if (request.number != number || request.done) continue;
      request.done = true;
      return &request;
    }
    return nullptr;
  }

  // Hashes only the requests that can still affect later checks.
  void AddTo(Hasher& hasher) const {
    const auto add = [&hasher](std::size_t client, const Request& request) {
      if (request.done && request.position != 0) return;
      for (const std::uint64_t part :
           {std::uint64_t{client}, request.number.value(), request.floor, request.position}) {
        hasher.Add(part);
      }
      // A restarted client is done with its operation, and gives the next one a different id.
      hasher.Add(std::uint64_t{request.done});
      if constexpr (requires { Mix(request.id.client, request.id.request); }) {
        hasher.Add(Mix(request.id.client, request.id.request));
      }
    };
    for (std::size_t client = 0; client < clients_.size(); ++client) {
      for (const Request& request : clients_[client]) add(client, request);
    }
    for (const GivenUp& given_up : given_up_) add(given_up.client, given_up.request);
  }

 private:
  std::vector<Request>& Of(std::size_t client) {
    if (client >= clients_.size()) clients_.resize(client + 1);
    return clients_[client];
  }

  struct GivenUp {
    std::size_t client;
    Request request;
  };
  // More than the clients of a usual run can give up. The oldest request may still be in a log. If
  // it is forgotten and then decided, the log explains no read of it, and a costly search begins.
  static constexpr std::size_t kMostGivenUp = 1024;

  std::vector<std::vector<Request>> clients_;
  std::vector<GivenUp> given_up_;  // the oldest first
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_OUTSTANDING_REQUESTS_H_
