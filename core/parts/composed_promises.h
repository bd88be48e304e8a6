// What a composed protocol promises: what it promises itself, and what each part does in each
// group.
#ifndef STAMPEDE_CORE_PARTS_COMPOSED_PROMISES_H_
#define STAMPEDE_CORE_PARTS_COMPOSED_PROMISES_H_

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/parts/composed_types.h"
#include "stampede/core/process/check.h"

namespace stampede::internal {

template <class P, class Own, class... Parts>
class ComposedPromises {
 public:
  using Replica = typename Own::Replica;

  explicit ComposedPromises(const Cluster<P>& cluster) : cluster_(cluster), own_(AsOwn(cluster)) {}

  static Cluster<Own> AsOwn(const Cluster<P>& cluster) {
    return {cluster.config, cluster.replicas, cluster.clients,
            Types::template KnobsOf<Own>(cluster.knobs.bits(), 0), cluster.groups};
  }

  // Whether the group's replicas are members of the part.
  template <class Part>
  bool Runs(const ReplicaGroup& group) const {
    return IsMember<Part>(group.replica(0));
  }

  absl::Status Validate() const {
    absl::Status status = ValidateCluster<Own>(own_);
    if (status.ok()) (status.Update(ValidatePart<Parts>()), ...);
    if constexpr (requires { own_.config.defect_in.empty(); }) {
      const std::string& only = own_.config.defect_in;
      bool runs = only.empty();
      ForEachRun([&]<class Part>(const ReplicaGroup& group, const auto&) {
        runs = runs || group.IsCalled(only);
      });
      if (!runs) {
        status.Update(absl::InvalidArgumentError("defect_in: no group '" + only.substr(0, 64) +
                                                 "' runs a part; the groups are " +
                                                 own_.layout().ToString()));
      }
    }
    return status;
  }

  // A part has one configuration for all groups. It is drawn for the smallest.
  template <class Part>
  void VaryPart(std::uint64_t key, const FixedSettings& fixed, ConfigOf<Own>& config) const {
    using Inner = typename Part::Protocol;
    std::optional<ReplicaGroup> smallest;
    for (const ReplicaGroup group : own_.layout()) {
      if (Runs<Part>(group) && (!smallest.has_value() || group.size < smallest->size))
        smallest = group;
    }
    if constexpr (!std::same_as<ConfigOf<Inner>, NoConfig>) {
      if (!smallest.has_value()) return;
      FixedSettings of_part{{}, true, fixed.latency};
      const std::string prefix = std::string(Part::kName) + ".";
      for (const std::string& name : fixed.names) {
        if (name.starts_with(prefix)) of_part.names.push_back(name.substr(prefix.size()));
      }
      Cluster<Inner> inner = Types::template ClusterOf<Part>(cluster_, *smallest);
      inner.config = Part::SettingsIn(config);
      VaryCluster<Inner>(SubKey(key, Part::kName), inner, of_part);
      Part::SettingsIn(config) = inner.config;
    }
  }

  FaultBudget GroupBudget(const ReplicaGroup& group) const {
    std::optional<FaultBudget> budget;
    if (HasOwnPromises(group)) budget = OwnBudget(group);
    ForEachPartIn(group, [&]<class Part>(const ReplicaGroup&, const auto& inner) {
      budget = budget.has_value() ? CommonBudget(*budget, BudgetOf(inner)) : BudgetOf(inner);
    });
    return budget.value_or(FaultBudget{.crashes = 0, .restarts = false});
  }

  bool WithinFaultModel(std::span<const Replica> replicas, const ReplicaLosses& losses) const {
    bool within = true;
    if constexpr (has::WithinFaultModel<Own>) {
      within = Own::WithinFaultModel(own_, replicas, losses);
    } else {
      for (const ReplicaGroup group : own_.layout())
        within =
            within && (!HasOwnPromises(group) || IsWithinBudget(group, OwnBudget(group), losses));
    }
    ForEachRun([&]<class Part>(const ReplicaGroup& group, const auto& inner) {
      within = within && stampede::WithinFaultModel<typename Part::Protocol>(
                             inner, MembersIn<Part>(group, replicas),
                             {group.Inward(losses.crashed), group.Inward(losses.unavailable),
                              group.Inward(losses.recovering)});
    });
    return within;
  }

