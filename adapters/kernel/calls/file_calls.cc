// The calls that look at files, and change what they hold. name_calls.cc has those about names.
#include <algorithm>
#include <climits>
#include <cstdio>
#include <cstring>
#include <dirent.h>
#include <linux/magic.h>
#include <map>
#include <string_view>
#include <sys/file.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <utime.h>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

// --- Looking -------------------------------------------------------------------------------------

// The file of a call that takes AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH. Without a path it is the
// descriptor's; there is no inode if that is no file of the disk.
Place PlaceAt(Process& process, int folder, const char* path, int flags) {
  if (path != nullptr && (*path != 0 || (flags & AT_EMPTY_PATH) == 0))
    return Resolve(process, folder, path, (flags & AT_SYMLINK_NOFOLLOW) == 0);
  if (folder == AT_FDCWD) return Resolve(process, folder, path == nullptr ? path : ".");
  const auto* const file = process.Find<OpenFile>(folder);
  return {process.IsOpen(folder) ? 0 : -EBADF, {}, file == nullptr ? 0 : file->inode()};
}

// A file of the disk can always be run, since a cluster file gives no modes.
Result AccessAt(Process& process, int folder, const char* path, int how) {
  const Place place = Resolve(process, folder, path);
  struct stat status = {};
  if (const Result missing = StatOf(process, place, status)) return missing;
  if (place.mount == nullptr &&
      IsForbidden(process, place.inode, static_cast<mode_t>(how & (R_OK | W_OK)) << 6))
    return -EACCES;
  if ((how & W_OK) != 0 && place.mount != nullptr &&
      (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)))
    return -EROFS;
  return (how & X_OK) != 0 && place.mount != nullptr && (status.st_mode & 0111) == 0 ? -EACCES : 0;
}
Result Access(Process& process, const char* path, int how) {
  return AccessAt(process, AT_FDCWD, path, how);
}
Result Exists(Process& process, const char* path) {
  return Access(process, path, F_OK);
}
Result IsOpen(Process& process, int number) {
  return process.IsOpen(number) ? 0 : -EBADF;
}

// Only root gives files away. A linked program may believe that it is root.
Result CheckOwner(Process& process, Result missing, uid_t user, gid_t group) {
  const auto stays = [](uid_t id) { return id == Process::kUser || id == ~uid_t{0}; };
  return missing != 0 || !process.system().traits.checks_modes || (stays(user) && stays(group))
             ? missing
             : -EPERM;
}
Result SetOwnerOfOpen(Process& process, int number, uid_t user, gid_t group) {
  return CheckOwner(process, IsOpen(process, number), user, group);
}
Result SetOwnerAt(Process& process, int folder, const char* path, uid_t user, gid_t group,
                  int flags) {
  if (path == nullptr) return -EFAULT;
  if (*path == 0 && (flags & AT_EMPTY_PATH) != 0)
    return SetOwnerOfOpen(process, folder, user, group);
  return CheckOwner(process, PlaceAt(process, folder, path, flags).Missing(), user, group);
}
template <int kFlags>
Result SetOwner(Process& process, const char* path, uid_t user, gid_t group) {
  return SetOwnerAt(process, AT_FDCWD, path, user, group, kFlags);
}

Result ReadLinkAt(Process& process, int folder, const char* path, char* bytes, std::size_t room) {
  const Place place = PlaceAt(process, folder, path, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH);
  const auto& targets = process.volume().image().targets;
  std::string target = targets.contains(place.inode) ? targets.at(place.inode) : "";
  if (const Result error =
          place.mount != nullptr ? place.mount->ReadLink(place.path, target) : place.Missing())
    return error;
  return target.empty() || room == 0 ? -EINVAL : static_cast<Result>(target.copy(bytes, room));
}
Result ReadLink(Process& process, const char* path, char* bytes, std::size_t room) {
  return path != nullptr && *path == 0 ? -ENOENT : ReadLinkAt(process, AT_FDCWD, path, bytes, room);
}

