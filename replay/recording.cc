#include "stampede/replay/recording.h"

#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/replay/internal/replayer.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/records/record_replay.h"

namespace stampede {
namespace {

// Records the decisions and commands that a trace holds. See TraceWriter and docs/trace-format.md.
class DecisionRecorder final : public WholeRunObserver {
 public:
  explicit DecisionRecorder(std::uint64_t entropy_salt) : entropy_salt_(entropy_salt) {}

  void OnBegin(const ProtocolDriver&, const RunSpec&) override {}
  void OnEnd(const RunOutcome&) override {}
  void OnStep(const StepView& step) override {
    step_ = step.step;
    at_ = step.at;
    input_ = step.cause.packed_name;
    if (step.entropy != Draw(entropy_salt_, input_)) decisions_.entropy[input_] = step.entropy;
  }
  void OnSent(const MessageName& name, const MessageFault& fault, Time) override {
    if (!fault.quiet()) decisions_.message_faults[name.Packed()] = fault;
  }
  void OnReleased(const MessageName& name, const ReleasePoint& point) override {
    decisions_.releases[name.Packed()] = {point.role_change, point.window, point.input};
  }
  void OnWindow(std::uint64_t window, const FaultState& faults) override {
    window_ = window;
    if (!FaultsIn(faults).empty()) decisions_.windows[window] = faults;
  }
  void OnCrashPlanned(const CrashPoint& crash) override {
    decisions_.crashes[window_].push_back(crash);
  }
  void OnHeal(const FaultState& lasting) override {
    if (!FaultsIn(lasting).empty()) decisions_.lasting = lasting;
  }
  void OnCommand(const Command& command, Time now) override {
    const bool behind_step = step_ > 0 && now == at_;
    commands_.push_back({{now, step_, 0, command}, behind_step ? input_ : 0});
  }

  Recording Finish(const RunSpec& spec, std::uint64_t seed, const RunOutcome& outcome) {
    auto decisions = std::make_shared<const Decisions>(std::move(decisions_));
    return {spec, seed, std::move(decisions), std::move(commands_), outcome, ""};
  }

 private:
  const std::uint64_t entropy_salt_;
  Decisions decisions_;
  std::vector<PlacedCommand> commands_;
  std::uint64_t window_ = 0;
  std::uint64_t step_ = 0;
  Time at_;
  std::uint64_t input_ = 0;
};

}  // namespace

absl::StatusOr<Recording> RecordSeed(const SeededRuns& runs, std::uint64_t seed) {
  const RunSpec spec = runs.SpecOf(seed);
  DecisionRecorder recorder(spec.settings.entropy_salt);
  auto run =
      runs.protocol().Begin(spec, {seed, runs.AdversaryOf(seed), runs.NewDriver(), &recorder}, "");
  if (!run.ok()) return run.status();
  const RunOutcome outcome = (*run)->Finish();
  return recorder.Finish(spec, seed, outcome);
}

absl::StatusOr<Recording> RecordScenario(const ProtocolDriver& protocol,
                                         const scenario::Scenario& scenario) {
  auto spec = SpecOfScenario(protocol, scenario);
  if (!spec.ok()) return spec.status();
  const auto shared = std::make_shared<const scenario::Scenario>(scenario);
  ShortenIfStuck(protocol, shared, *spec);
  DecisionRecorder recorder(spec->settings.entropy_salt);
  auto run = BeginScenario(protocol, *spec, shared, /*tolerant=*/false, &recorder);
  if (!run.ok()) return run.status();
  const RunOutcome outcome = (*run)->Finish();
  const ScenarioResult result = ScenarioResultOf(**run);
  Recording recorded = recorder.Finish(*spec, 0, outcome);
  if (!result.stuck.empty())
    recorded.remark = "the scenario does not run to completion: " + result.stuck;
  return recorded;
}

absl::StatusOr<Recording> RecordTrace(const ProtocolDriver& protocol, std::string_view text) {
  auto trace = ParseTrace(text, protocol.vocabulary(), /*lines=*/false);
  if (!trace.ok()) return trace.status();
  const auto recording = RecordingOf(protocol, *trace);
  if (!recording.ok()) return recording.status();
  // Record the run again with the current code, which may behave differently from the trace. This
  // also ties each command to the step that it follows.
  DecisionRecorder recorder(trace->spec.settings.entropy_salt);
  const auto run = BeginRecorded(protocol, trace->spec, *recording, std::nullopt, &recorder);
  std::uint64_t different_step = 0;
  const std::uint64_t recorded_steps = trace->steps.size();
  while (!run->ended()) {
    const std::uint64_t steps = run->steps();
    // A trace without a violation may end early: at a step limit, or at the end of its scenario.
    if (steps >= recorded_steps && different_step == 0 && !trace->violation.has_value()) {
      run->Interrupt();
      break;
    }
    constexpr std::uint64_t kSlack = 1'000;
    if (steps >= recorded_steps + kSlack) run->Interrupt();
    run->Step();
    const std::uint64_t now = run->steps();
    if (different_step != 0 || now == steps) continue;
    if (now <= recorded_steps && run->fingerprint() == trace->steps[now - 1].fingerprint) continue;
    different_step = now;
    RecordedDriverOf(*run).Diverge();
  }
  Recording recorded = recorder.Finish(trace->spec, 0, run->outcome());
  if (different_step != 0) {
    recorded.remark = "the run differs from its trace at step " + std::to_string(different_step) +
                      ": this is the run as it is now; " +
                      ShowApplied(CountSkipped(**recording, *run), (*recording)->count());
  }
  return recorded;
}

absl::StatusOr<Recording> internal::RecordCluster(const ProtocolDriver& protocol,
                                                  const ClusterRecords& records) {
  const RunSpec spec = SpecOfRecords(records);
  DecisionRecorder recorder(spec.settings.entropy_salt);
  RunOutputs outputs;
  outputs.observer = &recorder;
  const auto replayed = ReplayAsRecorded(protocol, records, outputs);
  if (!replayed.ok()) return replayed.status();
  Recording recorded = recorder.Finish(spec, 0, replayed->outcome);
  recorded.remark = RemarkOn(*replayed);
  return recorded;
}

}  // namespace stampede
