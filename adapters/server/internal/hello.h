// What processes say on a connection. Each sends frames (core/wire/frame.h): first kWireMagic and a
// Hello, then a Greeting, an Admission, and messages. An empty frame says that its sender is alive.
// adapters/server/README.md has the rest.
#ifndef STAMPEDE_NODE_INTERNAL_HELLO_H_
#define STAMPEDE_NODE_INTERNAL_HELLO_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/wire/record.h"
#include "stampede/core/wire/schema.h"
#include "stampede/node/internal/any_host.h"
#include "stampede/node/internal/identity.h"

namespace stampede::internal {

inline constexpr std::string_view kWireMagic = "stampede wire 1\n";
inline constexpr std::uint64_t kWireSalt = 1;
inline constexpr std::size_t kLongestHello = 1 << 20;
// Hello::connection counts from here. A peer with a lower number sends no Greeting, and is refused.
inline constexpr std::uint64_t kGreets = std::uint64_t{1} << 60;

struct Hello {
  ClusterSettings cluster;
  std::vector<WireType> schema;  // of the version before the sender's, or of version 1
  Incarnation process;
  // Counts the connections of the process. One that it has given up may be read after a later one.
  std::uint64_t connection = 0;
  STAMPEDE_FIELDS(Hello, cluster, schema, process, connection)
};

// A later release may append to it.
struct Greeting {
  ProgramVersion version;
  std::vector<WireType> schema;  // of the sender's version
  std::uint64_t start = 0;       // these three as in Identity
  std::uint32_t replaces = 0;
  bool has_booted = false;
  std::vector<std::uint64_t> earlier_starts = {};  // may follow the fields in their frame
  STAMPEDE_FIELDS(Greeting, version, schema, start, replaces, has_booted)
  STAMPEDE_LEFT_OUT(earlier_starts)

  using Wire =
      std::tuple<ProgramVersion, std::vector<WireType>, std::uint64_t, std::uint32_t, bool>;
  Wire ToWire() const { return {version, schema, start, replaces, has_booted}; }
  bool FromWire(Wire wire) {
    std::tie(version, schema, start, replaces, has_booted) = std::move(wire);
    return true;
  }
};

// Stands before the bytes of a message.
struct MessageHead {
  NodeId from;
  NodeId to;
  std::uint64_t number = 0;  // as RecordedMessage::number
  STAMPEDE_FIELDS(MessageHead, from, to, number)
};

Hello HelloOf(const HostFacts& facts, const Incarnation& self, std::uint64_t connection);
// The behaviour that this process must name to the sender of `hello`. That is the sender's if it
// takes such peers, because the sender refuses every behaviour above its own.
std::uint32_t BehaviourFor(const HostFacts& facts, const Hello& hello);
Greeting GreetingOf(const HostFacts& facts, const Identity& self);
// The content of its frame.
std::string EncodeGreeting(const Greeting& greeting);

std::string WireFrame(std::string_view content);
std::string FrameOfHello(const Hello& hello);
// Reads the content of a first frame.
absl::StatusOr<Hello> ReadHello(std::string_view content);
// Why the process with these facts and `nodes` cannot work with a peer; "" if it can.
std::string WhyNotWith(const HostFacts& facts, const std::vector<NodeId>& nodes, const Hello& hello,
                       const Greeting& greeting);

// Names the first type that differs; "" if none does.
std::string DifferenceOfSchemas(const std::vector<WireType>& here,
                                const std::vector<WireType>& there);
// Text of a stranger, fit for a terminal.
std::string Printable(std::string_view text);

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_HELLO_H_
