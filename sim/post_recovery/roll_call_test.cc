#include "stampede/sim/post_recovery/roll_call.h"

#include "gtest/gtest.h"

namespace stampede::internal {
namespace {

TEST(RollCall, AsksEachNodeOnceIfAllRespond) {
  RollCall roll_call(ReplicaSet::First(3));
  ReplicaSet asked;
  for (int question = 0; question < 3; ++question) {
    std::optional<NodeId> awaited;
    EXPECT_EQ(roll_call.Next(awaited), std::nullopt);
    asked.Add(awaited.value_or(NodeId::Replica(9)));
  }
  EXPECT_EQ(asked, ReplicaSet::First(3));
}

TEST(RollCall, NamesANodeOnlyAfterSeveralTries) {
  RollCall roll_call(ReplicaSet::First(2));
  std::optional<NodeId> awaited;
  for (int tries = 0; tries < RollCall::kMaxTries; ++tries) {
    EXPECT_EQ(roll_call.Next(awaited), std::nullopt);
    EXPECT_EQ(awaited, NodeId::Replica(0));
  }
  EXPECT_EQ(roll_call.Next(awaited), NodeId::Replica(0));
  EXPECT_EQ(awaited, NodeId::Replica(1));
}

}  // namespace
}  // namespace stampede::internal
