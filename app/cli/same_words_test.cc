// A word of the command line means the same in every command.
#include <filesystem>
#include <fstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/text/json.h"
#include "tests/command.h"
#include "tests/paths.h"

namespace stampede {
namespace {

const std::string kAScenario = InTree("/scenarios/vsr/restarts-empty.json");

TEST(SameWords, AreAcceptedEverywhere) {
  const std::string folder = NewFolder();
  const std::string history = folder + "/history.jsonl";
  for (const std::string& line : std::vector<std::string>{
           "hunt --seed 1 --runs 2 --format text --history " + history,
           "hunt --seed 1 --runs 2 -o " + folder + "/hunt",
           "status " + folder + "/hunt --format text",
           "hunt --protocol abd --seed 1 --runs 2 --for 1.5s --memory 1.5GB",
           "hunt --seed 1 --runs 2 --without promise", "replay 1 -o " + folder + "/traces",
           "run " + kAScenario + " --format text --timeout 1m30s",
           "bench hunting --protocol abd --defects no-write-back --repeats 1 --format human",
           "explore --protocol abd --operations 1 --memory 1G", "list defects --protocol abd",
           "check " + history + " --memory 1GiB --format human",
           "check " + history + " --max-memory 64 --output human"}) {
    const Result result = Stampede(line);
    EXPECT_EQ(result.code, 0) << line << "\n" << result.err;
  }
}

TEST(SameWords, SetTakesSeveralSettings) {
  EXPECT_EQ(Stampede("replay 1 --set sessions=2,heartbeat=5ms").out,
            Stampede("replay 1 --set sessions=2 --set heartbeat=5ms").out);
  EXPECT_THAT(Stampede("replay 1 --set sessions=2,heartbeet=5ms").err,
              testing::HasSubstr("heartbeet"));
}

TEST(SameWords, ADashIsStandardOutputOrIsRefused) {
  const std::string file = NewFolder() + "/file";
  for (const std::string& line : std::vector<std::string>{
           "replay 1 --events 50 --trace ", "replay 1 --events 50 --scenario ",
           "replay 1 --events 50 --history ", "hunt --runs 2 --seed 1 --history ",
           "run " + kAScenario + " --trace ", "shrink " + kAScenario + " -o ",
           "explore vsr --defect reply-before-commit -o "}) {
    std::filesystem::remove(file);
    const int code = Stampede(line + file).code;
    const Result dash = Stampede(line + "-");
    EXPECT_EQ(dash.code, code) << line;
    EXPECT_NE(dash.out, "") << line;
    EXPECT_EQ(dash.out, TextOf(file)) << line;
  }
  for (const char* line : {"replay 1 --out -", "hunt --out -", "hunt --corpus -", "merge x -o -",
                           "explore --checkpoint -"}) {
    EXPECT_THAT(Stampede(line).err, testing::HasSubstr("a directory cannot go to standard output"))
        << line;
  }
  EXPECT_FALSE(std::filesystem::exists("-"));
}

TEST(SameWords, TheEndingOfAReportChoosesItsFormat) {
  const std::string file = NewFolder() + "/report";
  for (const auto& [ending, text] : {std::pair(".svg", "<svg"),
                                     {".mmd", "sequenceDiagram"},
                                     {".json", "traceEvents"},
                                     {".html", "<html"}}) {
    Stampede("report " + kAScenario + " -o " + file + ending);
    EXPECT_THAT(TextOf(file + ending).substr(0, 200), testing::HasSubstr(text));
  }
}

TEST(SameWords, FormatJsonOfCheckPrintsJsonUnlessTheFilesAreJsonArrays) {
  const std::string folder = NewFolder();
  Stampede("replay 1 --history " + folder + "/history.jsonl");
  const Result lines = Stampede("check --format json " + folder + "/history.jsonl");
  EXPECT_EQ(ParseJson(lines.out).value_or(Json::object()).value("verdict", ""), "ok") << lines.out;
  std::ofstream(folder + "/array.json")
      << R"([{"process": 0, "type": "invoke", "f": "write", "value": 1},
    {"process": 0, "type": "ok", "f": "write", "value": 1}])";
  EXPECT_THAT(Stampede("check --format json " + folder + "/array.json").out,
              testing::HasSubstr("array.json: ok"));
  const Result unread = Stampede("check --format csv " + folder);
  EXPECT_EQ(unread.out, "2 files could not be read.\n");
}

TEST(SameWords, ADefectOfAnotherProtocolIsNamedAsSuch) {
  for (const std::string command : {"hunt", "explore", "replay 1"}) {
    EXPECT_THAT(Stampede(command + " --defect no-write-back").err,
                testing::HasSubstr("is a defect of abd, not of vsr"));
  }
}

TEST(Help, OfHuntOpensWithThreeExamplesAndTwelveOptions) {
  const auto count = [](const std::string& text, const std::string& part) {
    int times = 0;
    for (std::size_t at = 0; (at = text.find(part, at + 1)) != std::string::npos;) ++times;
    return times;
  };
  const std::string help = Stampede("hunt --help").out;
  EXPECT_EQ(count(help, "\n  stampede hunt "), 3);
  EXPECT_EQ(count(help, "\n  -"), 12);
  const std::string all = Stampede("hunt --help-all").out;
  EXPECT_GT(count(all, "\n  -"), 50);
  EXPECT_THAT(all, testing::HasSubstr("\nFaults:\n  --profile"));
}

}  // namespace
}  // namespace stampede
