#include "stampede/kernel/disk/paths.h"

#include <algorithm>
#include <climits>

#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {

using hosted::internal::IsFolder;
using hosted::internal::kRootFolder;
using hosted::internal::PrefixOf;

Result Place::Missing() const {
  if (error != 0) return error;
  if (inode == 0) return -ENOENT;
  return wants_folder && !is_folder() ? -ENOTDIR : 0;
}

Place Resolve(const hosted::internal::Image& image, std::uint64_t from, std::string_view path) {
  Place place{.error = path.empty()              ? -ENOENT
                       : path.size() >= PATH_MAX ? -ENAMETOOLONG
                                                 : 0,
              .name = {},
              .inode = path.starts_with('/') ? kRootFolder : from,
              .wants_folder = path.ends_with('/')};
  while (!path.empty() && place.error == 0) {
    const std::string_view part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(part.size() + 1, path.size()));
    if (part.empty()) continue;
    if (!place.is_folder()) {
      place.error = place.inode == 0 ? -ENOENT : -ENOTDIR;
    } else if (part.size() > NAME_MAX) {
      place.error = -ENAMETOOLONG;
    } else if (part == "." || part == "..") {
      if (part == "..") place.inode = hosted::internal::ParentOf(image.NameOf(place.inode));
      place.name.clear();
    } else if (place.inode == from && from != kRootFolder && image.NameOf(from).empty()) {
      place.error = -ENOENT;  // the folder was removed
    } else {
      place.name = PrefixOf(place.inode).append(part);
      const auto found = image.inodes.find(place.name);
      place.inode = found == image.inodes.end() ? 0 : found->second;
    }
  }
  return place;
}

Place Resolve(Process& process, int folder, const char* path) {
  if (path == nullptr) return {-EFAULT, {}};
  std::uint64_t from = process.own().folder;
  if (folder != AT_FDCWD && *path != '/') {
    const auto* const open = process.Find<OpenFile>(folder);
    if (open == nullptr || !open->is_folder())
      return {process.IsOpen(folder) ? -ENOTDIR : -EBADF, {}};
    from = open->inode();
  }
  return Resolve(process.volume().image(), from, path);
}

std::vector<std::pair<std::string, std::uint64_t>> List(const hosted::internal::Image& image,
                                                        std::uint64_t folder) {
  std::vector<std::pair<std::string, std::uint64_t>> names;
  for (const auto& [name, inode] : image.inodes) {
    if (hosted::internal::ParentOf(name) == folder)
      names.emplace_back(name.substr(name.find('/') + 1), inode);
  }
  return names;
}

std::string AbsolutePathOf(const hosted::internal::Image& image, std::uint64_t inode) {
  const std::string_view name = image.NameOf(inode);
  if (name.empty() && inode != kRootFolder) return "";
  return image.PathOf(name).insert(0, 1, '/');
}

void GiveFiles(hosted::internal::Volume& volume, const Command& command) {
  const auto make = [&volume](std::string_view path, bool is_folder) {
    std::uint64_t inode = 0;
    for (std::size_t end = 0; end != std::string_view::npos;) {
      end = path.find('/', end + 1);
      const Place place = Resolve(volume.image(), kRootFolder, path.substr(0, end));
      if (place.error != 0) return std::uint64_t{0};
      inode = place.inode != 0
                  ? place.inode
                  : volume.GiveName(place.name, is_folder || end != std::string_view::npos);
    }
    return inode;
  };
  make("tmp", true);
  for (const std::string& folder : command.folders) make(folder, true);
  for (const auto& [path, content] : command.files) {
    if (const std::uint64_t inode = make(path, false); inode != 0 && !IsFolder(inode))
      volume.GiveContent(inode, content);
  }
}

}  // namespace stampede::kernel
