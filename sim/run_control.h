// Template-free interfaces to a run of any protocol. Scenarios, replay, shrinking, reports and the
// debugger use them, and so are compiled only once.
#ifndef STAMPEDE_SIM_RUN_CONTROL_H_
#define STAMPEDE_SIM_RUN_CONTROL_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/effects.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/command.h"
#include "stampede/sim/engine/turn.h"
#include "stampede/sim/observer.h"
#include "stampede/sim/run_options.h"
#include "stampede/sim/run_outcome.h"

namespace stampede {

namespace internal {
class ValueWriter;
}  // namespace internal

// The operations that a driver can perform on a run.
class RunControl {
 public:
  virtual ~RunControl() = default;

  // Like the functions of World or Run. Steps are checked and shown to the run's observer.
  virtual bool AdvanceBefore(Time end) = 0;
  virtual void Wait(Time end) = 0;
  virtual bool Do(const Command& command) = 0;  // also accepts InvokeOperation
  virtual void DrainDisks() = 0;

  virtual Adversary& adversary() = 0;
  virtual WindowStart window_start() = 0;
  virtual const NodeSlots& slots() const = 0;
  virtual const RunSettings& settings() const = 0;

  virtual bool ended() const = 0;
  virtual bool settled() const = 0;
  virtual bool healed() const = 0;
  virtual Time now() const = 0;
  virtual std::uint64_t steps() const = 0;
  virtual std::uint64_t fingerprint() const = 0;
  virtual const Cause& cause() const = 0;  // of the latest step
  virtual std::span<const ReplicaSummary> summaries() const = 0;
  virtual bool IsUp(NodeId node) const = 0;
  virtual bool IsTimerSet(NodeId node, std::uint8_t timer) const = 0;
  virtual bool IsWaiting(std::uint16_t client) const = 0;
  // Whether the client waits, or has been given an operation that it has yet to invoke.
  virtual bool HasWork(std::uint16_t client) const = 0;
  virtual bool HasGivenUp(std::uint16_t /*client*/) const { return false; }  // its latest operation
  // How many messages of this type `from` has sent to `to`, whatever became of them.
  virtual std::uint32_t CountSent(NodeId from, NodeId to, std::size_t type) const = 0;
  virtual NodeId latest_node() const = 0;  // that took the latest step
  // Whether the client may have one more outstanding operation.
  virtual bool HasRoom(std::uint16_t client) const = 0;
  virtual std::size_t in_flight() const = 0;  // messages, held ones included
  virtual std::size_t held() const = 0;
  using VisitMessage = std::function<void(const MessageName&, bool held, std::uint64_t sent_in)>;
  virtual void ForEachInFlight(const VisitMessage& visit) const = 0;
  // `due` is when the timer expires at the current rate of its node's clock.
  using VisitTimer = std::function<void(NodeId node, std::uint64_t packed_name, Time due)>;
  virtual void ForEachTimer(const VisitTimer& visit) const = 0;  // only timers that are set
  // The value of the timer with this name, as FireTimer::value.
  virtual std::string TimerValue(std::uint64_t /*packed_name*/) const { return ""; }
  virtual ClusterLayout layout() const { return {{}, {}, slots().replicas}; }
  // The node's state as JSON.
  virtual std::string StateOf(NodeId node) const = 0;
  // What a restart of the node would find if no further write reached its disk, as JSON.
  virtual std::string DiskOf(NodeId) const { return "null"; }
  // Its state, for a writer that picks some of it; and the input of the latest step.
  virtual void WriteState(NodeId node, internal::ValueWriter& out) const = 0;
  virtual void WriteInput(internal::ValueWriter& out) const = 0;
  // A message of this type with its default values, if it has such.
  virtual void WriteExample(std::size_t type, internal::ValueWriter& out) const = 0;
  // A message in flight; without a name, the one that the adversary is deciding about.
  virtual void WriteMessage(std::optional<MessageName>, internal::ValueWriter&) const {}
  virtual std::size_t StatusOf(NodeId replica) const = 0;  // its number; 0 if there are no statuses
  virtual std::span<const std::uint8_t> latest_marks() const = 0;  // valid until the next call
  // The operations answered so far, in the order of their answers. New entries are appended. Empty
  // if the run is so long that the start of its history was discarded.
  struct Answered {
    std::uint16_t client = 0;
    std::uint64_t number = 0;  // among the client's operations, from 1
    std::size_t place = 0;     // for Answer()
  };
  virtual std::span<const Answered> answered() const = 0;
  virtual std::string Answer(const Answered& operation) const = 0;  // JSON
  // The answer to the client's operation `number`, as JSON, or nothing if it has no answer yet.
  // Linear in the number of answers.
  std::optional<std::string> AnswerTo(std::uint16_t client, std::uint64_t number) const {
    for (const Answered& one : answered()) {
      if (one.client == client && one.number == number) return Answer(one);
    }
    return std::nullopt;
  }
  // The clients' operations and answers, as the text of a history file. Empty if the protocol does
  // not define how its operations are written in such a file.
  virtual std::string History() const = 0;
};

// Drives a run from a scenario, a recorded trace or a schedule.
class RunDriver {
 public:
  virtual ~RunDriver() = default;
  virtual std::unique_ptr<RunDriver> Clone() const = 0;  // for forks
  // Called each time before the World advances by itself.
  virtual DriverAct Next(RunControl& run) = 0;
  // Called after each step of a node, when its effects have left, and possibly in between.
  virtual void AfterStep(RunControl& /*run*/) {}
  // Whether the run ends when the driver is done, rather than when the checks are settled.
  virtual bool in_charge() const { return false; }
};

// Holds any driver, or none, as a value. A copy drives like the original after SetRun().
class AnyRunDriver {
 public:
  AnyRunDriver() = default;
  AnyRunDriver(std::unique_ptr<RunDriver> driver, RunControl* run)
      : driver_(std::move(driver)), run_(run) {}
  AnyRunDriver(const AnyRunDriver& other)
      : driver_(other.driver_ == nullptr ? nullptr : other.driver_->Clone()) {}
  AnyRunDriver(AnyRunDriver&&) = default;
  AnyRunDriver& operator=(AnyRunDriver&&) = default;
  ~AnyRunDriver() = default;

