#include "stampede/hunt/findings/finding_report.h"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/folders.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/files/output_file.h"
#include "stampede/hunt/findings/assumptions.h"
#include "stampede/hunt/findings/finding_page.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/readable.h"
#include "stampede/scenarios/internal/layout_json.h"

namespace stampede {
namespace {

// Stores the result of shrinking the run that `command` replays. Makes no run.
void AddScenarioOf(const ShrinkReport& shrunk, const ProtocolDriver& protocol,
                   const std::string& command, FindingReport& report) {
  const scenario::Scenario& shown = shrunk.test ? *shrunk.test : shrunk.shrunk.scenario;
  report.mismatch = ReplayMismatch(report.outcome, shrunk.before);
  report.scenario = ShrunkFile(shrunk, protocol, command);
  report.provisional = shrunk.cut_short || shrunk.interrupted;
  report.actions = CountActions(shown);
  report.origin_actions = shrunk.actions_before;
  report.last_events = shrunk.last_events;
  report.is_small_plan = shrunk.is_small_plan;
  if (!shrunk.violation.invariant.empty()) report.scenario_violation = shrunk.violation;
  const ClusterLayout layout(protocol.vocabulary().roles, shown.groups, shown.replicas);
  if (layout.is_declared()) report.node_name = layout.NameOf(report.shown_violation().node);
  report.scenario_steps = ShowStepsOf(shown, protocol.vocabulary());
  for (std::size_t i = 0; i < shown.steps.size(); ++i) {
    if (internal::IsFault(shown.steps[i].action)) report.faults.push_back(report.scenario_steps[i]);
  }
  report.shortest = shrunk.shrunk.finished;
  report.interrupted = shrunk.interrupted;
}

// Shrinks `scenario`, the recording of the run that `command` replays. Stores the result, or the
// reason for a failure, in `report`. Returns the timeline of the shrunk run.
report::ToldRun AddShrunk(const scenario::Scenario& scenario, const ProtocolDriver& protocol,
                          const ShrinkLimits& limits, const std::string& command,
                          FindingReport& report) {
  const auto shrunk = ShrinkWithin(limits, protocol, scenario);
  if (!shrunk.ok()) {
    // The scenario passes, or does not even fit the protocol.
    if (absl::IsInvalidArgument(shrunk.status()))
      report.mismatch = ReplayMismatch(report.outcome, RunOutcome());
    report.not_shrunk = std::string(shrunk.status().message());
    return {};
  }
  AddScenarioOf(*shrunk, protocol, command, report);
  report.assumptions =
      internal::FindAssumptions(protocol, shrunk->shrunk.scenario, report.shown_violation(),
                                /*is_shrunk=*/true, RunExecutor(limits.children));
  return {shrunk->timeline, shrunk->logs, ""};
}

void WriteScenarioFile(FindingReport& report) {
  if (report.scenario_file.empty()) return;
  const absl::Status status = WriteFile(report.scenario_file, report.scenario);
  if (status.ok()) return;
  report.not_written = std::string(status.message());
  report.scenario_file.clear();
}

// Writes NAME.html and NAME.svg. For a run that ends its process, the page stops at the fatal step.
// Finding that step takes a separate child.
absl::Status WriteFindingPage(const std::string& name, const ProtocolDriver& protocol,
                              const SeededRuns& runs, const std::string& command,
                              const RunExecutor& executor, const FindingReport& report) {
  const auto write = [&]() -> absl::Status {
    const auto page = PageOfFinding(report, protocol, runs, command);
    if (!page.ok()) return page.status();
    if (auto status = WriteFile(name + ".html", page->html); !status.ok()) return status;
    return WriteFile(name + ".svg", page->picture);
  };
  CallOptions call;
  call.known_violation = report.outcome.violation->invariant;
  const auto called = executor.Call([&] { return std::string(write().message()); }, call);
  if (!called.ok()) return called.status();
  if (called->death.has_value()) {
    return absl::UnavailableError("the page: " + called->death->AsFatalStep(1).summary);
  }
  return called->value.empty() ? absl::OkStatus() : absl::UnavailableError(called->value);
}

// For a hunt without a folder. Only the trace then shows what the run did.
absl::Status KeepTrace(const SeededRuns& runs, const std::string& command,
                       const RunExecutor& executor, FindingReport& report) {
  const auto folder = internal::MakeTemporaryFolder();
  if (!folder.ok()) return folder.status();
  const auto called = executor.Call([&] {
    std::ostringstream trace;
    RunOutputs outputs;
    outputs.trace = &trace;
    outputs.command = command;
    runs.Record(report.outcome.seed, outputs);
    return trace.str();
  });
  if (!called.ok()) return called.status();
  report.trace_file = *folder + "/story.trace.jsonl";
  return WriteFile(report.trace_file, called->value);
}

}  // namespace

void FindingReport::SetTimeline(report::ToldRun told) {
  timeline = std::move(told.timeline);
  causes.clear();
  if (!told.node_name.empty()) node_name = std::move(told.node_name);
  if (timeline.rows.empty()) return;
  for (report::TableLine& line : report::ShowTimeline(timeline, /*whole=*/false, "--whole"))
    causes.push_back(std::move(line.text));
}

std::string ReplayMismatch(const RunOutcome& run, const RunOutcome& replayed) {
  const std::string& invariant = run.violation->invariant;
  // Whether a step hangs or exhausts the memory also depends on the machine.
  if (IsFatal(invariant) && invariant != kCrashName) return "";
  // A run that ends its process has no fingerprint.
  if (replayed.violation.has_value() && replayed.violation->invariant == invariant &&
      (invariant == kCrashName ? replayed.violation->step == run.violation->step
                               : replayed.fingerprint == run.fingerprint))
    return "";
  return absl::StrCat("the scenario that was recorded from run seed ", run.seed,
                      " does not repeat that run: it ",
                      replayed.violation.has_value()
                          ? absl::StrCat("violates ", replayed.violation->invariant, " in step ",
                                         replayed.violation->step, ", after other steps")
                          : "violates nothing",
                      ". This is a bug in Stampede; please report it with the trace");
}

FindingReport ReportWithoutStory(const Finding& finding, const FindingReportOptions& options,
                                 std::string why) {
  FindingReport report;
  report.outcome = finding.outcome;
  report.run = finding.run;
  report.replay_command = options.replay_command(finding.outcome.seed);
  report.signature = SignatureOf(*finding.outcome.violation);
  report.not_shrunk = std::move(why);
  return report;
}

absl::StatusOr<FindingReport> ReportFinding(const Finding& finding, const ProtocolDriver& protocol,
                                            const SeededRuns& runs,
                                            const FindingReportOptions& options) {
  const std::uint64_t seed = finding.outcome.seed;
  FindingReport report = ReportWithoutStory(finding, options, "");
  report.rule = RuleOf(finding.outcome.violation->invariant, protocol);
  report.strategy = EnumName(runs.StrategyOf(seed));
  if (!protocol.vocabulary().roles.empty()) {
    report.node_name =
        runs.SpecOf(seed).layout(protocol.vocabulary()).NameOf(finding.outcome.violation->node);
  }
  RunOutputs outputs;
  outputs.command =
      options.recorded_command ? options.recorded_command(seed) : report.replay_command;
  const bool is_fatal = IsFatal(finding.outcome.violation->invariant);
  if (is_fatal)
    outputs.story = [&report](const std::string& line) { report.last_events.Add(line); };
  scenario::Scenario scenario;
  if (options.shrink.has_value() ||
      internal::CanFindAssumptions(protocol, *finding.outcome.violation))
    outputs.scenario = &scenario;
  // Report the finding even if its files cannot be written.
  const auto keep = [&report](std::string& file, const absl::Status& status) {
    if (status.ok()) return;
    report.not_written = std::string(status.message());
    file.clear();
  };
  OutputFile trace(OutputFile::Unclosed::kIsDropped);
  absl::Status traced;
  const bool writes = !options.folder.empty();
  const std::string name =
      options.folder + "/" +
      (options.file_name.empty() ? std::string(protocol.name()) + "-" + std::to_string(seed)
                                 : options.file_name);
  if (writes) {
    std::error_code error;  // ignored: opening a file below reports the error
    std::filesystem::create_directories(options.folder, error);
    report.trace_file = name + ".trace.jsonl";
    traced = trace.Open(report.trace_file);
    outputs.trace = trace.stream();
  }
  // A storm takes seconds, so a run that is shown as it is gets its timeline from this repetition.
  RunOutcome again;
  report::ToldRun told;
  const bool is_told = !options.shrink.has_value() && !is_fatal;
  if (is_told) {
    told = report::TellRun(finding.outcome, [&](const RunOutputs& wanted) {
      outputs.observer = wanted.observer;
      again = runs.Record(seed, outputs);
    });
  } else {
    again = runs.Record(seed, outputs);
  }
  auto not_deterministic =
      absl::AbortedError("run seed " + std::to_string(seed) +
                         " gave a different result on replay: the protocol is not deterministic");
  // The fingerprint is 0 if the run ended its process and the hunt could not repeat it.
  const bool known = finding.outcome.fingerprint != 0;
  if (known && again.fingerprint != finding.outcome.fingerprint) return not_deterministic;
  keep(report.trace_file, traced.ok() ? trace.Close() : traced);
  if (std::optional<ShrinkLimits> limits = options.shrink; limits.has_value()) {
    limits->found_by = runs.StrategyOf(seed);
    if (options.handover != nullptr) {
      limits->on_improvement = [&](const ShrinkReport& shrunk) {
        FindingReport so_far = report;
        AddScenarioOf(shrunk, protocol, outputs.command, so_far);
        // Its scenario may show another failure, or the protocol may not be deterministic.
        if (!so_far.mismatch.empty()) return;
        if (writes) so_far.scenario_file = name + ".json";
        options.handover->Offer(so_far.actions, internal::ResultText<FindingReport>(so_far));
      };
    }
    told = AddShrunk(scenario, protocol, *limits, outputs.command, report);
  }
  if (!report.mismatch.empty() && !is_fatal &&
      runs.Record(seed, {}).fingerprint != again.fingerprint)
    return not_deterministic;
  if (!report.mismatch.empty() && !writes) {
    keep(report.trace_file,
         KeepTrace(runs, outputs.command, RunExecutor(options.children), report));
  }
  if (report.scenario.empty() && again.violation.has_value()) {
    if (!is_told)
      told = report::TellRun(again, [&](const RunOutputs& wanted) { runs.Record(seed, wanted); });
    if (report.mismatch.empty()) {
      report.assumptions = internal::FindAssumptions(
          protocol, scenario, *again.violation, /*is_shrunk=*/false, RunExecutor(options.children));
    }
  }
  for (const auto& [node, log] : told.logs) {
    std::string file = absl::StrCat(name, ".", node, ".log");
    if (writes) keep(file, WriteFile(file, log));
    report.has_logs = writes && !file.empty();
  }
  report.SetTimeline(std::move(told));
  if (writes && !report.scenario.empty()) report.scenario_file = name + ".json";
  WriteScenarioFile(report);
  if (!report.scenario_file.empty() && options.command_with) {
    const std::string file = std::filesystem::path(report.scenario_file).filename().string();
    report.page_commands = {
        {"Replay this run, from the file beside this page", options.command_with("replay " + file)},
        {"Step through it", options.command_with("debug " + file)}};
  }
  if (!writes) return report;
  // Only the page is left, which `stampede report` can make from the trace.
  if (options.handover != nullptr)
    options.handover->Offer(0, internal::ResultText<FindingReport>(report));
  const auto written = WriteFindingPage(name, protocol, runs, outputs.command,
                                        RunExecutor(options.children), report);
  report.page_file = name + ".html";
  keep(report.page_file, written);
  return report;
}

std::string ReportInThisChild(const Finding& finding, const ProtocolDriver& protocol,
                              const SeededRuns& runs, const FindingReportOptions& options,
                              const ChildLimits& limits, bool in_children) {
  const Violation& violation = *finding.outcome.violation;
  FindingReportOptions own = options;
  if (IsFatal(violation.invariant)) {  // the next run is the recording
    SetFatalSteps({{CurrentRunPosition().runs + 1, violation.step, violation.invariant,
                    violation.summary, violation.details}});
    in_children = true;
  }
  if (own.shrink.has_value()) {
    own.shrink->stop = &ChildStop();
    if (in_children) own.shrink->children = limits;
  }
  if (in_children) own.children = limits;
  return internal::ResultText(ReportFinding(finding, protocol, runs, own));
}

absl::StatusOr<FindingReport> ReadReport(const std::string& text) {
  return internal::ReadResult<FindingReport>(text);
}

absl::StatusOr<FindingReport> ReportOfInterrupted(const internal::Handover& handover) {
  const std::optional<std::string> text = handover.Best();
  if (!text.has_value()) return absl::CancelledError("interrupted");
  auto report = ReadReport(*text);
  if (report.ok()) WriteScenarioFile(*report);
  return report;
}

absl::StatusOr<FindingReport> ReportFindingInChild(const Finding& finding,
                                                   const ProtocolDriver& protocol,
                                                   const SeededRuns& runs,
                                                   const FindingReportOptions& options,
                                                   const CallOptions& call) {
  const internal::Handover handover;
  FindingReportOptions own = options;
  if (own.handover == nullptr) own.handover = &handover;
  const auto called = RunExecutor(call.limits)
                          .CallTrying(
                              [&](const RunExecutor& variants) {
                                return ReportInThisChild(finding, protocol, runs, own, call.limits,
                                                         !variants.in_process());
                              },
                              call, IsFatal(finding.outcome.violation->invariant));
  if (!called.ok()) return called.status();
  if (called->stopped) return ReportOfInterrupted(*own.handover);
  if (!called->death.has_value()) return ReadReport(called->value);
  return ReportWithoutStory(
      finding, options,
      "while the run was repeated for the report, " + called->death->AsFatalStep(1).summary);
}

std::string RuleOf(const std::string& invariant, const ProtocolDriver& protocol) {
  for (const InvariantInfo& info : protocol.invariants()) {
    if (info.name == invariant) return std::string(info.claim);
  }
  return "";
}

Json FindingToJson(const FindingReport& report) {
  Json json = Json::object();
  json["run_seed"] = std::to_string(report.outcome.seed);
  if (report.run.has_value()) json["run"] = ToJson(*report.run);
  if (!report.strategy.empty()) json["strategy"] = report.strategy;
  json["count"] = ToJson(report.count);
  json["steps"] = ToJson(report.outcome.steps);
  json["fingerprint"] = std::to_string(report.outcome.fingerprint);
  json["violation"] = ToJson(*report.outcome.violation);
  json["signature"] = report.signature;
  if (!report.assumptions.empty()) json["assumptions"] = report.assumptions;
  if (report.provisional) json["provisional"] = true;
  if (report.interrupted) json["interrupted"] = true;
  if (!report.trace_file.empty()) json["trace_file"] = report.trace_file;
  if (!report.not_shrunk.empty()) json["not_shrunk"] = report.not_shrunk;
  if (!report.mismatch.empty()) json["mismatch"] = report.mismatch;
  if (!report.not_written.empty()) json["not_written"] = report.not_written;
  if (!report.scenario.empty()) json["scenario"] = *ParseJson(report.scenario);
  if (report.scenario_violation.has_value()) {
    json["scenario_violation"] = ToJson(*report.scenario_violation);
    json["actions"] = report.size();
    json["shortest"] = report.shortest;
    if (report.is_small_plan) json["small_plan"] = true;
  }
  if (!report.scenario_file.empty()) json["scenario_file"] = report.scenario_file;
  if (!report.page_file.empty()) json["page_file"] = report.page_file;
  json["replay_command"] = report.replay_command;
  if (!report.shrunk_command.empty()) json["shrunk_command"] = report.shrunk_command;
  if (!report.shrink_command.empty()) json["shrink_command"] = report.shrink_command;
  return json;
}

}  // namespace stampede
