// The World's events and steps. world_faults.cc has crashes, windows and healing, and
// world_commands.cc what scenarios do by hand.
#include "stampede/sim/engine/any_world.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/check.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"
#include "stampede/sim/engine/crash_rules.h"
#include "stampede/sim/names.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

using internal::FaultHit;
using internal::ReportHit;

// What the faults of its link and nodes have done to a message, if anything.
std::optional<FaultHit::Kind> HitOfSend(NodeId from, NodeId to, AnyNetwork::Sent sent,
                                        const FaultState& faults) {
  const std::size_t sender = faults.slots().SlotOf(from);
  const std::size_t receiver = faults.slots().SlotOf(to);
  if (faults.IsCut(sender, receiver)) return FaultHit::kCut;
  if (sent.body == AnyNetwork::kNone && sent.copy == AnyNetwork::kNone)
    return sent.fault.drop ? std::nullopt : std::optional(FaultHit::kLossyLink);
  const Duration delay =
      faults.node(sender).slow + faults.node(receiver).slow + faults.SlownessOf(sender, receiver);
  if (sent.fault.hold || delay == Duration()) return std::nullopt;
  return FaultHit::kTransit;
}

}  // namespace

AnyWorld::AnyWorld(std::unique_ptr<AnyNodes> nodes) {
  if (nodes != nullptr) Adopt(std::move(nodes));
}
AnyWorld::AnyWorld(const AnyWorld& other, std::unique_ptr<AnyNodes> nodes) : AnyWorld(other) {
  Adopt(std::move(nodes));
}
AnyWorld::AnyWorld(const AnyWorld&) = default;
AnyWorld::AnyWorld(AnyWorld&&) noexcept = default;
AnyWorld& AnyWorld::operator=(AnyWorld&&) noexcept = default;
AnyWorld::~AnyWorld() = default;

void AnyWorld::Adopt(std::unique_ptr<AnyNodes> nodes) {
  parts_ = nodes->parts();
  has_files_ = nodes->facts().has_files;
  tells_faults_ = has_files_ || nodes->facts().has_wall_clock || nodes->facts().has_object_store;
  has_timer_values_ = nodes->facts().has_timer_values;
  nodes->turn().position = &CurrentRunPosition();
  nodes_.Reset(std::move(nodes));
}

std::optional<Time> AnyWorld::EndOfLatestFault() const {
  if (calm_since() == Time(Calm::kNever)) return std::nullopt;
  return std::max(calm_since(), lost_at());
}

bool AnyWorld::HasNoEventLeft() const {
  if (network().in_flight() > 0) return false;
  const ReplicaSet running = connectivity().running();
  for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) {
    const NodeId id = slots_.IdOf(slot);
    if (WillRestart(id)) return false;
    if (id.is_client() ? !IsUp(id) : !running.Contains(id)) continue;
    if (WaitsForDisk(id)) return false;
    for (std::size_t timer = 0; timer < nodes().facts().vocabulary.timers.size(); ++timer) {
      if (IsTimerSet(id, static_cast<std::uint8_t>(timer))) return false;
    }
  }
  return true;
}

bool AnyWorld::HasOnlyFloodControl() const {
  return IsFloodControl(faults_, nodes().facts().vocabulary);
}

void AnyWorld::Start(const RunSettings& options, std::uint64_t seed, bool tracks_calm) {
  const RunState fresh;
  RunState::operator=(fresh);  // a copy, unlike a move, leaves the containers their memory
  entropy_salt_ = options.entropy_salt;
  Turn& turn = nodes().turn();
  turn.healed = turn.crashed = false;
  turn.position = &CurrentRunPosition();
  turn.position->BeginRun(seed);

  nodes().Start(options);
  slots_ = nodes().slots();
  up_ = ReplicaSet::First(slots_.replicas);
  states_.assign(slots_.nodes(), {});
  node_steps_.assign(slots_.nodes(), 0);
  nodes().coverage().Start(slots_, nodes().facts(), nodes().layout());
  faults_.Reset(slots_);
  queue_.Start(options.network.salt);
  timers_.Start(slots_, nodes().facts().vocabulary.timers.size(), options.manual_timers);
  clocks_.Start(slots_, options.network.salt, options.clock_offset_max);
  calm_.Start(tracks_calm || nodes().facts().bounds_leaders, options, nodes().ShortestTimeout());
  guesses_roles_ = options.guess_roles;
  holds_syncs_ = options.served;
  if (guesses_roles_) guess_.Start(slots_);
  for (std::uint32_t slot = 0; slot < slots_.nodes(); ++slot) {
    states_[slot].id = slots_.IdOf(slot);
    states_[slot].slot = slot;
    states_[slot].version = states_[slot].next_version = first_version();
    queue_.Schedule(now_, PackedName(NameKind::kBoot, states_[slot].id, 0, 1), EventKind::kBoot,
                    slot);
  }
  BeginWindow(0);
  for (std::size_t slot = slots_.replicas; slot < slots_.nodes(); ++slot)
    ChooseVersion(states_[slot]);
}

