// LinkedProcess: one start of a program that is linked into the hunt, from its constructors to its
// exit or the node's crash. It has one thread, and runs on the simulated libc.
#ifndef STAMPEDE_POSIX_INTERNAL_LINKED_PROCESS_H_
#define STAMPEDE_POSIX_INTERNAL_LINKED_PROCESS_H_

#include <array>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/hosted/internal/calls.h"
#include "stampede/hosted/internal/host.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/fiber.h"
#include "stampede/kernel/process.h"
#include "stampede/posix/command.h"
#include "stampede/posix/internal/arena.h"
#include "stampede/posix/internal/console.h"
#include "stampede/posix/internal/image.h"
#include "stampede/posix/internal/kernel_names.h"
#include "stampede/posix/internal/library_state.h"

namespace stampede::posix::internal {

// Something of the C library that a process has open and that is no descriptor: a FILE, a DIR.
class Resource {
 public:
  virtual ~Resource() = default;
  virtual Result Flush() { return 0; }

  std::uint64_t age = 0;  // how many the process had opened before
};

class LinkedProcess final : public Process {
 public:
  // As exit, quick_exit and _exit do.
  enum class Exits : std::uint8_t { kNormally, kQuickly, kAtOnce };
  struct ExitHandler {
    void (*plain)(void*) = nullptr;
    void (*with_status)(int, void*) = nullptr;
    void* argument = nullptr;
  };
  using ExitHandlers = std::vector<ExitHandler>;  // the last runs first

  LinkedProcess(System& system, MainFunction main, std::string_view name, const Command& command);
  ~LinkedProcess() override;

  void Resume() override;
  const char* latest_call() const override { return hosted::internal::NameOf(latest_call_); }
  bool WaitUntil(absl::FunctionRef<bool()> holds, std::optional<LocalTime> deadline) override;
  bool WaitForDisk(absl::FunctionRef<bool(std::function<void()>)> sync) override;
  void NotePolling() override;
  bool is_alone() const override { return true; }
  std::optional<Duration> processor_time() const override;
  Result BrokenPipe() override;
  void Print(std::string_view text) override;
  void* Allocate(std::size_t size) override { return arena_.Allocate(size); }

  // REQUIRES: a program runs on this thread.
  static LinkedProcess& Running();
  static bool AnyRuns();
  Arena& arena() { return arena_; }

  // Runs code of the program.
  void CallBack(absl::FunctionRef<void()> code);
  // Runs the handler of the signal, or ignores it. Returns false if its action is the default.
  bool Handle(int signal);
  [[noreturn]] void Exit(int status, Exits how);
  // Only a fault of its disk excuses this end. kMayExit does not.
  [[noreturn]] void Abort(const std::string& how);

  void Keep(const void* held, std::unique_ptr<Resource> resource);
  // Flushes all of them, the newest first, as glibc does. Returns the last error, or 0.
  Result FlushResources();
  void SetVariable(std::string_view entry, bool overwrites);

  // The rest of its state, which only calls use.
  std::map<const void*, std::unique_ptr<Resource>> resources;  // by what the program holds
  ExitHandlers at_exit;
  ExitHandlers at_exit_of_thread;
  ExitHandlers at_quick_exit;
  LibraryState library;
  std::map<int, struct sigaction> signal_actions;
  sigset_t blocked_signals{};
  std::map<unsigned, void*> keys;   // of pthread_setspecific
  std::map<char*, char*> mappings;  // begin and end
  std::set<const void*> freed_library_blocks;
  random_data random{};
  std::array<std::int32_t, 32> random_state{};
  drand48_data random48{};

 private:
  static void Run(void* process);
  static Result Simulate(hosted::internal::Call call, const hosted::internal::Arguments& arguments);
  char* Copy(std::string_view text);
  void RunHandlers(ExitHandlers& handlers, int status);
  void Abandon() override;

  Own table_;
  std::string room_;
  const MainFunction main_;
  const Image* const image_;
  Arena arena_;
  Globals globals_;
  Console console_;
  Fiber fiber_;
  std::vector<char*> arguments_;
  std::vector<char*> environment_;  // unless the program has set `environ` to a list of its own

  hosted::internal::Call latest_call_{};
  bool syncs_ = false;
  int polls_ = 0;  // since it last waited
  std::int64_t all_polls_ = 0;
  std::uint64_t resources_kept_ = 0;
};

// During its lifetime calls and allocations are the real ones. The simulation's own code needs one
// wherever the program calls it.
class Outside {
 public:
  Outside() = default;
  Outside(const Outside&) = delete;
  Outside& operator=(const Outside&) = delete;
  ~Outside() {
    hosted::internal::current_simulator = simulator_;
    current_arena = arena_;
  }

 private:
  const hosted::internal::Simulator simulator_ =
      std::exchange(hosted::internal::current_simulator, nullptr);
  Arena* const arena_ = std::exchange(current_arena, nullptr);
};

// Takes over a FILE of fopencookie or fmemopen, which the hunt would flush otherwise.
void KeepOwnFile(LinkedProcess& process, std::FILE* file);

// Each is in the source of its name.
void AddLibraryCalls(CallTable& table);
void AddLookupCalls(CallTable& table);
void AddProcessCalls(CallTable& table);
void AddStdioCalls(CallTable& table);

void LinkComposedCalls();
void LinkOverrides();

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_LINKED_PROCESS_H_
