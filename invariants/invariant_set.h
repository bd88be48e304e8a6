// All invariants of a protocol, checked together after every step.
#ifndef STAMPEDE_INVARIANTS_INVARIANT_SET_H_
#define STAMPEDE_INVARIANTS_INVARIANT_SET_H_

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "absl/base/attributes.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/values/time.h"
#include "stampede/invariants/functions.h"  // IWYU pragma: export
#include "stampede/invariants/internal/invariant_members.h"
#include "stampede/invariants/internal/part_checks.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/liveness.h"
#include "stampede/invariants/timeliness.h"

namespace stampede {

// P::ObservableState, the part of a replica that invariants look at; an empty type if P has none.
template <class P>
struct ObservableStateOf {
  struct Type {};
};
template <class P>
requires internal::has::ObservableState<P>
struct ObservableStateOf<P> {
  using Type = typename P::ObservableState;
};

namespace internal {
template <class I>
concept HasInvariantInfo = requires {
  I::kInfo;
};
template <class I>
concept JudgesAnswers = invariant_rows::declared::kJudgesAnswers<I>;
namespace invariant_has = invariant_rows::has;
}  // namespace internal

// Checks the invariants `Is` of protocol P in the order given, and then liveness. Those of P's
// parts come before them. If one step violates several invariants, the first is reported.
template <class P, class... Is>
class InvariantSet {
  static_assert((internal::CheckInvariant<Is, P>(), ..., true));
  using Parts = typename internal::PartChecks<P>::Type;

 public:
  // Whether the set, or that of a part, has an Eventually.
  static constexpr bool kHasConditions =
      (internal::PartChecks<P>::kHaveConditions || ... || internal::IsCondition<Is>);

  // Stands for the protocol's Effects::Assert calls. A violation is named after the failed claim.
  static constexpr InvariantInfo kAssertions = {"assertions", "the protocol's assertions hold"};

  // The invariants that apply to P.
  static std::vector<InvariantInfo> List() {
    std::vector<InvariantInfo> list;
    if constexpr (kHasParts<P>) {
      [&]<class... All>(std::tuple<All...>*) {
        (All::List(list), ...);
      }(static_cast<Parts*>(nullptr));
    }
    ((Applies<Is>() ? list.push_back(Is::kInfo) : void()), ...);
    list.push_back(kAssertions);
    for (const InvariantInfo& info : Liveness<P>::List()) list.push_back(info);
    Timeliness<P>::List(list);
    return list;
  }

  // The members of the user's own invariant classes.
  static void ListMembers([[maybe_unused]] std::vector<internal::ListedClass>& classes) {
    (ListMembersOf<Is>(classes), ...);
  }

  // The names of the invariants that judge the answers that clients get.
  static std::vector<std::string_view> Judges() {
    std::vector<std::string_view> names;
    ((internal::JudgesAnswers<Is> ? names.push_back(Is::kInfo.name) : void()), ...);
    return names;
  }

  // Disables the invariant `name` in all later runs. Returns false if there is no such invariant. A
  // name with a space is taken as the claim of an assertion, and disables only that assertion.
  bool Disable(std::string_view name) {
    if (name == kAssertions.name) return assertions_off_ = true;
    if (name.find(' ') != std::string_view::npos) {
      claims_off_.emplace_back(name);
      return true;
    }
    bool found = liveness_.Disable(name) || timeliness_.Disable(name);
    ForEachPart(*this, [&](auto& part) { found |= part.Disable(name); });
    std::size_t i = 0;
    ((Is::kInfo.name == name ? (off_[i] = true, found = true) : false, ++i), ...);
    return found;
  }

  // Whether the set has this invariant among `Is`, and it is not disabled.
  bool IsChecked([[maybe_unused]] std::string_view name) const {
    [[maybe_unused]] std::size_t i = 0;
    return ((!off_[i++] && Is::kInfo.name == name) || ...);
  }

