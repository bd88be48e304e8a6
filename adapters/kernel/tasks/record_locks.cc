#include "stampede/kernel/tasks/record_locks.h"

#include <algorithm>
#include <fcntl.h>
#include <utility>

namespace stampede::kernel {
namespace {

bool Overlap(const RecordLock& a, const RecordLock& b) {
  return a.inode == b.inode && a.begin < b.end && b.begin < a.end;
}
bool HaveOneOwner(const RecordLock& a, const RecordLock& b) {
  return a.owner == b.owner && (a.owner != -1 || a.file.lock() == b.file.lock());
}

bool HasEnded(const RecordLock& lock, const std::vector<std::shared_ptr<Task>>& tasks) {
  const auto file = lock.file.lock();
  if (file == nullptr || lock.owner == -1) return file == nullptr;
  return std::ranges::none_of(tasks, [&](const auto& task) {
    return task->id == lock.owner &&
           std::ranges::count(task->own.descriptors, file, &Process::Descriptor::description) > 0;
  });
}

}  // namespace

const RecordLock* RecordLocks::Conflict(const RecordLock& wanted,
                                        const std::vector<std::shared_ptr<Task>>& tasks) {
  std::erase_if(held_, [&tasks](const RecordLock& one) { return HasEnded(one, tasks); });
  const auto found = std::ranges::find_if(held_, [&wanted](const RecordLock& one) {
    return wanted.type != F_UNLCK && (one.type == F_WRLCK || wanted.type == F_WRLCK) &&
           Overlap(one, wanted) && !HaveOneOwner(one, wanted);
  });
  return found == held_.end() ? nullptr : &*found;
}

void RecordLocks::Set(const RecordLock& wanted) {
  const auto keep = [this](RecordLock part, std::int64_t begin, std::int64_t end) {
    part.begin = begin;
    part.end = end;
    if (begin < end && part.type != F_UNLCK) held_.push_back(std::move(part));
  };
  for (const RecordLock& one : std::exchange(held_, {})) {
    const bool is_cut = Overlap(one, wanted) && HaveOneOwner(one, wanted);
    keep(one, one.begin, is_cut ? wanted.begin : one.end);
    if (is_cut) keep(one, wanted.end, one.end);
  }
  keep(wanted, wanted.begin, wanted.end);
}

}  // namespace stampede::kernel
