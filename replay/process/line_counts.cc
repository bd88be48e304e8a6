#include "stampede/replay/process/line_counts.h"

#include <fcntl.h>
#include <sys/file.h>

#include "stampede/replay/process/system_process.h"

namespace stampede::internal {

// Each is null unless the program has it. gcc links the first two only on request.
[[gnu::weak]] void GcovReset() asm("__gcov_reset");
[[gnu::weak]] void GcovDump() asm("__gcov_dump");
[[gnu::weak]] void GcovExit() asm("__gcov_exit");
[[gnu::weak]] void LlvmReset() asm("__llvm_profile_reset_counters");
[[gnu::weak]] int LlvmWrite() asm("__llvm_profile_write_file");

bool CountsLines() {
  return GcovDump != nullptr || GcovExit != nullptr || LlvmWrite != nullptr;
}

void ResetLineCounts() {
  if (GcovReset != nullptr) GcovReset();
  if (LlvmReset != nullptr) LlvmReset();
}

void WriteLineCounts() {
  if (const auto dump = GcovDump != nullptr ? GcovDump : GcovExit) dump();
  if (LlvmWrite == nullptr) return;
  // Unless the profile's name has %m, all jobs append to it without a lock.
  const FileDescriptor lock(open("/proc/self/exe", O_RDONLY | O_CLOEXEC));
  flock(lock.get(), LOCK_EX);
  LlvmWrite();
}

}  // namespace stampede::internal
