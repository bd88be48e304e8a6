#include "stampede/sim/adversaries/turns/load_adversary.h"

#include <algorithm>
#include <bit>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// Not a round number, so that a `slow-node` in a user's scenario is not taken for it.
constexpr Duration kFloodDelay = Microseconds(49'999);

}  // namespace

// Only Maelstrom's programs have a load, and their hunts have no permanent faults.
bool IsFloodControl(const FaultState& lasting, const Vocabulary& words) {
  const std::vector<TimedFault> faults = FaultsIn(lasting);
  return StepsAreOpaque(words) && !HasServerFaults(words) && !faults.empty() &&
         std::ranges::all_of(faults, [](const TimedFault& fault) {
           const auto* slow = std::get_if<fault::SlowNode>(&fault);
           return slow != nullptr && slow->by == kFloodDelay;
         });
}

void LoadAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  key_ = SubKey(seed, "load");
  directs_from_ = 0;
  phases_ = messages_ = 0;
  // Even a short run has a partition.
  const std::int64_t half = (load_.times.ends - load_.times.begins).microseconds() / 2;
  phase_ends_ =
      load_.times.begins + Duration(Between(key_, 0, std::min(load_.phase.microseconds(), half)));
  until_healing_.reset();
}

MessageFault LoadAdversary::OnSend(const MessageName& message) {
  MessageFault fault;
  if (message.from.is_client() || message.to.is_client()) return fault;
  ++messages_;
  const std::uint64_t draw = Draw(SubKey(key_, "latency"), message.Packed());
  const std::int64_t mean = load_.latency.microseconds();
  std::int64_t latency = mean;
  if (load_.spread == Load::Spread::kUniform) latency = Between(draw, 0, 2 * mean);
  // Each further span of the same length is half as likely. That needs no floats.
  if (load_.spread == Load::Spread::kExponential)
    latency = (std::countr_zero(draw) * mean + Between(Mix(draw, 1), 0, mean)) * 2 / 3;
  fault.delay = std::max(Duration(latency) - Load::kLeastLatency, Duration());
  return fault;
}

void LoadAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  const Duration now = shape().window * static_cast<std::int64_t>(start.window);
  if (load_.phase == Duration() || !Allows(FaultKind::kPartition) || shape().replicas == 1 ||
      now >= load_.times.ends)
    return;
  if (now >= phase_ends_) {
    phase_ends_ = now + Duration(Between(Draw(key_, ++phases_), 0, 2 * load_.phase.microseconds()));
    if (phases_ % 2 == 1) Count(FaultKind::kPartition);
  }
  // A shape may have all replicas on one side.
  for (std::uint64_t draw = Mix(key_, phases_); phases_ % 2 == 1; draw = Mix(draw, 1)) {
    if (shapes_.Cut(FaultKind::kPartition, draw, shape().replicas, shape().replicas, faults)) break;
  }
}

// A loop that never ends then takes ten steps a second, and not ten thousand.
void LoadAdversary::OnHeal(const Healing& /*healing*/, FaultState& faults) {
  if (!until_healing_.has_value() || until_healing_->has_load != Performance::kLoadEndedEarly)
    return;
  for (std::size_t slot = 0; slot < shape().replicas; ++slot) faults.node(slot).slow = kFloodDelay;
}

void LoadAdversary::Direct(CheckedRun& run) {
  const Time heals = Time() + load_.times.heals;
  // Nodes that retry without a pause would keep the run going for hours. Only a healed run can
  // tell whether they ever stop.
  const bool is_flooded =
      messages_ > 30'000 + run.world().workload().operations() * 50 * shape().replicas;
  if (run.world().now() < heals && !is_flooded) return run.Wait(heals);
  until_healing_ = Performance::Of(run);
  if (is_flooded) until_healing_->has_load = Performance::kLoadEndedEarly;
  run.EndFaults();
}

}  // namespace stampede
