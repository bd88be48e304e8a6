#include "stampede/explore/internal/spill.h"

#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <new>
#include <sys/mman.h>
#include <unistd.h>

#include "stampede/core/process/system_call.h"

namespace stampede::internal {
namespace {

// Linux allows a process 65,530 mappings by default, so small tables stay on the heap.
constexpr std::size_t kLeastMapped = std::size_t{256} << 10;

struct SpillFolder {
  std::mutex mutex;
  std::string path;  // empty: no Spill is open
  std::uint64_t above = 0;
  std::uint64_t bytes = 0;
};
SpillFolder& TheSpillFolder() {
  static SpillFolder folder;
  return folder;
}

FileDescriptor NamelessFileIn(const std::string& folder) {
  std::string path = folder + "/spill-XXXXXX";
  FileDescriptor file(mkstemp(path.data()));
  if (file.is_open()) unlink(path.c_str());
  return file;
}

// Fails on a full disk. The table then stays in memory, and the memory limit stops the search.
void* MapFile(std::size_t bytes) {
  SpillFolder& folder = TheSpillFolder();
  const std::lock_guard lock(folder.mutex);
  if (folder.path.empty() || MemoryInUse() + bytes <= folder.above) return MAP_FAILED;
  const FileDescriptor file = NamelessFileIn(folder.path);
  if (!file.is_open()) return MAP_FAILED;
  // Without reserved blocks a full disk would end the process by SIGBUS.
  void* const table = posix_fallocate(file.get(), 0, static_cast<off_t>(bytes)) == 0
                          ? mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0)
                          : MAP_FAILED;
  if (table != MAP_FAILED) folder.bytes += bytes;
  return table;
}

}  // namespace

std::uint64_t MemoryInUse() {
  std::ifstream file("/proc/self/statm");
  std::uint64_t all = 0;
  std::uint64_t resident = 0;
  std::uint64_t in_files = 0;
  file >> all >> resident >> in_files;
  return (resident - in_files) * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

absl::Status Spill::Open(const std::string& folder, std::uint64_t above) {
  std::error_code ignored;
  std::filesystem::create_directories(folder, ignored);
  if (!NamelessFileIn(folder).is_open()) return SystemError("cannot create files in " + folder);
  SpillFolder& shared = TheSpillFolder();
  const std::lock_guard lock(shared.mutex);
  if (!shared.path.empty()) {
    return absl::FailedPreconditionError(
        "another search in this process is already spilling to disk");
  }
  shared.path = folder;
  shared.above = above;
  shared.bytes = 0;
  open_ = true;
  return absl::OkStatus();
}

Spill::~Spill() {
  const std::lock_guard lock(TheSpillFolder().mutex);
  if (open_) TheSpillFolder().path.clear();
}

std::uint64_t Spill::bytes() const {
  const std::lock_guard lock(TheSpillFolder().mutex);
  return open_ ? TheSpillFolder().bytes : 0;
}

void* AllocateTable(std::size_t bytes) {
  if (bytes < kLeastMapped) return ::operator new(bytes);
  if (void* const table = MapFile(bytes); table != MAP_FAILED) return table;
  void* const table =
      mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (table == MAP_FAILED) throw std::bad_alloc();
  madvise(table, bytes, MADV_HUGEPAGE);  // look-ups are random, and would all miss the TLB
  return table;
}

void FreeTable(void* table, std::size_t bytes) {
  if (bytes < kLeastMapped) {
    ::operator delete(table);
  } else {
    munmap(table, bytes);
  }
}

}  // namespace stampede::internal
