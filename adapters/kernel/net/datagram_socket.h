// A socket of UDP. A datagram to a port without a socket is lost, and no error comes back.
#ifndef STAMPEDE_KERNEL_NET_DATAGRAM_SOCKET_H_
#define STAMPEDE_KERNEL_NET_DATAGRAM_SOCKET_H_

#include <deque>
#include <optional>
#include <string>

#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

class DatagramSocket final : public Socket {
 public:
  DatagramSocket(Process& process, int initial_flags)
      : Socket(process, initial_flags, SOCK_DGRAM) {}

  // Gives a datagram to the socket of the process that is bound to `to`.
  static void Deliver(Process& process, const Endpoint& from, const Endpoint& to,
                      std::string_view bytes);

  Result ConnectTo(const SocketName& name) override;
  Result Receive(std::span<char> bytes, int how, Envelope& envelope) override;
  Result Send(std::string_view bytes, int how, const Envelope& envelope) override;
  Result Shutdown(int how) override;
  std::optional<SocketName> PeerName() const override {
    return peer_.has_value() ? std::optional(SocketName(*peer_)) : std::nullopt;
  }
  std::uint32_t Events(std::uint32_t) override {
    return POLLOUT | (queue_.empty() && reads_ ? 0u : POLLIN);
  }
  Edges edges() override { return edges_; }
  Result Readable() override { return queue_.empty() ? 0 : std::ssize(queue_.front().bytes); }

 private:
  struct Datagram {
    Endpoint from;
    Endpoint to;
    Duration arrival;  // on the wall clock
    std::string bytes;
  };

  std::optional<Endpoint> peer_;
  std::deque<Datagram> queue_;
  std::optional<Datagram> begun_;  // with MSG_MORE
  Edges edges_;
  bool reads_ = true;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_DATAGRAM_SOCKET_H_
