// What a hunt must have come to, so that finding nothing means something: how many of its runs were
// decided, which marks they reached, and which faults struck.
#ifndef STAMPEDE_HUNT_DEMANDS_H_
#define STAMPEDE_HUNT_DEMANDS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/hunt_summary.h"
#include "stampede/replay/protocol_driver.h"

namespace stampede {

// How many runs may stay undecided: a number of them, or a share of all.
struct UndecidedAllowance {
  std::uint64_t runs = 0;
  std::uint32_t per_million = 0;

  bool Covers(std::uint64_t undecided, std::uint64_t of_runs) const {
    return undecided <= runs || undecided * 1'000'000 <= of_runs * per_million;
  }
};
// "20", "1%" or "0.05%".
absl::StatusOr<UndecidedAllowance> ParseAllowance(std::string_view text);

// The kinds of faults that the choices and the protocol's fault budget allow in some run.
std::vector<std::string> PossibleFaults(const SeededRuns& runs);

// The marks and faults that `lists` name, each "all" or names with commas between them. All are the
// marks that the protocol declares and `possible_faults`. An error where it has no such name.
absl::StatusOr<std::vector<std::string>> ParseRequired(
    const std::vector<std::string>& lists, const AnyProtocol& protocol,
    const std::vector<std::string>& possible_faults);

// Those of `names` that never came up: "snapshot to a laggard (at most 42 of 100)".
std::vector<std::string> NeverCameUp(const std::vector<std::string>& names,
                                     const NamedTotals& totals);
// Of all marks and messages, and of the possible faults.
std::vector<std::string> NeverCameUp(const NamedTotals& totals,
                                     const std::vector<std::string>& possible_faults);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_DEMANDS_H_
