// A merge of many shards: made-up folders, with the real reader and writer.
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <iostream>
#include <string>
#include <sys/resource.h>

#include "stampede/core/text/json.h"
#include "stampede/hunt/folder/hunt_folder.h"
#include "tests/command_process.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kRunsOfAShard = 1'000'000;
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool kIsSanitized = true;
#else
constexpr bool kIsSanitized = false;
#endif

// The folder of a real shard is the pattern of those that are made up.
class MadeUpShards {
 public:
  explicit MadeUpShards(const fs::path& folder) : folder_(folder) {
    fs::remove_all(folder);
    fs::create_directories(folder);
    const CommandProcess hunt(folder, "command",
                              "hunt vsr --defect counts-acks-per-message --seed 7 --runs 400 "
                              "--shard 0/1 --no-shrink --out " +
                                  (folder / "pattern").string());
    EXPECT_EQ(hunt.Wait(), 1) << hunt.err();
    const auto contents = ReadHuntFolder((folder / "pattern").string());
    EXPECT_TRUE(contents.ok()) << contents.status();
    pattern_ = *contents;
    state_ = StateToJson(pattern_.state);
    finding_ = ToJson(pattern_.findings.at(0));
    fs::remove_all(folder / "pattern");
  }

  void Write(std::uint64_t shard, std::uint64_t count, std::uint64_t runs, std::uint64_t findings) {
    const fs::path place = folder_ / "shards" / std::to_string(shard);
    const std::string id = pattern_.groups[0].id;
    fs::create_directories(place / "groups" / id);
    HuntDescription hunt = pattern_.hunt;
    hunt.runs = {0, count * kRunsOfAShard};
    hunt.shard = Shard{shard, count};
    std::ofstream(place / "hunt.json") << ToJson(hunt).dump(2) << "\n";
    const std::uint64_t from = shard * kRunsOfAShard;
    state_["made"] = RangesToJson(RunRanges(RunRange{from, from + runs}));
    state_["runs"] = runs;
    state_["findings"] = state_["recorded"] = findings;
    state_["hunt"] = HuntId(hunt, /*merged=*/false);
    const std::string line = JsonLine(state_) + "\n";
    std::ofstream progress(place / "progress.jsonl");
    for (int i = 0; i < 8; ++i) progress << line;
    std::ofstream found(place / "findings.jsonl");
    for (std::uint64_t i = 0; i < findings; ++i) {
      finding_["run"] = from + 17 * i;
      finding_["run_seed"] = ToJson(RunSeed(hunt.hunt_seed, from + 17 * i));
      found << JsonLine(finding_) << "\n";
    }
    RecordedGroup group = pattern_.groups[0];
    group.run = from;
    if (findings > 0) std::ofstream(place / "groups" / id / "group.json") << ToJson(group);
  }

 private:
  const fs::path folder_;
  HuntFolderContents pattern_;
  Json state_;
  Json finding_;
};

class Merge : public testing::Test {
 protected:
  Merge()
      : folder_(fs::path(testing::TempDir()) / ("stampede_merge_" + std::to_string(getpid()))),
        shards_(folder_) {}
  ~Merge() override { fs::remove_all(folder_); }

  // The JSON of the merge, and how it exited.
  Json Run(int code) {
    const CommandProcess merge(folder_, "merge",
                               "merge " + (folder_ / "shards").string() + " --format json -o " +
                                   (folder_ / "merged").string());
    EXPECT_EQ(merge.Wait(), code) << merge.err();
    const auto json = ParseJson(merge.out());
    EXPECT_TRUE(json.ok()) << json.status() << merge.err();
    return json.ok() ? (*json)["hunt"] : Json();
  }

  const fs::path folder_;
  MadeUpShards shards_;
};

// `make large` merges 10,000 shards, and prints the figures of tools/bench/README.md.
TEST_F(Merge, OfManyShardsWithFiveFindingsEachIsSmall) {
  const std::uint64_t shards = std::getenv("STAMPEDE_LARGE") == nullptr ? 1'000 : 10'000;
  for (std::uint64_t i = 0; i < shards; ++i) shards_.Write(i, shards, kRunsOfAShard, 5);
  const Json merged = Run(1);
  EXPECT_EQ(merged["runs"], shards * kRunsOfAShard);
  EXPECT_EQ(merged["findings"], 5 * shards);
  EXPECT_EQ(merged["not_covered"], Json::array());
  EXPECT_EQ(merged["groups"].size(), 1u);
  EXPECT_EQ(merged["groups"][0]["count"], 5 * shards);
  rusage usage{};
  getrusage(RUSAGE_CHILDREN, &usage);
  std::cout << usage.ru_utime.tv_sec + usage.ru_stime.tv_sec << " processor seconds, "
            << usage.ru_maxrss << " KiB\n";
  if (!kIsSanitized) {
    EXPECT_LT(usage.ru_maxrss, 100 * shards) << "KiB";
  }
}

// Valgrind counts the instructions, which no other work of the machine changes.
TEST_F(Merge, WorksNoMoreForAShardWhenThereAreMore) {
  if (kIsSanitized) GTEST_SKIP() << "a sanitizer owns the address space";
  const auto instructions = [this](std::uint64_t shards) {
    for (std::uint64_t i = 0; i < shards; ++i) shards_.Write(i, shards, kRunsOfAShard, 5);
    fs::remove_all(folder_ / "merged");
    // Valgrind 3.19 cannot read the debug information of clang 14.
    const std::string line = "cd " + folder_.string() + " && strip -g -o bare " + CommandPath() +
                             " && valgrind --tool=cachegrind --cache-sim=no "
                             "--cachegrind-out-file=counts ./bare merge shards -o merged "
                             "--exit-zero >said 2>&1";
    EXPECT_EQ(std::system(line.c_str()), 0) << TextOf(folder_ / "said");
    const std::string counts = TextOf(folder_ / "counts");
    return std::stod(counts.substr(counts.rfind("summary: ") + std::strlen("summary: ")));
  };
  const double of_50 = instructions(50), of_100 = instructions(100), of_200 = instructions(200);
  const double early = (of_100 - of_50) / 50, late = (of_200 - of_100) / 100;
  // Quadratic work that adds 1.5% here doubles the work for 10,000 shards.
  EXPECT_LT(late, 1.015 * early);
#ifdef __OPTIMIZE__
  EXPECT_LT(late, 10e6);
#endif
}

TEST_F(Merge, NamesTheRunsThatFiftyOfAThousandShardsHaveNotMade) {
  constexpr std::uint64_t kShards = 1'000;
  std::vector<RunRange> expected;
  for (std::uint64_t i = 0; i < kShards; ++i) {
    const std::uint64_t from = i * kRunsOfAShard;
    if (i % 40 == 3) {  // it never began
      expected.push_back({from, from + kRunsOfAShard});
      continue;
    }
    const bool cut = i % 40 == 20;
    shards_.Write(i, kShards, cut ? 1'000 + i : kRunsOfAShard, 0);
    if (cut) expected.push_back({from + 1'000 + i, from + kRunsOfAShard});
  }
  const Json merged = Run(130);
  ASSERT_EQ(expected.size(), 50u);
  EXPECT_EQ(merged["not_covered"], RangesToJson(RunRanges(expected)));
  // What is named can be given back: with it the hunt is whole.
  EXPECT_EQ(ShowRange(expected[0]), "3000000..4000000");
}

}  // namespace
}  // namespace stampede
