#include "stampede/sim/typed/record_size.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "gtest/gtest.h"
#include "stampede/core/disk.h"

namespace stampede::internal {
namespace {

struct SizedRecord {
  std::uint64_t term = 0;
  std::vector<int> log = {};
  std::map<int, std::vector<int>> table = {};
  DiskLog<int> journal = {};
  STAMPEDE_FIELDS(SizedRecord, term, log, table, journal)
};

template <class Change>
std::string FieldThatGrows(const Change& change) {
  RecordGrowth growth;
  SizedRecord record;
  for (int write = 0; write < 300; ++write) {
    change(record, write);
    growth.OnWrite(record);
  }
  return std::string(growth.field());
}

TEST(RecordSize, CountsTheElementsOfNestedContainers) {
  EXPECT_EQ(CountHashedElements(SizedRecord{.log = {1, 2}, .table = {{1, {1, 2, 3}}, {2, {}}}}), 6);
  EXPECT_EQ(
      CountHashedElements(std::optional(std::variant<int, std::string>(std::string(80, 'x')))), 10);
}

TEST(RecordGrowth, NamesTheFieldThatGrows) {
  EXPECT_EQ(FieldThatGrows([](SizedRecord& record, int n) { record.log.push_back(n); }), "log");
  EXPECT_EQ(FieldThatGrows([](SizedRecord& record, int n) { record.table[n % 3].push_back(n); }),
            "table");
}

TEST(RecordGrowth, IgnoresWhatIsBoundedOrHashedInConstantTime) {
  EXPECT_EQ(FieldThatGrows([](SizedRecord& record, int n) { record.log.assign(500, n); }), "");
  EXPECT_EQ(FieldThatGrows([](SizedRecord& record, int n) { record.table[n % 40] = {n}; }), "");
  EXPECT_EQ(FieldThatGrows([](SizedRecord& record, int n) { record.journal.Append(n); }), "");
}

}  // namespace
}  // namespace stampede::internal
