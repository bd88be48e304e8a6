// The shipped protocols as parts.
#include "stampede/protocols/shipped.h"

#include "gtest/gtest.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/invariants/abd/invariants.h"
#include "stampede/invariants/raft/invariants.h"
#include "stampede/invariants/vsr/invariants.h"
#include "tests/wrapped/wrapped.h"

namespace stampede::wrapped {
namespace {

const ProtocolDriver& Alone(const std::string& name) {
  static const auto& registry = *new ProtocolRegistry(ShippedProtocols());
  return **registry.Find(name);
}

TEST(AsAPart, Abd) {
  ExpectJudgedAsAlone<Abd>(Alone("abd"));
}
TEST(AsAPart, Raft) {
  ExpectJudgedAsAlone<Raft>(Alone("raft"));
}
TEST(AsAPart, RaftIsSearchedAsAlone) {
  const Explorers explorers = ShippedExplorers();
  const Explorer& alone = **std::ranges::find(explorers, "raft", &Explorer::protocol);
  const TypedProtocolDriver<Wrapped<Raft>> whole;
  const TypedExplorer<Wrapped<Raft>> explorer;
  const ExploreOptions election = {.operations = 0, .budget = {.timer = 1}};
  const ExploreReport report = Explore(whole, explorer, election).value();
  EXPECT_TRUE(report.complete());
  EXPECT_EQ(report.counts.states, Explore(Alone("raft"), alone, election).value().counts.states);

  const ExploreOptions figure_8 = {.operations = 0,
                                   .budget = {.timer = 4},
                                   .defect = "part.commits-older-term",
                                   .settings = {{"part.batch", "1"}},
                                   .most_states = 100'000,
                                   .order = ExploreOrder::kBest};
  const ExploreReport found = Explore(whole, explorer, figure_8).value();
  ASSERT_TRUE(found.repeats) << ShowExploreReport(found, whole);
  EXPECT_THAT(found.violation->invariant, testing::StartsWith("part."));
}
TEST(AsAPart, Vsr) {
  ExpectJudgedAsAlone<Vsr>(Alone("vsr"));
}

}  // namespace
}  // namespace stampede::wrapped
