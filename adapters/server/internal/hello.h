// What processes say on a connection. Each sends frames (core/wire/frame.h): first kWireMagic and a
// Hello, then messages. An empty frame says that its sender is alive.
#ifndef STAMPEDE_NODE_INTERNAL_HELLO_H_
#define STAMPEDE_NODE_INTERNAL_HELLO_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/wire/record.h"
#include "stampede/core/wire/schema.h"

namespace stampede::internal {

inline constexpr std::string_view kWireMagic = "stampede wire 1\n";
inline constexpr std::uint64_t kWireSalt = 1;
inline constexpr std::size_t kLongestHello = 1 << 20;

struct Hello {
  ClusterSettings cluster;
  std::vector<WireType> schema;
  Incarnation process;
  // Counts the connections of the process. One that it has given up may be read after a later one.
  std::uint64_t connection = 0;
  STAMPEDE_FIELDS(Hello, cluster, schema, process, connection)
};

// Stands before the bytes of a message.
struct MessageHead {
  NodeId from;
  NodeId to;
  std::uint64_t number = 0;  // as RecordedMessage::number
  STAMPEDE_FIELDS(MessageHead, from, to, number)
};

std::string FrameOfHello(const Hello& hello);
// Reads the content of a first frame. An error says why `own` cannot work with its sender.
absl::StatusOr<Hello> ReadHello(std::string_view content, const Hello& own);

// Names the first type that differs; "" if none does.
std::string DifferenceOfSchemas(const std::vector<WireType>& here,
                                const std::vector<WireType>& there);
// Text of a stranger, fit for a terminal.
std::string Printable(std::string_view text);

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_HELLO_H_
