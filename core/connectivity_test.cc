#include "stampede/core/connectivity.h"

#include <gtest/gtest.h>
#include <utility>
#include <vector>

namespace stampede {
namespace {

constexpr NodeId R(std::uint16_t index) {
  return NodeId::Replica(index);
}

ReplicaSet Set(const std::vector<std::uint16_t>& indices) {
  ReplicaSet set;
  for (const std::uint16_t index : indices) set.Add(R(index));
  return set;
}

Connectivity With(std::uint16_t replicas,
                  const std::vector<std::pair<std::uint16_t, std::uint16_t>>& cuts) {
  Connectivity net;
  net.Reset(replicas, 1);
  for (const auto& [from, to] : cuts) net.Cut(R(from), R(to));
  return net;
}

TEST(ConnectivityTest, ACutPartsBothButSilencesOneDirection) {
  const Connectivity net = With(3, {{0, 1}});
  EXPECT_FALSE(net.whole());
  EXPECT_EQ(net.ReachedBy(R(0)), Set({0, 2}));
  EXPECT_EQ(net.HeardBy(R(1)), Set({1, 2}));
  EXPECT_EQ(net.HeardBy(R(0)), Set({0, 1, 2}));
  EXPECT_EQ(net.InTouchWith(R(0)), Set({0, 2}));
  EXPECT_EQ(net.InTouchWith(R(1)), Set({1, 2}));
}

TEST(ConnectivityTest, ASlowLinkIsHeardLateAndASilentReplicaNotAtAll) {
  Connectivity net = With(3, {});
  net.Slow(R(0), R(1));
  EXPECT_EQ(net.HeardBy(R(1)), Set({0, 1, 2}));
  EXPECT_EQ(net.InTouchWith(R(1)), Set({1, 2}));
  net.SetRunning(Set({1, 2}));
  EXPECT_EQ(net.HeardBy(R(1)), Set({1, 2}));
}

TEST(ConnectivityTest, AClientIsInTouchWithTheReplicasThatItReachesAndHears) {
  Connectivity net = With(3, {});
  net.Cut(NodeId::Client(0), R(0));
  net.Cut(R(1), NodeId::Client(0));
  EXPECT_EQ(net.InTouchWith(NodeId::Client(0)), Set({2}));
}

struct MajorityCase {
  std::uint16_t replicas;
  std::vector<std::pair<std::uint16_t, std::uint16_t>> cuts;
  std::vector<std::uint16_t> majority;
};

TEST(ConnectivityTest, AMajorityInTouchWithEachOther) {
  const MajorityCase cases[] = {
      {3, {}, {0, 1, 2}},
      {3, {{2, 0}, {2, 1}}, {0, 1}},        // r2 is heard by nobody
      {3, {{0, 1}, {1, 2}, {2, 0}}, {}},    // a ring of cuts
      {5, {{0, 1}, {0, 2}}, {1, 2, 3, 4}},  // the one that misses most is left out
      {5, {{0, 1}, {2, 3}}, {0, 2, 4}},     // one of each pair is left out
      {4, {{0, 1}, {2, 3}}, {}},            // half of them is no majority
  };
  for (const MajorityCase& c : cases) {
    const ReplicaSet found =
        ConnectedMajority(ReplicaSet::First(c.replicas), With(c.replicas, c.cuts));
    EXPECT_EQ(found.size(), Set(c.majority).size()) << testing::PrintToString(c.cuts);
    for (const NodeId a : found) {
      for (const NodeId b : found) {
        EXPECT_TRUE(With(c.replicas, c.cuts).InTouchWith(a).Contains(b));
      }
    }
  }
}

TEST(ConnectivityTest, SoManyInTouchWithEachOtherAmongSome) {
  const Connectivity net = With(5, {{0, 1}, {0, 2}});
  EXPECT_EQ(Connected(Set({0, 3, 4}), 3, net), Set({0, 3, 4}));
  EXPECT_EQ(Connected(Set({0, 1, 3}), 3, net), Set({}));
  EXPECT_EQ(Connected(Set({0, 1, 2, 3}), 3, net), Set({1, 2, 3}));
}

struct LedCase {
  std::vector<std::pair<std::uint16_t, std::uint16_t>> cuts;
  std::vector<std::pair<std::uint16_t, std::uint64_t>> leaders;  // with their terms
  std::vector<std::uint16_t> led;
};

TEST(ConnectivityTest, AMajorityLedByTheLatestLeaderThatAMajorityHears) {
  const LedCase cases[] = {
      {{{3, 2}}, {{3, 1}}, {0, 1, 3, 4}},                          // r2 hears no leader
      {{{3, 2}, {3, 4}, {4, 2}}, {{3, 1}}, {0, 1, 3}},             // nor does r4
      {{{3, 0}, {3, 1}, {3, 2}}, {{0, 1}, {3, 2}}, {0, 1, 2, 4}},  // r3 leads nobody but r4
      {{{0, 1}}, {{0, 1}, {1, 2}}, {1, 2, 3, 4}},                  // the later one
      {{{0, 1}}, {}, {}},                                          // r0 or r1 may come to lead
      {{{3, 0}, {3, 1}, {3, 2}, {4, 0}, {4, 1}, {4, 2}}, {}, {0, 1, 2}},
      {{{3, 1}, {3, 2}, {3, 4}, {4, 0}, {4, 1}, {4, 2}},
       {},
       {0, 1, 2}},  // r3 gets two votes at most
  };
  for (const LedCase& c : cases) {
    std::vector<ReplicaSummary> summaries(5);
    for (const auto& [leader, term] : c.leaders) {
      summaries[leader].leading = true;
      summaries[leader].term = term;
    }
    EXPECT_EQ(LedMajority(ReplicaSet::First(5), With(5, c.cuts), summaries), Set(c.led))
        << testing::PrintToString(c.cuts);
  }
}

TEST(ConnectivityTest, ASlowLeaderMayStayAndLeaveBehindThoseThatItCannotReach) {
  std::vector<ReplicaSummary> summaries(3);
  summaries[0].leading = true;
  Connectivity net = With(3, {});
  net.Slow(R(0), R(1));
  net.Slow(R(0), R(2));
  EXPECT_EQ(LedMajority(ReplicaSet::First(3), net, summaries), Set({1, 2}));
  net.Cut(R(0), R(2));
  EXPECT_EQ(LedMajority(ReplicaSet::First(3), net, summaries), Set({1}));
  net.Cut(R(0), R(1));
  EXPECT_EQ(LedMajority(ReplicaSet::First(3), net, summaries), Set({1, 2}));
}

TEST(ConnectivityTest, ALeaderMayStayWithAQuorumThatCannotWrite) {
  std::vector<ReplicaSummary> summaries(3);
  summaries[0].leading = true;
  Connectivity net = With(3, {});
  net.Slow(R(0), R(1));
  net.Slow(R(0), R(2));
  net.SetDiskFull(R(0));
  EXPECT_EQ(LedMajority(ReplicaSet::First(3), net, summaries), Set({1, 2}));
  net.Cut(R(0), R(2));
  EXPECT_EQ(LedMajority(ReplicaSet::First(3), net, summaries), Set({}));
  EXPECT_EQ(LedMajority(ReplicaSet::First(3), net.Among(0, 3), summaries), Set({}));
  net.Cut(R(0), R(1));
  EXPECT_EQ(LedMajority(ReplicaSet::First(3), net, summaries), Set({1, 2}));
}

TEST(Connectivity, ALossyLinkIsHeardButNotReliedOn) {
  const NodeId r0 = NodeId::Replica(0);
  const NodeId r1 = NodeId::Replica(1);
  Connectivity connectivity;
  connectivity.Reset(3, 0);
  connectivity.Lossy(r0, r1);
  EXPECT_TRUE(connectivity.HeardBy(r1).Contains(r0));
  EXPECT_FALSE(connectivity.ReliablyHeardBy(r1).Contains(r0));
  EXPECT_FALSE(connectivity.InTouchWith(r1).Contains(r0));
  EXPECT_TRUE(connectivity.CutLossyLinks());
  EXPECT_FALSE(connectivity.HeardBy(r1).Contains(r0));
  EXPECT_TRUE(connectivity.HeardBy(r0).Contains(r1));
}

}  // namespace
}  // namespace stampede
