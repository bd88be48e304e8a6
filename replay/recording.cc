#include "stampede/replay/recording.h"

#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/replay/run_source.h"

namespace stampede {
namespace {

// Records the decisions and commands that a trace holds. See TraceWriter and docs/trace-format.md.
class DecisionRecorder final : public WholeRunObserver {
 public:
  void OnBegin(const ProtocolDriver&, const RunSpec& spec) override { spec_ = spec; }
  void OnEnd(const RunOutcome&) override {}
  void OnStep(const StepView& step) override {
    step_ = step.step;
    at_ = step.at;
    input_ = step.cause.packed_name;
    if (step.entropy != Draw(spec_.settings.entropy_salt, input_))
      decisions_.entropy[input_] = step.entropy;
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

  Recording Finish(const RunOutcome& outcome, std::string remark) {
    auto decisions = std::make_shared<const Decisions>(std::move(decisions_));
    return {spec_,   outcome.seed,     std::move(decisions), std::move(commands_),
            outcome, std::move(remark)};
  }

 private:
  RunSpec spec_;
  Decisions decisions_;
  std::vector<PlacedCommand> commands_;
  std::uint64_t window_ = 0;
  std::uint64_t step_ = 0;
  Time at_;
  std::uint64_t input_ = 0;
};

}  // namespace

absl::StatusOr<Recording> internal::RecordSource(const RunSource& source) {
  DecisionRecorder recorder;
  RunOutputs outputs;
  outputs.observer = &recorder;
  const auto made = source.MakeWhole(outputs);
  if (!made.ok()) return made.status();
  return recorder.Finish(made->outcome, source.RemarkOn(*made));
}

}  // namespace stampede
