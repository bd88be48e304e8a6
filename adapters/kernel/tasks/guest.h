// Guest: a real process that holds the stub, and the memory of one process of a program.
#ifndef STAMPEDE_KERNEL_TASKS_GUEST_H_
#define STAMPEDE_KERNEL_TASKS_GUEST_H_

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <sys/ucontext.h>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/kernel/tasks/stub/channel.h"

namespace stampede::kernel {

using Address = std::uint64_t;
inline constexpr Address kPageBytes = 4'096;

// A change of one byte of code.
struct Patch {
  Address at = 0;
  char from = 0;
  char to = 0;
};
inline constexpr char kBreakpoint = '\xCC';  // int3

// A descriptor of the simulator.
class RealFile {
 public:
  explicit RealFile(int number) : number_(number) {}
  RealFile(const RealFile&) = delete;
  RealFile& operator=(const RealFile&) = delete;
  ~RealFile();

  // A file without a name.
  static std::shared_ptr<RealFile> InMemory(std::string_view bytes);
  // If it is set, InMemory() adds each file to this list.
  static std::vector<std::shared_ptr<RealFile>>*& Noted();
  int number() const { return number_; }

 private:
  int number_;
};

// Their places in Registers::general, in the order in which instructions number them.
inline constexpr std::array<int, 16> kGeneralRegisters = {
    REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP, REG_RSI, REG_RDI,
    REG_R8,  REG_R9,  REG_R10, REG_R11, REG_R12, REG_R13, REG_R14, REG_R15};

void CopyRegisters(const Registers& from, Registers& to);

class Stage;

class Guest {
 public:
  // Its memory is empty. `registers` get the state of a new program. An error says what this
  // machine lacks.
  static absl::StatusOr<std::unique_ptr<Guest>> Blank(Registers& registers);

  Guest(const Guest&) = delete;
  Guest& operator=(const Guest&) = delete;
  ~Guest();

  // Calls `call` in a fork of this process, which may fork the guests of this thread, but not run
  // them. If the fork dies, this process dies in the same way. Returns nothing if there is no room
  // for a fork. REQUIRES: the process has one thread.
  static std::optional<std::string> CallInFork(const std::function<std::string()>& call);
  // The same for a thread and those forks, and another for any other thread or child.
  static const void* Family();
  // Whether a limit of the host, such as ulimit -v, has made a call of some guest fail. That stays
  // so, because later runs fork from processes that earlier ones have loaded.
  static bool HasHostRefusedMemory();

  pid_t id() const { return id_; }
  // False in those forks, for the guests that they have inherited.
  bool is_own() const;
  // Null if the machine has no room for another process.
  std::unique_ptr<Guest> Fork();
  // Makes this object stand for a fork of its process. Its address must stay, because a call that
  // waits, such as select, still points to it. Returns false if Fork() fails.
  bool ReplaceByFork();
  // Runs the thread until it makes a call or faults. The signal is SIGKILL if the process is gone.
  // The stub makes the calls about memory itself; with `traps_remaps`, not mprotect and mremap.
  // REQUIRES: a TurnsInARow exists.
  Trap Run(Registers& registers, ClockPage& clocks, bool traps_remaps);
  // Makes one of those two, munmap or madvise. `call` has its number and its arguments.
  std::int64_t Remap(std::initializer_list<std::int64_t> call) { return Give(Order::kCall, call); }
  // Until EndSingleSteps(), Run() continues past up to `count` traps of kTrapFlag, or fewer if
  // there is no room for their addresses.
  void BeginSingleSteps(std::size_t count);
  // Returns where the thread stood at each of those traps. The next Run() may overwrite it.
  std::span<const Address> EndSingleSteps();

  // If not 0, Run() ends after so many milliseconds with a SIGTRAP of the code SI_USER. That
  // may also come at the beginning of the next Run().
  int interrupts_after = 0;
  // If set, it gets the instruction and the stack of a thread that computes for long.
  std::function<void(Address instruction, Address stack)> on_long_turn;

  // The real processor time that it has taken.
  std::chrono::nanoseconds ProcessorTime() const;

  // These return how many bytes there were before the first bad address.
  std::size_t Read(Address from, std::span<char> bytes) const;
  std::size_t Write(Address to, std::string_view bytes) const;
  // Changes code at `bias` plus these addresses, which ascend. It leaves out a byte that is not
  // `from`.
  void Apply(std::span<const Patch> patches, Address bias);
  // Whether the host has refused that.
  bool cannot_be_patched() const;
  // The stub chooses addresses from this one on.
  void MapFrom(Address at) { Give(Order::kMapFrom, {static_cast<std::int64_t>(at)}); }
  // As mmap(2); without a file the memory is anonymous. Returns the address, or minus an errno.
  std::int64_t Map(Address at, std::uint64_t size, int protection, int flags,
                   const RealFile* file = nullptr, std::uint64_t offset = 0);

 private:
  friend class Stage;

  Guest(Stage& stage, int slot, pid_t id);
  std::int64_t Give(Order order, std::initializer_list<std::int64_t> call = {});
  void AwaitTurn();
  bool HasEnded() const;
  void Sample();
  void FollowCore();

  Stage& stage_;
  int slot_;
  pid_t id_;
  pid_t maker_;
  bool is_gone_ = false;
  int core_ = -1;
  std::unique_ptr<RealFile> memory_;  // /proc/PID/mem
};

// While one exists, this thread and its guests stay on one core, which no other hunt has claimed.
// A turn that goes to another core takes three times as long.
class OnOneCore {
 public:
  OnOneCore();
  OnOneCore(const OnOneCore&) = delete;
  OnOneCore& operator=(const OnOneCore&) = delete;
  ~OnOneCore();
};

// The scope of some calls of Guest::Run(), within one step. From the first of them to its end, the
// rules of SetTrapFlags() apply. Its end checks the guests' memory against the limit.
class TurnsInARow {
 public:
  TurnsInARow() = default;
  TurnsInARow(const TurnsInARow&) = delete;
  TurnsInARow& operator=(const TurnsInARow&) = delete;
  ~TurnsInARow();
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_GUEST_H_
