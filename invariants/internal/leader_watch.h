// The clocks of invariants/timeliness.h, without the types of a protocol.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_LEADER_WATCH_H_
#define STAMPEDE_INVARIANTS_INTERNAL_LEADER_WATCH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/connectivity.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

inline constexpr std::string_view kFailoverName = "failover";
inline constexpr std::string_view kLeaderlessName = "leaderless";
inline constexpr std::string_view kLeaderStaysName = "leader-stays";

// Whether `invariant` names one that counts timeouts, of the protocol or of a part.
constexpr bool IsOfTime(std::string_view invariant) {
  if (const std::size_t dot = invariant.find('.'); dot != std::string_view::npos)
    invariant.remove_prefix(dot + 1);
  return invariant == kFailoverName || invariant == kLeaderlessName ||
         invariant == kLeaderStaysName;
}

namespace internal {

// The same, without the name of a part.
constexpr bool IsOwnBound(std::string_view invariant) {
  return invariant.find('.') == std::string_view::npos && IsOfTime(invariant);
}

// A group is *healthy* if it has lost one member at most, and the others all reach each other. It
// is *led* if a majority is in the term of a leader. That leader has *settled in* once all members
// that are not lost have served in its term for kSettling calm timeouts and, if they have logs,
// committed something.
class LeaderWatch {
 public:
  static constexpr int kSettling = 3;
  // A new leader may fall to a candidate that has not yet heard of it, but not this many in a row.
  static constexpr int kMostFallen = 12;

  // What was judged in a run.
  struct Counts {
    std::uint64_t failovers = 0;
    std::uint64_t elections = 0;  // against the bound `leaderless`
    std::uint64_t settled = 0;    // leaders
  };

  struct Scene {
    std::span<const ReplicaSummary> summaries;
    ReplicaSet members;
    ReplicaSet up;
    const Connectivity* lasting = nullptr;  // after healing
    NodeId node;                            // that took the step
  };
  struct Miss {
    std::string_view invariant;
    std::string summary;
    std::vector<std::string> details;
    std::string_view kind = kDeadlineKind;
  };

  void Start(const LeaderBounds& bounds, Duration timeout, bool has_log);

  void OnCommit(NodeId replica) { committed_.Add(replica); }
  // Call when a role, the replicas that are up, or the lasting faults have changed. No fault has
  // struck since `calm`.
  std::optional<Miss> Look(const Scene& scene, Time calm, Time now);
  // Whether a healthy group has no leader, and its time for that is not over; or whether several
  // leaders in a row have fallen, and the latest has not yet lasted.
  bool IsWaiting(Time calm, Time now) const;
  std::optional<Miss> Conclude(Time calm, Time now, bool for_ever);

  const LeaderBounds& bounds() const { return bounds_; }
  Counts counts() const {
    return {counts_.failovers, counts_.elections, counts_.settled + (ends_settled_ ? 1 : 0)};
  }
  bool has_leader() const { return state_.leader.has_value(); }
  // The replicas that run and are not cut off.
  ReplicaSet working() const { return state_.working; }

 private:
  struct State {
    ReplicaSet working;
    ReplicaSet members;
    ReplicaSet lost;  // of the members
    bool healthy = false;
    std::optional<NodeId> leader;
    std::uint64_t term = 0;  // of the leader
    bool unanimous = false;  // all members that are not lost serve in that term
  };
  // The bound that holds for the present lack of a leader; 0 timeouts if none does.
  struct Wait {
    std::string_view invariant;
    int timeouts = 0;
    Time since;
  };

  static State StateOf(const Scene& scene);
  bool HasSettled(ReplicaSet members, Time calm, Time now) const;
  Wait WaitAfter(Time calm) const;
  Miss Late(const Wait& wait, Time now) const;

  LeaderBounds bounds_;
  Duration timeout_;
  bool has_log_ = false;

  State state_;
  Time since_;            // of the group's state
  ReplicaSet committed_;  // replicas that have committed something since then
  bool fails_over_ = false;
  int fallen_ = 0;  // leaders in a row, in one healthy group
  Time calm_;       // since which those have fallen
  Counts counts_;
  bool ends_settled_ = false;
};

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_INTERNAL_LEADER_WATCH_H_
