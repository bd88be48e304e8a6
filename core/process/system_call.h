// Descriptors and errors of POSIX, for the tools and the server. Nothing in a run uses them.
#ifndef STAMPEDE_CORE_PROCESS_SYSTEM_CALL_H_
#define STAMPEDE_CORE_PROCESS_SYSTEM_CALL_H_

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>

#include "absl/status/status.h"

namespace stampede::internal {

// "WHAT: No such file or directory", from errno. Codes decide exit codes, so the caller chooses
// one; absl::ErrnoToStatus would derive it from errno.
inline absl::Status SystemError(const std::string& what,
                                absl::StatusCode code = absl::StatusCode::kInvalidArgument) {
  return {code, what + ": " + std::strerror(errno)};
}

// Repeats a system call while signals interrupt it.
template <class Call>
auto Uninterrupted(const Call& call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

// Owns a descriptor. A negative number is none.
class FileDescriptor {
 public:
  FileDescriptor() = default;
  explicit FileDescriptor(int number) : number_(number) {}
  FileDescriptor(FileDescriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  FileDescriptor& operator=(FileDescriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~FileDescriptor() { Close(); }

  int get() const { return number_; }
  bool is_open() const { return number_ >= 0; }
  // This and the functions below return false on an error; see errno.
  bool Close() { return !is_open() || ::close(std::exchange(number_, -1)) == 0; }

 private:
  int number_ = -1;
};

inline bool WriteAll(int file, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t some = Uninterrupted([&] { return ::write(file, bytes.data(), bytes.size()); });
    if (some <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(some));
  }
  return true;
}

// Reads to the end, or one byte more than `most`. `likely` is a guess of the size.
inline bool ReadAll(int file, std::size_t likely, std::size_t most, std::string& bytes) {
  bytes.resize(likely + 1);
  std::size_t size = 0;
  for (ssize_t some = 1; some > 0 && size <= most; size += static_cast<std::size_t>(some)) {
    if (size == bytes.size()) bytes.resize(std::min(2 * size, most + 1));
    some = Uninterrupted([&] { return ::read(file, &bytes[size], bytes.size() - size); });
    if (some < 0) return false;
  }
  bytes.resize(size);
  return true;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PROCESS_SYSTEM_CALL_H_
