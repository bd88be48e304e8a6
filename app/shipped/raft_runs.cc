#include "stampede/protocols/raft_runs.h"

#include "stampede/replay/driver/define_checks.h"

namespace stampede {

template class ProtocolChecks<Raft, RaftInvariants>;
template class World<Raft>;
template class Run<Raft, RaftInvariants>;
template class SwarmWorker<Raft, RaftInvariants>;
template std::unique_ptr<internal::AnyDriverChecks> internal::NewChecks<Raft>(RaftInvariants);

}  // namespace stampede
