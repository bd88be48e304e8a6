// The network names every sent message, applies the adversary's decision, and keeps the message
// until it arrives. It handles envelopes; sim/typed/network.h stores their bodies.
//
// An ordered network has one TCP-like connection for each pair of nodes. Each direction is first
// in, first out: a delayed or held message blocks later ones, and no message is duplicated. A
// connection breaks if a message is dropped, is sent over a cut link, or finds its receiver down.
// Then all its messages in flight are lost, in both directions, and the next message opens a new
// connection. A crash loses the messages on their way to the node. Messages that the node had sent
// still arrive, before those of its next incarnation. A protocol can ask to be told of both:
// ConnectionBroke in core/contract/network.h.
//
// An object store is called over HTTP, where each attempt of a call has its own connection. So on
// its links, messages overtake each other and are lost one by one, even in an ordered network.
#ifndef STAMPEDE_SIM_ENGINE_ANY_NETWORK_H_
#define STAMPEDE_SIM_ENGINE_ANY_NETWORK_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "absl/base/attributes.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/engine/connections.h"
#include "stampede/sim/engine/event_queue.h"
#include "stampede/sim/engine/send_counters.h"
#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/names.h"
#include "stampede/sim/observer.h"
#include "stampede/sim/run_options.h"

namespace stampede {

class AnyNetwork {
 public:
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};

  struct Envelope {
    MessageName name;
    std::uint64_t packed_name = 0;
    std::uint64_t sent_in_step = 0;  // the latest step of the run when it left
    std::uint64_t cause = 0;  // the step that sent it, which is earlier if it waited for a sync
    std::uint32_t body = 0;   // where the message's value is stored. No two envelopes share it
    std::uint32_t next_free = kNone;
    std::uint32_t receiver = 0;  // the slot of name.to
    bool in_flight = false;  // false once delivered or dropped, even if its event is still queued
    bool held = false;
    bool follows = false;  // held only because an earlier message on its link is held
  };

  // Not inline, so that the source of a protocol does not compile them.
  AnyNetwork();
  AnyNetwork(const AnyNetwork&);
  AnyNetwork& operator=(const AnyNetwork&);
  ~AnyNetwork();

  void Start(const NodeSlots& slots, std::size_t types, const NetworkOptions& options);
  // `types` has an entry for each type of message, and outlives the network.
  void NeverDuplicate(std::span<const bool> types) { arrives_once_ = types; }
  // Call it after Start().
  void SetObjectStores(const ClusterLayout& layout);
  bool ordered() const { return options_.ordered; }
  // Whether the message's link keeps its order.
  bool IsOrdered(const MessageName& name) const { return options_.ordered && !IsOfStore(name); }

  // See Envelope.
  struct SendSteps {
    std::uint64_t latest = 0;
    std::uint64_t cause = 0;
  };
  // The state of the run that Send() needs.
  struct SendContext {
    Time now;
    SendSteps steps;
    bool is_quiet = false;  // the adversary is not asked
    const FaultState& faults;
    bool faults_strike = true;  // false only if not faults.StrikesMessages()
  };
  struct Sent {
    MessageFault fault;          // as the adversary chose it
    std::uint32_t body = kNone;  // where the caller must store the message, unless it is lost
    std::uint32_t copy = kNone;  // likewise for a duplicate
  };

