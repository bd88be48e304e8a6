// The contract of a protocol. A protocol P is a struct of types and static functions, and only
// three members are required:
//
//   struct Counter {
//     // 1. The messages between nodes: structs with a field list (core/fields.h).
//     struct Add { int by = 0; STAMPEDE_FIELDS(Add, by) };
//     using Message = std::variant<Add>;
//
//     // 2. The state of one node; default constructible.
//     struct Replica { int sum = 0; STAMPEDE_FIELDS(Replica, sum) };
//
//     // 3. Advances one node by one input: its boot, a message, a timer or a completed sync.
//     static void Step(const Context<Counter>& context, Replica& self, const Input<Counter>& input,
//                      Effects<Counter>& out) {
//       if (const auto* receive = std::get_if<Receive<Counter>>(&input.event)) {
//         self.sum += std::get<Add>(receive->message).by;
//       } else {
//         for (const NodeId to : context.all_replicas()) out.Send(to, Add{1});
//       }
//     }
//   };
//
// A step changes only `self` and `out`. The same state and input must give the same result, on
// every machine and in every process.
//
// Everything else is optional, and has a default. docs/contract.md lists all members. A member that
// has one of those names and another signature is a compile error.
#ifndef STAMPEDE_CORE_PROTOCOL_H_
#define STAMPEDE_CORE_PROTOCOL_H_

#include <concepts>
#include <cstdint>
#include <span>
#include <string_view>
#include <variant>

#include "absl/status/status.h"
#include "stampede/core/contract/adapter_traits.h"
#include "stampede/core/contract/check.h"
#include "stampede/core/contract/cluster.h"  // IWYU pragma: export
#include "stampede/core/contract/defect.h"
#include "stampede/core/contract/guarantees.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/contract/protocol_access.h"  // IWYU pragma: export
#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/effects.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"

namespace stampede {

// Types that carry data (Message's alternatives, Replica, Client, Config, Durable, Operation,
// Result) have a field list or are among the field types listed in core/fields.h. The framework
// always derives their equality, fingerprint, text and JSON.
//
// Your own code and tests call Next(), NewReplica() and the other functions of
// core/contract/protocol_access.h, which apply the defaults.

// A protocol that the World can run. If P breaks the contract, evaluating this concept is a compile
// error that says what is missing, so it cannot select between overloads. A function that users
// call should wrap its body in `if constexpr (internal::MeetsContract<P>())`, so that this error is
// the only one.
template <class P>
concept Protocol = internal::MeetsContract<P>();

// A protocol that can be hunted. Any other can only run scenarios.
template <class P>
concept HuntedProtocol = Protocol<P> && !internal::kLacksOperations<P>;

}  // namespace stampede

#endif  // STAMPEDE_CORE_PROTOCOL_H_
