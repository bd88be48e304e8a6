#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "stampede/hunt/findings/shrinker.h"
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
    shrinker_.emplace(limits_, *protocol_, plan_, budget_.emplace(limits_, plan_, 0));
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
  Begin(R"({"protocol": "vsr", "defect": "reply-before-commit", "exam": {"timeouts": 12},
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

}  // namespace
}  // namespace stampede::internal
