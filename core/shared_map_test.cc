#include "stampede/core/shared_map.h"

#include <gtest/gtest.h>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/show.h"
#include "stampede/core/text/json.h"
#include "stampede/core/values/field_type.h"

namespace stampede {
namespace {

using TextTable = SharedMap<std::string, int>;
using PlainTable = std::map<std::string, int>;
static_assert(FieldType<TextTable>);

// gcc 12 decides that the variant has no default while NestedTypes is incomplete.
struct NestedTypes {
  struct Table {
    int rows = 0;
    STAMPEDE_FIELDS(Table, rows)
  };
  struct Object {
    std::variant<Table, std::string> body;
    STAMPEDE_FIELDS(Object, body)
  };
  SharedMap<int, Object> objects;
};

TEST(SharedMap, HoldsANestedStructWithAVariant) {
  NestedTypes nested;
  nested.objects.Put(1, {NestedTypes::Table{2}});
  nested.objects.Put(2, {std::string("a value that is too long to be stored inline")});
  nested.objects.Put(1, *nested.objects.Find(2));
  EXPECT_EQ(*nested.objects.Find(1), *nested.objects.Find(2));
}

void ExpectTable(const TextTable& table, const PlainTable& plain) {
  EXPECT_EQ(PlainTable(table.begin(), table.end()), plain);
  EXPECT_EQ(table.size(), plain.size());
  EXPECT_EQ(Show(table), Show(plain));
  TextTable backwards;
  for (auto row = plain.rbegin(); row != plain.rend(); ++row)
    backwards.Put(row->first, row->second);
  EXPECT_EQ(Fingerprint(table), Fingerprint(backwards));
  TextTable read;
  EXPECT_TRUE(FromJson(ToJson(plain), read).ok());
  EXPECT_TRUE(read == table);
}

TEST(SharedMap, IsAMapWhoseCopiesStayAsTheyWere) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    TextTable table;
    PlainTable plain;
    std::vector<std::pair<TextTable, PlainTable>> copies;
    for (std::uint64_t i = 0; i < 3'000; ++i) {
      const std::uint64_t draw = Draw(seed, i);
      const std::string key = std::to_string(Below(Draw(draw, 1), seed * seed * 2));
      const TextTable before = table;
      const PlainTable::const_iterator known = plain.find(key);
      ASSERT_EQ(table.Get(key), known == plain.end() ? 0 : known->second);
      ASSERT_EQ(table.lower_bound(key) == table.end(), plain.lower_bound(key) == plain.end());
      if (Below(draw, 3'000) < i) {  // more and more, so that nodes become empty
        const bool was_there = plain.erase(key) == 1;
        ASSERT_EQ(table.Erase(key), was_there);
        ASSERT_EQ(table == before, !was_there);
      } else {
        table.Put(key, plain[key] = static_cast<int>(i) + 1);
        ASSERT_NE(Fingerprint(table), Fingerprint(before));
      }
      if (i % 250 == 0) copies.emplace_back(table, plain);
    }
    for (const auto& [copy, expected] : copies) ExpectTable(copy, expected);
  }
}

}  // namespace
}  // namespace stampede
