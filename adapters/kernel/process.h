// Process: what the handlers of calls know of the program that makes the current call. It runs
// inside the steps of its node, until a call has to wait. stampede/posix runs a program that is
// linked into the hunt; tasks/machine.h runs binaries, with all their processes and threads.
#ifndef STAMPEDE_KERNEL_PROCESS_H_
#define STAMPEDE_KERNEL_PROCESS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <sys/resource.h>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/hosted/internal/host.h"
#include "stampede/kernel/allowed_exits.h"
#include "stampede/kernel/clocks.h"
#include "stampede/kernel/command.h"
#include "stampede/kernel/description.h"
#include "stampede/kernel/disk/mount.h"

namespace stampede::kernel {

// What the kernel of a node keeps from one start of the program to the next.
struct System {
  hosted::internal::Host& host;
  Hazards hazards;
  Traits traits;
  Clocks clocks = {};
  std::optional<LocalTime> ports_taken_until = {};
  std::uint64_t calls = 0;            // that binaries have made
  std::uint64_t stops = 0;            // grows while the processes are stopped
  std::function<void()> resume = {};  // call it when a sync that the program waits for is done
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
  // What a fork copies.
  struct Own {
    std::vector<Descriptor> descriptors;
    int most_descriptors = 0;
    std::uint64_t folder = hosted::internal::kRootFolder;  // the current one
    std::string mounted_folder;                            // takes its place, if it is not empty
    mode_t mask = 022;
    std::map<int, rlimit> limits = {};  // that were set, but for that of descriptors
  };
  static constexpr uid_t kUser = 1'000;  // also its group

  explicit Process(System& system);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  // REQUIRES: all descriptions are gone.
  virtual ~Process() = default;

  // --- For the kernel.

  // Runs the program until it waits or ends.
  virtual void Resume() = 0;
  const std::optional<End>& end() const { return end_; }
  // When it wants to be resumed, if nothing else happens.
  std::optional<LocalTime> wake_at() const { return wake_at_; }
  virtual const char* latest_call() const = 0;

  // --- For calls. A crash abandons their frames, so they own no memory while they wait.

  System& system() const { return system_; }
  hosted::Env& env() const { return system_.host.env(); }
  NodeId node() const { return system_.host.node(); }
  hosted::internal::Volume& volume() const { return system_.host.volume(); }
  hosted::internal::Transport& transport() const { return system_.host.transport(); }
  Own& own() const { return *own_; }
  // Room for the bytes of a call with several buffers.
  std::string& gathered() const { return *gathered_; }

  // Returns false if the deadline comes first, or a signal.
  virtual bool WaitUntil(absl::FunctionRef<bool()> holds, std::optional<LocalTime> deadline) = 0;
  // Like WaitUntil if `waits`, else it only looks.
  bool Await(absl::FunctionRef<bool()> holds, bool waits,
             std::optional<LocalTime> deadline = std::nullopt);
  // Starts a sync, which calls its argument when it is done. Waits for that if it returns true.
  virtual bool WaitForDisk(absl::FunctionRef<bool(std::function<void()>)> sync) = 0;
  // The program has looked for something without waiting. Time passes if it does nothing else.
  virtual void NotePolling() = 0;
  // Whether no other thread or process can end a wait.
  virtual bool is_alone() const = 0;
  // The processor time that it has used. Without it, those clocks follow CLOCK_MONOTONIC.
  virtual std::optional<Duration> processor_time() const { return std::nullopt; }

  [[noreturn]] void Die(std::string how) { Stop({std::move(how), false}); }
  [[noreturn]] void Fail(std::string claim) { Stop({std::move(claim), true}); }
  // The simulated kernel lacks this use of the current call, though every Linux has it. A binary
  // gets the error; for a linked program it is a finding.
  Result Lacks(std::string_view what, int error = EINVAL) { return OnLack(what, error); }
  // Linux may refuse `what` too, with this error. A hunt of binaries lists it.
  virtual Result Refuse(std::string_view /*what*/, int error) { return -error; }
  // The current call goes on without `what`, though on Linux the program could notice the effect.
  // For a binary that counts like Lacks(). The story of a linked program names it.
  virtual void Ignore(std::string_view what);
  // Of the process that makes the call.
  virtual int own_id() const { return id; }
  // The check of _FORTIFY_SOURCE: fails the run if `size` exceeds the buffer's `room`.
  void CheckBuffer(std::size_t size, std::size_t room);
  // Raises SIGPIPE, and returns the error of the write if the program survives it.
  virtual Result BrokenPipe() = 0;

  // The lines that reach the console go into the story of the run.
  virtual void Print(std::string_view text);
  // Zeroed memory that the program will free. Only functions of the C library need it.
  virtual void* Allocate(std::size_t /*size*/) { return nullptr; }
  // The program closes this descriptor, in whatever way.
  virtual void BeforeClose(const Description&) {}
  // For files that are mapped. A change of size has no bytes.
  virtual void BeforeUseOf(std::uint64_t /*inode*/) {}
  virtual void AfterChangeOf(std::uint64_t /*inode*/, std::int64_t /*offset*/, std::string_view) {}

  // Returns the lowest free descriptor from `least` on.
  Result Open(std::shared_ptr<Description> description, bool closes_on_exec, int least = 0);
  // A call that fails with EMFILE has no effect, so it asks this first.
  bool HasFreeDescriptor();
  // Null if the descriptor is not open, or refers to something else.
  template <class T = Description>
  T* Find(int number) {
    return IsOpen(number) ? dynamic_cast<T*>(descriptor(number).description.get()) : nullptr;
  }
  bool IsOpen(int number) {
    return 0 <= number && number < descriptors() && descriptor(number).description != nullptr;
  }
  int descriptors() const { return static_cast<int>(own_->descriptors.size()); }
  // REQUIRES: 0 <= number.
  Descriptor& descriptor(int number);
  // The newest description of this type that fits, in any process of the node; or null.
  template <class T>
  T* FindAny(absl::FunctionRef<bool(T&)> fits) const {
    for (auto each = descriptions_.rbegin(); each != descriptions_.rend(); ++each) {
      if (auto* const typed = dynamic_cast<T*>(*each); typed != nullptr && fits(*typed))
        return typed;
    }
    return nullptr;
  }

  // The first that holds the path, or null. REQUIRES: the path is absolute and normalized.
  const Mount* MountOf(const std::string& path) const;

  std::vector<const Mount*> mounts;
  std::uint64_t inodes = 0;  // that pipes and sockets were given
  int id = 0;                // of the first process
  int ports = 0;             // that it was given
  AllowedExits allowed_exits;

 protected:
  virtual Result OnLack(std::string_view what, int error);
  // Leaves the current call for good.
  virtual void Abandon() = 0;
  // Opens the descriptors 0 to 2. Without `input`, 0 is /dev/null.
  void OpenStandardStreams(std::shared_ptr<Description> input = nullptr);
  // The earliest of `deadline` and the times at which descriptions change by themselves.
  std::optional<LocalTime> EarliestOf(std::optional<LocalTime> deadline) const;
  virtual void OnLine(const std::string& line);

  Own* own_ = nullptr;
  std::string* gathered_ = nullptr;
  std::optional<LocalTime> wake_at_;
  std::optional<End> end_;

 private:
  friend class Description;

  [[noreturn]] void Stop(End end);

  System& system_;
  std::vector<Description*> descriptions_;  // the oldest first
  std::string line_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_PROCESS_H_
