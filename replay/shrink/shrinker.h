// The shrinker is a list of passes with one judge and one cost, as in Hypothesis (MacIver and
// Donaldson, "Test-Case Reduction via Test-Case Generation", ECOOP 2020). A pass proposes
// scenarios. Shrinker decides whether each shows the same failure, and keeps the cheapest.
#ifndef STAMPEDE_REPLAY_SHRINK_SHRINKER_H_
#define STAMPEDE_REPLAY_SHRINK_SHRINKER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "stampede/replay/process/runner.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/budget.h"
#include "stampede/replay/shrink/cost.h"
#include "stampede/replay/shrink/plans.h"
#include "stampede/replay/shrink/shrink.h"

namespace stampede::internal {

// A storm is reported after some 300,000 steps, and at least 100 times those before healing. A run
// like it that is still going after this fraction of them will most likely become one.
inline std::uint64_t StepsOfLikelyStorm(std::uint64_t steps_of_storm) {
  return steps_of_storm / 48;
}

// The end of a fault that was removed does nothing, but a file with it cannot be read.
void RemoveLooseEnds(scenario::Scenario& scenario);

// Shrinks one run.
class Shrinker {
 public:
  using Scenario = scenario::Scenario;

  // Only with `inspects` does it make runs in this process although `runner` has children.
  // REQUIRES: the references outlive this.
  Shrinker(const ShrinkLimits& limits, const ProtocolDriver& protocol, const ShrinkPlan& plan,
           ShrinkBudget& budget, const Runner& runner, bool inspects = false)
      : limits_(limits),
        protocol_(protocol),
        plan_(plan),
        budget_(budget),
        runner_(runner),
        variants_(runner),
        inspects_(inspects || runner.in_process()) {}
  Shrinker(const Shrinker&) = delete;

  // Runs the scenario. Fails if it violates nothing.
  absl::Status Begin(Scenario scenario);
  void RunPasses(std::span<const ShrinkPass> passes);
  // Shrinks another run within the share of the current pass, under a guard of its own, and offers
  // the result if it is the same failure. Returns whether the best has fewer lines now.
  bool ShrinkAnother(Scenario other, std::span<const ShrinkPass> passes);

  // The judge. Its result is empty unless the guard admits the variant, the run FailsAlike(), and
  // no baseline fails it too.
  ScenarioResult Judge(const Scenario& variant);
  bool Fails(const Scenario& variant) { return Judge(variant).run.violation.has_value(); }
  bool FailsUnguarded(const Scenario& variant) {
    return IsAlike(RunVariant(variant, max_steps_).run);
  }
  bool IsAlike(const RunOutcome& run) const { return FailsAlike(run, violation()); }

  // Keeps the candidate if it costs no more than the best, and returns whether it has fewer lines.
  // REQUIRES: it Fails().
  bool Offer(Shrunk candidate);
  // Makes the candidate the best if it has fewer actions, and no higher ReadingCost::Total().
  // REQUIRES: it Fails().
  void OfferForm(Shrunk candidate);
  // Reduces best() or best_timed(). The result replaces it even if its run is longer: a needless
  // fault often saves steps, and misleads the reader.
  void Improve(const Shrunk& from);
  // Makes another form of the best scenario the best, whatever it costs, if it Fails().
  bool Rewrite(Scenario variant);
  // Rewrite() with what `edit` makes of the best scenario, while it keeps it failing. For a stuck
  // run it first gets one with a short liveness bound.
  void Edit(const std::function<Scenario(Scenario)>& edit);
  void SetFinished(bool finished) { best_.shrunk.finished = finished; }
  // Continues with a new run that has other faults, if it fails alike. It may show another bug.
  bool TrySmallPlan(const Scenario& plan);

  // Removes and weakens steps. The result is also `finished` if that has stalled, so that no pass
  // repeats it. REQUIRES: `from` Fails().
  Shrunk Reduce(const Scenario& from);
  // As a reduced exact schedule, if one fails. Unless `is_thorough`, it is only reduced roughly, in
  // a fraction of the runs, and is not `finished`. REQUIRES: `from` Fails().
  std::optional<Shrunk> ReduceAsSchedule(const Scenario& from, bool is_thorough);

