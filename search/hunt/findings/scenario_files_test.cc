// `stampede run`: what a failure says of the protocol's promises, and the traces that it writes.
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/substitute.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/trace.h"
#include "stampede/replay/trace_check.h"
#include "tests/command.h"

namespace stampede {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string WriteScenarioFile(const std::string& file, const std::string& head,
                              const std::string& steps, const std::string& expect = R"("pass")") {
  std::ofstream(file) << "{" << head << R"(, "steps": [)" << steps << R"(], "expect": )" << expect
                      << "}";
  return file;
}

struct PromiseCase {
  std::string head;
  std::string steps;
  std::string says;  // "": nothing about promises
};

void ExpectFailuresSay(const std::vector<PromiseCase>& cases, const std::string& last_step) {
  const std::string file = NewFolder() + "/scenario.json";
  for (const auto& [head, steps, says] : cases) {
    const Result result =
        Stampede("run --in-process " +
                 WriteScenarioFile(file, head, R"({"run": "20ms"}, )" + steps + ", " + last_step));
    EXPECT_EQ(result.code, 1) << steps << result.out;
    const auto about_promises = testing::ContainsRegex(
        "promises|is declared to survive|does not guarantee|guarantees|protocol's fault model");
    EXPECT_THAT(result.out,
                says.empty() ? testing::Matcher<std::string>(Not(about_promises)) : HasSubstr(says))
        << steps;
  }
}

const std::string kRaftHead = R"("protocol": "raft")";

TEST(Promises, AFailureNamesTheFaultThatGoesBeyondThem) {
  const std::string fragile = kRaftHead + R"(, "options": {"disks_fail": true})";
  const std::string leased = kRaftHead + R"(, "options": {"reads": "lease"})";
  const auto restart = [](const std::string& loss) {
    return R"({"crash": "r1", "loss": ")" + loss + R"(", "for": "1ms"}, {"run": "2ms"})";
  };
  ExpectFailuresSay(
      {{kRaftHead, restart("everything"),
        R"(r1 restarts at 21.000 ms after the loss "everything" of its disk (it survives that with the option disks_fail = true))"},
       {kRaftHead, restart("corrupted"), "the loss \"corrupted\""},
       {kRaftHead, restart("torn"), ""},
       {kRaftHead, R"({"crash": "r1", "loss": "everything"})", ""},
       {fragile, restart("corrupted"), ""},
       {fragile, restart("stale"), "the loss \"stale\""},
       {kRaftHead, R"({"crash": "r1"}, {"crash": "r2"})", "{r1 r2} are down permanently"},
       {kRaftHead, R"({"crash": "r1"}, {"crash": "r2"}, {"restart": "r1"})", ""},
       {fragile, R"({"crash": "r1"}, {"crash": "r2"}, {"restart": "r1"})",
        "{r1 r2} are down or recovering"},
       {kRaftHead, R"({"clock-jump": "r2", "by": "401ms"})", "the clock of r2 jumps by 401ms"},
       {kRaftHead, R"({"clock-jump": "r2", "by": "400ms"})", ""},
       {leased, R"({"clock-drift": "r0", "rate": 900000})", "drifts at the rate 900000"},
       {leased, R"({"clock-drift": "r0", "rate": 1050000})", ""},
       {leased, R"({"fire": "election r1"})", "as after a jump of its clock"},
       {kRaftHead, R"({"fire": "election r1"})", ""},
       {kRaftHead, R"({"clock": "r0", "reads": 5})", "the clock of r0 is set back"},
       {kRaftHead + R"(, "clock_offset_max": "2s")", R"({"run": "1ms"})", "clocks start up to 2s"},
       {kRaftHead, R"({"partition": [["r0"], ["r1"], ["r2"]], "for": "ever"})", ""}},
      R"({"check": "r0.term == 99"})");
}

TEST(Promises, AWaitThatFailsNamesTheFaultsUnderWhichNoProgressIsPromised) {
  ExpectFailuresSay(
      {{kRaftHead, R"({"pause": ["r1", "r2"], "for": "ever"}, {"heal": "all"})",
        R"(does not guarantee progress here: these faults are permanent: [{"pause":)"},
       {kRaftHead, R"({"cut": "c0<->*"}, {"invoke": "put a 1"})", "c0 is cut off from {r0}"},
       {kRaftHead + R"(, "network": {"latency": "90ms"})", R"({"run": "1ms"})", "two round trips"},
       {kRaftHead, R"({"pause": "r2", "for": "ever"})", ""}},
      R"({"until": "r0.term == 99", "within": "5ms"})");
}

TEST(Promises, AScenarioBeyondThemMayPass) {
  const Result result =
      Stampede("run " + WriteScenarioFile(NewFolder() + "/scenario.json", kRaftHead,
                                          R"({"clock-jump": "r2", "by": "5s"}, {"run": "1ms"})"));
  EXPECT_EQ(result.code, 0) << result.out;
}

TEST(BoundsOnLeaders, JudgeAScenarioOnlyIfItAsksOrExpectsTheirViolation) {
  const std::string folder = NewFolder();
  const std::string trace = folder + "/run.trace.jsonl";
  // Each change of the primary doubles the wait for the next one.
  std::string steps;
  for (int view = 0; view < 9; ++view) {
    steps += absl::Substitute(R"({"pause": "r$0"}, {"until": "r$1 is primary"}, {"resume": "r$0"},
        {"invoke": "append k v"}, {"until": "clients done"}, {"run": "250ms"}, )",
                              view % 3, (view + 1) % 3);
  }
  steps += R"({"crash": "r0"}, {"until": "any is primary"})";
  const auto run = [&](const std::string& more, const std::string& expect) {
    const std::string head = R"("protocol": "vsr", "defect": "backoff-never-reset")" + more;
    return Stampede("run --trace " + trace + " " +
                    WriteScenarioFile(folder + "/scenario.json", head, steps, expect));
  };
  EXPECT_EQ(run("", R"("pass")").code, 0);
  EXPECT_EQ(Stampede("replay " + trace).code, 0);
  EXPECT_EQ(run("", R"({"violation": "failover"})").code, 0);
  EXPECT_THAT(run(R"(, "bounds_on_leaders": true)", R"("pass")").out,
              HasSubstr("failover was violated"));
  EXPECT_EQ(Stampede("replay " + trace + " --scenario " + folder + "/recorded.json").code, 1);
  EXPECT_THAT(TextOf(folder + "/recorded.json"), HasSubstr(R"("bounds_on_leaders": true)"));
  EXPECT_EQ(Stampede("run " + folder + "/recorded.json").code, 0);
  EXPECT_THAT(
      Stampede("run " + WriteScenarioFile(folder + "/abd.json",
                                          R"("protocol": "abd", "bounds_on_leaders": true)", ""))
          .out,
      HasSubstr("declares no BoundsOfLeaders"));
}

