#include "stampede/kernel/net/datagram_socket.h"

#include <algorithm>

#include "stampede/kernel/process.h"

namespace stampede::kernel {

// Of several sockets Linux chooses the one that fits most exactly, and of equal ones the newest.
void DatagramSocket::Deliver(Process& process, const Endpoint& from, const Endpoint& to,
                             std::string_view bytes) {
  constexpr std::size_t kMostQueued = 256;  // as many small ones as the usual buffer of Linux holds
  const auto rank = [](const DatagramSocket* socket) {
    return std::pair(socket->own.host != INADDR_ANY, socket->peer_.has_value());
  };
  DatagramSocket* best = nullptr;
  process.FindAny<DatagramSocket>([&](DatagramSocket& socket) {
    const bool fits = socket.own.Overlaps(to) && socket.peer_.value_or(from) == from;
    if (fits && (best == nullptr || rank(&socket) > rank(best))) best = &socket;
    return false;
  });
  if (best == nullptr) return;
  if (best->queue_.size() < kMostQueued) best->queue_.emplace_back(from, bytes);
  ++best->edges_.in;
}

Result DatagramSocket::Connect(const Endpoint& to) {
  const Route route = RouteTo(to);
  if (route.error != 0) return route.error;
  own = route.from;
  peer_ = route.to;
  return 0;
}

// Linux wakes the readers even if it returns ENOTCONN.
Result DatagramSocket::Shutdown(int how) {
  if (how != SHUT_WR && std::exchange(reads_, false)) ++edges_.in;
  return peer_.has_value() ? 0 : -ENOTCONN;
}

Result DatagramSocket::Receive(std::span<char> bytes, int how, Endpoint* from) {
  const bool waits = blocks() && (how & MSG_DONTWAIT) == 0;
  if (!Await([&] { return !queue_.empty() || (waits && !reads_); }, how, SO_RCVTIMEO))
    return -EAGAIN;
  if (queue_.empty()) return 0;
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
  const Route route = RouteTo(receiver);
  if (route.error != 0) return route.error;
  if (bytes.size() > hosted::internal::Transport::kLargestDatagram) return -EMSGSIZE;
  if (route.node == process_.node()) {
    Deliver(process_, route.from, route.to, bytes);
  } else {
    process_.transport().SendDatagram(route.node, receiver.port, own.port, bytes);
  }
  ++edges_.out;
  return std::ssize(bytes);
}

}  // namespace stampede::kernel
