// The members of a protocol, as rows of the table of the contract (table.h).
#ifndef STAMPEDE_CORE_CONTRACT_PROTOCOL_MEMBERS_H_
#define STAMPEDE_CORE_CONTRACT_PROTOCOL_MEMBERS_H_

#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/connectivity.h"
#include "stampede/core/contract/cluster.h"
#include "stampede/core/contract/defect.h"
#include "stampede/core/contract/guarantees.h"
#include "stampede/core/contract/handler_check.h"
#include "stampede/core/contract/liveness_bound.h"
#include "stampede/core/contract/network.h"
#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/contract/table.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/versions.h"

namespace stampede {

// An answer on its way to a client.
template <class P>
struct Answer {
  typename P::RequestId request;
  const ResultOf<P>* result = nullptr;  // valid as long as the message
};

}  // namespace stampede

#define STAMPEDE_SCOPE                                         \
  using Message = typename MessageOr<P>::Type;                 \
  using Replica = typename ReplicaOr<P>::Type;                 \
  using GivenDisk = typename GivenDiskOr<P>::Type;             \
  using ObservableState = typename ObservableStateOr<P>::Type; \
  using Status = typename StatusOr<P>::Type;                   \
  using Operation = OperationOf<P>;

namespace stampede::internal::protocol_rows {

STAMPEDE_BEGIN_TABLE();

// --- Nodes and steps ---

// Required. The messages between nodes.
STAMPEDE_TYPE(Message, "using Message = std::variant<...>", "", kIsVariant<typename T::Message>);
// Required. The state of one node. It may be a variant of kinds, such as a master and servers.
STAMPEDE_TYPE(Replica, "struct Replica, default constructible", "",
              HasDefault<typename T::Replica>);
// Creates a replica before each start, and picks a variant's kind.
STAMPEDE_FUNCTION(Replica, NewReplica, (const Context<P>&), "Replica()");
// Advances a node by one input. `Node` is the Replica, one of its kinds, or the Client. Each node
// type needs a Step or the handlers below. If it has both, only Step is called.
STAMPEDE_MEMBER(Step, "static void Step(const Context<P>&, Node&, const Input<P>&, Effects<P>&)",
                "", kHandles<Row, P, HandlerKind::kStep, Input<P>>);
// The node starts or restarts. A node ignores an input that it has no handler for.
STAMPEDE_MEMBER(OnStart,
                "static void OnStart(const StepContext<P>&, Node&, const Boot<P>&, Effects<P>&)",
                "", kHandles<Row, P, HandlerKind::kInput, Boot<P>>);
// One overload for each node type and message `M`. Some node must handle each message.
STAMPEDE_MEMBER(
    OnMessage,
    "static void OnMessage(const StepContext<P>&, Node&, NodeId from, const M&, Effects<P>&)", "",
    kHandles<Row, P, HandlerKind::kMessage, Message>);
// The timers of a node. A variant of structs gives a timer for each value.
STAMPEDE_TYPE(Timer,
              "enum class Timer, with EnumNames, or a std::variant of structs with STAMPEDE_FIELDS",
              "", TimerKinds<typename T::Timer>::kIsValid);
// A timer has fired. Some node must handle each type of timer.
STAMPEDE_MEMBER(OnTimer, "static void OnTimer(const StepContext<P>&, Node&, Timer, Effects<P>&)",
                "", kHandles<Row, P, HandlerKind::kInput, TimerOf<P>>);
// The content of a node's disk: one record, or [tables and logs](writing-steps.md).
STAMPEDE_TYPE(Durable, "struct Durable, default constructible", "nothing survives a restart",
              HasDefault<typename T::Durable>);
// A sync has finished.
STAMPEDE_MEMBER(OnSynced,
                "static void OnSynced(const StepContext<P>&, Node&, SyncToken, Effects<P>&)", "",
                kHandles<Row, P, HandlerKind::kInput, SyncToken>);
// The protocol's own [invariants](#invariants). A specialization of `InvariantsOf<P>` does the same
// from another header.
STAMPEDE_TYPE(Invariants, "using Invariants = InvariantSet<P, ...>",
              "those of InvariantsOf<P>, if any", std::is_class_v<typename T::Invariants>);

// --- Clients ---

// A [workload](workloads.md) of the harness, which supplies the other members of this section.
STAMPEDE_MEMBER(
    kWorkload,
    "static constexpr harness::WorkloadSpec kWorkload, in a struct that derives from "
    "harness::WithWorkload<P>",
    "", requires { requires std::same_as<decltype(T::kWorkload), const decltype(T::Harness())>; });
// The replicas that the harness's clients ask. With the second parameter, writes can go to a source
// and reads to a table.
STAMPEDE_MEMBER(Servers, "static ReplicaSet Servers(const Context<P>& [, const Operation&])",
                "all replicas",
                kFits<Row, T, ReplicaSet(const Context<P>&)> ||
                    kFits<Row, T, ReplicaSet(const Context<P>&, const Operation&)>);
// The state of one client. It needs Operation, Result, and a Step or OnInvoke.
STAMPEDE_TYPE(Client, "struct Client, default constructible", "no clients",
              HasDefault<typename T::Client>);
// What a user asks of a client.
STAMPEDE_TYPE(Operation, "using Operation = ...", "", std::is_object_v<typename T::Operation>);
// The response to an operation.
STAMPEDE_TYPE(Result, "using Result = ...", "", std::is_object_v<typename T::Result>);
// A client is given an operation.
STAMPEDE_MEMBER(
    OnInvoke, "static void OnInvoke(const StepContext<P>&, Client&, const Invoke<P>&, Effects<P>&)",
    "", has::Client<P>&& kHandles<Row, P, HandlerKind::kInput, Invoke<P>>);
// The types of operations, for `--mix` and DrawOperation.
STAMPEDE_TYPE(OperationKind, "enum class OperationKind, with EnumNames", "",
              NamedEnum<typename T::OperationKind>);
// Operation number `index`, from 1, of a client. Hunts need it, unless Operation is an empty
// struct. `key` may differ between the calls of a run, when the simulator draws until it gets a
// read or a retry. With only the overload for a kind, each run draws its own mix of kinds. With
// both, some runs do.
STAMPEDE_MEMBER(
    DrawOperation,
    "static Operation DrawOperation(const Cluster<P>&, std::uint64_t key, std::uint16_t client, "
    "std::uint64_t index [, OperationKind])",
    "",
    kFits<Row, T, Operation(const Cluster<P>&, std::uint64_t, std::uint16_t, std::uint64_t)> ||
        kFits<Row, T,
              Operation(const Cluster<P>&, std::uint64_t, std::uint16_t, std::uint64_t,
                        OperationKindOf<P>)>);
// An error if a user or scenario may not request the operation.
STAMPEDE_FUNCTION(absl::Status, ValidateOperation, (const Cluster<P>&, const Operation&),
                  "all are valid");
// Whether the operation changes nothing.
STAMPEDE_FUNCTION(bool, ReadsOnly, (const Operation&), "reads are not told from writes");
// How many operations a client can have outstanding, from 1 to 64. Each run draws a limit up to
// this. Steps identify operations by number (`Invoke::number`, `Effects::Return`).
STAMPEDE_CONSTANT(std::uint16_t, kMostOutstanding, 1);
// [Points drawn operations](#aim) at what clients have lately done. It is copied with the run.
STAMPEDE_TYPE(Aim, "class Aim", "", std::is_class_v<typename T::Aim>);

// --- Faults ---

// The faults that the protocol survives. A field that is left out keeps its default. `byzantine`
// says how many replicas [may lie](byzantine.md).
STAMPEDE_FUNCTION(FaultBudget, Budget, (const Cluster<P>&),
                  "any minority crashes permanently, and any replica restarts with its disk");
// Whether the protocol survives these losses at once. By default, all replicas that are down or
// recovering count while one reports `recovering`. A majority of reported `voters` must remain in
// any case.
STAMPEDE_FUNCTION(bool, WithinFaultModel,
                  (const Cluster<P>&, std::span<const Replica>, const ReplicaLosses&),
                  "no more permanent crashes than Budget allows");
// `Network::kOrdered` gives [connections as in TCP](profiles.md).
STAMPEDE_CONSTANT(Network, kNetwork, Network::kUnordered);
// The invariants that hold even if disks lose or corrupt synced data.
STAMPEDE_MEMBER(
    kHoldsBeyondFaultModel, "static constexpr auto kHoldsBeyondFaultModel = Names(...)", "",
    requires { std::string_view(*(&T::kHoldsBeyondFaultModel)->begin()); });
// Changes a message of a Byzantine replica as the random bits say, without forging what others have
// signed.
STAMPEDE_FUNCTION(void, Lie,
                  (const Context<P>&, const Replica&, NodeId to, std::uint64_t bits, Message&), "");

// --- Liveness ---

// The longest time that a node normally waits before it reacts to a silent node. It scales
// permanent faults, the time for which leaders must stay stable, and the [liveness](liveness.md)
// bound.
STAMPEDE_FUNCTION(Duration, Timeout, (const Cluster<P>&), "100 ms");
// How long recovery after healing may take, if messages take up to `latency`. 30 s are always
// allowed. An error says why these timers promise no liveness. A hunt then draws other timers, or
// says that it does not check liveness.
STAMPEDE_FUNCTION(absl::StatusOr<Duration>, LivenessBound, (const Cluster<P>&, Duration latency),
                  "UsualLivenessBound of Timeout");
// Under permanent faults: the `members` that must make progress together, or none. They must serve
// their clients, and their terms and leaders must stop changing. core/connectivity.h has the usual
// conditions.
STAMPEDE_MEMBER(CanProgress,
                "static ReplicaSet CanProgress(const Cluster<P>&, ReplicaSet members, const "
                "Connectivity& [, std::span<const ReplicaSummary>])",
                "ConnectedMajority",
                kFits<Row, T, ReplicaSet(const Cluster<P>&, ReplicaSet, const Connectivity&)> ||
                    kFits<Row, T,
                          ReplicaSet(const Cluster<P>&, ReplicaSet, const Connectivity&,
                                     std::span<const ReplicaSummary>)>);
// Under permanent faults, a client must get a response if it can reach all of these.
STAMPEDE_FUNCTION(ReplicaSet, NeededByClients,
                  (const Cluster<P>&, ReplicaSet progressing, ReplicaSet leaders),
                  "the leaders, or else all that make progress");
// Work that the replica must finish after healing, such as "let go of its log", or "".
STAMPEDE_FUNCTION(std::string_view, Pending, (const Context<P>&, const Replica&), "");
// After healing, every member catches up with the `committed` of the others. A replicated log
// implies it.
STAMPEDE_CONSTANT(bool, kConverges, false);
// Terms advance even without faults, as in a blockchain. `stability` is then off, and replicas
// converge by `committed`, not by their terms and states.
STAMPEDE_CONSTANT(bool, kRotatesLeaders, false);
// How many timeouts a group may be without a leader, and whether a leader stays while no fault
// occurs. It needs Summarize, and a protocol without kLayout.
STAMPEDE_FUNCTION(LeaderBounds, BoundsOfLeaders, (const Cluster<P>&), "");
// Whether the operation may depose the leader, as a transfer does. BoundsOfLeaders pause for it.
STAMPEDE_FUNCTION(bool, MovesLeader, (const Operation&), "");

// --- Reports ---

// [What a replica reports](node-reports.md). It turns on the standard checks.
STAMPEDE_FUNCTION(ReplicaSummary, Summarize, (const Context<P>&, const Replica&),
                  "serving, in term 0");
// The [guarantees](guarantees.md) whose violation fails a run, as in
// `{Guarantee::kMonotonicTerms}`.
STAMPEDE_CONSTANT(Guarantees, kGuarantees, );
// The guarantees that are not checked. Violating one that is neither declared nor waived makes the
// result undecided.
STAMPEDE_CONSTANT(Guarantees, kWaives, );
// For changing membership: the members of the replica's group. If the protocol also has Pending, a
// replica must not remain a member of an earlier epoch after healing.
STAMPEDE_FUNCTION(ReplicaSet, MembersOf, (const Replica&), "all replicas");
// A digest of the replicated state. After healing, the running replicas of a group must reach the
// same one. With the invariant SameStates, the digests at one `committed` must always agree.
STAMPEDE_FUNCTION(std::uint64_t, StateDigest, (const Replica&), "states need not agree");
// Whether a replica makes its term durable before other nodes hear of it.
STAMPEDE_FUNCTION(bool, KeepsTerm, (const Cluster<P>&), "false");
// A few numbers that cover all replica state which invariants read.
STAMPEDE_TYPE(ObservableState, "struct ObservableState, with operator==", "",
              std::equality_comparable<typename T::ObservableState>);
// Invariants with `Scope::kState` skip a step that leaves the result unchanged.
STAMPEDE_FUNCTION(ObservableState, Observe, (const Replica&), "every step is checked");
// [Points that runs should reach](your-own-protocol.md#coverage-marks), for `Effects::Note`.
STAMPEDE_TYPE(Mark, "enum class Mark, with EnumNames", "", NamedEnum<typename T::Mark>);
// The marks that the progress line counts, with their labels.
STAMPEDE_MEMBER(
    kHighlights, "static constexpr std::array<std::pair<Mark, std::string_view>, N> kHighlights",
    "", requires {
      { (&T::kHighlights)->begin()->first } -> std::convertible_to<MarkOf<P>>;
      { (&T::kHighlights)->begin()->second } -> std::convertible_to<std::string_view>;
    });
// The statuses of a replica. Runs count their changes.
STAMPEDE_TYPE(Status, "enum class Status, with EnumNames", "", NamedEnum<typename T::Status>);
// The replica's status. Status and StatusOf need each other.
STAMPEDE_FUNCTION(Status, StatusOf, (const Replica&), "");

// --- Roles and groups ---

// [The roles](groups-and-parts.md), with the number, sizes and faults of their groups. The defaults
// of Budget, WithinFaultModel and CanProgress then follow from the groups.
STAMPEDE_MEMBER(
    kLayout, "static constexpr LayoutRole kLayout[]", "all replicas are one group",
    requires { std::span<const LayoutRole>(*&T::kLayout); });
// The faults that one group survives. It needs kLayout.
STAMPEDE_FUNCTION(FaultBudget, GroupBudget, (const Cluster<P>&, const ReplicaGroup&), "");
// CanProgress for one group, or nothing if it promises nothing. It needs kLayout. By default, as
// many members as its budget leaves must reach each other.
STAMPEDE_FUNCTION(std::optional<ReplicaSet>, GroupCanProgress,
                  (const Cluster<P>&, const ReplicaGroup&, ReplicaSet members, const Connectivity&,
                   std::span<const ReplicaSummary>),
                  "");

// --- Names and settings ---

// The name in files and on the command line.
STAMPEDE_MEMBER(
    kName, "static constexpr std::string_view kName", "the type's name in lower case",
    requires { std::string_view(*&T::kName); });
// The name in summaries.
STAMPEDE_MEMBER(
    kTitle, "static constexpr std::string_view kTitle", "kName",
    requires { std::string_view(*&T::kTitle); });
// The settings of a run, with defaults. Without it, a protocol with a Defect has the field
// `defect`.
STAMPEDE_TYPE(Config, "struct Config, default constructible", "", HasDefault<typename T::Config>);
// An error if the cluster cannot be run.
STAMPEDE_FUNCTION(absl::Status, Validate, (const Cluster<P>&), "every cluster is valid");
// Draws the settings that a hunt varies between runs. The user's fixed settings win, and a hunt
// draws again until Validate accepts the cluster. With the third parameter it can fit the rest to
// them.
STAMPEDE_MEMBER(Vary, "static void Vary(std::uint64_t key, Cluster<P>& [, const FixedSettings&])",
                "all runs have the same Config",
                kFits<Row, T, void(std::uint64_t, Cluster<P>&)> ||
                    kFits<Row, T, void(std::uint64_t, Cluster<P>&, const FixedSettings&)>);
// [Unusual settings](profiles.md#knobs) under which the protocol must still be correct. A hunt
// draws which are on in each run, and steps ask `context.IsOn(Knob::kSmallBatches)`.
STAMPEDE_TYPE(Knob, "enum class Knob, with EnumNames for at most 64", "",
              NamedEnum<typename T::Knob>&& EnumCount<typename T::Knob>() <= 64);
// Planted defects. The first name is "none". A Config needs a field `defect` of this type, or of
// `DefectSet<Defect>` to plant several at once.
STAMPEDE_TYPE(Defect, "enum class Defect, with EnumNames", "", NamedEnum<typename T::Defect>);
// Describes each planted defect. By default they only have names.
STAMPEDE_FUNCTION(std::span<const DefectInfo>, Defects, (), "");
// Raise it when steps change, so that stored traces replay past the differences.
STAMPEDE_CONSTANT(std::uint32_t, kBehaviour, 0);
// How many earlier values of kBehaviour a [server](serving.md) accepts from its peers.
STAMPEDE_CONSTANT(std::uint32_t, kEarlierPeerBehaviours, 0);
// The oldest and the newest version. Hunts then [upgrade nodes](upgrades.md).
STAMPEDE_CONSTANT(Versions, kVersions, );
// How a scenario describes a disk that a replica starts from. By default it gives a Durable, field
// by field.
STAMPEDE_TYPE(GivenDisk, "struct GivenDisk, default constructible", "",
              HasDefault<typename T::GivenDisk>);
// The disks of all replicas, from those that a scenario describes.
STAMPEDE_MEMBER(MakeDisks,
                "static absl::StatusOr<std::vector<Durable>> MakeDisks(const Cluster<P>&, const "
                "std::map<NodeId, GivenDisk>&)",
                "",
                kFits<Row, T,
                      absl::StatusOr<std::vector<DurableOf<P>>>(
                          const Cluster<P>&, const std::map<NodeId, GivenDisk>&)>);

// --- Exhaustive search and live objects ---

// `explore --order best` prefers states with a higher score.
STAMPEDE_FUNCTION(int, Score, (std::span<const Replica>), "");
// A feature that is correct only if clocks measure real time, such as "leases", or "". An
// [exhaustive search](exploring.md) does not model time, and refuses such a cluster.
STAMPEDE_FUNCTION(std::string_view, NeedsDurations, (const Cluster<P>&), "");
// False if copies of a state would share data that steps change, as through a `shared_ptr`. Runs
// are then repeated from the start instead of forked.
STAMPEDE_CONSTANT(bool, kForkable, true);
// Destroys a replica's live objects before it restarts and when the run ends. The call counts as a
// step of the node.
STAMPEDE_FUNCTION(void, End, (Replica&), "");

// --- A replicated log ---

// The content of a log entry. It turns on the generic log invariants, which need the rest of this
// section, StateDigest, ReadsOnly and a `SpecificationOf<P>` (invariants/decided_log.h).
STAMPEDE_TYPE(LoggedOperation, "using LoggedOperation = ...", "",
              std::is_object_v<typename T::LoggedOperation>);

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace stampede::internal::protocol_rows

#undef STAMPEDE_SCOPE
#define STAMPEDE_SCOPE                                         \
  using Message = typename MessageOr<P>::Type;                 \
  using Replica = typename ReplicaOr<P>::Type;                 \
  using LoggedOperation = typename LoggedOperationOr<P>::Type; \
  using RequestId = typename RequestIdOr<P>::Type;             \
  using Operation = OperationOf<P>;

// These names are free in a protocol without a log.
namespace stampede::internal::log_rows {

STAMPEDE_BEGIN_TABLE();

// Copies of a request have the same id. An entry that no client requested has `RequestId()`. If the
// id has integer fields `client` and `request`, a client's requests must grow from 1.
STAMPEDE_TYPE(RequestId, "struct RequestId, with operator==", "",
              std::equality_comparable<typename T::RequestId>);
// A hash of entries 1 to n, for n from FirstHeld - 1 on.
STAMPEDE_FUNCTION(std::uint64_t, ChainAt, (const Replica&, std::uint64_t n), "");
// The first entry that has not been dropped, or one past the last. A step may drop the entries that
// it executes. If no replica holds them then, the run is undecided.
STAMPEDE_FUNCTION(std::uint64_t, FirstHeld, (const Replica&), "");
// The operation of entry n.
STAMPEDE_FUNCTION(LoggedOperation, OperationAt, (const Replica&, std::uint64_t n), "");
// The request id of entry n.
STAMPEDE_FUNCTION(RequestId, RequestAt, (const Replica&, std::uint64_t n), "");
// The id of the client's latest operation. With several outstanding, it takes the number of the one
// just invoked.
STAMPEDE_MEMBER(RequestOf, "static RequestId RequestOf(const Client& [, OperationNumber])", "",
                kFits<Row, T, RequestId(const ClientOf<P>&, OperationNumber)> ||
                    (protocol_rows::declared::kMostOutstanding<P> == 1 &&
                     kFits<Row, T, RequestId(const ClientOf<P>&)>));
// Optional. The response to a client in a message, so that it is checked when it is sent.
STAMPEDE_FUNCTION(std::optional<Answer<P>>, AnswerIn, (const Message&),
                  "responses are checked when clients accept them");
// Optional. Whether the entry holds what the client asked for. Without it, only `linearizability`
// notices an operation that changed on its way into the log.
STAMPEDE_FUNCTION(bool, IsEntryOf, (const LoggedOperation&, const Operation&),
                  "`commit-order` trusts the log");

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace stampede::internal::log_rows

#undef STAMPEDE_SCOPE
#define STAMPEDE_SCOPE using Operation = OperationOf<P>;

namespace stampede::internal::aim_rows {

STAMPEDE_BEGIN_TABLE();

// --- Aim ---

// Required. A run begins. `aims` is false in scenarios and traces that need operations as they were
// drawn.
STAMPEDE_METHOD(void, Start, (const Cluster<P>&, std::uint64_t key, bool aims), "");
// Required. Changes an operation that was drawn.
STAMPEDE_METHOD(void, Point, (std::uint16_t client, std::uint64_t index, Operation&), "");
// Required. Follows each step of a client.
STAMPEDE_METHOD(void, Learn, (std::uint16_t client, const Input<P>&, const Effects<P>&), "");
// After healing, a client that gives up tries again with an operation that is like the first.
STAMPEDE_METHOD(bool, AreAlike, (const Operation&, const Operation&) const, "");

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace stampede::internal::aim_rows

#undef STAMPEDE_SCOPE

namespace stampede::internal {
namespace has = protocol_rows::has;
namespace declared = protocol_rows::declared;
}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_PROTOCOL_MEMBERS_H_
