// A run as Maelstrom makes it: a steady load for a given time, with perhaps a partition now and
// then, and a quiet time for recovery. If the user asks for a load, `marathons` are such runs, and
// a hunt begins with one.
#ifndef STAMPEDE_SIM_ADVERSARIES_TURNS_LOAD_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_TURNS_LOAD_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "stampede/core/enum_names.h"
#include "stampede/sim/adversaries/partition_shapes.h"
#include "stampede/sim/adversaries/wrapping_adversary.h"
#include "stampede/sim/performance.h"
#include "stampede/sim/run_options.h"

namespace stampede {

struct Load {
  enum class Spread : std::uint8_t { kConstant, kUniform, kExponential };
  friend constexpr auto EnumNames(Spread) { return Names("constant", "uniform", "exponential"); }

  // Of the messages of clients, and the least of all others.
  static constexpr Duration kLeastLatency = Microseconds(100);

  LoadTimes times;
  Duration interval;  // between two operations of any clients, on average
  Duration latency;   // between replicas, on average
  Spread spread = Spread::kConstant;
  Duration phase;  // how long a partition lasts on average, and the time between two; 0: none come
};

// If the nodes flood the network, the load ends early and all of them stay slow. A scenario records
// that as permanent faults, but it is no fault that the user has asked for.
bool IsFloodControl(const FaultState& lasting, const Vocabulary& words);
inline constexpr std::string_view kFloodControlText =
    "the nodes flood the network, so Stampede has ended the load and slows their messages";

class LoadAdversary final : public WrappingAdversary {
 public:
  explicit LoadAdversary(const Load& load) : load_(load) {}

  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<LoadAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  void Direct(CheckedRun& run) override;
  const Performance* performance() const override {
    return until_healing_.has_value() ? &*until_healing_ : nullptr;
  }

 private:
  Load load_;
  std::uint64_t key_ = 0;
  std::uint64_t phases_ = 0;  // that have ended; the second, fourth and so on have a partition
  Duration phase_ends_;
  std::uint64_t messages_ = 0;  // between replicas
  PartitionShapes shapes_;
  std::optional<Performance> until_healing_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TURNS_LOAD_ADVERSARY_H_
