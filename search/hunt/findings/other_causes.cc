#include "stampede/hunt/findings/other_causes.h"

#include <algorithm>

#include "stampede/hunt/files/json_text.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/scenario_faults.h"

namespace stampede::internal {
namespace {

std::optional<std::uint64_t> KindThatExplains(const Finding& finding,
                                              const std::vector<std::vector<std::string>>& needs,
                                              Proof proof, const SeededRuns& runs) {
  const bool is_evident = needs.size() == 1 && (proof == Proof::kNone || needs[0].empty());
  if (is_evident && proof != Proof::kFailsWithThem) return 0;
  scenario::Scenario scenario;
  RunOutputs outputs;
  outputs.scenario = &scenario;
  const RunOutcome again = runs.Record(finding.outcome.seed, outputs);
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
  for (std::size_t i = 0; i < needs.size(); ++i) {
    const bool is_better = !best.has_value() ||
                           (proof == Proof::kFailsWithThem ? needs[i].size() < needs[*best].size()
                                                           : needs[i].size() > needs[*best].size());
    if (is_better && explains(needs[i])) best = i;
  }
  return proof == Proof::kNone ? best.value_or(0) : best;
}

}  // namespace

std::optional<std::vector<std::uint64_t>> ExplainByCauses(
    std::span<const Finding* const> findings, const std::vector<std::vector<std::string>>& needs,
    Proof proof, const SeededRuns& runs, const RunExecutor& executor, const CallOptions& call) {
  const auto explain = [&]() -> absl::StatusOr<std::vector<std::uint64_t>> {
    std::vector<std::uint64_t> kinds;
    for (const Finding* finding : findings) {
      if (call.stop()) return absl::CancelledError("interrupted");
      const auto kind = KindThatExplains(*finding, needs, proof, runs);
      if (!kind.has_value()) break;
      kinds.push_back(*kind);
    }
    return kinds;
  };
  const auto called = executor.Call([&] { return ResultText(explain()); }, call);
  if (!called.ok() || called->stopped || called->death.has_value()) return std::nullopt;
  auto kinds = ReadResult<std::vector<std::uint64_t>>(called->value);
  return kinds.ok() ? std::optional(*std::move(kinds)) : std::nullopt;
}

}  // namespace stampede::internal