  // Sends a message of the given type. REQUIRES: both nodes exist.
  ABSL_ATTRIBUTE_ALWAYS_INLINE Sent Send(NodeId from, NodeId to, std::uint8_t type,
                                         const SendContext& at, AnyAdversary& adversary,
                                         ObserverRef& observer, EventQueue& queue) {
    const std::size_t sender = slots_.SlotOf(from);
    const std::size_t receiver = slots_.SlotOf(to);
    const MessageName name{type, from, to, sends_.Next(sender, receiver, type), 0};
    Time arrival = at.now;
    if (at.faults_strike) {
      if (at.faults.IsCut(sender, receiver) ||
          (!at.faults.lossy_links().empty() && IsLostByChance(name, at.faults, queue))) {
        LoseOnCutLink(name, at.now, observer, queue);
        return {};
      }
      arrival = arrival + at.faults.node(sender).slow + at.faults.node(receiver).slow +
                at.faults.SlownessOf(sender, receiver);
    }
    const std::uint64_t packed_name = name.Packed();
    const MessageFault fault = at.is_quiet ? MessageFault() : adversary.OnSend(name);
    const std::uint64_t draw = queue.DrawOf(packed_name);
    arrival = arrival + Duration(Between(Mix(draw, 1), options_.latency_min.microseconds(),
                                         options_.latency_max.microseconds()));
    if (!fault.quiet() || options_.ordered || observer.observes()) [[unlikely]]
      return SendUnusually(name, fault, arrival + fault.delay, at.steps, observer, queue);
    const std::uint32_t index = Enclose(name, packed_name, receiver, at.steps);
    const std::uint32_t body = envelopes_[index].body;
    queue.ScheduleDrawn(arrival, draw, EventKind::kMessage, index);
    return {.fault = {}, .body = body};
  }

  const Envelope& operator[](std::uint32_t index) const { return envelopes_[index]; }

  // Removes a message whose event is due and frees its envelope. The content stays valid until the
  // next send. Returns false if the message was already removed.
  bool Arrive(std::uint32_t index) {
    Envelope& envelope = envelopes_[index];
    Free(index);
    if (!envelope.in_flight) return false;
    --in_flight_;
    envelope.in_flight = false;
    return true;
  }
  // Removes a message before its event is due. A held message has no event, so its envelope is
  // freed now. Any other is freed by Arrive().
  void TakeOut(std::uint32_t index);
  // Like TakeOut(), for a message that a command drops. Breaks an ordered connection.
  void Lose(std::uint32_t index, Time now, ObserverRef& observer, EventQueue& queue);

  // For messages that IsOrdered():

  // Called when the event of `index` is due. Swaps the oldest message of the link into slot `index`
  // and removes it from the connection. REQUIRES: the message at `index` is in flight.
  void PutOldestFirst(std::uint32_t index);
  // Whether the message is the oldest in flight on its link.
  bool IsOldest(std::uint32_t index) const;
  // The oldest message in flight on the link of `name`, if there is one.
  std::optional<MessageName> OldestBeside(const MessageName& name) const;
  // Like TakeOut(), for the oldest message of a link when a command delivers it. Releases the
  // messages that it blocked.
  void TakeOutOldest(std::uint32_t index, Time now, EventQueue& queue);
  // Breaks the connection that has lost this message: those in flight are lost too, in both
  // directions.
  void Break(MessageName lost, Time now, ObserverRef& observer, EventQueue& queue);
  // Loses all messages in flight to a node that crashes.
  void LoseAllTo(NodeId node, Time now, ObserverRef& observer, EventQueue& queue);

  // Releases the held messages that `decider` releases, or all if it is null.
  void ReleaseHeld(const ReleasePoint& point, bool healed, Time now, Adversary* decider,
                   ObserverRef& observer, EventQueue& queue);
  // Releases one held message. On an ordered network it still waits for earlier held messages.
  void Release(std::uint32_t index, Time now, EventQueue& queue);

  // O(messages in flight).
  std::optional<std::uint32_t> Find(const MessageName& name) const;
  // Calls visit(name, held, sent_in_step) for every message in flight, in no particular order.
  template <class F>
  void ForEachInFlight(F&& visit) const {
    for (const Envelope& envelope : envelopes_) {
      if (envelope.in_flight) visit(envelope.name, envelope.held, envelope.sent_in_step);
    }
  }

  // Calls visit(body) for every message in flight to `to`, in no particular order.
  template <class F>
  void ForEachBodyTo(NodeId to, F&& visit) const {
    for (const Envelope& envelope : envelopes_) {
      if (envelope.in_flight && envelope.name.to == to) visit(envelope.body);
    }
  }

  // Calls visit(name, sent_in_step) for the held messages among those, that go to `to`.
  template <class F>
  void ForEachHeldTo(NodeId to, F&& visit) const {
    const std::size_t receiver = slots_.SlotOf(to);
    for (std::size_t word = receiver, first = 0; word < held_to_.size();
         word += slots_.nodes(), first += 64) {
      for (std::uint64_t bits = held_to_[word]; bits != 0; bits &= bits - 1) {
        const Envelope& envelope =
            envelopes_[first + static_cast<std::size_t>(std::countr_zero(bits))];
        visit(envelope.name, envelope.sent_in_step);
      }
    }
  }

