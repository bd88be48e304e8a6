#include "stampede/hunt/internal/summary_formats.h"

#include <algorithm>
#include <string>
#include <utility>

#include "stampede/hunt/folder/hunt_recorder.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/replay/same_finding.h"

namespace stampede {
namespace internal {
namespace {

Json NondeterminismToJson(const Nondeterminism& first,
                          const std::optional<RunDifference>& difference) {
  Json json = Json::object();
  json["run"] = ToJson(first.run);
  json["run_seed"] = std::to_string(first.run_seed);
  json["in_second_process"] = first.where == RepeatedIn::kSecondProcess;
  json["second_opinion"] = first.where == RepeatedIn::kSecondOpinion;
  if (!first.what.empty()) json["what"] = first.what;
  if (difference.has_value()) json["difference"] = ToJson(*difference);
  return json;
}

Json PerformanceToJson(const Performance& run) {
  Json json = {{"run_seed", std::to_string(run.seed)},
               {"requests", run.divisor()},
               {"has_load", run.has_load != Performance::kNoLoad},
               {"load_ended_early", run.has_load == Performance::kLoadEndedEarly},
               {"operations", run.operations},
               {"messages_between_nodes", run.messages},
               {"messages_per_operation",
                static_cast<double>(run.messages) / static_cast<double>(run.divisor())}};
  if (run.answers.count > 0) json["latency_microseconds"] = ToJson(run.answers);
  if (run.stable.count > 0) json["stable_latency_microseconds"] = ToJson(run.stable);
  return json;
}

void AddDirectoryKeys(const HuntSummary& summary, Json& json) {
  json["folders"] = summary.folders;
  json["ended"] = summary.ended;
  json["not_covered"] = RangesToJson(summary.not_covered);
  json["made_twice"] = RangesToJson(summary.made_twice);
  json["unread"] = summary.unread;
  json["damaged"] = summary.damaged;
  json["groups"] = Json::array();
  for (const HuntGroup& each : summary.groups) {
    Json group = ToJson(each.group);
    group["count"] = each.count;
    group["folder"] = each.folder;
    if (each.report.has_value() && !each.report->shrunk_command.empty())
      group["shrunk_command"] = each.report->shrunk_command;
    json["groups"].push_back(std::move(group));
  }
}

}  // namespace

Json SummaryToJson(const HuntSummary& summary, const Verdict& verdict) {
  const HuntState& state = summary.state;
  const NamedCounts& totals = state.counts;
  const NamedTotals& named = totals.named;
  const std::vector<Nondeterminism> nondeterministic = summary.nondeterministic();
  Json json = Json::object();
  json["hunt_seed"] = std::to_string(summary.hunt.hunt_seed);
  json["runs"] = ToJson(totals.runs);
  json["events"] = ToJson(totals.events);
  if (totals.runs > summary.failing_runs()) json["fewest_events"] = ToJson(totals.fewest_events);
  json["virtual_microseconds"] = ToJson(totals.virtual_time);
  json["seconds"] = state.seconds;
  json["fingerprint"] = std::to_string(totals.fingerprint);
  json["findings"] = ToJson(summary.failing_runs());
  json["undecided"] = ToJson(totals.undecided);
  json["faults_off"] = summary.conditions().faults_off;
  if (totals.undecided > 0) {
    json["undecided_run_seed"] = std::to_string(totals.undecided_seed);
  }
  json["unfinished"] = ToJson(state.unfinished);
  json["halted"] = ToJson(totals.halted);
  json["brief"] = ToJson(totals.brief);
  json["interrupted"] = summary.was_interrupted();
  json["repeated_runs"] = ToJson(state.repeated_runs);
  json["repeated_in_second_process"] = ToJson(state.repeated_in_second_process);
  json["second_opinions"] = ToJson(state.second_opinions);
  json["answers"] = ToJson(totals.answers);
  json["repetition_seconds"] = state.repetition_seconds;
  if (!state.no_second_process.empty()) {
    json["no_second_process"] = state.no_second_process;
  }
  json["same_in_second_process"] = ToJson(state.same_in_second_process);
  json["nondeterministic_run_seeds"] = Json::array();
  for (const Nondeterminism& each : nondeterministic) {
    json["nondeterministic_run_seeds"].push_back(std::to_string(each.run_seed));
  }
  if (!nondeterministic.empty()) {
    json["nondeterminism"] = NondeterminismToJson(nondeterministic.front(), summary.difference);
  }
  json["faults"] = NamedToJson(named.faults);
  json["marks"] = NamedToJson(named.marks);
  json["measures"] = NamedToJson(named.measures);
  json["received"] = NamedToJson(named.received);
  json["transitions"] = NamedToJson(named.transitions);
  json["struck"] = NamedToJson(named.struck);
  json["faults_by_role"] = NamedToJson(named.by_role);
  json["crash_points"] = NamedToJson(named.crash_points);
  json["timers"] = NamedToJson(named.timers);
  json["checks"] = ToJson(totals.checks);
  if (totals.performance.operations > 0)
    json["performance"] = PerformanceToJson(totals.performance);
  json["known_failing"] = summary.conditions().corpus.failing.size();
  for (const FailureRow& row : summary.conditions().rows) {
    Json counts = ToJson(row);
    for (const char* key : {"stored", "example", "doubtful"}) counts.erase(key);
    counts["run_seed"] = std::to_string(row.example.seed);
    json["baseline"].push_back(std::move(counts));
  }
  json["core_seconds"] = state.core_seconds;
  json["shrink_seconds"] = state.shrink_seconds;
  json["overview"] = ToJson(summary.overview());
  json["growth"] = ToJson(state.growth);
  json["made"] = RangesToJson(state.made);
  json["never_reached"] = NeverCameUp(summary.required(), CoveredTotals(summary.state.counts));
  AddKeys(verdict, json);
  if (summary.is_stored()) AddDirectoryKeys(summary, json);
  return json;
}

std::vector<JunitCase> CasesOf(const HuntSummary& summary, const Verdict& verdict) {
  const std::string group = "hunt " + summary.hunt.protocol;
  const HuntConditions& conditions = summary.conditions();
  std::vector<JunitCase> cases;
  for (const CorpusResults::FailingEntry& entry : conditions.corpus.failing) {
    JunitCase& test = cases.emplace_back(JunitCase{group, "known " + entry.id});
    (entry.is_allowed ? test.skipped : test.failure) = entry.text;
  }
  for (const HuntGroup& each : summary.groups) {
    const FindingReport report = each.ReportOrStub();
    const Violation& violation = report.shown_violation();
    // The name is stable, so the same finding has the same name in the next CI pipeline.
    JunitCase test{group, violation.invariant + " " + GroupId(report.signature), 0,
                   conditions.expects_finding ? "" : violation.summary, violation.details};
    for (const std::string& line : ScenarioToPaste(report)) test.details.push_back(line);
    for (const std::string& line : CommandsOf(report)) test.details.push_back(line);
    for (const std::string& line : each.first_difference) test.details.push_back(line);
    if (!report.mismatch.empty()) test.details.push_back("Warning: " + report.mismatch);
    cases.push_back(std::move(test));
  }
  for (const Nondeterminism& found : summary.nondeterministic()) {
    const std::string run = "run seed " + std::to_string(found.run_seed);
    const bool repeats = found.where == RepeatedIn::kSecondOpinion;
    cases.push_back({group,
                     (repeats ? "second opinion " : "determinism ") + run,
                     0,
                     run + (repeats ? ": " + found.what : " gave a different result on replay"),
                     {}});
  }
  AddCases(verdict, group, cases);
  const bool failed = std::any_of(cases.begin(), cases.end(),
                                  [](const JunitCase& test) { return !test.failure.empty(); });
  if (!failed) {
    cases.push_back({group,
                     std::to_string(summary.state.counts.runs) + " runs",
                     summary.state.seconds,
                     "",
                     {}});
  }
  return cases;
}

std::vector<std::string> UnmetDemands(const Verdict& verdict, bool has_stopped_at_finding) {
  std::vector<std::string> texts;
  // A hunt that stops at its first finding has had no chance to reach everything.
  if (has_stopped_at_finding && verdict.code != kNeverReached) return texts;
  for (const Caveat& caveat : verdict.caveats) {
    if (caveat.code == kNeverReached) texts.push_back(caveat.text);
  }
  return texts;
}

}  // namespace internal

}  // namespace stampede
