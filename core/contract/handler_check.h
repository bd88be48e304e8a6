// Checks a protocol's Step and handlers. They are overloaded, so one may be right and another
// mistyped.
#ifndef STAMPEDE_CORE_CONTRACT_HANDLER_CHECK_H_
#define STAMPEDE_CORE_CONTRACT_HANDLER_CHECK_H_

#include <concepts>
#include <cstdint>
#include <type_traits>
#include <variant>

#include "stampede/core/contract/cluster.h"
#include "stampede/core/contract/handlers.h"
#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/contract/table.h"
#include "stampede/core/effects.h"
#include "stampede/core/fields.h"

namespace stampede::internal {

// --- Each overload can be called ---

enum class HandlerKind : std::uint8_t {
  kStep,     // (Context, node, event, effects)
  kInput,    // (StepContext, node, event, effects), unless the node has a Step
  kMessage,  // like kInput, with the sender before the event
  kOfPart,   // like kInput, but for each kind of a variant, and beside a Step too
};

template <class T>
struct AlternativesOf {
  using Type = TypeList<T>;
};
template <class... Ts>
struct AlternativesOf<std::variant<Ts...>> {
  using Type = TypeList<Ts...>;
};

// The overloads of the handler of `Row`, for each node type and each of the `Events`.
template <class Row, class P, HandlerKind kKind, class Events>
class Overloads;
template <class Row, class P, HandlerKind kKind, class... Events>
class Overloads<Row, P, kKind, TypeList<Events...>> {
 public:
  // Whether some overload is called, and none is recognizably meant for a node but never called.
  static constexpr bool AreRight() { return Check(typename AlternativesOf<Replica>::Type()); }

 private:
  using Replica = typename P::Replica;
  using Call = MemberCall<Row, P&>;
  using Any = AnyArgument;
  struct Unrelated {};
  static constexpr bool kYieldsToStep =
      kKind == HandlerKind::kInput || kKind == HandlerKind::kMessage;
  // As in StepNode: if the variant takes inputs, its kinds get none.
  static constexpr bool kIsWhole =
      kKind != HandlerKind::kOfPart && (StepsNode<P, Replica> || HandlesInputs<P, Replica>);

  template <class Node, class Event>
  static constexpr bool Fits() {
    if constexpr (kKind == HandlerKind::kMessage) {
      return kFits<Row, P, void(const StepContext<P>&, Node&, NodeId, const Event&, Effects<P>&)>;
    } else {
      using Scene = std::conditional_t<kKind == HandlerKind::kStep, Context<P>, StepContext<P>>;
      return kFits<Row, P, void(const Scene&, Node&, const Event&, Effects<P>&)>;
    }
  }

  // Whether an overload takes these arguments, and is no template for any node or event.
  template <class Node, class Event, class... Args>
  static constexpr bool Has() {
    return requires {
      requires Takes<Call, Args&...> && !Takes<Call, Swapped<Args, Node, Unrelated>&...>;
      requires std::same_as<Event, Any> || !Takes<Call, Swapped<Args, Event, Unrelated>&...>;
    };
  }
  // C++ cannot list overloads. These are the right parameters with one missing, extra or moved.
  template <class Node, class Event,
            class Key = std::conditional_t<(sizeof...(Events) > 1), Event, Any>>
  static constexpr bool IsMeantFor() {
    return Has<Node, Key, Node>() || Has<Node, Key, Node, Key>() ||
           Has<Node, Key, Node, Key, Any>() || Has<Node, Key, Node, Any, Key, Any>() ||
           Has<Node, Key, Any, Node>() || Has<Node, Key, Any, Node, Key>() ||
           Has<Node, Key, Any, Node, Key, Any>() || Has<Node, Key, Any, Node, Any, Key>() ||
           Has<Node, Key, Any, Node, Any, Key, Any>() || Has<Node, Key, Any, Node, Key, Any, Any>();
  }

  // `Taker` gets the inputs of `Node`.
  template <class Node, class Taker, class Event>
  static constexpr bool IsMistyped() {
    if constexpr (kYieldsToStep && StepsNode<P, Taker>) {
      return false;
    } else if constexpr (Fits<Taker, Event>()) {
      return false;
    } else {
      return IsMeantFor<Node, Event>();
    }
  }
  // Beside a Step, a function with the name of a handler is the protocol's own business.
  template <class Node>
  static constexpr bool Explains() {
    if constexpr (kYieldsToStep && StepsNode<P, Node>) {
      return (IsMeantFor<Node, Events>() || ...);
    } else {
      return (Fits<Node, Events>() || ...);
    }
  }
  template <class Node, class Taker>
  static constexpr bool kIsMistyped = (IsMistyped<Node, Taker, Events>() || ...);

  template <class... Kinds>
  static constexpr bool Check(TypeList<Kinds...>) {
    using Client = ClientOf<P>;
    if constexpr (kYieldsToStep && (StepsNode<P, Replica> || (StepsNode<P, Kinds> && ...)) &&
                  (std::same_as<Client, NoClient> || StepsNode<P, Client>)) {
      return true;
    } else {
      return (Explains<Client>() || ... ||
              Explains<std::conditional_t<kIsWhole, Replica, Kinds>>()) &&
             !(kIsMistyped<Client, Client> || ... ||
               kIsMistyped<Kinds, std::conditional_t<kIsWhole, Replica, Kinds>>);
    }
  }
};

// `Event` may be a variant, whose alternatives have their own overloads.
template <class Row, class P, HandlerKind kKind, class Event>
inline constexpr bool kHandles =
    Overloads<Row, P, kKind, typename AlternativesOf<Event>::Type>::AreRight();

// --- Each input is handled ---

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

// Never defined. A static_assert cannot name a type, but the error about this one does.
template <class Message>
struct NoNodeHasOnMessageFor;
// Not constexpr, so that clang reports one error and not one for each caller.
template <class Message>
void ReportUntaken() {
  static_assert(sizeof(NoNodeHasOnMessageFor<Message>) > 0,  // no OnMessage handler for this type
                "no OnMessage handler for this message");
}

// Whether some node handles the message.
template <class P, class Message>
constexpr bool IsTaken() {
  if constexpr (requires { Message::kIsNeverSent; } ||
                kTakesMessage<P, typename P::Replica, Message> ||
                kTakesMessage<P, ClientOf<P>, Message>) {
    return true;
  } else {
    static_cast<void>(&ReportUntaken<Message>);
    return false;
  }
}
template <class P, class Messages>
inline constexpr bool kAllAreTaken = false;
template <class P, class... Messages>
inline constexpr bool kAllAreTaken<P, std::variant<Messages...>> = (IsTaken<P, Messages>() && ...);

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_HANDLER_CHECK_H_
