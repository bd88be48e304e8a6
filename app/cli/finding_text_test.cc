// What a hunt prints of a finding. STAMPEDE_PASTE_ALL=1 pastes the scenario of every planted
// defect.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <map>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/text/json.h"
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
    const Result hunt = Stampede(words + " --whole");
    if (hunt.code == 0) continue;
    ++pasted;
    const std::string scenario = PartOf(hunt.out, "\n    {\"version\"", "\n\n");
    std::ofstream(file) << scenario;
    EXPECT_EQ(Stampede("run " + file).code, 0) << defect << scenario;
    Stampede("run " + file + " --trace " + file + "l");
    const std::string head = PartOf(hunt.out, "VIOLATION", "of virtual time\n");
    EXPECT_THAT(Stampede("replay " + file + "l --whole").out, testing::HasSubstr(head)) << defect;
    EXPECT_NE(head, "") << defect;
  }
  EXPECT_GE(pasted, 3);
}

INSTANTIATE_TEST_SUITE_P(Shipped, PastedScenarioTest, testing::Values("vsr", "raft", "abd"),
                         [](const auto& test) { return std::string(test.param); });

TEST(FindingText, ComesFirstAndIsFollowedByTotalsAndAnOverviewOfSeveralRuns) {
  const std::string out = HuntOfDefect("--defect stale-read").out;
  EXPECT_THAT(out, testing::ContainsRegex("^Hunting [^\n]*\n\nVIOLATION "));
  EXPECT_THAT(out, testing::ContainsRegex("\n\n[^\n]* events[^\n]*\n1 run violates[^\n]*\n$"));
  EXPECT_THAT(Stampede("hunt --seed 1 --runs 100 --defect stale-read --keep-going --no-shrink").out,
              testing::ContainsRegex("\n\nFailing runs[^\n]*\n[^\n]*\n[^\n]* seed [0-9]+\n"));
}

TEST(FindingText, ItsLastStepIsTheOneThatItNames) {
  const std::string out = HuntOfDefect("--defect stale-read").out;
  std::smatch named;
  ASSERT_TRUE(std::regex_search(out, named, std::regex("seen after step ([0-9]+) ")));
  EXPECT_THAT(out, testing::ContainsRegex("\n  x +" + named[1].str() +
                                          " c[0-9] [^\n]*\n(    [^\n]*\n)*  [NT]"));
}

TEST(FindingText, OfTheReadmeHasItsValuesAndItsCauseOnOneScreen) {
  const std::string out =
      Stampede("hunt --defect stale-read --replicas 3 --clients 2 --seed 1").out;
  EXPECT_THAT(out, testing::HasSubstr("c1: get k1 returned \"\", expected \"c0.1\"\n"));
  EXPECT_THAT(out, testing::ContainsRegex("! +[0-9]+ r2 +view timer, early"));
  EXPECT_THAT(out, testing::HasSubstr("-> StartView (r0 never gets it)"));
  EXPECT_THAT(out, testing::ContainsRegex("r1 +DoViewChange[^\n]*  leader,"));
  // The read that goes wrong changes nothing.
  EXPECT_THAT(out, testing::ContainsRegex("r0 +Request[^\n]* unchanged: leader,"));
  EXPECT_THAT(out, testing::Not(testing::HasSubstr("sync done")));
  EXPECT_THAT(out, testing::HasSubstr("Its scenario has 14 actions"));
  EXPECT_LE(std::ranges::count(PartOf(out, "VIOLATION", "Found by"), '\n'), 52) << out;
  EXPECT_THAT(out, testing::Not(testing::HasSubstr(" ...")));
  std::istringstream lines(PartOf(out, "VIOLATION", "Replay it"));
  for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 100U) << line;
  EXPECT_THAT(HuntOfDefect("raft --defect acknowledges-whole-log").out,
              testing::ContainsRegex("r[0-9] and r[0-9] differ in: "));
}

TEST(FindingText, OfProgressNamesOperationFaultsAndPromise) {
  const std::string out = HuntOfDefect("raft --defect compares-term-and-index-apart").out;
  EXPECT_THAT(out, testing::ContainsRegex("c[0-9] is waiting for a response to \"[a-z]"));
  EXPECT_THAT(out, testing::HasSubstr("faults still active: "));
  const std::string loop = PartOf(out, "These steps repeat", "Replay it");
  EXPECT_THAT(loop, testing::ContainsRegex("RequestVote[^\n]*\n?[^\n]*similar\\)"));
  EXPECT_THAT(out, testing::ContainsRegex("promises that \\{r[^\n]*CanProgress"));
}

