// The options of sockets: socket(7), tcp(7), ip(7) and ipv6(7).
#ifndef STAMPEDE_KERNEL_NET_SOCKET_OPTIONS_H_
#define STAMPEDE_KERNEL_NET_SOCKET_OPTIONS_H_

#include <cstddef>
#include <string>
#include <string_view>

#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

// Both tell the process of an option that is not simulated, and then treat it as a stored value.
Result SetSocketOption(Process& process, Socket& socket, int level, int name,
                       std::string_view value);
std::string GetSocketOption(Process& process, Socket& socket, int level, int name,
                            std::size_t room);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_SOCKET_OPTIONS_H_
