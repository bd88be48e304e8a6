// A run as a list of events, each known by its cause: what schedule_reducer.cc takes away from.
#ifndef STAMPEDE_REPLAY_INTERNAL_SCHEDULE_EVENTS_H_
#define STAMPEDE_REPLAY_INTERNAL_SCHEDULE_EVENTS_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/sim/names.h"
#include "stampede/sim/run_control.h"

namespace stampede::internal {

// One message sent: the `ordinal`-th of its type to that node in the step of an event.
struct SentMessage {
  std::uint8_t type = 0;
  NodeId to;
  std::uint32_t ordinal = 0;
  friend bool operator==(const SentMessage&, const SentMessage&) = default;
};

struct ScheduleEvent {
  enum class Kind : std::uint8_t { kInvoke, kFire, kDeliver, kCrash, kRestart };
  // In place of an event, of what is sent as a node first starts.
  static constexpr std::size_t kBoot = ~std::size_t{0};

  Kind kind = Kind::kDeliver;
  Duration elapsed;              // on the clock of its taker, since that first started
  NodeId node;                   // invokes, fires, crashes or, of a delivery, sent the message
  std::string operation;         // of kInvoke, JSON
  std::uint8_t timer = 0;        // of kFire
  std::size_t producer = kBoot;  // of kDeliver: the event that sent the message ...
  SentMessage sent;              // ... and which of its messages it is
  std::uint8_t copy = 0;
  DiskLoss loss = DiskLoss::kUnsynced;  // of kCrash
  // Of kCrash: the node crashed in a step, or with a sync under way. Of what the event before it
  // has written, only those syncs are done of which the node has learned.
  bool unsynced = false;
  // The random bits of its step, then of the steps in which its node learns that a sync is done
  // which it began.
  std::vector<std::uint64_t> entropy;

  // How many syncs that it began were done.
  std::size_t synced() const { return entropy.empty() ? 0 : entropy.size() - 1; }
  // The node that takes its step.
  NodeId taker() const { return kind == Kind::kDeliver ? sent.to : node; }
};

// Takes a run down as events. A message may leave long after the event that sent it: behind a sync.
// That a sync is done is no event of its own: what the node does then belongs to the event that
// began the sync, since in a schedule disks are done at once.
class EventObserver final : public RunObserver {
 public:
  // The run's events so far, and each crash in a step: which event it comes after, and which it is.
  std::vector<ScheduleEvent> events;
  std::vector<std::pair<std::size_t, std::size_t>> crashes;
  // The random bits of each node's first step, and of the steps at the end of syncs that it began.
  absl::flat_hash_map<std::uint16_t, std::vector<std::uint64_t>> boot_entropy;
  // What the clock of each node showed in its first step.
  absl::flat_hash_map<std::uint16_t, LocalTime> started;
  // False where the run has something that no schedule can say.
  bool schedulable = true;
  // How many events came before healing, and the faults that last.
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
    std::size_t event_of_step = events.size();  // a new one
    switch (step.input) {
      case InputKind::kInvoke:
        event.kind = ScheduleEvent::Kind::kInvoke;
        event.operation = step.text->Operation();
        break;
      case InputKind::kExpire:
        event.kind = ScheduleEvent::Kind::kFire;
        event.timer = step.timer;
        break;
      case InputKind::kReceive: {
        MessageName name = MessageName::Unpack(step.cause.packed_name);
        event.copy = std::exchange(name.copy, std::uint8_t{0});
        event.node = name.from;
        const Origin& origin = origins_[name.Packed()];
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
        leaving_[step.node.code()].clear();
        waiting_[step.node.code()].clear();
        syncing_[step.node.code()].clear();
        break;
      case InputKind::kSynced:  // comes by itself
        event_of_step = FinishSync(step.node);
        break;
    }
    if (event_of_step == events.size()) events.push_back(std::move(event));
    Produced(step, event_of_step);
    if (step.crashed) CrashedIn(step);
  }

  void OnSent(const MessageName& name, const MessageFault&, Time) override {
    auto& leaving = leaving_[name.from.code()];
    auto& sent = leaving.empty() ? waiting_[name.from.code()] : leaving;
    if (sent.empty()) {  // in a step that no event stands for
      schedulable = false;
      return;
    }
    origins_[name.Packed()] = sent.front();
    sent.pop_front();
  }

