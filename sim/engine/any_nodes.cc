#include "stampede/sim/engine/any_nodes.h"

#include <vector>

namespace stampede {

AnyNodes::AnyNodes(const ProtocolFacts& facts) : facts_(&facts) {}
AnyNodes::AnyNodes(const AnyNodes&) = default;
AnyNodes::~AnyNodes() = default;

void AnyNodes::StartWith(const NodeSlots& slots, const RunSettings& settings, RunSettings& own) {
  own = settings;
  slots_ = {settings.byzantine.WithTwins(slots.replicas), slots.clients};
  twins_ = ReplicaSet::First(slots_.replicas) - ReplicaSet::First(slots.replicas);
  faulty_ = settings.byzantine.replicas | twins_;
  liar_ = internal::Liar();
  restarted_.Clear();
  summaries_.assign(slots_.replicas, {});
}

void AnyNodes::GrowEffectRoom() {
  effect_room_ = 2 * effect_room_ + 8;
  turn_.effect_room.resize(effect_room_);
}

}  // namespace stampede
