#include "stampede/replay/report/report_of_run.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "stampede/replay/records/record_replay.h"
#include "stampede/replay/report/report_recorder.h"

namespace stampede::report {
namespace {

// A recorded scenario with more steps is too long to read, so the report omits it.
constexpr std::size_t kMostScenarioSteps = 400;

// Records the run that make(outputs) executes; `make` returns the outcome or an error. A long run
// is repeated, to keep details only for its end. A run of more than `most` steps is an error.
template <class F>
absl::StatusOr<ReportedRun> Keep(F&& make, const Vocabulary& vocabulary, std::uint64_t most) {
  const absl::Status too_long =
      absl::OutOfRangeError("the run has more than " + std::to_string(most) + " steps");
  ReportedRun kept;
  std::uint64_t details_from = 1;
  std::uint64_t steps = 0;  // not known yet
  for (bool is_first = true;; is_first = false) {
    ReportRecorder recorder(details_from, steps);
    scenario::Scenario scenario;
    RunOutputs outputs;
    outputs.scenario = &scenario;
    outputs.history = &kept.history;
    // The first pass stops early. A longer run is measured below and then recorded again.
    constexpr std::uint64_t kShortRun = 2'000;
    if (is_first) outputs.until_step = std::min(most, kShortRun) + 1;
    outputs.observer = &recorder;
    const absl::StatusOr<RunOutcome> outcome = make(outputs);
    if (!outcome.ok()) return outcome.status();
    if (outcome->steps > most) return too_long;
    if (is_first && outcome->steps >= outputs.until_step) {
      RunOutputs unobserved;
      if (most != kAnySteps) unobserved.until_step = most + 1;
      const absl::StatusOr<RunOutcome> whole = make(unobserved);
      if (!whole.ok()) return whole.status();
      if (whole->steps > most) return too_long;
      steps = whole->steps;
      if (whole->steps >= kMostDetails + kStepsInBlock)
        details_from = whole->steps - kMostDetails + 1;
      continue;
    }
    kept.run = recorder.Take();
    if (scenario.steps.size() <= kMostScenarioSteps) {
      kept.run.scenario_text = WriteScenario(scenario, vocabulary, "");
      kept.run.scenario = std::move(scenario);
    }
    return kept;
  }
}

}  // namespace

absl::StatusOr<ReportedRun> ReportOfSeed(const SeededRuns& runs, std::uint64_t seed,
                                         std::uint64_t most_steps) {
  return Keep(
      [&](const RunOutputs& outputs) -> absl::StatusOr<RunOutcome> {
        return runs.Record(seed, outputs);
      },
      runs.protocol().vocabulary(), most_steps);
}

ReportedRun ReportOfSeed(const SeededRuns& runs, std::uint64_t seed) {
  return *ReportOfSeed(runs, seed, kAnySteps);
}

absl::StatusOr<ReportedRun> ReportOfTrace(const ProtocolDriver& protocol, std::string_view trace,
                                          std::uint64_t most_steps) {
  std::string remark;
  auto kept = Keep(
      [&](const RunOutputs& outputs) -> absl::StatusOr<RunOutcome> {
        const auto replayed = protocol.Replay(trace, {}, outputs);
        if (!replayed.ok()) return replayed.status();
        if (replayed->difference.empty()) return replayed->outcome;
        const std::string where =
            "the run differs from its trace at step " + std::to_string(replayed->different_step);
        if (replayed->was_otherwise) {
          remark = where + "; " + ShowApplied(replayed->skipped, replayed->decisions);
          return replayed->outcome;
        }
        return absl::FailedPreconditionError(
            where + ":\n" + replayed->difference +
            "The protocol or the simulator has changed since the trace was written.");
      },
      protocol.vocabulary(), most_steps);
  if (kept.ok()) kept->remark = remark;
  return kept;
}

absl::StatusOr<ReportedRun> ReportOfRecords(const ProtocolDriver& protocol,
                                            const stampede::internal::ClusterRecords& records,
                                            std::uint64_t most_steps) {
  std::string remark;
  auto kept = Keep(
      [&](const RunOutputs& outputs) -> absl::StatusOr<RunOutcome> {
        const auto replayed = ReplayAsRecorded(protocol, records, outputs);
        if (!replayed.ok()) return replayed.status();
        remark = RemarkOn(*replayed);
        return replayed->outcome;
      },
      protocol.vocabulary(), most_steps);
  if (!kept.ok()) return kept;
  kept->remark = remark;
  // Every message waits for its recorded step, and that is not a fault.
  for (Message& message : kept->run.messages) message.held = false;
  return kept;
}

absl::StatusOr<ReportedRun> ReportOfScenario(const ProtocolDriver& protocol, std::string_view text,
                                             bool without_defect, std::uint64_t most_steps) {
  auto scenario = ParseScenario(text, protocol.vocabulary());
  if (!scenario.ok()) return scenario.status();
  auto kept = Keep(
      [&](const RunOutputs& outputs) -> absl::StatusOr<RunOutcome> {
        const auto result = protocol.RunScenario(*scenario, without_defect, outputs);
        if (!result.ok()) return result.status();
        return result->run;
      },
      protocol.vocabulary(), most_steps);
  if (!kept.ok()) return kept;
  if (scenario->manual_delivery) {
    // With manual delivery every message is held, and that is not a fault.
    for (Message& message : kept->run.messages) message.held = false;
  }
  // Show the original scenario instead of the recorded one.
  kept->run.scenario_text = std::string(text);
  kept->run.scenario = *std::move(scenario);
  return kept;
}

}  // namespace stampede::report
