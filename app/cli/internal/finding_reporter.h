// How the commands shrink the failing run of a seed, and what they print about failing runs.
#ifndef STAMPEDE_CLI_INTERNAL_FINDING_REPORTER_H_
#define STAMPEDE_CLI_INTERNAL_FINDING_REPORTER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/cli/internal/choices.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/findings/overview.h"

namespace stampede {

// `hunt`, `rerun` and --shrunk all use this, so that a seed shrinks to the same run in each.
class FindingReporter {
 public:
  // Of `shrink`, only `time`, `runs`, `rules` and `is_old` count; nullopt: nothing is shrunk.
  // REQUIRES: the references outlive this.
  FindingReporter(const Program& program, const ChosenRuns& chosen, const ChildOptions& children,
                  const std::optional<ShrinkLimits>& shrink);
  FindingReporter(const FindingReporter&) = delete;

  const FindingReportOptions& options() const { return options_; }
  // Reports a single finding. Its files go into `folder`, unless that is empty.
  absl::StatusOr<FindingReport> Report(const Finding& finding,
                                       const std::string& folder = "") const;
  void ClearProgress() const { progress_.Clear(); }

  // The finding for the terminal. If neither a file nor its seed gives its run again, this first
  // writes its scenario to a temporary file.
  std::string Show(FindingReport report, bool whole) const;
  // "replay SEED --defect ...", as the user types it.
  std::string CommandFor(const std::string& command, const std::string& seed) const;

 private:
  void AddCommands(FindingReport& report) const;

  const Program& program_;
  const ChosenRuns& chosen_;
  const ChildOptions& children_;
  ProgressLine progress_;
  FindingReportOptions options_;
};

// The table that ends a hunt. `replay` replays the run of "SEED". Empty if there are no rows.
std::string ShowOverview(const std::vector<internal::OverviewRow>& rows, const std::string& replay);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_FINDING_REPORTER_H_
