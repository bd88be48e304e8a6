// A socket of unix(7), of any type. It can pass descriptors.
#ifndef STAMPEDE_KERNEL_NET_UNIX_SOCKET_H_
#define STAMPEDE_KERNEL_NET_UNIX_SOCKET_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

class UnixSocket final : public Socket, public std::enable_shared_from_this<UnixSocket> {
 public:
  UnixSocket(Process& process, int initial_flags, int of_type);
  ~UnixSocket() override;

  // Connects the two with each other.
  static void Join(UnixSocket& one, UnixSocket& other);

  Result Receive(std::span<char> bytes, int how, Envelope& envelope) override;
  Result Send(std::string_view bytes, int how, const Envelope& envelope) override;
  Result BindTo(const SocketName& name) override;
  Result ConnectTo(const SocketName& name) override;
  Result Listen() override;
  Result Accept(int how, SocketName& from) override;
  Result Shutdown(int how) override;
  int TakeError() override { return std::exchange(was_reset_, false) ? ECONNRESET : 0; }
  SocketName OwnName() const override;
  std::optional<SocketName> PeerName() const override;
  bool is_listening() const override { return listens_; }
  int family() const override { return AF_UNIX; }
  std::uint32_t Events(std::uint32_t wanted) override;
  Edges edges() override { return edges_; }
  Result Readable() override;

  // For SO_PEERCRED.
  int peer_process() const { return peer_process_; }

 private:
  struct Packet {
    std::string bytes;
    std::vector<std::shared_ptr<Description>> rights;
    std::string from;
    int process = 0;
  };

  // These return null and set `error`, if there is no such socket.
  UnixSocket* Named(const SocketName& name, Result& error);
  UnixSocket* Receiver(const Envelope& envelope, Result& error);
  bool HasRoom(std::size_t size) const;
  void Unwrap(Packet& packet, int how, Envelope& envelope);
  void TellSenders();

  std::string path_;  // an abstract name begins with a null byte, and has no file
  std::uint64_t file_ = 0;
  int process_id_;  // that has made it, or made it listen
  bool listens_ = false;
  bool is_accepted_ = false;  // it has the name of its listener, but is not bound
  std::deque<std::shared_ptr<UnixSocket>> waiting_;

  bool is_connected_ = false;  // even if the peer is gone
  std::weak_ptr<UnixSocket> peer_;
  std::string peer_path_;
  int peer_process_ = 0;
  bool reads_ = true;  // not after a shutdown of either end
  bool writes_ = true;
  bool was_reset_ = false;  // the peer was closed with bytes to read
  std::deque<Packet> queue_;
  std::size_t queued_ = 0;  // bytes
  Edges edges_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_UNIX_SOCKET_H_
