// The calls about sockets and their addresses.
#include <algorithm>
#include <arpa/inet.h>
#include <cstring>
#include <memory>
#include <netinet/tcp.h>
#include <sys/un.h>

#include "stampede/kernel/calls/buffers.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/net/datagram_socket.h"
#include "stampede/kernel/net/pipe.h"
#include "stampede/kernel/net/stream_socket.h"
#include "stampede/kernel/net/unix_socket.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

// Calls `use` with the socket of the descriptor.
Result WithSocket(Process& process, int number, absl::FunctionRef<Result(Socket&)> use) {
  auto* const socket = process.Find<Socket>(number);
  const auto* const pipe = process.Find<PipeEnd>(number);
  if (socket != nullptr && (pipe == nullptr || pipe->is_socket())) return use(*socket);
  return process.IsOpen(number) ? -ENOTSOCK : -EBADF;
}

Result WriteBytes(const void* whole, std::size_t whole_size, void* address, socklen_t* size) {
  if (address == nullptr || size == nullptr) return 0;
  std::memcpy(address, whole, std::min<std::size_t>(*size, whole_size));
  *size = static_cast<socklen_t>(whole_size);
  return 0;
}
Result WriteAddress(const Endpoint& endpoint, void* address, socklen_t* size) {
  const sockaddr_in whole = SocketAddressOf(endpoint);
  return WriteBytes(&whole, sizeof(whole), address, size);
}

Result WriteName(std::string_view name, void* address, socklen_t* size) {
  sockaddr_un whole = {AF_UNIX, {}};
  const std::size_t letters = name.copy(whole.sun_path, sizeof(whole.sun_path) - 1);
  const std::size_t end = letters > 0 && name[0] != 0 ? 1 : 0;
  return WriteBytes(&whole, sizeof(whole.sun_family) + letters + end, address, size);
}
std::string NameIn(const void* address, socklen_t size) {
  if (address == nullptr || size <= sizeof(sa_family_t) || size > sizeof(sockaddr_un)) return "";
  const std::string name(static_cast<const sockaddr_un*>(address)->sun_path,
                         size - sizeof(sa_family_t));
  return name[0] == 0 ? name : name.substr(0, name.find('\0'));
}

// --- Opening -------------------------------------------------------------------------------------

// The simulated kernel is one without IPv6 and netlink.
Result OpenSocket(Process& process, int family, int type, int protocol) {
  if (family == AF_INET6 && process.is_alone())
    process.env().Log("a socket of IPv6 is refused: the simulated network has only IPv4");
  const int flags = O_RDWR | (type & SOCK_NONBLOCK);
  const int kind = type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (family == AF_UNIX) {
    if (kind != SOCK_STREAM) return -ESOCKTNOSUPPORT;
    return process.Open(std::make_shared<UnixSocket>(process, flags), (type & SOCK_CLOEXEC) != 0);
  }
  if (family != AF_INET) return -EAFNOSUPPORT;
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
  if (auto* const local = process.Find<UnixSocket>(number))
    return local->BindTo(NameIn(address, size));
  return WithSocket(process, number, [&](Socket& socket) {
    Endpoint endpoint;
    const Result error = ReadAddress(address, size, endpoint);
    // Linux forgives an address of zeros whose family was never set.
    if (error == -EAFNOSUPPORT && endpoint.host == INADDR_ANY &&
        static_cast<const sockaddr*>(address)->sa_family == AF_UNSPEC)
      return socket.Bind(endpoint);
    return error != 0 ? error : socket.Bind(endpoint);
  });
}
Result Connect(Process& process, int number, const void* address, socklen_t size) {
  if (auto* const local = process.Find<UnixSocket>(number))
    return local->ConnectTo(NameIn(address, size));
  return WithSocket(process, number, [&](Socket& socket) {
    Endpoint endpoint;
    const Result error = ReadAddress(address, size, endpoint);
    return error != 0 ? error : socket.Connect(endpoint);
  });
}
Result Listen(Process& process, int number) {
  if (auto* const local = process.Find<UnixSocket>(number)) return local->Listen();
  if (auto* const stream = process.Find<StreamSocket>(number)) return stream->Listen();
  return WithSocket(process, number, [](const Socket& socket) -> Result {
    return socket.type == SOCK_STREAM ? -EINVAL : -EOPNOTSUPP;
  });
}
Result AcceptWith(Process& process, int number, void* address, socklen_t* size, int flags) {
  if (auto* const local = process.Find<UnixSocket>(number)) {
    WriteName("", address, size);
    return local->Accept(flags);
  }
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
  if (bytes == nullptr && size > 0) return -EFAULT;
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
Result ReceiveChecked(Process& process, int number, char* bytes, std::size_t size, std::size_t room,
                      int how) {
  process.CheckBuffer(size, room);
  return Receive(process, number, bytes, size, how);
}
Result ReceiveFromChecked(Process& process, int number, char* bytes, std::size_t size,
                          std::size_t room, int how, void* address, socklen_t* address_size) {
  process.CheckBuffer(size, room);
  return ReceiveFrom(process, number, bytes, size, how, address, address_size);
}
Result ReceiveMessage(Process& process, int number, msghdr* message, int how) {
  const int whole = process.Find<DatagramSocket>(number) != nullptr ? MSG_TRUNC : 0;
  message->msg_controllen = 0;
  return Scatter(process, {message->msg_iov, message->msg_iovlen}, [&](std::span<char> bytes) {
    const Result size =
        ReceiveFrom(process, number, bytes.data(), bytes.size(), (how & ~MSG_TRUNC) | whole,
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
    if (level == IPPROTO_TCP && socket.family() == AF_UNIX) return -EOPNOTSUPP;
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
    if (level == SOL_SOCKET && name == SO_DOMAIN) usual = socket.family();
    if (level == IPPROTO_TCP && name == TCP_MAXSEG) usual = 1'448;
    // The first byte of tcp_info is the state.
    if (level == IPPROTO_TCP && name == TCP_INFO)
      usual = socket.is_listening() ? TCP_LISTEN : socket.peer() ? TCP_ESTABLISHED : TCP_CLOSE;
    if (level == SOL_SOCKET && name == SO_PEERCRED) {
      const ucred peer = {process.id, Process::kUser, Process::kUser};
      return WriteBytes(&peer, sizeof(peer), value, size);
    }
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
  return WithSocket(process, number, [&](Socket& socket) {
    const auto* const local = dynamic_cast<PipeEnd*>(&socket);
    return local != nullptr ? WriteName(local->name, address, size)
                            : WriteAddress(socket.own, address, size);
  });
}
Result PeerAddress(Process& process, int number, void* address, socklen_t* size) {
  return WithSocket(process, number, [&](Socket& socket) {
    if (!socket.peer().has_value()) return Result{-ENOTCONN};
    return socket.family() == AF_UNIX ? WriteName("", address, size)
                                      : WriteAddress(*socket.peer(), address, size);
  });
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
}

}  // namespace stampede::kernel
