#include "paxos.h"

#include <set>
#include <string>
#include <string_view>

#include "invariants.h"
#include "stampede/testing/gtest.h"

TEST(Paxos, NothingIsFound) {
  EXPECT_SURVIVES(Paxos, {.runs = 1000});
}
TEST(Paxos, EveryDefectIsFound) {
  // These take hunts millions of runs. Their scenarios prove them.
  const std::set<std::string_view> hard = {
      "same-value-is-not-written", "same-value-keeps-its-ballot", "repeated-accept-before-sync"};
  for (const stampede::DefectInfo& defect : Paxos::Defects()) {
    if (hard.contains(defect.name)) continue;
    EXPECT_FINDS(Paxos, std::string(defect.name), {.runs = 50'000});
  }
}
TEST(Paxos, SabotageIsNoticed) {
  EXPECT_NOTICES_SABOTAGE(Paxos, {.runs = 1000});
}
// Two values of random bits let the client ask either proposer.
TEST(Paxos, EveryScheduleOfAWriteAndAReadIsSafe) {
  EXPECT_HOLDS_EVERYWHERE(
      Paxos,
      {.replicas = 5, .invoke = {"c0 put k a", "c0 get k"}, .budget = {.timer = 1}, .entropy = 2});
}
// The proposer crashes, the client's patience runs out, and its next put gets the same ballot.
TEST(Paxos, TheSearchFindsADefectThatNeedsATimer) {
  const auto report =
      stampede::Explore(*stampede::NewProtocolDriver<Paxos>(), *stampede::NewExplorer<Paxos>(),
                        {.replicas = 5,
                         .invoke = {"c0 put k a", "c0 put k b"},
                         .budget = {.crash = 1, .timers = {{"Patience", 1}}},
                         .defect = "ballot-reused"});
  ASSERT_TRUE(report.ok()) << report.status();
  EXPECT_TRUE(report->violation.has_value() && report->repeats);
}
STAMPEDE_SCENARIO_TESTS(Paxos, "scenarios");