// --- A step: a node takes it ---------------------------------------------------------------------

// `give` gives the node its input.
template <class Give>
[[gnu::always_inline]] inline void AnyWorld::TakeStep(Node& node, InputKind input,
                                                      std::uint64_t packed_name, const Give& give) {
  AnyNodes& all = nodes();
  Turn& turn = all.turn();
  const std::uint64_t step = ++step_;
  ++node.steps;
  latest_slot_ = node.slot;
  input_ = input;
  cause_.packed_name = packed_name;
  turn.node = node.id;
  turn.version = node.version;
  turn.is_fatal = step == turn.position->fatal_step;
  turn.position->BeginStep(step, now_, node.id);
  turn.now = clocks_[node.slot].At(now_);
  Hasher hasher;
  hasher.Add(fingerprint_ ^ packed_name);
  hasher.Add(static_cast<std::uint64_t>(now_.microseconds()));
  turn.hasher = hasher;
  turn.entropy = adversary_.Entropy(packed_name, Draw(entropy_salt_, queue_.KeyOf(packed_name)));
  if (tells_faults_ && !node.id.is_client() && !turn.is_fatal) [[unlikely]]
    all.SetFileFaults(node.slot, faults_, healed_);
  give(all);
  is_unusual_ = input == InputKind::kBoot || input == InputKind::kInvoke || turn.is_unusual ||
                node.may_crash || node.is_steered || guesses_roles_ ||
                adversary_.has_urgent_crash() || adversary_.get().watches_steps() ||
                (healed_ && !progress_.connectivity().whole());
  if (is_unusual_) ReactToStep(node);
  fingerprint_ = turn.fingerprint;
}

// What only some steps need before they are checked.
void AnyWorld::ReactToStep(Node& node) {
  const Turn& turn = nodes().turn();
  role_changed_ = false;
  // The steps of a machine without processes do not count towards the node's next crash.
  if (!node.up) return static_cast<void>(--node.steps);
  if (turn.summary_changed || input_ == InputKind::kBoot) ReactToChange(node);
  if (guesses_roles_ && !is_adversary_done_ && !node.id.is_client()) ReactToGuess(node);
  if (adversary_.has_urgent_crash()) PlanCrashes(window_start());
  if (CrashPoint crash; !is_adversary_done_ && adversary_.get().watches_steps() &&
                        adversary_.get().CrashInStep(*this, crash))
    PlanCrash(crash);
  // After a change of members, different clients may be cut off from the replicas.
  if (healed_ && progress_.MembersChanged(nodes(), up_))
    progress_.ExcuseClients(scene(), *parts_.workload);
  if (node.id.is_client() && !receivers_.empty()) Steer(node);
  if (node.may_crash) CutOffAtCrash(node);
  if (turn.answers) MarkAnswered(node);
  if (!turn.strays) return;
  // A send to a nonexistent node fails an assertion, so it is reported and reproduced like any
  // other violation. A protocol may emit such a send at only one cluster size.
  for (const Effect& effect : turn.effects()) {
    if (effect.kind == EffectKind::kSend && !slots_.Exists(effect.to))
      nodes().Fail(internal::kReceiverExists);
  }
}

