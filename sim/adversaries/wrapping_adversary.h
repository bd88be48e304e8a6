// The base of adversaries that let another one decide for a part of the run. It takes from those
// decisions the kinds of faults that the user has switched off.
#ifndef STAMPEDE_SIM_ADVERSARIES_WRAPPING_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_WRAPPING_ADVERSARY_H_

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "stampede/sim/adversaries/seeded_adversary.h"

namespace stampede {

class WrappingAdversary : public SeededAdversary {
 public:
  const std::array<std::uint64_t, kFaultKindCount>& counts() const override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  bool NextCrash(const WindowStart& start, CrashPoint& crash) override;
  bool CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                         CrashPoint& crash) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  void OnRestart(NodeId node) override;
  bool CrashInStep(const AnyWorld& world, CrashPoint& crash) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override;

 protected:
  WrappingAdversary() = default;
  WrappingAdversary(const WrappingAdversary& other);

  // Begins a run in which nobody decides yet.
  void Reset(const SwarmShape& shape);
  // Replaces the other adversary. It decides from StartInner() until Dismiss().
  void SetInner(std::unique_ptr<SeededAdversary> inner) { inner_ = std::move(inner); }
  void StartInner(std::uint64_t seed, const SwarmShape& shape);
  void Dismiss();
  bool has_inner() const { return decides_; }
  SeededAdversary& inner() const { return *inner_; }

  // Ends a scripted fault. With the given chance, messages are still dropped and delayed for some
  // timeouts, while the protocol repairs the damage. Otherwise the run heals at once.
  void EndScript(std::uint64_t key, std::uint32_t chance, CheckedRun& run);
  // After EndScript(), takes the place of Direct() and returns true.
  bool DirectsRepair(CheckedRun& run);
  bool is_repairing() const { return repair_ends_.has_value(); }

  const SwarmShape& shape() const { return shape_; }
  bool Allows(FaultKind kind) const { return !off_[static_cast<std::size_t>(kind)]; }

 private:
  bool Allows(const CrashPoint& crash) const;
  MessageFault FaultDuringRepair(const MessageName& message);
  void NoteUrgency() { has_urgent_crash_ = inner_->has_urgent_crash(); }

  std::unique_ptr<SeededAdversary> inner_;  // a copy has it only while it decides
  bool decides_ = false;
  SwarmShape shape_;
  std::bitset<kFaultKindCount> off_;
  std::array<std::uint64_t, kFaultKindCount> of_inner_{};  // its counts, once it is dismissed
  mutable std::array<std::uint64_t, kFaultKindCount> all_counts_{};
  std::optional<Time> repair_ends_;
  std::uint64_t repair_key_ = 0;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_WRAPPING_ADVERSARY_H_
