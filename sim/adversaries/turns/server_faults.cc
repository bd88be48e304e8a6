#include "stampede/sim/adversaries/turns/server_faults.h"

#include <algorithm>
#include <array>
#include <utility>

#include "stampede/core/process/fault_hits.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

void SetServerFault(FaultKind kind, NodeFaults& node) {
  if (const auto flag = internal::RowOf(kind).field.flag) node.*flag = true;
}

// Files are read at a start, so read errors come with a restart.
bool NeedsRestart(FaultKind kind) {
  return kind == FaultKind::kKill || kind == FaultKind::kReadErrors;
}

std::uint8_t TypeOfData(const Vocabulary& words) {
  return static_cast<std::uint8_t>(std::ranges::find(words.messages, "Data") -
                                   words.messages.begin());
}

// The node is cut off from its peers for the first half of the stall. Clients reach only that node,
// so the new leader writes little, and no snapshot repairs the damage.
void AddLongStall(const NodeStall& stall, Duration left, FaultState& faults) {
  const bool is_cut_off = left * 2 > stall.by;
  if (is_cut_off) faults.Stall(stall);
  const std::size_t replicas = faults.slots().replicas;
  for (std::size_t one = 0; one < replicas; ++one) {
    for (std::size_t other = one + 1; other < faults.nodes(); ++other) {
      const bool has_victim = one == stall.node.index() || other == stall.node.index();
      if (other < replicas ? !has_victim || !is_cut_off : has_victim) continue;
      faults.Cut(one, other);
      faults.Cut(other, one);
    }
  }
}

}  // namespace

ServerFaults::ServerFaults(std::uint64_t seed, const SwarmShape& shape, const AnyWorld& world,
                           Duration span)
    : key_(SubKey(seed, "server faults")),
      shape_(shape),
      span_(span),
      data_type_(TypeOfData(world.nodes().facts().vocabulary)) {
  constexpr std::pair<FaultKind, std::uint32_t> kSharesOfRuns[] = {
      {FaultKind::kStop, kMillion / 2},
      {FaultKind::kLostReplies, kMillion / 3},
      {FaultKind::kKill, kMillion / 3},
      {FaultKind::kHungDisk, kMillion / 4},
      {FaultKind::kReadErrors, kMillion / 6}};
  for (const auto& [kind, usual] : kSharesOfRuns) {
    const std::uint32_t share =
        IsOfServers(kind) ? shape.faults.RateOf(kind).value_or(usual) : usual;
    bool has_victim = false;
    for (const NodeId node : ReplicaSet::First(shape.replicas))
      has_victim |= MayInject(shape_, kind, node);
    if (has_victim && internal::NamedDraws(key_).Of(kind).Flip("on", share)) kinds_.push_back(kind);
  }
  PlanNext(world.now());
  const std::optional<NodeId> node = VictimOfLasting(FaultKind::kLastingStop);
  if (node.has_value() && MayInject(shape_, FaultKind::kStop, *node) &&
      MayInject(shape_, FaultKind::kFullBuffers, *node) &&
      Chance(SubKey(key_, "stops early"), kMillion / 3 * 2))
    stops_early_ = node;
  stops_at_ = world.now() + Duration(span.microseconds() / 4);
}

bool ServerFaults::ChooseLongStalls(const AnyWorld& world) {
  // A system with a watchdog, or that otherwise assumes no long pauses, has switched those off.
  const auto is_exposed = [this](NodeId node) {
    using enum FaultKind;
    return std::ranges::all_of(std::array{kStall, kPause, kStop, kPartition},
                               [&](FaultKind kind) { return MayInject(shape_, kind, node); });
  };
  const std::uint32_t share = std::min<std::uint32_t>(
      kMillion / 4, shape_.faults.RateOf(FaultKind::kStall).value_or(kMillion));
  if (shape_.replicas < 3 || shape_.clients == 0 || !shape_.sockets ||
      !std::ranges::all_of(ReplicaSet::First(shape_.replicas), is_exposed) ||
      !Chance(SubKey(key_, "long stalls"), share))
    return false;
  kinds_ = {FaultKind::kStall};
  stops_early_.reset();
  PlanNext(world.now());
  return true;
}

bool MayInject(const SwarmShape& shape, FaultKind kind, NodeId node) {
  if (node.is_client() || !shape.faults.Allows(kind)) return false;
  if (shape.spared != nullptr && shape.spared[node.index()].Has(kind)) return false;
  if (kind == FaultKind::kRestart) return shape.budget.restarts;
  return !NeedsRestart(kind) || MayInject(shape, FaultKind::kRestart, node);
}

void ServerFaults::PlanNext(Time after) {
  constexpr std::uint64_t kMaxEpisodes = 6;
  victim_.reset();
  due_.reset();
  if (kinds_.empty() || number_++ == kMaxEpisodes) return;
  const internal::NamedDraws draw = internal::NamedDraws(key_).At(number_);
  kind_ = kinds_[Below(draw.Bits("kind"), kinds_.size())];
  due_ = after + Duration(draw.Uniform("pause", 0, span_.microseconds() / 4));
  steps_to_skip_ = draw.Uniform("skip", 0, 11);
}

