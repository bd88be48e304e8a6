// A run may fail only because of --step-timeout or --memory. So a hunt's directory stores these
// limits, and whatever repeats its runs turns them on again.
#ifndef STAMPEDE_CLI_INTERNAL_HUNT_STORED_LIMITS_H_
#define STAMPEDE_CLI_INTERNAL_HUNT_STORED_LIMITS_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/hunt/folder/summary.h"

namespace stampede {

// The values for HuntDescription::limits and for RecordedFinding::limits.
std::string LimitsOfHunt(const ChildOptions& children);
std::string LimitsOfFinding(const ChildOptions& children, const Violation& violation);

// Stored limits, ready to append to a command: "" or " --...".
std::string QuotedLimits(const std::optional<std::string>& stored);
// Appends the limits of each finding to the commands that replay or save it.
void AddLimitsToCommands(HuntSummary& summary);

// The flag of the limit that may have caused the violation; "" if there is none.
std::string LimitBehind(const Violation& violation);
// The same, but only if neither the finding nor the command line gives that limit.
std::string UnknownLimitOf(const RecordedFinding& finding, const CommandContext& context);

struct RestoredLimits {
  ChildOptions children;
  std::vector<std::string> notes;  // for the log: which limits were restored, and which replaced
};
// `own`, with the `stored` limits in place of those that the command line does not give.
absl::StatusOr<RestoredLimits> RestoreLimits(const std::string& stored, const ChildOptions& own,
                                             const CommandContext& context);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_HUNT_STORED_LIMITS_H_
