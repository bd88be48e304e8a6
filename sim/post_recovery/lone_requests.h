// Watches the requests of the post-recovery check's client, each of which is alone in a quiet
// cluster.
//
// A client retries, and moves on to another node. That hides a node that replies only when later
// requests fill its batch, and one that never replies. Correct systems may do both, so by default a
// request that times out is only noted. If the system guarantees a reply, the client's timers are
// held until it comes, and a long silence is a violation.
#ifndef STAMPEDE_SIM_POST_RECOVERY_LONE_REQUESTS_H_
#define STAMPEDE_SIM_POST_RECOVERY_LONE_REQUESTS_H_

#include <cstdint>
#include <optional>

#include "stampede/core/node_id.h"
#include "stampede/core/reports/guarantees.h"
#include "stampede/core/time.h"
#include "stampede/sim/run_notes.h"

namespace stampede {

class AnyWorld;

namespace internal {

class LoneRequests {
 public:
  // `patience` is how long a guaranteed reply may take. REQUIRES: no fault lasts.
  LoneRequests(std::uint16_t client, Guarantees guarantees, Duration patience)
      : client_(client), guarantees_(guarantees), patience_(patience) {}

  struct Silence {
    NodeId node;
    Guarantee guarantee;  // that it breaks
  };
  // Call after each step, and with `is_quiet` when no event is left.
  std::optional<Silence> Advance(AnyWorld& world, bool is_quiet);
  // Forgets what is open. A change of leader may lose a request, or make a node respond.
  void Excuse(AnyWorld& world);

  Duration patience() const { return patience_; }
  void AddGuaranteeUse(GuaranteeUse& use) const;
  void AddNotes(const AnyWorld& world, RunNotes& notes) const;

 private:
  void FollowClient(AnyWorld& world);
  void StopWaiting(AnyWorld& world);

  std::uint16_t client_;
  Guarantees guarantees_;
  Duration patience_;
  std::optional<NodeId> asked_;    // it has not replied to the open request
  std::optional<Guarantee> owed_;  // that requires the reply
  Time deadline_;                  // of that
  // One node that has not replied so far is waited for, too. It may ignore all clients, so it
  // breaks kLoneRequests only if it replies later.
  bool is_probing_ = false;
  bool has_probed_ = false;
  std::optional<NodeId> silent_;
  ReplicaSet timed_out_;  // a request to them has
  ReplicaSet replied_;
  Guarantees checked_;
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_SIM_POST_RECOVERY_LONE_REQUESTS_H_
