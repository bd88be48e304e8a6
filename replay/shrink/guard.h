// Keeps shrinking to the story of the run that was found. A shorter scenario with the same
// violation may show another bug, or none, if it has other faults or other settings.
#ifndef STAMPEDE_REPLAY_SHRINK_GUARD_H_
#define STAMPEDE_REPLAY_SHRINK_GUARD_H_

#include <functional>
#include <set>
#include <string>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/shrink/reduce/scenario_faults.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// The choices of whoever wrote the scenario. A file does not say which of its values were drawn, so
// all its settings, knobs and sizes count as chosen.
RunChoices ChoicesOfFile(const scenario::Scenario& scenario);

// Calls its argument, which makes one run and looks into it, in this process. If a step of that run
// would end the process, the run skips the step and ends with that violation. Returns false,
// without the call, if that is not possible.
using RunInspector = std::function<bool(const std::function<void()>& make_run)>;

// A variant of a run must pass Admits(), fail as the run did, and then pass KeepsPromise().
class ShrinkGuard {
 public:
  // `choices` are those that led to `original`. Without `inspect`, the guard makes no runs.
  // REQUIRES: `original` fits the protocol; the three outlive the guard.
  ShrinkGuard(const ProtocolDriver& protocol, const scenario::Scenario& original,
              const RunChoices& choices, RunInspector inspect);

  // Whether the variant has no further kind of fault, none stronger, and all that the user fixed.
  bool Admits(const scenario::Scenario& variant) const;
  // Whether the variant stays within what the protocol promises to survive, as far as the original
  // did. The promise depends on settings and sizes. REQUIRES: the variant fits the protocol.
  bool KeepsPromise(const scenario::Scenario& variant) const;

  // The half of Admits() that is about settings and sizes.
  bool AdmitsSetup(const scenario::Scenario& variant) const;
  // Whether the scenario may become an exact schedule. A schedule keeps messages back and fires
  // timers early, though no step says so. REQUIRES: the scenario fits the protocol.
  bool AdmitsScheduleOf(const scenario::Scenario& scenario) const;
  // The longest clock jump that the hunt and the protocol allow.
  Duration MaxJump(const scenario::Scenario& scenario) const;
  // Whether this replica may crash now in `run`, in which the replicas `lost` never restart.
  bool AdmitsCrash(const CheckedRun& run, NodeId node, ReplicaSet lost) const;

  // The same guard, but for the faults of another scenario.
  ShrinkGuard WithFaultsOf(const scenario::Scenario& scenario) const;
  bool Has(const std::string& fault) const { return faults_.contains(fault); }
  // A cut loses messages too.
  bool AdmitsDrops() const {
    return Has("drop") || (Has("cut") && choices_->profile.faults.Allows(FaultKind::kDrop));
  }
  const RunChoices& choices() const { return *choices_; }
  // See RunInspector.
  bool Inspect(const std::function<void()>& make_run) const {
    return inspect_ && inspect_(make_run);
  }

 private:
  SwarmShape ShapeOf(scenario::Scenario scenario) const;
  // Whether the schedule fires each timer within MaxJump() of its time.
  bool KeepsClockBound(const scenario::Scenario& schedule) const;
  // The names of the scenario's faults that the protocol's Budget does not cover.
  std::set<std::string> BeyondBudget(const scenario::Scenario& scenario) const;
  // Whether a crash of the scenario's run is one too many for the protocol's WithinFaultModel.
  bool LosesTooMany(const scenario::Scenario& scenario) const;

  const ProtocolDriver* protocol_;
  const scenario::Scenario* original_;
  const RunChoices* choices_;
  RunInspector inspect_;
  internal::FaultStrengths faults_;
  std::set<std::string> beyond_budget_;
  bool watches_crashes_ = true;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_GUARD_H_
