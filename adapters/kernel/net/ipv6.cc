#include "stampede/kernel/net/ipv6.h"

#include <cerrno>
#include <cstddef>

#include "stampede/kernel/process.h"

namespace stampede::kernel {

Result FromProgram(Process& process, const Socket& socket, SocketName& name, bool binds) {
  if (!socket.is_ipv6) return 0;
  const auto given = name.As<sockaddr_in6>();
  // UDP also takes IPv4 addresses, and AF_UNSPEC to disconnect.
  if (!binds && socket.type == SOCK_DGRAM && given.sin6_family != AF_INET6) return 0;
  if (name.size < offsetof(sockaddr_in6, sin6_scope_id)) return -EINVAL;
  if (given.sin6_family != AF_INET6) return -EAFNOSUPPORT;
  const bool is_ipv6_only = socket.Option<int>(IPPROTO_IPV6, IPV6_V6ONLY) != 0;
  Endpoint endpoint = {ntohl(given.sin6_addr.s6_addr32[3]), ntohs(given.sin6_port)};
  if (IN6_IS_ADDR_V4MAPPED(&given.sin6_addr)) {
    if (is_ipv6_only) return binds ? -EINVAL : -ENETUNREACH;
  } else if (!IN6_IS_ADDR_UNSPECIFIED(&given.sin6_addr)) {
    // Go probes for IPv6 by binding [::1]:0, and getaddrinfo by connecting a UDP socket.
    const bool is_probe = binds ? endpoint.port == 0 : socket.type == SOCK_DGRAM;
    return is_probe ? -EADDRNOTAVAIL
                    : process.Refuse("IPv6 addresses other than [::]", EADDRNOTAVAIL);
  } else if (!binds) {
    return -EADDRNOTAVAIL;  // there is no source address
  } else if (is_ipv6_only) {
    endpoint.host = Endpoint::kIpv6Only;
  }
  name = SocketName(endpoint);
  return 0;
}

SocketName ForProgram(const Socket& socket, const SocketName& name) {
  Endpoint endpoint;
  if (!socket.is_ipv6 || name.Read(endpoint) != 0) return name;
  sockaddr_in6 address = {AF_INET6, htons(endpoint.port), 0, in6addr_any, 0};
  if (endpoint.host != INADDR_ANY && !endpoint.is_ipv6_only()) {
    address.sin6_addr.s6_addr32[2] = htonl(0xFFFF);
    address.sin6_addr.s6_addr32[3] = htonl(endpoint.host);
  }
  return {&address, sizeof(address)};
}

}  // namespace stampede::kernel