  ReplicaSet CanProgress(ReplicaSet members, const Connectivity& connectivity,
                         std::span<const ReplicaSummary> summaries) const {
    const ReplicaSet core = ProgressOfAllGroups(
        own_.layout(), members, connectivity, summaries, [&](const ReplicaGroup& group) {
          return GroupCanProgress(group, members & group.members(), connectivity, summaries);
        });
    if constexpr (has::CanProgress<Own>)
      return core & stampede::CanProgress<Own>(own_, members, connectivity, summaries);
    return core;
  }

  Duration Timeout() const {
    Duration longest = has::Timeout<Own> ? TimeoutOf<Own>(own_) : Duration();
    ForEachRun([&]<class Part>(const ReplicaGroup&, const auto& inner) {
      longest = std::max(longest, TimeoutOf(inner));
    });
    return longest;
  }

  // Of those that bound their leaders.
  Duration ShortestTimeout() const {
    Duration shortest = Timeout();
    ForEachRun([&]<class Part>(const ReplicaGroup&, const auto& inner) {
      if (kBoundsLeaders<typename Part::Protocol>) shortest = std::min(shortest, TimeoutOf(inner));
    });
    return shortest;
  }

  // The groups recover at the same time, and the protocol itself after them.
  absl::StatusOr<Duration> LivenessBound(Duration latency) const {
    absl::StatusOr<Duration> own = LivenessBoundOf<Own>(own_, latency);
    Duration longest;
    ForEachRun([&]<class Part>(const ReplicaGroup&, const auto& inner) {
      const absl::StatusOr<Duration> bound = LivenessBoundOf(inner, latency);
      if (!bound.ok() && own.ok()) own = OfPart<Part>(bound.status());
      longest = std::max(longest, bound.value_or(Duration()));
    });
    if (!own.ok()) return own;
    return *own + longest;
  }

  ReplicaSet NewestMembers(const ReplicaGroup& group, std::span<const Replica> replicas,
                           ReplicaSet up) const {
    ReplicaSet members = group.members();
    ForEachPartIn(group, [&]<class Part>(const ReplicaGroup&, const auto& inner) {
      using Inner = typename Part::Protocol;
      if constexpr (has::MembersOf<Inner>) {
        ReplicaSet of_newest;
        std::uint64_t newest = 0;
        for (const NodeId place : group.Inward(up)) {
          const auto& state = StateOfMember<Part>(replicas[group.first + place.index()]);
          const std::uint64_t epoch = Summarize<Inner>({inner, place}, state).epoch;
          if (epoch < newest) continue;
          newest = epoch;
          of_newest = Inner::MembersOf(state);
        }
        members = members & group.Outward(of_newest);
      }
    });
    return members;
  }

  // As Converged() of invariants/converged.h, for each part in the group.
  bool Converged(const ReplicaGroup& group, std::span<const Replica> replicas,
                 ReplicaSet among) const {
    bool converged = true;
    ForEachPartIn(group, [&]<class Part>(const ReplicaGroup&, const auto& inner) {
      using Inner = typename Part::Protocol;
      if constexpr (has::StateDigest<Inner>) {
        std::optional<std::array<std::uint64_t, 4>> first;
        for (const NodeId place : group.Inward(among)) {
          const auto& state = StateOfMember<Part>(replicas[group.first + place.index()]);
          const ReplicaSummary now = kHasLog<Inner> ? Summarize<Inner>({inner, place}, state)
                                                    : ReplicaSummary{.serving = true};
          const std::array<std::uint64_t, 4> all = {Inner::StateDigest(state), now.epoch, now.term,
                                                    now.last};
          converged =
              converged && now.serving && now.committed == now.last && first.value_or(all) == all;
          first = all;
        }
      }
    });
    return converged;
  }

  // Adds the digests of each part in the group that has no log.
  void AddDigests(const ReplicaGroup& group, std::span<const Replica> replicas, ReplicaSet among,
                  Agreement& agreement) const {
    ForEachPartIn(group, [&]<class Part>(const ReplicaGroup&, const auto&) {
      using Inner = typename Part::Protocol;
      if constexpr (!kHasLog<Inner> && has::StateDigest<Inner>) {
        agreement.Add(among, [&](NodeId id) {
          return Inner::StateDigest(StateOfMember<Part>(replicas[id.index()]));
        });
      }
    });
  }

 private:
  using Types = ComposedTypes<Own, Parts...>;

