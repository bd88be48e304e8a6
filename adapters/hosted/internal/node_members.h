// The members of a hosted class, as rows of the table of the contract (core/contract/table.h).
#ifndef STAMPEDE_HOSTED_INTERNAL_NODE_MEMBERS_H_
#define STAMPEDE_HOSTED_INTERNAL_NODE_MEMBERS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/keyed_random.h"
#include "stampede/core/protocol.h"
#include "stampede/harness/protocol.h"
#include "stampede/hosted/env.h"

namespace stampede::hosted::internal {

template <class Node>
struct OperationsOf {
  using Operation = hosted::Operation;
  using Result = std::uint64_t;

  // No value is written twice, so each answer identifies the write that it saw.
  static Operation Draw(std::uint64_t key, std::uint16_t client, std::uint64_t index) {
    const std::uint64_t value = index * 1000 + client;
    return stampede::Draw(key, value) % 2 == 0 ? Operation(value) : std::nullopt;
  }
};
template <harness::ChoosesWorkload Node>
struct OperationsOf<Node> {
  using Operation = harness::Operation;
  using Result = harness::Result;
};
template <class Node>
requires requires {
  typename Node::Operation;
  requires !harness::ChoosesWorkload<Node>;
}
struct OperationsOf<Node> {
  using Operation = typename Node::Operation;
  using Result = typename Node::Result;
  static Operation Draw(std::uint64_t key, std::uint16_t client, std::uint64_t index) {
    return Node::DrawOperation(key, client, index);
  }
};

#define STAMPEDE_SCOPE using Operation = typename OperationsOf<T>::Operation;

namespace node_rows {

using harness::WorkloadSpec;
using ::stampede::internal::kFits;
namespace of_protocol = ::stampede::internal::protocol_rows;

STAMPEDE_BEGIN_TABLE();

// The types of its messages. Required, unless the class only uses sockets.
STAMPEDE_MEMBER(
    kMessages, "static constexpr auto kMessages = Names(...)", "",
    requires { std::string_view((*&T::kMessages)[T::kMessages.size()]); });
// A message has arrived.
STAMPEDE_METHOD(void, OnMessage, (const hosted::Message&), "");
// The names for `Env::SetTimer`.
STAMPEDE_MEMBER(
    kTimers, "static constexpr auto kTimers = Names(...)", "one, called timer",
    requires { std::string_view((*&T::kTimers)[T::kTimers.size()]); });
// A peer has opened a [stream](files.md#sockets).
STAMPEDE_METHOD(void, OnStream, (hosted::Stream), "");
// A datagram has arrived.
STAMPEDE_METHOD(void, OnDatagram, (const hosted::Datagram&), "");
// A client's request. `Operation` is `harness::Operation` with a kWorkload. Otherwise it is the
// class's own public type, beside its `Result`, or else `hosted::Operation`.
STAMPEDE_METHOD(void, OnRequest, (const hosted::Request&, const Operation&), "no clients");
// [A workload and its consistency model](workloads.md).
STAMPEDE_CONSTANT(WorkloadSpec, kWorkload, );
// Draws the class's own operations.
STAMPEDE_FUNCTION(Operation, DrawOperation,
                  (std::uint64_t key, std::uint16_t client, std::uint64_t index), "");
// [What the node reports](node-reports.md): leadership and log length.
STAMPEDE_METHOD(ReplicaSummary, Summary, (), "serving, in term 0");
// Declares `durable-term`, which judges the Summary.
STAMPEDE_CONSTANT(bool, kKeepsTerm, false);
// With kKeepsTerm: Summary may be called from inside `Send`, which tells the term of each message.
STAMPEDE_CONSTANT(bool, kSummaryIsReentrant, false);
// Turns on `same-states`: equal `committed` means equal digests.
STAMPEDE_CONSTANT(bool, kSameStates, false);
// The digest for kSameStates.
STAMPEDE_METHOD(std::uint64_t, StateDigest, (), "");
// Reports, scenarios and your own invariants see the result as `replica.state`.
STAMPEDE_MEMBER(State, "S State(), where S has a field list", "", kFits<Row, T&, void()>);
// What its files promise. A field `file_system` in the Config of a derived struct wins over it.
STAMPEDE_CONSTANT(FileSystemKind, kFileSystem, FileSystemKind::kPosix);
// Whether hunts make `SyncFile` fail.
STAMPEDE_CONSTANT(bool, kSyncsFail, true);
// The text of a message in findings, such as "term 3, index 7". Without it, or for "", JSON is
// shown by its fields.
STAMPEDE_MEMBER(
    ShowMessage, "static std::string ShowMessage(std::string_view type, std::string_view bytes)",
    "", requires(std::string_view text) { std::string(T::ShowMessage(text, text)); });
// What an operator may ask of a node. Hunts start actions like faults. "remove-r4" is only for
// clusters that have an r4.
STAMPEDE_MEMBER(
    kActions, "static constexpr auto kActions = Names(...)", "",
    requires { std::string_view((*&T::kActions)[T::kActions.size()]); });
// Performs one of kActions.
STAMPEDE_METHOD(void, OnOperatorAction, (std::size_t index), "");
STAMPEDE_ADD_ROW(of_protocol::kNameRow);
STAMPEDE_ADD_ROW(of_protocol::kNetworkRow);
STAMPEDE_ADD_ROW(of_protocol::kVersionsRow);
STAMPEDE_ADD_ROW(of_protocol::kGuaranteesRow);
STAMPEDE_ADD_ROW(of_protocol::kWaivesRow);
STAMPEDE_ADD_ROW(of_protocol::kConvergesRow);
STAMPEDE_ADD_ROW(of_protocol::kRotatesLeadersRow);
STAMPEDE_ADD_ROW(of_protocol::KnobRow);
STAMPEDE_ADD_ROW(of_protocol::DefectRow);
STAMPEDE_ADD_ROW(of_protocol::MarkRow);

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace node_rows

#undef STAMPEDE_SCOPE

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_NODE_MEMBERS_H_
