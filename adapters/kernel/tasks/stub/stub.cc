// The stub: all of our code that lives in a program's process. It has no C library. A seccomp
// filter turns each system call of the program into SIGSYS, and the handler gives the turn to the
// simulator. The process has one real thread; the simulator holds the registers of the program's.
#include <asm/prctl.h>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/ucontext.h>

#include "stampede/kernel/tasks/stub/channel.h"

namespace stampede::kernel {
namespace {

using Word = std::int64_t;

constexpr Word kPage = 4'096;
constexpr Word kHeapAt = 0x5600'0000'0000;
constexpr Word kLowBegins = 0x4000'0000;

int slot = 1;
Word low_address = kLowBegins;  // all from kLowBegins up to here is mapped
Word unused_address = 0x2000'0000'0000;
Word heap_end = kHeapAt;
std::uint64_t tls = 0;

Channel& TheChannel() {
  return *reinterpret_cast<Channel*>(kChannelAt);  // NOLINT(performance-no-int-to-ptr)
}

Word Raw(Word number, Word a = 0, Word b = 0, Word c = 0, Word d = 0, Word e = 0, Word f = 0) {
  asm volatile("mov %4, %%r10; mov %5, %%r8; mov %6, %%r9; syscall"
               : "+a"(number)
               : "D"(a), "S"(b), "d"(c), "r"(d), "r"(e), "r"(f)
               : "rcx", "r8", "r9", "r10", "r11", "memory");
  if (number == -ENOMEM) TheChannel().lacks_memory = true;
  return number;
}
Word At(const void* pointer) {
  return reinterpret_cast<Word>(pointer);
}
void Copy(void* to, const void* from, std::uint64_t size) {
  asm volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
}

// --- Memory. We choose every address, so the kernel's randomization does not matter. -------------

Word Pages(Word size) {
  return (size + kPage - 1) & -kPage;
}
bool IsOurs(Word begin, Word size) {
  return begin < Word{kStubEnd} && begin + size > Word{kStubAt};
}
Word NewAddress(Word size) {
  const Word address = unused_address;
  unused_address += Pages(size);
  return address;
}

// MAP_32BIT gets the lowest room in the second GiB, as on Linux. LuaJIT needs that.
Word MapLow(Word size, Word protection, Word flags, Word file, Word offset) {
  for (Word at = low_address; at + size <= 2 * kLowBegins; at += 16 * kPage) {
    const Word result = Raw(SYS_mmap, at, size, protection, flags, file, offset);
    if (result == at && at == low_address) low_address += Pages(size);
    if (result != -EEXIST) return result;
  }
  return -ENOMEM;
}

Word Map(Word at, Word size, Word protection, Word flags, Word file, Word offset) {
  if ((flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) != 0)
    return IsOurs(at, size) ? -ENOMEM : Raw(SYS_mmap, at, size, protection, flags, file, offset);
  // What these allow depends on the machine.
  if ((flags & MAP_HUGETLB) != 0 || size < 0 || size > Word{1} << 44) return -ENOMEM;
  flags = (flags & ~Word{MAP_LOCKED}) | MAP_FIXED_NOREPLACE | MAP_NORESERVE;
  const bool is_low = (flags & MAP_32BIT) != 0;
  if (at != 0 && !IsOurs(at, size) && (!is_low || at + size <= 2 * kLowBegins) &&
      Raw(SYS_mmap, at, size, protection, flags, file, offset) == at)
    return at;
  if (is_low) return MapLow(size, protection, flags, file, offset);
  Word result = -EEXIST;
  while (result == -EEXIST)
    result = Raw(SYS_mmap, NewAddress(size), size, protection, flags, file, offset);
  return result;
}

Word Remap(Word at, Word size, Word new_size, Word flags, Word to) {
  if ((flags & MREMAP_FIXED) != 0)
    return IsOurs(to, new_size) ? -ENOMEM : Raw(SYS_mremap, at, size, new_size, flags, to);
  if (new_size <= size || (flags & MREMAP_MAYMOVE) == 0) return Raw(SYS_mremap, at, size, new_size);
  to = Map(0, new_size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return to < 0 ? to : Raw(SYS_mremap, at, size, new_size, flags | MREMAP_FIXED, to);
}

Word MoveBreak(Word end) {
  const Word more = Pages(end) - Pages(heap_end);
  if (end < kHeapAt) return heap_end;
  if (more < 0) Raw(SYS_munmap, Pages(end), -more);
  constexpr Word kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;
  if (more > 0 && Map(Pages(heap_end), more, PROT_READ | PROT_WRITE, kFlags, -1, 0) < 0)
    return heap_end;
  return heap_end = end;
}

// Makes a call about anonymous memory. Returns false if it is another.
bool MakeHere(const Word* call, Word& result) {
  const Word number = call[0];
  if (number == SYS_brk) {
    result = MoveBreak(call[1]);
  } else if (number == SYS_mmap && (call[4] & MAP_ANONYMOUS) != 0) {
    result = Map(call[1], call[2], call[3], call[4], -1, 0);
  } else if (number != SYS_munmap && number != SYS_mprotect && number != SYS_mremap &&
             number != SYS_madvise) {
    return false;
  } else if (IsOurs(call[1], call[2])) {
    result = -EINVAL;
  } else if (number == SYS_mremap) {
    result = Remap(call[1], call[2], call[3], call[4], call[5]);
  } else if (number == SYS_madvise) {  // what MADV_FREE leaves depends on the machine's load
    const bool frees = call[3] == MADV_DONTNEED || call[3] == MADV_FREE;
    const bool acts = call[3] == MADV_REMOVE || call[3] == MADV_WIPEONFORK ||
                      call[3] == MADV_KEEPONFORK || call[3] == MADV_DONTFORK ||
                      call[3] == MADV_DOFORK;
    result = frees || acts ? Raw(number, call[1], call[2], frees ? MADV_DONTNEED : call[3]) : 0;
  } else {
    result = Raw(number, call[1], call[2], call[3]);
  }
  const bool unmaps = number == SYS_munmap || number == SYS_mremap;
  if (unmaps && call[1] >= kLowBegins && call[1] < low_address) low_address = call[1] & -kPage;
  return true;
}

// --- Turns ---------------------------------------------------------------------------------------

// Gives the turn to the simulator, and obeys it until it resumes a thread.
void Obey(Channel& channel) {
  for (bool answers = true;;) {
    if (answers) {
      __atomic_store_n(&channel.turns[0], 1, __ATOMIC_RELEASE);
      Raw(SYS_futex, At(&channel.turns[0]), FUTEX_WAKE, 1);
    }
    while (__atomic_exchange_n(&channel.turns[slot], 0, __ATOMIC_ACQUIRE) == 0)
      Raw(SYS_futex, At(&channel.turns[slot]), FUTEX_WAIT, 0);
    answers = true;
    const Word* const call = channel.call;
    if (channel.order == Order::kResume) return;
    if (channel.order == Order::kCall) {
      if (!MakeHere(call, channel.result))
        channel.result = Raw(call[0], call[1], call[2], call[3], call[4], call[5], call[6]);
    } else if (channel.order == Order::kMapFile) {
      const Word file = Raw(SYS_open, At(channel.path), call[0]);
      channel.result = file < 0 ? file : Map(call[1], call[2], call[3], call[4], file, call[6]);
      Raw(SYS_close, file);
    } else if (channel.order == Order::kMapFrom) {
      // The real stack and vDSO lie there, at random places. Nothing uses them any more.
      Raw(SYS_munmap, unused_address = call[0], 0x7FFF'FFFF'F000 - call[0]);
    } else {
      const int of_child = static_cast<int>(call[0]);
      const Word child = Raw(SYS_clone, CLONE_PARENT | SIGCHLD);
      answers = child != 0;
      if (answers) channel.result = child;
      if (!answers) slot = of_child;
      if (!answers) Raw(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    }
  }
}

void OnTrap(int signal, siginfo_t* info, ucontext_t* context) {
  greg_t* const live = context->uc_mcontext.gregs;
  const Word call[] = {live[REG_RAX], live[REG_RDI], live[REG_RSI],
                       live[REG_RDX], live[REG_R10], live[REG_R8]};
  Channel& channel = TheChannel();
  // The error code of a general protection fault names the vector: the Intel manual, volume
  // 3, 6.13.
  if (signal == SIGSEGV && info->si_code == SI_KERNEL && live[REG_ERR] == kPauseVector * 8 + 2 &&
      channel.clocks.pauses > 0) {
    --channel.clocks.pauses;
    live[REG_RIP] += 2;
    return;
  }
  if (SingleSteps& steps = channel.steps;
      signal == SIGTRAP && info->si_code == TRAP_TRACE && steps.done < steps.wanted) {
    steps.path[steps.done++ % SingleSteps::kMax] = static_cast<std::uint64_t>(live[REG_RIP]);
    live[REG_EFL] |= greg_t{kTrapFlag};  // popf may have cleared it
    return;
  }
  // Shared memory must not get into a process that is kept for later starts.
  const bool is_wanted = call[0] == SYS_mmap ? (call[4] & MAP_TYPE) != MAP_PRIVATE
                                             : channel.traps_remaps && (call[0] == SYS_mprotect ||
                                                                        call[0] == SYS_mremap);
  const bool may_change_file = call[0] == SYS_madvise && call[3] == MADV_REMOVE;
  if (Word result = 0;
      signal == SIGSYS && !is_wanted && !may_change_file && MakeHere(call, result)) {
    live[REG_RAX] = result;
    return;
  }
  Registers& saved = channel.registers;
  // struct _fpx_sw_bytes in <asm/sigcontext.h> lies at byte 464, and begins with a magic number.
  const auto* const words = reinterpret_cast<const std::uint32_t*>(context->uc_mcontext.fpregs);
  const std::uint64_t vector_bytes = words[116] == FP_XSTATE_MAGIC1 ? words[117] : 512;
  if (vector_bytes > sizeof(saved.vectors)) Raw(SYS_exit_group, 1);
  channel.trap = {signal, info->si_code, reinterpret_cast<std::uint64_t>(info->si_addr)};
  Copy(saved.general, live, sizeof(saved.general));
  Copy(saved.vectors, words, saved.vector_bytes = vector_bytes);
  saved.tls = tls;
  Obey(channel);
  Copy(live, saved.general, sizeof(saved.general));
  Copy(context->uc_mcontext.fpregs, saved.vectors, vector_bytes);
  if (saved.tls != tls) Raw(SYS_arch_prctl, ARCH_SET_FS, static_cast<Word>(tls = saved.tls));
}

extern "C" void StampedeReturn();
asm(".text; StampedeReturn: mov $15, %eax; syscall");  // rt_sigreturn

constexpr std::uint32_t kAddress = offsetof(seccomp_data, instruction_pointer);
sock_filter filter[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kAddress + 4),
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kStubAt >> 32, 0, 3),
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, kAddress),
    BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, kStubCode, 1, 0),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP),
};
char stack[64 << 10];

}  // namespace

