#include "stampede/hunt/files/folder_lock.h"

#include <cerrno>
#include <chrono>
#include <cstring>
#include <fcntl.h>
#include <sys/file.h>
#include <thread>
#include <unistd.h>

namespace stampede {
namespace {

// "process 17 on host worker-3".
std::string ThisProcess() {
  char host[256] = {};
  if (gethostname(host, sizeof(host) - 1) != 0) host[0] = 0;
  return "process " + std::to_string(getpid()) + " on host " + host;
}

std::string TextOf(int file) {
  char text[512] = {};
  const ssize_t size = pread(file, text, sizeof(text) - 1, 0);
  return size > 0 ? std::string(text, strcspn(text, "\n")) : "another process";
}

}  // namespace

absl::Status FolderLock::Take(const std::string& folder) {
  const std::string path = folder + "/lock";
  file_ =
      internal::FileDescriptor(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666));
  if (!file_.is_open()) return internal::SystemError("cannot write " + path);
  // The children of a killed hunt hold its lock until they have ended too.
  constexpr int kTries = 40;
  constexpr std::chrono::milliseconds kBetween{25};
  for (int i = 0; flock(file_.get(), LOCK_EX | LOCK_NB) != 0; ++i) {
    if (errno == EINTR) continue;
    if (errno != EWOULDBLOCK) {
      warning_ = "the file system of " + folder + " does not support locks (" +
                 std::strerror(errno) + "): make sure that no other process writes there";
      return absl::OkStatus();
    }
    if (i == kTries) {
      const std::string holder = TextOf(file_.get());
      file_.Close();
      return absl::FailedPreconditionError(folder + " is being written by " + holder);
    }
    std::this_thread::sleep_for(kBetween);
  }
  const std::string text = ThisProcess() + "\n";
  if (ftruncate(file_.get(), 0) != 0 ||
      pwrite(file_.get(), text.data(), text.size(), 0) != static_cast<ssize_t>(text.size())) {
    errno = 0;  // the lock is held even without the text
  }
  return absl::OkStatus();
}

}  // namespace stampede
