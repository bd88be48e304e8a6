// The runs of a ProtocolTable: the only implementation of AnyRun, and the worker of hunts.
#ifndef STAMPEDE_REPLAY_DRIVER_PROTOCOL_RUN_H_
#define STAMPEDE_REPLAY_DRIVER_PROTOCOL_RUN_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/replay/driver/protocol_table.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/engine/draw_options.h"
#include "stampede/sim/engine/waits.h"
#include "stampede/sim/run_control.h"

namespace stampede::internal {

// A CheckedRun that owns its World and its checks.
class OwnedRun : public CheckedRun {
 public:
  OwnedRun(const ProtocolTable& table, std::unique_ptr<AnyDriverChecks> checks);
  // Forks. REQUIRES: nodes.copy is set.
  OwnedRun(const NodesTable& nodes, const OwnedRun& other);
  OwnedRun(const ProtocolTable& table, const OwnedRun& other) : OwnedRun(table.nodes, other) {}

  const AnyDriverChecks& checks() const { return *checks_; }

 private:
  AnyWorld world_;
  std::unique_ptr<AnyDriverChecks> checks_;
};

// The worker is also a HistorySource.
std::unique_ptr<RunWorker> NewHuntWorker(const ProtocolTable& table,
                                         const AnyHuntSettings& settings,
                                         std::unique_ptr<AnyDriverChecks> checks);

class ProtocolRun : public AnyRun {
 public:
  // REQUIRES: Validate(options) is OK.
  ProtocolRun(std::shared_ptr<const ProtocolTable> table, const AnyOptions& options,
              std::unique_ptr<AnyDriverChecks> checks, RunStart start);
  ProtocolRun& operator=(const ProtocolRun&) = delete;
  ~ProtocolRun() override;

  // Gives replicas the disks of RunSpec::disks. REQUIRES: no step has been taken.
  absl::Status GiveDisks(const std::string& disks);

  const AnyWorld& world() const { return run_.any_world(); }
  const OwnedRun& checked() const { return run_; }
  bool IsWithinFaultModel(const ReplicaLosses& losses) const {
    return world().nodes().WithinFaultModel(losses);
  }

  bool Step() override { return run_.Step(); }
  RunOutcome Finish() override { return run_.Finish(); }
  void Interrupt() override { run_.Interrupt(); }
  RunOutcome outcome() const override { return run_.outcome(); }
  RunDriver* driver() override { return run_.driver().get(); }
  std::unique_ptr<AnyRun> Fork() const override;
  void Observe(RunObserver* observer) final;

  bool AdvanceBefore(Time end) override { return run_.AdvanceBefore(end); }
  void Wait(Time end) override { run_.Wait(end); }
  bool Do(const Command& command) override;
  void DrainDisks() override { run_.DrainDisks(); }

  Adversary& adversary() override { return run_.adversary().get(); }
  WindowStart window_start() override { return run_.any_world().window_start(); }
  const NodeSlots& slots() const override { return world().slots(); }
  const RunSettings& settings() const override { return world().settings(); }

  bool ended() const override { return run_.ended(); }
  bool settled() const override {
    return run_.checks().settled() && !run_.exam().is_under_way() && !WaitsOnlyForRestart(run_);
  }
  bool healed() const override { return world().healed(); }
  Time now() const override { return world().now(); }
  std::uint64_t steps() const override { return world().steps(); }
  std::uint64_t fingerprint() const override { return world().fingerprint(); }
  const Cause& cause() const override { return world().cause(); }
  std::span<const ReplicaSummary> summaries() const override { return world().summaries(); }
  bool IsUp(NodeId node) const override { return world().IsUp(node); }
  bool IsTimerSet(NodeId node, std::uint8_t timer) const override {
    return world().IsTimerSet(node, timer);
  }
  bool HasRoom(std::uint16_t client) const override { return world().HasRoom(client); }
  bool IsWaiting(std::uint16_t client) const override { return world().IsWaiting(client); }
  bool HasWork(std::uint16_t client) const override { return world().workload().HasWork(client); }
  bool HasGivenUp(std::uint16_t client) const override {
    return world().workload().HasGivenUp(client);
  }
  std::uint32_t CountSent(NodeId from, NodeId to, std::size_t type) const override {
    return world().network().CountSent(from, to, type);
  }
  NodeId latest_node() const override { return world().latest_node(); }
  std::size_t in_flight() const override { return world().network().in_flight(); }
  std::size_t held() const override { return world().network().held(); }
  void ForEachInFlight(const VisitMessage& visit) const override {
    world().network().ForEachInFlight(visit);
  }
  void ForEachTimer(const VisitTimer& visit) const override;
  std::string TimerValue(std::uint64_t packed_name) const override;
  ClusterLayout layout() const override { return world().nodes().layout(); }
  std::string StateOf(NodeId node) const override;
  std::string DiskOf(NodeId node) const override;
  void WriteState(NodeId node, ValueWriter& out) const override {
    table_->values->WriteState(world().nodes(), node, out);
  }
  void WriteInput(ValueWriter& out) const override {
    table_->values->WriteInput(world().nodes(), out);
  }
  void WriteExample(std::size_t type, ValueWriter& out) const override {
    table_->values->WriteExample(type, out);
  }
  void WriteMessage(std::optional<MessageName> name, ValueWriter& out) const override;
  std::size_t StatusOf(NodeId replica) const override {
    return world().nodes().StatusOf(replica.index());
  }
  std::span<const std::uint8_t> latest_marks() const override;
  std::vector<std::pair<std::string, std::string>> GhostFacts() const override;
  std::span<const Answered> answered() const override;
  std::string Answer(const Answered& operation) const override;
  std::string History() const override;

 private:
  class ShownRun final : public OwnedRun {
   public:
    template <class Source>
    ShownRun(ProtocolRun& owner, Source&& source)
        : OwnedRun(*owner.table_, std::forward<Source>(source)), owner_(owner) {}

   private:
    void ShowStep() override { owner_.ShowStep(); }
    ProtocolRun& owner_;
  };

  ProtocolRun(const ProtocolRun& other);
  void ShowStep();

  const std::shared_ptr<const ProtocolTable> table_;
  RunObserver* observer_ = nullptr;
  ShownRun run_;
  std::vector<EffectView> effects_;
  mutable std::vector<std::uint8_t> marks_;
  std::vector<std::string> log_;  // log lines of the current step
  // Cache of answered(): the answers in the first `noted_` events of the clients' history.
  mutable std::vector<Answered> answered_;
  mutable std::size_t noted_ = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_DRIVER_PROTOCOL_RUN_H_
