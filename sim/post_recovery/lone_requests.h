// Watches the requests of the post-recovery check's client, each of which is alone in a quiet
// cluster.
//
// A client retries, and moves on to another node. That hides a node that replies only when later
// requests fill its batch, and one that never replies. So the client's timers are held until the
// reply comes, and a long silence violates lone-requests or every-node-responds.
#ifndef STAMPEDE_SIM_POST_RECOVERY_LONE_REQUESTS_H_
#define STAMPEDE_SIM_POST_RECOVERY_LONE_REQUESTS_H_

#include <cstdint>
#include <optional>

#include "stampede/core/contract/guarantees.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

class AnyWorld;

namespace internal {

class LoneRequests {
 public:
  // `patience` is how long a reply may take. REQUIRES: no fault lasts.
  LoneRequests(std::uint16_t client, Duration patience) : client_(client), patience_(patience) {}

  struct Silence {
    NodeId node;
    std::optional<Guarantee> fails;  // empty: the run goes on
  };
  // Call after each step, and with `is_quiet` when no event is left. Returns a value when the
  // client has waited in vain, or when that turns out to be a violation.
  std::optional<Silence> Advance(AnyWorld& world, GuaranteeWatch& guarantees, bool is_quiet);
  // Forgets what is open. A change of leader may lose a request, or make a node respond.
  void Excuse(AnyWorld& world);

 private:
  void FollowClient(AnyWorld& world, GuaranteeWatch& guarantees);
  void StopWaiting(AnyWorld& world);

  std::uint16_t client_;
  Duration patience_;
  std::optional<NodeId> asked_;   // it has not replied to the open request
  std::optional<Time> deadline_;  // if the client waits for that reply
  // A node that has not replied so far may ignore all clients. It violates lone-requests only if it
  // replies later, and for that guarantee the client waits for just one such node.
  bool has_probed_ = false;
  std::optional<NodeId> silent_;
  ReplicaSet replied_;
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_SIM_POST_RECOVERY_LONE_REQUESTS_H_
