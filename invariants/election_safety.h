#ifndef STAMPEDE_INVARIANTS_ELECTION_SAFETY_H_
#define STAMPEDE_INVARIANTS_ELECTION_SAFETY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "stampede/core/fingerprint.h"
#include "stampede/core/progress.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// A term of a group never has two leaders. Two replicas may lead at the same moment, but in
// different terms. Terms are compared within an epoch, unless P declares kTermsSpanEpochs.
template <class P>
class ElectionSafety {
 public:
  static constexpr InvariantInfo kInfo = {"election-safety", "no term is ever led by two replicas"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "new leaders";
  static constexpr bool kAsks = kHasSummary<P>;

  void SetDemand(const LivenessDemand& demand) {
    guarantees_ = kGuaranteesOf<P>.With(demand.guarantees);
  }
  void Start(const Cluster<P>&) { leaders_.clear(); }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return seen.summary().leading;
  }

  bool Counts(const Observation<P>& seen, const GhostState<P>&) const {
    return leaders_.empty() || !seen.before.leading || seen.summary().term != seen.before.term;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (!seen.summary().leading) return std::nullopt;
    const std::uint64_t epoch = Declares(Guarantee::kTermsSpanEpochs) ? 0 : seen.summary().epoch;
    const std::uint64_t term = seen.summary().term;
    const auto [at, first] = leaders_.try_emplace(
        {std::uint64_t{NumberOfGroup(seen, seen.node)} << kEpochBits | epoch, term}, seen.node);
    const NodeId* leader = &at->second;
    if (*leader == seen.node) return std::nullopt;
    return Violated(kInfo, seen,
                    seen.node.ToString() + " leads term " + std::to_string(term) +
                        (epoch == 0 ? "" : " of epoch " + std::to_string(epoch)) +
                        ", which was led by " + leader->ToString(),
                    {}, {"two-leaders", {seen.node, *leader}});
  }

  void AddGuaranteeUse(internal::GuaranteeUse& use) const {
    if (Declares(Guarantee::kTermsSpanEpochs)) return use.checked.Add(Guarantee::kTermsSpanEpochs);
    if (Declares(Guarantee::kTermsRestartWithEpochs) || leaders_.empty() ||
        leaders_.begin()->first.first == leaders_.rbegin()->first.first)
      return;
    std::map<std::pair<std::uint64_t, std::uint64_t>, NodeId> first;  // by group and term
    for (const auto& [era, leader] : leaders_) {
      const std::uint64_t group = kHasLayout<P> ? era.first >> kEpochBits : 0;
      use.shares_term |= first.try_emplace({group, era.second}, leader).first->second != leader;
    }
  }

  std::string Describe(const GhostState<P>&) const {
    if (leaders_.empty()) return "no term was led";
    const auto& [latest, leader] = *leaders_.rbegin();
    const std::uint64_t epoch =
        kHasLayout<P> ? latest.first % (std::uint64_t{1} << kEpochBits) : latest.first;
    return std::string("terms that were led: ") + std::to_string(leaders_.size()) +
           ", the latest " + std::to_string(latest.second) +
           (epoch == 0 ? std::string() : std::string(" of epoch ") + std::to_string(epoch)) +
           " by " + leader.ToString();
  }

 private:
  bool Declares(Guarantee guarantee) const { return guarantees_.Has(guarantee); }

  static constexpr int kEpochBits = 60;  // the group's number is above them

  Guarantees guarantees_ = kGuaranteesOf<P>;
  std::map<std::pair<std::uint64_t, std::uint64_t>, NodeId> leaders_;  // by epoch and term

 public:
  STAMPEDE_FIELDS(ElectionSafety, leaders_)
  STAMPEDE_LEFT_OUT(guarantees_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_ELECTION_SAFETY_H_