// Called after a boot or a change of the replica's summary.
void AnyWorld::ReactToChange(Node& node) {
  static constexpr ReplicaSummary kOfClient;
  const Turn& turn = nodes().turn();
  const ReplicaSummary& after = node.id.is_client() ? kOfClient : summaries()[node.slot];
  const ReplicaSummary& before = turn.summary_changed ? turn.before : after;
  const bool boots = input_ == InputKind::kBoot;
  role_changed_ = before.term != after.term || before.epoch != after.epoch ||
                  before.serving != after.serving || (boots && node.starts > 1);
  if (before.recovering && !after.recovering && node.starts > 1 && input_ == InputKind::kReceive) {
    for (const NodeId id : nodes().layout().GroupOf(node.id).members())
      states_[id.index()].needs_peers = true;
  }
  if (healed_) {
    // After a change of leader, different clients may be cut off from the leader.
    if (role_changed_ || before.leading != after.leading)
      progress_.ExcuseClients(scene(), *parts_.workload);
    return;
  }
  if (guesses_roles_ || is_adversary_done_) return;
  if (turn.summary_changed && adversary_.get().watches_replicas()) {
    adversary_.get().OnReplicaChange(node.id, before, after);
  }
  if (role_changed_ && !boots) PlanCrashAt(RoleChange(node));
}

// Like ReactToChange(), with what the step suggests of the replica's role.
void AnyWorld::ReactToGuess(Node& node) {
  const ReplicaSummary before = guess_.roles()[node.slot];
  const bool has_status = !nodes().facts().statuses.empty();
  role_changed_ = guess_.Learn(node.id, cause_.packed_name, nodes().turn().effects(),
                               has_status ? nodes().StatusOf(node.slot) : 0);
  const ReplicaSummary& after = guess_.roles()[node.slot];
  if (adversary_.get().watches_replicas() && after != before)
    adversary_.get().OnReplicaChange(node.id, before, after);
  if (role_changed_ && input_ != InputKind::kBoot) PlanCrashAt(RoleChange(node));
}

// Sends a client's request to the replica that a scenario has chosen. After healing the client must
// get its answer, so only the first attempt goes there.
void AnyWorld::Steer(Node& client) {
  if (input_ == InputKind::kInvoke) {
    const auto chosen = receivers_.find({client.id.index(), workload().invoked(client.id.index())});
    client.is_steered = chosen != receivers_.end();
    if (client.is_steered) client.steered_to = chosen->second;
  } else if (healed_ || input_ == InputKind::kBoot || nodes().turn().answers) {
    client.is_steered = false;
  }
  if (client.is_steered) nodes().SendOnlyTo(client.steered_to);
}

// Marks a client's returned or given-up operations, and writes their numbers into its effects.
void AnyWorld::MarkAnswered(const Node& node) {
  const std::span<const Effect> effects = nodes().turn().effects();
  for (std::size_t i = 0; i < effects.size(); ++i) {
    if (!internal::IsAnswer(effects[i].kind)) continue;
    const OperationNumber named = effects[i].operation();
    const auto number =
        node.id.is_client() ? parts_.workload->Answered(node.id.index(), named) : std::nullopt;
    if (!number.has_value()) {
      nodes().Fail(internal::ClaimOfWrongAnswer(node.id, named, nodes().facts().most_outstanding));
    } else if (*number != named) {
      nodes().NameOperation(i, *number);
    }
  }
}

// --- A step: its effects leave -------------------------------------------------------------------

