// The memory that the simulator shares with the stubs. One is enough: only one of them runs at a
// time.
#ifndef STAMPEDE_KERNEL_TASKS_STUB_CHANNEL_H_
#define STAMPEDE_KERNEL_TASKS_STUB_CHANNEL_H_

#include <cstdint>

namespace stampede::kernel {

// Only code in the first MiB of the stub reaches the real kernel. CMakeLists.txt links it there.
// ThreadSanitizer leaves that place to programs.
inline constexpr std::uint64_t kStubAt = 0x5670'0000'0000;
inline constexpr std::uint64_t kStubCode = 1 << 20;
inline constexpr std::uint64_t kChannelAt = kStubAt + (1 << 28);
inline constexpr std::uint64_t kStubEnd = kStubAt + (1 << 29);
inline constexpr int kChannelDescriptor = 3;
inline constexpr int kMostGuests = 1'024;
inline constexpr std::int64_t kNanosecondsOfALook = 100;  // at a clock
// `int` with this number takes the place of the instruction pause.
inline constexpr std::int64_t kPauseVector = 0xF3;
// With this flag a thread traps after each instruction.
inline constexpr std::uint64_t kTrapFlag = 0x100;

// A thread of the program.
struct Registers {
  static constexpr int kGeneral = 18;
  std::uint64_t general[kGeneral];  // by the REG_ numbers of <sys/ucontext.h>, up to the flags
  std::uint64_t tls;
  std::uint64_t vector_bytes;
  char vectors[12 << 10];  // as the kernel puts them into the frame of a signal
};

// Why a thread has stopped.
struct Trap {
  int signal;  // SIGSYS for a system call
  int code;
  std::uint64_t address;
};

// What the vDSO tells of the clocks, in nanoseconds.
struct ClockPage {
  std::int64_t uptime;
  std::int64_t wall_ahead;  // of the uptime
  std::int64_t looks;       // that are left until the thread must yield
  std::int64_t pauses;      // the same for those instructions
  std::int64_t has_read_wall;
};

// The single steps after which the stub resumes the thread by itself.
struct SingleSteps {
  static constexpr std::uint64_t kMax = 256;
  std::uint64_t wanted;
  std::uint64_t done;
  std::uint64_t path[kMax];  // where the thread stood after each
};

enum class Order : int {
  kResume,   // go on with `registers`
  kCall,     // make `call` for real
  kMapFile,  // open `path` with the flags call[0], and give it to mmap with the other arguments
  kFork,     // the child takes its turns at call[0]
  kMapFrom,  // new memory lies at call[0] and above
};

struct Channel {
  int turns[kMostGuests];  // futexes. The first is the simulator's
  Order order;
  std::int64_t call[7];
  std::int64_t result;
  char path[64];
  bool traps_remaps;  // mprotect and mremap go to the simulator
  bool lacks_memory;  // some real call has failed with ENOMEM
  Trap trap;
  ClockPage clocks;
  Registers registers;
  SingleSteps steps;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_STUB_CHANNEL_H_
