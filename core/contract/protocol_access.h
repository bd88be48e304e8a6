// Accessors for the members of a protocol, which supply the defaults for omitted members. The
// framework calls a protocol through them. Part of core/protocol.h.
#ifndef STAMPEDE_CORE_CONTRACT_PROTOCOL_ACCESS_H_
#define STAMPEDE_CORE_CONTRACT_PROTOCOL_ACCESS_H_

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "stampede/core/connectivity.h"
#include "stampede/core/contract/adapter_traits.h"
#include "stampede/core/contract/cluster.h"
#include "stampede/core/contract/defect.h"
#include "stampede/core/contract/group_promises.h"
#include "stampede/core/contract/handlers.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/contract/liveness_bound.h"
#include "stampede/core/contract/network.h"  // IWYU pragma: export
#include "stampede/core/contract/protocol_members.h"
#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/effects.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/time.h"
#include "stampede/core/values/type_name.h"
#include "stampede/core/values/visit.h"

namespace stampede {

template <class P>
inline constexpr bool kHasClients = internal::has::Client<P>;
template <class P>
inline constexpr bool kHasLog = internal::has::LoggedOperation<P>;
template <class P>
inline constexpr bool kHasSummary = internal::has::Summarize<P>;
template <class P>
inline constexpr bool kConverges = internal::declared::kConverges<P>;
template <class P>
inline constexpr bool kRotatesLeaders = internal::declared::kRotatesLeaders<P>;
template <class P>
inline constexpr bool kBoundsLeaders = internal::has::BoundsOfLeaders<P>;
// Whether P or one of its parts has BoundsOfLeaders.
template <class P>
inline constexpr bool kWatchesLeaders =
    kBoundsLeaders<P> || internal::kAdapterOf<P>.parts_bound_leaders;

// Whether P has DrawOperation without a kind, and with a kind.
template <class P, class... Kind>
inline constexpr bool kDrawsOperations =
    internal::kFits<internal::protocol_rows::DrawOperationRow, P,
                    OperationOf<P>(const Cluster<P>&, std::uint64_t, std::uint16_t, std::uint64_t,
                                   Kind...)>;
template <class P>
inline constexpr bool kHasOperationKinds =
    internal::has::OperationKind<P>&& kDrawsOperations<P, OperationKindOf<P>>;

// Adapters that read them at run time specialize it as a variable.
template <class P>
inline constexpr StatedGuarantees kGuaranteesOf = {internal::declared::kGuarantees<P>,
                                                   internal::declared::kWaives<P>};

// P's node states can be copied. Required only for forking a run.
template <class P>
concept Forkable = std::copyable<typename P::Replica> && std::copyable<ClientOf<P>> &&
    internal::declared::kForkable<P>;

template <class P>
constexpr std::string_view ProtocolName() {
  if constexpr (internal::has::kName<P>) {
    return P::kName;
  } else {
    return internal::kLowerCaseTypeName<P>;
  }
}

template <class P>
constexpr std::string_view ProtocolTitle() {
  if constexpr (internal::has::kTitle<P>) {
    return P::kTitle;
  } else {
    return ProtocolName<P>();
  }
}

template <class P>
constexpr Network NetworkOf() {
  return internal::declared::kNetwork<P>;
}

// How many operations a client can have outstanding.
template <class P>
constexpr std::uint16_t MostOutstanding() {
  return internal::declared::kMostOutstanding<P>;
}

// The request id of this operation of the client. REQUIRES: P has a log.
template <class P>
auto RequestOf(const ClientOf<P>& client, OperationNumber number) {
  if constexpr (requires { P::RequestOf(client, number); }) {
    return P::RequestOf(client, number);
  } else {
    return P::RequestOf(client);
  }
}

// One step of a replica or a client.
template <class P, class Node>
void StepNode(const Context<P>& context, Node& self, const Input<P>& input, Effects<P>& out) {
  // The same input may be given to several copies of a node.
  if (const auto* boot = std::get_if<Boot<P>>(&input.event)) boot->started_calls = 0;
  if constexpr (internal::StepsNode<P, Node>) {
    P::Step(context, self, input, out);
  } else if constexpr (internal::HandlesInputs<P, Node>) {
    internal::Visit(internal::InputHandler<P, Node>(context, self, input, out), input.event);
  } else if constexpr (kIsVariant<Node>) {
    internal::Visit([&](auto& kind) { StepNode<P>(context, kind, input, out); }, self);
  }
}

// A step as a pure function from (state, input) to (state, effects).
template <class P, class Node>
std::pair<Node, Effects<P>> Next(const Context<P>& context, Node before, const Input<P>& input) {
  Effects<P> out;
  StepNode<P>(context, before, input, out);
  return {std::move(before), std::move(out)};
}

template <class P>
typename P::Replica NewReplica(const Context<P>& context) {
  if constexpr (internal::has::NewReplica<P>) {
    return P::NewReplica(context);
  } else {
    return {};
  }
}

template <class P>
ReplicaSummary Summarize(const Context<P>& context, const typename P::Replica& replica) {
  ReplicaSummary summary = [&]() -> ReplicaSummary {
    if constexpr (internal::has::Summarize<P>) {
      return P::Summarize(context, replica);
    } else {
      return {.serving = true};
    }
  }();
  if (!summary.voters.empty() && !(summary.voters | summary.pending_voters).Contains(context.self))
    summary.member = false;
  return summary;
}

template <class P>
absl::Status ValidateCluster(const Cluster<P>& cluster) {
  if constexpr (kHasLayout<P>) {
    if (auto status = cluster.layout().Validate(cluster.replicas); !status.ok()) return status;
  }
  if constexpr (internal::has::Validate<P>) {
    return P::Validate(cluster);
  } else {
    return absl::OkStatus();
  }
}

template <class P, class Operation>
absl::Status ValidateOperation(const Cluster<P>& cluster, const Operation& operation) {
  if constexpr (internal::has::ValidateOperation<P>) {
    return P::ValidateOperation(cluster, operation);
  } else {
    return absl::OkStatus();
  }
}

template <class P>
void VaryCluster(std::uint64_t key, Cluster<P>& cluster, const FixedSettings& fixed = {}) {
  if constexpr (requires { P::Vary(key, cluster, fixed); }) {
    P::Vary(key, cluster, fixed);
  } else if constexpr (internal::has::Vary<P>) {
    P::Vary(key, cluster);
  }
}

// The faults that one group of P's layout survives.
template <class P>
FaultBudget GroupBudgetOf(const Cluster<P>& cluster, const ReplicaGroup& group) {
  FaultBudget budget = internal::DeclaredBudget(group);
  if constexpr (internal::has::GroupBudget<P>) budget = P::GroupBudget(cluster, group);
  if (budget.crashes == FaultBudget::kAnyMinority)
    budget.crashes = internal::DeclaredBudget(group).crashes;
  budget.restarts = budget.restarts && group.role->restarts;
  if constexpr (internal::has::Budget<P>) {
    FaultBudget all = P::Budget(cluster);
    if (all.crashes == FaultBudget::kAnyMinority) all.crashes = budget.crashes;
    if (!internal::has::GroupBudget<P>) budget.clocks = all.clocks;
    budget = internal::CommonBudget(budget, all);
  }
  return budget;
}

template <class P>
FaultBudget BudgetOf(const Cluster<P>& cluster) {
  const auto usual = [&]() -> FaultBudget {
    if constexpr (kHasLayout<P>) {
      return internal::BudgetOfAllGroups(cluster.layout(), [&](const ReplicaGroup& group) {
        return GroupBudgetOf<P>(cluster, group);
      });
    } else {
      return {.crashes = (cluster.replicas - 1) / 2};
    }
  };
  if constexpr (internal::has::Budget<P>) {
    FaultBudget budget = P::Budget(cluster);
    // With liars, all others are a quorum, so no more may be lost.
    if (budget.crashes == FaultBudget::kAnyMinority && budget.byzantine == 0)
      budget.crashes = usual().crashes;
    budget.crashes = std::max(budget.crashes, budget.byzantine);
    return budget;
  } else {
    return usual();
  }
}

// The faults that this node survives.
template <class P>
FaultBudget BudgetAt(const Cluster<P>& cluster, [[maybe_unused]] NodeId node) {
  if constexpr (kHasLayout<P>) {
    if (!node.is_client()) return GroupBudgetOf<P>(cluster, cluster.layout().GroupOf(node));
  }
  return BudgetOf<P>(cluster);
}

template <class P>
bool WithinFaultModel(const Cluster<P>& cluster, std::span<const typename P::Replica> replicas,
                      const ReplicaLosses& losses) {
  if constexpr (internal::has::WithinFaultModel<P>) {
    return P::WithinFaultModel(cluster, replicas, losses);
  } else {
    if constexpr (kHasLayout<P>) {
      for (const ReplicaGroup group : cluster.layout()) {
        if (!internal::IsWithinBudget(group, GroupBudgetOf<P>(cluster, group), losses))
          return false;
      }
    }
    const FaultBudget budget = BudgetOf<P>(cluster);
    return losses.crashed.size() <= budget.crashes &&
           (kHasLayout<P> || internal::CanRecover(losses.unavailable, budget, losses));
  }
}

// The `members` of one group that must make progress together; nothing if nothing is promised.
template <class P>
std::optional<ReplicaSet> GroupCanProgress(
    const Cluster<P>& cluster, const ReplicaGroup& group, ReplicaSet members,
    const Connectivity& connectivity, [[maybe_unused]] std::span<const ReplicaSummary> summaries) {
  if constexpr (internal::has::GroupCanProgress<P>) {
    return P::GroupCanProgress(cluster, group, members, connectivity, summaries);
  } else {
    return internal::ConnectedWithinBudget(members, GroupBudgetOf<P>(cluster, group), connectivity);
  }
}

// The replicas among `members` that must make progress together; empty if nothing is promised.
template <class P>
ReplicaSet CanProgress(const Cluster<P>& cluster, ReplicaSet members,
                       const Connectivity& connectivity,
                       std::span<const ReplicaSummary> summaries = {}) {
  if (connectivity.assumes_led_majority()) return LedMajority(members, connectivity, summaries);
  if constexpr (requires { P::CanProgress(cluster, members, connectivity, summaries); }) {
    return P::CanProgress(cluster, members, connectivity, summaries);
  } else if constexpr (internal::has::CanProgress<P>) {
    return P::CanProgress(cluster, members, connectivity);
  } else if constexpr (kHasLayout<P>) {
    return internal::ProgressOfAllGroups(
        cluster.layout(), members, connectivity, summaries, [&](const ReplicaGroup& group) {
          return GroupCanProgress<P>(cluster, group, members & group.members(), connectivity,
                                     summaries);
        });
  } else {
    const FaultBudget budget = BudgetOf<P>(cluster);
    return budget.byzantine > 0
               ? Connected(members, std::max(members.size() - budget.crashes, 1), connectivity)
               : ConnectedMajority(members, connectivity);
  }
}

template <class P>
Duration TimeoutOf(const Cluster<P>& cluster) {
  if constexpr (internal::has::Timeout<P>) {
    return P::Timeout(cluster);
  } else {
    return Milliseconds(100);
  }
}

// How long the cluster may take to recover after healing, or why it need not recover at all.
// `latency` is the longest that a message takes, or zero if that is not in question.
template <class P>
absl::StatusOr<Duration> LivenessBoundOf(const Cluster<P>& cluster, Duration latency = {}) {
  if constexpr (internal::has::LivenessBound<P>) {
    return internal::LimitedBound(P::LivenessBound(cluster, latency));
  } else if constexpr (internal::has::Timeout<P>) {
    return internal::LimitedBound(UsualLivenessBound(P::Timeout(cluster), latency));
  } else {
    return kLeastLivenessBound;
  }
}

// The replicas that a client must be in touch with to be owed an answer.
template <class P>
ReplicaSet NeededByClients(const Cluster<P>& cluster, ReplicaSet progressing, ReplicaSet leaders) {
  if constexpr (internal::has::NeededByClients<P>) {
    return P::NeededByClients(cluster, progressing, leaders);
  } else {
    // A client that cannot trust one reply needs several.
    return leaders.empty() || BudgetOf<P>(cluster).byzantine > 0 ? progressing | leaders : leaders;
  }
}

// The name of a feature that is correct only if clocks measure real time; empty if there is none.
template <class P>
std::string_view NeedsDurations(const Cluster<P>& cluster) {
  if constexpr (internal::has::NeedsDurations<P>) {
    return P::NeedsDurations(cluster);
  } else {
    return {};
  }
}

// The duty that the replica has yet to do; empty if it has none.
template <class P>
std::string_view PendingDuty(const Context<P>& context, const typename P::Replica& replica) {
  if constexpr (internal::has::Pending<P>) {
    return P::Pending(context, replica);
  } else {
    return {};
  }
}

namespace internal {

// For AdapterTraits::list_members. `Base` is the adapter, which makes a protocol of `Class`. Its
// own members are not the user's, so only those of the class and of a derived struct are listed.
template <class Base, class Class, class Table>
void ListMembersOfAdapted(std::vector<ListedClass>& classes) {
  const ListedClass base = ListMembers<Base>("", protocol_rows::Table());
  std::erase_if(classes[0].members, [&base](const ListedMember& member) {
    return std::ranges::find(base.members, member.name, &ListedMember::name)->is_found;
  });
  classes.insert(classes.begin(),
                 ListMembers<Class>("class " + std::string(TypeName<Class>()), Table()));
}

// An empty struct has only one value, so there is nothing to draw.
template <class P>
inline constexpr bool kLacksOperations =
    kHasClients<P> && !has::DrawOperation<P> && !std::is_empty_v<OperationOf<P>>;

// All enumerators but the first, "none".
template <NamedEnum Defect>
inline constexpr auto kDefectsByName = [] {
  std::array<DefectInfo, EnumCount<Defect>() - 1> defects;
  for (std::size_t i = 0; i < defects.size(); ++i) defects[i].name = EnumNames(Defect{})[i + 1];
  return defects;
}();

}  // namespace internal

template <class P>
std::span<const DefectInfo> DefectsOf() {
  if constexpr (internal::has::Defects<P>) {
    return P::Defects();
  } else if constexpr (requires { requires NamedEnum<internal::DefectEnumOf<ConfigOf<P>>>; }) {
    return internal::kDefectsByName<internal::DefectEnumOf<ConfigOf<P>>>;
  } else {
    return {};
  }
}

// A message's name identifies its type by the index of the alternative in P::Message.
template <class P>
constexpr std::size_t MessageTypeCount() {
  return std::variant_size_v<typename P::Message>;
}

namespace internal {
template <class Variant, std::size_t... kIndex>
constexpr auto TypeNames(std::index_sequence<kIndex...>) {
  return std::array<std::string_view, sizeof...(kIndex)>{
      std::variant_alternative_t<kIndex, Variant>::kTypeName...};
}
}  // namespace internal

// The names of P's message types, in the order of the variant.
template <class P>
constexpr auto MessageTypeNames() {
  return internal::TypeNames<typename P::Message>(
      std::make_index_sequence<MessageTypeCount<P>()>());
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_PROTOCOL_ACCESS_H_
