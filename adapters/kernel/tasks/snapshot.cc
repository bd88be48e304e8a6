#include "stampede/kernel/tasks/snapshot.h"

#include <fstream>
#include <sstream>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "stampede/core/process/check.h"

namespace stampede::kernel {

// The first guest brings files of its own, through which all guests take their turns.
Snapshot::Snapshot() {
  Guest::Blank(*std::make_unique<Registers>()).IgnoreError();
  RealFile::Noted() = &noted_;
}

Snapshot::~Snapshot() {
  if (RealFile::Noted() == &noted_) RealFile::Noted() = nullptr;
}

// The format is that of /proc/PID/smaps in proc(5).
void Snapshot::NoteMappings(const std::shared_ptr<Task>& task, std::set<ino_t>& mapped) {
  std::vector<Advice>& advised = tasks_.emplace_back(task, std::vector<Advice>()).second;
  std::ifstream file("/proc/" + std::to_string(task->guest->id()) + "/smaps");
  Advice range;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("VmFlags:")) {
      if (line.find(" dc") != line.npos) advised.push_back({range.begin, range.end, MADV_DONTFORK});
      if (line.find(" wf") != line.npos)
        advised.push_back({range.begin, range.end, MADV_WIPEONFORK});
    } else if (line.find('-') < line.find(':')) {
      std::istringstream words(line);
      char dash = 0;
      std::string word;
      ino_t inode = 0;
      words >> std::hex >> range.begin >> dash >> range.end >> word >> word >> word >> std::dec >>
          inode;
      mapped.insert(inode);
    }
  }
  for (const Advice& one : advised) {
    task->guest->Remap({SYS_madvise, static_cast<std::int64_t>(one.begin),
                        static_cast<std::int64_t>(one.end - one.begin),
                        one.advice == MADV_DONTFORK ? MADV_DOFORK : MADV_KEEPONFORK});
  }
}

void Snapshot::Take(const std::vector<Machine*>& machines) {
  RealFile::Noted() = nullptr;
  std::set<ino_t> mapped;
  for (Machine* const machine : machines) {
    for (const std::shared_ptr<Task>& task : machine->tasks()) {
      if (!task->has_ended()) NoteMappings(task, mapped);
    }
  }
  for (const std::shared_ptr<RealFile>& file : std::exchange(noted_, {})) {
    const int number = file->number();
    struct stat status = {};
    if (fstat(number, &status) != 0 || (file.use_count() == 1 && !mapped.contains(status.st_ino)))
      continue;
    SharedFile& kept = files_.emplace_back(SharedFile{file, status.st_size, {}});
    for (off_t at = lseek(number, 0, SEEK_DATA); at >= 0; at = lseek(number, at, SEEK_DATA)) {
      std::string& bytes =
          kept.extents
              .emplace_back(
                  at, std::string(static_cast<std::size_t>(lseek(number, at, SEEK_HOLE) - at), 0))
              .second;
      STAMPEDE_CHECK(pread(number, bytes.data(), bytes.size(), at) == std::ssize(bytes),
                     "shared memory can be read");
      at += std::ssize(bytes);
    }
  }
}

// A truncation to 0 would also take the pages that private mappings have copied.
void Snapshot::Restore() {
  for (const SharedFile& one : files_) {
    const int number = one.file->number();
    bool is_restored =
        ftruncate(number, one.size) == 0 &&
        (one.size == 0 ||
         fallocate(number, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, one.size) == 0);
    for (const auto& [at, bytes] : one.extents)
      is_restored &= pwrite(number, bytes.data(), bytes.size(), at) == std::ssize(bytes);
    STAMPEDE_CHECK(is_restored, "there is memory for what processes share");
  }
  for (const auto& [task, advised] : tasks_) {
    const bool is_own = task->guest->is_own() || task->guest->ReplaceByFork();
    STAMPEDE_CHECK(is_own, "there is room for a copy of each process");
    for (const Advice& one : advised) {
      task->guest->Remap({SYS_madvise, static_cast<std::int64_t>(one.begin),
                          static_cast<std::int64_t>(one.end - one.begin), one.advice});
    }
  }
  files_.clear();
  tasks_.clear();
}

}  // namespace stampede::kernel
