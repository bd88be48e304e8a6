// A file or a folder that a process has opened.
#ifndef STAMPEDE_KERNEL_DISK_OPEN_FILE_H_
#define STAMPEDE_KERNEL_DISK_OPEN_FILE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <sys/file.h>

#include "stampede/hosted/internal/journal.h"
#include "stampede/kernel/description.h"
#include "stampede/kernel/disk/paths.h"

namespace stampede::kernel {

class OpenFile final : public Description {
 public:
  // Linux reports a failed sync once to each description that was open at the time: fsync(2). These
  // count the failures that this one knows of. Its mappings share them.
  struct KnownFailures {
    std::uint64_t of_file = 0;
    std::uint64_t of_volume = 0;
  };

  OpenFile(Process& process, int initial_flags, std::uint64_t inode);
  ~OpenFile() override;

  std::uint64_t inode() const { return inode_; }
  bool is_folder() const { return hosted::internal::IsFolder(inode_); }
  std::int64_t size() const;
  // Whether the program has both written and synced through this description.
  bool is_log() const { return has_written_ && has_synced_; }

  Result Read(std::span<char> bytes) override;
  Result Write(std::string_view bytes) override;
  bool can_be_polled() const override { return false; }
  Result Readable() override { return size() - offset_; }
  void Stat(struct stat& status) const override;
  std::string Path() const override;
  std::shared_ptr<Description> OpenAgain(int how) override {
    return std::make_shared<OpenFile>(process_, how, inode_);
  }
  Result ReadAt(std::int64_t offset, std::span<char> bytes) override;
  Result WriteAt(std::int64_t offset, std::string_view bytes) override {
    return Put(offset, bytes, false);
  }
  Result Seek(std::int64_t offset, int whence) override {
    return SeekIn(offset_, size(), offset, whence);
  }
  Result Truncate(std::int64_t size) override;
  Result Reserve(std::int64_t begin, std::int64_t end, bool grows) override;
  Result Sync() { return SyncRange(0, 0); }

  int lock = LOCK_UN;     // of flock
  bool replaces = false;  // opening has cut the file to nothing
  std::shared_ptr<KnownFailures> known_failures;

 private:
  Result Put(std::int64_t offset, std::string_view bytes, bool advances);
  Result SyncRange(std::uint64_t begin, std::uint64_t end);
  void Resize(std::int64_t size, bool reserves);

  const std::uint64_t inode_;
  const Partition partition_ = PartitionOf(process_, inode_);  // it outlasts the name
  std::int64_t offset_ = 0;
  std::optional<std::uint64_t> end_of_room_;  // where a full disk has last stopped a write
  bool has_written_ = false;
  bool has_synced_ = false;
};

// openat(2).
Result OpenAt(Process& process, int folder, const char* path, int flags, mode_t mode = 0666);
// The error of a call that would add a name to a folder, or 0.
Result CheckRoomForName(Process& process, std::string_view call, std::string_view name);
// That of a rename into this folder, if the disk has one of the lesser faults.
Result CheckRename(Process& process, std::uint64_t folder);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_DISK_OPEN_FILE_H_
