// A disk of keyed records, held against one that keeps a plain copy after each write.
#include "stampede/sim/typed/node_disk.h"

#include <functional>
#include <gtest/gtest.h>
#include <map>
#include <set>
#include <vector>

#include "stampede/core/disk.h"

namespace stampede {
namespace {

struct Keyed {
  using Message = std::variant<NoDurable>;
  struct Durable {
    SharedMap<int, int> table;
    DiskLog<int> log;
    int plain = 0;
    STAMPEDE_FIELDS(Durable, table, log, plain)
  };
};
using KeyedDisk = Keyed::Durable;

struct PlainDisk {
  std::map<int, int> table;
  std::vector<int> log;
  int plain = 0;
  STAMPEDE_FIELDS(PlainDisk, table, log, plain)
};
struct PlainWrite {
  std::function<void(PlainDisk&)> apply;
  bool of_log = false;
  bool replaces_log = false;
};

PlainDisk AsPlain(const KeyedDisk& disk) {
  PlainDisk plain{{disk.table.begin(), disk.table.end()}, {}, disk.plain};
  for (std::uint64_t at = 1; at <= disk.log.size(); ++at) plain.log.push_back(disk.log.At(at));
  return plain;
}

PlainWrite DrawWrite(std::uint64_t draw, int value, Effects<Keyed>& out) {
  const int key = static_cast<int>(Below(Draw(draw, 1), 4));
  switch (Below(draw, 12)) {
    case 0:
      out.Write({{}, {}, value});
      return {[=](PlainDisk& disk) { disk = {{}, {}, value}; }, false, true};
    case 7:
      out.Set(&KeyedDisk::log, decltype(KeyedDisk::log)());
      return {[](PlainDisk& disk) { disk.log.clear(); }, false, true};
    case 1:
      out.Set(&KeyedDisk::plain, value);
      return {[=](PlainDisk& disk) { disk.plain = value; }};
    case 2:
      out.Erase(&KeyedDisk::table, key);
      return {[=](PlainDisk& disk) { disk.table.erase(key); }};
    case 3:
      out.Truncate(&KeyedDisk::log, 2);
      return {[](PlainDisk& disk) { disk.log.resize(std::min<std::size_t>(disk.log.size(), 2)); },
              true};
    case 4:
    case 5:
    case 6:
      out.Append(&KeyedDisk::log, value);
      return {[=](PlainDisk& disk) { disk.log.push_back(value); }, true};
    default:
      out.Put(&KeyedDisk::table, key, value);
      return {[=](PlainDisk& disk) { disk.table[key] = value; }};
  }
}

// Any of the writes, and of those of the log the first few.
std::set<std::string> TornDisks(const PlainDisk& synced, const std::vector<PlainWrite>& writes) {
  std::set<std::string> all;
  for (unsigned kept = 0; kept < 1u << writes.size(); ++kept) {
    PlainDisk disk = synced;
    bool gap = false;
    bool stale = false;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      const bool keeps = (kept >> i & 1) != 0 && !((gap || stale) && writes[i].of_log);
      if (keeps) writes[i].apply(disk);
      gap = gap || (!keeps && writes[i].of_log);
      if (writes[i].replaces_log) stale = !keeps;
    }
    all.insert(Show(disk));
  }
  return all;
}

// Whether the log is as it was after some write.
bool IsAfterFirstFew(const std::vector<int>& log, PlainDisk disk,
                     const std::vector<PlainWrite>& writes) {
  for (const PlainWrite& write : writes) {
    if (disk.log == log) return true;
    write.apply(disk);
  }
  return disk.log == log;
}

TEST(NodeDisk, KeepsWhatWasSyncedAndAnyOfTheRest) {
  int torn = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    internal::NodeDisk<KeyedDisk> disk;
    KeyedDisk durable;
    PlainDisk synced;
    PlainDisk before;
    for (std::uint64_t round = 0; round < 40; ++round) {
      const std::uint64_t key = Draw(seed, round);
      Effects<Keyed> out;
      std::vector<PlainWrite> writes;
      for (std::uint64_t i = 0; i <= Below(key, 4); ++i)
        writes.push_back(DrawWrite(Draw(key, i), static_cast<int>(round * 10 + i), out));
      bool edits = false;
      for (const auto& item : out.items()) {
        edits = edits || out.edit(item) != nullptr;
        out.edit(item) != nullptr ? disk.Edit(*out.edit(item)) : disk.Write(out.record(item));
      }
      std::set<std::string> seen;
      for (std::uint64_t tear = 1; tear <= 200 && edits; ++tear, ++torn) {
        KeyedDisk left = durable;
        internal::NodeDisk<KeyedDisk>(disk).Crash(DiskLoss::kTorn, writes.size(), Draw(key, tear),
                                                  left);
        seen.insert(Show(AsPlain(left)));
        ASSERT_TRUE(IsAfterFirstFew(AsPlain(left).log, synced, writes));
      }
      if (edits) {
        ASSERT_EQ(seen, TornDisks(synced, writes));
      }
      const std::uint64_t what = Below(Draw(key, 9), 8);
      if (what == 0) disk.Crash(DiskLoss::kUnsynced, writes.size(), key, durable);
      if (what == 1) disk.Crash(DiskLoss::kStale, writes.size(), key, durable);
      if (what == 2) disk.Crash(DiskLoss::kNothing, writes.size(), key, durable);
      if (what > 2) disk.Persist(writes.size(), durable);
      if (what == 1) synced = before;
      if (what >= 2) before = synced;
      for (std::size_t i = 0; i < writes.size() && what >= 2; ++i) writes[i].apply(synced);
      ASSERT_EQ(Show(AsPlain(durable)), Show(synced)) << seed << " " << round;
    }
  }
  EXPECT_GT(torn, 100'000);
}

// Each batch writes its number to all three fields, so they agree unless it was torn.
TEST(NodeDisk, ABatchIsNeverTorn) {
  std::set<std::size_t> sizes;
  for (std::uint64_t crash = 1; crash <= 10'000; ++crash) {
    Effects<Keyed> out;
    const int batches = 1 + static_cast<int>(Below(Draw(crash, 1), 3));
    for (int number = 1; number <= batches; ++number) {
      out.Put(&KeyedDisk::table, -number, 0);
      out.Batch([&] {
        out.Put(&KeyedDisk::table, 0, number);
        out.Set(&KeyedDisk::plain, number);
        out.Append(&KeyedDisk::log, number);
      });
    }
    ASSERT_EQ(out.items().size(), static_cast<std::size_t>(2 * batches));
    internal::NodeDisk<KeyedDisk> disk;
    for (const auto& item : out.items()) disk.Edit(*out.edit(item));
    KeyedDisk left;
    disk.Crash(DiskLoss::kTorn, out.items().size(), Draw(crash, 2), left);
    PlainDisk plain = AsPlain(left);
    ASSERT_EQ(plain.table[0], plain.plain);
    ASSERT_EQ(plain.log.size(), static_cast<std::size_t>(plain.plain));
    sizes.insert(plain.log.size());
  }
  EXPECT_EQ(sizes.size(), 4u);
}

TEST(NodeDisk, ABatchHoldsOnlyEdits) {
  Effects<Keyed> out;
  out.Batch([&] {
    out.Set(&KeyedDisk::plain, 1);
    out.Sync(SyncToken(1));
  });
  EXPECT_TRUE(out.failed_claim().starts_with("a batch holds only"));
}

}  // namespace
}  // namespace stampede
