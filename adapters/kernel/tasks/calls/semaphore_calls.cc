// The calls about the semaphores of System V.
#include <sys/sem.h>

#include "stampede/kernel/clocks.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

SemaphoreSet& SemaphoresOf(Machine& machine, int id, int error = EINVAL) {
  if (!machine.system_v().semaphores.contains(id)) throw BadCall{error};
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

// Does all of them or none. Returns the first that must wait, or null.
const sembuf* TryOperations(Machine& machine, SemaphoreSet& set,
                            std::span<const sembuf> operations) {
  std::map<int, int> values;
  for (const sembuf& one : operations) {
    if (one.sem_num >= set.size) throw BadCall{EFBIG};
    int& value = values.try_emplace(one.sem_num, set.all[one.sem_num].value).first->second;
    value += one.sem_op;
    if (value > SemaphoreSet::kMostValue) throw BadCall{ERANGE};
    if (one.sem_op == 0 ? value != 0 : value < 0) return &one;
  }
  for (const sembuf& one : operations) {
    SemaphoreSet::One& changed = set.all[one.sem_num];
    changed.value += one.sem_op;
    changed.latest_process = machine.task().id;
    if ((one.sem_flg & SEM_UNDO) != 0) changed.undo[machine.task().id] -= one.sem_op;
  }
  set.changed_at = static_cast<std::int64_t>(machine.volume().time() / 1'000'000'000);
  return nullptr;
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
  SemaphoresOf(machine, id);
  machine.NotePolling();
  Thread& self = machine.thread();
  const sembuf* waits = nullptr;
  machine.WaitUntil(
      [&] {
        self.semaphore.reset();
        waits = TryOperations(machine, SemaphoresOf(machine, id, EIDRM), operations);
        if (waits != nullptr) self.semaphore = {id, waits->sem_num, waits->sem_op == 0};
        return waits == nullptr || (waits->sem_flg & IPC_NOWAIT) != 0;
      },
      deadline);
  self.semaphore.reset();
  return waits == nullptr ? 0 : self.was_interrupted ? -EINTR : -EAGAIN;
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
    const Thread::Semaphore awaited = {id, static_cast<int>(number), command == GETZCNT};
    return std::ranges::count_if(machine.threads(), [&](const auto& one) {
      return !one->has_ended && one->semaphore == awaited;
    });
  } else if (command == SETVAL) {
    return SetSemaphore(machine, set.all[number], static_cast<int>(argument.address));
  } else {
    return command == GETVAL ? set.all[number].value : set.all[number].latest_process;
  }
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
