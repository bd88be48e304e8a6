// Steps the nodes of protocol P and checks the invariants Checks in an exhaustive search. This
// header compiles the steps and checks, but no JSON. Instantiate it once per protocol (explorer.h).
//
// The search has no time, so its world differs from a run (sim/world.h) in two ways:
// - A step always sees the same local time. Its random bits depend on its node, on how often that
//   node has started, and on the event's draw.
// - A node's sync completes before the next event, unless the node crashes first.
#ifndef STAMPEDE_EXPLORE_TYPED_EXPLORER_H_
#define STAMPEDE_EXPLORE_TYPED_EXPLORER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/check.h"
#include "stampede/core/connectivity.h"
#include "stampede/core/observation.h"
#include "stampede/core/protocol.h"
#include "stampede/explore/explorer.h"
#include "stampede/explore/internal/memories.h"
#include "stampede/explore/internal/nodes.h"
#include "stampede/explore/internal/tables.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/replay/internal/value_text.h"
#include "stampede/sim/node_slots.h"
#include "stampede/sim/run_options.h"

namespace stampede {
namespace internal {

// A node's data other than its state and its disk.
template <class P>
struct NodeRest {
  bool up = true;
  std::uint32_t starts = 0;
  std::uint64_t timers = 0;             // one bit for each timer that is set
  std::optional<DurableOf<P>> written;  // the latest record that is not synced
  std::uint64_t invoked = 0;            // clients only: number of operations invoked
  std::vector<OperationNumber> open;    // clients only: the outstanding operations
  STAMPEDE_FIELDS(NodeRest, up, starts, timers, written, invoked, open)
};

template <class P, class State>
struct NodeState {
  State state;
  ReplicaSummary summary;  // replicas only
  DurableOf<P> disk;
  NodeRest<P> rest;
};

template <class P, class Checks>
class TypedNodes final : public Nodes {
 public:
  using Message = typename P::Message;
  using Operations = std::vector<std::vector<OperationOf<P>>>;

  TypedNodes(const Cluster<P>& cluster, Checks checks, Operations operations)
      : Nodes(NodeSlots{cluster.replicas, cluster.clients}),
        cluster_(cluster),
        checks_(std::move(checks)),
        operations_(std::move(operations)) {}

  std::unique_ptr<Stepper> NewStepper() override { return std::make_unique<NodeStepper>(*this); }
  std::string Operation(std::uint16_t client, std::uint64_t index) const override {
    return ValueText<P>::Operation(operations_[client][index - 1]);
  }
  std::uint64_t situations() const override { return situations_.size(); }
  std::uint64_t node_states() const override { return replicas_.size() + clients_.size(); }
  std::uint64_t messages() const override { return messages_.size(); }
  Print NodeStates() const override {
    Print sum{};
    for (std::uint32_t i = 0; i < replicas_.size(); ++i) sum += Part(0, replicas_.print(i));
    for (std::uint32_t i = 0; i < clients_.size(); ++i) sum += Part(1, clients_.print(i));
    return sum;
  }

 private:
  class NodeStepper;
  using Replica = typename P::Replica;
  using Client = ClientOf<P>;

  const Cluster<P> cluster_;
  const Checks checks_;
  const Operations operations_;

