#include "stampede/sim/engine/any_swarm_worker.h"

#include <utility>

#include "stampede/sim/adversaries/paced_adversary.h"
#include "stampede/sim/engine/count_runs.h"

namespace stampede {

AnySwarmWorker::AnySwarmWorker(AnyHuntSettings settings, std::unique_ptr<CheckedRun> run)
    : settings_(std::move(settings)),
      options_(settings_.base->Clone()),
      run_(std::move(run)),
      totals_(TotalsOfNoRun(options_->facts(), run_->checks())) {}

AnySwarmWorker::~AnySwarmWorker() = default;

// A brief history of the clients takes little memory, and hardly ever proves too short.
RunOutcome AnySwarmWorker::Run(std::uint64_t seed) {
  run_->checks().SetBriefHistory(true);
  RunOutcome outcome = Make(seed, true);
  if (latest().checks().missed_history()) {
    run_->checks().SetBriefHistory(false);
    outcome = Make(seed, false);
  }
  CountRun(latest(), outcome, totals_);
  totals_.events -= shared_steps_;
  return outcome;
}

std::uint64_t AnySwarmWorker::StateFingerprint() const {
  return latest().world().nodes().StateFingerprint();
}

RunOutcome AnySwarmWorker::Make(std::uint64_t seed, bool may_fork) {
  const Strategy strategy = StrategyOfRun(seed, settings_);
  const bool forks = may_fork && strategy == Strategy::kBranches;
  branch_.reset();
  shared_steps_ = 0;
  if (forks && trunk_ != nullptr && family_ == FamilyOf(strategy, seed)) {
    branch_ = trunk_->Fork();
    branch_->GoOnAs(seed);
    static_cast<SeededAdversary&>(branch_->adversary().get()).BranchAs(seed);
    shared_steps_ = branch_->world().steps();
    return branch_->Finish();
  }
  DrawOptions(seed, settings_, *options_);
  const SwarmShape shape = ShapeOf(*options_, settings_);
  auto adversary = NewAdversary(strategy, options_->facts());
  adversary->Start(seed, shape);
  run_->adversary() = AnyAdversary(std::move(adversary));
  run_->Start(options_->settings(), {options_->shape().replicas, shape.clients}, seed);
  if (forks) KeepTrunk(FamilyOf(strategy, seed));
  return run_->Finish();
}

// No run counts the events of a trunk. Else the totals would depend on which job makes it.
void AnySwarmWorker::KeepTrunk(std::uint64_t family) {
  const auto& adversary = static_cast<const SeededAdversary&>(run_->adversary().get());
  while (!adversary.at_branch() && !run_->world().healed() && run_->Step()) {
  }
  if (!adversary.at_branch() || run_->ended()) return;
  trunk_ = run_->Fork();
  family_ = family;
  if (trunk_ != nullptr) shared_steps_ = run_->world().steps();
}

}  // namespace stampede
