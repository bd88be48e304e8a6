// Main() for protocols that are declared by STAMPEDE_DECLARE_DRIVER and compiled elsewhere, as
// stampede_add_protocol does. A source with this header compiles in a moment. Link stampede::main.
#ifndef STAMPEDE_TESTING_DECLARED_MAIN_H_
#define STAMPEDE_TESTING_DECLARED_MAIN_H_

#include "stampede/cli/protocol_makers.h"

namespace stampede {

// Runs the command that the arguments name, and returns its exit code: 0 nothing found, 1 a
// violation, 2 bad usage or input, 3 nondeterminism or an internal defect, 4 undecided, 5 a
// required mark or fault never occurred, 130 interrupted. The first protocol is the default.
// Members that a protocol omits (invariants, defects, settings, marks) get the defaults of
// core/protocol.h and InvariantsOf.
//
// `explore` is available only for protocols with a STAMPEDE_DECLARE_EXPLORER (explore/explorer.h).
template <class... P>
int Main(int argc, const char* const* argv) {
  static_assert(sizeof...(P) > 0, "Main needs a protocol");
  return internal::RunMain(argc, argv, {internal::MakersOf<P>()...});
}

}  // namespace stampede

#endif  // STAMPEDE_TESTING_DECLARED_MAIN_H_
