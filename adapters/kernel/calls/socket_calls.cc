// The calls about sockets and their addresses.
#include <algorithm>
#include <cstring>
#include <memory>

#include "stampede/kernel/calls/buffers.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/net/datagram_socket.h"
#include "stampede/kernel/net/interfaces.h"
#include "stampede/kernel/net/ipv6.h"
#include "stampede/kernel/net/pipe.h"
#include "stampede/kernel/net/socket_options.h"
#include "stampede/kernel/net/stream_socket.h"
#include "stampede/kernel/net/unix_socket.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

// Calls `use` with the socket of the descriptor.
Result WithSocket(Process& process, int number, absl::FunctionRef<Result(Socket&)> use) {
  if (auto* const socket = process.Find<Socket>(number)) return use(*socket);
  return process.IsOpen(number) ? -ENOTSOCK : -EBADF;
}

Result WriteName(const SocketName& name, void* address, socklen_t* size) {
  if (address == nullptr || size == nullptr) return 0;
  std::memcpy(address, &name.bytes, std::min(*size, name.size));
  *size = name.size;
  return 0;
}

// --- Opening -------------------------------------------------------------------------------------

constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

// The user is not root.
Result NewSocket(Process& process, int family, int type, int protocol,
                 std::shared_ptr<Socket>& made) {
  const int flags = O_RDWR | (type & SOCK_NONBLOCK);
  type &= ~kSocketFlags;
  const bool is_ipv6 = family == AF_INET6;
  if (is_ipv6) family = AF_INET;
  if (family == AF_UNIX) {
    if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET)
      return -ESOCKTNOSUPPORT;
    made = std::make_shared<UnixSocket>(process, flags, type);
  } else if (family == AF_NETLINK && !process.is_alone()) {
    made = NewNetlinkSocket(process, flags, type, protocol);
    if (made == nullptr)
      return process.Refuse("netlink " + std::to_string(protocol), EPROTONOSUPPORT);
  } else if (family == AF_PACKET || (family == AF_INET && type == SOCK_RAW)) {
    return process.Refuse("raw sockets", EPERM);
  } else if (family != AF_INET) {
    return process.Refuse("sockets of the family " + std::to_string(family), EAFNOSUPPORT);
  } else if (type != SOCK_STREAM && type != SOCK_DGRAM) {
    return process.Refuse("sockets of the type " + std::to_string(type), ESOCKTNOSUPPORT);
  } else if (protocol == IPPROTO_MPTCP) {
    return -EPROTONOSUPPORT;  // many kernels lack it, and Go asks for it in every Listen
  } else if (protocol != 0 && protocol != (type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) {
    return process.Refuse("sockets of the protocol " + std::to_string(protocol), EPROTONOSUPPORT);
  } else if (type == SOCK_DGRAM) {
    made = std::make_shared<DatagramSocket>(process, flags);
  } else {
    made = std::make_shared<StreamSocket>(process, flags);
  }
  made->is_ipv6 = is_ipv6;
  return 0;
}
Result OpenSocket(Process& process, int family, int type, int protocol) {
  std::shared_ptr<Socket> made;
  if (const Result error = NewSocket(process, family, type, protocol, made)) return error;
  return process.Open(std::move(made), (type & SOCK_CLOEXEC) != 0);
}
Result OpenPair(Process& process, int family, int type, int protocol, int* numbers) {
  if (family != AF_UNIX) return -EOPNOTSUPP;
  std::shared_ptr<Socket> ends[2];
  for (auto& end : ends) {
    if (const Result error = NewSocket(process, family, type, protocol, end)) return error;
  }
  UnixSocket::Join(static_cast<UnixSocket&>(*ends[0]), static_cast<UnixSocket&>(*ends[1]));
  return OpenBoth(process, ends[0], ends[1], (type & SOCK_CLOEXEC) != 0, numbers);
}

