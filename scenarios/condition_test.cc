// Conditions, `never`, given disks and chosen receivers, on our Raft; and the lines that errors
// name.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sstream>
#include <string>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/protocols/shipped.h"
#include "stampede/scenarios/internal/condition_watch.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

using testing::HasSubstr;

const ProtocolDriver& RaftDriver() {
  static const auto& protocols = *new ProtocolRegistry(ShippedProtocols());
  return **protocols.Find("raft");
}

std::string RaftScenario(const std::string& steps, const std::string& head = "") {
  return "{\"protocol\": \"raft\"," + head + "\n\"steps\": [\n" + steps +
         "\n], \"expect\": \"pass\"}";
}

// Why the scenario does not pass; "" if it does.
std::string FailureOfText(const std::string& text, const RunOutputs& outputs = {}) {
  const auto scenario = ParseScenario(text, RaftDriver().vocabulary());
  if (!scenario.ok()) return std::string(scenario.status().message());
  const auto result = RaftDriver().RunScenario(*scenario, false, outputs);
  return result.ok() ? Disagreement({}, *result) : std::string(result.status().message());
}
std::string FailureOfSteps(const std::string& steps, const std::string& head = "") {
  return FailureOfText(RaftScenario(steps, head));
}

// r0 has committed "put x 1" with r1, and r2 is down.
std::string FailureOfCheck(const std::string& condition) {
  return FailureOfSteps(
      R"({"run": "2ms"}, {"crash": "r2"}, {"invoke": "put x 1"}, {"run": "25ms"}, {"check": )" +
      JsonLine(Json(condition)) + "}");
}

TEST(Conditions, ANeverDoesNotPassThroughAValueThatCannotBe) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {R"(r0.log.entries contains {"term":1})", "must never hold"},
      {R"(r0.log == {"size":1})", "must never hold"},
      {R"(r0.log == {"sze":1})", "did you mean 'size'"},
      {"r0.log.entries contains 1", "it is an object"},
      {"received Vote r1->r2 with grantd == true", "Vote has no 'grantd'"},
      {"received Vote r1->r2 with granted == ture", "it is true or false"},
      {"r0.group.voters contains rr1", "a list of nodes"},
      {"r0.group.voters contains r11", "there is no r11"},
      {"r0.vote == r7", "there is no r7"}};
  const auto never = [](const std::string& condition) {
    return FailureOfSteps(R"({"run": "5ms"}, {"never": )" + JsonLine(Json(condition)) +
                          R"(}, {"run": "50ms"})");
  };
  for (const auto& [condition, says] : cases)
    EXPECT_THAT(never(condition), HasSubstr(says)) << condition;
  EXPECT_EQ(never(R"(r0.log.entries contains {"term":2})"), "");
  EXPECT_THAT(FailureOfCheck("not r0.term changes"), HasSubstr("a check sees a single moment"));
}

TEST(Conditions, AllMeansTheReplicasThatAreUp) {
  EXPECT_EQ(
      FailureOfSteps(
          R"({"run": "5ms"}, {"crash": "r0"}, {"until": "all.term changes", "within": "1s"})"),
      "");
}

TEST(Conditions, NoDiskLacksWhatWasCommittedBeforeItsTerm) {
  EXPECT_THAT(FailureOfSteps(R"({"run": "1ms"})", R"("disks": {"r0": {"log": [1, 2], "commit": 2},
      "r1": {"log": [1, 2], "term": 3}, "r2": {"log": [1, 3]}},)"),
              HasSubstr("the disk of r2 cannot be"));
}

