// What all sockets of a process have in common, and the addresses of the simulated network.
#ifndef STAMPEDE_KERNEL_NET_SOCKET_H_
#define STAMPEDE_KERNEL_NET_SOCKET_H_

#include <cstdint>
#include <cstring>
#include <map>
#include <netinet/in.h>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <sys/socket.h>
#include <utility>

#include "absl/functional/function_ref.h"
#include "stampede/core/values/node_id.h"
#include "stampede/kernel/description.h"

namespace stampede::kernel {

// An address of IPv4 and a port, in the byte order of the host.
struct Endpoint {
  // Stands for [::] with IPV6_V6ONLY, which nobody reaches. The address is reserved: RFC 1112.
  static constexpr std::uint32_t kIpv6Only = 0xF000'0006;

  std::uint32_t host = INADDR_ANY;
  std::uint16_t port = 0;

  bool is_loopback() const { return host >> 24 == 127; }
  bool is_ipv6_only() const { return host == kIpv6Only; }
  // Whether sockets at the two would get the same messages.
  bool Overlaps(const Endpoint& other) const {
    return port == other.port && is_ipv6_only() == other.is_ipv6_only() &&
           (host == other.host || host == INADDR_ANY || other.host == INADDR_ANY);
  }
  std::string ToString() const;
  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};
std::uint32_t HostOf(NodeId node);
sockaddr_in SocketAddressOf(const Endpoint& endpoint);

// A sockaddr of any family.
struct SocketName {
  SocketName() = default;
  SocketName(const void* address, std::size_t of_size);
  explicit SocketName(const Endpoint& endpoint);
  template <class T>
  T As() const {
    T address{};
    std::memcpy(&address, &bytes, sizeof(address));
    return address;
  }
  Result Read(Endpoint& endpoint) const;

  sockaddr_storage bytes = {};
  socklen_t size = 0;
};

// What goes with the bytes of a message.
struct Envelope {
  // Adds control data to what is received, as far as there is room: cmsg(3).
  void AddControl(int level, int type, const void* data, std::size_t size);

  SocketName name = {};          // of the other end
  std::span<char> control = {};  // what is sent, or the room for what is received
  std::size_t control_size = 0;  // that was received
  int flags = 0;                 // as in msghdr
};

// read and write are Receive and Send without flags. The defaults are those of IPv4.
class Socket : public Description {
 public:
  Socket(Process& process, int initial_flags, int of_type);

  Result Read(std::span<char> bytes) override {
    Envelope envelope;
    return bytes.empty() ? 0 : Receive(bytes, 0, envelope);
  }
  Result Write(std::string_view bytes) override { return Send(bytes, 0, {}); }
  void Stat(struct stat& status) const override;
  Result Unsent() override;

  virtual Result Receive(std::span<char> bytes, int how, Envelope& envelope) = 0;
  virtual Result Send(std::string_view bytes, int how, const Envelope& envelope) = 0;
  virtual Result BindTo(const SocketName& name);
  virtual Result ConnectTo(const SocketName& name) = 0;
  virtual Result Listen() { return -EOPNOTSUPP; }
  // Returns the descriptor of the connection.
  virtual Result Accept(int /*how*/, SocketName& /*from*/) { return -EOPNOTSUPP; }
  virtual Result Shutdown(int how) = 0;
  // Returns the pending error, and clears it.
  virtual int TakeError() { return 0; }
  virtual SocketName OwnName() const { return SocketName(own); }
  virtual std::optional<SocketName> PeerName() const { return std::nullopt; }
  virtual bool is_listening() const { return false; }
  virtual void OnOption() {}
  virtual int family() const { return AF_INET; }

  // Port 0 stands for a free one.
  Result Bind(Endpoint endpoint);
  // Zero if the option was never set.
  template <class T>
  T Option(int level, int name) const {
    T value{};
    const auto found = options.find({level, name});
    if (found != options.end()) found->second.copy(reinterpret_cast<char*>(&value), sizeof(value));
    return value;
  }

  const int type;
  const std::uint64_t inode;
  bool is_ipv6 = false;  // only the program sees that: see ipv6.h
  Endpoint own;
  std::map<std::pair<int, int>, std::string> options;  // by level and name

 protected:
  bool SharesPortWith(const Socket& other) const;
  // Waits as the flags and the option SO_RCVTIMEO or SO_SNDTIMEO say.
  bool Await(absl::FunctionRef<bool()> holds, int how, int timeout_option);
  // The two ends of what the socket sends to an address, as Linux chooses them.
  struct Route {
    Result error = 0;
    NodeId node = {};
    Endpoint from = {};
    Endpoint to = {};
  };
  // Gives the socket a port, unless it has one.
  Route RouteTo(Endpoint to);
  // Returns what a receive of one whole message does.
  static Result CopyMessage(std::string_view whole, std::span<char> bytes, int how,
                            Envelope& envelope);
  // Returns the error of a write to a stream that has ended.
  Result Broken(int how);
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_SOCKET_H_
