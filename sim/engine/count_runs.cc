#include "stampede/sim/engine/count_runs.h"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/sim/adversaries/seeded_adversary.h"

namespace stampede {
namespace {

void AddCounts(std::span<const std::uint64_t> counts, std::vector<Tally>& totals) {
  for (std::size_t i = 0; i < totals.size(); ++i) totals[i].Add(counts[i]);
}

void KeepPerformance(const CheckedRun& run, const SeededAdversary& adversary, Performance& kept) {
  const Performance* const of_load = adversary.performance();
  if (of_load == nullptr && run.any_world().workload().operations() < kept.operations) return;
  Performance measured = of_load == nullptr ? Performance::Of(run) : *of_load;
  if (!measured.Outranks(kept)) return;
  measured.stable = Latencies::Of(run.any_checks().StableLatencies());
  kept = measured;
}

}  // namespace

RunTotals TotalsOfNoRun(const ProtocolFacts& facts, const AnyChecks& checks) {
  RunTotals totals;
  totals.marks.resize(facts.marks.size());
  totals.measures.resize(facts.marks.size());
  totals.received.resize(facts.vocabulary.messages.size());
  totals.transitions.resize(facts.statuses.size() * facts.statuses.size());
  totals.struck.resize(StruckCells(facts.statuses.size()));
  totals.by_role.resize(RoleCells(facts.vocabulary.roles.size()));
  totals.crash_points.resize(CrashPointCells(facts.vocabulary));
  totals.timers.resize(2 * facts.vocabulary.timers.size());
  const auto add = [&totals](const internal::Judged& judged) {
    const std::string part = judged.part.empty() ? "" : std::string(judged.part) + ".";
    totals.checks.push_back(
        {part + std::string(judged.check), std::string(judged.unit), {}, 0, judged.is_required});
  };
  checks.Count(add);
  PostRecoveryCheck().Count(add);
  return totals;
}

void CountRun(const CheckedRun& run, const RunOutcome& outcome, RunTotals& totals) {
  ++totals.runs;
  totals.events += outcome.steps;
  if (!outcome.violation) totals.fewest_events = std::min(totals.fewest_events, outcome.steps);
  totals.virtual_time = totals.virtual_time + (outcome.end - Time());
  totals.fingerprint += Mix(outcome.seed, outcome.fingerprint);
  const auto& adversary = static_cast<const SeededAdversary&>(run.any_world().adversary().get());
  auto counts = adversary.counts();
  counts[static_cast<std::size_t>(FaultKind::kTwin)] =
      run.any_world().settings().byzantine.twins.size();
  counts[static_cast<std::size_t>(FaultKind::kLie)] = outcome.lies.size();
  std::uint64_t cuts = 0;
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    const std::uint64_t count = counts[i];
    totals.faults[i].Add(count);
    if (IsCut(static_cast<FaultKind>(i))) cuts += count;
  }
  totals.cuts.Add(cuts);
  totals.notes.Add(outcome.notes);
  totals.halted += outcome.halted() ? 1 : 0;
  totals.brief += outcome.ending == Ending::kBrief ? 1 : 0;
  if (outcome.undecided) {
    ++totals.undecided;
    totals.undecided_seed = std::max(totals.undecided_seed, outcome.seed);
  }
  const AnyWorld& world = run.any_world();
  if (!outcome.violation.has_value()) {
    AnswerCounts answers{world.workload().operations(), world.workload().answers(), 0,
                         world.sabotaged()};
    run.any_checks().CountJudged(answers);
    totals.answers.Add(answers);
    if (world.nodes().facts().has_harness) KeepPerformance(run, adversary, totals.performance);
  }
  CheckTally* check = totals.checks.data();
  const auto add = [&check](const internal::Judged& judged) {
    check->tally.Add(judged.count);
    check->runs_on += judged.is_on ? 1 : 0;
    ++check;
  };
  run.any_checks().Count(add);
  run.exam().Count(add);
  const Coverage& coverage = world.coverage();
  AddCounts(coverage.marks, totals.marks);
  for (std::size_t i = 0; i < totals.measures.size(); ++i) {
    totals.measures[i].Add(coverage.measures[i]);
  }
  AddCounts(coverage.received, totals.received);
  AddCounts(coverage.transitions, totals.transitions);
  AddCounts(coverage.struck, totals.struck);
  AddCounts(coverage.by_role, totals.by_role);
  AddCounts(coverage.crash_points, totals.crash_points);
  AddCounts(coverage.timers, totals.timers);
}

}  // namespace stampede