TEST(Conditions, SayWhatHolds) {
  const std::vector<std::pair<std::string, bool>> cases = {
      {"r0 is leader", true},
      {"r1 is leader", false},
      {"r1 is follower", true},
      {"r2 is follower", false},
      {"r1 is not candidate", true},
      {"r0 is primary and r1 is backup", true},
      {"any is down", true},
      {"all are up", false},
      {"all are member", true},
      {"no replica is candidate", true},
      {"none is leader", false},
      {"not r0 is leader", false},
      {"r1 is leader or r0 is leader and r2 is down", true},
      {"r0 is leader or r1 is leader and r2 is up", true},
      {"r1 is leader and r2 is down or r2 is up", false},
      {"r1.log.size >= 2", true},
      {"r1.log.size>2", false},
      {"r1 commit == 2", true},
      {"all.commit == 2", true},
      {"any.commit < 2", false},
      {"r2.term == 1", false},
      {"r1.log == r0.log", true},
      {"r1.log.size != r0.commit", false},
      {"r1 term == r0 term", true},
      {"r1 last != 2", false},
      {"r1.vote == r0", true},
      {"r1.vote != null", true},
      {"c0.open == none", true},
      {"r1.role == follower", true},
      {"r1.role is not leader", true},
      {"r1.hears_leader == true", true},
      {"r0.lead.peers[1].match == 2", true},
      {"r0.log.entries.1.operation == put x 1", true},
      {"r0.log.entries.1.operation == \"put x 2\"", false},
      {"r0.log.entries.5.term == 1", false},
      {"r0.log.entries.size == 2", true},
      {"r0.sessions.0.request == 1", true},
      {"r0.sessions.size == 1", true},
      {"r0.group.voters contains r2", true},
      {"r0.group.voters == [\"r0\"]", false},
      {"reached operation-committed", true},
      {"reached leader elected and r0 is up", true},
      {"r1 reached leader-elected", false},
      {"reached vote refused, a leader is there", false},
      {"reached snapshot not needed or quiet", true},
      {"reached leader-elected twice", false},
      {"reached leader-elected again", false},
      {"sent Request c0->r0", true},
      {"sent AppendEntries r0->r1 3 times", true},
      {"sent RequestVote", false},
      {"received Reply *->c0 with result == ok", true},
      {"received AppendEntries r0->r1 with entries.size > 1", false},
      {"input c0#1", true},
      {"input boot#2 r2", false},
  };
  for (const auto& [condition, holds] : cases) {
    const std::string failure = FailureOfCheck(condition);
    EXPECT_THAT(failure, holds ? testing::Matcher<std::string>("") : HasSubstr("does not hold"))
        << condition;
    const auto parsed = ParseCondition(condition, RaftDriver().vocabulary());
    ASSERT_TRUE(parsed.ok()) << condition;
    const std::string shown = ShowCondition(*parsed, RaftDriver().vocabulary());
    EXPECT_TRUE(*parsed == ParseCondition(shown, RaftDriver().vocabulary()).value_or(Condition()))
        << shown;
  }
}

// Each of these would otherwise be false for ever, and pass as a `never`.
TEST(Conditions, NameTheWordsThatWouldFit) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"r1 is leadr",
       "did you mean 'leader'? It must be one of follower, pre-candidate, candidate, leader, "
       "primary"},
      {"c0 is leader", "a client cannot be 'leader'; one of up, down, waiting"},
      {"r1.trem == 9", "the state has no 'trem', did you mean 'term'?"},
      {"any.log.lenght == 9", "log has no 'lenght'; one of size, dropped, entries"},
      {"r1.term.x == 9", "term has no 'x': it is a number"},
      {"r1.log.entries.last.term == 9", "it is a list"},
      {"r1.role == laeder", "it is never 'laeder', did you mean 'leader'?"},
      {"r1.term == high", "it is a number, and cannot be compared"},
      {"r1.hears_leader == yes", "it is true or false"},
      {"r1.vote == 7", "it is a node"},
      {"r1.log > 3", "it is not a number"},
      {"r1.log == r0.lgo", "has no 'lgo'"},
      {"r1.log.entries.99.term == 9", "nothing was checked: r1.log.entries.99.term did not exist"},
      {"r2 is leader and r1.trem == 9", "has no 'trem'"},
      {"reached snapshot-instaled", "did you mean 'snapshot-installed'?"},
      {"received AppendEntries *->r1 with trem == 9", "AppendEntries has no 'trem'"},
      {"sent Vote *->r1 with granted == true", "write \"received\""},
      {"r7 is leader", "there is no r7"},
      {"r0 is up and r7.term == 1", "there is no r7"},
      {"r1 is leader r2", "expected \"and\", \"or\" or the end"},
      {"r1 is leader and", "expected a condition such as"},
      {"(quiet)", "cannot contain parentheses"},
  };
  for (const auto& [condition, says] : cases) {
    const std::string failure =
        FailureOfSteps(R"({"never": )" + JsonLine(Json(condition)) + R"(, "for": "30ms"})");
    EXPECT_THAT(failure, testing::AllOf(testing::StartsWith("line 3, step 1"), HasSubstr(says)))
        << condition;
  }
}

