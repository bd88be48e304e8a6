// Requirements that a hunt must meet for "nothing found" to mean something: how many runs were
// decided, which marks they reached, and which faults occurred.
#ifndef STAMPEDE_HUNT_RUNS_DEMANDS_H_
#define STAMPEDE_HUNT_RUNS_DEMANDS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/runs/hunt_summary.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede {

// How many runs may stay undecided: an absolute number, or a share of all runs.
struct UndecidedAllowance {
  std::uint64_t runs = 0;
  std::uint32_t per_million = 0;

  bool Covers(std::uint64_t undecided, std::uint64_t of_runs) const {
    return undecided <= runs || undecided * 1'000'000 <= of_runs * per_million;
  }
};
// Parses "20", "1%" or "0.05%".
absl::StatusOr<UndecidedAllowance> ParseAllowance(std::string_view text);

// The kinds of faults that the options and the protocol's fault budget allow in some run.
std::vector<std::string> PossibleFaults(const SeededRuns& runs);

// The marks and faults named in `lists`. Each list is comma-separated names or "all", which means
// the protocol's marks and `possible_faults`. Fails on an unknown name.
absl::StatusOr<std::vector<std::string>> ParseRequired(
    const std::vector<std::string>& lists, const ProtocolDriver& protocol,
    const std::vector<std::string>& possible_faults);
// The same, given only the protocol's name and marks.
absl::StatusOr<std::vector<std::string>> ParseRequired(
    const std::vector<std::string>& lists, std::string_view protocol,
    const std::vector<std::string>& marks, const std::vector<std::string>& possible_faults);

// The `names` that never occurred, such as "snapshot to a laggard (at most 42 of 100)".
std::vector<std::string> NeverCameUp(const std::vector<std::string>& names,
                                     const NamedTotals& totals);
// A fault that has occurred, is counted under its own name, and includes `fault`; "" if none has.
std::string_view FaultThatIncludes(std::string_view fault, const std::vector<NamedTally>& faults);
// The marks, message types and possible faults that never occurred.
std::vector<std::string> NeverCameUp(const NamedTotals& totals,
                                     const std::vector<std::string>& possible_faults);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_DEMANDS_H_