  // How many messages of this type `from` has sent to `to`, whatever became of them.
  std::uint32_t CountSent(NodeId from, NodeId to, std::size_t type) const {
    return sends_.Count(slots_.SlotOf(from), slots_.SlotOf(to), type);
  }
  // The number of messages in flight, including held ones.
  std::size_t in_flight() const { return in_flight_; }
  std::size_t held() const { return held_.size(); }

 protected:
  Envelope& envelope(std::uint32_t index) { return envelopes_[index]; }

  // Set if the protocol has ConnectionBroke: its type, and a function that stores one as `body`.
  std::uint8_t notice_type_ = 0;
  void (*post_notice_)(AnyNetwork& network, std::uint32_t body) = nullptr;

 private:
  // Envelopes are used again, last freed first. Indices order events whose ties are equal, so
  // that order is part of a run's fingerprint.
  void Free(std::uint32_t index) {
    envelopes_[index].next_free = first_free_;
    first_free_ = index;
  }
  void AddEnvelope();
  ABSL_ATTRIBUTE_ALWAYS_INLINE std::uint32_t Enclose(const MessageName& name,
                                                     std::uint64_t packed_name,
                                                     std::size_t receiver, SendSteps steps) {
    if (first_free_ == kNone) [[unlikely]]
      AddEnvelope();
    ++in_flight_;
    const std::uint32_t index = first_free_;
    Envelope& envelope = envelopes_[index];
    first_free_ = envelope.next_free;
    envelope.name = name;
    envelope.packed_name = packed_name;
    envelope.sent_in_step = steps.latest;
    envelope.cause = steps.cause;
    envelope.receiver = static_cast<std::uint32_t>(receiver);
    envelope.in_flight = true;
    envelope.held = false;
    envelope.follows = false;
    return index;
  }
  std::uint32_t Enclose(const MessageName& name, SendSteps steps, bool held);
  void IndexAsHeld(std::uint32_t index, bool held);
  bool IsLostByChance(const MessageName& name, const FaultState& faults,
                      const EventQueue& queue) const;
  void LoseOnCutLink(const MessageName& name, Time now, ObserverRef& observer, EventQueue& queue);
  Sent SendUnusually(MessageName name, MessageFault fault, Time arrival, SendSteps steps,
                     ObserverRef& observer, EventQueue& queue);
  void SendOff(std::uint32_t index, Time now, EventQueue& queue);

  // For ordered networks:

  bool IsOfStore(const MessageName& name) const;
  Connections::Link& LinkOf(const MessageName& name);
  std::uint32_t SendInOrder(const MessageName& name, const MessageFault& fault, Time arrival,
                            SendSteps steps, ObserverRef& observer, EventQueue& queue);
  std::uint32_t Append(const MessageName& name, bool hold, Time arrival, SendSteps steps,
                       EventQueue& queue);
  bool IsNotice(const MessageName& name) const {
    return post_notice_ != nullptr && name.type == notice_type_;
  }
  void SendNotice(NodeId from, NodeId to, Time now, EventQueue& queue);
  // Whether an earlier message on this held message's link is held.
  bool IsKeptBack(std::uint32_t index);
  // Releases the messages on the link that are no longer blocked by a held message.
  void SendFollowers(const MessageName& name, Time now, EventQueue& queue);
  void LoseAll(NodeId from, NodeId to, ObserverRef& observer);

  NodeSlots slots_;
  NetworkOptions options_;
  std::span<const bool> arrives_once_;
  SendCounters sends_;
  std::vector<Envelope> envelopes_;
  std::uint32_t first_free_ = kNone;
  std::vector<std::uint32_t> held_;  // in the order in which they were held
  // For each 64 envelopes, a word for each receiver: its bits are the held ones.
  std::vector<std::uint64_t> held_to_;
  std::size_t in_flight_ = 0;
  Connections connections_;  // of an ordered network
  ReplicaSet stores_;        // whose links have no connection there
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_NETWORK_H_
