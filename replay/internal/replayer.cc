// Replays a recorded run from its decisions and commands alone.
#include "stampede/replay/internal/replayer.h"

#include <algorithm>
#include <utility>

#include "stampede/core/process/check.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/driver/driver_history.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/run_recorder.h"
#include "stampede/scenarios/internal/migrate.h"

namespace stampede {

RecordedDriver::RecordedDriver(std::shared_ptr<const Recording> recording)
    : recording_(std::move(recording)) {
  auto inputs = std::make_shared<std::set<std::uint64_t>>();
  for (const PlacedCommand& command : recording_->commands) inputs->insert(command.after_input);
  awaited_ = std::move(inputs);
}

void RecordedDriver::Notice(const CheckedRun& run) {
  const std::uint64_t input = run.world().cause().packed_name;
  if (awaited_->contains(input)) taken_.insert(input);
}

DriverAct RecordedDriver::Next(CheckedRun& run) {
  Notice(run);
  if (next_ == recording_->commands.size()) {
    return KnowsEnd() ? EndAsRecorded(run) : HealIfNothingGoesByItself(run);
  }
  const auto& [recorded, after_input] = recording_->commands[next_];
  const bool early = diverged_ ? after_input != 0 && !taken_.contains(after_input)
                               : run.steps() < recorded.after_step;
  const Time end = early ? recorded.at + Microseconds(1) : recorded.at;
  // A run that was healed by hand may end long before the recorded one has finished idling. It does
  // not get the crashes that came before the recorded healing either.
  const auto heals = [](const PlacedCommand& one) {
    return std::holds_alternative<HealAll>(one.recorded.command);
  };
  const auto rest = recording_->commands.begin() + static_cast<std::ptrdiff_t>(next_);
  const bool is_moot =
      run.healed() && (heals(*rest) || (std::holds_alternative<CrashNode>(recorded.command) &&
                                        std::any_of(rest, recording_->commands.end(), heals)));
  if (!is_moot && run.now() < end && run.AdvanceBefore(end)) return DriverAct::kActed;
  ++next_;
  const auto* change = std::get_if<ChangeFaults>(&recorded.command);
  const bool did =
      !is_moot &&
      (change == nullptr ? run.Do(recorded.command)
                         : run.Do(ChangeFaults{RecordedAdversaryOf(run).OnChange(change->faults)}));
  if (!did) ++skipped_;
  return DriverAct::kActed;
}

DriverAct RecordedDriver::EndAsRecorded(const CheckedRun& run) const {
  if (run.steps() < recording_->outcome.steps) return DriverAct::kPassed;
  switch (recording_->outcome.ending) {
    case Ending::kViolation: return DriverAct::kPassed;  // found without another step
    case Ending::kStuck: return DriverAct::kStuck;
    default: return DriverAct::kDone;
  }
}

// With manual timers, a run that does not end as recorded would never end, so this heals it. Events
// that are due before the recorded end, such as a finished sync, run first.
DriverAct RecordedDriver::HealIfNothingGoesByItself(CheckedRun& run) const {
  if (!run.settings().manual_timers || run.healed()) return DriverAct::kPassed;
  const Time past = recording_->outcome.end + Microseconds(1);
  if (run.now() < past && run.AdvanceBefore(past)) return DriverAct::kActed;
  return run.Do(HealAll{}) ? DriverAct::kActed : DriverAct::kPassed;
}

absl::StatusOr<std::shared_ptr<const Recording>> RecordingOf(const ProtocolDriver& protocol,
                                                             Trace& trace) {
  auto recording = std::make_shared<Recording>();
  recording->spec = trace.spec;
  recording->outcome.steps = trace.steps.size();
  recording->outcome.end = trace.last_step;
  recording->decisions = std::make_shared<const Decisions>(std::move(trace.decisions));
  for (RecordedCommand& recorded : trace.commands) {
    if (const auto* invoke = std::get_if<InvokeOperation>(&recorded.command)) {
      const std::string where = "line " + std::to_string(recorded.line) + ": /operation";
      const auto status = protocol.CheckOperation(trace.spec, invoke->operation, where);
      if (!status.ok()) return status;
    }
    recording->commands.push_back({std::move(recorded), 0});
  }
  const auto probe =
      protocol.Begin(trace.spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr},
                     "line 1: /cluster/config");
  if (!probe.ok()) return probe.status();
  return recording;
}

RunSpec SpecWithEnd(const Recording& recording) {
  constexpr std::uint64_t kSlack = 1'000;
  RunSpec spec = recording.spec;
  spec.settings.fault_events =
      std::min(spec.settings.fault_events, recording.outcome.steps + kSlack);
  return spec;
}

std::unique_ptr<CheckedRun> BeginRecorded(const ProtocolDriver& protocol, const RunSpec& spec,
                                          const std::shared_ptr<const Recording>& recording,
                                          std::optional<std::uint64_t> then_random,
                                          RunObserver* observer) {
  auto adversary = std::make_unique<RecordedAdversary>(recording->decisions, then_random,
                                                       protocol.ShapeOf(spec));
  auto run = protocol.Begin(spec,
                            {recording->seed, std::move(adversary),
                             std::make_unique<RecordedDriver>(recording), observer},
                            "");
  STAMPEDE_CHECK(run.ok(), "a run that was recorded can be run");
  return *std::move(run);
}

