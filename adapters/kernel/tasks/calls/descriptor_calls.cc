// The calls on descriptors that concern other processes, or whose arguments depend on each other.
// Most end in a handler of kernel/calls.
#include <sys/ioctl.h>
#include <unistd.h>

#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/net/interfaces.h"
#include "stampede/kernel/net/stream_socket.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

// Whether the holder waits for the caller, perhaps through other processes: fcntl(2).
bool WouldDeadlock(Machine& machine, const RecordLock& wanted) {
  const RecordLock* awaited = &wanted;
  for (std::size_t i = 0; i < machine.tasks().size(); ++i) {
    const RecordLock* const held = machine.locks().Conflict(*awaited, machine.tasks());
    if (held == nullptr || held->owner == wanted.owner) return held != nullptr;
    const auto waiter = std::ranges::find_if(machine.threads(), [held](const auto& one) {
      return !one->has_ended && one->lock != nullptr && one->task->id == held->owner;
    });
    if (waiter == machine.threads().end()) return false;
    awaited = (*waiter)->lock;
  }
  return false;
}

Result LockRange(Machine& machine, int number, int command, Pointer<struct flock> given) {
  struct flock asked = given.Get();
  auto* const file = machine.Find<OpenFile>(number);
  if (!machine.IsOpen(number)) return -EBADF;
  RecordLock wanted = {.type = asked.l_type,
                       .file = machine.descriptor(number).description,
                       .owner = command < F_OFD_GETLK ? machine.task().id : -1};
  // Nobody changes a file of the host, so its range stays empty.
  if (file != nullptr) {
    struct stat status = {};
    file->Stat(status);
    const std::int64_t from =
        asked.l_start + (asked.l_whence == SEEK_END   ? status.st_size
                         : asked.l_whence == SEEK_CUR ? file->Seek(0, SEEK_CUR)
                                                      : 0);
    wanted.inode = file->inode();
    wanted.begin = from + std::min<std::int64_t>(asked.l_len, 0);
    if (asked.l_len == 0 ||
        __builtin_add_overflow(from, std::max<std::int64_t>(asked.l_len, 0), &wanted.end))
      wanted.end = INT64_MAX;
    if (wanted.begin < 0) return -EINVAL;
  }
  const auto conflict = [&] { return machine.locks().Conflict(wanted, machine.tasks()); };
  if (command == F_GETLK || command == F_OFD_GETLK) {
    asked.l_type = F_UNLCK;
    if (const RecordLock* const held = conflict())
      asked = {held->type, SEEK_SET, held->begin,
               held->end == INT64_MAX ? 0 : held->end - held->begin, held->owner};
    given.Set(asked);
    return 0;
  }
  const auto& opened = *machine.Find(number);
  if ((wanted.type == F_WRLCK && !opened.may_write()) ||
      (wanted.type == F_RDLCK && !opened.may_read()))
    return -EBADF;
  const bool waits = command == F_SETLKW || command == F_OFD_SETLKW;
  if (command == F_SETLKW && WouldDeadlock(machine, wanted)) return -EDEADLK;
  if (command == F_SETLKW) machine.thread().lock = &wanted;
  const bool is_free = machine.Await([&] { return conflict() == nullptr; }, waits);
  machine.thread().lock = nullptr;
  if (!is_free) return -EAGAIN;
  machine.locks().Set(wanted);
  return 0;
}
Result ControlDescriptor(Machine& machine, int number, int command, Pointer<struct flock> lock) {
  const bool locks = (F_GETLK <= command && command <= F_SETLKW) ||
                     (F_OFD_GETLK <= command && command <= F_OFD_SETLKW);
  return locks ? LockRange(machine, number, command, lock) : CallShared(machine);
}

Result TellInterfaces(Machine& machine, Pointer<ifconf> given) {
  ifconf room = given.Get();
  std::vector<ifreq> all = ListInterfaces(machine);
  if (room.ifc_buf != nullptr)
    all.resize(std::min(all.size(), static_cast<std::size_t>(room.ifc_len) / sizeof(ifreq)));
  room.ifc_len = static_cast<int>(all.size() * sizeof(ifreq));
  if (room.ifc_buf != nullptr)
    CopyOut(machine.guest(), reinterpret_cast<Address>(room.ifc_buf),
            {reinterpret_cast<const char*>(all.data()), all.size() * sizeof(ifreq)});
  given.Set(room);
  return 0;
}

Result ControlAnyDevice(Machine& machine, int number, unsigned request, Pointer<ifreq> interface) {
  if (!machine.IsOpen(number)) return -EBADF;
  if (machine.Find<Socket>(number) != nullptr && SIOCGIFNAME <= request &&
      request <= SIOCGIFINDEX) {
    if (request == SIOCGIFCONF)
      return TellInterfaces(machine, {interface.guest, interface.address});
    ifreq asked = interface.Get();
    const Result error = AskAboutInterface(machine, request, asked);
    if (error == 0) interface.Set(asked);
    return error;
  }
  CallTable::SystemCall call = *CallTable::OfKernel().Find(SYS_ioctl);
  if (request == FIONBIO || request == FIONREAD || request == FIOASYNC || request == TIOCOUTQ)
    call.arguments[2] = kOut<int>;
  return CallWithCopies(machine, call);
}

// With MSG_TRUNC, TCP leaves the buffer alone.
Result ReceiveOrDiscard(Machine& machine, int number, Address, std::size_t, int how) {
  CallTable::SystemCall call = *CallTable::OfKernel().Find(SYS_recvfrom);
  if ((how & MSG_TRUNC) != 0 && machine.Find<StreamSocket>(number) != nullptr)
    call.arguments[1] = {};
  return CallWithCopies(machine, call);
}

Result OpenOldCounter(Machine& machine, unsigned count) {
  return CallTable::OfKernel().Find(SYS_eventfd2)->handler(machine, {count});
}

}  // namespace

void AddDescriptorCallsOfTasks(CallTable& calls) {
  STAMPEDE_OWN_CALL(fcntl, ControlDescriptor);

  STAMPEDE_OWN_CALL(ioctl, ControlAnyDevice);
  STAMPEDE_OWN_CALL(recvfrom, ReceiveOrDiscard);
  STAMPEDE_OWN_CALL(eventfd, OpenOldCounter);
}

}  // namespace stampede::kernel
