// The calls about the semaphores of System V.
#include <sys/sem.h>

#include "stampede/kernel/clocks.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

SemaphoreSet& SemaphoresOf(Machine& machine, int id) {
  if (!machine.system_v().semaphores.contains(id)) throw BadCall{EINVAL};
  return machine.system_v().semaphores.at(id);
}

Result GetSemaphores(Machine& machine, key_t key, unsigned count, int flags) {
  constexpr unsigned kMost = 32'000;  // SEMMSL
  if (count > kMost) return -EINVAL;
  return machine.system_v().Get(machine.system_v().semaphores, key, count, flags,
                                [count](SemaphoreSet& made) {
                                  made.all.resize(count);
                                  return 0;
                                });
}

// Does all operations of the thread, or none. Returns whether its wait has ended.
bool TryOperations(Machine& machine, Thread& thread) {
  auto& [id, operations, waits, error] = thread.semaphores;
  if (waits == nullptr) return true;
  waits = nullptr;
  if (!machine.system_v().semaphores.contains(id)) error = EIDRM;
  if (error != 0) return true;
  SemaphoreSet& set = machine.system_v().semaphores.at(id);
  std::map<int, int> values;
  for (const sembuf& one : operations) {
    const int value = values.try_emplace(one.sem_num, set.all[one.sem_num].value).first->second +=
        one.sem_op;
    const bool must_wait = one.sem_op == 0 ? value != 0 : value < 0;
    error = value > SemaphoreSet::kMostValue               ? ERANGE
            : must_wait && (one.sem_flg & IPC_NOWAIT) != 0 ? EAGAIN
                                                           : 0;
    if (error == 0 && must_wait) waits = &one;
    if (error != 0 || must_wait) return error != 0;
  }
  for (const sembuf& one : operations) {
    SemaphoreSet::One& changed = set.all[one.sem_num];
    changed.value += one.sem_op;
    changed.latest_process = thread.task->id;
    if ((one.sem_flg & SEM_UNDO) != 0) changed.undo[thread.task->id] -= one.sem_op;
  }
  set.changed_at = static_cast<std::int64_t>(machine.volume().time() / 1'000'000'000);
  return true;
}

// Those who wait get their turn within the call that has changed a value, so none misses a zero.
void ServeWaiters(Machine& machine) {
  const auto is_served = [&machine](const auto& one) {
    return !one->has_ended && one->semaphores.waits != nullptr && TryOperations(machine, *one);
  };
  while (std::ranges::any_of(machine.threads(), is_served)) {
  }
}

// SA_RESTART never repeats it: signal(7).
Result OperateWithin(Machine& machine, int id, Address at, unsigned count,
                     Pointer<timespec> timeout) {
  constexpr unsigned kMost = 500;  // SEMOPM
  if (count == 0 || count > kMost) return count == 0 ? -EINVAL : -E2BIG;
  const std::span<char> bytes = BufferFor(machine.thread(), count * sizeof(sembuf));
  CopyIn(machine.guest(), at, bytes);
  const std::span operations(reinterpret_cast<const sembuf*>(bytes.data()), count);
  std::optional<LocalTime> deadline;
  if (timeout && !IsValid(timeout.Get())) return -EINVAL;
  if (timeout) deadline = machine.env().Now() + SpanOf(timeout.Get());
  machine.NotePolling();
  for (const sembuf& one : operations) {
    if (one.sem_num >= SemaphoresOf(machine, id).size) return -EFBIG;
  }
  Thread& self = machine.thread();
  self.semaphores = {id, operations, operations.data()};
  const bool is_done = machine.WaitUntil([&] { return TryOperations(machine, self); }, deadline);
  const int error = std::exchange(self.semaphores, {}).error;
  ServeWaiters(machine);
  return is_done ? -error : self.was_interrupted ? -EINTR : -EAGAIN;
}
Result Operate(Machine& machine, int id, Address at, unsigned count) {
  return OperateWithin(machine, id, at, count, {});
}

Result SetSemaphore(Machine& machine, SemaphoreSet::One& one, int value) {
  if (value < 0 || value > SemaphoreSet::kMostValue) return -ERANGE;
  one = {value, machine.task().id, {}};
  return 0;
}

Result ControlSemaphores(Machine& machine, int id, unsigned number, int command,
                         Pointer<semid_ds> argument) {
  if (command == IPC_INFO || command >= SEM_STAT)
    return machine.Lacks("with the command " + std::to_string(command));
  SemaphoreSet& set = SemaphoresOf(machine, id);
  if (command == IPC_RMID) {
    machine.system_v().semaphores.erase(id);
  } else if (command == IPC_SET) {
    set.mode = argument.Get().sem_perm.mode & 0777;
  } else if (command == IPC_STAT) {
    semid_ds status{};
    status.sem_perm = set.Permissions();
    status.sem_otime = set.changed_at;
    status.sem_nsems = set.size;
    argument.Set(status);
  } else if (command == GETALL || command == SETALL) {
    for (std::size_t i = 0; i < set.size; ++i) {
      const Pointer<std::uint16_t> value = {argument.guest,
                                            argument.address + i * sizeof(std::uint16_t)};
      if (command == GETALL) value.Set(static_cast<std::uint16_t>(set.all[i].value));
      if (const Result error =
              command == SETALL ? SetSemaphore(machine, set.all[i], value.Get()) : 0)
        return error;
    }
  } else if (number >= set.size || command < GETPID) {
    return -EINVAL;
  } else if (command == GETNCNT || command == GETZCNT) {
    return std::ranges::count_if(machine.threads(), [&](const auto& one) {
      const sembuf* const waits =
          one->has_ended || one->semaphores.set != id ? nullptr : one->semaphores.waits;
      return waits != nullptr && waits->sem_num == number &&
             (waits->sem_op == 0) == (command == GETZCNT);
    });
  } else if (command == SETVAL) {
    if (const Result error =
            SetSemaphore(machine, set.all[number], static_cast<int>(argument.address)))
      return error;
  } else {
    return command == GETVAL ? set.all[number].value : set.all[number].latest_process;
  }
  ServeWaiters(machine);
  return 0;
}

}  // namespace

void AddSemaphoreCalls(CallTable& calls) {
  STAMPEDE_OWN_CALL(semget, GetSemaphores);
  STAMPEDE_OWN_CALL(semop, Operate);
  STAMPEDE_OWN_CALL(semtimedop, OperateWithin);
  STAMPEDE_OWN_CALL(semctl, ControlSemaphores);
}

}  // namespace stampede::kernel
