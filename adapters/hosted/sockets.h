// Streams and datagrams of a hosted node, as TCP and UDP have them. A node has them if it defines
//
//   void OnStream(stampede::hosted::Stream stream);
//   void OnDatagram(const stampede::hosted::Datagram& datagram);
//
// or one of them. OnStream is called when a stream was accepted, has opened, has bytes to read, has
// room again after a write that fell short, has ended, or has failed. docs/files.md has the
// faults.
#ifndef STAMPEDE_HOSTED_SOCKETS_H_
#define STAMPEDE_HOSTED_SOCKETS_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "stampede/hosted/internal/transport.h"
#include "stampede/hosted/stream_state.h"

namespace stampede::hosted {

class Env;

// One end of a connection. Copies name the same end. They are valid as long as the node lives.
class Stream {
 public:
  Stream() = default;  // like one that was closed

  // A closed stream counts as reset.
  StreamState state() const;
  std::uint16_t peer() const { return peer_; }
  std::uint16_t port() const { return port_; }  // that was called
  bool was_accepted() const { return was_accepted_; }

  // Returns the bytes that have arrived, in pieces that need not be those that were written. What
  // arrived before a reset can still be read.
  std::string Read(std::size_t most = SIZE_MAX);
  // Whether the peer has ended its direction, and all of it was read.
  bool at_end() const;
  // Returns how many bytes found room. They wait while the stream connects. Being written does not
  // mean that they arrive: the peer may have crashed.
  [[nodiscard]] std::size_t Write(std::string_view bytes);
  // Ends this direction.
  void Shutdown();
  // Ends both directions. The peer gets a reset if bytes were not read, or if it sends more.
  void Close();
  // Closes, and discards what the peer has not received.
  void Reset();

  friend bool operator==(const Stream& a, const Stream& b) { return a.id_ == b.id_; }
  friend auto operator<=>(const Stream& a, const Stream& b) { return a.id_ <=> b.id_; }

 private:
  friend class Sockets;
  const internal::Transport::Connection* connection() const;

  internal::Transport* transport_ = nullptr;
  internal::Transport::Id id_ = 0;
  std::uint16_t peer_ = 0;
  std::uint16_t port_ = 0;
  bool was_accepted_ = false;
};

struct Datagram {
  std::uint16_t from = 0;
  std::uint16_t port = 0;
  std::string_view bytes;
};

class Sockets {
 public:
  Sockets(const Sockets&) = delete;
  Sockets& operator=(const Sockets&) = delete;

  // Connections to this port are accepted from now on.
  void Listen(std::uint16_t port) { transport_.Listen({port}); }
  void StopListening(std::uint16_t port) { transport_.StopListening({port}); }
  Stream Connect(std::uint16_t node, std::uint16_t port);
  // It may be lost, repeated or overtaken. It has at most 65,507 bytes.
  void SendDatagram(std::uint16_t node, std::uint16_t port, std::string_view bytes);

  // For the host.
  Stream StreamOf(internal::Transport::Id id);

 private:
  friend class Env;
  Sockets(Env& env, internal::Transport& transport) : env_(env), transport_(transport) {}

  Env& env_;
  internal::Transport& transport_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_SOCKETS_H_