  // See RunInspector.
  bool Inspect(const std::function<void()>& make_run);
  // What `derive`, which makes one run of the scenario, returns for it. If that run cannot be
  // inspected, the scenario itself.
  Scenario Derived(const Scenario& from,
                   const std::function<Scenario(const ProtocolDriver&, const Scenario&)>& derive);
  // With the full step timeout, and without a limit of steps.
  absl::StatusOr<ScenarioResult> RunInFull(const Scenario& variant, const RunOutputs& outputs = {});

  // Fills in what shrinking has begun with, and what it has used so far.
  void AddTotals(ShrinkReport& report) const;

  const Scenario& original() const { return original_; }  // with all its faults as steps
  const RunOutcome& original_run() const { return original_run_; }
  const Violation& violation() const { return *original_run_.violation; }
  const Shrunk& best() const { return best_.shrunk; }
  const ReadingCost& cost() const { return best_.cost; }
  // No schedule, unless the original is.
  const Shrunk& best_timed() const { return best_timed_.shrunk; }
  const ReadingCost& timed_cost() const { return best_timed_.cost; }
  // How many other runs have shrunk to just as many lines as the best.
  int confirmations() const { return confirmations_; }
  bool is_small_plan() const { return is_small_plan_; }
  bool waits() const;  // the violation is that something never happens, or never ends
  // The liveness bound under which candidates are judged at first.
  Duration ShortBound(Duration whole) const;
  const ShrinkGuard& guard() const { return *guard_; }
  const ShrinkLimits& limits() const { return limits_; }
  const ProtocolDriver& protocol() const { return protocol_; }
  const Runner& runner() const { return runner_; }
  ShrinkBudget& budget() { return budget_; }

 private:
  // A variant with a short liveness bound, and the violation that it has with that bound.
  struct Quick {
    Scenario scenario;
    Violation violation;
  };
  struct Measured {
    Shrunk shrunk;
    ReadingCost cost;
  };

  // `run` makes the run of the variant.
  ScenarioResult Accept(const Scenario& variant, const Violation& like,
                        const std::function<ScenarioResult()>& run);
  ScenarioResult JudgeLike(const Scenario& variant, const Violation& like);
  void NoteFailing(const Scenario& variant, const RunOutcome& run);
  void NoteUnconfirmed(Scenario variant);
  void ConfirmShortest();
  void HandOver(Scenario scenario, const RunOutcome& run);
  Measured Measure(Shrunk shrunk);
  bool Keep(Measured candidate);
  bool OfferOther(Shrunk other);
  Scenario WithAllAsSteps(const Scenario& scenario);
  std::optional<Quick> Impatient(const Scenario& from);
  Scenario Patient(Scenario variant) const;
  std::optional<Shrunk> ReduceStorm(const Scenario& from);
  Shrunk ReduceWith(const Scenario& from, const CandidateJudge& judge);
  ScenarioResult RunVariant(const Scenario& variant, std::uint64_t max_steps);
  absl::StatusOr<ScenarioResult> RunWith(const Runner& runner, const Scenario& variant,
                                         const RunOutputs& outputs);

  const ShrinkLimits& limits_;
  const ProtocolDriver& protocol_;
  const ShrinkPlan& plan_;
  ShrinkBudget& budget_;
  const Runner runner_;
  Runner variants_;  // the same, with a shorter step timeout for the variants of a hang
  const bool inspects_;

  Scenario original_;
  RunOutcome original_run_;
  std::optional<ShrinkGuard> guard_;
  std::uint64_t max_steps_ = 0;
  Measured best_;
  Measured best_timed_;
  int confirmations_ = 0;
  bool is_small_plan_ = false;
  bool has_short_bound_ = false;  // the original has

  // For ShrinkLimits::on_improvement.
  bool is_of_other_run_ = false;  // see ShrinkAnother(), whose caller judges the result
  bool is_beyond_fault_model_ = false;
  std::size_t fewest_actions_ = 0;       // of the scenarios that were handed over
  std::optional<Scenario> unconfirmed_;  // has fewer, but is not yet known to fail alike
  std::uint64_t next_confirmation_ = 0;  // in spent events
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_SHRINKER_H_
