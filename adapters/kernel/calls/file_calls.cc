// The calls about files and folders.
#include <algorithm>
#include <climits>
#include <cstdio>
#include <cstring>
#include <linux/magic.h>
#include <string_view>
#include <sys/file.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

// --- Names ---------------------------------------------------------------------------------------

Result OpenPath(Process& process, const char* path, int flags, mode_t mode) {
  return OpenAt(process, AT_FDCWD, path, flags, mode);
}
Result Creat(Process& process, const char* path, mode_t mode) {
  return OpenPath(process, path, O_CREAT | O_WRONLY | O_TRUNC, mode);
}

Result MakeFolderAt(Process& process, int folder, const char* path, mode_t mode) {
  const Place place = Resolve(process, folder, path);
  if (place.error != 0) return place.error;
  if (place.inode != 0) return -EEXIST;
  if (const Result full = CheckRoomForName(process, "creation in a folder", place.name))
    return full;
  process.volume().Create(place.name, /*is_folder=*/true,
                          S_IFDIR | (mode & 01777 & ~process.own().mask));
  return 0;
}
Result MakeFolder(Process& process, const char* path, mode_t mode) {
  return MakeFolderAt(process, AT_FDCWD, path, mode);
}

Result UnlinkAt(Process& process, int folder, const char* path, int flags) {
  const Place place = Resolve(process, folder, path);
  if (const Result missing = place.Missing(); missing != 0) return missing;
  if ((flags & AT_REMOVEDIR) == 0) {
    if (place.is_folder()) return -EISDIR;
  } else if (!place.is_folder()) {
    return -ENOTDIR;
  } else if (place.name.empty()) {
    return std::string_view(path).ends_with("..") ? -ENOTEMPTY : -EINVAL;
  } else if (!List(process.volume().image(), place.inode).empty()) {
    return -ENOTEMPTY;
  }
  process.volume().Rename(place.inode, place.name, "");
  return 0;
}
Result Unlink(Process& process, const char* path) {
  return UnlinkAt(process, AT_FDCWD, path, 0);
}
Result RemoveFolder(Process& process, const char* path) {
  return UnlinkAt(process, AT_FDCWD, path, AT_REMOVEDIR);
}
Result Remove(Process& process, const char* path) {
  const Result result = Unlink(process, path);
  return result == -EISDIR ? RemoveFolder(process, path) : result;
}

// Whether the name is somewhere below this inode.
bool IsBelow(const hosted::internal::Image& image, std::string_view name, std::uint64_t inode) {
  for (; !name.empty(); name = image.NameOf(hosted::internal::ParentOf(name))) {
    if (hosted::internal::ParentOf(name) == inode) return true;
  }
  return false;
}

Result RenameAtWith(Process& process, int from_folder, const char* from_path, int to_folder,
                    const char* to_path, unsigned flags) {
  if ((flags & ~unsigned{RENAME_NOREPLACE}) != 0)
    process.Lacks("with RENAME_EXCHANGE or RENAME_WHITEOUT");
  const hosted::internal::Image& image = process.volume().image();
  const Place from = Resolve(process, from_folder, from_path);
  const Place to = Resolve(process, to_folder, to_path);
  if (from.error != 0 || to.error != 0) return from.error != 0 ? from.error : to.error;
  if (from.name.empty() || to.name.empty()) return -EBUSY;
  if (from.inode == 0) return -ENOENT;
  if (flags != 0 && to.inode != 0) return -EEXIST;
  if (!from.is_folder() && (from.wants_folder || to.wants_folder)) return -ENOTDIR;
  if (IsBelow(image, to.name, from.inode)) return -EINVAL;
  if (IsBelow(image, from.name, to.inode)) return -ENOTEMPTY;
  if (from.inode == to.inode) return 0;
  if (to.inode != 0 && from.is_folder() != to.is_folder())
    return to.is_folder() ? -EISDIR : -ENOTDIR;
  if (to.is_folder() && !List(image, to.inode).empty()) return -ENOTEMPTY;
  if (const Result full =
          to.inode != 0 ? 0 : CheckRoomForName(process, "rename into a folder", to.name))
    return full;
  process.volume().Rename(from.inode, from.name, to.name);
  return 0;
}
Result RenameAt(Process& process, int from_folder, const char* from, int to_folder,
                const char* to) {
  return RenameAtWith(process, from_folder, from, to_folder, to, 0);
}
Result Rename(Process& process, const char* from, const char* to) {
  return RenameAt(process, AT_FDCWD, from, AT_FDCWD, to);
}

