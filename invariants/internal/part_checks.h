// The invariants of a protocol's parts (core/parts/composed.h). Each group that runs a part has its
// own set of them, which sees that group as a whole cluster.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_PART_CHECKS_H_
#define STAMPEDE_INVARIANTS_INTERNAL_PART_CHECKS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "stampede/core/parts/part_names.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/liveness.h"

namespace stampede {

template <class P>
struct InvariantsOf;

namespace internal {

template <class P>
struct ChecksOf;

template <class P, class Part>
class ChecksOfPart {
 public:
  using Inner = typename Part::Protocol;
  static_assert(
      !requires { InvariantsOf<Inner>::kIsDefault; },
      "Include the header with the InvariantsOf of each part, such as "
      "stampede/invariants/raft/invariants.h. A part without invariants says so: using "
      "Invariants = stampede::InvariantSet<ThePart>");
  using Checks = typename ChecksOf<Inner>::Type;

  ChecksOfPart() { usual_.MakeItOfPart(); }

  static void List(std::vector<InvariantInfo>& list) {
    static const auto& named = *new auto([] {
      std::deque<std::pair<std::string, std::string_view>> all;
      for (const InvariantInfo& info : Checks::List()) {
        if (IsOwn(info.name)) all.emplace_back(Prefixed(info.name), info.claim);
      }
      return all;
    }());
    for (const auto& [name, claim] : named) list.push_back({name, claim});
  }
  // Without the name of a part, a bound on leaders or convergence means that of every part.
  bool Disable(std::string_view name) {
    if (name.starts_with(Prefixed(""))) {
      name.remove_prefix(Part::kName.size() + 1);
    } else if (!IsOwnBound(name) && !Checks::IsOfLiveness(name)) {
      return false;
    }
    groups_.clear();
    return IsOwn(name) && usual_.Disable(name);
  }
  void AddDisabled(std::vector<std::string>& names) const {
    for (const std::string& name : usual_.disabled()) {
      if (IsOwn(name)) names.push_back(Prefixed(name));
    }
  }

  void Start(const Cluster<P>& cluster, const LivenessDemand& demand, bool brief) {
    const ClusterLayout layout = cluster.layout();
    up_ = {};
    healed_ = false;
    if (groups_.size() != layout.size()) groups_.assign(layout.size(), OfGroup{usual_});
    for (const ReplicaGroup group : layout) {
      OfGroup& of = groups_[group.number];
      of.group = group;
      of.replicas.clear();
      if (!P::template RunsPart<Part>(cluster, group)) continue;
      of.cluster = P::TypesOfParts::template ClusterOf<Part>(cluster, group);
      for (const NodeId id : ReplicaSet::First(group.size))
        of.replicas.push_back(NewReplica<Inner>({of.cluster, id}));
      of.summaries.assign(group.size, {});
      of.disks.clear();
      of.clients.assign(of.cluster.clients, {});
      of.connectivity.Reset(of.cluster.replicas, of.cluster.clients);
      of.checks.SetBriefHistory(brief);
      of.checks.Start(of.cluster, demand);
    }
  }

  std::optional<Violation> After(const Observation<P>& seen) {
    const bool changed = FollowFaults(seen);
    const auto& steps = P::TypesOfParts::template StepsOf<Part>(seen.effects.part_steps());
    for (std::size_t i = 0; i < steps.size(); ++i) {
      OfGroup& of = groups_[steps[i].group];
      if (!of.runs()) continue;  // its first message fails an assertion
      if (!Holds(of, seen, steps[i])) return Outward(of, seen, of.checks.violation());
    }
    // A group may lose its leader and take no step until a timer expires.
    if (!changed) return std::nullopt;
    return AskAboutLeaders(
        seen, [](auto& timeliness, const auto& group) { return timeliness.Look(group); });
  }

  static bool HasStepOfSession(const Observation<P>& seen) {
    const auto& steps = P::TypesOfParts::template StepsOf<Part>(seen.effects.part_steps());
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (steps[i].node.is_client()) return true;
    }
    return false;
  }