// Carries out one effect of the latest step or, if kWaited, one that has waited for a sync.
template <bool kWaited>
[[gnu::always_inline]] inline void AnyWorld::Emit(Node& node, const Effect& effect,
                                                  EffectOrigin origin) {
  if (effect.kind == EffectKind::kSend) {
    STAMPEDE_CHECK(slots_.Exists(effect.to), internal::kReceiverExists);
    sending_ = kWaited ? MessagePlace{MessagePlace::Among::kHeldBack, node.slot}
                       : MessagePlace{MessagePlace::Among::kEffects, effect.index};
    origin_of_sending_ = origin;
    const AnyNetwork::Sent sent = parts_.network->Send(
        node.id, effect.to, effect.which,
        {now_, {step_, origin.step}, is_adversary_done_, faults_, faults_strike_}, adversary_,
        *parts_.observer, queue_);
    if constexpr (kWaited) {
      nodes().PostHeldBack(node.slot, sent.body, sent.copy);
    } else {
      if (sent.copy != AnyNetwork::kNone) nodes().PostCopy(effect.index, sent.copy);
      if (sent.body != AnyNetwork::kNone) nodes().Post(effect.index, sent.body);
    }
    if (faults_strike_ && (has_files_ || internal::fault_hit_listener != nullptr)) [[unlikely]] {
      if (const auto hit = HitOfSend(node.id, effect.to, sent, faults_)) {
        ReportHit({*hit, node.id, effect.to});
        NoteSymptom(*hit);
      }
    }
    if (!sent.fault.quiet()) CountMessageFault(node.id, effect.to, MessageFault(sent.fault));
  } else if (effect.kind == EffectKind::kSetTimer) {
    nodes().coverage().OnTimer(node.id, effect.which, /*runs_out=*/false);
    if (has_timer_values_) return EmitTimerWithValue(node, effect);
    timers_.Set(timers_.PlaceOf(node.slot, effect.which),
                now_ + clocks_[node.slot].Until(effect.delay()), step_, queue_);
  } else if (effect.kind == EffectKind::kCancelTimer) {
    if (has_timer_values_) return EmitTimerWithValue(node, effect);
    timers_.Cancel(timers_.PlaceOf(node.slot, effect.which));
  } else if (effect.kind == EffectKind::kWrite) {
    if (!kWaited) nodes().Write(node.slot, effect.index);
    ++node.disk.unsynced;
  } else if (effect.kind == EffectKind::kSync) {
    StartSync(node, effect.token(), origin.step);
  } else {
    STAMPEDE_CHECK(node.id.is_client(), internal::kOnlyClientsAnswer);
    parts_.workload->Returned(node.id.index(), effect.operation(),
                              effect.kind == EffectKind::kGiveUp, now_);
    ScheduleInvoke(node.id.index());
  }
}

void AnyWorld::EmitTimerWithValue(const Node& node, const Effect& effect) {
  const std::uint64_t value = nodes().FingerprintOfTimer(effect.index);
  if (effect.kind == EffectKind::kCancelTimer)
    return timers_.CancelWithValue(node.slot, effect.which, value);
  const Time deadline = now_ + clocks_[node.slot].Until(effect.delay());
  nodes().KeepTimer(effect.index,
                    timers_.SetWithValue(node.slot, effect.which, value, deadline, step_, queue_));
}

// Emits the effects in order. During a sync they wait, except for sends marked `at_once` and for
// timer effects, which promise nothing to other nodes.
void AnyWorld::FinishStep() {
  Node& node = states_[latest_slot_];
  std::size_t place = 0;
  for (const Effect& effect : nodes().turn().effects()) {
    const EffectOrigin origin{step_, place++};
    if (node.disk.syncing && internal::WaitsForSync(effect)) [[unlikely]] {
      if (effect.kind == EffectKind::kSend) nodes().HoldBack(node.slot, effect.index);
      if (effect.kind == EffectKind::kWrite) nodes().Write(node.slot, effect.index);
      node.disk.waiting.push_back({effect, origin});
    } else {
      Emit<false>(node, effect, origin);
    }
  }
  if (is_unusual_) FinishUnusualStep(node);
}

void AnyWorld::FinishUnusualStep(Node& node) {
  // A scenario's crash at time 0 precedes the first boot. That boot's timers and sync must not
  // reach the next incarnation, which never asked for them. A crash inside a boot has its own loss.
  if (input_ == InputKind::kBoot && !node.up && !nodes().turn().crashed) {
    timers_.CancelAll(node.slot);
    node.disk.syncing = false;
    node.disk.waiting.clear();
    nodes().Crash(node.slot, DiskLoss::kUnsynced, std::exchange(node.disk.unsynced, 0), 0);
  }
  if (std::exchange(nodes().turn().crashed, false))
    Crash(node, node.crash.loss, node.crash.down, node.crash.tear);
  if (role_changed_ && parts_.network->held() > 0 && !is_adversary_done_)
    ReleaseHeld(RoleChange(node));
  if (!node.id.is_client()) return;
  // A client may have several operations outstanding.
  if (input_ == InputKind::kBoot || (input_ == InputKind::kInvoke && node.up))
    ScheduleInvoke(node.id.index());
}

