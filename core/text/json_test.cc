#include "stampede/core/text/json.h"

#include <array>
#include <cstdint>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <ostream>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"

namespace stampede {
namespace {

enum class Service : std::uint8_t { kKv, kAccumulator };
constexpr auto EnumNames(Service) {
  return std::to_array<std::string_view>({"kv", "accumulator"});
}
struct Config {
  std::uint16_t members = 3;
  Service service = Service::kKv;
  Duration heartbeat = Milliseconds(5);
  STAMPEDE_FIELDS(Config, members, service, heartbeat)
};

TEST(Json, AConfigurationComesBackAsItWas) {
  Config config;
  config.members = 7;
  config.service = Service::kAccumulator;
  config.heartbeat = Microseconds(12'345);
  Config read;
  ASSERT_TRUE(FromJson(ToJson(config), read).ok());
  EXPECT_EQ(read, config);
}

struct BadJsonCase {
  const char* name;
  const char* text;
  const char* complaint;  // a part of the message

  friend void PrintTo(const BadJsonCase& bad, std::ostream* out) { *out << bad.text; }
};

class BadJsonTest : public testing::TestWithParam<BadJsonCase> {};

TEST_P(BadJsonTest, IsRefusedWithItsPlaceAndWhatWasExpected) {
  Config config;
  const auto json = ParseJson(GetParam().text);
  const absl::Status status = json.ok() ? FromJson(*json, config, "") : json.status();
  ASSERT_FALSE(status.ok());
  EXPECT_THAT(std::string(status.message()), testing::HasSubstr(GetParam().complaint));
}

INSTANTIATE_TEST_SUITE_P(
    Cases, BadJsonTest,
    testing::Values(
        BadJsonCase{"Unfinished", "{", "not JSON: parse error at line 1, column 2"},
        BadJsonCase{"List", "[]", "expected an object"},
        BadJsonCase{"KeyTwice", R"({"members": 3, "members": 5})",
                    "the key 'members' stands twice"},
        BadJsonCase{"UnknownKey", R"({"member": 3})",
                    "unknown key 'member', did you mean 'members'?"},
        BadJsonCase{"TextForANumber", R"({"members": "three"})",
                    "/members: expected a whole number between 0 and 65535"},
        BadJsonCase{"TooLargeForItsType", R"({"members": 70000})",
                    "/members: expected a whole number"},
        BadJsonCase{"Fraction", R"({"members": 3.5})", "/members: expected a whole number"},
        BadJsonCase{"UnknownName", R"({"service": "kvs"})",
                    "/service: there is no 'kvs', did you mean 'kv'?"},
        BadJsonCase{"NumberForAName", R"({"service": 1})", "/service: expected a name"}),
    [](const auto& test) { return test.param.name; });

template <int kNumber>
struct Part {
  int value = kNumber;
  STAMPEDE_FIELDS(Part, value)
};
template <class Numbers>
struct VariantOfParts;
template <int... kNumber>
struct VariantOfParts<std::integer_sequence<int, kNumber...>> {
  using Type = std::variant<Part<kNumber>...>;
};

// A name that several types share goes to the first of them. Each name is found by a look at the
// types before it: were their names found in the same way, this would take 2^40 steps.
TEST(Json, TheTypesOfALongVariantHaveNamesAtOnce) {
  using Parts = VariantOfParts<std::make_integer_sequence<int, 40>>::Type;
  EXPECT_EQ(ToJson(Parts(Part<0>())).dump(), R"({"Part":{"value":0}})");
  EXPECT_EQ(ToJson(Parts(Part<39>())).dump(), R"({"39":{"value":39}})");
  Parts read;
  ASSERT_TRUE(FromJson(ToJson(Parts(Part<39>())), read).ok());
  EXPECT_EQ(read, Parts(Part<39>()));
}

TEST(Json, IntegersAreReadUpToTheLimitsOfTheirTypes) {
  std::int8_t small = 0;
  EXPECT_TRUE(FromJson(Json(-128), small).ok());
  EXPECT_EQ(small, -128);
  EXPECT_FALSE(FromJson(Json(-129), small).ok());
  EXPECT_FALSE(FromJson(Json(128), small).ok());
  std::uint64_t large = 0;
  EXPECT_TRUE(FromJson(Json("18446744073709551615"), large).ok());
  EXPECT_EQ(large, ~std::uint64_t{0});
  EXPECT_FALSE(FromJson(Json("18446744073709551616"), large).ok());
  EXPECT_FALSE(FromJson(Json(-1), large).ok());
}

TEST(Json, DeepNestingIsRefusedNotFollowed) {
  EXPECT_FALSE(ParseJson(std::string(100'000, '[')).ok());
  EXPECT_FALSE(ParseJson(std::string(1000, '[') + std::string(1000, ']')).ok());
}

TEST(Json, InAnotherEncodingIsRefusedByItsCause) {
  EXPECT_EQ(std::string(ParseJson("{\n\"title\": \"caf\xE9\"}").status().message()),
            "not UTF-8 in line 2, column 15: was the file saved in Windows-1252? Save it as UTF-8");
}

// Sets `twice` if some object has a key twice.
std::string RandomJsonText(std::mt19937& random, int depth, bool& twice) {
  constexpr std::array kScalars = {
      "null", "true", "false", "-7", "18446744073709551615", "1.5e3", R"("")", R"("caf\u00e9\n")"};
  if (depth == 0 || random() % 3 == 0) return kScalars[random() % kScalars.size()];
  const bool object = random() % 2 == 0;
  std::set<std::string> keys;
  std::string members;
  for (auto left = random() % 5; left > 0; --left) {
    if (object) {
      const std::string key = '"' + std::string(random() % 30, 'k') + "\":";
      twice |= !keys.insert(key).second;
      members += key;
    }
    members += RandomJsonText(random, depth - 1, twice) + (left > 1 ? "," : "");
  }
  return object ? "{" + members + "}" : "[" + members + "]";
}

TEST(ParseJson, AgreesWithTheLibraryButForKeysThatStandTwice) {
  int accepted = 0;
  int repeated = 0;
  for (unsigned seed = 0; seed < 2000; ++seed) {
    std::mt19937 random(seed);
    bool twice = false;
    std::string text = RandomJsonText(random, 4, twice);
    if (seed % 5 == 0) text.resize(random() % text.size());
    const auto ours = ParseJson(text);
    ASSERT_EQ(ours.ok(), Json::accept(text) && !twice) << text;
    repeated += twice ? 1 : 0;
    if (!ours.ok()) continue;
    ++accepted;
    ASSERT_EQ(ours->dump(), Json::parse(text).dump());
  }
  EXPECT_GT(accepted, 1000);
  EXPECT_GT(repeated, 100);
}

}  // namespace
}  // namespace stampede
