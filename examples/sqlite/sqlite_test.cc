// The table of README.md. It is what SQLite's documentation says, so it tests Stampede's disk.
#include "sqlite.h"

#include <set>
#include <string>

#include "stampede/testing/gtest.h"

namespace {

const std::string kLoses = "linearizability";
const std::string kCorrupts = "the program keeps running: it exits with status 2";

std::set<std::string> Found(const std::string& journal_mode, const std::string& synchronous,
                            const std::string& file_system, bool only_kills = false) {
  stampede::HuntOptions options;
  options.runs = 300;
  options.keep_going = true;
  options.shrink_for = std::chrono::milliseconds(0);
  options.choices.settings = {
      {"journal_mode", journal_mode}, {"synchronous", synchronous}, {"file_system", file_system}};
  if (only_kills) options.choices.profile.faults.SetRate({stampede::FaultKind::kKill, 1'000'000});
  const auto hunt = stampede::Hunt<Sqlite>(options);
  if (!hunt.ok()) return {hunt.status().ToString()};
  std::set<std::string> broken;
  for (const auto& finding : hunt->findings) broken.insert(finding.outcome.violation->invariant);
  return broken;
}

class OnFileSystem : public testing::TestWithParam<std::string> {
 protected:
  std::set<std::string> With(const std::string& journal_mode, const std::string& synchronous) {
    return Found(journal_mode, synchronous, GetParam());
  }
};
INSTANTIATE_TEST_SUITE_P(Sqlite, OnFileSystem, testing::Values("posix", "ext4"));

TEST_P(OnFileSystem, SafeSettingsKeepEveryCommit) {
  EXPECT_EQ(With("delete", "extra"), std::set<std::string>());
  for (const char* journal_mode : {"truncate", "persist", "wal"})
    EXPECT_EQ(With(journal_mode, "full"), std::set<std::string>()) << journal_mode;
}

TEST_P(OnFileSystem, SomeLoseCommitsAndStayConsistent) {
  EXPECT_EQ(With("delete", "full"), std::set{kLoses});
  EXPECT_EQ(With("wal", "normal"), std::set{kLoses});
}

TEST_P(OnFileSystem, WithoutSyncsOrAJournalTheDatabaseIsCorrupted) {
  for (const char* journal_mode : {"delete", "wal"})
    EXPECT_TRUE(With(journal_mode, "off").contains(kCorrupts)) << journal_mode;
  for (const char* journal_mode : {"memory", "off"})
    EXPECT_TRUE(With(journal_mode, "full").contains(kCorrupts)) << journal_mode;
}

TEST(Sqlite, AKillAloneLosesNothing) {
  for (const char* journal_mode : {"delete", "wal"})
    EXPECT_EQ(Found(journal_mode, "off", "posix", /*only_kills=*/true), std::set<std::string>());
}

}  // namespace
