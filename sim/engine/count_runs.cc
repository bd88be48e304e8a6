#include "stampede/sim/engine/count_runs.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/caveat_kind.h"

namespace stampede {
namespace {

using internal::FaultHit;

void AddCounts(std::span<const std::uint64_t> counts, std::vector<Tally>& totals) {
  for (std::size_t i = 0; i < totals.size(); ++i) totals[i].Add(counts[i]);
}

void KeepPerformance(const CheckedRun& run, const SeededAdversary& adversary, Performance& kept) {
  const Performance* const of_load = adversary.performance();
  if (of_load == nullptr && run.world().workload().operations() < kept.operations) return;
  Performance measured = of_load == nullptr ? Performance::Of(run) : *of_load;
  if (!measured.Outranks(kept)) return;
  measured.stable = Latencies::Of(run.checks().StableLatencies());
  kept = measured;
}

// What shows that a fault has reached the code under test. Nothing for the faults that are counted
// only when they do, such as a dropped message, and for those of clocks, which move all timers.
std::optional<FaultHit::Kind> SymptomOfFault(FaultKind kind) {
  using enum FaultKind;
  if (IsCut(kind)) return FaultHit::kCut;
  switch (kind) {
    case kLastingIsolation:
    case kLastingOneWayIsolation:
    case kLastingCuts: return FaultHit::kCut;
    case kSlowNode:
    case kSlowLink:
    case kLastingSlowNode: return FaultHit::kTransit;
    case kLastingLoss: return FaultHit::kLossyLink;
    case kLastingPause: return FaultHit::kPause;
    case kLastingStop: return FaultHit::kStop;
    case kLastingHungDisk: return FaultHit::kHungDisk;
    case kSlowDisk: return FaultHit::kSlowDisk;
    case kFullDisk: return FaultHit::kNoSpace;
    case kClockSetBack: return FaultHit::kClockSetBack;
    case kStall: return FaultHit::kStall;
    case kCrash: return FaultHit::kCrash;
    case kRestart:
    case kTargetedCrash: return FaultHit::kRestart;
    case kKill: return FaultHit::kKill;
    case kGarbage: return FaultHit::kGarbage;
    case kRot: return FaultHit::kRot;
    default: break;
  }
  const internal::FaultField& field = internal::RowOf(kind).field;
  return field.missed != nullptr ? std::optional(field.hit) : std::nullopt;
}

// For each fault type that the run has injected, whether the nodes have met it. Pure steps have no
// calls that a fault could miss, other than those of an object store.
internal::RunNotes NotesOnSymptoms(const AnyNodes& nodes, std::span<const std::uint64_t> injected) {
  const internal::Symptoms after_healing = nodes.coverage().symptoms(/*healed=*/true);
  const internal::Symptoms ever = after_healing | nodes.coverage().symptoms(/*healed=*/false);
  internal::RunNotes notes;
  for (const internal::FaultRow& row : internal::kFaultTable) {
    if (injected[static_cast<std::size_t>(row.kind)] == 0 ||
        (!nodes.facts().has_files && row.needs != internal::FaultNeeds::kObjectStore))
      continue;
    if (const std::optional<FaultHit::Kind> symptom = SymptomOfFault(row.kind)) {
      const internal::Symptoms met = IsLasting(row.kind) ? after_healing : ever;
      notes.Note(internal::CaveatKind::kNoSymptom, row.name,
                 (met & internal::SymptomOf(*symptom)) != 0);
    }
  }
  if ((ever & internal::SymptomOf(FaultHit::kBacklog)) != 0) {
    notes.Note(internal::CaveatKind::kNoFullConnection, "",
               (ever & internal::SymptomOf(FaultHit::kFullBacklog)) != 0);
  }
  return notes;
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
  const auto& adversary = static_cast<const SeededAdversary&>(run.world().adversary().get());
  auto counts = adversary.counts();
  counts[static_cast<std::size_t>(FaultKind::kTwin)] =
      run.world().settings().byzantine.twins.size();
  counts[static_cast<std::size_t>(FaultKind::kLie)] = outcome.lies.size();
  std::uint64_t cuts = 0;
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    const std::uint64_t count = counts[i];
    totals.faults[i].Add(count);
    if (IsCut(static_cast<FaultKind>(i))) cuts += count;
  }
  totals.cuts.Add(cuts);
  totals.notes.Add(outcome.notes);
  if (const AnyNodes& nodes = run.world().nodes();
      nodes.facts().has_files || nodes.facts().has_object_store)
    totals.notes.Add(NotesOnSymptoms(nodes, counts));
  totals.halted += outcome.halted() ? 1 : 0;
  totals.brief += outcome.ending == Ending::kBrief ? 1 : 0;
  if (outcome.undecided) {
    ++totals.undecided;
    totals.undecided_seed = std::max(totals.undecided_seed, outcome.seed);
  }
  const AnyWorld& world = run.world();
  if (!outcome.violation.has_value()) {
    AnswerCounts answers{world.workload().operations(), world.workload().answers(), 0,
                         world.sabotaged()};
    run.checks().CountJudged(answers);
    totals.answers.Add(answers);
    if (world.nodes().facts().has_harness) KeepPerformance(run, adversary, totals.performance);
  }
  CheckTally* check = totals.checks.data();
  const auto add = [&check](const internal::Judged& judged) {
    check->tally.Add(judged.count);
    check->runs_on += judged.is_on ? 1 : 0;
    ++check;
  };
  run.checks().Count(add);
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
