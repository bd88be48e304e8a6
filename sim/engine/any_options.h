// The RunOptions of a protocol, for code that does not know the type of its configuration.
// sim/typed/protocol_options.h implements them for a protocol in C++.
#ifndef STAMPEDE_SIM_ENGINE_ANY_OPTIONS_H_
#define STAMPEDE_SIM_ENGINE_ANY_OPTIONS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "stampede/core/contract/cluster.h"
#include "stampede/sim/engine/protocol_facts.h"
#include "stampede/sim/run_options.h"

namespace stampede {

class AnyOptions {
 public:
  // The fields of Cluster besides the configuration.
  struct Shape {
    std::uint16_t replicas = 0;
    std::uint16_t clients = 0;
    std::uint64_t knobs = 0;  // bit n: knob number n is on
    GroupSizes groups = {};
  };

  virtual ~AnyOptions() = default;
  std::unique_ptr<AnyOptions> Clone() const;
  virtual std::unique_ptr<AnyOptions> NewDefaults() const = 0;
  virtual const ProtocolFacts& facts() const = 0;

  // The result is the base of a RunOptions<P>, as the World and the checks require.
  virtual RunSettings& settings() = 0;
  virtual const RunSettings& settings() const = 0;
  virtual Shape shape() const = 0;
  ClusterLayout layout() const {
    return {facts().vocabulary.roles, shape().groups,
            settings().byzantine.WithTwins(shape().replicas)};
  }
  virtual void SetShape(const Shape& shape) = 0;
  // REQUIRES: `other` are options of the same protocol.
  virtual void TakeConfigOf(const AnyOptions& other) = 0;

  // The functions of core/protocol.h, on the cluster.
  virtual void Vary(std::uint64_t key, const FixedSettings& fixed) = 0;
  // Of binaries: the run goes on from the start with this number, from 1.
  virtual void ChooseStart(std::uint16_t /*start*/) {}
  // The run has the load of ProtocolFacts.
  virtual void TakeLoad() {}
  virtual absl::Status ValidateCluster() const = 0;
  virtual absl::StatusOr<Duration> LivenessBound(Duration latency) const = 0;
  virtual FaultBudget Budget() const = 0;
  virtual FaultBudget GroupBudget(const ReplicaGroup& group) const = 0;
  virtual Duration Timeout() const = 0;
  // Whether the workload's consistency model allows what the saboteur does.
  virtual bool Allows(Sabotage sabotage) const = 0;
  // The text of a client's index-th operation under this salt of the workload; "" if unknown.
  virtual std::string ShowDrawnOperation(std::uint64_t /*salt*/, std::uint16_t /*client*/,
                                         std::uint64_t /*index*/) const {
    return "";
  }
};

// Like Validate() in sim/run_options.h.
absl::Status Validate(const AnyOptions& options);

// The liveness bound if `latency` is too long for the protocol's timeouts, but they adapt to it.
inline constexpr std::int64_t kMaxLatencyInTimeouts = 3;
std::optional<Duration> BoundOnSlowNetwork(const AnyOptions& options, Duration latency);

// The valid cluster sizes from the smallest that tolerates one Byzantine replica to the smallest
// that tolerates two; empty if the protocol declares none.
std::vector<std::uint16_t> ByzantineSizes(const AnyOptions& options);

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_OPTIONS_H_
