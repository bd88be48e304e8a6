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
#include "stampede/protocols/raft_runs.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/swarm_worker.h"
#include "tests/hard_defects.h"
#include "tests/known_runs.h"
#include "tests/print_defect.h"

namespace stampede {

namespace {

template <class P>
HuntResult HuntRaft(std::uint64_t seed, std::uint64_t runs,
                    raft::Defect defect = raft::Defect::kNone, HuntSettings<P> settings = {},
                    const typename InvariantsOf<P>::Type& invariants = {},
                    std::uint64_t first = 0) {
  settings.config.defect = defect;
  settings.strategy.reset();
  HuntPlan plan;
  plan.portfolio = true;
  plan.seed = seed;
  plan.first = first;
  plan.runs = runs;
  plan.jobs = 2;
  const std::atomic<bool> stop{false};
  using Worker = SwarmWorker<P, typename InvariantsOf<P>::Type>;
  return Hunt(
      plan, [&] { return std::make_unique<Worker>(settings, invariants); }, stop, {},
      std::chrono::milliseconds(100));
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
  HuntSettings<Raft> settings;
  settings.replicas = {5};
  settings.clients = {4};
  SwarmWorker<Raft, RaftInvariants> worker(settings, RaftInvariants());
  for (const std::uint64_t seed : {654u, 5'792u}) EXPECT_FALSE(worker.Run(seed).undecided) << seed;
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
  HuntSettings<Raft> settings;
  settings.overrides.emplace_back([](raft::Config& config) {
    config.reads = raft::ReadMode::kIndex;
    config.group_operations = 0;
  });
  settings.workload.mix = WorkloadChoice::Mix::kFixed;
  settings.workload.weights = {{"put", 1}, {"get", 1}, {"append", 1}};
  if (defect == raft::Defect::kHalfIsEnough) settings.replicas = {4};
  RaftInvariants invariants;
  for (const char* name : {"copies", "leader-completeness", "log-matching"}) {
    EXPECT_TRUE(invariants.Disable(name)) << name;
  }
  // A candidate of a later term stays behind while the leader has nothing to send.
  if (defect == raft::Defect::kHeartbeatAnswersDoNotEndATerm) invariants.Disable("convergence");
  const HuntResult result = HuntRaft<Raft>(1, 3'000, defect, settings, invariants);
  for (const Finding& finding : result.findings) {
    ADD_FAILURE() << finding.outcome.seed << ": " << finding.outcome.violation->summary;
  }
}

TEST_P(RaftDefectTest, IsCaughtByTheInvariantItShouldTrip) {
  const auto defect = ParseEnum<raft::Defect>(GetParam().name);
  ASSERT_TRUE(defect.has_value());
  if (GetParam().invariant.empty()) return ExpectHarmless(*defect);
  const auto one_run = [&](std::uint64_t seed, std::uint64_t run) {
    return HuntRaft<Raft>(seed, 1, *defect, {}, {}, run);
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
  const auto violated = [](raft::Defect defect, std::string_view disabled, std::uint64_t runs) {
    RaftInvariants invariants;
    invariants.Disable(disabled);
    const HuntResult result = HuntRaft<Raft>(13, runs, defect, {}, invariants);
    return result.findings.empty() ? "" : result.findings[0].outcome.violation->invariant;
  };
  EXPECT_EQ(violated(raft::Defect::kLearnersConfirmReads, "", 1'500), "current-reads");
  EXPECT_EQ(violated(raft::Defect::kLearnersConfirmReads, "current-reads", 6'000),
            "linearizability");
}

}  // namespace
}  // namespace stampede
