// Optional members of a protocol: roles and groups (docs/groups-and-parts.md). By default, all
// replicas are one group.
//
// static constexpr LayoutRole kLayout[]
//     The roles, with the number, sizes and faults of their groups (core/groups/layout.h). The
//     defaults of Budget, WithinFaultModel and CanProgress then follow from the groups.
// static FaultBudget GroupBudget(const Cluster<P>&, const ReplicaGroup&)
//     Default: what the group's role declares.
// static std::optional<ReplicaSet> GroupCanProgress(const Cluster<P>&, const ReplicaGroup&,
//     ReplicaSet members, const Connectivity&, std::span<const ReplicaSummary>)
//     CanProgress for one group; nothing if it promises nothing. Default: as many members as its
//     budget leaves, all in touch with each other.
#ifndef STAMPEDE_CORE_CONTRACT_LAYOUTS_H_
#define STAMPEDE_CORE_CONTRACT_LAYOUTS_H_

#include "stampede/core/groups/layout.h"

#endif  // STAMPEDE_CORE_CONTRACT_LAYOUTS_H_
