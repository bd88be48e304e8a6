// Saves and loads scoreboards for later comparison. tools/bench/README.md has the format.
#ifndef STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_FILE_H_
#define STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_FILE_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/hunt/scoreboard/scoreboard.h"
#include "stampede/hunt/scoreboard/scoreboard_comparison.h"

namespace stampede {

// One JSON object with all measurements, a summary of each defect, and `comparison` unless it is
// null. The summary and the comparison are derived data, which ReadScoreboard() ignores.
std::string ScoreboardToJson(const Scoreboard& scoreboard,
                             const ScoreboardComparison* comparison = nullptr);

// Fails, naming the place in the text, if `text` is not a scoreboard of this version, lists a
// defect twice, or exceeds 64 MiB or kMostScoreboardHunts hunts.
absl::StatusOr<Scoreboard> ReadScoreboard(std::string_view text);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_FILE_H_
