#include "stampede/core/effects.h"

#include "gtest/gtest.h"
#include "stampede/core/vsr/vsr.h"

namespace stampede {
namespace {

TEST(Effects, SayWhatWasSentAndToWhom) {
  Effects<Vsr> out;
  out.Send(NodeId::Replica(2), vsr::Commit());
  EXPECT_TRUE((out.SendsAnyOf<vsr::Prepare, vsr::Commit>()));
  EXPECT_FALSE(out.SendsAnyOf<vsr::Prepare>());
  EXPECT_FALSE(out.SendsToClient());
  EXPECT_TRUE(out.SendsOnlyWithin(3, 0));
  EXPECT_FALSE(out.SendsOnlyWithin(2, 0));

  out.Clear();
  out.SendNow(NodeId::Client(0), vsr::Message(vsr::Reply()));
  EXPECT_FALSE(out.SendsAnyOf<vsr::Commit>());
  EXPECT_TRUE(out.SendsAnyOf<vsr::Reply>());
  EXPECT_TRUE(out.SendsToClient());
  EXPECT_TRUE(out.SendsOnlyWithin(0, 1));
  EXPECT_FALSE(out.SendsOnlyWithin(3, 0));
}

TEST(Effects, ASyncThatACrashCutsOffDoesNotBegin) {
  Effects<Vsr> out;
  out.Send(NodeId::Replica(1), vsr::Commit());
  out.PersistFirst({}, SyncToken(1));
  out.CutAfter(2);
  EXPECT_TRUE(out.Syncs());
  out.CutAfter(1);
  EXPECT_FALSE(out.Syncs());
}

}  // namespace
}  // namespace stampede
