// The verdict on the directories of a hunt, for `merge`, `status` and `report`.
#ifndef STAMPEDE_HUNT_INTERNAL_STORED_VERDICT_H_
#define STAMPEDE_HUNT_INTERNAL_STORED_VERDICT_H_

#include "stampede/hunt/folder/merge.h"
#include "stampede/hunt/internal/evidence.h"

namespace stampede::internal {

// The result that a single process would have produced.
HuntResult AsOneResult(const MergedHunt& merged, const ProtocolDriver& protocol);

// What the hunt was asked for.
HuntDemands StoredDemands(const MergedHunt& merged, const ProtocolDriver& protocol);

Verdict VerdictOn(const MergedHunt& merged, const ProtocolDriver& protocol,
                  const HuntDemands& demands);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_INTERNAL_STORED_VERDICT_H_
