// The table of functions through which the engine uses a protocol. The nodes of a run hold every
// value of the protocol's types: states, messages, records and operations. The engine holds none.
// sim/typed/protocol_nodes.h implements the table for a protocol in C++.
#ifndef STAMPEDE_SIM_ENGINE_ANY_NODES_H_
#define STAMPEDE_SIM_ENGINE_ANY_NODES_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/connectivity.h"
#include "stampede/core/contract/disk_faults.h"
#include "stampede/sim/byzantine/liar.h"
#include "stampede/sim/engine/any_network.h"
#include "stampede/sim/engine/any_workload.h"
#include "stampede/sim/engine/coverage.h"
#include "stampede/sim/engine/protocol_facts.h"
#include "stampede/sim/engine/turn.h"
#include "stampede/sim/observer.h"
#include "stampede/sim/run_notes.h"
#include "stampede/sim/run_options.h"
#include "stampede/sim/typed/record_size.h"

namespace stampede {

class AnyNodes {
 public:
  virtual ~AnyNodes();

  const ProtocolFacts& facts() const { return *facts_; }
  const NodeSlots& slots() const { return slots_; }
  std::span<const ReplicaSummary> summaries() const { return {summaries_.data(), slots_.replicas}; }
  internal::Reports reports() const { return {summaries(), restarted_, faulty_ - twins_, twins_}; }
  ReplicaSet faulty() const { return faulty_; }  // Byzantine replicas and their twins
  bool IsFaulty(NodeId node) const {
    return !faulty_.empty() && !node.is_client() && faulty_.Contains(node);
  }
  const internal::Liar& liar() const { return liar_; }
  std::string_view growing_field() const { return record_growth_.field(); }
  const ClusterLayout& layout() const { return layout_; }
  Turn& turn() { return turn_; }
  const Turn& turn() const { return turn_; }
  AnyCoverageCounter& coverage() { return coverage_; }
  const AnyCoverageCounter& coverage() const { return coverage_; }

  // The parts of the engine that have a typed half. They last as long as the nodes.
  struct Parts {
    const RunSettings* settings = nullptr;
    AnyNetwork* network = nullptr;
    AnyWorkload* workload = nullptr;
    ObserverRef* observer = nullptr;
  };
  virtual Parts parts() = 0;

  // Begins a run with new nodes. REQUIRES: `options` are the RunOptions of this protocol.
  virtual void Start(const RunSettings& options) = 0;

  // --- Steps. Each gives an input to the node of turn(), and fills in the rest of turn().
  virtual void Boot(std::uint32_t incarnation) = 0;
  virtual void Receive(NodeId from, std::uint32_t body) = 0;
  virtual void Expire(std::uint8_t kind, std::uint32_t place) = 0;
  virtual void Synced(SyncToken token) = 0;
  virtual void Invoke(OperationNumber number) = 0;
  // Gives the replica the faults of its files, wall clock, threads and objects, before a step.
  virtual void SetFileFaults(std::size_t slot, const FaultState& all, bool healed) = 0;
  // The replica was killed. Returns whether its machine stays up. Until its restart it then takes
  // steps although it is down: one for its first timer, and one for each message.
  virtual bool KillProcesses(std::size_t /*slot*/) { return false; }
  // Replaces the node's state by a new one, before a restart.
  virtual void Renew(std::size_t slot) = 0;
  // Calls P::End as step `step`. Returns false instead if that step is known to end the process.
  virtual bool End(std::size_t slot, std::uint64_t step, Time now) = 0;

  // --- The effects of the latest step. These update turn().
  virtual void CutEffectsAfter(std::size_t count) = 0;
  virtual void NameOperation(std::size_t effect, OperationNumber number) = 0;
  // Keeps only the messages to `replica`. If there is none, the first one goes there.
  virtual void SendOnlyTo(NodeId replica) = 0;
  virtual void DiscardEffects() = 0;
  virtual void Fail(std::string_view claim) = 0;  // like a failed Effects::Assert
  virtual bool has_failed() const = 0;
  virtual std::uint64_t HashOfMarks() const = 0;  // which marks the step has reached
  virtual void LogTo(std::vector<std::string>* lines) = 0;

