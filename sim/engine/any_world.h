// The World simulates virtual time and the nodes of a run, with their network, disks, timers and
// clocks. Its adversary decides every fault. It is compiled once, and knows a protocol only as
// AnyNodes. sim/world.h adds the types of one protocol.
//
// A step has two halves, and whoever checks it does so between them:
//
//   while (world.NextStep(end)) {  // a node has taken a step
//     ...
//     world.FinishStep();          // its effects leave
//   }
#ifndef STAMPEDE_SIM_ENGINE_ANY_WORLD_H_
#define STAMPEDE_SIM_ENGINE_ANY_WORLD_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/core/observation.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/command.h"
#include "stampede/sim/engine/any_nodes.h"
#include "stampede/sim/engine/calm.h"
#include "stampede/sim/engine/clocks.h"
#include "stampede/sim/engine/disks.h"
#include "stampede/sim/engine/event_queue.h"
#include "stampede/sim/engine/role_guess.h"
#include "stampede/sim/engine/timers.h"
#include "stampede/sim/engine/who_must_progress.h"

namespace stampede {

class AnyWorld;

namespace internal {
// The state of one run. AnyWorld::Start() replaces it as a whole, so that none of it can leak from
// one run into the next.
class RunState {
  friend class stampede::AnyWorld;

  NodeSlots slots_;
  std::uint64_t entropy_salt_ = 0;
  bool guesses_roles_ = false;
  bool holds_syncs_ = false;  // all of them

  Time now_;
  std::uint64_t step_ = 0;
  std::uint64_t fingerprint_ = 0;
  bool healed_ = false;
  bool is_adversary_done_ = false;  // the run idles, or has healed
  Time idle_faults_end_;
  std::uint64_t healed_after_ = 0;
  std::uint64_t latest_copy_ = 0;
  internal::ExamStage exam_;
  std::optional<std::size_t> held_timers_;  // the slot of their client

  // The latest step.
  std::size_t latest_slot_ = 0;
  InputKind input_{};
  bool role_changed_ = false;
  bool is_unusual_ = false;  // more than its effects may follow it
  Cause cause_;
  MessagePlace sending_;
  EffectOrigin origin_of_sending_;

  ReplicaSet up_;
  std::vector<Scheduled> paused_events_;
  // InvokeOperation::to, by client and place in its script.
  std::map<std::pair<std::uint16_t, std::uint64_t>, NodeId> receivers_;
  std::vector<WaitingEffect> leaving_;  // empty except inside EndSync()

  std::uint64_t window_ = 0;
  std::uint64_t next_window_ = 0;    // an event of any other window is stale
  std::uint64_t quiet_windows_ = 0;  // in a row without a step
  std::uint64_t step_at_window_ = 0;
  bool faults_strike_ = false;  // faults_.StrikesMessages()
  FaultState earlier_faults_;   // the faults before the latest change
  WhoMustProgress progress_;
  Calm calm_;
  RoleGuess guess_;
  std::vector<std::uint64_t> node_steps_;  // the storage of WindowStart::node_steps
  EventQueue queue_;
};
}  // namespace internal

class AnyWorld : public internal::WorldView, private internal::RunState {
 public:
  explicit AnyWorld(std::unique_ptr<AnyNodes> nodes);
  // A fork of `other`. `nodes` are a copy of its nodes. A fork must stay on the same thread.
  AnyWorld(const AnyWorld& other, std::unique_ptr<AnyNodes> nodes);
  AnyWorld(AnyWorld&&) noexcept;
  AnyWorld& operator=(AnyWorld&&) noexcept;
  virtual ~AnyWorld();

  // The adversary and the observer can be set before Start() or during a run.
  AnyAdversary& adversary() { return adversary_; }
  const AnyAdversary& adversary() const { return adversary_; }
  ObserverRef& observer() { return *parts_.observer; }

  // Begins a run, and reuses the memory of earlier ones. REQUIRES: `options` are valid RunOptions
  // of the protocol. `seed` is used only in the message of a failed check.
  // With `tracks_calm`, or BoundsOfLeaders, the World knows when the latest fault ended.
  void Start(const RunSettings& options, std::uint64_t seed, bool tracks_calm = false);

  // Advances virtual time until one node has taken a step. Returns false, with now() at `end`, if
  // no event is left before that. If `end` is kForever, also returns false once nothing more can
  // happen without a command, or no node has taken a step for kMostIdleWindows windows.
  static constexpr Time kForever = Time(Scheduled::kMostTime);
  bool NextStep(Time end);
  // Emits the effects of that step.
  void FinishStep();