// Replaces the six letters X that precede the last `suffix` letters of a template.
bool NameTemporary(Process& process, char* path, int suffix = 0) {
  const std::size_t size = std::strlen(path) - static_cast<std::size_t>(suffix);
  if (suffix < 0 || size > std::strlen(path) ||
      !std::string_view(path, size).ends_with(std::string(6, 'X')))
    return false;
  for (std::size_t i = size - 6; i < size; ++i)
    path[i] = static_cast<char>(process.env().Random('a', 'z'));
  return true;
}
Result MakeSuffixedWith(Process& process, char* path, int suffix, int flags) {
  return NameTemporary(process, path, suffix)
             ? OpenPath(process, path, flags | O_RDWR | O_CREAT | O_EXCL, 0600)
             : -EINVAL;
}
Result MakeSuffixed(Process& process, char* path, int suffix) {
  return MakeSuffixedWith(process, path, suffix, 0);
}
Result MakeTemporaryWith(Process& process, char* path, int flags) {
  return MakeSuffixedWith(process, path, 0, flags);
}
Result MakeTemporary(Process& process, char* path) {
  return MakeTemporaryWith(process, path, 0);
}
Result MakeTemporaryFolder(Process& process, char* path) {
  const Result made = NameTemporary(process, path) ? MakeFolder(process, path, 0700) : -EINVAL;
  return made != 0 ? made : AsResult(path);
}

// --- Looking -------------------------------------------------------------------------------------

// All files belong to the program's user, who may do all with them. They have no times.
Result ExistsAt(Process& process, int folder, const char* path) {
  return IsDevice(path) ? 0 : Resolve(process, folder, path).Missing();
}
Result Exists(Process& process, const char* path) {
  return ExistsAt(process, AT_FDCWD, path);
}
Result ReadLink(Process& process, const char* path) {
  const Result missing = Exists(process, path);
  return missing != 0 ? missing : -EINVAL;
}
Result IsOpen(Process& process, int number) {
  return process.IsOpen(number) ? 0 : -EBADF;
}

Result TouchAt(Process& process, int folder, const char* path) {
  return path == nullptr ? IsOpen(process, folder) : ExistsAt(process, folder, path);
}

Result SetMode(Process& process, std::uint64_t inode, mode_t mode) {
  struct stat status = {};
  OpenFile::StatInode(process, inode, status);
  mode = (status.st_mode & S_IFMT) | (mode & 07777);
  if (mode != status.st_mode)
    process.volume().Note(
        {.kind = hosted::internal::Change::Kind::kMode, .inode = inode, .mode = mode});
  return 0;
}
Result SetModeAt(Process& process, int folder, const char* path, mode_t mode) {
  const Place place = Resolve(process, folder, path);
  return place.Missing() != 0 ? place.Missing() : SetMode(process, place.inode, mode);
}
Result SetModeOfPath(Process& process, const char* path, mode_t mode) {
  return SetModeAt(process, AT_FDCWD, path, mode);
}
Result SetModeOfOpen(Process& process, int number, mode_t mode) {
  const auto* const file = process.Find<OpenFile>(number);
  return file == nullptr ? IsOpen(process, number) : SetMode(process, file->inode(), mode);
}

