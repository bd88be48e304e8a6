// The invariants that count in a protocol's own timeouts: how long a group is without a leader, and
// that a leader stays. They see mistakes that only cost time, which the liveness bound allows.
#ifndef STAMPEDE_INVARIANTS_TIMELINESS_H_
#define STAMPEDE_INVARIANTS_TIMELINESS_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/progress.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// Part of every InvariantSet. It does something only if P has BoundsOfLeaders.
template <class P, bool = kBoundsLeaders<P>>
class Timeliness {
 public:
  static void List(std::vector<InvariantInfo>&) {}
  static bool Disable(std::string_view name) { return internal::IsOwnBound(name); }
  static std::vector<std::string> disabled() { return {}; }
  static bool waits() { return false; }
  static void Count(internal::JudgedSink) {}
};

template <class P>
class Timeliness<P, true> {
 public:
  static void List(std::vector<InvariantInfo>& list) {
    list.push_back({kFailoverName, "a new leader is elected within the failover bound"});
    list.push_back({kLeaderlessName, "after healing, a leader is elected within its bound"});
    list.push_back({kLeaderStaysName, "a leader stays while no fault is injected"});
  }
  bool Disable(std::string_view name) {
    if (internal::IsOwnBound(name)) off_.emplace_back(name);
    return internal::IsOwnBound(name);
  }
  const std::vector<std::string>& disabled() const { return off_; }
  void Count(internal::JudgedSink sink) const {
    const internal::LeaderWatch::Counts counts = watch_.counts();
    const LeaderBounds& bounds = watch_.bounds();
    sink({kFailoverName, "failovers timed", counts.failovers, bounds.failover > 0});
    sink({kLeaderlessName, "elections timed", counts.elections, bounds.leaderless > 0});
    sink({kLeaderStaysName, "leaders settled", counts.settled, bounds.stays});
  }

  void Start(const Cluster<P>& cluster) {
    LeaderBounds bounds = P::BoundsOfLeaders(cluster);
    for (const std::string& name : off_) {
      if (name == kFailoverName) bounds.failover = 0;
      if (name == kLeaderlessName) bounds.leaderless = 0;
      if (name == kLeaderStaysName) bounds.stays = false;
    }
    watch_.Start(bounds, TimeoutOf<P>(cluster), kHasLog<P>);
    moving_.clear();
    moved_ = lost_at_ = Time();
    up_ = {};
    healed_ = waits_ = false;
  }

  // A late leader is reported when it comes, so that `progress` reports one that never does.
  std::optional<Violation> After(const Observation<P>& seen) {
    if (seen.node.is_client()) {
      NoteOperations(seen);
    } else if (seen.summary().committed > seen.before.committed) {
      watch_.OnCommit(seen.node);
    }
    // A leader can become a member without a new role, when a replica drops an entry with a group.
    const bool counts = !watch_.has_leader() && seen.calm_since <= seen.now;
    if (seen.up == up_ && seen.healed == healed_ && !counts && !HasNewRole(seen)) [[likely]]
      return std::nullopt;
    return Look(seen);
  }

  // Call also when `up` or `healed` has changed without a step of this group.
  [[gnu::noinline]] std::optional<Violation> Look(const Observation<P>& seen) {
    up_ = seen.up;
    healed_ = seen.healed;
    if (auto violation = LookBackAtLoss(seen)) return violation;
    return LookAt(seen, seen.summaries, seen.now);
  }

  // Whether the run has to go on: see LeaderWatch::IsWaiting().
  bool waits() const { return waits_; }
  // Call after each step of a healed run whose liveness has settled.
  void NoteTime(const Observation<P>& seen) {
    waits_ = watch_.IsWaiting(CalmSince(seen), seen.now);
  }

  // The run ends. If `for_ever`, nothing would ever happen in it again.
  std::optional<Violation> Conclude(const Observation<P>& seen, bool for_ever) {
    waits_ = false;
    if (auto violation = LookBackAtLoss(seen)) return violation;
    return Judge(seen, watch_.Conclude(CalmSince(seen), seen.now, for_ever));
  }

 private:
  static bool HasNewRole(const Observation<P>& seen) {
    if (seen.node.is_client()) return false;
    const ReplicaSummary& a = seen.before;
    const ReplicaSummary& b = seen.summary();
    return a.term != b.term || a.epoch != b.epoch || a.leading != b.leading ||
           a.serving != b.serving || a.recovering != b.recovering || a.member != b.member;
  }

  // After the crash of a leader nobody may take a step until a timer expires. That time counts.
  std::optional<Violation> LookBackAtLoss(const Observation<P>& seen) {
    if (std::exchange(lost_at_, seen.lost_at) == seen.lost_at) return std::nullopt;
    before_.assign(seen.summaries.begin(), seen.summaries.end());
    if (!seen.node.is_client() && seen.lost_at < seen.now) before_[seen.node.index()] = seen.before;
    return LookAt(seen, before_, seen.lost_at);
  }

  std::optional<Violation> LookAt(const Observation<P>& seen,
                                  std::span<const ReplicaSummary> summaries, Time time) {
    const ReplicaSet members = NewestMembers<P>(seen.replicas, seen.summaries, seen.up);
    return Judge(seen, watch_.Look({summaries, members, seen.up,
                                    seen.healed ? seen.connectivity : nullptr, seen.node},
                                   CalmSince(seen), time));
  }

  std::optional<Violation> Judge(const Observation<P>& seen,
                                 std::optional<internal::LeaderWatch::Miss> miss) const {
    if (!miss.has_value()) return std::nullopt;
    const ReplicaSet lost = seen.all_replicas() - watch_.working();
    if (!WithinFaultModel<P>(seen.cluster, seen.replicas,
                             {lost, lost | Recovering(seen.summaries, seen.up)}, seen.reports())) {
      return std::nullopt;
    }
    return Violated({miss->invariant, ""}, seen, std::move(miss->summary), std::move(miss->details),
                    {std::string(miss->kind)});
  }

  Time CalmSince(const Observation<P>& seen) const {
    return moving_.empty() ? std::max(seen.calm_since, moved_) : Time(std::int64_t{1} << 60);
  }

  void NoteOperations([[maybe_unused]] const Observation<P>& seen) {
    if constexpr (internal::has::MovesLeader<P>) {
      const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event);
      if (invoke != nullptr && P::MovesLeader(invoke->operation))
        moving_.emplace_back(seen.node, invoke->number);
      if (moving_.empty()) return;
      moved_ = seen.now;
      if (std::holds_alternative<Boot<P>>(seen.input.event))
        std::erase_if(moving_, [&](const auto& open) { return open.first == seen.node; });
      for (const auto& item : seen.effects.items()) {
        if (item.kind == EffectKind::kReturn || item.kind == EffectKind::kGiveUp)
          std::erase(moving_, std::pair(seen.node, seen.effects.operation(item)));
      }
    }
  }

  std::vector<std::string> off_;
  internal::LeaderWatch watch_;
  std::vector<std::pair<NodeId, OperationNumber>> moving_;  // open operations that move the leader
  Time moved_;                                              // when the last of them ended
  Time lost_at_;
  std::vector<ReplicaSummary> before_;
  ReplicaSet up_;
  bool healed_ = false;
  bool waits_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_TIMELINESS_H_
