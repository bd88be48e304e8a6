// Executes random runs, one after the other, and adds up what happened in them.
#ifndef STAMPEDE_SIM_ENGINE_ANY_SWARM_WORKER_H_
#define STAMPEDE_SIM_ENGINE_ANY_SWARM_WORKER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/engine/draw_options.h"
#include "stampede/sim/run_totals.h"

namespace stampede {

// One CheckedRun is used for all runs. A derived class owns it.
class AnySwarmWorker : public RunWorker {
 public:
  // A copy's `run_` would point into the original.
  AnySwarmWorker(const AnySwarmWorker&) = delete;
  AnySwarmWorker& operator=(const AnySwarmWorker&) = delete;
  ~AnySwarmWorker() override;

  RunOutcome Run(std::uint64_t seed) override;
  const RunTotals& totals() const override { return totals_; }
  std::uint64_t StateFingerprint() const override;

 protected:
  explicit AnySwarmWorker(AnyHuntSettings settings);
  // The constructor of a derived class calls this.
  void Attach(CheckedRun& run);
  // The run that was made last: the attached one, or a fork.
  const CheckedRun& latest() const { return branch_ != nullptr ? *branch_ : *run_; }

 private:
  // Null if the run cannot be copied. Each run of a family then repeats its beginning.
  virtual std::unique_ptr<CheckedRun> Fork(const CheckedRun& run) const = 0;

  RunOutcome Make(std::uint64_t seed, bool may_fork);
  void KeepTrunk(std::uint64_t family);

  const AnyHuntSettings settings_;
  const std::unique_ptr<AnyOptions> options_;  // of the latest run
  CheckedRun* run_ = nullptr;
  std::unique_ptr<CheckedRun> trunk_;   // the latest family's run, at its branch
  std::uint64_t family_ = 0;            // of `trunk_`
  std::unique_ptr<CheckedRun> branch_;  // the latest run, if it is a fork of `trunk_`
  std::uint64_t shared_steps_ = 0;      // that the latest run has from its trunk
  RunTotals totals_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_SWARM_WORKER_H_
