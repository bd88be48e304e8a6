#include "protocol_name_driver.h"
#include "stampede/testing/declared_gtest.h"

namespace {

TEST(ProtocolName, Survives) {
  EXPECT_SURVIVES(ReplicatedProtocolName, {.runs = 300});
}

// A hunt that finds nothing is only convincing if it can also find a known bug.
TEST(ProtocolName, ItsPlantedDefectIsFound) {
  EXPECT_FINDS(ReplicatedProtocolName, "planted-defect", {.runs = 300});
}

// Save findings as scenario files in this directory. Each file becomes a test automatically.
STAMPEDE_SCENARIO_TESTS(ReplicatedProtocolName, "scenarios");

}  // namespace