  // Whether `Is` has an invariant of this name that applies to P.
  static bool Has([[maybe_unused]] std::string_view name) {
    return ((Is::kInfo.name == name && Applies<Is>()) || ...);
  }
  static bool IsOfLiveness(std::string_view name) {
    return stampede::IsOfLiveness(name) || internal::PartChecks<P>::HasCondition(name) ||
           HasCondition(name);
  }
  static bool HasCondition([[maybe_unused]] std::string_view name) {
    return ((internal::IsCondition<Is> && Is::kInfo.name == name) || ...);
  }
  // Whether a run has to come to an end by itself.
  bool demands_liveness() const {
    return liveness_.DemandsAnything() || AnyCondition([](const auto&) { return true; });
  }
  // For the post-recovery check (sim/post_recovery/post_recovery_check.h).
  bool Demands(std::string_view name) const { return liveness_.Demands(InvariantInfo{name, ""}); }
  Agreement AgreementIn(const Observation<P>& seen) { return liveness_.AgreementIn(seen); }
  void GrantTime(Time now) { liveness_.GrantTime(now); }
  const internal::GuaranteeWatch& guarantees() const { return liveness_.guarantees(); }
  // For the idle check (sim/post_recovery/idle_check.h).
  bool ComparesReplicas(const Observation<P>& seen) const {
    return liveness_.ComparesReplicas(seen);
  }
  bool HaveConvergedWhileIdle(const Observation<P>& seen, bool is_busy) {
    return liveness_.HaveConvergedWhileIdle(seen, is_busy);
  }

  // The names of the disabled invariants and assertions.
  std::vector<std::string> disabled() const {
    std::vector<std::string> names = claims_off_;
    if (assertions_off_) names.emplace_back(kAssertions.name);
    std::size_t i = 0;
    ((off_[i++] ? names.emplace_back(Is::kInfo.name), 0 : 0), ...);
    ForEachPart(*this, [&](const auto& part) { part.AddDisabled(names); });
    for (const std::string& name : liveness_.disabled()) names.push_back(name);
    for (const std::string& name : timeliness_.disabled()) names.push_back(name);
    return names;
  }

  void Start(const Cluster<P>& cluster, const LivenessDemand& demand) {
    if constexpr (kHasLog<P>) ghost_.decided.Start(cluster);
    ghost_.history.Start();
    observed_.clear();
    counts_ = {};
    started_ = true;
    if constexpr (kHasTwoSummaries) own_summaries_.assign(cluster.replicas, {});
    // A user cannot edit a part, so what the whole protocol declares or waives applies to it too.
    LivenessDemand of_parts = demand;
    of_parts.guarantees = kGuaranteesOf<P>.With(demand.guarantees);
    ForEachPart(*this, [&](auto& part) { part.Start(cluster, of_parts, brief_); });
    ForEachWithPlace(*this, [&]<class I>(I& invariant, std::size_t) {
      // Stampede's own reset themselves, and keep their memory for the next run.
      if constexpr (!internal::IsShipped<I>) Renew(invariant);
      if constexpr (internal::invariant_has::SetDemand<I>) invariant.SetDemand(demand);
      if constexpr (requires { invariant.LeaveStepsToMonotoneNumbers(); }) {
        if (Has("monotone-numbers")) invariant.LeaveStepsToMonotoneNumbers();
      }
      if constexpr (internal::invariant_has::Start<I, P>) invariant.Start(cluster);
    });
    is_quiet_ = false;
    liveness_.Start(demand);
    if constexpr (kBoundsLeaders<P>) timeliness_.Start(cluster);
  }

  // Whether all invariants hold after the step. If not, violation() describes the failure.
  bool CheckAfterStep(const Observation<P>& seen) {
    // A final read gives the nodes something to do, for which their liveness must grant time.
    if (kMayWaitForReads && seen.healed && waits_for_reads() && IsOfReader(seen)) Disturb(seen.now);
    const Scope scope = ScopeOf(seen);
    if constexpr (kHasLog<P>) {
      if (scope == Scope::kState) ghost_.decided.Learn(seen);
    }
    if (scope == Scope::kAll) ghost_.history.Learn(seen);
    if constexpr (kHasParts<P>) {
      violation_.reset();
      ForEachPart(*this, [&](auto& part) {
        if (!violation_.has_value()) violation_ = part.After(seen);
      });
      if (violation_.has_value()) return false;
    }
    if constexpr (kHasTwoSummaries) SummarizeOwn(seen);
    const Observation<P>& own = WithOwnSummaries(seen);
    if (AskAll(own, scope, std::index_sequence_for<Is...>())) return false;
    if (!seen.effects.failed_claim().empty() && IsAssertionBroken(seen)) [[unlikely]]
      return false;
    if constexpr (kBoundsLeaders<P>) {
      if (auto late = timeliness_.After(own)) [[unlikely]] {
        Keep(*late);
        return false;
      }
    }
    if (!seen.healed || is_of_part_) return true;
    violation_ = liveness_.After(seen, scope == Scope::kState);
    if (kHasConditions && !violation_.has_value()) violation_ = LookAtConditions(seen, false);
    if (kWatchesLeaders<P> && liveness_.settled()) {
      AskAboutLeaders(seen, [](auto& timeliness, const auto& group) {
        timeliness.NoteTime(group);
        return std::optional<Violation>();
      });
    }
    return !violation_.has_value();
  }

