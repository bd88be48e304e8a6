// Hunts a protocol once with each kind of sabotage, to see whether its invariants notice.
#ifndef STAMPEDE_HUNT_INTERNAL_SABOTAGE_AUDIT_H_
#define STAMPEDE_HUNT_INTERNAL_SABOTAGE_AUDIT_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/process/sabotage.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/process/runner.h"

namespace stampede::internal {

struct SabotageHunt {
  Sabotage kind{};
  std::uint64_t runs = 0;
  std::uint64_t strikes = 0;   // that no invariant noticed
  std::string invariant = {};  // that noticed; empty if none did
  std::uint64_t run_seed = 0;  // of that run
  bool fails_anyway = false;   // that run violates an invariant without the saboteur, too
  bool is_allowed = false;     // by the consistency model, so it was not hunted
  bool interrupted = false;
  std::uint64_t undecided = 0;       // of `runs`
  std::uint64_t contradictions = 0;  // see Evidence
  std::string undeclared = {};       // a guarantee that a run violated; empty if none did
  RunNotes undeclared_anyway = {};   // violations of such guarantees without the saboteur

  bool noticed() const {
    return !invariant.empty() && !fails_anyway && contradictions == 0 &&
           undeclared_anyway.all.empty();
  }
};

// One hunt for each kind, or only for choices.sabotage if that is set. Each hunt has the runs of
// `plan` and an equal part of its time. `on_hunt`, unless empty, gets each result at once.
absl::StatusOr<std::vector<SabotageHunt>> AuditWithSabotage(
    const ProtocolDriver& protocol, RunChoices choices, HuntPlan plan, const Runner& runner,
    const std::atomic<bool>& stop, const std::function<void(const SabotageHunt&)>& on_hunt = {});

// Sabotage that went unnoticed counts as a violation. It is undecided if it never struck, if no run
// was judged, or if only an undeclared guarantee noticed it.
Evidence EvidenceOf(std::span<const SabotageHunt> hunts);

// "noticed by linearizability in run 3", "NOT NOTICED: ...".
std::string ShowOutcome(const SabotageHunt& hunt);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_INTERNAL_SABOTAGE_AUDIT_H_
