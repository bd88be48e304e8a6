// Disk: what the World holds of a hosted node's files.
#ifndef STAMPEDE_HOSTED_INTERNAL_DISK_H_
#define STAMPEDE_HOSTED_INTERNAL_DISK_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/ref.h"
#include "stampede/core/values/time.h"
#include "stampede/hosted/file.h"
#include "stampede/hosted/file_system_kind.h"
#include "stampede/hosted/internal/crash.h"
#include "stampede/hosted/internal/journal.h"

namespace stampede::hosted::internal {

// All files of a node, as a value that is copied in constant time.
class Disk {
 public:
  using Files = std::vector<std::pair<std::string, File>>;

  Disk() = default;
  Disk(const std::map<std::string, File>& files, Journal journal);
  // Shares the files of records with this disk, unless they have changed.
  Disk ChangedTo(const std::map<std::string, File>& files, Journal journal,
                 FileSystemKind kind) const;

  const Files& files() const;
  const Journal& journal() const { return journal_; }
  // Applies a crash to the journal; see kHasFiles in core/contract/disk_faults.h.
  void KeepParts(const Disk& synced, const Disk& latest, DiskLoss loss, std::uint64_t key);
  // Of the crash that has left this disk, if one has: what it lost and kept, as lines.
  std::vector<std::string> TellCrash() const;
  bool was_killed() const { return crashed_ && crashed_->crash.loss == DiskLoss::kKilled; }
  bool was_damaged() const { return crashed_ && crashed_->crash.loss >= DiskLoss::kRotten; }
  // Whether the disk holds exactly these files, with the same contents.
  bool Holds(const std::map<std::string, File>& files) const;

  friend bool operator==(const Disk& a, const Disk& b) { return a.digest() == b.digest(); }
  void AddTo(Hasher& hasher) const { hasher.Add(digest()); }
  std::string ToString() const;

  // What the clock since boot reads when the node's own reads 0, if the node has said it. It is no
  // content, but like unsynced pages it outlasts a kill and no power failure.
  std::optional<Duration> uptime_origin;

 private:
  struct Body {
    mutable std::uint32_t references = 0;
    Files files;
    std::uint64_t digest = 0;
  };
  struct Crashed {
    mutable std::uint32_t references = 0;
    Crash crash;
    Ref<const Body> before;
  };
  std::uint64_t digest() const { return (body_ ? body_->digest : 0) + journal_.chain(); }

  Ref<const Body> body_;
  Journal journal_;  // the changes of the FileSystem
  FileSystemKind kind_ = FileSystemKind::kPosix;
  Ref<const Crashed> crashed_;
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_DISK_H_
