// Mount: files that a program finds beside those of its disk, such as devices, /proc and the host's
// libraries. paths.h leads calls there. No call changes a name of a mount.
#ifndef STAMPEDE_KERNEL_DISK_MOUNT_H_
#define STAMPEDE_KERNEL_DISK_MOUNT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/kernel/description.h"

namespace stampede::kernel {

// "/a/c" for "/a/./b/../c/". REQUIRES: the path is absolute.
std::string Normalized(std::string_view path);
bool IsAtOrBelow(std::string_view path, std::string_view top);

// A name in a folder.
struct FolderEntry {
  std::string name;
  unsigned char type = 0;  // as in dirent
  std::uint64_t inode = 1;
};

// All paths are absolute and normalized.
class Mount {
 public:
  // A file that is open. It outlasts a run, if a process is kept for later ones.
  struct File {
    std::string path;
    struct stat status = {};
    std::string text = {};    // of a file that is made up
    std::int64_t offset = 0;  // in a folder: the number of names that were read
  };

  virtual ~Mount() = default;

  virtual bool Holds(const std::string& path) const = 0;
  // If the path has a link that may lead out of the mount: where it leads.
  virtual std::optional<std::string> Follow(const std::string& /*path*/, bool /*also_last*/) const {
    return std::nullopt;
  }
  // Fills in the status and the text of the file's path.
  virtual Result Look(File& file, bool follows) const = 0;
  virtual Result ReadLink(const std::string& path, std::string& target) const;
  // By default the file can only be read, through Read().
  virtual Result Open(Process& process, const std::string& path, int flags,
                      std::shared_ptr<Description>& opened) const;
  virtual Result Read(const File& file, std::int64_t offset, std::span<char> bytes) const;
  // Adds its names in this folder, which may be one of the disk or of another mount.
  virtual void List(const std::string& /*folder*/, std::vector<FolderEntry>&) const {}
  // Whether the path shows the same to each start of a program, in each run.
  virtual bool IsSteady(const std::string& /*path*/) const { return true; }

 protected:
  // For List(): adds the name in `folder` that is `path`, or leads to it.
  static void AddIfBelow(const std::string& folder, std::string_view path,
                         std::vector<FolderEntry>& entries);
};

class MountedFile final : public Description {
 public:
  // REQUIRES: a mount of the process holds the file.
  MountedFile(Process& process, int initial_flags, Mount::File opened);

  Result Read(std::span<char> bytes) override;
  Result ReadAt(std::int64_t offset, std::span<char> bytes) override;
  Result Seek(std::int64_t offset, int whence) override;
  std::string Path() const override { return file.path; }
  void Stat(struct stat& status) const override { status = file.status; }
  bool can_be_polled() const override { return false; }

  Mount::File file;

 private:
  const Mount& mount_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_DISK_MOUNT_H_
