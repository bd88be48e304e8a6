#include "pbft.h"

#include <sstream>

#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"
#include "stampede/testing/gtest.h"

STAMPEDE_DECLARE_DRIVER(Pbft);  // stampede_add_protocol compiles it

TEST(Pbft, SurvivesTwinsAndLies) {
  EXPECT_REACHES(Pbft, "twin,lie,crash", {.runs = 500});
}
TEST(Pbft, EveryDefectIsFound) {
  EXPECT_FINDS_EVERY_DEFECT(Pbft, {.runs = 20'000, .choices = {.replicas = {4}}, .shrink_for = {}});
}
STAMPEDE_SCENARIO_TESTS(Pbft, "scenarios");

TEST(Pbft, OneLiarTooManyBreaksAgreement) {
  stampede::HuntOptions options{.runs = 5000, .shrink_for = {}};
  options.choices = {.replicas = {4},
                     .settings = {{"one_liar_too_many", "true"}},
                     .disable = {"progress", "convergence", "stability", "linearizability"}};
  const auto findings = stampede::Hunt<Pbft>(options).value().findings;
  ASSERT_EQ(findings.size(), 1);
  EXPECT_EQ(findings[0].outcome.violation.value_or(stampede::Violation()).invariant,
            "log-agreement");
}

// A hunt draws its lies, and a scenario states them.
TEST(Pbft, RunsWithLiesRepeatFromTheirScenariosAndTraces) {
  const auto pbft = stampede::NewProtocolDriver<Pbft>();
  const auto runs = pbft->Open({.replicas = {4}, .fault_events = 300}).value();
  std::size_t lies = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE(seed);
    stampede::scenario::Scenario recorded;
    std::ostringstream trace;
    stampede::RunOutputs outputs;
    outputs.scenario = &recorded;
    outputs.trace = &trace;
    const stampede::RunOutcome run = runs->Record(seed, outputs);
    lies += run.lies.size();
    const auto file = stampede::ParseScenario(
        stampede::WriteScenario(recorded, pbft->vocabulary(), ""), pbft->vocabulary());
    EXPECT_EQ(pbft->RunScenario(file.value(), false, {}).value().run.fingerprint, run.fingerprint);
    EXPECT_EQ(pbft->Replay(trace.str(), {}, {}).value().difference, "");
  }
  EXPECT_GT(lies, 30);
}
