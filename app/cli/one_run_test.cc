// A finding is one run, the shrunk one, in every command that shows it.
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/findings/finding_report.h"
#include "tests/command.h"

namespace stampede {
namespace {

using testing::HasSubstr;

const std::string kTruncates = " --defect transfer-truncates-log --replicas 3,5,7";
// Its origin has seven replicas.
const std::string kHuntOfOneRun = "hunt vsr --seed 1 --runs 27..28 --jobs 1" + kTruncates;

std::string MatchIn(const std::string& text, const std::string& pattern) {
  std::smatch match;
  EXPECT_TRUE(std::regex_search(text, match, std::regex(pattern))) << pattern << "\n" << text;
  return match[1];
}
std::string CommandAfter(const std::string& label, const std::string& text) {
  return MatchIn(text, label + "[^\n]*?stampede ([^\n]*)");
}
// The violation and where it is seen.
std::string HeadOf(const std::string& text) {
  const std::size_t begin = std::min(text.find("VIOLATION"), text.size());
  return text.substr(begin, text.find(" of virtual time\n", begin) - begin);
}
Json LastJsonOf(const Result& result) {
  return *ParseJson(result.out.substr(result.out.rfind('\n', result.out.size() - 2) + 1));
}

TEST(RecordedRun, IsTheSameIfClocksJumpAsTheirRatesChange) {
  const std::string file = NewFolder() + "/run.json";
  for (int seed = 1; seed <= 20; ++seed) {
    const Result run = Stampede("replay " + std::to_string(seed) + " --scenario " + file +
                                " --strategy swarm --fault-rate clock-drift=0.9,clock-jump=0.05");
    const Result again =
        Stampede("replay " + file + " --until " + MatchIn(run.out, "No violation in ([0-9]+)"));
    EXPECT_EQ(MatchIn(again.out, "Fingerprint(.*)"), MatchIn(run.out, "Fingerprint(.*)")) << seed;
  }
}

class OneRun : public testing::TestWithParam<const char*> {};

TEST_P(OneRun, IsWhatThePrintedCommandsShowAndSave) {
  const std::string folder = testing::TempDir() + "/one_run_" + std::to_string(getpid());
  std::filesystem::remove_all(folder);
  const Result hunt =
      Stampede(kHuntOfOneRun + std::regex_replace(GetParam(), std::regex("DIR"), folder));
  ASSERT_THAT(HeadOf(hunt.out), HasSubstr("seen after step"));
  const std::string replay = CommandAfter("Replay it:", hunt.out);
  const Result replayed = Stampede(replay);
  EXPECT_EQ(replayed.code, 1) << replayed.err;
  EXPECT_EQ(HeadOf(replayed.out), HeadOf(hunt.out));
  const std::string origin = hunt.out.find("which you get without --shrunk") == std::string::npos
                                 ? CommandAfter("Original:", hunt.out)
                                 : std::regex_replace(replay, std::regex(" --shrunk"), "");
  EXPECT_EQ(MatchIn(Stampede(origin).out, "seen after step ([0-9]+)"),
            MatchIn(hunt.out, "a run of ([0-9]+) steps"));

  EXPECT_EQ(Stampede(CommandAfter("Save a test:", hunt.out) + " --name t -o " + folder).code, 0);
  const Result saved = Stampede("replay " + folder + "/t.json");
  EXPECT_EQ(MatchIn(saved.out, "Fingerprint(.*)"), MatchIn(replayed.out, "Fingerprint(.*)"));

  std::ofstream(folder + "/script") << "continue\n";
  const std::string run = replay.substr(replay.find(' '));
  const std::string step = MatchIn(hunt.out, "seen after step ([0-9]+)");
  EXPECT_THAT(Stampede("debug" + run + " --script " + folder + "/script").out,
              HasSubstr(step + " steps"));
}

INSTANTIATE_TEST_SUITE_P(Options, OneRun,
                         testing::Values("", " --shrink-runs 30", " --shrink-for 20ms",
                                         " --out DIR/hunt --shrink-runs 3", " --corpus DIR/known"));

TEST(OneRunInAFolder, IsWhatStatusAndJunitDescribe) {
  const std::string folder = NewFolder();
  const Result hunt = Stampede(kHuntOfOneRun + " --out " + folder + "/hunt");
  const std::string summary = MatchIn(hunt.out, "VIOLATION.*\n  (.*)");
  ASSERT_THAT(TextOf(folder + "/hunt/findings.jsonl"), testing::Not(HasSubstr(summary)));
  const Result status = Stampede("status " + folder + "/hunt");
  EXPECT_THAT(status.out, HasSubstr(summary));
  EXPECT_EQ(HeadOf(Stampede(CommandAfter("Replay it:", status.out)).out), HeadOf(hunt.out));
  const Result merged = Stampede("merge --format junit " + folder + "/hunt -o " + folder + "/all");
  EXPECT_THAT(merged.out, HasSubstr(summary));
  EXPECT_THAT(CommandAfter("Replay it:", merged.out), HasSubstr("/all/groups/"));

  const Json totals = LastJsonOf(Stampede("status --format json " + folder + "/all"))["hunt"];
  EXPECT_GT(totals["shrink_seconds"], 0.0);
  EXPECT_GT(totals["seconds"], totals["shrink_seconds"]);
}

TEST(OneRunInACorpus, IsReplayedByTheHintOfTheNextHunt) {
  const std::string hunt = kHuntOfOneRun + " --corpus " + NewFolder();
  const Result first = Stampede(hunt);
  const Result replayed = Stampede(CommandAfter("Replay it:", Stampede(hunt).out));
  EXPECT_EQ(replayed.code, 1);
  EXPECT_EQ(HeadOf(replayed.out), HeadOf(first.out));
}

TEST(OneRunThatIsStuck, EndsSoonButIsJudgedByTheWholeBound) {
  const std::string file = NewFolder() + "/stuck.json";
  ASSERT_EQ(Stampede("shrink 6315411525000381246 --protocol raft --defect "
                     "pre-candidate-keeps-its-leader -o " +
                     file)
                .code,
            1);
  const Result stuck = Stampede("replay " + file);
  EXPECT_LT(std::stoi(MatchIn(stuck.out, "seen after step ([0-9]+)")), 2'000);
  EXPECT_THAT(stuck.out, HasSubstr("These steps repeat"));
  EXPECT_THAT(stuck.out, HasSubstr("it is still stuck at 30."));

  Json fixed = *ParseJson(TextOf(file));
  fixed.erase("defect");
  fixed["finding"]["stuck_after"] = "1ms";  // too short for correct code
  std::ofstream(file) << fixed;
  EXPECT_EQ(Stampede("replay " + file).code, 0);
}

TEST(OneRunThatIsStuck, HasATraceThatIsJudgedByTheWholeBoundToo) {
  const std::string file = NewFolder() + "/stuck";
  Stampede(
      "shrink 6315411525000381246 --protocol raft --defect pre-candidate-keeps-its-leader -o " +
      file + ".json");
  ASSERT_EQ(Stampede("replay " + file + ".json --trace " + file + ".jsonl").code, 1);
  const Result replayed = Stampede("replay " + file + ".jsonl");
  EXPECT_THAT(replayed.out, HasSubstr("Every step matches the trace"));
  EXPECT_THAT(replayed.out, HasSubstr("it is still stuck at 30."));
}

TEST(StuckFinding, FailsInEveryCommandThatJudgesIt) {
  const std::string folder = NewFolder();
  const std::string hunt = "hunt vsr --defect never-catches-up --seed 1 --jobs 1 --shrink-runs 100";
  const Result first =
      Stampede(hunt + " --whole --corpus " + folder + "/known --out " + folder + "/hunt");
  ASSERT_THAT(first.out, HasSubstr("it is still stuck at"));
  const std::string replay = CommandAfter("Replay it:", first.out);
  const std::string story = replay.substr(replay.find(' '));
  const Result replayed = Stampede(replay + " --whole --scenario " + folder + "/recorded.json");
  EXPECT_EQ(replayed.code, 1);
  EXPECT_EQ(HeadOf(replayed.out), HeadOf(first.out));
  EXPECT_EQ(Stampede("run" + story).code, 0) << "it expects its violation";
  EXPECT_THAT(Stampede("corpus list " + folder + "/known").out, HasSubstr("still fails"));
  EXPECT_EQ(Stampede("save" + story + " --name t -o " + folder).code, 0);
  EXPECT_EQ(Stampede("run --search none " + folder + "/t.json").code, 1);

  const Result recorded = Stampede("replay " + folder + "/recorded.json");
  EXPECT_THAT(recorded.out, HasSubstr("not converged 30s"));
  EXPECT_THAT(recorded.out, testing::Not(HasSubstr("does not guarantee")));
}

TEST(OverviewOfAHunt, CountsEachFailingRunAndHasOneFindingForEachRow) {
  const std::string folder = NewFolder();
  const Result hunt = Stampede("hunt vsr --seed 1 --runs 60 --keep-going --shrink-runs 10 --out " +
                               folder + kTruncates + " --format json");
  std::map<std::string, std::uint64_t> expected;  // runs, by invariant, kind and handler
  std::istringstream lines(TextOf(folder + "/findings.jsonl"));
  for (std::string line; std::getline(lines, line);) {
    const Json violation = (*ParseJson(line))["outcome"]["violation"];
    ++expected[violation.value("invariant", "") + ": " + violation.value("kind", "") + " " +
               violation.value("handler", "")];
  }
  const Json overview = LastJsonOf(hunt)["hunt"]["overview"];
  std::map<std::string, std::uint64_t> counted;
  for (const Json& row : overview) {
    for (const Json& place : row["places"])
      counted[row.value("failure", "") + " " + place.value("input", "")] += place.value("runs", 0u);
  }
  EXPECT_EQ(counted, expected);
  EXPECT_GT(expected.size(), overview.size());
  EXPECT_EQ(std::ranges::count(hunt.out, '\n'), std::ssize(overview) + 1);
  EXPECT_EQ(LastJsonOf(Stampede("status --format json " + folder))["hunt"]["overview"], overview);
}

TEST(Rerun, SaysHowManyRunsStillFailAndShrinksOne) {
  const std::string folder = NewFolder();
  const Result hunt =
      Stampede("hunt vsr --seed 1 --runs 40 --keep-going --no-shrink --out " + folder + kTruncates);
  EXPECT_THAT(hunt.err, testing::ContainsRegex("run [0-9]+ violates [a-z-]+, with run seed"));
  const std::string failing = MatchIn(hunt.out, "([0-9]+) runs violate");
  const std::string rerun = CommandAfter("After a fix", hunt.out);
  const Result same = Stampede(rerun + " --shrink-runs 50");
  EXPECT_EQ(same.code, 1) << same.err;
  EXPECT_THAT(same.out, HasSubstr(failing + " of " + failing + " still fail."));
  EXPECT_EQ(HeadOf(Stampede(CommandAfter("Replay it:", same.out)).out), HeadOf(same.out));

  const Result fixed = Stampede(rerun + " --defect none");
  EXPECT_EQ(fixed.code, 0) << fixed.err;
  EXPECT_THAT(fixed.out, HasSubstr("0 of " + failing + " still fail."));
  EXPECT_THAT(fixed.out, HasSubstr("Only a new hunt decides"));

  std::filesystem::remove(folder + "/findings.jsonl");
  EXPECT_EQ(Stampede(rerun).code, 2);
}

// Its runs have a liveness bound that a scenario cannot state: it stands for the protocol's own.
class UnrecordableRuns final : public SeededRuns {
 public:
  std::unique_ptr<RunWorker> NewWorker() const override { return nullptr; }
  RunSpec SpecOf(std::uint64_t seed) const override {
    RunSpec spec = runs_->SpecOf(seed);
    spec.settings.liveness_bound = kLeastLivenessBound;
    return spec;
  }
  std::unique_ptr<Adversary> AdversaryOf(std::uint64_t seed) const override {
    return runs_->AdversaryOf(seed);
  }
  const ProtocolDriver& protocol() const override { return runs_->protocol(); }

 private:
  const std::unique_ptr<SeededRuns> runs_ =
      *(*Shipped().Find("raft"))->Open({.defect = "pre-candidate-keeps-its-leader"});
};

TEST(ScenarioThatDoesNotRepeatItsRun, IsCalledABugInStampedeAndLeavesTheTrace) {
  const UnrecordableRuns runs;
  FindingReportOptions options;
  options.shrink = ShrinkLimits{.runs = 0};
  options.replay_command = [](std::uint64_t) { return "replay"; };
  const auto report = ReportFinding({0, runs.Record(6315411525000381246, {})}, runs, options);
  ASSERT_TRUE(report.ok()) << report.status();
  EXPECT_THAT(ShowFinding(*report), HasSubstr("This is a bug in Stampede"));
  EXPECT_THAT(Stampede("replay " + report->trace_file).out, HasSubstr("Every step matches"));
  std::filesystem::remove(report->trace_file);
}

}  // namespace
}  // namespace stampede
