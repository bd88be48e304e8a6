#include "stampede/sim/adversaries/seeded_adversary.h"

#include "stampede/core/keyed_random.h"
#include "stampede/sim/faults/fault_choice.h"

namespace stampede {

// A kill and a later power failure together find a missing sync after recovery. So a run that has
// kills has both kinds of crashes.
DiskLoss SeededAdversary::LossOfFiles(const FileCrash& crash, DiskLoss loss) {
  const auto strikes = [&](FaultKind kind, std::uint32_t of_runs, std::uint32_t of_crashes) {
    const auto number = static_cast<std::uint64_t>(kind);
    const auto rate = crash.faults.RateOf(kind);
    const bool is_on = rate.has_value() || Chance(Draw(crash.run_key, ~number), of_runs);
    if (!is_on || !crash.faults.Allows(kind)) return false;
    if (!Chance(Draw(crash.draw, number), rate.value_or(of_crashes))) return false;
    Count(kind);
    return true;
  };
  if (loss == DiskLoss::kKilled)
    return strikes(FaultKind::kKill, kMillion, kMillion) ? loss : DiskLoss::kUnsynced;
  if (loss != DiskLoss::kUnsynced && loss != DiskLoss::kNothing && loss != DiskLoss::kTorn)
    return loss;
  if (crash.may_rot && strikes(FaultKind::kRot, kMillion / 2, kMillion / 2))
    return (crash.draw & 1) != 0 ? DiskLoss::kRotten : DiskLoss::kMisdirected;
  if (strikes(FaultKind::kKill, kMillion / 2, kMillion / 2)) return DiskLoss::kKilled;
  if (loss != DiskLoss::kUnsynced && strikes(FaultKind::kGarbage, kMillion / 2, kMillion / 3 * 2))
    return DiskLoss::kGarbled;
  return loss;
}

}  // namespace stampede
