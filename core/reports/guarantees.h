// What a system may declare in order to be checked more strictly. Correct systems exist without
// each of these, so none is assumed. docs/node-reports.md describes them.
#ifndef STAMPEDE_CORE_REPORTS_GUARANTEES_H_
#define STAMPEDE_CORE_REPORTS_GUARANTEES_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

#include "stampede/core/enum_names.h"

namespace stampede {

enum class Guarantee : std::uint8_t {
  kMonotonicTerms,          // no step lowers a term that the node has sent
  kStableVotes,             // a vote that was sent is not cleared, nor set to the leader
  kFinishesRecovery,        // after healing, no member stays `recovering`
  kTermsSpanEpochs,         // as in Raft: terms are compared whatever the `epoch` is
  kTermsRestartWithEpochs,  // as in Viewstamped Replication
  kLoneRequests,            // a node that responds needs no further request to do so
  kEveryNodeResponds,       // each member responds to a lone request, if only to refuse it
  kConvergesWhenIdle,       // replicas converge without a further request
  kCommitsConverge,         // `committed` converges even if the states already agree
  kAppliesOnce,             // a command that was proposed once is in the log once
};
constexpr auto EnumNames(Guarantee) {
  return Names("monotonic-terms", "stable-votes", "finishes-recovery", "terms-span-epochs",
               "terms-restart-with-epochs", "lone-requests", "every-node-responds",
               "converges-when-idle", "commits-converge", "applies-once");
}

class Guarantees {
 public:
  constexpr Guarantees() = default;
  constexpr Guarantees(std::initializer_list<Guarantee> all) {
    for (const Guarantee one : all) Add(one);
  }

  constexpr void Add(Guarantee one) { bits_ |= 1U << static_cast<unsigned>(one); }
  constexpr bool Has(Guarantee one) const {
    return (bits_ & 1U << static_cast<unsigned>(one)) != 0;
  }
  constexpr bool Contradicts(Guarantee one) const {
    using enum Guarantee;
    return (one == kTermsSpanEpochs && Has(kTermsRestartWithEpochs)) ||
           (one == kTermsRestartWithEpochs && Has(kTermsSpanEpochs));
  }
  // These, and those of `more` that they do not contradict.
  constexpr Guarantees With(Guarantees more) const {
    Guarantees all = *this;
    for (std::size_t i = 0; i < EnumCount<Guarantee>(); ++i) {
      const auto one = static_cast<Guarantee>(i);
      if (more.Has(one) && !all.Contradicts(one)) all.Add(one);
    }
    return all;
  }

 private:
  std::uint32_t bits_ = 0;
};

// P::kGuarantees. External nodes specialize it as a variable.
template <class P>
inline constexpr Guarantees kGuaranteesOf = [] {
  if constexpr (requires {
                  { P::kGuarantees } -> std::convertible_to<Guarantees>;
                }) {
    return Guarantees(P::kGuarantees);
  } else {
    return Guarantees();
  }
}();

namespace internal {

// What the checks of one run did about guarantees.
struct GuaranteeUse {
  Guarantees checked;
  Guarantees off;  // they would have been checked if they were declared
  // Two nodes led one term in different epochs, and nothing says whether that is allowed.
  bool shares_term = false;
  // The run ended with equal states and unequal `committed`, and nothing says that is wrong.
  bool has_unequal_commits = false;
  bool has_applied_twice = false;  // and nothing says that is wrong

  // The run had something that the guarantee is about.
  void Applies(Guarantee one, Guarantees declared) { (declared.Has(one) ? checked : off).Add(one); }
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_CORE_REPORTS_GUARANTEES_H_
