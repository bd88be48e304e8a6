// AF_INET6 sockets on a machine without IPv6 addresses, as in most containers. They can bind [::],
// and they see IPv4 peers as ::ffff:a.b.c.d: ipv6(7). Inside the kernel they are IPv4 sockets.
#ifndef STAMPEDE_KERNEL_NET_IPV6_H_
#define STAMPEDE_KERNEL_NET_IPV6_H_

#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

// Replaces an address that the program has given to the socket with that of IPv4.
Result FromProgram(Process& process, const Socket& socket, SocketName& name, bool binds);

// The address as the program sees it on this socket.
SocketName ForProgram(const Socket& socket, const SocketName& name);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_IPV6_H_
