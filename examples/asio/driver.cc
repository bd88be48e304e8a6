#include "stampede/replay/driver/typed_protocol_driver.h"
#include "store_cluster.h"

STAMPEDE_DEFINE_DRIVER(StoreCluster);
