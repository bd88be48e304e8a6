// Both searches count what Stateright 0.31.0 counts for the same protocols. See README.md.
#include <cstdint>

#include "gtest/gtest.h"
#include "searches.h"

namespace stampede::bench {
namespace {

struct StaterightCounts {
  std::uint64_t unique = 0;
  std::uint64_t generated = 0;  // the initial state, and one for each edge
  std::uint64_t situations = 0;
};

void ExpectCounts(Search search, std::uint16_t replicas, const StaterightCounts& expected) {
  SCOPED_TRACE(testing::Message() << replicas << " replicas");
  const ExploreReport one_by_one = search({.replicas = replicas, .one_by_one = true});
  EXPECT_TRUE(one_by_one.complete());
  EXPECT_EQ(one_by_one.counts.states, expected.unique);
  EXPECT_EQ(one_by_one.counts.edges + 1, expected.generated);
  const ExploreReport by_sets = search({.replicas = replicas});
  EXPECT_TRUE(by_sets.complete());
  EXPECT_EQ(by_sets.counts.states, expected.situations);
}

void ExpectViolation(Search search, ExploreOptions options, const char* invariant) {
  for (const bool one_by_one : {true, false}) {
    options.one_by_one = one_by_one;
    const ExploreReport report = search(options);
    ASSERT_TRUE(report.violation.has_value());
    EXPECT_EQ(report.violation->invariant, invariant);
    EXPECT_TRUE(report.repeats);
  }
}

TEST(Stateright, CountsTheSameStatesOfTwoPhaseCommit) {
  ExpectCounts(ExploreCommit, 4, {.unique = 218, .generated = 415, .situations = 132});
  ExpectCounts(ExploreCommit, 6, {.unique = 13'060, .generated = 39'501, .situations = 3'156});
}

TEST(Stateright, CountsTheSameStatesOfPaxos) {
  ExpectCounts(ExplorePaxos, 4, {.unique = 393, .generated = 897, .situations = 265});
  ExpectCounts(ExplorePaxos, 5, {.unique = 135'232, .generated = 468'724, .situations = 4'763});
}

TEST(Stateright, CountsOnALossyNetworkWhatTheSetsHold) {
  EXPECT_EQ(ExploreCommit({.replicas = 4}).counts.with_networks, 16'723);
  EXPECT_EQ(ExplorePaxos({.replicas = 4}).counts.with_networks, 2'650);
}

TEST(ComparedProtocols, ACoordinatorThatMissesAVoteBreaksAtomicity) {
  ExpectViolation(ExploreCommit, {.replicas = 3, .defect = "misses-vote"}, "atomicity");
}

TEST(ComparedProtocols, AProposerThatKeepsItsValueChoosesASecondOne) {
  ExpectViolation(ExplorePaxos, {.replicas = 5, .defect = "keeps-own-value"}, "one-value");
}

}  // namespace
}  // namespace stampede::bench
