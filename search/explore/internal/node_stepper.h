// Takes the steps of a search. Syncs and crashes follow the rules of the World
// (sim/engine/crash_rules.h). The search has no time: a step always sees local time 0.
#ifndef STAMPEDE_EXPLORE_INTERNAL_NODE_STEPPER_H_
#define STAMPEDE_EXPLORE_INTERNAL_NODE_STEPPER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "stampede/core/connectivity.h"
#include "stampede/core/observation.h"
#include "stampede/core/process/check.h"
#include "stampede/core/process/run_position.h"
#include "stampede/explore/internal/death.h"
#include "stampede/explore/internal/probe.h"
#include "stampede/explore/internal/typed_nodes.h"
#include "stampede/sim/engine/crash_rules.h"

namespace stampede::internal {

// Holds one situation at a time. Loading another copies only the parts that differ.
template <class P, class Checks>
class TypedNodes<P, Checks>::NodeStepper final : public Stepper, private WorldView {
 public:
  explicit NodeStepper(TypedNodes& nodes)
      : nodes_(nodes),
        cluster_(nodes.cluster_),
        slots_(nodes.slots_),
        checks_(nodes.checks_),
        marks_(EnumCount<MarkOf<P>>()) {
    Reset();
  }

  void Begin(Outcome& outcome) override {
    Clear(outcome, {});
    Reset();
    nodes_.memories_.Begin(checks_, memory_held_);
    for (const auto& group : groups()) group->Begin();
    for (std::size_t slot = 0; slot < slots_.nodes() && !choices().starts_are_events(); ++slot) {
      event_print_ = Part(3, Print{slot});
      Start(slot);
      if (!TakeSteps(slot, false, outcome)) return;
    }
    for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) Save(slot);
    outcome.situation = Number();
  }

  void Do(std::uint32_t situation, Event event, Outcome& outcome) override {
    Clear(outcome, event);
    Load(situation);
    const std::size_t slot = nodes_.TakerOf(event);
    outcome.possible = IsPossible(event, slot);
    if (!outcome.possible) return;
    if (event.kind == Event::Kind::kCrash) {
      CrashBetweenSteps(slot, outcome);
    } else {
      const bool is_stalled = extras_[slot].syncing.has_value() && event.kind != Event::Kind::kSync;
      Observe(slot);
      Prepare(event, slot, outcome);
      if (!TakeSteps(slot, is_stalled, outcome)) return;
    }
    if (event.varies && !has_varied_) {
      outcome.possible = false;
      return Forget();
    }
    Save(slot);
    outcome.situation = Number();
  }

  const Violation& violation() const override {
    return violation_.has_value() ? *violation_ : checks_.violation();
  }
  const std::vector<bool>& marks() const override { return marks_; }

 private:
  using Durable = DurableOf<P>;
  using Item = typename Effects<P>::Item;
  using Memory = Memories<P, Checks>;

  using Happening = Outcome::Happening;

  static constexpr bool kHasTwoSummaries = kAdapterOf<P>.has_two_summaries;

  const Nodes::Choices& choices() const { return nodes_.choices(); }
  const auto& groups() const { return nodes_.parts_.groups(); }

  // Both follow from the situation, so a step that was checked once needs no second check.
  LocalTime ClockOf(NodeId) const override {
    nodes_.findings_.checks_read_clocks = true;
    return input_.now;
  }
  bool WaitsForDisk(NodeId replica) const override {
    const std::size_t slot = replica.index();
    return slot < slots_.replicas && rests_[slot].up && extras_[slot].syncing.has_value();
  }

  void Clear(Outcome& outcome, Event event) {
    outcome.possible = true;
    outcome.violated = outcome.undecided = outcome.varies = outcome.new_mark = false;
    outcome.sent.clear();
    outcome.happenings.clear();
    event_ = event;
    next_crash_ = 0;
    next_stall_ = Event::kFirstStall;
    has_varied_ = false;
    steps_ = 0;
    violation_.reset();
  }

