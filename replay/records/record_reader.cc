#include "stampede/replay/records/record_reader.h"

#include <algorithm>
#include <fstream>
#include <functional>
#include <utility>

#include "stampede/core/process/system_call.h"
#include "stampede/core/wire/frame.h"
#include "stampede/core/wire/wire.h"
#include "stampede/sim/run_options.h"

namespace stampede::internal {
namespace {

// Sums and differences of a few such times do not overflow.
constexpr std::int64_t kLatestRecordedTime = std::int64_t{1} << 59;

// Appends up to `count` bytes. Returns whether the file had them all.
bool ReadMore(std::istream& file, std::size_t count, std::string& bytes) {
  const std::size_t before = bytes.size();
  bytes.resize(before + count);
  file.read(&bytes[before], static_cast<std::streamsize>(count));
  bytes.resize(before + static_cast<std::size_t>(file.gcount()));
  return bytes.size() == before + count;
}

bool IsValidHead(const RecordHead& head) {
  const std::vector<NodeId>& nodes = head.process.nodes;
  const auto exists = [&head](NodeId node) {
    return node.index() < (node.is_client() ? head.cluster.clients : head.cluster.replicas);
  };
  return head.cluster.replicas <= kMostReplicas && head.cluster.clients <= kMostClients &&
         !nodes.empty() && std::all_of(nodes.begin(), nodes.end(), exists) &&
         std::adjacent_find(nodes.begin(), nodes.end(), std::greater_equal<>()) == nodes.end() &&
         Versions{head.version.running, head.version.newest}.IsValid() &&
         LocalTime() <= head.start && head.start <= LocalTime(kLatestRecordedTime);
}

}  // namespace

absl::StatusOr<RecordReader> RecordReader::Open(const std::string& path) {
  auto file = std::make_unique<std::ifstream>(path, std::ios::binary);
  if (!*file) return SystemError("cannot read it", absl::StatusCode::kNotFound);
  return Open(std::move(file));
}

absl::StatusOr<RecordReader> RecordReader::Open(std::unique_ptr<std::istream> file) {
  RecordReader reader;
  reader.file_ = std::move(file);
  std::string magic;
  ReadMore(*reader.file_, kRecordMagic.size(), magic);
  reader.format_ = VersionOfFormat(magic.append(kRecordMagic.substr(magic.size())), kRecordMagic);
  if (reader.format_ == 0) {
    return absl::InvalidArgumentError(
        "it is not a record, or is from a later release: this release reads 'stampede record 1' to "
        "3");
  }
  const bool has_head = reader.NextFrame();
  if (!has_head && !reader.is_damaged_) return absl::OutOfRangeError("it ends inside its header");
  if (!has_head ||
      !DecodeAll(std::string_view(reader.frame_).substr(kFrameHead), reader.head_,
                 {.version = reader.format_}) ||
      !IsValidHead(reader.head_)) {
    return absl::InvalidArgumentError("its header is damaged");
  }
  reader.place_ = reader.frame_.size();
  reader.now_ = reader.head_.start;
  return reader;
}

bool RecordReader::NextFrame() {
  offset_ += frame_.size();
  frame_.clear();
  Frame frame;
  while (frame.is == Frame::Is::kPartial && ReadMore(*file_, frame.size - frame_.size(), frame_))
    frame = ReadFrame(frame_, format_ > 1 ? offset_ : 0, kLongestRecordFrame);
  is_damaged_ = file_->bad() || frame.is == Frame::Is::kDamaged || frame.is == Frame::Is::kTooLong;
  place_ = frame.is == Frame::Is::kWhole ? kFrameHead : frame_.size();
  return frame.is == Frame::Is::kWhole;
}

// A process boots its nodes first, in their order.
bool RecordReader::Fits(const RecordedStep& step) const {
  const std::vector<NodeId>& nodes = head_.process.nodes;
  if (step.after > static_cast<std::uint64_t>(kLatestRecordedTime - now_.microseconds()))
    return false;
  const bool boots = std::holds_alternative<RecordedBoot>(step.input);
  if (steps_ < nodes.size()) return boots && step.node == nodes[steps_];
  return !boots && std::binary_search(nodes.begin(), nodes.end(), step.node) &&
         (step.node.is_client() || !std::holds_alternative<RecordedOperation>(step.input));
}

std::optional<RecordEntry> RecordReader::Next() {
  while (place_ == frame_.size()) {
    if (is_damaged_ || !NextFrame()) return std::nullopt;
  }
  WireReader in(std::string_view(frame_).substr(place_),
                {head_.cluster.replicas, head_.cluster.clients});
  RecordEntry entry;
  Decode(in, entry);
  const auto* step = StepIn(entry);
  if (step != nullptr && !Fits(*step)) in.Fail();
  place_ = frame_.size() - in.rest().size();
  is_damaged_ = !in.ok();
  if (is_damaged_) return std::nullopt;
  if (step != nullptr) {
    ++steps_;
    now_ = now_ + Duration(static_cast<std::int64_t>(step->after));
  }
  return entry;
}

}  // namespace stampede::internal
