#include "rust_log.h"
#include "stampede/replay/driver/typed_protocol_driver.h"

STAMPEDE_DEFINE_DRIVER(RustCluster);
