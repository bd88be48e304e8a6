#include "stampede/sim/performance.h"

#include <algorithm>
#include <tuple>

#include "stampede/sim/engine/checked_run.h"

namespace stampede {

Latencies Latencies::Of(std::vector<Duration> spans) {
  if (spans.empty()) return {};
  std::ranges::sort(spans);
  return {spans.size(), static_cast<std::uint64_t>(spans[spans.size() / 2].microseconds()),
          static_cast<std::uint64_t>(spans.back().microseconds())};
}

Performance Performance::Of(const CheckedRun& run) {
  const AnyWorld& world = run.world();
  Performance measured;
  measured.has_load = world.settings().workload.load.has_value() ? kWholeLoad : kNoLoad;
  measured.operations = world.workload().operations();
  measured.seed = run.outcome().seed;
  measured.answers = Latencies::Of(world.workload().latencies());
  const ReplicaSet replicas = ReplicaSet::First(world.slots().replicas);
  for (std::size_t type = 0; type < world.nodes().facts().vocabulary.messages.size(); ++type) {
    for (const NodeId from : replicas) {
      for (const NodeId to : replicas)
        measured.messages += world.network().CountSent(from, to, static_cast<std::uint8_t>(type));
      for (std::uint16_t client = 0; measured.has_load != kNoLoad && client < world.slots().clients;
           ++client)
        measured.requests += world.network().CountSent(NodeId::Client(client), from,
                                                       static_cast<std::uint8_t>(type));
    }
  }
  return measured;
}

bool Performance::Outranks(const Performance& other) const {
  return std::tie(has_load, operations, seed) >
         std::tie(other.has_load, other.operations, other.seed);
}

}  // namespace stampede
