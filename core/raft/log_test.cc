#include "stampede/core/raft/log.h"

#include "gtest/gtest.h"
#include "stampede/core/fingerprint.h"

namespace stampede::raft {
namespace {

// A replica that installs a snapshot must agree with one that has executed each request.
TEST(RaftSessions, TheFingerprintDependsOnTheContentAndNotOnItsHistory) {
  Sessions executed;
  executed.Set(2, {1, "old"});
  executed.Set(1, {4, "a"});
  const Sessions earlier = executed;
  executed.Set(2, {2, "b"});
  Sessions installed;
  ASSERT_TRUE(installed.FromWire(executed.ToWire()));
  EXPECT_EQ(Fingerprint(installed), Fingerprint(executed));
  EXPECT_NE(Fingerprint(earlier), Fingerprint(executed));
  EXPECT_EQ(earlier.at(2).result, "old");
}

TEST(RaftSessions, AMessageWithTwoSessionsOfOneClientIsRefused) {
  EXPECT_FALSE(Sessions().FromWire({{1, {1, "a"}}, {1, {2, "b"}}}));
}

}  // namespace
}  // namespace stampede::raft
