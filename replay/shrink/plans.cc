#include "stampede/replay/shrink/plans.h"

#include <algorithm>

#include "stampede/core/text/node_language.h"
#include "stampede/replay/shrink/passes.h"
#include "stampede/replay/shrink/search/other_runs.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

using enum ShrinkPass::Needs;

// --- Nodes whose messages and timers a scenario can name -----------------------------------------

// Reducing cannot turn a long way to a failure into a short one, so some passes search for other
// runs. Each run that they find is reduced with one of these three lists.
constexpr ShrinkPass kPassesOfWalk[] = {{SketchSchedule, kInspection, 1}};
constexpr ShrinkPass kPassesOfSprint[] = {{ReduceTimed, kOutcomes, 1}};
constexpr ShrinkPass kPassesOfAnyRun[] = {{TakeOutExam, kOutcomes, 1},
                                          {RemoveLiars, kOutcomes, 1},
                                          {ReplaceDropsWithCuts, kInspection, 1},
                                          {SketchScheduleUnlessStuck, kInspection, 1},
                                          {ReduceTimedUnlessShortSchedule, kOutcomes, 1}};

void SearchSmallClusters(Shrinker& shrinker) {
  SearchByWalks(shrinker, kPassesOfWalk, kPassesOfSprint);
}

void HuntSmall(Shrinker& shrinker) {
  HuntForShorterRun(shrinker, kPassesOfAnyRun);
}

// Walks need a short scenario as their model, and cannot get stuck.
void HuntSmallIfLong(Shrinker& shrinker) {
  if (HasStayedLong(shrinker)) HuntSmall(shrinker);
}

// Without any one of these, some finding of `make bench-findings` gets worse.
constexpr ShrinkPass kPassesOfSteps[] = {
    {TakeOutExam, kOutcomes, 1},
    {ReplaceEndsWithDurations, kInspection, 1},
    {StateLiesAsChanges, kInspection, 1},
    {RemoveLiars, kOutcomes, 1},
    {ReplaceDropsWithCuts, kInspection, 1},
    // The runs of a schedule are the shortest, so there is soon a readable result.
    {SketchScheduleUnlessStuck, kInspection, 0.25},
    {FinishSchedule, kOutcomes, 0.3},
    {ReduceTimedUnlessSchedule, kOutcomes, 0.35},
    {HuntSmallIfLong, kInspection, 0.6},
    {SearchSmallClusters, kInspection, 0.6},
    {ReduceTimed, kOutcomes, 0.6},
    // Holds have become drops by now, and the failure may have simpler causes.
    {ReplaceDropsWithCuts, kInspection, 1},
    {FinishWhileItSucceeds, kOutcomes, 0.65},
    {ReduceWithTimes, kInspection, 0.7},
    {ReduceSchedule, kInspection, 0.75},
    {HuntSmall, kInspection, 0.85},
    {ChooseForm, kInspection, 0.97},
    {MakeReadable, kInspection, 1},
    {AddMargins, kOutcomes, 1},
    {TryEveryRemoval, kOutcomes, 1},
    {RestoreExam, kOutcomes, 1}};

// --- Real processes ------------------------------------------------------------------------------

constexpr ShrinkPass kPassesOfOtherProcessRun[] = {{RemoveStalls, kOutcomes, 1},
                                                   {ReplaceEndsWithDurations, kInspection, 1},
                                                   {ReplaceNamesWithTimes, kInspection, 1},
                                                   {ReduceBest, kOutcomes, 1}};

// Reducing the original is slow, and often stalls: hardly any step can go without moving the
// others.
void HuntProcessesIfLong(Shrinker& shrinker) {
  if (!shrinker.is_small_plan() && HasStayedLong(shrinker))
    HuntForShorterRun(shrinker, kPassesOfOtherProcessRun);
}

constexpr ShrinkPass kPassesOfProcesses[] = {{RemoveStalls, kOutcomes, 1},
                                             {ReplaceEndsWithDurations, kInspection, 1},
                                             {FindSmallPlan, kInspection, 0.6},
                                             {ReplaceNamesWithTimes, kInspection, 0.7},
                                             {HuntProcessesIfLong, kInspection, 0.75},
                                             {NameStalls, kInspection, 0.85},
                                             {TakeOutExam, kOutcomes, 1},
                                             {FinishWhileItSucceeds, kOutcomes, 0.97},
                                             {TimeCrashes, kInspection, 1},
                                             {TryEveryRemoval, kOutcomes, 1},
                                             {RestoreExam, kOutcomes, 1}};

// --- ShrinkLimits::only_reduces ------------------------------------------------------------------

// These only take away from the run. For a baseline, a search for other runs would often find the
// old bug, whatever this run shows. Even reducing sometimes slips to it.
constexpr ShrinkPass kReducingSteps[] = {
    {TakeOutExam, kOutcomes, 1},         {ReplaceEndsWithDurations, kInspection, 1},
    {RemoveLiars, kOutcomes, 1},         {ReplaceDropsWithCuts, kInspection, 1},
    {SketchSchedule, kInspection, 0.25}, {FinishBest, kOutcomes, 0.5},
    {AddMargins, kOutcomes, 1}};
constexpr ShrinkPass kReducingProcesses[] = {{ReplaceEndsWithDurations, kInspection, 1},
                                             {ReplaceDropsWithCuts, kInspection, 1},
                                             {TakeOutExam, kOutcomes, 1},
                                             {FinishBest, kOutcomes, 0.5}};

}  // namespace

ShrinkPlan ShrinkPlanOf(const ProtocolDriver& protocol, bool only_reduces) {
  // Each limit is about 20 CPU seconds, and two minutes for real processes.
  ShrinkPlan plan = {kPassesOfSteps, 16'000'000};
  const bool has_processes = RunsAreSlow(protocol.vocabulary());
  if (has_processes) {
    plan = {.passes = kPassesOfProcesses,
            .events = 650'000,
            .events_of_start = 1'000,
            .events_of_child = 160,
            .liveness_divisor = 4,
            .min_step_timeout = std::chrono::seconds(1),  // a start is a step
            .coarse = Milliseconds(500)};
  } else if (NodesAreExternal()) {
    plan = {.passes = kPassesOfSteps, .events = 600'000, .events_of_child = 300};
  } else if (protocol.has_files()) {
    plan = {.passes = kPassesOfSteps, .events = 4'000'000, .events_of_child = 250};
  }
  if (!only_reduces) return plan;
  plan.passes = has_processes ? std::span<const ShrinkPass>(kReducingProcesses) : kReducingSteps;
  // About twice a short hunt in C++. More seldom helps, and one run may use it all.
  plan.events = std::min<std::uint64_t>(plan.events, 3'000'000);
  return plan;
}

}  // namespace stampede::internal
