#include "stampede/hunt/known/groups_by_site.h"

#include <algorithm>
#include <optional>
#include <set>
#include <span>

#include "absl/strings/str_join.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/replay/failure_site.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/scenario_faults.h"

namespace stampede::internal {
namespace {

// What is known about a group.
struct GroupTraits {
  std::vector<std::string> needs;  // see NeededCauses()
  std::set<std::string>
      sites;  // the signatures of its scenario, and of the runs that were shrunk to it
  std::vector<std::string> path;  // of its scenario
};

// What shows that a group explains a finding.
enum class Proof : std::uint8_t {
  kFailsWithThem,  // as kHasThem, and its run fails alike without all other causes
  kHasThem,        // its run has the group's causes, one of its sites, and much of its path
  kNone,           // the same, but the first group takes the findings that none explains
};

struct Explained {
  std::vector<std::uint64_t> groups;  // for each finding up to the first that none explains
  std::string next_site;              // of that one
  STAMPEDE_FIELDS(Explained, groups, next_site)
};

std::optional<std::uint64_t> GroupThatExplains(const Finding& finding,
                                               const std::vector<GroupTraits>& groups, Proof proof,
                                               const SeededRuns& runs, std::string& site) {
  // The last step or loop of a run that was not shrunk is accidental.
  const bool has_site = !finding.outcome.violation->handler.empty();
  const bool is_evident =
      groups.size() == 1 && (proof == Proof::kNone || (groups[0].needs.empty() && !has_site));
  if (is_evident && proof != Proof::kFailsWithThem) return 0;
  scenario::Scenario scenario;
  RunOutcome again;
  const FailureSite own = SiteOf(runs.protocol().vocabulary(), [&](RunOutputs outputs) {
    if (!has_site) outputs.on_step = nullptr;
    outputs.scenario = &scenario;
    return again = runs.Record(finding.outcome.seed, outputs);
  });
  site = own.signature;
  const auto is_at = [&](const GroupTraits& group) {
    std::vector<std::string> shared;
    std::ranges::set_intersection(group.path, own.path, std::back_inserter(shared));
    return !has_site || (group.sites.contains(site) && !AreFarApart(shared, group.path));
  };
  // Another build may have found it.
  if (again.fingerprint != finding.outcome.fingerprint || !again.violation.has_value()) return 0;
  const auto explains = [&](const std::vector<std::string>& causes) {
    if (!std::ranges::all_of(
            causes, [&](const auto& cause) { return HasCause(scenario, cause, runs.protocol()); }))
      return false;
    if (proof != Proof::kFailsWithThem) return true;
    const scenario::Scenario plain = WithOnlyCauses(scenario, causes, runs.protocol());
    if (plain == scenario) return true;
    RunOutputs bounded;
    bounded.until_step = 4 * again.steps + 10'000;
    const auto result = runs.protocol().RunScenario(plain, false, bounded);
    return result.ok() && result->run.violation.has_value() &&
           SignatureOf(*result->run.violation) == SignatureOf(*again.violation);
  };
  // If a run fails with few causes, it does not need more. If it merely has many, they are likely.
  std::optional<std::uint64_t> best;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const bool is_better =
        !best.has_value() ||
        (proof == Proof::kFailsWithThem ? groups[i].needs.size() < groups[*best].needs.size()
                                        : groups[i].needs.size() > groups[*best].needs.size());
    if (is_better && is_at(groups[i]) && explains(groups[i].needs)) best = i;
  }
  return proof == Proof::kNone ? best.value_or(0) : best;
}

// Makes the runs again. Returns nullopt if that ends the process, or if `call` stops it.
std::optional<Explained> ExplainByGroups(std::span<const Finding* const> findings,
                                         const std::vector<GroupTraits>& groups, Proof proof,
                                         const SeededRuns& runs, const RunExecutor& executor,
                                         const CallOptions& call) {
  const auto explain = [&]() -> absl::StatusOr<Explained> {
    Explained explained;
    for (const Finding* finding : findings) {
      if (call.stop()) return absl::CancelledError("interrupted");
      const auto group = GroupThatExplains(*finding, groups, proof, runs, explained.next_site);
      if (!group.has_value()) break;
      explained.groups.push_back(*group);
    }
    return explained;
  };
  const auto called = executor.Call([&] { return ResultText(explain()); }, call);
  if (!called.ok() || called->stopped || called->death.has_value()) return std::nullopt;
  auto explained = ReadResult<Explained>(called->value);
  return explained.ok() ? std::optional(*std::move(explained)) : std::nullopt;
}

GroupTraits TraitsOf(const FindingReport& report) {
  return {report.needs.value_or(std::vector<std::string>()), {report.story_signature}, report.path};
}

}  // namespace