Result Bind(Process& process, int number, const void* address, socklen_t size) {
  return WithSocket(process, number, [&](Socket& socket) {
    SocketName name(address, size);
    const Result error = FromProgram(process, socket, name, /*binds=*/true);
    return error != 0 ? error : socket.BindTo(name);
  });
}
Result Connect(Process& process, int number, const void* address, socklen_t size) {
  return WithSocket(process, number, [&](Socket& socket) {
    SocketName name(address, size);
    const Result error = FromProgram(process, socket, name, /*binds=*/false);
    return error != 0 ? error : socket.ConnectTo(name);
  });
}
Result Listen(Process& process, int number) {
  return WithSocket(process, number, [](Socket& socket) { return socket.Listen(); });
}
Result AcceptWith(Process& process, int number, void* address, socklen_t* size, int flags) {
  return WithSocket(process, number, [&](Socket& socket) {
    SocketName from;
    const Result accepted = socket.Accept(flags, from);
    if (accepted >= 0) WriteName(ForProgram(socket, from), address, size);
    return accepted;
  });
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

Result SendWith(Process& process, int number, std::string_view bytes, int how, Envelope envelope) {
  if ((how & (MSG_OOB | MSG_FASTOPEN)) != 0)
    return process.Lacks("with MSG_OOB or MSG_FASTOPEN", EOPNOTSUPP);
  return WithSocket(process, number, [&](Socket& socket) {
    const Result error = socket.type == SOCK_DGRAM
                             ? FromProgram(process, socket, envelope.name, /*binds=*/false)
                             : 0;
    return error != 0 ? error : socket.Send(bytes, how, envelope);
  });
}
Result SendTo(Process& process, int number, const char* bytes, std::size_t size, int how,
              const void* address, socklen_t address_size) {
  if (bytes == nullptr && size > 0) return -EFAULT;
  return SendWith(process, number, {bytes, size}, how, {{address, address_size}});
}
Result Send(Process& process, int number, const char* bytes, std::size_t size, int how) {
  return SendTo(process, number, bytes, size, how, nullptr, 0);
}
std::span<char> ControlOf(const msghdr& message) {
  return {static_cast<char*>(message.msg_control),
          message.msg_control == nullptr ? 0 : message.msg_controllen};
}
Result SendMessage(Process& process, int number, const msghdr* message, int how) {
  // Control data of IP chooses a route or a priority. That of other levels changes what is sent.
  auto* const whole = const_cast<msghdr*>(message);
  for (cmsghdr* one = message->msg_control == nullptr ? nullptr : CMSG_FIRSTHDR(whole);
       one != nullptr; one = CMSG_NXTHDR(whole, one)) {
    if (one->cmsg_level == IPPROTO_UDP) process.Ignore("with control data of UDP");
  }
  return SendWith(process, number, Gather(process, {message->msg_iov, message->msg_iovlen}), how,
                  {{message->msg_name, message->msg_namelen}, ControlOf(*message)});
}

// No urgent byte and no error is ever queued.
Result ReceiveWith(Process& process, int number, std::span<char> bytes, int how,
                   Envelope& envelope) {
  return WithSocket(process, number, [&](Socket& socket) -> Result {
    if ((how & (MSG_OOB | MSG_ERRQUEUE)) != 0) return (how & MSG_OOB) != 0 ? -EINVAL : -EAGAIN;
    const Result received = socket.Receive(bytes, how, envelope);
    envelope.name = ForProgram(socket, envelope.name);
    return received;
  });
}
Result ReceiveFrom(Process& process, int number, char* bytes, std::size_t size, int how,
                   void* address, socklen_t* address_size) {
  Envelope envelope;
  const Result received = ReceiveWith(process, number, {bytes, size}, how, envelope);
  if (received >= 0) WriteName(envelope.name, address, address_size);
  return received;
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
  if (process.Find<StreamSocket>(number) != nullptr) how &= ~MSG_TRUNC;
  Envelope envelope = {.control = ControlOf(*message), .flags = how & MSG_CMSG_CLOEXEC};
  const Result received = Scatter(
      process, {message->msg_iov, message->msg_iovlen},
      [&](std::span<char> bytes) { return ReceiveWith(process, number, bytes, how, envelope); });
  if (received < 0) return received;
  WriteName(envelope.name, message->msg_name, &message->msg_namelen);
  message->msg_controllen = envelope.control_size;
  message->msg_flags = envelope.flags;
  return received;
}

// --- Options and names ---------------------------------------------------------------------------

Result SetOption(Process& process, int number, int level, int name, const char* value,
                 socklen_t size) {
  return WithSocket(process, number, [&](Socket& socket) {
    return SetSocketOption(process, socket, level, name, {value, size});
  });
}
Result GetOption(Process& process, int number, int level, int name, char* value, socklen_t* size) {
  return WithSocket(process, number, [&](Socket& socket) -> Result {
    const std::string bytes = GetSocketOption(process, socket, level, name, *size);
    std::memset(value, 0, *size);
    *size = static_cast<socklen_t>(bytes.copy(value, *size));
    return 0;
  });
}
Result OwnAddress(Process& process, int number, void* address, socklen_t* size) {
  return WithSocket(process, number, [&](Socket& socket) {
    return WriteName(ForProgram(socket, socket.OwnName()), address, size);
  });
}
Result PeerAddress(Process& process, int number, void* address, socklen_t* size) {
  return WithSocket(process, number, [&](Socket& socket) {
    const std::optional<SocketName> name = socket.PeerName();
    return name.has_value() ? WriteName(ForProgram(socket, *name), address, size) : -ENOTCONN;
  });
}

}  // namespace

