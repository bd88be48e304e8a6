#include "stampede/binaries/excuses.h"

#include "stampede/replay/internal/caveat_table.h"
#include "stampede/sim/run_outcome.h"

namespace stampede::binaries {

bool IsUndecided(const Startup& run) {
  return run.notes.Has(CaveatKind::kUndecidedLoop) || internal::ShowsPossibleBug(run.notes);
}

void AddHints(const Startup& run, Violation& violation) {
  for (const auto& caveat : internal::CaveatsOf(run.notes, {})) {
    if (caveat.kind == CaveatKind::kFutureCertificate)
      violation.details.insert(violation.details.begin(), caveat.text);
  }
}

std::optional<internal::Excuse> FindExcuse(const Violation& violation, const Startup& run,
                                           ReplicaSet sound) {
  const std::string& failed = violation.invariant;
  const auto is = [&](Failure::Kind kind) {
    return failed == run.failure.claim && run.failure.kind == kind;
  };
  const bool is_of_liveness = IsOfLiveness(failed) || failed == kStormName;
  if (run.notes.Has(CaveatKind::kMissingCall))
    return {{CaveatKind::kFailureAfterMissingCall, failed}};
  if (kernel::Guest::HasHostRefusedMemory()) return {{CaveatKind::kHostLimit, failed}};
  // A thread may be that late on Linux too, so a wrong answer still counts. A timeout does not.
  if (run.notes.Has(CaveatKind::kGuessedSpin) &&
      (is_of_liveness || is(Failure::Kind::kDriver) || is(Failure::Kind::kProgram)))
    return {{CaveatKind::kUndecidedLoop, failed}};
  // A "freeze" that a crash has cut short may have had its effect, so the cluster need not recover.
  if (is_of_liveness || (is(Failure::Kind::kDriver) && run.closing != Startup::Closing::kNotYet)) {
    if (const std::string pair = OpenPair(run, sound); !pair.empty())
      return {{CaveatKind::kOpenActionPair, pair}};
  }
  return std::nullopt;
}

}  // namespace stampede::binaries
