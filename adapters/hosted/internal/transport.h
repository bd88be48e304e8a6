// Transport: the TCP of one node, on top of the World's messages. It acknowledges, sends again and
// puts in order, so a lost message delays a stream, and a long cut ends it. It is a plain value.
#ifndef STAMPEDE_HOSTED_INTERNAL_TRANSPORT_H_
#define STAMPEDE_HOSTED_INTERNAL_TRANSPORT_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/hosted/internal/segment.h"
#include "stampede/hosted/stream_state.h"

namespace stampede::hosted::internal {

class Transport {
 public:
  using Id = std::uint64_t;  // of a connection, from 1
  // How many bytes may be written and not yet read by the peer.
  static constexpr std::size_t kBuffer = 256 << 10;
  static constexpr std::size_t kLargestDatagram = 65'507;

  // The node has one address that others call, and any number that only it reaches. The owner
  // chooses their numbers.
  using Address = std::uint32_t;
  static constexpr Address kAnyAddress = 0;
  struct Place {
    std::uint16_t port = 0;
    Address address = kAnyAddress;
    friend auto operator<=>(const Place&, const Place&) = default;
  };

  // The options of tcp(7) that say when a silent peer is given up. Each zero stands for our own
  // value, which is much sooner than that of Linux.
  struct Patience {
    bool keeps_alive = false;
    Duration idle = {};
    Duration interval = {};
    int probes = 0;
    Duration user_timeout = {};
    friend bool operator==(const Patience&, const Patience&) = default;
  };

  struct Connection {
    NodeId peer;
    Address caller_address = kAnyAddress;  // known only if the node has called itself
    Address called_address = kAnyAddress;
    Segment head;  // the fields that name the connection
    StreamState state = StreamState::kConnecting;
    bool closed = false;   // by its owner. It lasts until both directions have ended
    bool refuses = false;  // more bytes, as Linux does once both directions are shut down
    Patience patience;

    std::string unacked;  // from `acked` on
    std::uint64_t acked = 0;
    std::uint64_t sent = 0;
    std::uint64_t split_at = 0;  // where the unsent bytes become two segments
    std::uint64_t read_by_peer = 0;
    bool shut = false;  // nothing more will be written
    bool end_sent = false;
    bool end_acked = false;
    bool confirmed = false;  // the callee knows that the connection is open
    bool blocked = false;    // a write has found no room
    bool is_peer_stopped = false;
    bool has_peer_full_buffers = false;
    // What the programs have set as SO_SNDBUF and SO_RCVBUF; 0 if nothing.
    std::size_t send_buffer = 0;
    std::size_t receive_buffer = 0;
    std::size_t peer_receive_buffer = 0;
    bool resets_at_close = false;  // SO_LINGER with a time of 0

    std::string inbox;
    std::size_t hidden = 0;  // the last bytes of `inbox`, which come as later pieces
    std::uint64_t consumed = 0;
    std::map<std::uint64_t, Bytes> early;  // bytes after a gap, by offset
    std::optional<std::uint64_t> end;      // where the peer's direction ends
    bool peer_asks = false;

    bool sends_now = false;
    std::optional<LocalTime> ack_at;
    std::optional<LocalTime> resend_at;
    std::optional<LocalTime> waits_since;  // for an answer
    int tries = 0;

    // They grow with each edge that epoll(7) would report.
    std::uint64_t arrivals = 0;
    std::uint64_t departures = 0;

    bool failed() const { return state > StreamState::kOpen; }
    std::uint64_t written() const { return acked + unacked.size(); }
    std::uint64_t received() const { return consumed + inbox.size(); }
    std::size_t readable() const { return inbox.size() - hidden; }
    bool ended() const { return end == received() && hidden == 0; }
    friend bool operator==(const Connection&, const Connection&) = default;
  };
  struct Listener {
    bool queues = false;
    std::vector<Id> waiting = {};
    std::uint64_t arrivals = 0;
    friend bool operator==(const Listener&, const Listener&) = default;
  };
  struct Outgoing {
    NodeId to;
    SegmentKind kind{};
    Segment segment;
    friend bool operator==(const Outgoing&, const Outgoing&) = default;
  };

  Transport() = default;
  Transport(NodeId self, std::uint32_t incarnation) : self_(self), incarnation_(incarnation) {}
  // Sets the address that other nodes call.
  void SetAddress(Address address) { address_ = address; }
  // Makes all waits this many times as long, for programs whose timeouts are above 100 ms.
  void SetPace(std::int64_t pace) { pace_ = pace; }
  // Two writes, or a large one, then leave as two segments, so that a kill can fall between them.
  void SplitWrites() { splits_writes_ = true; }
  // While this node is stopped, `full_buffers` on either end then blocks those who write to it.
  void TellOfStops() { tells_of_stops_ = true; }
  void BeginStep(LocalTime now, std::uint64_t entropy, const FileFaults& faults);

