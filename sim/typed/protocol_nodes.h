// AnyNodes for a protocol in C++: the only part of the World that is compiled for each protocol.
#ifndef STAMPEDE_SIM_TYPED_PROTOCOL_NODES_H_
#define STAMPEDE_SIM_TYPED_PROTOCOL_NODES_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/progress.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/observation.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/core/protocol.h"
#include "stampede/core/show.h"
#include "stampede/core/values/visit.h"
#include "stampede/core/wire/older.h"
#include "stampede/sim/byzantine/steps.h"
#include "stampede/sim/engine/any_nodes.h"
#include "stampede/sim/engine/any_world.h"
#include "stampede/sim/engine/crash_rules.h"
#include "stampede/sim/typed/network.h"
#include "stampede/sim/typed/node_disk.h"
#include "stampede/sim/typed/saboteur.h"
#include "stampede/sim/typed/workload.h"

namespace stampede {

template <class P>
class ProtocolNodes final : public AnyNodes {
 public:
  using Message = typename P::Message;
  using Replica = typename P::Replica;
  using Durable = DurableOf<P>;
  static constexpr const internal::AdapterTraits<P>& kAdapter = internal::kAdapterOf<P>;

  ProtocolNodes() : AnyNodes(kFactsOf<P>) {}

  // REQUIRES: these are the nodes of P.
  static ProtocolNodes& Of(AnyNodes& nodes) { return static_cast<ProtocolNodes&>(nodes); }
  static const ProtocolNodes& Of(const AnyNodes& nodes) {
    return static_cast<const ProtocolNodes&>(nodes);
  }

  const RunOptions<P>& options() const { return options_; }
  std::span<const Replica> replicas() const { return replicas_; }
  std::span<const ClientOf<P>> clients() const { return clients_; }
  const Durable& disk(NodeId node) const { return durable_[slots_.SlotOf(node)]; }
  const Input<P>& input() const { return input_; }
  const Effects<P>& effects() const { return effects_; }
  const SimulatedNetwork<Message>& network() const { return network_; }
  const Message& MessageAt(MessagePlace place) const {
    if (place.among == MessagePlace::Among::kEffects) return effects_.message(ItemOf(place.index));
    if (place.among == MessagePlace::Among::kBodies) return network_.body(place.index);
    return disks_[place.index].held_back[disks_[place.index].posted];
  }
  Workload<P>& workload() { return workload_; }
  const Workload<P>& workload() const { return workload_; }
  // REQUIRES: the run has started, and the node has not booted yet.
  void SetDisk(std::size_t slot, Durable disk) { durable_[slot] = std::move(disk); }

  // The step that `world` is in. Valid until the next call.
  [[gnu::always_inline]] static const Observation<P>& Observe(const AnyWorld& world) {
    const ProtocolNodes& nodes = Of(world.nodes());
    Observation<P>& seen = *nodes.seen_.value;  // Step() has filled in the rest
    seen.step = world.steps();
    seen.now = world.now();
    seen.up = world.up();
    if constexpr (kWatchesLeaders<P>) {
      seen.calm_since = world.calm_since();
      seen.lost_at = world.lost_at();
    }
    seen.crashed = nodes.turn_.crashed;
    seen.connectivity = &world.connectivity();
    seen.world = &world;
    if (world.healed()) {
      seen.healed = true;
      seen.clients_done = nodes.workload_.AllDone();
    }
    if (nodes.has_faulty()) [[unlikely]]
      nodes.HideFaulty(seen);
    return seen;
  }
  // The nodes as they are now, with the input and effects of the latest step.
  [[gnu::cold]] static Observation<P> Latest(const AnyWorld& world) {
    const ProtocolNodes& nodes = Of(world.nodes());
    if (!nodes.seen_.value.has_value()) nodes.BeginObserving();
    Observation<P> seen = Observe(world);
    seen.node = world.latest_node();
    seen.before = seen.node.is_client() ? ReplicaSummary() : nodes.summaries_[seen.node.index()];
    seen.crashed = !world.is_latest_node_up();
    if (nodes.has_faulty()) nodes.HideFaulty(seen);
    return seen;
  }

  Parts parts() override { return {&options_, &network_, &workload_, &observer_}; }