  // Executes a command other than InvokeOperation, and calls `in_step` if a node takes a step.
  // Returns false and changes nothing if the command is impossible: the message is not in flight,
  // the node is down or paused, or the timer is not set.
  bool Do(const Command& command, absl::FunctionRef<void()> in_step);

  // Executes InvokeOperation: `enqueue` gives the operation to the workload. Returns false if
  // clients are not scripted or the client is unknown.
  bool Invoke(const InvokeOperation& command, absl::FunctionRef<void()> enqueue);

  // Ends all faults except those that the adversary makes lasting. A node that crashed for good
  // stays down. The network becomes quiet, clocks run at the true rate, and held messages are
  // released. Every client does one more operation, then stops. Without `requests`, no client does,
  // and no fault lasts.
  void Heal(bool requests = true);

  // Calls P::End on each replica after the run, as one more step of that replica. If such a step is
  // known to end the process, End() skips it and returns its node.
  std::optional<NodeId> End();

  // For the exam. The client invokes the question that the nodes have made last: see AnyWorkload.
  void Ask(std::uint16_t client, Time at, std::int64_t attempts) {
    parts_.workload->Ask(client, at, attempts);
    ScheduleInvoke(client);
  }
  // For the exam. The client's timers do not fire until they are released, so it sends no retry.
  void HoldTimersOf(std::uint16_t client) { held_timers_ = slots_.SlotOf(NodeId::Client(client)); }
  void ReleaseTimers();
  void SetExam(const internal::ExamStage& stage) { exam_ = stage; }
  internal::ExamStage exam() const override { return exam_; }
  std::uint64_t LatestCopy() const override { return latest_copy_; }

  Time now() const { return now_; }
  std::uint64_t steps() const { return step_; }
  bool healed() const { return healed_; }
  // See sim/post_recovery/idle_check.h.
  bool idles() const { return is_adversary_done_ && !healed_; }
  Time idle_faults_end() const { return idle_faults_end_; }
  std::uint64_t healed_after() const { return healed_after_; }  // steps. REQUIRES: healed()
  // See Observation::calm_since. REQUIRES: the protocol has bounds for its leaders.
  Time calm_since() const { return network().held() > 0 ? Time(Calm::kNever) : calm_.since(); }
  Time lost_at() const { return calm_.lost_at(); }
  std::optional<Time> EndOfLatestFault() const override;
  bool HasNoEventLeft() const override;
  bool HasOnlyFloodControl() const override;
  // The hash of everything that has happened in the run so far.
  std::uint64_t fingerprint() const { return fingerprint_; }
  const RunSettings& settings() const { return *parts_.settings; }
  const NodeSlots& slots() const { return slots_; }
  AnyNodes& nodes() { return *nodes_.get(); }
  const AnyNodes& nodes() const { return *nodes_.get(); }
  std::span<const ReplicaSummary> summaries() const { return nodes().summaries(); }
  // The summaries as the adversary sees them.
  std::span<const ReplicaSummary> roles() const {
    return guesses_roles_ ? guess_.roles() : summaries();
  }
  ReplicaSet up() const { return up_; }
  const Coverage& coverage() const { return nodes().coverage().counts(); }
  const AnyNetwork& network() const { return *parts_.network; }
  const AnyWorkload& workload() const { return *parts_.workload; }
  const Timers& timers() const { return timers_; }
  const FaultState& faults() const { return faults_; }
  const Connectivity& connectivity() const { return progress_.connectivity(); }  // after healing
  // How many times the saboteur has struck in this run.
  std::uint64_t sabotaged() const { return nodes().sabotaged(); }

  // Of the latest step.
  const Cause& cause() const { return cause_; }
  InputKind input() const { return input_; }
  NodeId latest_node() const { return latest().id; }
  bool is_latest_node_up() const { return latest().takes_steps(); }

  // Between the halves of a step: discards all its effects.
  void DiscardEffects() { nodes().DiscardEffects(); }
  // Between the halves of a step: whether it was skipped as it would end the process.
  bool is_fatal_step() const { return nodes().turn().is_fatal; }
  // Effects::Log appends to `lines` from now on, and the caller clears them. A fork logs nowhere.
  void LogTo(std::vector<std::string>* lines) { nodes().LogTo(lines); }

