#include "stampede/hunt/process/limits.h"

#include <chrono>
#include <gtest/gtest.h>

namespace stampede::internal {
namespace {

constexpr std::uint64_t kMebibyte = 1 << 20;
constexpr StoredLimits kOfHunt = {Seconds(20), 100 * kMebibyte};

StoredLimits Applied(const char* invariant, std::optional<StoredLimits> stored, ChildLimits given) {
  return ChosenOf(LimitsFor({.invariant = invariant, .limits = stored}, given));
}

TEST(LimitsFor, StoredLimitsReplaceTheDefaults) {
  EXPECT_EQ(Applied("progress", kOfHunt, {}), kOfHunt);
  EXPECT_EQ(Applied("hang", kOfHunt, UsualLimits()), kOfHunt);
}

TEST(LimitsFor, UserOverridesThemButCannotRaiseTheOneThatWasExceeded) {
  const ChildLimits higher = {std::chrono::seconds(60), 0};
  EXPECT_EQ(Applied("progress", kOfHunt, higher), (StoredLimits{Seconds(60), 0}));
  EXPECT_EQ(Applied("hang", kOfHunt, higher), (StoredLimits{Seconds(20), 0}));
  EXPECT_EQ(Applied("memory", kOfHunt, higher), (StoredLimits{Seconds(60), 100 * kMebibyte}));
  EXPECT_EQ(Applied("hang", StoredLimits(), higher), (StoredLimits{std::nullopt, 0}));

  const ChildLimits lower = {std::chrono::seconds(1), kMebibyte};
  EXPECT_EQ(Applied("hang", kOfHunt, lower), ChosenOf(lower));
  EXPECT_EQ(Applied("memory", kOfHunt, lower), ChosenOf(lower));
}

TEST(LimitsFor, OlderFileLeavesThemToTheUser) {
  const ChildLimits given = {std::chrono::seconds(60), 0};
  EXPECT_EQ(Applied("hang", std::nullopt, given), ChosenOf(given));
}

}  // namespace
}  // namespace stampede::internal
