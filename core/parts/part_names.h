// The names that nodes have inside a part.
#ifndef STAMPEDE_CORE_PARTS_PART_NAMES_H_
#define STAMPEDE_CORE_PARTS_PART_NAMES_H_

#include <cstdint>
#include <string>
#include <utility>

#include "stampede/core/groups/layout.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/value_writer.h"

namespace stampede::internal {

// How a part in `group` names a node of the run, and back. A replica's session comes after the
// `clients`.
struct PartNames {
  ReplicaGroup group;
  std::uint16_t clients = 0;

  NodeId Inward(NodeId node, bool is_session) const {
    if (node.is_client()) return node;
    return is_session ? NodeId::Client(static_cast<std::uint16_t>(clients + node.index()))
                      : NodeId::Replica(group.PlaceOf(node));
  }
  NodeShift shift() const { return {group.first, clients}; }
  NodeId Outward(NodeId node) const { return shift()(node); }
  std::string Outward(const std::string& text) const { return RenameNodesIn(text, shift()); }
};

// Writes a value of a part. Conditions compare its nodes with those of the run.
template <class T>
void WriteShifted(ValueWriter& out, NodeShift shift, const T& value) {
  const NodeShift outer = std::exchange(out.shift(), shift);
  WriteValue(out, value);
  out.shift() = outer;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PARTS_PART_NAMES_H_
