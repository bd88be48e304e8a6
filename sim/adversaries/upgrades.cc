// How all strategies upgrade a cluster. Two neighbouring versions at most run at a time. In some
// runs the next upgrade follows when all nodes have the new one. Any crash may change a node's
// version, and some restarts are added, so that most runs get through the whole upgrade.
#include <algorithm>
#include <limits>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/engine/any_world.h"

namespace stampede {
namespace {

// The salt of the workload differs also between runs that go on from one scenario.
internal::NamedDraws DrawsOfUpgrade(const AnyWorld& world) {
  return internal::NamedDraws(SubKey(world.settings().workload.salt, "upgrade"));
}

bool Upgrades(const AnyWorld& world) {
  bool restarts = false;
  for (const NodeId replica : ReplicaSet::First(world.slots().replicas))
    restarts |= world.nodes().MayRestart(replica);
  return restarts && world.first_version() < world.versions().newest &&
         world.settings().faults.Allows(FaultKind::kUpgrade) &&
         DrawsOfUpgrade(world).Flip("on", kMillion / 16 * 15);
}

bool RollsBack(const AnyWorld& world) {
  return world.versions().rolls_back && DrawsOfUpgrade(world).Flip("rolls back", kMillion / 2);
}

// The older of the two versions that may run now.
std::uint32_t OlderVersion(const AnyWorld& world) {
  if (world.settings().last_version <= world.first_version()) return world.first_version();
  std::uint32_t lowest = world.settings().last_version - 1;
  for (std::size_t slot = 0; slot < world.slots().nodes(); ++slot) {
    const NodeId node = world.slots().IdOf(slot);
    if (world.IsUp(node) || world.WillRestart(node))
      lowest = std::min(lowest, world.NextVersionOf(node));
  }
  return lowest;
}

}  // namespace

std::optional<SeededAdversary::Horizon> SeededAdversary::HorizonOf(const AnyWorld& world) const {
  const std::uint64_t events = world.settings().fault_events;
  const std::size_t nodes = std::max<std::size_t>(1, world.slots().nodes());
  return Horizon{(events - std::min(events, world.steps())) / nodes, world.nodes().Timeout() * 2};
}

std::vector<CrashPoint> SeededAdversary::RestartsForUpgrade(const AnyWorld& world) {
  const std::uint32_t older = OlderVersion(world);
  const std::optional<Horizon> horizon = older <= planned_from_ ? std::nullopt : HorizonOf(world);
  if (!horizon.has_value()) return {};
  planned_from_ = older;
  if (!Upgrades(world)) return {};
  const internal::NamedDraws draw = DrawsOfUpgrade(world);
  const auto most = static_cast<std::int64_t>(std::clamp<std::uint64_t>(horizon->steps, 8, 1'000));
  const bool goes_on = older + 1 < world.settings().last_version;
  const std::int64_t span =
      draw.Logarithmic("span", std::max<std::int64_t>(4, most / 8), most) / (goes_on ? 4 : 1);
  std::vector<CrashPoint> restarts;
  for (const NodeId replica : ReplicaSet::First(world.slots().replicas)) {
    const internal::NamedDraws own = draw.At(replica.index());
    const std::int64_t times =
        !world.nodes().MayRestart(replica) || (!goes_on && own.Flip("stays", kMillion / 8)) ? 0
        : RollsBack(world) && !goes_on ? own.Uniform("times", 1, 3)
                                       : 1;
    std::uint64_t step = world.StepsOf(replica) + 1;
    for (std::int64_t i = 0; i < times; ++i) {
      const internal::NamedDraws one = own.At(static_cast<std::uint64_t>(i));
      step += static_cast<std::uint64_t>(one.Uniform("step", 1, span / times));
      const std::int64_t down =
          one.Flip("at once", kMillion / 2) ? 1 : horizon->down.microseconds();
      restarts.push_back({.node = replica,
                          .step = step,
                          .effect = std::numeric_limits<std::uint16_t>::max(),
                          .down = Duration(one.Uniform("down", 1, down)),
                          .within_fault_model = true,
                          .settled = true});
    }
  }
  return restarts;
}

std::uint32_t SeededAdversary::NextVersion(const AnyWorld& world, NodeId node,
                                           std::uint32_t version) {
  const bool starts = world.IsUp(node) || world.WillRestart(node);
  if (!starts || !Upgrades(world) || !HorizonOf(world).has_value()) return version;
  const internal::NamedDraws draw = DrawsOfUpgrade(world).At(node.code()).At(world.StepsOf(node));
  const std::uint32_t older = OlderVersion(world);
  const bool is_old = version == older;
  // One node that stays behind would hold up the next upgrade.
  const bool goes_on = older + 1 < world.settings().last_version;
  if (!is_old && (!RollsBack(world) || goes_on || node.is_client() || version != older + 1))
    return version;
  if (!goes_on && !draw.Flip("changes", node.is_client() ? kMillion / 2 : kMillion / 8 * 7))
    return version;
  Count(FaultKind::kUpgrade);
  return older + (is_old ? 1 : 0);
}

}  // namespace stampede
