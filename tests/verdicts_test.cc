// "Nothing found" is earned, and a violation is real: each way of passing without a check, and of
// blaming correct code, as the command shows it.
#include <fstream>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/text/json.h"
#include "stampede/hosted/hosted.h"
#include "stampede/hunt/runs/process_hunt.h"
#include "stampede/invariants/key_value_history.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/replay/process/runner.h"
#include "stampede/sim/engine/checked_run.h"
#include "tests/command.h"
#include "tests/ledger.h"
#include "tests/paths.h"

namespace stampede {
namespace verdicts {

using ::testing::HasSubstr;

// Has no timers, so its runs fall quiet. r0 tells r1 its value once.
struct Rumor {
  struct Word {
    STAMPEDE_NO_FIELDS(Word)
  };
  using Message = std::variant<Word>;
  struct Replica {
    bool knows = false;
    STAMPEDE_FIELDS(Replica, knows)
  };
  static void OnStart(const StepContext<Rumor>& context, Replica& self, const Boot<Rumor>&,
                      Effects<Rumor>& out) {
    if (context.self != NodeId::Replica(0)) return;
    self.knows = true;
    for (const NodeId other : context.all_replicas()) out.Send(other, Word());
  }
  static void OnMessage(const StepContext<Rumor>&, Replica& self, NodeId, const Word&,
                        Effects<Rumor>&) {
    self.knows = true;
  }
  static std::uint64_t StateDigest(const Replica& replica) { return replica.knows ? 1 : 0; }
};

// A store with operations of its own that answers every read with 7.
template <bool kChecked>
struct Sevens {
  static constexpr std::string_view kName = kChecked ? "checked" : "unchecked";
  static constexpr auto kMessages = Names("Unused");
  struct Operation {
    bool put = false;
    std::uint64_t key = 0;
    std::uint64_t value = 0;
    STAMPEDE_FIELDS(Operation, put, key, value)
  };
  using Result = std::uint64_t;
  static Operation DrawOperation(std::uint64_t key, std::uint16_t, std::uint64_t index) {
    return {index % 2 == 0, key % 3, 100 + index};
  }
  explicit Sevens(hosted::Env& of_node) : env(of_node) {}
  void OnMessage(const hosted::Message&) {}
  void OnRequest(const hosted::Request& request, const Operation&) { env.Answer(request, 7); }
  hosted::Env& env;
};

// Has the name of linearizability, and is wrong: it passes a defect, and blames the tenth step
// of a correct run.
struct Impostor {
  static constexpr InvariantInfo kInfo = {kLinearizabilityName, "it does not look"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kJudgesAnswers = true;
  void Start(const Cluster<Ledger>& cluster) {
    blames = cluster.config.defect == Ledger::Defect::kNone;
  }
  std::optional<Violation> After(const Observation<Ledger>& seen, const GhostState<Ledger>&) const {
    if (!blames || seen.step < 10) return std::nullopt;
    return Violated(kInfo, seen, "no reason", {});
  }
  bool blames = false;
};

}  // namespace verdicts

using P = Hosted<verdicts::Sevens<true>>;
}  // namespace stampede

// The lines that a hunt suggests.
// clang-format off
template <> struct stampede::HistoryOf<stampede::P> : stampede::KeyValueHistory<P> {
  static Access AccessOf(const auto& op) { return op.put ? Write(op.key, op.value) : Read(op.key); }
  static Value ValueOf(const auto& result) { return result; }
};
// clang-format on

namespace stampede::verdicts {

const ProtocolRegistry& Flawed() {
  static const auto& protocols = *[] {
    auto* registry = new ProtocolRegistry();
    registry->Add(NewProtocolDriver<Ledger>());
    registry->Add(NewProtocolDriver<Rumor>());
    registry->Add(NewProtocolDriver<Hosted<Sevens<true>>>());
    registry->Add(NewProtocolDriver<Hosted<Sevens<false>>>());
    return registry;
  }();
  return protocols;
}

Result HuntFlawed(const std::string& options) {
  return Stampede("hunt --seed 1 --runs 100 --jobs 1 " + options, Flawed());
}

Result RunText(const std::string& scenario, const ProtocolRegistry& protocols = Flawed()) {
  const std::string file = NewFolder() + "/scenario.json";
  std::ofstream(file) << scenario;
  return Stampede("run " + file, protocols);
}

MATCHER_P2(Ends, code, text, "") {
  *result_listener << "exit code " << arg.code << "\n" << arg.out << arg.err;
  return arg.code == code && (arg.out + arg.err).find(text) != std::string::npos;
}

// --- Green without a check -----------------------------------------------------------------------

TEST(Verdicts, TheLedgerWithoutDefectsPasses) {
  // Its one member has nobody to converge with.
  EXPECT_THAT(HuntFlawed(""), Ends(0, "The check convergence had nothing to check"));
  EXPECT_THAT(HuntFlawed("--disable convergence"), Ends(0, "Nothing found."));
  EXPECT_THAT(HuntFlawed("--disable convergence --set gives_up=true"), Ends(0, "Nothing found."));
}

TEST(Verdicts, NoInvariantTrustsTheLog) {
  EXPECT_THAT(HuntFlawed("--defect wrong-amount --disable commit-order"),
              Ends(1, "VIOLATION linearizability"));
  EXPECT_THAT(HuntFlawed("--defect adds-twice --disable commit-order"),
              Ends(1, "VIOLATION linearizability"));
  EXPECT_THAT(HuntFlawed("--defect wrong-amount --disable linearizability"),
              Ends(1, "another operation"));
}

TEST(Verdicts, AnOperationThatIsGivenUpIsNoProgress) {
  const Result hunt = HuntFlawed("--defect silent --set gives_up=true --whole");
  EXPECT_THAT(hunt, Ends(1, "VIOLATION progress"));
  EXPECT_THAT(hunt.out, HasSubstr(R"({"settle": true})")) << "the finding is a scenario, too";
  EXPECT_THAT(RunText(R"({"protocol": "ledger", "defect": "silent", "options": {"gives_up": true},
                         "steps": [{"invoke": 1, "client": "c0"}, {"settle": true}], "expect": "pass"})"),
              Ends(1, "progress was violated"));
}

TEST(Verdicts, AClientThatReachesTheLeaderIsOwedAnAnswer) {
  const auto with_cut = [](const std::string& link) {
    return RunText(
        R"({"protocol": "ledger", "defect": "needs-all", "steps": [{"cut": ")" + link +
        R"(", "for": "ever"}, {"invoke": 1, "client": "c0"}, {"settle": true}], "expect": "pass"})");
  };
  EXPECT_THAT(with_cut("c0->r1"), Ends(1, "progress was violated"));
  EXPECT_THAT(with_cut("c0->r0"), Ends(0, "ok"));
}

