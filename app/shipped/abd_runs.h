// The World and the runs of ABD, compiled once. A source that makes such runs includes this, and
// links stampede::abd_driver.
#ifndef STAMPEDE_PROTOCOLS_ABD_RUNS_H_
#define STAMPEDE_PROTOCOLS_ABD_RUNS_H_

#include "stampede/core/abd/abd.h"
#include "stampede/invariants/abd/invariants.h"
#include "stampede/sim/swarm_worker.h"

namespace stampede {

extern template class ProtocolNodes<Abd>;
extern template class ProtocolChecks<Abd, AbdInvariants>;
extern template class World<Abd>;
extern template class Run<Abd, AbdInvariants>;
extern template class SwarmWorker<Abd, AbdInvariants>;

}  // namespace stampede

#endif  // STAMPEDE_PROTOCOLS_ABD_RUNS_H_
