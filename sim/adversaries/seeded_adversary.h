// The base class of random adversaries, whose decisions all follow from the run seed.
#ifndef STAMPEDE_SIM_ADVERSARIES_SEEDED_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_SEEDED_ADVERSARY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {

struct Performance;

namespace internal {
// Whether hunts inject this fault of object stores into such a store, unless a rate asks for it.
bool StoreHasFault(StoreKind store, FaultKind kind);
}  // namespace internal

class SeededAdversary : public Adversary {
 public:
  // Begins a run; may be called again for the next one.
  virtual void Start(std::uint64_t seed, const SwarmShape& shape) = 0;

  // Whether the run has come to the branch of its family (strategy.h). A fork can then go on as any
  // run of the family, after BranchAs().
  virtual bool at_branch() const { return false; }
  virtual void BranchAs(std::uint64_t /*seed*/) {}

  // The same in all strategies.
  DiskLoss LossOfFiles(const FileCrash& crash, DiskLoss loss) override;
  std::vector<CrashPoint> RestartsForUpgrade(const AnyWorld& world) override;
  std::uint32_t NextVersion(const AnyWorld& world, NodeId node, std::uint32_t version) override;
  void AddStoreFaults(const AnyWorld& world, std::uint64_t window, FaultState& faults) override;
  void StartAction(CheckedRun& run) override;
  std::optional<CrashPoint> RestartWhileIdle(AnyWorld& world) override;

  // How long the faults of the run last, as far as the restarts of an upgrade must know.
  struct Horizon {
    std::uint64_t steps = 0;  // of one replica
    Duration down;            // the longest that a restart may take
  };
  // Nothing while the faults have yet to begin.
  virtual std::optional<Horizon> HorizonOf(const AnyWorld& world) const;

  // How often each kind of fault occurred in this run.
  virtual const std::array<std::uint64_t, kFaultKindCount>& counts() const { return counts_; }
  // Null unless it has measured a part of the run.
  virtual const Performance* performance() const { return nullptr; }

 protected:
  void ResetCounts() {
    counts_.fill(0);
    planned_from_ = 0;
  }
  void Count(FaultKind fault) { ++counts_[static_cast<std::size_t>(fault)]; }

 private:
  std::array<std::uint64_t, kFaultKindCount> counts_{};
  std::uint32_t planned_from_ = 0;  // the version whose upgrade has its restarts
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_SEEDED_ADVERSARY_H_