  std::optional<Violation> Conclude(const Observation<P>& seen) {
    return AskEachGroup(seen, [](Checks& checks, const Observation<Inner>& group) {
      return checks.Conclude(group);
    });
  }
  std::optional<Violation> LookAtConditions(const Observation<P>& seen, bool is_final) {
    if (!Checks::kHasConditions) return std::nullopt;
    return AskEachGroup(seen, [is_final](Checks& checks, const Observation<Inner>& group) {
      return checks.LookAtConditions(group, is_final);
    });
  }
  static bool HasCondition(std::string_view name) {
    return name.starts_with(Prefixed("")) &&
           Checks::HasCondition(name.substr(Part::kName.size() + 1));
  }
  // Calls ask(timeliness, observation) for each group, up to the first violation.
  template <class Question>
  std::optional<Violation> AskAboutLeaders([[maybe_unused]] const Observation<P>& seen,
                                           [[maybe_unused]] const Question& ask) {
    if constexpr (kBoundsLeaders<Inner>) {
      return AskEachGroup(seen, [&](Checks& checks, const Observation<Inner>& group) {
        return ask(checks.timeliness(), group);
      });
    }
    return std::nullopt;
  }

  // The sums over all groups.
  void Count(JudgedSink sink) const {
    std::vector<Judged> sums;
    usual_.Count([&](const Judged& one) {
      sums.push_back({one.check, one.unit, 0, false, one.is_required, Part::kName});
    });
    for (const OfGroup& of : groups_) {
      if (!of.runs()) continue;
      auto sum = sums.begin();
      of.checks.Count([&sum](const Judged& one) {
        sum->count += one.count;
        sum->is_on |= one.is_on;
        ++sum;
      });
    }
    for (const Judged& sum : sums) sink(sum);
  }

  template <class Test>
  bool Any(const Test& test) const {
    for (const OfGroup& of : groups_) {
      if (of.runs() && test(of.checks)) return true;
    }
    return false;
  }
  void Describe(std::vector<std::pair<std::string, std::string>>& facts) const {
    for (const OfGroup& of : groups_) {
      if (!of.runs()) continue;
      for (const auto& [topic, text] : of.checks.Describe()) {
        if (topic != "healing")
          facts.emplace_back(Prefixed(topic) + " in " + of.group.name(), text);
      }
    }
  }

 private:
  // Invariants want the states of a cluster side by side, so these are copies.
  struct OfGroup {
    Checks checks;
    ReplicaGroup group = {};
    Cluster<Inner> cluster = {};
    std::vector<typename Inner::Replica> replicas = {};
    std::vector<ReplicaSummary> summaries = {};
    std::vector<DurableOf<Inner>> disks = {};
    std::vector<ClientOf<Inner>> clients = {};
    Connectivity connectivity = {};
    bool runs() const { return !replicas.empty(); }
  };

  static std::string Prefixed(std::string_view name) {
    return std::string(Part::kName) + "." + std::string(name);
  }
  static bool IsOwn(std::string_view name) {
    return name != Checks::kAssertions.name && (!Checks::IsOfLiveness(name) || Checks::Has(name));
  }

  // Returns whether the run has healed, or other replicas are up, since the last call.
  bool FollowFaults(const Observation<P>& seen) {
    if (seen.up == up_ && seen.healed == healed_) return false;
    up_ = seen.up;
    healed_ = seen.healed;
    for (OfGroup& of : groups_) {
      if (!of.runs() || !healed_) continue;
      of.connectivity = seen.connectivity->Among(of.group.first, of.group.size);
      of.connectivity.AddClientsOf(*seen.connectivity, of.group.first, of.cluster.clients);
    }
    return true;
  }

  // Calls ask(checks, observation) between the steps of each group, up to the first violation.
  template <class Question>
  std::optional<Violation> AskEachGroup(const Observation<P>& seen, const Question& ask) {
    FollowFaults(seen);
    for (OfGroup& of : groups_) {
      if (!of.runs()) continue;
      FollowDisks(of, seen, std::nullopt);
      auto violation =
          ask(of.checks, Inward(of, seen, NodeId(), no_input_, no_effects_, of.summaries[0]));
      if (violation.has_value()) return Outward(of, seen, *std::move(violation));
    }
    return std::nullopt;
  }

  // A disk changes before its node hears of a sync, and in a crash.
  static void FollowDisks(OfGroup& of, const Observation<P>& seen, std::optional<NodeId> changed) {
    ReplicaSet stale = of.disks.empty() ? of.group.members() : of.group.members() - seen.up;
    if (changed.has_value()) stale.Add(*changed);
    of.disks.resize(of.group.size);
    for (const NodeId id : stale) {
      of.disks[of.group.PlaceOf(id)] =
          std::get<P::TypesOfParts::template kPlace<Part>>(seen.disks[id.index()].Fields());
    }
  }

