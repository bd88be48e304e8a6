#ifndef STAMPEDE_INVARIANTS_AT_MOST_ONCE_H_
#define STAMPEDE_INVARIANTS_AT_MOST_ONCE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "stampede/invariants/internal/request_id.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// A client's request is decided at most once, and no log holds it twice. If a client has only one
// request outstanding, its decided request numbers must grow. Requests with number 0 are not user
// operations and are ignored.
template <class P>
class AtMostOnce {
 public:
  static constexpr InvariantInfo kInfo = {"at-most-once", "a request is in the log at most once"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "new entries";
  static constexpr bool kFollowsGhostState = true;

  void Start(const Cluster<P>&) {
    latest_.clear();
    seen_rows_ = 0;
  }

  bool Concerns(const Observation<P>& seen, const GhostState<P>& ghost) const {
    return seen_rows_ < ghost.decided.size() || seen.summary().last != seen.before.last;
  }

  bool Counts(const Observation<P>& seen, const GhostState<P>& ghost) const {
    return seen_rows_ < ghost.decided.size() || seen.summary().last > seen.before.last;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    while (seen_rows_ < ghost.decided.size()) {
      const auto& row = ghost.decided.at(++seen_rows_);
      const auto [client, request] = internal::ClientAndRequest(row.id);
      if (request == 0) continue;
      Place& latest = PlaceOf(client, request);
      if (request <= latest.request) {
        return Violated(
            kInfo, seen,
            internal::NameOfRequest(row.logged) + " was decided as operation " +
                std::to_string(latest.position) + " and again as " + std::to_string(seen_rows_),
            {ghost.decided.Describe(latest.position), ghost.decided.Describe(seen_rows_)},
            {"decided-twice"});
      }
      latest = {request, seen_rows_};
    }
    return CheckAppended(seen);
  }

 private:
  struct Place {
    std::uint64_t request = 0;
    std::uint64_t position = 0;
  };

  // Checks that a newly appended entry is not already in the log. Scans the part that is not yet
  // executed, and looks up the client's latest position in the decided part.
  std::optional<Violation> CheckAppended(const Observation<P>& seen) const {
    const std::uint64_t last = seen.summary().last;
    if (last != seen.before.last + 1 || last <= seen.summary().committed) return std::nullopt;
    const auto added = P::RequestAt(seen.replica(), last);
    const auto [client, request] = internal::ClientAndRequest(added);
    if (request == 0) return std::nullopt;
    std::uint64_t twin = 0;
    for (std::uint64_t i = last - 1; i > seen.summary().committed && twin == 0; --i) {
      if (P::RequestAt(seen.replica(), i) == added) twin = i;
    }
    const auto place = latest_.find(NameOf(client, request));
    if (twin == 0 && place != latest_.end()) {
      if (place->second.request == request && place->second.position <= seen.summary().committed &&
          place->second.position != last) {
        twin = place->second.position;
      }
    }
    if (twin == 0) return std::nullopt;
    return Violated(kInfo, seen,
                    "the log of " + seen.node.ToString() + " holds " +
                        internal::NameOfRequest(added) + " twice, as operations " +
                        std::to_string(twin) + " and " + std::to_string(last),
                    {}, {"logged-twice", {seen.node}});
  }

  // latest_ has an entry per client, or per request if a client may have several outstanding.
  static constexpr bool kSeveral = MostOutstanding<P>() > 1;
  using Name = std::conditional_t<kSeveral, std::pair<std::uint64_t, std::uint64_t>, std::uint64_t>;
  static Name NameOf(std::uint64_t client, [[maybe_unused]] std::uint64_t request) {
    if constexpr (kSeveral) {
      return {client, request};
    } else {
      return client;
    }
  }
  Place& PlaceOf(std::uint64_t client, std::uint64_t request) {
    return latest_[NameOf(client, request)];
  }

  absl::flat_hash_map<Name, Place> latest_;  // never iterated
  std::uint64_t seen_rows_ = 0;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_AT_MOST_ONCE_H_
