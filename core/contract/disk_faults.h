// The faults of a node's disk and file system.
#ifndef STAMPEDE_CORE_CONTRACT_DISK_FAULTS_H_
#define STAMPEDE_CORE_CONTRACT_DISK_FAULTS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "stampede/core/values/time.h"

namespace stampede {

// The disk contents that a node loses in a crash. It always loses its memory.
enum class DiskLoss : std::uint8_t {
  kUnsynced,    // all unsynced writes
  kNothing,     // nothing: even unsynced writes have reached the disk
  kEverything,  // the whole disk
  kTorn,        // the last unsynced write; earlier ones have reached the disk
  kStale,       // the last synced write: the sync lied, and the node finds the previous record
  kCorrupted,   // the record cannot be read: the node starts as with an empty disk
  // Only the process ends. A file system keeps unsynced changes readable, and a later crash can
  // lose them. A disk of records keeps all writes, also those behind a sync, but the last `tear`.
  kKilled,
  // For file systems. A disk of records takes the first for kTorn, and the others for kUnsynced.
  kGarbled,      // as kTorn, and what a file lacks of its data is garbage instead of zeros
  kRotten,       // as kUnsynced, and a bit of a synced sector flips
  kMisdirected,  // as kUnsynced, and a synced sector lands on another one too
};
constexpr auto EnumNames(DiskLoss) {
  return std::to_array<std::string_view>({"unsynced", "nothing", "everything", "torn", "stale",
                                          "corrupted", "killed", "garbled", "rotten",
                                          "misdirected"});
}

namespace internal {

// The `tear` of a crash is a key for random draws, or else has this mark above a bit for each of
// the first 32 unsynced writes, which says whether the crash keeps it.
inline constexpr std::uint64_t kNamedTear = std::uint64_t{0x7EA2'7EA2} << 32;
constexpr bool IsNamedTear(std::uint64_t tear) {
  return tear >> 32 == kNamedTear >> 32;
}
// `write` counts from 0.
constexpr bool TearNames(std::uint64_t tear, std::size_t write) {
  return write < 32 && (tear >> write & 1) != 0;
}

}  // namespace internal

// The faults that calls of files and sockets suffer during one step. Only hosted nodes make them.
struct FileFaults {
  bool full = false;
  bool read_errors = false;
  bool short_writes = false;
  bool sync_errors = false;
  bool resets = false;
  bool fragments = false;
  bool full_buffers = false;
  Duration clock_set_back = {};  // the node's wall clock reads this much less, if it has one
  bool stopped = false;
  bool lost_replies = false;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_DISK_FAULTS_H_