  void Start(const RunSettings& options) override {
    const Cluster<P>& cluster = options_.cluster =
        static_cast<const RunOptions<P>&>(options).cluster;
    StartWith({cluster.replicas, cluster.clients}, options, options_);
    layout_ = internal::kUnsizedLayout<P>.Sized(cluster.groups, slots_.replicas);
    if constexpr (kHasSeveralVersions)
      versions_.assign(slots_.nodes(), facts().vocabulary.versions.newest);
    replicas_.clear();
    for (const NodeId id : ReplicaSet::First(slots_.replicas))
      replicas_.push_back(NewReplica<P>(ContextOf(id)));
    clients_.clear();
    clients_.resize(slots_.clients);
    durable_.clear();
    durable_.resize(slots_.nodes());
    disks_.resize(slots_.nodes());
    for (std::size_t slot = 0; slot < disks_.size(); ++slot)
      Lose(slot, DiskLoss::kEverything, 0, 0);
    network_.Start(slots_, MessageTypeCount<P>(), options_.network);
    network_.NeverDuplicate(internal::kArrivesOnce<P>);
    if constexpr (kHasObjectStore<P>) network_.SetObjectStores(options_.cluster.layout());
    if constexpr (kHasFiles<P> || kHasObjectStore<P>) internal::TakeSymptoms();  // of earlier runs
    workload_.Start(options_);
    saboteur_.Start(options_.sabotage);
    seen_.value.reset();
  }

  void Boot(std::uint32_t incarnation) override {
    if constexpr (kHasSeveralVersions) ChangeVersion(slots_.SlotOf(turn_.node), incarnation);
    input_.event.template emplace<stampede::Boot<P>>(
        stampede::Boot<P>{durable_[slots_.SlotOf(turn_.node)], incarnation});
    Step();
    if (effects_.logs()) [[unlikely]]
      LogTear();
  }
  void Receive(NodeId from, std::uint32_t body) override {
    auto* receive =
        std::get_if<stampede::Receive<P>>(&input_.event);  // most steps follow a delivery
    if (receive == nullptr) receive = &input_.event.template emplace<stampede::Receive<P>>();
    receive->from = IdentityOf(from);
    receive->message = std::move(network_.body(body));
    if constexpr (kHasSeveralVersions) HideNewerFields(receive->message);
    if constexpr (kHasObjectStore<P>)
      store_faults_.conflicts = store_faults_.conflicts && HasConcurrentWrite(receive->message);
    Step();
  }
  void Expire([[maybe_unused]] std::uint8_t kind, [[maybe_unused]] std::uint32_t place) override {
    auto& expire = input_.event.template emplace<stampede::Expire<P>>();
    if constexpr (kHasTimerValues<P>) {
      expire.timer = timers_[place];
    } else {
      expire.timer = static_cast<TimerOf<P>>(kind);
    }
    Step();
  }
  void Synced(SyncToken token) override {
    input_.event = stampede::Synced{token};
    Step();
  }
  void Invoke(OperationNumber number) override {
    input_.event = stampede::Invoke<P>{workload_.TakeOperation(turn_.node.index()), number};
    Step();
  }
  void SetFileFaults(std::size_t slot, const FaultState& all, bool healed) override {
    const NodeFaults& faults = all.node(slot);
    if (const auto set = kAdapter.set_stalls) set(replicas_[slot], all.stalls(), healed);
    if constexpr (kHasObjectStore<P>) {
      store_faults_ = {faults.store_errors_before, faults.store_errors_after,
                       faults.store_throttling,    faults.store_stale_lists,
                       faults.store_short_pages,   faults.store_empty_pages,
                       faults.store_conflicts};
    }
    if (const auto set = kAdapter.set_faults) {
      set(replicas_[slot],
          {faults.disk_full, faults.read_errors, faults.short_writes, faults.sync_errors,
           faults.resets, faults.fragments, faults.full_buffers, faults.clock_set_back,
           faults.stopped, faults.lost_replies});
    }
  }
  bool KillProcesses(std::size_t slot) override {
    const auto kill = kAdapter.kill_processes;
    return kill && kill(replicas_[slot]);
  }
  void Renew(std::size_t slot) override {
    if (slot >= slots_.replicas) {
      clients_[slot - slots_.replicas] = {};
    } else {
      replicas_[slot] = NewReplica<P>(ContextOf(slots_.IdOf(slot)));
      summaries_[slot] = {};
      restarted_.Add(slots_.IdOf(slot));
      if (seen_.value.has_value()) seen_.value->restarted = restarted_;
    }
  }
  bool End([[maybe_unused]] std::size_t slot, [[maybe_unused]] std::uint64_t step,
           [[maybe_unused]] Time now) override {
    if constexpr (internal::has::End<P>) {
      RunPosition& position = *turn_.position;
      if (step == position.fatal_step) return false;
      position.BeginStep(step, now, slots_.IdOf(slot));
      position.EnterStep();
      P::End(replicas_[slot]);
      position.LeaveStep();
    }
    return true;
  }

