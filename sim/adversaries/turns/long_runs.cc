#include "stampede/sim/adversaries/turns/long_runs.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "stampede/core/text/time_text.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/spare.h"

namespace stampede {

constexpr std::int64_t kShortestOutage = 64;  // timeouts
constexpr std::int64_t kLongestOutage = 1'000;

void OutageAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  key_ = SubKey(seed, "outages");
  directs_from_ = 0;
  away_ = NodeId::Replica(static_cast<std::uint16_t>(Below(Draw(key_, 1), shape.replicas)));
  is_cut_off_ = is_quiet_ = false;
  begins_.reset();
  ends_.reset();
}

void OutageAdversary::OnWindow(const WindowStart& /*start*/, FaultState& faults) {
  for (std::size_t peer = 0; is_cut_off_ && peer < shape().replicas; ++peer) {
    if (peer == away_.index()) continue;
    faults.Cut(away_.index(), peer);
    faults.Cut(peer, away_.index());
  }
  for (std::size_t client = 0; is_quiet_ && client < shape().clients; ++client)
    faults.node(shape().replicas + client).paused = true;
}

void OutageAdversary::Direct(CheckedRun& run) {
  if (DirectsRepair(run)) return;
  const AnyWorld& world = run.world();
  const Duration timeout = world.nodes().Timeout();
  if (!begins_.has_value()) begins_ = world.now() + timeout * Between(Draw(key_, 2), 1, 8);
  if (!ends_.has_value()) return world.now() < *begins_ ? run.Wait(AnyWorld::kForever) : Begin(run);
  // Heartbeats make a long outage dear. And a run that healed by its count of steps would leave
  // the replica down for longer than the others may take to recover.
  const bool is_dear = world.steps() >= first_step_ + shape().fault_events / 2 &&
                       world.now() >= *begins_ + timeout * kShortestOutage;
  const bool is_last_step = world.steps() + 1 >= world.settings().fault_events;
  if (world.now() < *ends_ && !is_dear && !is_last_step) return run.Wait(*ends_);
  is_cut_off_ = is_quiet_ = false;
  if (!world.IsUp(away_) && run.Do(RestartNode{away_})) return;
  shape().exact_events ? run.Wait(AnyWorld::kForever) : EndScript(key_, kMillion / 2, run);
}

void OutageAdversary::Begin(CheckedRun& run) {
  const AnyWorld& world = run.world();
  const internal::NamedDraws draw(key_);
  const Duration span =
      std::min(world.nodes().Timeout() * draw.Logarithmic("span", kShortestOutage, kLongestOutage),
               kMaxInterval);
  ends_ = world.now() + span;
  first_step_ = world.steps();
  is_quiet_ = Allows(FaultKind::kPause) && shape().clients > 0 && draw.Flip("quiet", kMillion / 3);
  if (is_quiet_) Count(FaultKind::kPause);
  CrashPoint crash{.node = away_, .down = span, .within_fault_model = true};
  const bool may_crash = Allows(FaultKind::kRestart) && world.nodes().MayRestart(away_) &&
                         world.IsUp(away_) && world.IsWithinFaultModel(crash);
  if (may_crash && (!Allows(FaultKind::kPartition) || draw.Flip("down", kMillion / 3))) {
    run.world().ChooseLossOfFiles(crash);
    Count(FaultKind::kRestart);
    run.Do(CrashNode{away_, crash.loss, span});
  } else if (Allows(FaultKind::kPartition) && shape().replicas > 1) {
    is_cut_off_ = true;
    FaultState faults = world.faults();
    OnWindow({}, faults);
    Count(FaultKind::kPartition);
    internal::Spare(shape().spared, /*are_lasting=*/false, faults);
    run.Do(ChangeFaults{std::move(faults)});
  }
}

void MarathonAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  key_ = SubKey(seed, "marathons");
  directs_from_ = 0;
  ends_.reset();
}

// With so many operations, a wall clock that steps back shows the same time to two of them.
void MarathonAdversary::OnWindow(const WindowStart& start, FaultState& faults) {
  const Duration most = Narrower(shape().faults.clocks, shape().budget.clocks).jump;
  if (!shape().wall_clocks || !Allows(FaultKind::kClockSetBack) || most == Duration() ||
      start.window / 8 % 2 == 0)
    return;
  faults.node(Below(Draw(key_, start.window / 16), shape().replicas)).clock_set_back =
      std::min(most, Milliseconds(50));
  Count(FaultKind::kClockSetBack);
}

void MarathonAdversary::Direct(CheckedRun& run) {
  constexpr std::uint64_t kOperations = 4'096;
  const AnyWorld& world = run.world();
  if (!ends_.has_value()) ends_ = world.now() + world.nodes().Timeout() * kLongestOutage;
  const bool is_over =
      shape().clients == 0 || world.workload().operations() >= kOperations || world.now() >= *ends_;
  if (!is_over || shape().exact_events) return run.Wait(AnyWorld::kForever);
  run.EndFaults();
}

}  // namespace stampede
