#include "stampede/sim/engine/any_nodes.h"

#include <vector>

namespace stampede {

AnyNodes::AnyNodes(const ProtocolFacts& facts) : facts_(&facts) {}
AnyNodes::AnyNodes(const AnyNodes&) = default;
AnyNodes::~AnyNodes() = default;

void AnyNodes::StartWith(const NodeSlots& slots, const RunSettings& settings, RunSettings& own) {
  own = settings;
  slots_ = slots;
  restarted_.Clear();
  summaries_.assign(slots.replicas, {});
}

void AnyNodes::GrowEffectRoom() {
  effect_room_ = 2 * effect_room_ + 8;
  turn_.effect_room.resize(effect_room_);
}

}  // namespace stampede
