#include "stampede/hunt/internal/stored_verdict.h"

#include <utility>

namespace stampede::internal {

HuntResult AsOneResult(const MergedHunt& merged, const ProtocolDriver& protocol) {
  HuntResult result;
  result.totals = TotalsOf(merged.state.counts, protocol);
  result.made = merged.state.made;
  result.unfinished = merged.state.unfinished;
  result.repetitions.same_process = merged.state.repeated_runs;
  result.repetitions.second_process = merged.state.repeated_in_second_process;
  result.repetitions.second_opinions = merged.state.second_opinions;
  result.repetitions.time = std::chrono::duration<double>(merged.state.repetition_seconds);
  for (const RecordedFinding& finding : merged.findings) {
    if (finding.outcome.has_value()) result.findings.push_back({finding.run, *finding.outcome});
    if (finding.nondeterminism.has_value()) {
      result.nondeterministic.push_back(*finding.nondeterminism);
    }
  }
  return result;
}

HuntDemands StoredDemands(const MergedHunt& merged, const ProtocolDriver& protocol) {
  const HuntState& state = merged.state;
  const HuntConditions conditions =
      state.conditions.value_or(HuntConditions{.caveats = CaveatsOf(protocol, state.disabled)});
  return {.allowance = ParseAllowance(conditions.allow_undecided).value_or(UndecidedAllowance()),
          .required = state.required,
          .standing_caveats = conditions.caveats,
          .has_fewer_faults = conditions.has_fewer_faults,
          .seconds_until_limit = conditions.has_time_limit && state.ended &&
                                         state.counts.runs < merged.hunt.runs.size()
                                     ? state.seconds
                                     : 0,
          .corpus = conditions.corpus};
}

Verdict VerdictOn(const MergedHunt& merged, const ProtocolDriver& protocol,
                  const HuntDemands& demands) {
  // A hunt of its own may stop at a finding or at its time limit. A shard owes all of its runs.
  const std::optional<HuntConditions>& conditions = merged.state.conditions;
  const bool is_whole = merged.state.ended && conditions.has_value() && !conditions->is_shard;
  HuntResult result = AsOneResult(merged, protocol);
  result.interrupted = is_whole && conditions->was_interrupted;
  Evidence evidence = EvidenceOf(result, protocol, demands);
  if (merged.hunt.runs.empty()) evidence.checked += demands.corpus.entries_run;
  if (!merged.damaged.empty()) {  // what seems to be missing may be in those files
    evidence.asked_for_nothing = true;
    std::erase_if(evidence.caveats,
                  [](const Caveat& caveat) { return caveat.code != kNothingFound; });
    evidence.caveats.push_back(MakeCaveat(CaveatKind::kDamaged));
  } else if ((!is_whole && !merged.not_covered.empty()) || !merged.unread.empty()) {
    evidence.caveats.push_back(MakeCaveat(CaveatKind::kNotCovered));
  }
  return Decide(std::move(evidence));
}

}  // namespace stampede::internal
