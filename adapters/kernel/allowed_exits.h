// When the faults of its disk give a process a good reason to exit.
#ifndef STAMPEDE_KERNEL_ALLOWED_EXITS_H_
#define STAMPEDE_KERNEL_ALLOWED_EXITS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/values/time.h"

namespace stampede::kernel {

// A failed call excuses any later end, because a program may learn of it much later, as from
// ferror(). A short write and a look at a full disk are warnings: they excuse an end within a
// second, unless the program has since written the rest, or has seen room.
class AllowedExits {
 public:
  void NoteFailedCall() { has_failed_call_ = true; }
  // The file has taken the first `written` of these bytes.
  void NoteWrite(LocalTime now, std::uint64_t inode, std::int64_t offset, std::string_view bytes,
                 std::size_t written);
  void NoteLookAtDisk(LocalTime now, bool is_full);

  bool AllowAt(LocalTime now) const;

 private:
  // What the latest short write has left out.
  struct Rest {
    LocalTime at;
    std::uint64_t inode = 0;
    std::int64_t offset = 0;
    std::string bytes;
  };

  bool has_failed_call_ = false;
  std::optional<Rest> rest_;
  std::optional<LocalTime> seen_full_at_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_ALLOWED_EXITS_H_