  // Resets all nodes to their state before the first start.
  void Reset() {
    replicas_.clear();
    for (const NodeId id : ReplicaSet::First(slots_.replicas)) {
      replicas_.push_back(NewReplica<P>(Context<P>(cluster_, id)));
    }
    clients_.assign(slots_.clients, {});
    summaries_.assign(slots_.replicas, {});
    disks_.assign(slots_.nodes(), {});
    rests_.assign(slots_.nodes(), {});
    extras_.assign(slots_.nodes(), {});
    checks_.Start(cluster_, {});
    Forget();
  }
  // Marks the loaded situation as invalid, so that the next Load() copies every part.
  void Forget() {
    nodes_held_.assign(slots_.nodes(), ~std::uint32_t{0});
    memory_held_ = Memory::NoParts();
    summaries_held_ = ~std::uint32_t{0};
    for (const auto& group : groups()) group->Forget();
  }

  // --- Events ------------------------------------------------------------------------------------

  // The first node that has yet to start, or slots_.nodes(). Nodes start in order, before all else.
  std::size_t NextToStart() const {
    std::size_t slot = rests_.back().starts > 0 ? slots_.nodes() : 0;
    while (slot < slots_.nodes() && rests_[slot].starts > 0) ++slot;
    return slot;
  }

  bool IsPossible(Event event, std::size_t slot) const {
    const NodeRest<P>& rest = rests_[slot];
    if (const std::size_t next = NextToStart(); next < slots_.nodes()) {
      return event.kind == Event::Kind::kRestart && slot == next;
    }
    switch (event.kind) {
      case Event::Kind::kDeliver:
      case Event::Kind::kRepeat: return rest.up;
      case Event::Kind::kFire: return rest.timers.Contains(TimerIn(event));
      case Event::Kind::kInvoke: return CanInvoke(slot);
      case Event::Kind::kCrash: return rest.up && CanCrash(slot);
      case Event::Kind::kRestart: return !rest.up;
      case Event::Kind::kSync: return extras_[slot].syncing.has_value();
      case Event::Kind::kLose: break;
    }
    return false;
  }

  // Turns the event into input_.
  void Prepare(Event event, std::size_t slot, Outcome& outcome) {
    NodeRest<P>& rest = rests_[slot];
    event_print_ = Print{Event{event.kind, false, event.what, event.draw}.Packed()};
    if (event.is_of_message()) {
      event_print_ = nodes_.message(event.what).print;
      auto& receive = input_.event.template emplace<Receive<P>>();
      receive.from = nodes_.message(event.what).name.from;
      receive.message = nodes_.messages_[event.what];
    } else if (event.kind == Event::Kind::kFire) {
      if (kNumbersTimers<P>) event_print_ = nodes_.timers_.print(event.what);
      rest.timers.Remove(TimerIn(event));
      input_.event = Expire<P>{TimerIn(event)};
      outcome.new_mark = !nodes_.findings_.fired[nodes_.KindOfTimerIn(event)];
      nodes_.findings_.fired.set(nodes_.KindOfTimerIn(event));
    } else if (event.kind == Event::Kind::kInvoke) {
      const OperationNumber number(++rest.invoked);
      rest.open.push_back(number);
      input_.event =
          Invoke<P>{nodes_.operations_[slots_.IdOf(slot).index()][number.value() - 1], number};
    } else if (event.kind == Event::Kind::kSync) {
      EndSync(slot, outcome);
    } else {
      Renew(slot);
    }
  }

  TimerOf<P> TimerIn(Event fire) const {
    if constexpr (kNumbersTimers<P>) {
      return nodes_.timers_[fire.what];
    } else {
      return static_cast<TimerOf<P>>(fire.timer());
    }
  }
  Event Firing(std::size_t slot, const TimerOf<P>& timer) {
    if constexpr (!kNumbersTimers<P>)
      return Event::Of(Event::Kind::kFire, slot, KindOfTimer(timer));
    const std::uint32_t found =
        nodes_.timers_.Find(PrintOf(slot, timer), [&](std::uint32_t number) {
          STAMPEDE_CHECK(number >> Event::kWhatBits == 0, "a search has fewer than 2^25 timers");
          nodes_.timer_infos_.Make(number) = {static_cast<std::uint16_t>(slot),
                                              static_cast<std::uint8_t>(KindOfTimer(timer))};
          return timer;
        });
    if (!(nodes_.timers_[found] == timer)) NoteMerged("timers");
    return {Event::Kind::kFire, false, found};
  }

