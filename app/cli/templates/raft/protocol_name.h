// The state machine. Raft replicates it: all replicas execute the same operations in the same
// order.
#ifndef PROTOCOL_NAME_H_
#define PROTOCOL_NAME_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "stampede/core/fields.h"
#include "stampede/core/raft/raft_of.h"  // for the sources that stampede_add_protocol generates

// This example is a counter. Raft's planted defects, such as "planted-defect", work with it.
struct ProtocolName {
  static constexpr std::string_view kName = "protocol_name";

  std::int64_t sum = 0;
  STAMPEDE_FIELDS(ProtocolName, sum)

  // Executes an operation and returns its result. It must accept any text. An operation that starts
  // with "get " must not change the state, because Raft may serve it without a log entry.
  std::string Apply(std::string_view operation);

  // Generates a random operation for hunts from 64 random bits.
  static std::string Draw(std::uint64_t bits);
};

#endif  // PROTOCOL_NAME_H_