  // The current window and step counts; valid until the next step.
  WindowStart window_start();
  bool IsUp(NodeId node) const { return states_[slots_.SlotOf(node)].up; }
  bool WillRestart(NodeId node) const {
    return !IsUp(node) && states_[slots_.SlotOf(node)].returns;
  }
  const DiskQueue& disk(NodeId node) const { return states_[slots_.SlotOf(node)].disk; }
  std::uint64_t StepsOf(NodeId node) const { return states_[slots_.SlotOf(node)].steps; }
  const Versions& versions() const { return nodes().facts().vocabulary.versions; }
  std::uint32_t first_version() const {
    return settings().version == 0 ? versions().newest : settings().version;
  }
  std::uint32_t NextVersionOf(NodeId node) const {
    return states_[slots_.SlotOf(node)].next_version;
  }
  // While the adversary decides about a message: where that is.
  MessagePlace sending() const { return sending_; }
  // While a message leaves: the effect that sends it.
  EffectOrigin origin_of_sending() const { return origin_of_sending_; }
  const NodeClock& clock(NodeId node) const { return clocks_[slots_.SlotOf(node)]; }
  LocalTime ClockOf(NodeId replica) const override { return clock(replica).At(now()); }
  bool WaitsForDisk(NodeId replica) const override {
    return IsUp(replica) && disk(replica).syncing;
  }
  bool HasLostDisk(NodeId replica) const override { return states_[replica.index()].has_lost_disk; }
  // Whether the protocol promises to survive this crash in addition to the existing losses.
  bool IsWithinFaultModel(const CrashPoint& crash) const;
  // Lets the adversary choose among the losses of a file system, if the node has one.
  void ChooseLossOfFiles(CrashPoint& crash);
  bool IsTimerSet(NodeId node, std::uint8_t timer) const {
    return !timers_.AllSet(slots_.SlotOf(node), timer).empty();
  }
  // When one of the syncs in progress will complete, if one will.
  std::optional<Time> EndOfSomeSync() const;
  // Whether the client waits for an answer.
  bool IsWaiting(std::uint16_t client) const { return workload().IsWaiting(client); }
  // Whether the client may have one more outstanding operation.
  bool HasRoom(std::uint16_t client) const { return workload().HasRoom(client); }
  // A client that waits for an answer and is not excused, if there is one.
  std::optional<NodeId> SomeWaitingClient() const;

 private:
  // An adversary may hold a message or pause a node until something happens. If nothing can, the
  // run has fallen quiet.
  static constexpr std::uint64_t kMostIdleWindows = 1'000;

  // A crash in the step that `input` will cause.
  struct PlannedCrash {
    std::uint64_t input = 0;  // packed name
    std::uint32_t effect = 0;
    DiskLoss loss = DiskLoss::kUnsynced;
    Duration down;
    std::uint64_t tear = 0;
  };
  // What the World knows of a node.
  struct Node {
    bool takes_steps() const { return up || is_machine_up; }

    NodeId id;
    std::uint32_t slot = 0;
    bool up = true;
    bool is_machine_up = false;  // while down: see AnyNodes::KillProcesses()
    bool returns = false;        // while down: whether a restart is scheduled
    bool may_crash = false;      // `crashes` or `planned` is not empty
    bool is_steered = false;     // a client whose messages reach only `steered_to`
    bool has_lost_disk = false;  // in its latest crash
    bool needs_peers = false;    // a message has ended a recovery in its group
    NodeId steered_to;
    Time returns_at;           // the time of that restart
    std::uint32_t starts = 0;  // boots so far
    std::uint32_t version = 1;
    std::uint32_t next_version = 1;
    std::uint64_t held_sync = 0;  // see HoldSync
    std::uint64_t steps = 0;
    DiskQueue disk;
    std::vector<CrashPoint> crashes;    // planned crashes, by step number
    std::vector<PlannedCrash> planned;  // planned crashes, by input
    CrashPoint crash;                   // the latest crash in a step
  };
  // Owns the nodes. A copy is empty: only the maker of a fork knows how to copy them.
  class OwnNodes {
   public:
    OwnNodes() = default;
    OwnNodes(const OwnNodes&) {}
    OwnNodes(OwnNodes&&) = default;
    OwnNodes& operator=(OwnNodes&&) = default;
    ~OwnNodes() = default;
    void Reset(std::unique_ptr<AnyNodes> nodes) { nodes_ = std::move(nodes); }
    AnyNodes* get() const { return nodes_.get(); }

   private:
    std::unique_ptr<AnyNodes> nodes_;
  };

  AnyWorld(const AnyWorld&);
  void Adopt(std::unique_ptr<AnyNodes> nodes);
  const Node& latest() const { return states_[latest_slot_]; }

