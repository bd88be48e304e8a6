#include "stampede/hunt/finding_groups.h"

#include <algorithm>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_join.h"
#include "stampede/hunt/findings/other_causes.h"
#include "stampede/replay/same_finding.h"

namespace stampede {

FindingGroups::FindingGroups(Setup setup)
    : setup_(std::move(setup)), executor_(setup_.limits, setup_.in_process) {
  if (setup_.folder == nullptr) return;
  for (const auto& [finished, report] : setup_.folder->before().stories) {
    Group& group = groups_[finished.id] = {finished.id, report};
    // Do not trust the command in the file: it could be anything.
    group.report.replay_command = setup_.options.replay_command(report.outcome.seed);
    begun_.insert(finished.kinds.begin(), finished.kinds.end());
    for (const std::uint64_t run : finished.runs_told) reported_[run] = finished.id;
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

std::string FindingGroups::SignatureOfGroup(const FindingReport& report) const {
  if (report.outline.empty()) return report.signature;
  for (const auto& [id, group] : groups_) {
    const FindingReport& known = group.report;
    // Of two steps that together break an invariant, either may come last.
    if (report.outline == known.outline ||
        (report.story_signature == known.story_signature && report.needs == known.needs &&
         !internal::AreFarApart(report.path, known.path)))
      return known.signature;
  }
  return groups_.contains(GroupId(report.signature))
             ? report.signature + ", via " + absl::StrJoin(report.path, ", ")
             : report.signature;
}

void FindingGroups::Keep(FindingReport report) {
  report.signature = SignatureOfGroup(report);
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
  reported_[report.run.value_or(0)] = id;
  const auto length = [](const FindingReport& each) {
    // A report that was not shrunk is the longest.
    const std::size_t steps = each.size();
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

// A finding that no group so far explains is shrunk too, and begins a group if it needs other
// faults or fails elsewhere. Shrinking is slow, so each such try that brings nothing new lowers the
// demands.
std::vector<std::string> FindingGroups::Sort(const std::vector<const Finding*>& alike,
                                             const std::atomic<bool>& stop) {
  using internal::Proof;
  std::vector<std::string> ids = {reported_.at(alike[0]->run)};  // of the groups
  std::vector<std::string> sorted = ids;                         // by finding
  const auto traits_of = [](const FindingReport& report) {
    return internal::GroupTraits{
        report.needs.value_or(std::vector<std::string>()), {report.story_signature}, report.path};
  };
  std::vector traits = {traits_of(groups_.at(ids[0]).report)};
  CallOptions call;
  call.stop = [&stop] { return stop.load(); };
  const bool can_tell =
      groups_.at(ids[0]).report.needs.has_value() && setup_.options.shrink.has_value();
  std::size_t last_sample = 0;
  for (int in_vain = 0; can_tell && sorted.size() < alike.size() && !stop;) {
    const Proof proof = in_vain < 2   ? Proof::kFailsWithThem
                        : in_vain < 4 ? Proof::kHasThem
                                      : Proof::kNone;
    // Two bugs may look alike until they are shrunk, so a few samples are shrunk regardless.
    std::size_t end = alike.size();
    for (const std::size_t sample : {128u, 32u, 8u}) {
      if (sample >= sorted.size() && sample > last_sample && !traits[0].path.empty())
        end = std::min(end, sample);
    }
    const auto explained =
        internal::ExplainByGroups(std::span(alike).subspan(sorted.size(), end - sorted.size()),
                                  traits, proof, *setup_.runs, executor_, call);
    if (!explained.has_value()) {  // a run without some of its faults has ended its process
      if (proof != Proof::kFailsWithThem) break;
      in_vain = 2;
      continue;
    }
    for (const std::uint64_t group : explained->groups) sorted.push_back(ids.at(group));
    if (sorted.size() == alike.size()) break;

    const Finding& finding = *alike[sorted.size()];
    const auto known = reported_.find(finding.run);
    auto report =
        known != reported_.end() ? groups_.at(known->second).report : Report(finding, stop);
    std::size_t group = 0;
    if (report.ok() && report->needs.has_value()) {
      const internal::GroupTraits own = traits_of(*report);
      // A sample may keep a torn write where a lost one would do. If it fails like a group, the
      // usual test of its causes decides.
      const auto fails_alike = [&](const std::string& id) {
        const FindingReport& its = groups_.at(id).report;
        return its.story_signature == report->story_signature && its.path == report->path &&
               its.needs != report->needs;
      };
      if (sorted.size() == end && proof != Proof::kNone && std::ranges::any_of(ids, fails_alike)) {
        last_sample = end;
        continue;
      }
      // Only causes tell the findings of binaries apart.
      const auto same = std::ranges::find(traits, own.needs, &internal::GroupTraits::needs);
      group = static_cast<std::size_t>(same - traits.begin());
      if (same == traits.end() || !report->outline.empty()) {
        if (known == reported_.end()) Keep(*std::move(report));
        group = static_cast<std::size_t>(std::ranges::find(ids, reported_.at(finding.run)) -
                                         ids.begin());
      }
      if (group == ids.size()) traits.push_back(own);
    }
    if (group < ids.size() && sorted.size() != end) ++in_vain;
    if (group == ids.size()) ids.push_back(reported_.at(finding.run));
    if (sorted.size() != end) traits[group].sites.insert(explained->next_site);
    sorted.push_back(ids[group]);
  }
  sorted.resize(alike.size(), ids[0]);
  return sorted;
}

absl::StatusOr<FindingGroups::Groups> FindingGroups::Finish(const std::vector<Finding>& findings,
                                                            const std::atomic<bool>& stop) {
  waiting_.clear();
  // Kill the background report and redo it below at normal priority. On a busy machine it could
  // starve, and there is no hunt left to slow down.
  child_ = nullptr;
  Groups finished;
  std::vector<Violation> violations;
  for (const Finding& finding : findings) violations.push_back(*finding.outcome.violation);
  const auto firsts = FirstsButForKeys(violations);
  std::vector<std::string> signatures;  // ordered by their first runs
  std::map<std::string, std::vector<const Finding*>> by_signature;
  bool signatures_tell = true;  // a finding's group follows from its signature
  for (const Finding& finding : findings) {
    const auto& [own, first] = *firsts.find(SignatureOf(*finding.outcome.violation));
    if (by_signature[first].empty()) signatures.push_back(first);
    by_signature[first].push_back(&finding);
    signatures_tell &= own == first;
  }
  finished.untold_kinds = signatures.size() - std::min(signatures.size(), setup_.most);
  signatures.resize(signatures.size() - finished.untold_kinds);
  // After an interrupt, each signature should have a report before any has two.
  for (const std::string& signature : signatures) {
    if (auto status = ReportFirst(*by_signature[signature][0], stop, finished); !status.ok())
      return status;
  }
  std::map<std::uint64_t, std::string> group_of;  // by run
  for (const std::string& signature : signatures) {
    const std::uint64_t first = by_signature[signature][0]->run;
    if (!reported_.contains(first)) continue;
    // However many findings there are, each handler gets a report.
    std::map<std::string, std::vector<const Finding*>> by_handler;
    for (const Finding* finding : by_signature[signature]) {
      const Violation& violation = *finding->outcome.violation;
      const bool tells = setup_.options.shrink.has_value() && !IsKnownByPlace(violation);
      by_handler[tells ? violation.handler : ""].push_back(finding);
    }
    for (const auto& [handler, alike] : by_handler) {
      if (auto status = ReportFirst(*alike[0], stop, finished); !status.ok()) return status;
      if (!reported_.contains(alike[0]->run)) continue;
      const std::vector<std::string> sorted = Sort(alike, stop);
      for (std::size_t i = 0; i < alike.size(); ++i) {
        group_of[alike[i]->run] = sorted[i];
        signatures_tell &= sorted[i] == reported_.at(first);
      }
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
  for (const std::string& id : ids) finished.groups.push_back(groups_[id]);
  finished.unwritten = unwritten_;
  return finished;
}

}  // namespace stampede
