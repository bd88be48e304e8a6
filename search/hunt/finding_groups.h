// Puts findings with one invariant and kind into a group, and reports one of each group.
#ifndef STAMPEDE_HUNT_FINDING_GROUPS_H_
#define STAMPEDE_HUNT_FINDING_GROUPS_H_

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/folder/hunt_folder.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/runner.h"

namespace stampede {

// Reports the first finding of each signature, so the choice does not depend on interruptions of
// the hunt. A group may have several bugs. The comment on Finding (hunt.h) defines these terms.
class FindingGroups {
 public:
  struct Setup {
    const SeededRuns* runs = nullptr;
    FindingReportOptions options;
    Runner runner;
    // Stores the reports; may be null. If set, `options` must have a recorded_command.
    HuntFolder* folder = nullptr;

    std::size_t most = ~std::size_t{0};  // the maximum number of signatures to report
  };
  // Everything that `setup` points to must outlive this object.
  explicit FindingGroups(Setup setup);

  // During the hunt, a child process of the lowest priority reports findings in the background, so
  // that a killed hunt leaves reports too. Does nothing without children or without a folder.
  void OnFinding(const Finding& finding);
  void Tick();  // starts the next background report; does not block

  struct Group {
    std::string id;
    FindingReport report;                  // the group's shortest report
    std::vector<std::uint64_t> runs = {};  // of its findings
  };
  struct Groups {
    std::vector<Group> groups;     // ordered by each group's first run
    std::size_t untold_kinds = 0;  // signatures not reported because of Setup::most
    // Findings whose run did not repeat.
    std::vector<Nondeterminism> nondeterministic;
    absl::Status unwritten;  // the error of the first report that could not be stored
  };
  // After the hunt: reports the remaining findings. `findings` are all findings, sorted by run,
  // including those from before a resume. After `stop`, the report in progress keeps its shortest
  // scenario so far, and the other findings are only listed.
  absl::StatusOr<Groups> Finish(const std::vector<Finding>& findings,
                                const std::atomic<bool>& stop);

 private:
  using Members = std::map<std::uint64_t, std::string>;  // by run: the id of its group

  absl::StatusOr<FindingReport> Report(const Finding& finding, const std::atomic<bool>& stop);
  // Puts the report into the folder, and into its group.
  void Keep(FindingReport report);
  // Both, unless the finding is reported already. Notes in `finished` if it does not repeat.
  absl::Status ReportFirst(const Finding& finding, const std::atomic<bool>& stop, Groups& finished);
  FindingReportOptions OptionsFor(const Finding& finding) const;
  bool IsReporting();
  bool IsOfAnotherBuild(const Finding& finding) const;
  void PutIntoGroup(FindingReport report);

  const Setup setup_;

  // State of the background reporting.
  std::set<std::string> begun_;  // signatures of violations
  std::deque<Finding> waiting_;
  std::optional<Finding> current_;
  std::unique_ptr<internal::Handover> handover_;  // of `current_`
  std::unique_ptr<ChildProcess> child_;

  Members reported_;
  Members stored_;                       // from before a resume, where signatures do not say so
  std::map<std::string, Group> groups_;  // by id
  absl::Status unwritten_;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FINDING_GROUPS_H_
