#include "stampede/core/groups/layout.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>

namespace stampede {
namespace {

constexpr LayoutRole kRoles[] = {{.name = "master"},
                                 {.name = "shard", .size = {3, 5}, .zone = "east"},
                                 {.name = "shard", .size = {2, 4}, .zone = "west"},
                                 {.name = "worker", .groups = 2, .zone = "west"}};
static_assert(internal::AreValidRoles(kRoles));
static_assert(!internal::IsNameOfRole("r1") && !internal::IsNameOfRole("Shard") &&
              !internal::IsNameOfRole("all"));

TEST(Layout, NamesEachReplicaOnce) {
  const ClusterLayout layout(kRoles, {1, 3, 2, 1, 1}, 8);
  std::vector<std::string> names;
  for (const NodeId id : ReplicaSet::First(8)) {
    names.push_back(layout.NameOf(id));
    EXPECT_EQ(layout.Parse(names.back()), id);
    EXPECT_EQ(layout.Parse(id.ToString()), id);
    EXPECT_TRUE(layout.GroupOf(id).Contains(id));
  }
  EXPECT_THAT(names, testing::ElementsAre("master", "shard0.r0", "shard0.r1", "shard0.r2",
                                          "shard1.r0", "shard1.r1", "worker0", "worker1"));
  EXPECT_EQ(layout.Parse("shard1.r2"), std::nullopt);
  EXPECT_EQ(layout.MembersOf("west").bits(), 0b11110000u);
  EXPECT_EQ(layout.MembersOf("shard").bits(), 0b00111110u);
  EXPECT_EQ(layout.Group("shard", 1).members().bits(), 0b00110000u);
}

TEST(Layout, DrawsEverySizeAndNoOther) {
  std::set<std::pair<int, int>> any;
  std::set<std::pair<int, int>> of_ten;
  for (std::uint64_t key = 0; key < 300; ++key) {
    const GroupSizes sizes = DrawGroupSizes(key, kRoles, {}, std::nullopt);
    const ClusterLayout layout(kRoles, sizes, 0);
    EXPECT_TRUE(layout.Validate(layout.replicas()).ok());
    any.emplace(sizes[1], sizes[2]);
    const GroupSizes ten = DrawGroupSizes(key, kRoles, {}, 10);
    of_ten.emplace(ten[1], ten[2]);
    EXPECT_EQ(DrawGroupSizes(key, kRoles, {0, 4}, std::nullopt)[1], 4);
  }
  EXPECT_EQ(any.size(), 9u);
  EXPECT_EQ(of_ten, (std::set<std::pair<int, int>>{{3, 4}, {4, 3}, {5, 2}}));
  EXPECT_THAT(std::string(ClusterLayout(kRoles, {}, 3).Validate(3).message()),
              testing::HasSubstr("the nearest is 8"));
  EXPECT_FALSE(ClusterLayout(kRoles, {}, 13).Validate(13).ok());
}

TEST(Layout, RenamesNodesAndLeavesStringsAlone) {
  const ClusterLayout layout(kRoles, {}, 8);
  EXPECT_EQ(
      layout.WithNames(R"(Vote#1 r0->r4 {for r1} "put r1" {r1 r2} c0 r9 xr1 r12)"),
      R"(Vote#1 master->shard1.r0 {for shard0.r0} "put r1" {shard0.r0 shard0.r1} c0 r9 xr1 r12)");
  EXPECT_EQ(layout.WithNames("shard1.r0"), "shard1.r0");
  EXPECT_EQ(layout.WithNumbers("Vote#1 master->shard1.r0"), "Vote#1 r0->r4");
  EXPECT_EQ(
      layout.WithNumbers(
          R"(master.vote == shard0.r1 and r1.role == master or r1 is master and r1.x == "master")"),
      R"(r0.vote == r2 and r1.role == master or r1 is master and r1.x == "master")");
  EXPECT_EQ(layout.WithNumbers("r1.master.term == master.term"), "r1.master.term == r0.term");
}

}  // namespace
}  // namespace stampede
