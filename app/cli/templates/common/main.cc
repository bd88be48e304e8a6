// Provides hunt, replay, run, shrink, diff, check and list. See `protocol_name --help`.
#include "protocol_name_driver.h"
#include "stampede/testing/declared_main.h"

int main(int argc, char** argv) {
  return stampede::Main<ProtocolName>(argc, argv);
}
