// Helpers: other programs that take steps for this process, such as a node in Python. Their time
// and memory count as those of the process, in its limits and in summaries.
#ifndef STAMPEDE_REPLAY_PROCESS_HELPERS_H_
#define STAMPEDE_REPLAY_PROCESS_HELPERS_H_

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <sys/types.h>

namespace stampede::internal {

// The helpers of one process. Its parent reads the table through shared memory.
class HelperTable {
 public:
  // Helpers beyond the room of the table are not counted.
  void Add(pid_t helper);
  // Call before the helper is killed. Its time stays in the account.
  void Remove(pid_t helper);
  // The process has waited for a helper, so the kernel counts `time` among its children's.
  void NoteWaited(std::chrono::nanoseconds time) { unreported_ -= time.count(); }
  // A child with this table has ended.
  void Adopt(HelperTable& child);

  // The processor time of all helpers so far. One that has ended counts as it was last seen.
  std::chrono::nanoseconds Time();
  // What getrusage(RUSAGE_CHILDREN) lacks of the helpers of children, less what it has of our own.
  std::chrono::nanoseconds unreported() const { return std::chrono::nanoseconds(unreported_); }
  // Whether the helpers' peaks of memory add up to more than `limit` bytes. Shared pages count
  // once. A peak stays until its process ends, so the answer does not depend on when one looks. If
  // not, `next_look` becomes the earliest time at which they could, and calls until then only read
  // the clock.
  bool ExceedMemory(std::uint64_t limit, std::chrono::steady_clock::time_point& next_look) const;
  // Whether some helper computes, or would if the host let it.
  bool AnyRuns() const;

  // Ends the helpers and waits for them. A child calls it, if it is set, before it exits.
  void (*end_all)() = nullptr;

 private:
  struct Helper {
    std::atomic<pid_t> id{0};
    std::atomic<std::int64_t> time{0};
    std::atomic<std::uint64_t> resident{0};
  };
  // The places that were ever taken.
  std::span<Helper> used() { return std::span(helpers_).first(used_); }
  std::span<const Helper> used() const { return std::span(helpers_).first(used_); }

  std::array<Helper, 1'100> helpers_;  // more than the processes that binaries may have
  std::atomic<std::size_t> used_{0};
  std::atomic<std::int64_t> removed_{0};
  std::atomic<std::int64_t> unreported_{0};
};

// The table of this process.
HelperTable& OwnHelpers();
void KeepHelpersIn(HelperTable& shared);

// Set in a child that repeats a run in order to see where this step hangs; else 0. Whoever runs a
// helper then writes to standard error, again and again, a line of kHangReport and what it sees.
std::uint64_t& StepThatHangs();
inline constexpr std::string_view kHangReport = "-- where it hangs\n";

// The limit of a step that this process is held to, or the default.
std::chrono::milliseconds& OwnStepTimeout();

// The folder of the package for nodes in `language` that came with this program.
std::string PackageFolder(std::string_view language);

// The fields of /proc/PID/stat after the name, which begin with the state; "" if there are none.
std::string StatOf(pid_t process);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_HELPERS_H_
