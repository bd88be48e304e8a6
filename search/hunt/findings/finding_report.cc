#include "stampede/hunt/findings/finding_report.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/files/output_file.h"
#include "stampede/hunt/findings/finding_page.h"
#include "stampede/hunt/process/run_executor.h"

namespace stampede {
namespace {

// Shrinks `scenario`, the recording of the run that `command` replays. Stores the result, or the
// reason for a failure, in `report`.
void AddShrunk(const scenario::Scenario& scenario, const ProtocolDriver& protocol,
               const ShrinkLimits& limits, const std::string& command, FindingReport& report) {
  const auto shrunk = ShrinkWithin(limits, protocol, scenario);
  if (!shrunk.ok()) {
    report.not_shrunk = std::string(shrunk.status().message());
    return;
  }
  report.scenario = ShrunkFile(*shrunk, protocol, command);
  // A finding that is known by its place has its violation's signature, however far it was shrunk.
  report.provisional = shrunk->signature.empty() ||
                       (shrunk->cut_short && !IsKnownByPlace(*report.outcome.violation));
  if (!report.provisional) {
    report.signature = shrunk->signature;
    report.story_signature = shrunk->story_signature;
    report.needs = shrunk->needs;
  }
  for (const scenario::Step& step : shrunk->shrunk.scenario.steps) {
    report.scenario_steps.push_back(ShowStepOf(step, protocol.vocabulary()));
  }
  report.last_events = shrunk->last_events;
  report.SetCauses({shrunk->causes, shrunk->asides});
  if (!shrunk->violation.invariant.empty()) report.scenario_violation = shrunk->violation;
  const ClusterLayout layout(protocol.vocabulary().roles, shrunk->shrunk.scenario.groups,
                             shrunk->shrunk.scenario.replicas);
  if (layout.is_declared()) report.node_name = layout.NameOf(report.shown_violation().node);
  report.shortest = shrunk->shrunk.finished;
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
  call.stop = [] { return ChildStop().load(); };
  call.known_violation = report.outcome.violation->invariant;
  const auto called = executor.Call([&] { return std::string(write().message()); }, call);
  if (!called.ok()) return called.status();
  if (called->stopped) return absl::CancelledError("interrupted");
  if (called->death.has_value()) {
    return absl::UnavailableError("the page: " + called->death->AsFatalStep(1).summary);
  }
  return called->value.empty() ? absl::OkStatus() : absl::UnavailableError(called->value);
}

}  // namespace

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
  if (options.shrink.has_value()) outputs.scenario = &scenario;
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
  const RunOutcome again = runs.Record(seed, outputs);
  // The fingerprint is 0 if the run ended its process and the hunt could not repeat it.
  const bool known = finding.outcome.fingerprint != 0;
  if (known && again.fingerprint != finding.outcome.fingerprint) {
    return absl::AbortedError("the run of run seed " + std::to_string(seed) +
                              " did not repeat: the protocol is not deterministic");
  }
  keep(report.trace_file, traced.ok() ? trace.Close() : traced);
  if (options.shrink.has_value()) {
    AddShrunk(scenario, protocol, *options.shrink, outputs.command, report);
  }
  if (report.scenario.empty() && !is_fatal && again.violation.has_value()) {
    report.SetCauses(
        report::TellCauses(again, protocol.vocabulary(),
                           [&](const RunOutputs& wanted) { runs.Record(seed, wanted); }));
  }
  if (writes && !report.scenario.empty()) {
    report.scenario_file = name + ".json";
    keep(report.scenario_file, WriteFile(report.scenario_file, report.scenario));
  }
  // After an interrupt, skip the page: `stampede report` can make it from the trace.
  if (!writes || ChildStop().load()) return report;
  const auto written = WriteFindingPage(name, protocol, runs, outputs.command,
                                        RunExecutor(options.children), report);
  if (absl::IsCancelled(written)) return report;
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

absl::StatusOr<FindingReport> ReportFindingInChild(const Finding& finding,
                                                   const ProtocolDriver& protocol,
                                                   const SeededRuns& runs,
                                                   const FindingReportOptions& options,
                                                   const CallOptions& call) {
  const auto called = RunExecutor(call.limits)
                          .CallTrying(
                              [&](const RunExecutor& variants) {
                                return ReportInThisChild(finding, protocol, runs, options,
                                                         call.limits, !variants.in_process());
                              },
                              call, IsFatal(finding.outcome.violation->invariant));
  if (!called.ok()) return called.status();
  if (called->stopped) return absl::CancelledError("interrupted");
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

std::vector<std::string> ScenarioToPaste(const FindingReport& report) {
  constexpr std::size_t kWidth = 110;
  std::vector<std::string> lines;
  bool in_head = true;
  for (const absl::string_view piece : absl::StrSplit(report.scenario, '\n', absl::SkipEmpty())) {
    const std::string line(piece);
    if (line.starts_with("  \"title\"") || line.starts_with("  \"why\"")) continue;
    in_head = in_head && !line.starts_with("  \"steps\"");
    if (in_head && lines.size() > 1 && lines.back().size() + line.size() < kWidth) {
      lines.back() += line.substr(1);
    } else {
      lines.push_back(line);
    }
  }
  return lines;
}

std::string ShowFinding(const FindingReport& report, const TextStyle& style) {
  const Violation& violation = report.shown_violation();
  std::string text;
  const auto line = [&text](const std::string& content) { text += content + "\n"; };
  // A folder from elsewhere may contain any text. Escape newlines so that it cannot fake our lines.
  const auto plain = [](const std::string& from_file) {
    return absl::StrReplaceAll(from_file, {{"\n", "\\n"}});
  };
  const std::string node = report.node_name.empty() ? violation.node.ToString() : report.node_name;
  // An assertion is named by what should hold, which alone would read as good news. The packages
  // for Python and Go read this line.
  const bool is_claim = violation.summary.starts_with("this does not hold at ") &&
                        violation.summary.ends_with(": " + violation.invariant);
  line(std::string(style.bold) + std::string(style.red) + "VIOLATION" +
       (is_claim ? " by " + plain(node) + ": it broke the rule that " : " ") +
       plain(violation.invariant) + std::string(style.plain));
  if (!is_claim) line("  " + plain(violation.summary));
  for (const std::string& detail : violation.details) line("    " + plain(detail));
  // A report of an earlier version has a scenario, but not its violation.
  const bool of_two_runs = !report.scenario.empty() && !report.scenario_violation.has_value();
  if (!report.rule.empty()) line("  the rule: " + plain(report.rule));
  line("  seen after step " + std::to_string(violation.step) + " of the run" +
       (of_two_runs ? " as it was found" : "") + ", taken by " + plain(node) + " at " +
       ShowMilliseconds(violation.at) + " of virtual time");
  if (report.count > 1) line("  " + std::to_string(report.count) + " runs failed like this one");
  if (!report.scenario.empty()) {
    line(report.shortest ? "\n  The shortest scenario that fails like this:"
                         : "\n  A scenario that fails like this (shrinking stopped at its limit, "
                           "which --shrink-for and --shrink-runs raise):");
    for (const std::string& part : ScenarioToPaste(report)) line("    " + part);
  }
  if (!report.not_shrunk.empty()) line("\n  It could not be shrunk: " + report.not_shrunk);
  const std::vector<std::string>& events =
      report.causes.empty() ? report.last_events.lines() : report.causes;
  if (!events.empty()) {
    line(report.causes.empty()
             ? "\n  The last events (step, virtual time, node, input => what the node did):"
             : "\n  Steps that led to it (step, virtual time, node, input => what the node did, > "
               "what changed):");
  }
  for (std::size_t i = 0; i < events.size(); ++i) {
    const TextStyle own = std::ranges::count(report.asides, i) > 0 ? style : TextStyle();
    // Indent the step's log lines as far as the step.
    line(std::string(own.dim) + "  " + absl::StrReplaceAll(events[i], {{"\n", "\n  "}}) +
         std::string(own.plain));
  }
  line("");
  if (!report.page_file.empty()) line("  Look at it:  " + report.page_file);
  if (!report.scenario_file.empty()) line("  Scenario:    " + report.scenario_file);
  if (!report.trace_file.empty()) line("  Its trace:   " + report.trace_file);
  if (!report.not_written.empty()) line("  Not written: " + report.not_written);
  if (!report.strategy.empty()) line("  Found by:    --strategy " + plain(report.strategy));
  line("  Replay it:   " + report.replay_command);
  if (report.scenario_violation.has_value()) {
    line("               (the run as it was found, with " + std::to_string(report.outcome.steps) +
         " steps)");
  }
  return text;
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
  if (report.provisional) json["provisional"] = true;
  if (!report.trace_file.empty()) json["trace_file"] = report.trace_file;
  if (!report.not_shrunk.empty()) json["not_shrunk"] = report.not_shrunk;
  if (!report.not_written.empty()) json["not_written"] = report.not_written;
  if (!report.scenario.empty()) json["scenario"] = *ParseJson(report.scenario);
  if (report.scenario_violation.has_value()) {
    json["scenario_violation"] = ToJson(*report.scenario_violation);
    json["shortest"] = report.shortest;
  }
  if (!report.scenario_file.empty()) json["scenario_file"] = report.scenario_file;
  if (!report.page_file.empty()) json["page_file"] = report.page_file;
  json["replay_command"] = report.replay_command;
  return json;
}

}  // namespace stampede
