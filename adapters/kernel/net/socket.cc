#include "stampede/kernel/net/socket.h"

#include <algorithm>
#include <cstring>
#include <sys/time.h>

#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

constexpr std::uint32_t kFirstReplica = 0x0A000001;  // 10.0.0.1
constexpr std::uint32_t kFirstClient = 0x0A010001;   // 10.1.0.1

}  // namespace

std::string Endpoint::ToString() const {
  std::string text;
  for (int shift = 24; shift >= 0; shift -= 8)
    text += std::to_string(host >> shift & 255) + (shift == 0 ? ":" : ".");
  return text + std::to_string(port);
}

std::uint32_t HostOf(NodeId node) {
  return (node.is_client() ? kFirstClient : kFirstReplica) + node.index();
}

sockaddr_in SocketAddressOf(const Endpoint& endpoint) {
  return {AF_INET, htons(endpoint.port), {htonl(endpoint.host)}, {}};
}

SocketName::SocketName(const void* address, std::size_t of_size)
    : size(address == nullptr ? 0 : static_cast<socklen_t>(std::min(of_size, sizeof(bytes)))) {
  if (size > 0) std::memcpy(&bytes, address, size);
}
SocketName::SocketName(const Endpoint& endpoint) : size(sizeof(sockaddr_in)) {
  const sockaddr_in address = SocketAddressOf(endpoint);
  std::memcpy(&bytes, &address, size);
}

Result SocketName::Read(Endpoint& endpoint) const {
  const auto given = As<sockaddr_in>();
  if (size < sizeof(given)) return -EINVAL;
  endpoint = {ntohl(given.sin_addr.s_addr), ntohs(given.sin_port)};
  return given.sin_family == AF_INET ? 0 : -EAFNOSUPPORT;
}

void Envelope::AddControl(int level, int type, const void* data, std::size_t size) {
  const std::span<char> room = control.subspan(control_size);
  if (room.size() < CMSG_LEN(size)) flags |= MSG_CTRUNC;
  if (room.size() < CMSG_LEN(0)) return;
  cmsghdr head{};
  head.cmsg_len = std::min<std::size_t>(CMSG_LEN(size), room.size());
  head.cmsg_level = level;
  head.cmsg_type = type;
  std::memcpy(room.data(), &head, sizeof(head));
  std::memcpy(room.data() + sizeof(head), data, head.cmsg_len - sizeof(head));
  control_size += std::min<std::size_t>(CMSG_SPACE(size), room.size());
}

Socket::Socket(Process& process, int initial_flags, int of_type)
    : Description(process, initial_flags), type(of_type), inode(++process.inodes) {}

void Socket::Stat(struct stat& status) const {
  status.st_mode = S_IFSOCK | 0777;
  status.st_ino = inode;
  status.st_nlink = 1;
}

// A datagram of UDP leaves at once. Linux counts the memory of what a local peer has not read.
Result Socket::Unsent() {
  if (family() != AF_INET) process_.Ignore("with SIOCOUTQ on a local socket");
  return 0;
}

Result Socket::CopyMessage(std::string_view whole, std::span<char> bytes, int how,
                           Envelope& envelope) {
  const std::size_t copied = whole.copy(bytes.data(), bytes.size());
  if (copied < whole.size()) envelope.flags |= MSG_TRUNC;
  return static_cast<Result>((how & MSG_TRUNC) != 0 ? whole.size() : copied);
}

// Linux forgives an address of zeros whose family was never set.
Result Socket::BindTo(const SocketName& name) {
  Endpoint endpoint;
  const Result error = name.Read(endpoint);
  const bool is_forgiven =
      error == -EAFNOSUPPORT && endpoint.host == INADDR_ANY && name.bytes.ss_family == AF_UNSPEC;
  return error != 0 && !is_forgiven ? error : Bind(endpoint);
}

