// The options of a server's process, and the flags that set them. docs/serving.md explains them.
#ifndef STAMPEDE_NODE_OPTIONS_H_
#define STAMPEDE_NODE_OPTIONS_H_

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

struct ServerOptions {
  // This process: one replica at most, and any number of clients.
  std::vector<NodeId> nodes;
  std::string listen;  // empty: the replica's address among the peers
  // The folder of its log. Empty: data/ and the name of its first node, which clients alone make
  // only if they write.
  std::string data;
  std::uint64_t first_incarnation = 0;  // the least that this start gets
  // A new replica, or a client, does not wait for a majority. So it is with a first_incarnation.
  bool boots_at_once = false;
  std::uint64_t version = 0;  // of the protocol (core/versions.h); 0: the newest

  // The cluster. Its processes must agree on all of these but the spelling of addresses.
  std::vector<std::string> peers = {"7100", "7101", "7102"};  // [HOST:]PORT of r0, r1, ...
  std::string cluster = "default";
  std::uint64_t clients = 256;
  std::vector<std::pair<std::string, std::string>> settings;  // fields of the protocol's Config
  std::vector<std::string> knobs;
  std::vector<std::pair<std::string, std::uint64_t>> groups;  // sizes, by group or role

  std::string record;                    // the folder for records; empty: none is kept
  std::uint64_t record_limit = 1 << 30;  // bytes, of all incarnations

  bool sync = true;                       // false loses acknowledged writes when the power fails
  std::uint64_t preallocate = 1 << 20;    // bytes by which the log grows
  std::uint64_t compact_after = 8 << 20;  // bytes of changes; at least as many as the state has
  std::uint64_t frame_limit = 64 << 20;   // bytes of one message
  std::uint64_t queue_limit = 16 << 20;   // bytes that wait for one connection, or for a client
  std::uint64_t read_buffer = 64 << 10;   // bytes, for each connection
  Duration reconnect = Milliseconds(50);  // between two attempts
  Duration patience = Seconds(4);         // a connection that is silent for so long is closed
  bool quiet = false;                     // nothing is written to standard error
};

// One flag of a command line.
struct Flag {
  std::string_view name;   // --peers
  std::string_view value;  // what --help calls its value; empty if it takes none
  std::string_view help;
  std::function<absl::Status(std::string_view value)> set;
};
Flag TextFlag(std::string_view name, std::string_view value, std::string_view help,
              std::string& text);
// Takes "4096", "64k", "8m" and "1g".
Flag NumberFlag(std::string_view name, std::string_view value, std::string_view help,
                std::uint64_t& number);
Flag DurationFlag(std::string_view name, std::string_view help, Duration& span);

// The flags that set `options`, which must outlive them.
std::vector<Flag> FlagsOf(ServerOptions& options);

// Takes "--flag value" and "--flag=value". Returns a CancelledError for --help.
absl::Status ParseFlags(int argc, const char* const* argv, std::span<const Flag> flags);
// One line for each flag.
std::string ShowFlags(std::span<const Flag> flags);

struct Address {
  std::string host;
  std::uint16_t port = 0;
};
// "HOST:PORT", "[::1]:PORT", or "PORT", which is on loopback.
absl::StatusOr<Address> ParseAddress(std::string_view text);

// "r0,c0-c63", as --id takes it. REQUIRES: they are sorted.
std::string ShowNodes(std::span<const NodeId> nodes);

// Returns an error unless a process can be started with these options.
absl::Status ValidateOptions(const ServerOptions& options);

}  // namespace stampede

#endif  // STAMPEDE_NODE_OPTIONS_H_
