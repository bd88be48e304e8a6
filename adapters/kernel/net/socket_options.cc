#include "stampede/kernel/net/socket_options.h"

#include <algorithm>
#include <cstring>
#include <linux/netlink.h>
#include <netinet/tcp.h>

#include "absl/strings/str_cat.h"
#include "stampede/kernel/net/stream_socket.h"
#include "stampede/kernel/net/unix_socket.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

struct KnownOption {
  int level = 0;
  int name = 0;
  int initial = 0;
};

constexpr int kSegmentSize = 1'448;
constexpr int kBufferSize = hosted::internal::Transport::kBuffer / 2;

// clang-format off
constexpr KnownOption kKnownOptions[] = {
    // These take effect.
    {SOL_SOCKET, SO_REUSEADDR}, {SOL_SOCKET, SO_REUSEPORT}, {SOL_SOCKET, SO_KEEPALIVE}, {SOL_SOCKET, SO_LINGER},
    {SOL_SOCKET, SO_RCVTIMEO}, {SOL_SOCKET, SO_SNDTIMEO}, {SOL_SOCKET, SO_RCVLOWAT, 1}, {SOL_SOCKET, SO_PASSCRED},
    {SOL_SOCKET, SO_TIMESTAMP}, {SOL_SOCKET, SO_TIMESTAMPNS}, {IPPROTO_IP, IP_PKTINFO}, {IPPROTO_IPV6, IPV6_V6ONLY},
    {IPPROTO_TCP, TCP_KEEPIDLE, kKeepIdleOfLinux}, {IPPROTO_TCP, TCP_KEEPINTVL, kKeepIntervalOfLinux},
    {IPPROTO_TCP, TCP_KEEPCNT, kKeepCountOfLinux}, {IPPROTO_TCP, TCP_USER_TIMEOUT},
    // Hints about timing, sizes and routes. What happens without them can also happen with them.
    {SOL_SOCKET, SO_SNDBUF, kBufferSize}, {SOL_SOCKET, SO_RCVBUF, kBufferSize}, {SOL_SOCKET, SO_PRIORITY},
    {SOL_SOCKET, SO_MARK}, {SOL_SOCKET, SO_DONTROUTE}, {SOL_SOCKET, SO_BUSY_POLL}, {SOL_SOCKET, SO_NO_CHECK},
    {SOL_SOCKET, SO_INCOMING_CPU, -1}, {SOL_SOCKET, SO_MAX_PACING_RATE, -1},
    {IPPROTO_TCP, TCP_NODELAY}, {IPPROTO_TCP, TCP_CORK}, {IPPROTO_TCP, TCP_QUICKACK, 1}, {IPPROTO_TCP, TCP_CONGESTION},
    {IPPROTO_TCP, TCP_MAXSEG, kSegmentSize}, {IPPROTO_TCP, TCP_NOTSENT_LOWAT}, {IPPROTO_TCP, TCP_WINDOW_CLAMP},
    {IPPROTO_TCP, TCP_SYNCNT, 6}, {IPPROTO_TCP, TCP_LINGER2, 60}, {IPPROTO_TCP, TCP_FASTOPEN},
    {IPPROTO_TCP, TCP_FASTOPEN_CONNECT}, {IPPROTO_TCP, TCP_DEFER_ACCEPT}, {IPPROTO_TCP, TCP_THIN_LINEAR_TIMEOUTS},
    {IPPROTO_IP, IP_TOS}, {IPPROTO_IP, IP_TTL, 64}, {IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT}, {IPPROTO_IPV6, IPV6_TCLASS}, {IPPROTO_IPV6, IPV6_UNICAST_HOPS, 64},
    {IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_WANT},
    {SOL_NETLINK, NETLINK_EXT_ACK}, {SOL_NETLINK, NETLINK_CAP_ACK}, {SOL_NETLINK, NETLINK_GET_STRICT_CHK},
    // A network may lose every ICMP message.
    {IPPROTO_IP, IP_RECVERR}, {IPPROTO_IPV6, IPV6_RECVERR},
    // These matter only for urgent data, broadcast and multicast, and a send of those is refused.
    {SOL_SOCKET, SO_OOBINLINE}, {SOL_SOCKET, SO_BROADCAST}, {IPPROTO_IP, IP_MULTICAST_TTL, 1},
    {IPPROTO_IP, IP_MULTICAST_LOOP, 1}, {IPPROTO_IP, IP_MULTICAST_IF}, {IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 1},
    {IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 1}, {IPPROTO_IPV6, IPV6_MULTICAST_IF}};
// clang-format on

const KnownOption* FindOption(int level, int name) {
  const auto* const found = std::ranges::find_if(kKnownOptions, [&](const KnownOption& one) {
    return one.level == level && one.name == name;
  });
  return found == std::end(kKnownOptions) ? nullptr : found;
}

