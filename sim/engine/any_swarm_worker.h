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

// One CheckedRun is used for all runs. If it cannot fork, each run of a family repeats its
// beginning.
class AnySwarmWorker : public RunWorker {
 public:
  AnySwarmWorker(AnyHuntSettings settings, std::unique_ptr<CheckedRun> run);
  ~AnySwarmWorker() override;

  RunOutcome Run(std::uint64_t seed) override;
  const RunTotals& totals() const override { return totals_; }
  std::uint64_t StateFingerprint() const override;

 protected:
  // The run that was made last: the given one, or a fork.
  const CheckedRun& latest() const { return branch_ != nullptr ? *branch_ : *run_; }

 private:
  RunOutcome Make(std::uint64_t seed, bool may_fork);
  void KeepTrunk(std::uint64_t family);

  const AnyHuntSettings settings_;
  const std::unique_ptr<AnyOptions> options_;  // of the latest run
  const std::unique_ptr<CheckedRun> run_;
  std::unique_ptr<CheckedRun> trunk_;   // the latest family's run, at its branch
  std::uint64_t family_ = 0;            // of `trunk_`
  std::unique_ptr<CheckedRun> branch_;  // the latest run, if it is a fork of `trunk_`
  std::uint64_t shared_steps_ = 0;      // that the latest run has from its trunk
  RunTotals totals_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_SWARM_WORKER_H_
