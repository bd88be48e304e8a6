#include "stampede/explore/internal/checkpoint.h"

#include <string>

#include "stampede/core/fingerprint.h"

namespace stampede::internal {
namespace {

constexpr std::string_view kFirstLine = "stampede search 1\n";

std::array<std::uint64_t, 2> HeadOf(std::string_view bytes) {
  Hasher hasher;
  hasher.Add(bytes);
  return {bytes.size(), hasher.value()};
}

}  // namespace

CheckpointWriter::CheckpointWriter(std::string_view build, std::string_view search)
    : pieces_{kFirstLine} {
  Add(build);
  Add(search);
}

void CheckpointWriter::AddBytes(std::string_view bytes) {
  const auto& head = heads_.emplace_back(HeadOf(bytes));
  pieces_.emplace_back(reinterpret_cast<const char*>(head.data()), sizeof(head));
  pieces_.push_back(bytes);
}

CheckpointReader::CheckpointReader(std::istream& file) : file_(file) {
  file.clear();
  file_size_ = static_cast<std::uint64_t>(file.seekg(0, std::ios::end).tellg());
  std::string text(kFirstLine.size(), ' ');
  file.seekg(0).read(text.data(), std::ssize(text));
  Expect(text == kFirstLine);
  Take(build_);
  Take(search_);
}

std::uint64_t CheckpointReader::Skip() {
  const std::uint64_t bytes = ReadHead();
  file_.seekg(static_cast<std::streamoff>(bytes), std::ios::cur);
  return bytes;
}

bool CheckpointReader::ExpectSameSteps(bool holds) {
  if (!holds) {
    status_.Update(absl::FailedPreconditionError(
        "the steps of this build lead to other states than those in the checkpoint: resume with "
        "the build that wrote it, or start again in another directory"));
  }
  return status_.ok();
}

bool CheckpointReader::Expect(bool holds) {
  if (!holds)
    status_.Update(absl::DataLossError("the checkpoint is damaged: remove it to start again"));
  return status_.ok();
}

std::uint64_t CheckpointReader::ReadHead() {
  file_.read(reinterpret_cast<char*>(head_.data()), sizeof(head_));
  return Expect(file_.good() && head_[0] <= file_size_) ? head_[0] : 0;
}

void CheckpointReader::ReadBytes(std::span<char> bytes) {
  file_.read(bytes.data(), std::ssize(bytes));
  Expect(file_.good() && HeadOf({bytes.data(), bytes.size()}) == head_);
}

}  // namespace stampede::internal