TEST(Verdicts, AHuntSaysFirstThatNoInvariantChecksTheAnswers) {
  const Result hunt = HuntFlawed("unchecked");
  EXPECT_THAT(hunt, Ends(0, "Nothing found, but no invariant checks the responses"));
  EXPECT_EQ(hunt.out.find("\nNo invariant checks the responses"), hunt.out.find('\n'));
  EXPECT_THAT(HuntFlawed("unchecked --format json"), Ends(0, R"("name":"answers unchecked")"));
  EXPECT_THAT(HuntFlawed("unchecked --format junit"), Ends(0, "<skipped"));
  EXPECT_THAT(HuntFlawed("--disable linearizability --disable commit-order"),
              Ends(0, "No invariant checks the responses"));

  const std::string source = TextOf(InTree("/tests/verdicts_test.cc"));
  for (const char* start : {"static Access", "static Value"}) {
    const std::size_t at = hunt.out.find(start);
    ASSERT_NE(at, std::string::npos);
    EXPECT_THAT(source, HasSubstr(hunt.out.substr(at, hunt.out.find('\n', at) - at)));
  }
  EXPECT_THAT(HuntFlawed("checked"), Ends(1, "VIOLATION linearizability"));
}

TEST(Verdicts, AHuntSaysWhenItCannotCheckTheBoundsOnLeaders) {
  const auto hunt = [](const std::string& options) {
    return Stampede("hunt raft --seed 1 --runs 20 --jobs 1 " + options, ShippedProtocols());
  };
  EXPECT_THAT(hunt("--profile wan"), Ends(0, "but leader-election bounds were not checked"));
  EXPECT_THAT(hunt("--faults drop"), Ends(0, "Failover is not checked"));
  EXPECT_THAT(hunt("--strategy failovers"), Ends(0, "Nothing found."));
}

