// Real servers think in seconds, and take many steps to start. For them another adversary decides
// as if their timeout were 100 ms, and this one stretches its faults to the true timeout. Faults
// begin when all replicas serve, and the run heals some timeouts later.
//
// Time without a leader costs as much as any other, and checks no response. So in most runs of a
// cluster, faults wait for the first response, and pause when there has been none for a while.
#ifndef STAMPEDE_SIM_ADVERSARIES_PACED_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_PACED_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <optional>

#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/adversaries/turns/fault_pairs.h"
#include "stampede/sim/adversaries/turns/operator.h"
#include "stampede/sim/adversaries/turns/server_faults.h"
#include "stampede/sim/adversaries/wrapping_adversary.h"
#include "stampede/sim/engine/protocol_facts.h"

namespace stampede {

class PacedAdversary final : public WrappingAdversary {
 public:
  explicit PacedAdversary(Strategy strategy) : strategy_(strategy) {}

  // The other strategies give commands, or count steps from the start of the run.
  static bool Supports(Strategy strategy) {
    return strategy == Strategy::kSwarm || strategy == Strategy::kSprints ||
           strategy == Strategy::kQuorums || strategy == Strategy::kPriorities ||
           HealsByItself(strategy);
  }
  // These count in the true timeout.
  static bool HealsByItself(Strategy strategy) {
    return strategy == Strategy::kLosses || strategy == Strategy::kOutages ||
           strategy == Strategy::kMarathons;
  }

  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<PacedAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;
  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  bool NextCrash(const WindowStart& start, CrashPoint& crash) override;
  bool CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                         CrashPoint& crash) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  void Direct(CheckedRun& run) override;
  bool CrashInStep(const AnyWorld& world, CrashPoint& crash) override;
  std::optional<Horizon> HorizonOf(const AnyWorld& world) const override;

 private:
  void FollowResponses(const AnyWorld& world);
  void RestartAll(CheckedRun& run);
  bool pauses() const { return is_extended_ || waits_until_.has_value(); }
  Duration Stretched(Duration span) const;
  bool Take(CrashPoint& crash);
  void Stretch(FaultState& faults) const;
  WindowStart Shifted(WindowStart start) const;
  ReleasePoint Shifted(ReleasePoint point) const;

  Strategy strategy_;
  std::uint64_t seed_ = 0;
  std::uint64_t windows_ = 0;  // that have faults
  int crashes_left_ = 0;
  std::int64_t stall_salt_ = 0;  // 0: the run has no stalls
  bool all_serve_ = false;
  bool has_begun_ = false;
  bool has_requests_ = false;  // a client has sent something
  bool is_over_ = false;
  bool is_extended_ = false;          // it would be over, but a stop is still filling a buffer
  std::optional<WindowStart> first_;  // of those windows
  std::optional<Duration> patience_;  // how long faults go on without a response; none: always
  std::uint64_t responses_ = 0;
  Time responded_at_;
  std::optional<Time> waits_until_;  // for a response
  std::optional<Operator> operator_;
  std::optional<ServerFaults> server_faults_;
  std::optional<FaultPairs> fault_pairs_;  // whenever there are server faults
};

// The adversary of a whole run of this protocol.
std::unique_ptr<SeededAdversary> NewAdversary(Strategy strategy, const ProtocolFacts& facts);

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_PACED_ADVERSARY_H_
