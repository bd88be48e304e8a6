#include "stampede/posix/internal/datagram_socket.h"

#include <algorithm>

#include "stampede/posix/internal/process.h"

namespace stampede::posix::internal {

void DatagramSocket::Deliver(Process& process, NodeId from, std::uint16_t from_port,
                             std::uint16_t port, std::string_view bytes) {
  constexpr std::size_t kMostQueued = 256;  // as many small ones as the usual buffer of Linux holds
  const bool is_own = from == NodeId::Replica(process.env().self());
  for (int number = 0; number < process.descriptors(); ++number) {
    auto* const socket = process.Find<DatagramSocket>(number);
    if (socket == nullptr || socket->own.port != port) continue;
    const bool is_loopback =
        is_own && (socket->own.is_loopback() || socket->own.host == INADDR_ANY);
    const Endpoint sender{is_loopback ? INADDR_LOOPBACK : HostOf(from), from_port};
    if ((socket->own.is_loopback() && !is_own) || socket->peer_.value_or(sender) != sender) return;
    if (socket->queue_.size() < kMostQueued) socket->queue_.emplace_back(sender, bytes);
    ++socket->edges_.in;
    return;
  }
}

Result DatagramSocket::Connect(const Endpoint& to) {
  if (!NodeAt(process_, to).has_value()) return -ENETUNREACH;
  BindTowards(to);
  peer_ = to;
  return 0;
}

Result DatagramSocket::Receive(std::span<char> bytes, int how, Endpoint* from) {
  if (!Await([this] { return !queue_.empty(); }, how, SO_RCVTIMEO)) return -EAGAIN;
  const auto& [sender, whole] = queue_.front();
  if (from != nullptr) *from = sender;
  const std::size_t copied = whole.copy(bytes.data(), bytes.size());
  const std::size_t size = (how & MSG_TRUNC) != 0 ? whole.size() : copied;
  if ((how & MSG_PEEK) == 0) queue_.pop_front();
  return static_cast<Result>(size);
}

Result DatagramSocket::Send(std::string_view bytes, int, const Endpoint* to) {
  if (own.port == 0) Bind({});
  if (to == nullptr && !peer_.has_value()) return -EDESTADDRREQ;
  const Endpoint receiver = to != nullptr ? *to : *peer_;
  if (receiver.port == 0) return -EINVAL;
  if (IN_MULTICAST(receiver.host) || (receiver.host & 255) == 255)
    process_.Lacks("to a broadcast or multicast address");
  const auto node = NodeAt(process_, receiver);
  if (!node.has_value()) return -ENETUNREACH;
  if (bytes.size() > hosted::internal::Transport::kLargestDatagram) return -EMSGSIZE;
  if (*node == NodeId::Replica(process_.env().self())) {
    Deliver(process_, *node, own.port, receiver.port, bytes);
  } else {
    process_.transport().SendDatagram(*node, receiver.port, own.port, bytes);
  }
  ++edges_.out;
  return std::ssize(bytes);
}

}  // namespace stampede::posix::internal