TEST(Verdicts, SharesOfStrategiesAreThoseThatTheOptionsLeave) {
  const Result hunt =
      Stampede("hunt abd --runs 20 --seed 1 --jobs 1 --latency 1ms --coverage", ShippedProtocols());
  EXPECT_THAT(hunt, Ends(0, "short-swarm 61.5%"));
  EXPECT_THAT(hunt, testing::Not(Ends(0, "walks")));
}

TEST(Verdicts, AnInvariantThatSawNoAnswerHasCheckedNothing) {
  EXPECT_THAT(HuntFlawed("--defect silent --disable progress"),
              Ends(4, "No operation got a response"));
  EXPECT_THAT(HuntFlawed("--set as_queue=true --disable commit-order"),
              Ends(4, "responses were not checked"));
  EXPECT_THAT(HuntFlawed("--defect silent --set promises=false"),
              Ends(4, "Every run ended with work unfinished"));
}

TEST(Verdicts, AHuntThatFinishedNoRunIsUndecided) {
  const std::string hunt = "hunt --strategy swarm --events 1000000000 --for 100ms --jobs 1";
  EXPECT_THAT(Stampede(hunt), Ends(4, "No run finished"));
  EXPECT_THAT(Stampede(hunt + " --format junit"), Ends(4, "<failure"));
  EXPECT_THAT(Stampede(hunt + " --format json"), Ends(4, R"("exit_code":4)"));
  EXPECT_THAT(Stampede("hunt --runs 3 --seed 1 --expect-finding --format junit"),
              Ends(1, "<failure"));
}

TEST(Verdicts, AStepThatBlocksIsAHang) {
  EXPECT_THAT(HuntFlawed("--defect blocks --step-timeout 200ms --no-shrink"),
              Ends(1, "it waits for something outside"));
}

TEST(Verdicts, ARunThatFallsQuietEnds) {
  EXPECT_THAT(HuntFlawed("rumor --disable convergence"), Ends(0, "100 runs"));
  EXPECT_THAT(HuntFlawed("rumor --fault-rate hold=1 --faults hold"), Ends(0, "Nothing found."));
}

TEST(Verdicts, ReplicasThatAreQuietAndDifferHaveNotConverged) {
  EXPECT_THAT(HuntFlawed("rumor --faults drop"), Ends(1, "VIOLATION convergence"));
}

TEST(Verdicts, AScenarioGoesOnAfterAQuietRunHasSettled) {
  EXPECT_THAT(
      RunText(
          R"({"protocol": "rumor", "cluster": {"clients": 0}, "expect": "pass", "steps": [{"run": "1s"},
                         {"settle": true}, {"check": "r1", "is": {"knows": false}}]})"),
      Ends(1, "r1/knows is true"));
}

