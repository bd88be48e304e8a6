// A protocol with parts. `Own` is a protocol as core/protocol.h describes it, whose nodes have a
// Member or Sessions of each part (core/parts/part.h) among their fields:
//
//   struct Store {
//     using Raft = stampede::Part<stampede::RaftOf<Shard>, "raft">;
//     struct Config { stampede::raft::Config raft; STAMPEDE_FIELDS(Config, raft) };
//     struct Replica { Raft::Member raft; STAMPEDE_FIELDS(Replica, raft) };
//     struct Client { Raft::Sessions shards; STAMPEDE_FIELDS(Client, shards) };
//     ...
//   };
//   struct Shards : stampede::Composed<Store, Store::Raft> {};
//
// Shards is what runs, and what invariants are written for. Own's functions take Context<Own> and
// Effects<Own>, and never see the inputs of a part. docs/contract.md lists its further handlers.
#ifndef STAMPEDE_CORE_PARTS_COMPOSED_H_
#define STAMPEDE_CORE_PARTS_COMPOSED_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/core/parts/composed_promises.h"
#include "stampede/core/parts/composed_step.h"
#include "stampede/core/parts/defects_with_parts.h"
#include "stampede/core/parts/part.h"
#include "stampede/core/parts/part_members.h"

namespace stampede {

namespace internal {

template <class Part, class Own, bool kNever = false>
constexpr bool CanBePartOf() {
  using Inner = typename Part::Protocol;
  if constexpr (!MeetsContract<Inner>()) {
    return false;
  } else if constexpr (!IsNameOfRole(Part::kName) || Part::kName == "own") {
    static_assert(kNever,
                  "the name of a part has lower-case letters, digits and _, and is not \"own\"");
    return false;
  } else if constexpr (kHasLayout<Inner> || kHasParts<Inner> || kHasFiles<Inner> ||
                       !Forkable<Inner>) {
    static_assert(kNever, "a part has no layout and no parts itself, and is not hosted");
    return false;
  } else if constexpr (NetworkOf<Inner>() == Network::kOrdered &&
                       NetworkOf<Own>() != Network::kOrdered) {
    static_assert(kNever, "the part needs an ordered network: give the protocol its kNetwork");
    return false;
  } else if constexpr (kHidesField<typename Part::Member, typename Own::Replica> ||
                       kHidesField<typename Part::Sessions, typename Own::Replica> ||
                       kHidesField<typename Part::Sessions, ClientOf<Own>>) {
    static_assert(kNever,
                  "a Member or Sessions is a field of the node itself, not of one of its fields");
    return false;
  } else if constexpr (kCountFields<typename Part::Member, typename Own::Replica> != 1) {
    static_assert(kNever,
                  "Replica, or a kind of it, needs one listed field of the type Part::Member");
    return false;
  } else if constexpr (kCountFields<typename Part::Member, ClientOf<Own>> > 0) {
    static_assert(kNever, "a Client cannot be a member of a part: give it Part::Sessions");
    return false;
  } else if constexpr (std::max(kCountFields<typename Part::Sessions, typename Own::Replica>,
                                kCountFields<typename Part::Sessions, ClientOf<Own>>) >
                       (kHasClients<Inner> ? 1 : 0)) {
    static_assert(kNever,
                  "a node has one Part::Sessions at most, and only if the part has a Client");
    return false;
  } else {
    return true;
  }
}

// A base of Composed, which must not have this name unless Own does.
template <class Own, class... Parts>
struct WithDrawsOf : Own {
  template <class P, class... Kind>
  requires kDrawsOperations<Own, Kind...>
  static auto DrawOperation(const stampede::Cluster<P>& cluster, std::uint64_t key,
                            std::uint16_t client, std::uint64_t index, Kind... kind) {
    return Own::DrawOperation(ComposedPromises<P, Own, Parts...>::AsOwn(cluster), key, client,
                              index, kind...);
  }
};

}  // namespace internal

// The functions are templates, so that the protocol can be a struct that derives from this one.
template <class Own, class... Parts>
struct Composed : std::conditional_t<internal::has::DrawOperation<Own>,
                                     internal::WithDrawsOf<Own, Parts...>, Own> {
 private:
  static_assert(sizeof...(Parts) > 0, "name the parts: Composed<Own, Own::Raft>");
  static_assert(internal::MeetsContract<Own>() && (internal::CanBePartOf<Parts, Own>() && ...));
  static_assert(!kHasLog<Own> && !internal::has::GivenDisk<Own>,
                "a protocol with parts has no LoggedOperation and no GivenDisk of its own");

  using Types = internal::ComposedTypes<Own, Parts...>;
  template <class P>
  using Promises = internal::ComposedPromises<P, Own, Parts...>;

 public:
  using Config = ConfigOf<Own>;
  using Replica = typename Own::Replica;
  using Message = typename Types::Message;
  using Timer = typename Types::Timer;
  using Mark = typename Types::Mark;
  using Knob = typename Types::Knob;
  using Durable = typename Types::Durable;  // `own`, and `parts` in their order
  static_assert(std::variant_size_v<Message> <= 64,
                "a protocol and its parts have at most 64 messages");

  // Stored traces may lack the notices of broken connections that only a part asks for.
  static constexpr std::uint32_t kBehaviour =
      (internal::declared::kBehaviour<Own> + ... +
       internal::declared::kBehaviour<typename Parts::Protocol>)+(Types::kPartsHearOfBreaks ? 1
                                                                                            : 0);
  static constexpr std::uint32_t kEarlierPeerBehaviours =
      (internal::declared::kEarlierPeerBehaviours<Own> + ... +
       internal::declared::kEarlierPeerBehaviours<typename Parts::Protocol>);
  static constexpr auto kHighlights = Types::Highlights();

  template <class P, class Node>
  requires(std::same_as<Node, Replica> ||
           std::same_as<Node, ClientOf<Own>>) static void Step(const stampede::Context<P>& context,
                                                               Node& self,
                                                               const stampede::Input<P>& input,
                                                               stampede::Effects<P>& out) {
    internal::ComposedStep<P, Node, Own, Parts...>(context, self, input, out).Take();
  }

  template <class P>
  static Replica NewReplica(const stampede::Context<P>& context) {
    const auto knobs = OwnKnobs(context);
    Replica replica = stampede::NewReplica<Own>({context, knobs});
    (WithMember<Parts>(context, replica,
                       [](const auto& inner, auto& state) { state = stampede::NewReplica(inner); }),
     ...);
    return replica;
  }

  // That of the first part that has one, else the protocol's own. Faults and liveness follow it,
  // because the part's promises are in its terms. The protocol's invariants see SummarizeOwn().
  template <class P>
  static ReplicaSummary Summarize(const stampede::Context<P>& context, const Replica& replica) {
    ReplicaSummary summary;
    const auto of_part = [&](const auto& inner, const auto& state) {
      summary = stampede::Summarize(inner, state);
      if (summary.voters.empty() && !summary.vote.has_value()) return;
      const ReplicaGroup group = context.group();
      summary.voters = group.Outward(summary.voters);
      summary.pending_voters = group.Outward(summary.pending_voters);
      if (summary.vote.has_value()) summary.vote = group.replica(summary.vote->index());
    };
    if (((kHasSummary<typename Parts::Protocol> && WithMember<Parts>(context, replica, of_part)) ||
         ...))
      return summary;
    return SummarizeOwn(context, replica);
  }
  static constexpr bool kRotatesLeaders = (stampede::kRotatesLeaders<Own> || ... ||
                                           stampede::kRotatesLeaders<typename Parts::Protocol>);
  // The run follows the summaries of a part.
  static constexpr Guarantees kWaives =
      (kGuaranteesOf<Own>.waived | ... |
       (kGuaranteesOf<typename Parts::Protocol>.waived & Guarantees{Guarantee::kFinishesRecovery}));
  static constexpr bool kConverges =
      (stampede::kConverges<Own> || ... || stampede::kConverges<typename Parts::Protocol>);
  template <class P>
  static ReplicaSummary SummarizeOwn(const stampede::Context<P>& context, const Replica& replica) {
    const auto knobs = OwnKnobs(context);
    return stampede::Summarize<Own>({context, knobs}, replica);
  }

  template <class P>
  static std::string_view Pending(const stampede::Context<P>& context, const Replica& replica) {
    const auto knobs = OwnKnobs(context);
    std::string_view duty = PendingDuty<Own>({context, knobs}, replica);
    const auto of_part = [&](const auto& inner, const auto& state) {
      if (duty.empty()) duty = PendingDuty(inner, state);
    };
    (WithMember<Parts>(context, replica, of_part), ...);
    return duty;
  }

  // The parts first, so that the protocol has the last word on their settings.
  template <class P>
  static void Vary(std::uint64_t key, stampede::Cluster<P>& cluster, const FixedSettings& fixed) {
    const Promises<P> promises(cluster);
    (promises.template VaryPart<Parts>(key, fixed, cluster.config), ...);
    stampede::Cluster<Own> own = Promises<P>::AsOwn(cluster);
    VaryCluster<Own>(key, own, fixed);
    cluster.config = own.config;
    cluster.replicas = own.replicas;
  }

  template <class P>
  static absl::Status Validate(const stampede::Cluster<P>& cluster) {
    return Promises<P>(cluster).Validate();
  }
  template <class P>
  static FaultBudget GroupBudget(const stampede::Cluster<P>& cluster, const ReplicaGroup& group) {
    return Promises<P>(cluster).GroupBudget(group);
  }
  template <class P>
  static FaultBudget Budget(const stampede::Cluster<P>& cluster) {
    const Promises<P> promises(cluster);
    return internal::BudgetOfAllGroups(
        cluster.layout(), [&](const ReplicaGroup& group) { return promises.GroupBudget(group); });
  }
  template <class P>
  static bool WithinFaultModel(const stampede::Cluster<P>& cluster,
                               std::span<const Replica> replicas, const ReplicaLosses& losses) {
    return Promises<P>(cluster).WithinFaultModel(replicas, losses);
  }
  template <class P>
  static ReplicaSet CanProgress(const stampede::Cluster<P>& cluster, ReplicaSet members,
                                const Connectivity& connectivity,
                                std::span<const ReplicaSummary> summaries) {
    return Promises<P>(cluster).CanProgress(members, connectivity, summaries);
  }
  template <class P>
  static ReplicaSet NeededByClients(const stampede::Cluster<P>& cluster, ReplicaSet progressing,
                                    ReplicaSet leaders) {
    const ReplicaSet own =
        stampede::NeededByClients<Own>(Promises<P>::AsOwn(cluster), progressing, leaders);
    return (internal::has::NeededByClients<typename Parts::Protocol> || ...)
               ? own | progressing | leaders
               : own;
  }
  template <class P>
  static Duration Timeout(const stampede::Cluster<P>& cluster) {
    return Promises<P>(cluster).Timeout();
  }
  template <class P>
  static absl::StatusOr<Duration> LivenessBound(const stampede::Cluster<P>& cluster,
                                                Duration latency) {
    return Promises<P>(cluster).LivenessBound(latency);
  }

  // These pass the cluster on.
  template <class P>
  static absl::Status ValidateOperation(const stampede::Cluster<P>& cluster,
                                        const OperationOf<Own>& operation) {
    return stampede::ValidateOperation<Own>(Promises<P>::AsOwn(cluster), operation);
  }
  template <class P>
  static std::string_view NeedsDurations(const stampede::Cluster<P>& cluster) {
    return stampede::NeedsDurations<Own>(Promises<P>::AsOwn(cluster));
  }
  template <class P>
  static bool KeepsTerm([[maybe_unused]] const stampede::Cluster<P>& cluster) {
    if constexpr (internal::has::KeepsTerm<Own>) return Own::KeepsTerm(Promises<P>::AsOwn(cluster));
    return false;
  }

  static std::span<const DefectInfo> Defects() {
    static const auto& all = *new internal::DefectsWithParts(
        DefectsOf<Own>(), {{Parts::kName, DefectsOf<typename Parts::Protocol>()}...});
    return all.defects();
  }

  // --- For the framework.
  using StepsOfParts = typename Types::StepsOfParts;
  using TypesOfParts = Types;
  using PartList = internal::TypeList<Parts...>;
  // They hide the functions of Own, which take its types and are called through it.
  struct GroupCanProgress;
  struct Lie;
  struct Servers;

  template <class P>
  static constexpr internal::AdapterTraits<P> StampedeTraits() {
    using Whole = stampede::Cluster<P>;
    using Replicas = std::span<const Replica>;
    return {
        .sees_copies_of_requests = internal::kAdapterOf<Own>.sees_copies_of_requests,
        .has_own_summary = kHasSummary<Own>,
        .has_two_summaries = kHasSummary<Own> && (kHasSummary<typename Parts::Protocol> || ...),
        .parts_bound_leaders = (kBoundsLeaders<typename Parts::Protocol> || ...),
        .parts_converge = (internal::has::StateDigest<typename Parts::Protocol> || ...),
        .summarize_own = &SummarizeOwn<P>,
        .shortest_timeout =
            [](const Whole& cluster) { return Promises<P>(cluster).ShortestTimeout(); },
        .open_questions = &OpenQuestions,
        .newest_members =
            [](const Whole& cluster, const ReplicaGroup& group, Replicas replicas, ReplicaSet up) {
              return Promises<P>(cluster).NewestMembers(group, replicas, up);
            },
        .parts_converged =
            [](const Whole& cluster, const ReplicaGroup& group, Replicas replicas,
               ReplicaSet among) { return Promises<P>(cluster).Converged(group, replicas, among); },
        .add_digests =
            [](const Whole& cluster, const ReplicaGroup& group, Replicas replicas, ReplicaSet among,
               Agreement& agreement) {
              Promises<P>(cluster).AddDigests(group, replicas, among, agreement);
            },
        .meets_contract = internal::CheckMembersForParts<Own, Parts...>(),
        .list_members = &internal::ListMembersWithParts<Composed, Own, Parts...>};
  }
  template <class Part, class P>
  static bool RunsPart(const stampede::Cluster<P>& cluster, const ReplicaGroup& group) {
    return Promises<P>(cluster).template Runs<Part>(group);
  }
  template <class Part>
  static const auto& StateOfPart(const Replica& replica) {
    return internal::StateOfMember<Part>(replica);
  }

 private:
  static std::vector<std::uint64_t> OpenQuestions(const Replica& replica) {
    std::vector<std::uint64_t> open;
    const auto add = [&open](std::size_t place, const auto* sessions) {
      if (sessions == nullptr) return;
      for (const auto& [group, session] : sessions->with) {
        if (session.open)
          open.push_back(Mix(Mix(place, group), Mix(sessions->incarnation, session.invoked)));
      }
    };
    (add(Types::template kPlace<Parts>, internal::FindField<typename Parts::Sessions>(replica)),
     ...);
    return open;
  }
  static KnobSet<Own> OwnKnobs(const auto& context) {
    return Types::template KnobsOf<Own>(context.knobs.bits(), 0);
  }
  // Calls call(the part's context, its state) if the replica is a member. Returns whether it is.
  template <class Part>
  static bool WithMember(const auto& context, auto& replica, const auto& call) {
    auto* member = internal::FindField<typename Part::Member>(replica);
    if (member == nullptr) return false;
    const ReplicaGroup group = context.group();
    const auto cluster = Types::template ClusterOf<Part>(context, group);
    call(stampede::Context<typename Part::Protocol>(cluster,
                                                    NodeId::Replica(group.PlaceOf(context.self))),
         member->state);
    return true;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_PARTS_COMPOSED_H_
