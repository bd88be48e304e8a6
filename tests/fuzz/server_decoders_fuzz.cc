// Fuzzes what a server reads from peers and disks, and what `replay` reads of it. A fuzzer cannot
// guess checksums, so an input may also be bare content: its first byte says of what.
#include <memory>
#include <sstream>
#include <string>
#include <string_view>

#include "stampede/core/check.h"
#include "stampede/core/kv/accumulator.h"
#include "stampede/core/kv/store.h"
#include "stampede/core/raft/raft.h"
#include "stampede/core/vsr/vsr.h"
#include "stampede/core/wire/frame.h"
#include "stampede/node/internal/disk_change.h"
#include "stampede/node/internal/hello.h"
#include "stampede/node/internal/log_file.h"
#include "stampede/node/test_scribbler.h"
#include "stampede/replay/records/record_reader.h"
#include "tests/fuzz/fuzz_input.h"

namespace stampede::internal {
namespace {

WireScene FuzzedScene() {
  static const std::array<const Service*, 2> services = {new kv::Store, new kv::Accumulator};
  return {3, 2, services};
}

template <class T>
void CheckThatItComesBack(const T& value) {
  T again{};
  const bool decoded = DecodeAll(Encoded(value), again, FuzzedScene());
  STAMPEDE_CHECK(decoded && Fingerprint(again) == Fingerprint(value), "what was read comes back");
}

template <class T>
bool ReadAsValue(std::string_view bytes) {
  T value{};
  if (!DecodeAll(bytes, value, FuzzedScene())) return false;
  CheckThatItComesBack(value);
  return true;
}

template <class Durable>
bool ReadAsWrites(std::string_view bytes) {
  Durable disk{};
  WireReader in(bytes, FuzzedScene());
  while (!in.rest().empty()) ApplyWrite(in, disk);
  if (in.ok()) CheckThatItComesBack(disk);
  return in.ok();
}

bool ReadAsHello(std::string_view content) {
  Hello own;
  own.cluster = {"default", "scribbler", 0, 3, 2, R"({"pace":2000})", {}, {}};
  const absl::Status status = ReadHello(content, own).status();
  STAMPEDE_CHECK(status.message().size() < 4000, "a refusal fits a screen");
  return !absl::IsInvalidArgument(status);
}

bool ReadAsRecord(const std::string& bytes) {
  auto reader = RecordReader::Open(std::make_unique<std::istringstream>(bytes));
  while (reader.ok() && reader->Next().has_value()) {
  }
  return reader.ok() && !reader->is_damaged();
}

// A head, and the rest as one frame of entries.
bool ReadAsContentOfRecord(std::string_view content) {
  WireReader in(content);
  RecordHead head;
  Decode(in, head);
  std::string bytes(kRecordMagic);
  for (const std::string_view part :
       {content.substr(0, content.size() - in.rest().size()), in.rest()}) {
    const std::size_t place = BeginFrame(bytes);
    EndFrame(bytes += part, place, /*salt=*/place);
  }
  return ReadAsRecord(bytes);
}

bool ReadAsAnything(std::string_view bytes) {
  if (bytes.starts_with(kLogMagic)) return ParseLog(bytes).ok();
  if (bytes.starts_with(kRecordMagic)) return ReadAsRecord(std::string(bytes));
  if (const Frame frame = ReadFrame(bytes, kWireSalt, kLongestHello); frame.is == Frame::Is::kWhole)
    return ReadAsHello(frame.content);
  if (bytes.empty()) return false;
  const std::string_view rest = bytes.substr(1);
  switch (bytes.front()) {
    case 'r': return ReadAsValue<Raft::Message>(rest);
    case 'v': return ReadAsValue<Vsr::Message>(rest);
    case 's': return ReadAsValue<Scribbler::Message>(rest);
    case 'R': return ReadAsWrites<Raft::Durable>(rest);
    case 'S': return ReadAsWrites<Scribbler::Durable>(rest);
    case 'h': return ReadAsHello(rest);
    case 'e': return ReadAsContentOfRecord(rest);
    default: return false;
  }
}

}  // namespace
}  // namespace stampede::internal

bool stampede::ReadFuzzInput(std::string_view text) {
  return internal::ReadAsAnything(text);
}
