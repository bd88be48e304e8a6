// The World and the runs of VSR, compiled once. A source that makes such runs includes this, and
// links stampede::vsr_driver.
#ifndef STAMPEDE_PROTOCOLS_VSR_RUNS_H_
#define STAMPEDE_PROTOCOLS_VSR_RUNS_H_

#include "stampede/core/vsr/vsr.h"
#include "stampede/invariants/vsr/invariants.h"
#include "stampede/sim/swarm_worker.h"

namespace stampede {

extern template class ProtocolNodes<Vsr>;
extern template class ProtocolChecks<Vsr, VsrInvariants>;
extern template class World<Vsr>;
extern template class Run<Vsr, VsrInvariants>;
extern template class SwarmWorker<Vsr, VsrInvariants>;

}  // namespace stampede

#endif  // STAMPEDE_PROTOCOLS_VSR_RUNS_H_
