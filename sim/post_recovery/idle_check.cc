#include "stampede/sim/post_recovery/idle_check.h"

#include <algorithm>

#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

constexpr Guarantee kIdle = Guarantee::kConvergesWhenIdle;

bool AwaitsRestart(const AnyWorld& world) {
  return std::ranges::any_of(ReplicaSet::First(world.slots().replicas),
                             [&](NodeId id) { return world.WillRestart(id); });
}

}  // namespace

void IdleCheck::Advance(CheckedRun& run) {
  // Storms are reported only after healing, and virtual time may hardly pass in one.
  constexpr std::uint64_t kMaxIdleSteps = 50'000;
  const AnyWorld& world = run.world();
  const bool begins = last_step_ == 0;
  if (begins) guarantees_ = run.checks().GuaranteesOfRun();
  // Under a declaration, the replicas get the liveness bound after healing.
  const bool is_declared = guarantees_.Declares(kIdle);
  const std::int64_t quarter = world.settings().liveness_bound.microseconds() / 4;
  const Duration wait(is_declared ? quarter : 5 * quarter);
  if (begins) deadline_ = world.idle_faults_end() + wait;
  if (begins || (!is_declared && world.now() >= renewal_)) {
    last_step_ = world.steps() + kMaxIdleSteps;
    renewal_ = world.now() + Duration(quarter / 4);
  }
  if (world.steps() >= last_step_) return Heal(run, /*has_waited=*/false);
  // The faults end with the first window that begins at that time or later.
  const Time calm = world.idle_faults_end() + world.settings().window;
  if (world.now() < calm) return static_cast<void>(run.AdvanceBefore(calm));

  const bool awaits_restart = AwaitsRestart(world);
  if (awaits_restart) deadline_ = world.now() + wait;
  const bool is_busy = awaits_restart || world.SomeWaitingClient().has_value();
  has_compared_ = !is_busy;
  if (has_compared_) guarantees_.NoteChecked(kIdle);
  if (run.checks().HaveConvergedWhileIdle(world, is_busy)) {
    const std::optional<CrashPoint> crash =
        run.world().adversary().get().RestartWhileIdle(run.world());
    crash.has_value() ? run.Do(CrashNode{crash->node, crash->loss, crash->down})
                      : run.Do(HealAll{});
  } else if (world.now() > deadline_ || !run.AdvanceBefore(AnyWorld::kForever)) {
    Heal(run, /*has_waited=*/true);
  }
}

// The replicas have not converged. An operation that is still open may be the reason, and may need
// other requests to get its response.
void IdleCheck::Heal(CheckedRun& run, bool has_waited) {
  const bool stays_idle =
      has_compared_ && (has_waited || guarantees_.Declares(kIdle)) && guarantees_.Fails(kIdle);
  run.Do(HealAll{stays_idle ? HealAll::How::kWithoutRequests : HealAll::How::kNow});
}

}  // namespace stampede::internal
