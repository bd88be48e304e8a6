// The JSON form of faults of nodes and links, in scenarios and traces. The fault's name is the key
// of the nodes or links that it strikes, and each other field has its own key:
//   {"slow-disk": ["r1", "r2"], "by": "5ms"}
#ifndef STAMPEDE_SCENARIOS_INTERNAL_FAULT_JSON_H_
#define STAMPEDE_SCENARIOS_INTERNAL_FAULT_JSON_H_

#include <concepts>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/core/text/json.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/visit.h"
#include "stampede/scenarios/condition.h"
#include "stampede/scenarios/internal/object_reader.h"
#include "stampede/sim/faults/faults.h"

namespace stampede {

// "cut, partition, pause, ...".
std::string FaultNames();

absl::StatusOr<NodeId> ParseNode(const std::string& text);

// Calls visit(node) for every node that a value with a field list names, in the order of its
// fields.
template <class T, class F>
void VisitNodes(const T& value, F&& visit) {
  if constexpr (std::same_as<T, NodeId>) {
    visit(value);
  } else if constexpr (requires { NodesOf(value); }) {
    for (const NodeId node : NodesOf(value)) visit(node);
  } else if constexpr (kIsOptional<T>) {
    if (value.has_value()) VisitNodes(*value, visit);
  } else if constexpr (kIsVariant<T>) {
    internal::Visit([&](const auto& one) { VisitNodes(one, visit); }, value);
  } else if constexpr (HasFields<T>) {
    WithFields(value, [&](const auto&... field) { (VisitNodes(field, visit), ...); });
  } else if constexpr (Sequence<T>) {
    for (const auto& one : value) VisitNodes(one, visit);
  }
}

// A single node or link is written as a string, not as a list.
Json NodesToJson(const std::vector<NodeId>& nodes);
Json LinksToJson(const std::vector<LinkPattern>& links);

// Adds the fault's keys to an object.
void WriteFault(const TimedFault& fault, Json& json);

// Reads the fault whose name is a key of the object. Returns all fault names found among the keys.
std::vector<std::string_view> ReadFaults(ObjectReader& fields, TimedFault& fault);

// The active faults as a list for a trace: [{"cut": ["r0->r2"]}, {"slow-disk": ...}].
Json FaultsToJson(const FaultState& faults);
// `where` is the list's place in the file.
absl::StatusOr<FaultState> FaultsFromJson(const Json& json, const std::string& where,
                                          const NodeSlots& slots);

// The JSON Schema of each fault's step, as it appears in scenario.schema.json.
Json FaultSchemas();

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_INTERNAL_FAULT_JSON_H_
