// What makes a recorded run again: an adversary that decides as was decided then, and a driver that
// gives the commands that were given then. They replay traces, and the run that a debugger stands
// in, where things are also done by hand.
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
#include "stampede/core/time.h"
#include "stampede/replay/debug/recording.h"
#include "stampede/replay/protocol_driver.h"
#include "stampede/replay/trace.h"
#include "stampede/sim/adversary.h"
#include "stampede/sim/run_control.h"
#include "stampede/sim/swarm_adversary.h"

namespace stampede {

// Decides by name; where nothing is recorded, it is quiet. It can leave the record and go on as the
// swarm of a seed. What is decided by hand replaces what was recorded.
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

  // From now on the swarm decides. REQUIRES: there is a seed for it.
  void Leave() { left_ = true; }

  // Each by hand, from now on. The faults that hold then are Now(); cuts and pauses last until all
  // heals.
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
  // A recorded command makes these hold: what is to hold instead.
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
  // Of the faults that last, those that were mended by hand stay mended.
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
  // What was decided at a role change is known from the start of its window.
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

  // Decisions whose message, window or step came up.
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
  FaultState recorded_now_;  // in this window
  std::map<std::uint64_t, MessageFault> by_hand_;
  std::map<std::pair<std::size_t, std::size_t>, bool> cuts_;
  std::map<std::size_t, bool> pauses_;
};

// Gives the commands of a recording where they were given then. Makes at most one step each time
// that it is asked. REQUIRES of the run: a RecordedAdversary.
//
// As recorded, a command comes after the step that it came after. Where the recording says how the
// run ended, the run ends so again.
//
// In a run that has become another one, steps have other numbers: a command comes behind the step
// of the input that it came behind, or else when its time has come, and is passed over where there
// is nothing for it to act on. In the end everything heals and must get well.
class RecordedDriver final : public RunDriver {
 public:
  explicit RecordedDriver(std::shared_ptr<const Recording> recording);

  // From now on the run is another one than was recorded.
  void Diverge() { diverged_ = true; }
  // A step was taken. Called for each, in order; Next() does so by itself.
  void Notice(const RunControl& run);
  // Commands that were passed over, and those that are still to come.
  std::uint64_t skipped() const { return skipped_; }
  std::uint64_t to_come() const { return recording_->commands.size() - next_; }

  std::unique_ptr<RunDriver> Clone() const override {
    return std::make_unique<RecordedDriver>(*this);
  }
  DriverAct Next(RunControl& run) override;
  bool in_charge() const override {
    return !diverged_ && recording_->outcome.ending != Ending::kNone;
  }

 private:
  DriverAct EndAsRecorded(const RunControl& run) const;
  DriverAct HealIfNothingGoesByItself(RunControl& run) const;

  std::shared_ptr<const Recording> recording_;
  bool diverged_ = false;
  std::size_t next_ = 0;  // command
  std::uint64_t skipped_ = 0;
  // Inputs of steps that commands came behind, and those of them that have been taken.
  std::shared_ptr<const std::set<std::uint64_t>> awaited_;
  std::set<std::uint64_t> taken_;
};

// Takes the decisions and commands out of the trace, which does not say how its run ended. An error
// where the protocol cannot make such a run.
absl::StatusOr<std::shared_ptr<const Recording>> RecordingOf(const AnyProtocol& protocol,
                                                             Trace& trace);

// The recording's specification for a run that may become another one: that must end in time.
RunSpec SpecWithEnd(const Recording& recording);

// REQUIRES: `protocol` takes `spec`. With `then_random` the run's adversary can leave the record.
std::unique_ptr<AnyRun> BeginRecorded(const AnyProtocol& protocol, const RunSpec& spec,
                                      const std::shared_ptr<const Recording>& recording,
                                      std::optional<std::uint64_t> then_random,
                                      RunObserver* observer);

// What makes a run that BeginRecorded() has begun, or a fork of it.
inline RecordedAdversary& RecordedAdversaryOf(RunControl& run) {
  return static_cast<RecordedAdversary&>(run.adversary());
}
inline RecordedDriver& RecordedDriverOf(AnyRun& run) {
  return static_cast<RecordedDriver&>(*run.driver());
}

// How many of the recorded decisions and commands have not come to bear in such a run.
std::uint64_t CountSkipped(const Recording& recording, AnyRun& run);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_INTERNAL_REPLAYER_H_
