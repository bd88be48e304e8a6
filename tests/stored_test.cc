// What earlier versions stored opens: tests/data/stored holds what commit 3059ddc wrote.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>

#include "stampede/core/text/json.h"
#include "tests/command_process.h"
#include "tests/paths.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

const std::string kStored = InTree("/tests/data/stored/3059ddc/");

class Stored : public testing::Test {
 protected:
  Stored()
      : folder_(fs::path(testing::TempDir()) / ("stampede_stored_" + std::to_string(getpid()))) {
    fs::remove_all(folder_);
    fs::copy(kStored, folder_, fs::copy_options::recursive);
  }
  ~Stored() override { fs::remove_all(folder_); }

  // A command whose last word is a file or folder of what is stored; returns all that it said.
  std::string Run(const std::string& arguments, const std::string& name, int code) const {
    const CommandProcess command(folder_, "command", arguments + " " + (folder_ / name).string());
    EXPECT_EQ(command.Wait(), code) << arguments << "\n" << command.out() << command.err();
    return command.out() + command.err();
  }

  const fs::path folder_;
};

TEST_F(Stored, AHuntThatEndedIsReadAsItWas) {
  const std::string said = Run("status", "finished", 0);
  EXPECT_THAT(said, HasSubstr("600 runs, "));
  EXPECT_THAT(said, HasSubstr("149 runs violate an invariant."));
  EXPECT_THAT(said, HasSubstr("1 directory, 1 finished"));
  EXPECT_THAT(said, Not(HasSubstr("error")));
  EXPECT_THAT(Run("merge -o " + (folder_ / "merged").string(), "finished", 1),
              HasSubstr("149 runs violate an invariant."));
}

TEST_F(Stored, AHuntThatWasKilledGoesOn) {
  EXPECT_THAT(Run("status", "killed", 0), HasSubstr("1 directory, 0 finished"));
  const std::string said =
      Run("hunt vsr --defect counts-acks-per-message --seed 7 --runs 600 --keep-going "
          "--shrink-runs 50 --resume-with-this-build --out",
          "killed", 1);
  EXPECT_THAT(said, HasSubstr("runs were already done"));
  EXPECT_THAT(said, Not(HasSubstr("not deterministic"))) << "run seeds may mean other runs now";
  EXPECT_THAT(Run("status", "killed", 0), HasSubstr("600 runs, "));
}

TEST_F(Stored, AMergeIsReadAndReplaced) {
  EXPECT_THAT(Run("status", "merged", 0), HasSubstr("149 runs violate an invariant."));
  EXPECT_THAT(Run("merge " + (folder_ / "finished").string() + " -o", "merged", 1),
              HasSubstr("149 runs violate an invariant."));
}

TEST_F(Stored, ACorpusIsRun) {
  const std::string said = Run("corpus list", "corpus", 1);
  EXPECT_THAT(said, HasSubstr(": still fails"));
  EXPECT_THAT(said, Not(HasSubstr("cannot be run")));
}

TEST_F(Stored, AScoreboardIsComparedWith) {
  const std::string said =
      Run("bench hunting vsr --defects counts-acks-per-message --repeats 1 --cap 1000000 --seed 1 "
          "--against",
          "scoreboard.json", 0);
  EXPECT_THAT(said, HasSubstr("Against "));
  EXPECT_THAT(said, HasSubstr("counts-acks-per-message"));
}

}  // namespace
}  // namespace stampede