  Replica NewOwn(NodeId id) const { return NewReplica<Own>({own_, id}); }
  template <class Part>
  bool IsMember(NodeId id) const {
    const Replica replica = NewOwn(id);
    return FindField<typename Part::Member>(replica) != nullptr;
  }
  template <class Part>
  static auto MembersIn(const ReplicaGroup& group, std::span<const Replica> replicas) {
    std::vector<typename Part::Protocol::Replica> states;
    for (const NodeId id : group.members())
      states.push_back(StateOfMember<Part>(replicas[id.index()]));
    return states;
  }

  // Calls visit<Part>(group, the part's cluster).
  template <class Visitor>
  void ForEachPartIn(const ReplicaGroup& group, const Visitor& visit) const {
    ((Runs<Parts>(group) ? visit.template operator()<Parts>(
                               group, Types::template ClusterOf<Parts>(cluster_, group))
                         : void()),
     ...);
  }
  template <class Visitor>
  void ForEachRun(const Visitor& visit) const {
    for (const ReplicaGroup group : own_.layout()) ForEachPartIn(group, visit);
  }

  template <class Part>
  static absl::Status OfPart(const absl::Status& error) {
    return {error.code(), std::string(Part::kName) + ": " + std::string(error.message())};
  }
  template <class Part>
  absl::Status ValidatePart() const {
    bool runs = false;
    for (const ReplicaGroup group : own_.layout()) {
      for (const NodeId id : group.members()) {
        if (IsMember<Part>(id) == Runs<Part>(group)) continue;
        return OfPart<Part>(absl::InvalidArgumentError(
            "all replicas of " + group.name() +
            " must be members of the part, or none: see NewReplica and kLayout"));
      }
      if (!Runs<Part>(group)) continue;
      runs = true;
      const auto inner = Types::template ClusterOf<Part>(cluster_, group);
      const absl::Status status = ValidateCluster(inner);
      if (!status.ok()) return OfPart<Part>(status);
      // A hunt would not make these faults, and would seem to have tested them.
      const FaultBudget budget = BudgetOf(inner);
      const bool too_many = group.role->crashes > budget.crashes;
      if (too_many || (group.role->wipes && !budget.wipes)) {
        return OfPart<Part>(absl::InvalidArgumentError(
            "the layout allows " + group.name() + " of " + std::to_string(group.size) +
            (too_many ? " more crashes than the part's budget, " + std::to_string(budget.crashes)
                      : " wipes, and the part's budget does not")));
      }
    }
    return runs
               ? absl::OkStatus()
               : OfPart<Part>(absl::InvalidArgumentError("NewReplica makes no member of the part"));
  }

  // Replicas that are nothing but members promise what their parts do, unless the protocol says
  // less.
  bool HasOwnPromises(const ReplicaGroup& group) const {
    return has::Budget<Own> || has::GroupBudget<Own> || has::GroupCanProgress<Own> ||
           group.role->crashes != LayoutRole::kAnyMinority || !group.role->restarts ||
           !IsOnlyMember(NewOwn(group.replica(0)));
  }
  FaultBudget OwnBudget(const ReplicaGroup& group) const {
    return BudgetAt<Own>(own_, group.replica(0));
  }

  std::optional<ReplicaSet> GroupCanProgress(const ReplicaGroup& group, ReplicaSet members,
                                             const Connectivity& connectivity,
                                             std::span<const ReplicaSummary> summaries) const {
    std::optional<ReplicaSet> core = members;
    if (HasOwnPromises(group) && !has::CanProgress<Own>) {
      core = kHasLayout<Own>
                 ? stampede::GroupCanProgress<Own>(own_, group, members, connectivity, summaries)
                 : ConnectedWithinBudget(members, OwnBudget(group), connectivity);
    }
    ForEachPartIn(group, [&]<class Part>(const ReplicaGroup&, const auto& inner) {
      if (!core.has_value()) return;
      core =
          *core & group.Outward(stampede::CanProgress(
                      inner, group.Inward(members), connectivity.Among(group.first, group.size),
                      summaries.empty() ? summaries : summaries.subspan(group.first, group.size)));
      if (core->empty()) core.reset();
    });
    return core;
  }

  const Cluster<P>& cluster_;
  const Cluster<Own> own_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PARTS_COMPOSED_PROMISES_H_
