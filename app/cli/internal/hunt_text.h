// The human-readable output of a hunt.
#ifndef STAMPEDE_CLI_INTERNAL_HUNT_TEXT_H_
#define STAMPEDE_CLI_INTERNAL_HUNT_TEXT_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "stampede/cli/internal/text.h"
#include "stampede/explore/explore.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede {

// The first line: what is hunted, and with which hunt seed.
std::string ShowStart(const HuntPlan& plan, const ProtocolDriver& protocol,
                      const RunChoices& choices);

// One line: runs, speed, virtual time, the protocol's highlights, findings.
std::string ShowProgress(const HuntProgress& progress, std::chrono::duration<double> elapsed,
                         const ProtocolDriver& protocol);

// The warnings before the results: the caveats of the verdict, and what never occurred.
std::string ShowCaveats(std::span<const internal::Caveat> caveats, const Style& style);
std::string ShowNeverCameUp(NamedTotals totals, const std::vector<std::string>& possible_faults,
                            const ProtocolDriver& protocol, const Style& style);

// Each strategy's share of the runs. Empty if all runs use the same strategy.
std::string ShowStrategies(const SeededRuns& runs);

// How many kinds of faults, marks and messages occurred.
std::string ShowCoverage(const RunTotals& totals, const ProtocolDriver& protocol);
std::string ShowPerformance(const Performance& run);

// How often each fault, mark, message and change of status occurred.
std::string ShowTotals(const RunTotals& totals, const ProtocolDriver& protocol, const Style& style);

// The numbers of runs and events, and the time taken.
std::string ShowRunsMade(const HuntResult& result, const internal::Verdict& verdict,
                         const HuntState& state);

// The last line of a hunt: whether anything was found. Empty if ShowNondeterminism() has the
// verdict.
std::string ShowVerdict(const HuntResult& result, const internal::Verdict& verdict,
                        const Style& style);

// The hunt's processor time, and its shortest run.
std::string ShowCost(const HuntResult& result, const HuntState& state);

// Estimates how many runs and events `core_hours` would cover. If 0, shows several budgets.
std::string ShowPlan(const HuntResult& measured, const HuntPlan& plan, std::uint64_t core_hours);

// What the repetitions of runs have not shown.
std::string ShowUnrepeated(const HuntResult& result);

// How many runs were repeated, in which process, and their share of `threads_time`, the total time
// of all jobs.
std::string ShowRepetitions(const HuntResult& result, std::chrono::duration<double> threads_time);

// The first run whose repetition differed, and where it differed. Empty if there is none.
std::string ShowNondeterminism(const HuntResult& result,
                               const std::optional<RunDifference>& difference, const Style& style);

// "the search `chain --replicas 3 ...`: 22,795 states, ..."
std::string ShowCheckpoint(const ExploreCheckpoint& checkpoint);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_HUNT_TEXT_H_