  void OnCrash(const CrashPoint& crash) override { losses_[crash.node.code()] = crash.loss; }
  void OnCommand(const Command& command, Time) override {
    const auto* crash = std::get_if<CrashNode>(&command);
    if (crash == nullptr) return;
    const NodeId node = crash->node;
    AddCrash(node, crash->loss, IsSyncing(node), FirstUnsynced(node, LastEvent()));
  }

 private:
  struct Origin {
    std::size_t event = 0;
    SentMessage sent;
  };

  // `node` has taken a step of this event, with these effects; none of them has left yet.
  void Produced(const StepView& step, std::size_t event) {
    const bool boot = event == ScheduleEvent::kBoot;
    (boot ? boot_entropy[step.node.code()] : events[event].entropy).push_back(step.entropy);
    std::vector<SentMessage>& sends = sent_[{step.node.code(), event}];
    auto& leaving = leaving_[step.node.code()];
    leaving.clear();
    for (const EffectView& effect : step.effects) {
      const bool leaves = effect.at_once || !IsSyncing(step.node);
      if (effect.kind == EffectKind::kSync) {
        syncing_[step.node.code()].push_back(event);
      }
      if (effect.kind != EffectKind::kSend) continue;
      SentMessage sent{effect.type, effect.to, 0};
      for (const SentMessage& other : sends) {
        sent.ordinal += other.type == sent.type && other.to == sent.to;
      }
      sends.push_back(sent);
      (leaves ? leaving : waiting_[step.node.code()]).push_back({event, sent});
    }
  }

  // The node has crashed in this step, before all of its effects have left.
  // What the step would have written or synced behind the crash cannot be seen, so the disk is done
  // with nothing of the step. A write behind the crash must not be kept by a loss of nothing,
  // either.
  void CrashedIn(const StepView& step) {
    DiskLoss loss = losses_[step.node.code()];
    const bool wrote =
        IsSyncing(step.node) ||
        std::any_of(step.effects.begin(), step.effects.end(),
                    [](const EffectView& effect) { return effect.kind == EffectKind::kWrite; });
    if (!wrote && (loss == DiskLoss::kNothing || loss == DiskLoss::kTorn)) {
      loss = DiskLoss::kUnsynced;
    }
    AddCrash(step.node, loss, true, FirstUnsynced(step.node, LastEventOf(step.node)));
  }

  void AddCrash(NodeId node, DiskLoss loss, bool unsynced, std::size_t after) {
    ScheduleEvent crash;
    crash.kind = ScheduleEvent::Kind::kCrash;
    crash.node = node;
    crash.loss = loss;
    crash.unsynced = unsynced;
    crashes.emplace_back(after, events.size());
    events.push_back(std::move(crash));
  }

  // The event that began the sync which is done now.
  std::size_t FinishSync(NodeId node) {
    auto& syncing = syncing_[node.code()];
    if (syncing.empty()) {  // began in a step that was not seen
      schedulable = false;
      return ScheduleEvent::kBoot;
    }
    const std::size_t event = syncing.front();
    syncing.pop_front();
    return event;
  }

  // Whether something of the node waits for its disk.
  bool IsSyncing(NodeId node) { return !syncing_[node.code()].empty(); }
  // The first event of the node of which nothing has left it, and never will if it crashes now;
  // `otherwise` where there is none.
  std::size_t FirstUnsynced(NodeId node, std::size_t otherwise) {
    const auto& syncing = syncing_[node.code()];
    return syncing.empty() || syncing.front() == ScheduleEvent::kBoot ? otherwise : syncing.front();
  }
  std::size_t LastEvent() const { return events.empty() ? 0 : events.size() - 1; }
  // The last event in which the node took a step.
  std::size_t LastEventOf(NodeId node) const {
    for (std::size_t i = events.size(); i-- > 0;) {
      if (events[i].taker() == node) return i;
    }
    return LastEvent();
  }

  // What each node has sent and has not left it yet, in order: in its latest step, and behind a
  // sync.
  absl::flat_hash_map<std::uint16_t, std::deque<Origin>> leaving_;
  absl::flat_hash_map<std::uint16_t, std::deque<Origin>> waiting_;
  absl::flat_hash_map<std::uint16_t, std::deque<std::size_t>> syncing_;  // events that began one
  // What each event, or boot of a node, has sent so far.
  absl::flat_hash_map<std::pair<std::uint16_t, std::size_t>, std::vector<SentMessage>> sent_;
  absl::flat_hash_map<std::uint64_t, Origin> origins_;   // by message
  absl::flat_hash_map<std::uint16_t, DiskLoss> losses_;  // by node: of its latest crash in a step
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_SCHEDULE_EVENTS_H_
