#include "stampede/protocols/raft_driver.h"

#include <memory>

#include "stampede/core/raft/raft.h"
#include "stampede/replay/driver/define_driver.h"

STAMPEDE_DECLARE_CHECKS(stampede::Raft);
STAMPEDE_DEFINE_DRIVER(stampede::Raft);
// For drivers with other invariants: see test_drivers.h.
template stampede::internal::ProtocolTable stampede::internal::TableOf<stampede::Raft>(
    std::unique_ptr<AnyDriverChecks>);