  // An answer that waits for a sync does not make room for the next operation yet.
  bool CanInvoke(std::size_t slot) const {
    if (slot < slots_.replicas || !rests_[slot].up) return false;
    const auto unfinished =
        std::ranges::count_if(extras_[slot].held, [](const HeldEffect<P>& held) {
          return held.kind == EffectKind::kReturn || held.kind == EffectKind::kGiveUp;
        });
    return rests_[slot].open.size() + static_cast<std::size_t>(unfinished) < MostOutstanding<P>() &&
           rests_[slot].invoked < nodes_.operations_[slot - slots_.replicas].size();
  }

  FaultBudget BudgetIn(std::size_t slot) const { return BudgetAt<P>(cluster_, slots_.IdOf(slot)); }

  // Whether the protocol promises to survive this crash in addition to the nodes already down.
  bool CanCrash(std::size_t slot) const {
    if (slot >= slots_.replicas) return BudgetIn(slot).client_crashes && choices().client_crashes;
    if (!choices().crashes) return false;
    ReplicaLosses losses;
    for (const NodeId id : ReplicaSet::First(slots_.replicas)) {
      const bool down = !rests_[id.index()].up || id.index() == slot;
      if (down || summaries_[id.index()].recovering) losses.unavailable.Add(id);
      if (down && !BudgetIn(id.index()).restarts) losses.crashed.Add(id);
    }
    return WithinFaultModel<P>(cluster_, replicas_, losses);
  }

  // The promised losses that leave different disks, if `unsynced` writes are not synced.
  absl::InlinedVector<DiskLoss, 4> LossesOf(std::size_t slot, std::size_t unsynced) const {
    absl::InlinedVector<DiskLoss, 4> losses;
    for (std::size_t i = 0; i < EnumCount<DiskLoss>(); ++i) {
      const auto loss = static_cast<DiskLoss>(i);
      if (!IsPromised(loss, BudgetIn(slot), slot >= slots_.replicas)) continue;
      const auto keeps_alike = [&](DiskLoss other) {
        return WritesKept(other, unsynced) == WritesKept(loss, unsynced);
      };
      if (loss == DiskLoss::kEverything || std::ranges::none_of(losses, keeps_alike))
        losses.push_back(loss);
    }
    return losses;
  }
  // Counts up to two, which is all that a loss tells apart.
  std::size_t Unsynced(std::size_t slot) const {
    return extras_[slot].written_before.has_value() ? 2 : rests_[slot].written.has_value() ? 1 : 0;
  }

  // Offers one more variant of the event. Returns whether it is the one that is asked for.
  bool Varies(unsigned& next, unsigned end, Outcome& outcome) {
    const bool fits = next < end && event_.what >> Event::kWhatBitsOfVariant == 0;
    (fits ? outcome.varies : outcome.undecided) = true;
    if (!fits || next++ != event_.variant || !event_.varies) return false;
    return has_varied_ = true;
  }

  void CrashBetweenSteps(std::size_t slot, Outcome& outcome) {
    const auto losses = LossesOf(slot, Unsynced(slot));
    DiskLoss loss = losses.front();
    for (std::size_t i = 1; i < losses.size(); ++i) {
      if (Varies(next_crash_, Event::kFirstStall, outcome)) loss = losses[i];
    }
    Crash(slot, {0, loss}, outcome);
  }

