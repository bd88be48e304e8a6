#include "stampede/core/values/visit.h"

#include <cstddef>
#include <type_traits>
#include <utility>
#include <variant>

#include "gtest/gtest.h"

namespace stampede {
namespace {

template <std::size_t... kIndex>
void ExpectAllVisited(std::index_sequence<kIndex...>) {
  using Variant = std::variant<std::integral_constant<std::size_t, kIndex>...>;
  for (const Variant& variant : {Variant(std::in_place_index<kIndex>)...}) {
    EXPECT_EQ(internal::Visit([](auto index) { return index(); }, variant), variant.index());
  }
}

// One switch has twenty cases.
TEST(Visit, ReachesEveryAlternative) {
  ExpectAllVisited(std::make_index_sequence<1>());
  ExpectAllVisited(std::make_index_sequence<20>());
  ExpectAllVisited(std::make_index_sequence<41>());
}

}  // namespace
}  // namespace stampede
