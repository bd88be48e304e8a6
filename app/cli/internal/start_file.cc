#include "stampede/cli/internal/start_file.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/process/limits.h"
#include "stampede/hunt/process/run_executor.h"
#include "stampede/replay/driver/continued_runs.h"
#include "stampede/replay/regression/regression.h"

namespace stampede {
namespace {

absl::StatusOr<std::unique_ptr<internal::RunSource>> ReadStart(
    const std::vector<std::string>& paths, const ProtocolRegistry& protocols) {
  if (std::ranges::any_of(paths, internal::HoldsRecords)) return ReadRecords(paths, protocols);
  if (paths.size() > 1) return absl::InvalidArgumentError("a hunt starts from one file");
  // Other processes read it again.
  if (paths[0] == "-") return absl::InvalidArgumentError("a hunt cannot start from standard input");
  if (ParseRunSeed(paths[0]).has_value())
    return absl::InvalidArgumentError("a hunt starts from a file, not from a run seed");
  return ReadRunFile(paths[0], protocols);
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

// What a child sends back.
struct PlayedStart {
  std::string scenario;
  std::string remark;
  std::string stale;
  std::string late_violation;
  STAMPEDE_FIELDS(PlayedStart, scenario, remark, stale, late_violation)
};

absl::StatusOr<PlayedStart> PlayStart(const internal::RunSource& source,
                                      const RunChoices& choices) {
  auto whole = internal::AsScenario(source);
  if (!whole.ok()) return whole.status();
  if (source.kind() == internal::RunSource::Kind::kRecords) BeginInOldestVersion(whole->scenario);
  const auto start = internal::StartOfHunt(source.protocol(), whole->scenario, choices);
  if (!start.ok() && whole->made.is_outdated)
    return absl::InvalidArgumentError(
        absl::StrCat(whole->made.remark, " ", start.status().message()));
  if (!start.ok()) return start.status();
  // The runs leave the file before its faults heal, so they may miss what it shows after that.
  std::optional<Violation> violation = whole->made.outcome.violation;
  if (!violation.has_value() && whole->scenario.tries_ending) {  // it may fail in that ending
    violation = internal::RunAttempt(source.protocol(), whole->scenario)
                    .value_or(internal::Attempt())
                    .result.run.violation;
  }
  const bool is_late = violation.has_value() && !IsFatal(violation->invariant) &&
                       choices.defect.empty() && choices.disable.empty() &&
                       !source.protocol()
                            .RunScenario(*start, false, {})
                            .value_or(ScenarioResult())
                            .run.violation.has_value();
  return PlayedStart{WriteScenario(*start, source.protocol().vocabulary(), ""), whole->made.remark,
                     whole->stale, is_late ? violation->invariant : ""};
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
  const auto source = ReadStart(paths, protocols);
  if (!source.ok()) return source.status();
  const ProtocolDriver& protocol = (*source)->protocol();
  const auto called =
      RunExecutor(internal::LimitsFor((*source)->check().limits, ChildLimits()))
          .Call([&] { return internal::ResultText(PlayStart(**source, choices)); }, {});
  if (!called.ok()) return called.status();
  if (called->death.has_value())
    return absl::InvalidArgumentError(called->death->AsFatalStep(1).summary);
  const auto played = internal::ReadResult<PlayedStart>(called->value);
  if (!played.ok()) return played.status();
  auto start = ParseScenario(played->scenario, protocol.vocabulary());
  if (!start.ok()) return start.status();
  auto runs = internal::OpenContinued(protocol, *start, choices);
  if (!runs.ok()) return runs.status();
  std::vector<std::string> notes = NotesOn(*start);
  if (!played->remark.empty()) notes.push_back(paths[0] + ": " + played->remark);
  std::vector<internal::Caveat> caveats;
  if (!played->stale.empty())
    caveats.push_back(MakeCaveat(internal::CaveatKind::kStale, {played->stale}));
  if (!played->late_violation.empty())
    caveats.push_back(MakeCaveat(internal::CaveatKind::kFailingStart, {played->late_violation}));
  return StartFile{
      *std::move(runs), start->defect,      std::to_string(SubKey(0, played->scenario)),
      std::move(notes), (*source)->check(), std::move(caveats)};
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