  struct Cut {
    std::size_t effects = 0;  // that still leave
    DiskLoss loss{};
  };
  // Offers a crash before each effect of the step. A crash after the last one is an event of its
  // own, unless a sync would end before that event.
  std::optional<Cut> CutOfStep(std::size_t slot, bool is_stalled, Outcome& outcome) {
    const auto items = effects_.items();
    bool syncing = extras_[slot].syncing.has_value();
    if ((items.empty() && !syncing) || !CanCrash(slot)) return std::nullopt;
    std::size_t unsynced = Unsynced(slot);
    for (std::size_t at = 0; at <= items.size(); ++at) {
      if (at < items.size() ? !IsOfTimer(items[at].kind) : syncing && !is_stalled) {
        for (const DiskLoss loss : LossesOf(slot, unsynced)) {
          if (Varies(next_crash_, Event::kFirstStall, outcome)) return Cut{at, loss};
        }
      }
      if (at == items.size() || syncing) continue;
      unsynced += items[at].kind == EffectKind::kWrite ? 1u : 0u;
      syncing = items[at].kind == EffectKind::kSync;
    }
    return std::nullopt;
  }

  void Crash(std::size_t slot, Cut cut, Outcome& outcome) {
    outcome.happenings.push_back(
        {Happening::Kind::kCrash, slots_.IdOf(slot), cut.effects, cut.loss});
    NodeRest<P>& rest = rests_[slot];
    const std::size_t unsynced = Unsynced(slot);
    if (const std::size_t kept = WritesKept(cut.loss, unsynced); kept > 0) {
      disks_[slot] = kept == unsynced ? *rest.written : *extras_[slot].written_before;
    }
    if (cut.loss == DiskLoss::kEverything) disks_[slot] = {};
    rest.up = false;
    rest.timers = {};
    rest.written.reset();
    rest.open.clear();
    extras_[slot] = {};
  }

  // Restarts the node with empty memory, and prepares its Boot input.
  void Renew(std::size_t slot) {
    if (slot < slots_.replicas) {
      replicas_[slot] = NewReplica<P>(Context<P>(cluster_, slots_.IdOf(slot)));
      summaries_[slot] = {};
    } else {
      clients_[slot - slots_.replicas] = {};
    }
    rests_[slot].up = true;
    Start(slot);
  }
  void Start(std::size_t slot) { input_.event = Boot<P>{disks_[slot], rests_[slot].starts++}; }

  // --- Steps -------------------------------------------------------------------------------------

  // Takes the step of input_, and then that of each sync that it begins, unless the node crashes or
  // a sync stalls. `is_stalled`: one had stalled before. Returns false if an invariant is violated.
  bool TakeSteps(std::size_t slot, bool is_stalled, Outcome& outcome) {
    // Without a limit, a node that syncs again after every sync would loop forever.
    constexpr int kMost = 1'000;
    for (int steps = 0; steps < kMost; ++steps) {
      if (!Step(slot, is_stalled, outcome)) return false;
      if (is_stalled || !extras_[slot].syncing.has_value()) return true;
      if (choices().stalls && Varies(next_stall_, Event::kVariants, outcome)) {
        outcome.happenings.push_back({Happening::Kind::kStall, slots_.IdOf(slot)});
        return true;
      }
      EndSync(slot, outcome);
    }
    return outcome.undecided = true;
  }

  // Steps the node, checks the invariants, and applies the effects.
  bool Step(std::size_t slot, bool is_stalled, Outcome& outcome) {
    const ReplicaSummary before = slot < slots_.replicas ? summaries_[slot] : ReplicaSummary();
    if (const auto death = DeathIn([&] { CallProtocol(slot, outcome); })) {
      const NodeId id = slots_.IdOf(slot);
      violation_ = {std::string(kCrashName),
                    "the step of " + id.ToString() + " ended its process: " + *death,
                    {},
                    0,
                    {},
                    id};
      outcome.violated = true;
      Forget();
      return false;
    }
    const std::optional<Cut> cut = CutOfStep(slot, is_stalled, outcome);
    if (cut.has_value()) {
      effects_.CutAfter(cut->effects);
      rests_[slot].up = false;
    }
    JudgeEffects(slot);
    if (!Holds(slot, before, cut.has_value() ? cut->effects + 1 : 0)) {
      outcome.violated = true;
      if (cut.has_value()) Crash(slot, *cut, outcome);
      Forget();
      return false;
    }
    outcome.undecided |= checks_.undecided();
    checks_.AddGuaranteeUse(nodes_.findings_.guarantees);
    for (const auto& group : groups()) {
      outcome.undecided |= group->undecided();
      group->AddGuaranteeUse(nodes_.findings_.guarantees);
    }
    for (const Item& item : effects_.items()) Emit(slot, item, outcome);
    if (cut.has_value()) Crash(slot, *cut, outcome);
    return true;
  }

