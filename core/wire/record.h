// The record of one process of a server, from its start to its end: node/ writes it, and
// replay/records/ reads it. After kRecordMagic come frames (frame.h). The first holds a RecordHead,
// each further one some RecordEntry values (wire.h). The salt of a frame is its offset in the file,
// so the frame after one that is missing is damaged.
//
// A record names the input of each step, and does not hold messages: the replay makes them again.
#ifndef STAMPEDE_CORE_WIRE_RECORD_H_
#define STAMPEDE_CORE_WIRE_RECORD_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/core/versions.h"

namespace stampede::internal {

// The digit is the version of the format, which STAMPEDE_SINCE names in this file. In version 1
// every salt is 0.
inline constexpr std::string_view kRecordMagic = "stampede record 3\n";
inline constexpr std::string_view kRecordEnding = ".record";
inline constexpr std::size_t kLongestRecordFrame = 64 << 20;

// What all processes of a cluster must agree on.
struct ClusterSettings {
  std::string name;
  std::string protocol;
  std::uint32_t behaviour = 0;
  std::uint16_t replicas = 0;
  std::uint16_t clients = 0;
  std::string config;  // JSON
  std::vector<std::string> knobs;
  GroupSizes groups = {};
  STAMPEDE_FIELDS(ClusterSettings, name, protocol, behaviour, replicas, clients, config, knobs,
                  groups)
};

// One process, from a start to its end.
struct Incarnation {
  std::vector<NodeId> nodes;  // sorted
  std::uint64_t disk = 0;     // drawn when its folder was made
  std::uint32_t number = 0;
  STAMPEDE_FIELDS(Incarnation, nodes, disk, number)
};

// The versions of the protocol (core/versions.h) in one process.
struct ProgramVersion {
  std::uint32_t running = 1;
  std::uint32_t newest = 1;  // that its program has
  STAMPEDE_FIELDS(ProgramVersion, running, newest)
};

struct RecordHead {
  ClusterSettings cluster;
  Incarnation process;
  std::uint64_t seed = 0;
  LocalTime start;
  ProgramVersion version = {};
  STAMPEDE_FIELDS(RecordHead, cluster, process, seed, start, version)
  STAMPEDE_SINCE(3, version)
};

// The random bits of a process's step number `step`, from 1.
constexpr std::uint64_t EntropyOfStep(std::uint64_t seed, std::uint64_t step) {
  return Mix(Mix(seed, step), step);
}

struct RecordedBoot {
  std::uint64_t writes = 0;  // that the disk holds, of all incarnations
  STAMPEDE_FIELDS(RecordedBoot, writes)
};
struct RecordedMessage {
  NodeId from;
  std::uint32_t incarnation = 0;
  std::uint64_t number = 0;  // among those that left that incarnation for this node, from 1
  STAMPEDE_FIELDS(RecordedMessage, from, incarnation, number)
};
struct RecordedTimer {
  std::uint8_t kind = 0;
  std::string text;  // of a timer with a value
  STAMPEDE_FIELDS(RecordedTimer, kind, text)
};
struct RecordedSync {
  STAMPEDE_NO_FIELDS(RecordedSync)
};
struct RecordedOperation {
  std::string json;
  STAMPEDE_FIELDS(RecordedOperation, json)
};

struct RecordedStep {
  using Input =
      std::variant<RecordedBoot, RecordedMessage, RecordedTimer, RecordedSync, RecordedOperation>;
  NodeId node;
  std::uint32_t digest = 0;  // the lower half of StepText::Digest()
  std::uint64_t after = 0;   // microseconds since the step before, or since the start
  Input input;
  STAMPEDE_FIELDS(RecordedStep, node, digest, after, input)
};

// The disk knows of this incarnation. Until then the next start may get the same number.
struct RecordedStart {
  STAMPEDE_NO_FIELDS(RecordedStart)
};
struct RecordedPeer {
  Incarnation peer;
  STAMPEDE_FIELDS(RecordedPeer, peer)
};
// The last entry, unless the process was killed.
struct RecordedEnd {
  std::string why;  // the record ends though the process goes on; empty: the process ends
  STAMPEDE_FIELDS(RecordedEnd, why)
};

// The process has crashed in this step, which therefore has no digest.
struct RecordedCrash {
  RecordedStep step;
  STAMPEDE_FIELDS(RecordedCrash, step)
};

using RecordEntry =
    std::variant<RecordedStep, RecordedStart, RecordedPeer, RecordedEnd, RecordedCrash>;

// The step of the entry, if it has one.
inline const RecordedStep* StepIn(const RecordEntry& entry) {
  const auto* crash = std::get_if<RecordedCrash>(&entry);
  return crash != nullptr ? &crash->step : std::get_if<RecordedStep>(&entry);
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_WIRE_RECORD_H_
