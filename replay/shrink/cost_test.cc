#include "stampede/replay/shrink/cost.h"

#include <gtest/gtest.h>

namespace stampede::internal {
namespace {

scenario::Scenario WithActions(std::size_t actions, std::uint16_t replicas = 3) {
  scenario::Scenario scenario;
  scenario.replicas = replicas;
  scenario.steps.resize(actions, {"", "", scenario::InOrder{}, scenario::Run{Milliseconds(1)}});
  return scenario;
}

TEST(ReadingCost, PrefersAShortRunToFewActions) {
  EXPECT_LT(CostOfSteps(WithActions(12), 25), CostOfSteps(WithActions(3), 259));
  EXPECT_LT(CostOfSteps(WithActions(12, 5), 24), CostOfSteps(WithActions(12, 3), 25));
}

TEST(ReadingCost, PrefersFewActionsOnceBothRunsAreFolded) {
  EXPECT_LT(CostOfSteps(WithActions(12), 18).Total(), CostOfSteps(WithActions(3), 259).Total());
  EXPECT_LT(CostOfSteps(WithActions(5), 45).Total(), CostOfSteps(WithActions(30), 37).Total());
  EXPECT_LT(CostOfSteps(WithActions(3), 900).Total(), CostOfSteps(WithActions(85), 92).Total());
}

TEST(ReadingCost, BreaksTiesByReplicasAndThenByActions) {
  EXPECT_LT(CostOfSteps(WithActions(12, 3), 25), CostOfSteps(WithActions(3, 5), 25));
  EXPECT_LT(CostOfSteps(WithActions(3), 25), CostOfSteps(WithActions(12), 25));
}

TEST(ReadingCost, PrefersAnyStuckRunWithoutAPermanentFault) {
  scenario::Scenario permanent = WithActions(1);
  permanent.steps[0].action = scenario::Inject{fault::SlowNode(), {}, /*lasts=*/true};
  EXPECT_LT(CostOfActions(WithActions(9), 0), CostOfActions(permanent, 0));
}

TEST(ReadingCost, IsNotLoweredByDropsThatSaveSteps) {
  EXPECT_LT(CostOfSteps(WithActions(4), 30), CostOfSteps(WithActions(90), 20));
}

TEST(ReadingCost, OfAStuckRunCountsEachMessageAndTheOperationsOfTheExam) {
  scenario::Scenario listed = WithActions(1);
  listed.steps[0].action = scenario::OnMessages{
      scenario::OnMessages::Verb::kDeliver, std::vector<MessagePattern>(3), {}, {}};
  EXPECT_EQ(CostOfActions(listed, 0), CostOfActions(WithActions(3), 0));
  EXPECT_LT(CostOfActions(WithActions(4), 0), CostOfActions(WithActions(2), 6));
  EXPECT_LT(CostOfActions(WithActions(4, 3), 0), CostOfActions(WithActions(3, 7), 0));
}

}  // namespace
}  // namespace stampede::internal
