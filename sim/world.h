// The World of one protocol: virtual time and the nodes, with their network, disks, timers and
// clocks. The engine does the work, and sim/engine/any_world.h has the functions that need no
// types.
//
//   World<P> world;
//   world.adversary() = AnyAdversary(std::make_unique<SwarmAdversary>(...));  // quiet without one
//   world.Start(options, seed);
//   while (world.Advance([](const Observation<P>& step) { ... })) {}
//
// One World serves many runs in sequence and reuses its memory. It is a value: a copy is a fork of
// the run, and must stay on the same thread.
#ifndef STAMPEDE_SIM_WORLD_H_
#define STAMPEDE_SIM_WORLD_H_

#include <cstdint>
#include <memory>
#include <span>
#include <utility>

#include "absl/functional/function_ref.h"
#include "stampede/core/observation.h"
#include "stampede/core/process/check.h"
#include "stampede/core/protocol.h"
#include "stampede/sim/engine/any_world.h"
#include "stampede/sim/typed/protocol_nodes.h"

namespace stampede {

template <Protocol P>
class World : public AnyWorld {
 public:
  using Message = typename P::Message;
  // Called after each step, before the step's effects leave the node.
  using AfterStep = absl::FunctionRef<void(const Observation<P>&)>;

  World() : AnyWorld(std::make_unique<Nodes>()) {}
  World(const World& other) : AnyWorld(other, std::make_unique<Nodes>(other.typed())) {}
  World(World&&) noexcept = default;
  World& operator=(const World& other) {
    if (this != &other) *this = World(other);
    return *this;
  }
  World& operator=(World&&) noexcept = default;
  ~World() override = default;

  // Begins a run. REQUIRES: Validate(options) is OK. `seed` is used only in the message of a failed
  // check.
  void Start(const RunOptions<P>& options, std::uint64_t seed) { AnyWorld::Start(options, seed); }

  // Advances virtual time until one node has taken a step. Returns false if nothing more can happen
  // without a command.
  bool Advance(AfterStep after_step) { return AdvanceBefore(kForever, after_step); }
  // Like Advance(), for events before `end`. If none is left, returns false with now() at `end`.
  bool AdvanceBefore(Time end, AfterStep after_step) {
    if (!NextStep(end)) return false;
    after_step(Nodes::Observe(*this));
    FinishStep();
    return true;
  }

  bool Do(const Command& command, AfterStep after_step) {
    return AnyWorld::Do(command, [&] { after_step(Nodes::Observe(*this)); });
  }
  bool Invoke(const InvokeOperation& command, OperationOf<P> operation) {
    return AnyWorld::Invoke(command, [&] {
      Nodes::Of(nodes()).workload().Enqueue(command.client.index(), std::move(operation));
    });
  }

  const RunOptions<P>& options() const { return typed().options(); }
  std::span<const typename P::Replica> replicas() const { return typed().replicas(); }
  std::span<const ClientOf<P>> clients() const { return typed().clients(); }
  const SimulatedNetwork<Message>& network() const { return typed().network(); }
  const Workload<P>& workload() const { return typed().workload(); }
  // The nodes as they are now, with the input and effects of the latest step.
  Observation<P> Latest() const { return Nodes::Latest(*this); }

 private:
  using Nodes = ProtocolNodes<P>;
  const Nodes& typed() const { return Nodes::Of(nodes()); }
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_WORLD_H_
