// Process: one start of a program, from its constructors to its exit or the node's crash. It runs
// inside the steps of its node, until a call has to wait.
#ifndef STAMPEDE_POSIX_INTERNAL_PROCESS_H_
#define STAMPEDE_POSIX_INTERNAL_PROCESS_H_

#include <array>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/hosted/internal/calls.h"
#include "stampede/hosted/internal/host.h"
#include "stampede/posix/command.h"
#include "stampede/posix/internal/arena.h"
#include "stampede/posix/internal/console.h"
#include "stampede/posix/internal/description.h"
#include "stampede/posix/internal/excuses.h"
#include "stampede/posix/internal/fiber.h"
#include "stampede/posix/internal/image.h"
#include "stampede/posix/internal/library_state.h"

namespace stampede::posix::internal {

// Something of the C library that a process has open and that is no descriptor: a FILE, a DIR.
class Resource {
 public:
  virtual ~Resource() = default;
  virtual void Flush() {}

  std::uint64_t age = 0;  // how many the process had opened before
};

class Process {
 public:
  // How a process has ended.
  struct End {
    std::string how;          // "it exits with status 1"
    bool is_finding = false;  // whatever came before; `how` is then a claim
  };
  struct Descriptor {
    std::shared_ptr<Description> description;
    bool closes_on_exec = false;
  };
  // As exit, quick_exit and _exit do.
  enum class Exits : std::uint8_t { kNormally, kQuickly, kAtOnce };
  struct ExitHandler {
    void (*plain)(void*) = nullptr;
    void (*with_status)(int, void*) = nullptr;
    void* argument = nullptr;
  };
  using ExitHandlers = std::vector<ExitHandler>;  // the last runs first
  static constexpr int kMostDescriptors = 1'024;

  // It calls `resume` when a sync that it waits for is done.
  Process(hosted::internal::Host& host, MainFunction main, std::string_view name,
          const Command& command, std::function<void()> resume);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process();

  // --- For the kernel.

  // Runs the program until it waits or ends.
  void Resume();
  const std::optional<End>& end() const { return end_; }
  // When it wants to be resumed, if nothing else happens.
  std::optional<LocalTime> wake_at() const { return wake_at_; }
  const char* latest_call() const { return hosted::internal::NameOf(latest_call_); }

  // --- For calls. A crash abandons their frames, so they own no memory while they wait.

  // REQUIRES: a program runs on this thread.
  static Process& Running();
  static bool AnyRuns();
  bool is_running() const;
  hosted::Env& env() const { return host_.env(); }
  hosted::internal::Volume& volume() const { return host_.volume(); }
  hosted::internal::Transport& transport() const { return host_.transport(); }
  Arena& arena() { return arena_; }
  Console& console() { return console_; }

  // Returns false if the deadline comes first.
  bool WaitUntil(absl::FunctionRef<bool()> holds, std::optional<LocalTime> deadline = std::nullopt);
  // Like WaitUntil if `waits`, else it only looks.
  bool Await(absl::FunctionRef<bool()> holds, bool waits,
             std::optional<LocalTime> deadline = std::nullopt);
  // Starts a sync, which calls its argument when it is done. Waits for that if it returns true.
  bool WaitForDisk(absl::FunctionRef<bool(std::function<void()>)> sync);
  // The program has looked for something without waiting. Time passes if it does nothing else.
  void NotePolling();
  // Runs code of the program.
  void CallBack(absl::FunctionRef<void()> code);

  [[noreturn]] void Exit(int status, Exits how);
  [[noreturn]] void Die(std::string how);
  [[noreturn]] void Fail(std::string claim);
  // The simulated libc lacks this use of the current call.
  [[noreturn]] void Lacks(std::string_view what);
  // Raises SIGPIPE, and returns the error of the write if the program survives it.
  Result BrokenPipe();

  // Returns the lowest free descriptor from `least` on.
  Result Open(std::shared_ptr<Description> description, bool closes_on_exec, int least = 0);
  // Null if the descriptor is not open, or refers to something else.
  template <class T = Description>
  T* Find(int number) {
    return IsOpen(number) ? dynamic_cast<T*>(descriptor(number).description.get()) : nullptr;
  }
  bool IsOpen(int number) {
    return 0 <= number && number < descriptors() && descriptor(number).description != nullptr;
  }
  int descriptors() const { return static_cast<int>(descriptors_.size()); }
  // REQUIRES: 0 <= number < kMostDescriptors.
  Descriptor& descriptor(int number);
  void Keep(const void* held, std::unique_ptr<Resource> resource);
  // Flushes all of them, the newest first, as glibc does.
  void FlushResources();
  void SetVariable(std::string_view entry, bool overwrites);

  // The rest of its state, which only calls use.
  std::uint64_t folder = hosted::internal::kRootFolder;  // the current one
  int id = 0;
  int ports = 0;  // that it was given
  mode_t mask = 022;
  std::string gathered;  // the bytes of a call with several buffers
  std::map<const void*, std::unique_ptr<Resource>> resources;  // by what the program holds
  ExitHandlers at_exit;
  ExitHandlers at_exit_of_thread;
  ExitHandlers at_quick_exit;
  Excuses excuses;
  LibraryState library;
  std::map<int, struct sigaction> signal_actions;
  sigset_t blocked_signals{};
  std::map<unsigned, void*> keys;   // of pthread_setspecific
  std::map<char*, char*> mappings;  // begin and end
  random_data random{};
  std::array<std::int32_t, 32> random_state{};
  drand48_data random48{};

 private:
  static void Run(void* process);
  static Result Simulate(hosted::internal::Call call, const hosted::internal::Arguments& arguments);
  char* Copy(std::string_view text);
  void RunHandlers(ExitHandlers& handlers, int status);
  [[noreturn]] void Stop(End end);

  hosted::internal::Host& host_;
  const std::function<void()> resume_;
  const MainFunction main_;
  const Image* const image_;
  Arena arena_;
  Globals globals_;
  Console console_;
  Fiber fiber_;
  std::vector<char*> arguments_;
  std::vector<char*> environment_;  // unless the program has set `environ` to a list of its own
  std::vector<Descriptor> descriptors_;

  hosted::internal::Call latest_call_{};
  std::optional<LocalTime> wake_at_;
  bool syncs_ = false;
  int polls_ = 0;
  std::uint64_t resources_kept_ = 0;
  std::optional<End> end_;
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
void KeepOwnFile(Process& process, std::FILE* file);

void LinkComposedCalls();
void LinkOverrides();

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_PROCESS_H_