TEST(Verdicts, ACheckThatWasNeverMadeFailsItsScenario) {
  for (const std::string step :
       {R"({"at": "9s", "check": "r0", "is": {}})",
        R"({"when": "r1 is primary", "check": "r0", "is": {}})",
        R"({"after": "c0#9", "invoke": 1, "client": "c0", "answers": "1"})"}) {
    EXPECT_THAT(RunText(R"({"protocol": "ledger", "expect": "pass", "steps": [{"settle": true}, )" +
                        step + "]}"),
                Ends(1, "line 1, step 2 "));
  }
}

TEST(Verdicts, StepsWithoutEffectAreListed) {
  for (const std::string step :
       {R"({"at": "9s", "crash": "r0"})", R"({"hold": "Sum r1->c0"})", R"({"drop": "Add c0->r2"})",
        R"({"crash": "r1", "in": "Add#1 c0->r1"})"}) {
    EXPECT_THAT(RunText(R"({"protocol": "ledger", "expect": "pass", "steps": [)" + step +
                        R"(, {"invoke": 1, "client": "c0"}, {"run": "5ms"}]})"),
                Ends(1, "had no effect: line 1, step 1 "));
  }
}

TEST(Verdicts, AnEnumeratorWithoutANameIsNamed) {
  EXPECT_THAT(HuntFlawed("--defect unnamed-timer"),
              Ends(1, "EnumNames has a name for Timer::kCount"));
  EXPECT_THAT(HuntFlawed("--defect unnamed-mark"), Ends(1, "EnumNames has a name for Mark(200)"));
}

// --- Options -------------------------------------------------------------------------------------

TEST(Verdicts, AnOptionTakesEffectOrTheCommandSaysWhyNot) {
  for (const auto& [options, why] : std::map<std::string, std::string>{
           {"--clock-jump 10s", "--clock-jump has no effect beyond 400ms"},
           {"--clock-offset 2s", "--clock-offset has no effect beyond 1s"},
           {"--clock-drift 1% --faults drop",
            "--clock-drift has no effect: that fault is switched off"},
           {"--faults drop,restart", "restart cannot occur: the protocol's Budget"},
           {"--fault-rate slow-disk=0.5", "does not write to disk"},
           {"--knobs all", "has no knobs"},
           {"--set jump=1ms --set jump=2ms", "--set jump=1ms has no effect"},
           {"rumor --disable convergence --rate 5/s", "--rate has no effect: rumor has no clients"},
           {"--disable duties", "does not apply"},
           {"--most-findings 3", "--most-findings has no effect without --keep-going"},
           {"--in-process --memory 1GiB", "--memory has no effect with --in-process"}}) {
    EXPECT_THAT(HuntFlawed(options), Ends(0, why)) << options;
  }
  EXPECT_THAT(HuntFlawed("--faults duplicate,reorder --ordered"),
              Ends(2, "the network is ordered"));
  EXPECT_EQ(HuntFlawed("--faults drop --clock-offset 5ms").err, "");
}

TEST(Verdicts, ClocksJumpAsFarAsOptionAndBudgetAllow) {
  const std::string folder = NewFolder();
  Stampede(
      "replay 1 2 3 4 5 6 7 8 9 --set jump=60s --clock-jump 60s --fault-rate clock-jump=0.1 "
      "--out " +
          folder,
      Flawed());
  bool beyond_usual = false;
  for (const auto& file : std::filesystem::directory_iterator(folder)) {
    beyond_usual |=
        testing::Value(TextOf(file.path()), testing::ContainsRegex(R"("by":"[0-9.]+s")"));
  }
  EXPECT_TRUE(beyond_usual);
}

TEST(Verdicts, FixedSettingsComeFirstAndTheRestFits) {
  for (const auto& [protocol, name, value, replicas] :
       std::vector<std::tuple<std::string, std::string, std::string, std::uint16_t>>{
           {"raft", "heartbeat", "10000", 0},
           {"raft", "heartbeat", "900000", 3},
           {"raft", "election_timeout", "7000", 4},
           {"raft", "members", "6", 0},
           {"vsr", "members", "5", 0},
           {"vsr", "view_timeout", "2000000", 3}}) {
    RunChoices choices;
    choices.settings = {{name, name == "members" ? value : value + "us"}};
    if (replicas != 0) choices.replicas = {replicas};
    const auto runs = (*Shipped().Find(protocol))->Open(choices);
    ASSERT_TRUE(runs.ok()) << runs.status();
    EXPECT_EQ((*runs)->why_no_liveness(), "");
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
      const RunSpec spec = (*runs)->SpecOf(seed);
      const Json config = *ParseJson(spec.config);
      EXPECT_EQ(JsonLine(config[name]), value);
      EXPECT_TRUE(replicas == 0 || config["members"] == replicas ||
                  (config["members"] == 0 && spec.replicas == replicas));
      EXPECT_TRUE((*runs)
                      ->protocol()
                      .Begin(spec, {0, (*runs)->AdversaryOf(seed), nullptr, nullptr}, "")
                      .ok());
    }
  }
  EXPECT_THAT(Stampede("hunt raft --set heartbeat=1s --set election_timeout=2s"),
              Ends(2, "five times heartbeat"));
}

// --- Red without a cause -------------------------------------------------------------------------

TEST(Verdicts, CorrectProtocolsAreNotBlamed) {
  for (const char* line :
       {"hunt vsr --ordered --seed 2 --runs 600",
        "hunt raft --set heartbeat=100ms --set election_timeout=1s --seed 1 --runs 100",
        "hunt vsr --profile wan --seed 1 --runs 100"}) {
    EXPECT_THAT(Stampede(line), Ends(0, "Nothing found")) << line;
  }
  EXPECT_THAT(Stampede("replay 6314705437260460047 --protocol raft --set snapshot_parts=600"),
              Ends(0, "No violation"));
}

TEST(Verdicts, TimersThatCannotFitTheLatencyAreNotBlamedOnTheProtocol) {
  EXPECT_THAT(
      Stampede("hunt raft --set election_timeout=50ms --latency 1ms..30ms --seed 1 --runs 50"),
      Ends(0, "Liveness is not checked: election_timeout is 50ms"));
}

TEST(Verdicts, ATimerWhoseDeadlineHasPassedFiresAtOnce) {
  EXPECT_THAT(HuntFlawed("--defect past-deadline --no-shrink"), Ends(1, "VIOLATION livelock"));
}

TEST(Verdicts, TimersThatAScenarioFiresEarlyAreNoLivelock) {
  EXPECT_THAT(RunText(R"({"protocol": "raft", "expect": "pass", "timers": "manual",
                          "network": {"delivery": "manual"},
                          "steps": [{"fire": "election r1", "repeat": 1000},
                                    {"fire": "election r2", "repeat": 1000}]})",
                      Shipped()),
              Ends(0, "all as expected"));
}

