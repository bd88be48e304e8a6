// The shrinker is a list of passes with one judge and one cost, as in Hypothesis (MacIver and
// Donaldson, "Test-Case Reduction via Test-Case Generation", ECOOP 2020). A pass proposes
// scenarios. Shrinker decides whether each shows the same failure, and keeps the cheapest.
#ifndef STAMPEDE_HUNT_FINDINGS_SHRINKER_H_
#define STAMPEDE_HUNT_FINDINGS_SHRINKER_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "stampede/hunt/findings/shrink_budget.h"
#include "stampede/hunt/findings/shrink_within.h"
#include "stampede/hunt/process/run_executor.h"

namespace stampede::internal {

class Shrinker;

struct ShrinkPass {
  enum Needs : std::uint8_t {
    kOutcomes,
    kThisProcess,  // it looks into runs, so it is skipped if one of them may end its process
  };
  void (*run)(Shrinker& shrinker);
  Needs needs;
  double share;  // of the limits, which may be used up by the end of this pass
};

// How an adapter's findings are shrunk: see ProtocolDriver::shrink_plan().
struct ShrinkPlan {
  std::span<const ShrinkPass> passes;
  std::uint64_t events;                 // the default limit
  std::uint64_t events_of_start = 100;  // what the start of a run costs
  // Variants wait for only this fraction of the liveness bound.
  std::int64_t liveness_divisor = 15;
  std::chrono::milliseconds min_step_timeout{100};  // for the variants of a hang
  std::optional<Duration> coarse = {};              // see ShrinkOptions
};

// These two are in shrink_passes.cc.
ShrinkPlan ShrinkPlanOf(const ProtocolDriver& protocol);
void ReplaceDropsWithCuts(Shrinker& shrinker);

// Lower is easier to read. It counts replicas and actions.
std::uint64_t ReadingCost(const scenario::Scenario& scenario);

// Shrinks one run.
class Shrinker {
 public:
  using Scenario = scenario::Scenario;

  // REQUIRES: the arguments outlive this.
  Shrinker(const ShrinkLimits& limits, const ProtocolDriver& protocol, const ShrinkPlan& plan,
           ShrinkBudget& budget)
      : limits_(limits),
        protocol_(protocol),
        plan_(plan),
        budget_(budget),
        executor_(limits.children) {}
  Shrinker(const Shrinker&) = delete;

  // Runs the scenario. Fails if it violates nothing.
  absl::Status Begin(const Scenario& scenario);
  void RunPasses(std::span<const ShrinkPass> passes);
  // Shrinks another run within the share of the current pass, under a guard of its own. Returns
  // nothing if it is not the same failure.
  std::optional<Shrunk> ShrinkAnother(Scenario other, std::span<const ShrinkPass> passes);

  // The judge. Its result is empty if the variant cannot run, if the guard refuses it, or if it has
  // the same violation in another handler.
  ScenarioResult Judge(const Scenario& variant);
  bool Fails(const Scenario& variant) { return IsAlike(Judge(variant).run); }
  bool FailsUnguarded(const Scenario& variant) {
    return IsAlike(RunVariant(variant, max_steps_).run);
  }
  bool IsAlike(const RunOutcome& run) const;

  // Keeps the candidate if it costs no more than the best. REQUIRES: it Fails().
  void Offer(Shrunk candidate);
  // Makes another form of the best scenario the best, whatever it costs, if it Fails().
  bool Rewrite(Scenario variant);
  // Continues with a new run that has other faults, if it fails alike. It may show another bug.
  bool TrySmallPlan(const Scenario& plan);

  // Removes and weakens steps. REQUIRES for both: `from` Fails().
  Shrunk Reduce(const Scenario& from);
  // As a reduced exact schedule, if one fails.
  std::optional<Shrunk> ReduceAsSchedule(const Scenario& from);

  // Calls `call`, which makes one run of `variant`, so that a shared start is kept.
  std::string KeepingStart(const Scenario& variant, const std::function<std::string()>& call) const;
  // With the full step timeout, and without a limit of steps.
  absl::StatusOr<ScenarioResult> RunInFull(const Scenario& variant) const;

  const Scenario& original() const { return original_; }     // with all its faults as steps
  const Violation& violation() const { return violation_; }  // of the original
  const Shrunk& best() const { return best_; }
  const Shrunk& best_timed() const { return best_timed_; }  // no schedule, unless the original is
  bool is_small_plan() const { return is_small_plan_; }
  bool waits() const;  // the violation is that something never happens, or never ends
  // A storm is reported after some 300,000 steps, so the budget would allow only 50 such runs.
  std::uint64_t StepsOfLikelyStorm() const { return violation_.step / 48; }
  const ShrinkGuard& guard() const { return *guard_; }
  const ShrinkLimits& limits() const { return limits_; }
  const ProtocolDriver& protocol() const { return protocol_; }
  ShrinkBudget& budget() { return budget_; }

 private:
  using Judgement = std::function<ScenarioResult(const Scenario&)>;

  bool IsAlike(Violation other) const;
  Scenario WithAllAsSteps(const Scenario& scenario);
  std::optional<Scenario> Impatient(const Scenario& from);
  Scenario Patient(Scenario variant) const;
  std::optional<Shrunk> ReduceStorm(const Scenario& from);
  Shrunk ReduceWith(const Scenario& from, const Judgement& judge);
  ScenarioResult RunVariant(const Scenario& variant, std::uint64_t max_steps);
  absl::StatusOr<ScenarioResult> RunWith(const RunExecutor& executor, const Scenario& variant,
                                         const RunOutputs& outputs) const;

  const ShrinkLimits& limits_;
  const ProtocolDriver& protocol_;
  const ShrinkPlan& plan_;
  ShrinkBudget& budget_;
  RunExecutor executor_;

  Scenario original_;
  Violation violation_;
  // The end of a sync reveals the bugs of all handlers, so the one that asked for it must stay.
  std::string input_before_sync_;
  std::optional<ShrinkGuard> guard_;
  std::uint64_t max_steps_ = 0;
  Shrunk best_;
  Shrunk best_timed_;
  bool is_small_plan_ = false;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_SHRINKER_H_
