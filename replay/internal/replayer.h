// Replays a recorded run: an adversary repeats the recorded decisions, and a driver repeats the
// recorded commands. Both serve trace replay and the debugger, which adds changes by hand.
#ifndef STAMPEDE_REPLAY_INTERNAL_REPLAYER_H_
#define STAMPEDE_REPLAY_INTERNAL_REPLAYER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "absl/status/statusor.h"
#include "stampede/core/values/time.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/recording.h"
#include "stampede/replay/trace.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/adversaries/swarm_adversary.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// Looks up each decision by name, and injects no fault if none is recorded. After Leave(), a seeded
// swarm decides instead. Decisions made by hand override recorded ones.
class RecordedAdversary final : public Adversary {
 public:
  RecordedAdversary(std::shared_ptr<const Decisions> decisions,
                    std::optional<std::uint64_t> then_random, const SwarmShape& shape)
      : decisions_(std::move(decisions)) {
    if (then_random.has_value()) swarm_.emplace().Start(*then_random, shape);
  }

  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<RecordedAdversary>(*this);
  }

  // From now on the swarm decides. REQUIRES: `then_random` was given.
  void Leave() { left_ = true; }

  // Decisions made by hand. Cuts and pauses last until healing. Now() returns the resulting faults.
  void Decide(const MessageName& message, const MessageFault& fault) {
    by_hand_[message.Packed()] = fault;
  }
  void DecideCut(std::size_t from, std::size_t to, bool cut) { cuts_[{from, to}] = cut; }
  void DecidePause(std::size_t node, bool paused) { pauses_[node] = paused; }
  FaultState Now() const {
    FaultState faults = recorded_now_;
    faults.ClearJumps();
    ApplyByHand(faults);
    return faults;
  }
  // Takes the faults that a recorded command sets, and returns them with the overrides by hand.
  FaultState OnChange(FaultState faults) {
    recorded_now_ = faults;
    ApplyByHand(faults);
    return faults;
  }

  MessageFault OnSend(const MessageName& message) override {
    const auto by_hand = by_hand_.find(message.Packed());
    if (by_hand != by_hand_.end()) return by_hand->second;
    if (left_) return swarm_->OnSend(message);
    const auto fault = decisions_->message_faults.find(message.Packed());
    if (fault == decisions_->message_faults.end()) return {};
    used_.insert(fault->first);
    return fault->second;
  }
  void OnWindow(const WindowStart& start, FaultState& faults) override {
    next_crash_ = 0;
    if (left_) return swarm_->OnWindow(start, faults);
    const auto window = decisions_->windows.find(start.window);
    if (window != decisions_->windows.end()) {
      faults = window->second;
      used_windows_.insert(start.window);
    }
    recorded_now_ = faults;
    ApplyByHand(faults);
  }
  // A lasting fault that was mended by hand stays mended.
  void OnHeal(const Healing& healing, FaultState& faults) override {
    if (left_) return swarm_->OnHeal(healing, faults);
    if (decisions_->lasting.has_value()) faults = *decisions_->lasting;
    std::erase_if(cuts_, [](const auto& cut) { return cut.second; });
    std::erase_if(pauses_, [](const auto& pause) { return pause.second; });
    ApplyByHand(faults);
  }
  bool NextCrash(const WindowStart& start, CrashPoint& crash) override {
    if (left_) return swarm_->NextCrash(start, crash);
    const auto crashes = decisions_->crashes.find(start.window);
    if (crashes == decisions_->crashes.end() || next_crash_ == crashes->second.size()) return false;
    crash = crashes->second[next_crash_++];
    ++used_crashes_;
    return true;
  }
  // A recorded crash at a role change comes from NextCrash(), at the start of its window.
  bool CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                         CrashPoint& crash) override {
    return left_ && swarm_->CrashAtRoleChange(point, node_step, crash);
  }
  void OnRestart(NodeId node) override {
    if (left_) swarm_->OnRestart(node);
  }
  bool Releases(const MessageName& message, const ReleasePoint& point) override {
    if (by_hand_.contains(message.Packed())) return false;
    if (left_) return swarm_->Releases(message, point);
    const auto at = decisions_->releases.find(message.Packed());
    if (at == decisions_->releases.end()) return false;
    const Release& release = at->second;
    if (release.role_change != point.role_change) return false;
    const bool now =
        point.role_change ? release.input == point.input : release.window == point.window;
    if (now) used_releases_.insert(at->first);
    return now;
  }
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override {
    if (left_) return drawn;
    const auto bits = decisions_->entropy.find(input);
    if (bits == decisions_->entropy.end()) return drawn;
    used_entropy_.insert(input);
    return bits->second;
  }

  // The number of recorded decisions whose message, window or step occurred.
  std::uint64_t used() const {
    return used_.size() + used_entropy_.size() + used_windows_.size() + used_releases_.size() +
           used_crashes_;
  }

 private:
  void ApplyByHand(FaultState& faults) const {
    for (const auto& [link, cut] : cuts_) {
      cut ? faults.Cut(link.first, link.second) : faults.Mend(link.first, link.second);
    }
    for (const auto& [node, paused] : pauses_) faults.node(node).paused = paused;
  }

  std::shared_ptr<const Decisions> decisions_;
  std::size_t next_crash_ = 0;
  std::set<std::uint64_t> used_;
  std::set<std::uint64_t> used_entropy_;
  std::set<std::uint64_t> used_windows_;
  std::set<std::uint64_t> used_releases_;
  std::uint64_t used_crashes_ = 0;
  bool left_ = false;
  std::optional<SwarmAdversary> swarm_;
  FaultState recorded_now_;  // the recorded faults of the current window
  std::map<std::uint64_t, MessageFault> by_hand_;
  std::map<std::pair<std::size_t, std::size_t>, bool> cuts_;
  std::map<std::size_t, bool> pauses_;
};

