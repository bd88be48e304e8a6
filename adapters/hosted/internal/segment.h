// What travels between the sockets of hosted nodes: the messages of the World.
#ifndef STAMPEDE_HOSTED_INTERNAL_SEGMENT_H_
#define STAMPEDE_HOSTED_INTERNAL_SEGMENT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/hosted/bytes.h"

namespace stampede::hosted::internal {

enum class SegmentKind : std::uint8_t {
  kConnect,  // TCP's SYN
  kAccept,   // its answer
  kData,
  kAck,
  kClose,  // the last bytes of a direction, if there are any, and its end
  kReset,
  kDatagram,
  kKilled,  // the kernel of the sender has closed the connections of a process that was killed
};
constexpr auto EnumNames(SegmentKind) {
  return Names("Connect", "Accept", "Data", "Ack", "Close", "Reset", "Datagram", "Killed");
}

struct Segment {
  std::uint16_t port = 0;         // that was called
  std::uint16_t caller_port = 0;  // of the socket that called
  bool from_caller = false;
  // Together they name the connection among all that these two nodes ever have.
  std::uint32_t number = 0;
  std::uint32_t caller_boot = 0;  // incarnations
  std::uint32_t callee_boot = 0;
  std::uint64_t offset = 0;  // of `bytes` in the stream
  Bytes bytes = {};
  std::uint64_t received = 0;  // of the other direction. Its end counts as a byte
  std::uint64_t consumed = 0;  // how many of those the program has read
  bool asks = false;           // for an Ack at once, and for another when there is room
  // The faults of a sender that reads nothing. Stored fingerprints predate them.
  bool is_stopped = false;
  bool has_full_buffers = false;
  std::uint32_t receive_buffer = 0;  // that its program has asked for
  STAMPEDE_LEFT_OUT(is_stopped, has_full_buffers, receive_buffer)
  STAMPEDE_FIELDS(Segment, port, caller_port, from_caller, number, caller_boot, callee_boot, offset,
                  bytes, received, consumed, asks)
};
// Such as `{connection 2 to port 7000, at 12: "get x"}`.
std::string ShowSegment(SegmentKind kind, const Segment& segment);

// The type of message for one kind.
template <SegmentKind kOfKind>
struct SegmentOf {
  Segment segment;

  static constexpr SegmentKind kKind = kOfKind;
  static constexpr std::string_view kTypeName = EnumName(kOfKind);
  static constexpr auto FieldNames() { return Names("segment"); }
  constexpr auto Fields() { return std::tie(segment); }
  constexpr auto Fields() const { return std::tie(segment); }
  friend bool operator==(const SegmentOf&, const SegmentOf&) = default;
  std::string ToString() const { return std::string(kTypeName) + ShowSegment(kOfKind, segment); }
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_SEGMENT_H_
