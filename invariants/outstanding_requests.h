// Tracks the log positions at which the requests for clients' operations are decided.
#ifndef STAMPEDE_INVARIANTS_OUTSTANDING_REQUESTS_H_
#define STAMPEDE_INVARIANTS_OUTSTANDING_REQUESTS_H_

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <variant>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/hash.h"
#include "stampede/core/observation.h"
#include "stampede/invariants/internal/first_index.h"
#include "stampede/invariants/internal/request_id.h"

namespace stampede {

// Keeps each client's outstanding requests, and the latest given-up requests, which the log may
// still decide. Only for protocols with a log; otherwise it is empty. Constant time per operation.
// Each request carries a `Call` for the caller: what it needs to know of the operation.
template <class P, class Call = std::monostate>
class OutstandingRequests {
 public:
  struct Request {
    OperationNumber number;
    typename P::RequestId id;
    std::uint64_t floor = 0;     // highest position answered before this request was invoked
    std::uint64_t position = 0;  // position in the decided log; 0: not decided yet
    bool reads_only = false;     // it may be answered without a log position
    bool done = true;
    Call call = {};
  };

  // A given-up request is forgotten when the log has gone far beyond it. Counting the requests that
  // were given up since would be wrong: leaders that commit nothing for 400,000 steps hand an entry
  // on, while clients give up 20,000 others.
  static bool IsOvertaken(std::uint64_t floor, std::uint64_t latest_answered) {
    return latest_answered > floor + 4096;
  }
  static constexpr std::size_t kFewestToForget = 1024;

  void Start() {
    clients_.clear();
    given_up_.clear();
    first_given_up_.Clear();
    forget_at_ = kFewestToForget;
    forgot_ = false;
  }

  // Records a client's invocation or restart. Returns the new request, or null if there is none.
  // REQUIRES: a client took the step.
  Request* Learn(const Observation<P>& seen, std::uint64_t latest_answered) {
    auto& requests = Of(seen.node.index());
    if (std::holds_alternative<Boot<P>>(seen.input.event)) {
      for (Request& request : requests) request.done = true;
      return nullptr;
    }
    const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event);
    if (invoke == nullptr) return nullptr;
    auto free = std::find_if(requests.begin(), requests.end(),
                             [](const Request& request) { return request.done; });
    Request made = {invoke->number,
                    RequestOf<P>(seen.client(), invoke->number),
                    latest_answered,
                    0,
                    P::ReadsOnly(invoke->operation),
                    false};
    if (free == requests.end()) return &requests.emplace_back(std::move(made));
    if (free->position == 0 && !free->reads_only) {
      KeepGivenUp({seen.node.index(), *free}, latest_answered);
    }
    *free = std::move(made);
    return &*free;
  }

  // The undecided request with this id; nullptr if the client has not made it recently.
  Request* Undecided(std::size_t client, const typename P::RequestId& id) {
    for (Request& request : Of(client)) {
      if (request.id == id && request.position == 0) return &request;
    }
    const auto first = first_given_up_.Find(HashOf(id));
    if (!first.has_value()) return nullptr;
    for (std::size_t i = *first; i < given_up_.size(); ++i) {
      Request& request = given_up_[i].request;
      if (given_up_[i].client == client && request.id == id && request.position == 0)
        return &request;
    }
    return nullptr;
  }

  // The same for a row of the decided log. A field `node` says which client to try first.
  template <class Row>
  Request* Undecided(const Row& row) {
    const typename P::RequestId& id = internal::IdIn<typename P::RequestId>(row.id);
    if constexpr (requires { requires std::integral<decltype(row.logged.node)>; }) {
      const auto client = static_cast<std::size_t>(row.logged.node);
      if (Request* request = client < clients_.size() ? Undecided(client, id) : nullptr)
        return request;
    }
    for (std::size_t client = 0; client < clients_.size(); ++client) {
      if (Request* request = Undecided(client, id)) return request;
    }
    return nullptr;
  }

  // Whether Undecided() may miss a write, because it was given up too long ago.
  bool forgot() const { return forgot_; }

  // Marks the request of operation `number` as done and returns it. Returns nullptr if the
  // operation is not outstanding; that is a protocol error and is reported elsewhere.
  Request* Finish(const Observation<P>& seen, OperationNumber number) {
    for (Request& request : Of(seen.node.index())) {
      if (request.number != number || request.done) continue;
      request.done = true;
      return &request;
    }
    return nullptr;
  }

  template <class F>
  void ForEach(const F& f) {
    for (std::vector<Request>& requests : clients_) std::ranges::for_each(requests, f);
    for (GivenUp& given_up : given_up_) f(given_up.request);
  }

  std::string ToString() const { return "the outstanding requests"; }
  friend bool operator==(const OutstandingRequests& a, const OutstandingRequests& b) {
    return Fingerprint(a) == Fingerprint(b);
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
      if constexpr (kHashesIds) hasher.Add(HashOf(request.id));
    };
    for (std::size_t client = 0; client < clients_.size(); ++client) {
      for (const Request& request : clients_[client]) add(client, request);
    }
    for (const GivenUp& given_up : given_up_) add(given_up.client, given_up.request);
  }

 private:
  static constexpr bool kHashesIds = requires(typename P::RequestId id) {
    Mix(id.client, id.request);
  };
  static std::uint64_t HashOf([[maybe_unused]] const typename P::RequestId& id) {
    if constexpr (kHashesIds) return Mix(id.client, id.request);
    return 0;
  }

  std::vector<Request>& Of(std::size_t client) {
    if (client >= clients_.size()) clients_.resize(client + 1);
    return clients_[client];
  }

  struct GivenUp {
    std::size_t client;
    Request request;
  };
  void KeepGivenUp(const GivenUp& given_up, std::uint64_t latest_answered) {
    std::size_t indexed = given_up_.size();
    if (given_up_.size() >= forget_at_) {
      std::erase_if(given_up_, [&](const GivenUp& old) {
        if (old.request.position != 0) return true;
        const bool overtaken = IsOvertaken(old.request.floor, latest_answered);
        forgot_ = forgot_ || overtaken;
        return overtaken;
      });
      forget_at_ = std::max(kFewestToForget, 2 * given_up_.size());
      first_given_up_.Clear();
      indexed = 0;
    }
    given_up_.push_back(given_up);
    for (; indexed < given_up_.size(); ++indexed) {
      first_given_up_.Note(HashOf(given_up_[indexed].request.id), indexed);
    }
  }

  std::vector<std::vector<Request>> clients_;
  std::vector<GivenUp> given_up_;        // the oldest first
  internal::FirstIndex first_given_up_;  // in given_up_, by hash of an id
  std::size_t forget_at_ = kFewestToForget;
  bool forgot_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_OUTSTANDING_REQUESTS_H_
