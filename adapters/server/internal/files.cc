#include "stampede/node/internal/files.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stampede::internal {
namespace {

absl::Status Cannot(std::string_view verb, const std::string& path) {
  const int error = errno;
  const auto code = error == ENOENT   ? absl::StatusCode::kNotFound
                    : error == EACCES ? absl::StatusCode::kPermissionDenied
                                      : absl::StatusCode::kInternal;
  return {code, std::string("cannot ").append(verb) + " " + path + ": " + std::strerror(error)};
}

template <class Call>
auto Uninterrupted(const Call& call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

}  // namespace

PosixFile::~PosixFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

absl::StatusOr<PosixFile> PosixFile::Open(const std::string& path, int flags) {
  PosixFile file;
  file.path_ = path;
  // Logs and records hold the data of clients.
  file.descriptor_ = Uninterrupted([&] { return ::open(path.c_str(), flags | O_CLOEXEC, 0600); });
  if (file.descriptor_ < 0) return Cannot("open", path);
  return file;
}

absl::StatusOr<std::string> PosixFile::ReadAll() {
  std::string bytes(SizeOfFile(path_) + 1, '\0');
  for (std::size_t size = 0;;) {
    if (size == bytes.size()) bytes.resize(2 * size);
    const ssize_t got =
        Uninterrupted([&] { return ::read(descriptor_, &bytes[size], bytes.size() - size); });
    if (got < 0) return Cannot("read", path_);
    size += static_cast<std::size_t>(got);
    if (got > 0) continue;
    bytes.resize(size);
    return bytes;
  }
}

absl::Status PosixFile::WriteAt(std::uint64_t place, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = Uninterrupted([&] {
      return ::pwrite(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(place));
    });
    if (written < 0) return Cannot("write", path_);
    bytes.remove_prefix(static_cast<std::size_t>(written));
    place += static_cast<std::uint64_t>(written);
  }
  return absl::OkStatus();
}

absl::Status PosixFile::SyncData() {
  const int result = Uninterrupted([this] { return ::fdatasync(descriptor_); });
  return result == 0 ? absl::OkStatus() : Cannot("sync", path_);
}

absl::Status PosixFile::SyncAll() {
  const int result = Uninterrupted([this] { return ::fsync(descriptor_); });
  return result == 0 ? absl::OkStatus() : Cannot("sync", path_);
}

absl::Status PosixFile::RenameTo(const std::string& path) {
  if (std::rename(path_.c_str(), path.c_str()) != 0) return Cannot("rename", path_);
  path_ = path;
  return absl::OkStatus();
}

absl::StatusOr<bool> PosixFile::Lock() {
  if (::flock(descriptor_, LOCK_EX | LOCK_NB) == 0) return true;
  if (errno == EWOULDBLOCK) return false;
  return Cannot("lock", path_);
}

absl::Status MakeFolders(const std::string& path) {
  for (std::size_t end = 0; end != std::string::npos;) {
    end = path.find('/', end + 1);
    const std::string folder = path.substr(0, end);
    if (::mkdir(folder.c_str(), 0777) != 0 && errno != EEXIST) return Cannot("make", folder);
  }
  return absl::OkStatus();
}

absl::Status SyncFoldersAbove(const std::string& path) {
  std::string folder = path.starts_with('/') ? "/" : ".";
  for (std::size_t end = 0; end != std::string::npos; folder = path.substr(0, end)) {
    auto file = PosixFile::Open(folder, O_RDONLY | O_DIRECTORY);
    // A folder that we may not read is none that we have made.
    const absl::Status status = file.ok() ? file->SyncAll() : file.status();
    if (!status.ok() && !absl::IsPermissionDenied(status)) return status;
    end = path.find('/', end + 1);
  }
  return absl::OkStatus();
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
