#include "stampede/hunt/findings/overview.h"

#include <algorithm>
#include <functional>
#include <map>

#include "stampede/invariants/liveness.h"
#include "stampede/replay/same_finding.h"
#include "stampede/sim/run_outcome.h"

namespace stampede::internal {
namespace {

FailurePlace PlaceOf(const FailedRun& run) {
  const Violation& violation = run.violation;
  FailurePlace place{.role = "", .input = violation.handler, .run_seed = run.run_seed};
  const bool waits = IsOfLiveness(violation.invariant) || violation.invariant == kStormName ||
                     violation.invariant == kLivelockName || violation.kind == kDeadlineKind;
  if (waits && place.input.empty()) return place;
  place.role = violation.node.is_client() ? "client" : run.role.empty() ? "replica" : run.role;
  return place;
}

// The signature of an assertion without a place in the code only repeats its claim.
std::string NameOfRow(const Violation& violation, const std::string& signature) {
  const std::string name = NameOfKind(violation);
  return IsClaim(violation) && signature.ends_with(": " + name) ? name : signature;
}

}  // namespace

std::string RoleOfFailure(const SeededRuns& runs, const RunOutcome& outcome) {
  const Vocabulary vocabulary = runs.protocol().vocabulary();
  const NodeId node = outcome.violation->node;
  if (vocabulary.roles.empty() || node.is_client()) return "";
  const ClusterLayout layout = runs.SpecOf(outcome.seed).layout(vocabulary);
  return node.index() < layout.replicas() ? std::string(layout.GroupOf(node).role->name) : "";
}

std::vector<OverviewRow> OverviewOf(const std::vector<FailedRun>& failed) {
  std::vector<OverviewRow> rows;
  std::map<std::string, std::size_t> row_of;  // by signature
  for (const FailedRun& run : failed) {
    const std::string signature = SignatureOf(run.violation);
    const auto [index, is_new] = row_of.emplace(signature, rows.size());
    if (is_new) rows.emplace_back().failure = NameOfRow(run.violation, signature);
    OverviewRow& row = rows[index->second];
    const FailurePlace own = PlaceOf(run);
    auto place = std::ranges::find_if(row.places, [&own](const FailurePlace& other) {
      return other.role == own.role && other.input == own.input;
    });
    if (place == row.places.end()) place = row.places.insert(place, own);
    ++place->runs;
    ++row.runs;
  }
  for (OverviewRow& row : rows)
    std::ranges::stable_sort(row.places, std::greater(), &FailurePlace::runs);
  return rows;
}

std::vector<OverviewRow> OverviewOf(const std::vector<Finding>& findings, const SeededRuns& runs) {
  std::vector<FailedRun> failed;
  failed.reserve(findings.size());
  for (const auto& [run, outcome] : findings)
    failed.push_back({outcome.seed, *outcome.violation, RoleOfFailure(runs, outcome)});
  return OverviewOf(failed);
}

}  // namespace stampede::internal
