// Maelstrom's lines and bodies, as its doc/protocol.md and doc/workloads.md describe them. JSON
// stays text here, so that no number is rounded on its way from node to node.
#ifndef STAMPEDE_MAELSTROM_WIRE_H_
#define STAMPEDE_MAELSTROM_WIRE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "stampede/core/values/node_id.h"
#include "stampede/harness/workload.h"
#include "stampede/maelstrom/options.h"

namespace stampede::maelstrom {

// r2 is "n2", and c1 is "c1".
std::string NameOf(NodeId node);
std::optional<NodeId> NodeCalled(std::string_view name);

// The JSON of the key's value; "" if `object` has no such key, or is no object.
std::string_view Member(std::string_view object, std::string_view key);
// The content of that value; "" unless it is a string.
std::string StringMember(std::string_view object, std::string_view key);

struct Line {
  std::string src;
  std::string dest;
  std::string body;  // JSON
};
// An error says what was expected.
absl::StatusOr<Line> ReadLine(std::string_view text);
// With its newline. `id` counts the lines of the receiver.
std::string TextOf(const Line& line, std::uint64_t id);

// Bodies of requests.
std::string InitBody(NodeId node, std::uint16_t nodes, std::uint64_t msg_id);
std::string TopologyBody(Topology topology, std::uint16_t nodes, std::uint64_t msg_id);
// REQUIRES: CheckKeys() accepts the operation.
std::string RequestBody(const harness::Operation& operation, std::uint64_t msg_id);
// Maelstrom's keys are numbers, so ours must be k0, k1 and so on.
absl::Status CheckKeys(const harness::Operation& operation);
// REQUIRES: CheckKeys() accepts the operation.
void RenumberKeys(harness::Operation& operation,
                  absl::FunctionRef<std::uint64_t(std::uint64_t)> renumber);

// The msg_id that a body answers.
std::optional<std::uint64_t> InReplyTo(std::string_view body);
// Reads the body that answers an operation of this type. An error says what was expected.
absl::StatusOr<harness::Result> ReadReply(std::string_view body, harness::WorkloadKind workload,
                                          harness::OperationType type);

}  // namespace stampede::maelstrom

#endif  // STAMPEDE_MAELSTROM_WIRE_H_
