// Runs one scenario on this build and on its baseline, and finds the first step that differs.
#ifndef STAMPEDE_HUNT_BASELINE_BUILD_PAIR_H_
#define STAMPEDE_HUNT_BASELINE_BUILD_PAIR_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/baseline/build_process.h"
#include "stampede/replay/behavior_difference.h"

namespace stampede::internal {

// What the two builds are, and which runs their seeds mean.
struct BuildSetup {
  BuildProcess::Command baseline;
  ServedBuild own;
  std::string options;  // see BuildRequest
};

// The comparison of one run.
struct ComparedRun {
  std::optional<BehaviorDifference> difference = {};
  Time at = {};            // of that step
  ScenarioResult own;      // this build's run, which may end soon after that step
  bool is_whole = true;    // no step was left out
  bool has_noise = false;  // all lines were compared, and none differs
  // See StepComparer.
  std::array<std::set<std::string>, 2> only = {};
  std::set<std::string> used = {};
};

// Not thread-safe.
class BuildPair {
 public:
  // REQUIRES: this process runs no other thread, and `protocol` outlives the result.
  static absl::StatusOr<BuildPair> Start(const BuildSetup& setup, const ProtocolDriver& protocol,
                                         std::vector<std::string> ignored = {});

  // Indexed by StepComparer::Side. An error names the build.
  absl::StatusOr<std::array<BuildAnswer, 2>> AskBoth(BuildRequest request);
  // The run of a seed on this build, as a scenario.
  absl::StatusOr<BuildAnswer> Record(std::uint64_t seed,
                                     std::uint64_t until_step = ~std::uint64_t{0});

  // The role and input type of the first step of a seed after which the fingerprints differ. This
  // costs far less than Compare(), but that step need not be a difference.
  absl::StatusOr<std::string> PlaceOfDivergence(std::uint64_t seed);

  // `scenario` is a text for this build. `expects_noise` only saves time: it skips the search by
  // fingerprints, which a new field or type makes useless.
  absl::StatusOr<ComparedRun> Compare(const std::string& scenario, std::uint64_t until_step,
                                      bool expects_noise = false);

  const ProtocolDriver& protocol() const { return *protocol_; }

 private:
  absl::StatusOr<ComparedRun> CompareLines(const BuildRequest& request, bool is_whole_run,
                                           bool& needs_whole_run);

  const ProtocolDriver* protocol_ = nullptr;
  std::string options_;
  std::vector<std::string> ignored_;
  std::unique_ptr<BuildProcess> baseline_;
  std::unique_ptr<BuildProcess> own_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_BASELINE_BUILD_PAIR_H_
