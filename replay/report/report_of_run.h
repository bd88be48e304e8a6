// Repeats a run from a seed, a trace or a scenario, and records it for a report.
#ifndef STAMPEDE_REPLAY_REPORT_REPORT_OF_RUN_H_
#define STAMPEDE_REPLAY_REPORT_REPORT_OF_RUN_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/records/cluster_records.h"
#include "stampede/replay/report/recorded_run.h"

namespace stampede::internal {
class RunSource;
}  // namespace stampede::internal

namespace stampede::report {

struct ReportedRun {
  RecordedRun run;
  std::string history;       // as RunOutputs::history
  std::string remark;        // a note for the user if the run differs from its trace
  bool is_outdated = false;  // a strict replay would refuse its trace
};

// Details and states are kept for about this many steps at the end of a run.
inline constexpr std::uint64_t kMostDetails = 20'000;

inline constexpr std::uint64_t kAnySteps = ~std::uint64_t{0};

// A run longer than `most_steps` is an error. A limit up to kMostDetails also stops the run early.
// `known_steps`, unless 0, saves the run that would count them.
absl::StatusOr<ReportedRun> ReportOfSource(const stampede::internal::RunSource& source,
                                           std::uint64_t most = kAnySteps,
                                           std::uint64_t known_steps = 0);

// `text` is the content of a scenario file. Fails if the scenario is invalid for the protocol.
absl::StatusOr<ReportedRun> ReportOfScenario(const ProtocolDriver& protocol, std::string_view text,
                                             bool without_defect = false,
                                             std::uint64_t most_steps = kAnySteps);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_REPORT_OF_RUN_H_
