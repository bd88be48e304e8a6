#include "stampede/sim/adversaries/paced_adversary.h"

#include <algorithm>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/spare.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

constexpr Duration kNominalTimeout = Milliseconds(100);
// Each start of a real server takes as long as a thousand steps.
constexpr int kCrashesOfAReplica = 8;
// For a response. Clients may have nothing to ask, or the cluster may be broken.
constexpr int kTimeoutsToWait = 16;

bool IsCluster(const SwarmShape& shape) {
  return shape.sockets && shape.replicas > 1;
}

// Binaries without sockets exchange lines, and their clients are never cut off.
void MendLinksOfClients(std::size_t replicas, FaultState& faults) {
  for (std::size_t client = replicas; client < faults.nodes(); ++client) {
    for (std::size_t other = 0; other < faults.nodes(); ++other) {
      faults.Mend(client, other);
      faults.Mend(other, client);
    }
  }
}

}  // namespace

std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy, const ProtocolFacts& facts) {
  if (strategy == Strategy::kMarathons && facts.load != nullptr)
    return std::make_unique<LoadAdversary>(*facts.load);
  if (!RunsAreSlow(facts.vocabulary)) return NewAdversary(strategy, facts.vocabulary.roles);
  return std::make_unique<PacedAdversary>(PacedAdversary::Supports(strategy) ? strategy
                                                                             : Strategy::kSprints);
}

void PacedAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  seed_ = seed;
  windows_ = static_cast<std::uint64_t>(LogBetween(SubKey(seed, "timeouts of faults"), 4, 31) *
                                        shape.timeout.microseconds() / shape.window.microseconds());
  crashes_left_ = 0;
  for (std::size_t i = 0; i < shape.replicas; ++i) {
    const bool restarts = shape.spared == nullptr || !shape.spared[i].Has(FaultKind::kRestart);
    crashes_left_ += restarts ? kCrashesOfAReplica : shape.spared[i].Has(FaultKind::kCrash) ? 0 : 1;
  }
  all_serve_ = has_begun_ = has_requests_ = is_over_ = is_extended_ = false;
  responses_ = 0;
  waits_until_.reset();
  patience_.reset();
  const bool is_cluster = IsCluster(shape);
  // With a given number of steps, waiting for responses would use up those that faults should get.
  if (const std::uint64_t draw = SubKey(seed, "patience");
      is_cluster && !shape.exact_events && Chance(draw, kMillion / 8 * 7))
    patience_ = shape.timeout * LogBetween(Mix(draw, 1), 2, 15);
  first_.reset();
  operator_.reset();
  server_faults_.reset();
  fault_pairs_.reset();
  // Each start of a server pays for the breakpoints of stalls again, and clusters restart often.
  const std::uint64_t key = SubKey(seed, "stalls");
  const bool stalls =
      shape.faults.Allows(FaultKind::kStall) &&
      Chance(key,
             shape.faults.RateOf(FaultKind::kStall).value_or(kMillion / 3 * (is_cluster ? 1 : 2)));
  stall_salt_ = stalls ? Between(Mix(key, 1), 1, kMillion) : 0;
  if (stalls) Count(FaultKind::kStall);
  directs_from_ = 0;
  watches_replicas_ = true;
}

void PacedAdversary::Direct(CheckedRun& run) {
  const AnyWorld& world = run.world();
  if (is_over_ && !is_extended_ && server_faults_.has_value() && server_faults_->Extend(world)) {
    // Other faults would break the connection that is filling, so they end on time.
    is_extended_ = true;
    is_over_ = false;
    crashes_left_ = 0;
    fault_pairs_.reset();
  }
  if (is_over_) {
    if (IsCluster(shape()) && !is_extended_ && Chance(SubKey(seed_, "restart all"), kMillion / 3))
      RestartAll(run);
    return run.EndFaults();
  }
  const Vocabulary& words = world.nodes().facts().vocabulary;
  const Duration span = shape().window * static_cast<std::int64_t>(windows_);
  FollowResponses(world);
  if (has_begun_ && HasServerFaults(words)) {
    if (!server_faults_.has_value()) {
      server_faults_.emplace(seed_, shape(), world, span);
      const bool is_calm =
          strategy_ == Strategy::kSprints && server_faults_->ChooseLongStalls(world);
      // More crashes would cut short the long histories that these two are for.
      if (!is_calm && strategy_ != Strategy::kMarathons && strategy_ != Strategy::kOutages)
        fault_pairs_.emplace(seed_, shape(), world, span);
    }
    watches_steps_ = true;
    if (fault_pairs_.has_value())
      fault_pairs_->Direct(run, [this](FaultKind kind) { Count(kind); });
    server_faults_->Direct(run, [this](FaultKind kind) { Count(kind); });
  }
  if (first_.has_value() && words.actions + words.drivers > 0) {
    if (!operator_.has_value()) operator_.emplace().Start(seed_, shape(), world.now(), span);
    const std::uint64_t before = world.steps();
    operator_->Direct(run, [this](FaultKind kind) { Count(kind); });
    if (run.ended() || world.steps() != before) return;
  }
  if (has_inner() && HealsByItself(strategy_)) return inner().Direct(run);
  run.Wait(AnyWorld::kForever);
  if (all_serve_ || world.steps() < shape().replicas ||
      !std::ranges::all_of(world.summaries(), &ReplicaSummary::serving))
    return;
  all_serve_ = true;
  responded_at_ = world.now();
  if (patience_.has_value()) waits_until_ = world.now() + shape().timeout * kTimeoutsToWait;
  has_begun_ = !waits_until_.has_value();
}