// Every sync takes the disk's latency, plus the delay of a slow disk.
void AnyWorld::StartSync(Node& node, SyncToken token, std::uint64_t step) {
  DiskQueue& disk = node.disk;
  disk.syncing = true;
  disk.token = token;
  disk.sync_in_step = step;
  ++disk.syncs;
  disk.sync_done = kForever;
  if (disk.syncs == node.held_sync) ReportHit({FaultHit::kHeldSync, node.id});
  if (!holds_syncs_ && disk.syncs != node.held_sync) ScheduleEndOfSync(node);
}

void AnyWorld::ScheduleEndOfSync(Node& node) {
  DiskQueue& disk = node.disk;
  disk.sync_done = now_ + settings().disk_latency + faults_.node(node.slot).disk_slow;
  ReportHit({FaultHit::kSlowDisk, node.id});
  if (has_files_ && faults_.node(node.slot).disk_slow != Duration())
    NoteSymptom(FaultHit::kSlowDisk);
  queue_.Schedule(disk.sync_done, PackedName(NameKind::kSync, node.id, 0, disk.syncs),
                  EventKind::kDisk, node.slot);
}

void AnyWorld::ScheduleInvoke(std::uint16_t client) {
  AnyWorkload& workload = *parts_.workload;
  if (!workload.Claim(client)) return;
  const std::uint64_t next = workload.invoked(client) + 1;
  queue_.Schedule(workload.NextInvocation(client, now_),
                  PackedName(NameKind::kInvoke, NodeId::Client(client), 0, next),
                  EventKind::kInvoke, client);
}

// The later invocation of a client that thinks stays in the queue, and InvokeNext() skips it.
void AnyWorld::WakeClientsForBurst() {
  if (!parts_.workload->BeginBurst(step_)) return;
  for (std::uint16_t client = 0; client < slots_.clients; ++client) {
    if (!workload().IsThinking(client)) continue;
    parts_.workload->Forget(client);
    ScheduleInvoke(client);
  }
}

// --- Events: what happens next -------------------------------------------------------------------

// Defers an event of a paused node. The event is queued again when the faults change.
inline bool AnyWorld::PutOffWhilePaused(const Scheduled& event, std::size_t slot) {
  if (!faults_.node(slot).paused) [[likely]]
    return false;
  ReportHit({FaultHit::kPause, states_[slot].id});
  NoteSymptom(FaultHit::kPause);
  paused_events_.push_back(event);
  return true;
}

[[gnu::always_inline]] inline void AnyWorld::StepWithMessage(Node& node,
                                                             const AnyNetwork::Envelope& envelope) {
  cause_.step = envelope.cause;
  nodes().coverage().OnReceive(envelope.name.type);
  TakeStep(node, InputKind::kReceive, envelope.packed_name,
           [&](AnyNodes& all) { all.Receive(envelope.name.from, envelope.body); });
}
void AnyWorld::TakeMessage(Node& node, const AnyNetwork::Envelope& envelope) {
  StepWithMessage(node, envelope);
}

[[gnu::always_inline]] inline void AnyWorld::StepWithTimer(Node& node, std::uint32_t place) {
  const TimerState& state = timers_.at(place);
  has_timer_values_ ? timers_.Free(place) : timers_.Cancel(place);
  cause_.step = state.set_in_step;
  nodes().coverage().OnTimer(node.id, state.kind, /*runs_out=*/true);
  TakeStep(node, InputKind::kExpire, PackedName(NameKind::kTimer, node.id, state.kind, state.count),
           [&](AnyNodes& all) { all.Expire(state.kind, place); });
}
void AnyWorld::TakeTimer(Node& node, std::uint32_t place) {
  StepWithTimer(node, place);
}

