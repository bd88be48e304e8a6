// What `compare` shares with the --baseline of other commands.
#ifndef STAMPEDE_CLI_INTERNAL_BASELINE_BUILDS_H_
#define STAMPEDE_CLI_INTERNAL_BASELINE_BUILDS_H_

#include <string>
#include <vector>

#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/hunt/baseline/build_pair.h"

namespace stampede {

// A hidden flag: `compare --serve-runs` makes this program the baseline of another.
inline constexpr char kServeRuns[] = "--serve-runs";

// This program as a server of runs. REQUIRES: `context` outlives the result.
internal::ServedBuild ThisBuild(const CommandContext& context, const std::string& defect,
                                const ChildOptions& children);
// `chosen` may be null.
internal::BuildSetup SetupOfBuilds(const std::string& command, const CommandContext& context,
                                   const ChosenRuns* chosen, const ChildOptions& children);

// Names the baseline, and says what a reader must know about it.
std::string IntroduceBaseline(const internal::BuildSetup& setup, const ProtocolDriver& protocol,
                              const internal::BuildFacts& baseline);

// The step, the fields that differ, and both versions of its effects.
std::vector<std::string> ShowBothVersions(const internal::BehaviorDifference& difference);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_BASELINE_BUILDS_H_
