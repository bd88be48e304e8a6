// A simulated file that a program maps has a real copy in memory. This class keeps both alike.
#ifndef STAMPEDE_KERNEL_TASKS_SHARED_MAPPINGS_H_
#define STAMPEDE_KERNEL_TASKS_SHARED_MAPPINGS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "stampede/kernel/process.h"
#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

class SharedMappings {
 public:
  explicit SharedMappings(Process& process) : process_(process), volume_(process.volume()) {}

  // `is_written` says that a program can change the file through its memory. Null if the host has
  // no descriptor left.
  std::shared_ptr<RealFile> Of(std::uint64_t inode, bool is_written);
  // The volume has got these bytes, or a new size.
  void Follow(std::uint64_t inode, std::int64_t offset, std::string_view bytes);
  // The volume gets the sectors that programs have changed in memory, as writes. No kill falls
  // between these, since the order of the stores is not known.
  void WriteAllBack();
  // The same, if programs can change this file in memory.
  void WriteBack(std::uint64_t inode);
  // For a full disk: removes what programs have stored into holes. Returns whether they had.
  bool UndoStoresWithoutRoom();

 private:
  struct Mapping {
    std::shared_ptr<RealFile> file;
    bool is_written = false;
  };

  void AddChangedSectors(std::uint64_t inode, int file,
                         std::vector<hosted::internal::Change>& changes);

  Process& process_;
  hosted::internal::Volume& volume_;
  std::map<std::uint64_t, Mapping> mappings_;  // by inode
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_SHARED_MAPPINGS_H_