[[gnu::always_inline]] inline bool AnyWorld::Deliver(const Scheduled& event) {
  AnyNetwork& network = *parts_.network;
  const AnyNetwork::Envelope& envelope = network[event.index()];
  Node& node = states_[envelope.receiver];
  if (envelope.in_flight && node.takes_steps()) [[likely]] {
    if (PutOffWhilePaused(event, node.slot)) return false;
    // Without latency a message can overtake the first Boot of its receiver.
    if (node.starts == 0 && now_ == Time()) [[unlikely]] {
      queue_.Schedule(now_ + Microseconds(1), envelope.packed_name, EventKind::kMessage,
                      event.index());
      return false;
    }
  }
  if (network.IsOrdered(envelope.name) && envelope.in_flight) network.PutOldestFirst(event.index());
  if (!network.Arrive(event.index())) return false;
  if (!node.takes_steps()) {
    parts_.observer->OnLost(envelope.name, Loss::kReceiverDown);
    if (network.IsOrdered(envelope.name))
      network.Break(envelope.name, now_, *parts_.observer, queue_);
    return false;
  }
  StepWithMessage(node, envelope);
  return true;
}

[[gnu::always_inline]] inline bool AnyWorld::ExpireTimer(const Scheduled& event) {
  Node& node = states_[timers_.at(event.index()).slot];
  if (!timers_.IsDue(event, node.takes_steps(), queue_)) return false;
  const bool is_held = held_timers_ == node.slot;
  if (is_held) paused_events_.push_back(event);
  if (is_held || PutOffWhilePaused(event, node.slot)) {
    timers_.KeepQueued(event.index(), event.at());
    return false;
  }
  StepWithTimer(node, event.index());
  return true;
}

bool AnyWorld::InvokeNext(const Scheduled& event) {
  AnyWorkload& workload = *parts_.workload;
  const auto client = static_cast<std::uint16_t>(event.index());
  Node& node = states_[slots_.SlotOf(NodeId::Client(client))];
  // InvokeDrawn has been faster if the event is not that of the client's next operation.
  const std::uint64_t name =
      PackedName(NameKind::kInvoke, node.id, 0, workload.invoked(client) + 1);
  if (!workload.IsThinking(client) || event.tie() != queue_.TieOf(name)) return false;
  if (!node.up || node.starts == 0) {  // its boot schedules it again
    workload.Forget(client);
    return false;
  }
  if (PutOffWhilePaused(event, node.slot)) return false;
  TakeInvocation(node);
  return true;
}

void AnyWorld::TakeInvocation(Node& client) {
  AnyWorkload& workload = *parts_.workload;
  const OperationNumber number = workload.Begin(client.id.index(), now_);
  cause_.step = 0;
  TakeStep(client, InputKind::kInvoke,
           PackedName(NameKind::kInvoke, client.id, 0, workload.invoked(client.id.index())),
           [number](AnyNodes& all) { all.Invoke(number); });
}

bool AnyWorld::IsSyncBlocked(const Node& node) const {
  const NodeFaults& faults = faults_.node(node.slot);
  return faults.paused || faults.disk_hung ||
         (faults.disk_full && FullDiskBlocksSyncs(nodes().facts().vocabulary));
}

// Makes the writes durable, emits waiting effects up to the next sync, and gives the node Synced.
bool AnyWorld::EndSync(const Scheduled& event) {
  Node& node = states_[event.index()];
  DiskQueue& disk = node.disk;
  if (!node.up || !disk.syncing || disk.sync_done != now_)
    return false;  // a crash has discarded it
  const NodeFaults& faults = faults_.node(node.slot);
  // Even if the sync returns: stored scenarios rely on it as the effect of their `full-disk` step.
  if (faults.disk_full) ReportHit({FaultHit::kFullDisk, node.id});
  if (IsSyncBlocked(node)) {
    if (faults.disk_full && FullDiskBlocksSyncs(nodes().facts().vocabulary))
      NoteSymptom(FaultHit::kNoSpace);
    for (const auto& [kind, is_on] : {std::pair(FaultHit::kHungDisk, faults.disk_hung),
                                      std::pair(FaultHit::kPause, faults.paused)}) {
      if (!is_on) continue;
      ReportHit({kind, node.id});
      NoteSymptom(kind);
    }
    disk.put_off = true;
    paused_events_.push_back(event);
    return false;
  }
  if (disk.unsynced > 0) nodes().Persist(node.slot, std::exchange(disk.unsynced, 0));
  disk.syncing = false;
  const SyncToken token = disk.token;
  const std::uint64_t packed_name = PackedName(NameKind::kSync, node.id, 0, disk.syncs);
  cause_.step = disk.sync_in_step;
  std::swap(disk.waiting, leaving_);
  auto next = leaving_.begin();
  for (; next != leaving_.end() && !disk.syncing; ++next)
    Emit<true>(node, next->effect, next->origin);
  if (next != leaving_.end()) disk.waiting.assign(next, leaving_.end());
  leaving_.clear();
  TakeStep(node, InputKind::kSynced, packed_name, [token](AnyNodes& all) { all.Synced(token); });
  return true;
}

