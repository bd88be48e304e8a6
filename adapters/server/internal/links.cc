#include "stampede/node/internal/links.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "stampede/core/text/time_text.h"
#include "stampede/core/wire/frame.h"
#include "stampede/node/listen.h"

namespace stampede::internal {
namespace {

// Watch() looks this many times within --patience. Counting looks, not time, spares the connections
// of a process that was stopped itself.
constexpr int kLooks = 4;
// Connections whose handshake has not ended.
constexpr std::ptrdiff_t kMostStrangers = 256;
// A buffer that a long message has left larger than this is freed.
constexpr std::size_t kMostIdleBuffer = 1 << 20;
// Between two questions whether a look-up has ended.
constexpr Duration kLookupPause = Milliseconds(2);

std::chrono::microseconds InChrono(Duration span) {
  return std::chrono::microseconds(span.microseconds());
}

}  // namespace

struct Links::Connection : std::enable_shared_from_this<Connection> {
  // What the peer's next frame is.
  enum class Awaits : std::uint8_t { kHello, kGreeting, kAdmission, kMessage };

  explicit Connection(asio::ip::tcp::socket of) : socket(std::move(of)) {}
  std::size_t queued() const { return out.size() - sent; }
  bool is_established() const { return awaits == Awaits::kMessage; }

