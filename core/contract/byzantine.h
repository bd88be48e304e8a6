// Optional members of a protocol: replicas that lie (docs/byzantine.md).
//
// static FaultBudget Budget(const Cluster<P>&)
//     Its field `byzantine` says how many replicas may lie. Default: none.
// static void Lie(const Context<P>&, const Replica&, NodeId to, std::uint64_t bits, Message&)
//     If Budget has `byzantine`: changes a message that such a replica sends, as the random bits
//     say, without forging what others have signed (docs/byzantine.md). Default: only twins lie.
#ifndef STAMPEDE_CORE_CONTRACT_BYZANTINE_H_
#define STAMPEDE_CORE_CONTRACT_BYZANTINE_H_

#include "stampede/core/replica_summary.h"

#endif  // STAMPEDE_CORE_CONTRACT_BYZANTINE_H_
