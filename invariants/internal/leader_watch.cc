#include "stampede/invariants/internal/leader_watch.h"

#include <algorithm>
#include <utility>

#include "stampede/core/contract/liveness_bound.h"
#include "stampede/core/text/time_text.h"

namespace stampede::internal {
namespace {

// Whether the replica has nothing to do with any other.
bool IsCutOff(NodeId id, const Connectivity& links) {
  ReplicaSet others = links.ReachedBy(id) | links.HeardBy(id);
  others.Remove(id);
  return others.empty() && links.running().size() > 1;
}

}  // namespace

void LeaderWatch::Start(const LeaderBounds& bounds, Duration timeout, bool has_log) {
  *this = LeaderWatch();
  bounds_ = bounds;
  timeout_ = timeout;
  has_log_ = has_log;
}

LeaderWatch::State LeaderWatch::StateOf(const Scene& scene) {
  State state;
  state.working = scene.up;
  state.healthy = true;
  if (const Connectivity* links = scene.lasting) {
    for (const NodeId id : scene.up) {
      if (!links->running().Contains(id) || IsCutOff(id, *links)) state.working.Remove(id);
    }
    for (const NodeId id : state.working)
      state.healthy &= (state.working - links->InTouchWith(id)).empty();
  }
  const ReplicaSet rest = scene.members & state.working;
  state.members = scene.members;
  state.lost = scene.members - rest;
  state.healthy &= state.lost.size() <= 1 && 2 * rest.size() > scene.members.size();
  for (const NodeId id : rest) {
    const ReplicaSummary& own = scene.summaries[id.index()];
    state.healthy &= !own.recovering;
    if (!own.leading) continue;
    int in_term = 0;
    bool all_serve = true;
    for (const NodeId other : rest) {
      const ReplicaSummary& theirs = scene.summaries[other.index()];
      in_term += theirs.term == own.term ? 1 : 0;
      all_serve &= theirs.serving && theirs.epoch == own.epoch;
    }
    if (2 * in_term <= scene.members.size()) continue;
    state.leader = id;
    state.term = own.term;
    state.unanimous = all_serve && in_term == rest.size();
  }
  return state;
}

bool LeaderWatch::HasSettled(ReplicaSet members, Time calm, Time now) const {
  return state_.healthy && state_.unanimous && calm <= now &&
         now - std::max(since_, calm) >= timeout_ * kSettling &&
         (!has_log_ || (members - state_.lost - committed_).empty());
}

std::optional<LeaderWatch::Miss> LeaderWatch::Look(const Scene& scene, Time calm, Time now) {
  const State is = StateOf(scene);
  const State& was = state_;
  const bool same_group =
      is.healthy == was.healthy && is.lost == was.lost && is.working == was.working;
  const bool same_leader = is.leader == was.leader && is.term == was.term;
  if (same_group && same_leader && is.unanimous == was.unanimous) return std::nullopt;
  const bool settled = HasSettled(scene.members, calm, now);
  counts_.settled += settled ? 1 : 0;
  std::optional<Miss> miss;
  if (const Wait wait = WaitAfter(calm); wait.timeouts > 0 && is.leader.has_value()) {
    if (calm <= now) ++(wait.invariant == kFailoverName ? counts_.failovers : counts_.elections);
    if (now - wait.since > timeout_ * wait.timeouts) miss = Late(wait, now);
  }
  if (!same_group || std::exchange(calm_, calm) != calm) fallen_ = 0;
  if (same_group && was.healthy && was.leader.has_value() && !same_leader && calm <= since_ &&
      ++fallen_ >= kMostFallen && bounds_.stays) {
    miss = {kLeaderStaysName,
            "the leader keeps changing, although no fault is injected",
            {std::to_string(fallen_) + " leaders in a row have lost their terms, the last " +
                 was.leader->ToString() + " term " + std::to_string(was.term),
             "no fault has been injected since " + ShowMilliseconds(calm)},
            "leader-churn"};
  }
  // A member that pauses its service in the same term, as to fetch a state, deposes nobody.
  const bool deposes = !same_leader || (!scene.node.is_client() &&
                                        scene.summaries[scene.node.index()].term != was.term);
  if (settled && same_group && deposes && bounds_.stays) {
    miss = {kLeaderStaysName,
            scene.node.ToString() + " deposes a leader, although no fault is injected",
            {was.leader->ToString() + " has led " +
             (was.lost.empty() ? "all members" : "the remaining members") + " in term " +
             std::to_string(was.term) + ", and no fault has been injected, since " +
             ShowMilliseconds(std::max(since_, calm))},
            "leader-deposed"};
  }
  fails_over_ = settled && is.lost.Contains(*was.leader);
  state_ = is;
  since_ = now;
  committed_.Clear();
  return miss;
}

LeaderWatch::Wait LeaderWatch::WaitAfter(Time calm) const {
  if (!state_.healthy || state_.leader.has_value()) return {};
  if (fails_over_ && calm <= since_ && bounds_.failover > 0)
    return {kFailoverName, bounds_.failover, since_};
  return {kLeaderlessName, bounds_.leaderless, std::max(since_, calm)};
}

bool LeaderWatch::IsWaiting(Time calm, Time now) const {
  constexpr int kSuspicious = 3;
  if (bounds_.stays && fallen_ >= kSuspicious && calm == calm_ &&
      now - since_ < timeout_ * kSettling) {
    return true;
  }
  const Wait wait = WaitAfter(calm);
  // Faults that last may keep a run from ever being calm.
  return wait.timeouts > 0 && wait.since - now < kMostLivenessBound &&
         now - wait.since <= timeout_ * wait.timeouts;
}

std::optional<LeaderWatch::Miss> LeaderWatch::Conclude(Time calm, Time now, bool for_ever) {
  ends_settled_ = HasSettled(state_.members, calm, now);
  const Wait wait = WaitAfter(calm);
  if (wait.timeouts == 0 || calm > now) return std::nullopt;
  if (!for_ever && now - wait.since <= timeout_ * wait.timeouts) return std::nullopt;
  Miss miss = Late(wait, now);
  if (for_ever) miss.details.emplace_back("nothing will ever happen any more");
  return miss;
}

LeaderWatch::Miss LeaderWatch::Late(const Wait& wait, Time now) const {
  const bool fails_over = wait.invariant == kFailoverName;
  return {wait.invariant,
          fails_over ? "the group takes too long to replace its lost leader"
                     : "the group is too long without a leader",
          {"it has had none, and no fault has been injected, for " +
               ShowDuration(now - wait.since) + ", since " + ShowMilliseconds(wait.since),
           "the protocol's leader-election bounds allow " + std::to_string(wait.timeouts) +
               " timeouts of " + ShowDuration(timeout_)}};
}

}  // namespace stampede::internal
