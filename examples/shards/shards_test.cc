#include "shards.h"

#include <string>

#include "stampede/testing/gtest.h"

TEST(Shards, NothingIsFound) {
  EXPECT_SURVIVES(Shards, {.runs = 1000});
}
TEST(Shards, EveryDefectOfTheStoreIsFound) {
  for (const stampede::DefectInfo& defect : Store::Defects()) {
    if (defect.name == "drops-whatever-is-frozen") continue;  // too rare; its scenario proves it
    EXPECT_FINDS(Shards, std::string(defect.name), {.runs = 50'000});
  }
}
TEST(Shards, DefectsOfRaftAreFoundInOneGroup) {
  for (const std::string defect : {"raft.acknowledges-whole-log", "raft.commits-beyond-match"})
    EXPECT_FINDS(Shards, defect,
                 {.runs = 5000, .choices = {.settings = {{"defect_in", "shard1"}}}});
}
TEST(Shards, SabotageIsNoticed) {
  EXPECT_NOTICES_SABOTAGE(Shards, {.runs = 1000});
}
STAMPEDE_SCENARIO_TESTS(Shards, "scenarios");