  // For the owner of the sockets. What a node sends to itself arrives before the call returns.

  // With `queues`, new connections wait in the listener until Accept() takes them.
  void Listen(Place place, bool queues = false);
  void StopListening(Place place);
  // REQUIRES for both: the node listens there.
  const Listener& ListenerOf(Place place) const { return listening_.at(place); }
  Id Accept(Place place);  // REQUIRES: a connection waits
  Id Connect(NodeId to, Place place, Place own);
  Id Connect(NodeId to, std::uint16_t port) { return Connect(to, {port}, {}); }
  // Null once the connection is closed.
  const Connection* Find(Id id) const;
  // These do nothing with a connection that is closed.
  std::size_t Write(Id id, std::string_view bytes);
  // Whether a write would take a byte. If not, there will be news when it does.
  bool AwaitRoom(Id id);
  void Consume(Id id, std::size_t size);
  void Shutdown(Id id, bool both_directions = false);
  void SetResetsAtClose(Id id, bool resets);
  void SetBuffers(Id id, std::size_t send, std::size_t receive);
  void SetPatience(Id id, const Patience& patience);
  // Resets the connection if it has bytes to read, as Linux does, or if `resets`.
  void Close(Id id, bool resets = false);
  void SendDatagram(NodeId to, std::uint16_t port, std::uint16_t own_port, std::string_view bytes);

  // For the host.

  void Take(NodeId from, SegmentKind kind, const Segment& segment);
  void Expire();
  // For a new transport after a kill. The peer must guess how each connection has ended.
  void TellOfKill(NodeId to);
  // What the kernel sends for each connection if the owner is killed now.
  std::vector<Outgoing> SegmentsOfKill() const;
  // A connection that has changed; 0 if there is none. It shows hidden pieces last.
  Id TakeNews();
  // Puts all that is due into outgoing(), which the caller empties.
  void Flush();
  std::vector<Outgoing>& outgoing() { return outgoing_; }
  // When Expire() is due.
  std::optional<LocalTime> deadline() const;

  friend bool operator==(const Transport& a, const Transport& b) {
    return a.connections_ == b.connections_ && a.listening_ == b.listening_;
  }
  void AddTo(Hasher& hasher) const;
  std::string ToString() const;

 private:
  using Key = std::tuple<NodeId, bool, std::uint32_t, std::uint32_t>;  // peer, who called, its name

  static Key KeyOf(NodeId peer, bool calls, const Segment& segment) {
    return {peer, calls, segment.caller_boot, segment.number};
  }
  Connection* Owned(Id id);
  // The caller's end, if the node has sent the segment to itself; else null.
  const Connection* OwnCallerOf(NodeId from, const Segment& segment) const;
  // Null if nobody listens where the segment goes.
  Listener* ListenerFor(NodeId from, const Segment& segment);
  std::size_t RoomOf(const Connection& connection) const;
  Duration PatienceWith(const Connection& connection) const;
  Duration UntilProbe(const Connection& connection, int probe) const;
  bool GivesUp(const Connection& connection, LocalTime now) const;
  void Note(Id id);
  void Fail(Id id, Connection& connection, StreamState how);
  void Answer(NodeId to, SegmentKind kind, Segment segment);
  void Send(SegmentKind kind, Connection& connection, std::string_view bytes = {});
  void FlushOne(Connection& connection);
  void Settle(const Connection& connection);
  Id Open(NodeId from, const Segment& segment);
  void TakeAck(Id id, Connection& connection, const Segment& segment);
  void TakeBytes(Id id, Connection& connection, const Segment& segment, bool ends);
  void TakeKill(NodeId from, const Segment& segment);

  NodeId self_;
  Address address_ = kAnyAddress;
  std::uint32_t incarnation_ = 0;
  std::int64_t pace_ = 1;
  bool splits_writes_ = false;
  bool tells_of_stops_ = false;
  LocalTime now_;
  std::uint64_t entropy_ = 0;
  FileFaults faults_;

  std::map<Place, Listener> listening_;
  std::map<Id, Connection> connections_;
  std::map<Key, Id> ids_;  // also of those that are gone, so that a late segment opens none again
  std::uint32_t calls_ = 0;
  std::map<NodeId, int> timeouts_;  // so far, by peer
  std::vector<Id> news_;
  std::vector<Outgoing> outgoing_;
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_TRANSPORT_H_
