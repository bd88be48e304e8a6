// Counts the failing runs of a hunt by what they violate and where. These are facts: one row or
// place may have several bugs, and one bug may have several rows and places.
#ifndef STAMPEDE_HUNT_FINDINGS_OVERVIEW_H_
#define STAMPEDE_HUNT_FINDINGS_OVERVIEW_H_

#include <cstdint>
#include <string>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::internal {

struct FailedRun {
  std::uint64_t run_seed = 0;
  Violation violation;
  std::string role;  // see RoleOfFailure(); empty: the protocol has no layout, or it is not known
};

// The role in the layout of the replica whose step failed; "" without a layout, or for a client.
// REQUIRES: the run has a violation.
std::string RoleOfFailure(const SeededRuns& runs, const RunOutcome& outcome);

struct FailurePlace {
  std::string role;   // empty if the last step is accidental, as at a deadline
  std::string input;  // its type; empty if it is accidental, as for a TCP segment
  std::uint64_t runs = 0;
  std::uint64_t run_seed = 0;  // of the first
  STAMPEDE_FIELDS(FailurePlace, role, input, runs, run_seed)
};

struct OverviewRow {
  std::string failure;  // the invariant and the kind
  std::uint64_t runs = 0;
  std::vector<FailurePlace> places;  // the most frequent first
  STAMPEDE_FIELDS(OverviewRow, failure, runs, places)
};

// The rows are in the order of their first runs.
std::vector<OverviewRow> OverviewOf(const std::vector<FailedRun>& failed);
std::vector<OverviewRow> OverviewOf(const std::vector<Finding>& findings, const SeededRuns& runs);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_OVERVIEW_H_
