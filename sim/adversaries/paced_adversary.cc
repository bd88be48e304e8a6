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
  all_serve_ = is_over_ = false;
  first_.reset();
  operator_.reset();
  server_faults_.reset();
  fault_pairs_.reset();
  const std::uint64_t key = SubKey(seed, "stalls");
  const bool stalls =
      shape.faults.Allows(FaultKind::kStall) &&
      Chance(key, shape.faults.RateOf(FaultKind::kStall).value_or(kMillion / 3 * 2));
  stall_salt_ = stalls ? Between(Mix(key, 1), 1, kMillion) : 0;
  if (stalls) Count(FaultKind::kStall);
  directs_from_ = 0;
  watches_replicas_ = true;
}

void PacedAdversary::Direct(CheckedRun& run) {
  if (is_over_) return static_cast<void>(run.Do(HealAll{}));
  const AnyWorld& world = run.any_world();
  const Vocabulary& words = world.nodes().facts().vocabulary;
  const Duration span = shape().window * static_cast<std::int64_t>(windows_);
  if (all_serve_ && HasServerFaults(words)) {
    if (!server_faults_.has_value()) {
      server_faults_.emplace(seed_, shape(), world, span);
      // More crashes would cut short the long histories that these two are for.
      if (strategy_ != Strategy::kMarathons && strategy_ != Strategy::kOutages)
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
  all_serve_ |= world.steps() >= shape().replicas &&
                std::ranges::all_of(world.summaries(), &ReplicaSummary::serving);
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
  if (all_serve_ && !first_.has_value()) {
    first_ = start;
    SwarmShape nominal = shape();
    nominal.timeout = kNominalTimeout;
    nominal.window = Duration(shape().window.microseconds() * kNominalTimeout.microseconds() /
                              shape().timeout.microseconds());
    nominal.fault_events = SwarmShape().fault_events;
    // A lock that expires during a stop does harm only if another node is well enough to take it.
    const bool is_only_aimed = strategy_ == Strategy::kSprints && server_faults_.has_value() &&
                               !server_faults_->empty() &&
                               Chance(SubKey(seed_, "only aimed faults"), kMillion / 2);
    SetInner(NewAdversary(strategy_, std::span<const LayoutRole>()));
    if (!is_only_aimed) StartInner(seed_, nominal);
  }
  WrappingAdversary::OnWindow(Shifted(start), faults);
  Stretch(faults);
  if (operator_.has_value()) operator_->OnWindow(faults);
  // A node heeds this from the moment when the cluster is ready. The next window would miss the
  // first requests, and with them all that is initialized on first use.
  for (const NodeId id : ReplicaSet::First(stall_salt_ == 0 ? 0 : shape().replicas))
    faults.Stall({id, stall_salt_});
  if (!shape().sockets) MendLinksOfClients(shape().replicas, faults);
  internal::Spare(shape().spared, /*are_lasting=*/false, faults);
  is_over_ = first_.has_value() && Shifted(start).window >= windows_ && !shape().exact_events &&
             !HealsByItself(strategy_);
  if (!server_faults_.has_value()) return;
  const Time now = Time() + shape().window * static_cast<std::int64_t>(start.window);
  server_faults_->OnWindow(now, faults);
  if (fault_pairs_.has_value()) fault_pairs_->OnWindow(faults);
  is_over_ &= has_inner() || !server_faults_->IsActive(now);
}

MessageFault PacedAdversary::OnSend(const MessageName& message) {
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
  while (crashes_left_ > 0 && WrappingAdversary::NextCrash(Shifted(start), crash)) {
    if (Take(crash)) return true;
  }
  return false;
}

bool PacedAdversary::CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                                       CrashPoint& crash) {
  return crashes_left_ > 0 &&
         WrappingAdversary::CrashAtRoleChange(Shifted(point), node_step, crash) && Take(crash);
}

bool PacedAdversary::CrashInStep(const AnyWorld& world, CrashPoint& crash) {
  const auto count = [this](FaultKind kind) { Count(kind); };
  if (fault_pairs_.has_value() && fault_pairs_->OnStep(world, crash, count)) return true;
  if (server_faults_.has_value() && server_faults_->OnStep(world, crash, count)) return true;
  return crashes_left_ > 0 && WrappingAdversary::CrashInStep(world, crash) && Take(crash);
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
  return WrappingAdversary::Releases(message, Shifted(point));
}

void PacedAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  WrappingAdversary::OnHeal(healing, faults);
  Stretch(faults);
  internal::Spare(shape().spared, /*are_lasting=*/true, faults);
  if (server_faults_.has_value())
    server_faults_->OnHeal(healing, faults, [this](FaultKind kind) { Count(kind); });
}

}  // namespace stampede