std::string GroupsBySite::SignatureOfGroup(const FindingReport& report) const {
  if (report.outline.empty()) return report.signature;
  for (const auto& [id, group] : groups()) {
    const FindingReport& known = group.report;
    // Of two steps that together break an invariant, either may come last.
    if (report.outline == known.outline ||
        (report.story_signature == known.story_signature && report.needs == known.needs &&
         !AreFarApart(report.path, known.path)))
      return known.signature;
  }
  return groups().contains(GroupId(report.signature))
             ? report.signature + ", via " + absl::StrJoin(report.path, ", ")
             : report.signature;
}

absl::Status GroupsBySite::AssignToGroups(const std::vector<const Finding*>& alike,
                                          const std::atomic<bool>& stop, Members& members,
                                          Groups& finished) {
  // However many findings there are, each handler gets a report.
  std::map<std::string, std::vector<const Finding*>> by_handler;
  for (const Finding* finding : alike) {
    const Violation& violation = *finding->outcome.violation;
    const bool tells = setup().options.shrink.has_value() && !IsKnownByPlace(violation);
    by_handler[tells ? violation.handler : ""].push_back(finding);
  }
  for (const auto& [handler, findings] : by_handler) {
    if (auto status = ReportFirst(*findings[0], stop, finished); !status.ok()) return status;
    if (!reported().contains(findings[0]->run)) continue;
    const std::vector<std::string> sorted = Sort(findings, stop);
    for (std::size_t i = 0; i < findings.size(); ++i) members[findings[i]->run] = sorted[i];
  }
  return absl::OkStatus();
}

// A finding that no group so far explains is shrunk too, and begins a group if it needs other
// faults or fails elsewhere. Shrinking is slow, so each such try that brings nothing new lowers the
// demands.
std::vector<std::string> GroupsBySite::Sort(const std::vector<const Finding*>& alike,
                                            const std::atomic<bool>& stop) {
  std::vector<std::string> ids = {reported().at(alike[0]->run)};  // of the groups
  std::vector<std::string> sorted = ids;                          // by finding
  std::vector traits = {TraitsOf(groups().at(ids[0]).report)};
  CallOptions call;
  call.stop = [&stop] { return stop.load(); };
  const bool can_tell =
      groups().at(ids[0]).report.needs.has_value() && setup().options.shrink.has_value();
  for (int in_vain = 0; can_tell && sorted.size() < alike.size() && !stop;) {
    const Proof proof = in_vain < 2   ? Proof::kFailsWithThem
                        : in_vain < 4 ? Proof::kHasThem
                                      : Proof::kNone;
    const auto explained = ExplainByGroups(std::span(alike).subspan(sorted.size()), traits, proof,
                                           *setup().runs, executor(), call);
    if (!explained.has_value()) {  // a run without some of its faults has ended its process
      if (proof != Proof::kFailsWithThem) break;
      in_vain = 2;
      continue;
    }
    for (const std::uint64_t group : explained->groups) sorted.push_back(ids.at(group));
    if (sorted.size() == alike.size()) break;

    const Finding& finding = *alike[sorted.size()];
    const bool is_reported = reported().contains(finding.run);
    auto report =
        is_reported ? groups().at(reported().at(finding.run)).report : Report(finding, stop);
    std::size_t group = 0;
    if (report.ok() && report->needs.has_value()) {
      const GroupTraits own = TraitsOf(*report);
      // Only causes tell the findings of binaries apart.
      const auto same = std::ranges::find(traits, own.needs, &GroupTraits::needs);
      group = static_cast<std::size_t>(same - traits.begin());
      if (same == traits.end() || !report->outline.empty()) {
        if (!is_reported) Keep(*std::move(report));
        group = static_cast<std::size_t>(std::ranges::find(ids, reported().at(finding.run)) -
                                         ids.begin());
      }
      if (group == ids.size()) traits.push_back(own);
    }
    if (group < ids.size()) ++in_vain;
    if (group == ids.size()) ids.push_back(reported().at(finding.run));
    traits[group].sites.insert(explained->next_site);
    sorted.push_back(ids[group]);
  }
  sorted.resize(alike.size(), ids[0]);
  return sorted;
}

}  // namespace stampede::internal
