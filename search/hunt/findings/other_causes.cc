#include "stampede/hunt/findings/other_causes.h"

#include <algorithm>

#include "stampede/hunt/files/json_text.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/aimed_plans.h"
#include "stampede/replay/shrink/scenario_faults.h"

namespace stampede::internal {
namespace {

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

}  // namespace

FailureSite SiteKeepingStart(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
  const auto text = [&] {
    return ResultText(absl::StatusOr<FailureSite>(SiteOf(protocol, scenario)));
  };
  return ReadResult<FailureSite>(CallKeepingStart(protocol, scenario, text))
      .value_or(FailureSite());
}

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

}  // namespace stampede::internal
