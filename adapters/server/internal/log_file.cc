#include "stampede/node/internal/log_file.h"

#include <algorithm>
#include <cstdio>
#include <fcntl.h>
#include <utility>

#include "stampede/core/process/folders.h"
#include "stampede/core/wire/frame.h"

namespace stampede::internal {
namespace {

bool HoldsWholeFrame(std::string_view bytes, std::uint64_t salt) {
  const std::size_t zeros = bytes.find_last_not_of('\0') + 1;
  for (std::size_t at = 0; at < zeros; ++at) {
    if (ReadFrame(bytes.substr(at), salt, kLongestFrame).is == Frame::Is::kWhole) return true;
  }
  return false;
}

absl::Status DamagedAt(std::size_t place) {
  return absl::DataLossError("data that was synced is damaged at byte " + std::to_string(place) +
                             "; see \"A lost disk\" in docs/serving.md");
}

absl::Status AppendFrame(std::string& bytes, std::uint64_t salt, std::uint64_t first, int width,
                         std::string_view content) {
  if (content.size() > kLongestFrame - sizeof(first))
    return absl::ResourceExhaustedError("the log cannot hold a state or a write of 4 GiB");
  const std::size_t place = BeginFrame(bytes);
  WireWriter(bytes).Fixed(first, width);
  bytes += content;
  EndFrame(bytes, place, salt);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<std::string_view>> ParseLog(std::string_view bytes) {
  if (VersionOfFormat(bytes, kLogMagic) == 0) {
    return absl::DataLossError(
        "it is no log, or one of a later release: this one reads 'stampede log 1' and 2");
  }
  std::size_t at = kLogMagic.size();
  Frame frame = ReadFrame(bytes.substr(at), 0, kLongestFrame);
  WireReader first(frame.content);
  const std::uint64_t salt = first.Fixed();
  if (!first.ok()) return DamagedAt(at);
  std::vector<std::string_view> contents = {first.rest()};
  while (true) {
    at += frame.size;
    frame = ReadFrame(bytes.substr(at), salt, kLongestFrame);
    if (frame.is != Frame::Is::kWhole) break;
    WireReader in(frame.content);
    if (in.Fixed(4) != (contents.size() & 0xFFFFFFFF) || !in.ok()) return DamagedAt(at);
    contents.push_back(in.rest());
  }
  if (HoldsWholeFrame(bytes.substr(at), salt)) return DamagedAt(at);
  return contents;
}

absl::StatusOr<std::string> LogFile::Open() {
  if (auto status = MakeFolder(options_.data); !status.ok()) return status;
  auto folder = PosixFile::Open(options_.data, O_RDONLY | O_DIRECTORY);
  if (!folder.ok()) return folder.status();
  folder_ = *std::move(folder);
  auto lock = PosixFile::Open(options_.data + "/lock", O_RDWR | O_CREAT);
  if (!lock.ok()) return lock.status();
  lock_ = *std::move(lock);
  const auto locked = lock_.Lock();
  if (!locked.ok()) return locked.status();
  if (!*locked) return absl::FailedPreconditionError("another process uses " + options_.data);

  auto file = PosixFile::Open(path(), O_RDONLY);
  if (file.ok()) {
    auto bytes = file->ReadAll();
    if (bytes.ok() && bytes->empty()) return absl::DataLossError(path() + " is empty");
    return bytes;
  }
  if (!absl::IsNotFound(file.status())) return file.status();
  // Even if the folder was there: the process that made it may have been killed before this.
  if (auto status = SyncFoldersAbove(options_.data); !status.ok()) return status;
  return "";
}

absl::StatusOr<std::string> LogFile::ReadRefusal() const {
  auto file = PosixFile::Open(refusal_path(), O_RDONLY);
  if (file.ok()) return file->ReadAll();
  if (absl::IsNotFound(file.status())) return "";
  return file.status();
}

absl::Status LogFile::WriteRefusal(const std::string& text) {
  if (text.empty()) {
    if (std::remove(refusal_path().c_str()) != 0)
      return SystemError("cannot remove " + refusal_path(), absl::StatusCode::kInternal);
    return folder_.SyncAll();
  }
  auto file = PosixFile::Open(refusal_path(), O_WRONLY | O_CREAT | O_TRUNC);
  absl::Status status = file.ok() ? file->WriteAt(0, text) : file.status();
  if (status.ok()) status = file->SyncData();
  return status.ok() ? folder_.SyncAll() : status;
}

absl::Status LogFile::Rewrite(std::string_view state, std::uint64_t salt) {
  auto file = PosixFile::Open(path() + ".new", O_WRONLY | O_CREAT | O_TRUNC);
  if (!file.ok()) return file.status();
  file_ = *std::move(file);
  salt_ = salt;
  frames_ = end_ = size_ = 0;
  std::string bytes(kLogMagic);
  absl::Status status = AppendFrame(bytes, 0, salt, 8, state);
  state_size_ = bytes.size();
  if (status.ok()) status = WriteAndSync(bytes);
  if (status.ok()) status = file_.RenameTo(path());
  return status.ok() ? folder_.SyncAll() : status;
}

absl::Status LogFile::Append(std::string_view changes) {
  buffer_.clear();
  const absl::Status status = AppendFrame(buffer_, salt_, ++frames_, 4, changes);
  return status.ok() ? WriteAndSync(buffer_) : status;
}

// A sync that changes neither the size of the file nor its blocks needs no commit of the file
// system's journal. So the file grows by zeros, well ahead of the frames.
absl::Status LogFile::WriteAndSync(std::string& bytes) {
  const bool is_state = end_ == 0;
  const std::uint64_t place = std::exchange(end_, end_ + bytes.size());
  if (end_ > size_) {
    if (!is_state) bytes.append(options_.preallocate, '\0');
    size_ = place + bytes.size();
  }
  if (auto status = file_.WriteAt(place, bytes); !status.ok()) return status;
  return options_.sync || is_state ? file_.SyncData() : absl::OkStatus();
}

bool LogFile::IsWorthRewriting() const {
  return end_ - state_size_ > std::max(options_.compact_after, state_size_);
}

}  // namespace stampede::internal