// Chooses the leader as the victim, when a client sends a request. If no node
// broadcasts, as in a chain, it takes the receiver of the request.
void ServerFaults::AimAtLeader(const AnyWorld& world) {
  ReplicaSet receivers;
  for (const Effect& effect : world.nodes().turn().effects()) {
    if (effect.kind == EffectKind::kSend && effect.which == data_type_ && !effect.to.is_client())
      receivers.Add(effect.to);
  }
  if (!world.latest_node().is_client()) {
    if (receivers.size() > 1) leader_ = world.latest_node();
  } else if (!receivers.empty() &&
             (leader_.has_value() || world.now() > due_.value_or(Time()) + shape_.timeout * 2)) {
    const NodeId node = leader_.value_or(*receivers.begin());
    if (world.IsUp(node)) victim_ = node;
  }
}

// A leader accepts a request, and one of its threads stalls early in that work. The others elect a
// new leader while the node is cut off. The node hears of that, and only then does the thread go on
// (hashicorp/raft, issue 695).
void ServerFaults::BeginLongStall(CheckedRun& run, Counter count) {
  const AnyWorld& world = run.world();
  const internal::NamedDraws draw = internal::NamedDraws(key_).At(number_);
  const NodeStall stall{.node = *victim_,
                        .salt = draw.Uniform("salt", 1, kMillion),
                        .by = shape_.timeout * draw.Uniform("timeouts", 8, 12)};
  episodes_.push_back({FaultKind::kStall, *victim_, world.now() + stall.by, false, stall});
  count(FaultKind::kStall);
  count(FaultKind::kPartition);
  FaultState faults = world.faults();
  faults.ClearJumps();
  faults.Stall(stall);
  run.Do(ChangeFaults{std::move(faults)});
  leader_.reset();
  PlanNext(episodes_.back().until);
}

bool ServerFaults::OnStep(const AnyWorld& world, CrashPoint& crash, Counter count) {
  if (!due_.has_value() || world.now() < *due_ || victim_.has_value()) return false;
  if (kind_ == FaultKind::kStall) {
    AimAtLeader(world);
    return false;
  }
  const internal::NamedDraws draw = internal::NamedDraws(key_).At(number_);
  const std::span<const Effect> effects = world.nodes().turn().effects();
  std::vector<std::uint32_t> sends;
  for (std::uint32_t i = 0; i < effects.size(); ++i) {
    if (effects[i].kind == EffectKind::kSend && effects[i].which == data_type_) sends.push_back(i);
  }
  // A quiet cluster gets its fault too.
  const bool is_overdue = world.now() > *due_ + shape_.timeout * 3;
  if (sends.empty() && !is_overdue) return false;
  const std::uint32_t send = sends.empty() ? 0 : sends[Below(draw.Bits("send"), sends.size())];
  const bool hits_receiver = kind_ == FaultKind::kLostReplies ||
                             (kind_ != FaultKind::kKill && draw.Flip("receiver", kMillion / 2));
  const NodeId node = hits_receiver && !sends.empty() ? effects[send].to : world.latest_node();
  if (!MayInject(shape_, kind_, node) || !world.IsUp(node) || steps_to_skip_-- > 0) return false;
  if (kind_ != FaultKind::kKill) {
    victim_ = node;
    return false;
  }
  const std::int64_t timeout = shape_.timeout.microseconds();
  crash = {.node = node,
           .step = world.StepsOf(node),
           .effect = send + (draw.Flip("sent", kMillion / 2) ? 1 : 0),
           .loss = DiskLoss::kKilled,
           .down = Duration(draw.Logarithmic("down", timeout / 8, timeout * 3)),
           .within_fault_model = true};
  count(FaultKind::kRestart);
  count(FaultKind::kKill);
  PlanNext(world.now() + crash.down);
  return true;
}

void ServerFaults::BeginFilling(const AnyWorld& world, Duration then_lasts) {
  internal::TakeBacklog();  // of earlier stops and runs
  filling_ = {.first_step = world.steps(), .grew_at = world.now(), .then_lasts = then_lasts};
}

// Small messages take hundreds of requests to fill a connection. The stop waits until each other
// server has filled one, since clients turn to those that have not. It gives up if the backlog has
// stopped growing, or grows so slowly that it would take too many steps.
void ServerFaults::FollowFilling(const AnyWorld& world) {
  constexpr std::uint64_t kMaxSteps = 100'000;
  constexpr std::uint64_t kStepsToJudge = 2'000;
  constexpr std::int64_t kIdleTimeouts = 16;
  const NodeId sender = world.latest_node();
  if (const std::uint32_t fullness = internal::TakeBacklog();
      fullness > 0 && !sender.is_client() && !filling_->full.Contains(sender)) {
    filling_->fullness = std::max(filling_->fullness, fullness);
    filling_->grew_at = world.now();
    if (fullness == kMillion) filling_->full.Add(sender);
  }
  const bool is_full = filling_->full.size() + 1 >= shape_.replicas;
  const bool is_hopeless = world.now() > filling_->grew_at + shape_.timeout * kIdleTimeouts ||
                           world.steps() - filling_->first_step >
                               kStepsToJudge + kMaxSteps * filling_->fullness / kMillion;
  const bool is_episode = filling_->then_lasts != Duration();
  if (is_episode && !is_hopeless) {  // a sender that blocks needs time to do harm
    Time& until = episodes_.back().until;
    until = std::max(until, filling_->grew_at + filling_->then_lasts);
  }
  if (!is_full && !is_hopeless && (!is_episode || IsActive(world.now()))) return;
  filling_.reset();
  if (is_episode) PlanNext(std::max(world.now(), episodes_.back().until));
}

