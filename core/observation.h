// Observation: one step and the nodes after it, as invariants and observers see them.
#ifndef STAMPEDE_CORE_OBSERVATION_H_
#define STAMPEDE_CORE_OBSERVATION_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "stampede/core/connectivity.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/effects.h"
#include "stampede/core/protocol.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

namespace internal {

// How far the post-recovery check (sim/post_recovery/post_recovery_check.h) has come.
struct ExamStage {
  bool has_begun = false;
  bool judges_rest = false;  // what has come true must stay so
  bool idles = false;        // the cluster is still left alone
  bool owes_writes = false;  // no clock can explain it if a write that is invoked now gets lost
};

// What an Observation looks up only if somebody asks.
class WorldView {
 public:
  virtual LocalTime ClockOf(NodeId replica) const = 0;
  virtual bool WaitsForDisk(NodeId replica) const = 0;
  // Whether the replica's latest crash has lost data that was synced.
  virtual bool HasLostDisk(NodeId /*replica*/) const { return false; }
  virtual ExamStage exam() const { return {}; }
  // The latest step in which the network has copied a message; 0 if there is none.
  static constexpr std::uint64_t kUnknown = ~std::uint64_t{0};
  virtual std::uint64_t LatestCopy() const { return kUnknown; }
  // Nothing while a fault lasts, or if no check has asked the World to keep track.
  virtual std::optional<Time> EndOfLatestFault() const { return std::nullopt; }
  // Whether no message is in flight, and no node waits for a timer, its disk or its restart.
  virtual bool HasNoEventLeft() const { return false; }
  // Whether all that lasts after healing is the delay with which a hunt slows a flood of messages.
  virtual bool HasOnlyFloodControl() const { return false; }

 protected:
  ~WorldView() = default;
};

}  // namespace internal

// Read-only, valid until the next step.
template <class P>
struct Observation {
  const Cluster<P>& cluster;
  std::uint64_t step;  // number of this step in the run, from 1
  Time now;
  NodeId node;  // the node that took the step
  const Input<P>& input;
  const Effects<P>& effects;  // truncated if the node crashed in this step

  std::span<const typename P::Replica> replicas;  // all replicas, by index
  std::span<const ReplicaSummary> summaries;      // their summaries after the step
  ReplicaSummary before;                 // the node's summary before the step, if it is a replica
  ReplicaSet up;                         // replicas that have not crashed
  std::span<const ClientOf<P>> clients;  // all clients, after the step
  bool healed = false;                   // the faults have ended; the cluster must now recover
  bool clients_done = false;             // healed, and every client has its last answer
  bool crashed = false;                  // the node crashed in this step, after `effects`
  std::span<const DurableOf<P>> disks = {};    // each replica's disk, as a restart would find it
  const Connectivity* connectivity = nullptr;  // after healing: which nodes still reach which
  // Since when no fault has struck, but for replicas that are lost for good; later than `now` while
  // one does. Known only if P or a part of it has BoundsOfLeaders.
  Time calm_since = Time(std::int64_t{1} << 60);
  Time lost_at = {};  // when a replica last crashed for good, or the run healed. Known likewise
  const internal::WorldView* world = nullptr;
  std::uint16_t first_in_world = 0;  // the World's number of r0, which differs in a part
  ReplicaSet restarted = {};         // at least once in this run
  ReplicaSet byzantine = {};         // may lie in this run. Invariants see none of their steps
  Duration clocks_ahead = {};        // an Eventually also asks what will hold if nothing happens

  // What the replica's own clock shows at `now`, the true time. Where no time passes, as in
  // `explore`, all clocks show that of the input.
  LocalTime ClockOf(NodeId id) const {
    return world == nullptr ? input.now : world->ClockOf(InWorld(id)) + clocks_ahead;
  }
  // Whether a sync of an earlier step is under way, so that a crash may undo some of its state.
  // effects.Syncs() tells of this step.
  bool WaitsForDisk(NodeId id) const {
    return world != nullptr && world->WaitsForDisk(InWorld(id));
  }
  internal::Reports reports() const { return {summaries, restarted, byzantine}; }
  NodeId InWorld(NodeId id) const {
    return NodeId::Replica(static_cast<std::uint16_t>(first_in_world + id.index()));
  }

  // The ids of the entries in `replicas` and `summaries`.
  ReplicaSet all_replicas() const { return ReplicaSet::First(replicas.size()); }
  ReplicaSet honest() const { return all_replicas() - byzantine; }
  // The replica that took the step; r0 if a client did.
  const typename P::Replica& replica() const {
    return replicas[node.is_client() ? 0 : node.index()];
  }
  // REQUIRES: a client took the step.
  const ClientOf<P>& client() const { return clients[node.index()]; }
  const ReplicaSummary& summary() const { return summaries[node.is_client() ? 0 : node.index()]; }
  const typename P::Replica& replica(NodeId id) const { return replicas[id.index()]; }
  const ReplicaSummary& summary(NodeId id) const { return summaries[id.index()]; }
};

// The number of the replica's group; 0 if P has no layout.
template <class P>
std::size_t NumberOfGroup([[maybe_unused]] const Observation<P>& seen,
                          [[maybe_unused]] NodeId replica) {
  if constexpr (kHasLayout<P>) return seen.cluster.layout().GroupOf(replica).number;
  return 0;
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_OBSERVATION_H_
