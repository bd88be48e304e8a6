// The checks of a workload. A protocol that declares one has them, beside any invariants of its
// own.
//
// P's Operation and Result are the harness's, and P::Harness() names the workload (workload.h). The
// checks read two members of P::Client if it has them, as WorkloadClient (final_reads.h) does:
// `failed` and `final_reads`.
#ifndef STAMPEDE_HARNESS_CHECKS_H_
#define STAMPEDE_HARNESS_CHECKS_H_

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <variant>
#include <vector>

#include "stampede/core/contract/progress.h"
#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/harness/internal/history_file.h"
#include "stampede/harness/judge.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/history_of.h"

namespace stampede {
namespace harness {

inline constexpr std::string_view kUnitOfFinalReads = "final reads";

template <class P>
WorkloadSpec WorkloadOf(const Cluster<P>& cluster) {
  return WithSettings(P::Harness(), cluster.config);
}

// One check as an invariant. Use it through Checks.
template <class P, Check kCheck>
class Judged {
  struct AsksIfApplies {
    operator bool() const { return Applies(P::Harness(), kCheck); }  // NOLINT(*-explicit-*)
  };
  static constexpr bool kConverges = kCheck == Check::kConvergence;
  static constexpr bool kTakesFinalReads =
      kConverges || kCheck == Check::kFailedOperations || kCheck == Check::kEventualConsistency;
  static constexpr bool kHasFinalReads = requires(const ClientOf<P>& client) {
    client.final_reads;
  };

 public:
  static constexpr InvariantInfo kInfo = kInfoOfChecks[static_cast<std::size_t>(kCheck)];
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;
  static constexpr bool kHasConstrainedMembers = true;
  static constexpr bool kFollowsGhostState = true;
  static constexpr bool kJudgesAnswers = !kConverges && kCheck != Check::kFailedOperations;
  static constexpr AsksIfApplies kAsks = {};

  void Start(const Cluster<P>& cluster) {
    judge_.Start(WorkloadOf(cluster), kCheck, guarantees_);
    applies_ = kAsks;
    taken_ = 0;
    beside_history_ = 0;
    core_.reset();
  }
  void SetDemand(const LivenessDemand& demand) {
    bound_ = demand.bound;
    guarantees_ = kGuaranteesOf<P>.With(demand.guarantees);
  }
  void AddGuaranteeUse(internal::GuaranteeUse& use) const { judge_.AddGuaranteeUse(use); }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return applies_ && (seen.node.is_client() || (kConverges && seen.healed));
  }
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    const Moment at = MomentOf(seen);
    for (; taken_ < ghost.history.size(); ++taken_) {
      if (auto violation = Take(seen, ghost.history.at(taken_))) return violation;
    }
    if constexpr (kConverges && kHasFinalReads) {
      if (seen.healed) judge_.Heal(at, HealedOf(seen));
    }
    if constexpr (kTakesFinalReads && kHasFinalReads) {
      if (!seen.node.is_client() || !HasFinalReads(P::Harness())) return std::nullopt;
      return judge_.Follow(seen.node, at, seen.client().final_reads);
    }
    return std::nullopt;
  }
  std::optional<Violation> AtEnd(const Observation<P>& seen, const GhostState<P>&) {
    std::optional<Violation> violation = judge_.Conclude(MomentOf(seen));
    if (violation.has_value()) violation->node = seen.node;
    return violation;
  }

  bool waits_for_reads() const requires kConverges { return judge_.waits(); }
  bool undecided() const { return judge_.undecided(); }
  std::uint64_t judged() const requires kJudgesAnswers { return judge_.judged(); }
  bool has_observed() const requires kJudgesAnswers { return judge_.has_observed(); }
  const Judge& judge() const { return judge_; }

 private:
  using History = ClientHistory<P>;
  static constexpr std::uint64_t kUnknownCopy = internal::WorldView::kUnknown;

  static Moment MomentOf(const Observation<P>& seen) {
    Moment at{seen.step, seen.now, seen.world != nullptr, 0, seen.healed};
    if constexpr (::stampede::internal::kAdapterOf<P>.sees_copies_of_requests) {
      if (NetworkOf<P>() != Network::kOrdered && !P::Harness().at_most_once)
        at.latest_copy = seen.world == nullptr ? kUnknownCopy : seen.world->LatestCopy();
    }
    return at;
  }