  void CutEffectsAfter(std::size_t count) override {
    effects_.CutAfter(count);
    ListEffectsAgain();
  }
  void NameOperation(std::size_t effect, OperationNumber number) override {
    effects_.NameOperation(effects_.items()[effect], number);
    turn_.effects()[effect].value = number.value();
    if (MostOutstanding<P>() > 1) ListEffectsAgain();  // the number is part of the fingerprint
  }
  void SendOnlyTo(NodeId replica) override {
    const std::vector<Item>& items = effects_.items();
    const auto asks = [](const Item& item) {
      return item.kind == EffectKind::kSend && !item.to.is_client();
    };
    bool reaches = false;
    for (const Item& item : items) reaches = reaches || (asks(item) && item.to == replica);
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (!asks(items[i]) || items[i].to == replica) continue;
      std::exchange(reaches, true) ? effects_.Erase(i--) : effects_.Readdress(i, replica);
    }
    ListEffectsAgain();
  }
  void DiscardEffects() override {
    effects_.Clear();
    turn_.effect_count = 0;
  }
  void Fail(std::string_view claim) override { effects_.Assert(false, claim); }
  bool has_failed() const override { return !effects_.failed_claim().empty(); }
  std::uint64_t HashOfMarks() const override {
    std::uint64_t bits = 0;
    for (const auto mark : effects_.marks())
      bits |= std::uint64_t{1} << static_cast<std::uint64_t>(mark) % 64;
    return bits;
  }
  void LogTo(std::vector<std::string>* lines) override { effects_.LogTo(lines); }

  void Post(std::uint32_t index, std::uint32_t body) override {
    network_.NewBody(body) = std::move(effects_.message(ItemOf(index)));
  }
  void PostCopy(std::uint32_t index, std::uint32_t body) override {
    network_.NewBody(body) = Message(effects_.message(ItemOf(index)));
  }
  void HoldBack(std::size_t slot, std::uint32_t index) override {
    disks_[slot].held_back.push_back(std::move(effects_.message(ItemOf(index))));
  }
  void PostHeldBack(std::size_t slot, std::uint32_t body, std::uint32_t copy) override {
    Disk& disk = disks_[slot];
    Message& message = disk.held_back[disk.posted++];
    if (copy != AnyNetwork::kNone) network_.NewBody(copy) = Message(message);
    if (body != AnyNetwork::kNone) network_.NewBody(body) = std::move(message);
    // A node that always has a sync under way never gets to the end of the list.
    if (2 * disk.posted >= disk.held_back.size())
      internal::EraseFirst(disk.held_back, std::exchange(disk.posted, 0));
  }

  std::uint64_t FingerprintOfTimer([[maybe_unused]] std::uint32_t index) const override {
    if constexpr (kHasTimerValues<P>) return Fingerprint(effects_.items()[index].timer);
    return 0;
  }
  void KeepTimer([[maybe_unused]] std::uint32_t index,
                 [[maybe_unused]] std::uint32_t place) override {
    if constexpr (kHasTimerValues<P>) {
      if (place >= timers_.size()) timers_.resize(place + 1);
      timers_[place] = effects_.items()[index].timer;
    }
  }
  std::string ShowTimerValue([[maybe_unused]] std::uint32_t place) const override {
    if constexpr (kHasTimerValues<P>) return ValueText(timers_[place]);
    return "";
  }
  // As FireTimer::value.
  static std::string ValueText([[maybe_unused]] const TimerOf<P>& timer) {
    if constexpr (kHasTimerValues<P>)
      return internal::TimerValueText(kTimerNames<P>[KindOfTimer(timer)], Show(timer));
    return "";
  }

