#include "stampede/replay/shrink/passes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "stampede/core/process/run_position.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/findings/without_defect.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/shrink/normalize/explicit_steps.h"
#include "stampede/replay/shrink/polish/automatic_delivery.h"
#include "stampede/replay/shrink/shrinker.h"
#include "stampede/sim/engine/checked_run.h"
#include "tests/command.h"

namespace stampede::internal {
namespace {

class ShrinkPasses : public testing::Test {
 protected:
  void Begin(const std::string& text) {
    protocol_ = *Shipped().Find(*ScenarioProtocol(text));
    const auto scenario = ParseScenario(text, protocol_->vocabulary());
    ASSERT_TRUE(scenario.ok()) << scenario.status();
    plan_ = ShrinkPlanOf(*protocol_);
    shrinker_.emplace(limits_, *protocol_, plan_, budget_.emplace(limits_, plan_, 0), Runner());
    ASSERT_EQ(shrinker_->Begin(*scenario), absl::OkStatus());
  }
  const scenario::Scenario& best() const { return shrinker_->best().scenario; }
  template <class Action>
  std::ptrdiff_t Count() const {
    return std::ranges::count_if(best().steps, [](const scenario::Step& step) {
      return std::holds_alternative<Action>(step.action);
    });
  }

  const ProtocolDriver* protocol_ = nullptr;
  ShrinkLimits limits_;
  ShrinkPlan plan_{};
  std::optional<ShrinkBudget> budget_;
  std::optional<Shrinker> shrinker_;
};

TEST_F(ShrinkPasses, LeaveOutAnExamThatIsNotNeededAndRestoreItForTheTest) {
  Begin(R"({"protocol": "vsr", "defect": "reply-before-commit", "post_recovery": {"timeouts": 12},
            "expect": "pass", "steps": [{"invoke": "put x 1"}, {"settle": true}]})");
  TakeOutExam(*shrinker_);
  EXPECT_EQ(ExamOf(best()).timeouts, 0u);
  EXPECT_EQ(Count<scenario::Invoke>(), 1);
  RestoreExam(*shrinker_);
  EXPECT_EQ(ExamOf(best()).timeouts, 12u);
}

TEST_F(ShrinkPasses, GiveAFaultThatEndsAfterAnInputADuration) {
  Begin(R"({"protocol": "vsr", "defect": "reply-before-commit", "expect": "pass", "steps": [
            {"at": "1ms", "slow-disk": "r1", "by": "1ms", "name": "slow"},
            {"at": "3ms", "invoke": "put x 1"}, {"after": "c0#1", "end": "slow"}, {"run": "1s"}]})");
  ReplaceEndsWithDurations(*shrinker_);
  EXPECT_EQ(Count<scenario::EndRule>(), 0);
  EXPECT_EQ(std::get<scenario::Inject>(best().steps[0].action).span, Microseconds(2'001));
}

TEST_F(ShrinkPasses, KeepTheScenarioWithTheShorterRun) {
  const auto asking_at = [](const std::string& time) {
    return R"({"protocol": "vsr", "defect": "reply-before-commit", "expect": "pass", "steps": [
               {"at": ")" +
           time + R"(", "invoke": "put x 1"}, {"run": "1s"}]})";
  };
  Begin(asking_at("100ms"));
  const auto offer = [&](const std::string& time) {
    return shrinker_->Offer({*ParseScenario(asking_at(time), protocol_->vocabulary())});
  };
  const std::uint64_t lines = shrinker_->cost().lines;
  EXPECT_EQ(lines, shrinker_->violation().step);
  EXPECT_FALSE(offer("500ms"));
  EXPECT_EQ(shrinker_->cost().lines, lines);
  EXPECT_TRUE(offer("1ms"));
  EXPECT_LT(shrinker_->cost().lines, lines);
}

TEST_F(ShrinkPasses, StallAfterManyEventsWithoutProgress) {
  Begin(R"({"protocol": "vsr", "defect": "reply-before-commit", "expect": "pass",
            "steps": [{"invoke": "put x 1"}, {"run": "1s"}]})");
  RunOutcome run;
  run.steps = plan_.events / 10;
  budget_->NoteRunInChild(run);
  EXPECT_FALSE(budget_->IsStalled());
  budget_->NoteRunInChild(run);
  EXPECT_TRUE(budget_->IsStalled());
  budget_->NoteProgress();
  EXPECT_FALSE(budget_->IsStalled());
}

