// The calls that may read a file of the host, and those whose arguments depend on each other. For
// the simulated disk they end in the handlers of stampede/posix.
#include <cstring>
#include <dirent.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/net/stream_socket.h"
#include "stampede/kernel/tasks/marshal.h"

namespace stampede::kernel {

// --- Paths ---------------------------------------------------------------------------------------

std::string Machine::AbsolutePath(int folder, std::string_view path) {
  if (path.starts_with('/')) return Normalized(path);
  std::string from;
  if (folder == AT_FDCWD) {
    from = task().host_folder;
    if (from.empty()) from = AbsolutePathOf(volume().image(), own().folder);
  } else if (const auto* const of_host = Find<HostFile>(folder)) {
    from = of_host->state.place.path;
  } else if (const auto* const of_disk = Find<OpenFile>(folder)) {
    from = AbsolutePathOf(volume().image(), of_disk->inode());
  }
  return from.empty() ? "" : Normalized(from.append("/").append(path));
}

// Runtimes look for their stack in `maps`, and servers for their size in `stat`.
std::optional<HostPlace> Machine::FindOnHost(const std::string& absolute) const {
  const Task& self = task();
  const std::string own_folder = "/proc/" + std::to_string(self.id) + "/";
  if (absolute.starts_with(own_folder))
    return FindOnHost("/proc/self/" + absolute.substr(own_folder.size()));
  if (absolute == "/proc/self/exe") return settings_.files.Find(self.program.path);
  std::string text;
  if (absolute == "/proc/self/cmdline") {
    for (const std::string& argument : self.program.arguments) text.append(argument).push_back(0);
  } else if (absolute == "/proc/self/stat") {
    text = absl::StrFormat("%d (program) R %d %d%s\n", self.id, self.parent, self.group,
                           absl::StrJoin(std::vector<std::string>(47, " 0"), ""));
  } else if (absolute == "/proc/self/maps") {
    std::map<Address, const Mapping*> latest;
    for (const Mapping& one : self.program.mappings) latest[one.begin] = &one;
    for (const auto& [begin, one] : latest)
      absl::StrAppendFormat(&text, "%x-%x %s %08x 00:00 0 %s\n", begin, one->end,
                            one->is_code ? "r-xp" : "rw-p", one->offset, one->path);
  } else {
    return settings_.files.Find(absolute);
  }
  return HostPlace{absolute, "", text};
}

namespace {

std::optional<HostPlace> OnHost(Machine& machine, int folder, const std::string& path) {
  return path.empty() ? std::nullopt : machine.FindOnHost(machine.AbsolutePath(folder, path));
}
std::optional<HostPlace> OnHost(Machine& machine, int folder, Address path) {
  return OnHost(machine, folder, TextAt(machine.guest(), path));
}

// A file of the disk gets an offset of its own: proc(5).
Result OpenAgain(Machine& machine, int number, int flags) {
  if (!machine.IsOpen(number)) return -ENOENT;
  const auto* const file = machine.Find<OpenFile>(number);
  const std::string path =
      file == nullptr ? "" : AbsolutePathOf(machine.volume().image(), file->inode());
  if (!path.empty()) return OpenAt(machine, AT_FDCWD, path.c_str(), flags);
  return machine.Open(machine.descriptor(number).description, (flags & O_CLOEXEC) != 0);
}

Result OpenAtFolder(Machine& machine, int folder, Address at, int flags) {
  const std::string path = TextAt(machine.guest(), at);
  if (const auto number = DescriptorNamedBy(path)) return OpenAgain(machine, *number, flags);
  HostFile::State state;
  if (const auto place = OnHost(machine, folder, path)) {
    const Result missing = HostFile::Open(*place, state);
    if ((flags & (missing != 0 ? O_CREAT : O_ACCMODE | O_TRUNC)) != 0) return -EROFS;
    if (missing != 0) return missing;
    if ((flags & O_DIRECTORY) != 0 && !S_ISDIR(state.status.st_mode)) return -ENOTDIR;
    return machine.Open(std::make_shared<HostFile>(machine, std::move(state)),
                        (flags & O_CLOEXEC) != 0);
  }
  return CallShared(machine);
}
Result OpenByPath(Machine& machine, Address path, int flags) {
  return OpenAtFolder(machine, AT_FDCWD, path, flags);
}

Result StatAtFolder(Machine& machine, int folder, Address path, Pointer<struct stat> told,
                    int flags) {
  const auto place = OnHost(machine, folder, path);
  if (!place.has_value()) return CallShared(machine);
  struct stat status = {};
  const Result missing = StatOf(*place, (flags & AT_SYMLINK_NOFOLLOW) == 0, status);
  if (missing == 0) told.Set(status);
  return missing;
}
template <int kFlags>
Result StatByPath(Machine& machine, Address path, Pointer<struct stat> told) {
  return StatAtFolder(machine, AT_FDCWD, path, told, kFlags);
}

Result AccessAt(Machine& machine, int folder, Address path, int how) {
  const auto place = OnHost(machine, folder, path);
  if (!place.has_value()) return CallShared(machine);
  struct stat status = {};
  if (const Result missing = StatOf(*place, true, status)) return missing;
  return (how & W_OK) != 0                                   ? -EROFS
         : (how & X_OK) != 0 && (status.st_mode & 0111) == 0 ? -EACCES
                                                             : 0;
}
Result Access(Machine& machine, Address path, int how) {
  return AccessAt(machine, AT_FDCWD, path, how);
}

Result StatVolume(Machine& machine, Address path, Pointer<struct statfs> told) {
  const auto place = OnHost(machine, AT_FDCWD, path);
  if (!place.has_value()) return CallShared(machine);
  struct stat status = {};
  if (const Result missing = StatOf(*place, true, status)) return missing;
  told.Set({});
  return 0;
}

// The disk has no links.
Result ReadLinkAt(Machine& machine, int folder, Address at, Address to, std::size_t room) {
  const std::string path = machine.AbsolutePath(folder, TextAt(machine.guest(), at));
  const auto place = machine.FindOnHost(path);
  std::string target = machine.task().program.path;
  if (!path.starts_with("/proc/") || !path.ends_with("/exe")) {
    const Result missing = place.has_value() ? ReadLinkOf(*place, target)
                                             : Resolve(machine, AT_FDCWD, path.c_str()).Missing();
    if (missing != 0 || !place.has_value()) return missing != 0 ? missing : -EINVAL;
  }
  target.resize(std::min(target.size(), room));
  CopyOut(machine.guest(), to, target);
  return std::ssize(target);
}
Result ReadLink(Machine& machine, Address path, Address to, std::size_t room) {
  return ReadLinkAt(machine, AT_FDCWD, path, to, room);
}

Result EnterFolder(Machine& machine, const std::optional<HostPlace>& place) {
  struct stat status = {};
  const Result error = place.has_value() ? StatOf(*place, true, status) : CallShared(machine);
  if (error != 0) return error;
  if (place.has_value() && !S_ISDIR(status.st_mode)) return -ENOTDIR;
  machine.task().host_folder = place.has_value() ? place->path : "";
  return 0;
}
Result ChangeFolder(Machine& machine, Address path) {
  return EnterFolder(machine, OnHost(machine, AT_FDCWD, path));
}
Result ChangeToOpenFolder(Machine& machine, int number) {
  const auto* const file = machine.Find<HostFile>(number);
  return EnterFolder(machine, file == nullptr ? std::nullopt : std::optional(file->state.place));
}
Result CurrentFolder(Machine& machine, Address to, std::size_t room) {
  const std::string path = machine.AbsolutePath(AT_FDCWD, ".");
  if (path.empty() || path.size() >= room) return path.empty() ? -ENOENT : -ERANGE;
  CopyOut(machine.guest(), to, {path.c_str(), path.size() + 1});
  return std::ssize(path) + 1;
}

// --- Descriptors ---------------------------------------------------------------------------------

Result ReadAtOffset(Machine& machine, int number, Address to, std::size_t size,
                    std::int64_t offset) {
  const auto* const file = machine.Find<HostFile>(number);
  if (file == nullptr) return CallShared(machine);
  const std::span<char> bytes = BufferFor(machine.thread(), size);
  const Result read = file->ReadAt(offset, bytes);
  if (read > 0) CopyOut(machine.guest(), to, {bytes.data(), static_cast<std::size_t>(read)});
  return read;
}

Result SeekIn(Machine& machine, int number, std::int64_t offset, int whence) {
  auto* const file = machine.Find<HostFile>(number);
  return file == nullptr ? CallShared(machine) : file->Seek(offset, whence);
}

// The offset of a folder on the disk is one more than the latest inode that was listed, so that
// the removal of a name makes no other vanish.
Result ListFolder(Machine& machine, int number, Address to, std::size_t room) {
  struct Entry {
    std::int64_t next = 0;
    std::uint64_t inode = 0;
    unsigned char type = 0;
    std::string name;
  };
  std::vector<Entry> entries;
  auto* const of_host = machine.Find<HostFile>(number);
  auto* const of_disk = machine.Find<OpenFile>(number);
  if (of_host != nullptr && S_ISDIR(of_host->state.status.st_mode)) {
    for (auto& [name, type] : of_host->List())
      entries.push_back({std::ssize(entries) + 1, 1, type, std::move(name)});
  } else if (of_disk != nullptr && of_disk->is_folder()) {
    entries = {{1, of_disk->inode(), DT_DIR, "."}, {2, of_disk->inode(), DT_DIR, ".."}};
    for (auto& [name, inode] : List(machine.volume().image(), of_disk->inode()))
      entries.push_back(
          {static_cast<std::int64_t>(inode) + 2, inode,
           static_cast<unsigned char>(hosted::internal::IsFolder(inode) ? DT_DIR : DT_REG),
           std::move(name)});
    std::ranges::sort(entries, {}, &Entry::next);
  } else {
    return machine.IsOpen(number) ? -ENOTDIR : -EBADF;
  }
  const auto seek = [&](std::int64_t offset, int whence) {
    return of_host != nullptr ? of_host->Seek(offset, whence) : of_disk->Seek(offset, whence);
  };
  std::string bytes;
  for (const Entry& entry : entries) {
    if (entry.next <= seek(0, SEEK_CUR)) continue;
    dirent64 told = {entry.inode, entry.next, 0, entry.type, {}};
    told.d_reclen = static_cast<std::uint16_t>(
        (offsetof(dirent64, d_name) + entry.name.copy(told.d_name, NAME_MAX) + 8) / 8 * 8);
    if (bytes.size() + told.d_reclen > room && bytes.empty()) return -EINVAL;
    if (bytes.size() + told.d_reclen > room) break;
    bytes.append(reinterpret_cast<const char*>(&told), told.d_reclen);
    seek(entry.next, SEEK_SET);
  }
  CopyOut(machine.guest(), to, bytes);
  return std::ssize(bytes);
}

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

// A process that closes any descriptor of a file loses all its locks on that file: fcntl(2).
Result CloseDescriptor(Machine& machine, int number) {
  if (const auto* const file = machine.Find<OpenFile>(number);
      file != nullptr && (file->flags & O_PATH) == 0)
    machine.locks().Set({file->inode(), 0, INT64_MAX, F_UNLCK, {}, machine.task().id});
  return CallShared(machine);
}

Result ControlDevice(Machine& machine, int number, unsigned request) {
  // As with O_ASYNC, no SIGIO follows. nginx starts no worker if this fails.
  if (request == FIOASYNC && machine.IsOpen(number)) return 0;
  SharedCall call = *FindSharedCall(SYS_ioctl);
  if (request == FIONBIO || request == FIONREAD) {
    call.arguments[2] = {Argument::Kind::kInOut, sizeof(int)};
  } else if (request != FIOCLEX && request != FIONCLEX) {
    return machine.IsOpen(number) ? -ENOTTY : -EBADF;
  }
  return CallShared(machine, call);
}

// With MSG_TRUNC, TCP leaves the buffer alone.
Result ReceiveOrDiscard(Machine& machine, int number, Address, std::size_t, int how) {
  SharedCall call = *FindSharedCall(SYS_recvfrom);
  if ((how & MSG_TRUNC) != 0 && machine.Find<StreamSocket>(number) != nullptr)
    call.arguments[1] = {};
  return CallShared(machine, call);
}

// --- Mapped files. The stub maps anonymous memory by itself. -------------------------------------

Result MapFile(Machine& machine, Address at, std::uint64_t size, int protection, int flags,
               int number, std::uint64_t offset) {
  Guest& guest = machine.guest();
  const bool is_shared = (flags & MAP_TYPE) != MAP_PRIVATE;
  if (const auto* const file = machine.Find<HostFile>(number)) {
    if (file->state.real == nullptr) return -ENODEV;
    const Result mapped = guest.Map(at, size, protection, flags, file->state.real.get(), offset);
    const auto begin = static_cast<Address>(mapped);
    if (mapped >= 0)
      machine.task().program.mappings.push_back(
          {begin, begin + size, offset, (protection & PROT_EXEC) != 0, file->state.place.path});
    return mapped;
  }
  const auto* const file = machine.Find<OpenFile>(number);
  if (file == nullptr || file->is_folder()) return machine.IsOpen(number) ? -ENODEV : -EBADF;
  const bool writes = is_shared && (protection & PROT_WRITE) != 0;
  if (!file->may_read() || (writes && !file->may_write())) return -EACCES;
  const Result mapped = guest.Map(at, size, protection, flags,
                                  machine.mirrors().Of(file->inode(), writes).get(), offset);
  const auto begin = static_cast<Address>(mapped);
  if (mapped >= 0 && is_shared)
    machine.task().program.mapped_files.push_back({begin, begin + size, file->inode()});
  return mapped;
}

// The first page above `at` where a mapped file begins or has ended; else the highest address.
Address NextBoundary(const Task& task, Address at) {
  Address next = UINT64_MAX;
  for (const MappedFile& one : task.program.mapped_files) {
    for (const Address boundary : {one.begin, (one.end + kPageBytes - 1) & -kPageBytes}) {
      if (boundary > at) next = std::min(next, boundary);
    }
  }
  return next;
}

// It syncs each file in the range as a whole, since the disk has no sync of a range.
Result SyncMapped(Machine& machine, Address at, std::uint64_t size, int flags) {
  if (at % kPageBytes != 0 || (flags & (MS_SYNC | MS_ASYNC)) == (MS_SYNC | MS_ASYNC))
    return -EINVAL;
  if ((flags & MS_SYNC) == 0) return 0;
  std::uint64_t latest = 0;
  for (Address page = at; page < at + size; page = NextBoundary(machine.task(), page)) {
    const std::uint64_t inode = machine.task().FileAt(page);
    if (inode == 0 || std::exchange(latest, inode) == inode) continue;
    auto file = std::make_shared<OpenFile>(machine, O_RDWR, inode);
    OpenFile& kept = *file;
    machine.thread().used = std::move(file);
    if (const Result error = kept.Sync()) return error;
  }
  return 0;
}

}  // namespace

void AddFileCalls(OwnCalls& calls) {
  STAMPEDE_OWN_CALL(open, OpenByPath);
  STAMPEDE_OWN_CALL(openat, OpenAtFolder);
  STAMPEDE_OWN_CALL(stat, StatByPath<0>);
  STAMPEDE_OWN_CALL(lstat, StatByPath<AT_SYMLINK_NOFOLLOW>);
  STAMPEDE_OWN_CALL(newfstatat, StatAtFolder);
  STAMPEDE_OWN_CALL(access, Access);
  STAMPEDE_OWN_CALL(faccessat, AccessAt);
  STAMPEDE_OWN_CALL(statfs, StatVolume);
  STAMPEDE_OWN_CALL(readlink, ReadLink);
  STAMPEDE_OWN_CALL(readlinkat, ReadLinkAt);
  STAMPEDE_OWN_CALL(chdir, ChangeFolder);
  STAMPEDE_OWN_CALL(fchdir, ChangeToOpenFolder);
  STAMPEDE_OWN_CALL(getcwd, CurrentFolder);
  STAMPEDE_OWN_CALL(pread64, ReadAtOffset);
  STAMPEDE_OWN_CALL(lseek, SeekIn);
  STAMPEDE_OWN_CALL(getdents64, ListFolder);
  STAMPEDE_OWN_CALL(fcntl, ControlDescriptor);
  STAMPEDE_OWN_CALL(close, CloseDescriptor);
  STAMPEDE_OWN_CALL(ioctl, ControlDevice);
  STAMPEDE_OWN_CALL(recvfrom, ReceiveOrDiscard);
  STAMPEDE_OWN_CALL(mmap, MapFile);
  STAMPEDE_OWN_CALL(msync, SyncMapped);
  // As on a file system without extended attributes. Programs do not expect ENOSYS.
  for (std::int64_t number = SYS_setxattr; number <= SYS_fremovexattr; ++number)
    calls.Add<Answer<-EOPNOTSUPP>>(number, "xattr");
}

}  // namespace stampede::kernel
