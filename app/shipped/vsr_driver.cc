#include "stampede/protocols/vsr_driver.h"

#include "stampede/core/vsr/vsr.h"
#include "stampede/replay/driver/define_driver.h"

STAMPEDE_DECLARE_CHECKS(stampede::Vsr);
STAMPEDE_DEFINE_DRIVER(stampede::Vsr);
