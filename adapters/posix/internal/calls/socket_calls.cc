// The calls about sockets and their addresses.
#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <cstring>
#include <memory>
#include <netdb.h>
#include <netinet/tcp.h>
#include <strings.h>

#include "stampede/posix/internal/buffers.h"
#include "stampede/posix/internal/call_table.h"
#include "stampede/posix/internal/datagram_socket.h"
#include "stampede/posix/internal/pipe.h"
#include "stampede/posix/internal/process.h"
#include "stampede/posix/internal/stream_socket.h"

namespace stampede::posix::internal {
namespace {

// Calls `use` with the socket of the descriptor.
Result WithSocket(Process& process, int number, absl::FunctionRef<Result(Socket&)> use) {
  auto* const socket = process.Find<Socket>(number);
  const auto* const pipe = process.Find<PipeEnd>(number);
  if (socket != nullptr && (pipe == nullptr || pipe->is_socket())) return use(*socket);
  return process.IsOpen(number) ? -ENOTSOCK : -EBADF;
}

Result ReadAddress(const void* address, socklen_t size, Endpoint& endpoint) {
  sockaddr_in given{};
  if (address == nullptr || size < sizeof(given)) return -EINVAL;
  std::memcpy(&given, address, sizeof(given));
  endpoint = {ntohl(given.sin_addr.s_addr), ntohs(given.sin_port)};
  return given.sin_family == AF_INET ? 0 : -EAFNOSUPPORT;
}
sockaddr_in AddressOf(const Endpoint& endpoint) {
  return {AF_INET, htons(endpoint.port), {htonl(endpoint.host)}, {}};
}
Result WriteAddress(const Endpoint& endpoint, void* address, socklen_t* size) {
  if (address == nullptr || size == nullptr) return 0;
  const sockaddr_in whole = AddressOf(endpoint);
  std::memcpy(address, &whole, std::min<std::size_t>(*size, sizeof(whole)));
  *size = sizeof(whole);
  return 0;
}

// --- Opening -------------------------------------------------------------------------------------

// The simulated kernel is one without IPv6.
Result OpenSocket(Process& process, int family, int type, int protocol) {
  if (family == AF_INET6) {
    process.env().Log("a socket of IPv6 is refused: the simulated network has only IPv4");
    return -EAFNOSUPPORT;
  }
  if (family != AF_INET) process.Lacks("of another family than AF_INET");
  const int flags = O_RDWR | (type & SOCK_NONBLOCK);
  const int kind = type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (kind != SOCK_STREAM && kind != SOCK_DGRAM)
    process.Lacks("of another type than SOCK_STREAM and SOCK_DGRAM");
  if (protocol != 0 && protocol != (kind == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP))
    return -EPROTONOSUPPORT;
  if (kind == SOCK_DGRAM)
    return process.Open(std::make_shared<DatagramSocket>(process, flags),
                        (type & SOCK_CLOEXEC) != 0);
  return process.Open(std::make_shared<StreamSocket>(process, flags), (type & SOCK_CLOEXEC) != 0);
}

Result OpenPair(Process& process, int family, int type, int, int* numbers) {
  if (family != AF_UNIX) return -EOPNOTSUPP;
  if ((type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != SOCK_STREAM)
    process.Lacks("of another type than SOCK_STREAM");
  const auto there = std::make_shared<Pipe>();
  const auto back = std::make_shared<Pipe>();
  const int flags = O_RDWR | (type & SOCK_NONBLOCK);
  return OpenBoth(process, std::make_shared<PipeEnd>(process, flags, back, there),
                  std::make_shared<PipeEnd>(process, flags, there, back),
                  (type & SOCK_CLOEXEC) != 0, numbers);
}

Result Bind(Process& process, int number, const void* address, socklen_t size) {
  return WithSocket(process, number, [&](Socket& socket) {
    Endpoint endpoint;
    const Result error = ReadAddress(address, size, endpoint);
    return error != 0 ? error : socket.Bind(endpoint);
  });
}
Result Connect(Process& process, int number, const void* address, socklen_t size) {
  return WithSocket(process, number, [&](Socket& socket) {
    Endpoint endpoint;
    const Result error = ReadAddress(address, size, endpoint);
    return error != 0 ? error : socket.Connect(endpoint);
  });
}
Result Listen(Process& process, int number) {
  if (auto* const stream = process.Find<StreamSocket>(number)) return stream->Listen();
  return WithSocket(process, number, [](const Socket& socket) -> Result {
    return socket.type == SOCK_STREAM ? -EINVAL : -EOPNOTSUPP;
  });
}
Result AcceptWith(Process& process, int number, void* address, socklen_t* size, int flags) {
  auto* const stream = process.Find<StreamSocket>(number);
  if (stream == nullptr) return Listen(process, number);
  Endpoint from;
  const Result accepted = stream->Accept(flags, from);
  if (accepted >= 0) WriteAddress(from, address, size);
  return accepted;
}
Result Accept(Process& process, int number, void* address, socklen_t* size) {
  return AcceptWith(process, number, address, size, 0);
}
Result Shutdown(Process& process, int number, int how) {
  return WithSocket(process, number, [how](Socket& socket) {
    return how < SHUT_RD || how > SHUT_RDWR ? -EINVAL : socket.Shutdown(how);
  });
}

// --- Bytes ---------------------------------------------------------------------------------------

Result SendTo(Process& process, int number, const char* bytes, std::size_t size, int how,
              const void* address, socklen_t address_size) {
  if ((how & (MSG_OOB | MSG_ZEROCOPY | MSG_FASTOPEN)) != 0)
    process.Lacks("with MSG_OOB, MSG_ZEROCOPY or MSG_FASTOPEN");
  return WithSocket(process, number, [&](Socket& socket) {
    if (address == nullptr || socket.type != SOCK_DGRAM)
      return socket.Send({bytes, size}, how, nullptr);
    Endpoint to;
    const Result error = ReadAddress(address, address_size, to);
    return error != 0 ? error : socket.Send({bytes, size}, how, &to);
  });
}
Result Send(Process& process, int number, const char* bytes, std::size_t size, int how) {
  return SendTo(process, number, bytes, size, how, nullptr, 0);
}
Result SendMessage(Process& process, int number, const msghdr* message, int how) {
  if (message->msg_controllen != 0) process.Lacks("with control data");
  const std::string_view bytes = Gather(process, {message->msg_iov, message->msg_iovlen});
  return SendTo(process, number, bytes.data(), bytes.size(), how, message->msg_name,
                message->msg_namelen);
}

Result ReceiveFrom(Process& process, int number, char* bytes, std::size_t size, int how,
                   void* address, socklen_t* address_size) {
  if ((how & (MSG_OOB | MSG_ERRQUEUE)) != 0) process.Lacks("with MSG_OOB or MSG_ERRQUEUE");
  return WithSocket(process, number, [&](Socket& socket) {
    Endpoint from;
    const Result received = socket.Receive({bytes, size}, how, &from);
    if (received >= 0 && socket.type == SOCK_DGRAM) WriteAddress(from, address, address_size);
    if (received >= 0 && socket.type != SOCK_DGRAM && address != nullptr) *address_size = 0;
    return received;
  });
}
Result Receive(Process& process, int number, char* bytes, std::size_t size, int how) {
  return ReceiveFrom(process, number, bytes, size, how, nullptr, nullptr);
}
Result ReceiveChecked(Process& process, int number, char* bytes, std::size_t size, std::size_t,
                      int how) {
  return Receive(process, number, bytes, size, how);
}
Result ReceiveFromChecked(Process& process, int number, char* bytes, std::size_t size, std::size_t,
                          int how, void* address, socklen_t* address_size) {
  return ReceiveFrom(process, number, bytes, size, how, address, address_size);
}
Result ReceiveMessage(Process& process, int number, msghdr* message, int how) {
  const int whole = process.Find<DatagramSocket>(number) != nullptr ? MSG_TRUNC : 0;
  message->msg_controllen = 0;
  return Scatter(process, {message->msg_iov, message->msg_iovlen}, [&](std::span<char> bytes) {
    const Result size = ReceiveFrom(process, number, bytes.data(), bytes.size(), how | whole,
                                    message->msg_name, &message->msg_namelen);
    message->msg_flags = size > std::ssize(bytes) ? MSG_TRUNC : 0;
    return (how & MSG_TRUNC) != 0 ? size : std::min(size, std::ssize(bytes));
  });
}

// --- Options and names ---------------------------------------------------------------------------

// All options can be set and read. SO_KEEPALIVE, SO_LINGER, SO_REUSEADDR and the timeouts act.
Result SetOption(Process& process, int number, int level, int name, const char* value,
                 socklen_t size) {
  return WithSocket(process, number, [&](Socket& socket) -> Result {
    if (level == SOL_SOCKET && size < sizeof(int)) return -EINVAL;
    if (level == IPPROTO_TCP && socket.type != SOCK_STREAM) return -ENOPROTOOPT;
    socket.options[{level, name}].assign(value, size);
    socket.OnOption();
    return 0;
  });
}
Result GetOption(Process& process, int number, int level, int name, char* value, socklen_t* size) {
  return WithSocket(process, number, [&](Socket& socket) -> Result {
    int usual = 0;
    if (level == SOL_SOCKET && name == SO_ERROR) usual = socket.TakeError();
    if (level == SOL_SOCKET && name == SO_TYPE) usual = socket.type;
    if (level == SOL_SOCKET && name == SO_ACCEPTCONN) usual = socket.is_listening() ? 1 : 0;
    if (level == SOL_SOCKET && (name == SO_SNDBUF || name == SO_RCVBUF))
      usual = hosted::internal::Transport::kBuffer / 2;
    const auto set = socket.options.find({level, name});
    const std::string_view bytes =
        set != socket.options.end()
            ? set->second
            : std::string_view(reinterpret_cast<const char*>(&usual), sizeof(usual));
    std::memset(value, 0, *size);
    *size = static_cast<socklen_t>(bytes.copy(value, *size));
    return 0;
  });
}
Result OwnAddress(Process& process, int number, void* address, socklen_t* size) {
  return WithSocket(process, number,
                    [&](Socket& socket) { return WriteAddress(socket.own, address, size); });
}
Result PeerAddress(Process& process, int number, void* address, socklen_t* size) {
  return WithSocket(process, number, [&](Socket& socket) {
    return socket.peer().has_value() ? WriteAddress(*socket.peer(), address, size) : -ENOTCONN;
  });
}

std::optional<std::uint32_t> HostNamed(Process& process, const char* name, int flags) {
  if (name == nullptr) return (flags & AI_PASSIVE) != 0 ? INADDR_ANY : INADDR_LOOPBACK;
  if (in_addr number{}; inet_aton(name, &number) != 0) return ntohl(number.s_addr);
  if ((flags & AI_NUMERICHOST) != 0) return std::nullopt;
  if (std::string_view(name) == "localhost") return INADDR_LOOPBACK;
  const auto node = NodeId::Parse(name);
  if (node.has_value() && !node->is_client() && node->index() < process.env().nodes())
    return HostOf(*node);
  process.env().Log("no node has the name {}", hosted::Bytes(name));
  return std::nullopt;
}

Result LookUp(Process& process, const char* name, const char* service, const addrinfo* given,
              addrinfo** found) {
  const addrinfo hints = given != nullptr ? *given : addrinfo();
  const auto host = HostNamed(process, name, hints.ai_flags);
  if (!host.has_value() || (name == nullptr && service == nullptr)) return EAI_NONAME;
  if (hints.ai_family != AF_UNSPEC && hints.ai_family != AF_INET) return EAI_ADDRFAMILY;
  Endpoint endpoint{*host, 0};
  if (const std::string_view digits = service == nullptr ? "" : service; !digits.empty()) {
    const auto [end, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), endpoint.port);
    if (error != std::errc() || *end != 0) return EAI_SERVICE;
  }
  struct Entry {
    addrinfo info;
    sockaddr_in address;
  };
  *found = nullptr;
  for (const int type : {SOCK_DGRAM, SOCK_STREAM}) {
    if (hints.ai_socktype != 0 && hints.ai_socktype != type) continue;
    auto* const entry = static_cast<Entry*>(process.arena().Allocate(sizeof(Entry)));
    if (entry == nullptr) return EAI_MEMORY;
    entry->address = AddressOf(endpoint);
    entry->info = {hints.ai_flags,
                   AF_INET,
                   type,
                   type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP,
                   sizeof(sockaddr_in),
                   reinterpret_cast<sockaddr*>(&entry->address),
                   nullptr,
                   *found};
    *found = &entry->info;
  }
  return *found == nullptr ? EAI_SOCKTYPE : 0;
}
Result FreeFound(Process& process, addrinfo* found) {
  while (found != nullptr) process.arena().Free(std::exchange(found, found->ai_next));
  return 0;
}
Result NameOfAddress(Process&, const void* address, socklen_t size, char* host, socklen_t host_size,
                     char* service, socklen_t service_size) {
  Endpoint endpoint;
  if (ReadAddress(address, size, endpoint) != 0) return EAI_FAMILY;
  const std::string text = endpoint.ToString();
  const auto put = [](const std::string& part, char* to, socklen_t room) {
    if (to != nullptr && part.size() < room) std::memcpy(to, part.c_str(), part.size() + 1);
    return to == nullptr || room == 0 || part.size() < room;
  };
  const std::size_t colon = text.find(':');
  return put(text.substr(0, colon), host, host_size) &&
                 put(text.substr(colon + 1), service, service_size)
             ? 0
             : EAI_OVERFLOW;
}

// The lines of /etc/protocols that matter here. A program must not change what it gets.
constexpr std::array<const char*, 1> kNoAliases = {nullptr};
Result FindProtocol(absl::FunctionRef<bool(const protoent&)> is_wanted) {
  const auto line = [](const char* name, int number) {
    return protoent{const_cast<char*>(name), const_cast<char**>(kNoAliases.data()), number};
  };
  static const std::array protocols = {line("ip", IPPROTO_IP), line("icmp", IPPROTO_ICMP),
                                       line("tcp", IPPROTO_TCP), line("udp", IPPROTO_UDP),
                                       line("ipv6", IPPROTO_IPV6)};
  const auto* const found = std::ranges::find_if(protocols, is_wanted);
  return found == protocols.end() ? 0 : ResultOf(found);
}
Result ProtocolNamed(Process&, const char* name) {
  return FindProtocol([name](const protoent& one) { return strcasecmp(one.p_name, name) == 0; });
}
Result ProtocolNumbered(Process&, int number) {
  return FindProtocol([number](const protoent& one) { return one.p_proto == number; });
}

}  // namespace

void AddSocketCalls(CallTable& table) {
  using enum Call;
  table.Add<OpenSocket>(k_socket);
  table.Add<OpenPair>(k_socketpair);
  table.Add<Bind>(k_bind);
  table.Add<Connect>(k_connect);
  table.Add<Listen>(k_listen);
  table.Add<Accept>(k_accept);
  table.Add<AcceptWith>(k_accept4);
  table.Add<Shutdown>(k_shutdown);
  table.Add<Send>(k_send);
  table.Add<SendTo>(k_sendto);
  table.Add<SendMessage>(k_sendmsg);
  table.Add<Receive>(k_recv);
  table.Add<ReceiveChecked>(k___recv_chk);
  table.Add<ReceiveFrom>(k_recvfrom);
  table.Add<ReceiveFromChecked>(k___recvfrom_chk);
  table.Add<ReceiveMessage>(k_recvmsg);
  table.Add<SetOption>(k_setsockopt);
  table.Add<GetOption>(k_getsockopt);
  table.Add<OwnAddress>(k_getsockname);
  table.Add<PeerAddress>(k_getpeername);
  table.Add<LookUp, Fails::kNever>(k_getaddrinfo);
  table.Add<ProtocolNamed>(k_getprotobyname);
  table.Add<ProtocolNumbered>(k_getprotobynumber);
  table.Add<FreeFound>(k_freeaddrinfo);
  table.Add<NameOfAddress, Fails::kNever>(k_getnameinfo);
}

}  // namespace stampede::posix::internal
