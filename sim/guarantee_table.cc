#include "stampede/sim/guarantee_table.h"

#include <cstddef>

namespace stampede::internal {
namespace {

struct GuaranteeRow {
  Guarantee guarantee;
  std::string_view invariant;
  std::string_view kind;  // empty: any
};

constexpr GuaranteeRow kGuaranteeRows[] = {
    {Guarantee::kMonotonicTerms, "durable-term", "falling-term"},
    {Guarantee::kStableVotes, "durable-term", "changed-vote"},
    {Guarantee::kStableVotes, "durable-term", "forgotten-vote"},
    {Guarantee::kFinishesRecovery, "convergence", ""},
    {Guarantee::kConvergesWhenIdle, "convergence", ""},
    {Guarantee::kCommitsConverge, "convergence", ""},
    {Guarantee::kAppliesOnce, "applies-once", ""},
    {Guarantee::kTermsSpanEpochs, "election-safety", ""},
    {Guarantee::kTermsSpanEpochs, "durable-term", ""},
    {Guarantee::kTermsRestartWithEpochs, "durable-term", "lower-term"},
    {Guarantee::kLoneRequests, "progress", "lone-requests"},
    {Guarantee::kEveryNodeResponds, "progress", "every-node-responds"},
};

}  // namespace

std::vector<Guarantee> GuaranteesBehind(std::string_view invariant, std::string_view kind) {
  // An invariant of a part is named PART.INVARIANT.
  invariant.remove_prefix(invariant.rfind('.') + 1);
  Guarantees behind;
  for (const GuaranteeRow& row : kGuaranteeRows) {
    if (row.invariant == invariant && (kind.empty() || row.kind.empty() || row.kind == kind))
      behind.Add(row.guarantee);
  }
  return AsList(behind);
}

bool LikelyFoundOlderFile(Guarantee guarantee) {
  // finishes-recovery was a default too. But an observer breaks it in every run, as a backup that
  // ignores clients breaks every-node-responds, whatever the file was saved for.
  using enum Guarantee;
  return Guarantees{kMonotonicTerms, kStableVotes, kTermsRestartWithEpochs, kCommitsConverge}.Has(
      guarantee);
}

Guarantees AsSet(std::span<const Guarantee> list) {
  Guarantees set;
  for (const Guarantee one : list) set.Add(one);
  return set;
}

std::vector<Guarantee> AsList(Guarantees set) {
  std::vector<Guarantee> list;
  for (std::size_t i = 0; i < EnumCount<Guarantee>(); ++i) {
    if (const auto one = static_cast<Guarantee>(i); set.Has(one)) list.push_back(one);
  }
  return list;
}

}  // namespace stampede::internal
