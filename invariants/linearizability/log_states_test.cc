#include "stampede/invariants/linearizability/log_states.h"

#include <cstdint>
#include <gtest/gtest.h>
#include <optional>
#include <string>

namespace stampede::linearizability {
namespace {

TEST(LogStates, PlacesReadsAsBeforeAfterItForgotValues) {
  LogStates states;
  states.Start(ModelKind::kKv);
  ValueTable& values = states.history().values;
  const auto place_of = [&](std::uint32_t key, const std::string& seen, std::uint64_t floor) {
    return states.PlaceOf({.key = key}, {.key = key, .a = values.Text(seen)}, floor);
  };
  constexpr std::uint64_t kLast = 40'000;
  for (std::uint64_t place = 1; place <= kLast; ++place) {
    states.Execute({.function = Function::kWrite, .a = values.Text(std::to_string(place))}, place);
  }
  states.Execute({.function = Function::kAppend, .key = 1, .a = values.Text("a")}, kLast + 1);
  Event waiting = {.function = Function::kAppend, .key = 1, .a = values.Text("b")};
  ASSERT_TRUE(values.crowded());

  states.ForgetValues({&waiting.a});
  EXPECT_LT(values.size(), kLast / 4);
  EXPECT_FALSE(values.crowded());
  states.Execute(waiting, kLast + 2);
  EXPECT_EQ(place_of(0, "39000", 38'000), 39'000u);
  EXPECT_EQ(place_of(0, "39000", 39'001), std::nullopt);
  EXPECT_EQ(place_of(1, "", 0), 0u);
  EXPECT_EQ(place_of(1, "ab", 0), kLast + 2);
}

}  // namespace
}  // namespace stampede::linearizability
