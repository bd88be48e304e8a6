// All definitions that the tools need of a protocol and its invariants, for a program in one
// source. define_driver.h says how to split them.
#ifndef STAMPEDE_REPLAY_DRIVER_TYPED_PROTOCOL_DRIVER_H_
#define STAMPEDE_REPLAY_DRIVER_TYPED_PROTOCOL_DRIVER_H_

#include "stampede/core/text/json.h"  // IWYU pragma: export
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/linearizability.h"  // IWYU pragma: export
#include "stampede/replay/driver/define_checks.h"                 // IWYU pragma: export
#include "stampede/replay/driver/define_driver.h"                 // IWYU pragma: export
#include "stampede/replay/driver/define_nodes.h"                  // IWYU pragma: export
#include "stampede/replay/driver/described_protocol.h"

namespace stampede {

// The driver of P. `Checks` may be other invariants than its InvariantsOf.
template <class P, class Checks = typename internal::ChecksOf<P>::Type>
class TypedProtocolDriver final : public internal::DescribedProtocol {
 public:
  TypedProtocolDriver()
      : DescribedProtocol(internal::TableOf<P>(internal::NewChecks<P>(Checks()))) {}
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DRIVER_TYPED_PROTOCOL_DRIVER_H_
