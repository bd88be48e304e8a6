#include "stampede/replay/run_difference.h"

#include <string>

#include "gtest/gtest.h"

namespace stampede {
namespace {

std::string Step(const std::string& state, const std::string& line) {
  return R"({"node":"r0","name":"tick","state":)" + state + R"(,"log":[")" + line + R"("]})";
}

TEST(RunDifference, ALoggedAddressIsNotTheCause) {
  EXPECT_FALSE(DifferenceOfStep(1, Step("1", "at 0x10"), Step("1", "at 0x20")).has_value());
  const auto difference = DifferenceOfStep(1, Step("1", "at 0x10"), Step("2", "at 0x20"));
  EXPECT_NE(Show(difference.value_or(RunDifference())).find("/state"), std::string::npos);
}

}  // namespace
}  // namespace stampede