constexpr char kOneWrite[] = R"({"protocol": "vsr", "defect": "reply-before-commit",
    "expect": "pass", "steps": [{"invoke": "put x 1"}, {"run": "1s"}]})";

TEST_F(ShrinkPasses, GoOnWhileRemovalsSucceedUpToTheCeiling) {
  Begin(kOneWrite);
  RunOutcome run;
  run.steps = plan_.events / 20;
  // Returns how many times the usual events have been spent when the pass is over.
  const auto spend = [&](bool succeeds) {
    budget_->BeginPass(1);
    budget_->GrowWithSuccess();
    while (!budget_->IsOver()) {
      budget_->NoteRunInChild(run);
      if (succeeds) budget_->NoteRemoval();
    }
    return static_cast<double>(budget_->Spent()) / static_cast<double>(plan_.events);
  };
  EXPECT_NEAR(spend(false), 1, 0.1);
  EXPECT_THAT(spend(true), testing::AllOf(testing::Gt(3), testing::Lt(ShrinkBudget::kCeiling)));
}

TEST_F(ShrinkPasses, CountTheStepsOfEachRun) {
  Begin(kOneWrite);
  scenario::Scenario correct = best();
  correct.defect.clear();
  const std::uint64_t before = budget_->Spent();
  std::uint64_t steps = protocol_->RunScenario(correct, false, {})->run.steps;
  steps += protocol_->RunScenario(best(), false, {})->run.steps;
  EXPECT_EQ(budget_->Spent() - before, steps + 2 * plan_.events_of_start);
}

TEST_F(ShrinkPasses, ReplaceCountsWithTimesThatOutliveEarlierSteps) {
  Begin(kOneWrite);
  const auto named = ParseScenario(R"({"protocol": "vsr", "expect": "pass", "steps": [
      {"invoke": "put x 1"}, {"at": "5ms", "invoke": "put x 2"}, {"drop": "Prepare#2 r0->r1"},
      {"crash": "r2", "in": "Prepare#2 r0->r2", "for": "5ms"}, {"run": "20ms"}]})",
                                   protocol_->vocabulary());
  scenario::Scenario timed =
      WithTimes(*protocol_, *named, {.crashes_in_steps = true, .messages = true});
  scenario::Scenario counted = *named;
  for (scenario::Scenario* one : {&timed, &counted}) one->steps.erase(one->steps.begin());
  const auto without_effect = [&](const scenario::Scenario& scenario) {
    const ScenarioResult result = *protocol_->RunScenario(scenario, false, {});
    return result.idle.size() + result.not_reached.size();
  };
  EXPECT_EQ(without_effect(counted), 2U);
  EXPECT_EQ(without_effect(timed), 0U);
}

TEST_F(ShrinkPasses, RemoveTheIdleTimeBeforeTheFaultsOfAStuckRun) {
  Begin(R"({"protocol": "vsr", "defect": "never-catches-up", "expect": "pass", "steps": [
            {"at": "2s", "invoke": "put x 1"}, {"at": "2s", "drop": "Prepare r0->r1"},
            {"run": "2.2s"}, {"settle": true}]})");
  const Shrunk reduced = shrinker_->Reduce(best());
  Time healed_at;
  RunOutputs outputs;
  outputs.on_step = [&](const StepView& step, const CheckedRun& run) {
    if (!run.healed()) healed_at = step.at;
  };
  ASSERT_TRUE(protocol_->RunScenario(reduced.scenario, false, outputs)->run.violation.has_value());
  EXPECT_LT(healed_at, Time() + Milliseconds(20));
}

TEST_F(ShrinkPasses, RemoveAPermanentFaultThatPlaysNoPart) {
  Begin(R"({"protocol": "vsr", "defect": "never-catches-up", "expect": "pass", "steps": [
            {"slow-link": "r1->r2", "by": "1ms", "for": "ever"}, {"invoke": "put x 1"},
            {"drop": "Prepare r0->r1"}, {"run": "200ms"}, {"settle": true}]})");
  ASSERT_EQ(shrinker_->violation().kind, kDeadlineWithFaultsKind);
  FinishBest(*shrinker_);
  EXPECT_EQ(Count<scenario::Inject>(), 0);
}

// The first run of a hunt that fails.
RunOutcome FirstFailure(const SeededRuns& runs, std::uint64_t hunt_seed) {
  HuntPlan plan;
  plan.seed = hunt_seed;
  plan.portfolio = runs.is_portfolio();
  const auto worker = runs.NewWorker();
  for (std::uint64_t run = 0;; ++run) {
    if (RunOutcome outcome = worker->Run(plan.SeedOf(run)); outcome.violation) return outcome;
  }
}