  // The same for a step of a Byzantine replica. Only the time that has passed counts.
  [[gnu::cold]] bool CheckDeadlines(const Observation<P>& seen) {
    violation_ = liveness_.After(seen, /*changed=*/false);
    if (!violation_.has_value()) violation_ = LookAtConditions(seen, false);
    return !violation_.has_value();
  }
  // REQUIRES: CheckAfterStep() was false.
  const Violation& violation() const { return *violation_; }

  bool settled() const {
    return liveness_.settled() && (halted() || !waits_for_leader()) && !waits_for_reads() &&
           !AnyCondition([](const auto& watch) { return watch.waits(); });
  }
  // Whether `test` holds of the watch of an Eventually that is on, also of one of a part.
  template <class Test>
  bool AnyCondition([[maybe_unused]] const Test& test) const {
    bool any = false;
    if constexpr (kHasConditions) {
      any = InAnyPart([&](const auto& checks) { return checks.AnyCondition(test); });
      ForEachEnabled(*this, [&]<class I>([[maybe_unused]] const I& invariant) {
        if constexpr (internal::IsCondition<I>) any = any || test(invariant.watch);
      });
    }
    return any;
  }
  // `is_final`: no event is left. The set of the whole protocol calls it for those of its parts.
  std::optional<Violation> LookAtConditions([[maybe_unused]] const Observation<P>& seen,
                                            [[maybe_unused]] bool is_final) {
    std::optional<Violation> violation;
    if constexpr (kHasConditions) {
      // The first steps of a run are the starts of its nodes.
      if (!is_of_part_ && seen.step < seen.replicas.size() + seen.clients.size()) return violation;
      ForEachPart(*this, [&](auto& part) {
        if (!violation.has_value()) violation = part.LookAtConditions(seen, is_final);
      });
      const auto moment = internal::CalmMomentOf(seen, seen.up, is_final);
      ForEachEnabled(*this, [&]<class I>([[maybe_unused]] I& invariant) {
        if constexpr (internal::IsCondition<I>) {
          if (!violation.has_value())
            violation = invariant.Look(moment, WithOwnSummaries(seen), ghost_);
        }
      });
    }
    return violation;
  }
  // Whether an invariant, also one of a part, needs the run to go on for its final reads.
  bool waits_for_reads() const {
    if (!kMayWaitForReads || is_quiet_ || halted()) return false;
    bool waits = InAnyPart([](const auto& checks) { return checks.waits_for_reads(); });
    ForEachEnabled(*this, [&]<class I>([[maybe_unused]] const I& invariant) {
      if constexpr (internal::invariant_has::waits_for_reads<I>)
        waits |= invariant.waits_for_reads();
    });
    return waits;
  }
  bool waits_for_leader() const {
    return timeliness_.waits() ||
           InAnyPart([](const auto& checks) { return checks.waits_for_leader(); });
  }
  bool halted() const { return liveness_.halted(); }
  bool at_rest() const { return liveness_.at_rest() && !waits_for_reads(); }

  // Whether some invariant gave up in this run without a verdict.
  bool undecided() const {
    if constexpr (kHasLog<P>) {
      if (ghost_.decided.incomplete()) return true;
    }
    if (InAnyPart([](const auto& checks) { return checks.undecided(); })) return true;
    return std::apply([](const auto&... invariant) { return (GaveUp(invariant) || ... || false); },
                      invariants_);
  }