  // Steps with the same bits could be merged more often, so a node gets new ones only when it has
  // made a nonce of the old ones.
  void CallProtocol(std::size_t slot, Outcome& outcome) {
    const NodeId id = slots_.IdOf(slot);
    const Context<P> context(cluster_, id);
    std::uint32_t& nonces = extras_[slot].nonces;
    input_.entropy = BitsOf(Mix(slot + (std::uint64_t{nonces} << 32), rests_[slot].starts),
                            event_.draw, nodes_.draws());
    outcome.happenings.push_back({Happening::Kind::kStep, id, input_.entropy});
    effects_.Clear();
    if (id.is_client()) {
      nonces += probe_.Step(context, clients_[id.index()], input_, effects_) ? 1u : 0u;
    } else {
      nonces += probe_.Step(context, replicas_[slot], input_, effects_) ? 1u : 0u;
      summaries_[slot] = Summarize<P>(context, replicas_[slot]);
    }
    nodes_.findings_.reads_clock |= probe_.reads_clock();
    for (const auto mark : effects_.marks()) {
      outcome.new_mark |= !marks_[static_cast<std::size_t>(mark)];
      marks_[static_cast<std::size_t>(mark)] = true;
    }
  }

  // `cut` is 0, or one more than the effects that left before a crash.
  bool Holds(std::size_t slot, const ReplicaSummary& before, std::uint64_t cut) {
    ReplicaSet up;
    ReplicaSet started;
    for (const NodeId replica : ReplicaSet::First(slots_.replicas)) {
      if (rests_[replica.index()].up) up.Add(replica);
      if (rests_[replica.index()].starts > 0) started.Add(replica);
    }
    const Observation<P> seen{.cluster = cluster_,
                              .step = 1,
                              .now = Time(),
                              .node = slots_.IdOf(slot),
                              .input = input_,
                              .effects = effects_,
                              .replicas = replicas_,
                              .summaries = summaries_,
                              .before = before,
                              .up = up,
                              .clients = clients_,
                              .crashed = cut > 0,
                              .disks = std::span<const Durable>(disks_).first(slots_.replicas),
                              .connectivity = &connectivity_,
                              .world = this};
    const Print step = event_print_ + Part(4, Print{cut << 8 | event_.draw} << 64 | ++steps_) +
                       Part(5, situation_print_);
    for (const auto& group : groups()) {
      violation_ = group->Check(seen, started, step);
      if (violation_.has_value()) return false;
    }
    // Otherwise checks_ would show these steps to its own sets for the parts, which follow a run.
    if constexpr (kHasParts<P>) effects_.part_steps().Clear();
    return nodes_.memories_.Check(seen, step, checks_, memory_held_);
  }

  // Turns each invalid effect into a failed assertion, as in a run. Also closes the operations that
  // a client returns or gives up.
  void JudgeEffects(std::size_t slot) {
    for (const Item& item : effects_.items()) {
      if (item.kind == EffectKind::kSend) effects_.Assert(slots_.Exists(item.to), kReceiverExists);
      if (!IsAnswer(item.kind)) continue;
      auto& open = rests_[slot].open;
      const OperationNumber named = effects_.operation(item);
      const auto found = FindAnswered(open, named);
      if (found == open.end()) {
        effects_.Assert(false, ClaimOfWrongAnswer(slots_.IdOf(slot), named, MostOutstanding<P>()));
        continue;
      }
      effects_.NameOperation(item, *found);
      open.erase(found);
    }
  }