  Values<NodeState<P, Replica>> replicas_;
  Values<NodeState<P, Client>> clients_;
  Memories<P, Checks> memories_;
  Values<Message> messages_;
  Numbering situations_;
};

// Holds one situation at a time. Loading another copies only the parts that differ.
template <class P, class Checks>
class TypedNodes<P, Checks>::NodeStepper final : public Stepper {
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
    Clear(outcome);
    Reset();
    nodes_.memories_.Begin(checks_, memory_held_);
    for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) {
      event_print_ = Part(3, Print{slot});
      Start(slot);
      if (!Step(slot, outcome) || !FinishSyncs(slot, outcome)) return;
    }
    for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) Save(slot);
    outcome.situation = Number();
  }

  void Do(std::uint32_t situation, Event event, Outcome& outcome) override {
    Clear(outcome);
    Load(situation);
    draw_ = event.draw;
    const std::optional<std::size_t> slot = Prepare(event);
    if (!slot.has_value()) {
      outcome.possible = false;
      return;
    }
    Observe(*slot);
    if (event.kind == Event::Kind::kRestart) Renew(*slot);
    if (event.kind != Event::Kind::kCrash && !Step(*slot, outcome)) return;
    if (event.crashes && !CanCrash(*slot)) {
      outcome.possible = false;
      return Forget();
    }
    if (event.crashes || event.kind == Event::Kind::kCrash) {
      Crash(*slot);
    } else if (!FinishSyncs(*slot, outcome)) {
      return;
    }
    Save(*slot);
    outcome.situation = Number();
  }

  const Violation& violation() const override { return checks_.violation(); }
  const std::vector<bool>& marks() const override { return marks_; }

 private:
  using Durable = DurableOf<P>;
  using Item = typename Effects<P>::Item;
  using Memory = Memories<P, Checks>;

  // An effect that waits for a sync.
  struct Waiting {
    Item item;
    std::optional<Message> message;
    std::optional<Durable> record;
  };

  void Clear(Outcome& outcome) {
    outcome.possible = true;
    outcome.violated = outcome.undecided = outcome.syncs = outcome.new_mark = false;
    outcome.sent.clear();
    outcome.timers_set.clear();
    outcome.steps.clear();
    draw_ = 0;
    syncing_ = false;
    waiting_.clear();
    steps_ = 0;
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
    checks_.Start(cluster_, {});
    Forget();
  }
  // Marks the loaded situation as invalid, so that the next Load() copies every part.
  void Forget() {
    nodes_held_.assign(slots_.nodes(), ~std::uint32_t{0});
    memory_held_ = Memory::NoParts();
  }

  // --- Events ------------------------------------------------------------------------------------

  // Turns the event into input_, and returns the slot of the node that takes it. If the event is
  // impossible, changes nothing and returns nullopt.
  std::optional<std::size_t> Prepare(Event event) {
    switch (event.kind) {
      case Event::Kind::kDeliver:
      case Event::Kind::kRepeat: {
        const MessageName& name = nodes_.message(event.what).name;
        const std::size_t slot = slots_.SlotOf(name.to);
        if (!rests_[slot].up) return std::nullopt;
        event_print_ = nodes_.message(event.what).print;
        auto& receive = input_.event.template emplace<Receive<P>>();
        receive.from = name.from;
        receive.message = nodes_.messages_[event.what];
        return slot;
      }
      case Event::Kind::kFire: {
        const std::uint64_t timer = std::uint64_t{1} << event.timer();
        NodeRest<P>& rest = rests_[event.slot()];
        if (!rest.up || (rest.timers & timer) == 0) return std::nullopt;
        rest.timers &= ~timer;
        nodes_held_[event.slot()] = ~std::uint32_t{0};
        input_.event = Expire<P>{static_cast<TimerOf<P>>(event.timer())};
        break;
      }
      case Event::Kind::kInvoke: {
        if (!CanInvoke(event.slot())) return std::nullopt;
        NodeRest<P>& rest = rests_[event.slot()];
        const auto& operations = nodes_.operations_[slots_.IdOf(event.slot()).index()];
        const OperationNumber number(++rest.invoked);
        rest.open.push_back(number);
        nodes_held_[event.slot()] = ~std::uint32_t{0};
        input_.event = Invoke<P>{operations[number.value() - 1], number};
        break;
      }
      case Event::Kind::kCrash:
        if (!rests_[event.slot()].up || !CanCrash(event.slot())) return std::nullopt;
        break;
      case Event::Kind::kRestart:
        if (rests_[event.slot()].up) return std::nullopt;
        break;
      case Event::Kind::kLose: return std::nullopt;
    }
    event_print_ = Print{event.Packed()};
    return event.slot();
  }

  bool CanInvoke(std::size_t slot) const {
    if (slot < slots_.replicas || !rests_[slot].up) return false;
    return rests_[slot].open.size() < MostOutstanding<P>() &&
           rests_[slot].invoked < nodes_.operations_[slot - slots_.replicas].size();
  }

  // Whether the protocol promises to survive this crash in addition to the nodes already down.
  bool CanCrash(std::size_t slot) const {
    const FaultBudget budget = BudgetOf<P>(cluster_);
    if (slot >= slots_.replicas) return budget.client_crashes;
    ReplicaLosses losses;
    for (const NodeId id : ReplicaSet::First(slots_.replicas)) {
      const bool down = !rests_[id.index()].up || id.index() == slot;
      if (down || summaries_[id.index()].recovering) losses.unavailable.Add(id);
      if (down && !budget.restarts) losses.crashed.Add(id);
    }
    return WithinFaultModel<P>(cluster_, replicas_, losses);
  }

  void Crash(std::size_t slot) {
    NodeRest<P>& rest = rests_[slot];
    rest.up = false;
    rest.timers = 0;
    rest.written.reset();
    rest.open.clear();
    syncing_ = false;
    waiting_.clear();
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

  // Steps the node, checks the invariants, and applies the effects. Returns false if an invariant
  // is violated.
  bool Step(std::size_t slot, Outcome& outcome) {
    const NodeId id = slots_.IdOf(slot);
    const Context<P> context(cluster_, id);
    input_.entropy = BitsOf(Mix(slot, rests_[slot].starts), draw_, nodes_.draws());
    outcome.steps.push_back({id, input_.entropy});
    effects_.Clear();
    ReplicaSummary before;
    if (id.is_client()) {
      StepNode<P>(context, clients_[id.index()], input_, effects_);
    } else {
      StepNode<P>(context, replicas_[slot], input_, effects_);
      before = std::exchange(summaries_[slot], Summarize<P>(context, replicas_[slot]));
    }
    for (const auto mark : effects_.marks()) {
      outcome.new_mark |= !marks_[static_cast<std::size_t>(mark)];
      marks_[static_cast<std::size_t>(mark)] = true;
    }
    JudgeEffects(slot);
    ReplicaSet up;
    for (const NodeId replica : ReplicaSet::First(slots_.replicas)) {
      if (rests_[replica.index()].up) up.Add(replica);
    }
    const Observation<P> seen{cluster_,
                              1,
                              Time(),
                              id,
                              input_,
                              effects_,
                              replicas_,
                              summaries_,
                              before,
                              up,
                              clients_,
                              false,
                              false,
                              false,
                              std::span<const Durable>(disks_).first(slots_.replicas),
                              &connectivity_};
    const Print step =
        event_print_ + Part(4, Print{draw_} << 64 | ++steps_) + Part(5, situation_print_);
    if (!nodes_.memories_.Check(seen, step, checks_, memory_held_)) {
      outcome.violated = true;
      Forget();
      return false;
    }
    outcome.undecided |= checks_.undecided();
    for (const Item& item : effects_.items()) {
      const bool passes = item.at_once || item.kind == EffectKind::kSetTimer ||
                          item.kind == EffectKind::kCancelTimer;
      const bool sends = item.kind == EffectKind::kSend;
      const bool writes = item.kind == EffectKind::kWrite;
      if (!syncing_ || passes) {
        Apply(slot, item, sends ? &effects_.message(item) : nullptr,
              writes ? &effects_.record(item) : nullptr, outcome);
        continue;
      }
      Waiting& waiting = waiting_.emplace_back();
      waiting.item = item;
      if (sends) waiting.message = effects_.message(item);
      if (writes) waiting.record = effects_.record(item);
    }
    return true;
  }

  // Turns each invalid effect into a failed assertion, as in a run. Also closes the operations that
  // a client returns or gives up.
  void JudgeEffects(std::size_t slot) {
    for (const Item& item : effects_.items()) {
      if (item.kind == EffectKind::kSend && !slots_.Exists(item.to)) {
        effects_.Assert(false, "messages go to nodes that exist");
      }
      if (item.kind != EffectKind::kReturn && item.kind != EffectKind::kGiveUp) continue;
      if (slot < slots_.replicas) {
        effects_.Assert(false, "only a client is done with an operation");
        continue;
      }
      auto& open = rests_[slot].open;
      const OperationNumber named = effects_.operation(item);
      const bool only = named.value() == 0 && open.size() == 1;
      const auto found = only ? open.begin() : std::find(open.begin(), open.end(), named);
      if (found == open.end()) {
        effects_.Assert(false, MostOutstanding<P>() > 1 && named.value() == 0
                                   ? "a client that may have several operations says which is done"
                                   : "an operation that a client is done with is outstanding");
        continue;
      }
      effects_.NameOperation(item, *found);
      open.erase(found);
    }
  }

  void Apply(std::size_t slot, const Item& item, const Message* message, const Durable* record,
             Outcome& outcome) {
    NodeRest<P>& rest = rests_[slot];
    const std::uint64_t timer = std::uint64_t{1} << static_cast<unsigned>(item.timer);
    switch (item.kind) {
      case EffectKind::kSend:
        if (!slots_.Exists(item.to)) break;
        outcome.sent.push_back(NumberOf(slots_.IdOf(slot), item.to, *message));
        break;
      case EffectKind::kSetTimer:
        rest.timers |= timer;
        outcome.timers_set.push_back(PackedName(NameKind::kTimer, slots_.IdOf(slot),
                                                static_cast<std::uint8_t>(item.timer), 0));
        break;
      case EffectKind::kCancelTimer: rest.timers &= ~timer; break;
      case EffectKind::kWrite: rest.written = *record; break;
      case EffectKind::kSync:
        syncing_ = outcome.syncs = true;
        token_ = item.token;
        break;
      case EffectKind::kReturn:
      case EffectKind::kGiveUp: break;
    }
  }

  std::uint32_t NumberOf(NodeId from, NodeId to, const Message& message) {
    const Print print = PrintOf(from, to, message);
    return nodes_.messages_.Find(print, [&](std::uint32_t number) {
      STAMPEDE_CHECK(number >> Event::kWhatBits == 0, "a search has fewer than 2^25 messages");
      nodes_.message_infos_.Make(number) = {
          print,
          {Part(0, print), Part(1, print)},
          MessageName{static_cast<std::uint8_t>(message.index()), from, to, 0, 0}};
      return message;
    });
  }

  // Completes the node's syncs. Each one releases the waiting effects and gives the node a Synced
  // step, in which the node may write again.
  bool FinishSyncs(std::size_t slot, Outcome& outcome) {
    // Without a limit, a node that syncs again after every sync would loop forever.
    constexpr int kMost = 1'000;
    for (int syncs = 0; syncing_ && syncs < kMost; ++syncs) {
      NodeRest<P>& rest = rests_[slot];
      if (rest.written.has_value()) disks_[slot] = *std::exchange(rest.written, std::nullopt);
      syncing_ = false;
      input_.event = Synced{token_};
      std::vector<Waiting> leaving;
      std::swap(leaving, waiting_);
      for (Waiting& waiting : leaving) {
        if (syncing_) {
          waiting_.push_back(std::move(waiting));
        } else {
          Apply(slot, waiting.item, waiting.message.has_value() ? &*waiting.message : nullptr,
                waiting.record.has_value() ? &*waiting.record : nullptr, outcome);
        }
      }
      if (!Step(slot, outcome)) return false;
    }
    outcome.undecided |= syncing_;
    return true;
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
        summaries_[slot] = nodes_.replicas_[number].summary;
      } else {
        Take(slot, nodes_.clients_[number], clients_[slot - slots_.replicas]);
      }
    }
    nodes_.memories_.Load(nodes_.memories_[nodes_.cells_[first + slots_.nodes()]], checks_,
                          memory_held_);
  }
  template <class State>
  void Take(std::size_t slot, const NodeState<P, State>& from, State& state) {
    state = from.state;
    disks_[slot] = from.disk;
    rests_[slot] = from.rest;
  }
  // Sets the state that the invariants last observed for the replica to its state before the event.
  void Observe([[maybe_unused]] std::size_t slot) {
    if constexpr (requires { typename P::ObservableState; }) {
      auto& observed = checks_.memory().observed;
      observed.resize(slots_.replicas);
      if (slot < slots_.replicas) observed[slot] = P::Observe(replicas_[slot]);
    }
  }

  void Save(std::size_t slot) {
    const auto find = [&]<class State>(Values<NodeState<P, State>>& values, const State& state,
                                       const ReplicaSummary& summary) {
      return values.Find(PrintOf(state, disks_[slot], rests_[slot]), [&](std::uint32_t) {
        return NodeState<P, State>{state, summary, disks_[slot], rests_[slot]};
      });
    };
    nodes_held_[slot] = slot < slots_.replicas
                            ? find(nodes_.replicas_, replicas_[slot], summaries_[slot])
                            : find(nodes_.clients_, clients_[slot - slots_.replicas], {});
  }

  // The number of the loaded situation. Stores the situation if it is new.
  std::uint32_t Number() {
    const std::uint32_t memory = nodes_.memories_.Find(memory_held_);
    Print print = Part(slots_.nodes(), nodes_.memories_.print(memory));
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
      nodes_.cells_.Make(first + slots_.nodes()) = memory;
      nodes_.situation_infos_.Make(situation) = {print, NumberOfEvents(), Score(), IsDone()};
    });
  }

  std::int32_t Score() const {
    if constexpr (requires { P::Score(replicas_); }) return P::Score(replicas_);
    return 0;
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
    const auto add = [&](Event::Kind kind, std::size_t slot, std::size_t timer = 0) {
      const std::uint8_t draws = kind == Event::Kind::kCrash ? 1 : nodes_.draws();
      for (Event event = Event::Of(kind, slot, timer); event.draw < draws; ++event.draw) {
        events.push_back(event.Packed());
      }
    };
    const bool restarts = BudgetOf<P>(cluster_).restarts;
    for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) {
      const NodeRest<P>& rest = rests_[slot];
      if (!rest.up) {
        if (restarts || slot >= slots_.replicas) add(Event::Kind::kRestart, slot);
        continue;
      }
      if (CanInvoke(slot)) add(Event::Kind::kInvoke, slot);
      for (std::size_t timer = 0; timer < EnumCount<TimerOf<P>>(); ++timer) {
        if ((rest.timers >> timer & 1) != 0) add(Event::Kind::kFire, slot, timer);
      }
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
  Checks checks_;
  Print situation_print_{};  // its fingerprint when the event began
  // The numbers of the loaded situation's parts.
  std::vector<std::uint32_t> nodes_held_;
  typename Memory::Parts memory_held_ = Memory::NoParts();

  // The current event.
  Print event_print_{};
  std::uint8_t draw_ = 0;
  std::uint64_t steps_ = 0;
  Input<P> input_;
  Effects<P> effects_;
  bool syncing_ = false;
  SyncToken token_;
  std::vector<Waiting> waiting_;

  std::vector<bool> marks_;
};

}  // namespace internal