void IgnoreOption(Process& process, int level, int name) {
  process.Ignore(absl::StrCat("with the option ", name, " of level ", level));
}

bool IsValidForTcp(int name, std::string_view bytes) {
  int value = -1;
  if (bytes.size() >= sizeof(value)) std::memcpy(&value, bytes.data(), sizeof(value));
  if (name == TCP_KEEPIDLE || name == TCP_KEEPINTVL) return 1 <= value && value <= INT16_MAX;
  if (name == TCP_KEEPCNT) return 1 <= value && value <= INT8_MAX;
  return name != TCP_USER_TIMEOUT || value >= 0;
}

template <class T>
std::string BytesOfOption(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof(value)};
}

// The options that describe the socket, and cannot be set; "" for any other.
std::string Describe(Socket& socket, int name) {
  switch (name) {
    case SO_ERROR: return BytesOfOption(socket.TakeError());
    case SO_TYPE: return BytesOfOption(socket.type);
    case SO_DOMAIN: return BytesOfOption(socket.is_ipv6 ? AF_INET6 : socket.family());
    case SO_ACCEPTCONN: return BytesOfOption(socket.is_listening() ? 1 : 0);
    case SO_PROTOCOL:
      return BytesOfOption<int>(socket.family() != AF_INET   ? 0
                                : socket.type == SOCK_STREAM ? IPPROTO_TCP
                                                             : IPPROTO_UDP);
    case SO_PEERCRED: {
      const auto* const local = dynamic_cast<UnixSocket*>(&socket);
      return BytesOfOption(
          ucred{local != nullptr ? local->peer_process() : 0, Process::kUser, Process::kUser});
    }
    default: return "";
  }
}

}  // namespace

Result SetSocketOption(Process& process, Socket& socket, int level, int name,
                       std::string_view value) {
  if (level == SOL_SOCKET && value.size() < sizeof(int)) return -EINVAL;
  if (level != SOL_SOCKET && socket.family() == AF_UNIX) return -EOPNOTSUPP;
  if (level == IPPROTO_TCP && socket.type != SOCK_STREAM) return -ENOPROTOOPT;
  if (level == IPPROTO_TCP && !IsValidForTcp(name, value)) return -EINVAL;
  if (level == SOL_SOCKET && name == SO_ZEROCOPY) return process.Refuse("SO_ZEROCOPY", EOPNOTSUPP);
  if (level == SOL_SOCKET && (name == SO_SNDBUFFORCE || name == SO_RCVBUFFORCE)) return -EPERM;
  const bool stamps = level == SOL_SOCKET && (name == SO_TIMESTAMP || name == SO_TIMESTAMPNS);
  const bool is_udp = socket.family() == AF_INET && socket.type == SOCK_DGRAM;
  // A local datagram may be as large as its sender's buffer.
  const bool limits_size = level == SOL_SOCKET && name == SO_SNDBUF && socket.family() == AF_UNIX &&
                           socket.type != SOCK_STREAM;
  if (FindOption(level, name) == nullptr || (stamps && !is_udp) || limits_size)
    IgnoreOption(process, level, name);
  socket.options[{level, name}] = value;
  socket.OnOption();
  return 0;
}

std::string GetSocketOption(Process& process, Socket& socket, int level, int name,
                            std::size_t room) {
  if (std::string fact = level == SOL_SOCKET ? Describe(socket, name) : ""; !fact.empty())
    return fact;
  if (const auto* const stream = dynamic_cast<StreamSocket*>(&socket);
      stream != nullptr && level == IPPROTO_TCP && name == TCP_INFO) {
    if (room > sizeof(tcp_info::tcpi_state)) process.Ignore("with TCP_INFO, beyond the state");
    tcp_info info{};
    info.tcpi_state = stream->TcpState();
    return BytesOfOption(info);
  }
  const bool is_set = socket.options.contains({level, name});
  // Linux doubles these, for its own bookkeeping.
  if (is_set && level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF))
    return BytesOfOption(2 * std::clamp(socket.Option<int>(level, name), 0, 1 << 29));
  if (is_set) return socket.options.at({level, name});
  if (level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO))
    return BytesOfOption(timeval{});
  if (level == SOL_SOCKET && name == SO_LINGER) return BytesOfOption(linger{});
  if (level == IPPROTO_TCP && name == TCP_CONGESTION) return std::string("cubic").append(11, '\0');
  const KnownOption* const known = FindOption(level, name);
  if (known == nullptr) IgnoreOption(process, level, name);
  return BytesOfOption(known == nullptr ? 0 : known->initial);
}

}  // namespace stampede::kernel
