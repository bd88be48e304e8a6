// The watch on system calls, for those that pass the overrides of real_calls.h: the C library's own
// calls of itself, other functions, and assembly. It uses the syscall user dispatch of Linux 5.11.
#ifndef STAMPEDE_HOSTED_INTERNAL_SYSTEM_CALLS_H_
#define STAMPEDE_HOSTED_INTERNAL_SYSTEM_CALLS_H_

#include <cstdint>
#include <string>

namespace stampede::hosted::internal {

// Whether this thread has the trap.
bool HasTrap();
// Completes "The kernel reports no system calls", such as "under a debugger". Null if it does.
const char* WhyNoTrap();
// While it is set, a system call with an effect outside is refused, and RealCallWatch learns of it.
void SetTrap(bool set);

// Whether the system call leaves the world outside the process as it is, and tells nothing of it.
bool IsHarmless(std::int64_t number, const std::int64_t* arguments);
// "openat"
std::string NameOfSystemCall(std::int64_t number);
// "hosted code makes no system call with an effect outside: openat"
const char* ClaimOfSystemCall(std::int64_t number);

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_SYSTEM_CALLS_H_
