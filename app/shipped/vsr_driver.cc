#include "stampede/protocols/vsr_driver.h"

#include <memory>

#include "stampede/core/vsr/vsr.h"
#include "stampede/replay/driver/define_driver.h"

STAMPEDE_DECLARE_CHECKS(stampede::Vsr);
STAMPEDE_DEFINE_DRIVER(stampede::Vsr);
// For drivers with other invariants: see test_drivers.h.
template stampede::internal::ProtocolTable stampede::internal::TableOf<stampede::Vsr>(
    std::unique_ptr<AnyDriverChecks>);