Result StatOpen(Process& process, int number, struct stat* status) {
  if (!process.IsOpen(number)) return -EBADF;
  *status = {};
  process.Find(number)->Stat(*status);
  return 0;
}
Result StatAt(Process& process, int folder, const char* path, struct stat* status, int flags) {
  if ((flags & AT_EMPTY_PATH) != 0 && *path == 0) return StatOpen(process, folder, status);
  if (IsDevice(path)) {
    *status = {};
    status->st_mode = S_IFCHR | 0666;
    return 0;
  }
  const Place place = Resolve(process, folder, path);
  if (const Result missing = place.Missing(); missing != 0) return missing;
  *status = {};
  OpenFile::StatInode(process, place.inode, *status);
  return 0;
}
Result StatPath(Process& process, const char* path, struct stat* status) {
  return StatAt(process, AT_FDCWD, path, status, 0);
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

// `Status` is statfs or statvfs.
template <class Status>
Result DescribeVolume(Process& process, Status* status) {
  process.excuses.NoteLookAtDisk(process.env().Now(), process.volume().faults().full);
  *status = {};
  status->f_bsize = status->f_frsize = 4'096;
  status->f_blocks = status->f_files = status->f_ffree = 1 << 24;
  status->f_bfree = status->f_bavail = process.volume().faults().full ? 0 : status->f_blocks;
  if constexpr (std::is_same_v<Status, struct statfs>) {
    status->f_type = EXT4_SUPER_MAGIC;
    status->f_namelen = NAME_MAX;
  } else {
    status->f_namemax = NAME_MAX;
  }
  return 0;
}
template <class Status>
Result StatVolume(Process& process, const char* path, Status* status) {
  const Result missing = Exists(process, path);
  return missing != 0 ? missing : DescribeVolume(process, status);
}
template <class Status>
Result StatVolumeOf(Process& process, int number, Status* status) {
  return process.IsOpen(number) ? DescribeVolume(process, status) : -EBADF;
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
Result ChangeFolder(Process& process, const char* path) {
  const Place place = Resolve(process, AT_FDCWD, path);
  if (const Result missing = place.Missing(); missing != 0) return missing;
  if (!place.is_folder()) return -ENOTDIR;
  process.own().folder = place.inode;
  return 0;
}
Result ChangeToOpenFolder(Process& process, int number) {
  const auto* const file = process.Find<OpenFile>(number);
  if (file == nullptr || !file->is_folder()) return process.IsOpen(number) ? -ENOTDIR : -EBADF;
  process.own().folder = file->inode();
  return 0;
}
Result SetMask(Process& process, mode_t mask) {
  return std::exchange(process.own().mask, mask & 0777);
}

// --- Contents ------------------------------------------------------------------------------------

Result Truncate(Process& process, const char* path, std::int64_t size) {
  if (size < 0) return -EINVAL;
  const Place place = Resolve(process, AT_FDCWD, path);
  if (const Result missing = place.Missing(); missing != 0) return missing;
  return place.is_folder() ? -EISDIR : OpenFile::Resize(process, place.inode, size);
}
Result TruncateOpen(Process& process, int number, std::int64_t size) {
  if (size >= 0 && !process.IsOpen(number)) return -EBADF;
  const auto* const file = process.Find<OpenFile>(number);
  if (size < 0 || file == nullptr || !file->may_write()) return -EINVAL;
  return OpenFile::Resize(process, file->inode(), size);
}
Result Allocate(Process& process, int number, int mode, std::int64_t offset, std::int64_t size) {
  if (!process.IsOpen(number)) return -EBADF;
  if (offset < 0 || size <= 0 || __builtin_add_overflow(offset, size, &size)) return -EINVAL;
  if ((mode & ~FALLOC_FL_KEEP_SIZE) != 0) return -EOPNOTSUPP;
  if (!process.Find(number)->may_write()) return -EBADF;
  const auto* const file = process.Find<OpenFile>(number);
  if (file == nullptr) return -ESPIPE;
  return mode != 0 || size <= file->size()
             ? 0
             : OpenFile::Resize(process, file->inode(), size, /*allocates=*/true);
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
  table.Add<OpenPath>(k_open, k_open64, k___open_2, k___open64_2);
  table.Add<OpenAt>(k_openat, k_openat64, k___openat_2, k___openat64_2);
  table.Add<Creat>(k_creat, k_creat64);
  table.Add<MakeFolder>(k_mkdir);
  table.Add<MakeFolderAt>(k_mkdirat);
  table.Add<Unlink>(k_unlink);
  table.Add<UnlinkAt>(k_unlinkat);
  table.Add<RemoveFolder>(k_rmdir);
  table.Add<Remove>(k_remove);
  table.Add<Rename>(k_rename);
  table.Add<RenameAt>(k_renameat);
  table.Add<RenameAtWith>(k_renameat2);
  table.Add<MakeTemporary>(k_mkstemp, k_mkstemp64);
  table.Add<MakeTemporaryWith>(k_mkostemp, k_mkostemp64);
  table.Add<MakeSuffixed>(k_mkstemps, k_mkstemps64);
  table.Add<MakeSuffixedWith>(k_mkostemps, k_mkostemps64);
  table.Add<MakeTemporaryFolder, Fails::kWithNull>(k_mkdtemp);
  table.Add<Exists>(k_access, k_eaccess, k_euidaccess, k_chown, k_lchown, k_utime, k_utimes,
                    k_lutimes);
  table.Add<ExistsAt>(k_faccessat, k_fchownat);
  table.Add<TouchAt>(k_utimensat);
  table.Add<SetModeOfPath>(k_chmod, k_lchmod);
  table.Add<SetModeAt>(k_fchmodat);
  table.Add<SetModeOfOpen>(k_fchmod);
  table.Add<ReadLink>(k_readlink, k___readlink_chk);
  // The manual of sync_file_range warns that it makes nothing durable.
  table.Add<IsOpen>(k_fchown, k_futimes, k_futimens, k_lockf, k_lockf64, k_sync_file_range);
  table.Add<Succeed>(k_posix_fadvise, k_posix_fadvise64);
  table.Add<StatOpen>(k_fstat, k_fstat64);
  table.Add<StatAt>(k_fstatat, k_fstatat64);
  table.Add<StatPath>(k_stat, k_stat64, k_lstat, k_lstat64);
  table.Add<StatVolume<struct statvfs>>(k_statvfs, k_statvfs64);
  table.Add<StatVolumeOf<struct statvfs>>(k_fstatvfs, k_fstatvfs64);
  table.Add<StatVolume<struct statfs>>(k_statfs, k_statfs64);
  table.Add<StatVolumeOf<struct statfs>>(k_fstatfs, k_fstatfs64);
  table.Add<LimitOfPath>(k_pathconf);
  table.Add<LimitOfOpen>(k_fpathconf);
  table.Add<OldStatOpen>(k___fxstat, k___fxstat64);
  table.Add<OldStatAt>(k___fxstatat, k___fxstatat64);
  table.Add<OldStatPath>(k___xstat, k___xstat64, k___lxstat, k___lxstat64);
  table.Add<NewRealPath, Fails::kWithNull>(k_canonicalize_file_name);
  table.Add<CurrentFolder, Fails::kWithNull>(k_getcwd, k___getcwd_chk);
  table.Add<RealPath, Fails::kWithNull>(k_realpath, k___realpath_chk);
  table.Add<ChangeFolder>(k_chdir);
  table.Add<ChangeToOpenFolder>(k_fchdir);
  table.Add<SetMask>(k_umask);
  table.Add<Truncate>(k_truncate, k_truncate64);
  table.Add<TruncateOpen>(k_ftruncate, k_ftruncate64);
  table.Add<Allocate>(k_fallocate, k_fallocate64);
  table.Add<AllocateAsPosix, Fails::kNever>(k_posix_fallocate, k_posix_fallocate64);
  table.Add<SyncOpen>(k_fsync, k_fdatasync);
  table.Add<SyncAll>(k_sync, k_syncfs);
  table.Add<Lock>(k_flock);
}

}  // namespace stampede::kernel
