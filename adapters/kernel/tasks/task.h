// The processes and threads of a program, as the simulated kernel sees them.
#ifndef STAMPEDE_KERNEL_TASKS_TASK_H_
#define STAMPEDE_KERNEL_TASKS_TASK_H_

#include <array>
#include <bit>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <sys/sem.h>
#include <sys/ucontext.h>
#include <utility>
#include <vector>

#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/fiber.h"
#include "stampede/kernel/process.h"
#include "stampede/kernel/tasks/code/endless_loop.h"
#include "stampede/kernel/tasks/elf_file.h"
#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

// Bit n - 1 stands for signal n.
using Signals = std::uint64_t;
constexpr Signals SignalBit(int signal) {
  return Signals{1} << (signal - 1);
}
inline constexpr int kFirstRealTimeSignal = 32;
inline constexpr int kLastSignal = 64;
inline constexpr Signals kUnblockable = SignalBit(SIGKILL) | SignalBit(SIGSTOP);
inline constexpr Signals kFaultSignals =
    SignalBit(SIGSEGV) | SignalBit(SIGBUS) | SignalBit(SIGILL) | SignalBit(SIGFPE);

// The kernel's struct sigaction.
struct Action {
  static constexpr Address kDefault = 0;
  static constexpr Address kIgnores = 1;
  Address handler = kDefault;
  std::uint64_t flags = 0;
  Address restorer = 0;
  Signals mask = 0;
};

// A shared mapping of a file on the disk.
struct MappedFile {
  Address begin = 0;
  Address end = 0;
  std::uint64_t inode = 0;
  std::shared_ptr<OpenFile::KnownFailures> known_failures;
};

// A process.
struct Task {
  // What exec replaces.
  struct Program {
    std::string path;
    std::string name;  // as ps shows it
    std::vector<std::string> arguments;
    std::vector<std::string> environment;
    std::vector<Mapping> mappings;
    std::array<Action, kLastSignal + 1> actions;
    std::vector<MappedFile> mapped_files = {};
    std::map<Address, int> segments = {};  // that shmat has attached
    MemoryLayout layout = {};
    bool has_sanitizer = false;
    // When those that it has opened become valid, by path. While it loads, it has no run to tell.
    std::map<std::string, std::time_t> certificates = {};
    std::set<Address> released_spins = {};  // the heads of loops whose memory somebody has changed
    std::pair<std::uint64_t, std::size_t> planted =
        {};  // the version of Stalls, and `mappings` then
  };
  struct Timer {
    std::optional<LocalTime> at;
    Duration interval;
    clockid_t clock = 0;
    int thread = 0;  // that gets the signal; 0: any
    siginfo_t info = {};
  };

  bool has_ended() const { return guest == nullptr; }
  // Null unless a file is shared at this address.
  const MappedFile* MappedFileAt(Address at) const {
    for (auto one = program.mapped_files.rbegin(); one != program.mapped_files.rend(); ++one) {
      if (one->begin <= at && at < one->end) return &*one;
    }
    return nullptr;
  }
  // Its inode, or 0.
  std::uint64_t FileAt(Address at) const {
    const MappedFile* const file = MappedFileAt(at);
    return file == nullptr ? 0 : file->inode;
  }

  // Null unless the address is code of a file.
  const Mapping* CodeAt(Address at) const {
    for (auto one = program.mappings.rbegin(); one != program.mappings.rend(); ++one) {
      if (one->Holds(at)) return one->code != nullptr ? &*one : nullptr;
    }
    return nullptr;
  }

  int id = 0;
  int parent = 0;  // 0: nobody waits for it
  int group = 0;
  int status = 0;  // as wait(2) gives it
  std::unique_ptr<Guest> guest;
  Program program;
  Process::Own own;
  std::multimap<int, siginfo_t> pending;  // signals that all threads have blocked
  std::map<int, Timer> timers;            // by id; those of setitimer are negative
  std::int64_t processor_time = 0;        // in nanoseconds
  std::int64_t started_at = 0;            // in nanoseconds of uptime
  int parent_death_signal = 0;            // PR_SET_PDEATHSIG
};

struct RecordLock;

struct Thread {
  // What a fork copies.
  struct Context {
    Registers registers;
    std::optional<Trap> trap;  // that has yet to be handled
    Signals blocked = 0;
    stack_t signal_stack = {nullptr, SS_DISABLE, 0};
    Address clears = 0;       // a futex that its end clears and wakes
    Address robust_list = 0;  // set_robust_list(2)
  };

  // What it waits for in semop.
  struct Semaphores {
    int set = 0;
    std::span<const sembuf> operations;
    const sembuf* waits = nullptr;  // the first that cannot be done; null once all are
    int error = 0;
  };

  // How it waits in a loop without a call.
  struct Spin {
    std::size_t steps = 128;               // that the search for such a loop begins with
    EndlessLoop loop;                      // the latest
    std::pair<LocalTime, int> often = {};  // how often it has begun to wait at that time
    std::set<Address> seen = {};           // the instructions of the latest search
    int guesses = 0;                       // since its latest call
    bool waits = false;
    bool pauses = false;  // it has just given way in a loop with that instruction
    std::string memory;   // what the loop read when that began
    Duration in_vain;     // for how long it has waited in this loop
  };

  std::uint64_t general(int place) const { return context.registers.general[place]; }
  std::uint64_t& general(int place) { return context.registers.general[place]; }
  unsigned processor() const { return static_cast<unsigned>(std::countr_zero(processors)); }

  std::shared_ptr<Task> task;
  int id = 0;
  int number_in_node = 0;
  Context context{};
  std::multimap<int, siginfo_t> pending;
  int foreign_signal = 0;  // sent by another process; its handler is running
  bool has_ended = false;
  std::int64_t processor_time = 0;               // as in Task
  std::string name;                              // if it has set one
  std::uint64_t processors = ~std::uint64_t{0};  // a bit for each on which it may run
  bool was_moved = false;  // `processors` was set since its latest stall began

  // The current call. Its handler owns no memory while it waits, so all that it needs is here.
  std::int64_t number = -1;
  std::array<std::int64_t, 6> arguments{};
  std::vector<std::unique_ptr<char[]>> buffers;
  std::string gathered;
  std::shared_ptr<Description> used;  // another thread may close its descriptor
  std::shared_ptr<Description> also_used;
  std::optional<Signals> blocked_afterwards;
  bool was_interrupted = false;

  // How it waits.
  std::optional<LocalTime> deadline;
  std::uint64_t looked_at = 0;  // the count of changes at which it last could not go on
  Address futex = 0;
  const RecordLock* lock = nullptr;
  Semaphores semaphores;
  bool syncs = false;
  LocalTime sync_began;
  int polls = 0;
  Spin spin;
  std::optional<std::pair<CodeFile*, Address>> stalls_at;
  std::optional<std::string> untold_stall;  // its line for the story
  std::string line;                         // what it has written of one, if it has a sanitizer
  std::unique_ptr<char[]> stack;
  std::optional<Fiber> fiber;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_TASK_H_