template <class P, class Checks = typename InvariantsOf<P>::Type>
class TypedExplorer final : public Explorer {
 public:
  std::string_view protocol() const override { return ProtocolName<P>(); }

  absl::StatusOr<std::unique_ptr<internal::Nodes>> Open(
      const RunSettings& options, const std::vector<std::string>& disabled,
      const Operations& operations) const override {
    const std::string name(ProtocolName<P>());
    if constexpr (!Forkable<P>) {
      return absl::InvalidArgumentError(name + " cannot be explored: its nodes cannot be copied");
    } else {
      const Cluster<P>& cluster = static_cast<const RunOptions<P>&>(options).cluster;
      if (const std::string_view needs = NeedsDurations<P>(cluster); !needs.empty()) {
        return absl::InvalidArgumentError(
            name + " cannot be explored with " + std::string(needs) +
            ": they rely on clocks, and an exhaustive search has no time");
      }
      if (options.network.ordered) {
        return absl::InvalidArgumentError(
            name + " cannot be explored: its network keeps the order of messages");
      }
      Checks checks;
      for (const std::string& invariant : disabled) checks.Disable(invariant);
      typename internal::TypedNodes<P, Checks>::Operations asked(cluster.clients);
      for (std::size_t client = 0; client < operations.size(); ++client) {
        for (const std::string& json : operations[client]) {
          const std::size_t index = asked[client].size() + 1;
          asked[client].push_back(json.empty()
                                      ? Draw(cluster, static_cast<std::uint16_t>(client), index)
                                      : internal::ValueText<P>::ReadOperation(json));
        }
      }
      return std::make_unique<internal::TypedNodes<P, Checks>>(cluster, std::move(checks),
                                                               std::move(asked));
    }
  }

 private:
  // Draws a client's operation. The kinds of operations are used round robin.
  static OperationOf<P> Draw(const Cluster<P>& cluster, std::uint16_t client, std::uint64_t index) {
    constexpr std::uint64_t kKey = 0;
    if constexpr (kHasOperationKinds<P>) {
      const std::uint64_t turn = (index - 1) * cluster.clients + client;
      return P::DrawOperation(
          cluster, kKey, client, index,
          static_cast<OperationKindOf<P>>(turn % EnumCount<OperationKindOf<P>>()));
    } else if constexpr (kDrawsOperations<P>) {
      return P::DrawOperation(cluster, kKey, client, index);
    } else {
      return {};
    }
  }
};

template <class P>
std::unique_ptr<Explorer> NewExplorer() {
  return std::make_unique<TypedExplorer<P>>();
}

}  // namespace stampede

// Instantiates the search for P in this file. Use at global scope.
#define STAMPEDE_DEFINE_EXPLORER(P) \
  template std::unique_ptr<stampede::Explorer> stampede::NewExplorer<P>()

#endif  // STAMPEDE_EXPLORE_TYPED_EXPLORER_H_
