// A hunt's folder, a merge and a corpus that were copied in part, mixed up, or are hostile: no
// finding is lost without a word, and no file outside is touched.
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <set>
#include <string>
#include <sys/stat.h>

#include "stampede/core/text/json.h"
#include "tests/command_process.h"
#include "tests/paths.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

constexpr std::array<const char*, 7> kDamages = {
    "missing", "empty", "cut", "of another hunt", "a link", "unreadable", "read-only"};

const std::string kHunt =
    "hunt vsr --defect counts-acks-per-message --runs 600 --keep-going --jobs 1 --shrink-runs 50 ";

// The files below a folder by their names in it, with their text.
std::map<std::string, std::string> FilesIn(const fs::path& folder) {
  std::map<std::string, std::string> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file()) {
      files[entry.path().lexically_relative(folder).string()] = TextOf(entry.path());
    }
  }
  return files;
}

// The runs that findings.jsonl tells of.
std::set<std::uint64_t> RunsFoundIn(const fs::path& folder) {
  std::set<std::uint64_t> runs;
  std::ifstream lines(folder / "findings.jsonl");
  for (std::string line; std::getline(lines, line);) {
    const auto json = ParseJson(line);
    if (json.ok()) runs.insert((*json)["run"].get<std::uint64_t>());
  }
  return runs;
}

class Damage : public testing::Test {
 protected:
  struct Said {
    int code = -1;
    std::string out;
    std::string err;
  };

  static void SetUpTestSuite() {
    root_ = fs::path(testing::TempDir()) / ("stampede_damage_" + std::to_string(getpid()));
    fs::create_directories(root_ / "log");
    ASSERT_EQ(Run(kHunt + "--seed 7 --out ROOT/whole --corpus ROOT/corpus").code, 1);
    ASSERT_EQ(Run(kHunt + "--seed 8 --out ROOT/other --corpus ROOT/other-corpus").code, 1);
    ASSERT_EQ(Run("merge ROOT/whole -o ROOT/merged").code, 1);
    ASSERT_EQ(Run("merge ROOT/other -o ROOT/other-merged").code, 1);
    found_ = RunsFoundIn(root_ / "whole");
    ASSERT_GT(found_.size(), 2u);
  }
  static void TearDownTestSuite() {
    Unlock(root_ / "at_hand");
    fs::remove_all(root_);
  }

  // ROOT stands for the folder of these tests.
  static Said Run(std::string arguments) {
    for (std::size_t at = 0; (at = arguments.find("ROOT", at)) != std::string::npos;) {
      arguments.replace(at, 4, root_.string());
    }
    const CommandProcess command(root_ / "log", "command", arguments);
    const int code = command.Wait().value_or(-1);
    return {code, command.out(), command.err()};
  }

  // Makes `at_hand` a copy of `whole` of which a file is damaged; "a link" is one to a copy
  // outside. `other` is a folder of the same kind.
  static void MakeDamaged(const std::string& whole, const std::string& other,
                          const std::string& name, std::string_view damage) {
    const fs::path folder = root_ / "at_hand";
    Unlock(folder);
    fs::remove_all(folder);
    fs::remove_all(root_ / "outside");
    fs::copy(root_ / whole, folder, fs::copy_options::recursive);
    fs::create_directories(root_ / "outside");
    const fs::path file = folder / name;
    const std::string text = TextOf(file);
    if (damage == "missing" || damage == "a link") fs::remove(file);
    if (damage == "empty") fs::resize_file(file, 0);
    if (damage == "cut") fs::resize_file(file, text.size() / 2);
    if (damage == "of another hunt") {
      // Groups have other names there; the ending tells which file it is.
      for (const auto& [theirs, content] : FilesIn(root_ / other)) {
        if (fs::path(theirs).filename() == fs::path(name).filename()) {
          std::ofstream(file) << content;
        }
      }
    }
    if (damage == "a link") {
      std::ofstream(root_ / "outside" / "file") << text;
      fs::create_symlink(root_ / "outside" / "file", file);
    }
    Give(root_);
    if (damage == "unreadable") chmod(file.c_str(), 0);
    if (damage == "read-only") {
      chmod(file.c_str(), 0444);
      chmod(file.parent_path().c_str(), 0555);
    }
  }

  static void Unlock(const fs::path& folder) {
    std::error_code error;
    for (const char* below : {"", "groups"}) chmod((folder / below).c_str(), 0755);
    for (fs::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
         entry.increment(error)) {
      if (entry->is_directory(error)) chmod(entry->path().c_str(), 0755);
    }
  }

