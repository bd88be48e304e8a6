// A file system as a journal of changes, and the rules for which changes survive a crash.
#ifndef STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_
#define STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "stampede/core/disk_faults.h"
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
    kBlock,  // the node waits here until the syncs before it are done
  };
  Kind kind = Kind::kWrite;
  std::uint64_t inode = 0;
  std::uint64_t offset = 0;
  Bytes data = {};
  Bytes path = {};
  STAMPEDE_FIELDS(Change, kind, inode, offset, data, path)
};
// Copying takes constant time, so every step can hand the journal to the World.
using Journal = SharedLog<Change>;

// The files that result from applying changes.
struct Image {
  std::map<std::string, std::uint64_t, std::less<>> inodes;  // by path
  std::map<std::uint64_t, std::string> contents;             // by inode

  void Apply(const Change& change);
};
Image ImageOf(const Journal& journal);

// Returns "a/b" for "a/b/c", and "" for "c".
std::string_view FolderOf(std::string_view path);

// The journal that a restart finds. The syncs among the first `done` changes have completed.
// Unsynced changes all survive kNothing, survive kTorn as `key` decides, and are otherwise lost.
Journal AfterCrash(const Journal& journal, std::uint64_t done, DiskLoss loss, std::uint64_t key);

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_JOURNAL_H_
