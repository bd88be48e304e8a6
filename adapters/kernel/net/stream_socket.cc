#include "stampede/kernel/net/stream_socket.h"

#include <algorithm>
#include <memory>
#include <netinet/tcp.h>

#include "stampede/core/process/fault_hits.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {

using hosted::StreamState;

StreamSocket::~StreamSocket() {
  StopListening();
  process_.transport().Close(id_);
}

const StreamSocket::Transport::Connection* StreamSocket::connection() const {
  return process_.transport().Find(id_);
}

// TCP's state CLOSE.
bool StreamSocket::is_over() const {
  return connection() == nullptr || connection()->failed() ||
         (connection()->ended() && connection()->end_acked);
}

std::size_t StreamSocket::least() const {
  constexpr int kMost = Transport::kBuffer / 2;
  return static_cast<std::size_t>(std::clamp(Option<int>(SOL_SOCKET, SO_RCVLOWAT), 1, kMost));
}

std::optional<SocketName> StreamSocket::PeerName() const {
  if (is_over() || connection()->state != StreamState::kOpen) return std::nullopt;
  return SocketName(peer_);
}

void StreamSocket::OnOption() {
  const auto option = [this](int name, int of_linux) {
    const int set = Option<int>(IPPROTO_TCP, name);
    return set != 0 || !process_.system().traits.keeps_alive_as_linux ? set : of_linux;
  };
  const auto lingers = Option<linger>(SOL_SOCKET, SO_LINGER);
  process_.transport().SetResetsAtClose(id_, lingers.l_onoff != 0 && lingers.l_linger == 0);
  const auto size_of = [this](int name) {
    return static_cast<std::size_t>(std::max(Option<int>(SOL_SOCKET, name), 0));
  };
  process_.transport().SetBuffers(id_, size_of(SO_SNDBUF), size_of(SO_RCVBUF));
  process_.transport().SetPatience(
      id_,
      {Option<int>(SOL_SOCKET, SO_KEEPALIVE) != 0, Seconds(option(TCP_KEEPIDLE, kKeepIdleOfLinux)),
       Seconds(option(TCP_KEEPINTVL, kKeepIntervalOfLinux)), option(TCP_KEEPCNT, kKeepCountOfLinux),
       Milliseconds(option(TCP_USER_TIMEOUT, 0))});
}

int StreamSocket::TakeError() {
  if (connection() == nullptr || !connection()->failed() || std::exchange(error_taken_, true))
    return 0;
  if (connection()->state == StreamState::kRefused) return ECONNREFUSED;
  if (connection()->state == StreamState::kTimedOut) return ETIMEDOUT;
  return connection()->ended() ? EPIPE : ECONNRESET;
}

// --- Opening -------------------------------------------------------------------------------------

Result StreamSocket::Listen() {
  if (id_ != 0) return -EINVAL;
  if (own.port == 0) Bind({});
  const auto is_in_the_way = [this](const StreamSocket& other) {
    return &other != this && other.listens_ && other.own.Overlaps(own) && !SharesPortWith(other);
  };
  if (process_.FindAny<StreamSocket>(is_in_the_way) != nullptr) return -EADDRINUSE;
  listens_ = true;
  process_.transport().Listen(place(), /*queues=*/true);
  if (own.is_loopback())
    process_.env().Log("listens on {}, which no other node reaches", own.ToString());
  return 0;
}

// Those that share a port have one queue, from which any may accept.
void StreamSocket::StopListening() {
  if (!std::exchange(listens_, false)) return;
  if (process_.FindAny<StreamSocket>([this](const StreamSocket& other) {
        return other.listens_ && other.own == own;
      }) == nullptr)
    process_.transport().StopListening(place());
}