  // Events: any_world.cc. Each returns whether a node took a step.
  inline bool TakeEvent(Time end);
  inline bool Deliver(const Scheduled& event);
  inline bool ExpireTimer(const Scheduled& event);
  bool InvokeNext(const Scheduled& event);
  void TakeInvocation(Node& client);
  bool EndSync(const Scheduled& event);
  bool BootNode(Node& node);
  bool IsIdle(Time end, std::uint64_t& idle_windows) const;
  inline bool PutOffWhilePaused(const Scheduled& event, std::size_t slot);

  // A step and its effects: any_world.cc.
  inline void StepWithMessage(Node& node, const AnyNetwork::Envelope& envelope);
  inline void StepWithTimer(Node& node, std::uint32_t place);
  void TakeMessage(Node& node, const AnyNetwork::Envelope& envelope);  // the same, for commands
  void TakeTimer(Node& node, std::uint32_t place);
  template <class Give>
  void TakeStep(Node& node, InputKind input, std::uint64_t packed_name, const Give& give);
  void ReactToStep(Node& node);
  void ReactToChange(Node& node);
  void ReactToGuess(Node& node);
  void Steer(Node& client);
  void MarkAnswered(const Node& node);
  template <bool kWaited>
  void Emit(Node& node, const Effect& effect, EffectOrigin origin);
  void EmitTimerWithValue(const Node& node, const Effect& effect);

  void FinishUnusualStep(Node& node);
  void StartSync(Node& node, SyncToken token, std::uint64_t step);
  void ScheduleEndOfSync(Node& node);
  void ScheduleInvoke(std::uint16_t client);
  void WakeClientsForBurst();

  // Crashes, windows of faults and healing: world_faults.cc.
  void CutOffAtCrash(Node& node);
  void Crash(Node& node, DiskLoss loss, Duration down, std::uint64_t tear);
  void PlanCrashAt(const ReleasePoint& change);
  void PlanCrashes(const WindowStart& start);
  void PlanCrash(CrashPoint& crash);
  void ChooseVersion(const Node& node);
  void MakeTimersAndDisksAutomatic();
  std::uint64_t TearOf(const Node& node, DiskLoss loss, std::uint64_t chosen) const;
  ReleasePoint RoleChange(const Node& node) const;
  void BeginWindow(std::uint64_t window);
  void BeginIdling();
  void ApplyFaults();
  void ReleaseHeld(const ReleasePoint& point);
  void Resume(const Scheduled& event);
  void ResumePausedEvents();
  void ScheduleWindow(std::uint64_t window);
  void ResumeWindows();
  void ResumeAtWindow();
  void CountMessageFault(NodeId from, NodeId to, const MessageFault& fault);
  WhoMustProgress::Scene scene() const { return {nodes(), settings(), faults_, up_}; }
  // Notes for coverage that a fault which the World applies has had its effect.
  void NoteSymptom(internal::FaultHit::Kind kind) {
    nodes().coverage().OnSymptoms(internal::SymptomOf(kind), healed_);
  }
  // Whether the node's faults keep its sync from completing.
  bool IsSyncBlocked(const Node& node) const;
  // Calls count(coverage, replicas).
  template <class Count>
  void Cover(const Count& count) {
    const auto status = [this](std::size_t slot) { return nodes().StatusOf(slot); };
    count(nodes().coverage(), AnyCoverageCounter::Replicas{status, summaries(), up_});
  }

  // Commands: world_commands.cc.
  enum class Did : std::uint8_t { kNothing, kIt, kItByAStep };
  Did DoNow(const InvokeOperation&) { return Did::kNothing; }
  Did DoNow(const InvokeDrawn& command);
  Did DoNow(const FireTimer& command);
  Did DoNow(const DeliverMessage& command);
  Did DoNow(const ReleaseMessage& command);
  Did DoNow(const DropMessage& command);
  Did DoNow(const CrashNode& command);
  Did DoNow(const RestartNode& command);
  Did DoNow(const CrashDuringStep& command);
  Did DoNow(const ChangeFaults& command);
  Did DoNow(const HealAll& command);
  Did DoNow(const FinishSync& command);
  Did DoNow(const SetClock& command);
  Did DoNow(const UpgradeNode& command);
  Did DoNow(const HoldSync& command);
  Did DoNow(const MakeAutomatic& command);
  Did DoNow(const BeginExam& command);

  // These outlive a run: they belong to the protocol, or Start() resets them and keeps their
  // memory. All other state belongs in RunState.
  OwnNodes nodes_;
  AnyNodes::Parts parts_;
  AnyAdversary adversary_;
  bool has_files_ = false;
  bool tells_faults_ = false;  // to replicas, before each step
  bool has_timer_values_ = false;
  std::vector<Node> states_;  // by slot
  Timers timers_;
  Clocks clocks_;
  FaultState faults_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_WORLD_H_
