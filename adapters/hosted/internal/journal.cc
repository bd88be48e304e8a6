#include "stampede/hosted/internal/journal.h"

#include <charconv>
#include <utility>

namespace stampede::hosted::internal {
namespace {

using Kind = Change::Kind;

std::string Quoted(std::string path) {
  return Bytes(std::move(path)).ToString();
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

std::size_t Content::Read(std::uint64_t offset, std::span<char> bytes) const {
  if (offset >= size()) return 0;
  bytes = bytes.first(std::min<std::uint64_t>(bytes.size(), size() - offset));
  const std::size_t copied =
      offset < stored_.size() ? stored_.copy(bytes.data(), bytes.size(), offset) : 0;
  std::ranges::fill(bytes.subspan(copied), 0);
  return bytes.size();
}
std::string Content::Read(std::uint64_t offset, std::uint64_t most) const {
  std::string bytes(std::min(most, size() - std::min(offset, size())), 0);
  Read(offset, bytes);
  return bytes;
}

void Content::Write(std::uint64_t offset, std::string_view bytes) {
  if (stored_.size() < offset) stored_.resize(offset);
  stored_.replace(offset, bytes.size(), bytes);
}

void Content::Resize(std::uint64_t size) {
  constexpr std::uint64_t kLeastHole = 1 << 20;
  const bool has_hole = size > stored_.size() + kLeastHole;
  end_of_hole_ = has_hole ? size : 0;
  if (!has_hole) stored_.resize(size);
}

void Image::Apply(const Change& change) {
  const std::string_view data = change.data.view();
  if (change.kind == Kind::kMode || (change.kind == Kind::kName && change.mode != 0))
    modes[change.inode] = change.mode;
  if (change.kind == Kind::kWrite) {
    contents[change.inode].Write(change.offset, data);
  } else if (change.kind == Kind::kResize) {
    contents[change.inode].Resize(change.offset);
  } else if (change.kind == Kind::kName) {
    // After a crash the inode may have an older name than `data`. A file never has two names.
    if (!data.empty()) {
      std::erase_if(inodes, [&](const auto& named) { return named.second == change.inode; });
    }
    if (!change.path.view().empty()) inodes[std::string(change.path.view())] = change.inode;
    contents.try_emplace(change.inode);
  }
}

std::string_view Image::NameOf(std::uint64_t inode) const {
  for (const auto& [name, named] : inodes) {
    if (named == inode) return name;
  }
  return {};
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
      if (from.empty()) return "creation of " + Quoted(PathOf(to));
      return "rename of " + Quoted(PathOf(from)) + " to " + Quoted(PathOf(to));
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
