// GoogleTest assertions that run hunts and scenarios:
//
//   TEST(Chain, SurvivesItsFaults) { EXPECT_SURVIVES(Chain, {.runs = 1000}); }
//   TEST(Chain, ReachesWhatItShould) { EXPECT_REACHES(Chain, "all", {.runs = 1000}); }
//   TEST(Chain, ADefectIsFound) { EXPECT_FINDS(Chain, "forgets-tail", {.runs = 200}); }
//   TEST(Chain, EveryDefectIsFound) { EXPECT_FINDS_EVERY_DEFECT(Chain, {.runs = 200}); }
//   TEST(Chain, NoticesSabotage) { EXPECT_NOTICES_SABOTAGE(Chain, {.runs = 200}); }
//   TEST(Chain, Regression) { EXPECT_SCENARIO(Chain, "lost-write.json"); }
//   STAMPEDE_SCENARIO_TESTS(Chain, "scenarios");   // one test for each file below the folder
//   TEST(Chain, SmallWorld) { EXPECT_HOLDS_EVERYWHERE(Chain, {.budget = {.timer = 1}}); }
//
// A failure prints the shrunk scenario and the run seed. It writes the scenario and a trace to
// stampede-findings in the working directory, or in TEST_UNDECLARED_OUTPUTS_DIR if that is set. If
// STAMPEDE_SEED is set to a run seed, a hunt executes only that run. STAMPEDE_RUNS sets the number
// of runs of all hunts, for nightly tests.
//
// This header compiles each protocol that is not declared by STAMPEDE_DECLARE_DRIVER. For the
// others, declared_gtest.h is quicker. Link stampede::testing and GTest::gtest.
#ifndef STAMPEDE_TESTING_GTEST_H_
#define STAMPEDE_TESTING_GTEST_H_

#include "stampede/explore/explore.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/testing/declared_gtest.h"  // IWYU pragma: export
#include "stampede/testing/hunt.h"

// Passes if the exhaustive search of a small world completes without a violation. Arguments: the
// protocol, ExploreOptions in braces.
#define EXPECT_HOLDS_EVERYWHERE(Protocol, ...) \
  EXPECT_TRUE(::stampede::internal::HoldsEverywhere<Protocol>(__VA_ARGS__))

namespace stampede::internal {

template <class P>
testing::AssertionResult HoldsEverywhere(const ExploreOptions& options = {}) {
  const auto protocol = NewProtocolDriver<P>();
  return AsAssertion(
      JudgeSearchInTest(*protocol, options, Explore(*protocol, *NewExplorer<P>(), options)));
}

}  // namespace stampede::internal

#endif  // STAMPEDE_TESTING_GTEST_H_
