#include "stampede/hunt/finding_groups.h"

#include <algorithm>
#include <unistd.h>
#include <utility>

#include "stampede/replay/same_finding.h"

namespace stampede {

FindingGroups::FindingGroups(Setup setup) : setup_(std::move(setup)) {
  if (setup_.folder == nullptr) return;
  for (const auto& [finished, report] : setup_.folder->before().stories) {
    Group& group = groups_[finished.id] = {finished.id, report};
    // Do not trust the command in the file: it could be anything.
    group.report.replay_command = setup_.options.replay_command(report.outcome.seed);
    begun_.insert(finished.kinds.begin(), finished.kinds.end());
    for (const std::uint64_t run : finished.runs_told) reported_[run] = finished.id;
    for (const std::uint64_t run : finished.runs) stored_[run] = finished.id;
  }
}

FindingReportOptions FindingGroups::OptionsFor(const Finding& finding) const {
  FindingReportOptions options = setup_.options;
  if (setup_.folder == nullptr) return options;
  options.folder = setup_.folder->DraftOf(finding.run);
  options.file_name = kStoryName;
  if (current_.has_value() && current_->run == finding.run) options.handover = handover_.get();
  return options;
}

void FindingGroups::OnFinding(const Finding& finding) {
  if (setup_.folder == nullptr || setup_.runner.in_process() || reported_.contains(finding.run))
    return;
  if (begun_.insert(SignatureOf(*finding.outcome.violation)).second) waiting_.push_back(finding);
}

void FindingGroups::Tick() {
  if (IsReporting() || waiting_.empty()) return;
  current_ = std::move(waiting_.front());
  waiting_.pop_front();
  handover_ = std::make_unique<internal::Handover>();
  FindingReportOptions options = OptionsFor(*current_);
  if (options.shrink.has_value()) options.shrink->progress = {};
  auto child = ChildProcess::Start(
      [this, options](int out) {
        constexpr int kLowest = 19;
        if (nice(kLowest) < 0) return;  // at normal priority it would slow the hunt
        WriteToPipe(out, internal::ResultText(
                             ReportFinding(*current_, *setup_.runs, options, setup_.runner)));
      },
      *setup_.runner.children(), ChildProcess::StandardError::kKept);
  if (child.ok()) child_ = *std::move(child);
}

bool FindingGroups::IsReporting() {
  if (child_ == nullptr) return false;
  if (child_->Watch()) return true;
  // If the report failed, Finish() tries again or gives the error.
  const auto ended = std::move(child_);
  auto report = internal::ReadResult<FindingReport>(ended->TakeOutput());
  if (!ended->death().has_value() && report.ok()) Keep(*std::move(report));
  return false;
}

void FindingGroups::Keep(FindingReport report) {
  // A resumed hunt shrinks a provisional scenario from the start, and may not have got as far.
  const auto known = groups_.find(GroupId(report.signature));
  const bool is_worse = report.interrupted && known != groups_.end() &&
                        IsShorter(Record(known->second.report), Record(report));
  if (setup_.folder != nullptr && !is_worse) {
    const auto group = setup_.folder->KeepStory(
        report, SignatureOf(*report.outcome.violation),
        setup_.options.recorded_command(report.outcome.seed), setup_.options.add_commands);
    if (!group.ok()) {
      if (unwritten_.ok()) unwritten_ = group.status();
      report.not_written = std::string(group.status().message());
    }
  }
  PutIntoGroup(std::move(report));
}

void FindingGroups::PutIntoGroup(FindingReport report) {
  const std::string id = GroupId(report.signature);
  reported_[report.run.value_or(0)] = id;
  const auto known = groups_.find(id);
  if (known == groups_.end() || IsShorter(Record(report), Record(known->second.report)) ||
      (known->second.report.interrupted && report.shortest)) {
    groups_[id] = {id, std::move(report)};
  }
}

absl::StatusOr<FindingReport> FindingGroups::Report(const Finding& finding,
                                                    const std::atomic<bool>& stop) {
  const FindingReportOptions options = OptionsFor(finding);
  // `timeout` and schedulers kill a process that does not exit soon, so begin no further run.
  if (stop.load() && options.handover != nullptr) return ReportOfInterrupted(*options.handover);
  if (stop.load()) return absl::CancelledError("interrupted");
  return ReportFinding(finding, *setup_.runs, options, setup_.runner,
                       [&stop] { return stop.load(); });
}

// Whether the finding may come from another build, in which its run seed may mean another run.
bool FindingGroups::IsOfAnotherBuild(const Finding& finding) const {
  if (setup_.folder == nullptr || !setup_.folder->before().hunt.several_builds) return false;
  const auto& before = setup_.folder->before().findings;
  return std::any_of(before.begin(), before.end(),
                     [&](const RecordedFinding& recorded) { return recorded.run == finding.run; });
}

absl::Status FindingGroups::ReportFirst(const Finding& finding, const std::atomic<bool>& stop,
                                        Groups& finished) {
  if (reported_.contains(finding.run)) return absl::OkStatus();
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
  return absl::OkStatus();
}

absl::StatusOr<FindingGroups::Groups> FindingGroups::Finish(const std::vector<Finding>& findings,
                                                            const std::atomic<bool>& stop) {
  waiting_.clear();
  // Kill the background report and redo it below at normal priority. On a busy machine it could
  // starve, and there is no hunt left to slow down. What it has handed over stays.
  child_ = nullptr;
  Groups finished;
  std::vector<std::string> signatures;  // ordered by their first runs
  std::map<std::string, std::vector<const Finding*>> by_signature;
  bool signatures_tell = true;  // a finding's group follows from its signature
  for (const Finding& finding : findings) {
    const std::string first = SignatureOf(*finding.outcome.violation);
    if (by_signature[first].empty()) signatures.push_back(first);
    by_signature[first].push_back(&finding);
  }
  finished.untold_kinds = signatures.size() - std::min(signatures.size(), setup_.most);
  signatures.resize(signatures.size() - finished.untold_kinds);
  Members group_of;
  for (const std::string& signature : signatures) {
    const std::vector<const Finding*>& alike = by_signature[signature];
    if (auto status = ReportFirst(*alike[0], stop, finished); !status.ok()) return status;
    const auto first = reported_.find(alike[0]->run);
    if (first == reported_.end()) continue;
    for (const Finding* finding : alike) {
      // An earlier release may have split the findings of one signature.
      const auto stored = stored_.find(finding->run);
      group_of[finding->run] = stored != stored_.end() ? stored->second : first->second;
      signatures_tell &= group_of[finding->run] == first->second;
    }
  }
  if (setup_.folder != nullptr) {
    setup_.folder->ClearDrafts();
    if (!signatures_tell) unwritten_.Update(setup_.folder->KeepMembers(group_of));
  }
  for (auto& [id, group] : groups_) group.report.count = 0;
  std::vector<std::string> ids;  // ordered by each group's first run
  for (const auto& [run, id] : group_of) {
    if (++groups_[id].report.count == 1) ids.push_back(id);
    groups_[id].runs.push_back(run);
  }
  for (const std::string& id : ids) {
    FindingReport& report = finished.groups.emplace_back(groups_[id]).report;
    if (setup_.options.add_commands) setup_.options.add_commands(report);
  }
  finished.unwritten = unwritten_;
  return finished;
}

}  // namespace stampede
