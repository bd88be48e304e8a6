#include "pbft.h"

#include <sstream>
#include <string>

#include "stampede/hunt/findings/shrink_within.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"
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

TEST(Pbft, ShrinkingKeepsOnlyTheLiesThatTheBugNeeds) {
  const auto pbft = stampede::NewProtocolDriver<Pbft>();
  std::size_t removed = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const stampede::HuntOptions options{
        .runs = 20'000, .seed = seed, .choices = {.replicas = {4}, .defect = "unchecked-request"}};
    const stampede::FindingReport finding = stampede::Hunt(*pbft, options).value().findings.at(0);
    SCOPED_TRACE(finding.scenario);
    removed += finding.outcome.lies.size();
    const auto shrunk = stampede::ParseScenario(finding.scenario, pbft->vocabulary()).value();
    const auto fails = [&](const auto& file) {
      const auto result = pbft->RunScenario(file, false, {});
      return result.ok() && result->run.violation.has_value();
    };
    EXPECT_TRUE(fails(shrunk));
    ASSERT_FALSE(shrunk.byzantine.lies.empty());
    removed -= shrunk.byzantine.lies.size();
    for (std::size_t i = 0; i < shrunk.byzantine.lies.size(); ++i) {
      auto fewer = shrunk;
      fewer.byzantine.lies.erase(fewer.byzantine.lies.begin() + static_cast<std::ptrdiff_t>(i));
      EXPECT_FALSE(fails(fewer)) << "lie " << i;
    }
  }
  EXPECT_GT(removed, 0);
}

// The sum in the lie depends on all operations before it.
TEST(Pbft, ShrinkingRemovesTheOperationsBeforeALie) {
  const auto pbft = stampede::NewProtocolDriver<Pbft>();
  std::string text = R"({"protocol": "pbft", "defect": "client-believes-one", "expect": "pass",
      "cluster": {"replicas": 4, "clients": 1},
      "lies": [{"message": "Reply r0->c0", "with": {"sum": 12}, "says": {"sum": 13}}], "steps": [)";
  for (int i = 0; i < 11; ++i) text += R"({"invoke": {"add": 1}}, {"run": "10ms"},)";
  text += R"({"cut": ["r1->c0", "r2->c0", "r3->c0"]}, {"invoke": {"add": 1}}, {"run": "10ms"}]})";
  const auto file = stampede::ParseScenario(text, pbft->vocabulary()).value();
  const auto report = stampede::ShrinkWithin({.runs = 2'000}, *pbft, file).value();
  const std::string shrunk = stampede::ShrunkFile(report, *pbft, "");
  EXPECT_NE(shrunk.find(R"("adds": {"sum": 1})"), std::string::npos) << shrunk;
  EXPECT_EQ(shrunk.find(R"("invoke")"), shrunk.rfind(R"("invoke")")) << shrunk;
  const auto again = stampede::ParseScenario(shrunk, pbft->vocabulary()).value();
  EXPECT_TRUE(pbft->RunScenario(again, false, {}).value().run.violation.has_value());
  EXPECT_FALSE(pbft->RunScenario(again, true, {}).value().run.violation.has_value());
}

TEST(Pbft, ALieAddsOnlyWholeNumbers) {
  const auto pbft = stampede::NewProtocolDriver<Pbft>();
  const auto reads = [&](const std::string& change) {
    const std::string text = R"({"protocol": "pbft", "cluster": {"replicas": 4}, "expect": "pass",
        "steps": [{"run": "1ms"}], "lies": [{"message": "Reply r0->c0", )" +
                             change + "}]}";
    return stampede::ParseScenario(text, pbft->vocabulary()).ok();
  };
  EXPECT_TRUE(reads(R"("adds": {"sum": -1})"));
  for (const char* wrong : {R"("adds": {"sum": 0})", R"("adds": {"sum": 0.5})", R"("adds": [1])",
                            R"("adds": {"sum": 1}, "says": {"sum": 1})"})
    EXPECT_FALSE(reads(wrong)) << wrong;
}

// A scenario of version 3 fails for a lie or a twin that is missing from these results.
TEST(Pbft, ALieOrATwinHasAnEffectOnlyIfPeersCanSeeIt) {
  const auto pbft = stampede::NewProtocolDriver<Pbft>();
  const auto run = [&](const std::string& liar, const std::string& fault) {
    const std::string text =
        R"({"version": 3, "protocol": "pbft", "cluster": {"replicas": 4, "clients": 2)" + liar +
        R"(, "steps": [)" + fault + R"({"invoke": {"add": 1}, "client": "c0"},
           {"invoke": {"add": 2}, "client": "c1"}, {"run": "10ms"}], "stops_midway": true,
           "expect": "pass"})";
    stampede::RunOutputs outputs;
    outputs.finds_ineffective_steps = true;
    const auto file = stampede::ParseScenario(text, pbft->vocabulary());
    return pbft->RunScenario(file.value(), false, outputs).value();
  };
  const std::string lies =
      R"(}, "lies": [{"message": "PrePrepare r0->r1", "says": {"request.add": 2}}])";
  EXPECT_EQ(run(lies, "").carried_lies.size(), 1);
  const stampede::ScenarioResult cut = run(lies, R"({"cut": "r0->r1"},)");
  EXPECT_EQ(cut.run.lies.size(), 1);
  EXPECT_TRUE(cut.carried_lies.empty());

  const std::string twin = R"(, "twins": ["r0"]})";
  const std::string split = R"({"partition": [["r0", "r1", "c0"], ["r4", "r2", "r3", "c1"]]},)";
  EXPECT_FALSE(run(twin, split).equivocators.empty());
  EXPECT_TRUE(run(twin, R"({"cut": "*->r4"},)").equivocators.empty());
}
