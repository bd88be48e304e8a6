#include "stampede/replay/process/limits.h"

#include <chrono>
#include <gtest/gtest.h>

namespace stampede::internal {
namespace {

constexpr std::uint64_t kMebibyte = 1 << 20;
constexpr StoredLimits kOfHunt = {Seconds(20), 100 * kMebibyte};

StoredLimits Applied(const std::optional<StoredLimits>& stored, const ChildLimits& given) {
  return ProcessLimitsOf(LimitsFor(stored, given)).chosen;
}

TEST(LimitsFor, StoredLimitsReplaceTheDefaults) {
  EXPECT_EQ(Applied(kOfHunt, {}), kOfHunt);
  EXPECT_EQ(Applied(kOfHunt, UsualLimits()), kOfHunt);
  EXPECT_EQ(Applied(std::nullopt, {}), StoredLimits());
}

TEST(LimitsFor, UserOverridesEachOnItsOwn) {
  EXPECT_EQ(Applied(kOfHunt, {.memory = 0}), (StoredLimits{Seconds(20), 0}));
  EXPECT_EQ(Applied(kOfHunt, {.step_timeout = std::chrono::seconds(1)}),
            (StoredLimits{Seconds(1), 100 * kMebibyte}));
}

TEST(LimitsToStore, HasADefaultOnlyIfItWasExceeded) {
  const ProcessLimits usual = ProcessLimitsOf({});
  EXPECT_EQ(LimitsToStore("progress", usual), std::nullopt);
  EXPECT_EQ(AsArguments(LimitsToStore("hang", usual)), " --step-timeout 5s");
  EXPECT_EQ(AsArguments(LimitsToStore("progress", ProcessLimitsOf(LimitsFor(kOfHunt, {})))),
            " --step-timeout 20s --memory 100MiB");
}

}  // namespace
}  // namespace stampede::internal
