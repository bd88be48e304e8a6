// Overrides the C library calls that real_world.h watches. The dynamic linker prefers these
// definitions to the C library's, even for calls from shared libraries. They are in a header so
// that only programs with hosted nodes contain them. calls.cc has what they do.
#ifndef STAMPEDE_HOSTED_INTERNAL_REAL_CALLS_H_
#define STAMPEDE_HOSTED_INTERNAL_REAL_CALLS_H_

#include <cstdlib>

#include "stampede/hosted/internal/call_list.h"
#include "stampede/hosted/real_world.h"

namespace stampede::hosted::internal {

inline const bool kTellsOfGuards = TellOfGuards();

}  // namespace stampede::hosted::internal

// A statically linked program must define the macro below: it has no definition to forward to.
#if defined(__GLIBC__) && defined(STAMPEDE_JUMP) && !defined(STAMPEDE_NO_REAL_CALL_WATCH)

#define STAMPEDE_OVERRIDE_WEAKLY(name, kind) \
  asm(STAMPEDE_OVERRIDE(".weak", name, StampedeCall_##name));
STAMPEDE_WATCHED_CALLS(STAMPEDE_OVERRIDE_WEAKLY)
#undef STAMPEDE_OVERRIDE_WEAKLY
#define STAMPEDE_ALIAS_WEAKLY(name, call) \
  asm(STAMPEDE_OVERRIDE(".weak", name, StampedeCall_##call));
STAMPEDE_WATCHED_ALIASES(STAMPEDE_ALIAS_WEAKLY)
#undef STAMPEDE_ALIAS_WEAKLY
// std::random_device reads from the processor directly, and calls none of those functions.
asm(STAMPEDE_OVERRIDE(".weak", _ZNSt13random_device9_M_getvalEv, StampedeCall_random_device));

namespace stampede::hosted::internal {

inline const bool kTrappedBefore = RealCallWatch::TrapSystemCalls();

}  // namespace stampede::hosted::internal

#endif

#endif  // STAMPEDE_HOSTED_INTERNAL_REAL_CALLS_H_
