#include "stampede/kernel/net/interfaces.h"

#include <algorithm>
#include <array>
#include <bit>
#include <deque>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <net/if_arp.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#include "absl/strings/str_format.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

struct Interface {
  int index;
  std::string_view name;
  std::uint32_t host;
  std::uint16_t hardware;
  int mtu;
  unsigned flags;

  std::array<std::uint8_t, 6> Mac() const {
    const auto byte = [this](int shift) { return static_cast<std::uint8_t>(host >> shift); };
    if (hardware == ARPHRD_LOOPBACK) return {};
    return {2, 0, byte(24), byte(16), byte(8), byte(0)};
  }
};
constexpr std::uint8_t kPrefixBits = 8;
constexpr std::uint32_t kNetmask = 0xFF00'0000;

std::array<Interface, 2> InterfacesOf(Process& process) {
  constexpr unsigned kUp = IFF_UP | IFF_RUNNING;
  return {{{1, "lo", INADDR_LOOPBACK, ARPHRD_LOOPBACK, 65'536, kUp | IFF_LOOPBACK},
           {2, "eth0", HostOf(process.node()), ARPHRD_ETHER, 1'500, kUp | IFF_BROADCAST}}};
}

struct SocketRow {
  Endpoint own;
  Endpoint peer;
  int state;
  std::uint64_t inode;
};
std::vector<SocketRow> SocketsOf(Process& process, int type) {
  std::vector<SocketRow> rows;
  process.FindAny<Socket>([&](const Socket& one) {
    Endpoint peer;
    const bool has_peer = one.PeerName().value_or(SocketName()).Read(peer) == 0;
    if (one.own.is_ipv6_only()) return false;
    const int state = one.is_listening() ? TCP_LISTEN : has_peer ? TCP_ESTABLISHED : TCP_CLOSE;
    if (one.type == type && one.own.port != 0 && (type == SOCK_DGRAM || state != TCP_CLOSE))
      rows.push_back({one.own, peer, state, one.inode});
    return false;
  });
  return rows;
}

// The messages that answer one request.
class NetlinkAnswer {
 public:
  NetlinkAnswer(const nlmsghdr& request, std::uint32_t port) : request_(request), port_(port) {}

  template <class T>
  void Begin(std::uint16_t type, const T& body) {
    first_ = bytes.size();
    const bool is_part = type != NLMSG_ERROR && (request_.nlmsg_flags & NLM_F_DUMP) != 0;
    const nlmsghdr head = {0, type, static_cast<std::uint16_t>(is_part ? NLM_F_MULTI : 0),
                           request_.nlmsg_seq, port_};
    Append(&head, sizeof(head));
    Append(&body, sizeof(body));
  }
  void Add(std::uint16_t attribute, const void* value, std::size_t size) {
    const rtattr head = {static_cast<std::uint16_t>(RTA_LENGTH(size)), attribute};
    Append(&head, sizeof(head));
    Append(value, size);
  }
  template <class T>
  void Add(std::uint16_t attribute, const T& value) {
    Add(attribute, &value, sizeof(value));
  }

  std::string bytes;

 private:
  void Append(const void* value, std::size_t size) {
    bytes.append(static_cast<const char*>(value), size).resize(NLMSG_ALIGN(bytes.size()));
    const auto length = static_cast<std::uint32_t>(bytes.size() - first_);
    std::memcpy(&bytes[first_], &length, sizeof(length));
  }

  const nlmsghdr request_;
  const std::uint32_t port_;
  std::size_t first_ = 0;  // of the latest message
};

// Nothing ever changes, so its groups stay silent.
class NetlinkSocket final : public Socket {
 public:
  NetlinkSocket(Process& process, int initial_flags, int of_type, int protocol)
      : Socket(process, initial_flags, of_type),
        protocol_(protocol),
        port_(static_cast<std::uint32_t>(process.own_id())) {}

  Result Receive(std::span<char> bytes, int how, Envelope& envelope) override {
    if (!Await([this] { return !queue_.empty(); }, how, SO_RCVTIMEO)) return -EAGAIN;
    const sockaddr_nl kernel = {AF_NETLINK, 0, 0, 0};
    envelope.name = {&kernel, sizeof(kernel)};
    const Result size = CopyMessage(queue_.front(), bytes, how, envelope);
    if ((how & MSG_PEEK) == 0) queue_.pop_front();
    return size;
  }
  Result Send(std::string_view bytes, int, const Envelope&) override {
    struct {
      nlmsghdr head;
      std::array<char, sizeof(inet_diag_req_v2)> body;
    } request{};
    if (bytes.copy(reinterpret_cast<char*>(&request), sizeof(request)) < sizeof(nlmsghdr))
      return -EINVAL;
    NetlinkAnswer answer(request.head, port_);
    const int error = protocol_ == NETLINK_ROUTE
                          ? TellRoutes(request.head, bytes.substr(sizeof(nlmsghdr)), answer)
                          : TellSockets(std::bit_cast<inet_diag_req_v2>(request.body), answer);
    if (error != 0) answer.Begin(NLMSG_ERROR, nlmsgerr{-error, request.head});
    if (!answer.bytes.empty()) queue_.push_back(std::exchange(answer.bytes, {}));
    answer.Begin(NLMSG_DONE, 0);
    if (error == 0 && (request.head.nlmsg_flags & NLM_F_DUMP) != 0) queue_.push_back(answer.bytes);
    ++answers_;
    return std::ssize(bytes);
  }
  Result BindTo(const SocketName&) override { return 0; }
  Result ConnectTo(const SocketName&) override { return 0; }
  Result Shutdown(int) override { return -EOPNOTSUPP; }
  SocketName OwnName() const override {
    const sockaddr_nl name = {AF_NETLINK, 0, port_, 0};
    return {&name, sizeof(name)};
  }
  int family() const override { return AF_NETLINK; }
  std::uint32_t Events(std::uint32_t) override { return POLLOUT | (queue_.empty() ? 0u : POLLIN); }
  Edges edges() override { return {answers_, 0}; }

 private:
  int TellRoutes(const nlmsghdr& head, std::string_view body, NetlinkAnswer& answer) {
    const int asked = head.nlmsg_type;
    if (asked % 4 != RTM_GETLINK % 4) return EPERM;  // the others change something
    const bool dumps = (head.nlmsg_flags & NLM_F_DUMP) != 0;
    if (asked != RTM_GETLINK && (!dumps || (asked != RTM_GETADDR && asked != RTM_GETROUTE)))
      return static_cast<int>(
          -process_.Lacks("with the request " + std::to_string(asked) + " of netlink", EOPNOTSUPP));
    ifinfomsg about{};  // the other requests begin with the family too
    body.remove_prefix(body.copy(reinterpret_cast<char*>(&about), sizeof(about)));
    if (asked != RTM_GETLINK && about.ifi_family != AF_UNSPEC && about.ifi_family != AF_INET)
      return 0;
    for (const Interface& one : InterfacesOf(process_)) {
      const std::string name(one.name);
      const bool is_loopback = one.hardware == ARPHRD_LOOPBACK;
      if (!dumps && about.ifi_index != one.index &&
          body.find(name + '\0') == std::string_view::npos)
        continue;
      if (asked == RTM_GETLINK) {
        answer.Begin(RTM_NEWLINK, ifinfomsg{AF_UNSPEC, 0, one.hardware, one.index, one.flags, 0});
        answer.Add(IFLA_IFNAME, name.c_str(), name.size() + 1);
        answer.Add(IFLA_MTU, one.mtu);
        answer.Add(IFLA_TXQLEN, 1'000);
        answer.Add(IFLA_ADDRESS, one.Mac());
      } else if (asked == RTM_GETADDR) {
        answer.Begin(
            RTM_NEWADDR,
            ifaddrmsg{AF_INET, kPrefixBits, IFA_F_PERMANENT,
                      static_cast<std::uint8_t>(is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE),
                      static_cast<std::uint32_t>(one.index)});
        answer.Add(IFA_ADDRESS, htonl(one.host));
        answer.Add(IFA_LOCAL, htonl(one.host));
        if (!is_loopback) answer.Add(IFA_BROADCAST, htonl(one.host | ~kNetmask));
        answer.Add(IFA_LABEL, name.c_str(), name.size() + 1);
      } else if (!is_loopback) {
        answer.Begin(RTM_NEWROUTE, rtmsg{AF_INET, kPrefixBits, 0, 0, RT_TABLE_MAIN, RTPROT_KERNEL,
                                         RT_SCOPE_LINK, RTN_UNICAST, 0});
        answer.Add(RTA_DST, htonl(one.host & kNetmask));
        answer.Add(RTA_PREFSRC, htonl(one.host));
        answer.Add(RTA_OIF, one.index);
      }
    }
    return answer.bytes.empty() ? ENODEV : 0;
  }

  // sock_diag(7). A kernel without the module for a family answers ENOENT.
  int TellSockets(const inet_diag_req_v2& asked, NetlinkAnswer& answer) {
    if (asked.sdiag_family == AF_INET6) return 0;
    if (asked.sdiag_family != AF_INET ||
        (asked.sdiag_protocol != IPPROTO_TCP && asked.sdiag_protocol != IPPROTO_UDP))
      return static_cast<int>(-process_.Refuse("lists of sockets other than TCP and UDP", ENOENT));
    for (const SocketRow& row :
         SocketsOf(process_, asked.sdiag_protocol == IPPROTO_TCP ? SOCK_STREAM : SOCK_DGRAM)) {
      inet_diag_msg told{};
      told.idiag_family = AF_INET;
      told.idiag_state = static_cast<std::uint8_t>(row.state);
      told.id = {htons(row.own.port),
                 htons(row.peer.port),
                 {htonl(row.own.host)},
                 {htonl(row.peer.host)},
                 0,
                 {}};
      told.idiag_uid = Process::kUser;
      told.idiag_inode = static_cast<std::uint32_t>(row.inode);
      if ((asked.idiag_states >> row.state & 1) != 0) answer.Begin(SOCK_DIAG_BY_FAMILY, told);
    }
    return 0;
  }

  const int protocol_;
  const std::uint32_t port_;
  std::deque<std::string> queue_;
  std::uint64_t answers_ = 0;
};

}  // namespace

std::shared_ptr<Socket> NewNetlinkSocket(Process& process, int flags, int type, int protocol) {
  if (protocol != NETLINK_ROUTE && protocol != NETLINK_SOCK_DIAG) return nullptr;
  return std::make_shared<NetlinkSocket>(process, flags, type, protocol);
}

Result AskAboutInterface(Process& process, unsigned request, ifreq& asked) {
  for (const Interface& one : InterfacesOf(process)) {
    if (request == SIOCGIFNAME
            ? asked.ifr_ifindex != one.index
            : one.name != std::string_view(asked.ifr_name, strnlen(asked.ifr_name, IFNAMSIZ)))
      continue;
    const auto tell = [&asked](std::uint32_t host) {
      asked.ifr_addr = std::bit_cast<sockaddr>(SocketAddressOf({host}));
    };
    asked = {};
    one.name.copy(asked.ifr_name, IFNAMSIZ);
    switch (request) {
      case SIOCGIFNAME:
      case SIOCGIFINDEX: asked.ifr_ifindex = one.index; return 0;
      case SIOCGIFFLAGS: asked.ifr_flags = static_cast<std::int16_t>(one.flags); return 0;
      case SIOCGIFMTU: asked.ifr_mtu = one.mtu; return 0;
      case SIOCGIFADDR:
      case SIOCGIFDSTADDR: tell(one.host); return 0;
      case SIOCGIFNETMASK: tell(kNetmask); return 0;
      case SIOCGIFBRDADDR:
        tell(one.hardware == ARPHRD_LOOPBACK ? 0 : one.host | ~kNetmask);
        return 0;
      case SIOCGIFHWADDR:
        asked.ifr_hwaddr.sa_family = one.hardware;
        std::ranges::copy(one.Mac(), asked.ifr_hwaddr.sa_data);
        return 0;
      default: return -EOPNOTSUPP;
    }
  }
  return -ENODEV;
}

std::vector<ifreq> ListInterfaces(Process& process) {
  std::vector<ifreq> all;
  for (const Interface& one : InterfacesOf(process)) {
    one.name.copy(all.emplace_back().ifr_name, IFNAMSIZ);
    AskAboutInterface(process, SIOCGIFADDR, all.back());
  }
  return all;
}

std::string TableOfSockets(Process& process, int type) {
  std::string text =
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout "
      "inode\n";
  int line = 0;
  for (const SocketRow& row : SocketsOf(process, type)) {
    absl::StrAppendFormat(
        &text,
        "%4d: %08X:%04X %08X:%04X %02X 00000000:00000000 00:00000000 00000000 %5d 0 %d 1 0\n",
        line++, htonl(row.own.host), row.own.port, htonl(row.peer.host), row.peer.port, row.state,
        Process::kUser, row.inode);
  }
  return text;
}

}  // namespace stampede::kernel
