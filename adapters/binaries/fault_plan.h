// Which faults a cluster file allows, for the cluster and for each role.
#ifndef STAMPEDE_BINARIES_FAULT_PLAN_H_
#define STAMPEDE_BINARIES_FAULT_PLAN_H_

#include "stampede/binaries/cluster_keys.h"

namespace stampede::binaries {

void PlanFaults(const ClusterKeys& keys, ClusterPlan& plan);

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_FAULT_PLAN_H_
