// Scenarios against real protocols: any run can be written down as one, and comes back the same.
#include "stampede/scenarios/scenario.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sstream>
#include <string>

#include "stampede/protocols/shipped.h"

namespace stampede {
namespace {

const ProtocolDriver& RunnerOf(const std::string& protocol) {
  static const auto& protocols = *new ProtocolRegistry(ShippedProtocols());
  return **protocols.Find(protocol);
}

struct RunAsScenario {
  RunOutcome outcome;
  scenario::Scenario scenario;
};

RunAsScenario RecordDefect(const ProtocolDriver& runner, std::uint64_t seed,
                           const std::string& defect) {
  RunChoices choices;
  choices.defect = defect;
  choices.fault_events = 400;
  RunAsScenario recorded;
  RunOutputs outputs;
  outputs.scenario = &recorded.scenario;
  recorded.outcome = (*runner.Open(choices))->Record(seed, outputs);
  return recorded;
}

// A run, as a scenario, as text, as a scenario again, run: the same run. And the trace of that
// replays.
TEST(Scenario, EveryRunIsAScenarioThatMakesItAgain) {
  const std::pair<const char*, const char*> runs[] = {
      {"vsr", ""},
      {"vsr", "start-view-keeps-tail"},
      {"vsr", "stalled-primary-silent"},
      {"vsr", "never-catches-up"},
      {"abd", ""},
      {"abd", "restarts-empty"},
  };
  for (std::uint64_t seed = 1; seed <= 90; ++seed) {
    const auto& [protocol, defect] = runs[seed % 6];
    const ProtocolDriver& runner = RunnerOf(protocol);
    const RunAsScenario recorded = RecordDefect(runner, seed, defect);
    const std::string text = WriteScenario(recorded.scenario, runner.vocabulary(), "");
    const auto scenario = ParseScenario(text, runner.vocabulary());
    ASSERT_TRUE(scenario.ok()) << scenario.status() << "\n" << text;
    ASSERT_EQ(*scenario, recorded.scenario) << text;
    std::ostringstream trace;
    scenario::Scenario recorded_again;
    RunOutputs outputs;
    outputs.trace = &trace;
    outputs.scenario = &recorded_again;
    const auto result = runner.RunScenario(*scenario, false, outputs);
    ASSERT_TRUE(result.ok()) << result.status();
    EXPECT_EQ(result->stuck, "") << seed;
    EXPECT_EQ(result->run.steps, recorded.outcome.steps) << seed;
    EXPECT_EQ(result->run.fingerprint, recorded.outcome.fingerprint) << seed;
    EXPECT_EQ(result->run.violation, recorded.outcome.violation) << seed;
    EXPECT_EQ(Disagreement(scenario->expect, *result), "");

    const auto replayed = runner.Replay(trace.str(), {}, {});
    ASSERT_TRUE(replayed.ok()) << replayed.status();
    EXPECT_EQ(replayed->difference, "") << seed;
    EXPECT_EQ(replayed->outcome.fingerprint, recorded.outcome.fingerprint) << seed;
    EXPECT_EQ(replayed->outcome.violation, recorded.outcome.violation) << seed;

    const auto once_more = runner.RunScenario(recorded_again, false, {});
    ASSERT_TRUE(once_more.ok()) << once_more.status();
    EXPECT_EQ(once_more->run.fingerprint, recorded.outcome.fingerprint) << seed;
    if (HasFailure()) break;
  }
}

// A check that gave up has not said that all is well.
TEST(Scenario, DoesNotPassWhereACheckGaveUp) {
  ScenarioResult result;
  EXPECT_EQ(Disagreement({}, result), "");
  result.run.undecided = true;
  EXPECT_THAT(Disagreement({}, result), testing::HasSubstr("gave up"));
}

scenario::Expectation ExpectationThatSays(const std::string& invariant, const std::string& says) {
  const Json file = {{"protocol", "vsr"},
                     {"steps", Json::array()},
                     {"expect", {{"violation", invariant}, {"says", says}}}};
  return ParseScenario(JsonLine(file), RunnerOf("vsr").vocabulary()).value().expect;
}

TEST(Scenario, SaysMayQuoteAnyPartOfAnEarlierMessageButNothingElse) {
  const struct {
    std::string kind;
    std::string today;
    std::vector<std::string> earlier;
    std::vector<std::string> others;
  } cases[] = {
      {"not-linearizable",
       "c1: get x returned 5, which is not linearizable",
       {"the response to c1 is not linearizable", "its get x, was answered 5",
        "the operation \"get x\" was answered 5",
        "c1 got an answer that no order of the operations gives"},
       {"the response to c2 is not linearizable", "its get y, was answered 5", "was answered 6",
        "c1 got an answer that repeats an id", "no single log gives", "hello"}},
      {"invented-value",
       "c0: read returned 9, which contains an invented value",
       {"c0 got an answer that holds something invented",
        "the response to c0 contains an invented value"},
       {"no order of the operations gives", "c0 is not linearizable"}},
      {"replaced-operation",
       "r1 executed two different operations at log index 4",
       {"r1 executed another operation 4 than it did earlier"},
       {"r1 executed another operation 5 than it did earlier", "got an answer"}},
      {"",
       "r0 executed two different commands at log index 7",
       {"r0 now and r0 earlier execute different commands at place 7"},
       {"commands at place 8", "r1 now and r1 earlier"}},
      {"deadline",
       "c0 has no response 30s after healing",
       {"30s of virtual time after everything healed"},
       {"10s of virtual time", "after all but lasting faults ended"}},
      // A user's own message may have a phrase that ours have lost.
      {"", "the node read that page twice", {"the node read that page twice"}, {"final read"}},
  };
  for (const auto& [kind, today, earlier, others] : cases) {
    ScenarioResult result;
    result.run.violation = {"check", today, {"  c2: get y returned 6, which was stale"}, 0, {}, {}};
    result.run.violation->kind = kind;
    const auto matches = [&result](const std::string& says) {
      return Disagreement(ExpectationThatSays("check", says), result).empty();
    };
    for (const std::string& says : others) EXPECT_FALSE(matches(says)) << says;
    for (const std::string& whole : earlier) {
      for (std::size_t begin = 0; begin < whole.size(); begin = whole.find(' ', begin + 1)) {
        for (std::size_t end = whole.size(); end > begin && end != std::string::npos;
             end = whole.rfind(' ', end - 1)) {
          const std::string says = whole.substr(begin, end - begin);
          EXPECT_TRUE(matches(says) && matches(says.substr(1))) << "'" << says << "' of " << whole;
        }
      }
    }
  }
}

TEST(Scenario, SaysMatchesTheCurrentAndTheEarlierWording) {
  const ProtocolDriver& vsr = RunnerOf("vsr");
  const auto scenario = ParseScenario(R"({
    "version": 2, "protocol": "vsr", "defect": "paper-vote", "cluster": {"replicas": 5, "clients": 1},
    "steps": [
      {"invoke": "put x 1", "client": "c0"},
      {"run": "20ms"},
      {"cut": ["r0<->r1", "r0<->r2", "r0<->r4", "r1<->r2", "r1<->r4", "r2<->r4"], "for": "ever"},
      {"invoke": "get x", "client": "c0"}
    ],
    "expect": {"no_progress_within": "10s"}})",
                                      vsr.vocabulary());
  ASSERT_TRUE(scenario.ok()) << scenario.status();
  const auto result = vsr.RunScenario(*scenario, false, {});
  ASSERT_TRUE(result.ok()) << result.status();
  const auto disagreement = [&](const std::string& says) {
    return Disagreement(ExpectationThatSays(scenario->expect.violation, says), *result);
  };
  EXPECT_EQ(disagreement("c0 is waiting for a response to"), "");
  EXPECT_EQ(disagreement("c0 waits for the answer to"), "");
  EXPECT_EQ(disagreement("for the answer"), "");
  EXPECT_THAT(disagreement("steps bring about steps"), testing::HasSubstr("but it says"));
}

