#include "stampede/core/raft/group.h"

#include <bit>
#include <cstdint>
#include <optional>

#include "gtest/gtest.h"

namespace stampede::raft {
namespace {

constexpr std::uint16_t kReplicas = 5;
constexpr unsigned kSets = 1U << kReplicas;

ReplicaSet SetOf(unsigned bits) {
  ReplicaSet set;
  for (const NodeId id : ReplicaSet::First(kReplicas)) {
    if ((bits >> id.index() & 1) != 0) set.Add(id);
  }
  return set;
}

bool Outnumbers(unsigned some, unsigned voters) {
  return std::popcount(voters & some) > std::popcount(voters & ~some);
}

// The thesis, section 4.3. All other replicas are learners, whose votes must not count.
TEST(RaftGroup, AMajorityOutnumbersTheOthersAmongBothOldAndNewVoters) {
  for (unsigned voters = 1; voters < kSets; ++voters) {
    for (unsigned next = 0; next < kSets; ++next) {
      const Group group{SetOf(voters), SetOf(next), SetOf(~(voters | next))};
      for (unsigned some = 0; some < kSets; ++some) {
        ASSERT_EQ(group.IsMajority(SetOf(some)),
                  Outnumbers(some, voters) && (next == 0 || Outnumbers(some, next)))
            << group.ToString() << ", votes " << some;
      }
    }
  }
}

TEST(RaftGroup, OperationsOnTheGroupNameOnlyReplicas) {
  EXPECT_EQ(MembersIn("members r0 r1 r3"), SetOf(0b1011));
  for (const char* other : {"members", "members r0 c0", "members r64", "membersr0", "put x 1"})
    EXPECT_EQ(MembersIn(other), std::nullopt) << other;
  EXPECT_EQ(LeaderIn("lead r1"), NodeId::Replica(1));
  EXPECT_EQ(LeaderIn("lead c1"), std::nullopt);
}

}  // namespace
}  // namespace stampede::raft
