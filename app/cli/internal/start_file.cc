#include "stampede/cli/internal/start_file.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/replay/driver/continued_runs.h"
#include "stampede/replay/process/limits.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/process/runner.h"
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
  std::vector<internal::Caveat> caveats;
  STAMPEDE_FIELDS(PlayedStart, scenario, remark, caveats)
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
  PlayedStart played{WriteScenario(*start, source.protocol().vocabulary(), ""), whole->made.remark,
                     whole->doubts};
  // The runs leave the file before its faults heal, so they may miss what it shows after that.
  RunOutcome run = whole->made.outcome;
  if (run.violation.has_value() && IsFatal(run.violation->invariant)) return played;
  scenario::Scenario chosen = whole->scenario;
  chosen.defect = start->defect;
  chosen.disable = start->disable;
  chosen.guarantees = start->guarantees;
  // A file without a violation may have one in its ending, and the options may remove one.
  if ((!run.violation.has_value() && chosen.tries_ending) || !(chosen == whole->scenario))
    run = internal::RunAttempt(source.protocol(), chosen)
              .value_or(internal::Attempt())
              .result.outcome();
  if (!run.violation.has_value()) {
    for (internal::Caveat& doubt : internal::DoubtsOf(run.notes))
      played.caveats.push_back(std::move(doubt));
  } else if (!source.protocol()
                  .RunScenario(*start, false, {})
                  .value_or(ScenarioResult())
                  .run.violation.has_value()) {
    played.caveats.push_back(
        MakeCaveat(internal::CaveatKind::kFailingStart, {run.violation->invariant}));
  }
  return played;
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
      Runner(internal::LimitsFor((*source)->check().limits, ChildLimits()))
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
  return StartFile{
      *std::move(runs), start->defect,      std::to_string(SubKey(0, played->scenario)),
      std::move(notes), (*source)->check(), played->caveats};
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
