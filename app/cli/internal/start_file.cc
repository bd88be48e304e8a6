#include "stampede/cli/internal/start_file.h"

#include <algorithm>
#include <utility>

#include "stampede/cli/internal/inputs.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/process/run_executor.h"
#include "stampede/replay/driver/continued_runs.h"
#include "stampede/replay/records/record_replay.h"
#include "stampede/replay/trace.h"

namespace stampede {
namespace {

absl::StatusOr<NamedRun> ReadStart(const std::vector<std::string>& paths) {
  if (std::ranges::any_of(paths, internal::HoldsRecords)) {
    auto records = internal::SurveyRecords(paths);
    if (!records.ok()) return records.status();
    return NamedRun{paths[0], std::nullopt, "", *std::move(records)};
  }
  if (paths.size() > 1) return absl::InvalidArgumentError("a hunt starts from one file");
  // Other processes read it again.
  if (paths[0] == "-") return absl::InvalidArgumentError("a hunt cannot start from standard input");
  auto run = ReadRun(paths[0]);
  if (run.ok() && run->seed.has_value())
    return absl::InvalidArgumentError("a hunt starts from a file, not from a run seed");
  return run;
}

// Records give each node its version by a step. Hunts upgrade from the version of the cluster.
void BeginInOldestVersion(scenario::Scenario& recorded) {
  std::vector<std::uint32_t> versions;
  for (const scenario::Step& step : recorded.steps) {
    const auto* upgrade = std::get_if<scenario::Upgrade>(&step.action);
    if (upgrade != nullptr && !upgrade->node.is_client() &&
        step.trigger == scenario::Trigger(scenario::AtTime{}))
      versions.push_back(upgrade->version);
  }
  if (versions.size() == recorded.replicas) recorded.first_version = std::ranges::min(versions);
}

absl::StatusOr<std::string> TextOfStart(const NamedRun& run, const ProtocolDriver& protocol,
                                        const RunChoices& choices) {
  absl::StatusOr<scenario::Scenario> whole = scenario::Scenario();
  RunOutputs outputs;
  outputs.scenario = &*whole;
  if (run.records.has_value()) {
    const auto joined = internal::ReplayAsRecorded(protocol, *run.records, outputs);
    if (!joined.ok()) return joined.status();
    if (!joined->gaps.empty() || !joined->difference.empty())
      LogInfo(run.name + ": " + internal::RemarkOn(*joined));
    BeginInOldestVersion(*whole);

  } else if (TraceProtocol(run.text).ok()) {
    const auto replayed = protocol.Replay(run.text, {}, outputs);
    if (!replayed.ok()) return replayed.status();
  } else {
    whole = ParseScenario(run.text, protocol.vocabulary());
  }
  const auto start = whole.ok() ? internal::StartOfHunt(protocol, *whole, choices) : whole;
  if (!start.ok()) return start.status();
  return WriteScenario(*start, protocol.vocabulary(), "");
}

std::vector<std::string> NotesOn(const scenario::Scenario& start) {
  std::vector<std::string> notes;
  const auto forbids = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::Never>(step.action);
  };
  const auto waits = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::When>(step.trigger);
  };
  if (std::ranges::any_of(start.steps, forbids))
    notes.emplace_back(
        R"("never" has no effect after the scenario's end: after it, only invariants are checked)");
  if (std::ranges::any_of(start.steps, waits))
    notes.emplace_back(R"("when" has no effect after the scenario's end)");
  return notes;
}

absl::StatusOr<StartFile> ReadAndPlay(const std::vector<std::string>& paths,
                                      const ProtocolRegistry& protocols,
                                      const RunChoices& choices) {
  const auto run = ReadStart(paths);
  if (!run.ok()) return run.status();
  const auto protocol = ProtocolOf(*run, protocols);
  if (!protocol.ok()) return protocol.status();
  const auto called =
      RunExecutor(ChildLimits())
          .Call([&] { return internal::ResultText(TextOfStart(*run, **protocol, choices)); }, {});
  if (!called.ok()) return called.status();
  if (called->death.has_value())
    return absl::InvalidArgumentError(called->death->AsFatalStep(1).summary);
  const auto text = internal::ReadResult<std::string>(called->value);
  if (!text.ok()) return text.status();
  auto start = ParseScenario(*text, (*protocol)->vocabulary());
  if (!start.ok()) return start.status();
  auto runs = internal::OpenContinued(**protocol, *start, choices);
  if (!runs.ok()) return runs.status();
  return StartFile{*std::move(runs), start->defect, std::to_string(SubKey(0, *text)),
                   NotesOn(*start)};
}

}  // namespace

absl::StatusOr<StartFile> ReadStartFile(const std::vector<std::string>& paths,
                                        const ProtocolRegistry& protocols,
                                        const RunChoices& choices) {
  auto start = ReadAndPlay(paths, protocols, choices);
  if (start.ok()) return start;
  return absl::InvalidArgumentError(paths[0] + ": " + std::string(start.status().message()));
}

}  // namespace stampede
