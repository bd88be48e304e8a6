// The adversary that executes a short plan of faults (fault_plan.h) in an otherwise quiet run.
#ifndef STAMPEDE_SIM_ADVERSARIES_PLANNED_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_PLANNED_ADVERSARY_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "stampede/core/values/node_id.h"
#include "stampede/sim/adversaries/fault_plan.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/node_slots.h"

namespace stampede {

class PlannedAdversary final : public SeededAdversary {
 public:
  using DrawPlan = FaultPlan (*)(std::uint64_t seed, const SwarmShape& shape);
  explicit PlannedAdversary(DrawPlan draw) : draw_plan_(draw) {}

  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<PlannedAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  // Begins a run with the given plan. No fault lasts after healing.
  void Start(FaultPlan plan, const SwarmShape& shape);

  MessageFault OnSend(const MessageName& message) override {
    return holding_.empty() ? MessageFault() : Strike(message);
  }
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  bool NextCrash(const WindowStart& start, CrashPoint& crash) override;
  bool CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                         CrashPoint& crash) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override;

 private:
  // An event of the run that triggers can match.
  struct Event {
    std::uint32_t on = 0;  // bit per Trigger::On
    std::optional<NodeId> node;
    std::uint8_t type = 0;
  };
  // A fault that has begun.
  struct Holding {
    PlannedFault fault;
    NodeId node;
    ReplicaSet spared;
    std::optional<NodeId> hears;  // set when the fault ends: this replica gets its held messages
  };

  void Happen(const Event& event);
  bool Comes(Trigger& moment, const Event& event, std::optional<NodeId> struck) const;
  void Begin(const PlannedFault& fault, const Event& event);
  NodeId OtherThan(NodeId node, std::uint64_t draw) const;
  void PlanCrash(const PlannedFault& fault, NodeId node, const Event& event);
  // Whether `event` ends the fault so that `holding` can be removed.
  bool Ends(Holding& holding, const Event& event) const;
  MessageFault Strike(const MessageName& message);
  static bool Concerns(const Holding& holding, const MessageName& message);

  DrawPlan draw_plan_;
  std::optional<std::uint64_t> seed_;
  SwarmShape shape_;
  NodeSlots slots_;
  FaultPlan plan_;
  std::size_t next_ = 0;      // index of the next fault in `plan_`
  std::uint64_t waited_ = 0;  // steps spent waiting for that fault's trigger
  std::vector<Holding> holding_;
  std::vector<CrashPoint> crashes_;        // not yet returned by NextCrash()
  std::vector<std::uint64_t> node_steps_;  // by slot
  NodeId leader_ = NodeId::Replica(0);     // the latest leader seen; r0 at first
  NodeId there_ = NodeId::Replica(0);      // the node whose event matched the latest trigger
  NodeId latest_ = NodeId::Replica(0);     // the node that the latest fault struck
  ReplicaSet crashed_;                     // replicas with a crash planned so far
  bool healed_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_PLANNED_ADVERSARY_H_