  void Write(std::size_t slot, std::uint32_t index) override {
    const auto* edit = effects_.edit(ItemOf(index));
    if (kKeepsNewerFields && edit == nullptr) disks_[slot].before_rollback.reset();
    if (edit == nullptr) record_growth_.OnWrite(effects_.record(ItemOf(index)));
    edit != nullptr ? disks_[slot].writes.Edit(*edit)
                    : disks_[slot].writes.Write(std::move(effects_.record(ItemOf(index))));
  }
  void Persist(std::size_t slot, std::size_t count) override {
    disks_[slot].writes.Persist(count, durable_[slot]);
  }
  void Crash(std::size_t slot, DiskLoss loss, std::size_t unsynced, std::uint64_t key) override {
    if constexpr (kHasFiles<P>) {
      const Durable synced = durable_[slot];
      const Durable latest = disks_[slot].writes.latest(synced);
      // A hosted node has not really got to the writes behind a blocking sync.
      Lose(slot, loss == DiskLoss::kKilled ? DiskLoss::kNothing : loss, unsynced, 0);
      kAdapter.keep_parts(synced, latest, loss, key, durable_[slot]);
    } else {
      Lose(slot, loss, unsynced, key);
    }
  }

  using AnyNodes::WithinFaultModel;
  bool WithinFaultModel(const ReplicaLosses& losses,
                        const internal::Reports& reports) const override {
    return stampede::WithinFaultModel<P>(options_.cluster, WithoutTwins(replicas_), losses,
                                         reports);
  }
  int Rots() const override {
    if constexpr (kHasFiles<P>) return BudgetOf<P>(options_.cluster).rots;
    return 0;
  }
  bool IsOnlyWiped(NodeId replica) const override {
    const FaultBudget budget = BudgetAt<P>(options_.cluster, replica);
    return budget.wipes && !budget.restarts;
  }
  bool MayRestart(NodeId replica) const override {
    return BudgetAt<P>(options_.cluster, replica).restarts;
  }
  Duration Timeout() const override { return TimeoutOf<P>(options_.cluster); }
  Duration ShortestTimeout() const override {
    if constexpr (kHasParts<P>) return kAdapter.shortest_timeout(options_.cluster);
    return Timeout();
  }
  ReplicaSet NewestMembers(ReplicaSet up) const override {
    return stampede::NewestMembers<P>(options_.cluster, WithoutTwins(replicas_), summaries_,
                                      up - faulty_);
  }
  ReplicaSet CanProgress(ReplicaSet members, const Connectivity& connectivity) const override {
    return stampede::CanProgress<P>(options_.cluster, members, connectivity,
                                    WithoutTwins(summaries_));
  }
  ReplicaSet NeededByClients(ReplicaSet progressing, ReplicaSet leaders) const override {
    return stampede::NeededByClients<P>(options_.cluster, progressing, leaders);
  }

  std::size_t StatusOf([[maybe_unused]] std::size_t slot) const override {
    if constexpr (internal::has::StatusOf<P>)
      return static_cast<std::size_t>(P::StatusOf(replicas_[slot]));
    return 0;
  }
  Question NextQuestion(bool has_copies) override { return workload_.NextQuestion(has_copies); }
  std::optional<NodeId>* AwaitedBy([[maybe_unused]] std::uint16_t client) override {
    if constexpr (requires { clients_[client].built_in, clients_[client].awaited; })
      return &clients_[client].awaited;
    return nullptr;
  }
  std::string DescribeWait(std::uint16_t client) const override {
    return workload_.DescribeWait(client);
  }
  std::vector<std::string> DescribeThreads(std::size_t slot) const override {
    if (const auto describe = kAdapter.describe_threads) return describe(replicas_[slot]);
    return {};
  }
  std::uint64_t StateFingerprint() const override {
    Hasher hasher;
    for (const Replica& replica : replicas_) AddFingerprint(hasher, replica);
    for (const ClientOf<P>& client : clients_) AddFingerprint(hasher, client);
    return hasher.value();
  }
  std::uint64_t sabotaged() const override { return saboteur_.strikes(); }

 private:
  using Item = typename Effects<P>::Item;
  static constexpr bool kHasSeveralVersions = kVersionsOf<P>.are_several();
  static constexpr bool kKeepsNewerFields = [] {
    if constexpr (kVersionsOf<P>.rolls_back && HasFields<Durable>)
      return internal::HoldsAddedFields<Durable>();
    return false;
  }();

