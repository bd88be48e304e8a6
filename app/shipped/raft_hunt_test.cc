// Raft under the portfolio: the protocol as it is survives, every planted defect is caught, and
// a state machine of one's own is replicated like ours.
#include <atomic>
#include <charconv>
#include <gtest/gtest.h>
#include <memory>
#include <ostream>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/raft/raft.h"
#include "stampede/core/raft/raft_of.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/invariants/raft/invariants.h"
#include "stampede/protocols/test_drivers.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "tests/hard_defects.h"
#include "tests/known_runs.h"
#include "tests/print_defect.h"

namespace stampede {

namespace {

template <class P>
HuntResult HuntRaft(std::uint64_t seed, std::uint64_t count,
                    raft::Defect defect = raft::Defect::kNone, RunChoices choices = {},
                    std::uint64_t first = 0) {
  choices.defect = EnumName(defect);
  const auto runs = RunsOf<P>(choices);
  const HuntPlan plan{.seed = seed, .runs = count, .jobs = 2, .first = first, .portfolio = true};
  const std::atomic<bool> stop{false};
  const auto new_worker = [&] { return runs->NewWorker(); };
  return Hunt(plan, new_worker, stop, {}, std::chrono::milliseconds(100));
}

TEST(RaftHunt, TheProtocolAsItIsSurvivesAndEverythingHappensToIt) {
  const HuntResult result = HuntRaft<Raft>(1, 6'000);
  for (const Finding& finding : result.findings) {
    ADD_FAILURE() << finding.outcome.seed << ": " << finding.outcome.violation->summary;
  }
  EXPECT_GE(result.totals.fewest_events, 32u);
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    if (const auto kind = static_cast<FaultKind>(i);
        stampede::internal::RowOf(kind).needs > stampede::internal::FaultNeeds::kDisk)
      continue;
    EXPECT_GT(result.totals.faults[i].runs, 0u) << EnumName(static_cast<FaultKind>(i));
  }
  for (std::size_t i = 0; i < result.totals.marks.size(); ++i) {
    EXPECT_GT(result.totals.marks[i].runs, 0u) << EnumName(static_cast<raft::Mark>(i));
  }
}

// Clients crash so often in these runs that they give up more than 64 operations, and one of the
// first is decided after that.
TEST(RaftHunt, TheLogExplainsReadsOfOperationsThatWereGivenUpLongAgo) {
  const auto worker =
      RunsOf<Raft>({.replicas = {5}, .clients = {4}, .strategy = Strategy::kSwarm})->NewWorker();
  for (const std::uint64_t seed : {654u, 5'792u}) EXPECT_FALSE(worker->Run(seed).undecided) << seed;
}

// What a user writes to replicate a state machine of his own.
struct Counter {
  static constexpr std::string_view kName = "counter";
  std::int64_t sum = 0;
  STAMPEDE_FIELDS(Counter, sum)

  std::string Apply(std::string_view operation) {
    std::int64_t amount = 0;
    std::from_chars(operation.data(), operation.data() + operation.size(), amount);
    return std::to_string(sum += amount);
  }
  static std::string Draw(std::uint64_t bits) {
    return bits % 3 == 0 ? "get sum" : std::to_string(bits % 10);
  }
};

TEST(RaftHunt, AMachineOfOnesOwnSurvives) {
  EXPECT_EQ(RaftOf<Counter>::kName, "counter");
  const HuntResult result = HuntRaft<RaftOf<Counter>>(1, 1'000);
  for (const Finding& finding : result.findings) {
    ADD_FAILURE() << finding.outcome.seed << ": " << finding.outcome.violation->summary;
  }
  EXPECT_GT(result.totals.marks[static_cast<std::size_t>(raft::Mark::kCommitted)].runs, 500u);
  EXPECT_FALSE(
      HuntRaft<RaftOf<Counter>>(1, 20'000, raft::Defect::kReadsWithoutQuorum).findings.empty());
}

TEST(RaftHunt, AMachineOfOnesOwnKeepsRaftsLogLines) {
  using P = RaftOf<Counter>;
  Cluster<P> cluster;
  cluster.replicas = 1;
  const Context<P> context(cluster, NodeId::Replica(0));
  P::Replica replica = P::NewReplica(context);
  std::vector<std::string> lines;
  Effects<P> out;
  out.LogTo(&lines);
  P::Step(context, replica, {.now = {}, .entropy = 0, .event = Boot<P>{{}, /*incarnation=*/1}},
          out);
  // After a restart, the only replica elects itself when its timers expire and its syncs are done.
  for (std::size_t i = 0; i < out.items().size() && i < 100 && lines.empty(); ++i) {
    const auto item = out.items()[i];
    Input<P> input{.now = LocalTime() + Seconds(10), .entropy = i, .event = Expire<P>{item.timer}};
    if (item.kind == EffectKind::kSync) {
      input.event = Synced{item.token};
    } else if (item.kind != EffectKind::kSetTimer) {
      continue;
    }
    P::Step(context, replica, input, out);
  }
  ASSERT_EQ(lines.size(), 1u);
  EXPECT_TRUE(lines[0].starts_with("leads term 2: ")) << lines[0];
}

class RaftDefectTest : public testing::TestWithParam<DefectInfo> {};

// Reports that turned out to be harmless, under the conditions in which they are: what clients see
// stays right. An invariant that counts copies or compares logs sees them, as it should.
void ExpectHarmless(raft::Defect defect) {
  RunChoices choices;
  choices.settings = {{"reads", "index"}, {"group_operations", "0"}};
  choices.workload.mix = WorkloadChoice::Mix::kFixed;
  choices.workload.weights = {{"put", 1}, {"get", 1}, {"append", 1}};
  if (defect == raft::Defect::kHalfIsEnough) choices.replicas = {4};
  choices.disable = {"copies", "leader-completeness", "log-matching"};
  // A candidate of a later term stays behind while the leader has nothing to send.
  if (defect == raft::Defect::kHeartbeatAnswersDoNotEndATerm)
    choices.disable.emplace_back("convergence");
  const HuntResult result = HuntRaft<Raft>(1, 3'000, defect, choices);
  for (const Finding& finding : result.findings) {
    ADD_FAILURE() << finding.outcome.seed << ": " << finding.outcome.violation->summary;
  }
}

TEST_P(RaftDefectTest, IsCaughtByTheInvariantItShouldTrip) {
  const auto defect = ParseEnum<raft::Defect>(GetParam().name);
  ASSERT_TRUE(defect.has_value());
  if (GetParam().invariant.empty()) return ExpectHarmless(*defect);
  const auto one_run = [&](std::uint64_t seed, std::uint64_t run) {
    return HuntRaft<Raft>(seed, 1, *defect, {}, run);
  };
  if (KnownRunFinds("raft", GetParam(), one_run)) return;
  std::set<std::string> tripped;
  for (std::uint64_t seed = 2; seed <= 30; ++seed) {
    const HuntResult result = HuntRaft<Raft>(seed, 200'000, *defect);
    ASSERT_FALSE(result.findings.empty()) << "not found in 200,000 runs";
    tripped.insert(result.findings[0].outcome.violation->invariant);
    if (tripped.contains(std::string(GetParam().invariant)))
      return PrintKnownRun("raft", GetParam(), seed, result.findings[0]);
  }
  FAIL() << "tripped " << testing::PrintToString(tripped) << ", not " << GetParam().invariant;
}

INSTANTIATE_TEST_SUITE_P(Raft, RaftDefectTest,
                         testing::ValuesIn(WithoutHardDefects(raft::DefectList())),
                         [](const auto& test) {
                           std::string name(test.param.name);
                           for (char& letter : name) letter = letter == '-' ? '_' : letter;
                           return name;
                         });

// Only a read that a deposed leader gets at once shows these. Without `current-reads`, the read
// must also have the key of a write that the new leader has acknowledged.
TEST(RaftHunt, WalksReadFromADeposedLeader) {
  const auto violated = [](const RunChoices& choices, std::uint64_t runs) {
    const HuntResult result =
        HuntRaft<Raft>(13, runs, raft::Defect::kLearnersConfirmReads, choices);
    return result.findings.empty() ? "" : result.findings[0].outcome.violation->invariant;
  };
  EXPECT_EQ(violated({}, 1'500), "current-reads");
  EXPECT_EQ(violated({.disable = {"current-reads"}}, 6'000), "linearizability");
}

}  // namespace
}  // namespace stampede
