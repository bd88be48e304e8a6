#include "paxos.h"

#include <set>
#include <string>
#include <string_view>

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
STAMPEDE_SCENARIO_TESTS(Paxos, "scenarios");
