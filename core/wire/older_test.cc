#include "stampede/core/wire/older.h"

#include <map>
#include <optional>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/disk.h"
#include "stampede/core/versions.h"

namespace stampede {
namespace {

struct Extended {
  int first = 0;
  int third = 9;
  int second = 7;
  STAMPEDE_FIELDS(Extended, first, third, second)
  STAMPEDE_SINCE(2, second)
  STAMPEDE_SINCE(3, third)
};
struct HoldsGrown {
  std::map<int, Extended> sorted;
  SharedMap<int, Extended> shared;
  DiskLog<Extended> log;
  std::variant<int, std::optional<Extended>> inside;
  STAMPEDE_FIELDS(HoldsGrown, sorted, shared, log, inside)
};

HoldsGrown Everywhere(const Extended& grown) {
  HoldsGrown all;
  all.sorted[1] = grown;
  all.shared.Put(1, grown);
  all.log.Append(grown);
  all.inside = std::optional(grown);
  return all;
}

TEST(Versions, OfFieldsAreThoseThatBroughtThem) {
  EXPECT_THAT(kFieldVersions<Extended>, testing::ElementsAre(1, 3, 2));
  EXPECT_THAT(kFieldVersions<HoldsGrown>, testing::Each(1));
}

TEST(Versions, ThatAreOlderSeeDefaultsInEveryContainer) {
  HoldsGrown all = Everywhere({1, 3, 2});
  ForgetNewerFields(all, 3);
  EXPECT_EQ(all, Everywhere({1, 3, 2}));
  ForgetNewerFields(all, 2);
  EXPECT_EQ(all, Everywhere({1, 9, 2}));
  ForgetNewerFields(all, 1);
  EXPECT_EQ(all, Everywhere({1, 9, 7}));
}

TEST(Versions, ThatAreNewerFindTheirFieldsAgainWhereNothingWasWritten) {
  HoldsGrown newer = Everywhere({1, 3, 2});
  newer.shared.Put(2, {5, 3, 2});
  HoldsGrown disk = newer;
  ForgetNewerFields(disk, 1);
  disk.shared.Put(2, {.first = 6});
  RestoreNewerFields(disk, newer, 1);
  newer.shared.Put(2, {.first = 6});
  EXPECT_EQ(disk, newer);
}

}  // namespace
}  // namespace stampede