TEST(Verdicts, NoMessageOvertakesTheBootOfItsReceiver) {
  EXPECT_THAT(Stampede("hunt raft --seed 1 --runs 100 --latency 0us..1ms"),
              Ends(0, "Nothing found"));
  EXPECT_THAT(Stampede("hunt raft --seed 1 --runs 50 --latency 0ms"), Ends(0, "Nothing found"));
}

TEST(Verdicts, ManyClientsAndFrequentTimersAreNotBlamed) {
  EXPECT_THAT(Stampede("hunt vsr --seed 1 --runs 10 --clients 100"), Ends(0, "Nothing found"));
  EXPECT_THAT(Stampede("hunt raft --seed 1 --runs 20 --set heartbeat=100us"),
              Ends(0, "Nothing found"));
}

TEST(Verdicts, AHuntSaysWhenItsAnswersShowLittle) {
  EXPECT_THAT(Stampede("hunt abd --runs 20 --seed 1 --mix write=1"),
              Ends(0, "but no read got a response"));
  EXPECT_THAT(HuntFlawed("--defect mostly-silent --set gives_up=true"),
              Ends(0, "few operations got a response"));
  EXPECT_THAT(Stampede("hunt --runs 5 --seed 1 --set service=accumulator --mix cas=1"),
              Ends(0, "--mix has no effect"));
  EXPECT_THAT(Stampede("hunt --runs 5 --seed 1 --faults drop --fault-rate drop=0"),
              Ends(0, "--faults drop has no effect"));
}

TEST(Verdicts, AScenarioSaysWhatSettleAndCheckDidNotSee) {
  const std::string asks = R"({"invoke": 1, "client": "c0"})";
  EXPECT_THAT(RunText(R"({"protocol": "ledger", "steps": [{"cut": "c0->r0", "for": "ever"}, )" +
                      asks + R"(, {"settle": true}], "expect": "pass"})"),
              Ends(0, "c0 got no response"));
  EXPECT_THAT(
      RunText(R"({"protocol": "ledger", "defect": "silent", "disable": ["progress"], "steps": [)" +
              asks + R"(], "expect": {"progress": true}})"),
      Ends(1, "expected progress"));
  EXPECT_THAT(
      RunText(
          R"({"protocol": "ledger", "steps": [{"crash": "r0"}, {"check": "r0", "is": {"sum": 0}}], "expect": "pass"})"),
      Ends(0, "r0 is down"));
}

TEST(Verdicts, WhatAStepPrintsDoesNotBreakJsonOrJunit) {
  const Result hunt = HuntFlawed("--defect prints --format json");
  EXPECT_TRUE(ParseJson(hunt.out).ok()) << hunt.out.substr(0, 200);
  EXPECT_THAT(hunt.err, HasSubstr("adding"));
  EXPECT_THAT(HuntFlawed("--defect wrong-amount --expect-finding --format junit"),
              Ends(0, R"(failures="0")"));
}

