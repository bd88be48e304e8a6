// A file system as a journal of changes. crash.h says which of them survive a crash.
#ifndef STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_
#define STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/fields.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/hosted/bytes.h"
#include "stampede/hosted/internal/content.h"

namespace stampede::hosted::internal {

inline constexpr std::uint64_t kSectorSize = 512;

// A change reaches the disk as a whole or not at all.
struct Change {
  enum class Kind : std::uint8_t {
    kWrite,       // writes `data` at `offset`, within one sector
    kResize,      // resizes the file to `offset` bytes
    kName,        // the inode loses the name `data` and gets the name `path`; either may be empty
    kSyncFile,    // syncs the inode; with an `end`, only the pages from `offset` to there
    kSyncFolder,  // syncs the folder `path`
    kSyncAll,
    kBlock,       // the node waits here until the syncs before it are done
    kSyncFailed,  // the inode's dirty pages count as clean, and are never written
    kGiven,       // all that precedes was on the disk before the run
    kMode,        // gives the inode its `mode`
    kReplaced,    // a file that was cut to nothing and written anew is closed
    kTarget,      // makes the new inode a symbolic link to `data`; it comes with its name
    kTimes,       // sets the times of access and modification to `offset` and `end`
    kReserve,     // reserves room for the bytes from `offset` to `end`, durably
  };
  static constexpr std::uint32_t kReserves = 1;  // as the `mode` of a kResize
  static constexpr std::uint64_t kOneOfSeveral =
      1;  // as the `offset` of a kName: the inode has links

  Kind kind = Kind::kWrite;
  std::uint64_t inode = 0;
  std::uint64_t offset = 0;
  Bytes data = {};
  Bytes path = {};
  std::uint32_t mode = 0;  // as in stat(2), also of a new inode; 0: the usual one
  std::uint64_t end = 0;
  std::uint64_t time = 0;  // in nanoseconds since 1970; 0: it changes no time of a file
  STAMPEDE_FIELDS(Change, kind, inode, offset, data, path)
  STAMPEDE_LEFT_OUT(mode, end, time)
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

// The files that result from applying changes.
struct Image {
  // As Change::time. An access changes none, as under the option noatime of mount(8).
  struct Times {
    static constexpr std::uint64_t kBeforeTheRun = 1'699'900'000'000'000'000;
    std::uint64_t accessed = kBeforeTheRun;
    std::uint64_t modified = kBeforeTheRun;
    std::uint64_t changed = kBeforeTheRun;
  };

  std::map<std::string, std::uint64_t, std::less<>> inodes;  // by name
  std::map<std::uint64_t, Content> contents;                 // by inode
  std::map<std::uint64_t, std::uint32_t> modes;              // by inode; see Change::mode
  std::map<std::uint64_t, std::string> targets;              // of symbolic links, by inode
  std::map<std::uint64_t, Times> times;                      // by inode
  std::set<std::pair<std::uint64_t, std::string>> names;     // `inodes`, the other way round

  void Apply(const Change& change);
  // The first name of the inode; empty if it has none.
  std::string_view NameOf(std::uint64_t inode) const;
  std::size_t CountNames(std::uint64_t inode) const;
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
