// What a descriptor refers to: a file, a socket, a pipe and so on. POSIX calls it a description.
#ifndef STAMPEDE_KERNEL_DESCRIPTION_H_
#define STAMPEDE_KERNEL_DESCRIPTION_H_

#include <cerrno>
#include <cstdint>
#include <fcntl.h>
#include <memory>
#include <optional>
#include <poll.h>
#include <span>
#include <string>
#include <string_view>
#include <sys/stat.h>

#include "stampede/core/values/time.h"

namespace stampede::kernel {

// A number that is not negative, or minus an errno.
using Result = std::int64_t;

class Process;

// Read() and Write() wait, unless the description is non-blocking.
class Description {
 public:
  // Each grows whenever Linux would wake those who wait to read, or to write.
  struct Edges {
    std::uint64_t in = 0;
    std::uint64_t out = 0;
  };

  Description(Process& process, int initial_flags);
  Description(const Description&) = delete;
  Description& operator=(const Description&) = delete;
  virtual ~Description();

  virtual Result Read(std::span<char>) { return -EINVAL; }
  virtual Result Write(std::string_view) { return -EINVAL; }
  virtual Result ReadAt(std::int64_t /*offset*/, std::span<char>) { return -ESPIPE; }
  virtual Result WriteAt(std::int64_t /*offset*/, std::string_view) { return -ESPIPE; }
  virtual Result Seek(std::int64_t /*offset*/, int /*whence*/) { return -ESPIPE; }
  // For ftruncate and fallocate. REQUIRES: it may be written.
  virtual Result Truncate(std::int64_t /*size*/) { return -EINVAL; }
  virtual Result Reserve(std::int64_t /*begin*/, std::int64_t /*end*/, bool /*grows*/) {
    return -ESPIPE;
  }
  // A description of the same file with an offset of its own, or null.
  virtual std::shared_ptr<Description> OpenAgain(int /*flags*/) { return nullptr; }
  // The absolute path that leads to it, or "".
  virtual std::string Path() const { return ""; }
  // The events of poll(2) that hold. `wanted` are those that somebody will wait for.
  virtual std::uint32_t Events(std::uint32_t /*wanted*/) { return POLLIN | POLLOUT; }
  virtual Edges edges() { return {}; }
  virtual bool can_be_polled() const { return true; }
  // When time alone will change its events.
  virtual std::optional<LocalTime> deadline() const { return std::nullopt; }
  // For FIONREAD.
  virtual Result Readable() { return -ENOTTY; }
  // For SIOCOUTQ.
  virtual Result Unsent() { return -ENOTTY; }
  virtual void Stat(struct stat& status) const { status.st_mode = S_IFCHR | 0666; }

  bool blocks() const { return (flags & O_NONBLOCK) == 0; }
  bool may_read() const { return (flags & O_ACCMODE) != O_WRONLY; }
  bool may_write() const { return (flags & O_ACCMODE) != O_RDONLY; }

  int flags;      // as F_GETFL gives them
  int owner = 0;  // F_SETOWN

 protected:
  // Moves `at`, as lseek(2) does on a file system that knows no holes.
  static Result SeekIn(std::int64_t& at, std::int64_t size, std::int64_t offset, int whence);

  Process& process_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_DESCRIPTION_H_
