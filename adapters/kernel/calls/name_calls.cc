// The calls that open, make and remove names.
#include <climits>
#include <cstdio>
#include <cstring>
#include <string_view>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

Result OpenPath(Process& process, const char* path, int flags, mode_t mode) {
  return OpenAt(process, AT_FDCWD, path, flags, mode);
}
Result Creat(Process& process, const char* path, mode_t mode) {
  return OpenPath(process, path, O_CREAT | O_WRONLY | O_TRUNC, mode);
}

// Calls that make or remove a name follow no link at the end, even before a slash.
Place ResolveName(Process& process, int folder, const char* path) {
  if (path == nullptr) return {-EFAULT, {}};
  std::string name = path;
  while (name.size() > 1 && name.ends_with('/')) name.pop_back();
  Place place = Resolve(process, folder, name.c_str(), /*follows=*/false);
  place.wants_folder = name != path;
  return place;
}

Result MakeFolderAt(Process& process, int folder, const char* path, mode_t mode) {
  const Place place = ResolveName(process, folder, path);
  if (const Result taken = place.Taken()) return taken;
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
  const Place place = ResolveName(process, folder, path);
  if (const Result error = place.Unchangeable()) return error;
  if ((flags & AT_REMOVEDIR) == 0) {
    if (place.is_folder()) return -EISDIR;
  } else if (!place.is_folder()) {
    return -ENOTDIR;
  } else if (place.name.empty()) {
    return std::string_view(path).ends_with("..") ? -ENOTEMPTY : -EINVAL;
  } else if (!List(process.volume().image(), place.inode).empty()) {
    return -ENOTEMPTY;
  }
  if (IsForbidden(process, hosted::internal::ParentOf(place.name), S_IWUSR)) return -EACCES;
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

bool CrossesPartitions(Process& process, const Place& from, const Place& to) {
  return !from.name.empty() && PartitionOf(process, hosted::internal::ParentOf(from.name)) !=
                                   PartitionOf(process, hosted::internal::ParentOf(to.name));
}

Result RenameAtWith(Process& process, int from_folder, const char* from_path, int to_folder,
                    const char* to_path, unsigned flags) {
  if ((flags & ~unsigned{RENAME_NOREPLACE}) != 0)
    return process.Refuse("renameat2 that exchanges", EINVAL);  // as on NFS
  const hosted::internal::Image& image = process.volume().image();
  const Place from = ResolveName(process, from_folder, from_path);
  const Place to = ResolveName(process, to_folder, to_path);
  if (from.error != 0 || to.error != 0) return from.error != 0 ? from.error : to.error;
  if (from.mount != nullptr || to.mount != nullptr) return from.mount == to.mount ? -EROFS : -EXDEV;
  if (from.name.empty() || to.name.empty()) return -EBUSY;
  if (CrossesPartitions(process, from, to)) return -EXDEV;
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
  for (const Place* const each : {&from, &to}) {
    if (IsForbidden(process, hosted::internal::ParentOf(each->name), S_IWUSR)) return -EACCES;
  }
  if (const Result error = CheckRename(process, hosted::internal::ParentOf(to.name))) return error;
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

// --- Links and special files ---------------------------------------------------------------------

// The error of a call that gives a new name to something other than a folder.
Result CheckNewName(Process& process, const Place& place) {
  if (const Result taken = place.Taken()) return taken;
  return place.wants_folder ? -ENOENT
                            : CheckRoomForName(process, "creation in a folder", place.name);
}

Result LinkAt(Process& process, int from_folder, const char* from_path, int to_folder,
              const char* to_path, int flags) {
  if ((flags & ~AT_SYMLINK_FOLLOW) != 0) return flags == AT_EMPTY_PATH ? -ENOENT : -EINVAL;
  const Place from = Resolve(process, from_folder, from_path, flags != 0);
  if (const Result missing = from.Missing()) return missing;
  const Place to = ResolveName(process, to_folder, to_path);
  if (const Result error = CheckNewName(process, to)) return error;
  if (from.mount != nullptr || from.is_folder()) return from.is_folder() ? -EPERM : -EXDEV;
  if (CrossesPartitions(process, from, to)) return -EXDEV;
  process.volume().Link(from.inode, to.name);
  return 0;
}
Result LinkPath(Process& process, const char* from, const char* to) {
  return LinkAt(process, AT_FDCWD, from, AT_FDCWD, to, 0);
}

Result LinkSymbolicallyAt(Process& process, const char* target, int folder, const char* path) {
  if (*target == 0 || std::strlen(target) >= PATH_MAX)
    return *target == 0 ? -ENOENT : -ENAMETOOLONG;
  const Place place = ResolveName(process, folder, path);
  if (const Result error = CheckNewName(process, place)) return error;
  process.volume().CreateSymbolicLink(place.name, target);
  return 0;
}
Result LinkSymbolically(Process& process, const char* target, const char* path) {
  return LinkSymbolicallyAt(process, target, AT_FDCWD, path);
}

Result MakeNodeAt(Process& process, int folder, const char* path, mode_t mode) {
  const mode_t type = (mode & S_IFMT) == 0 ? S_IFREG : mode & S_IFMT;
  const Place place = ResolveName(process, folder, path);
  if (const Result error = CheckNewName(process, place)) return error;
  if (type != S_IFREG && type != S_IFIFO && type != S_IFSOCK) return -EPERM;
  process.volume().Create(place.name, false, type | (mode & 07777 & ~process.own().mask));
  return 0;
}
Result MakeNode(Process& process, const char* path, mode_t mode) {
  return MakeNodeAt(process, AT_FDCWD, path, mode);
}

}  // namespace

void AddNameCalls(CallTable& table) {
  using enum Call;
  table.Add<OpenPath>(k_open, k_open64, k___open_2, k___open64_2)
      .Is(STAMPEDE_OLD_CALL(open), {kText});
  table.Add<OpenAt>(k_openat, k_openat64, k___openat_2, k___openat64_2)
      .Is(STAMPEDE_CALL(openat), {kAny, kText});
  table.Add<Creat>(k_creat, k_creat64).Is(STAMPEDE_OLD_CALL(creat), {kText});
  table.Add<MakeFolder>(k_mkdir).Is(STAMPEDE_OLD_CALL(mkdir), {kText});
  table.Add<MakeFolderAt>(k_mkdirat).Is(STAMPEDE_CALL(mkdirat), {kAny, kText});
  table.Add<Unlink>(k_unlink).Is(STAMPEDE_OLD_CALL(unlink), {kText});
  table.Add<UnlinkAt>(k_unlinkat).Is(STAMPEDE_CALL(unlinkat), {kAny, kText});
  table.Add<RemoveFolder>(k_rmdir).Is(STAMPEDE_OLD_CALL(rmdir), {kText});
  table.Add<Remove>(k_remove);
  table.Add<Rename>(k_rename).Is(STAMPEDE_OLD_CALL(rename), {kText, kText});
  table.Add<RenameAt>(k_renameat).Is(STAMPEDE_OLD_CALL(renameat), {kAny, kText, kAny, kText});
  table.Add<RenameAtWith>(k_renameat2).Is(STAMPEDE_CALL(renameat2), {kAny, kText, kAny, kText});
  table.Add<MakeTemporary>(k_mkstemp, k_mkstemp64);
  table.Add<MakeTemporaryWith>(k_mkostemp, k_mkostemp64);
  table.Add<MakeSuffixed>(k_mkstemps, k_mkstemps64);
  table.Add<MakeSuffixedWith>(k_mkostemps, k_mkostemps64);
  table.Add<MakeTemporaryFolder, Fails::kWithNull>(k_mkdtemp);
  table.Add<LinkAt>().Is(STAMPEDE_CALL(linkat), {kAny, kText, kAny, kText});
  table.Add<LinkPath>().Is(STAMPEDE_OLD_CALL(link), {kText, kText});
  table.Add<LinkSymbolicallyAt>().Is(STAMPEDE_CALL(symlinkat), {kText, kAny, kText});
  table.Add<LinkSymbolically>().Is(STAMPEDE_OLD_CALL(symlink), {kText, kText});
  table.Add<MakeNodeAt>().Is(STAMPEDE_CALL(mknodat), {kAny, kText});
  table.Add<MakeNode>().Is(STAMPEDE_OLD_CALL(mknod), {kText});
}

}  // namespace stampede::kernel
