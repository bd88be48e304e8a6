#include "stampede/hunt/findings/finding_report.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/same_finding.h"

namespace stampede {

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
