// What can go wrong with the disk of a node.
#ifndef STAMPEDE_CORE_DISK_FAULTS_H_
#define STAMPEDE_CORE_DISK_FAULTS_H_

#include <array>
#include <cstdint>
#include <string_view>

namespace stampede {

// What a crash costs a node beside its memory, which it always loses.
enum class DiskLoss : std::uint8_t {
  kUnsynced,    // what was not synced
  kNothing,     // nothing: even what was merely written has reached the disk
  kEverything,  // the whole disk
  kTorn,        // of what was not synced the last write; those before it have reached the disk
  kStale,       // what was synced last: that sync lied, and the record before is found
  kCorrupted,   // the record cannot be read: the node starts as with an empty disk
};
constexpr auto EnumNames(DiskLoss) {
  return std::to_array<std::string_view>(
      {"unsynced", "nothing", "everything", "torn", "stale", "corrupted"});
}

// The faults that calls of a file system meet in one step. Only hosted nodes make such calls.
struct FileFaults {
  bool full = false;
  bool read_errors = false;
  bool short_writes = false;
};

// Whether the nodes of P have a file system. Then P has two more members:
//   static void SetFileFaults(Replica&, FileFaults);  // before each step
//   // Mends `left`, which a crash leaves of whole records, so that parts of writes survive.
//   static void KeepParts(const Durable& synced, const Durable& latest, DiskLoss,
//                         std::uint64_t key, Durable& left);
template <class P>
inline constexpr bool kHasFiles = requires(typename P::Replica& replica) {
  P::SetFileFaults(replica, FileFaults());
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_DISK_FAULTS_H_
