#ifndef STAMPEDE_INVARIANTS_RAFT_HEALTHY_LEADER_H_
#define STAMPEDE_INVARIANTS_RAFT_HEALTHY_LEADER_H_

#include <optional>
#include <string>
#include <variant>

#include "stampede/core/raft/raft.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/raft/copies.h"

namespace stampede::raft {

// Reports any single replica that helps to depose a healthy leader. The leader itself would fall
// only if several replicas made the same mistake.
template <class P>
class HealthyLeader {
 public:
  static constexpr InvariantInfo kInfo = {
      "healthy-leader",
      "a leader that is heard stays, unless it hands over to a replica with the whole log"};
  static constexpr Scope kScope = Scope::kReplicas;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "answers to leaders and candidates";

  void Start(const Cluster<P>&) {}

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    const auto* receive = std::get_if<Receive<P>>(&seen.input.event);
    return (receive != nullptr && std::holds_alternative<AppendEntries>(receive->message)) ||
           seen.effects.template SendsAnyOf<Vote, TimeoutNow>() ||
           (seen.before.leading && seen.replica().role != Role::kLeader);
  }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    return seen.effects.template SendsAnyOf<Appended, Vote, TimeoutNow>();
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    const Replica& replica = seen.replica();
    if (seen.before.leading && replica.role != Role::kLeader && replica.role != Role::kFollower) {
      return Broken(seen, "leads, and stands again", "leader-campaigns");
    }
    const auto* receive = std::get_if<Receive<P>>(&seen.input.event);
    const auto* append =
        receive == nullptr ? nullptr : std::get_if<AppendEntries>(&receive->message);
    const auto* request =
        receive == nullptr ? nullptr : std::get_if<RequestVote>(&receive->message);
    bool answers = append == nullptr || replica.installing;
    for (const auto& item : seen.effects.items()) {
      if (item.kind != EffectKind::kSend) continue;
      answers = answers || item.to == receive->from;
      const Message& message = seen.effects.message(item);
      const auto* vote = std::get_if<Vote>(&message);
      if (vote != nullptr && vote->granted && request != nullptr) {
        const bool hears = replica.hears_leader || seen.before.leading;
        if (hears && !request->by_order) {
          return Broken(seen, "supports " + receive->from.ToString() + " against a leader",
                        "vote-against-leader");
        }
        if (vote->pre && request->last < replica.last()) {
          return Broken(seen, "supports " + receive->from.ToString() + ", whose log is behind",
                        "vote-for-stale-log");
        }
      }
      if (std::holds_alternative<TimeoutNow>(message) && LacksTheLog(seen, item.to)) {
        return Broken(
            seen,
            "hands over to " + item.to.ToString() + ", whose disk does not hold the whole log",
            "early-transfer");
      }
    }
    if (!answers && !seen.crashed) return Broken(seen, "does not answer its leader", "no-response");
    return std::nullopt;
  }

 private:
  // A later leader may have replaced entries that the successor had acknowledged. The old leader
  // cannot know that, and the successor ignores it (scenarios/raft/deposed-leader-hands-over.json).
  static bool LacksTheLog(const Observation<P>& seen, NodeId successor) {
    const Record& disk = seen.disks[successor.index()];
    const Replica& leader = seen.replica();
    if (disk.term > leader.term || IsDiskLost(seen, successor)) return false;
    return !HoldsCopy(disk.log, leader.log, leader.log.last());
  }

  static Violation Broken(const Observation<P>& seen, const std::string& what, const char* kind) {
    return Violated(
        kInfo, seen, seen.node.ToString() + " " + what,
        {"it is a " + Show(seen.replica().role) + " in term " + Show(seen.replica().term)},
        {kind, {seen.node}});
  }
};

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_HEALTHY_LEADER_H_
