#include "percolator.h"

#include "stampede/testing/declared_gtest.h"

TEST(Percolator, NothingIsFound) {
  EXPECT_SURVIVES(Percolator, {.runs = 200});
}
TEST(Percolator, EveryDefectIsFound) {
  EXPECT_FINDS_EVERY_DEFECT(Percolator, {.runs = 5000});
}
TEST(Percolator, SabotageIsNoticed) {
  stampede::HuntOptions options = {.runs = 1000};
  options.choices.settings = {{"isolation", "strong-snapshot-isolation"}};
  EXPECT_NOTICES_SABOTAGE(Percolator, options);
}
STAMPEDE_SCENARIO_TESTS(Percolator, "scenarios");
