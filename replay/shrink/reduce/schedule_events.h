// Records a run as a list of events, each identified by its cause, for schedule_reducer.cc.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_SCHEDULE_EVENTS_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_SCHEDULE_EVENTS_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/names.h"

namespace stampede::internal {

// Identifies a message within its event: the `ordinal`-th message of this type to node `to`.
struct SentMessage {
  std::uint8_t type = 0;
  NodeId to;
  std::uint32_t ordinal = 0;
  friend bool operator==(const SentMessage&, const SentMessage&) = default;
};

struct ScheduleEvent {
  enum class Kind : std::uint8_t {
    kInvoke,
    kFire,
    kDeliver,
    kCrash,
    kRestart,
    kDrop,
    kHold,  // the node's next sync does not end by itself
    kSync,  // the held sync ends
  };
  // The pseudo event index of a node's first boot.
  static constexpr std::size_t kBoot = ~std::size_t{0};

  Kind kind = Kind::kDeliver;
  Duration elapsed;        // on the clock of taker(), since its first boot
  NodeId node;             // the node concerned; for kDeliver and kDrop, the sender
  std::string operation;   // of kInvoke, JSON
  std::uint8_t timer = 0;  // of kFire
  std::string timer_value;
  std::size_t producer = kBoot;  // of kDeliver: the event that sent the message ...
  SentMessage sent;              // ... and which of its messages it is
  std::uint8_t copy = 0;
  DiskLoss loss = DiskLoss::kUnsynced;  // of kCrash
  std::uint64_t tear = 0;
  std::uint32_t version = 0;  // of kRestart; 0: the node was never upgraded
  // For kCrash: the node crashed during a step or with a sync pending. Of the preceding event's
  // syncs, only those already reported to the node are durable.
  bool unsynced = false;
  bool is_needless = false;  // of kHold and kSync: nothing has happened during the sync
  // The random bits of the event's step, then of each step that reports one of its syncs as done.
  std::vector<std::uint64_t> entropy;

  // The number of this event's syncs that completed.
  std::size_t synced() const { return entropy.empty() ? 0 : entropy.size() - 1; }
  // The node that takes the event's step.
  NodeId taker() const { return kind == Kind::kDeliver ? sent.to : node; }
};

// Finds the event that has made each message. One that waits for a sync may leave long after it.
class SendOrigins {
 public:
  struct Origin {
    std::size_t event = 0;
    SentMessage sent;
  };

  // The event to which the step belongs: `own`, or the one that began the sync that has ended.
  // REQUIRES: Produced() follows.
  std::size_t EventOf(const StepView& step, std::size_t own) {
    Node& node = nodes_[step.node.code()];
    if (step.input == InputKind::kBoot) node = {};
    if (step.input != InputKind::kSynced || node.syncing.empty()) return own;
    const std::size_t event = node.syncing.front();
    node.syncing.erase(node.syncing.begin());
    return event;
  }
  // Records the step's syncs and sends under `event`. No effect has left the node yet.
  void Produced(const StepView& step, std::size_t event) {
    Node& node = nodes_[step.node.code()];
    node.leaving.clear();
    for (const EffectView& effect : step.effects) {
      const bool leaves = effect.at_once || node.syncing.empty();
      if (effect.kind == EffectKind::kSync) node.syncing.push_back(event);
      if (effect.kind != EffectKind::kSend) continue;
      const std::uint32_t ordinal =
          sent_[{event, step.node.code(), effect.to.code(), effect.type}]++;
      (leaves ? node.leaving : node.waiting).push_back({event, {effect.type, effect.to, ordinal}});
    }
  }

  // Of the next message that leaves the node; nullopt if no observed step has sent one.
  std::optional<Origin> Peek(NodeId from) {
    const std::vector<Origin>& next = NextOf(from);
    return next.empty() ? std::nullopt : std::optional(next.front());
  }
  std::optional<Origin> Take(NodeId from) {
    const std::optional<Origin> origin = Peek(from);
    if (origin.has_value()) NextOf(from).erase(NextOf(from).begin());
    return origin;
  }
  // The events whose syncs have not ended, in order.
  const std::vector<std::size_t>& Syncing(NodeId node) { return nodes_[node.code()].syncing; }

 private:
  struct Node {
    std::vector<Origin> leaving;  // of the latest step
    std::vector<Origin> waiting;  // for a sync
    std::vector<std::size_t> syncing;
  };
  std::vector<Origin>& NextOf(NodeId from) {
    Node& node = nodes_[from.code()];
    return node.leaving.empty() ? node.waiting : node.leaving;
  }

