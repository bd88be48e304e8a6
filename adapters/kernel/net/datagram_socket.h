// A socket of UDP. A datagram to a port without a socket is lost, and no error comes back.
#ifndef STAMPEDE_KERNEL_NET_DATAGRAM_SOCKET_H_
#define STAMPEDE_KERNEL_NET_DATAGRAM_SOCKET_H_

#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

class DatagramSocket final : public Socket {
 public:
  DatagramSocket(Process& process, int initial_flags)
      : Socket(process, initial_flags, SOCK_DGRAM) {}

  // Gives a datagram to the socket of the process that is bound to `to`.
  static void Deliver(Process& process, const Endpoint& from, const Endpoint& to,
                      std::string_view bytes);

  Result Connect(const Endpoint& to) override;
  // With MSG_TRUNC it returns the whole size of the datagram.
  Result Receive(std::span<char> bytes, int how, Endpoint* from) override;
  Result Send(std::string_view bytes, int how, const Endpoint* to) override;
  Result Shutdown(int how) override;
  std::optional<Endpoint> peer() const override { return peer_; }
  std::uint32_t Events(std::uint32_t) override {
    return POLLOUT | (queue_.empty() && reads_ ? 0u : POLLIN);
  }
  Edges edges() override { return edges_; }
  Result Readable() override { return queue_.empty() ? 0 : std::ssize(queue_.front().second); }

 private:
  std::optional<Endpoint> peer_;
  std::deque<std::pair<Endpoint, std::string>> queue_;
  Edges edges_;
  bool reads_ = true;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_DATAGRAM_SOCKET_H_
