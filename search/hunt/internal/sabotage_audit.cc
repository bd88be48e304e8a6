#include "stampede/hunt/internal/sabotage_audit.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "stampede/hunt/files/figures.h"
#include "stampede/hunt/runs/process_hunt.h"

namespace stampede::internal {
namespace {

// Repeats without the saboteur the runs that violated an invariant or an undeclared guarantee.
absl::Status RunControls(const RunNotes& notes, const SeededRuns& unspoiled, const Runner& runner,
                         SabotageHunt& hunt) {
  std::set<std::uint64_t> seeds;
  if (!hunt.invariant.empty()) seeds.insert(hunt.run_seed);
  for (const RunNote& note : notes.Of(CaveatKind::kUndeclaredViolation)) {
    seeds.insert(note.run_seed);
    hunt.undeclared = note.subject;
  }
  for (const std::uint64_t seed : seeds) {
    const auto control = runner.MakeRun(unspoiled, seed);
    if (!control.ok()) return control.status();
    if (control->outcome.violation.has_value()) {
      hunt.fails_anyway = true;
      hunt.run_seed = seed;
    } else if (hunt.undeclared_anyway.all.empty()) {
      const auto found = control->totals.notes.Of(CaveatKind::kUndeclaredViolation);
      hunt.undeclared_anyway.all.assign(found.begin(), found.end());
    }
  }
  return absl::OkStatus();
}

// For a saboteur that was not noticed: why that shows no gap in the invariants; empty if it does.
std::string WhyUndecided(const SabotageHunt& hunt) {
  if (hunt.fails_anyway) {
    return "run seed " + std::to_string(hunt.run_seed) +
           " violates an invariant without the saboteur, too";
  }
  if (!hunt.undeclared_anyway.all.empty()) {
    const RunNote& note = hunt.undeclared_anyway.all[0];
    return "run seed " + std::to_string(note.run_seed) + " violates the undeclared guarantee " +
           note.subject + " without the saboteur";
  }
  if (!hunt.undeclared.empty())
    return "it violates only the undeclared guarantee " + hunt.undeclared;
  const std::string runs = Counted(hunt.runs, "run", "runs");
  if (hunt.strikes == 0) return "it found nothing to corrupt in " + runs;
  return hunt.undecided == hunt.runs ? "no check reached a result in " + runs : "";
}

Evidence EvidenceOfSaboteur(const SabotageHunt& hunt) {
  Evidence evidence{.checked = 1, .contradictions = hunt.contradictions};
  evidence.interrupted = hunt.interrupted;
  if (!hunt.noticed() && !hunt.interrupted)
    ++(WhyUndecided(hunt).empty() ? evidence.violations : evidence.undecided);
  return evidence;
}

}  // namespace

absl::StatusOr<std::vector<SabotageHunt>> AuditWithSabotage(
    const ProtocolDriver& protocol, RunChoices choices, HuntPlan plan, const Runner& runner,
    const std::atomic<bool>& stop, const std::function<void(const SabotageHunt&)>& on_hunt) {
  std::vector<Sabotage> kinds(kSabotages.begin(), kSabotages.end());
  if (protocol.has_transactions()) kinds.push_back(Sabotage::kSplits);
  if (choices.sabotage != Sabotage::kNone) kinds = {choices.sabotage};
  if (plan.time.has_value()) *plan.time /= static_cast<int>(kinds.size());
  plan.keep_going = false;
  plan.repeat_every = 0;
  choices.sabotage = Sabotage::kNone;
  if (auto status = protocol.CheckHuntable(); !status.ok()) return status;
  const auto unspoiled = protocol.Open(choices);
  if (!unspoiled.ok()) return unspoiled.status();
  std::vector<SabotageHunt> hunts;
  for (const Sabotage kind : kinds) {
    if (kinds.size() > 1 && protocol.Allows(kind, (*unspoiled)->SpecOf(0))) {
      hunts.emplace_back(SabotageHunt{kind}).is_allowed = true;
      if (on_hunt) on_hunt(hunts.back());
      continue;
    }
    choices.sabotage = kind;
    const auto runs = protocol.Open(choices);
    if (!runs.ok()) return runs.status();
    const auto result = HuntWith(runner, plan, **runs, stop, {}, std::chrono::milliseconds(100));
    if (!result.ok()) return result.status();
    // An operation of the user's may be called `txn` too.
    const bool is_idle = result->findings.empty() && result->totals.answers.sabotaged == 0;
    if (kind == Sabotage::kSplits && kinds.size() > 1 && is_idle && !result->interrupted) break;
    SabotageHunt& hunt = hunts.emplace_back(
        SabotageHunt{kind, result->totals.runs, result->totals.answers.sabotaged});
    hunt.interrupted = result->interrupted;
    hunt.undecided = result->totals.undecided;
    hunt.contradictions = result->nondeterministic.size();
    if (!result->findings.empty()) {
      const Finding& finding = result->findings.front();
      hunt.runs = finding.run - plan.first + 1;
      hunt.invariant = finding.outcome.violation->invariant;
      hunt.run_seed = finding.outcome.seed;
      hunt.contradictions += EvidenceOf(finding.outcome).contradictions;
    }
    if (auto status = RunControls(result->totals.notes, **unspoiled, runner, hunt); !status.ok())
      return status;
    if (on_hunt) on_hunt(hunt);
    if (hunt.interrupted) break;
  }
  return hunts;
}

Evidence EvidenceOf(std::span<const SabotageHunt> hunts) {
  Evidence evidence;
  for (const SabotageHunt& hunt : hunts) {
    if (hunt.is_allowed) continue;
    Evidence own = EvidenceOfSaboteur(hunt);
    if (const Verdict verdict = Decide(own); !verdict.passed()) {
      const std::string name(EnumName(hunt.kind));
      own.caveats.push_back({verdict.code, name, name + ": " + ShowOutcome(hunt)});
    }
    for (Caveat& caveat : CaveatsOfUndeclared(hunt.undeclared_anyway)) {
      if (std::ranges::count(evidence.caveats, caveat.name, &Caveat::name) == 0)
        own.caveats.push_back(std::move(caveat));
    }
    evidence.Add(std::move(own));
  }
  return evidence;
}

std::string ShowOutcome(const SabotageHunt& hunt) {
  const std::string runs = Counted(hunt.runs, "run", "runs");
  if (hunt.is_allowed) return "skipped: the consistency model allows it";
  if (hunt.contradictions > 0) return "cannot be trusted: hunt with this --saboteur to see why";
  if (hunt.noticed()) return "noticed by " + hunt.invariant + " within " + runs;
  if (hunt.interrupted) return "interrupted after " + runs;
  if (const std::string why = WhyUndecided(hunt); !why.empty()) return "undecided: " + why;
  return "NOT NOTICED, though it was injected " + Counted(hunt.strikes, "time", "times") + " in " +
         runs;
}

}  // namespace stampede::internal
