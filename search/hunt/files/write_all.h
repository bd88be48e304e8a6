// Writes to a file descriptor until all is written.
#ifndef STAMPEDE_HUNT_FILES_WRITE_ALL_H_
#define STAMPEDE_HUNT_FILES_WRITE_ALL_H_

#include <cerrno>
#include <cstddef>
#include <string_view>
#include <unistd.h>

namespace stampede::internal {

// Returns false on an error; see errno.
inline bool WriteAll(int file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t some = write(file, text.data(), text.size());
    if (some < 0 && errno == EINTR) continue;
    if (some <= 0) return false;
    text.remove_prefix(static_cast<std::size_t>(some));
  }
  return true;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FILES_WRITE_ALL_H_
