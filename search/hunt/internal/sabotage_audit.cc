#include "stampede/hunt/internal/sabotage_audit.h"

#include <chrono>

#include "stampede/core/run_position.h"
#include "stampede/hunt/files/figures.h"

namespace stampede::internal {

absl::StatusOr<std::vector<SabotageHunt>> AuditWithSabotage(
    const ProtocolDriver& protocol, RunChoices choices, HuntPlan plan, const Executor& executor,
    const std::atomic<bool>& stop, const std::function<void(const SabotageHunt&)>& on_hunt) {
  std::vector<Sabotage> kinds(kSabotages.begin(), kSabotages.end());
  if (protocol.has_transactions()) kinds.push_back(Sabotage::kSplits);
  if (choices.sabotage != Sabotage::kNone) kinds = {choices.sabotage};
  if (plan.time.has_value()) *plan.time /= static_cast<int>(kinds.size());
  plan.keep_going = false;
  plan.repeat_every = 0;
  choices.sabotage = Sabotage::kNone;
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
    const auto result = executor.Hunt(plan, **runs, stop, {}, std::chrono::milliseconds(100));
    if (!result.ok()) return result.status();
    // An operation of the user's may be called `txn` too.
    const bool is_idle = result->findings.empty() && result->totals.answers.sabotaged == 0;
    if (kind == Sabotage::kSplits && kinds.size() > 1 && is_idle) break;
    SabotageHunt& hunt = hunts.emplace_back(
        SabotageHunt{kind, result->totals.runs, result->totals.answers.sabotaged});
    hunt.interrupted = result->interrupted;
    if (!result->findings.empty()) {
      const Finding& finding = result->findings.front();
      hunt.runs = finding.run - plan.first + 1;
      hunt.invariant = finding.outcome.violation->invariant;
      hunt.run_seed = finding.outcome.seed;
      const auto control = executor.MakeRun(**unspoiled, hunt.run_seed);
      if (!control.ok()) return control.status();
      hunt.fails_anyway = control->outcome.violation.has_value();
    }
    if (on_hunt) on_hunt(hunt);
    if (hunt.interrupted) break;
  }
  return hunts;
}

Evidence EvidenceOf(std::span<const SabotageHunt> hunts) {
  Evidence evidence;
  for (const SabotageHunt& hunt : hunts) {
    if (hunt.is_allowed) continue;
    ++evidence.checked;
    const std::string name(EnumName(hunt.kind));
    if (hunt.invariant == kInternalErrorName) ++evidence.contradictions;
    if (hunt.noticed() && !hunt.interrupted) continue;
    const int code = hunt.interrupted                         ? kWasInterrupted
                     : hunt.fails_anyway || hunt.strikes == 0 ? kUndecided
                                                              : kViolationFound;
    evidence.caveats.push_back({code, name, name + ": " + ShowOutcome(hunt)});
  }
  return evidence;
}

std::string ShowOutcome(const SabotageHunt& hunt) {
  const std::string runs = Counted(hunt.runs, "run", "runs");
  if (hunt.is_allowed) return "skipped: the consistency model allows it";
  if (hunt.noticed()) return "noticed by " + hunt.invariant + " within " + runs;
  if (hunt.fails_anyway) {
    return "undecided: run seed " + std::to_string(hunt.run_seed) +
           " violates an invariant without the saboteur, too";
  }
  if (hunt.interrupted) return "interrupted after " + runs;
  if (hunt.strikes == 0) return "undecided: it found nothing to corrupt in " + runs;
  return "NOT NOTICED, though it was injected " + Counted(hunt.strikes, "time", "times") + " in " +
         runs;
}

}  // namespace stampede::internal