void AddSocketCalls(CallTable& table) {
  using enum Call;
  table.Add<OpenSocket>(k_socket).Is(STAMPEDE_CALL(socket));
  table.Add<OpenPair>(k_socketpair).Is(STAMPEDE_CALL(socketpair), {kAny, kAny, kAny, kOut<int[2]>});
  table.Add<Bind>(k_bind).Is(STAMPEDE_CALL(bind), {kAny, kBytesIn});
  table.Add<Connect>(k_connect).Is(STAMPEDE_CALL(connect), {kAny, kBytesIn});
  table.Add<Listen>(k_listen).Is(STAMPEDE_CALL(listen));
  table.Add<Accept>(k_accept).Is(STAMPEDE_CALL(accept), {kAny, kAddressOut});
  table.Add<AcceptWith>(k_accept4).Is(STAMPEDE_CALL(accept4), {kAny, kAddressOut});
  table.Add<Shutdown>(k_shutdown).Is(STAMPEDE_CALL(shutdown));
  table.Add<Send>(k_send);
  table.Add<SendTo>(k_sendto).Is(STAMPEDE_CALL(sendto), {kAny, kBytesIn, kAny, kAny, kBytesIn});
  table.Add<SendMessage>(k_sendmsg).Is(STAMPEDE_CALL(sendmsg),
                                       {kAny, {Argument::Kind::kMessageIn}});
  table.Add<Receive>(k_recv);
  table.Add<ReceiveChecked>(k___recv_chk);
  table.Add<ReceiveFrom>(k_recvfrom)
      .Is(STAMPEDE_CALL(recvfrom), {kAny, kBytesOut, kAny, kAny, kAddressOut});
  table.Add<ReceiveFromChecked>(k___recvfrom_chk);
  table.Add<ReceiveMessage>(k_recvmsg).Is(STAMPEDE_CALL(recvmsg),
                                          {kAny, {Argument::Kind::kMessageOut}});
  table.Add<SetOption>(k_setsockopt).Is(STAMPEDE_CALL(setsockopt), {kAny, kAny, kAny, kBytesIn});
  table.Add<GetOption>(k_getsockopt)
      .Is(STAMPEDE_CALL(getsockopt), {kAny, kAny, kAny, {Argument::Kind::kSizedOut}});
  table.Add<OwnAddress>(k_getsockname).Is(STAMPEDE_CALL(getsockname), {kAny, kAddressOut});
  table.Add<PeerAddress>(k_getpeername).Is(STAMPEDE_CALL(getpeername), {kAny, kAddressOut});
}

}  // namespace stampede::kernel
