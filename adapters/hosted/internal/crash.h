// What a crash leaves of a file system. docs/files.md has the rules and their sources.
#ifndef STAMPEDE_HOSTED_INTERNAL_CRASH_H_
#define STAMPEDE_HOSTED_INTERNAL_CRASH_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/hosted/file_system_kind.h"
#include "stampede/hosted/internal/journal.h"

namespace stampede::hosted::internal {

struct Crash {
  Journal journal;
  std::uint64_t done = 0;  // the syncs among so many changes have completed
  DiskLoss loss = DiskLoss::kUnsynced;
  std::uint64_t key = 0;  // decides all that `loss` leaves open
  FileSystemKind kind = FileSystemKind::kPosix;
};

// The journal that a restart finds.
Journal AfterCrash(const Crash& crash);
// What the crash lost and kept of the changes that were not durable, as lines.
std::vector<std::string> TellCrash(const Crash& crash);

// Whether that line tells of lost or damaged data.
bool TellsOfLoss(std::string_view line);

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_CRASH_H_
