// One run of a protocol with its invariants. The engine does the work, and sim/engine/checked_run.h
// has the functions that need no types.
#ifndef STAMPEDE_SIM_RUN_H_
#define STAMPEDE_SIM_RUN_H_

#include <cstdint>
#include <memory>
#include <utility>

#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/run_outcome.h"
#include "stampede/sim/typed/protocol_checks.h"
#include "stampede/sim/world.h"

namespace stampede {

// A run has faults for options.fault_events steps and then heals. It ends when `Checks` are
// settled, when the driver is done, or at the first violation. It calls `Checks` after every step:
//   void Start(const Cluster<P>&, const LivenessDemand&);
//   bool CheckAfterStep(const Observation<P>&);   const Violation& violation() const;
//   bool settled() const;    // healed, and nothing left to wait for
//   bool halted() const;     // settled because more was lost than the protocol can survive
//   bool at_rest() const;    // healed, and settled if nothing more happens
//   bool undecided() const;  // some check gave up
//   std::optional<Violation> CheckStuck(NodeId client, std::uint64_t step, Time now);
//                            // called if `client` waits and no event is left
// InvariantSet has the optional members: Disturb, CheckQuiet, which replaces CheckStuck, and
// Conclude.
//
// A run is a value: a copy is a fork, which continues independently on the same thread.
template <class P, class Checks>
class Run : public CheckedRun {
 public:
  Run() : CheckedRun(std::make_unique<World<P>>(), std::make_unique<TypedChecks>()) {}
  Run(const Run& other)
      : CheckedRun(other, std::make_unique<World<P>>(other.world()),
                   std::make_unique<TypedChecks>(other.checks())) {}
  Run& operator=(const Run&) = delete;
  ~Run() override = default;

  // Set the checks before Start(). The run owns its adversary, checks and driver.
  Checks& checks() { return static_cast<TypedChecks&>(CheckedRun::checks()).get(); }
  const Checks& checks() const {
    return static_cast<const TypedChecks&>(CheckedRun::checks()).get();
  }

  // REQUIRES: Validate(options) is OK.
  void Start(const RunOptions<P>& options, std::uint64_t seed) {
    CheckedRun::Start(options, {options.cluster.replicas, options.cluster.clients}, seed);
  }
  bool Invoke(const InvokeOperation& command, OperationOf<P> operation) {
    return CheckedRun::Invoke(command, [&] {
      ProtocolNodes<P>::Of(mutable_world().nodes())
          .workload()
          .Enqueue(command.client.index(), std::move(operation));
    });
  }

  const World<P>& world() const { return static_cast<const World<P>&>(CheckedRun::world()); }
  World<P>& mutable_world() { return static_cast<World<P>&>(CheckedRun::world()); }

 private:
  using TypedChecks = ProtocolChecks<P, Checks>;
  using CheckedRun::Observe;  // it needs the text of P's values, which only a driver compiles
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_RUN_H_
