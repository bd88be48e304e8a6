#include "stampede/core/values/shared_rows.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "stampede/core/keyed_random.h"

namespace stampede {
namespace {

using TableRow = std::pair<std::uint64_t, std::uint64_t>;
struct KeyOfRow {
  std::uint64_t operator()(const TableRow& row) const { return row.first; }
};
using Table = internal::SharedRows<TableRow, KeyOfRow>;

// The table grows and shrinks in turns. The keys lie around 0, so that the largest is among them.
TEST(SharedRows, AgreesWithAMapAndLeavesItsCopiesAlone) {
  Table table;
  std::map<std::uint64_t, std::uint64_t> map;
  std::vector<std::pair<Table, std::vector<TableRow>>> copies;
  for (std::uint64_t i = 0; i < 60'000; ++i) {
    const std::uint64_t key = Below(Draw(1, i), 1'000) - 500;
    ASSERT_EQ(table.find(key) != table.end(), map.contains(key)) << i;
    if (i % 12'000 < 3'000 || (i > 30'000 && i % 50 == 0)) {
      table.Write(key) = {key, i};
      map[key] = i;
    } else if (map.erase(key) > 0) {
      table.Erase(key);
    }
    if (i % 97 == 0) copies.push_back({table, {map.begin(), map.end()}});
  }
  for (const auto& [copy, rows] : copies) {
    ASSERT_EQ(copy.size(), rows.size());
    ASSERT_TRUE(std::ranges::equal(copy, rows));
    Table rebuilt;
    for (const TableRow& row : rows) rebuilt.Write(row.first) = row;
    ASSERT_TRUE(rebuilt == copy);
  }
  EXPECT_FALSE(copies[1].first == copies[2].first);
}

TEST(SharedRows, AWriteToACopyCopiesFewRows) {
  Table table;
  for (std::uint64_t key = 0; key < 10'000; ++key) table.Write(key) = {key, 0};
  Table copy = table;
  copy.Write(5'000).second = 1;
  const auto copied = [&](const TableRow& row) { return &row != &*copy.find(row.first); };
  EXPECT_LE(std::ranges::count_if(table, copied), 12);
  EXPECT_EQ(table.find(5'000)->second, 0u);
}

}  // namespace
}  // namespace stampede
