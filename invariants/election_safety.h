#ifndef STAMPEDE_INVARIANTS_ELECTION_SAFETY_H_
#define STAMPEDE_INVARIANTS_ELECTION_SAFETY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "stampede/core/contract/progress.h"
#include "stampede/core/fingerprint.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// A term of a group never has two leaders. Two replicas may lead at the same moment, but in
// different terms. The guarantee kTermsSpanEpochs compares the terms of different epochs too.
//
// A protocol that does not list it has it with `kIsListed` false, as the guarantee kElectionSafety.
template <class P, bool kIsListed = true>
class ElectionSafety {
 public:
  static constexpr InvariantInfo kInfo = {"election-safety", "no term is ever led by two replicas"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "new leaders";
  static constexpr bool kAsks = kHasSummary<P> && kIsListed;

  ElectionSafety() { SetDemand({}); }
  void SetDemand(const LivenessDemand& demand) {
    guarantees_ = demand.WatchOf<P>();
    if (kIsListed) guarantees_.Declare(Guarantee::kElectionSafety);
  }
  void Start(const Cluster<P>&) { leaders_.clear(); }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return seen.summary().leading && (kIsListed || ChecksTermOf(seen));
  }

  bool Counts(const Observation<P>& seen, const GhostState<P>&) const {
    return leaders_.empty() || !seen.before.leading || seen.summary().term != seen.before.term;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (!seen.summary().leading) return std::nullopt;
    using enum Guarantee;
    const bool spans_epochs = guarantees_.Declares(kTermsSpanEpochs);
    const std::uint64_t epoch = spans_epochs ? 0 : seen.summary().epoch;
    const std::uint64_t term = seen.summary().term;
    const auto [at, first] = leaders_.try_emplace(
        {std::uint64_t{NumberOfGroup(seen, seen.node)} << kEpochBits | epoch, term}, seen.node);
    if (first && guarantees_.IsOn(kTermsSpanEpochs)) CompareWithOtherEpochs(*at);
    const NodeId leader = at->second;
    if (leader == seen.node ||
        !guarantees_.Fails(spans_epochs ? kTermsSpanEpochs : kElectionSafety))
      return std::nullopt;
    return Violated(kInfo, seen,
                    seen.node.ToString() + " leads term " + std::to_string(term) +
                        (epoch == 0 ? "" : " of epoch " + std::to_string(epoch)) +
                        ", which was led by " + leader.ToString(),
                    {}, {"two-leaders", {seen.node, leader}});
  }

  void AddGuaranteeUse(internal::GuaranteeUse& use) const {
    guarantees_.AddTo(use);
    if (!leaders_.empty())
      use.checked =
          use.checked | Guarantees{Guarantee::kElectionSafety, Guarantee::kTermsSpanEpochs};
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
  // By epoch and term. The group's number is above the bits of the epoch.
  using Leaders = std::map<std::pair<std::uint64_t, std::uint64_t>, NodeId>;
  static constexpr int kEpochBits = 60;

  // Leaders that take turns without terms all report term 0.
  bool ChecksTermOf(const Observation<P>& seen) const {
    using enum Guarantee;
    if (guarantees_.Declares(kElectionSafety) || guarantees_.Declares(kTermsSpanEpochs))
      return true;
    const auto reports_term = internal::kAdapterOf<P>.reports_term;
    const bool has_term = reports_term ? reports_term(seen.replica()) : seen.summary().term > 0;
    return has_term && guarantees_.IsOn(kElectionSafety);
  }

  // If the guarantee is declared, a group's leaders are all in epoch 0, and this finds nothing.
  void CompareWithOtherEpochs(const Leaders::value_type& newest) {
    const auto [era, term] = newest.first;
    const std::uint64_t group = kHasLayout<P> ? era >> kEpochBits : 0;
    auto at = leaders_.lower_bound({group << kEpochBits, 0});
    while (at != leaders_.end() && (!kHasLayout<P> || at->first.first >> kEpochBits == group)) {
      const auto other = leaders_.find({at->first.first, term});
      if (other != leaders_.end() && other->second != newest.second)
        guarantees_.Fails(Guarantee::kTermsSpanEpochs);
      at = leaders_.upper_bound({at->first.first, ~std::uint64_t{0}});
    }
  }

  internal::GuaranteeWatch guarantees_;
  Leaders leaders_;

 public:
  STAMPEDE_FIELDS(ElectionSafety, leaders_)
  STAMPEDE_LEFT_OUT(guarantees_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_ELECTION_SAFETY_H_
