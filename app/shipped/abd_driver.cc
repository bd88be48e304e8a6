#include "stampede/protocols/abd_driver.h"

#include "stampede/core/abd/abd.h"
#include "stampede/replay/driver/define_driver.h"

STAMPEDE_DECLARE_CHECKS(stampede::Abd);
STAMPEDE_DEFINE_DRIVER(stampede::Abd);
