// Commit hashes as hunt seeds, and the list of strategies.
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/sim/adversaries/strategy.h"
#include "tests/command.h"

namespace stampede {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

TEST(HuntSeed, IsANumberOrTheStartOfACommitHash) {
  const std::vector<std::pair<std::string, std::uint64_t>> cases = {
      {"3059ddc", 0x3059ddc},
      {"3059DDC", 0x3059ddc},
      {"12345e7", 0x12345e7},
      {"fedcba9876543210" + std::string(24, 'a'), 0xfedcba9876543210},
      {"fedcba9876543210" + std::string(48, 'b'), 0xfedcba9876543210},
      {"1234567890123456789012345678901234567890", 0x1234567890123456},
      {"1234567", 1234567},
      {"0123489", 123489},
      {"18446744073709551615", ~std::uint64_t{0}}};
  for (const auto& [typed, seed] : cases) {
    const Result result = Stampede("hunt abd --runs 1 --jobs 1 --seed " + typed);
    EXPECT_THAT(result.out, HasSubstr("hunt seed " + std::to_string(seed) + ",")) << typed << "\n"
                                                                                  << result.err;
  }
}

TEST(HuntSeed, RejectsOtherText) {
  for (const std::string& typed :
       std::vector<std::string>{"abcdef", "3059ddg", "0x3059ddc", std::string(65, 'a')}) {
    const Result result = Stampede("hunt abd --runs 1 --seed " + typed);
    EXPECT_EQ(result.code, 2) << typed;
    EXPECT_THAT(result.err, HasSubstr("is not a whole number or a commit hash")) << typed;
  }
}

TEST(HuntSeed, OfABenchmarkMayBeACommitHash) {
  const Result result =
      Stampede("bench hunting --protocol abd --defects no-write-back --repeats 1 --seed 00000ff");
  EXPECT_THAT(result.out, HasSubstr("seed 255,")) << result.err;
}

TEST(RenamedStrategy, HasBothNamesInFlagsAndTheOldOneInJson) {
  const std::string hunt =
      "hunt abd --defect no-write-back --seed 1 --jobs 1 --no-shrink --strategy ";
  for (const std::string name : {"sprints", "short-swarm"}) {
    EXPECT_THAT(Stampede(hunt + name).out, HasSubstr("Found by:    --strategy short-swarm"));
    EXPECT_THAT(Stampede(hunt + name + " --format json").out, HasSubstr(R"("strategy":"sprints")"));
  }
}

TEST(ListStrategies, DescribesEachStrategy) {
  const Result result = Stampede("list strategies");
  EXPECT_EQ(result.code, 0) << result.err;
  for (std::size_t i = 0; i < kStrategyCount; ++i) {
    const std::string name(DisplayName(static_cast<Strategy>(i)));
    EXPECT_THAT(result.out, ContainsRegex("  " + name + "  +[a-z]"));
  }
  EXPECT_THAT(result.out, HasSubstr("  portfolio  "));
  EXPECT_THAT(Stampede("list").out, HasSubstr("  strategies  "));
}

}  // namespace
}  // namespace stampede
