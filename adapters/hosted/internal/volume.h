// Volume: the files of a running node, by inode. FileSystem and the simulated libc add paths.
#ifndef STAMPEDE_HOSTED_INTERNAL_VOLUME_H_
#define STAMPEDE_HOSTED_INTERNAL_VOLUME_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/hosted/internal/journal.h"

namespace stampede::hosted {

class Env;

namespace internal {

// Each call adds to the journal, and to the story of the step.
class Volume {
 public:
  using Done = std::function<void()>;

  explicit Volume(Env& env) : env_(env) {}
  Volume(const Volume&) = delete;
  Volume& operator=(const Volume&) = delete;

  void Mount(const Journal& journal);
  const Journal& journal() const { return journal_; }
  const Image& image() const { return image_; }
  const FileFaults& faults() const { return faults_; }
  void SetFaults(const FileFaults& faults) { faults_ = faults; }
  // The Change::time of what follows.
  std::uint64_t time() const { return time_; }
  void SetTime(std::uint64_t time) { time_ = time; }

  // Returns the new inode. REQUIRES: no inode has this name.
  std::uint64_t Create(std::string_view name, bool is_folder = false, std::uint32_t mode = 0);
  // The same holds for the names of these two.
  void CreateSymbolicLink(std::string_view name, std::string_view target);
  void Link(std::uint64_t inode, std::string_view name);
  void Write(std::uint64_t inode, std::uint64_t offset, std::string_view bytes);
  // How many bytes a write takes. Under the fault `short-writes` that may be fewer than `size`.
  std::size_t SizeOfWrite(std::uint64_t inode, std::uint64_t offset, std::size_t size,
                          bool is_direct = false) const;
  void Resize(std::uint64_t inode, std::uint64_t size, bool reserves = true);
  // For a change that no crash can fall before, and for the kWrite of a mapped file.
  void Note(const Change& change) { Do(change); }
  // Removes the name if `to` is empty.
  void Rename(std::uint64_t inode, std::string_view from, std::string_view to);
  // Like Create and Write, for what the disk held before the run. REQUIRES: nothing else was done.
  std::uint64_t GiveName(std::string_view name, bool is_folder);
  void GiveContent(std::uint64_t inode, std::string_view bytes);

  // Without `done` these block, as Env::SyncNow does. SyncFile returns false under the fault
  // `sync-errors`, and then never calls `done`. With an `end` it syncs only the pages of that
  // range.
  bool SyncFile(std::uint64_t inode, Done done, std::uint64_t begin = 0, std::uint64_t end = 0);
  // How many syncs have failed since the node started: of one file, and of all.
  std::uint64_t failed_syncs(std::uint64_t inode) const {
    return static_cast<std::uint64_t>(std::ranges::count(failed_syncs_, inode));
  }
  std::uint64_t failed_syncs() const { return failed_syncs_.size(); }
  void SyncFolder(std::string_view folder, Done done);
  void SyncAll(Done done);
  // The World has finished the syncs up to this number.
  void Synced(std::uint64_t number);

  // Adds a call that a fault has made fail to the story.
  void TellFailure(std::string_view call, std::uint64_t inode, std::string_view why);

 private:
  Change NewName(std::string_view name, bool is_folder) const;
  void Do(Change change);
  void DoAlone(const Change& change);
  void Sync(const Change& change, Done done);

  Env& env_;
  Journal journal_;
  Image image_;  // the result of applying the whole journal
  FileFaults faults_;
  std::uint64_t time_ = 0;
  std::vector<std::uint64_t> failed_syncs_;                    // their inodes
  std::deque<std::pair<std::uint64_t, std::string>> syncing_;  // for the story, by number
};

}  // namespace internal

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_INTERNAL_VOLUME_H_
