#include "stampede/hunt/folder/summary.h"

#include <algorithm>

#include "stampede/core/text/node_language.h"
#include "stampede/hunt/folder/upgrade.h"

namespace stampede {

FindingReport HuntGroup::ReportOrStub() const {
  FindingReport whole = report.value_or(FindingReport());
  if (!report.has_value()) {
    Violation& violation = whole.outcome.violation.emplace();
    violation.invariant = group.invariant;
    violation.summary = group.summary;
  }
  whole.signature = group.signature;
  whole.replay_command = group.replay_command;
  return whole;
}

const ProtocolOutline& HuntSummary::outline() const {
  static const auto& none = *new ProtocolOutline();
  return hunt.outline.has_value() ? *hunt.outline : none;
}

const HuntConditions& HuntSummary::conditions() const {
  static const auto& none = *new HuntConditions();
  return state.conditions.has_value() ? *state.conditions : none;
}

bool HuntSummary::is_whole() const {
  return state.ended && state.conditions.has_value() && !state.conditions->is_shard;
}

bool HuntSummary::was_interrupted() const {
  // In a merge, other directories may have the runs that an interrupted shard left out.
  return conditions().was_interrupted && (is_whole() || !is_stored());
}

std::vector<std::string> HuntSummary::required() const {
  return hunt.shard.has_value() ? std::vector<std::string>() : state.required;
}

std::uint64_t HuntSummary::failing_runs() const {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(findings, [](const auto& one) { return one.outcome.has_value(); }));
}

bool HuntSummary::is_doubtful(std::uint64_t run) const {
  return std::ranges::any_of(conditions().rows,
                             [run](const FailureRow& row) { return row.doubtful.contains(run); });
}

std::uint64_t HuntSummary::violations() const {
  const auto counts = [this](const RecordedFinding& finding) {
    return finding.outcome.has_value() && !is_doubtful(finding.run);
  };
  return static_cast<std::uint64_t>(std::ranges::count_if(findings, counts) +
                                    std::ranges::count(conditions().corpus.failing, false,
                                                       &CorpusResults::FailingEntry::is_allowed));
}

std::vector<Nondeterminism> HuntSummary::nondeterministic() const {
  std::vector<Nondeterminism> found;
  for (const RecordedFinding& finding : findings) {
    if (finding.nondeterminism.has_value()) found.push_back(*finding.nondeterminism);
  }
  return found;
}

std::vector<internal::OverviewRow> HuntSummary::overview() const {
  std::vector<internal::FailedRun> failed;
  for (const RecordedFinding& finding : findings) {
    if (finding.outcome.has_value())
      failed.push_back({finding.run_seed, *finding.outcome->violation, finding.role});
  }
  return internal::OverviewOf(failed);
}

namespace internal {

HuntSummary SummaryOf(HuntDescription hunt, HuntState state, const HuntResult& result,
                      const SeededRuns* runs) {
  HuntSummary summary;
  summary.hunt = std::move(hunt);
  summary.state = std::move(state);
  summary.extra = result.extra;
  for (const Finding& finding : result.findings) {
    summary.findings.push_back(Record(finding, ""));
    if (runs != nullptr) summary.findings.back().role = RoleOfFailure(*runs, finding.outcome);
  }
  for (const Nondeterminism& found : result.nondeterministic)
    summary.findings.push_back(Record(found, ""));
  std::ranges::stable_sort(summary.findings, {}, &RecordedFinding::run);
  return summary;
}

absl::Status CompleteSummary(HuntSummary& summary, const ProtocolRegistry& protocols) {
  if (summary.hunt.outline.has_value()) {
    const auto language = static_cast<NodeLanguage>(summary.hunt.outline->language);
    SetLanguageOfNodes(language > NodeLanguage::kMaelstrom ? NodeLanguage::kOther : language);
  }
  return Upgrade(summary, protocols);
}

}  // namespace internal
}  // namespace stampede
