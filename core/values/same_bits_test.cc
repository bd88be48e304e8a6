// double and float as fields.
#include <bit>
#include <cmath>
#include <gtest/gtest.h>
#include <limits>
#include <map>
#include <optional>
#include <variant>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/show.h"
#include "stampede/core/text/json.h"
#include "stampede/core/values/field_type.h"

namespace stampede {
namespace {

struct Suspicion {
  double phi = 0;
  float mean = 0;
  std::optional<double> least;
  std::vector<std::pair<int, double>> gaps;
  std::variant<int, double> either;
  std::map<NodeId, std::array<double, 1>> by_node;
  absl::InlinedVector<double, 2> few;
  STAMPEDE_FIELDS(Suspicion, phi, mean, least, gaps, either, by_node, few)
};
static_assert(FieldType<Suspicion> && !FieldType<long double>);

// One for each place that a double can have.
std::vector<Suspicion> SuspicionsWith(double value) {
  std::vector<Suspicion> all(6);
  all[0].phi = value;
  all[1].least = value;
  all[2].gaps = {{1, value}};
  all[3].either = value;
  all[4].by_node[NodeId()] = {value};
  all[5].few = {value};
  return all;
}

TEST(RealFields, AreEqualIfTheirBitsAre) {
  using Limits = std::numeric_limits<double>;
  const std::vector<double> values = {0.0,
                                      -0.0,
                                      0.1,
                                      std::nextafter(0.1, 1),
                                      Limits::infinity(),
                                      -Limits::infinity(),
                                      Limits::quiet_NaN(),
                                      -Limits::quiet_NaN()};
  for (std::size_t i = 0; i < values.size(); ++i) {
    for (std::size_t j = 0; j < values.size(); ++j) {
      const auto left = SuspicionsWith(values[i]);
      const auto right = SuspicionsWith(values[j]);
      for (std::size_t place = 0; place < left.size(); ++place) {
        EXPECT_EQ(left[place] == right[place], i == j) << Show(left[place]) << Show(right[place]);
        EXPECT_EQ(Fingerprint(left[place]) == Fingerprint(right[place]), i == j);
        Suspicion read;
        ASSERT_TRUE(FromJson(*ParseJson(JsonLine(ToJson(left[place]))), read).ok());
        EXPECT_EQ(read, left[place]) << Show(read);
      }
    }
  }
}

TEST(RealFields, ComeBackFromTheirTextBitForBit) {
  for (std::uint64_t i = 0; i < 5'000; ++i) {
    Suspicion written;
    written.phi = std::bit_cast<double>(Draw(1, i));
    written.mean = std::bit_cast<float>(static_cast<std::uint32_t>(Draw(2, i)));
    if (std::isnan(written.phi) || std::isnan(written.mean)) continue;
    const std::string text = internal::WrittenAsText(
        [&](internal::ValueWriter& out) { internal::WriteValue(out, written); });
    Suspicion read;
    ASSERT_TRUE(FromJson(*ParseJson(text), read).ok()) << text;
    ASSERT_EQ(read, written) << text;
  }
  EXPECT_EQ(Show(std::pair(0.1, 0.1F)), "(0.1, 0.1)");
  double value = 0;
  EXPECT_FALSE(FromJson(Json("0,5"), value).ok());
}

}  // namespace
}  // namespace stampede
