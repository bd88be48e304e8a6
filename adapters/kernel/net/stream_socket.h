// A socket of TCP, with the errors and events that tcp(7) and Linux give it.
#ifndef STAMPEDE_KERNEL_NET_STREAM_SOCKET_H_
#define STAMPEDE_KERNEL_NET_STREAM_SOCKET_H_

#include <optional>

#include "stampede/hosted/internal/transport.h"
#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

// The defaults of tcp(7).
inline constexpr int kKeepIdleOfLinux = 7'200;
inline constexpr int kKeepIntervalOfLinux = 75;
inline constexpr int kKeepCountOfLinux = 9;

class StreamSocket final : public Socket {
 public:
  StreamSocket(Process& process, int initial_flags) : Socket(process, initial_flags, SOCK_STREAM) {}
  ~StreamSocket() override;

  Result Listen() override;
  Result Accept(int how, SocketName& from) override;
  Result ConnectTo(const SocketName& name) override;
  Result Receive(std::span<char> bytes, int how, Envelope& envelope) override;
  Result Send(std::string_view bytes, int how, const Envelope& envelope) override;
  Result Shutdown(int how) override;
  int TakeError() override;
  std::optional<SocketName> PeerName() const override;
  bool is_listening() const override { return listens_; }
  void OnOption() override;
  std::uint32_t Events(std::uint32_t wanted) override;
  Edges edges() override;
  Result Readable() override;
  Result Unsent() override;
  // As TCP_INFO has it.
  std::uint8_t TcpState() const;

 private:
  using Transport = hosted::internal::Transport;

  // Null if the socket has none.
  const Transport::Connection* connection() const;
  Transport::Place place() const { return {own.port, own.host}; }
  bool is_over() const;
  void StopListening();
  // How many bytes make it readable: SO_RCVLOWAT.
  std::size_t least() const;
  Result ReceiveSome(std::span<char> bytes, int how);

  bool listens_ = false;
  Transport::Id id_ = 0;
  Endpoint peer_;
  bool has_connected_ = false;  // connect has said so
  bool error_taken_ = false;
  bool reads_ = true;  // not after shutdown
  std::uint64_t shutdowns_ = 0;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_STREAM_SOCKET_H_
