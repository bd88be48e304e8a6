// The HTML page of one finding. It shows the shrunk run if there is one, else the original run.
#ifndef STAMPEDE_HUNT_FINDINGS_FINDING_PAGE_H_
#define STAMPEDE_HUNT_FINDINGS_FINDING_PAGE_H_

#include <string>

#include "absl/status/statusor.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/report/page.h"
#include "stampede/replay/report/report_of_run.h"

namespace stampede {

struct FindingPage {
  std::string html;
  std::string picture;  // SVG, small
};

// `replay_command` replays the original run. The run shown is made in this process.
absl::StatusOr<FindingPage> PageOfFinding(const FindingReport& report,
                                          const ProtocolDriver& protocol, const SeededRuns& runs,
                                          const std::string& replay_command);

// The title of a run's page: the violation, or "nothing found".
std::string TitleOf(const report::RecordedRun& run);

// The small picture of a run that a list of findings shows.
std::string PreviewOf(const report::RecordedRun& run);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FINDINGS_FINDING_PAGE_H_