// With SO_REUSEADDR only a socket that listens stands in the way of a stream. Sockets of datagrams
// share a port if both have that option.
Result Socket::Bind(Endpoint endpoint) {
  if (endpoint.host != INADDR_ANY && !endpoint.is_loopback() && !endpoint.is_ipv6_only() &&
      endpoint.host != HostOf(process_.node()))
    return -EADDRNOTAVAIL;
  if (own.port != 0) return -EINVAL;
  const bool reuses = Option<int>(SOL_SOCKET, SO_REUSEADDR) != 0;
  const auto is_in_the_way = [&](const Socket& other) {
    if (other.type != type || !other.own.Overlaps(endpoint) || SharesPortWith(other)) return false;
    return !reuses || (type == SOCK_STREAM ? other.is_listening()
                                           : other.Option<int>(SOL_SOCKET, SO_REUSEADDR) == 0);
  };
  const auto is_taken = [&] { return process_.FindAny<Socket>(is_in_the_way) != nullptr; };
  if (endpoint.port != 0 && type == SOCK_STREAM && !reuses &&
      Option<int>(SOL_SOCKET, SO_REUSEPORT) == 0 &&
      process_.env().Now() < process_.system().ports_taken_until) {
    process_.env().Log(
        "connections of the previous process still hold port {}, and the socket lacks SO_REUSEADDR",
        endpoint.port);
    return -EADDRINUSE;
  }
  if (endpoint.port != 0 && is_taken()) return -EADDRINUSE;
  const auto has_port = [&](const Socket& other) {
    return other.type == type && other.own.port == endpoint.port && SharesPortWith(other);
  };
  for (const bool is_any = endpoint.port == 0;
       endpoint.port == 0 || is_taken() ||
       (is_any && process_.FindAny<Socket>(has_port) != nullptr);)
    endpoint.port = static_cast<std::uint16_t>(32'768 + (process_.id + ++process_.ports) % 28'000);
  own = endpoint;
  return 0;
}

bool Socket::SharesPortWith(const Socket& other) const {
  return Option<int>(SOL_SOCKET, SO_REUSEPORT) != 0 &&
         other.Option<int>(SOL_SOCKET, SO_REUSEPORT) != 0;
}

Socket::Route Socket::RouteTo(Endpoint to) {
  const NodeId self = process_.node();
  if (to.host == INADDR_ANY) to.host = own.host != INADDR_ANY ? own.host : INADDR_LOOPBACK;
  NodeId node = self;
  if (to.host - kFirstReplica < process_.env().nodes()) {
    node = NodeId::Replica(static_cast<std::uint16_t>(to.host - kFirstReplica));
  } else if (!process_.is_alone() &&
             to.host - kFirstClient < process_.system().host.socket_clients()) {
    node = NodeId::Client(static_cast<std::uint16_t>(to.host - kFirstClient));
  } else if (!to.is_loopback()) {
    process_.env().Log("no node has the address {}", to.ToString());
    return {-ENETUNREACH};
  }
  if (own.is_loopback() && node != self) return {-EINVAL};
  if (own.port == 0) Bind({});
  Endpoint from = own;
  if (from.host == INADDR_ANY) from.host = to.is_loopback() ? INADDR_LOOPBACK : HostOf(self);
  return {0, node, from, to};
}

bool Socket::Await(absl::FunctionRef<bool()> holds, int how, int timeout_option) {
  const auto timeout = Option<timeval>(SOL_SOCKET, timeout_option);
  const Duration span = Seconds(timeout.tv_sec) + Microseconds(timeout.tv_usec);
  return process_.Await(
      holds, blocks() && (how & MSG_DONTWAIT) == 0,
      span <= Duration() ? std::nullopt : std::optional(process_.env().Now() + span));
}

Result Socket::Broken(int how) {
  return (how & MSG_NOSIGNAL) != 0 ? -EPIPE : process_.BrokenPipe();
}

}  // namespace stampede::kernel
