// The portfolio, and what its strategies draw.
#include "stampede/sim/adversaries/strategy.h"

#include <gmock/gmock.h>
#include <set>

#include "stampede/sim/adversaries/lasting_faults.h"
#include "stampede/sim/adversaries/lossy_elections.h"

namespace stampede {
namespace {

const SwarmShape kFive = {.replicas = 5,
                          .clients = 1,
                          .budget = {.crashes = 2},
                          .message_types = 2,
                          .window = Milliseconds(10),
                          .timeout = Milliseconds(100)};
constexpr ReplicaSummary kLeads = {.serving = true, .leading = true};

TEST(Strategy, OfARunFollowsFromItsSeed) {
  constexpr std::uint64_t kSeeds = 20'000;
  std::array<std::uint64_t, kStrategyCount> runs{};
  for (std::uint64_t plain = 0; plain < kSeeds; ++plain) {
    ASSERT_EQ(StrategyOf(plain, std::nullopt), Strategy::kSwarm);
    ASSERT_EQ(StrategyOf(PortfolioSeed(plain), Strategy::kPlaces), Strategy::kPlaces);
    ++runs[static_cast<std::size_t>(StrategyOf(PortfolioSeed(plain), std::nullopt))];
  }
  for (std::size_t i = 0; i < kStrategyCount; ++i) {
    const double share = ShareOf(static_cast<Strategy>(i)) / 1e6;
    EXPECT_NEAR(static_cast<double>(runs[i]) / kSeeds, share, 0.02) << i;
  }
}

// The replicas whose messages from `from` are not cut off, and itself.
ReplicaSet ReachedFrom(NodeId from, Adversary& adversary) {
  ReplicaSet reached;
  for (const NodeId to : ReplicaSet::First(5)) {
    const MessageFault fault = adversary.OnSend({0, from, to, 1, 0});
    if (fault.quiet() || fault.duplicate) reached.Add(to);
  }
  return reached;
}

// r0 leads, and the quiet beginning has passed.
std::unique_ptr<SeededAdversary> QuorumsAtWork(std::uint64_t seed) {
  auto adversary = NewAdversary(Strategy::kQuorums);
  adversary->Start(seed, kFive);
  adversary->OnReplicaChange(NodeId::Replica(0), {}, kLeads);
  EXPECT_EQ(ReachedFrom(NodeId::Replica(0), *adversary).size(), 5);
  for (int step = 0; step < 128; ++step) adversary->Entropy(0, 0);
  return adversary;
}

TEST(Quorums, ANewLeaderReachesNobodyTooFewABareMajorityOrAll) {
  std::set<int> sizes;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const auto adversary = QuorumsAtWork(seed);
    adversary->OnReplicaChange(NodeId::Replica(1), {}, kLeads);
    sizes.insert(ReachedFrom(NodeId::Replica(1), *adversary).size());
    EXPECT_FALSE(adversary->OnSend({0, NodeId::Client(0), NodeId::Replica(1), 1, 0}).drop);
  }
  EXPECT_THAT(sizes, testing::IsSupersetOf({1, 2, 3, 5}));
}

TEST(LossyElections, SilenceEachLeaderUntilTheNextAndHoldMessagesForALaterTerm) {
  const NodeId r0 = NodeId::Replica(0);
  const NodeId r1 = NodeId::Replica(1);
  int styled = 0;
  int released = 0;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    LossyElections adversary(NewAdversary(Strategy::kPriorities));  // which loses nothing
    adversary.Start(seed, kFive);
    std::uint32_t number = 0;
    std::vector<MessageName> held;
    const auto struck_of_1000 = [&] {
      int struck = 0;
      for (int i = 0; i < 1000; ++i) {
        const MessageName message = {0, r0, r1, ++number, 0};
        const MessageFault fault = adversary.OnSend(message);
        struck += fault.drop || fault.hold ? 1 : 0;
        if (fault.hold) held.push_back(message);
      }
      return struck;
    };
    const auto releases = [&](const MessageName& message) {
      return adversary.Releases(message, {});
    };
    adversary.OnReplicaChange(r0, {}, kLeads);
    if (struck_of_1000() == 0) continue;
    ++styled;
    for (int step = 0; step < 127; ++step) adversary.Entropy(0, 0);
    EXPECT_EQ(struck_of_1000(), 1000);
    EXPECT_LE(held.size(), 2u);
    EXPECT_TRUE(std::ranges::none_of(held, releases));
    adversary.OnReplicaChange(r1, {}, {.term = 1, .serving = true, .leading = true});
    released += std::ranges::any_of(held, releases) ? 1 : 0;
    EXPECT_NEAR(struck_of_1000(), 190, 60);
  }
  EXPECT_NEAR(styled, 50, 9);
  EXPECT_GT(released, 0);
}

TEST(Priorities, DelayMessagesAndLoseNone) {
  const auto adversary = NewAdversary(Strategy::kPriorities);
  std::set<bool> delayed;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    adversary->Start(seed, kFive);
    const MessageFault fault = adversary->OnSend({0, NodeId::Replica(0), NodeId::Replica(1), 1, 0});
    EXPECT_FALSE(fault.drop || fault.hold);
    delayed.insert(fault.delay > Duration());
  }
  EXPECT_EQ(delayed.size(), 2u);
}

// --- Hunts draw what the fault model allows ---

TEST(Strategy, CrashesAllOfAGroupThatWasReplacedThoughTheBudgetCountsFewer) {
  int most = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const auto adversary = QuorumsAtWork(seed);
    for (const NodeId old : ReplicaSet::First(3)) {
      adversary->OnReplicaChange(old, {}, {.epoch = 1, .member = false});
    }
    adversary->OnReplicaChange(NodeId::Replica(4), {}, kLeads);
    const std::array<std::uint64_t, 6> steps{};
    int for_good = 0;
    for (CrashPoint crash; adversary->NextCrash({0, 0, steps.data()}, crash);) {
      EXPECT_TRUE(crash.within_fault_model);
      for_good += crash.down == Duration() ? 1 : 0;
    }
    most = std::max(most, for_good);
  }
  EXPECT_EQ(most, 3);
}

TEST(Strategy, LeavesEachSingleLinkCutForGoodInSomeRun) {
  const NodeSlots slots{5, 1};
  const std::vector<ReplicaSummary> summaries(5);
  const auto bears_all = [](const FaultState&) { return true; };
  std::set<std::string> alone;
  for (std::uint64_t seed = 0; seed < 20'000; ++seed) {
    FaultState faults;
    faults.Reset(slots);
    DrawLastingFaults(seed, kFive, {slots, ReplicaSet::First(5), summaries, bears_all}, faults);
    const auto cuts = fault::Cut::In(faults);
    if (cuts.size() == 1) alone.insert(ShowLink(cuts[0].links[0]));
  }
  EXPECT_EQ(alone.size(), 6u * 5);
}

}  // namespace
}  // namespace stampede