  // Call when `client` still waits but the run has no events left. Reports a progress violation.
  std::optional<Violation> CheckStuck(NodeId client, std::uint64_t step, Time now) const {
    if (!liveness_.Demands(Liveness<P>::kProgress)) return std::nullopt;
    return Violation{
        std::string(Liveness<P>::kProgress.name),
        client.ToString() + " waits for an answer, and nothing will ever happen any more",
        {},
        step,
        now,
        client,
        "idle-client"};
  }
  // Call when the run has healed and has no events left. Afterwards it is settled, or violated.
  std::optional<Violation> CheckQuiet(const Observation<P>& seen, std::optional<NodeId> waiting) {
    is_quiet_ = true;
    std::optional<Violation> violation = liveness_.WhenQuiet(seen);
    if (!violation.has_value()) violation = ConcludeLeaders(seen, /*for_ever=*/true);
    if (!violation.has_value()) violation = LookAtConditions(seen, /*is_final=*/true);
    if (!violation.has_value() || violation->invariant != kProgressName || !waiting.has_value()) {
      return violation;
    }
    return CheckStuck(*waiting, seen.step, seen.now);
  }
  // Call before a command. The run is not settled until its next step shows that it is.
  void Disturb(Time now) {
    is_quiet_ = false;
    liveness_.Disturb(now);
  }
  // Call when the run ends without a violation.
  std::optional<Violation> Conclude(const Observation<P>& seen) {
    std::optional<Violation> violation;
    ForEachPart(*this, [&](auto& part) {
      if (!violation.has_value()) violation = part.Conclude(seen);
    });
    const Observation<P>& own = WithOwnSummaries(seen);
    ForEachWithPlace(
        *this, [&]<class I>([[maybe_unused]] I& invariant, [[maybe_unused]] std::size_t place) {
          if constexpr (internal::invariant_has::AtEnd<I, P>) {
            if (violation.has_value() || off_[place]) return;
            ++counts_[place].calls;
            counts_[place].nodes[0] |= seen.all_replicas().bits();
            violation = invariant.AtEnd(own, ghost_);
          }
        });
    if (!violation.has_value() && !is_of_part_) violation = ConcludeLeaders(seen, false);
    // The scenario of a finding ends with the last step. It does not wait to see that no other
    // comes.
    if (kHasConditions && !violation.has_value() && !is_of_part_ && seen.world != nullptr)
      violation = LookAtConditions(seen, seen.clients_done && seen.world->HasNoEventLeft());
    return violation;
  }

  // What each check has judged in this run, in the order of List(). Assertions are not counted.
  void Count(internal::JudgedSink sink) const {
    ForEachPart(*this, [&](const auto& part) { part.Count(sink); });
    ForEachWithPlace(
        *this, [&](const auto& invariant, std::size_t place) { Count(invariant, place, sink); });
    if (!is_of_part_) liveness_.Count(sink);
    timeliness_.Count(sink);
  }

  void AddGuaranteeUse(internal::GuaranteeUse& use) const {
    InAnyPart([&use](const auto& checks) { return checks.AddGuaranteeUse(use), false; });
    ForEachEnabled(*this, [&]([[maybe_unused]] const auto& invariant) {
      if constexpr (requires { invariant.AddGuaranteeUse(use); }) invariant.AddGuaranteeUse(use);
    });
    liveness_.AddGuaranteeUse(use);
  }

  // The set of the whole protocol checks liveness and assertions for a part, and knows when the
  // bounds on the part's leaders are to be concluded.
  void MakeItOfPart() { is_of_part_ = assertions_off_ = true; }
  Timeliness<P>& timeliness() { return timeliness_; }

  // How many of the run's `answers` the most thorough invariant has judged.
  std::uint64_t CountJudged(std::uint64_t answers) const {
    std::uint64_t most = 0;
    ForEachEnabled(*this, [&]<class I>(const I& invariant) {
      if constexpr (internal::invariant_has::judged<I>) {
        most = std::max<std::uint64_t>(most, invariant.judged());
      } else if constexpr (internal::JudgesAnswers<I>) {
        most = answers;
      }
    });
    return std::min(most, answers);
  }

