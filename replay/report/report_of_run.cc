#include "stampede/replay/report/report_of_run.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "stampede/replay/report/report_recorder.h"
#include "stampede/replay/run_source.h"

namespace stampede::report {
namespace {

// A recorded scenario with more steps is too long to read, so the report omits it.
constexpr std::size_t kMostScenarioSteps = 400;

// Adds what only the source knows.
void AddSource(const stampede::internal::RunSource& source, const stampede::internal::MadeRun& made,
               ReportedRun& kept) {
  kept.remark = source.RemarkOn(made);
  kept.is_outdated = made.is_outdated;
  if (made.different_step > 0) kept.run.title += ", which differs from its trace";
  const scenario::Scenario* written = source.scenario();
  // If every message waits for a step of the scenario or of the records, that is not a fault.
  if (written != nullptr ? written->manual_delivery
                         : source.kind() == stampede::internal::RunSource::Kind::kRecords) {
    for (Message& message : kept.run.messages) message.held = false;
  }
  if (written == nullptr || written->text.value == nullptr) return;
  kept.run.scenario_text = *written->text.value;
  kept.run.scenario = *written;
}

}  // namespace

// A long run keeps details only for its end, so the recorder must know its length.
absl::StatusOr<ReportedRun> ReportOfSource(const stampede::internal::RunSource& source,
                                           std::uint64_t most, std::uint64_t known_steps) {
  constexpr std::uint64_t kShortRun = 2'000;
  const absl::Status too_long =
      absl::OutOfRangeError("the run has more than " + std::to_string(most) + " steps");
  ReportedRun kept;
  std::uint64_t steps = known_steps != 0 ? known_steps : source.StoredSteps();
  for (bool is_first = true;; is_first = false) {
    if (steps <= kShortRun) steps = 0;
    ReportRecorder recorder(steps >= kMostDetails + kStepsInBlock ? steps - kMostDetails + 1 : 1,
                            steps);
    scenario::Scenario scenario;
    RunOutputs outputs;
    outputs.scenario = &scenario;
    outputs.history = &kept.history;
    // The first pass stops as soon as the run is longer than expected.
    const std::uint64_t expected = std::min(most, std::max(steps, kShortRun));
    if (is_first) outputs.until_step = expected + 1;
    outputs.observer = &recorder;
    auto made = source.MakeWhole(outputs);
    if (!made.ok()) return made.status();
    if (made->outcome.steps > most) return too_long;
    if (is_first && made->outcome.steps > expected) {
      RunOutputs unobserved;
      if (most != kAnySteps) unobserved.until_step = most + 1;
      made = source.MakeWhole(unobserved);
      if (!made.ok()) return made.status();
      if (made->outcome.steps > most) return too_long;
    }
    if (is_first && made->outcome.steps != steps &&
        (steps != 0 || made->outcome.steps > expected)) {
      steps = made->outcome.steps;
      continue;
    }
    kept.run = recorder.Take();
    if (scenario.steps.size() <= kMostScenarioSteps) {
      kept.run.scenario_text = WriteScenario(scenario, source.protocol().vocabulary(), "");
      kept.run.scenario = std::move(scenario);
    }
    AddSource(source, *made, kept);
    return kept;
  }
}

absl::StatusOr<ReportedRun> ReportOfScenario(const ProtocolDriver& protocol, std::string_view text,
                                             bool without_defect, std::uint64_t most_steps) {
  auto scenario = ParseScenario(text, protocol.vocabulary());
  if (!scenario.ok()) return scenario.status();
  return ReportOfSource(
      *stampede::internal::SourceOfScenario(protocol, *std::move(scenario), without_defect),
      most_steps);
}

}  // namespace stampede::report