  asio::ip::tcp::socket socket;
  std::optional<std::uint16_t> dialed;     // the replica, if this end has dialed
  std::optional<std::uint32_t> behaviour;  // of this end's hello, once that is queued
  Awaits awaits = Awaits::kHello;
  Hello hello;                // the peer's
  Identity peer;              // after its greeting
  std::uint32_t version = 1;  // of messages
  Admission given;            // to the peer
  bool was_claim = false;     // this process had not booted when it greeted
  bool is_seen_booted = false;
  bool is_paused = false;  // a message waits for this process to boot
  // Messages that wait for the handshake, which settles their version.
  std::vector<std::pair<MessageHead, std::string>> early;
  std::size_t early_bytes = 0;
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

void Links::Start() {
  const NodeId first = options_.nodes.front();
  const std::uint16_t dialed = first.is_client() ? facts_.cluster.replicas : first.index();
  targets_.reserve(dialed);
  for (std::uint16_t replica = 0; replica < dialed; ++replica) {
    targets_.push_back(
        {asio::steady_timer(loop_), Lookup(options_.peers[replica]), facts_.cluster.behaviour});
    Dial(replica);
  }
  if (acceptor_.is_open()) Accept();
  Watch();
}

void Links::StartOver() {
  for (const Shared& connection : std::vector(connections_)) Close(*connection, "");
  for (Target& target : targets_) target.pause.cancel();  // which calls Dial()
}

Links::Shared Links::Add(asio::ip::tcp::socket socket) {
  return connections_.emplace_back(std::make_shared<Connection>(std::move(socket)));
}

void Links::QueueHello(Connection& connection, std::uint32_t behaviour) {
  Hello hello = HelloOf(facts_, owner_.self().process, kGreets + ++connections_made_);
  connection.behaviour = hello.cluster.behaviour = behaviour;
  connection.out = FrameOfHello(hello);
}

void Links::Accept() {
  acceptor_.async_accept([this](const asio::error_code& error, asio::ip::tcp::socket socket) {
    if (error) {  // too many open files, say
      owner_.Warn("cannot accept a connection: " + error.message());
      accept_pause_.expires_after(InChrono(options_.reconnect));
      return accept_pause_.async_wait([this](const asio::error_code&) { Accept(); });
    }
    const auto is_stranger = [](const Shared& one) {
      return !one->is_established() && !one->dialed;
    };
    if (std::ranges::count_if(connections_, is_stranger) >= kMostStrangers)
      Close(**std::ranges::find_if(connections_, is_stranger),
            "too many have not sent a handshake");
    const Shared connection = Add(std::move(socket));
    if (!awaits_callers_) QueueHello(*connection, facts_.cluster.behaviour);
    Begin(connection);
    Accept();
  });
}

// Messages wait for this attempt, so that a client's first request is not lost.
void Links::Dial(std::uint16_t replica) {
  Target& target = targets_[replica];
  if (routes_[replica].connection != nullptr) return DialLater(replica, options_.reconnect);
  // During a look-up, and after one that has failed, the address is the one that was last found.
  if (const auto found = target.is_stale ? target.lookup.Poll(loop_) : std::nullopt) {
    target.is_stale = false;
    found->ok() ? void(target.endpoint = **found)
                : owner_.Warn(std::string(found->status().message()));
  }
  if (!target.endpoint.has_value())
    return DialLater(replica, target.is_stale ? kLookupPause : options_.reconnect);
  const Shared connection = Add(asio::ip::tcp::socket(loop_));
  connection->dialed = replica;
  QueueHello(*connection, target.behaviour);
  routes_[replica].connection = connection.get();
  connection->socket.async_connect(
      *target.endpoint, [this, connection](const asio::error_code& error) {
        if (connection->is_closed) return;
        error ? Close(*connection, error.message()) : Begin(connection);
      });
}

void Links::DialLater(std::uint16_t replica, Duration pause) {
  asio::steady_timer& timer = targets_[replica].pause;
  timer.expires_after(InChrono(pause));
  timer.async_wait([this, replica](const asio::error_code&) { Dial(replica); });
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

// An empty `why` is not reported.
void Links::Close(Connection& connection, const std::string& why) {
  if (std::exchange(connection.is_closed, true)) return;
  const std::string who = connection.is_established() ? ShowNodes(connection.peer.process.nodes)
                          : connection.dialed ? NodeId::Replica(*connection.dialed).ToString() +
                                                    " at " + options_.peers[*connection.dialed]
                                              : "a caller";
  if (!why.empty()) owner_.Warn("no connection with " + who + ": " + why);
  asio::error_code ignored;
  connection.socket.close(ignored);
  for (Route& route : routes_) {
    if (route.connection == &connection) route.connection = nullptr;
  }
  if (connection.dialed.has_value()) DialLater(*connection.dialed, options_.reconnect);
  std::erase(connections_, connection.shared_from_this());
}

// Without this, a process that only listens would never learn that its peer's machine is gone.
void Links::Watch() {
  for (const Shared& connection : std::vector(connections_)) {
    if (!connection->is_paused && ++connection->silent_looks > kLooks) {
      Close(*connection, "it was silent for " + ShowDuration(options_.patience));
    } else if (!std::exchange(connection->has_spoken, false) && connection->queued() == 0 &&
               connection->is_established()) {
      EndFrame(connection->out, BeginFrame(connection->out), kWireSalt);
      Queued(*connection);
      owner_.Wake();
    }
  }
  // A name may have come to mean another machine.
  for (Target& target : targets_) target.is_stale = true;
  watch_.expires_after(InChrono(options_.patience) / kLooks);
  watch_.async_wait([this](const asio::error_code&) {
    owner_.OnLook();
    Watch();
  });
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
        if (connection->is_established()) connection->silent_looks = 0;
        if (!connection->is_paused) Read(connection);
      });
}

void Links::Resume() {
  for (const Shared& connection : std::vector(connections_)) {
    if (connection->is_closed || !connection->is_established()) continue;
    if (connection->peer.has_booted) SeeBooted(*connection);
    if (!std::exchange(connection->is_paused, false)) continue;
    TakeFrames(*connection);
    if (!connection->is_closed) Read(connection);
  }
}

void Links::TakeFrames(Connection& connection) {
  std::string& in = connection.in;
  std::string_view rest(in.data(), connection.received);
  Frame frame;
  for (;; rest.remove_prefix(frame.size)) {
    frame = ReadFrame(rest, kWireSalt,
                      connection.is_established() ? options_.frame_limit : kLongestHello);
    if (frame.is == Frame::Is::kPartial) break;
    if (frame.is == Frame::Is::kDamaged) return Close(connection, "it has sent garbage");
    if (frame.is == Frame::Is::kTooLong)
      return Close(connection, "it has sent a frame that is longer than --frame-limit");
    connection.is_paused =
        connection.is_established() && !frame.content.empty() && !owner_.self().has_booted;
    if (connection.is_paused) break;
    TakeFrame(connection, frame.content);
    if (connection.is_closed) return;
  }
  if (rest.size() < connection.received) std::copy(rest.begin(), rest.end(), in.begin());
  connection.received = rest.size();
  // The buffer grows with what has arrived, not with what a head announces.
  if (rest.size() == in.size() && !connection.is_paused) {
    in.resize(std::min(2 * in.size(), frame.size));
  } else if (rest.empty() && in.size() > std::max(kMostIdleBuffer, options_.read_buffer)) {
    std::string(options_.read_buffer, '\0').swap(in);
  }
}

void Links::TakeFrame(Connection& connection, std::string_view content) {
  if (connection.is_established()) return TakeMessage(connection, content);
  if (connection.awaits == Connection::Awaits::kHello) return TakeHello(connection, content);
  WireReader in(content);
  if (connection.awaits == Connection::Awaits::kGreeting) {
    Greeting greeting;
    Decode(in, greeting);
    if (!in.rest().empty()) Decode(in, greeting.earlier_starts);

    if (in.ok()) return TakeGreeting(connection, greeting);
  } else {
    Admission admission;
    Decode(in, admission);
    if (in.ok() && admission.next <= kLastIncarnation) return TakeAdmission(connection, admission);
  }
  Close(connection, "its handshake is malformed");
}

void Links::TakeMessage(Connection& connection, std::string_view content) {
  if (content.empty()) return;
  SeeBooted(connection);
  WireReader in(content, {facts_.cluster.replicas, facts_.cluster.clients});
  MessageHead head;
  Decode(in, head);
  if (!in.ok() || routes_[PlaceOf(head.from)].connection != &connection ||
      !owner_.OnMessage(head, connection.peer.process.number, in.rest(), connection.version)) {
    Close(connection, "it has sent a malformed message");
  }
}

void Links::SeeBooted(Connection& connection) {
  connection.peer.has_booted = true;
  if (!std::exchange(connection.is_seen_booted, true)) owner_.OnBooted(connection.peer);
}

// --- The handshake -------------------------------------------------------------------------------

void Links::TakeHello(Connection& connection, std::string_view content) {
  auto hello = ReadHello(content);
  if (!hello.ok()) return Close(connection, std::string(hello.status().message()));
  if (hello->connection < kGreets)
    return Close(connection, "it was built with a Stampede that is too old");
  connection.hello = *std::move(hello);
  const std::vector<NodeId>& nodes = connection.hello.process.nodes;
  if (connection.dialed.has_value() && nodes.front() != NodeId::Replica(*connection.dialed))
    return Close(connection, Printable(ShowNodes(nodes)) + " answers there; check --peers");
  const std::uint32_t behaviour = BehaviourFor(facts_, connection.hello);
  if (!connection.behaviour.has_value()) {
    QueueHello(connection, behaviour);
    Write(connection.shared_from_this());
    if (connection.is_closed) return;
  } else if (connection.behaviour != behaviour) {  // the next attempt names the right one
    connection.dialed ? void(targets_[*connection.dialed].behaviour = behaviour)
                      : void(awaits_callers_ = true);
    return Close(connection, "");
  }
  connection.awaits = Connection::Awaits::kGreeting;
  connection.was_claim = !owner_.self().has_booted;
  Say(connection, EncodeGreeting(GreetingOf(facts_, owner_.self())));
}

void Links::TakeGreeting(Connection& connection, const Greeting& greeting) {
  const Hello& hello = connection.hello;
  connection.peer = {hello.process, greeting.start, greeting.replaces, greeting.has_booted,
                     greeting.earlier_starts};
  connection.version = std::min(facts_.version, greeting.version.running);
  connection.given = {WhyNotWith(facts_, options_.nodes, hello, greeting), 0};
  if (connection.given.refusal.empty()) connection.given = owner_.Judge(connection.peer);
  connection.awaits = Connection::Awaits::kAdmission;
  Say(connection, Encoded(connection.given));
}

// Each end closes only when it has read all that the other sends. Otherwise a reset could overtake
// the refusal.
void Links::TakeAdmission(Connection& connection, const Admission& admission) {
  const Identity& peer = connection.peer;
  const NodeId first = peer.process.nodes.front();
  const Admission& given = connection.given;
  if (!given.refusal.empty()) {
    // Where both refuse the other's folder, they are of two clusters. Neither obeys.
    if (given.next == 0 || !admission.refusal.empty()) owner_.OnMisfit(first, given.refusal);
    const bool tries_again = given.next > 0 && !peer.has_replica() && !peer.has_booted;
    return Close(connection, tries_again ? "" : given.refusal);
  }
  if (admission.refusal.empty()) return Establish(connection);
  // This says nothing about us. If the syncs of r0 and r1 fail while r2 greets them for the first
  // time, r2 must wait for their restart, and not give up as a misfit.
  if (admission.refusal == kPeerHasFailed) return Close(connection, "it has failed");
  const Admission refused{Printable(admission.refusal), admission.next};
  const std::string why = "it refuses this process: " + refused.refusal;
  const bool tries_again = refused.next > 0 && connection.was_claim && !owner_.self().has_replica();
  Close(connection, tries_again ? "" : why);
  refused.next > 0 ? owner_.OnRefused(first, refused, connection.was_claim)
                   : owner_.OnMisfit(first, refused.refusal);
}

void Links::Establish(Connection& connection) {
  const Identity& peer = connection.peer;
  const Incarnation process{{}, peer.process.disk, peer.process.number};
  // A later process may have connected since the greeting.
  if (const Admission again = owner_.Judge(peer); !again.refusal.empty())
    return Close(connection, again.refusal);
  if (const Route& route = routes_[PlaceOf(peer.process.nodes.front())];
      route.process == process && route.start == peer.start &&
      route.number > connection.hello.connection)
    return Close(connection, "it has replaced this connection with a newer one");
  for (const NodeId node : peer.process.nodes) {
    Route& route = routes_[PlaceOf(node)];
    if (route.connection != nullptr && route.connection != &connection)
      Close(*route.connection, "it has connected again");
    route = {&connection, process, peer.start, connection.hello.connection};
  }
  connection.awaits = Connection::Awaits::kMessage;
  connection.hello = {};
  owner_.OnAccepted(peer);
  if (peer.has_booted && owner_.self().has_booted) SeeBooted(connection);
  for (const auto& message : std::exchange(connection.early, {}))
    Append(connection, message.first, message.second);
}

// No effect of a step is queued before the handshake has ended, so this need not wait for Flush().
void Links::Say(Connection& connection, const std::string& content) {
  connection.out += WireFrame(content);
  if (!connection.is_blocked) Write(connection.shared_from_this());
}

// --- Writing -------------------------------------------------------------------------------------

bool Links::Takes(NodeId to) const {
  const Connection* connection = routes_[PlaceOf(to)].connection;
  return connection != nullptr &&
         (connection->is_established() ? connection->queued() : connection->early_bytes) <
             options_.queue_limit;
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
  if (connection->is_established()) return Append(*connection, head, bytes);
  connection->early.emplace_back(head, bytes);
  connection->early_bytes += kFrameHead + kLongestHead + bytes.size();
}

void Links::Append(Connection& connection, const MessageHead& head, std::string_view bytes) {
  const std::size_t place = BeginFrame(connection.out);
  WireWriter out(connection.out);
  Encode(out, head);
  if (connection.version == facts_.version) {
    connection.out += bytes;
  } else {
    connection.out += owner_.InVersion(bytes, connection.version);
  }
  EndFrame(connection.out, place, kWireSalt);
  connection.has_spoken = true;
  Queued(connection);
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