  // The commands run as nobody where the tests run as root.
  static void Give(const fs::path& path) {
    constexpr uid_t kNobody = 65534;
    if (geteuid() != 0) return;
    for (const auto& entry : fs::recursive_directory_iterator(path)) {
      EXPECT_EQ(lchown(entry.path().c_str(), kNobody, kNobody), 0);
    }
    EXPECT_EQ(chown(path.c_str(), kNobody, kNobody), 0);
  }

  // Calls `check` for each file of `whole`, damaged in each way. The files of groups are many and
  // alike, so unless STAMPEDE_LARGE is set they share the ways among them.
  template <class Check>
  static void ForEach(const std::string& whole, const std::string& other, Check check) {
    const auto before = FilesIn(root_ / other);
    CommandProcess::unprivileged = true;
    std::size_t files = 0;
    for (const auto& [name, text] : FilesIn(root_ / whole)) {
      const bool gets_all =
          !name.starts_with("groups/") || std::getenv("STAMPEDE_LARGE") != nullptr;
      const std::string_view own = kDamages[files++ % kDamages.size()];
      for (const char* damage : kDamages) {
        if (!gets_all && damage != own) continue;
        SCOPED_TRACE(name + " is " + damage);
        MakeDamaged(whole, other, name, damage);
        const auto outside = FilesIn(root_ / "outside");
        check();
        EXPECT_EQ(FilesIn(root_ / "outside"), outside);
      }
    }
    CommandProcess::unprivileged = false;
    EXPECT_EQ(FilesIn(root_ / other), before);
  }

  static void ExpectAWord(const Said& said) {
    EXPECT_EQ(said.code, 2) << said.out << said.err;
    EXPECT_THAT(said.err, HasSubstr("at_hand")) << said.out;
    EXPECT_THAT(said.out, Not(HasSubstr("Nothing found."))) << said.err;
  }

  static inline fs::path root_;                  // NOLINT(readability-identifier-naming)
  static inline std::set<std::uint64_t> found_;  // NOLINT(readability-identifier-naming)
};

TEST_F(Damage, OfAHuntsFolderLosesNoFindingWithoutAWord) {
  ForEach("whole", "other", [] {
    fs::remove_all(root_ / "again");
    Said said = Run("merge ROOT/at_hand -o ROOT/again");
    if (RunsFoundIn(root_ / "again") == found_) {
      EXPECT_EQ(said.code, 1) << said.out << said.err;
    } else if (said.code == 1) {  // some are left
      EXPECT_THAT(said.err, HasSubstr("at_hand")) << said.out;
    } else {
      ExpectAWord(said);
    }
    said = Run(kHunt + "--seed 7 --resume --out ROOT/at_hand");
    if (said.code == 1) {
      EXPECT_EQ(RunsFoundIn(root_ / "at_hand"), found_) << said.out << said.err;
    } else {
      ExpectAWord(said);
    }
  });
}

TEST_F(Damage, OfAMergeLosesNoFindingWithoutAWord) {
  ForEach("merged", "other-merged", [] {
    fs::remove_all(root_ / "again");
    Said said = Run("merge ROOT/at_hand -o ROOT/again");
    if (RunsFoundIn(root_ / "again") == found_) {
      EXPECT_EQ(said.code, 1) << said.out << said.err;
    } else if (said.code == 1) {
      EXPECT_THAT(said.err, HasSubstr("at_hand")) << said.out;
    } else {
      ExpectAWord(said);
    }
    said = Run("merge ROOT/whole -o ROOT/at_hand");
    if (said.code == 1) {
      EXPECT_EQ(RunsFoundIn(root_ / "at_hand"), found_) << said.out << said.err;
    } else {
      ExpectAWord(said);
    }
  });
}

TEST_F(Damage, OfACorpusLosesNoFindingWithoutAWord) {
  ForEach("corpus", "other-corpus", [] {
    const Said listed = Run("corpus list ROOT/at_hand");
    if (listed.code != 1) {
      EXPECT_EQ(listed.code, 2) << listed.out << listed.err;
      EXPECT_THAT(listed.out + listed.err, HasSubstr("at_hand"));
    }
    const auto before = FilesIn(root_ / "at_hand");
    const Said pruned = Run("corpus prune ROOT/at_hand");
    if (pruned.out.find("; dropped") == std::string::npos) {
      EXPECT_EQ(FilesIn(root_ / "at_hand"), before) << pruned.out << pruned.err;
    }
  });
}