  void Emit(std::size_t slot, const Item& item, Outcome& outcome) {
    const Message* message = item.kind == EffectKind::kSend ? &effects_.message(item) : nullptr;
    const Durable* record = item.kind == EffectKind::kWrite ? &RecordOf(slot, item) : nullptr;
    if (item.kind == EffectKind::kSetTimer) {
      rests_[slot].timers.Add(item.timer);
      outcome.happenings.push_back(
          {Happening::Kind::kTimerSet, slots_.IdOf(slot), Firing(slot, item.timer).what});
    } else if (item.kind == EffectKind::kCancelTimer) {
      rests_[slot].timers.Remove(item.timer);
    } else if (extras_[slot].syncing.has_value() && WaitsForSync(item)) {
      HeldEffect<P>& held =
          extras_[slot].held.emplace_back(HeldEffect<P>{item.kind, item.to, item.token, {}, {}});
      if (message != nullptr) held.message = *message;
      if (record != nullptr) held.record = *record;
    } else {
      Apply(slot, item, message, record, outcome);
    }
  }

  // The whole disk after this write and all before it.
  const Durable& RecordOf(std::size_t slot, const Item& write) {
    const auto* edit = effects_.edit(write);
    if (edit == nullptr) return effects_.record(write);
    nodes_.findings_.edits_disks = true;
    Durable& record = effects_.record(write) = rests_[slot].written.value_or(disks_[slot]);
    for (const HeldEffect<P>& held : extras_[slot].held) {
      if (held.record.has_value()) record = *held.record;
    }
    edit->ApplyTo(record);
    return record;
  }

  // `effect` is an Item or a HeldEffect.
  void Apply(std::size_t slot, const auto& effect, const Message* message, const Durable* record,
             Outcome& outcome) {
    if (message != nullptr && slots_.Exists(effect.to)) {
      outcome.sent.push_back(NumberOf(slots_.IdOf(slot), effect.to, *message));
    } else if (record != nullptr) {
      extras_[slot].written_before = std::exchange(rests_[slot].written, *record);
    } else if (effect.kind == EffectKind::kSync) {
      extras_[slot].syncing = effect.token;
      outcome.happenings.push_back({Happening::Kind::kSyncBegins, slots_.IdOf(slot)});
    }
  }

  std::uint32_t NumberOf(NodeId from, NodeId to, const Message& message) {
    const Print print = PrintOf(from, to, message);
    const std::uint32_t found = nodes_.messages_.Find(print, [&](std::uint32_t number) {
      STAMPEDE_CHECK(number >> Event::kWhatBits == 0, "a search has fewer than 2^25 messages");
      nodes_.message_infos_.Make(number) = {
          print,
          {Part(0, print), Part(1, print)},
          MessageName{static_cast<std::uint8_t>(message.index()), from, to, 0, 0},
          kArrivesOnce<P>[message.index()]};
      return message;
    });
    if (!(nodes_.messages_[found] == message)) NoteMerged("messages");
    return found;
  }

  void NoteMerged(const std::string& what) {
    nodes_.findings_.merged.insert(
        "Two different " + what +
        " share a fingerprint: an AddTo leaves out something that operator== compares");
  }

  // Makes the writes durable, releases the effects up to the next sync, and prepares Synced.
  void EndSync(std::size_t slot, Outcome& outcome) {
    outcome.happenings.push_back({Happening::Kind::kSyncEnds, slots_.IdOf(slot)});
    NodeRest<P>& rest = rests_[slot];
    NodeExtras<P>& extras = extras_[slot];
    if (rest.written.has_value()) disks_[slot] = *std::exchange(rest.written, std::nullopt);
    extras.written_before.reset();
    input_.event = Synced{*std::exchange(extras.syncing, std::nullopt)};
    auto held = extras.held.begin();
    for (; held != extras.held.end() && !extras.syncing.has_value(); ++held) {
      Apply(slot, *held, held->message.has_value() ? &*held->message : nullptr,
            held->record.has_value() ? &*held->record : nullptr, outcome);
    }
    extras.held.erase(extras.held.begin(), held);
  }

