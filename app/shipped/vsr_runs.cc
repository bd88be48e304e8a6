#include "stampede/protocols/vsr_runs.h"

#include "stampede/replay/driver/define_checks.h"

namespace stampede {

template class ProtocolChecks<Vsr, VsrInvariants>;
template class World<Vsr>;
template class Run<Vsr, VsrInvariants>;
template class SwarmWorker<Vsr, VsrInvariants>;
template std::unique_ptr<internal::AnyDriverChecks> internal::NewChecks<Vsr>(VsrInvariants);

}  // namespace stampede
