// The faults of a node's disk and file system.
#ifndef STAMPEDE_CORE_DISK_FAULTS_H_
#define STAMPEDE_CORE_DISK_FAULTS_H_

#include <array>
#include <cstdint>
#include <string_view>

namespace stampede {

// The disk contents that a node loses in a crash. It always loses its memory.
enum class DiskLoss : std::uint8_t {
  kUnsynced,    // all unsynced writes
  kNothing,     // nothing: even unsynced writes have reached the disk
  kEverything,  // the whole disk
  kTorn,        // the last unsynced write; earlier ones have reached the disk
  kStale,       // the last synced write: the sync lied, and the node finds the previous record
  kCorrupted,   // the record cannot be read: the node starts as with an empty disk
};
constexpr auto EnumNames(DiskLoss) {
  return std::to_array<std::string_view>(
      {"unsynced", "nothing", "everything", "torn", "stale", "corrupted"});
}

// The faults that file system calls suffer during one step. Only hosted nodes make such calls.
struct FileFaults {
  bool full = false;
  bool read_errors = false;
  bool short_writes = false;
};

// Whether the nodes of P have a file system. Then P has two more members:
//   static void SetFileFaults(Replica&, FileFaults);  // before each step
//   // `left` holds the whole records that survive a crash. Adds the surviving parts of writes.
//   static void KeepParts(const Durable& synced, const Durable& latest, DiskLoss,
//                         std::uint64_t key, Durable& left);
template <class P>
inline constexpr bool kHasFiles = requires(typename P::Replica& replica) {
  P::SetFileFaults(replica, FileFaults());
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_DISK_FAULTS_H_
