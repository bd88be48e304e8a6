// The network of one protocol: AnyNetwork, and the values of the messages in flight.
#ifndef STAMPEDE_SIM_TYPED_NETWORK_H_
#define STAMPEDE_SIM_TYPED_NETWORK_H_

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "stampede/core/contract/network.h"
#include "stampede/sim/engine/any_network.h"

namespace stampede {

template <class Message>
class SimulatedNetwork : public AnyNetwork {
 public:
  void Start(const NodeSlots& slots, std::size_t types, const NetworkOptions& options) {
    AnyNetwork::Start(slots, types, options);
    bodies_.clear();
    body_count_ = 0;
    post_notice_ = nullptr;
    if (const auto notice = internal::NoticeOfBreak<Message>()) {
      notice_type_ = static_cast<std::uint8_t>(notice->index());
      post_notice_ = [](AnyNetwork& network, std::uint32_t place) {
        static_cast<SimulatedNetwork&>(network).NewBody(place) =
            *internal::NoticeOfBreak<Message>();
      };
    }
  }

  // The value of the message whose envelope has this `body`.
  Message& body(std::uint32_t place) { return bodies_[place]; }
  const Message& body(std::uint32_t place) const { return bodies_[place]; }
  // Like body(), for a place that AnyNetwork::Send() has just named.
  Message& NewBody(std::uint32_t place) {
    if (place >= body_count_) [[unlikely]]
      bodies_.resize(body_count_ = place + 1);
    return bodies_[place];
  }

  // Sends a message and returns the fault that the adversary chose. REQUIRES: both nodes exist.
  MessageFault Send(NodeId from, NodeId to, Message&& message, const SendContext& at,
                    AnyAdversary& adversary, ObserverRef& observer, EventQueue& queue) {
    const auto type = static_cast<std::uint8_t>(message.index());
    const Sent sent = AnyNetwork::Send(from, to, type, at, adversary, observer, queue);
    if (sent.copy != kNone) NewBody(sent.copy) = message;
    if (sent.body != kNone) NewBody(sent.body) = std::move(message);
    return sent.fault;
  }

  // An envelope with its message.
  template <class Value>
  struct Opened : Envelope {
    Value& message;
  };
  using InFlight = Opened<Message>;
  // The results are const, so that `auto&` binds to them.
  // NOLINTBEGIN(readability-const-return-type)
  const InFlight operator[](std::uint32_t index) {
    return {envelope(index), bodies_[envelope(index).body]};
  }
  const Opened<const Message> operator[](std::uint32_t index) const {
    const Envelope& found = AnyNetwork::operator[](index);
    return {found, bodies_[found.body]};
  }
  // NOLINTEND(readability-const-return-type)

 private:
  std::vector<Message> bodies_;
  std::uint32_t body_count_ = 0;  // bodies_.size() would divide
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_TYPED_NETWORK_H_
