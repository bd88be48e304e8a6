#include "stampede/hunt/finding_groups.h"

#include <algorithm>
#include <unistd.h>
#include <utility>

#include "stampede/replay/shrink/shrink.h"

namespace stampede {

FindingGroups::FindingGroups(Setup setup)
    : setup_(std::move(setup)), executor_(setup_.limits, setup_.in_process) {
  if (setup_.folder == nullptr) return;
  for (const auto& [finished, report] : setup_.folder->before().stories) {
    Group& group = groups_[finished.id] = {finished.id, report};
    // Do not trust the command in the file: it could be anything.
    group.report.replay_command = setup_.options.replay_command(report.outcome.seed);
    for (const std::string& signature : finished.kinds) group_of_[signature] = finished.id;
    begun_.insert(finished.kinds.begin(), finished.kinds.end());
    reported_.insert(finished.runs_told.begin(), finished.runs_told.end());
  }
}

FindingReportOptions FindingGroups::OptionsFor(const Finding& finding) const {
  FindingReportOptions options = setup_.options;
  if (setup_.folder == nullptr) return options;
  options.folder = setup_.folder->DraftOf(finding.run);
  options.file_name = kStoryName;
  return options;
}

void FindingGroups::OnFinding(const Finding& finding) {
  if (setup_.folder == nullptr || executor_.in_process() || reported_.contains(finding.run)) return;
  if (begun_.insert(SignatureOf(*finding.outcome.violation)).second) waiting_.push_back(finding);
}

void FindingGroups::Tick() {
  if (IsReporting() || waiting_.empty()) return;
  current_ = std::move(waiting_.front());
  waiting_.pop_front();
  FindingReportOptions options = OptionsFor(*current_);
  if (options.shrink.has_value()) options.shrink->progress = {};
  auto child = ChildProcess::Start(
      [this, options](int out) {
        constexpr int kLowest = 19;
        if (nice(kLowest) < 0) return;  // at normal priority it would slow the hunt
        WriteToPipe(out, ReportInThisChild(*current_, *setup_.driver, *setup_.runs, options,
                                           setup_.limits));
      },
      setup_.limits, ChildProcess::StandardError::kKept);
  if (child.ok()) child_ = *std::move(child);
}

bool FindingGroups::IsReporting() {
  if (child_ == nullptr) return false;
  if (child_->Watch()) return true;
  // If the report failed, Finish() tries again or gives the error.
  const auto ended = std::move(child_);
  auto report = ReadReport(ended->TakeOutput());
  if (!ended->death().has_value() && report.ok()) Keep(*std::move(report));
  return false;
}

void FindingGroups::Keep(FindingReport report) {
  reported_.insert(report.run.value_or(0));
  if (setup_.folder != nullptr) {
    const auto group =
        setup_.folder->KeepStory(report, SignatureOf(*report.outcome.violation),
                                 setup_.options.recorded_command(report.outcome.seed));
    if (!group.ok()) {
      if (unwritten_.ok()) unwritten_ = group.status();
      report.not_written = std::string(group.status().message());
    }
  }
  PutIntoGroup(std::move(report));
}

void FindingGroups::PutIntoGroup(FindingReport report) {
  const std::string id = GroupId(report.signature);
  group_of_[SignatureOf(*report.outcome.violation)] = id;
  const auto length = [](const FindingReport& each) {
    // A report that was not shrunk is the longest.
    const std::size_t steps = each.scenario_steps.size();
    return std::pair(steps == 0 ? ~std::size_t{0} : steps, each.run.value_or(0));
  };
  const auto known = groups_.find(id);
  if (known == groups_.end() || length(report) < length(known->second.report)) {
    groups_[id] = {id, std::move(report)};
  }
}

absl::StatusOr<FindingReport> FindingGroups::Report(const Finding& finding,
                                                    const std::atomic<bool>& stop) {
  // After an interrupt, report what finishes within 40 ms and only list the rest: `timeout` and
  // schedulers kill a process that does not exit soon.
  constexpr std::chrono::milliseconds kPatience{40};
  const auto now = std::chrono::steady_clock::now();
  if (stop.load() && !stopped_.has_value()) stopped_ = now;
  const auto left = stopped_.has_value() ? *stopped_ + kPatience - now : kPatience;
  if (left <= left.zero()) return absl::CancelledError("interrupted");
  CallOptions call;
  call.stop = [&stop] { return stop.load(); };
  call.patience = std::chrono::duration_cast<std::chrono::milliseconds>(left);
  return executor_.Report(finding, *setup_.driver, *setup_.runs, OptionsFor(finding), call);
}

// Whether the finding may come from another build, in which its run seed may mean another run.
bool FindingGroups::IsOfAnotherBuild(const Finding& finding) const {
  if (setup_.folder == nullptr || !setup_.folder->before().hunt.several_builds) return false;
  const auto& before = setup_.folder->before().findings;
  return std::any_of(before.begin(), before.end(),
                     [&](const RecordedFinding& recorded) { return recorded.run == finding.run; });
}

absl::StatusOr<FindingGroups::Groups> FindingGroups::Finish(const std::vector<Finding>& findings,
                                                            const std::atomic<bool>& stop) {
  waiting_.clear();
  // Kill the background report and redo it below at normal priority. On a busy machine it could
  // starve, and there is no hunt left to slow down.
  child_ = nullptr;
  Groups finished;
  std::set<std::string> signatures;
  for (const Finding& finding : findings) {
    if (!signatures.insert(SignatureOf(*finding.outcome.violation)).second) continue;
    if (signatures.size() > setup_.most) {
      ++finished.untold_kinds;
      continue;
    }
    if (reported_.contains(finding.run)) continue;
    auto report = Report(finding, stop);
    if (absl::IsAborted(report.status()) && IsOfAnotherBuild(finding)) {
      PutIntoGroup(
          ReportWithoutStory(finding, setup_.options,
                             "another build found it, and this build does not reproduce the run"));
    } else if (absl::IsAborted(report.status())) {
      finished.nondeterministic.push_back({finding.run, finding.outcome.seed});
    } else if (absl::IsCancelled(report.status())) {
      // The finding is still in the folder's findings.jsonl.
      PutIntoGroup(ReportWithoutStory(finding, setup_.options, "interrupted"));
    } else if (!report.ok()) {
      return report.status();
    } else {
      Keep(*std::move(report));
    }
  }
  if (setup_.folder != nullptr) setup_.folder->ClearDrafts();
  for (auto& [id, group] : groups_) group.report.count = 0;
  std::vector<std::string> ids;  // ordered by each group's first run
  for (const Finding& finding : findings) {
    const auto id = group_of_.find(SignatureOf(*finding.outcome.violation));
    if (id == group_of_.end()) continue;
    if (++groups_[id->second].report.count == 1) ids.push_back(id->second);
  }
  for (const std::string& id : ids) finished.groups.push_back(groups_[id]);
  finished.unwritten = unwritten_;
  return finished;
}

}  // namespace stampede