Result StreamSocket::Accept(int how, SocketName& from) {
  if (!listens_) return -EINVAL;
  if (!process_.HasFreeDescriptor()) return -EMFILE;
  Transport& transport = process_.transport();
  if (!Await([&] { return !listens_ || !transport.ListenerOf(place()).waiting.empty(); }, 0,
             SO_RCVTIMEO))
    return -EAGAIN;
  if (!listens_) return -EINVAL;  // another thread has shut it down
  if (process_.system().hazards.failing_calls && process_.volume().faults().resets) {
    stampede::internal::ReportHitInStep(stampede::internal::FaultHit::kReset);
    transport.Close(transport.Accept(place()), /*resets=*/true);
    process_.env().Log("accept fails: the connection was reset");
    return -ECONNABORTED;
  }
  auto accepted = std::make_shared<StreamSocket>(process_, O_RDWR | (how & SOCK_NONBLOCK));
  accepted->id_ = transport.Accept(place());
  const Transport::Connection& opened = *accepted->connection();
  const bool is_own = opened.peer == process_.node();
  accepted->peer_ = {is_own ? opened.caller_address : HostOf(opened.peer), opened.head.caller_port};
  from = SocketName(accepted->peer_);
  accepted->own = {opened.called_address, own.port};
  accepted->has_connected_ = true;
  accepted->is_ipv6 = is_ipv6;
  accepted->options = options;
  accepted->OnOption();
  return process_.Open(std::move(accepted), (how & SOCK_CLOEXEC) != 0);
}

// After a failure the socket is as new, once connect has reported it.
Result StreamSocket::ConnectTo(const SocketName& name) {
  Endpoint to;
  if (const Result error = name.Read(to)) return error;
  if (has_connected_ || listens_) return -EISCONN;
  const bool begins = id_ == 0;
  if (begins) {
    const Route route = RouteTo(to);
    if (route.error != 0) return route.error;
    own = route.from;
    peer_ = route.to;
    id_ = process_.transport().Connect(route.node, {peer_.port, peer_.host}, place());
    OnOption();
    if (!blocks()) return -EINPROGRESS;
  }
  if (!Await([this] { return connection()->state != StreamState::kConnecting; }, 0, SO_SNDTIMEO))
    return begins ? -EINPROGRESS : -EALREADY;
  has_connected_ = !connection()->failed();
  if (has_connected_) return 0;
  const int error = TakeError();
  process_.transport().Close(std::exchange(id_, 0));
  error_taken_ = false;
  return error != 0 ? -error : -ECONNABORTED;
}

// --- Bytes ---------------------------------------------------------------------------------------

// What arrived before a reset is read first. MSG_TRUNC discards the bytes: tcp(7).
Result StreamSocket::ReceiveSome(std::span<char> bytes, int how) {
  const Transport::Connection& open = *connection();
  const bool peeks_at_all = (how & MSG_PEEK) != 0 && (how & MSG_WAITALL) != 0;
  const std::size_t enough =
      blocks() && (how & MSG_DONTWAIT) == 0
          ? std::clamp<std::size_t>(bytes.size(), 1, peeks_at_all ? Transport::kBuffer : least())
          : 1;
  if (!Await([&] { return open.readable() >= enough || open.ended() || open.failed() || !reads_; },
             how, SO_RCVTIMEO) &&
      open.readable() == 0)
    return -EAGAIN;
  if (open.readable() == 0) return open.ended() ? 0 : -TakeError();
  const std::size_t size = std::min(bytes.size(), open.readable());
  if ((how & MSG_TRUNC) == 0) open.inbox.copy(bytes.data(), size);
  if ((how & MSG_PEEK) == 0) process_.transport().Consume(id_, size);
  return static_cast<Result>(size);
}

