// What a program learns of its network: the interfaces lo and eth0, and its sockets. It asks
// through netlink(7), netdevice(7) or /proc/net.
#ifndef STAMPEDE_KERNEL_NET_INTERFACES_H_
#define STAMPEDE_KERNEL_NET_INTERFACES_H_

#include <memory>
#include <net/if.h>
#include <string>
#include <vector>

#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {

// Null if there is no such protocol.
std::shared_ptr<Socket> NewNetlinkSocket(Process& process, int flags, int type, int protocol);

// The requests of netdevice(7) that read. SIOCGIFCONF gives one ifreq for each interface.
Result AskAboutInterface(Process& process, unsigned request, ifreq& asked);
std::vector<ifreq> ListInterfaces(Process& process);

// The text of /proc/net/tcp or /proc/net/udp.
std::string TableOfSockets(Process& process, int type);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_NET_INTERFACES_H_