  // Whether the run's answers were only acknowledgements of writes, as far as the judges can tell.
  bool SawOnlyWrites() const {
    bool any = false;
    bool only = true;
    ForEachEnabled(*this, [&]<class I>(const I& invariant) {
      if constexpr (requires { invariant.has_observed(); }) {
        any = true;
        only &= !invariant.has_observed();
      }
    });
    return any && only;
  }

  const GhostState<P>& ghost() const { return ghost_; }
  // See ClientHistory::SetBrief().
  void SetBriefHistory(bool brief) { ghost_.history.SetBrief(brief_ = brief); }
  bool missed_history() const {
    return ghost_.history.missed() ||
           InAnyPart([](const auto& checks) { return checks.missed_history(); });
  }

  // Everything that the set remembers about a run. An exhaustive search saves and loads it.
  struct Memory {
    GhostState<P>& ghost;
    std::vector<std::optional<typename ObservableStateOf<P>::Type>>& observed;
    std::tuple<Is...>& invariants;
  };
  Memory memory() { return {ghost_, observed_, invariants_}; }

  // Named facts for people who inspect a run: the ghost state ("decided", "operations"), the state
  // of each invariant that has Describe(), and the progress of healing ("healing"). An entry is
  // present even if its text is empty.
  std::vector<std::pair<std::string, std::string>> Describe() const {
    std::vector<std::pair<std::string, std::string>> facts;
    if constexpr (kHasLog<P>) {
      const std::uint64_t size = ghost_.decided.size();
      facts.emplace_back("decided", size == 0 ? "no operation"
                                              : std::to_string(size) + ", the last " +
                                                    ghost_.decided.Describe(size));
    }
    if constexpr (kHasClients<P>) facts.emplace_back("operations", ghost_.history.Describe());
    std::apply([&](const auto&... invariant) { (Describe(invariant, facts), ...); }, invariants_);
    ForEachPart(*this, [&](const auto& part) { part.Describe(facts); });
    facts.emplace_back("healing", liveness_.Describe());
    return facts;
  }

 private:
  template <class Set, class F>
  static void ForEachPart([[maybe_unused]] Set& set, [[maybe_unused]] const F& f) {
    if constexpr (kHasParts<P>) std::apply([&](auto&... part) { (f(part), ...); }, set.parts_);
  }
  template <class Test>
  bool InAnyPart([[maybe_unused]] const Test& test) const {
    bool any = false;
    ForEachPart(*this, [&](const auto& part) { any = any || part.Any(test); });
    return any;
  }

  static constexpr bool kMayWaitForReads =
      (kHasParts<P> || ... || internal::invariant_has::waits_for_reads<Is>);
  // Whether a client took the step, or the session of a part.
  bool IsOfReader(const Observation<P>& seen) const {
    bool is = seen.node.is_client();
    ForEachPart(*this, [&](const auto& part) { is = is || part.HasStepOfSession(seen); });
    return is;
  }

  // The run follows the summaries of a part. The protocol's invariants judge its own.
  static constexpr bool kHasTwoSummaries = internal::kAdapterOf<P>.has_two_summaries;
  void SummarizeOwn(const Observation<P>& seen) {
    if (seen.node.is_client()) return;
    ReplicaSummary& summary = own_summaries_[seen.node.index()];
    own_before_ = std::holds_alternative<Boot<P>>(seen.input.event) ? ReplicaSummary() : summary;
    summary =
        internal::kAdapterOf<P>.summarize_own(Context<P>(seen.cluster, seen.node), seen.replica());
  }
  decltype(auto) WithOwnSummaries(const Observation<P>& seen) const {
    if constexpr (kHasTwoSummaries) {
      Observation<P> own = seen;
      own.summaries = own_summaries_;
      if (!seen.node.is_client()) own.before = own_before_;
      return own;
    } else {
      return seen;
    }
  }

  // Calls ask(timeliness, observation) for the protocol and for each group of a part, if they bound
  // their leaders. Returns the first violation.
  template <class Question>
  std::optional<Violation> AskAboutLeaders([[maybe_unused]] const Observation<P>& seen,
                                           [[maybe_unused]] const Question& ask) {
    std::optional<Violation> violation;
    if constexpr (kBoundsLeaders<P>) violation = ask(timeliness_, WithOwnSummaries(seen));
    ForEachPart(*this, [&](auto& part) {
      if (!violation.has_value()) violation = part.AskAboutLeaders(seen, ask);
    });
    return violation;
  }
  std::optional<Violation> ConcludeLeaders(const Observation<P>& seen, bool for_ever) {
    if (halted()) return std::nullopt;
    return AskAboutLeaders(seen, [for_ever](auto& timeliness, const auto& group) {
      return timeliness.Conclude(group, for_ever);
    });
  }

