// A build as a server of runs. It reads one line of JSON for each request, and answers with one.
// A baseline is such a process, and so is this build while it is compared with one, so that a step
// that crashes or hangs ends neither command.
#ifndef STAMPEDE_HUNT_BASELINE_BUILD_PROCESS_H_
#define STAMPEDE_HUNT_BASELINE_BUILD_PROCESS_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/line_process.h"

namespace stampede::internal {

// SignatureOf() without line numbers, which any edit above the place changes. The line's code, or
// else the summary, tells two places in one function apart. "" if the run has no violation.
std::string FailureInAnyBuild(const std::optional<Violation>& violation);
// The same, but with the line number unless the line's code is known. A hunt counts the failures of
// each row, and two crashes in one file may differ in nothing but their lines.
std::string RowOf(const Violation& violation);
// What no edit of the failing code changes, such as "exception: KeyError: ". "" without a location.
std::string FailureWithoutLocation(const Violation& violation);

struct BuildRequest {
  std::string protocol;
  std::string options = {};  // those of `hunt` that select the runs, without --defect
  // At most one of these three. Without any, the answer has the build's facts.
  std::vector<std::uint64_t> seeds = {};
  std::optional<std::uint64_t> seed_to_record = {};
  std::string scenario = {};  // of either build. What this one does not know is left out

  std::uint64_t until_step = ~std::uint64_t{0};
  // With `scenario`: the names of the build that recorded it (sim/engine/type_numbers.h).
  std::vector<std::string> messages = {};
  std::vector<std::string> timers = {};
  // Unless empty, and unless the run has this FailureInAnyBuild(), the answer is that of the first
  // run near the scenario that has it. The scenario is a saved finding.
  std::string searches_for = {};
  // With either of these two, `seed_to_record` is run without recording it.
  bool wants_fingerprints = false;
  std::uint64_t lines_from = 0;  // the first step whose line is wanted; 0: none
  bool is_careful = false;       // each run gets a process of its own
  STAMPEDE_FIELDS(BuildRequest, protocol, options, seeds, seed_to_record, scenario, until_step,
                  messages, timers, searches_for, wants_fingerprints, lines_from, is_careful)

  static BuildRequest ToRun(const ProtocolDriver& protocol, std::string scenario);
};

// Where a build takes its code from. Paths are absolute.
struct BuildSources {
  std::string directory = {};           // the working directory
  std::vector<std::string> files = {};  // that its nodes have loaded; the main program is first
  bool has_node_build = false;          // the build's id covers the program of external nodes
  std::string executable = {};          // if the nodes are compiled into it
  STAMPEDE_FIELDS(BuildSources, directory, files, has_node_build, executable)
};

struct BuildFacts {
  std::string id;  // equal for the same program, see BuildId()
  std::string defect;
  std::string usual_config;
  BuildSources sources;
  STAMPEDE_FIELDS(BuildFacts, id, defect, usual_config, sources)
};

struct BuildAnswer {
  BuildFacts facts = {};
  std::vector<RunOutcome> outcomes = {};         // of the seeds
  std::string scenario = {};                     // the recording
  ScenarioResult result = {};                    // of the scenario, or of the recorded run
  std::string misfit = {};                       // why this build cannot run the scenario
  std::vector<std::uint64_t> fingerprints = {};  // after each step
  std::vector<std::string> lines = {};           // of steps, as in a trace
  std::uint64_t searched_events = 0;             // about what `searches_for` has cost
  STAMPEDE_FIELDS(BuildAnswer, facts, outcomes, scenario, result, misfit, fingerprints, lines,
                  searched_events)
};

struct ServedBuild {
  std::string version;  // of Stampede
  std::string id;
  std::string defect;  // it is a part of the build, and replaces that of each scenario
  BuildSources sources;
  ChildLimits limits;
  std::function<absl::StatusOr<std::shared_ptr<const SeededRuns>>(const std::string& protocol,
                                                                  const std::string& options)>
      open;
};

// Answers the requests from `in` on `out`, until `in` ends.
void ServeBuild(const ServedBuild& build, int in, int out);

// Not thread-safe. A fork of this process must start its own.
class BuildProcess {
 public:
  struct Command {
    std::string shell;                                  // from the user
    std::string arguments;                              // shell words that make it serve
    std::string version;                                // of this Stampede
    std::function<bool()> stop = [] { return false; };  // ends each wait with a CancelledError
  };
  // Returns a FailedPreconditionError if it is a program of another Stampede version.
  static absl::StatusOr<std::unique_ptr<BuildProcess>> Start(const Command& command);
  // REQUIRES: this process runs no other thread.
  static absl::StatusOr<std::unique_ptr<BuildProcess>> Fork(const ServedBuild& build,
                                                            std::function<bool()> stop);

  // Apart, so that two builds can work at once. Each Send() needs one Receive().
  void Send(BuildRequest request);
  absl::StatusOr<BuildAnswer> Receive();
  absl::StatusOr<BuildAnswer> Ask(BuildRequest request) {
    Send(std::move(request));
    return Receive();
  }

  bool is_of_this_process() const { return process_->is_of_this_process(); }

 private:
  BuildProcess(std::unique_ptr<LineProcess> process, std::function<bool()> stop)
      : process_(std::move(process)), stop_(std::move(stop)) {}
  absl::StatusOr<std::string> ReadLine(const std::string& prefix,
                                       std::optional<std::chrono::seconds> limit = std::nullopt);
  absl::Status Fail(const std::string& how);

  const std::unique_ptr<LineProcess> process_;
  const std::function<bool()> stop_;
  BuildRequest request_;
  absl::Status failure_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_BASELINE_BUILD_PROCESS_H_
