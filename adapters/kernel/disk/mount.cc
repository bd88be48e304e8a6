#include "stampede/kernel/disk/mount.h"

#include <algorithm>
#include <dirent.h>

#include "stampede/kernel/process.h"

namespace stampede::kernel {

std::string Normalized(std::string_view path) {
  std::string normal;
  while (!path.empty()) {
    const std::string_view part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(part.size() + 1, path.size()));
    if (part == ".." && !normal.empty()) normal.resize(normal.rfind('/'));
    if (!part.empty() && part != "." && part != "..") normal.append(1, '/').append(part);
  }
  return normal.empty() ? "/" : normal;
}

bool IsAtOrBelow(std::string_view path, std::string_view top) {
  return path.starts_with(top) && (path.size() == top.size() || path[top.size()] == '/');
}

Result Mount::ReadLink(const std::string& path, std::string&) const {
  File file = {path};
  const Result missing = Look(file, /*follows=*/false);
  return missing != 0 ? missing : -EINVAL;
}

Result Mount::Open(Process& process, const std::string& path, int flags,
                   std::shared_ptr<Description>& opened) const {
  File file = {path};
  const Result missing = Look(file, (flags & O_NOFOLLOW) == 0);
  if (missing != 0) return (flags & O_CREAT) != 0 ? -EROFS : missing;
  if ((flags & (O_CREAT | O_EXCL)) == (O_CREAT | O_EXCL)) return -EEXIST;
  if ((flags & O_DIRECTORY) != 0 && !S_ISDIR(file.status.st_mode)) return -ENOTDIR;
  if (S_ISLNK(file.status.st_mode) && (flags & O_PATH) == 0) return -ELOOP;
  if ((flags & (O_ACCMODE | O_TRUNC)) != 0) return S_ISDIR(file.status.st_mode) ? -EISDIR : -EROFS;
  opened = std::make_shared<MountedFile>(process, flags & (O_PATH | O_NONBLOCK), std::move(file));
  return 0;
}

Result Mount::Read(const File& file, std::int64_t offset, std::span<char> bytes) const {
  const std::size_t from = std::min(static_cast<std::size_t>(offset), file.text.size());
  return static_cast<Result>(file.text.copy(bytes.data(), bytes.size(), from));
}

void Mount::AddIfBelow(const std::string& folder, std::string_view path,
                       std::vector<FolderEntry>& entries) {
  const std::string_view top = folder == "/" ? std::string_view() : folder;
  if (path == top || !IsAtOrBelow(path, top)) return;
  path.remove_prefix(top.size() + 1);
  const std::string name(path.substr(0, path.find('/')));
  if (std::ranges::count(entries, name, &FolderEntry::name) == 0)
    entries.push_back({name, DT_UNKNOWN});
}

MountedFile::MountedFile(Process& process, int initial_flags, Mount::File opened)
    : Description(process, initial_flags),
      file(std::move(opened)),
      mount_(*process.MountOf(file.path)) {}

// A file that is made up is made again for a reader who goes back to its beginning: proc(5).
Result MountedFile::ReadAt(std::int64_t offset, std::span<char> bytes) {
  if (S_ISDIR(file.status.st_mode)) return -EISDIR;
  if (offset == 0 && !file.text.empty()) mount_.Look(file, /*follows=*/true);
  return mount_.Read(file, offset, bytes);
}

Result MountedFile::Read(std::span<char> bytes) {
  const Result size = ReadAt(file.offset, bytes);
  file.offset += std::max<Result>(size, 0);
  return size;
}

Result MountedFile::Seek(std::int64_t offset, int whence) {
  return SeekIn(file.offset, file.status.st_size, offset, whence);
}

}  // namespace stampede::kernel
