#include "log.h"

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <fstream>
#include <string_view>
#include <unistd.h>
#include <utility>

#include "defect.h"

namespace store {
namespace {

void Require(bool holds, const char* what) {
  if (holds) return;
  std::perror(what);
  std::_Exit(1);
}

// FNV-1a. The place is part of the sum, so an old line does not pass for a new one.
std::string LineOf(std::size_t place, std::string_view entry) {
  std::uint64_t sum = 14695981039346656037U + place;
  for (const char byte : entry) sum = (sum ^ static_cast<unsigned char>(byte)) * 1099511628211U;
  return std::to_string(sum).append(1, ' ').append(entry).append(1, '\n');
}

void WriteAll(int file, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = write(file, bytes.data(), bytes.size());
    Require(written > 0, "write");
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

// After a failure Linux takes the pages for clean. A second fsync succeeds without writing them.
void Sync(int file) {
  while (fsync(file) != 0) Require(HasDefect("retries-failed-sync"), "fsync");
}

}  // namespace

Log::Log(const std::string& folder) {
  const std::string path = folder + "/log";
  std::ifstream old(path);
  std::string bytes;
  for (std::string line; std::getline(old, line) && !old.eof();) {
    std::string entry = line.substr(line.find(' ') + 1);
    if (LineOf(size(), entry) != line.append(1, '\n')) break;
    bytes += line;
    entries_.push_back(std::move(entry));
  }
  Require(old.is_open() ? !old.bad() : errno == ENOENT, "read");
  if (entries_.empty() || !HasDefect("no-sync-after-recovery")) {
    Rewrite(folder, bytes);
    return;
  }
  file_ = open(path.c_str(), O_WRONLY | O_APPEND);
  Require(file_ >= 0 && ftruncate(file_, static_cast<off_t>(bytes.size())) == 0, "truncate");
}

Log::~Log() {
  close(file_);
}

// What a killed process wrote is readable, and not yet durable. After a failed sync not even a
// sync would write it. So the entries go into a new file.
void Log::Rewrite(const std::string& folder, const std::string& bytes) {
  const std::string fresh = folder + "/log.new";
  file_ = open(fresh.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  Require(file_ >= 0, "open");
  WriteAll(file_, bytes);
  Sync(file_);
  Require(rename(fresh.c_str(), (folder + "/log").c_str()) == 0, "rename");
  if (HasDefect("no-sync-of-folder")) return;
  const int names = open(folder.c_str(), O_RDONLY | O_DIRECTORY);
  Require(names >= 0, "open");
  Sync(names);
  close(names);
}

void Log::Append(std::string entry) {
  WriteAll(file_, LineOf(size(), entry));
  Sync(file_);
  entries_.push_back(std::move(entry));
}

}  // namespace store
