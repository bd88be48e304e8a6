// How all strategies inject the faults of an object store. Each is on in a third of the runs, and
// then strikes in a share of the windows, for up to four in a row.
#include <cstdint>
#include <optional>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/engine/any_world.h"

namespace stampede {

void SeededAdversary::AddStoreFaults(const AnyWorld& world, std::uint64_t window,
                                     FaultState& faults) {
  // The salt of the workload differs also between runs that go on from one scenario.
  const internal::NamedDraws of_run(SubKey(world.settings().workload.salt, "store"));
  const FaultChoice& choice = world.settings().faults;
  for (const internal::FaultRow& row : internal::kFaultTable) {
    if (row.needs != internal::FaultNeeds::kObjectStore || !choice.Allows(row.kind)) continue;
    const internal::NamedDraws draw = of_run.Of(row.kind);
    const std::optional<std::uint32_t> rate = choice.RateOf(row.kind);
    if (!rate.has_value() && !draw.Flip("on", kMillion / 3)) continue;
    const std::uint32_t chance = rate.value_or(draw.Rate("rate", kMillion / 64, kMillion / 4));
    const std::uint64_t era = window / static_cast<std::uint64_t>(draw.Uniform("windows", 1, 4));
    for (const ReplicaGroup group : world.nodes().layout()) {
      const bool is_possible = row.kind != FaultKind::kStoreStaleLists || rate.has_value() ||
                               group.role->store == StoreKind::kStaleLists;
      if (group.role->store == StoreKind::kNone || !is_possible ||
          !draw.At(era).At(group.number).Flip("strikes", chance))
        continue;
      faults.node(group.first).*row.field.flag = true;
      Count(row.kind);
    }
  }
}

}  // namespace stampede