  std::optional<Violation> Take(const Observation<P>& seen, const typename History::Event& event) {
    const Call call{event.client, event.operation};
    const Moment at = MomentOf(seen);
    if (const auto* asked = std::get_if<typename History::Invocation>(&event.what))
      return judge_.Invoke(call, at, asked->operation);
    if (const auto* answer = std::get_if<typename History::Answer>(&event.what))
      return judge_.Answer(call, at, answer->result);
    if constexpr (requires { seen.client().failed; }) {
      if (seen.client().failed && at.latest_copy != kUnknownCopy) {
        beside_history_ = Mix(beside_history_, taken_);
        return judge_.Fail(call, at);
      }
    }
    return judge_.Abandon(call, at);
  }

  // Only the replicas that must make progress must converge. The fault model counts the others as
  // crashed, so it also says that no acknowledged write is at them alone. Gossip need not outlast a
  // loss of messages that never ends.
  static ReplicaSet CoreOf(const Observation<P>& seen) {
    const Connectivity& links = *seen.connectivity;
    const ReplicaSet recovering = Recovering(seen.summaries, seen.up);
    const ReplicaSet core =
        links.whole() ? links.running()
                      : ProgressingReplicas<P>(
                            seen.cluster,
                            NewestMembers<P>(seen.cluster, seen.replicas, seen.summaries, seen.up),
                            recovering, links, seen.summaries);
    // A final read takes an element out of a queue, even if its reply never arrives.
    if (links.loses() || (P::Harness().kind == WorkloadKind::kQueue && !ClientsReachAll(seen)))
      return {};
    return PromisesProgress<P>(seen.cluster, seen.replicas, core, recovering, links, seen.reports())
               ? core
               : ReplicaSet();
  }
  static bool ClientsReachAll(const Observation<P>& seen) {
    const Connectivity& links = *seen.connectivity;
    for (std::uint16_t client = 0; client < seen.cluster.clients; ++client) {
      if (links.InTouchWith(NodeId::Client(client)) != links.running()) return false;
    }
    return true;
  }
  Healed HealedOf(const Observation<P>& seen) {
    const Connectivity& links = *seen.connectivity;
    if (!core_.has_value() || seen.node.is_client()) core_ = CoreOf(seen);
    std::optional<Duration> rest;
    if (const auto after_load = ::stampede::internal::kAdapterOf<P>.rest_after_load)
      rest = after_load(seen.cluster);
    // A clock may go on at half its speed. Liveness doubles its bound too.
    return {.bound = links.anything_lasts() ? bound_ * 2 : bound_,
            .is_promised = !core_->empty(),
            .is_calm = seen.clients_done && (links.running() - seen.up).empty(),
            .lost = seen.all_replicas() - *core_,
            .unreachable = seen.node.is_client() && !links.whole()
                               ? links.running() - links.InTouchWith(seen.node)
                               : ReplicaSet(),
            .timeout = TimeoutOf<P>(seen.cluster),
            .exam = seen.world == nullptr ? internal::ExamStage() : seen.world->exam(),
            .rest = rest};
  }

  Judge judge_;
  bool applies_ = false;
  std::size_t taken_ = 0;             // events of the clients' history that the judge has
  std::uint64_t beside_history_ = 0;  // a hash of which operations have failed for certain
  Duration bound_ = kLeastLivenessBound;
  StatedGuarantees guarantees_;
  std::optional<ReplicaSet> core_;  // the replicas that must converge

 public:
  STAMPEDE_FIELDS(Judged, beside_history_)
  STAMPEDE_LEFT_OUT(judge_, applies_, taken_, bound_, guarantees_, core_)
};

template <class P, class... Is>
using SetWithJudges =
    InvariantSet<P, Is..., Judged<P, Check::kFailedOperations>, Judged<P, Check::kLinearizability>,
                 Judged<P, Check::kConsistency>, Judged<P, Check::kUniqueIds>,
                 Judged<P, Check::kEventualConsistency>, Judged<P, Check::kConvergence>>;

// The invariants `Is`, and then the checks that the workload's promise takes.
template <class P, class... Is>
class Checks : public SetWithJudges<P, Is...> {
  using Set = SetWithJudges<P, Is...>;

 public:
  static std::vector<InvariantInfo> List() {
    std::vector<InvariantInfo> list;
    for (const InvariantInfo& info : Set::List()) {
      if (std::ranges::count(list, info.name, &InvariantInfo::name) == 0) list.push_back(info);
    }
    return list;
  }
  static std::vector<std::string_view> Judges() {
    std::vector<std::string_view> names = Set::Judges();
    std::erase_if(names, [](std::string_view name) { return !IsListed(name); });
    return names;
  }
  bool Disable(std::string_view name) { return !IsOmitted(name) && Set::Disable(name); }
  std::vector<std::string> disabled() const {
    std::vector<std::string> names;
    for (const std::string& name : Set::disabled()) {
      if (std::ranges::count(names, name) == 0) names.push_back(name);
    }
    return names;
  }
  // Tools ask this before they hold a run against HistoryOf<P>.
  bool IsChecked(std::string_view name) const {
    if (name == kLinearizabilityName && JudgeOf<Check::kLinearizability>().is_beyond_history())
      return false;
    return !IsOmitted(name) && Set::IsChecked(name);
  }

