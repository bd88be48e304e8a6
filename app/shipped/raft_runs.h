// The World and the runs of Raft, compiled once. A source that makes such runs includes this, and
// links stampede::raft_driver.
#ifndef STAMPEDE_PROTOCOLS_RAFT_RUNS_H_
#define STAMPEDE_PROTOCOLS_RAFT_RUNS_H_

#include "stampede/core/raft/raft.h"
#include "stampede/invariants/raft/invariants.h"
#include "stampede/sim/swarm_worker.h"

namespace stampede {

extern template class ProtocolNodes<Raft>;
extern template class ProtocolChecks<Raft, RaftInvariants>;
extern template class World<Raft>;
extern template class Run<Raft, RaftInvariants>;
extern template class SwarmWorker<Raft, RaftInvariants>;

}  // namespace stampede

#endif  // STAMPEDE_PROTOCOLS_RAFT_RUNS_H_
