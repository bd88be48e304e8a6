#include "stampede/testing/gtest.h"
#include "store_cluster.h"

TEST(Store, SurvivesItsFaults) {
  EXPECT_REACHES(StoreCluster, "kill,garbage,sync-errors,resets,fragments,full-buffers",
                 {.runs = 3'000});
}
TEST(Store, EveryDefectIsFound) {
  EXPECT_FINDS_EVERY_DEFECT(StoreCluster,
                            {.runs = 5'000, .shrink_for = std::chrono::milliseconds(0)});
}
TEST(Store, NoticesSabotage) {
  EXPECT_NOTICES_SABOTAGE(StoreCluster, {.runs = 500});
}
STAMPEDE_SCENARIO_TESTS(StoreCluster, "scenarios");
