// Guarantees: what most systems promise, although correct systems exist without each. A violation
// of a declared one fails the run, and a waived one is not checked. One that is neither makes the
// result undecided, and the run goes on. docs/guarantees.md describes them.
#ifndef STAMPEDE_CORE_CONTRACT_GUARANTEES_H_
#define STAMPEDE_CORE_CONTRACT_GUARANTEES_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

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
  kAllServeReads,           // under eventual consistency, each running node answers final reads
  kReadyAfterRestart,       // a server of a cluster file becomes ready again
  kSurvivesCrashes,         // a cluster file without "crashes" may lose a minority of each role
  // The invariants of these names. Reports turn them on, and listing one declares it.
  kElectionSafety,
  kDurableTerm,
  kConvergence,
};
constexpr auto EnumNames(Guarantee) {
  return Names("monotonic-terms", "stable-votes", "finishes-recovery", "terms-span-epochs",
               "terms-restart-with-epochs", "lone-requests", "every-node-responds",
               "converges-when-idle", "commits-converge", "applies-once", "all-serve-reads",
               "ready-after-restart", "survives-crashes", "election-safety", "durable-term",
               "convergence");
}

class Guarantees {
 public:
  constexpr Guarantees() = default;
  constexpr Guarantees(std::initializer_list<Guarantee> all) {
    for (const Guarantee one : all) Add(one);
  }
  static Guarantees Of(const std::vector<Guarantee>& list) {
    Guarantees set;
    for (const Guarantee one : list) set.Add(one);
    return set;
  }
  static constexpr Guarantees All() { return OfBits((1U << EnumCount<Guarantee>()) - 1); }

  constexpr void Add(Guarantee one) { bits_ |= 1U << static_cast<unsigned>(one); }
  constexpr bool Has(Guarantee one) const {
    return (bits_ & 1U << static_cast<unsigned>(one)) != 0;
  }
  constexpr bool empty() const { return bits_ == 0; }
  std::vector<Guarantee> List() const {
    std::vector<Guarantee> list;
    for (std::size_t i = 0; i < EnumCount<Guarantee>(); ++i) {
      if (const auto one = static_cast<Guarantee>(i); Has(one)) list.push_back(one);
    }
    return list;
  }

  // Those that cannot hold if these do.
  constexpr Guarantees Opposites() const {
    using enum Guarantee;
    Guarantees opposites;
    if (Has(kTermsSpanEpochs)) opposites.Add(kTermsRestartWithEpochs);
    if (Has(kTermsRestartWithEpochs)) opposites.Add(kTermsSpanEpochs);
    return opposites;
  }
  // These, and those that only make one of them stricter.
  constexpr Guarantees WithStricter() const {
    using enum Guarantee;
    Guarantees all = *this;
    if (Has(kElectionSafety)) all = all | Guarantees{kTermsSpanEpochs};
    if (Has(kDurableTerm)) all = all | Guarantees{kStableVotes, kTermsRestartWithEpochs};
    if (Has(kConvergence)) all = all | Guarantees{kConvergesWhenIdle, kCommitsConverge};
    return all;
  }

  friend constexpr Guarantees operator|(Guarantees a, Guarantees b) {
    return OfBits(a.bits_ | b.bits_);
  }
  friend constexpr Guarantees operator&(Guarantees a, Guarantees b) {
    return OfBits(a.bits_ & b.bits_);
  }
  friend constexpr Guarantees operator-(Guarantees a, Guarantees b) {
    return OfBits(a.bits_ & ~b.bits_);
  }
  friend constexpr bool operator==(Guarantees, Guarantees) = default;

 private:
  static constexpr Guarantees OfBits(std::uint32_t bits) {
    Guarantees set;
    set.bits_ = bits;
    return set;
  }

  std::uint32_t bits_ = 0;
};

// What a program, a hunt's options or a scenario say. If one declares what another waives, it is
// declared.
struct StatedGuarantees {
  Guarantees declared = {};
  Guarantees waived = {};

  // These, and those of `more` that they do not contradict.
  constexpr StatedGuarantees With(const StatedGuarantees& more) const {
    return {declared | (more.declared - declared.Opposites()), waived | more.waived};
  }
  friend constexpr bool operator==(const StatedGuarantees&, const StatedGuarantees&) = default;
};

// Why these cannot all be true; "" if they can.
inline std::string FindContradiction(const StatedGuarantees& stated) {
  if (!(stated.declared & stated.declared.Opposites()).empty())
    return "the guarantee terms-span-epochs contradicts terms-restart-with-epochs";
  const std::vector<Guarantee> both = (stated.declared & stated.waived).List();
  if (both.empty()) return "";
  return "the guarantee " + std::string(EnumName(both[0])) + " is both declared and waived";
}

namespace internal {

// What the checks of one run have seen of guarantees.
struct GuaranteeUse {
  Guarantees checked;     // the run had something that they are about
  Guarantees failed;      // declared, and violated
  Guarantees undeclared;  // violated, and neither declared nor waived
};

// The state of each guarantee in one run. Each check has its own copy, so that a run can be forked.
class GuaranteeWatch {
 public:
  GuaranteeWatch() = default;
  explicit GuaranteeWatch(const StatedGuarantees& stated) : declared_(stated.declared) {
    waived_ = stated.waived | declared_.Opposites();
    Update();
  }

  void Declare(Guarantee one) {
    declared_.Add(one);
    Update();
  }

  bool Declares(Guarantee one) const { return declared_.Has(one); }
  bool IsOn(Guarantee one) const { return !off_.Has(one); }
  void NoteChecked(Guarantee one) { use_.checked.Add(one); }
  // Call it when the run violates the guarantee. Returns whether that ends the run. If it does not,
  // the guarantee is off from now on.
  bool Fails(Guarantee one) {
    if (IsOn(one)) (Declares(one) ? use_.failed : use_.undeclared).Add(one);
    Update();
    return Declares(one);
  }

  void AddTo(GuaranteeUse& all) const {
    all = {all.checked | use_.checked, all.failed | use_.failed, all.undeclared | use_.undeclared};
  }

 private:
  void Update() { off_ = ((waived_ | use_.undeclared) - declared_).WithStricter() - declared_; }

  Guarantees declared_;
  Guarantees waived_;
  Guarantees off_;
  GuaranteeUse use_;
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_GUARANTEES_H_
