// The stages of the search that follows a saved test whose steps pass. Each stage numbers its runs
// from 1, and a run depends only on the file, the code under test and that number.
#ifndef STAMPEDE_REPLAY_REGRESSION_SEARCH_H_
#define STAMPEDE_REPLAY_REGRESSION_SEARCH_H_

#include <cstdint>
#include <functional>
#include <memory>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::internal {

// Returns the scenario of a run by its number.
using NumberedScenarios = std::function<scenario::Scenario(std::uint64_t)>;

// For all below: an error says why the stage does not apply.
// REQUIRES: `saved` is flexible and fits `protocol`; both outlive the result.

// The same faults, with other times, message numbers and random bits (variation.cc).
absl::StatusOr<NumberedScenarios> Variations(const ProtocolDriver& protocol,
                                             const scenario::Scenario& saved);
// Variations in which replicas of the same role have changed places (variation.cc).
absl::StatusOr<NumberedScenarios> Exchanges(const ProtocolDriver& protocol,
                                            const scenario::Scenario& saved);
// For binaries: the same operations, with one fault at another message or site (aimed_faults.cc).
absl::StatusOr<NumberedScenarios> AimedFaults(const ProtocolDriver& protocol,
                                              const scenario::Scenario& saved);

// An ordinary hunt with the scenario's cluster, settings and fault types (short_hunt.cc).
class ShortHunt {
 public:
  static absl::StatusOr<ShortHunt> Open(const ProtocolDriver& protocol,
                                        const scenario::Scenario& saved);

  RunOutcome Run(std::uint64_t number) const;
  // Repeats the run, and returns it as a scenario that expects no violation.
  scenario::Scenario Record(std::uint64_t number) const;

 private:
  RunSpec SpecOf(std::uint64_t number) const;
  RunOutcome Execute(std::uint64_t number, const RunSpec& spec, RunObserver* observer) const;

  const scenario::Scenario* saved_ = nullptr;
  RunSpec cluster_;
  std::shared_ptr<const SeededRuns> ordinary_;  // draws the strategies and the workloads
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_REGRESSION_SEARCH_H_
