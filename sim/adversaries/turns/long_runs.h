// Two strategies for bugs that need time or numbers, and no luck.
#ifndef STAMPEDE_SIM_ADVERSARIES_TURNS_LONG_RUNS_H_
#define STAMPEDE_SIM_ADVERSARIES_TURNS_LONG_RUNS_H_

#include <cstdint>
#include <memory>
#include <optional>

#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

// `outages`: one replica is cut off or down for 64 to 1,000 timeouts, and comes back. Its peers
// must not have given it up, nor dropped what they owe it. Clients may pause meanwhile, since
// after many operations a snapshot would replace all that the replica has lost.
class OutageAdversary final : public WrappingAdversary {
 public:
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<OutageAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void Direct(CheckedRun& run) override;

 private:
  void Begin(CheckedRun& run);

  std::uint64_t key_ = 0;
  NodeId away_;
  bool is_cut_off_ = false;
  bool is_quiet_ = false;
  std::optional<Time> begins_;
  std::optional<Time> ends_;  // once it has begun
  std::uint64_t first_step_ = 0;
};

// `marathons`: clients do thousands of operations, so that counters wrap and tables fill.
class MarathonAdversary final : public WrappingAdversary {
 public:
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<MarathonAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void Direct(CheckedRun& run) override;

 private:
  std::uint64_t key_ = 0;
  std::optional<Time> ends_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TURNS_LONG_RUNS_H_
