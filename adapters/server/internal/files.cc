#include "stampede/node/internal/files.h"

#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stampede::internal {
namespace {

absl::Status Cannot(std::string_view verb, const std::string& path) {
  const auto code = errno == ENOENT ? absl::StatusCode::kNotFound : absl::StatusCode::kInternal;
  return SystemError(std::string("cannot ").append(verb) + " " + path, code);
}

}  // namespace

absl::StatusOr<PosixFile> PosixFile::Open(const std::string& path, int flags) {
  PosixFile file;
  file.path_ = path;
  // Logs and records hold the data of clients.
  file.file_ =
      FileDescriptor(Uninterrupted([&] { return ::open(path.c_str(), flags | O_CLOEXEC, 0600); }));
  if (!file.file_.is_open()) return Cannot("open", path);
  return file;
}

absl::StatusOr<std::string> PosixFile::ReadAll() {
  std::string bytes;
  if (internal::ReadAll(file_.get(), SizeOfFile(path_), bytes.max_size(), bytes)) return bytes;
  return Cannot("read", path_);
}

absl::Status PosixFile::WriteAt(std::uint64_t place, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = Uninterrupted([&] {
      return ::pwrite(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(place));
    });
    if (written < 0) return Cannot("write", path_);
    bytes.remove_prefix(static_cast<std::size_t>(written));
    place += static_cast<std::uint64_t>(written);
  }
  return absl::OkStatus();
}

absl::Status PosixFile::SyncData() {
  const int result = Uninterrupted([this] { return ::fdatasync(file_.get()); });
  return result == 0 ? absl::OkStatus() : Cannot("sync", path_);
}

absl::Status PosixFile::SyncAll() {
  const int result = Uninterrupted([this] { return ::fsync(file_.get()); });
  return result == 0 ? absl::OkStatus() : Cannot("sync", path_);
}

absl::Status PosixFile::RenameTo(const std::string& path) {
  if (std::rename(path_.c_str(), path.c_str()) != 0) return Cannot("rename", path_);
  path_ = path;
  return absl::OkStatus();
}

absl::StatusOr<bool> PosixFile::Lock() {
  if (::flock(file_.get(), LOCK_EX | LOCK_NB) == 0) return true;
  if (errno == EWOULDBLOCK) return false;
  return Cannot("lock", path_);
}

std::uint64_t SizeOfFile(const std::string& path) {
  struct stat facts = {};
  return ::stat(path.c_str(), &facts) == 0 ? static_cast<std::uint64_t>(facts.st_size) : 0;
}

absl::StatusOr<std::uint64_t> RandomBits() {
  std::uint64_t bits = 0;
  if (Uninterrupted([&] { return ::getrandom(&bits, sizeof(bits), 0); }) < 0)
    return Cannot("read", "random bits");
  return bits;
}

}  // namespace stampede::internal