std::uint64_t CountSkipped(const Recording& recording, CheckedRun& run) {
  const RecordedDriver& commands = RecordedDriverOf(run);
  return recording.decisions->count() - RecordedAdversaryOf(run).used() + commands.skipped() +
         commands.to_come();
}

namespace {

// Lists the differences between a recorded step and `step`, as JSON pointers with both values.
std::string Difference(const std::string& recorded, const StepView& step) {
  auto then = ParseJson(recorded);
  if (!then.ok()) return recorded;
  MigrateTraceLine(*then);
  Json now = *ParseJson(StepText(step).TraceLine());
  if (then->contains("state")) now["state"] = *ParseJson(StepText(step).State());
  EraseNamesOfPeers(*then);
  then->erase("because");  // an earlier release may name another step
  now.erase("because");
  then->erase("fingerprint");
  now.erase("fingerprint");
  std::string text;
  for (const std::string& field : JsonDifferences(*then, "recorded", now, "now", 6)) {
    text += "  " + field + "\n";
  }
  return text.empty() ? "  only the fingerprint: something before this step differed\n" : text;
}

// The text is not compared: a release may reword it, and the output of a dying process varies.
bool SameVerdict(const std::optional<Violation>& a, const std::optional<Violation>& b) {
  if (!a.has_value() || !b.has_value()) return a == b;
  return a->invariant == b->invariant && a->step == b->step && a->node == b->node;
}

}  // namespace

std::string ShowApplied(std::uint64_t skipped, std::uint64_t decisions) {
  return std::to_string(decisions - skipped) + " of " + std::to_string(decisions) +
         " decisions of the trace applied" +
         (skipped == 0 ? "" : "; the others concern events that did not occur");
}

absl::StatusOr<Replayed> ProtocolDriver::Replay(std::string_view text, const ReplayChoices& choices,
                                                const RunOutputs& outputs) const {
  auto trace = ParseTrace(text, vocabulary(), /*lines=*/false);
  if (!trace.ok()) return trace.status();
  const auto recording = RecordingOf(*this, *trace);
  if (!recording.ok()) return recording.status();
  const RunSpec spec = SpecWithEnd(**recording);

  CheckedRun* run = nullptr;  // set by BeginRecorded() below
  Replayed replayed;
  replayed.was_otherwise = trace->behaviour != Behaviour{kWorldBehaviour, behaviour()};
  const bool tolerant = choices.tolerant || replayed.was_otherwise;
  const auto differs = [&](std::uint64_t step, std::string difference) {
    if (replayed.difference.empty()) {
      replayed.different_step = step;
      replayed.difference = std::move(difference);
      if (run != nullptr) RecordedDriverOf(*run).Diverge();
    }
    return tolerant;
  };
  const bool leaves = choices.then_random.has_value();
  const std::uint64_t recorded_steps = trace->steps.size();
  const auto compare = [&](const StepView& step) {
    if (step.step > recorded_steps) {
      // The run outlasts its trace, for example because the recorded violation no longer occurs.
      return differs(step.step,
                     "the recorded run ended after step " + std::to_string(recorded_steps));
    }
    if (trace->steps[step.step - 1].fingerprint == step.fingerprint) return true;
    if (!replayed.difference.empty()) return tolerant;
    return differs(step.step, Difference(StepLine(text, step.step), step));
  };
  const auto also = [&](const StepView& step) {
    if (leaves && step.step >= choices.leave_after) {
      if (step.step == choices.leave_after) RecordedAdversaryOf(*run).Leave();
      return true;
    }
    const bool goes_on = compare(step);
    const bool follows_trace =
        !tolerant || (choices.ends_with_trace && replayed.difference.empty());
    const bool ended_here =
        follows_trace && !trace->violation.has_value() && step.step == recorded_steps;
    return goes_on && !ended_here;
  };
  if (!trace->scenario.empty() && !leaves) {
    const auto scenario = ParseScenario(trace->scenario, vocabulary());
    RunOutputs compared = outputs;
    compared.on_step = [&](const StepView& step, const CheckedRun& control) {
      if (outputs.on_step) outputs.on_step(step, control);
      compare(step);
    };
    const auto result = scenario.ok() ? RunScenario(*scenario, false, compared) : scenario.status();
    if (!result.ok())
      return absl::InvalidArgumentError("its scenario: " + std::string(result.status().message()));
    replayed.outcome = result->outcome();
  } else {
    RunRecorder recorder(*this, spec, outputs,
                         {std::string(name()), 0, "recorded", outputs.command}, also);
    const auto begun = BeginRecorded(*this, spec, *recording, choices.then_random, &recorder);
    run = begun.get();
    recorder.Attach(run);
    replayed.outcome = run->Finish();
    recorder.End(replayed.outcome);
    if (outputs.history != nullptr) *outputs.history = internal::HistoryText(*run);
    replayed.decisions = (*recording)->count();
    replayed.skipped = CountSkipped(**recording, *run);
    run = nullptr;
  }
  const std::uint64_t steps = replayed.outcome.steps;
  if (leaves) return replayed;
  if (steps < recorded_steps && steps < outputs.until_step) {
    differs(steps + 1, "the recorded run continued after step " + std::to_string(steps));
  }
  if (steps == recorded_steps && !SameVerdict(replayed.outcome.violation, trace->violation)) {
    differs(steps, "the recorded run ended with a different verdict");
  }
  return replayed;
}

}  // namespace stampede
