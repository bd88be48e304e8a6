// Shared by tests and benchmarks of the shipped protocols. A source that includes this can use Run
// or TypedProtocolDriver with any invariants, and compiles no protocol's nodes or values again.
#ifndef STAMPEDE_PROTOCOLS_TEST_DRIVERS_H_
#define STAMPEDE_PROTOCOLS_TEST_DRIVERS_H_

#include <cstdint>
#include <memory>

#include "stampede/core/abd/abd.h"
#include "stampede/core/raft/raft.h"
#include "stampede/core/vsr/vsr.h"
#include "stampede/protocols/abd_driver.h"
#include "stampede/protocols/raft_driver.h"
#include "stampede/protocols/vsr_driver.h"
#include "stampede/replay/driver/described_protocol.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/sim/run.h"

namespace stampede {

extern template class ProtocolNodes<Abd>;
extern template class ProtocolNodes<Raft>;
extern template class ProtocolNodes<Vsr>;

namespace internal {
extern template ProtocolTable TableOf<Abd>(std::unique_ptr<AnyDriverChecks>);
extern template ProtocolTable TableOf<Raft>(std::unique_ptr<AnyDriverChecks>);
extern template ProtocolTable TableOf<Vsr>(std::unique_ptr<AnyDriverChecks>);
}  // namespace internal

// The runs of a hunt of P. REQUIRES: `choices` are valid.
template <class P>
std::unique_ptr<SeededRuns> RunsOf(const RunChoices& choices) {
  static const ProtocolDriver& driver = *NewProtocolDriver<P>().release();
  return driver.Open(choices).value();
}

// Starts `run` with the options and the adversary that the strategy `swarm` draws from `seed`.
template <class P, class Checks>
void StartSwarmRun(std::uint64_t seed, Run<P, Checks>& run) {
  const auto runs = RunsOf<P>({.strategy = Strategy::kSwarm});
  const auto& driver = static_cast<const internal::DescribedProtocol&>(runs->protocol());
  const auto options = driver.OptionsOf(runs->SpecOf(seed), "").value();
  run.adversary() = AnyAdversary(runs->AdversaryOf(seed));
  run.Start(ProtocolOptions<P>::Of(*options), seed);
}

}  // namespace stampede

#endif  // STAMPEDE_PROTOCOLS_TEST_DRIVERS_H_