  struct Disk {
    internal::NodeDisk<Durable> writes;
    std::vector<Message> held_back;  // messages behind a sync, in order
    std::size_t posted = 0;          // how many of those have left
    std::optional<Durable> before_rollback;
  };
  // An Observation points into its nodes, so a copy of the nodes makes its own.
  struct Seen {
    Seen() = default;
    Seen(const Seen&) {}
    Seen& operator=(const Seen&) = delete;
    ~Seen() = default;
    std::optional<Observation<P>> value;
    Effects<P> honest_effects;  // see HideFaulty()
  };

  static Item ItemOf(std::uint32_t index) {
    Item item;
    item.index = index;
    return item;
  }
  bool has_faulty() const { return internal::kSupportsByzantine<P> && !faulty_.empty(); }
  NodeId IdentityOf(NodeId node) const {
    if (!has_faulty()) [[likely]]
      return node;
    return options_.byzantine.IdentityOf(node, options_.cluster.replicas);
  }
  template <class T>
  std::span<const T> WithoutTwins(const std::vector<T>& all) const {
    return {all.data(), options_.cluster.replicas};
  }
  // Invariants know no twins. To them, a Byzantine step is an honest one in which nothing happens.
  [[gnu::noinline]] void HideFaulty([[maybe_unused]] Observation<P>& seen) const {
    if constexpr (internal::kSupportsByzantine<P>) {
      seen.up = seen.up - twins_;
      if (IsFaulty(turn_.node)) {
        seen.node = *seen.honest().begin();
        seen.before = seen.summary();
        return seen_.honest_effects.Clear();
      }
      seen_.honest_effects = effects_;
      internal::EraseSendsBeyond(options_.cluster.replicas, slots_.clients, seen_.honest_effects);
    }
  }
  [[gnu::noinline]] void ApplyByzantineFaults([[maybe_unused]] NodeId id) {
    if constexpr (internal::kSupportsByzantine<P>) {
      if (IsFaulty(id)) {
        // A twin hears answers to what it never asked, so its assertions may fail.
        if (has_failed()) effects_.Clear();
        internal::EraseSendsBeyond(options_.cluster.replicas, slots_.clients, effects_);
        if constexpr (internal::has::Lie<P>) {
          turn_.position->EnterStep();
          if (!turn_.healed)
            internal::TellLies(options_.byzantine, ContextOf(id), id, replicas_[id.index()],
                               turn_.position->step, liar_, effects_);
          turn_.position->LeaveStep();
        }
      }
      internal::SendToTwins(options_.byzantine, options_.cluster.replicas, id, effects_);
    }
  }