// What people do: a folder is copied without some files.
TEST_F(Damage, AShardWithoutItsFindingsIsNamed) {
  MakeDamaged("whole", "other", "findings.jsonl", "missing");
  for (const std::string& command :
       {std::string("merge ROOT/at_hand -o ROOT/again"), std::string("status ROOT/at_hand"),
        kHunt + "--seed 7 --resume --out ROOT/at_hand"}) {
    const Said said = Run(command);
    ExpectAWord(said);
    EXPECT_THAT(said.err, HasSubstr(std::to_string(found_.size()) + " findings are missing"));
  }
  fs::remove_all(root_ / "shards");
  fs::create_directories(root_ / "shards");
  fs::copy(root_ / "whole", root_ / "shards/0", fs::copy_options::recursive);
  fs::create_directories(root_ / "shards/1");
  fs::copy(root_ / "whole/findings.jsonl", root_ / "shards/1/findings.jsonl");
  const Said said = Run("status ROOT/shards");
  EXPECT_THAT(said.out, HasSubstr("shards/1: its hunt.json is missing"));
}

TEST_F(Damage, AMergeReplacesWhatAMergeWroteAndNothingElse) {
  MakeDamaged("merged", "other", "merged.json", "read-only");
  const std::string group = fs::directory_iterator(root_ / "at_hand/groups")->path().string();
  chmod((root_ / "at_hand").c_str(), 0777);
  std::ofstream(root_ / "at_hand/notes.txt") << "mine";
  std::ofstream(group + "/notes.txt") << "mine, too";
  fs::create_directories(root_ / "at_hand/groups/mine");
  std::ofstream(root_ / "at_hand/groups/mine/notes.txt") << "and this";
  EXPECT_EQ(Run("merge ROOT/whole -o ROOT/at_hand").code, 1);
  EXPECT_EQ(TextOf(root_ / "at_hand/notes.txt"), "mine");
  EXPECT_EQ(TextOf(group + "/notes.txt"), "mine, too");
  EXPECT_EQ(TextOf(root_ / "at_hand/groups/mine/notes.txt"), "and this");
  EXPECT_EQ(RunsFoundIn(root_ / "at_hand"), found_);
}

TEST_F(Damage, ACommandToPasteHoldsNoCommandOfAFile) {
  fs::remove_all(root_ / "shards");
  for (const char* shard : {"0", "2"}) {
    const std::string folder = std::string("shards/") + shard;
    Run("hunt abd --replicas 5 --seed 5 --runs 30 --jobs 1 --shard " + std::string(shard) +
        "/3 --out ROOT/" + folder);
    std::string text = TextOf(root_ / folder / "hunt.json");
    for (std::size_t at = 0; (at = text.find("--replicas 5", at)) != std::string::npos; at += 12) {
      text.insert(at + 12, "; touch surprise");
    }
    std::ofstream(root_ / folder / "hunt.json") << text;
  }
  for (const char* command : {"status ROOT/shards", "merge ROOT/shards -o ROOT/of-shards"}) {
    const Said said = Run(command);
    const std::size_t at = said.out.find(CommandPath());
    ASSERT_NE(at, std::string::npos) << said.out << said.err;
    const std::string line = said.out.substr(at, said.out.find('\n', at) - at);
    EXPECT_THAT(line, HasSubstr("'5;' touch surprise"));
    std::ofstream(root_ / "paste.sh") << "cd " << root_ << "\n" << line << "\n";
    EXPECT_NE(std::system(("sh " + (root_ / "paste.sh").string() + " 2>/dev/null").c_str()), 0);
    EXPECT_FALSE(fs::exists(root_ / "surprise"));
  }
}

TEST_F(Damage, AMergeThatIsKilledLeavesNothingThatTheNextOneKeeps) {
  fs::remove_all(root_ / "again");
  fs::create_directories(root_ / "again/.merging/groups/left");
  std::ofstream(root_ / "again/.merging/findings.jsonl") << "half a li";
  EXPECT_EQ(Run("merge ROOT/whole -o ROOT/again").code, 1);
  EXPECT_EQ(FilesIn(root_ / "again"), FilesIn(root_ / "merged"));
}

// Latin-1, as on old volumes; and what shells and terminals would obey.
TEST_F(Damage, OddNamesOfFoldersWork) {
  for (const char* name : {"f\xfcr", "$(touch,surprise)", "\x1b[31m", "a;b", "\"'", "-x"}) {
    const std::string folder = (root_ / "odd").string() + "/" + name;
    const std::string hunt = "hunt abd --seed 1 --runs 5 --jobs 1 ";
    EXPECT_EQ(Run(hunt + "--history " + folder + "/h.jsonl --out " + folder).code, 0) << name;
    EXPECT_EQ(Run("status " + folder).code, 0) << name;
    EXPECT_EQ(Run("merge --format json " + folder + " -o " + folder + "/merged").code, 0) << name;
    EXPECT_EQ(Run("check " + folder + "/h.jsonl").code, 0) << name;
    EXPECT_EQ(Run(hunt + "--resume --out " + folder).code, 0) << name;
  }
}

}  // namespace
}  // namespace stampede