  // What one invariant was given in this run.
  struct Counts {
    std::uint64_t calls = 0;
    std::uint64_t units = 0;                  // by its Counts()
    std::array<std::uint64_t, 2> nodes = {};  // as bits: replicas, and the first 64 clients
  };
  template <class I>
  static constexpr bool kHasUnit =
      internal::invariant_has::Counts<I, P>&& internal::invariant_has::kUnit<I>;

  template <class I>
  static void Renew([[maybe_unused]] I& invariant) {
    if constexpr (std::is_move_assignable_v<I>) {
      invariant = I();
    } else if constexpr (!std::is_empty_v<I>) {  // in a tuple, an empty one may overlap another
      std::destroy_at(&invariant);
      std::construct_at(&invariant);
    }
  }
  template <class I>
  static void ListMembersOf([[maybe_unused]] std::vector<internal::ListedClass>& classes) {
    if constexpr (!internal::IsShipped<I>) {
      classes.push_back(internal::ListMembers<I>("invariant " + std::string(I::kInfo.name),
                                                 internal::invariant_rows::Table()));
    }
  }

  template <class I>
  void Count([[maybe_unused]] const I& invariant, std::size_t place,
             internal::JudgedSink sink) const {
    if (!Applies<I>()) return;
    if constexpr (internal::IsCondition<I>) return sink(invariant.watch.Count(!off_[place]));
    const Counts& counts = counts_[place];
    bool any = false;
    const auto add = [&](std::string_view unit, std::uint64_t count, bool is_required = false) {
      sink({I::kInfo.name, unit, count, !off_[place], is_required});
      any = true;
    };
    if constexpr (!internal::IsShipped<I>) {
      add(internal::kUnitOfCalls, counts.calls, /*is_required=*/true);
      const int nodes = std::popcount(counts.nodes[0]) + std::popcount(counts.nodes[1]);
      add(internal::kUnitOfNodes, static_cast<std::uint64_t>(nodes));
    }
    if constexpr (kHasUnit<I>) add(I::kUnit, counts.units);
    if constexpr (internal::invariant_has::judged<I>)
      add(internal::kUnitOfAnswers, started_ ? invariant.judged() : 0);
    if constexpr (internal::invariant_has::compared<I>)
      add(internal::kUnitOfComparisons, started_ ? invariant.compared() : 0);
    if (!any) add("steps", counts.calls);
  }

  template <class Set, class F>
  static void ForEachWithPlace(Set& set, [[maybe_unused]] const F& f) {
    [[maybe_unused]] std::size_t i = 0;
    std::apply([&](auto&... invariant) { (f(invariant, i++), ...); }, set.invariants_);
  }
  template <class Set, class F>
  static void ForEachEnabled(Set& set, const F& f) {
    ForEachWithPlace(set, [&](auto& invariant, std::size_t place) {
      if (!set.off_[place]) f(invariant);
    });
  }

  template <class I>
  void Describe(const I& invariant, std::vector<std::pair<std::string, std::string>>& facts) const {
    if constexpr (internal::invariant_has::Describe<I, P>) {
      if (Applies<I>()) facts.emplace_back(std::string(I::kInfo.name), invariant.Describe(ghost_));
    }
  }

  template <class I>
  static bool Applies() {
    if constexpr (internal::invariant_has::kAsks<I>) return I::kAsks;
    return true;
  }

  // The narrowest scope that covers this step. Invariants with a narrower kScope skip the step.
  Scope ScopeOf(const Observation<P>& seen) {
    if (seen.node.is_client()) return Scope::kAll;
    if constexpr (!internal::has::ObservableState<P>) {
      return Scope::kState;
    } else {
      return ScopeOfReplica(seen);
    }
  }
  ABSL_ATTRIBUTE_ALWAYS_INLINE Scope ScopeOfReplica(const Observation<P>& seen) {
    if (seen.node.index() >= observed_.size()) observed_.resize(seen.replicas.size());
    auto& before = observed_[seen.node.index()];
    const auto now = P::Observe(seen.replica());
    if (before.has_value() && *before == now) return Scope::kReplicas;
    before = now;
    return Scope::kState;
  }

