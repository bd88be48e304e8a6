// The shared memory and semaphores of a node: sysvipc(7). As in a container, they end with it.
#ifndef STAMPEDE_KERNEL_TASKS_SYSTEM_V_H_
#define STAMPEDE_KERNEL_TASKS_SYSTEM_V_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <sys/ipc.h>
#include <vector>

#include "stampede/kernel/process.h"
#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

struct IpcObject {
  ipc_perm Permissions() const {
    ipc_perm permissions{};
    permissions.__key = key;
    permissions.uid = permissions.gid = permissions.cuid = permissions.cgid = Process::kUser;
    permissions.mode = mode;
    return permissions;
  }

  key_t key = IPC_PRIVATE;
  std::uint64_t size = 0;  // in bytes, or semaphores
  mode_t mode = 0;
};

struct SharedSegment : IpcObject {
  std::shared_ptr<RealFile> memory;
  int creator = 0;
  bool is_removed = false;
};

struct SemaphoreSet : IpcObject {
  static constexpr int kMostValue = 32'767;
  struct One {
    int value = 0;
    int latest_process = 0;
    std::map<int, int> undo;  // what the end of each process adds: SEM_UNDO
  };
  std::vector<One> all;
  std::int64_t changed_at = 0;  // in seconds since 1970. Programs wait for it: semget(2)
};

struct SystemV {
  // As shmget and semget. `make` completes a new object.
  template <class Object, class Make>
  Result Get(std::map<int, Object>& objects, key_t key, std::uint64_t size, int flags, Make make) {
    for (const auto& [id, one] : objects) {
      if (key == IPC_PRIVATE || one.key != key) continue;
      return (flags & (IPC_CREAT | IPC_EXCL)) == (IPC_CREAT | IPC_EXCL) ? -EEXIST
             : size > one.size                                          ? -EINVAL
                                                                        : id;
    }
    if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) return -ENOENT;
    Object made;
    static_cast<IpcObject&>(made) = {key, size, static_cast<mode_t>(flags & 0777)};
    if (const Result error = size == 0 ? -EINVAL : make(made)) return error;
    objects[next_id] = std::move(made);
    return next_id++;
  }

  void EndProcess(int process) {
    for (auto& [id, set] : semaphores) {
      for (SemaphoreSet::One& one : set.all) {
        if (const auto undone = one.undo.extract(process))
          one.value = std::clamp(one.value + undone.mapped(), 0, SemaphoreSet::kMostValue);
      }
    }
  }

  // By id.
  std::map<int, SharedSegment> segments;
  std::map<int, SemaphoreSet> semaphores;
  int next_id = 0;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_SYSTEM_V_H_
