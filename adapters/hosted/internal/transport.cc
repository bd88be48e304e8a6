#include "stampede/hosted/internal/transport.h"

#include <algorithm>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/fault_hits.h"

namespace stampede::hosted::internal {

using ::stampede::internal::FaultHit;
using ::stampede::internal::NoteBacklog;
using ::stampede::internal::NoteSymptom;
using ::stampede::internal::ReportHitInStep;

namespace {

// Linux waits 200 ms at first and gives up after a quarter of an hour. Runs last seconds, and
// programs should meet both, so all is sooner here.
constexpr Duration kAckDelay = Milliseconds(5);
constexpr Duration kFirstResend = Milliseconds(20);
constexpr int kMostTries = 5;
constexpr Duration kKeepAlive = Seconds(1);
constexpr std::uint16_t kFirstOwnPort = 49'152;

bool AwaitsAnswer(const Transport::Connection& connection) {
  return !connection.confirmed || !connection.unacked.empty() || connection.blocked ||
         (connection.shut && !connection.end_acked);
}

// A run is too short to fill the usual buffers of a stopped peer. Under memory pressure Linux
// shrinks them, but never below the minimum of tcp_wmem, or what a program has set (tcp(7)).
// Returns how many unread bytes the connection then holds; nothing if the usual limit applies.
std::optional<std::size_t> LimitOfStoppedPeer(const Transport::Connection& connection,
                                              const FileFaults& faults) {
  constexpr std::size_t kMinBuffer = 4'096;
  if (!connection.is_peer_stopped || !(faults.full_buffers || connection.has_peer_full_buffers))
    return std::nullopt;
  return std::max(kMinBuffer, connection.send_buffer) + connection.peer_receive_buffer;
}

}  // namespace

std::string ShowSegment(SegmentKind kind, const Segment& segment) {
  if (kind == SegmentKind::kKilled) return "{}";
  const std::string port = "port " + std::to_string(segment.port);
  if (kind == SegmentKind::kDatagram) return "{" + port + ": " + segment.bytes.ToString() + "}";
  std::string text = "{connection " + std::to_string(segment.number) + " to " + port;
  if (kind == SegmentKind::kAck) text += ", up to " + std::to_string(segment.received);
  if (!segment.bytes.view().empty())
    text += ", at " + std::to_string(segment.offset) + ": " + segment.bytes.ToString();
  return text + "}";
}

void Transport::BeginStep(LocalTime now, std::uint64_t entropy, const FileFaults& faults) {
  now_ = now;
  entropy_ = entropy;
  faults_ = faults;
}

// --- The owner -----------------------------------------------------------------------------------

void Transport::Listen(Place place, bool queues) {
  listening_.try_emplace(place, Listener{queues});
}

void Transport::StopListening(Place place) {
  const auto listener = listening_.extract(place);
  if (listener.empty()) return;
  for (const Id id : listener.mapped().waiting) Close(id, /*resets=*/true);
}

Transport::Id Transport::Accept(Place place) {
  std::vector<Id>& waiting = listening_.at(place).waiting;
  const Id first = waiting.front();
  waiting.erase(waiting.begin());
  return first;
}

const Transport::Connection* Transport::OwnCallerOf(NodeId from, const Segment& segment) const {
  const auto id = from == self_ ? ids_.find(KeyOf(from, true, segment)) : ids_.end();
  const auto caller = id == ids_.end() ? connections_.end() : connections_.find(id->second);
  return caller == connections_.end() ? nullptr : &caller->second;
}

Transport::Listener* Transport::ListenerFor(NodeId from, const Segment& segment) {
  const Connection* const caller = OwnCallerOf(from, segment);
  auto listener =
      listening_.find({segment.port, caller != nullptr ? caller->called_address : address_});
  if (listener == listening_.end()) listener = listening_.find({segment.port, kAnyAddress});
  return listener == listening_.end() ? nullptr : &listener->second;
}

Transport::Id Transport::Connect(NodeId to, Place place, Place own) {
  Segment head{
      .port = place.port, .from_caller = true, .number = ++calls_, .caller_boot = incarnation_};
  head.caller_port =
      own.port != 0 ? own.port : static_cast<std::uint16_t>(kFirstOwnPort + calls_ % 16'384);
  const Id id = ids_.size() + 1;
  ids_[KeyOf(to, true, head)] = id;
  Connection& connection = connections_[id];
  connection.peer = to;
  connection.caller_address = own.address;
  connection.called_address = place.address;
  connection.head = head;
  connection.sends_now = true;
  Settle(connection);
  return id;
}

const Transport::Connection* Transport::Find(Id id) const {
  const auto found = connections_.find(id);
  return found == connections_.end() || found->second.closed ? nullptr : &found->second;
}

Transport::Connection* Transport::Owned(Id id) {
  return const_cast<Connection*>(Find(id));
}

std::size_t Transport::RoomOf(const Connection& connection) const {
  if (faults_.full_buffers && !connection.unacked.empty()) {
    ReportHitInStep(FaultHit::kFullBuffer);
    return 0;
  }
  const std::size_t unread = connection.written() - connection.read_by_peer;
  if (unread >= LimitOfStoppedPeer(connection, faults_).value_or(unread + 1)) {
    if (!self_.is_client()) {
      NoteSymptom(FaultHit::kFullBacklog);
      NoteBacklog(kMillion);
    }
    stampede::internal::ReportHit(
        {FaultHit::kFullBuffer, faults_.full_buffers ? self_ : connection.peer});
    return 0;
  }
  return kBuffer - unread;
}

std::size_t Transport::Write(Id id, std::string_view bytes) {
  Connection* const connection = Owned(id);
  if (connection == nullptr || connection->failed() || connection->shut) return 0;
  const std::size_t size =
      std::min(RoomOf(*connection), faults_.full_buffers ? (bytes.size() + 1) / 2 : bytes.size());
  if (faults_.full_buffers && size < bytes.size()) ReportHitInStep(FaultHit::kFullBuffer);
  if (splits_writes_ && connection->peer != self_ && size > 0) {
    constexpr std::size_t kLargeWrite = 64 << 10;
    const std::uint64_t at = connection->written() + (size > kLargeWrite ? size / 2 : 0);
    if (connection->split_at <= connection->sent || (Mix(entropy_, at) & 1) != 0)
      connection->split_at = at;
  }
  // A server that sends each request once, and waits for its reply, has no backlog.
  if (const auto limit = LimitOfStoppedPeer(*connection, faults_);
      limit.has_value() && !self_.is_client() && connection->acked > connection->read_by_peer) {
    const std::size_t unread = connection->written() - connection->read_by_peer;
    NoteSymptom(FaultHit::kBacklog);
    NoteBacklog(static_cast<std::uint32_t>(std::min(unread, *limit) * kMillion / *limit));
  }
  connection->unacked.append(bytes.substr(0, size));
  if (size < bytes.size() && !std::exchange(connection->blocked, true))
    connection->sends_now = connection->state == StreamState::kOpen;
  Settle(*connection);
  return size;
}

bool Transport::AwaitRoom(Id id) {
  Connection* const connection = Owned(id);
  if (connection == nullptr || connection->state != StreamState::kOpen) return false;
  if (RoomOf(*connection) > 0) return true;
  connection->sends_now |= !std::exchange(connection->blocked, true);
  Settle(*connection);
  return RoomOf(*connection) > 0;
}

void Transport::Consume(Id id, std::size_t size) {
  Connection* const connection = Owned(id);
  if (connection == nullptr || size == 0) return;
  connection->inbox.erase(0, size);
  connection->consumed += size;
  if (!std::exchange(connection->peer_asks, false)) return;
  connection->sends_now = true;
  Settle(*connection);
}

void Transport::Shutdown(Id id, bool both_directions) {
  Connection* const connection = Owned(id);
  if (connection == nullptr) return;
  connection->shut = true;
  connection->refuses |= both_directions;
  connection->blocked = false;
  Settle(*connection);
}

void Transport::SetResetsAtClose(Id id, bool resets) {
  if (Connection* const connection = Owned(id)) connection->resets_at_close = resets;
}

void Transport::SetBuffers(Id id, std::size_t send, std::size_t receive) {
  Connection* const connection = Owned(id);
  if (connection == nullptr) return;
  connection->send_buffer = std::min(send, kBuffer);
  connection->receive_buffer = std::min(receive, kBuffer);
}

void Transport::SetPatience(Id id, const Patience& patience) {
  Connection* const connection = Owned(id);
  if (connection == nullptr || std::exchange(connection->patience, patience) == patience) return;
  if (!AwaitsAnswer(*connection)) connection->resend_at.reset();
}

void Transport::Close(Id id, bool resets) {
  Connection* const connection = Owned(id);
  if (connection == nullptr) return;
  connection->closed = connection->refuses = true;
  connection->blocked = connection->patience.keeps_alive = false;
  if (connection->state == StreamState::kOpen &&
      (resets || connection->resets_at_close || !connection->inbox.empty())) {
    FlushOne(*connection);
    Send(SegmentKind::kReset, *connection);
    connection->state = StreamState::kReset;
  } else if (connection->state == StreamState::kConnecting && connection->unacked.empty()) {
    connection->state = StreamState::kReset;
  }
  connection->shut = true;
  Settle(*connection);
}

void Transport::SendDatagram(NodeId to, std::uint16_t port, std::uint16_t own_port,
                             std::string_view bytes) {
  outgoing_.push_back(
      {to,
       SegmentKind::kDatagram,
       {.port = port, .caller_port = own_port, .bytes = Bytes(std::string(bytes))}});
}

// --- Sending -------------------------------------------------------------------------------------

void Transport::Send(SegmentKind kind, Connection& connection, std::string_view bytes) {
  Segment segment = connection.head;
  segment.offset = connection.sent;
  if (!bytes.empty()) segment.bytes = Bytes(std::string(bytes));
  segment.received = connection.received() + (connection.end == connection.received() ? 1 : 0);
  segment.consumed = connection.consumed;
  segment.asks = connection.blocked || connection.tries > 0;
  segment.is_stopped = tells_of_stops_ && faults_.stopped;
  segment.has_full_buffers = faults_.full_buffers;
  segment.receive_buffer = static_cast<std::uint32_t>(connection.receive_buffer);
  connection.sent += bytes.size();
  connection.sends_now = false;
  connection.ack_at.reset();
  // The request is still acknowledged. TCP sends the reply again, so it may yet arrive late.
  if (faults_.lost_replies && !segment.from_caller && connection.peer != self_ &&
      kind != SegmentKind::kReset) {
    if (kind != SegmentKind::kAck) ReportHitInStep(FaultHit::kLostReply);
    kind = SegmentKind::kAck;
    segment.bytes = {};
  }
  outgoing_.push_back({connection.peer, kind, std::move(segment)});
}

void Transport::Answer(NodeId to, SegmentKind kind, Segment segment) {
  segment.from_caller = !segment.from_caller;
  segment.bytes = {};
  outgoing_.push_back({to, kind, std::move(segment)});
}

// With each timeout a node waits twice as long for that peer, so that a slow link carries streams.
Duration Transport::PatienceWith(const Connection& connection) const {
  const auto timeouts = timeouts_.find(connection.peer);
  constexpr int kMostDoublings = 3;
  const int doublings =
      timeouts == timeouts_.end() ? 0 : std::min(timeouts->second, kMostDoublings);
  return kFirstResend * (pace_ << (std::min(connection.tries, kMostTries) + doublings));
}

// Probes count from 0.
Duration Transport::UntilProbe(const Connection& connection, int probe) const {
  const Duration set = probe == 0 ? connection.patience.idle : connection.patience.interval;
  return set != Duration() ? set : probe == 0 ? kKeepAlive * pace_ : PatienceWith(connection);
}

// The user timeout overrides the counts of tries and of probes: tcp(7).
bool Transport::GivesUp(const Connection& connection, LocalTime now) const {
  const Patience& patience = connection.patience;
  const bool probes = !AwaitsAnswer(connection);
  if (patience.user_timeout == Duration())
    return connection.tries >= (probes && patience.probes != 0 ? patience.probes + 1 : kMostTries);
  if (!probes) return now - connection.waits_since.value_or(now) >= patience.user_timeout;
  return connection.tries > 1 &&
         UntilProbe(connection, 0) + UntilProbe(connection, 1) * (connection.tries - 1) >=
             patience.user_timeout;
}

void Transport::FlushOne(Connection& connection) {
  if (connection.failed()) return;
  const bool ends = connection.shut && !connection.end_sent;
  if (connection.state == StreamState::kConnecting) {
    if (connection.sends_now) Send(SegmentKind::kConnect, connection);
  } else if (ends || connection.sent < connection.written()) {
    if (const std::uint64_t at = std::exchange(connection.split_at, 0); at > connection.sent)
      Send(SegmentKind::kData, connection,
           std::string_view(connection.unacked)
               .substr(connection.sent - connection.acked, at - connection.sent));
    connection.end_sent = connection.shut;
    Send(ends ? SegmentKind::kClose : SegmentKind::kData, connection,
         std::string_view(connection.unacked).substr(connection.sent - connection.acked));
  } else if (connection.sends_now) {
    Send(SegmentKind::kAck, connection);
  }
  if (AwaitsAnswer(connection)) {
    LocalTime at = now_ + PatienceWith(connection);
    connection.waits_since = connection.waits_since.value_or(now_);
    if (const Duration most = connection.patience.user_timeout; most != Duration())
      at = std::min(at, *connection.waits_since + most);
    connection.resend_at = std::min(connection.resend_at.value_or(at), at);
  } else if (connection.patience.keeps_alive && !connection.resend_at.has_value()) {
    connection.resend_at = now_ + UntilProbe(connection, connection.tries);
  }
}

void Transport::Flush() {
  for (auto at = connections_.begin(); at != connections_.end();) {
    Connection& connection = at->second;
    const bool is_over =
        connection.closed && (connection.failed() || (connection.end_acked && connection.ended()));
    connection.sends_now |= is_over && connection.ack_at.has_value();
    FlushOne(connection);
    at = is_over ? connections_.erase(at) : std::next(at);
  }
}

// Delivers what the node has sent to itself, until nothing is left.
void Transport::Settle(const Connection& connection) {
  if (connection.peer != self_) return;
  const auto is_own = [this](const Outgoing& one) {
    return one.to == self_ && one.kind != SegmentKind::kDatagram;
  };
  while (true) {
    for (auto& [id, each] : connections_) {
      if (each.peer != self_) continue;
      each.sends_now |= each.ack_at.has_value();
      FlushOne(each);
    }
    const auto next = std::find_if(outgoing_.begin(), outgoing_.end(), is_own);
    if (next == outgoing_.end()) return;
    const Outgoing taken = std::move(*next);
    outgoing_.erase(next);
    Take(self_, taken.kind, taken.segment);
  }
}

void Transport::TellOfKill(NodeId to) {
  outgoing_.push_back({to, SegmentKind::kKilled, {.caller_boot = incarnation_}});
}

// Linux resets a connection that has unread bytes or was never accepted, and closes the others.
std::vector<Transport::Outgoing> Transport::SegmentsOfKill() const {
  std::vector<Outgoing> all;
  for (const auto& [id, connection] : connections_) {
    if (connection.peer == self_ || connection.state != StreamState::kOpen) continue;
    bool resets = connection.resets_at_close || !connection.inbox.empty();
    for (const auto& [place, listener] : listening_)
      resets |= std::ranges::count(listener.waiting, id) > 0;
    all.push_back(
        {connection.peer, resets ? SegmentKind::kReset : SegmentKind::kKilled, connection.head});
    all.back().segment.received = connection.received();
  }
  return all;
}

std::optional<LocalTime> Transport::deadline() const {
  std::optional<LocalTime> first;
  for (const auto& [id, connection] : connections_) {
    for (const std::optional<LocalTime>& at : {connection.ack_at, connection.resend_at}) {
      if (at.has_value()) first = std::min(first.value_or(*at), *at);
    }
  }
  return first;
}

// A scenario may fire the timer early. The first deadline is then due.
void Transport::Expire() {
  const LocalTime due = std::max(now_, deadline().value_or(now_));
  for (auto& [id, connection] : connections_) {
    connection.sends_now |= connection.ack_at.has_value() && *connection.ack_at <= due;
    if (!connection.resend_at.has_value() || due < *connection.resend_at) continue;
    connection.resend_at.reset();
    ++connection.tries;
    if (GivesUp(connection, due)) {
      ++timeouts_[connection.peer];
      Fail(id, connection, StreamState::kTimedOut);
      continue;
    }
    connection.sends_now = true;
    connection.sent = connection.acked;
    connection.end_sent = connection.end_acked;
  }
}

// --- Receiving -----------------------------------------------------------------------------------

void Transport::Note(Id id) {
  if (std::find(news_.begin(), news_.end(), id) == news_.end()) news_.push_back(id);
}

Transport::Id Transport::TakeNews() {
  while (!news_.empty()) {
    const Id id = news_.front();
    news_.erase(news_.begin());
    if (Find(id) != nullptr) return id;
  }
  for (auto& [id, connection] : connections_) {
    if (connection.hidden == 0 || connection.closed) continue;
    entropy_ = Mix(entropy_, id);
    connection.hidden =
        Chance(entropy_, kMillion / 2) ? 0 : Below(Mix(entropy_, 0), connection.hidden);
    ++connection.arrivals;
    return id;
  }
  return 0;
}

void Transport::Fail(Id id, Connection& connection, StreamState how) {
  connection.state = how;
  connection.hidden = 0;
  connection.ack_at.reset();
  connection.resend_at.reset();
  ++connection.arrivals;
  ++connection.departures;
  Note(id);
}

// The callee keeps nothing of a Connect. The caller's next segment opens the connection, if it
// names this incarnation: so no old copy of a segment opens one after a restart.
Transport::Id Transport::Open(NodeId from, const Segment& segment) {
  Listener* const listener = ListenerFor(from, segment);
  if (!segment.from_caller || segment.callee_boot != incarnation_ || listener == nullptr) return 0;
  const Id id = ids_.size() + 1;
  ids_[KeyOf(from, false, segment)] = id;
  Connection& connection = connections_[id];
  connection.peer = from;
  const Connection* const caller = OwnCallerOf(from, segment);
  connection.caller_address = caller != nullptr ? caller->caller_address : kAnyAddress;
  connection.called_address = caller != nullptr ? caller->called_address : address_;
  connection.head = {segment.port,   segment.caller_port, false,
                     segment.number, segment.caller_boot, incarnation_};
  connection.state = StreamState::kOpen;
  connection.ack_at = now_ + kAckDelay * pace_;
  if (listener->queues) listener->waiting.push_back(id);
  ++listener->arrivals;
  Note(id);
  return id;
}

void Transport::Take(NodeId from, SegmentKind kind, const Segment& segment) {
  if (kind == SegmentKind::kKilled) return TakeKill(from, segment);
  const auto known = ids_.find(KeyOf(from, !segment.from_caller, segment));
  if (kind == SegmentKind::kConnect) {
    if (known != ids_.end()) return;
    Segment answer = segment;
    answer.callee_boot = incarnation_;
    const bool accepts =
        ListenerFor(from, segment) != nullptr && !(faults_.resets && from != self_);
    if (!accepts && ListenerFor(from, segment) != nullptr) ReportHitInStep(FaultHit::kReset);
    return Answer(from, accepts ? SegmentKind::kAccept : SegmentKind::kReset, answer);
  }
  const bool resets = kind == SegmentKind::kReset;
  const Id id = known != ids_.end() ? known->second : resets ? 0 : Open(from, segment);
  const auto found = connections_.find(id);
  if (found == connections_.end() || found->second.failed()) {
    if (!resets) Answer(from, SegmentKind::kReset, segment);
    return;
  }
  Connection& connection = found->second;
  if (connection.state == StreamState::kConnecting) {
    if (resets) return Fail(id, connection, StreamState::kRefused);
    connection.state = StreamState::kOpen;
    connection.head.callee_boot = segment.callee_boot;
    connection.sends_now = true;
    connection.resend_at = connection.waits_since = std::nullopt;
    connection.tries = 0;
    ++connection.departures;
    return Note(id);
  }
  if (kind == SegmentKind::kAccept || segment.callee_boot != connection.head.callee_boot) return;
  if (resets && connection.shut && connection.ended()) {  // both directions have ended anyway
    connection.end_sent = connection.end_acked = connection.confirmed = true;
    connection.acked = connection.sent = connection.written();
    connection.unacked.clear();
    return connection.resend_at.reset();
  }
  const bool is_unwanted =
      connection.refuses && segment.offset + segment.bytes.view().size() > connection.received();
  if (faults_.resets && from != self_ && !resets && !is_unwanted) ReportHitInStep(FaultHit::kReset);
  if (!resets && (is_unwanted || (faults_.resets && from != self_)))
    Answer(from, SegmentKind::kReset, segment);
  if (resets || is_unwanted || (faults_.resets && from != self_))
    return Fail(id, connection, StreamState::kReset);
  TakeAck(id, connection, segment);
  if (kind != SegmentKind::kAck) TakeBytes(id, connection, segment, kind == SegmentKind::kClose);
  // An answer that asks in turn would have two blocked writers ask each other for ever.
  const bool both_ask = kind == SegmentKind::kAck && connection.blocked;
  connection.peer_asks |= segment.asks;
  if (!segment.asks || both_ask) return;
  connection.sends_now = true;
  // So would two ends whose bytes were both lost, until one of them repeats its bytes.
  if (kind != SegmentKind::kAck || connection.tries == 0) return;
  Send(SegmentKind::kAck, connection);
  outgoing_.back().segment.asks = false;
}

void Transport::TakeAck(Id id, Connection& connection, const Segment& segment) {
  const std::uint64_t acked = std::min(segment.received, connection.written());
  const bool ends = segment.received > connection.written();
  const bool is_idle = connection.unacked.empty() && connection.shut == connection.end_acked;
  if (acked > connection.acked || (ends && !connection.end_acked) || is_idle) {
    connection.tries = 0;
    connection.resend_at.reset();
    // The user timeout also runs while the peer answers, but takes nothing.
    if (!connection.blocked || acked > connection.acked ||
        segment.consumed > connection.read_by_peer)
      connection.waits_since.reset();
  }
  connection.confirmed = true;
  connection.end_acked |= ends;
  if (acked > connection.acked) {
    connection.unacked.erase(0, acked - connection.acked);
    connection.acked = acked;
    connection.sent = std::max(connection.sent, acked);
  }
  connection.is_peer_stopped = segment.is_stopped;
  connection.has_peer_full_buffers = segment.has_full_buffers;
  connection.peer_receive_buffer = segment.receive_buffer;
  connection.read_by_peer = std::max(connection.read_by_peer, segment.consumed);
  if (!connection.blocked || RoomOf(connection) == 0) return;
  connection.blocked = false;
  if (connection.unacked.empty()) connection.waits_since.reset();
  ++connection.departures;
  Note(id);
}

void Transport::TakeBytes(Id id, Connection& connection, const Segment& segment, bool ends) {
  if (!connection.ack_at.has_value()) connection.ack_at = now_ + kAckDelay * pace_;
  const std::size_t size = segment.bytes.view().size();
  if (connection.end == connection.received()) return;
  if (ends) connection.end = segment.offset + size;
  Bytes& kept = connection.early[segment.offset];
  if (kept.view().size() < size) kept = segment.bytes;
  const std::size_t before = connection.inbox.size();
  for (auto first = connection.early.begin();
       first != connection.early.end() && first->first <= connection.received();
       first = connection.early.erase(first)) {
    const std::string_view bytes = first->second.view();
    connection.inbox += bytes.substr(std::min(connection.received() - first->first, bytes.size()));
  }
  const std::size_t added = connection.inbox.size() - before;
  if (added == 0 && !connection.ended()) return;
  if (faults_.fragments && added > 1 && connection.peer != self_) {
    ReportHitInStep(FaultHit::kFragment);
    connection.hidden = 1 + Below(entropy_, added - 1);
  }
  ++connection.arrivals;
  Note(id);
}

// The kernel of a killed process ends its connections, and resets those with bytes to read.
// A segment without a number stands for all connections of earlier incarnations.
void Transport::TakeKill(NodeId from, const Segment& segment) {
  for (auto& [id, connection] : connections_) {
    const Segment& head = connection.head;
    if (connection.peer != from || connection.state != StreamState::kOpen) continue;
    if (segment.number == 0) {
      if ((head.from_caller ? head.callee_boot : head.caller_boot) >= segment.caller_boot) continue;
    } else {
      if (KeyOf(from, head.from_caller, head) != KeyOf(from, !segment.from_caller, segment))
        continue;
      TakeAck(id, connection, segment);
    }
    if (!connection.unacked.empty() || !connection.early.empty()) {
      Fail(id, connection, StreamState::kReset);
    } else if (!connection.end.has_value()) {
      connection.end = connection.received();
      ++connection.arrivals;
      Note(id);
    }
  }
}

void Transport::AddTo(Hasher& hasher) const {
  for (const auto& [id, connection] : connections_) {
    for (const std::uint64_t number : {id, connection.written(), connection.received()})
      hasher.Add(number);
  }
}

std::string Transport::ToString() const {
  std::string text;
  for (const auto& [place, listener] : listening_)
    text += "; listens on port " + std::to_string(place.port);
  for (const auto& [id, connection] : connections_) {
    if (connection.closed) continue;
    text += "; connection " + std::to_string(connection.head.number) +
            (connection.head.from_caller ? " to " : " from ") + connection.peer.ToString() +
            " is " + std::string(EnumName(connection.state));
  }
  return text.empty() ? "no connections" : text.substr(2);
}

}  // namespace stampede::hosted::internal
