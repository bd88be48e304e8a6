#include "stampede/protocols/abd_driver.h"

#include <memory>

#include "stampede/core/abd/abd.h"
#include "stampede/replay/driver/define_driver.h"

STAMPEDE_DECLARE_CHECKS(stampede::Abd);
STAMPEDE_DEFINE_DRIVER(stampede::Abd);
// For drivers with other invariants: see test_drivers.h.
template stampede::internal::ProtocolTable stampede::internal::TableOf<stampede::Abd>(
    std::unique_ptr<AnyDriverChecks>);
