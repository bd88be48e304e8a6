// The contract of a protocol: everything that a type P must and may provide.
//
// P is a struct of types and static functions, usually with no state of its own. Only three members
// are required. An omitted member has the default given below. A member with the wrong type or
// signature causes a compile error that names it.
//
//   struct Counter {                                  // a minimal protocol
//     struct Add { int by = 0; STAMPEDE_FIELDS(Add, by) };
//     using Message = std::variant<Add>;
//     struct Replica { int sum = 0; STAMPEDE_FIELDS(Replica, sum) };
//     static void Step(const Context<Counter>&, Replica& self, const Input<Counter>& input,
//                      Effects<Counter>& out);
//   };
//
// Types that carry data (Message's alternatives, Replica, Client, Config, Durable, Operation,
// Result) have a field list or are among the field types listed in core/fields.h. The framework
// always derives their equality, fingerprint, text and JSON.
//
// Your own code and tests call Next(), NewReplica() and the other functions of
// core/internal/protocol_access.h, which apply the defaults.
#ifndef STAMPEDE_CORE_PROTOCOL_H_
#define STAMPEDE_CORE_PROTOCOL_H_

#include <concepts>
#include <cstdint>
#include <span>
#include <string_view>
#include <variant>

#include "absl/status/status.h"
#include "stampede/core/cluster.h"  // IWYU pragma: export
#include "stampede/core/defect.h"
#include "stampede/core/effects.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/input.h"
#include "stampede/core/internal/hunt_contract_check.h"
#include "stampede/core/internal/protocol_access.h"  // IWYU pragma: export
#include "stampede/core/internal/protocol_check.h"
#include "stampede/core/internal/protocol_types.h"
#include "stampede/core/node_id.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/reports/guarantees.h"

