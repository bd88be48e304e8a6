#include "stampede/hosted/internal/journal.h"

#include <charconv>
#include <iterator>
#include <utility>

namespace stampede::hosted::internal {
namespace {

using Kind = Change::Kind;

std::string Quoted(std::string path) {
  return Bytes(std::move(path)).ToString();
}

void RemoveName(Image& image, std::string_view name) {
  const auto found = image.inodes.find(name);
  if (found == image.inodes.end()) return;
  image.names.erase({found->second, found->first});
  image.inodes.erase(found);
}

// After a crash the inode may have an older name than `data`. A file without links loses that one.
void Rename(Image& image, const Change& change) {
  const std::string_view from = change.data.view();
  const auto named = image.inodes.find(from);
  if (named != image.inodes.end() && named->second == change.inode) {
    RemoveName(image, from);
  } else if (!from.empty() && change.offset != Change::kOneOfSeveral) {
    RemoveName(image, image.NameOf(change.inode));
  }
  if (const std::string to(change.path.view()); !to.empty()) {
    RemoveName(image, to);
    image.inodes[to] = change.inode;
    image.names.emplace(change.inode, to);
  }
  image.contents.try_emplace(change.inode);
}

// As inode(7) has them.
void Stamp(Image& image, const Change& change) {
  const auto stamp = [&](std::uint64_t inode, bool modifies) {
    Image::Times& times = image.times[inode];
    times.changed = change.time;
    if (modifies) times.modified = change.time;
  };
  if (change.kind <= Kind::kName || change.kind == Kind::kMode)
    stamp(change.inode, change.kind < Kind::kName);
  if (change.kind != Kind::kName) return;
  if (image.NameOf(change.inode).empty())
    image.times[change.inode] = {change.time, change.time, change.time};
  for (const std::string_view name : {change.data.view(), change.path.view()}) {
    if (!name.empty()) stamp(ParentOf(name), true);
  }
}

}  // namespace

std::string PrefixOf(std::uint64_t folder) {
  if (folder == kRootFolder) return "";
  return std::string(1, '#').append(std::to_string(folder - kFolderBit)).append(1, '/');
}

// No path of FileSystem is mistaken for such a name, as long as no folder has that number.
std::uint64_t ParentOf(std::string_view name) {
  if (!name.starts_with('#')) return kRootFolder;
  std::uint64_t number = 0;
  const char* const end = name.data() + name.size();
  const char* const after = std::from_chars(name.data() + 1, end, number).ptr;
  return after != end && *after == '/' ? kFolderBit | number : kRootFolder;
}

std::string_view FolderOf(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return path.substr(0, slash == std::string_view::npos ? 0 : slash);
}

void Image::Apply(const Change& change) {
  if (change.mode != 0 && change.kind != Kind::kResize) modes[change.inode] = change.mode;
  if (change.time != 0) Stamp(*this, change);
  switch (change.kind) {
    case Kind::kWrite: return contents[change.inode].Write(change.offset, change.data.view());
    case Kind::kResize:
      return contents[change.inode].Resize(change.offset, change.mode == Change::kReserves);
    case Kind::kReserve: return contents[change.inode].Reserve(change.offset, change.end);
    case Kind::kName: return Rename(*this, change);
    case Kind::kTarget:
      targets[change.inode] = change.data.view();
      contents.try_emplace(change.inode);
      return;
    case Kind::kTimes: times[change.inode] = {change.offset, change.end, change.time}; return;
    default: return;
  }
}

std::string_view Image::NameOf(std::uint64_t inode) const {
  const auto first = names.lower_bound({inode, ""});
  return first == names.end() || first->first != inode ? std::string_view() : first->second;
}

std::size_t Image::CountNames(std::uint64_t inode) const {
  return static_cast<std::size_t>(
      std::distance(names.lower_bound({inode, ""}), names.lower_bound({inode + 1, ""})));
}

// A crash that keeps only one of two renames can leave two folders inside each other.
std::string Image::PathOf(std::string_view name) const {
  const bool has_folders = !contents.empty() && IsFolder(contents.rbegin()->first);
  std::string path(name);
  for (std::size_t depth = 0; has_folders && ParentOf(path) != kRootFolder; ++depth) {
    const std::string_view folder = depth < inodes.size() ? NameOf(ParentOf(path)) : "";
    path.replace(0, path.find('/'), folder.empty() ? "?" : folder);
  }
  return path;
}

bool Image::Reaches(std::string_view name) const {
  if (contents.empty() || !IsFolder(contents.rbegin()->first)) return true;
  for (std::size_t depth = 0; ParentOf(name) != kRootFolder; ++depth) {
    name = NameOf(ParentOf(name));
    if (name.empty() || depth == inodes.size()) return false;
  }
  return true;
}

std::string Image::Show(std::uint64_t inode) const {
  if (inode == kRootFolder) return Quoted("/");
  const std::string_view name = NameOf(inode);
  return name.empty() ? "a file without a name" : Quoted(PathOf(name));
}

std::string Image::Show(const Change& change, std::uint64_t bytes) const {
  const std::string_view from = change.data.view();
  const std::string_view to = change.path.view();
  switch (change.kind) {
    case Kind::kWrite:
      return "write of " + std::to_string(bytes) + (bytes == 1 ? " byte at " : " bytes at ") +
             std::to_string(change.offset) + " to " + Show(change.inode);
    case Kind::kResize:
      return "truncate of " + Show(change.inode) + " to " + std::to_string(change.offset) +
             " bytes";
    case Kind::kName:
      if (to.empty()) return "removal of " + Quoted(PathOf(from));
      if (from.empty() && !NameOf(change.inode).empty())
        return "link of " + Show(change.inode) + " as " + Quoted(PathOf(to));
      if (from.empty()) return "creation of " + Quoted(PathOf(to));
      return "rename of " + Quoted(PathOf(from)) + " to " + Quoted(PathOf(to));
    case Kind::kMode: return "change of the mode of " + Show(change.inode);
    case Kind::kTimes: return "change of the times of " + Show(change.inode);
    case Kind::kSyncFile:
    case Kind::kSyncFailed: return "sync of " + Show(change.inode);
    case Kind::kSyncFolder: return "sync of the folder " + Quoted(PathOf(std::string(to) + "/"));
    default: return "sync of all files";
  }
}

Image ImageOf(const Journal& journal) {
  Image image;
  for (std::uint64_t place = 1; place <= journal.size(); ++place) image.Apply(journal.At(place));
  return image;
}

}  // namespace stampede::hosted::internal