Result SetTimesAt(Process& process, int folder, const char* path, const timespec* given,
                  int flags) {
  const Place place = PlaceAt(process, folder, path, flags);
  if (path == nullptr && place.inode == 0) return place.error;
  if (const Result error = place.Unchangeable()) return error;
  struct stat old = {};
  StatOf(process, place, old);
  std::uint64_t times[2] = {};
  for (int i = 0; i < 2; ++i) {
    timespec time = given != nullptr ? given[i] : timespec{0, UTIME_NOW};
    if (time.tv_nsec == UTIME_OMIT) time = i == 0 ? old.st_atim : old.st_mtim;
    if (time.tv_nsec != UTIME_NOW && !IsValid({0, time.tv_nsec})) return -EINVAL;
    times[i] = time.tv_nsec == UTIME_NOW ? process.volume().time()
                                         : static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000 +
                                               static_cast<std::uint64_t>(time.tv_nsec);
  }
  process.volume().Note({.kind = hosted::internal::Change::Kind::kTimes,
                         .inode = place.inode,
                         .offset = times[0],
                         .end = times[1]});
  return 0;
}
Result SetTimesOfOpen(Process& process, int number, const timespec* given) {
  return SetTimesAt(process, number, nullptr, given, 0);
}
Result SetRoughTimesAt(Process& process, int folder, const char* path, const timeval* given) {
  if (given == nullptr) return SetTimesAt(process, folder, path, nullptr, 0);
  const timespec times[] = {{given[0].tv_sec, given[0].tv_usec * 1'000},
                            {given[1].tv_sec, given[1].tv_usec * 1'000}};
  return SetTimesAt(process, folder, path, times, 0);
}
Result SetRoughTimes(Process& process, const char* path, const timeval* given) {
  return SetRoughTimesAt(process, AT_FDCWD, path, given);
}
Result SetRoughTimesOfOpen(Process& process, int number, const timeval* given) {
  return SetRoughTimesAt(process, number, nullptr, given);
}
Result SetSeconds(Process& process, const char* path, const utimbuf* given) {
  if (given == nullptr) return SetRoughTimes(process, path, nullptr);
  const timeval times[] = {{given->actime, 0}, {given->modtime, 0}};
  return SetRoughTimes(process, path, times);
}

Result SetModeAt(Process& process, int folder, const char* path, mode_t mode) {
  const Place place = PlaceAt(process, folder, path, 0);
  if (path == nullptr && place.inode == 0) return place.error;
  if (const Result error = place.Unchangeable()) return error;
  const mode_t old = ModeOf(process.volume().image(), place.inode);
  mode = (old & S_IFMT) | (mode & 07777);
  if (mode != old)
    process.volume().Note(
        {.kind = hosted::internal::Change::Kind::kMode, .inode = place.inode, .mode = mode});
  return 0;
}
Result SetModeOfPath(Process& process, const char* path, mode_t mode) {
  return SetModeAt(process, AT_FDCWD, path, mode);
}
Result SetModeOfOpen(Process& process, int number, mode_t mode) {
  return SetModeAt(process, number, nullptr, mode);
}

Result StatOpen(Process& process, int number, struct stat* status) {
  if (!process.IsOpen(number)) return -EBADF;
  *status = {};
  process.Find(number)->Stat(*status);
  return 0;
}
Result StatAt(Process& process, int folder, const char* path, struct stat* status, int flags) {
  if ((flags & AT_EMPTY_PATH) != 0 && *path == 0 && folder != AT_FDCWD)
    return StatOpen(process, folder, status);
  return StatOf(process, PlaceAt(process, folder, path, flags), *status);
}
Result StatPath(Process& process, const char* path, struct stat* status) {
  return StatAt(process, AT_FDCWD, path, status, 0);
}
Result StatLink(Process& process, const char* path, struct stat* status) {
  return StatAt(process, AT_FDCWD, path, status, AT_SYMLINK_NOFOLLOW);
}
// Before glibc 2.33 the headers chose these, which take the version of the struct first.
Result OldStatOpen(Process& process, int, int number, struct stat* status) {
  return StatOpen(process, number, status);
}
Result OldStatAt(Process& process, int, int folder, const char* path, struct stat* status,
                 int flags) {
  return StatAt(process, folder, path, status, flags);
}
Result OldStatPath(Process& process, int, const char* path, struct stat* status) {
  return StatPath(process, path, status);
}

// `Status` is statfs or statvfs. What is mounted beside the disk has no free block.
template <class Status>
Result DescribeVolume(Process& process, std::int64_t type, Status* status) {
  constexpr std::uint64_t kBlocks = 1 << 24;
  const bool is_disk = type == EXT4_SUPER_MAGIC || type == TMPFS_MAGIC;
  const bool is_full = is_disk && process.volume().faults().full;
  if (is_disk) process.allowed_exits.NoteLookAtDisk(process.env().Now(), is_full);
  if (is_full) stampede::internal::ReportHitInStep(stampede::internal::FaultHit::kFullDisk);
  *status = {};
  status->f_bsize = status->f_frsize = hosted::internal::Content::kBlockSize;
  if (is_disk) {
    const hosted::internal::Image& image = process.volume().image();
    status->f_blocks = status->f_files = status->f_ffree = kBlocks;
    std::uint64_t used = 0;
    for (const auto& [inode, content] : image.contents) {
      if (image.NameOf(inode).empty()) continue;
      used += (content.Used() + content.kBlockSize - 1) / content.kBlockSize;
      --status->f_ffree;
    }
    // Only the fault fills the disk.
    status->f_bfree = status->f_bavail = is_full ? 0 : kBlocks - std::min(used, kBlocks / 2);
  }
  const int flags = ST_RELATIME | (type == OVERLAYFS_SUPER_MAGIC ? ST_RDONLY : 0);
  if constexpr (std::is_same_v<Status, struct statfs>) {
    constexpr int kFlagsAreValid = 0x20;  // statfs(2) calls it ST_VALID
    status->f_type = type;
    status->f_namelen = NAME_MAX;
    status->f_flags = flags | kFlagsAreValid;
  } else {
    status->f_favail = status->f_ffree;
    status->f_namemax = NAME_MAX;
    status->f_flag = static_cast<decltype(status->f_flag)>(flags);
  }
  return 0;
}
std::int64_t TypeOfDisk(Process& process, std::uint64_t inode) {
  return PartitionOf(process, inode) == Partition::kSharedMemory ? TMPFS_MAGIC : EXT4_SUPER_MAGIC;
}
// The host's files are read-only, as those of a container's image.
std::int64_t TypeOfMount(std::string_view path) {
  return path == "/proc" || path.starts_with("/proc/") ? PROC_SUPER_MAGIC : OVERLAYFS_SUPER_MAGIC;
}
template <class Status>
Result StatVolume(Process& process, const char* path, Status* status) {
  const Place place = Resolve(process, AT_FDCWD, path);
  if (const Result missing = place.Missing()) return missing;
  return DescribeVolume(
      process, place.mount != nullptr ? TypeOfMount(place.path) : TypeOfDisk(process, place.inode),
      status);
}
template <class Status>
Result StatVolumeOf(Process& process, int number, Status* status) {
  struct stat found = {};
  if (const Result closed = StatOpen(process, number, &found)) return closed;
  const auto* const file = process.Find<OpenFile>(number);
  const std::string path = process.Find(number)->Path();
  return DescribeVolume(process,
                        file != nullptr           ? TypeOfDisk(process, file->inode())
                        : S_ISFIFO(found.st_mode) ? PIPEFS_MAGIC
                        : S_ISSOCK(found.st_mode) ? SOCKFS_MAGIC
                        : path.empty()            ? TMPFS_MAGIC
                                                  : TypeOfMount(path),
                        status);
}

Result LimitOfFiles(int name) {
  if (name == _PC_NAME_MAX) return NAME_MAX;
  if (name == _PC_PATH_MAX) return PATH_MAX;
  if (name == _PC_PIPE_BUF) return PIPE_BUF;
  return -EINVAL;
}
Result LimitOfPath(Process& process, const char* path, int name) {
  const Result missing = Exists(process, path);
  return missing != 0 ? missing : LimitOfFiles(name);
}
Result LimitOfOpen(Process& process, int number, int name) {
  return process.IsOpen(number) ? LimitOfFiles(name) : -EBADF;
}

// Allocates if `buffer` is null.
Result CopyPath(Process& process, std::uint64_t inode, char* buffer, std::size_t size) {
  const std::string path = AbsolutePathOf(process.volume().image(), inode);
  if (path.empty()) return -ENOENT;
  if ((buffer != nullptr || size != 0) && path.size() >= size) return -ERANGE;
  if (buffer == nullptr)
    buffer = static_cast<char*>(process.Allocate(std::max(size, path.size() + 1)));
  return buffer == nullptr ? -ENOMEM : AsResult(std::memcpy(buffer, path.c_str(), path.size() + 1));
}
Result CurrentFolder(Process& process, char* buffer, std::size_t size) {
  return CopyPath(process, process.own().folder, buffer, size);
}
Result RealPath(Process& process, const char* path, char* buffer) {
  const Place place = Resolve(process, AT_FDCWD, path);
  if (const Result missing = place.Missing(); missing != 0) return missing;
  return CopyPath(process, place.inode, buffer, buffer == nullptr ? 0 : PATH_MAX);
}
Result NewRealPath(Process& process, const char* path) {
  return RealPath(process, path, nullptr);
}
Result TellFolder(Process& process, char* buffer, std::size_t size) {
  std::string path = process.own().mounted_folder;
  if (path.empty()) path = AbsolutePathOf(process.volume().image(), process.own().folder);
  if (path.empty() || path.size() >= size) return path.empty() ? -ENOENT : -ERANGE;
  std::memcpy(buffer, path.c_str(), path.size() + 1);
  return std::ssize(path) + 1;
}
Result EnterFolder(Process& process, const Place& place) {
  struct stat status = {};
  if (const Result missing = StatOf(process, place, status)) return missing;
  if (!S_ISDIR(status.st_mode)) return -ENOTDIR;
  process.own().mounted_folder = place.path;
  if (place.mount == nullptr) process.own().folder = place.inode;
  return 0;
}
Result ChangeFolder(Process& process, const char* path) {
  return EnterFolder(process, Resolve(process, AT_FDCWD, path));
}
Result ChangeToOpenFolder(Process& process, int number) {
  return number < 0 ? -EBADF : EnterFolder(process, Resolve(process, number, "."));
}

// The names in a folder, by the offset that follows each. On the disk that comes from the inode, so
// that the removal of a name makes no other vanish.
std::map<std::int64_t, FolderEntry> EntriesOf(Process& process, Description& folder) {
  std::map<std::int64_t, FolderEntry> entries = {{1, {".", DT_DIR}}, {2, {"..", DT_DIR}}};
  std::vector<FolderEntry> all;
  if (const auto* const of_disk = dynamic_cast<OpenFile*>(&folder)) {
    const hosted::internal::Image& image = process.volume().image();
    for (const auto& [name, inode] : List(image, of_disk->inode())) {
      all.push_back({name, static_cast<unsigned char>(IFTODT(ModeOf(image, inode))), inode});
      entries[static_cast<std::int64_t>((inode & hosted::internal::kFolderBit) >> 2 | inode << 24 |
                                        SubKey(0, name) >> 40)] = all.back();
    }
  }
  const std::size_t first = all.size();
  for (const Mount* const mount : process.mounts) {
    if (const std::string path = folder.Path(); !path.empty()) mount->List(path, all);
  }
  for (std::size_t i = first; i < all.size(); ++i)
    entries[(std::int64_t{1} << 61) + static_cast<std::int64_t>(i - first)] = all[i];
  return entries;
}
Result ListFolder(Process& process, int number, char* bytes, std::size_t room) {
  struct stat status = {};
  if (const Result closed = StatOpen(process, number, &status)) return closed;
  if (!S_ISDIR(status.st_mode) || status.st_nlink == 0)
    return status.st_nlink == 0 && S_ISDIR(status.st_mode) ? -ENOENT : -ENOTDIR;
  Description& folder = *process.Find(number);
  const std::map<std::int64_t, FolderEntry> entries = EntriesOf(process, folder);
  std::size_t size = 0;
  for (auto at = entries.upper_bound(folder.Seek(0, SEEK_CUR)); at != entries.end(); ++at) {
    const auto& [next, entry] = *at;
    dirent64 told = {entry.inode, next, 0, entry.type, {}};
    told.d_reclen = static_cast<std::uint16_t>(
        (offsetof(dirent64, d_name) + entry.name.copy(told.d_name, NAME_MAX) + 8) / 8 * 8);
    if (size + told.d_reclen > room) return size == 0 ? -EINVAL : static_cast<Result>(size);
    std::memcpy(bytes + size, &told, told.d_reclen);
    size += told.d_reclen;
    folder.Seek(next, SEEK_SET);
  }
  return static_cast<Result>(size);
}

Result SetMask(Process& process, mode_t mask) {
  return std::exchange(process.own().mask, mask & 0777);
}

// --- Contents ------------------------------------------------------------------------------------

Result Truncate(Process& process, const char* path, std::int64_t size) {
  if (size < 0) return -EINVAL;
  const Place place = Resolve(process, AT_FDCWD, path);
  if (const Result error = place.Unchangeable()) return error;
  return place.is_folder() ? -EISDIR : OpenFile(process, O_WRONLY, place.inode).Truncate(size);
}
Result TruncateOpen(Process& process, int number, std::int64_t size) {
  if (size >= 0 && !process.IsOpen(number)) return -EBADF;
  return size < 0 || !process.Find(number)->may_write() ? -EINVAL
                                                        : process.Find(number)->Truncate(size);
}
Result Allocate(Process& process, int number, int mode, std::int64_t offset, std::int64_t size) {
  if (!process.IsOpen(number)) return -EBADF;
  if (offset < 0 || size <= 0 || __builtin_add_overflow(offset, size, &size)) return -EINVAL;
  if ((mode & ~FALLOC_FL_KEEP_SIZE) != 0)
    return process.Refuse("fallocate that punches or zeroes", EOPNOTSUPP);
  Description& file = *process.Find(number);
  return file.may_write() ? file.Reserve(offset, size, mode == 0) : -EBADF;
}
Result AllocateAsPosix(Process& process, int number, std::int64_t offset, std::int64_t size) {
  return -Allocate(process, number, 0, offset, size);
}

Result SyncOpen(Process& process, int number) {
  if (auto* const file = process.Find<OpenFile>(number))
    return (file->flags & O_PATH) != 0 ? -EBADF : file->Sync();
  return process.IsOpen(number) ? -EINVAL : -EBADF;
}
Result SyncAll(Process& process) {
  process.WaitForDisk([&process](std::function<void()> done) {
    process.volume().SyncAll(std::move(done));
    return true;
  });
  return 0;
}

Result SyncVolume(Process& process, int number) {
  if (!process.IsOpen(number)) return -EBADF;
  SyncAll(process);
  const auto* const file = process.Find<OpenFile>(number);
  const std::uint64_t failures = process.volume().failed_syncs();
  if (file == nullptr || std::exchange(file->known_failures->of_volume, failures) == failures)
    return 0;
  process.allowed_exits.NoteFailedCall();
  return -EIO;
}

Result Lock(Process& process, int number, int operation) {
  if (!process.IsOpen(number)) return -EBADF;
  const int lock = operation & ~LOCK_NB;
  if (lock != LOCK_SH && lock != LOCK_EX && lock != LOCK_UN) return -EINVAL;
  auto* const file = process.Find<OpenFile>(number);
  if (file == nullptr) return 0;
  file->lock = LOCK_UN;
  const auto is_in_the_way = [&](const OpenFile& held) {
    return held.inode() == file->inode() && held.lock != LOCK_UN &&
           (lock == LOCK_EX || held.lock == LOCK_EX);
  };
  const auto is_free = [&] {
    return lock == LOCK_UN || process.FindAny<OpenFile>(is_in_the_way) == nullptr;
  };
  const bool waits = (operation & LOCK_NB) == 0;
  if (waits && process.is_alone() && !is_free())
    process.Fail("the program does not wait for a lock that it holds itself");
  if (!process.Await(is_free, waits)) return -EWOULDBLOCK;
  file->lock = lock;
  return 0;
}

}  // namespace

void AddFileCalls(CallTable& table) {
  using enum Call;
  table.Add<Access>(k_access, k_eaccess, k_euidaccess).Is(STAMPEDE_OLD_CALL(access), {kText});
  table.Add<AccessAt>(k_faccessat).Is(STAMPEDE_CALL(faccessat), {kAny, kText});
  table.Add<SetOwner<0>>(k_chown).Is(STAMPEDE_OLD_CALL(chown), {kText});
  table.Add<SetOwner<AT_SYMLINK_NOFOLLOW>>(k_lchown).Is(STAMPEDE_OLD_CALL(lchown), {kText});
  table.Add<SetOwnerOfOpen>(k_fchown).Is(STAMPEDE_CALL(fchown));
  table.Add<SetOwnerAt>(k_fchownat).Is(STAMPEDE_CALL(fchownat), {kAny, kText});
  table.Add<SetTimesAt>(k_utimensat)
      .Is(STAMPEDE_CALL(utimensat),
          {kAny, {Argument::Kind::kString, 0, true}, kInOrNull<timespec[2]>});
  table.Add<SetTimesOfOpen>(k_futimens);
  table.Add<SetRoughTimesAt>(k_futimesat)
      .Is(STAMPEDE_OLD_CALL(futimesat), {kAny, kText, kInOrNull<timeval[2]>});
  table.Add<SetRoughTimes>(k_utimes, k_lutimes)
      .Is(STAMPEDE_OLD_CALL(utimes), {kText, kInOrNull<timeval[2]>});
  table.Add<SetRoughTimesOfOpen>(k_futimes);
  table.Add<SetSeconds>(k_utime).Is(STAMPEDE_OLD_CALL(utime), {kText, kInOrNull<utimbuf>});
  table.Add<ReadLinkAt>().Is(STAMPEDE_CALL(readlinkat), {kAny, kText, kBytesOut});
  table.Add<ListFolder>().Is(STAMPEDE_CALL(getdents64), {kAny, kBytesOut});
  table.Add<TellFolder>().Is(STAMPEDE_CALL(getcwd), {kBytesOut});
  table.Add<SetModeOfPath>(k_chmod, k_lchmod).Is(STAMPEDE_OLD_CALL(chmod), {kText});
  table.Add<SetModeAt>(k_fchmodat).Is(STAMPEDE_CALL(fchmodat), {kAny, kText});
  table.Add<SetModeOfOpen>(k_fchmod).Is(STAMPEDE_CALL(fchmod));
  table.Add<ReadLink>(k_readlink, k___readlink_chk)
      .Is(STAMPEDE_OLD_CALL(readlink), {kText, kBytesOut});
  // The manual of sync_file_range warns that it makes nothing durable.
  table
      .Add<IsOpen>(k_lockf, k_lockf64, k_sync_file_range)

      .Is(STAMPEDE_CALL(sync_file_range));
  table.Add<Succeed>(k_posix_fadvise, k_posix_fadvise64).Is(STAMPEDE_CALL(fadvise64));
  table.Add<StatOpen>(k_fstat, k_fstat64).Is(STAMPEDE_CALL(fstat), {kAny, kOut<struct stat>});
  table.Add<StatAt>(k_fstatat, k_fstatat64)
      .Is(STAMPEDE_CALL(newfstatat), {kAny, kText, kOut<struct stat>});
  table.Add<StatPath>(k_stat, k_stat64).Is(STAMPEDE_OLD_CALL(stat), {kText, kOut<struct stat>});
  table.Add<StatLink>(k_lstat, k_lstat64).Is(STAMPEDE_OLD_CALL(lstat), {kText, kOut<struct stat>});
  table.Add<StatVolume<struct statvfs>>(k_statvfs, k_statvfs64);
  table.Add<StatVolumeOf<struct statvfs>>(k_fstatvfs, k_fstatvfs64);
  table.Add<StatVolume<struct statfs>>(k_statfs, k_statfs64)
      .Is(STAMPEDE_CALL(statfs), {kText, kOut<struct statfs>});
  table.Add<StatVolumeOf<struct statfs>>(k_fstatfs, k_fstatfs64)
      .Is(STAMPEDE_CALL(fstatfs), {kAny, kOut<struct statfs>});
  table.Add<LimitOfPath>(k_pathconf);
  table.Add<LimitOfOpen>(k_fpathconf);
  table.Add<OldStatOpen>(k___fxstat, k___fxstat64);
  table.Add<OldStatAt>(k___fxstatat, k___fxstatat64);
  table.Add<OldStatPath>(k___xstat, k___xstat64, k___lxstat, k___lxstat64);
  table.Add<NewRealPath, Fails::kWithNull>(k_canonicalize_file_name);
  table.Add<CurrentFolder, Fails::kWithNull>(k_getcwd, k___getcwd_chk);
  table.Add<RealPath, Fails::kWithNull>(k_realpath, k___realpath_chk);
  table.Add<ChangeFolder>(k_chdir).Is(STAMPEDE_CALL(chdir), {kText});
  table.Add<ChangeToOpenFolder>(k_fchdir).Is(STAMPEDE_CALL(fchdir));
  table.Add<SetMask>(k_umask).Is(STAMPEDE_CALL(umask));
  table.Add<Truncate>(k_truncate, k_truncate64).Is(STAMPEDE_CALL(truncate), {kText});
  table.Add<TruncateOpen>(k_ftruncate, k_ftruncate64).Is(STAMPEDE_CALL(ftruncate));
  table.Add<Allocate>(k_fallocate, k_fallocate64).Is(STAMPEDE_CALL(fallocate));
  table.Add<AllocateAsPosix, Fails::kNever>(k_posix_fallocate, k_posix_fallocate64);
  table.Add<SyncOpen>(k_fsync, k_fdatasync).Is(STAMPEDE_CALL(fsync)).Is(STAMPEDE_CALL(fdatasync));
  table.Add<SyncAll>(k_sync).Is(STAMPEDE_CALL(sync));
  table.Add<SyncVolume>(k_syncfs).Is(STAMPEDE_CALL(syncfs));
  table.Add<Lock>(k_flock).Is(STAMPEDE_CALL(flock));
}

}  // namespace stampede::kernel