void PacedAdversary::FollowResponses(const AnyWorld& world) {
  if (!all_serve_ || !patience_.has_value()) return;
  const Time now = world.now();
  // If all serve from their first step and no client asks, the run is meant to hit the startup.
  const bool expects_none =
      !world.nodes().facts().draws_operations ||
      (responded_at_ == Time() && !has_requests_ && now >= Time() + Milliseconds(1));
  if (const std::uint64_t responses = world.workload().answers();
      std::exchange(responses_, responses) != responses) {
    responded_at_ = now;
    waits_until_.reset();
  } else if (expects_none || (waits_until_.has_value() && now >= *waits_until_)) {
    patience_.reset();
    waits_until_.reset();
  } else if (!waits_until_.has_value() && now >= responded_at_ + *patience_) {
    waits_until_ = now + shape().timeout * kTimeoutsToWait;
  }
  has_begun_ |= !waits_until_.has_value();
  if (has_begun_ && HealsByItself(strategy_)) patience_.reset();  // an outage must not be cut short
}

// A server that has restored a wrong state does no harm while the leader answers from its memory.
// After this, all responses come from what was stored.
void PacedAdversary::RestartAll(CheckedRun& run) {
  AnyWorld& world = run.world();
  for (const NodeId node : ReplicaSet::First(shape().replicas)) {
    CrashPoint crash{.node = node, .down = Microseconds(100), .within_fault_model = true};
    if (run.ended() || !MayInject(shape(), FaultKind::kRestart, node) || !world.IsUp(node) ||
        !world.nodes().MayRestart(node) || !world.IsWithinFaultModel(crash))
      continue;
    world.ChooseLossOfFiles(crash);
    if (run.Do(CrashNode{node, crash.loss, crash.down})) Count(FaultKind::kRestart);
  }
}

Duration PacedAdversary::Stretched(Duration span) const {
  const std::int64_t by = shape().timeout.microseconds();
  constexpr std::int64_t kOver = kNominalTimeout.microseconds();
  return Duration((span.microseconds() * by + kOver - 1) / kOver);
}

void PacedAdversary::Stretch(FaultState& faults) const {
  for (std::size_t slot = 0; slot < faults.nodes(); ++slot) {
    NodeFaults& node = faults.node(slot);
    node.slow = Stretched(node.slow);
    node.disk_slow = Stretched(node.disk_slow);
  }
  for (const auto& link : std::vector(faults.slow_links()))
    faults.SlowLink(link.from, link.to, Stretched(link.by));
}

WindowStart PacedAdversary::Shifted(WindowStart start) const {
  if (!first_.has_value()) return start;
  return {start.window - first_->window, start.step - first_->step, start.node_steps};
}
ReleasePoint PacedAdversary::Shifted(ReleasePoint point) const {
  if (first_.has_value()) point.window -= first_->window;
  return point;
}

void PacedAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  if (has_begun_ && !first_.has_value()) {
    first_ = start;
    SwarmShape nominal = shape();
    nominal.timeout = kNominalTimeout;
    nominal.window = Duration(shape().window.microseconds() * kNominalTimeout.microseconds() /
                              shape().timeout.microseconds());
    nominal.fault_events = SwarmShape().fault_events;
    // A lock that expires during a stop does harm only if another node is well enough to take it.
    const bool is_only_aimed = strategy_ == Strategy::kSprints && server_faults_.has_value() &&
                               !server_faults_->empty() &&
                               (server_faults_->has_long_stalls() ||
                                Chance(SubKey(seed_, "only aimed faults"), kMillion / 2));
    SetInner(NewAdversary(strategy_, std::span<const LayoutRole>()));
    if (!is_only_aimed) StartInner(seed_, nominal);
  }
  if (!pauses()) WrappingAdversary::OnWindow(Shifted(start), faults);
  Stretch(faults);
  if (operator_.has_value()) operator_->OnWindow(faults);
  // A node heeds this from the moment when the cluster is ready. The next window would miss the
  // first requests, and with them all that is initialized on first use. But stalls also delay an
  // election, so in half of their runs they wait with the other faults.
  const bool awaits_response =
      stall_salt_ % 2 == 0 && patience_.has_value() && (!all_serve_ || waits_until_.has_value());
  for (const NodeId id :
       ReplicaSet::First(stall_salt_ == 0 || awaits_response ? 0 : shape().replicas))
    faults.Stall({id, stall_salt_});
  if (!shape().sockets) MendLinksOfClients(shape().replicas, faults);
  internal::Spare(shape().spared, /*are_lasting=*/false, faults);
  is_over_ = first_.has_value() && Shifted(start).window >= windows_ && !shape().exact_events &&
             !HealsByItself(strategy_);
  if (!server_faults_.has_value()) return;
  const Time now = Time() + shape().window * static_cast<std::int64_t>(start.window);
  server_faults_->OnWindow(now, faults);
  if (fault_pairs_.has_value()) fault_pairs_->OnWindow(faults);
  is_over_ &= (has_inner() && !is_extended_) || !server_faults_->IsActive(now);
  is_over_ &= !is_extended_ || !server_faults_->IsFillingBuffer();
}

MessageFault PacedAdversary::OnSend(const MessageName& message) {
  has_requests_ |= message.from.is_client();
  if (pauses()) return {};
  MessageFault fault = WrappingAdversary::OnSend(message);
  // Programs without sockets count on prompt clients and services. A short delay still brings
  // races about.
  if (!shape().sockets &&
      (message.from.is_client() || message.to.is_client() || message.from == message.to)) {
    const Duration delay(fault.delay.microseconds() % (kNominalTimeout.microseconds() / 10));
    fault = {.delay = delay, .copy_delay = {}};
  }
  internal::Spare(shape().spared, message, fault);
  fault.delay = Stretched(fault.delay);
  fault.copy_delay = Stretched(fault.copy_delay);
  return fault;
}

bool PacedAdversary::NextCrash(const WindowStart& start, CrashPoint& crash) {
  while (crashes_left_ > 0 && !pauses() && WrappingAdversary::NextCrash(Shifted(start), crash)) {
    if (Take(crash)) return true;
  }
  return false;
}

bool PacedAdversary::CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                                       CrashPoint& crash) {
  return crashes_left_ > 0 && !pauses() &&
         WrappingAdversary::CrashAtRoleChange(Shifted(point), node_step, crash) && Take(crash);
}

bool PacedAdversary::CrashInStep(const AnyWorld& world, CrashPoint& crash) {
  const auto count = [this](FaultKind kind) { Count(kind); };
  if (fault_pairs_.has_value() && fault_pairs_->OnStep(world, crash, count)) return true;
  if (server_faults_.has_value() && server_faults_->OnStep(world, crash, count)) return true;
  return crashes_left_ > 0 && !pauses() && WrappingAdversary::CrashInStep(world, crash) &&
         Take(crash);
}

std::optional<SeededAdversary::Horizon> PacedAdversary::HorizonOf(const AnyWorld&) const {
  constexpr std::uint64_t kStepsOfAReplica = 400;
  if (!first_.has_value()) return std::nullopt;
  return Horizon{kStepsOfAReplica, shape().timeout * 2};
}

bool PacedAdversary::Take(CrashPoint& crash) {
  if (shape().spared != nullptr && !crash.node.is_client() &&
      shape().spared[crash.node.index()].HasCrash(crash.down))
    return false;
  crash.down = Stretched(crash.down);
  --crashes_left_;
  return true;
}

bool PacedAdversary::Releases(const MessageName& message, const ReleasePoint& point) {
  return pauses() || WrappingAdversary::Releases(message, Shifted(point));
}

void PacedAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  WrappingAdversary::OnHeal(healing, faults);
  Stretch(faults);
  internal::Spare(shape().spared, /*are_lasting=*/true, faults);
  if (server_faults_.has_value())
    server_faults_->OnHeal(healing, faults, [this](FaultKind kind) { Count(kind); });
}

}  // namespace stampede
