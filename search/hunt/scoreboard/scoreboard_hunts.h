// Runs the independent hunts of a scoreboard, several at a time.
#ifndef STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_HUNTS_H_
#define STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_HUNTS_H_

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/scoreboard/scoreboard.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/child_process.h"

namespace stampede {

struct ScoreboardPlan {
  struct Defect {
    std::string name;
    const SeededRuns* runs = nullptr;  // with the defect planted
  };
  std::vector<Defect> defects;
  std::uint64_t seed = 1;
  std::uint64_t repeats = 20;      // hunts for each defect
  std::uint64_t cap = 20'000'000;  // events after which a hunt starts no run
  unsigned jobs = 1;               // hunts at a time
  bool in_process = false;         // one hunt after the other, in this process
  ChildLimits limits = {};
};

struct ScoreboardProgress {
  std::uint64_t hunts = 0;  // done
  std::uint64_t events = 0;
  std::vector<std::uint64_t> under_way;  // the defect index of each running hunt
};

struct ScoreboardHunts {
  std::vector<DefectHunts> defects;  // in the order of the plan
  // One line for each hunt whose finding did not repeat in another process. These hunts are not in
  // `defects`.
  std::vector<std::string> nondeterministic;
  bool interrupted = false;
};

// Runs the hunts. Each hunt has one worker, so its runs and events depend only on the plan and not
// on `jobs`. Hunt n is run for all defects before hunt n + 1, so after an interrupt each defect has
// about the same number of hunts. Each finding is repeated in another process, which is not
// measured.
//
// `stop` takes effect within 0.1 s (with in_process: after the current run), and the hunts in
// progress are discarded. `progress`, unless empty, is called about every `interval` (with
// in_process: every 100 ms of a hunt). Fails if a process cannot be created or ends unexpectedly.
//
// REQUIRES, unless in_process: this process runs no other thread.
absl::StatusOr<ScoreboardHunts> MakeScoreboardHunts(
    const ScoreboardPlan& plan, const std::atomic<bool>& stop,
    const std::function<void(const ScoreboardProgress&)>& progress,
    std::chrono::milliseconds interval);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_HUNTS_H_