  Context<P> ContextOf(NodeId id) const {
    Context<P> context(options_.cluster, IdentityOf(id));
    if constexpr (kHasSeveralVersions) context.version = versions_[slots_.SlotOf(id)];
    if constexpr (kHasObjectStore<P>) context.store_faults = store_faults_;
    return context;
  }
  // The key that a put or delete of an object store writes. Null for other messages.
  static const std::string* KeyWrittenBy(const Message& message) {
    const std::string* key = nullptr;
    internal::Visit(
        [&key]<class M>([[maybe_unused]] const M& request) {
          if constexpr (requires { M::kIsStoreWrite; }) key = &request.key;
        },
        message);
    return key;
  }
  bool HasConcurrentWrite(const Message& message) const {
    const std::string* const key = KeyWrittenBy(message);
    if (key == nullptr) return false;
    bool is_found = false;
    network_.ForEachBodyTo(turn_.node, [&](std::uint32_t body) {
      const std::string* const other = KeyWrittenBy(network_.body(body));
      is_found = is_found || (other != nullptr && *other == *key);
    });
    return is_found;
  }
  template <class Value>
  void HideNewerFields(Value& value) const {
    if (turn_.version < kVersionsOf<P>.newest) ForgetNewerFields(value, turn_.version);
  }
  // The last start has not written newer fields, and this one does not read them. A store of keys
  // keeps them through a rollback, where the old code writes nothing. Our server writes its whole
  // disk anew, and so do some rollbacks in runs with a salt.
  void ChangeVersion(std::size_t slot, [[maybe_unused]] std::uint32_t incarnation) {
    const std::uint32_t before = std::exchange(versions_[slot], turn_.version);
    if constexpr (kKeepsNewerFields) {
      std::optional<Durable>& newer = disks_[slot].before_rollback;
      const bool is_written_anew = options_.entropy_salt != 0 && turn_.entropy % 4 == 0;
      if (turn_.version < before && incarnation > 0 && !is_written_anew) newer = durable_[slot];
      if (turn_.version > before && newer.has_value()) {
        ForgetNewerFields(durable_[slot], before);
        RestoreNewerFields(durable_[slot], *std::exchange(newer, std::nullopt), before);
        return ForgetNewerFields(durable_[slot], turn_.version);
      }
    }
    ForgetNewerFields(durable_[slot], std::min(before, turn_.version));
  }
  // Discards the waiting messages, and the records that `loss` selects.
  void Lose(std::size_t slot, DiskLoss loss, std::size_t unsynced, std::uint64_t key) {
    Disk& disk = disks_[slot];
    disk.writes.Crash(loss, unsynced, key, durable_[slot]);
    if (loss == DiskLoss::kEverything || loss == DiskLoss::kCorrupted) disk.before_rollback.reset();
    disk.held_back.clear();
    disk.posted = 0;
  }
  [[gnu::cold, gnu::noinline]] void LogTear() {
    const std::string text = disks_[slots_.SlotOf(turn_.node)].writes.DescribeTear();
    if (!text.empty()) effects_.Log("{}", text);
  }
  [[gnu::cold, gnu::noinline]] void BeginObserving() const {
    seen_.value.emplace(Observation<P>{.cluster = options_.cluster,
                                       .step = 0,
                                       .now = {},
                                       .node = {},
                                       .input = input_,
                                       .effects = has_faulty() ? seen_.honest_effects : effects_,
                                       .replicas = WithoutTwins(replicas_),
                                       .summaries = WithoutTwins(summaries_),
                                       .before = {},
                                       .up = {},
                                       .clients = clients_,
                                       .disks = WithoutTwins(durable_),
                                       .restarted = restarted_,
                                       .byzantine = options_.byzantine.replicas});
  }

  // Takes the step of `input_`, whose event is set.
  [[gnu::noinline]] void Step() {
    input_.now = turn_.now;
    input_.entropy = turn_.entropy;
    effects_.Clear();
    turn_.is_unusual = turn_.answers = turn_.strays = turn_.summary_changed = false;
    if (!seen_.value.has_value()) [[unlikely]]
      BeginObserving();
    const NodeId id = seen_.value->node = turn_.node;
    id.is_client() ? StepClient(id) : StepReplica(id);
    if (has_faulty()) [[unlikely]]
      ApplyByzantineFaults(id);
    if constexpr (kHasSeveralVersions) {
      for (const Item& item : effects_.items()) {
        if (item.kind == EffectKind::kSend) HideNewerFields(effects_.message(item));
      }
    }
    coverage_.OnEffects(effects_);
    if constexpr (kHasFiles<P> || kHasObjectStore<P>)
      coverage_.OnSymptoms(internal::TakeSymptoms(), turn_.healed);
    ListEffects();
  }
  [[gnu::always_inline]] void StepClient([[maybe_unused]] NodeId id) {
    seen_.value->before = {};
    if constexpr (kHasClients<P>) {
      if (turn_.is_fatal) [[unlikely]]
        return;
      turn_.position->EnterStep();
      if (saboteur_.is_on()) [[unlikely]] {
        saboteur_.Step(ContextOf(id), clients_[id.index()], input_, effects_, workload_,
                       turn_.healed);
      } else {
        StepNode<P>(ContextOf(id), clients_[id.index()], input_, effects_);
      }
      workload_.Learn(id.index(), input_, effects_);
      turn_.position->LeaveStep();
    }
  }
  // Steps the replica, counts its status transition, and recomputes its summary.
  [[gnu::always_inline]] void StepReplica(NodeId id) {
    ReplicaSummary& summary = summaries_[id.index()];
    seen_.value->before = summary;
    if (turn_.is_fatal) [[unlikely]]
      return;
    Replica& replica = replicas_[id.index()];
    const Context<P> context = ContextOf(id);
    const auto step = [&] {
      turn_.position->EnterStep();
      StepNode<P>(context, replica, input_, effects_);
      turn_.position->LeaveStep();
    };
    if constexpr (internal::has::StatusOf<P>) {
      const auto from = P::StatusOf(replica);
      step();
      const auto to = P::StatusOf(replica);
      if (from != to && effects_.AssertNamed(from) && effects_.AssertNamed(to)) {
        coverage_.OnStatus(static_cast<std::size_t>(from), static_cast<std::size_t>(to));
      }
    } else {
      step();
    }
    // The default summary changes only at a boot.
    if (!kHasSummary<P> && !std::holds_alternative<stampede::Boot<P>>(input_.event)) return;
    const ReplicaSummary after = Summarize<P>(context, replica);
    if (summary == after) return;
    turn_.is_unusual = turn_.summary_changed = true;
    turn_.before = std::exchange(summary, after);
  }