  void SetRun(RunControl* run) { run_ = run; }
  RunDriver* get() { return driver_.get(); }
  DriverAct Next() { return driver_ == nullptr ? DriverAct::kPassed : driver_->Next(*run_); }
  void AfterStep() {
    if (driver_ != nullptr) driver_->AfterStep(*run_);
  }
  bool in_charge() const { return driver_ != nullptr && driver_->in_charge(); }

 private:
  std::unique_ptr<RunDriver> driver_;
  RunControl* run_ = nullptr;
};

struct EffectView {
  EffectKind kind{};
  NodeId to;                       // of a send
  std::uint8_t type = 0;           // of its message
  SyncToken token;                 // of a sync
  bool at_once = false;            // of a send: it does not wait for a sync
  OperationNumber operation = {};  // of kReturn and kGiveUp
};

// One step as data, valid only during the observer's call. Text is produced only on request.
struct StepView {
  std::uint64_t step = 0;
  Time at;
  NodeId node;
  Cause cause;
  std::uint64_t fingerprint = 0;  // of the run, after the step
  InputKind input{};
  std::uint64_t entropy = 0;  // the random bits that the step received
  std::uint8_t timer = 0;     // of kExpire
  SyncToken synced;           // of kSynced
  std::span<const EffectView> effects;
  std::span<const std::uint8_t> marks;  // by number, in the order in which they were reached
  bool crashed = false;                 // the node crashed in this step, after `effects`

  class Text {
   public:
    virtual ~Text() = default;
    virtual std::string TraceLine(const StepView& step) const = 0;  // JSON
    virtual std::string Show(const StepView& step) const = 0;       // for a person
    virtual std::string Operation() const = 0;                      // of kInvoke: JSON
    virtual std::string TimerValue() const { return ""; }  // of kExpire: as FireTimer::value
    virtual std::string State() const = 0;                 // of the node, after the step: JSON
    // Mix() of the fingerprints of the input and of the effects. Other steps do not change it.
    virtual std::uint64_t Digest() const { return 0; }
    // Whether the node has a file system, which logs its own writes, syncs and losses.
    virtual bool has_files() const { return false; }
    // The lines that the step has logged, with the tags of sim/line_kind.h.
    virtual std::span<const std::string> log() const { return {}; }
  };
  const Text* text = nullptr;
  LocalTime local;  // the time on the node's own clock

  std::string TraceLine() const { return text->TraceLine(*this); }
  std::string Show() const { return text->Show(*this); }
};

// Observes the World's events and each step, after its checks and before its effects leave.
class RunObserver : public WorldObserver {
 public:
  virtual void OnStep(const StepView&) {}
};

// A run that has begun.
class AnyRun : public RunControl {
 public:
  // Advances the run until a node has taken a step. Returns false if the run has ended.
  virtual bool Step() = 0;
  virtual RunOutcome Finish() = 0;
  virtual void Interrupt() = 0;
  virtual RunOutcome outcome() const = 0;
  virtual RunDriver* driver() = 0;  // null if the run has no driver
  // Returns a fork, which continues like this run, without an observer and on the same thread.
  // Returns null if the protocol's states cannot be copied.
  virtual std::unique_ptr<AnyRun> Fork() const = 0;
  // Replaces the run's observer; null removes it. `observer` must outlive the run or be replaced
  // first. REQUIRES: no step is in progress.
  virtual void Observe(RunObserver* observer) = 0;
  // The invariants' ghost state for people to read, as pairs of a topic and a short text.
  virtual std::vector<std::pair<std::string, std::string>> GhostFacts() const = 0;
};

// The arguments for starting a run. The observer may be null; otherwise it must outlive the run.
struct RunStart {
  std::uint64_t seed = 0;  // only for reports; nothing is drawn from it
  std::unique_ptr<Adversary> adversary;
  std::unique_ptr<RunDriver> driver;
  RunObserver* observer = nullptr;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_RUN_CONTROL_H_