  absl::flat_hash_map<std::uint16_t, Node> nodes_;
  // By event, sender, receiver and type: the messages so far.
  absl::flat_hash_map<std::tuple<std::size_t, std::uint16_t, std::uint16_t, std::uint8_t>,
                      std::uint32_t>
      sent_;
};

// Records a run as events. What a node does after a sync belongs to the event that began the sync.
class EventObserver final : public RunObserver {
 public:
  // On an `ordered` network a lost message is an event, because it breaks its connection.
  // With `keeps_writes`, a crash that loses nothing stays so: see CrashedIn().
  // With `holds`, the end of each sync is an event.
  EventObserver(bool ordered, bool keeps_writes, bool holds)
      : ordered_(ordered), keeps_writes_(keeps_writes), holds_(holds) {}

  // The events so far, and for each crash the pair (index of the event to follow, own index).
  std::vector<ScheduleEvent> events;
  std::vector<std::pair<std::size_t, std::size_t>> crashes;
  // By node: the random bits of the first step, then of the steps that complete its syncs.
  absl::flat_hash_map<std::uint16_t, std::vector<std::uint64_t>> boot_entropy;
  // Each node's clock at its first step.
  absl::flat_hash_map<std::uint16_t, LocalTime> started;
  std::vector<UpgradeNode> upgraded_before_boot;
  // False if a schedule cannot express this run.
  bool schedulable = true;
  // The number of events before healing, and the lasting faults.
  std::optional<std::size_t> healed_after;
  std::vector<TimedFault> lasting;

  void OnHeal(const FaultState& faults) override {
    healed_after = events.size();
    lasting = Unite(FaultsIn(faults));
  }

  void OnStep(const StepView& step) override {
    ScheduleEvent event;
    event.elapsed = step.local - started.try_emplace(step.node.code(), step.local).first->second;
    event.node = step.node;
    if (holds_) NoteSyncs(step, event);
    std::size_t event_of_step = events.size();  // a new event, unless changed below
    switch (step.input) {
      case InputKind::kInvoke:
        event.kind = ScheduleEvent::Kind::kInvoke;
        event.operation = StepText(step).Operation();
        break;
      case InputKind::kExpire:
        event.kind = ScheduleEvent::Kind::kFire;
        event.timer = step.timer;
        event.timer_value = StepText(step).TimerValue();
        break;
      case InputKind::kReceive: {
        MessageName name = MessageName::Unpack(step.cause.packed_name);
        event.copy = std::exchange(name.copy, std::uint8_t{0});
        event.node = name.from;
        // No event has made a ConnectionBroke.
        const Origin unmade{ScheduleEvent::kBoot, {name.type, name.to, 0}};
        const Origin& origin = origins_.try_emplace(name.Packed(), unmade).first->second;
        event.producer = origin.event;
        event.sent = origin.sent;
        break;
      }
      case InputKind::kBoot:
        if (step.cause.packed_name == PackedName(NameKind::kBoot, step.node, 0, 1)) {
          event_of_step = ScheduleEvent::kBoot;
          break;
        }
        event.kind = ScheduleEvent::Kind::kRestart;
        event.version = versions_[step.node.code()];
        break;
      case InputKind::kSynced:
        schedulable &= IsSyncing(step.node);  // else the sync began in an unobserved step
        event_of_step = ScheduleEvent::kBoot;
        break;
    }
    event_of_step = sends_.EventOf(step, event_of_step);
    if (event_of_step == events.size()) events.push_back(std::move(event));
    const bool boots = event_of_step == ScheduleEvent::kBoot;
    (boots ? boot_entropy[step.node.code()] : events[event_of_step].entropy)
        .push_back(step.entropy);
    sends_.Produced(step, event_of_step);
    if (step.crashed) CrashedIn(step);
  }

  void OnSent(const MessageName& name, const MessageFault&, Time) override {
    const std::optional<Origin> origin = sends_.Take(name.from);
    schedulable &= origin.has_value();
    origins_[name.Packed()] = origin.value_or(Origin());
  }

  void OnLost(const MessageName& name, Loss why) override {
    if (!ordered_ || why == Loss::kConnectionBroken) return;
    ScheduleEvent& event = events.emplace_back();
    event.kind = ScheduleEvent::Kind::kDrop;
    event.node = name.from;
    event.producer = origins_[name.Packed()].event;
    event.sent = origins_[name.Packed()].sent;
  }

  void OnCrash(const CrashPoint& crash) override { crash_ = crash; }
  void OnCommand(const Command& command, Time) override {
    if (const auto* upgrade = std::get_if<UpgradeNode>(&command)) {
      versions_[upgrade->node.code()] = upgrade->version;
      if (!started.contains(upgrade->node.code())) upgraded_before_boot.push_back(*upgrade);
    }
    const auto* crash = std::get_if<CrashNode>(&command);

    if (crash == nullptr) return;
    const NodeId node = crash->node;
    AddCrash(node, crash->loss, crash->tear, IsSyncing(node), FirstUnsynced(node, LastEvent()));
  }

