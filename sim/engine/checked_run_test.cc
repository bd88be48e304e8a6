#include "stampede/sim/engine/checked_run.h"

#include <algorithm>
#include <set>

#include "gtest/gtest.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "tests/command.h"

namespace stampede {
namespace {

std::unique_ptr<CheckedRun> BeginSeed(const SeededRuns& runs, std::uint64_t seed) {
  return *runs.protocol().Begin(runs.SpecOf(seed), {seed, runs.AdversaryOf(seed), nullptr}, "");
}

TEST(CheckedRun, GoesThroughItsPhasesInOrderAndEndsAlikeStepByStep) {
  const auto runs = *(*Shipped().Find("vsr"))->Open({});
  std::set<CheckedRun::Phase> seen;
  for (std::uint64_t number = 0; number < 60; ++number) {
    const std::uint64_t seed = RunSeedInPortfolio(1, number);
    const auto run = BeginSeed(*runs, seed);
    std::vector<CheckedRun::Phase> phases = {run->phase()};
    while (run->Step()) phases.push_back(run->phase());
    phases.push_back(run->phase());
    EXPECT_TRUE(std::ranges::is_sorted(phases)) << seed;
    seen.insert(phases.begin(), phases.end());
    EXPECT_EQ(run->Finish(), BeginSeed(*runs, seed)->Finish()) << seed;
  }
  using enum CheckedRun::Phase;  // only the adapters have a post-recovery check
  EXPECT_EQ(seen, (std::set{kFaults, kIdle, kRecovery, kEnded}));
}

}  // namespace
}  // namespace stampede
