#include "stampede/testing/hunt.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_join.h"
#include "stampede/core/process/folders.h"
#include "stampede/core/process/inherited_state.h"
#include "stampede/hunt/finding_groups.h"
#include "stampede/hunt/folder/hunt_recorder.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/hunt/runs/idle_choices.h"
#include "stampede/hunt/runs/process_hunt.h"
#include "stampede/hunt/runs/second_process.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/process/usable_machine.h"

namespace stampede {
namespace {

HuntPlan PlanOf(const HuntOptions& options) {
  HuntPlan plan;
  plan.seed = options.seed;
  plan.runs = options.runs;
  plan.time = options.time;
  plan.jobs = options.jobs > 0 ? options.jobs : UsableCores();
  plan.keep_going = options.keep_going;
  plan.repeat_rate_falls = true;
  return plan;
}

// Executes one run, and returns it as the result of a hunt.
absl::StatusOr<HuntResult> MakeRun(const SeededRuns& runs, std::uint64_t run_seed,
                                   const Runner& runner) {
  auto made = runner.MakeRun(runs, run_seed);
  if (!made.ok()) return made.status();
  HuntResult result;
  result.totals = std::move(made->totals);
  result.made = RunRanges(RunRange{0, 1});
  if (made->outcome.violation.has_value()) result.findings.push_back({0, std::move(made->outcome)});
  return result;
}

// Forks this process to repeat runs. Returns null if other threads are running, because a fork
// would not contain them.
std::unique_ptr<DeterminismPeer> NewPeer(const SeededRuns& runs) {
  if (RunsOtherThreads()) return nullptr;
  auto peer = ForkPeer(runs);
  return peer.ok() ? *std::move(peer) : nullptr;
}

HuntDescription DescriptionOf(const ProtocolDriver& protocol, const HuntOptions& options) {
  HuntDescription hunt;
  hunt.outline = internal::OutlineOf(protocol);
  hunt.runs = {0, options.only_run.has_value() ? 1 : options.runs};
  // Like a shard, a single run need not cover all that the whole hunt must.
  if (options.only_run.has_value()) hunt.shard = Shard();
  return hunt;
}

void Judge(const HuntSummary& summary, HuntReport& report) {
  const internal::Verdict verdict = internal::VerdictOn(summary);
  report.exit_code = verdict.code;
  report.never_reached = NeverCameUp(summary.required(), CoveredTotals(summary.state.counts));
  for (const internal::Caveat& caveat : verdict.caveats) {
    if (caveat.is_harmless()) report.warnings += internal::ShowCaveats({&caveat, 1});
    if (caveat.is_harmless() || caveat.kind == internal::CaveatKind::kRequired) continue;
    report.blind += (report.blind.empty() ? "" : " ") + caveat.text;
    if (caveat.kind == internal::CaveatKind::kUndeclaredViolation)
      report.blind += "\n  " + absl::StrJoin(caveat.advice, "\n  ") + "\n";
    if (caveat.kind == internal::CaveatKind::kUndecidedRuns)
      report.blind += " HuntOptions::allow_undecided accepts more.";
  }
}

// With its guarantee declared, a run that violated an undeclared one is an ordinary finding.
void AddUndeclared(const ProtocolDriver& protocol, const HuntOptions& options, HuntReport& report) {
  for (const internal::RunNote& note :
       report.totals.notes.Of(internal::CaveatKind::kUndeclaredViolation)) {
    HuntOptions declared = options;
    declared.only_run = note.run_seed;
    declared.choices.guarantees.push_back(ParseEnum<Guarantee>(note.subject).value());
    const auto again = Hunt(protocol, declared);
    if (again.ok() && !again->findings.empty()) report.undeclared.push_back(again->findings[0]);
  }
}

}  // namespace

absl::StatusOr<HuntReport> Hunt(const ProtocolDriver& protocol, const HuntOptions& options) {
  internal::ResetInheritedState();
  const auto runs = protocol.Open(options.choices);
  if (!runs.ok()) return runs.status();
  const internal::IdleChoices idle = internal::FindIdleChoices(options.choices, **runs);
  if (!idle.refusal.ok()) return idle.refusal;
  if (auto status = ParseAllowance(options.allow_undecided).status(); !status.ok()) return status;
  const std::vector<std::string> possible_faults = PossibleFaults(**runs);
  const auto required = ParseRequired(options.require, protocol, possible_faults);
  if (!required.ok()) return required.status();
  if (auto status = internal::MakeFolder(options.folder); !status.ok()) return status;
  const Runner runner = Runner::For(options.limits, options.in_process);
  const auto new_peer = [&] { return NewPeer(**runs); };
  static const std::atomic<bool> never = false;
  const HuntPlan plan = PlanOf(options);
  HuntRecorder recorder(nullptr, protocol, nullptr);
  recorder.Demand(*required, possible_faults);
  auto made = options.only_run.has_value() ? MakeRun(**runs, *options.only_run, runner)
                                           : HuntWith(runner, plan, **runs, never, {},
                                                      std::chrono::milliseconds(100), new_peer);
  if (!made.ok()) return made.status();
  HuntResult& result = *made;
  recorder.End(plan, result);

  HuntReport report;
  report.in_process = runner.in_process();
  report.totals = result.totals;
  report.repetitions = result.repetitions;
  report.unfinished = result.unfinished;
  for (const std::string& note : idle.notes) report.warnings += note + "\n";
  if (!result.nondeterministic.empty()) {
    report.difference = LocateWith(runner, result.nondeterministic.front(), **runs, new_peer);
  }
  FindingReportOptions reporting;
  reporting.folder = options.folder;
  if (options.shrink_for.count() > 0) {
    reporting.shrink = ShrinkLimits{.choices = options.choices};
    if (options.shrink_for != HuntOptions().shrink_for) reporting.shrink->time = options.shrink_for;
  }
  reporting.replay_command = options.replay_command;
  if (!reporting.replay_command) {
    reporting.replay_command = [](std::uint64_t run_seed) {
      return "Hunt() with .only_run = " + std::to_string(run_seed) + "u";
    };
  }
  FindingGroups groups({.runs = runs->get(), .options = std::move(reporting), .runner = runner});
  auto finished = groups.Finish(result.findings, never);
  if (!finished.ok()) return finished.status();
  for (const Nondeterminism& found : finished->nondeterministic) {
    result.nondeterministic.push_back(found);
  }
  report.nondeterministic = result.nondeterministic;
  // Last, because runs may add caveats to the process.
  recorder.SetConditions({.caveats = internal::CaveatsOf(**runs),
                          .allow_undecided = options.allow_undecided,
                          .has_fewer_faults = !options.choices.profile.faults.off.empty(),
                          .has_time_limit = options.time.has_value()});
  Judge(
      internal::SummaryOf(DescriptionOf(protocol, options), recorder.state(), result, runs->get()),
      report);
  for (FindingGroups::Group& group : finished->groups) {
    report.findings.push_back(std::move(group.report));
  }
  if (report.findings.empty()) AddUndeclared(protocol, options, report);
  return report;
}

std::string ShowHunt(const absl::StatusOr<HuntReport>& hunt) {
  if (!hunt.ok()) return std::string(hunt.status().message()) + "\n";
  std::string text = hunt->warnings;
  for (const FindingReport& finding : hunt->undeclared)
    text += ShowFindingOnScreen(finding, {}, "`replay --whole`") + "\n";
  if (!hunt->blind.empty()) text += "NOT CHECKED: " + hunt->blind + "\n";
  for (const std::string& name : hunt->never_reached) text += "NEVER COVERED: " + name + "\n";
  for (FindingReport finding : hunt->findings) {
    if (!finding.scenario_file.empty())
      finding.save_command = "<your protocol's executable> save " + finding.scenario_file;
    text += ShowFindingOnScreen(finding, {}, "`replay --whole`") + "\n";
  }
  if (!hunt->nondeterministic.empty() &&
      hunt->nondeterministic.front().where == RepeatedIn::kSecondOpinion) {
    const Nondeterminism& first = hunt->nondeterministic.front();
    text += "TWO CHECKERS DISAGREE on run seed " + std::to_string(first.run_seed) + ": " +
            first.what + "\n";
  } else if (!hunt->nondeterministic.empty()) {
    const std::string& what = hunt->nondeterministic.front().what;
    if (!what.empty()) {
      text += "State left by one run changes another. Run seed " +
              std::to_string(hunt->nondeterministic.front().run_seed) + ": " + what + "\n";
    }
    text +=
        "NOT DETERMINISTIC: run seed " + std::to_string(hunt->nondeterministic.front().run_seed) +
        " gave a different result when repeated: " +
        (hunt->difference.has_value() ? Show(*hunt->difference)
                                      : "further repetitions agreed with each other, so an earlier "
                                        "run may have left state in a static or an invariant") +
        "\n";
  }
  return text + std::to_string(hunt->totals.runs) + " runs, " +
         std::to_string(hunt->totals.events) + " events" +
         (hunt->in_process ? ", in the test's process: a step that crashes ends the test" : "") +
         "\n";
}

}  // namespace stampede
