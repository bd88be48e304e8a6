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
  const Duration date =
      process.env().Now() - LocalTime() + *process.system().clocks.OriginOf(CLOCK_REALTIME);
  if (best->queue_.size() < kMostQueued)
    best->queue_.push_back({from, to, date, std::string(bytes)});
  ++best->edges_.in;
}

Result DatagramSocket::ConnectTo(const SocketName& name) {
  if (name.size >= sizeof(sa_family_t) && name.bytes.ss_family == AF_UNSPEC) {
    peer_.reset();
    return 0;
  }
  Endpoint to;
  if (const Result error = name.Read(to)) return error;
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

Result DatagramSocket::Receive(std::span<char> bytes, int how, Envelope& envelope) {
  const bool waits = blocks() && (how & MSG_DONTWAIT) == 0;
  if (!Await([&] { return !queue_.empty() || (waits && !reads_); }, how, SO_RCVTIMEO))
    return -EAGAIN;
  if (queue_.empty()) return 0;
  const Datagram& first = queue_.front();
  envelope.name = SocketName(first.from);
  const timespec time = TimespecOf(first.arrival);
  const timeval rough = {time.tv_sec, time.tv_nsec / 1'000};
  const in_pktinfo route = {
      first.to.is_loopback() ? 1 : 2, {htonl(first.to.host)}, {htonl(first.to.host)}};
  if (Option<int>(SOL_SOCKET, SO_TIMESTAMP) != 0)
    envelope.AddControl(SOL_SOCKET, SCM_TIMESTAMP, &rough, sizeof(rough));
  if (Option<int>(SOL_SOCKET, SO_TIMESTAMPNS) != 0)
    envelope.AddControl(SOL_SOCKET, SCM_TIMESTAMPNS, &time, sizeof(time));
  if (Option<int>(IPPROTO_IP, IP_PKTINFO) != 0)
    envelope.AddControl(IPPROTO_IP, IP_PKTINFO, &route, sizeof(route));
  const Result size = CopyMessage(first.bytes, bytes, how, envelope);
  if ((how & MSG_PEEK) == 0) queue_.pop_front();
  return size;
}

// A node has one address for others, so control data cannot choose another source.
Result DatagramSocket::Send(std::string_view bytes, int how, const Envelope& envelope) {
  Endpoint receiver = peer_.value_or(Endpoint());
  if (const Result error = envelope.name.size > 0 ? envelope.name.Read(receiver) : 0) return error;
  if (begun_.has_value()) receiver = begun_->to;
  if (own.port == 0) Bind({});
  if (envelope.name.size == 0 && !peer_.has_value() && !begun_.has_value()) return -EDESTADDRREQ;
  if (receiver.port == 0) return -EINVAL;
  if (IN_MULTICAST(receiver.host) || (receiver.host & 255) == 255)
    return process_.Lacks("to a broadcast or multicast address", ENETUNREACH);
  const Route route = RouteTo(receiver);
  if (route.error != 0) return route.error;
  std::string whole = std::exchange(begun_, std::nullopt).value_or(Datagram()).bytes.append(bytes);
  if (whole.size() > hosted::internal::Transport::kLargestDatagram) return -EMSGSIZE;
  if ((how & MSG_MORE) != 0) {
    begun_ = {route.from, receiver, {}, std::move(whole)};
  } else if (route.node == process_.node()) {
    Deliver(process_, route.from, route.to, whole);
  } else {
    process_.transport().SendDatagram(route.node, receiver.port, own.port, whole);
  }
  ++edges_.out;
  return std::ssize(bytes);
}

}  // namespace stampede::kernel