TEST(Verdicts, AScenarioMayGoOnLongAfterHealing) {
  EXPECT_THAT(
      RunText(
          R"({"protocol": "vsr", "expect": "pass", "steps": [{"invoke": "put a 1", "client": "c0"}, {"settle": true},
                         {"run": "700s"}, {"crash": "r0"}, {"invoke": "put a 2", "client": "c0"}, {"settle": true},
                         {"check": "r1", "is": {"executed": 2}}]})",
          Shipped()),
      Ends(0, "all as expected"));
}

// --- The checkers check each other ---------------------------------------------------------------

TEST(SecondOpinion, ACheckerThatDisagreesIsExitCode3) {
  ProtocolRegistry protocols;
  protocols.Add(std::make_unique<TypedProtocolDriver<Ledger, InvariantSet<Ledger, Impostor>>>());
  const std::string folder = NewFolder();
  const std::string hunt = "hunt --seed 1 --runs 20 --no-shrink";
  EXPECT_THAT(Stampede(hunt + " --defect wrong-amount --out " + folder + "/hunt", protocols),
              Ends(3, "the run passed, but"));
  EXPECT_EQ(Stampede("merge " + folder + "/hunt -o " + folder + "/merged", protocols).code, 3);
  EXPECT_THAT(Stampede(hunt, protocols), Ends(3, "finds an order"));
}

class SabotageTest : public testing::TestWithParam<const char*> {};

TEST_P(SabotageTest, DefaultHuntsNoticeEachKind) {
  EXPECT_THAT(Stampede("hunt --sabotage --seed 1 --runs 300 " + std::string(GetParam())),
              Ends(0, "6 of 6"));
}

// Sabotage makes histories of every sort, wrong and right, and both checkers decide each.
TEST_P(SabotageTest, LinearizabilityAloneNoticesAndTheSecondOpinionAgrees) {
  const char* asked = std::getenv("STAMPEDE_SABOTAGED_RUNS");
  const std::uint64_t runs = asked == nullptr ? 300 : std::strtoull(asked, nullptr, 10);
  const ProtocolDriver& protocol = **Shipped().Find(GetParam());
  RunChoices choices;
  choices.fault_events = 100;
  for (const InvariantInfo& info : protocol.invariants()) {
    if (info.name != kLinearizabilityName) choices.disable.emplace_back(info.name);
  }
  for (const Sabotage kind : kSabotages) {
    if (kind == Sabotage::kSilent) continue;
    choices.sabotage = kind;
    const HuntPlan plan{
        .seed = 1, .runs = runs, .keep_going = true, .most_findings = runs + 1, .repeat_every = 1};
    const auto result = HuntWith(Runner(), plan, **protocol.Open(choices), std::atomic<bool>(), {},
                                 std::chrono::seconds(1));
    EXPECT_THAT(result->nondeterministic, testing::IsEmpty()) << EnumName(kind);
    EXPECT_GT(result->repetitions.second_opinions, runs * 9 / 10) << EnumName(kind);
    EXPECT_GT(result->findings.size(), 0u) << EnumName(kind);
    EXPECT_LT(result->findings.size(), runs) << EnumName(kind);
  }
}

INSTANTIATE_TEST_SUITE_P(Shipped, SabotageTest, testing::Values("vsr", "raft", "abd"),
                         [](const auto& test) { return std::string(test.param); });

TEST(Sabotage, WhatGoesUnnoticedFailsTheAudit) {
  const Result audit = HuntFlawed("--sabotage --disable linearizability --disable commit-order");
  EXPECT_THAT(audit, Ends(1, "1 of 6"));
  EXPECT_THAT(audit.out, HasSubstr("NOT NOTICED"));
  EXPECT_THAT(HuntFlawed("--sabotage --defect wrong-amount"), Ends(4, "without the saboteur, too"));
  EXPECT_THAT(HuntFlawed("rumor --sabotage"), Ends(2, "has no clients"));
}

TEST(Sabotage, AFindingShrinksToAScenarioWithItsSaboteur) {
  const std::string folder = NewFolder();
  ASSERT_EQ(HuntFlawed("--saboteur forgets --out " + folder).code, 1);
  EXPECT_THAT(TextOfFileIn(folder, "story.json"), HasSubstr(R"("saboteur": "forgets")"));
  EXPECT_EQ(Stampede("run " + PathIn(folder, "story.json"), Flawed()).code, 0);
}

}  // namespace stampede::verdicts