Result StreamSocket::Receive(std::span<char> bytes, int how, Envelope&) {
  if (connection() == nullptr) return -ENOTCONN;
  Result done = ReceiveSome(bytes, how);
  while ((how & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL && 0 < done && done < std::ssize(bytes)) {
    const bool was_taken = error_taken_;
    const Result more = ReceiveSome(bytes.subspan(static_cast<std::size_t>(done)), how);
    error_taken_ = was_taken;
    if (more <= 0) break;
    done += more;
  }
  return done;
}

Result StreamSocket::Send(std::string_view bytes, int how, const Envelope&) {
  if (connection() == nullptr) return Broken(how);
  Transport& transport = process_.transport();
  const Transport::Connection& open = *connection();
  std::size_t done = 0;
  do {
    const bool can = Await([&] { return open.failed() || open.shut || transport.AwaitRoom(id_); },
                           how, SO_SNDTIMEO);
    if (done > 0 && (!can || open.failed())) break;
    if (!can) return -EAGAIN;
    if (open.failed() || open.shut) {
      const int error = TakeError();
      return error == 0 || error == EPIPE ? Broken(how) : -error;
    }
    done += transport.Write(id_, bytes.substr(done));
  } while (done < bytes.size() && blocks() && (how & MSG_DONTWAIT) == 0);
  return static_cast<Result>(done);
}

Result StreamSocket::Shutdown(int how) {
  if (listens_) {
    if (how != SHUT_WR) StopListening();
    return 0;
  }
  const bool was_over = is_over();
  if (connection() != nullptr && how != SHUT_WR) reads_ = false;
  if (was_over) return -ENOTCONN;
  has_connected_ = true;
  if (how != SHUT_RD || connection()->shut) process_.transport().Shutdown(id_, !reads_);
  ++shutdowns_;
  return 0;
}

// --- Events --------------------------------------------------------------------------------------

std::uint32_t StreamSocket::Events(std::uint32_t wanted) {
  if (listens_) return process_.transport().ListenerOf(place()).waiting.empty() ? 0 : POLLIN;
  if (connection() == nullptr) return POLLOUT | POLLHUP;
  const Transport::Connection& open = *connection();
  if (open.failed()) return POLLIN | POLLOUT | POLLHUP | POLLRDHUP | (error_taken_ ? 0u : POLLERR);
  const bool in_ended = open.ended() || !reads_;
  const bool has_room =
      open.shut || ((wanted & POLLOUT) != 0 && process_.transport().AwaitRoom(id_));
  return (open.readable() >= least() ? POLLIN : 0u) | (in_ended ? POLLIN | POLLRDHUP : 0u) |
         (has_room ? POLLOUT : 0u) | (in_ended && open.shut ? POLLHUP : 0u);
}

Description::Edges StreamSocket::edges() {
  if (listens_) return {process_.transport().ListenerOf(place()).arrivals, 0};
  if (connection() == nullptr) return {};
  return {connection()->arrivals + shutdowns_,
          connection()->departures + shutdowns_ + (connection()->ended() ? 1 : 0)};
}

// Here a peer acknowledges all that the two buffers hold. On Linux, what does not fit into its own
// would wait at the sender.
Result StreamSocket::Unsent() {
  if (listens_) return -EINVAL;
  if (connection() == nullptr || connection()->failed()) return 0;
  const Transport::Connection& open = *connection();
  constexpr std::uint64_t kOfPeer = Transport::kBuffer / 2;
  const std::uint64_t unread = open.written() - open.read_by_peer;
  if (unread <= kOfPeer) return std::ssize(open.unacked);
  process_.Ignore("with SIOCOUTQ, if the peer's buffer is full");
  return static_cast<Result>(std::max<std::uint64_t>(open.unacked.size(), unread - kOfPeer));
}

std::uint8_t StreamSocket::TcpState() const {
  if (listens_) return TCP_LISTEN;
  if (is_over()) return TCP_CLOSE;
  const Transport::Connection& open = *connection();
  if (open.state == StreamState::kConnecting) return TCP_SYN_SENT;
  const bool has_peer_ended = open.end == open.received();
  if (!open.shut) return has_peer_ended ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
  return has_peer_ended ? TCP_LAST_ACK : open.end_acked ? TCP_FIN_WAIT2 : TCP_FIN_WAIT1;
}

Result StreamSocket::Readable() {
  if (listens_) return -EINVAL;
  return connection() == nullptr ? 0 : static_cast<Result>(connection()->readable());
}

}  // namespace stampede::kernel