namespace stampede {

// -------------------------------------------------------------------------------------------------
// Required members
//
// using Message = std::variant<...>
//     The messages between nodes: structs with a field list.
//
// struct Replica
//     The state of one node; default constructible. May be a variant of several kinds (a master and
//     servers). Step then takes the variant, or has an overload for each kind.
//
// static void Step(const Context<P>&, Replica& self, const Input<P>&, Effects<P>& out)
//     Advances one node in place by one input. It changes only `self` and `out`. The same state and
//     input must give the same result, on every machine and in every process.
//
// Instead of Step, P may define handlers: one overload for each message, and one for each other
// kind of input. Their `context` also has the input's `now` and `entropy`. A node ignores inputs
// that it has no handler for. A message that no node handles is a compile error. Each node type
// (replica, kind of replica, client) can use either style. If it has both, Step is called.
//
// static void OnMessage(const StepContext<P>& context, Replica& self, NodeId from, const Add&,
//                       Effects<P>& out)
// static void OnStart(context, self, const Boot<P>& boot, out)
// static void OnTimer(context, self, Timer timer, out)
// static void OnSynced(context, self, SyncToken token, out)
// static void OnInvoke(context, Client& self, const Invoke<P>& invoke, out)

// -------------------------------------------------------------------------------------------------
// Members for hunts; all optional
//
// static constexpr std::string_view kName
//     The name in files and on the command line. Default: the type's name in lower case.
// using Config
//     Fixed options of a run, with defaults. Default: a field `defect` if P has a Defect.
// enum class Timer, with EnumNames, or using Timer = std::variant<...>
//     A variant of structs gives a timer for each value (core/internal/timer.h). Default: no
//     timers.
// using Durable
//     The content of one node's disk: one record, or tables and logs (core/disk.h). Default:
//     nothing.
// struct GivenDisk, and static absl::StatusOr<std::vector<Durable>> MakeDisks(const Cluster<P>&,
//                                                          const std::map<NodeId, GivenDisk>&)
//     How a scenario describes the disks that replicas start from, and the disks of all replicas
//     that follow from it. Default: a scenario gives a Durable, field by field.
// static Replica NewReplica(const Context<P>&)
//     Creates a replica before its first Boot, and picks a variant's kind. Default: Replica().
// static absl::Status Validate(const Cluster<P>&)
//     Returns an error if the cluster cannot be run. Default: every cluster is valid.
// static void Vary(std::uint64_t key, Cluster<P>& [, const FixedSettings&])
//     Randomizes the settings that a hunt should vary between runs. The user's fixed settings win
//     over it, and a hunt draws again until Validate accepts the cluster. With the third parameter
//     it can draw the rest to fit them. Default: does nothing.
// enum class Knob, with EnumNames; up to 64
//     Unusual settings under which the protocol must still be correct: small batches, an always
//     empty cache, an eager timeout. A hunt draws by name which knobs are on in each run. Validate,
//     Vary and steps can query them: context.IsOn(Knob::kSmallBatches). Default: none.
// static FaultBudget Budget(const Cluster<P>&)
//     Default: any minority of replicas crashes permanently, any replica restarts with its disk.
// static void Lie(const Context<P>&, const Replica&, NodeId to, std::uint64_t bits, Message&)
//     If Budget has `byzantine`: changes a message that such a replica sends, as the random bits
//     say, without forging what others have signed (docs/byzantine.md). Default: only twins lie.
// static bool WithinFaultModel(const Cluster<P>&, std::span<const Replica>, const ReplicaLosses&)
//     Whether the protocol promises to survive these losses at once. Default: true if no more
//     replicas have crashed permanently than Budget allows. While one reports `recovering`, all
//     that are down or recovering count. A majority of reported `voters` must remain in any case.
// static ReplicaSet CanProgress(const Cluster<P>&, ReplicaSet members, const Connectivity&
//                               [, std::span<const ReplicaSummary>])
//     Under lasting faults: the replicas of `members` (the newest group) that must make progress
//     together; empty if nothing is promised. They must serve their clients, and their terms and
//     leaders must stop changing. core/connectivity.h has the usual conditions: ConnectedMajority
//     (the default) and LedMajority.
// static ReplicaSet NeededByClients(const Cluster<P>&, ReplicaSet progressing, ReplicaSet leaders)
//     Under lasting faults a client must be answered if it is in touch with all of these. Default:
//     the leaders if there are any, else all that make progress.
// static Duration Timeout(const Cluster<P>&)
//     The longest time that a node normally waits before it reacts to a silent node. It scales
//     lasting faults, the time for which terms and leaders must stay stable, and the liveness
//     bound. Default: 100 ms.
// static absl::StatusOr<Duration> LivenessBound(const Cluster<P>&, Duration latency)
//     How long recovery after healing may take, if messages take up to `latency`; 30 s are always
//     allowed. An error says why these timers promise no liveness. A hunt then draws other timers,
//     or says that it does not check liveness. Default: UsualLivenessBound (liveness_bound.h).
// static LeaderBounds BoundsOfLeaders(const Cluster<P>&)
//     How many Timeouts a group may be without a leader, and whether a leader stays while no fault
//     strikes. Needs Summarize, and no layout. Default: nothing is promised.
// static bool MovesLeader(const Operation&)
//     Whether the operation may cost the leader its place: a transfer, a change of members. Those
//     bounds pause for it. Default: none does.
// static std::string_view Pending(const Context<P>&, const Replica&)
//     A duty that the replica has yet to do and must finish after healing ("let go of its log");
//     empty if it has none. Default: none.
//
// static constexpr Network kNetwork
//     Network::kOrdered gives connections as in TCP (core/network.h). Default: Network::kUnordered.
// static int Score(std::span<const Replica>): `explore --order best` prefers higher scores.
// static constexpr std::uint32_t kBehaviour: raised when steps change (replay/trace.h). Default: 0.
// static constexpr Versions kVersions: hunts then upgrade nodes (core/versions.h). Default: one.
// static std::string_view NeedsDurations(const Cluster<P>&)
//     Names a feature that is correct only if clocks measure real time ("leases"), or is empty. An
//     exhaustive search does not model time, and refuses such clusters. Default: empty.
//
// Roles and groups; default: all replicas are one group
//
// static constexpr LayoutRole kLayout[]
//     The roles, with the number, sizes and faults of their groups (core/groups/layout.h). The
//     defaults of Budget, WithinFaultModel and CanProgress then follow from the groups.
// static FaultBudget GroupBudget(const Cluster<P>&, const ReplicaGroup&)
//     Default: what the group's role declares.
// static std::optional<ReplicaSet> GroupCanProgress(const Cluster<P>&, const ReplicaGroup&,
//     ReplicaSet members, const Connectivity&, std::span<const ReplicaSummary>)
//     CanProgress for one group; nothing if it promises nothing. Default: as many members as its
//     budget leaves, all in touch with each other.
//
// Clients; default: a protocol has none (gossip, leader election, membership)
//
// struct Client
//     The state of one client; default constructible.
// static void Step(const Context<P>&, Client&, const Input<P>&, Effects<P>&)
// using Operation, using Result
//     A user's request, and the answer to it.
// static constexpr std::uint16_t kMostOutstanding
//     How many operations a client can have outstanding, up to 64. Steps identify them by number
//     (Invoke::number, Effects::Return). Each run draws its own limit up to this. Default: 1.
// static Operation DrawOperation(const Cluster<P>&, std::uint64_t key, std::uint16_t client,
//                                std::uint64_t index)
//     The index-th operation (from 1) of a client, a function of its arguments.
// enum class OperationKind, with EnumNames, and static Operation DrawOperation(const Cluster<P>&,
//     std::uint64_t key, std::uint16_t client, std::uint64_t index, OperationKind kind)
//     Draws an operation of the given kind. If P has only this overload, each run draws its own mix
//     of some kinds. If P has both overloads, only some runs do, and all runs with --mix.
// static absl::Status ValidateOperation(const Cluster<P>&, const Operation&)
//     Returns an error if a user or scenario may not request the operation. Default: all are valid.
// class Aim
//     Points drawn operations at what clients have lately done. harness/workload.h has one for its
//     workloads. It is copied with the run, and has these members:
//       void Start(const Cluster<P>&, std::uint64_t key, bool aims)
//           `aims` is false in scenarios and traces that rest on operations as they were drawn.
//       void Point(std::uint16_t client, std::uint64_t index, Operation&)
//       void Learn(std::uint16_t client, const Input<P>&, const Effects<P>&)
//           Follows each step of a client.
//       bool AreAlike(const Operation&, const Operation&) const
//           Optional. After healing, a client that gives up asks again with an operation like it.
//     The Aim of the harness also has Configure and Examine, for which see core/aim.h.

// Whether P has clients.
template <class P>
inline constexpr bool kHasClients = requires {
  typename P::Client;
};

// Whether P has DrawOperation without a kind, and with a kind.
template <class P>
inline constexpr bool kDrawsOperations = requires(const Cluster<P>& cluster, std::uint64_t number,
                                                  std::uint16_t client) {
  P::DrawOperation(cluster, number, client, number);
};
template <class P>
inline constexpr bool kHasOperationKinds = internal::kDrawsOperationOfKind<P>;

// -------------------------------------------------------------------------------------------------
// A replicated log; optional
//
// using LoggedOperation
//     The content of a log entry. If P defines it, the generic log invariants apply, and all these
//     members are required:
// using RequestId
//     Identifies a request: copies of a request have the same id. Compared with ==. An entry that
//     no client has requested has the id RequestId(), if that exists. If the id has integer fields
//     `client` and `request`, the requests of one client must grow from 1, and 0 marks such an
//     entry.
// static std::uint64_t ChainAt(const Replica&, std::uint64_t n)
//     A hash of entries 1..n, for n from FirstHeld - 1 on.
// static std::uint64_t FirstHeld(const Replica&)
//     The first entry that has not been dropped; one past the last if all were dropped. A step may
//     drop the entries that it executes. If no replica holds them then, the run is undecided.
// static std::uint64_t StateDigest(const Replica&)
//     A digest of the state that the executed entries produced.
// static LoggedOperation OperationAt(const Replica&, std::uint64_t n)
// static RequestId RequestAt(const Replica&, std::uint64_t n)
//     The operation and the request id of entry n.
// static RequestId RequestOf(const Client&)
//     The request id of the client's latest operation.
// static RequestId RequestOf(const Client&, OperationNumber)
//     Replaces the above if a client has several outstanding: the id of the operation just invoked.
// static bool ReadsOnly(const Operation&)
//     Whether the operation changes nothing, so that it may be answered without a log entry.
// Optional:
// static std::optional<Answer<P>> AnswerIn(const Message&)
//     Extracts the answer to a client from a message, so that every answer is checked when it is
//     sent. Default: answers are checked when clients accept them.
// static bool IsEntryOf(const LoggedOperation&, const Operation&)
//     Whether the entry holds what the client asked for. Without it, `commit-order` has to trust
//     the log, and only `linearizability` notices an operation that changed on its way there.
// Also required, beside P's invariants: a SpecificationOf<P> (invariants/decided_log.h).

// An answer on its way to a client.
template <class P>
struct Answer {
  typename P::RequestId request;
  const ResultOf<P>* result = nullptr;  // valid as long as the message
};

// Whether P has IsEntryOf.
template <class P>
inline constexpr bool kComparesEntries = requires(const typename P::LoggedOperation& entry,
                                                  const OperationOf<P>& operation) {
  P::IsEntryOf(entry, operation);
};

// Whether P has a replicated log.
template <class P>
inline constexpr bool kHasLog = requires {
  typename P::LoggedOperation;
};

// -------------------------------------------------------------------------------------------------
// Members that describe a run; all optional
//
// static ReplicaSummary Summarize(const Context<P>&, const Replica&)
//     Default: the replica is serving, in term 0.
// static constexpr bool kConverges
//     After healing, every member catches up with the `committed` of the others
//     (docs/node-reports.md). Default: only with a replicated log.
// static constexpr Guarantees kGuarantees
//     Turns on stricter checks, as in {Guarantee::kMonotonicTerms} (core/reports/guarantees.h).
//     Default: none.
// static constexpr bool kRotatesLeaders
//     Terms advance even without faults, as in a blockchain. `stability` is then off, and replicas
//     converge by `committed`, not by their terms and states. Default: false.
// static constexpr std::string_view kTitle
//     Default: kName.
// enum class Mark, with EnumNames
//     Points of the protocol that runs should reach. Effects::Note records them, some with a
//     number. A hunt lists the marks that no run reached, and fails on them with --require.
//     Default: none.
// kHighlights, a range of pairs of mark and label
//     The marks that the progress line counts. Default: none.
// enum class Status, with EnumNames, and static Status StatusOf(const Replica&)
//     Runs count the changes of status. Default: none.
// struct ObservableState, and static ObservableState Observe(const Replica&)
//     A few numbers, compared with ==, that cover all replica state which invariants read. A step
//     that leaves them unchanged is not checked. Default: every step is checked.
// static ReplicaSet MembersOf(const Replica&)
//     For changing membership: the members of the replica's group. If P also has Pending, a replica
//     must not remain a member of an earlier epoch after healing. Default: all replicas.
// static std::uint64_t StateDigest(const Replica&)
//     Also usable without a log: after healing, the replicas of a group that are up must reach the
//     same digest. With SameStates among the invariants, the digests at one `committed` must agree
//     after every step. Default: they need not agree.
// static bool KeepsTerm(const Cluster<P>&)
//     Whether a replica makes its term durable before other nodes hear of it. Default: no.
// kHoldsBeyondFaultModel, a range of names
//     Invariants that hold even if disks lose or corrupt synced data. Default: none.

// Whether P names the status of its replicas.
template <class P>
inline constexpr bool kHasStatus = requires(const typename P::Replica& replica) {
  typename P::Status;
  { P::StatusOf(replica) } -> NamedEnum;
};

// Whether P defines Summarize.
template <class P>
inline constexpr bool kHasSummary = requires(const Context<P>& context,
                                             const typename P::Replica& replica) {
  { P::Summarize(context, replica) } -> std::same_as<ReplicaSummary>;
};

// Whether P declares kConverges.
template <class P>
inline constexpr bool kConverges = requires {
  requires P::kConverges;
};

// Whether P declares kRotatesLeaders.
template <class P>
inline constexpr bool kRotatesLeaders = requires {
  requires P::kRotatesLeaders;
};

// Whether P has BoundsOfLeaders.
template <class P>
inline constexpr bool kBoundsLeaders = requires(const Cluster<P>& cluster) {
  P::BoundsOfLeaders(cluster);
};
// Whether P or one of its parts has.
template <class P>
inline constexpr bool kWatchesLeaders = kBoundsLeaders<P> || requires {
  requires P::kPartsBoundLeaders;
};

// -------------------------------------------------------------------------------------------------
// Planted defects; optional
//
// enum class Defect, with EnumNames; its first name is "none"
//     If P also defines Config, it needs a field `defect` of this type, or of DefectSet<Defect> to
//     plant several at once (core/defect.h).
// static std::span<const DefectInfo> Defects()
//     Describes each defect. Default: only their names.

// -------------------------------------------------------------------------------------------------
// Live objects; optional
//
// static constexpr bool kForkable = false
//     For states that are copyable, but whose copies would share data that steps change (through a
//     shared_ptr, an index into a pool). Runs are then repeated from the start instead of forked.
// static void End(Replica&)
//     Destroys a replica's live objects before its node restarts and when the run ends. The call
//     counts as a step of the node: a crash in it is blamed on the protocol. Default: does nothing.

// P's node states can be copied. Required only for forking a run.
template <class P>
concept Forkable = std::copyable<typename P::Replica> && std::copyable<ClientOf<P>> && !requires {
  requires !P::kForkable;
};

// -------------------------------------------------------------------------------------------------

// A protocol that the World can run. If P breaks the contract, evaluating this concept is a compile
// error that says what is missing, so it cannot select between overloads. A function that users
// call should wrap its body in `if constexpr (internal::MeetsContract<P>())`, so that this error is
// the only one.
template <class P>
concept Protocol = internal::MeetsContract<P>();

// A protocol that can be hunted: it has the members to draw runs and to check its invariants.
template <class P>
concept HuntedProtocol = Protocol<P> && internal::MeetsHuntContract<P>();

}  // namespace stampede

#endif  // STAMPEDE_CORE_PROTOCOL_H_
