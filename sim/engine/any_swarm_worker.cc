#include "stampede/sim/engine/any_swarm_worker.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/sim/adversaries/paced_adversary.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {
namespace {

void AddCounts(std::span<const std::uint64_t> counts, std::vector<Tally>& totals) {
  for (std::size_t i = 0; i < totals.size(); ++i) totals[i].Add(counts[i]);
}

}  // namespace

AnySwarmWorker::AnySwarmWorker(AnyHuntSettings settings)
    : settings_(std::move(settings)), options_(settings_.base->Clone()) {
  for (std::size_t i = 0; i < kStrategyCount; ++i) {
    auto adversary = NewAdversary(static_cast<Strategy>(i), options_->facts());
    adversaries_[i] = adversary.get();
    idle_[i] = AnyAdversary(std::move(adversary));
  }
  const ProtocolFacts& facts = options_->facts();
  totals_.marks.resize(facts.marks.size());
  totals_.measures.resize(facts.marks.size());
  totals_.received.resize(facts.vocabulary.messages.size());
  totals_.transitions.resize(facts.statuses.size() * facts.statuses.size());
  totals_.struck.resize(StruckCells(facts.statuses.size()));
  totals_.by_role.resize(RoleCells(facts.vocabulary.roles.size()));
}

AnySwarmWorker::~AnySwarmWorker() = default;

void AnySwarmWorker::Attach(CheckedRun& run) {
  run_ = &run;
  run_->any_checks().Count([this](const internal::Judged& judged) {
    const std::string part = judged.part.empty() ? "" : std::string(judged.part) + ".";
    totals_.checks.push_back(
        {part + std::string(judged.check), std::string(judged.unit), {}, 0, judged.is_required});
  });
  std::swap(run_->adversary(), idle_[strategy_]);
}

// A brief history of the clients takes little memory, and hardly ever proves too short.
RunOutcome AnySwarmWorker::Run(std::uint64_t seed) {
  run_->any_checks().SetBriefHistory(true);
  RunOutcome outcome = Make(seed, true);
  if (latest().any_checks().missed_history()) {
    run_->any_checks().SetBriefHistory(false);
    outcome = Make(seed, false);
  }
  Count(outcome);
  return outcome;
}

std::uint64_t AnySwarmWorker::StateFingerprint() const {
  return latest().any_world().nodes().StateFingerprint();
}

RunOutcome AnySwarmWorker::Make(std::uint64_t seed, bool may_fork) {
  const Strategy strategy = StrategyOfRun(seed, settings_);
  const bool forks = may_fork && strategy == Strategy::kBranches;
  branch_.reset();
  shared_steps_ = 0;
  if (forks && trunk_ != nullptr && family_ == FamilyOf(strategy, seed)) {
    branch_ = Fork(*trunk_);
    branch_->GoOnAs(seed);
    static_cast<SeededAdversary&>(branch_->adversary().get()).BranchAs(seed);
    shared_steps_ = branch_->any_world().steps();
    return branch_->Finish();
  }
  DrawOptions(seed, settings_, *options_);
  std::swap(run_->adversary(), idle_[strategy_]);
  strategy_ = static_cast<std::size_t>(strategy);
  std::swap(run_->adversary(), idle_[strategy_]);
  const SwarmShape shape = ShapeOf(*options_, settings_);
  adversaries_[strategy_]->Start(seed, shape);
  run_->Start(options_->settings(), {shape.replicas, shape.clients}, seed);
  if (forks) KeepTrunk(FamilyOf(strategy, seed));
  return run_->Finish();
}

// No run counts the events of a trunk. Else the totals would depend on which job makes it.
void AnySwarmWorker::KeepTrunk(std::uint64_t family) {
  const SeededAdversary& adversary = *adversaries_[strategy_];
  while (!adversary.at_branch() && !run_->any_world().healed() && run_->Step()) {
  }
  if (!adversary.at_branch() || run_->ended()) return;
  trunk_ = Fork(*run_);
  family_ = family;
  if (trunk_ != nullptr) shared_steps_ = run_->any_world().steps();
}

void AnySwarmWorker::Count(const RunOutcome& outcome) {
  ++totals_.runs;
  totals_.events += outcome.steps - shared_steps_;
  if (!outcome.violation) totals_.fewest_events = std::min(totals_.fewest_events, outcome.steps);
  totals_.virtual_time = totals_.virtual_time + (outcome.end - Time());
  totals_.fingerprint += Mix(outcome.seed, outcome.fingerprint);
  const auto& counts =
      static_cast<const SeededAdversary&>(latest().any_world().adversary().get()).counts();
  std::uint64_t cuts = 0;
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    const std::uint64_t count = counts[i];
    totals_.faults[i].Add(count);
    if (IsCut(static_cast<FaultKind>(i))) cuts += count;
  }
  totals_.cuts.Add(cuts);
  totals_.halted += outcome.halted() ? 1 : 0;
  totals_.brief += outcome.ending == Ending::kBrief ? 1 : 0;
  if (outcome.undecided) {
    ++totals_.undecided;
    totals_.undecided_seed = std::max(totals_.undecided_seed, outcome.seed);
  }
  const AnyWorld& world = latest().any_world();
  if (!outcome.violation.has_value()) {
    AnswerCounts answers{world.workload().operations(), world.workload().answers(), 0,
                         world.sabotaged()};
    latest().any_checks().CountJudged(answers);
    totals_.answers.Add(answers);
  }
  CheckTally* check = totals_.checks.data();
  latest().any_checks().Count([&check](const internal::Judged& judged) {
    check->tally.Add(judged.count);
    check->runs_on += judged.is_on ? 1 : 0;
    ++check;
  });
  const Coverage& coverage = world.coverage();
  AddCounts(coverage.marks, totals_.marks);
  for (std::size_t i = 0; i < totals_.measures.size(); ++i) {
    totals_.measures[i].Add(coverage.measures[i]);
  }
  AddCounts(coverage.received, totals_.received);
  AddCounts(coverage.transitions, totals_.transitions);
  AddCounts(coverage.struck, totals_.struck);
  AddCounts(coverage.by_role, totals_.by_role);
}

}  // namespace stampede
