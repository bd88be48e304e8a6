// What a hunt prints of a finding. STAMPEDE_PASTE_ALL=1 pastes the scenario of every planted
// defect.
#include <cstdlib>
#include <fstream>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/json.h"
#include "stampede/invariants/invariant.h"
#include "tests/command.h"
#include "tests/paths.h"

namespace stampede {
namespace {

// The part of `text` from `from` up to `to`, or "".
std::string PartOf(const std::string& text, const std::string& from, const std::string& to) {
  const std::size_t begin = text.find(from);
  const std::size_t end = text.find(to, begin);
  return end == std::string::npos ? "" : text.substr(begin, end + to.size() - begin);
}

Result HuntOfDefect(const std::string& words, int seed = 1) {
  return Stampede("hunt --seed " + std::to_string(seed) + " --jobs 1 --runs 100000 " + words);
}

// The lines that a terminal of 120 columns needs for the text.
std::size_t RowsOnTerminal(const std::string& text) {
  std::size_t rows = 0;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    rows += (line.size() + 119) / 120 + line.empty();
  return rows;
}

// The rows of all that a hunt prints before its overview.
std::size_t RowsOfFinding(const std::string& out) {
  return RowsOnTerminal(out.substr(0, out.find("\nFailing runs")));
}

std::size_t ActionsIn(const Json& scenario) {
  std::size_t actions = 0;
  for (const Json& step : scenario["steps"]) actions += step.value("deliver", Json("one")).size();
  return actions;
}

Json ScenarioOfDefect(const std::string& words, int seed = 1) {
  const std::string out = HuntOfDefect(words + " --format json", seed).out;
  return (*ParseJson(out.substr(0, out.find('\n'))))["finding"]["scenario"];
}

class PastedScenarioTest : public testing::TestWithParam<const char*> {};

TEST_P(PastedScenarioTest, FailsAsTheFindingSays) {
  const bool all = std::getenv("STAMPEDE_PASTE_ALL") != nullptr;
  const std::string protocol = GetParam();
  const std::string file = testing::TempDir() + "/pasted_" + protocol + ".json";
  const auto defects = (*Shipped().Find(protocol))->defects();
  int pasted = 0;
  for (std::size_t i = 0; i < defects.size(); i += all || defects.size() < 10 ? 1 : 9) {
    if (defects[i].invariant.empty()) continue;
    const std::string defect(defects[i].name);
    const std::string words = "hunt --seed 1 " + protocol + " --defect " + defect +
                              (all ? " --runs 1000000" : " --runs 300 --shrink-runs 1000");
    Result hunt = Stampede(words);
    if (hunt.code == 0) continue;
    ++pasted;
    // The violating step is never cut, so its rows after the sixth may exceed the screen.
    const std::string last = PartOf(hunt.out.substr(hunt.out.rfind(" ms  ")), " ms", "\n\n");
    EXPECT_LE(RowsOfFinding(hunt.out), 54 + std::max<std::size_t>(6, RowsOnTerminal(last) - 1))
        << hunt.out;
    const char* const whole = hunt.out.find("Truncated: ") == std::string::npos ? "" : " --whole";
    if (*whole != '\0') hunt = Stampede(words + whole);
    const std::string scenario = PartOf(hunt.out, "\n    {\n", "\n    }\n");
    std::ofstream(file) << scenario;
    EXPECT_EQ(Stampede("run " + file).code, 0) << defect << scenario;
    Stampede("run " + file + " --trace " + file + "l");
    const std::string head = PartOf(hunt.out, "VIOLATION", "of virtual time\n");
    EXPECT_THAT(Stampede("replay " + file + "l" + whole).out, testing::HasSubstr(head)) << defect;
    EXPECT_NE(head, "") << defect;
  }
  EXPECT_GE(pasted, 3);
}

INSTANTIATE_TEST_SUITE_P(Shipped, PastedScenarioTest, testing::Values("vsr", "raft", "abd"),
                         [](const auto& test) { return std::string(test.param); });

TEST(FindingText, ComesFirstAndIsFollowedByTotalsAndTheOverview) {
  const std::string out = HuntOfDefect("--defect stale-read").out;
  EXPECT_THAT(out, testing::ContainsRegex("^Hunting [^\n]*\n\nVIOLATION "));
  EXPECT_THAT(out, testing::ContainsRegex("\n\n[^\n]* events[^\n]*\n1 run violates[^\n]*\n\n"
                                          "Failing runs[^\n]*\n[^\n]*\n[^\n]* seed [0-9]+\n$"));
}

TEST(FindingText, ItsLastStepIsTheOneThatItNames) {
  const std::string out = HuntOfDefect("--defect stale-read").out;
  std::smatch named;
  ASSERT_TRUE(std::regex_search(out, named, std::regex("seen after step ([0-9]+) ")));
  std::string last;
  const std::regex step("\n +([0-9]+) +[0-9.]+ ms  [rc]");
  for (std::sregex_iterator at(out.begin(), out.end(), step), end; at != end; ++at) last = (*at)[1];
  EXPECT_EQ(last, named[1]);
}

TEST(FindingText, ReachesBackToTheCauseAndShowsWhatChanged) {
  const std::string steps =
      PartOf(Stampede("hunt --defect stale-read --replicas 3 --clients 2 --seed 6").out,
             "Steps that led", "Replay it");
  EXPECT_THAT(steps, testing::HasSubstr("view started by its primary"));
  EXPECT_THAT(steps, testing::HasSubstr("view: 0 -> 1"));
  EXPECT_THAT(steps, testing::Not(testing::ContainsRegex("sync#[0-9]+ r[0-9]\n")));
  EXPECT_THAT(HuntOfDefect("raft --defect acknowledges-whole-log").out,
              testing::ContainsRegex("the states of r[0-9] and r[0-9] differ in:\n"));
}

TEST(FindingText, OfProgressNamesOperationFaultsAndPromise) {
  const std::string out = HuntOfDefect("raft --defect compares-term-and-index-apart").out;
  EXPECT_THAT(out, testing::ContainsRegex("c[0-9] is waiting for a response to \"[a-z]"));
  EXPECT_THAT(out, testing::HasSubstr("faults still active: "));
  const std::string loop = PartOf(out, "These steps repeat", "Replay it");
  EXPECT_THAT(loop, testing::ContainsRegex("RequestVote#[0-9]{3}[^\n]*\n?[^\n]* times\\)"));
  EXPECT_LE(RowsOfFinding(out), 60u);
  EXPECT_THAT(out, testing::ContainsRegex("promises that \\{r[^\n]*CanProgress"));
}

TEST(FindingText, SaysShortestOnlyWhereShrinkingEnded) {
  EXPECT_THAT(HuntOfDefect("--defect stale-read").out, testing::HasSubstr("the shortest found"));
  const std::string cut = HuntOfDefect("--defect stale-read --shrink-runs 5").out;
  EXPECT_THAT(cut, testing::HasSubstr("shrinking stopped at its limit"));
  EXPECT_THAT(cut, testing::Not(testing::HasSubstr("shortest")));
}

TEST(FindingText, SaysWhereTheRestIs) {
  const std::string hunt = "abd --defect phases-confused";
  const std::string whole = HuntOfDefect(hunt + " --whole").out;
  ASSERT_GT(RowsOfFinding(whole), 60u);
  EXPECT_THAT(HuntOfDefect(hunt).out, testing::HasSubstr("Truncated:   --whole prints the rest\n"));
  const std::string kept = HuntOfDefect(hunt + " --out " + NewFolder() + "/hunt").out;
  EXPECT_LE(RowsOfFinding(kept), 60u);
  std::smatch file;
  ASSERT_TRUE(std::regex_search(kept, file, std::regex("the rest is in (.*)\n")));
  EXPECT_THAT(TextOf(file[1].str()),
              testing::HasSubstr(PartOf(whole.substr(whole.find("Steps that")), "Steps", "\n\n")));
}

TEST(FindingText, ShowsTheStepWhoseWritesACrashLoses) {
  const std::string out = HuntOfDefect("raft --defect answers-vote-before-it-is-durable").out;
  std::smatch lost;
  ASSERT_TRUE(
      std::regex_search(out, lost, std::regex("crashes.* loses the writes of steps? ([0-9]+)")))
      << out;
  EXPECT_THAT(
      out, testing::ContainsRegex("\n +" + lost[1].str() + " [^\n]*\n?[^\n]*writes[ \n]+\\(term"));
}

TEST(ShrunkScenario, HoldsASyncThatMustBeUnderWay) {
  const Json scenario = ScenarioOfDefect("raft --defect acknowledges-before-write", 5);
  EXPECT_EQ(scenario["timers"], "manual");
  EXPECT_LE(ActionsIn(scenario), 4u);
  EXPECT_THAT(scenario["steps"].dump(), testing::HasSubstr(R"({"hold":"sync r)"));
}

// The run that the hunt finds first keeps 45 steps.
TEST(ShrunkScenario, ComesFromAnotherRunIfTheFirstStaysLong) {
  EXPECT_LE(ActionsIn(ScenarioOfDefect("raft --defect reads-without-quorum")), 20u);
}

TEST(WholeTrace, HasNoReferencesAndTheValuesOfTheAbridgedOne) {
  const std::string folder = NewFolder();
  const std::string run = "replay 5 --protocol raft --states --trace " + folder;
  Stampede(run + "/abridged.jsonl");
  ASSERT_THAT(TextOf(folder + "/abridged.jsonl"), testing::HasSubstr("$kept"));
  Stampede("replay " + folder + "/abridged.jsonl --whole --states --trace " + folder +
           "/whole.jsonl");
  EXPECT_THAT(TextOf(folder + "/whole.jsonl"), testing::Not(testing::HasSubstr("$kept")));
  EXPECT_EQ(Stampede("diff " + folder + "/abridged.jsonl " + folder + "/whole.jsonl").code, 0);
  EXPECT_EQ(Stampede("replay " + folder + "/whole.jsonl").code, 0);
}

TEST(FindingText, ANodeThatContradictsItselfIsNotTwoNodes) {
  EXPECT_EQ(NowAndEarlier(NodeId::Replica(0), NodeId::Replica(2)), "r0 and r2");
  EXPECT_EQ(NowAndEarlier(NodeId::Replica(0), NodeId::Replica(0)), "r0 now and r0 earlier");
  const std::string file = NewFolder() + "/run.trace.jsonl";
  Stampede("run " + InTree("/scenarios/vsr/transfer-truncates-log-to-the-end.json") + " --trace " +
           file);
  EXPECT_THAT(Stampede("replay " + file).out, testing::HasSubstr("two different operations"));
}

}  // namespace
}  // namespace stampede
