// AnyChecks for a set of invariants of a protocol in C++. sim/run.h says what `Checks` must have.
#ifndef STAMPEDE_SIM_TYPED_PROTOCOL_CHECKS_H_
#define STAMPEDE_SIM_TYPED_PROTOCOL_CHECKS_H_

#include <optional>
#include <string_view>
#include <utility>

#include "stampede/sim/engine/any_checks.h"
#include "stampede/sim/typed/protocol_nodes.h"

namespace stampede {

template <class P, class Checks, class Base = AnyChecks>
class ProtocolChecks : public Base {
 public:
  using Quiet = AnyChecks::Quiet;

  ProtocolChecks() = default;
  explicit ProtocolChecks(Checks checks) : checks_(std::move(checks)) {}

  Checks& get() { return checks_; }
  const Checks& get() const { return checks_; }

  void Start(const RunSettings& options) final {
    checks_.Start(static_cast<const RunOptions<P>&>(options).cluster,
                  {options.liveness_bound, options.demand_progress, options.stated_guarantees()});
    Refresh();
  }
  bool CheckAfterStep(const AnyWorld& world) final {
    const Observation<P>& seen = Nodes::Observe(world);
    const bool is_faulty =
        internal::kSupportsByzantine<P> && world.nodes().IsFaulty(world.nodes().turn().node);
    const bool holds = is_faulty ? CheckDeadlines(seen) : checks_.CheckAfterStep(seen);
    Refresh();
    return holds;
  }
  const Violation& violation() const final { return checks_.violation(); }

  void Refresh() final { this->settled_ = checks_.settled(); }
  bool halted() const final { return checks_.halted(); }
  bool undecided() const final { return checks_.undecided(); }
  bool demands_liveness() const final {
    if constexpr (requires { checks_.demands_liveness(); }) return checks_.demands_liveness();
    return true;
  }
  bool has_conditions() const final {
    return requires {
      requires Checks::kHasConditions;
    };
  }
  bool IsOfLiveness([[maybe_unused]] std::string_view invariant) const final {
    if constexpr (requires { Checks::IsOfLiveness(invariant); })
      return Checks::IsOfLiveness(invariant);
    return false;
  }

  Quiet CheckQuiet(const AnyWorld& world) final {
    const std::optional<NodeId> waiting = world.SomeWaitingClient();
    if constexpr (requires { checks_.CheckQuiet(Nodes::Latest(world), waiting); }) {
      Quiet quiet{Quiet::Is::kSettled, checks_.CheckQuiet(Nodes::Latest(world), waiting)};
      Refresh();
      return quiet;
    } else {
      if (checks_.at_rest()) return {Quiet::Is::kAtRest};
      if (!waiting.has_value()) return {Quiet::Is::kStuck};
      return {Quiet::Is::kStuck, checks_.CheckStuck(*waiting, world.steps(), world.now())};
    }
  }
  void Disturb([[maybe_unused]] Time now) final {
    if constexpr (requires { checks_.Disturb(now); }) checks_.Disturb(now);
    Refresh();
  }
  std::optional<Violation> Conclude([[maybe_unused]] const AnyWorld& world) final {
    if constexpr (requires { checks_.Conclude(Nodes::Latest(world)); })
      return checks_.Conclude(Nodes::Latest(world));
    return std::nullopt;
  }

  std::optional<internal::Excuse> ExcuseFor(
      [[maybe_unused]] const Violation& violation) const final {
    if constexpr (requires { checks_.ExcuseFor(violation); }) return checks_.ExcuseFor(violation);
    return std::nullopt;
  }
  bool HaltsInstead([[maybe_unused]] Violation& violation) final {
    if constexpr (requires { checks_.HaltsInstead(violation); })
      return checks_.HaltsInstead(violation);
    return false;
  }
  void AddNotes([[maybe_unused]] internal::RunNotes& notes) const final {
    if constexpr (requires { checks_.AddNotes(notes); }) checks_.AddNotes(notes);
  }

  bool Demands([[maybe_unused]] std::string_view name) const final {
    if constexpr (requires { checks_.Demands(name); }) return checks_.Demands(name);
    return false;
  }
  Agreement AgreementIn([[maybe_unused]] const AnyWorld& world) final {
    if constexpr (requires { checks_.AgreementIn(Nodes::Latest(world)); })
      return checks_.AgreementIn(Nodes::Latest(world));
    return {};
  }

  void GrantTime([[maybe_unused]] Time now) final {
    if constexpr (requires { checks_.GrantTime(now); }) checks_.GrantTime(now);
  }

  bool ComparesReplicas([[maybe_unused]] const AnyWorld& world) const final {
    if constexpr (requires { checks_.ComparesReplicas(Nodes::Latest(world)); })
      return checks_.ComparesReplicas(Nodes::Latest(world));
    return false;
  }
  bool HaveConvergedWhileIdle([[maybe_unused]] const AnyWorld& world,
                              [[maybe_unused]] bool is_busy) final {
    if constexpr (requires { checks_.ComparesReplicas(Nodes::Latest(world)); })
      return checks_.HaveConvergedWhileIdle(Nodes::Latest(world), is_busy);
    return true;
  }

  StatedGuarantees guarantees() const final { return kGuaranteesOf<P>; }
  internal::GuaranteeWatch GuaranteesOfRun() const final {
    if constexpr (requires { checks_.guarantees(); }) return checks_.guarantees();
    return internal::GuaranteeWatch(kGuaranteesOf<P>);
  }
  void AddGuaranteeUse([[maybe_unused]] internal::GuaranteeUse& use) const final {
    if constexpr (requires { checks_.AddGuaranteeUse(use); }) checks_.AddGuaranteeUse(use);
  }

  void SetBriefHistory([[maybe_unused]] bool brief) final {
    if constexpr (requires { checks_.missed_history(); }) checks_.SetBriefHistory(brief);
  }
  bool missed_history() const final {
    if constexpr (requires { checks_.missed_history(); }) return checks_.missed_history();
    return false;
  }
  void CountJudged([[maybe_unused]] AnswerCounts& counts) const final {
    if constexpr (requires { checks_.CountJudged(counts.answered); }) {
      counts.judged = checks_.CountJudged(counts.answered);
      if (checks_.SawOnlyWrites()) counts.without_reads = counts.answered;
    }
  }
  void Count([[maybe_unused]] internal::JudgedSink sink) const final {
    if constexpr (requires { checks_.Count(sink); }) checks_.Count(sink);
  }
  std::vector<Duration> StableLatencies() const final {
    if constexpr (requires { checks_.StableLatencies(); }) return checks_.StableLatencies();
    return {};
  }

 private:
  using Nodes = ProtocolNodes<P>;
  bool CheckDeadlines([[maybe_unused]] const Observation<P>& seen) {
    if constexpr (requires { checks_.CheckDeadlines(seen); }) return checks_.CheckDeadlines(seen);
    return true;
  }

  Checks checks_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_TYPED_PROTOCOL_CHECKS_H_
