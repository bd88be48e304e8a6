#include "stampede/kernel/tasks/trap_flags.h"

#include <asm/prctl.h>
#include <cerrno>
#include <csignal>
#include <sys/prctl.h>
#include <sys/single_threaded.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stampede::kernel {
namespace {

// Only a process with one thread writes it.
volatile std::sig_atomic_t has_trap_flags = 0;

// The instruction runs again after the return. If the flags did not cause the fault, it then ends
// the process at its own address, as if there had been no handler.
void OnOwnFault(int signal, siginfo_t* info, void*) {
  const int error = errno;
  ClearTrapFlags();
  if (info->si_code <= 0) std::raise(signal);  // it was sent, and so would not come again
  errno = error;
}

}  // namespace

void SetTrapFlags() {
  struct sigaction action = {};
  sigset_t blocked;
  if (__libc_single_threaded == 0 || sigaction(SIGSEGV, nullptr, &action) != 0 ||
      action.sa_handler != SIG_DFL || pthread_sigmask(SIG_BLOCK, nullptr, &blocked) != 0 ||
      sigismember(&blocked, SIGSEGV) != 0)
    return;
  action.sa_flags = SA_SIGINFO;
  action.sa_sigaction = OnOwnFault;
  has_trap_flags = 1;
  if (sigaction(SIGSEGV, &action, nullptr) != 0) return;
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0);  // where this fails, it has failed for guests too
}

void ClearTrapFlags() {
  if (has_trap_flags == 0) return;
  prctl(PR_SET_TSC, PR_TSC_ENABLE);
  syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1);
  std::signal(SIGSEGV, SIG_DFL);
  has_trap_flags = 0;
}

}  // namespace stampede::kernel