  // Tells the World the step's effects, and adds them to the fingerprint of the run.
  [[gnu::always_inline]] void ListEffects() {
    const std::vector<Item>& items = effects_.items();
    Hasher hasher = turn_.hasher;
    std::size_t count = 0;
    for (const Item& item : items) {
      if (count == effect_room_) [[unlikely]]
        GrowEffectRoom();
      Effect& effect = turn_.effect_room[count++];
      effect.kind = item.kind;
      effect.at_once = item.at_once;
      effect.index = item.index;
      hasher.Add(std::uint64_t{item.at_once} << 40 |
                 std::uint64_t{static_cast<std::uint8_t>(item.kind)} << 32 |
                 std::uint64_t{KindIn(item)} << 16 | item.to.code());
      if (item.kind == EffectKind::kSend) {
        const Message& message = effects_.message(item);
        effect.to = item.to;
        effect.which = static_cast<std::uint8_t>(message.index());
        if (!slots_.Exists(item.to)) [[unlikely]]
          turn_.is_unusual = turn_.strays = true;
        hasher = WithMessage(hasher, message);
      } else if (internal::IsOfTimer(item.kind)) {
        effect.which = KindIn(item);
        if constexpr (kHasTimerValues<P>) {
          effect.index = static_cast<std::uint32_t>(count - 1);
          AddFingerprint(hasher, item.timer);
        }
        effect.value = static_cast<std::uint64_t>(item.delay.microseconds());
        AddFingerprint(hasher, item.delay);
      } else {
        hasher = ListOtherEffect(item, effect, hasher);
      }
    }
    turn_.effect_count = count;
    turn_.fingerprint = hasher.value();
  }
  static std::uint8_t KindIn(const Item& item) {
    if (kHasTimerValues<P> && !internal::IsOfTimer(item.kind)) return 0;
    return static_cast<std::uint8_t>(KindOfTimer(item.timer));
  }
  [[gnu::noinline, gnu::cold]] void ListEffectsAgain() { ListEffects(); }
  // One function, so that the hash stays in a register.
  [[gnu::noinline, gnu::flatten]] static Hasher WithMessage(Hasher hasher, const Message& message) {
    AddFingerprint(hasher, message);
    return hasher;
  }
  [[gnu::noinline]] Hasher ListOtherEffect(const Item& item, Effect& effect, Hasher hasher) {
    if (item.kind == EffectKind::kWrite) {
      const auto* edit = effects_.edit(item);
      edit != nullptr ? edit->AddTo(hasher) : AddFingerprint(hasher, effects_.record(item));
    } else if (item.kind == EffectKind::kSync) {
      effect.value = item.token.value();
      AddFingerprint(hasher, item.delay);
    } else {
      turn_.is_unusual = turn_.answers = true;
      effect.value = effects_.operation(item).value();
      if (MostOutstanding<P>() > 1) hasher.Add(effect.value);
      item.kind == EffectKind::kReturn ? AddFingerprint(hasher, effects_.result(item))
                                       : AddFingerprint(hasher, item.delay);
    }
    return hasher;
  }

  RunOptions<P> options_;
  Input<P> input_;
  Effects<P> effects_;
  std::vector<Replica> replicas_;
  std::vector<ClientOf<P>> clients_;
  std::vector<Durable> durable_;  // by slot: the record that a restart would read
  std::vector<Disk> disks_;
  std::vector<std::uint32_t> versions_;  // by slot: of its latest start
  std::vector<TimerOf<P>> timers_;       // the values of timers, by place
  StoreFaults store_faults_;             // of the latest step of a replica
  SimulatedNetwork<Message> network_;
  Workload<P> workload_;
  internal::Saboteur<P> saboteur_;
  ObserverRef observer_;
  mutable Seen seen_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_TYPED_PROTOCOL_NODES_H_