  template <class Step>
  static bool Holds(OfGroup& of, const Observation<P>& seen, const Step& step) {
    const std::size_t place = step.node.index();
    const bool boots = std::holds_alternative<Boot<Inner>>(step.input.event);
    const bool synced = std::holds_alternative<Synced>(step.input.event);
    ReplicaSummary before;
    if (step.node.is_client()) {
      of.clients[place] = step.client;
    } else {
      if (!boots) before = of.summaries[place];
      of.replicas[place] = P::template StateOfPart<Part>(seen.replica());
      of.summaries[place] = Summarize<Inner>({of.cluster, step.node}, of.replicas[place]);
    }
    FollowDisks(
        of, seen,
        !step.node.is_client() && (boots || synced) ? std::optional(seen.node) : std::nullopt);
    if (!seen.crashed)
      return of.checks.CheckAfterStep(
          Inward(of, seen, step.node, step.input, step.effects, before));
    Effects<Inner> left = step.effects;
    left.CutAfter(CountLeft(step, seen.effects.items().size()));
    return of.checks.CheckAfterStep(Inward(of, seen, step.node, step.input, left, before));
  }

  // How many effects of the step left, if `all` of its node did. An answer is no effect of the
  // node.
  template <class Step>
  static std::size_t CountLeft(const Step& step, std::size_t all) {
    std::size_t count = 0;
    std::size_t at = step.first_effect;
    for (const auto& item : step.effects.items()) {
      const bool answers = item.kind == EffectKind::kReturn || item.kind == EffectKind::kGiveUp;
      if (answers ? at > all : at++ >= all) break;
      ++count;
    }
    return count;
  }

  static Observation<Inner> Inward(const OfGroup& of, const Observation<P>& seen, NodeId node,
                                   const Input<Inner>& input, const Effects<Inner>& effects,
                                   const ReplicaSummary& before) {
    return {.cluster = of.cluster,
            .step = seen.step,
            .now = seen.now,
            .node = node,
            .input = input,
            .effects = effects,
            .replicas = of.replicas,
            .summaries = of.summaries,
            .before = before,
            .up = of.group.Inward(seen.up),
            .clients = of.clients,
            .healed = seen.healed,
            .clients_done = seen.clients_done,
            .crashed = seen.crashed,
            .disks = of.disks,
            .connectivity = &of.connectivity,
            .calm_since = seen.calm_since,
            .lost_at = seen.lost_at,
            .world = seen.world,
            .first_in_world = seen.InWorld(NodeId::Replica(of.group.first)).index()};
  }
  static Violation Outward(const OfGroup& of, const Observation<P>& seen, Violation violation) {
    const PartNames names{of.group, seen.cluster.clients};
    violation.invariant = Prefixed(violation.invariant);
    violation.summary = names.Outward(violation.summary);
    for (std::string& detail : violation.details) detail = names.Outward(detail);
    for (NodeId& node : violation.nodes) node = names.Outward(node);
    violation.node = seen.node;
    return violation;
  }

  Checks usual_;
  std::vector<OfGroup> groups_;  // by number
  ReplicaSet up_;
  bool healed_ = false;
  Input<Inner> no_input_;
  Effects<Inner> no_effects_;
};

// A ChecksOfPart for each part of P.
template <class P, class... Parts>
struct ChecksOfParts {
  using Type = std::tuple<ChecksOfPart<P, Parts>...>;
  static constexpr bool kHaveConditions = (ChecksOfPart<P, Parts>::Checks::kHasConditions || ...);
  static bool HasCondition([[maybe_unused]] std::string_view name) {
    return kHaveConditions && (ChecksOfPart<P, Parts>::HasCondition(name) || ...);
  }
};
template <class P>
struct PartChecks : ChecksOfParts<P> {};
template <class P, class... Parts>
ChecksOfParts<P, Parts...> ChecksOfList(TypeList<Parts...>);
template <class P>
requires kHasParts<P>
struct PartChecks<P> : decltype(ChecksOfList<P>(typename P::PartList())) {
};

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_INTERNAL_PART_CHECKS_H_