  // --- Numbers -----------------------------------------------------------------------------------

  std::size_t stride() const { return slots_.nodes() + 1; }

  void Load(std::uint32_t situation) {
    const std::uint64_t first = std::uint64_t{situation} * stride();
    situation_print_ = nodes_.situation(situation).print;
    for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) {
      const std::uint32_t number = nodes_.cells_[first + slot];
      if (std::exchange(nodes_held_[slot], number) == number) continue;
      if (slot < slots_.replicas) {
        Take(slot, nodes_.replicas_[number], replicas_[slot]);
        // Replicas share their states, but a summary may depend on whose state it is.
        summaries_[slot] =
            rests_[slot].starts == 0
                ? ReplicaSummary()
                : Summarize<P>(Context<P>(cluster_, slots_.IdOf(slot)), replicas_[slot]);
      } else {
        Take(slot, nodes_.clients_[number], clients_[slot - slots_.replicas]);
      }
    }
    if constexpr (kHasTwoSummaries) {
      const std::uint32_t number = ChecksWithOwnSummaries();
      if (std::exchange(summaries_held_, number) != number) {
        checks_ = nodes_.by_own_summaries_[number];
        memory_held_ = Memory::NoParts();
      }
    }
    const std::uint32_t memory = nodes_.parts_.Load(nodes_.cells_[first + slots_.nodes()]);
    nodes_.memories_.Load(nodes_.memories_[memory], checks_, memory_held_);
  }
  // If a part has summaries too, a set of invariants keeps the protocol's own from step to step.
  // Returns the number of a set that has those of the loaded replicas. If none has, checks_ is one.
  std::uint32_t ChecksWithOwnSummaries() {
    Print print{};
    for (const NodeId id : ReplicaSet::First(slots_.replicas)) {
      if (rests_[id.index()].starts == 0) continue;
      print += Part(id.index(), PrintOf(kAdapterOf<P>.summarize_own(Context<P>(cluster_, id),
                                                                    replicas_[id.index()])));
    }
    return nodes_.by_own_summaries_.Find(print, [&](std::uint32_t) { return checks_; });
  }
  template <class State>
  void Take(std::size_t slot, const NodeState<P, State>& from, State& state) {
    state = from.state;
    disks_[slot] = from.disk;
    rests_[slot] = from.rest;
    extras_[slot] = from.extras;
  }
  // Sets the state that the invariants last observed for the replica to its state before the event.
  void Observe(std::size_t slot) {
    if (slot >= slots_.replicas) return;
    const Replica* state = rests_[slot].starts > 0 ? &replicas_[slot] : nullptr;
    Memory::Observe(cluster_, slots_.IdOf(slot), state, checks_);
    for (const auto& group : groups()) group->Observe(slots_.IdOf(slot), state);
  }

  void Save(std::size_t slot) {
    NodeExtras<P>& extras = extras_[slot];
    if (!(slot < slots_.replicas ? choices().crashes : choices().client_crashes))
      extras.written_before.reset();
    const auto find = [&]<class State>(Values<NodeState<P, State>>& values, const State& state) {
      Print print = PrintOf(state, disks_[slot], rests_[slot]);
      if (!(extras == NodeExtras<P>())) print += Part(6, PrintOf(extras));
      const std::uint32_t number = values.Find(print, [&](std::uint32_t) {
        return NodeState<P, State>{state, disks_[slot], rests_[slot], extras};
      });
      if (!(values[number].state == state && values[number].disk == disks_[slot]))
        NoteMerged("states of a node");
      return number;
    };
    nodes_held_[slot] = slot < slots_.replicas
                            ? find(nodes_.replicas_, replicas_[slot])
                            : find(nodes_.clients_, clients_[slot - slots_.replicas]);
  }

  // The number of the loaded situation. Stores the situation if it is new.
  std::uint32_t Number() {
    if constexpr (kHasTwoSummaries) summaries_held_ = ChecksWithOwnSummaries();
    const std::uint32_t own = nodes_.memories_.Find(memory_held_);
    const auto memory = nodes_.parts_.Find({own, nodes_.memories_.print(own)});
    Print print = Part(slots_.nodes(), memory.print);
    for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) {
      const std::uint32_t number = nodes_held_[slot];
      print += Part(slot, slot < slots_.replicas ? nodes_.replicas_.print(number)
                                                 : nodes_.clients_.print(number));
    }
    return nodes_.situations_.Find(print, [&](std::uint32_t situation, bool is_new) {
      if (!is_new) return;
      const std::uint64_t first = std::uint64_t{situation} * stride();
      for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) {
        nodes_.cells_.Make(first + slot) = nodes_held_[slot];
      }
      nodes_.cells_.Make(first + slots_.nodes()) = memory.number;
      nodes_.situation_infos_.Make(situation) = {print, NumberOfEvents(), Score(), IsDone()};
    });
  }

  std::int32_t Score() const {
    std::int32_t score = 0;
    if constexpr (has::Score<P>) score = P::Score(replicas_);
    for (const auto& group : groups()) score += group->Score(replicas_);
    return score;
  }
  bool IsDone() const {
    for (std::size_t client = 0; client < slots_.clients; ++client) {
      const NodeRest<P>& rest = rests_[slots_.replicas + client];
      if (!rest.open.empty() || rest.invoked < nodes_.operations_[client].size()) return false;
    }
    return true;
  }

  // Stores the list of possible events that need no message, and returns the list's number.
  std::uint32_t NumberOfEvents() {
    std::vector<std::uint32_t> events;
    const auto add_draws = [&](Event event) {
      const std::uint8_t draws = event.kind == Event::Kind::kCrash ? 1 : nodes_.draws();
      for (; event.draw < draws; ++event.draw) events.push_back(event.Packed());
    };
    const auto add = [&](Event::Kind kind, std::size_t slot) { add_draws(Event::Of(kind, slot)); };
    const std::size_t next = NextToStart();
    if (next < slots_.nodes()) add(Event::Kind::kRestart, next);
    for (std::size_t slot = 0; slot < slots_.nodes() && next == slots_.nodes(); ++slot) {
      const NodeRest<P>& rest = rests_[slot];
      if (!rest.up) {
        if (slot >= slots_.replicas || BudgetIn(slot).restarts) add(Event::Kind::kRestart, slot);
        continue;
      }
      if (CanInvoke(slot)) add(Event::Kind::kInvoke, slot);
      rest.timers.ForEach([&](const TimerOf<P>& timer) { add_draws(Firing(slot, timer)); });
      if (extras_[slot].syncing.has_value()) add(Event::Kind::kSync, slot);
      if (CanCrash(slot)) add(Event::Kind::kCrash, slot);
    }
    return nodes_.lists_.Find(PrintOf(events), [&](std::uint32_t) { return events; });
  }

  TypedNodes& nodes_;
  const Cluster<P>& cluster_;
  const NodeSlots slots_;
  Connectivity connectivity_;  // has no lasting faults

  // The loaded situation, indexed by slot or by the index of the replica or client.
  std::vector<Replica> replicas_;
  std::vector<Client> clients_;
  std::vector<ReplicaSummary> summaries_;
  std::vector<Durable> disks_;
  std::vector<NodeRest<P>> rests_;
  std::vector<NodeExtras<P>> extras_;
  Checks checks_;
  Print situation_print_{};  // its fingerprint when the event began
  // The numbers of the loaded situation's parts.
  std::vector<std::uint32_t> nodes_held_;
  typename Memory::Parts memory_held_ = Memory::NoParts();
  std::uint32_t summaries_held_ = ~std::uint32_t{0};

  // The current event.
  Print event_print_{};
  Event event_;
  unsigned next_crash_ = 0;  // the numbers of the next variants
  unsigned next_stall_ = 0;
  bool has_varied_ = false;
  std::uint64_t steps_ = 0;
  Input<P> input_;
  Effects<P> effects_;
  Probe<P> probe_;
  std::optional<Violation> violation_;  // if it is not that of checks_

  std::vector<bool> marks_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_NODE_STEPPER_H_
