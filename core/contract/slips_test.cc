#include "stampede/core/contract/slips.h"

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace stampede::slips_test {

template <class Last>
struct Whole {
  std::optional<int> a;
  std::array<int, 3> b{};
  Last last;
  STAMPEDE_FIELDS(Whole, a, b, last)
};
template <class Last>
struct Slipped {
  std::optional<int> a;
  std::array<int, 3> b{};
  Last last;
  STAMPEDE_FIELDS(Slipped, a, b)
};
template <class Last>
struct OnPurpose {
  int a = 0;
  Last last;
  STAMPEDE_FIELDS(OnPurpose, a)
  STAMPEDE_LEFT_OUT(last)
};

template <class Last>
class SlipsTest : public testing::Test {};
using LastMembers =
    testing::Types<bool, std::string, std::optional<std::string>, std::variant<int, std::string>,
                   std::vector<int>, std::map<int, int>, std::array<char, 2>, std::pair<int, int>,
                   Duration, NodeId, Whole<int>, std::unique_ptr<int>>;
TYPED_TEST_SUITE(SlipsTest, LastMembers);

TYPED_TEST(SlipsTest, AnAggregateIsCountedExactly) {
  EXPECT_FALSE(internal::HasUnlistedMember<Whole<TypeParam>>());
  EXPECT_TRUE(internal::HasUnlistedMember<Slipped<TypeParam>>());
  EXPECT_FALSE(internal::HasUnlistedMember<OnPurpose<TypeParam>>());
}

struct Twice {
  int a = 0;
  int b = 0;
  STAMPEDE_FIELDS(Twice, a, a)
};
struct NoneListed {
  int a = 0;
  STAMPEDE_NO_FIELDS(NoneListed)
};
struct Empty {
  STAMPEDE_NO_FIELDS(Empty)
};
struct Tag {};
struct Tagged : Tag {
  int a = 0;
  STAMPEDE_FIELDS(Tagged, a)
};
struct Base {
  int a = 0;
  int b = 0;
};
struct ListsItsBase : Base {
  char c = 0;
  STAMPEDE_FIELDS(ListsItsBase, a, b, c)
};
struct ForgetsItsBase : Base {
  int c = 0;
  STAMPEDE_FIELDS(ForgetsItsBase, a, c)
};
class Private {
 public:
  STAMPEDE_FIELDS(Private, a_)
  int b() const { return b_; }

 private:
  int a_ = 0;
  int b_ = 0;
};

// The forgotten member fits into padding, so only counting finds it.
struct HidesInPadding : Tag, Base {
  char c = 0;
  char d = 0;
  STAMPEDE_FIELDS(HidesInPadding, a, b, c)
};
struct HoldsItsBase : Base {
  Base before;
  STAMPEDE_FIELDS(HoldsItsBase, a, b, before)
};
template <std::size_t kSize>
struct LeavesOutArray {
  int a = 0;
  char buffer[kSize] = {};
  STAMPEDE_FIELDS(LeavesOutArray, a)
  STAMPEDE_LEFT_OUT(buffer)
};

TEST(Slips, OtherShapes) {
  EXPECT_TRUE(internal::HasUnlistedMember<HidesInPadding>());
  EXPECT_FALSE(internal::HasUnlistedMember<HoldsItsBase>());
  EXPECT_FALSE(internal::HasUnlistedMember<LeavesOutArray<16>>());
  EXPECT_FALSE(internal::HasUnlistedMember<LeavesOutArray<4096>>());
  EXPECT_TRUE(internal::HasUnlistedMember<Twice>());
  EXPECT_TRUE(internal::HasUnlistedMember<NoneListed>());
  EXPECT_TRUE(internal::HasUnlistedMember<ForgetsItsBase>());
  EXPECT_TRUE(internal::HasUnlistedMember<Private>());
  EXPECT_FALSE(internal::HasUnlistedMember<Empty>());
  EXPECT_FALSE(internal::HasUnlistedMember<Tagged>());
  EXPECT_FALSE(internal::HasUnlistedMember<ListsItsBase>());
}

enum class Color : std::uint8_t { kRed, kGreen };
constexpr auto EnumNames(Color) {
  return Names("red");
}
enum class Counted { kOne, kCount };
constexpr auto EnumNames(Counted) {
  return Names("one");
}
struct Tree {
  std::map<int, std::optional<Color>> colors;
  std::vector<Tree> children;
  Counted counted{};
  STAMPEDE_FIELDS(Tree, colors, children, counted)
};

TEST(Slips, AnEnumeratorWithoutANameIsFoundAtAnyDepth) {
  internal::SlipFinder finder;
  finder.Search<Tree>();
  EXPECT_THAT(std::move(finder).slips(), testing::ElementsAre(testing::HasSubstr("Color::kGreen")));
  EXPECT_EQ(EnumName(Color::kGreen), "(not in EnumNames)");
}

}  // namespace stampede::slips_test
