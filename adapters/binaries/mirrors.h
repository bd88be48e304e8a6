// A simulated file that a program maps has a real copy in memory. Mirrors keeps the two alike.
#ifndef STAMPEDE_BINARIES_MIRRORS_H_
#define STAMPEDE_BINARIES_MIRRORS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>

#include "stampede/binaries/guest.h"
#include "stampede/hosted/internal/volume.h"

namespace stampede::binaries {

class Mirrors {
 public:
  explicit Mirrors(hosted::internal::Volume& volume) : volume_(volume) {}

  // `is_written` says that a program can change the file through its memory.
  std::shared_ptr<RealFile> Of(std::uint64_t inode, bool is_written);
  // The volume has got these bytes, or a new size.
  void Follow(std::uint64_t inode, std::int64_t offset, std::string_view bytes);
  // The volume gets the sectors that programs have changed in memory, as writes.
  void WriteBack(std::uint64_t inode);
  void WriteAllBack();

 private:
  struct Mirror {
    std::shared_ptr<RealFile> file;
    bool is_written = false;
  };

  hosted::internal::Volume& volume_;
  std::map<std::uint64_t, Mirror> mirrors_;  // by inode
};

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_MIRRORS_H_
