// The command: hunts the store, and replays the records of a real cluster.
#include "stampede/replay/driver/new_protocol_driver.h"
#include "stampede/testing/declared_main.h"
#include "store.h"

STAMPEDE_DECLARE_DRIVER(ReplicatedStore);

int main(int argc, char** argv) {
  return stampede::Main<ReplicatedStore>(argc, argv);
}