  // REQUIRES: the history is complete.
  std::string HistoryOfWorkload() const {
    if (P::Harness().kind == WorkloadKind::kNone) return "";
    using History = ClientHistory<P>;
    HistoryFile file(P::Harness().kind);
    for (const typename History::Event& event : this->ghost().history.events()) {
      const auto* const asked = std::get_if<typename History::Invocation>(&event.what);
      const auto* const answer = std::get_if<typename History::Answer>(&event.what);
      asked != nullptr ? file.Invoke(event.client, asked->operation)
                       : file.End(event.client, answer == nullptr ? nullptr : &answer->result);
    }
    return file.text();
  }

  std::vector<Duration> StableLatencies() const {
    return JudgeOf<Check::kConvergence>().StableLatencies();
  }

  bool SawOnlyWrites() const {
    const WorkloadSpec workload = P::Harness();
    return workload.kind != WorkloadKind::kOwn && workload.promise != Promise::kUnchecked &&
           Set::SawOnlyWrites();
  }
  void Count(internal::JudgedSink sink) const {
    // Set counts the steps of an invariant that has no unit of its own.
    Set::Count([&](internal::Judged judged) {
      if (judged.check == kConvergenceName && judged.unit == "steps" && judged.part.empty()) {
        judged.unit = kUnitOfFinalReads;
        judged.count = JudgeOf<Check::kConvergence>().judged();
      }
      if (judged.check == Judged<P, Check::kFailedOperations>::kInfo.name && judged.part.empty()) {
        const Successes refusals = JudgeOf<Check::kFailedOperations>().refusals();
        judged.unit = "refused operations";
        judged.count = refusals.successes;
        judged.is_on = judged.is_on && refusals.AsJudged("", false).is_on;
      }
      sink(judged);
    });
    using enum Check;
    const WorkloadSpec workload = P::Harness();
    const Judge& of_answers = Applies(workload, kLinearizability) ? JudgeOf<kLinearizability>()
                              : Applies(workload, kConsistency)   ? JudgeOf<kConsistency>()
                              : Applies(workload, kUniqueIds)     ? JudgeOf<kUniqueIds>()
                                                                  : JudgeOf<kEventualConsistency>();
    of_answers.CountSuccesses(workload.kind, sink);
  }

 private:
  static bool IsListed(std::string_view name) {
    return std::ranges::count(Set::List(), name, &InvariantInfo::name) > 0;
  }
  // Whether the name is that of a check which the promise does not take.
  static bool IsOmitted(std::string_view name) {
    return std::ranges::count(kInfoOfChecks, name, &InvariantInfo::name) > 0 && !IsListed(name);
  }

  template <Check kCheck>
  const Judge& JudgeOf() const {
    // Set shows its invariants only to those who may change them.
    return std::get<Judged<P, kCheck>>(const_cast<Checks*>(this)->memory().invariants).judge();
  }
};

// Whether P has the workload register or kv, and says so at compile time.
template <class P>
concept KeepsCells = requires {
  requires std::bool_constant<HasCells(P::Harness().kind)>::value;
};

template <class P>
concept HasWorkload = requires {
  { P::Harness() } -> std::convertible_to<WorkloadSpec>;
};

}  // namespace harness

// Gives hunts their second opinion, and --history.
template <harness::KeepsCells P>
struct HistoryOf<P> : harness::HistoryOfCells {};

namespace internal {

template <harness::HasWorkload P, class... Is>
struct SetOfList<P, InvariantList<Is...>> {
  using Type = harness::Checks<P, Is...>;
};
// `Named` is not P if a protocol with parts inherits the set from the struct that it composes.
template <class P, class Named, class... Own>
struct Completed<P, harness::Checks<Named, Own...>> : Completed<P, InvariantSet<P, Own...>> {};

// An exhaustive search has no final reads to wait for, and treats Checks as the set that it is.
template <class P, class Checks>
class Memories;
template <class P, class... Is>
class Memories<P, harness::Checks<P, Is...>>
    : public Memories<P, harness::SetWithJudges<P, Is...>> {};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_HARNESS_CHECKS_H_
