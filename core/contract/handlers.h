// Dispatches a node's input to P::Step, or to P's handler for that kind of input. core/protocol.h
// describes both.
#ifndef STAMPEDE_CORE_CONTRACT_HANDLERS_H_
#define STAMPEDE_CORE_CONTRACT_HANDLERS_H_

#include <concepts>
#include <variant>

#include "stampede/core/contract/cluster.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/effects.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/visit.h"

namespace stampede::internal {

// Whether P::Step takes a node of this type.
template <class P, class Node>
concept StepsNode = requires(const Context<P>& context, Node& self, const Input<P>& input,
                             Effects<P>& out) {
  P::Step(context, self, input, out);
};

template <class P, class Node>
concept HandlesStart = requires(const StepContext<P>& context, Node& self, const Boot<P>& boot,
                                Effects<P>& out) {
  P::OnStart(context, self, boot, out);
};
template <class P, class Node, class Message>
concept HandlesMessage = requires(const StepContext<P>& context, Node& self, NodeId from,
                                  const Message& message, Effects<P>& out) {
  P::OnMessage(context, self, from, message, out);
};
template <class P, class Node, class Timer>
concept HandlesTimerOf = requires(const StepContext<P>& context, Node& self, Timer timer,
                                  Effects<P>& out) {
  P::OnTimer(context, self, timer, out);
};
template <class P, class Node, class Timer>
inline constexpr bool kHandlesSomeTimer = HandlesTimerOf<P, Node, Timer>;
template <class P, class Node, class... Timers>
inline constexpr bool kHandlesSomeTimer<P, Node, std::variant<Timers...>> =
    (kHandlesSomeTimer<P, Node, Timers> || ...);
template <class P, class Node>
concept HandlesTimer = kHandlesSomeTimer<P, Node, TimerOf<P>>;
template <class P, class Node>
concept HandlesSynced = requires(const StepContext<P>& context, Node& self, SyncToken token,
                                 Effects<P>& out) {
  P::OnSynced(context, self, token, out);
};
template <class P, class Node>
concept HandlesInvoke = requires(const StepContext<P>& context, Node& self, const Invoke<P>& invoke,
                                 Effects<P>& out) {
  P::OnInvoke(context, self, invoke, out);
};

template <class P, class Node, class Message>
inline constexpr bool kHandlesOneOf = false;
template <class P, class Node, class... Messages>
inline constexpr bool kHandlesOneOf<P, Node, std::variant<Messages...>> =
    (HandlesMessage<P, Node, Messages> || ...);

// Whether P has handlers and no Step for this node type. Step has priority, so that a function
// which happens to be called OnTimer does not replace it.
template <class P, class Node>
concept HandlesInputs =
    !StepsNode<P, Node> && (kHandlesOneOf<P, Node, typename P::Message> || HandlesStart<P, Node> ||
                            HandlesTimer<P, Node> || HandlesInvoke<P, Node>);

// Calls P's handler for the input. Ignores the input if P has no such handler for this node.
template <class P, class Node>
class InputHandler {
 public:
  InputHandler(const Context<P>& context, Node& self, const Input<P>& input, Effects<P>& out)
      : context_(context, input.now, input.entropy), self_(self), out_(out) {}

  void operator()(const Boot<P>& boot) {
    if constexpr (HandlesStart<P, Node>) P::OnStart(context_, self_, boot, out_);
  }
  void operator()(const Receive<P>& receive) {
    internal::Visit([&](const auto& message) { this->OnMessage(receive.from, message); },
                    receive.message);
  }
  void operator()(const Expire<P>& expire) { OnTimer(expire.timer); }
  void operator()(const Synced& synced) {
    if constexpr (HandlesSynced<P, Node>) P::OnSynced(context_, self_, synced.token, out_);
  }
  void operator()(const Invoke<P>& invoke) {
    if constexpr (HandlesInvoke<P, Node>) P::OnInvoke(context_, self_, invoke, out_);
  }

 private:
  // Not in the lambda: there clang 14 looks for P::OnMessage even in a discarded statement.
  template <class Message>
  void OnMessage([[maybe_unused]] NodeId from, [[maybe_unused]] const Message& message) {
    if constexpr (HandlesMessage<P, Node, Message>)
      P::OnMessage(context_, self_, from, message, out_);
  }
  template <class... Timers>
  void OnTimer(const std::variant<Timers...>& timer) {
    internal::Visit([this](const auto& which) { this->OnTimer(which); }, timer);
  }
  template <class Timer>
  void OnTimer([[maybe_unused]] const Timer& timer) {
    if constexpr (HandlesTimerOf<P, Node, Timer>) P::OnTimer(context_, self_, timer, out_);
  }

  const StepContext<P> context_;
  Node& self_;
  Effects<P>& out_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_HANDLERS_H_
