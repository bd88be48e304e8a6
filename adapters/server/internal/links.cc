#include "stampede/node/internal/links.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "stampede/core/internal/time_text.h"
#include "stampede/core/wire/frame.h"
#include "stampede/node/listen.h"

namespace stampede::internal {
namespace {

// Watch() looks this many times within --patience. Counting looks, not time, spares the connections
// of a process that was stopped itself.
constexpr int kLooks = 4;
// Connections that have not said hello yet.
constexpr std::ptrdiff_t kMostStrangers = 256;
// A buffer that a long message has left larger than this is freed.
constexpr std::size_t kMostIdleBuffer = 1 << 20;

std::chrono::microseconds InChrono(Duration span) {
  return std::chrono::microseconds(span.microseconds());
}

}  // namespace

struct Links::Connection : std::enable_shared_from_this<Connection> {
  explicit Connection(asio::ip::tcp::socket of) : socket(std::move(of)) {}
  std::size_t queued() const { return out.size() - sent; }

  asio::ip::tcp::socket socket;
  std::optional<std::uint16_t> dialed;  // the replica, if this end has dialed
  std::optional<Incarnation> peer;      // after its hello
  bool is_connected = false;
  bool is_closed = false;
  bool is_unflushed = false;
  bool is_blocked = false;  // the socket takes no more for now
  bool has_spoken = false;  // since the last look
  int silent_looks = 0;
  std::string in;
  std::size_t received = 0;  // of `in`
  std::string out;
  std::size_t sent = 0;  // of `out`
};

Links::Links(asio::io_context& loop, const ServerOptions& options, const HostFacts& facts,
             Owner& owner)
    : loop_(loop),
      options_(options),
      facts_(facts),
      owner_(owner),
      acceptor_(loop),
      accept_pause_(loop),
      watch_(loop),
      routes_(std::size_t{facts.cluster.replicas} + facts.cluster.clients) {}

// Handlers that will never run hold connections, too.
Links::~Links() {
  asio::error_code ignored;
  for (const Shared& connection : connections_) connection->socket.close(ignored);
}

std::size_t Links::PlaceOf(NodeId node) const {
  return std::size_t{node.index()} + (node.is_client() ? facts_.cluster.replicas : 0);
}

// --- Making connections --------------------------------------------------------------------------

absl::Status Links::Listen() {
  const NodeId first = options_.nodes.front();
  if (first.is_client()) return absl::OkStatus();
  return ListenAt(loop_, options_.listen.empty() ? options_.peers[first.index()] : options_.listen,
                  acceptor_);
}

void Links::Start(const Incarnation& self) {
  hello_ = {facts_.cluster, facts_.messages, self};
  const NodeId first = options_.nodes.front();
  const std::uint16_t dialed = first.is_client() ? facts_.cluster.replicas : first.index();
  targets_.reserve(dialed);
  for (std::uint16_t replica = 0; replica < dialed; ++replica) {
    targets_.push_back({asio::steady_timer(loop_), std::nullopt});
    Dial(replica);
  }
  if (acceptor_.is_open()) Accept();
  Watch();
}

Links::Shared Links::Add(asio::ip::tcp::socket socket) {
  Shared connection = connections_.emplace_back(std::make_shared<Connection>(std::move(socket)));
  ++hello_.connection;
  connection->out = FrameOfHello(hello_);
  hello_size_ = connection->out.size();
  return connection;
}

void Links::Accept() {
  acceptor_.async_accept([this](const asio::error_code& error, asio::ip::tcp::socket socket) {
    if (error) {  // too many open files, say
      owner_.Warn("cannot accept a connection: " + error.message());
      accept_pause_.expires_after(InChrono(options_.reconnect));
      return accept_pause_.async_wait([this](const asio::error_code&) { Accept(); });
    }
    const auto is_stranger = [](const Shared& one) { return !one->peer && !one->dialed; };
    if (std::ranges::count_if(connections_, is_stranger) >= kMostStrangers)
      Close(**std::ranges::find_if(connections_, is_stranger), "too many have not said hello");
    Begin(Add(std::move(socket)));
    Accept();
  });
}

// Messages wait for this attempt, so that a client's first request is not lost.
void Links::Dial(std::uint16_t replica) {
  Target& target = targets_[replica];
  if (routes_[replica].connection != nullptr) return DialLater(replica);
  if (!target.endpoint.has_value()) {
    const auto endpoint = Resolve(loop_, options_.peers[replica]);
    if (!endpoint.ok()) {
      owner_.Warn(std::string(endpoint.status().message()));
      // A look-up blocks the process, so it is not repeated at once.
      target.pause.expires_after(InChrono(options_.patience));
      return target.pause.async_wait([this, replica](const asio::error_code&) { Dial(replica); });
    }
    target.endpoint = *endpoint;
  }
  const Shared connection = Add(asio::ip::tcp::socket(loop_));
  connection->dialed = replica;
  routes_[replica].connection = connection.get();
  connection->socket.async_connect(
      *target.endpoint, [this, connection](const asio::error_code& error) {
        if (connection->is_closed) return;
        error ? Close(*connection, error.message()) : Begin(connection);
      });
}

void Links::DialLater(std::uint16_t replica) {
  asio::steady_timer& pause = targets_[replica].pause;
  pause.expires_after(InChrono(options_.reconnect));
  pause.async_wait([this, replica](const asio::error_code&) { Dial(replica); });
}

void Links::Begin(const Shared& connection) {
  asio::error_code error;
  connection->socket.non_blocking(true, error);
  if (!error) connection->socket.set_option(asio::ip::tcp::no_delay(true), error);
  if (error) return Close(*connection, error.message());
  connection->is_connected = true;
  connection->in.resize(options_.read_buffer);
  Queued(*connection);
  owner_.Wake();
  Read(connection);
}

void Links::Close(Connection& connection, const std::string& why) {
  if (std::exchange(connection.is_closed, true)) return;
  const std::string who = connection.peer     ? ShowNodes(connection.peer->nodes)
                          : connection.dialed ? NodeId::Replica(*connection.dialed).ToString() +
                                                    " at " + options_.peers[*connection.dialed]
                                              : "a caller";
  owner_.Warn("no connection with " + who + ": " + why);
  asio::error_code ignored;
  connection.socket.close(ignored);
  for (Route& route : routes_) {
    if (route.connection == &connection) route.connection = nullptr;
  }
  if (connection.dialed.has_value()) DialLater(*connection.dialed);
  std::erase(connections_, connection.shared_from_this());
}

// Without this, a process that only listens would never learn that its peer's machine is gone.
void Links::Watch() {
  for (const Shared& connection : std::vector(connections_)) {
    if (++connection->silent_looks > kLooks) {
      Close(*connection, "it was silent for " + ShowDuration(options_.patience));
    } else if (!std::exchange(connection->has_spoken, false) && connection->queued() == 0) {
      EndFrame(connection->out, BeginFrame(connection->out), kWireSalt);
      Queued(*connection);
      owner_.Wake();
    }
  }
  // A name may have come to mean another machine.
  for (Target& target : targets_) target.endpoint.reset();
  watch_.expires_after(InChrono(options_.patience) / kLooks);
  watch_.async_wait([this](const asio::error_code&) { Watch(); });
}

// --- Reading -------------------------------------------------------------------------------------

void Links::Read(const Shared& connection) {
  std::string& in = connection->in;
  connection->socket.async_read_some(
      asio::buffer(&in[connection->received], in.size() - connection->received),
      [this, connection](const asio::error_code& error, std::size_t size) {
        if (connection->is_closed) return;
        if (error) return Close(*connection, error.message());
        connection->received += size;
        TakeFrames(*connection);
        if (connection->is_closed) return;
        if (connection->peer.has_value()) connection->silent_looks = 0;
        Read(connection);
      });
}

void Links::TakeFrames(Connection& connection) {
  std::string& in = connection.in;
  std::string_view rest(in.data(), connection.received);
  Frame frame;
  for (;; rest.remove_prefix(frame.size)) {
    frame = ReadFrame(rest, kWireSalt, connection.peer ? options_.frame_limit : kLongestHello);
    if (frame.is == Frame::Is::kPartial) break;
    if (frame.is == Frame::Is::kDamaged) return Close(connection, "it has sent garbage");
    if (frame.is == Frame::Is::kTooLong)
      return Close(connection, "it has sent a frame that is longer than --frame-limit");
    connection.peer ? TakeMessage(connection, frame.content) : TakeHello(connection, frame.content);
    if (connection.is_closed) return;
  }
  if (rest.size() < connection.received) std::copy(rest.begin(), rest.end(), in.begin());
  connection.received = rest.size();
  // The buffer grows with what has arrived, not with what a head announces.
  if (rest.size() == in.size()) {
    in.resize(std::min(2 * in.size(), frame.size));
  } else if (rest.empty() && in.size() > std::max(kMostIdleBuffer, options_.read_buffer)) {
    std::string(options_.read_buffer, '\0').swap(in);
  }
}

void Links::TakeHello(Connection& connection, std::string_view content) {
  const auto hello = ReadHello(content, hello_);
  if (!hello.ok()) return Close(connection, std::string(hello.status().message()));
  const Incarnation& peer = hello->process;
  if (connection.dialed.has_value() && peer.nodes.front() != NodeId::Replica(*connection.dialed))
    return Close(connection, ShowNodes(peer.nodes) + " answers there; check --peers");
  // Protocols rely on it that no incarnation of a node is there twice.
  for (const NodeId node : peer.nodes) {
    const Route& route = routes_[PlaceOf(node)];
    if (!route.incarnation.has_value() || peer.number > *route.incarnation) continue;
    if (peer.number == *route.incarnation && peer.disk == route.disk) {
      if (hello->connection >= route.number) continue;
      return Close(connection, "it has given this connection up, and made a later one");
    }
    return Close(connection, node.ToString() + " has had incarnation " +
                                 std::to_string(*route.incarnation) +
                                 " before; see \"A lost disk\" in docs/serving.md");
  }
  for (const NodeId node : peer.nodes) {
    Route& route = routes_[PlaceOf(node)];
    if (route.connection != nullptr && route.connection != &connection)
      Close(*route.connection, "it has connected again");
    route = {&connection, peer.number, peer.disk, hello->connection};
  }
  connection.peer = peer;
  owner_.OnPeer(peer);
}

void Links::TakeMessage(Connection& connection, std::string_view content) {
  if (content.empty()) return;
  WireReader in(content, {facts_.cluster.replicas, facts_.cluster.clients});
  MessageHead head;
  Decode(in, head);
  if (!in.ok() || routes_[PlaceOf(head.from)].connection != &connection ||
      !owner_.OnMessage(head, connection.peer->number, in.rest())) {
    Close(connection, "it has sent a malformed message");
  }
}

// --- Writing -------------------------------------------------------------------------------------

bool Links::Takes(NodeId to) const {
  const Connection* connection = routes_[PlaceOf(to)].connection;
  return connection != nullptr && connection->queued() < options_.queue_limit + hello_size_;
}

void Links::Send(const MessageHead& head, std::string_view bytes) {
  Connection* connection = routes_[PlaceOf(head.to)].connection;
  if (connection == nullptr) return;
  constexpr std::size_t kLongestHead = 16;
  const bool is_long = bytes.size() + kLongestHead > options_.frame_limit;
  if (is_long) owner_.Warn("a message is lost, because it is longer than --frame-limit");
  if (is_long || bytes.empty() || !Takes(head.to)) {
    if (facts_.ordered) Close(*connection, "a message is lost, so later ones must not arrive");
    return;
  }
  const std::size_t place = BeginFrame(connection->out);
  WireWriter out(connection->out);
  Encode(out, head);
  connection->out += bytes;
  EndFrame(connection->out, place, kWireSalt);
  connection->has_spoken = true;
  Queued(*connection);
}

void Links::Queued(Connection& connection) {
  if (!connection.is_connected || connection.is_blocked) return;
  if (!std::exchange(connection.is_unflushed, true))
    unflushed_.push_back(connection.shared_from_this());
}

void Links::Flush() {
  for (const Shared& connection : unflushed_) {
    connection->is_unflushed = false;
    if (!connection->is_closed) Write(connection);
  }
  unflushed_.clear();
}

void Links::Write(const Shared& connection) {
  std::string& out = connection->out;
  asio::error_code error;
  while (connection->queued() > 0 && (!error || error == asio::error::interrupted)) {
    connection->sent += connection->socket.write_some(
        asio::buffer(&out[connection->sent], connection->queued()), error);
  }
  if (connection->sent >= connection->queued()) out.erase(0, std::exchange(connection->sent, 0));
  if (out.empty() && out.capacity() > kMostIdleBuffer) out.shrink_to_fit();
  if (!error) return;
  if (error != asio::error::would_block) return Close(*connection, error.message());
  connection->is_blocked = true;
  connection->socket.async_wait(asio::socket_base::wait_write,
                                [this, connection](const asio::error_code&) {
                                  connection->is_blocked = false;
                                  Queued(*connection);
                                  owner_.Wake();
                                });
}

}  // namespace stampede::internal
