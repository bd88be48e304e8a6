// Traits that protocol_check.h uses to inspect the members of a protocol.
#ifndef STAMPEDE_CORE_INTERNAL_PROTOCOL_MEMBERS_H_
#define STAMPEDE_CORE_INTERNAL_PROTOCOL_MEMBERS_H_

#include <concepts>
#include <cstdint>
#include <tuple>
#include <variant>

#include "stampede/core/cluster.h"
#include "stampede/core/effects.h"
#include "stampede/core/fields.h"
#include "stampede/core/internal/handlers.h"
#include "stampede/core/internal/member_probe.h"
#include "stampede/core/internal/protocol_types.h"

namespace stampede::internal {

STAMPEDE_MEMBER_PROBE(BoundsOfLeaders);
STAMPEDE_MEMBER_PROBE(Budget);
STAMPEDE_MEMBER_PROBE(CanProgress);
STAMPEDE_MEMBER_PROBE(Defects);
STAMPEDE_MEMBER_PROBE(GroupBudget);
STAMPEDE_MEMBER_PROBE(GroupCanProgress);
STAMPEDE_MEMBER_PROBE(IsEntryOf);
STAMPEDE_MEMBER_PROBE(KeepsTerm);
STAMPEDE_MEMBER_PROBE(Lie);
STAMPEDE_MEMBER_PROBE(LivenessBound);
STAMPEDE_MEMBER_PROBE(MembersOf);
STAMPEDE_MEMBER_PROBE(MovesLeader);
STAMPEDE_MEMBER_PROBE(NeededByClients);
STAMPEDE_MEMBER_PROBE(NeedsDurations);
STAMPEDE_MEMBER_PROBE(NewReplica);
STAMPEDE_MEMBER_PROBE(ObservableState);
STAMPEDE_MEMBER_PROBE(Observe);
STAMPEDE_MEMBER_PROBE(Pending);
STAMPEDE_MEMBER_PROBE(Status);
STAMPEDE_MEMBER_PROBE(StatusOf);
STAMPEDE_MEMBER_PROBE(Summarize);
STAMPEDE_MEMBER_PROBE(Timeout);
STAMPEDE_MEMBER_PROBE(Validate);
STAMPEDE_MEMBER_PROBE(ValidateOperation);
STAMPEDE_MEMBER_PROBE(Vary);
STAMPEDE_MEMBER_PROBE(WithinFaultModel);
STAMPEDE_MEMBER_PROBE(kHighlights);
STAMPEDE_MEMBER_PROBE(kHoldsBeyondFaultModel);
STAMPEDE_MEMBER_PROBE(kMostOutstanding);
STAMPEDE_MEMBER_PROBE(kName);
STAMPEDE_MEMBER_PROBE(kNetwork);
STAMPEDE_MEMBER_PROBE(kTitle);

template <class P>
inline constexpr bool kHasClient = requires {
  typename P::Client;
};

template <class P>
inline constexpr bool kDrawsOperationOfKind = requires(const Cluster<P>& cluster,
                                                       std::uint64_t number, std::uint16_t client,
                                                       OperationKindOf<P> kind) {
  typename P::OperationKind;
  { P::DrawOperation(cluster, number, client, number, kind) } -> std::same_as<OperationOf<P>>;
};

// Whether a part takes the steps of this node type. core/parts/part.h specializes it.
template <class Node>
inline constexpr bool kIsSteppedByPart = false;

// Whether P has a Step or handlers for this node type, or for every alternative if it is a variant.
template <class P, class Node>
inline constexpr bool kTakesSteps =
    StepsNode<P, Node> || HandlesInputs<P, Node> || kIsSteppedByPart<Node>;
template <class P, class... Kinds>
inline constexpr bool kTakesSteps<P, std::variant<Kinds...>> =
    StepsNode<P, std::variant<Kinds...>> || HandlesInputs<P, std::variant<Kinds...>> ||
    (kTakesSteps<P, Kinds> && ...);

// Whether this node type handles the message. A Step counts as handling every message.
template <class P, class Node, class Message>
inline constexpr bool kTakesMessage = StepsNode<P, Node> || HandlesMessage<P, Node, Message>;
template <class P, class... Kinds, class Message>
inline constexpr bool kTakesMessage<P, std::variant<Kinds...>, Message> =
    StepsNode<P, std::variant<Kinds...>> || HandlesMessage<P, std::variant<Kinds...>, Message> ||
    (kTakesMessage<P, Kinds, Message> || ...);

// Whether this node type handles timers of this type.
template <class P, class Node, class Timer>
inline constexpr bool kTakesTimer = StepsNode<P, Node> || HandlesTimerOf<P, Node, Timer>;
template <class P, class... Kinds, class Timer>
inline constexpr bool kTakesTimer<P, std::variant<Kinds...>, Timer> =
    StepsNode<P, std::variant<Kinds...>> || HandlesTimerOf<P, std::variant<Kinds...>, Timer> ||
    (kTakesTimer<P, Kinds, Timer> || ...);
// Whether some node handles each type of timer.
template <class P, class Timer>
inline constexpr bool kTimersAreTaken =
    TimerKinds<Timer>::kNames.empty() || kTakesTimer<P, typename P::Replica, Timer> ||
    kTakesTimer<P, ClientOf<P>, Timer>;
template <class P, class... Timers>
inline constexpr bool kTimersAreTaken<P, std::variant<Timers...>> = (kTimersAreTaken<P, Timers> &&
                                                                     ...);

template <class T>
inline constexpr bool kAllHaveFields = false;
template <class... Ts>
inline constexpr bool kAllHaveFields<std::variant<Ts...>> = (HasFields<Ts> && ...);

// All types of P that carry data; empty if P lacks Message or Replica.
template <class P>
struct DataOf {
  using Type = std::tuple<>;
};
template <class P>
requires requires {
  typename P::Message;
  typename P::Replica;
}
struct DataOf<P> {
  using Type = std::tuple<typename P::Message, typename P::Replica, ClientOf<P>, ConfigOf<P>,
                          DurableOf<P>, OperationOf<P>, ResultOf<P>,
                          std::conditional_t<kHasTimerValues<P>, TimerOf<P>, bool>>;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_INTERNAL_PROTOCOL_MEMBERS_H_
