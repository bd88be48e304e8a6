#include "stampede/sim/engine/any_nodes.h"

#include <vector>

#include "stampede/core/contract/progress.h"
#include "stampede/sim/caveat_kind.h"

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
  record_growth_ = {};
  summaries_.assign(slots_.replicas, {});
  recovering_forbade_fault_ = voters_forbade_fault_ = false;
}

bool AnyNodes::AllowsFault(const ReplicaLosses& losses) const {
  if (WithinFaultModel(losses)) return true;
  const ReplicaLosses plain{losses.crashed, losses.unavailable};
  if (!WithinFaultModel(plain, {.byzantine = faulty_ - twins_, .twins = twins_})) return false;
  const bool keeps_voters = internal::KeepsVoterMajorities(layout_, summaries(), plain);
  (keeps_voters ? recovering_forbade_fault_ : voters_forbade_fault_) = true;
  return false;
}

void AnyNodes::NoteForbiddenFaults(internal::RunNotes& notes) const {
  if (recovering_forbade_fault_) notes.Note(internal::CaveatKind::kRecoveringLimitsFaults);
  if (voters_forbade_fault_) notes.Note(internal::CaveatKind::kVotersLimitFaults);
}

void AnyNodes::GrowEffectRoom() {
  effect_room_ = 2 * effect_room_ + 8;
  turn_.effect_room.resize(effect_room_);
}

}  // namespace stampede