TEST(Conditions, NeverWatchesEveryStepFromItsOwnOn) {
  const std::string crash = R"({"crash": "r0"}, )";
  EXPECT_THAT(FailureOfSteps(R"({"never": "any is candidate"}, )" + crash + R"({"run": "1s"})"),
              HasSubstr("must never hold"));
  EXPECT_THAT(FailureOfSteps(crash + R"({"never": "any is leader", "for": "1s"})"),
              HasSubstr("must never hold"));
  EXPECT_EQ(FailureOfSteps(crash + R"({"never": "any is leader", "for": "40ms"}, {"run": "1s"})"),
            "");
  EXPECT_EQ(
      FailureOfSteps(R"({"never": "reached leader-elected or r0 term changes"}, {"run": "1s"})"),
      "");
  EXPECT_THAT(FailureOfSteps(crash + R"({"never": "any term changes", "for": "1s"})"),
              HasSubstr("must never hold"));
  EXPECT_THAT(FailureOfSteps(R"({"never": "r0 is leader"})"), HasSubstr("does already"));
  EXPECT_THAT(FailureOfSteps(R"({"run": "1ms"}, {"never": "r1 is leader"})"),
              HasSubstr("nothing was checked"));
  EXPECT_THAT(FailureOfSteps(R"({"at": "1s", "never": "r1 is leader"}, {"run": "1ms"})"),
              HasSubstr("never ran"));
}

TEST(Conditions, WaitForTheNextEventAndForBoots) {
  EXPECT_THAT(FailureOfSteps(R"({"until": "reached leader-elected again", "within": "1s"})",
                             R"("timers": "manual",)"),
              "");
  EXPECT_THAT(FailureOfSteps(
                  R"({"run": "1ms"}, {"until": "reached leader-elected again", "within": "1s"})"),
              HasSubstr("was not met"));
  EXPECT_THAT(FailureOfSteps(R"({"until": "r0 is follower", "within": "1s"})"),
              HasSubstr("now r0: leader, term 1"));
  EXPECT_THAT(FailureOfSteps(R"({"when": "r1.term changes", "check": "quiet"}, {"run": "1s"})"),
              HasSubstr("never ran"));
}

// Numbers, strings and truths of a state, with their paths.
void ListLeaves(const Json& json, const std::string& path,
                std::vector<std::pair<std::string, Json>>& leaves) {
  if (!json.is_structured()) return void(leaves.emplace_back(path, json));
  if (json.is_array()) leaves.emplace_back(path + ".size", json.size());
  for (const auto& [key, part] : json.items()) ListLeaves(part, path + "." + key, leaves);
}

// A condition skips most of a state. The whole state as JSON says what it must find.
TEST(Conditions, SeeTheFieldsThatTracesShow) {
  const ProtocolRegistry protocols = ShippedProtocols();
  int compared = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    const ProtocolDriver& protocol = **protocols.Find(seed % 3 == 0   ? "raft"
                                                      : seed % 3 == 1 ? "vsr"
                                                                      : "abd");
    RunOutputs outputs;
    outputs.until_step = 400;
    outputs.on_step = [&](const StepView& step, const CheckedRun& run) {
      if (step.crashed || step.step < run.slots().nodes()) return;
      std::vector<std::pair<std::string, Json>> leaves;
      ListLeaves(*ParseJson(StateOf(run, step.node)), step.node.ToString(), leaves);
      const auto& [path, value] = leaves[Below(Draw(seed, step.step), leaves.size())];
      for (const std::string relation : {" == ", " != "}) {
        internal::ConditionWatch watch(
            *ParseCondition(path + relation + JsonLine(value), protocol.vocabulary()),
            protocol.vocabulary(), {});
        watch.Begin(run);
        EXPECT_EQ(watch.Holds(run), relation == " == ")
            << path << relation << value << watch.error();
      }
      ++compared;
    };
    (*protocol.Open({}))->Record(seed, outputs);
  }
  EXPECT_GT(compared, 2'000);
}

