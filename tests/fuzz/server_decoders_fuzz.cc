// Fuzzes what a server reads from peers and disks, and what `replay` reads of it. A fuzzer cannot
// guess checksums, so an input may also be bare content: its first byte says of what.
#include <algorithm>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/kv/accumulator.h"
#include "stampede/core/kv/store.h"
#include "stampede/core/process/check.h"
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

// `next` may be a greeting.
bool ReadAsHello(std::string_view content, std::string_view next) {
  const auto hello = ReadHello(content);
  if (!hello.ok()) return false;
  HostFacts own;
  own.cluster = {"default", "scribbler", 0, 3, 2, R"({"pace":2000})", {}, {}};
  own.versions.newest = 2;
  own.schemas.resize(2);
  Greeting greeting;
  if (!DecodeAll(next, greeting)) greeting = {{}, hello->schema};
  STAMPEDE_CHECK(WhyNotWith(own, {NodeId::Replica(0)}, *hello, greeting).size() < 4000,
                 "a refusal fits a screen");
  return true;
}

bool ReadAsPeers(std::string_view bytes) {
  std::vector<Identity> peers;
  if (!DecodeAll(bytes, peers) || !std::ranges::all_of(peers, IsWellFormed, &Identity::process))
    return false;
  MetPeers met;
  for (const Identity& peer : peers) {
    if (!met.Judge(peer).refusal.empty()) continue;
    met.Add(peer);
    STAMPEDE_CHECK(std::ranges::all_of(met.processes, IsWellFormed, &Identity::process),
                   "what a replica remembers can be read from its log");
  }
  return true;
}

bool ReadAsRecord(const std::string& bytes) {
  auto reader = RecordReader::Open(std::make_unique<std::istringstream>(bytes));
  while (reader.ok() && reader->Next().has_value()) {
  }
  return reader.ok() && !reader->is_damaged();
}

// A head, and the rest as one frame of entries.
bool ReadAsContentOfRecord(std::string_view content) {
  WireReader in(content, {.version = 2});
  RecordHead head;
  Decode(in, head);
  std::string bytes = "stampede record 2\n";
  for (const std::string_view part :
       {content.substr(0, content.size() - in.rest().size()), in.rest()}) {
    const std::size_t place = BeginFrame(bytes);
    EndFrame(bytes += part, place, /*salt=*/place);
  }
  return ReadAsRecord(bytes);
}

bool ReadAsAnything(std::string_view bytes) {
  if (VersionOfFormat(bytes, kLogMagic) != 0) return ParseLog(bytes).ok();
  if (VersionOfFormat(bytes, kRecordMagic) != 0) return ReadAsRecord(std::string(bytes));
  if (const Frame frame = ReadFrame(bytes, kWireSalt, kLongestHello); frame.is == Frame::Is::kWhole)
    return ReadAsHello(frame.content,
                       ReadFrame(bytes.substr(frame.size), kWireSalt, kLongestHello).content);
  if (bytes.empty()) return false;
  const std::string_view rest = bytes.substr(1);
  switch (bytes.front()) {
    case 'r': return ReadAsValue<Raft::Message>(rest);
    case 'v': return ReadAsValue<Vsr::Message>(rest);
    case 's': return ReadAsValue<Scribbler::Message>(rest);
    case 'R': return ReadAsWrites<Raft::Durable>(rest);
    case 'S': return ReadAsWrites<Scribbler::Durable>(rest);
    case 'h': return ReadAsHello(rest, "");
    case 'g': return ReadAsValue<std::pair<Greeting, Admission>>(rest);
    case 'm': return ReadAsPeers(rest);
    case 'e': return ReadAsContentOfRecord(rest);
    default: return false;
  }
}

}  // namespace
}  // namespace stampede::internal

bool stampede::ReadFuzzInput(std::string_view text) {
  return internal::ReadAsAnything(text);
}
