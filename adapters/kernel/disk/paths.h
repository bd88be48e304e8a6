// Paths, as path_resolution(7) has them. They lead to the disk, or into a mount.
#ifndef STAMPEDE_KERNEL_DISK_PATHS_H_
#define STAMPEDE_KERNEL_DISK_PATHS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/hosted/internal/volume.h"
#include "stampede/kernel/command.h"
#include "stampede/kernel/disk/mount.h"

namespace stampede::kernel {

// Where a path leads.
struct Place {
  Result error = 0;           // if the folder that would hold it cannot be reached
  std::string name;           // in the volume; empty if the path ends in ".", ".." or is "/"
  std::uint64_t inode = 0;    // 0 if there is nothing of that name
  bool wants_folder = false;  // the path ends in a slash

  const Mount* mount = nullptr;  // with it, there is neither `name` nor `inode`
  std::string path = {};         // in the mount
  bool follows = true;           // a link at its end

  // Of the disk.
  bool is_folder() const { return hosted::internal::IsFolder(inode); }
  // The error of a call that needs something there; of one that will change it; of one that will
  // make it.
  Result Missing() const;
  Result Unchangeable() const;
  Result Taken() const;
};
// `folder` is a descriptor or AT_FDCWD.
Place Resolve(Process& process, int folder, const char* path, bool follows = true);
Result StatOf(Process& process, const Place& place, struct stat& status);
// Whether the user lacks one of these rights, such as S_IWUSR, to the inode. All belong to him.
bool IsForbidden(Process& process, std::uint64_t inode, mode_t rights);
// The file systems that share a node's volume.
enum class Partition : std::uint8_t { kRoot = 1, kData = 5, kSharedMemory = 6 };  // as st_dev
Partition PartitionOf(Process& process, std::uint64_t inode);
// Removes all that is in /dev/shm, as a power failure does.
void EmptySharedMemory(hosted::internal::Volume& volume);
// As in stat(2).
mode_t ModeOf(const hosted::internal::Image& image, std::uint64_t inode);

// The names in a folder, without its prefix, and their inodes.
std::vector<std::pair<std::string, std::uint64_t>> List(const hosted::internal::Image& image,
                                                        std::uint64_t folder);
// Such as "/data/log"; empty if the inode was removed.
std::string AbsolutePathOf(const hosted::internal::Image& image, std::uint64_t inode);

// Makes the folders and files that the disk holds before the run.
void GiveFiles(hosted::internal::Volume& volume, const Command& command);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_DISK_PATHS_H_