// Issues each recorded command at its recorded position. Next() causes at most one step. REQUIRES:
// the run's adversary is a RecordedAdversary.
//
// While the run matches the recording, each command follows the step with the recorded number. If
// the recording has an ending, the run ends in the same way.
//
// After the run diverges, step numbers differ. A command then follows the step with the recorded
// input, or is issued at its recorded time. A command with nothing to act on is skipped. Finally
// all faults heal, and the cluster must recover.
class RecordedDriver final : public RunDriver {
 public:
  explicit RecordedDriver(std::shared_ptr<const Recording> recording);

  // Marks the run as diverged from the recording.
  void Diverge() { diverged_ = true; }
  // Notes the run's latest step. Must be called for each step in order; Next() calls it too.
  void Notice(const CheckedRun& run);
  // The numbers of skipped and of pending commands.
  std::uint64_t skipped() const { return skipped_; }
  std::uint64_t to_come() const { return recording_->commands.size() - next_; }

  std::unique_ptr<RunDriver> Clone() const override {
    return std::make_unique<RecordedDriver>(*this);
  }
  DriverAct Next(CheckedRun& run) override;
  void AfterStep(CheckedRun& run) override { steps_ = run.steps(); }
  // A scenario may have gone on after its run had settled.
  bool in_charge() const override {
    return KnowsEnd() || to_come() > 0 || (!diverged_ && steps_ < recording_->outcome.steps);
  }

 private:
  bool KnowsEnd() const { return !diverged_ && recording_->outcome.ending != Ending::kNone; }
  DriverAct EndAsRecorded(const CheckedRun& run) const;
  DriverAct HealIfNothingGoesByItself(CheckedRun& run) const;

  std::shared_ptr<const Recording> recording_;
  bool diverged_ = false;
  std::size_t next_ = 0;  // index of the next command
  std::uint64_t skipped_ = 0;
  std::uint64_t steps_ = 0;
  // awaited_ holds the inputs that commands follow. taken_ holds those that have occurred.
  std::shared_ptr<const std::set<std::uint64_t>> awaited_;
  std::set<std::uint64_t> taken_;
};

// Moves the decisions and commands out of `trace`. The recording has no ending, because a trace has
// none. Returns an error if the protocol rejects the trace's settings or operations.
absl::StatusOr<std::shared_ptr<const Recording>> RecordingOf(const ProtocolDriver& protocol,
                                                             Trace& trace);

// The recording's spec with a cap on fault_events, so that a diverged run also ends soon.
RunSpec SpecWithEnd(const Recording& recording);

// REQUIRES: `protocol` accepts `spec`. `then_random` is the seed for RecordedAdversary::Leave().
std::unique_ptr<CheckedRun> BeginRecorded(const ProtocolDriver& protocol, const RunSpec& spec,
                                          const std::shared_ptr<const Recording>& recording,
                                          std::optional<std::uint64_t> then_random,
                                          RunObserver* observer);

// The adversary and the driver of a run from BeginRecorded(), or of a fork of that run.
inline RecordedAdversary& RecordedAdversaryOf(CheckedRun& run) {
  return static_cast<RecordedAdversary&>(run.adversary().get());
}
inline RecordedDriver& RecordedDriverOf(CheckedRun& run) {
  return static_cast<RecordedDriver&>(*run.driver());
}

// The number of recorded decisions and commands that have not been applied in `run`.
std::uint64_t CountSkipped(const Recording& recording, CheckedRun& run);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_INTERNAL_REPLAYER_H_