TEST(FindingText, SaysShortestOnlyWhereShrinkingEnded) {
  EXPECT_THAT(HuntOfDefect("--defect stale-read").out, testing::HasSubstr("the shortest found"));
  const std::string cut = HuntOfDefect("--defect stale-read --shrink-runs 5").out;
  EXPECT_THAT(cut, testing::HasSubstr("shrinking stopped at its limit"));
  EXPECT_THAT(cut, testing::Not(testing::HasSubstr("shortest")));
  std::smatch more;
  ASSERT_TRUE(
      std::regex_search(cut, more, std::regex("Shrink more: [^ ]+ (.*) -o shorter.json(.*)")));
  const Result shrunk = Stampede(more[1].str() + more[2].str());
  EXPECT_EQ(shrunk.code, 1);
  EXPECT_THAT(shrunk.err, testing::Not(testing::HasSubstr("stopped early")));
  const std::string pinned = "--defect stale-read --shrink-runs 5 --no-faults hold --out ";
  EXPECT_THAT(HuntOfDefect(pinned + NewFolder() + "/hunt").out,
              testing::ContainsRegex("Shrink more: [^\n]*--no-faults hold"));
}

// Unshrunk runs are the longest findings that these protocols have.
TEST(FindingText, OfALongRunIsFoldedAndShowsALoopOnce) {
  for (const char* defect : {"vsr --defect never-catches-up", "vsr --defect longest-log-wins",
                             "raft --defect compares-term-and-index-apart"}) {
    for (int seed = 1; seed <= 3; ++seed) {
      const std::string out =
          HuntOfDefect(std::string(defect) + " --no-shrink --replicas 7", seed).out;
      // Each crash keeps its row.
      const std::string rest = std::regex_replace(PartOf(out, "VIOLATION", "Found by"),
                                                  std::regex("\n  ! .* crashes.*"), "");
      EXPECT_LE(std::ranges::count(rest, '\n'), 250) << out;
      const std::string loop = PartOf(out, "These steps repeat", "Not shown");
      EXPECT_LE(std::ranges::count(loop, '\n'), 35) << out;
    }
  }
}

TEST(FindingText, SaysWhereTheRestIs) {
  const std::string hunt = "abd --defect phases-confused";
  const std::string whole = HuntOfDefect(hunt + " --whole").out;
  EXPECT_THAT(HuntOfDefect(hunt).out,
              testing::ContainsRegex("Not shown: [^\n]* --whole has them, and all fields"));
  const std::string kept = HuntOfDefect(hunt + " --out " + NewFolder() + "/hunt").out;
  std::smatch file;
  ASSERT_TRUE(std::regex_search(kept, file, std::regex(" (/.*) has them")));
  const std::string table = PartOf(whole, "    step ", " steps.\n");
  ASSERT_NE(table, "");
  EXPECT_THAT(TextOf(file[1].str()), testing::HasSubstr(table));
}

TEST(FindingText, ShowsTheStepWhoseWritesACrashLoses) {
  const std::string out = HuntOfDefect("raft --defect answers-vote-before-it-is-durable").out;
  std::smatch lost;
  ASSERT_TRUE(
      std::regex_search(out, lost, std::regex("crashes.* loses the writes of steps? ([0-9]+)")))
      << out;
  EXPECT_THAT(out, testing::ContainsRegex("\n[ !]+" + lost[1].str() +
                                          " [^\n]*(\n     +[^\n]*)?(\n     +[^\n]*)?writes term"));
}

// The sum of the numbers that the first group of `pattern` matches.
std::uint64_t SumOf(const std::string& text, const std::string& pattern) {
  std::uint64_t sum = 0;
  const std::regex regex(pattern);
  for (std::sregex_iterator at(text.begin(), text.end(), regex), end; at != end; ++at)
    sum += std::stoull(std::regex_replace((*at)[1].str(), std::regex(","), ""));
  return sum;
}

