#include "stampede/hunt/runs/second_opinion.h"

#include "stampede/histories/offline_checker.h"
#include "stampede/invariants/linearizability/history_of.h"
#include "stampede/replay/driver/history_source.h"

namespace stampede::internal {

SecondOpinion AskSecondOpinion(const RunOutcome& outcome, const RunWorker& worker) {
  const bool violated = outcome.violation.has_value();
  if (outcome.undecided || (violated && outcome.violation->invariant != kLinearizabilityName))
    return {};
  const auto* source = dynamic_cast<const HistorySource*>(&worker);
  const auto recorded = source == nullptr ? std::nullopt : source->LatestHistory();
  if (!recorded.has_value()) return {};
  // Enough for an ordinary history, and little beside the fifty runs that it stands for.
  linearizability::OfflineLimits limits;
  limits.configurations = 2'000 + 4 * recorded->history.events.size();
  limits.verdict_only = true;
  const linearizability::Verdict verdict =
      CheckWholeHistory(recorded->model, recorded->history, limits, /*with_finals=*/false)
          .finding.verdict;
  if (verdict == linearizability::Verdict::kUnknown) return {};
  if ((verdict == linearizability::Verdict::kViolation) == violated) return {true, ""};
  return {true,
          violated
              ? "the run violates linearizability, but the offline history checker finds an order"
              : "the run passed, but the offline history checker finds no order of its operations"};
}

}  // namespace stampede::internal
