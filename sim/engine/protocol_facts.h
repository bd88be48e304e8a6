// What a protocol declares, as data. The engine knows no more of its names and types.
#ifndef STAMPEDE_SIM_ENGINE_PROTOCOL_FACTS_H_
#define STAMPEDE_SIM_ENGINE_PROTOCOL_FACTS_H_

#include <cstdint>
#include <span>
#include <string_view>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/core/contract/network.h"
#include "stampede/core/protocol.h"
#include "stampede/sim/names.h"

namespace stampede {

struct FaultChoice;
struct Load;
struct SparedFaults;

struct ProtocolFacts {
  using Names = std::span<const std::string_view>;

  Vocabulary vocabulary;
  Names marks;
  Names statuses;
  Names knobs;
  Names operation_kinds;
  Network network = Network::kUnordered;
  std::uint16_t most_outstanding = 1;
  bool has_clients = false;
  bool has_files = false;
  bool draws_operations = false;  // it has DrawOperation without a kind
  bool draws_kinds = false;       // and with one
  bool lacks_operations = false;  // its clients need DrawOperation, and it has none
  bool has_timer_values = false;
  bool bounds_leaders = false;  // it or a part has BoundsOfLeaders
  bool syncs_fail = false;
  bool has_sockets = false;
  const FaultChoice* faults = nullptr;  // of binaries: what their cluster file chooses
  bool has_harness = false;             // its clients and workload are those of adapters/harness
  bool has_wall_clock = false;
  const Load* load = nullptr;            // that the user asks for
  const SparedFaults* spared = nullptr;  // one for each replica, if any is spared
  bool supports_byzantine = false;
  bool has_lie_hook = false;
  bool has_object_store = false;
  bool rotates_leaders = false;
};

namespace internal {

template <class P>
inline constexpr bool kExamines = requires {
  &P::Aim::Examine;
};

// The harness's client believes one reply, and a Byzantine leader keeps no BoundsOfLeaders.
template <class P>
inline constexpr bool kSupportsByzantine =
    !kHasLayout<P> && !kHasParts<P> && !kHasFiles<P> && !kExamines<P> && !kBoundsLeaders<P> &&
    internal::has::Budget<P>;

template <class E>
inline constexpr auto kNamesOf = EnumNames(E{});
template <class P>
inline constexpr auto kMessageNamesOf = [] {
  if constexpr (has::Message<P>) {
    return MessageTypeNames<P>();
  } else {
    return Names();  // options can be drawn for less than a whole protocol
  }
}();

}  // namespace internal

template <class P>
inline constexpr ProtocolFacts kFactsOf = {
    .vocabulary = {internal::kMessageNamesOf<P>,
                   kTimerNames<P>,
                   internal::kNamesOf<MarkOf<P>>,
                   internal::kNamesOf<StatusOf<P>>,
                   kHasSummary<P>,
                   RolesOf<P>(),
                   0,
                   {},
                   kVersionsOf<P>,
                   internal::kAdapterOf<P>.actions},
    .marks = internal::kNamesOf<MarkOf<P>>,
    .statuses = internal::kNamesOf<StatusOf<P>>,
    .knobs = internal::kNamesOf<KnobOf<P>>,
    .operation_kinds = internal::kNamesOf<OperationKindOf<P>>,
    .network = NetworkOf<P>(),
    .most_outstanding = MostOutstanding<P>(),
    .has_clients = kHasClients<P>,
    .has_files = kHasFiles<P>,
    .draws_operations = kDrawsOperations<P>,
    .draws_kinds = kHasOperationKinds<P>,
    .lacks_operations = internal::kLacksOperations<P>,
    .has_timer_values = kHasTimerValues<P>,
    .bounds_leaders = kWatchesLeaders<P>,
    .syncs_fail = internal::kAdapterOf<P>.syncs_fail,
    .has_sockets = internal::kAdapterOf<P>.has_sockets,
    .has_harness = internal::kExamines<P>,
    .has_wall_clock = internal::kAdapterOf<P>.has_wall_clock,
    .supports_byzantine = internal::kSupportsByzantine<P>,
    .has_lie_hook = internal::has::Lie<P>,
    .has_object_store = kHasObjectStore<P>,
    .rotates_leaders = kRotatesLeaders<P>};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_PROTOCOL_FACTS_H_
