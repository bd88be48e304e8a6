// The shrinker's passes, which plans.cc puts in order. A pass proposes scenarios to the Shrinker.
// The searches for other runs are in search/other_runs.h.
#ifndef STAMPEDE_REPLAY_SHRINK_PASSES_H_
#define STAMPEDE_REPLAY_SHRINK_PASSES_H_

#include <cstdint>
#include <optional>

#include "stampede/replay/shrink/shrinker.h"

namespace stampede::internal {

// Normalize: put the scenario into a form from which steps can be removed.
void TakeOutExam(Shrinker& shrinker);
void ReplaceEndsWithDurations(Shrinker& shrinker);
void ReplaceDropsWithCuts(Shrinker& shrinker);
void StateLiesAsChanges(Shrinker& shrinker);
void RemoveLiars(Shrinker& shrinker);

// Reduce the best scenario, the best with timed steps, or its exact schedule.
void FinishBest(Shrinker& shrinker);
void FinishWhileItSucceeds(Shrinker& shrinker);
void ReduceTimed(Shrinker& shrinker);
void ReduceTimedUnlessSchedule(Shrinker& shrinker);
void ReduceTimedUnlessShortSchedule(Shrinker& shrinker);
void ReduceWithTimes(Shrinker& shrinker);
void SketchSchedule(Shrinker& shrinker);
void SketchScheduleUnlessStuck(Shrinker& shrinker);
void FinishSchedule(Shrinker& shrinker);
void ReduceSchedule(Shrinker& shrinker);

// Polish the result for readers, and for its life as a test.
void ChooseForm(Shrinker& shrinker);
void MakeReadable(Shrinker& shrinker);
void AddMargins(Shrinker& shrinker);
// Only this pass can tell that the result is `finished`. No later one may change the steps.
void TryEveryRemoval(Shrinker& shrinker);
void RestoreExam(Shrinker& shrinker);

// For real processes, in process_passes.cc.
void RemoveStalls(Shrinker& shrinker);
void FindSmallPlan(Shrinker& shrinker);
void NameStalls(Shrinker& shrinker);
void ReplaceNamesWithTimes(Shrinker& shrinker);
void ReduceBest(Shrinker& shrinker);
void TimeCrashes(Shrinker& shrinker);

// A form of `from` that fails alike, and has times in place of counts of messages and timers.
std::optional<scenario::Scenario> Retimed(Shrinker& shrinker, const scenario::Scenario& from,
                                          std::uint64_t salts);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_PASSES_H_
