// How all strategies inject the faults of an object store. Each is on in a third of the runs, and
// then strikes in a share of the windows, for up to four in a row.
#include <cstdint>
#include <optional>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/engine/any_world.h"

namespace stampede {

bool internal::StoreHasFault(StoreKind store, FaultKind kind) {
  switch (kind) {
    case FaultKind::kStoreStaleLists:
      return store == StoreKind::kStaleLists || store == StoreKind::kS3WithStaleLists;
    case FaultKind::kStoreShortPages:
    case FaultKind::kStoreEmptyPages:
    case FaultKind::kStoreConflicts:
      return store == StoreKind::kS3 || store == StoreKind::kS3WithStaleLists;
    default: return store != StoreKind::kNone;
  }
}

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
    // A conflict also needs two writes that overlap, which is rare.
    const std::int64_t factor = row.kind == FaultKind::kStoreConflicts ? 4 : 1;
    const std::uint32_t chance =
        rate.value_or(draw.Rate("rate", kMillion / 64 * factor * factor, kMillion / 4 * factor));
    const std::uint64_t era = window / static_cast<std::uint64_t>(draw.Uniform("windows", 1, 4));
    for (const ReplicaGroup group : world.nodes().layout()) {
      const bool is_possible =
          rate.has_value() || internal::StoreHasFault(group.role->store, row.kind);
      if (group.role->store == StoreKind::kNone || !is_possible ||
          !draw.At(era).At(group.number).Flip("strikes", chance))
        continue;
      faults.node(group.first).*row.field.flag = true;
      Count(row.kind);
    }
  }
}

}  // namespace stampede