  // Called only if no invariant is violated by this step, because an invariant gives more detail.
  bool IsAssertionBroken(const Observation<P>& seen) {
    const std::string claim(seen.effects.failed_claim());
    const auto off = std::find(claims_off_.begin(), claims_off_.end(), claim);
    if (assertions_off_ || off != claims_off_.end()) return false;
    violation_ = Violation{claim,
                           stampede::internal::kClaimPrefix + seen.node.ToString() + ": " + claim,
                           {},
                           seen.step,
                           seen.now,
                           seen.node,
                           stampede::internal::kAssertionKind,
                           {seen.node}};
    return true;
  }

  template <class I>
  static bool GaveUp(const I& invariant) {
    if constexpr (internal::invariant_has::undecided<I>) {
      return invariant.undecided();
    } else {
      return false;
    }
  }

  template <std::size_t... kIndex>
  bool AskAll(const Observation<P>& seen, [[maybe_unused]] Scope scope,
              std::index_sequence<kIndex...>) {
    return (IsBroken<kIndex>(seen, scope) || ...);
  }

  template <std::size_t kIndex>
  ABSL_ATTRIBUTE_ALWAYS_INLINE bool IsBroken(const Observation<P>& seen, Scope scope) {
    using I = std::tuple_element_t<kIndex, std::tuple<Is...>>;
    if (!internal::invariant_has::After<I, P> ||
        internal::invariant_rows::declared::kScope<I> < scope || off_[kIndex])
      return false;
    auto& invariant = std::get<kIndex>(invariants_);
    if constexpr (internal::invariant_has::Concerns<I, P>) {
      if (!invariant.Concerns(seen, ghost_)) [[likely]]
        return false;
    }
    Counts& counts = counts_[kIndex];
    if constexpr (kHasUnit<I>) counts.units += invariant.Counts(seen, ghost_) ? 1 : 0;
    if constexpr (!kHasUnit<I> || !internal::IsShipped<I>) ++counts.calls;
    if constexpr (!internal::IsShipped<I>)
      counts.nodes[seen.node.is_client() ? 1 : 0] |= std::uint64_t{1} << seen.node.index() % 64;
    if constexpr (internal::invariant_has::After<I, P>) return Ask(invariant, seen);
    return false;
  }

  template <class I>
  ABSL_ATTRIBUTE_ALWAYS_INLINE bool Ask(I& invariant, const Observation<P>& seen) {
    std::optional<Violation> found = invariant.After(seen, ghost_);
    if (!found.has_value()) [[likely]]
      return false;
    Keep(*found);
    return true;
  }
  [[gnu::cold, gnu::noinline]] void Keep(Violation& found) { violation_ = std::move(found); }

  GhostState<P> ghost_;
  std::vector<std::optional<typename ObservableStateOf<P>::Type>>
      observed_;  // by replica, after its latest step
  std::tuple<Is...> invariants_;
  std::array<bool, sizeof...(Is)> off_{};
  std::array<Counts, sizeof...(Is)> counts_{};
  Parts parts_;
  std::vector<ReplicaSummary> own_summaries_;  // by replica, if kHasTwoSummaries
  ReplicaSummary own_before_;
  bool started_ = false;
  bool is_of_part_ = false;
  bool is_quiet_ = false;  // no event is left, so no final read will come
  bool brief_ = false;
  bool assertions_off_ = false;
  std::vector<std::string> claims_off_;
  Liveness<P> liveness_;
  Timeliness<P> timeliness_;
  std::optional<Violation> violation_;
};

// Gives one error for a type that is not an invariant, instead of one for each use of it.
template <class P, class... Is>
requires(!(internal::HasInvariantInfo<Is> && ...)) class InvariantSet<P, Is...>
    : public InvariantSet<P> {
  static_assert(
      (internal::HasInvariantInfo<Is> && ...),
      "each invariant needs a public `static constexpr InvariantInfo kInfo`. If yours has "
      "one, a type of the namespace stampede hides its name: qualify it, as in ::Name");
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_INVARIANT_SET_H_
