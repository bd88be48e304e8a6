#include "store.h"

#include "stampede/testing/declared_gtest.h"

TEST(Upgrade, NothingIsFound) {
  EXPECT_SURVIVES(Store, {.runs = 1000});
}
TEST(Upgrade, EveryDefectIsFound) {
  EXPECT_FINDS_EVERY_DEFECT(Store, {.runs = 1000});
}
STAMPEDE_SCENARIO_TESTS(Store, "scenarios");
