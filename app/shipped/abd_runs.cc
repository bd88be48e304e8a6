#include "stampede/protocols/abd_runs.h"

#include "stampede/replay/driver/define_checks.h"

namespace stampede {

template class ProtocolChecks<Abd, AbdInvariants>;
template class World<Abd>;
template class Run<Abd, AbdInvariants>;
template class SwarmWorker<Abd, AbdInvariants>;
template std::unique_ptr<internal::AnyDriverChecks> internal::NewChecks<Abd>(AbdInvariants);

}  // namespace stampede
