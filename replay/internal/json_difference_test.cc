#include "stampede/replay/internal/json_difference.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace stampede {
namespace {

using testing::ElementsAre;

// `at_leaf` is what the walk does after a difference that has no parts.
std::vector<std::string> Leaves(std::string_view before, std::string_view after,
                                JsonWalk at_leaf = JsonWalk::kPast) {
  std::vector<std::string> leaves;
  WalkDifferences(before, after, [&](const JsonDifference& place) {
    if (place.has_parts()) return JsonWalk::kInto;
    leaves.push_back(
        place.Path('.').append(" ").append(place.before).append(">").append(place.after));
    return at_leaf;
  });
  return leaves;
}

TEST(WalkDifferences, ComparesObjectsByKey) {
  EXPECT_THAT(Leaves(R"({"a":1,"b":{"c":2},"gone":3})", R"({"b":{"c":[]},"new":null,"a":1})"),
              ElementsAre("b.c 2>[]", "new >null", "gone 3>"));
}

TEST(WalkDifferences, ComparesListsByIndex) {
  EXPECT_THAT(Leaves("[1,2,3,4]", "[1,5]"), ElementsAre("1 2>5", "2 3>", "3 4>"));
  EXPECT_EQ(StateChangesText("[[1,2],[3,4]]", "[[],[]]"), "[[[0,1]],[[0,0]],[[1,1]],[[1,0]]]");
  EXPECT_THAT(Leaves("[[1],2]", "[[0],5]", JsonWalk::kStop), ElementsAre("0.0 1>0"));
}

TEST(WalkDifferences, KeepsLargeIntegersExact) {
  EXPECT_THAT(Leaves("[18446744073709551617]", "[18446744073709551618]"), testing::SizeIs(1));
}

}  // namespace
}  // namespace stampede