  // --- Messages. `index` is that of an Effect, and `body` a place in the network.
  virtual void Post(std::uint32_t index, std::uint32_t body) = 0;
  virtual void PostCopy(std::uint32_t index, std::uint32_t body) = 0;
  // Keeps the message behind the node's sync, after those that wait there.
  virtual void HoldBack(std::size_t slot, std::uint32_t index) = 0;
  // Posts the message that has waited longest. Either place may be AnyNetwork::kNone.
  virtual void PostHeldBack(std::size_t slot, std::uint32_t body, std::uint32_t copy) = 0;

  // --- Timers with values. `index` is that of an Effect, and `place` one of Timers.
  virtual std::uint64_t FingerprintOfTimer(std::uint32_t index) const = 0;
  virtual void KeepTimer(std::uint32_t index, std::uint32_t place) = 0;
  // As FireTimer::value. Empty if timers have no values.
  virtual std::string ShowTimerValue(std::uint32_t place) const = 0;

  // --- Disks. A node's records wait in the order of their writes.
  virtual void Write(std::size_t slot, std::uint32_t index) = 0;
  // Makes the first `count` records durable. REQUIRES: count > 0.
  virtual void Persist(std::size_t slot, std::size_t count) = 0;
  // The node has crashed while the first `unsynced` records were on their way to the disk. `key`
  // decides which parts of writes to a file system survive.
  virtual void Crash(std::size_t slot, DiskLoss loss, std::size_t unsynced, std::uint64_t key) = 0;

  // --- What the protocol promises: core/contract/progress.h and core/protocol.h.
  bool WithinFaultModel(const ReplicaLosses& losses) const {
    return WithinFaultModel(losses, reports());
  }
  virtual bool WithinFaultModel(const ReplicaLosses& losses,
                                const internal::Reports& reports) const = 0;
  // The same, for an adversary that wants to inject a fault. Remembers if only a report forbids it.
  bool AllowsFault(const ReplicaLosses& losses) const;
  void NoteForbiddenFaults(internal::RunNotes& notes) const;
  virtual int Rots() const = 0;  // of its FaultBudget
  // Whether the replica may restart with an empty disk, and not with its own.
  virtual bool IsOnlyWiped(NodeId replica) const = 0;
  virtual bool MayRestart(NodeId replica) const = 0;  // with its disk
  virtual Duration Timeout() const = 0;
  virtual Duration ShortestTimeout() const = 0;  // of the protocol and of parts that bound leaders
  virtual ReplicaSet NewestMembers(ReplicaSet up) const = 0;
  virtual ReplicaSet CanProgress(ReplicaSet members, const Connectivity& connectivity) const = 0;
  virtual ReplicaSet NeededByClients(ReplicaSet progressing, ReplicaSet leaders) const = 0;

  // Makes the next operation of the exam. `has_copies`: the network has copied some message.
  virtual Question NextQuestion(bool has_copies) = 0;
  // ClientState::awaited (harness/client.h). Null if the protocol has its own clients.
  virtual std::optional<NodeId>* AwaitedBy(std::uint16_t client) = 0;

  // --- For reports.
  virtual std::size_t StatusOf(std::size_t slot) const = 0;  // REQUIRES: the protocol has statuses
  virtual std::string DescribeWait(std::uint16_t client) const = 0;
  // Where the threads of a replica wait for each other, if it has threads.
  virtual std::vector<std::string> DescribeThreads(std::size_t slot) const = 0;
  virtual std::uint64_t StateFingerprint() const = 0;
  virtual std::uint64_t sabotaged() const = 0;

 protected:
  explicit AnyNodes(const ProtocolFacts& facts);
  AnyNodes(const AnyNodes&);

  // The part of Start() that needs no types. `own` are the settings that parts() names.
  void StartWith(const NodeSlots& slots, const RunSettings& settings, RunSettings& own);
  // Makes room in turn_ for more effects than there is.
  void GrowEffectRoom();

  const ProtocolFacts* facts_;
  NodeSlots slots_;
  ClusterLayout layout_;
  Turn turn_;
  std::size_t effect_room_ = 0;            // turn_.effect_room.size() would divide
  std::vector<ReplicaSummary> summaries_;  // by replica
  ReplicaSet restarted_;
  ReplicaSet faulty_;
  ReplicaSet twins_;
  internal::Liar liar_;
  AnyCoverageCounter coverage_;
  internal::RecordGrowth record_growth_;

 private:
  mutable bool recovering_forbade_fault_ = false;
  mutable bool voters_forbade_fault_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_NODES_H_
