// The limits of SECURITY.md, each from both sides, under a cap of 4 GB: what is within is done,
// what is beyond is refused soon and clearly.
//
// A table has its full size only where STAMPEDE_LARGE is set, as `make large` does.
#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>

#include "stampede/core/text/json.h"
#include "tests/command_process.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class Limits : public testing::Test {
 protected:
  Limits()
      : folder_(fs::path(testing::TempDir()) / ("stampede_limits_" + std::to_string(getpid()))) {
    fs::remove_all(folder_);
    fs::create_directories(folder_);
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
    CommandProcess::most_memory = 4'000'000'000;
#endif
  }
  ~Limits() override {
    CommandProcess::most_memory = 0;
    fs::remove_all(folder_);
  }

  std::string In(const std::string& name) const {
    return (folder_ / name).string();
  }
  std::string Write(const std::string& name, const std::string& text) const {
    std::ofstream(folder_ / name) << text;
    return In(name);
  }
  // What the command says; it ends with `code`.
  std::string Run(const std::string& arguments, int code) const {
    const CommandProcess command(folder_, "command", arguments);
    EXPECT_EQ(command.Wait(), code) << arguments << "\n"
                                    << command.out().substr(0, 2'000) << command.err();
    return command.out() + command.err();
  }
  // The same of one that is refused, within seconds.
  std::string Refused(const std::string& arguments) const {
    const auto start = std::chrono::steady_clock::now();
    std::string said = Run(arguments, 2);
    EXPECT_LT(std::chrono::steady_clock::now() - start, std::chrono::seconds(20)) << arguments;
    EXPECT_LT(said.size(), 2'000u) << "one can read it";
    return said;
  }

  const fs::path folder_;
};

std::string Repeated(const std::string& text, std::size_t times) {
  std::string all;
  all.reserve(text.size() * times);
  for (std::size_t i = 0; i < times; ++i) all += text;
  return all;
}

TEST_F(Limits, OfNesting) {
  const auto nested = [](std::size_t depth) {
    return ParseJson(Repeated("[", depth) + Repeated("]", depth)).status();
  };
  EXPECT_TRUE(nested(64).ok());
  EXPECT_THAT(std::string(nested(65).message()), HasSubstr("more than 64 deep"));
  EXPECT_FALSE(nested(10'000'000).ok());
}

TEST_F(Limits, OfStepsOfAScenario) {
  const auto scenario = [this](std::size_t steps) {
    return Write("s.json", R"({"version": 2, "protocol": "vsr", "steps": [)" +
                               Repeated(R"({"run": "1us"},)", steps - 1) +
                               R"({"run": "1us"}], "expect": "pass"})");
  };
  Run("run " + scenario(100'001), 0);  // a recording may have any number
  const auto repeated = [this](std::size_t times) {
    return Write(
        "r.json",
        R"({"version": 3, "protocol": "vsr", "expect": "pass", "steps": [{"run": "1us", "repeat": )" +
            std::to_string(times) + "}]}");
  };
  Run("run " + repeated(100'001), 0);
  EXPECT_THAT(Refused("run " + repeated(100'002)), HasSubstr("100000"));
}

TEST_F(Limits, OfReplicasAndClients) {
  const std::string hunt = "hunt abd --runs 1 --seed 1 --events 1000 --repeat-every 0 ";
  Run(hunt + "--replicas 64 --clients 1", 0);
  EXPECT_THAT(Refused(hunt + "--replicas 65"), HasSubstr("64"));
  Run(hunt + "--replicas 3 --clients 1000", 0);
  EXPECT_THAT(Refused(hunt + "--clients 1001"), HasSubstr("1000"));
}

// One operation that has so many bytes, in each format of histories.
TEST_F(Limits, OfALineOfAHistory) {
  constexpr std::size_t kMost = std::size_t{16} << 20;
  struct Format {
    std::string name, before, after, end = "\n";
  };
  const Format formats[] = {
      {"h.jsonl", R"({"process":0,"type":"invoke","f":"write","value":")", "\"}"},
      {"h.edn", R"({:process 0, :type :invoke, :f :write, :value ")", "\"}"},
      {"h.json",
       "[\n"
       R"({"process":0,"type":"invoke","f":"write","value":")",
       "\"}", "]\n"},
      {"h.csv", "client,op,key,value,output,call,return\n0,write,1,", ",,1,2"},
  };
  for (const Format& format : formats) {
    const std::size_t own = format.before.size() - (format.before.rfind('\n') + 1);
    const auto file = [&](std::size_t bytes) {
      return Write(format.name, format.before +
                                    std::string(bytes - own - format.after.size(), 'x') +
                                    format.after + format.end);
    };
    Run("check " + file(kMost), format.name == "h.csv" ? 0 : 4);  // only that one has an answer
    EXPECT_THAT(Refused("check " + file(kMost + 1)), HasSubstr("16 MiB")) << format.name;
  }
}

TEST_F(Limits, OfALineOfProgress) {
  constexpr std::size_t kMost = std::size_t{64} << 20;
  Run("hunt abd --runs 5 --seed 1 --jobs 1 --out " + In("hunt"), 0);
  const std::string file = In("hunt/progress.jsonl");
  const std::string line = TextOf(file).substr(TextOf(file).rfind("\n{") + 1);
  const auto padded = [&](std::size_t bytes) {
    std::ofstream(file) << "\n" << std::string(bytes - line.size(), ' ') << line;
  };
  padded(kMost - 1);
  EXPECT_THAT(Run("status " + In("hunt"), 0), HasSubstr("5 runs, "));
  padded(kMost + 1);
  EXPECT_THAT(Refused("status " + In("hunt")), HasSubstr("longer than 64 MiB"));
}

TEST_F(Limits, OfAFile) {
  constexpr std::uintmax_t kMost = std::uintmax_t{1} << 30;
  std::ofstream(In("h.jsonl")) << R"({"process":0,"type":"invoke","f":"read"})"
                               << "\n";
  fs::resize_file(In("h.jsonl"), kMost + 1);
  for (const char* command : {"check ", "run ", "replay ", "shrink ", "report ", "debug "}) {
    const auto start = std::chrono::steady_clock::now();
    EXPECT_THAT(Refused(command + In("h.jsonl")), HasSubstr("larger than 1 GiB")) << command;
    EXPECT_LT(std::chrono::steady_clock::now() - start, std::chrono::seconds(1)) << "unread";
  }
}

class LargeLimits : public Limits {
 protected:
  // Writes so many bytes, part by part.
  template <class Part>
  std::string WriteLarge(const std::string& name, std::size_t bytes, Part part) const {
    std::ofstream out(folder_ / name);
    std::string text;
    for (std::size_t i = 0; bytes > 0; ++i) {
      text = part(i);
      text.resize(std::min(text.size(), bytes), '\n');
      bytes -= text.size();
      out << text;
    }
    return In(name);
  }
};

TEST_F(LargeLimits, OfAFileThatIsJustWithin) {
  const std::string operation = R"({"process":0,"type":"invoke","f":"read"})";
  const std::string empty(std::size_t{1} << 20, '\n');
  const std::string file = WriteLarge("h.jsonl", std::size_t{1} << 30, [&](std::size_t i) {
    return i == 0 ? operation + "\n" : empty;
  });
  Run("check " + file, 4);  // the read has no answer
  ASSERT_EQ(std::system(("gzip -1 " + file).c_str()), 0);
  Run("check " + file + ".gz", 4);
  const std::string beyond = WriteLarge("b.jsonl", (std::size_t{1} << 30) + 1, [&](std::size_t i) {
    return i == 0 ? operation + "\n" : empty;
  });
  ASSERT_EQ(std::system(("gzip -1 " + beyond).c_str()), 0);
  EXPECT_THAT(Refused("check " + beyond + ".gz"), HasSubstr("1 GiB"));
}

TEST_F(LargeLimits, ManyOperationsInATable) {
  const int operations = std::getenv("STAMPEDE_LARGE") == nullptr ? 100'000 : 7'000'000;
  std::ofstream out(folder_ / "h.csv");
  out << "client,op,key,value,output,call,return\n";
  for (int i = 0; i < operations; ++i) {
    out << i % 8 << ",write," << i % 70 << "," << i << ",," << 2 * i + 1'000'000'000 << ","
        << 2 * i + 1'000'000'001 << "\n";
  }
  out.close();
  Run("check " + In("h.csv"), 0);
}

}  // namespace
}  // namespace stampede