// Holds the claims of a result against runs of the scenarios, under limits that cut shrinking off
// anywhere.
TEST(ShrinkResult, IsTheShortestOnlyIfNoActionCanGoAndIsLongerOnlyWithFewerActions) {
  int shortest = 0;
  int stopped = 0;
  for (const auto& [name, defect] : {std::pair("vsr", "stale-read"),
                                     {"vsr", "longest-log-wins"},
                                     {"raft", "commits-beyond-match"},
                                     {"abd", "phases-confused"}}) {
    const ProtocolDriver& protocol = **Shipped().Find(name);
    const auto runs = *protocol.Open({.defect = defect});
    for (const std::uint64_t limit : {10U, 100U, 1'000U, 5'000U}) {
      scenario::Scenario origin;
      RunOutputs outputs;
      outputs.scenario = &origin;
      const RunOutcome before = runs->Record(FirstFailure(*runs, limit).seed, outputs);
      const ShrinkReport report = *ShrinkWithin({.runs = limit}, protocol, origin);
      const scenario::Scenario& result = report.shrunk.scenario;
      SCOPED_TRACE(WriteScenario(result, protocol.vocabulary(), ""));
      EXPECT_TRUE(report.steps <= before.steps || CountActions(result) < CountActions(origin));
      ++(report.shrunk.finished ? shortest : stopped);
      for (std::size_t i = 0; report.shrunk.finished && i + 1 < result.steps.size(); ++i) {
        scenario::Scenario fewer = result;
        // Without its restart a crash is permanent, which is another fault.
        if (std::holds_alternative<scenario::Restart>(fewer.steps[i].action)) continue;
        auto* on = std::get_if<scenario::OnMessages>(&fewer.steps[i].action);
        if (on != nullptr && on->messages.size() > 1) {
          on->messages.pop_back();
        } else {
          fewer.steps.erase(fewer.steps.begin() + static_cast<std::ptrdiff_t>(i));
        }
        const auto ran = protocol.RunScenario(fewer, false, {});
        EXPECT_FALSE(ran.ok() && ran->stuck.empty() && ran->run.violation.has_value() &&
                     FailsAlike(ran->run, *before.violation))
            << "without step " << i;
      }
    }
  }
  EXPECT_GE(shortest, 4);
  EXPECT_GE(stopped, 4);
}

TEST(ShrinkResult, OfASchedulesDeliveriesNeedsOnlyThoseOutOfOrder) {
  const ProtocolDriver& raft = **Shipped().Find("raft");
  const auto runs = *raft.Open({.defect = "commits-beyond-match"});
  scenario::Scenario origin;
  RunOutputs outputs;
  outputs.scenario = &origin;
  const RunOutcome run = runs->Record(FirstFailure(*runs, 1).seed, outputs);
  const scenario::Scenario schedule = raft.Schedule(origin, [] { return false; }).value();
  const auto fails = [&](const scenario::Scenario& variant) {
    const auto its = raft.RunScenario(variant, false, {})->run.violation;
    return its.has_value() && SignatureOf(*its) == SignatureOf(*run.violation);
  };
  const auto automatic =
      WithAutomaticDelivery(schedule, UndeliveredIn(raft, schedule), fails, [] { return false; });
  ASSERT_TRUE(automatic.has_value());
  EXPECT_FALSE(automatic->manual_delivery);
  EXPECT_TRUE(fails(*automatic));
  EXPECT_LT(CountActions(*automatic), CountActions(schedule));
}

TEST(ShrinkResult, IsNotWantedAndThenAStormIsRepeatedOnce) {
  const ProtocolDriver& raft = **Shipped().Find("raft");
  const auto runs = *raft.Open({.defect = "missing-term-is-zero"});
  const RunOutcome storm = FirstFailure(*runs, 2);
  ASSERT_EQ(storm.violation->invariant, kStormName);
  const auto steps = [] { return CurrentRunPosition().earlier_steps + CurrentRunPosition().step; };
  const std::uint64_t before = steps();
  FindingReportOptions options;
  options.replay_command = [](std::uint64_t) { return ""; };
  const FindingReport report = *ReportFinding({0, storm}, *runs, options);
  EXPECT_EQ(SayIfDefectIsNeedless(*runs, storm.seed, "storm", Runner(), storm.steps), "");
  EXPECT_FALSE(report.timeline.rows.empty());
  EXPECT_LT(steps() - before, storm.steps + storm.steps / 4);
}

}  // namespace
}  // namespace stampede::internal
