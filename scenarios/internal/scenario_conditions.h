// The conditions of a scenario's steps in one run: triggers, waits, checks, and what must never
// hold.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_SCENARIO_CONDITIONS_H_
#define STAMPEDE_SCENARIOS_INTERNAL_SCENARIO_CONDITIONS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stampede/scenarios/internal/condition_watch.h"
#include "stampede/scenarios/internal/field_changes.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

// Steps are named by their index. The first failure is kept.
class ScenarioConditions {
 public:
  struct Failure {
    std::size_t step = 0;
    std::string why;
  };

  // Call before the run's first step.
  void Start(const scenario::Scenario& scenario, const Vocabulary& vocabulary,
             const CheckedRun& run);
  // Call once after each step of a node.
  void NoticeStep(const CheckedRun& run);
  // Call after each step and command. Returns the steps whose `when` has come, in order.
  std::vector<std::size_t> Look(const CheckedRun& run);

  // An `until` step begins to wait. IsMet() stays true once the condition has held.
  void BeginWait(std::size_t step, const Condition& condition, const CheckedRun& run);
  bool IsMet(const CheckedRun& run);
  // Ends the wait in vain, and says what holds instead.
  std::string GiveUpWait(const CheckedRun& run);

  // Fails the step unless such messages can have fields that pass the tests.
  bool HasFields(std::size_t step, const MessagePattern& pattern,
                 const std::vector<Condition::Test>& tests, const CheckedRun& run);
  void Check(std::size_t step, const Condition& condition, const CheckedRun& run);
  void Forbid(std::size_t step, const scenario::Never& never, const CheckedRun& run);
  // The time until which the run must go on for the `never` steps that have a span.
  Time watched_until() const { return watched_until_; }
  // Call when the run has gone well. Fails a `never` that had nothing to look at.
  void Conclude(const CheckedRun& run);

  const std::optional<Failure>& failure() const { return failure_; }
  // By step: a field that did not exist, so that a `not` before its term compared nothing.
  const std::map<std::size_t, std::string>& absent() const { return absent_; }

 private:
  // Triggers such as `committed >= N` that differ only in their number. If one does not hold, the
  // later ones do not hold either.
  struct Thresholds {
    Condition condition;
    std::multimap<std::uint64_t, std::size_t> steps;  // by number, or by ~number for < and <=
  };
  struct Forbidden {
    std::optional<Time> until;
    std::uint64_t steps_before = 0;
    FieldChanges::Reader reader;
  };

  void WaitFor(std::size_t step, const Condition& condition, const CheckedRun& run);
  ConditionWatch& BeginWatch(std::size_t step, const Condition& condition,
                             ConditionWatch::Counts counts, const CheckedRun& run);
  bool Holds(std::size_t step, ConditionWatch& watch, const CheckedRun& run);
  void LookAtForbidden(const CheckedRun& run);
  void EndForbidden(std::size_t step);
  void Fail(std::size_t step, std::string why);

  Vocabulary vocabulary_;
  FieldChanges changes_;
  std::map<std::string, Thresholds> thresholds_;  // by their text without the number
  struct Trigger {
    ConditionWatch watch;
    std::vector<std::size_t> steps;
    FieldChanges::Reader reader = {};
  };
  std::map<std::string, Trigger> triggers_;        // all other triggers, by their text
  std::map<std::size_t, ConditionWatch> watches_;  // of the steps' actions
  std::optional<std::size_t> waiting_;  // the `until` step, while its condition has not held
  std::map<std::size_t, Forbidden> forbidden_;
  Time watched_until_;
  std::optional<Failure> failure_;
  std::map<std::size_t, std::string> absent_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_SCENARIO_CONDITIONS_H_
