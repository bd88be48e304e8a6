// Faults of servers that are aimed at requests. A request takes milliseconds, so a fault that
// begins with a window would hardly ever fall between taking a lock and using it.
#ifndef STAMPEDE_SIM_ADVERSARIES_TURNS_SERVER_FAULTS_H_
#define STAMPEDE_SIM_ADVERSARIES_TURNS_SERVER_FAULTS_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/sim/adversaries/seeded_adversary.h"

namespace stampede {

// Whether the options of the hunt and the cluster file allow this fault on this node.
bool MayInject(const SwarmShape& shape, FaultKind kind, NodeId node);

class ServerFaults {
 public:
  using Counter = absl::FunctionRef<void(FaultKind)>;

  // The run has faults for `span` from now on.
  ServerFaults(std::uint64_t seed, const SwarmShape& shape, const AnyWorld& world, Duration span);

  // In some runs of a cluster, makes long stalls the only episodes, and returns true. They need a
  // cluster that is healthy otherwise.
  bool ChooseLongStalls(const AnyWorld& world);
  bool has_long_stalls() const { return kind_ == FaultKind::kStall; }

  bool empty() const { return kinds_.empty(); }
  bool IsActive(Time now) const { return !episodes_.empty() && now < episodes_.back().until; }
  // Call it once, when the run is due to heal. Returns whether it must go on until a connection to
  // a stopped node is full. No more episodes begin then.
  bool Extend(const AnyWorld& world);
  bool IsFillingBuffer() const { return filling_.has_value(); }

  // Call it in each step. Returns whether the step ends with `crash`.
  bool OnStep(const AnyWorld& world, CrashPoint& crash, Counter count);
  // Call it between steps.
  void Direct(CheckedRun& run, Counter count);
  void OnWindow(Time now, FaultState& faults) const;
  void OnHeal(const Healing& healing, FaultState& faults, Counter count) const;

 private:
  struct Episode {
    FaultKind kind{};
    NodeId node;
    Time until;
    bool fills_buffers = false;
    NodeStall stall = {};  // of kStall: it lasts as long as the episode
  };

  // A stop that lasts until a connection to its node is full.
  struct Filling {
    std::uint64_t first_step = 0;
    Time grew_at;
    std::uint32_t fullness = 0;  // per million, of the fullest connection
    ReplicaSet full = {};        // the senders that have filled one
    Duration then_lasts;         // for an episode; zero for the lasting stop
  };

  void PlanNext(Time after);
  void AimAtLeader(const AnyWorld& world);
  void BeginLongStall(CheckedRun& run, Counter count);
  void BeginFilling(const AnyWorld& world, Duration then_lasts);
  void FollowFilling(const AnyWorld& world);
  std::optional<NodeId> VictimOfLasting(FaultKind kind) const;

  std::uint64_t key_;
  SwarmShape shape_;
  Duration span_;
  std::uint8_t data_type_;        // the message that carries the bytes of a stream
  std::vector<FaultKind> kinds_;  // that this run has
  std::vector<Episode> episodes_;
  // A lasting stop with full buffers begins before healing, since few messages follow that.
  std::optional<NodeId> stops_early_;
  Time stops_at_;
  std::optional<Filling> filling_;

  // The next episode.
  std::uint64_t number_ = 0;
  FaultKind kind_{};
  std::optional<Time> due_;
  std::int64_t steps_to_skip_ = 0;  // of those that send data, once it is due
  std::optional<NodeId> victim_;
  std::optional<NodeId> leader_;  // the latest replica that has sent to several others at once
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TURNS_SERVER_FAULTS_H_
