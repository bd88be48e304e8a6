// Optional members of a protocol: clients and their operations. By default it has none, like a
// protocol for gossip, leader election or membership.
//
// struct Client
//     The state of one client; default constructible.
// static void Step(const Context<P>&, Client&, const Input<P>&, Effects<P>&)
// using Operation, using Result
//     A user's request, and the answer to it.
// static constexpr std::uint16_t kMostOutstanding
//     How many operations a client can have outstanding, up to 64. Steps identify them by number
//     (Invoke::number, Effects::Return). Each run draws its own limit up to this. Default: 1.
// static Operation DrawOperation(const Cluster<P>&, std::uint64_t key, std::uint16_t client,
//                                std::uint64_t index)
//     The index-th operation (from 1) of a client, a function of its arguments. `key` may differ
//     between the calls of one run, when the simulator draws until it gets a read or a retry.
// enum class OperationKind, with EnumNames, and static Operation DrawOperation(const Cluster<P>&,
//     std::uint64_t key, std::uint16_t client, std::uint64_t index, OperationKind kind)
//     Draws an operation of the given kind. If P has only this overload, each run draws its own mix
//     of some kinds. If P has both overloads, only some runs do, and all runs with --mix.
// static absl::Status ValidateOperation(const Cluster<P>&, const Operation&)
//     Returns an error if a user or scenario may not request the operation. Default: all are valid.
// class Aim
//     Points drawn operations at what clients have lately done. harness/workload.h has one for its
//     workloads. It is copied with the run, and has these members:
//       void Start(const Cluster<P>&, std::uint64_t key, bool aims)
//           `aims` is false in scenarios and traces that rest on operations as they were drawn.
//       void Point(std::uint16_t client, std::uint64_t index, Operation&)
//       void Learn(std::uint16_t client, const Input<P>&, const Effects<P>&)
//           Follows each step of a client.
//       bool AreAlike(const Operation&, const Operation&) const
//           Optional. After healing, a client that gives up asks again with an operation like it.
//     The Aim of the harness also has Configure and Examine, for which see core/aim.h.
#ifndef STAMPEDE_CORE_CONTRACT_CLIENTS_H_
#define STAMPEDE_CORE_CONTRACT_CLIENTS_H_

#include <cstdint>

#include "stampede/core/cluster.h"
#include "stampede/core/internal/protocol_members.h"

namespace stampede {

// Whether P has clients.
template <class P>
inline constexpr bool kHasClients = requires {
  typename P::Client;
};

// Whether P has DrawOperation without a kind, and with a kind.
template <class P>
inline constexpr bool kDrawsOperations = requires(const Cluster<P>& cluster, std::uint64_t number,
                                                  std::uint16_t client) {
  P::DrawOperation(cluster, number, client, number);
};
template <class P>
inline constexpr bool kHasOperationKinds = internal::kDrawsOperationOfKind<P>;

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_CLIENTS_H_
