#ifndef STAMPEDE_INVARIANTS_CONSISTENCY_CHECK_H_
#define STAMPEDE_INVARIANTS_CONSISTENCY_CHECK_H_

#include "stampede/histories/consistency.h"  // IWYU pragma: export

#endif  // STAMPEDE_INVARIANTS_CONSISTENCY_CHECK_H_