  // Call it when the run has ended: an invariant may have seen what is not on a disk yet.
  void Finish() {
    for (auto& [node, held] : held_) Need(held);
  }

 private:
  using Origin = SendOrigins::Origin;
  // The events of the node's syncs that have followed each other without a break. A later one can
  // be held only if the earlier ones were, since it begins when those end.
  struct Held {
    std::vector<std::size_t> events;
    bool is_needed = false;  // the latest is
  };

  void Need(Held& held) {
    for (const std::size_t event : held.events) events[event].is_needless = false;
    held.is_needed = !held.events.empty();
    if (held.is_needed) held.events.erase(held.events.begin(), held.events.end() - 1);
  }

  // Adds the events that hold a sync which begins in this step, and that end one. `like` has the
  // node and its clock.
  void NoteSyncs(const StepView& step, ScheduleEvent like) {
    Held& held = held_[step.node.code()];
    const bool ends = step.input == InputKind::kSynced;
    if (!ends) Need(held);
    if (step.input == InputKind::kBoot) held = {};
    const std::size_t before =
        step.input == InputKind::kBoot ? 0 : sends_.Syncing(step.node).size();
    const bool syncs = std::ranges::count(step.effects, EffectKind::kSync, &EffectView::kind) > 0;
    const bool begins = ends ? before > 1 || syncs : before == 0 && syncs;
    const bool was_held = !held.events.empty();
    const bool is_first = step.cause.packed_name == PackedName(NameKind::kBoot, step.node, 0, 1);
    const auto add = [&](ScheduleEvent::Kind kind, bool is_needless) {
      like.kind = kind;
      like.is_needless = is_needless;
      held.events.push_back(events.size());
      events.push_back(like);
    };
    if (begins && !is_first && (!ends || was_held)) add(ScheduleEvent::Kind::kHold, true);
    if (!ends || !was_held) return;
    add(ScheduleEvent::Kind::kSync, !std::exchange(held.is_needed, false));
    if (!begins) {
      held = {};
    } else {  // Need() keeps the last event, which must be the hold
      std::iter_swap(held.events.end() - 1, held.events.end() - 2);
    }
  }

  // Records a crash that occurred before all effects of the step left the node. Writes and syncs
  // after the crash point are not visible here, so the whole step counts as unsynced. If the node
  // had no pending write, kNothing and kTorn become kUnsynced, so that no write after the crash
  // point survives.
  void CrashedIn(const StepView& step) {
    DiskLoss loss = crash_.loss;
    const bool wrote =
        IsSyncing(step.node) ||
        std::any_of(step.effects.begin(), step.effects.end(),
                    [](const EffectView& effect) { return effect.kind == EffectKind::kWrite; });
    if (!wrote && ((loss == DiskLoss::kNothing && !keeps_writes_) || loss == DiskLoss::kTorn)) {
      loss = DiskLoss::kUnsynced;
    }
    AddCrash(step.node, loss, crash_.tear, true, FirstUnsynced(step.node, LastEventOf(step.node)));
  }

  void AddCrash(NodeId node, DiskLoss loss, std::uint64_t tear, bool unsynced, std::size_t after) {
    ScheduleEvent crash;
    crash.kind = ScheduleEvent::Kind::kCrash;
    crash.node = node;
    crash.loss = loss;
    crash.tear = tear;
    crash.unsynced = unsynced;
    crashes.emplace_back(after, events.size());
    events.push_back(std::move(crash));
  }

  bool IsSyncing(NodeId node) { return !sends_.Syncing(node).empty(); }
  // The node's first event with a pending sync: its waiting effects are lost if the node crashes
  // now. Returns `otherwise` if there is no such event.
  std::size_t FirstUnsynced(NodeId node, std::size_t otherwise) {
    const auto& syncing = sends_.Syncing(node);
    return syncing.empty() || syncing.front() == ScheduleEvent::kBoot ? otherwise : syncing.front();
  }
  std::size_t LastEvent() const { return events.empty() ? 0 : events.size() - 1; }
  // The last event in which the node took a step.
  std::size_t LastEventOf(NodeId node) const {
    for (std::size_t i = events.size(); i-- > 0;) {
      if (events[i].taker() == node && events[i].kind != ScheduleEvent::Kind::kDrop) return i;
    }
    return LastEvent();
  }

  SendOrigins sends_;
  absl::flat_hash_map<std::uint16_t, Held> held_;               // by node
  absl::flat_hash_map<std::uint64_t, Origin> origins_;          // by message
  absl::flat_hash_map<std::uint16_t, std::uint32_t> versions_;  // by node: of its next start
  CrashPoint crash_;                                            // the latest in a step
  bool ordered_;
  bool keeps_writes_;
  bool holds_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_SCHEDULE_EVENTS_H_
