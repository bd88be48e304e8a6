#include "hotstuff.h"

#include <string>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/testing/gtest.h"

STAMPEDE_DECLARE_DRIVER(HotStuff);  // stampede_add_protocol compiles it

namespace {

stampede::FindingReport FirstFinding(const std::string& defect) {
  return stampede::Hunt<HotStuff>({.runs = 20'000, .choices = {.defect = defect}})
      .value()
      .findings.at(0);
}

}  // namespace

TEST(HotStuff, SurvivesTwinsLiesAndSlowNetworks) {
  EXPECT_REACHES(HotStuff, "twin,lie", {.runs = 2000});
}
TEST(HotStuff, HuntsFindBugsInVoting) {
  for (const char* defect : {"votes-twice", "ignores-lock", "commits-one-vote-early"})
    EXPECT_FINDS(HotStuff, defect, {.runs = 50'000, .shrink_for = {}});
}
STAMPEDE_SCENARIO_TESTS(HotStuff, "scenarios");

TEST(HotStuff, AFindingOfFiveOrSixReplicasSaysHowToRefuseThatSize) {
  std::string hints;
  for (const std::string& line : FirstFinding("quorum-of-2f-plus-1").assumptions) hints += line;
  EXPECT_NE(hints.find("return an error from Validate"), std::string::npos) << hints;
}

TEST(HotStuff, NeedsItsBackoffOnlyOnASlowNetwork) {
  const auto driver = stampede::NewProtocolDriver<HotStuff>();
  const auto file =
      stampede::ParseScenario(FirstFinding("no-backoff").scenario, driver->vocabulary()).value();
  const auto fails = [&](bool without_defect) {
    return driver->RunScenario(file, without_defect, {}).value().run.violation.has_value();
  };
  EXPECT_TRUE(fails(false));
  EXPECT_FALSE(fails(true));
}
