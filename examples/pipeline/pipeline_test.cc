#include "pipeline.h"

#include "stampede/testing/declared_gtest.h"

TEST(Pipeline, NothingIsFound) {
  EXPECT_SURVIVES(Pipeline, {.runs = 200});
}
TEST(Pipeline, EveryDefectIsFound) {
  EXPECT_FINDS_EVERY_DEFECT(Pipeline, {.runs = 1000});
}