bool ServerFaults::Extend(const AnyWorld& world) {
  if (stops_early_.has_value()) BeginFilling(world, Duration());
  if (!filling_.has_value()) return false;
  kinds_.clear();
  PlanNext(world.now());
  return true;
}

void ServerFaults::Direct(CheckedRun& run, Counter count) {
  AnyWorld& world = run.world();
  if (filling_.has_value()) FollowFilling(world);
  if (!victim_.has_value()) return;
  if (kind_ == FaultKind::kStall) return BeginLongStall(run, count);
  const std::int64_t timeout = shape_.timeout.microseconds();
  const internal::NamedDraws draw = internal::NamedDraws(key_).At(number_);
  // Buffers take long to fill, and a lease may last many timeouts.
  const std::int64_t unit = draw.Flip("long", kMillion / 4) ? timeout * 5 : timeout;
  const Duration length(
      kind_ == FaultKind::kReadErrors ? timeout / 2 : draw.Logarithmic("length", unit, unit * 8));
  const bool fills_buffers = kind_ == FaultKind::kStop &&
                             MayInject(shape_, FaultKind::kFullBuffers, *victim_) &&
                             draw.Flip("full buffers", kMillion / 2);
  episodes_.push_back({kind_, *victim_, world.now() + length, fills_buffers});
  if (fills_buffers) count(FaultKind::kFullBuffers);
  count(kind_);
  FaultState faults = world.faults();
  faults.ClearJumps();
  SetServerFault(kind_, faults.node(victim_->index()));
  run.Do(ChangeFaults{std::move(faults)});
  if (CrashPoint crash{
          .node = *victim_, .down = Duration(timeout / 10), .within_fault_model = true};
      NeedsRestart(kind_) && world.IsWithinFaultModel(crash)) {
    world.ChooseLossOfFiles(crash);
    if (run.Do(CrashNode{crash.node, crash.loss, crash.down})) count(FaultKind::kRestart);
  }
  if (fills_buffers && !stops_early_.has_value() && draw.Flip("until full", kMillion / 4)) {
    BeginFilling(world, length);
    victim_.reset();
    return due_.reset();
  }
  PlanNext(episodes_.back().until);
}

void ServerFaults::OnWindow(Time now, FaultState& faults) const {
  for (const Episode& episode : episodes_) {
    if (now >= episode.until) continue;
    if (episode.kind == FaultKind::kStall) {
      AddLongStall(episode.stall, episode.until - now, faults);
      continue;
    }
    SetServerFault(episode.kind, faults.node(episode.node.index()));
    faults.node(episode.node.index()).full_buffers |= episode.fills_buffers;
  }
  if (!stops_early_.has_value() || now < stops_at_) return;
  NodeFaults& node = faults.node(stops_early_->index());
  node.stopped = node.full_buffers = true;
}

std::optional<NodeId> ServerFaults::VictimOfLasting(FaultKind kind) const {
  const internal::NamedDraws draw = internal::NamedDraws(key_).Of(kind);
  const NodeId node =
      NodeId::Replica(static_cast<std::uint16_t>(Below(draw.Bits("node"), shape_.replicas)));
  const bool is_on = shape_.budget.crashes > 0 && MayInject(shape_, kind, node) &&
                     draw.Flip("on", shape_.faults.RateOf(kind).value_or(kMillion / 6));
  return is_on ? std::optional(node) : std::nullopt;
}

// These replace the lasting faults of the strategy, if the cluster promises to survive them.
void ServerFaults::OnHeal(const Healing& healing, FaultState& faults, Counter count) const {
  for (const FaultKind kind : {FaultKind::kLastingStop, FaultKind::kLastingHungDisk}) {
    const std::optional<NodeId> node = VictimOfLasting(kind);
    if (!node.has_value() || !healing.up.Contains(*node)) continue;
    FaultState lasting;
    lasting.Reset(healing.slots);
    SetServerFault(kind, lasting.node(node->index()));
    lasting.node(node->index()).full_buffers =
        kind == FaultKind::kLastingStop && stops_early_.has_value();
    if (!healing.promises_progress(lasting)) continue;
    faults = lasting;
    if (lasting.node(node->index()).full_buffers) count(FaultKind::kFullBuffers);
    return count(kind);
  }
}

}  // namespace stampede
