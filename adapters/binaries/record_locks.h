// The locks of fcntl(2) on ranges of files, by which the processes of one node exclude each other.
#ifndef STAMPEDE_BINARIES_RECORD_LOCKS_H_
#define STAMPEDE_BINARIES_RECORD_LOCKS_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "stampede/binaries/task.h"

namespace stampede::binaries {

struct RecordLock {
  std::uint64_t inode = 0;
  std::int64_t begin = 0;
  std::int64_t end = 0;
  std::int16_t type = 0;                             // F_RDLCK, F_WRLCK or F_UNLCK
  std::weak_ptr<posix::internal::Description> file;  // through which it was taken
  int owner = -1;                                    // a process; -1: that description
};

// A lock ends when its owner no longer has the description that took it.
class RecordLocks {
 public:
  // A lock of another owner that excludes `wanted`, or null. `tasks` are all of the node.
  const RecordLock* Conflict(const RecordLock& wanted,
                             const std::vector<std::shared_ptr<Task>>& tasks);
  // Replaces what its owner holds of that range.
  void Set(const RecordLock& wanted);

 private:
  std::vector<RecordLock> held_;
};

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_RECORD_LOCKS_H_
