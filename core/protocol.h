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
// Everything else is optional, and has a default. Read a file of core/contract/ when you need it:
//
//   setup.h      settings, timers, disks, planted defects
//   clients.h    clients and their operations
//   faults.h     the faults that the protocol survives
//   progress.h   who must recover after the faults heal, and how soon
//   reports.h    terms, leaders and coverage marks, which turn on standard checks
//   log.h        a replicated log
//   layouts.h    several roles and groups
//   byzantine.h  replicas that lie
//
// Invariants are separate classes: see invariants/invariant.h.
#ifndef STAMPEDE_CORE_PROTOCOL_H_
#define STAMPEDE_CORE_PROTOCOL_H_

#include <concepts>
#include <cstdint>
#include <span>
#include <string_view>
#include <variant>

#include "absl/status/status.h"
#include "stampede/core/cluster.h"             // IWYU pragma: export
#include "stampede/core/contract/byzantine.h"  // IWYU pragma: export
#include "stampede/core/contract/clients.h"    // IWYU pragma: export
#include "stampede/core/contract/faults.h"     // IWYU pragma: export
#include "stampede/core/contract/layouts.h"    // IWYU pragma: export
#include "stampede/core/contract/log.h"        // IWYU pragma: export
#include "stampede/core/contract/progress.h"   // IWYU pragma: export
#include "stampede/core/contract/reports.h"    // IWYU pragma: export
#include "stampede/core/contract/setup.h"      // IWYU pragma: export
#include "stampede/core/defect.h"
#include "stampede/core/effects.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/input.h"
#include "stampede/core/internal/hunt_contract_check.h"
#include "stampede/core/internal/protocol_access.h"  // IWYU pragma: export
#include "stampede/core/internal/protocol_check.h"
#include "stampede/core/internal/protocol_types.h"
#include "stampede/core/node_id.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/reports/guarantees.h"

namespace stampede {

// Instead of Step, P may define handlers: one overload for each message, and one for each other
// kind of input. Their `context` also has the input's `now` and `entropy`. A node ignores inputs
// that it has no handler for. A message that no node handles is a compile error. Each node type
// (replica, kind of replica, client) can use either style. If it has both, Step is called.
//
// static void OnMessage(const StepContext<P>& context, Replica& self, NodeId from, const Add&,
//                       Effects<P>& out)
// static void OnStart(context, self, const Boot<P>& boot, out)
// static void OnTimer(context, self, Timer timer, out)
// static void OnSynced(context, self, SyncToken token, out)
// static void OnInvoke(context, Client& self, const Invoke<P>& invoke, out)
//
// Replica may be a variant of several kinds, such as a master and servers. Step then takes the
// variant, or has an overload for each kind.
//
// Types that carry data (Message's alternatives, Replica, Client, Config, Durable, Operation,
// Result) have a field list or are among the field types listed in core/fields.h. The framework
// always derives their equality, fingerprint, text and JSON.
//
// Your own code and tests call Next(), NewReplica() and the other functions of
// core/internal/protocol_access.h, which apply the defaults.

// A protocol that the World can run. If P breaks the contract, evaluating this concept is a compile
// error that says what is missing, so it cannot select between overloads. A function that users
// call should wrap its body in `if constexpr (internal::MeetsContract<P>())`, so that this error is
// the only one.
template <class P>
concept Protocol = internal::MeetsContract<P>();

// A protocol that can be hunted: it has the members to draw runs and to check its invariants.
template <class P>
concept HuntedProtocol = Protocol<P> && internal::MeetsHuntContract<P>();

}  // namespace stampede

#endif  // STAMPEDE_CORE_PROTOCOL_H_
