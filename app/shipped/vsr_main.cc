// The command with VSR alone and without its search. `make hunt` builds it, because that takes
// least time.
#include "stampede/replay/driver/new_protocol_driver.h"
#include "stampede/testing/declared_main.h"

namespace stampede {
struct Vsr;
}  // namespace stampede

STAMPEDE_DECLARE_DRIVER(stampede::Vsr);

int main(int argc, char** argv) {
  return stampede::Main<stampede::Vsr>(argc, argv);
}
