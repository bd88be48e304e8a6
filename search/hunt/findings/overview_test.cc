#include "stampede/hunt/findings/overview.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stampede::internal {
namespace {

FailedRun RunFailing(std::uint64_t seed, const char* invariant, const char* kind, NodeId node,
                     const char* handler, const char* role = "") {
  return {seed,
          {invariant, "run " + std::to_string(seed), {}, 1, {}, node, kind, {}, {}, handler},
          role};
}

TEST(Overview, HasARowForEachInvariantAndKindWithItsPlacesByFrequency) {
  const NodeId r1 = NodeId::Replica(1);
  const auto rows = OverviewOf(
      {RunFailing(1, "votes", "double", r1, "Vote"), RunFailing(2, "votes", "late", r1, "Vote"),
       RunFailing(3, "votes", "double", r1, "Get", "store"),
       RunFailing(4, "votes", "double", NodeId::Client(0), "Get"),
       RunFailing(5, "votes", "double", NodeId::Replica(2), "Get", "store")});
  EXPECT_THAT(
      rows,
      testing::ElementsAre(
          OverviewRow{"votes: double",
                      4,
                      {{"store", "Get", 2, 3}, {"replica", "Vote", 1, 1}, {"client", "Get", 1, 4}}},
          OverviewRow{"votes: late", 1, {{"replica", "Vote", 1, 2}}}));
}

TEST(Overview, DoesNotBlameTheNodeThatHappenedToStepAtADeadline) {
  const auto rows = OverviewOf({RunFailing(1, "progress", "deadline", NodeId::Client(0), ""),
                                RunFailing(2, "progress", "deadline", NodeId::Replica(1), "")});
  EXPECT_THAT(rows, testing::ElementsAre(OverviewRow{"progress: deadline", 2, {{"", "", 2, 1}}}));
}

}  // namespace
}  // namespace stampede::internal