extern "C" [[gnu::force_align_arg_pointer]] void _start() {  // NOLINT: the linker's name
  if (Raw(SYS_mmap, kChannelAt, sizeof(Channel), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED,
          kChannelDescriptor) < 0)
    Raw(SYS_exit_group, 1);
  if (Raw(SYS_close_range, 0, ~0U) != 0) {  // before Linux 5.9
    for (int number = 0; number < 1'024; ++number) Raw(SYS_close, number);
  }
  const stack_t own_stack = {stack, 0, sizeof(stack)};
  Raw(SYS_sigaltstack, At(&own_stack));
  constexpr Word kHasRestorer = 0x04000000;
  // The simulator interrupts the program with SIGTRAP, and must not hit the handler.
  const Word action[] = {reinterpret_cast<Word>(OnTrap), SA_SIGINFO | SA_ONSTACK | kHasRestorer,
                         reinterpret_cast<Word>(StampedeReturn), Word{1} << (SIGTRAP - 1)};
  // The others stay blocked, so that Ctrl-C reaches only the simulator.
  Word blocked = ~Word{0};
  constexpr int kTraps[] = {SIGILL, SIGTRAP, SIGBUS, SIGFPE, SIGSEGV, SIGSYS};
  for (const int signal : kTraps) {
    Raw(SYS_rt_sigaction, signal, At(action), 0, sizeof(blocked));
    blocked &= ~(Word{1} << (signal - 1));
  }
  Raw(SYS_rt_sigprocmask, SIG_SETMASK, At(&blocked), 0, sizeof(blocked));
  const sock_fprog program = {sizeof(filter) / sizeof(filter[0]), filter};
  // Before Linux 5.16 a filter would also switch off speculation, which slows the program.
  if (Raw(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1) != 0 ||
      Raw(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, At(&program)) != 0)
    Raw(SYS_exit_group, 1);
  __builtin_trap();  // the first turn of the simulator
}

}  // namespace stampede::kernel
