// A file system as a journal of changes. crash.h says which of them survive a crash.
#ifndef STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_
#define STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "stampede/core/fields.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/hosted/bytes.h"

namespace stampede::hosted::internal {

inline constexpr std::uint64_t kSectorSize = 512;

// A change reaches the disk as a whole or not at all.
struct Change {
  enum class Kind : std::uint8_t {
    kWrite,       // writes `data` at `offset`, within one sector
    kResize,      // resizes the file to `offset` bytes
    kName,        // the inode loses the name `data` and gets the name `path`; either may be empty
    kSyncFile,    // syncs the inode
    kSyncFolder,  // syncs the folder `path`
    kSyncAll,
    kBlock,       // the node waits here until the syncs before it are done
    kSyncFailed,  // the inode's dirty pages count as clean, and are never written
    kGiven,       // all that precedes was on the disk before the run
    kMode,        // gives the inode its `mode`, durably
    kReplaced,    // a file that was cut to nothing and written anew is closed
  };
  Kind kind = Kind::kWrite;
  std::uint64_t inode = 0;
  std::uint64_t offset = 0;
  Bytes data = {};
  Bytes path = {};
  std::uint32_t mode = 0;  // as in stat(2), also of a new inode; 0: the usual one
  STAMPEDE_FIELDS(Change, kind, inode, offset, data, path)
  STAMPEDE_LEFT_OUT(mode)
};
// Copying takes constant time, so every step can hand the journal to the World.
using Journal = SharedLog<Change>;

// FileSystem has paths such as "wal/3", and needs no folders. The simulated libc has folders that
// are inodes: "#7/3" is the name "3" in folder number 7. So a folder is renamed or lost as a whole.
inline constexpr std::uint64_t kFolderBit = std::uint64_t{1} << 62;
inline constexpr std::uint64_t kRootFolder = kFolderBit;
constexpr bool IsFolder(std::uint64_t inode) {
  return (inode & kFolderBit) != 0;
}
// What the names in this folder begin with.
std::string PrefixOf(std::uint64_t folder);
// The folder that holds this name. It is the root for the paths of FileSystem.
std::uint64_t ParentOf(std::string_view name);
// Returns "a/b" for "a/b/c", and "" for "c".
std::string_view FolderOf(std::string_view path);

// The bytes of a file. Servers reserve large files, so a long hole at the end takes no memory.
class Content {
 public:
  std::uint64_t size() const { return std::max<std::uint64_t>(stored_.size(), end_of_hole_); }
  // What precedes the hole.
  const std::string& stored() const { return stored_; }
  std::string Read(std::uint64_t offset, std::uint64_t most) const;
  // Returns the number of bytes that there were.
  std::size_t Read(std::uint64_t offset, std::span<char> bytes) const;
  void Write(std::uint64_t offset, std::string_view bytes);
  void Resize(std::uint64_t size);

 private:
  std::string stored_;
  std::uint64_t end_of_hole_ = 0;
};

// The files that result from applying changes.
struct Image {
  std::map<std::string, std::uint64_t, std::less<>> inodes;  // by name
  std::map<std::uint64_t, Content> contents;                 // by inode
  std::map<std::uint64_t, std::uint32_t> modes;              // by inode; see Change::mode

  void Apply(const Change& change);
  // The name of the inode; empty if it has none. Linear in the number of files.
  std::string_view NameOf(std::uint64_t inode) const;
  // The whole path of a name. It begins with "?" if no path leads there.
  std::string PathOf(std::string_view name) const;
  // Whether a path leads to the name.
  bool Reaches(std::string_view name) const;
  // For people: a file or folder, and what a change does. REQUIRES: it has not been applied yet.
  std::string Show(std::uint64_t inode) const;
  std::string Show(const Change& change, std::uint64_t bytes) const;
};
Image ImageOf(const Journal& journal);

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_