// What a printed timeline has, read from its text alone.
struct PrintedTimeline {
  explicit PrintedTimeline(const std::string& out) {
    const std::regex row("^  ([ !x]) +([0-9]+) +([0-9.]+ )?[rc][0-9]+ .*");
    const std::size_t head = out.rfind('\n', out.find("    step ")) + 1;
    const std::string table = out.substr(head, out.find("\n\n", head) - head);
    const std::size_t event_column = table.find("event");
    const std::size_t state_column = table.substr(0, table.find('\n')).find("state");
    std::istringstream lines(table);
    std::smatch match;
    bool is_of_step = false;
    for (std::string line; std::getline(lines, line);) {
      const bool continues = line.find_first_not_of(' ') >= event_column;
      is_of_step = continues ? is_of_step
                             : std::regex_match(line, match, row) &&
                                   line.find(" crashes") != event_column - 1;
      if (is_of_step) {
        if (!continues) steps.push_back(std::stoull(match[2]));
        const bool shares_line =
            state_column < line.size() && line.substr(state_column - 2, 2) == "  ";
        const std::string event = line.substr(0, shares_line ? state_column : line.size());
        events[steps.back()] += " " + std::string(absl::StripAsciiWhitespace(event));
        // The row of an operation's result has its input in the state column.
        if (shares_line && line.substr(state_column).starts_with("on "))
          events[steps.back()].insert(0, line.substr(state_column));
      } else if (line.starts_with("  !")) {
        ++faults_between_steps;
        crashes += line.find(" crashes") != std::string::npos ? 1U : 0U;
      } else if (line.starts_with("  Not shown")) {
        routine = SumOf(line, "([0-9,]+) boot");
        counted_steps = routine + SumOf(line, "([0-9,]+) [a-z]+ step");
        counted_faults = SumOf(line, "([0-9,]+) fault");
      }
    }
  }

  std::uint64_t LossesOf(std::uint64_t step) const {
    static const std::regex loss(
        "((?:[rc][0-9]+ )+)never gets? (?:it|the duplicate|the original): (?!the sender)");
    const std::string& text = events.at(step);
    std::uint64_t losses = 0;
    for (std::sregex_iterator at(text.begin(), text.end(), loss), end; at != end; ++at)
      losses += static_cast<std::uint64_t>(std::ranges::count((*at)[1].str(), ' '));
    return losses;
  }
  std::uint64_t Losses() const {
    std::uint64_t losses = 0;
    for (const std::uint64_t step : steps) losses += LossesOf(step);
    return losses;
  }
  std::uint64_t Faults() const {
    static const std::regex timing(", (early|late|delayed|duplicate)\\b");
    std::uint64_t faults = faults_between_steps + Losses();
    for (const auto& [step, text] : events) faults += std::regex_search(text, timing) ? 1U : 0U;
    return faults;
  }

  std::vector<std::uint64_t> steps;
  std::map<std::uint64_t, std::string> events;  // by step
  std::uint64_t faults_between_steps = 0;
  std::uint64_t crashes = 0;
  std::uint64_t routine = 0;
  std::uint64_t counted_steps = 0;
  std::uint64_t counted_faults = 0;
};

class AccountingTest : public testing::TestWithParam<const char*> {};

// The trace of the same run says what there is to show.
TEST_P(AccountingTest, EachStepAndFaultIsPrintedOrCounted) {
  const std::string trace = NewFolder() + "/run.jsonl";
  const std::string options = std::string(" --events 300 --protocol ") + GetParam();
  int failing = 0;
  std::uint64_t folded = 0;
  std::uint64_t all_losses = 0;
  for (int seed = 1; seed <= 1000 && failing < 3; ++seed) {
    const std::string replay = "replay " + std::to_string(seed) + options;
    const Result brief = Stampede(replay);
    if (brief.code != 1) continue;
    ++failing;
    const PrintedTimeline whole(Stampede(replay + " --whole --trace " + trace).out);
    std::vector<std::uint64_t> steps;
    std::uint64_t losses = 0;
    std::uint64_t restarts = 0;
    std::istringstream lines(TextOf(trace));
    for (std::string line; std::getline(lines, line);) {
      const Json event = *ParseJson(line);
      if (event.contains("effects")) steps.push_back(event["step"]);
      losses += event.contains("lost") || event.contains("drop") ? 1U : 0U;
      const std::string name = event.value("name", "");
      restarts += name.starts_with("boot#") && !name.starts_with("boot#1 ") ? 1U : 0U;
    }
    EXPECT_EQ(whole.steps, steps) << replay;
    EXPECT_EQ(whole.Losses(), losses) << replay;
    EXPECT_GE(whole.crashes, restarts) << replay;

    const PrintedTimeline shown(brief.out);
    EXPECT_EQ(shown.steps.size() + shown.counted_steps, steps.size()) << replay;
    EXPECT_EQ(shown.Faults() + shown.counted_faults, whole.Faults()) << replay;
    EXPECT_EQ(shown.crashes, whole.crashes) << replay;
    folded += shown.counted_steps - shown.routine;
    all_losses += losses;
  }
  EXPECT_GE(failing, 3);
  EXPECT_GT(folded, 0U);
  EXPECT_GT(all_losses, 0U);
}

INSTANTIATE_TEST_SUITE_P(Shipped, AccountingTest,
                         testing::Values("vsr --defect restarts-empty",
                                         "vsr --defect never-catches-up",
                                         "raft --defect acknowledges-whole-log",
                                         "abd --defect restarts-empty"));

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
