// Orders events by their times, which may be too coarse to tell two events apart.
//
// By default, operations whose events have the same time overlap. That blames no correct system,
// but may hide a violation. ReadOptions::tie_order asks for a stricter order:
//   0       every return precedes the calls of its time. That need not be true.
//   k >= 1  a client that never has two calls open makes them in the order of the file. One
//           sequence of events cannot say that of two clients without also ordering the calls of
//           one after those of the other. So each ReadOptions::tie_scope orders only its k-th such
//           client. Scopes may be as small as the check allows: one key if it checks each key
//           alone, and one client if it does not compare times across clients.
//
// An operation that lacks a time is as long as its client's other times allow. With
// ReadOptions::shortens_untimed it is as short as possible.
#ifndef STAMPEDE_HISTORIES_READ_TIES_H_
#define STAMPEDE_HISTORIES_READ_TIES_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/record.h"

namespace stampede {

struct TimedEvent {
  RecordTime time;
  std::uint32_t record = 0;  // its number in PackedRecords
  std::uint32_t call = 0;    // the number of its operation; those of a client ascend in the file
  std::uint32_t client = 0;  // 0: the file does not name it
  std::uint32_t key = 0;     // a hash
  bool ends = false;
};

// What SortByTime() counts, for RecordedHistory::Guesses.
inline constexpr std::string_view kTies = "times at which one operation ends and another begins";
// There, no one order is the strictest.
inline constexpr std::string_view kUnorderedTies = "times with two whole operations on one key";
// The largest k that orders a client.
inline constexpr std::string_view kClientOrders = "clients of one scope whose order the file adds";

// These counts stay in RecordedHistory::passed_over, and so become warnings.
inline constexpr std::string_view kMissingTimes = "missing times or indexes";
inline constexpr std::string_view kUnusedTimes = "times that contradict the order of the lines";

void SortByTime(std::vector<TimedEvent>& events, const ReadOptions& options, PassedOver& counts);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_TIES_H_
