#ifndef STAMPEDE_INVARIANTS_RAFT_LOG_MATCHING_H_
#define STAMPEDE_INVARIANTS_RAFT_LOG_MATCHING_H_

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>

#include "stampede/core/fingerprint.h"
#include "stampede/core/raft/raft.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"

namespace stampede::raft {

// Log Matching (Raft paper, figure 3). Compares each log with the first one seen that ended alike.
template <class P>
class LogMatching {
 public:
  static constexpr InvariantInfo kInfo = {
      "log-matching", "two logs that hold an entry of one term at one index are equal up to there"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "logs with entries";

  void Start(const Cluster<P>&) { first_.clear(); }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    return !seen.replica().log.empty();
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    const Replica& replica = seen.replica();
    if (replica.log.empty()) return std::nullopt;
    const Place last = replica.last();
    const auto [first, is_new] = first_.try_emplace(last, First{replica.log.chain(), seen.node});
    if (first->second.chain != replica.log.chain()) {
      return Violated(kInfo, seen,
                      "the logs of " + NowAndEarlier(seen.node, first->second.node) +
                          " differ up to entry " + Show(last.index) +
                          ", though both end there in term " + Show(last.term),
                      {seen.node.ToString() + " holds " + Show(replica.log)},
                      {"different-prefix", {seen.node, first->second.node}});
    }
    if (first_.size() > kKept) first_.erase(first_.begin(), std::next(first_.begin(), kKept / 2));
    return std::nullopt;
  }

 private:
  static constexpr std::size_t kKept = 4096;

  struct First {
    std::uint64_t chain = 0;
    NodeId node;  // only for the message
    STAMPEDE_FIELDS(First, chain)
    STAMPEDE_LEFT_OUT(node)
  };
  std::map<Place, First> first_;

 public:
  STAMPEDE_FIELDS(LogMatching, first_)
};

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_LOG_MATCHING_H_