// Boots the node, for the first time or after a crash, with fresh memory and its durable state.
bool AnyWorld::BootNode(Node& node) {
  if (node.starts > 0) {
    if (node.up) return false;  // a command has already restarted the node
    node.up = true;
    if (std::exchange(node.is_machine_up, false)) timers_.CancelAll(node.slot);
    if (node.id.is_client()) {
      nodes().Renew(node.slot);
      parts_.workload->Restarted(node.id.index());
      if (settings().served)
        parts_.workload->NumberAfter(node.id.index(), std::uint64_t{node.starts} << 32);
    } else {
      up_.Add(node.id);
      nodes().End(node.slot, step_ + 1, now_);
      nodes().Renew(node.slot);
      if (healed_) progress_.NoteRunning(scene());
      if (!is_adversary_done_) adversary_.OnRestart(node.id);
    }
  }
  cause_.step = 0;
  const std::uint32_t incarnation = node.starts++;
  node.version = node.next_version;
  TakeStep(node, InputKind::kBoot, PackedName(NameKind::kBoot, node.id, 0, node.starts),
           [incarnation](AnyNodes& all) { all.Boot(incarnation); });
  return true;
}

// Whether only windows would begin from now on, for ever.
bool AnyWorld::IsIdle(Time end, std::uint64_t& idle_windows) const {
  return queue_.empty() && end == kForever &&
         ((network().held() == 0 && paused_events_.empty()) || ++idle_windows > kMostIdleWindows);
}

[[gnu::always_inline]] inline bool AnyWorld::TakeEvent(Time end) {
  std::uint64_t idle_windows = 0;
  while (!queue_.empty()) {
    const Scheduled event = queue_.top();
    if (event.at() >= end) break;
    queue_.Pop();
    now_ = event.at();
    if (event.kind() == EventKind::kMessage) {
      if (Deliver(event)) return true;
      continue;
    }
    switch (event.kind()) {
      case EventKind::kMessage: break;
      case EventKind::kTimer:
        if (ExpireTimer(event)) return true;
        break;
      case EventKind::kBoot: {
        // A command may have restarted the node before, and crashed it again.
        Node& node = states_[event.index()];
        const bool is_due = node.starts == 0 || (node.returns && node.returns_at == now_);
        if (is_due && BootNode(node)) return true;
        break;
      }
      case EventKind::kInvoke:
        if (InvokeNext(event)) return true;
        break;
      case EventKind::kWindow:
        if (healed_ || now_ != Time() + settings().window * static_cast<std::int64_t>(next_window_))
          break;
        if (IsIdle(end, idle_windows)) {
          queue_.Push(event);
          return false;
        }
        BeginWindow(next_window_);
        break;
      case EventKind::kDisk:
        if (EndSync(event)) return true;
        break;
    }
  }
  if (end < kForever) now_ = std::max(now_, end);
  return false;
}

bool AnyWorld::NextStep(Time end) {
  const bool has_stepped = TakeEvent(end);
  if (healed_) parts_.workload->EndMissedRetries(now_);
  return has_stepped;
}

std::optional<NodeId> AnyWorld::End() {
  std::optional<NodeId> fatal;
  for (std::size_t slot = 0; slot < slots_.replicas; ++slot) {
    if (!nodes().End(slot, step_ + 1 + slot, now_)) fatal = slots_.IdOf(slot);
  }
  return fatal;
}

std::optional<NodeId> AnyWorld::SomeWaitingClient() const {
  for (std::uint16_t c = 0; c < slots_.clients; ++c) {
    if (workload().IsWaiting(c) && !workload().IsExcused(c)) return NodeId::Client(c);
  }
  return std::nullopt;
}

}  // namespace stampede
