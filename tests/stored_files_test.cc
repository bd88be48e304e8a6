// What earlier programs stored opens in this one: tests/data/stored holds a sample of each version
// of each format, written by the program of its time. A later version adds samples and keeps these.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "stampede/core/raft/raft.h"
#include "stampede/core/vsr/vsr.h"
#include "stampede/protocols/shipped.h"
#include "stampede/replay/compression.h"
#include "stampede/replay/recording.h"
#include "stampede/replay/report/report_of_run.h"
#include "stampede/replay/run_source.h"
#include "stampede/replay/trace.h"
#include "stampede/replay/trace_diff.h"
#include "stampede/scenarios/internal/migrate.h"
#include "stampede/scenarios/scenario.h"
#include "tests/paths.h"

namespace stampede {
namespace {

using testing::HasSubstr;

const ProtocolRegistry& Protocols() {
  static const auto& protocols = *new ProtocolRegistry(ShippedProtocols());
  return protocols;
}

const ProtocolDriver& Vsr() {
  return **Protocols().Find("vsr");
}

struct Sample {
  std::string name;
  std::string text;
};

std::vector<Sample> Samples(const std::string& folder) {
  std::set<std::filesystem::path> files;
  const std::string path = InTree("/tests/data/stored/") + folder;
  for (const auto& entry : std::filesystem::directory_iterator(path)) files.insert(entry.path());
  std::vector<Sample> samples;
  for (const auto& file : files) {
    std::ostringstream text;
    text << std::ifstream(file).rdbuf();
    samples.push_back({file.filename(), *Decompress(text.str(), std::size_t{1} << 24)});
  }
  EXPECT_FALSE(samples.empty()) << path;
  return samples;
}

// Scenarios that end otherwise today, and why.
const std::map<std::string, std::string>& EndOtherwise() {
  static const auto& scenarios = *new std::map<std::string, std::string>{
      // Invariants and assertions that are newer see the same defect earlier.
      {"scenarios-1/vsr-4.2-evicts-unregistered.json", "but answers was violated"},
      {"scenarios-1/vsr-7.16-small-even-quorum.json", "but it was one of r0"},
      {"scenarios-1/vsr-7.1b-transfer-outranks-better-logs.json",
       "but a new view holds all that is committed was violated"},
      // A primary that hears no quorum leaves its view.
      {"scenarios-1/vsr-fault-partition.json", "r0/view is 1, not 0"},
      // A replica that waits for its epoch asks all machines, so it learns of it sooner.
      {"scenarios-1/vsr-6.5b-replaced-replica-without-memory.json", "r3/status is \"normal\""},
      // A recorded run of random faults, in which other messages are sent now.
      {"scenarios-1/vsr-3463576403492555317.json", "the scenario ended without one"},
  };
  return scenarios;
}

class StoredScenarios : public testing::TestWithParam<const char*> {};

TEST_P(StoredScenarios, EndAsTheyDidThen) {
  for (const auto& [name, text] : Samples(GetParam())) {
    const ProtocolDriver& driver = **Protocols().Find(*ScenarioProtocol(text));
    const auto scenario = ParseScenario(text, driver.vocabulary());
    ASSERT_TRUE(scenario.ok()) << name << ": " << scenario.status();
    for (const bool without_defect : {false, true}) {
      if (without_defect && !scenario->passes_without_defect) continue;
      const auto result = driver.RunScenario(*scenario, without_defect, {});
      ASSERT_TRUE(result.ok()) << name << ": " << result.status();
      const scenario::Expectation pass;
      const std::string disagreement =
          Disagreement(without_defect ? pass : scenario->expect, *result);
      const auto otherwise = EndOtherwise().find(std::string(GetParam()) + "/" + name);
      if (!without_defect && otherwise != EndOtherwise().end()) {
        EXPECT_THAT(disagreement, HasSubstr(otherwise->second)) << name;
      } else {
        EXPECT_EQ(disagreement, "") << name;
      }
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Versions, StoredScenarios,
                         testing::Values("scenarios-1", "scenarios-2", "scenarios-3"));

// The keys that the loader adds are all that a version means.
TEST_P(StoredScenarios, AreTheSameOnceWrittenInTheCurrentVersion) {
  for (const auto& [name, text] : Samples(GetParam())) {
    const Vocabulary words = (*Protocols().Find(*ScenarioProtocol(text)))->vocabulary();
    const scenario::Scenario stored = ParseScenario(text, words).value();
    const std::string written = WriteScenario(stored, words, "");
    EXPECT_EQ(ParseJson(written).value()["version"], kScenarioVersion) << name;
    EXPECT_TRUE(ParseScenario(written, words).value() == stored) << name;
  }
}

// A cluster of commit 41c90fad, which had these numbers, can be upgraded one process at a time.
TEST(ShippedServers, AcceptThePeersOfTheLastRelease) {
  EXPECT_LE(stampede::Vsr::kBehaviour - stampede::Vsr::kEarlierPeerBehaviours, 1U);
  EXPECT_LE(stampede::Raft::kBehaviour - stampede::Raft::kEarlierPeerBehaviours, 5U);
}

// A trace of an earlier behaviour is not refused, and most of it still applies.
TEST(StoredTraces, ReplayTolerantlyAndSayHowManyDecisionsApplied) {
  for (const auto& [name, text] : Samples("traces-1")) {
    const auto replayed = (*Protocols().Find(*TraceProtocol(text)))->Replay(text, {}, {});
    ASSERT_TRUE(replayed.ok()) << name << ": " << replayed.status();
    EXPECT_TRUE(replayed->was_otherwise) << name;
    EXPECT_GT(replayed->decisions, 0u) << name;
    EXPECT_LT(replayed->skipped * 2, replayed->decisions) << name;
  }
}

// Where this fails, recorded runs go differently from now on. Then raise kWorldBehaviour
// (replay/trace.h) or the protocol's kBehaviour, and add a sample of the new behaviour.
TEST(StoredTraces, ReplayExactlyWhileTheirBehaviourIsThatOfToday) {
  std::set<std::string> of_today;
  std::vector<Sample> samples = Samples("traces-2");
  for (Sample& sample : Samples("traces-3")) samples.push_back(std::move(sample));
  for (const auto& [name, text] : samples) {
    const std::string protocol = *TraceProtocol(text);
    const auto replayed = (*Protocols().Find(protocol))->Replay(text, {}, {});
    ASSERT_TRUE(replayed.ok()) << name << ": " << replayed.status();
    if (replayed->was_otherwise) continue;
    EXPECT_EQ(replayed->difference, "") << name;
    of_today.insert(protocol);
  }
  EXPECT_EQ(of_today, (std::set<std::string>{"abd", "raft", "vsr"}));
}

// The samples of one name hold the same run.
TEST(StoredTraces, OfVersions2And3SayTheSame) {
  std::map<std::string, std::string> whole;
  for (const auto& [name, text] : Samples("traces-2")) whole[name] = text;
  const auto steps_of = [](const std::string& text) {
    return ParseTrace(text, (*Protocols().Find(*TraceProtocol(text)))->vocabulary())->steps.size();
  };
  for (const auto& [name, text] : Samples("traces-3")) {
    if (name.find("-of-behaviour-") != std::string::npos) continue;  // it has no older form
    ASSERT_TRUE(whole.contains(name)) << name;
    EXPECT_LT(text.size(), whole[name].size()) << name;
    const auto difference = DiffTraces(whole[name], text);
    ASSERT_TRUE(difference.ok()) << name << ": " << difference.status();
    EXPECT_EQ(difference->same, steps_of(text)) << name << ShowDifference(*difference, 3);
    EXPECT_EQ(StepLine(text, steps_of(text)), StepLine(whole[name], steps_of(text))) << name;
  }
}

TEST(StoredTraces, OfEachVersionOpenInReportsAndInTheDebugger) {
  for (const char* folder : {"traces-1", "traces-2", "traces-3"}) {
    const auto [name, text] = Samples(folder).back();
    const ProtocolDriver& protocol = **Protocols().Find(*TraceProtocol(text));
    const auto source = internal::SourceOfTrace(protocol, text);
    const auto recording = internal::RecordSource(*source);
    ASSERT_TRUE(recording.ok()) << name << ": " << recording.status();
    EXPECT_GT(recording->outcome.steps, 50u) << name;
    EXPECT_TRUE(
        report::ReportOfSource(*internal::SourceOfTrace(protocol, text, ReplayChoices())).ok())
        << name;
  }
}

std::string WithStep(const std::string& step, const std::string& rest = "") {
  return R"({"protocol": "vsr", "cluster": {"replicas": 3, "clients": 1}, "steps": [)" + step +
         R"(], "expect": "pass")" + rest + "}";
}

TEST(Version1, EachOfItsWordsIsWhatItIsCalledToday) {
  const struct {
    const char* old;
    const char* now;
  } steps[] = {
      {R"({"slow": "r0", "by": "1ms"})", R"({"slow-node": "r0", "by": "1ms"})"},
      {R"({"slow_disk": "r0", "by": "1ms"})", R"({"slow-disk": "r0", "by": "1ms"})"},
      {R"({"fill_disk": ["r0", "r1"], "for": "1s"})",
       R"({"full-disk": ["r0", "r1"], "for": "1s"})"},
      {R"({"crash": "r0", "lose": "torn"})", R"({"crash": "r0", "loss": "torn"})"},
      {R"({"clock": "r0", "rate": 5})", R"({"clock-drift": "r0", "rate": 5})"},
      {R"({"clock": "r0", "jump": "1s"})", R"({"clock-jump": "r0", "by": "1s"})"},
      {R"({"clock": "r0", "rate": 5, "jump": "1s", "for": "2s"})",
       R"({"clock-drift": "r0", "rate": 5, "for": "2s"}, {"clock-jump": "r0", "by": "1s"})"},
      {R"({"check": "r0", "is": {"log": "empty", "checkpoint": "after op 4"}})",
       R"({"check": "r0", "is": {"log": {"size": 0}, "checkpoint": {"op": 4}}})"},
      {R"({"check": "r0", "is": {"group": {"members": "{r0 r2}"}}})",
       R"({"check": "r0", "is": {"group": {"members": ["r0", "r2"]}}})"},
      {R"json({"check": "r0", "is": {"log":
           "4 entries, the first 2 dropped, the last c0#4 \"put x (y)\" (epoch 1, view 2)"}})json",
       R"json({"check": "r0", "is": {"log": {"size": 4, "dropped": 2, "entries":
           [{}, {"request": 4, "operation": "put x (y)", "epoch": 1, "view": 2}]}}})json"},
  };
  for (const auto& [old, now] : steps) {
    const auto migrated = ParseScenario(WithStep(old), Vsr().vocabulary());
    const auto expected = ParseScenario(WithStep(now), Vsr().vocabulary());
    ASSERT_TRUE(migrated.ok() && expected.ok()) << old << migrated.status() << expected.status();
    EXPECT_EQ(WriteScenario(*migrated, Vsr().vocabulary(), ""),
              WriteScenario(*expected, Vsr().vocabulary(), ""));
  }
  const auto without =
      ParseScenario(WithStep("", R"(, "without": ["one-leader"])"), Vsr().vocabulary());
  ASSERT_TRUE(without.ok()) << without.status();
  EXPECT_EQ(without->disable, std::vector<std::string>{"election-safety"});
}

TEST(LaterVersions, AreRefusedWithAWordAboutWhoReadsThem) {
  const std::string scenario = R"({"version": 4, "story": []})";
  EXPECT_THAT(std::string(ScenarioProtocol(scenario).status().message()),
              HasSubstr("\"version\": a scenario of version 4 was written by a later release"));
  EXPECT_THAT(std::string(TraceProtocol(R"({"stampede_trace": 4})").status().message()),
              HasSubstr("line 1: a trace of version 4 was written by a later release"));
  EXPECT_THAT(std::string(ScenarioProtocol(R"({"version": "two"})").status().message()),
              HasSubstr("\"version\": expected a version from 1 to 3, found \"two\""));
}

}  // namespace
}  // namespace stampede
