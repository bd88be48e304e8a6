// The faults that coverage pairs with replica statuses. They are classified by their effect on a
// replica, not by how they were drawn (fault_kinds.h), so they are the same for every adversary.
#ifndef STAMPEDE_SIM_FAULTS_STRUCK_BY_H_
#define STAMPEDE_SIM_FAULTS_STRUCK_BY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "stampede/core/enum_names.h"

namespace stampede {

// A message fault strikes both sender and receiver when the message is sent. A fault with a
// duration strikes a replica when it begins.
enum class StruckBy : std::uint8_t {
  kDrop,
  kDuplicate,
  kDelay,
  kHold,
  kCut,        // from or to some other node, in one direction
  kPartition,  // from some other node, in both directions
  kPause,
  kSlowNode,
  kSlowLink,
  kSlowDisk,
  kFullDisk,
  kClockDrift,
  kClockJump,
  kCrash,     // for good
  kRestart,   // a crash followed by a restart
  kDiskLoss,  // a crash of either kind with more damage than the loss of unsynced writes
  kLasting,   // any fault that lasts after healing
};
constexpr auto EnumNames(StruckBy) {
  return std::to_array<std::string_view>({"drop", "duplicate", "delay", "hold", "cut", "partition",
                                          "pause", "slow-node", "slow-link", "slow-disk",
                                          "full-disk", "clock-drift", "clock-jump", "crash",
                                          "restart", "disk-loss", "lasting"});
}
inline constexpr std::size_t kStruckByCount = EnumCount<StruckBy>();

// The table of counts has a row for each StruckBy and a column for each status of the protocol. A
// leader is counted both under its status and in one extra column.
constexpr std::size_t StruckColumns(std::size_t statuses) {
  return statuses == 0 ? 0 : statuses + 1;
}
constexpr std::size_t StruckCells(std::size_t statuses) {
  return kStruckByCount * StruckColumns(statuses);
}

// Each role has a count for each StruckBy, and these two: crashes that lost the whole disk, and
// crashes that tore writes.
inline constexpr std::size_t kWipesOfRole = kStruckByCount;
inline constexpr std::size_t kTearsOfRole = kStruckByCount + 1;
inline constexpr std::size_t kFaultsOfRole = kStruckByCount + 2;
// Without a layout all replicas have one role.
constexpr std::size_t RoleCells(std::size_t roles) {
  return kFaultsOfRole * (roles == 0 ? 1 : roles);
}

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_STRUCK_BY_H_
