// The simulated libc is a front on the kernel, and uses its names. No user includes this header.
#ifndef STAMPEDE_POSIX_INTERNAL_KERNEL_NAMES_H_
#define STAMPEDE_POSIX_INTERNAL_KERNEL_NAMES_H_

#include "stampede/kernel/sanitizer.h"

namespace stampede::posix::internal {
using namespace kernel;  // NOLINT(google-build-using-namespace)
}

#endif  // STAMPEDE_POSIX_INTERNAL_KERNEL_NAMES_H_
