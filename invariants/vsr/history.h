// Selects the linearizability model for VSR's services.
#ifndef STAMPEDE_INVARIANTS_VSR_HISTORY_H_
#define STAMPEDE_INVARIANTS_VSR_HISTORY_H_

#include "stampede/core/vsr/vsr.h"
#include "stampede/invariants/linearizability/linearizability.h"
#include "stampede/invariants/service_history.h"

namespace stampede {

template <>
struct HistoryOf<Vsr> : ServiceHistory {
  static linearizability::ModelKind Model(const Cluster<Vsr>& cluster) {
    return cluster.config.service == vsr::ServiceKind::kAccumulator
               ? linearizability::ModelKind::kAccumulator
               : linearizability::ModelKind::kKv;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_VSR_HISTORY_H_
