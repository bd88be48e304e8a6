// Follows what happens to the messages, nodes and links of a run, and puts it into words. The
// timeline, the report page and the debugger are views of this, so they agree on facts and wording.
#ifndef STAMPEDE_REPLAY_INTERNAL_RUN_TRACKER_H_
#define STAMPEDE_REPLAY_INTERNAL_RUN_TRACKER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/fault_spans.h"

namespace stampede::report {

enum class MessageEnd : std::uint8_t {
  kReceived,
  kDropped,
  kCut,
  kReceiverDown,
  kConnectionBroken,
  kUnderWay,  // still in flight when the run ended
  kHeld,      // still held when the run ended
};

struct Message {
  MessageName name;
  std::uint64_t sent_in = 0;   // step
  Time left;                   // when it left the sender
  std::uint64_t received = 0;  // step
  Time ended;  // when it was received or lost; if still in flight, when it would arrive
  MessageEnd end = MessageEnd::kUnderWay;
  Duration delay;          // added by a fault
  bool held = false;       // held at some time
  std::size_t index = 0;   // among all messages of the run, in the order of sending
  std::size_t effect = 0;  // of the step `sent_in`
  std::string key = {};    // of a call; only in a RecordedRun

  bool lost() const {
    return end != MessageEnd::kReceived && end != MessageEnd::kUnderWay && end != MessageEnd::kHeld;
  }
};

// "link cut". REQUIRES: the end is a loss.
std::string_view ReasonOf(MessageEnd end);

// What happens between two steps.
struct Incident {
  enum class Kind : std::uint8_t {
    kCrash,
    kFaultsBegin,
    kFaultsEnd,
    kClockJump,
    kHeal,
    kHealWithFaults,
    kPostRecovery,
    kUpgrade,
    kDrop,
    kLoss,  // because of another fault
    // What a driver does by hand.
    kRelease,
    kDeliver,
    kFire,
  };
  Kind kind{};
  Time at;
  std::optional<NodeId> node = {};
  std::string text = {};  // follows the node's name
};
constexpr auto EnumNames(Incident::Kind) {
  return Names("crash", "begins", "ends", "clock-jump", "heal", "heal", "post-recovery", "upgrade",
               "drop", "loss", "release", "deliver", "fire");
}

// The time for which one node or link has a fault.
struct FaultPeriod {
  TimedFault fault;
  Time start;
  std::optional<Time> end = {};  // none: it lasts until the run ends
  std::uint64_t last_step = 0;   // before its end
  std::uint64_t beginning = 0;   // the number of its kFaultsBegin, from 1; 0 if it has none
};

// How the input of a step came about.
struct Arrival {
  std::optional<std::size_t> message = {};  // its index
  std::string timing_type = {};  // what a fault did: "early", "late", "delayed" or "duplicate"
  std::string timing = {};       // the same with details: "late (sent in step 3)"
  bool includes_jump = false;    // `timing` repeats the latest incident, which is a clock jump
};

// "cut r0->r1, r1->r0; pause r2". REQUIRES: `slots` has their nodes.
std::string ShowFaults(const std::vector<TimedFault>& faults, const NodeSlots& slots);

// It keeps only what is still in progress, and hands the rest to its subclass.
class RunTracker : public WholeRunObserver {
 public:
  void OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) override;
  void OnRun(const CheckedRun& run) override { run_ = &run; }
  void OnEnd(const RunOutcome& outcome) override;

  void OnStep(const StepView& view) final;
  void OnSent(const MessageName& name, const MessageFault& fault, Time arrival) final;
  void OnLost(const MessageName& name, Loss why) final;
  void OnReleased(const MessageName& name, const ReleasePoint& point) final;
  void OnWindow(std::uint64_t window, const FaultState& faults) final;
  void OnCrash(const CrashPoint& crash) final { crash_in_step_ = crash; }
  void OnHeal(const FaultState& lasting) final;
  void OnCommand(const stampede::Command& command, Time now) final;

  // Makes these the active faults, without an incident: for a run that is already in progress.
  void SetFaultsSilently(const FaultState& faults);

 protected:
  RunTracker() = default;
  // For a run that is already in progress, and so calls neither OnBegin() nor OnRun(). Its messages
  // are not followed, because those in flight are unknown.
  RunTracker(const Vocabulary& words, Duration window) : words_(words), window_(window) {}

  virtual void AddStep(const StepView& view, const Arrival& arrival) = 0;
  virtual void AddIncident(const Incident& incident) = 0;
  // These are called when one ends, at the latest with the run.
  virtual void AddMessage(const Message&) {}
  virtual void AddPeriod(const FaultPeriod&) {}

  const Vocabulary& words() const { return words_; }
  const CheckedRun* run() const { return run_; }  // may be null
  Time now() const { return run_ == nullptr ? Time() : run_->now(); }
  std::uint64_t beginnings() const { return beginnings_; }  // see FaultPeriod
  const stampede::internal::UnsyncedWrites& unsynced() const { return unsynced_; }
  bool IsSyncing(NodeId node) const { return nodes_.contains(node) && nodes_.at(node).syncs > 0; }

 private:
  struct Node {
    std::size_t syncs = 0;                   // that it has asked for, and that have not ended
    std::map<NodeId, std::uint64_t> newest;  // by sender: the latest step whose message has arrived
    std::optional<Time> jumped_at;           // when its clock last jumped
    bool is_fired_early = false;             // by the latest command
  };
  // The part of a Message that is known when it leaves. A storm has hundreds of thousands.
  struct Sent {
    std::uint64_t step = 0;
    Time left;
    Time due;
    Duration delay;
    std::uint32_t index = 0;
    std::uint32_t effect = 0;
    bool held = false;
  };

  std::optional<Message> TakeMessage(std::uint64_t packed_name);
  void Tell(const Incident& incident);
  void Receive(const StepView& view, Arrival& arrival);
  void Expire(const StepView& view, Arrival& arrival);
  void Crash(NodeId node, Time at, DiskLoss loss, Duration down);
  void Fire(const FireTimer& fire, Time at);
  void SetFaults(Time at, const FaultState& faults);
  void EndPeriods(const std::vector<FaultSpans::Span>& spans, std::optional<Time> end);

  Vocabulary words_;
  Duration window_;
  Duration usual_latency_;
  const CheckedRun* run_ = nullptr;
  std::uint64_t steps_ = 0;
  std::uint32_t messages_ = 0;
  std::uint64_t beginnings_ = 0;
  std::map<NodeId, Node> nodes_;
  std::map<std::uint64_t, Sent> in_flight_;  // by packed name
  FaultSpans faults_;
  std::vector<FaultPeriod> periods_;  // of `faults_`
  std::string latest_jump_;           // if no step or other incident has followed it
  CrashPoint crash_in_step_;
  stampede::internal::UnsyncedWrites unsynced_;
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_INTERNAL_RUN_TRACKER_H_
