// What a hunt prints of a finding. STAMPEDE_PASTE_ALL=1 pastes the scenario of every planted
// defect.
#include <cstdlib>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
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

// On a busy machine the usual --shrink-for would cut shrinking short, and so change the text.
Result HuntOfDefect(const std::string& words) {
  return Stampede("hunt --seed 1 --jobs 1 --runs 100000 --shrink-for 600s " + words);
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
    const Result hunt = Stampede("hunt --seed 1 " + protocol + " --defect " + defect +
                                 (all ? " --runs 1000000" : " --runs 300 --shrink-runs 1000"));
    if (hunt.code == 0) continue;
    ++pasted;
    const std::string scenario = PartOf(hunt.out, "\n    {\n", "\n    }\n");
    std::ofstream(file) << scenario;
    EXPECT_EQ(Stampede("run " + file).code, 0) << defect << scenario;
    Stampede("run " + file + " --trace " + file + "l");
    const std::string head = PartOf(hunt.out, "VIOLATION", "of virtual time\n");
    EXPECT_THAT(Stampede("replay " + file + "l").out, testing::HasSubstr(head)) << defect;
    EXPECT_NE(head, "") << defect;
  }
  EXPECT_GE(pasted, 3);
}

INSTANTIATE_TEST_SUITE_P(Shipped, PastedScenarioTest, testing::Values("vsr", "raft", "abd"),
                         [](const auto& test) { return std::string(test.param); });

TEST(FindingText, ComesFirstAndStatisticsTakeTwoLines) {
  const std::string out = HuntOfDefect("--defect stale-read").out;
  EXPECT_THAT(out, testing::ContainsRegex("^Hunting [^\n]*\n\nVIOLATION "));
  EXPECT_THAT(out,
              testing::ContainsRegex("steps\\)\n\n[^\n]* events[^\n]*\n1 run violates[^\n]*\n$"));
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
  const std::string steps = PartOf(HuntOfDefect("--defect stale-read --strategy swarm").out,
                                   "Steps that led", "Replay it");
  EXPECT_THAT(steps, testing::HasSubstr("view started by its primary"));
  EXPECT_THAT(steps, testing::HasSubstr("view: 0 -> 1"));
  EXPECT_THAT(steps, testing::Not(testing::ContainsRegex("sync#[0-9]+ r[0-9]\n")));
  EXPECT_THAT(HuntOfDefect("raft --defect acknowledges-whole-log").out,
              testing::ContainsRegex("the states of r[0-9] and r[0-9] differ in:\n"));
}

TEST(FindingText, OfProgressNamesOperationFaultsAndPromise) {
  const std::string out = HuntOfDefect("raft --defect compares-term-and-index-apart").out;
  EXPECT_THAT(out, testing::ContainsRegex("c[0-9] waits for the answer to \"[a-z]"));
  EXPECT_THAT(out, testing::HasSubstr("these faults last: "));
  EXPECT_THAT(out, testing::ContainsRegex("promises that \\{r[^\n]*CanProgress"));
}

TEST(FindingText, SaysShortestOnlyWhereShrinkingEnded) {
  EXPECT_THAT(HuntOfDefect("--defect stale-read").out, testing::HasSubstr("The shortest scenario"));
  const std::string cut = HuntOfDefect("--defect stale-read --shrink-runs 5").out;
  EXPECT_THAT(cut, testing::HasSubstr("shrinking stopped at its limit"));
  EXPECT_THAT(cut, testing::Not(testing::HasSubstr("shortest")));
}

TEST(FindingText, ANodeThatContradictsItselfIsNotTwoNodes) {
  EXPECT_EQ(NowAndEarlier(NodeId::Replica(0), NodeId::Replica(2)), "r0 and r2");
  EXPECT_EQ(NowAndEarlier(NodeId::Replica(0), NodeId::Replica(0)), "r0 now and r0 earlier");
  const std::string file = NewFolder() + "/run.trace.jsonl";
  Stampede("run " + InTree("/scenarios/vsr/transfer-truncates-log-to-the-end.json") + " --trace " +
           file);
  EXPECT_THAT(Stampede("replay " + file).out, testing::HasSubstr("than it did earlier"));
}

}  // namespace
}  // namespace stampede
