// In guests, rdtsc and cpuid fault. At each switch between two threads that differ in these flags,
// Linux writes CR4 and an MSR (__switch_to_xtra in arch/x86/kernel/process.c). A hypervisor traps
// both writes, which makes a switch two to six times as slow. So the simulator sets the same flags
// on itself while it runs guests.
#ifndef STAMPEDE_KERNEL_TASKS_TRAP_FLAGS_H_
#define STAMPEDE_KERNEL_TASKS_TRAP_FLAGS_H_

namespace stampede::kernel {

// Makes rdtsc and cpuid fault in this thread. If it runs one of them anyway, for example in a
// preloaded allocator, a handler of SIGSEGV clears the flags and the instruction is retried.
//
// Does nothing unless that handler is safe: the process has one thread, and SIGSEGV is neither
// blocked nor handled, as it is under a sanitizer.
//
// Until ClearTrapFlags(), do not start a thread or a process, which would inherit the flags, and do
// not change how SIGSEGV is handled. Avoid real clocks too: a debugger would stop at the fault.
void SetTrapFlags();
// Also removes the handler. Does nothing if the flags are not set.
void ClearTrapFlags();

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_TRAP_FLAGS_H_
