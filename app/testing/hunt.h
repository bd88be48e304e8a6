// A hunt as a function, for any test framework or none:
//
//   const auto hunt = stampede::Hunt<Chain>({.runs = 1000});
//   if (!hunt.ok() || !hunt->survived()) std::cerr << stampede::ShowHunt(hunt);
//
// Link stampede::testing. For GoogleTest see testing/gtest.h.
#ifndef STAMPEDE_TESTING_HUNT_H_
#define STAMPEDE_TESTING_HUNT_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/runs/determinism.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/run_difference.h"
#include "stampede/sim/run_totals.h"
#include "stampede/testing/hunt_options.h"  // IWYU pragma: export

namespace stampede {

struct HuntReport {
  std::vector<FindingReport> findings;  // one of each group, shrunk, with its scenario
  // Without findings: a shrunk run for each violated guarantee that is neither declared nor waived.
  std::vector<FindingReport> undeclared;
  RunTotals totals;
  bool in_process = false;                       // the runs were executed in this process
  Repetitions repetitions;                       // runs that were repeated to check determinism
  std::vector<Nondeterminism> nondeterministic;  // runs whose repetition came out differently
  std::optional<RunDifference> difference;       // where the first such run diverges
  std::vector<UnfinishedRun> unfinished;         // runs that did not finish
  std::vector<std::string> never_reached;        // required marks and faults that never occurred
  // Why a hunt without findings is inconclusive: too many runs are undecided, none finished, an
  // undeclared guarantee was violated, or an invariant of the protocol's own was never asked.
  std::string blind;

  // What was not checked and does not fail the hunt, and choices that have no effect, as lines.
  std::string warnings;
  int exit_code = 0;  // as `stampede hunt` has it

  // No findings, no nondeterminism, nothing required is missing, and the hunt is conclusive.
  bool survived() const { return exit_code == 0; }
};

// Runs a hunt. The first run and one in fifty others are repeated, also in a fork of this process
// if no other thread is running. repetitions.unseen lists the nondeterminism that a fork cannot
// detect. Returns InvalidArgumentError if the options do not fit the protocol.
absl::StatusOr<HuntReport> Hunt(const ProtocolDriver& protocol, const HuntOptions& options);

template <class P>
absl::StatusOr<HuntReport> Hunt(const HuntOptions& options = {}) {
  return Hunt(*NewProtocolDriver<P>(), options);
}

// Formats a hunt's result for people: every finding with its violation, shortest scenario, files
// and replay command.
std::string ShowHunt(const absl::StatusOr<HuntReport>& hunt);

}  // namespace stampede

#endif  // STAMPEDE_TESTING_HUNT_H_
