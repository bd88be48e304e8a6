// The locks of fcntl(2) on ranges of files, by which the processes of one node exclude each other.
#ifndef STAMPEDE_KERNEL_TASKS_RECORD_LOCKS_H_
#define STAMPEDE_KERNEL_TASKS_RECORD_LOCKS_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "stampede/kernel/tasks/task.h"

namespace stampede::kernel {

struct RecordLock {
  std::uint64_t inode = 0;
  std::int64_t begin = 0;
  std::int64_t end = 0;
  std::int16_t type = 0;            // F_RDLCK, F_WRLCK or F_UNLCK
  std::weak_ptr<Description> file;  // through which it was taken
  int owner = -1;                   // a process; -1: that description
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

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_RECORD_LOCKS_H_