TEST(ScenarioErrors, NameTheLine) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"{\"protocol\": \"raft\",\n\"clustr\": {}, \"steps\": [], \"expect\": \"pass\"}",
       "line 2: unknown key 'clustr', did you mean 'cluster'?"},
      {RaftScenario("// [a, b]\n{\"run\": \"1ms\"}, /* \"\n */\n{\"crash\": \"r1\",\n \"fro\": 1}"),
       "line 7, step 2: unknown key 'fro'"},
      {RaftScenario("{\"run\": \"1ms\"},\n{\"note\": \"\\\"}\",\n \"run\": 5}"),
       "line 5, step 2, \"run\": expected a span"},
      {RaftScenario("{\"run\": \"1ms\"},\n{\"run\": \"1ms\",\n \"run\": \"2ms\"}"),
       "line 5: the key 'run' stands twice"},
      {RaftScenario("{\"run\": \"1ms\"},\n{\"invoke\": \"pot x\"}"),
       "line 4, step 2, \"invoke\": there is no operation"},
      {RaftScenario("{\"run\": \"1ms\"},\n{\"restart\": \"r1\"}"),
       "line 4, step 2 failed: r1 is up"},
      {RaftScenario("", "\n\"options\": {\n\"bacth\": 1},"),
       "line 3, \"options\": unknown key 'bacth'"},
      {RaftScenario("", "\n\"defect\": \"x\","), "line 2, \"defect\": there is no 'x'"},
      {RaftScenario("", "\n\"knobs\": [\"x\"],"), "line 2: there is no knob 'x'"},
      {RaftScenario("{\"check\": \"r0\", \"is\": {\"log\": {\"sise\": 1}}}"),
       "line 3, step 1 failed: r0/log has no 'sise', did you mean 'size'?"},
  };
  for (const auto& [text, says] : cases)
    EXPECT_THAT(FailureOfText(text), testing::StartsWith(says)) << text;
}

TEST(GivenDisks, AreRefusedIfNoRunCouldLeaveThem) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {R"("r0": {"log": [2, 1]})", "never fall"},
      {R"("r0": {"term": 1, "log": [2]})", "its term is below"},
      {R"("r0": {"log": [1], "commit": 2})", "commits more entries than it holds"},
      {R"("r0": {"log": [1], "commit": 1})", "which only {r0} hold"},
      {R"("r0": {"log": [1, 3]}, "r1": {"log": [2, 3]})", "must be equal up to there"},
      {R"("r0": {"log": [1], "groups": {"2": ["r0"]}})", "has no entry 2"},
      {R"("r0": {"vote": "r5"})", "which is no replica"},
      {R"("r0": {"lgo": []})", "unknown key 'lgo'"},
      {R"("r3": {})", "there is no such replica"},
  };
  for (const auto& [disks, says] : cases)
    EXPECT_THAT(FailureOfSteps("", "\"disks\": {" + disks + "},"), HasSubstr(says));
}

TEST(GivenDisks, AreRecordsOfAProtocolThatSaysNoMore) {
  const ProtocolRegistry protocols = ShippedProtocols();
  const ProtocolDriver& abd = **protocols.Find("abd");
  const auto scenario =
      ParseScenario(R"({"protocol": "abd", "disks": {"r1": {"stamp": {"number": 7}}},
      "steps": [{"check": "r1.stamp.number == 7 and r0.stamp.number == 0"}], "expect": "pass"})",
                    abd.vocabulary());
  EXPECT_EQ(Disagreement({}, *abd.RunScenario(*scenario, false, {})), "");
}

TEST(GivenDisks, AndChosenReceiversAreInTracesAndInRecordedScenarios) {
  std::ostringstream trace;
  scenario::Scenario recorded;
  RunOutputs outputs;
  outputs.trace = &trace;
  outputs.scenario = &recorded;
  const std::string text =
      RaftScenario(R"({"fire": "election r1"}, {"invoke": "put x 1", "to": "r2"}, {"run": "200ms"},
      {"check": "sent Request c0->r2 3 times and not sent Request c0->r1 and not sent Request c0->r0"}, {"settle": true})",
                   R"("disks": {"r1": {"log": [1, 2]}},)");
  ASSERT_EQ(FailureOfText(text, outputs), "");
  const auto replayed = RaftDriver().Replay(trace.str(), {}, {});
  ASSERT_TRUE(replayed.ok()) << replayed.status();
  EXPECT_EQ(replayed->difference, "");
  const auto again = ParseScenario(WriteScenario(recorded, RaftDriver().vocabulary(), ""),
                                   RaftDriver().vocabulary());
  EXPECT_EQ(RaftDriver().RunScenario(*again, false, {})->run.fingerprint,
            replayed->outcome.fingerprint);
  EXPECT_EQ(RaftDriver().Replay(trace.str() + "\n \n", {}, {})->difference, "")
      << "an editor has added empty lines";
}

}  // namespace

}  // namespace stampede
