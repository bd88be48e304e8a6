// Optional members of a protocol: the faults that it promises to survive.
//
// static FaultBudget Budget(const Cluster<P>&)
//     Default: any minority of replicas crashes permanently, any replica restarts with its disk.
//     A field that it leaves out keeps that default.
// static bool WithinFaultModel(const Cluster<P>&, std::span<const Replica>, const ReplicaLosses&)
//     Whether the protocol promises to survive these losses at once. Default: true if no more
//     replicas have crashed permanently than Budget allows. While one reports `recovering`, all
//     that are down or recovering count. A majority of reported `voters` must remain in any case.
// static constexpr Network kNetwork
//     Network::kOrdered gives connections as in TCP (core/network.h). Default: Network::kUnordered.
// kHoldsBeyondFaultModel, a range of names
//     Invariants that hold even if disks lose or corrupt synced data. Default: none.
#ifndef STAMPEDE_CORE_CONTRACT_FAULTS_H_
#define STAMPEDE_CORE_CONTRACT_FAULTS_H_

#include "stampede/core/network.h"
#include "stampede/core/replica_summary.h"

#endif  // STAMPEDE_CORE_CONTRACT_FAULTS_H_
