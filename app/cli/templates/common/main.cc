// The command: hunt, replay, run, shrink, diff, check, list. `protocol_name --help` explains them.
#include "protocol_name_driver.h"
#include "stampede/testing/declared_main.h"

int main(int argc, char** argv) {
  return stampede::Main<ProtocolName>(argc, argv);
}