// The trace of a client that appends `count` values. `last` is the last of them.
std::string TraceOfAppends(const std::string& folder, const std::string& head, int count,
                           const std::string& last = "z") {
  std::string steps;
  for (int i = 1; i <= count; ++i) {
    steps += R"({"invoke": "append k )" + (i < count ? std::to_string(i) : last) +
             R"("}, {"until": "clients done"}, )";
  }
  const std::string trace = folder + "/" + std::to_string(count) + last + ".trace.jsonl";
  const Result result =
      Stampede("run --states --trace " + trace + " " +
               WriteScenarioFile(folder + "/appends.json", head, steps + R"({"run": "1ms"})"));
  EXPECT_EQ(result.code, 0) << result.out;
  return trace;
}

TEST(TracesOfRuns, GrowAsTheRunDoes) {
  const std::string folder = NewFolder();
  for (const std::string& head :
       {kRaftHead, std::string(R"("protocol": "vsr", "options": {"recovery": "durable-log"})")}) {
    const std::size_t few = TextOf(TraceOfAppends(folder, head, 30)).size();
    const std::string many = TraceOfAppends(folder, head, 120);
    EXPECT_LT(TextOf(many).size(), few * 9 / 2) << head;
    EXPECT_THAT(Stampede("replay " + many).out, HasSubstr("Every step matches the trace"));
  }
}

TEST(TracesOfRuns, GiveDiffAndReplayTheWholeOfALog) {
  const std::string folder = NewFolder();
  const std::string trace = TraceOfAppends(folder, kRaftHead, 12);
  const Result diff =
      Stampede("diff --lines 99 " + trace + " " + TraceOfAppends(folder, kRaftHead, 12, "y"));
  EXPECT_THAT(diff.out,
              HasSubstr(R"(/write/log/entries/12/operation: A "append k z", B "append k y")"));
  const std::string text = TextOf(trace);
  const std::size_t steps = ParseTrace(text, (*Shipped().Find("raft"))->vocabulary())->steps.size();
  std::size_t longest = 0;
  for (std::size_t step = steps - 10; step <= steps; ++step) {
    const Json state = (*ParseJson(StepLine(text, step)))["state"];
    if (state.contains("log")) longest = std::max(longest, state["log"]["entries"].size());
  }
  EXPECT_EQ(longest, 13u);
}

TEST(TracesOfRuns, ThatAReplayWouldRefuseAreNotWrittenWithoutAWord) {
  const std::string text = TextOf(TraceOfAppends(NewFolder(), kRaftHead, 1));
  const auto complaint = [](const std::string& trace, std::size_t most_bytes) {
    std::ostringstream file;
    internal::TraceCheck check(file, (*Shipped().Find("raft"))->vocabulary(), most_bytes);
    *check.stream() << trace;
    EXPECT_EQ(file.str(), trace);
    return std::string(check.Finish("a.jsonl").message());
  };
  EXPECT_EQ(complaint(text, text.size()), "");
  EXPECT_THAT(complaint(text, text.size() - 1),
              HasSubstr("a.jsonl was written, but cannot be replayed: it has "));
  std::string twice = text;
  twice.insert(twice.find("\"role\":"), "\"role\":1,");
  EXPECT_THAT(complaint(twice, twice.size()), HasSubstr("the key 'role' stands twice"));
}

}  // namespace
}  // namespace stampede