// How a scenario of VSR with these steps differs from passing.
std::string ComplaintAbout(const std::string& steps) {
  const ProtocolDriver& vsr = RunnerOf("vsr");
  const auto scenario =
      ParseScenario(R"({"protocol": "vsr", "cluster": {"replicas": 3, "clients": 1}, "steps": [)" +
                        steps + R"(], "expect": "pass"})",
                    vsr.vocabulary());
  if (!scenario.ok()) return std::string(scenario.status().message());
  return Disagreement({}, *vsr.RunScenario(*scenario, false, {}));
}

TEST(Scenario, SettlesOnlyAfterARestartThatIsDue) {
  const auto after_crash = [](const std::string& span, const std::string& condition) {
    return ComplaintAbout(R"({"crash": "r2", "for": ")" + span +
                          R"("}, {"invoke": "put k 7"}, {"settle": true}, {"check": ")" +
                          condition + "\"}");
  };
  EXPECT_EQ(after_crash("200ms", "r2 is up and r2 committed >= 1"), "");
  EXPECT_EQ(after_crash("45s", "r2 is up and r2 committed >= 1"), "") << "after the bound";
  EXPECT_EQ(after_crash("ever", "r2 is down"), "");
}

TEST(Scenario, FailsIfACheckWithATriggerFails) {
  for (const std::string trigger :
       {R"("at": "5ms")", R"("after": "heartbeat#1 r0")", R"("when": "r0 is primary")"}) {
    const auto check = [&](const std::string& view) {
      return ComplaintAbout("{" + trigger + R"(, "check": "r0", "is": {"view": )" + view +
                            R"(}}, {"run": "20ms"})");
    };
    EXPECT_EQ(check("0"), "") << trigger;
    EXPECT_THAT(check("7"), testing::StartsWith("line 1, step 1 failed: r0")) << trigger;
  }
}

TEST(Scenario, MakesItsChecksAfterHealingTwice) {
  const std::string heal = R"({"heal": "all"}, {"heal": "all"}, )";
  EXPECT_EQ(ComplaintAbout(heal + R"({"check": "r0", "is": {"view": 0}})"), "");
  EXPECT_THAT(ComplaintAbout(heal + R"({"check": "r0", "is": {"view": 7}})"),
              testing::StartsWith("line 1, step 3 failed"));
}

TEST(Scenario, FailsIfAFaultComesAfterHealing) {
  for (const std::string fault :
       {R"({"pause": "r0"})", R"({"clock-jump": "r1", "by": "1s"})", R"({"hold": "Commit r0->r1"})",
        R"({"delay": "Commit r0->r1", "by": "1ms"})", R"({"drop": "Prepare r0->r1"})"}) {
    EXPECT_EQ(ComplaintAbout(fault + R"(, {"heal": "all"})"), "") << fault;
    EXPECT_THAT(ComplaintAbout(R"({"heal": "all"}, )" + fault),
                testing::HasSubstr("have already healed"))
        << fault;
  }
}

TEST(Scenario, FailsIfAWaitHasATrigger) {
  for (const std::string wait :
       {R"("run": "1ms")", R"("until": "r1 is primary")", R"("settle": true)"}) {
    EXPECT_THAT(ComplaintAbout(R"({"at": "5ms", )" + wait + R"(}, {"run": "20ms"})"),
                testing::HasSubstr("cannot have a trigger"))
        << wait;
  }
  EXPECT_EQ(ComplaintAbout(R"({"at": "5ms", "run": "0ms"}, {"run": "20ms"})"), "");
}

TEST(Scenario, RefusesSettleFalse) {
  EXPECT_THAT(ComplaintAbout(R"({"settle": false})"), testing::HasSubstr(R"(step 1, "settle")"));
}

TEST(Scenario, RefusesATimerOfAProtocolWithoutTimers) {
  const auto scenario = ParseScenario(
      R"({"protocol": "p", "cluster": {"replicas": 1, "clients": 0}, "steps": [{"fire": "x"}]})",
      {});
  EXPECT_THAT(std::string(scenario.status().message()), testing::HasSubstr("has no timers"));
}

}  // namespace
}  // namespace stampede
