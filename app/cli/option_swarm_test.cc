// A swarm of options: hunts of the shipped protocols with drawn combinations of everything that the
// documents allow. The protocols are correct, so each hunt ends clean or is refused with a cause.
//
// STAMPEDE_OPTION_COMBINATIONS sets how many are hunted, and STAMPEDE_OPTION_SEED which.
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <regex>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "tests/command_process.h"

namespace stampede {
namespace {

struct Option {
  std::string flag;  // "--latency ", "--set batch=", "--ordered"
  std::vector<std::string> values = {""};
};

struct Ended {
  int code = -1;
  std::string out;
  std::string err;
};

Ended Command(const std::string& arguments) {
  const std::string name = "option_swarm_" + std::to_string(getpid());
  const CommandProcess process(testing::TempDir(), name, arguments);
  const int code = process.Wait().value_or(-1);
  return {code, process.out(), process.err()};
}

std::vector<std::string> Matches(const std::string& text, const std::string& pattern) {
  std::vector<std::string> all;
  const std::regex regex(pattern);
  for (std::sregex_iterator match(text.begin(), text.end(), regex), end; match != end; ++match) {
    all.push_back((*match)[1]);
  }
  return all;
}

// The settings come from the command, so that a new one is drawn, too.
std::vector<Option> SettingsOf(const std::string& protocol) {
  const std::map<std::string, std::vector<std::string>> numbers = {
      {"members", {"0", "1", "3", "4", "5"}},
      {"reconfigurations", {"0", "50000", "1000000"}},
      {"group_operations", {"0", "50000", "1000000"}},
      {"snapshot_parts", {"1", "7", "60"}}};
  std::vector<Option> options;
  for (const std::string& line : Matches(Command("list settings " + protocol).out, " (\\w+=.*)")) {
    const std::string name = line.substr(0, line.find('='));
    const std::string kind = Matches(line, "\\S+ +(.*)").front();
    std::vector<std::string> values = Matches(kind, "([a-z-]+)(?:, | or |$)");
    if (kind.starts_with("a duration"))
      values = {"50ms", "10us", "1ms", "4ms", "10ms", "300ms", "2s"};
    if (kind.starts_with("a whole")) values = {"0", "1", "2", "5", "100"};
    if (numbers.contains(name)) values = numbers.at(name);
    std::erase(values, "paper");  // the recovery of VSR's paper is known to be wrong
    if (name != "defect") options.push_back({"--set " + name + "=", values});
  }
  return options;
}

std::vector<Option> OptionsOf(const std::string& protocol) {
  const auto fault_names = EnumNames(FaultKind());
  std::vector<std::string> faults = {"drop,crash", "restart,hold,partition", "none"};
  std::vector<std::string> rates;
  for (const std::string_view name : fault_names) {
    faults.emplace_back(name);
    for (const char* rate : {"=0.01", "=0.3", "=0.9"}) rates.push_back(std::string(name) + rate);
  }
  std::vector<std::string> knobs = Matches(Command("list knobs " + protocol).out, "  ([a-z-]+)\n");
  knobs.emplace_back("all");
  const std::map<std::string, std::vector<std::string>> mixes = {
      {"vsr", {"drawn", "get=1", "append=3,cas=1"}},
      {"raft", {"drawn", "get=1", "members=1,put=1", "lead=1,append=2"}},
      {"abd", {"drawn", "read=1", "write=5,read=1"}}};
  std::vector<Option> options = {
      {"--replicas ", {"3", "4", "1..5", "7", "2", "3,5,7", "9"}},
      {"--clients ", {"1", "2..3", "9", "100"}},
      {"--events ", {"0", "30", "400", "6000"}},
      {"--strategy ", {"swarm", "sprints", "quorums", "places", "priorities", "exceptions"}},
      {"--profile ", {"lan", "wan", "flaky-disk", "chaos"}},
      {"--faults ", faults},
      {"--no-faults ", faults},
      {"--fault-rate ", rates},
      {"--fault-rate ", rates},
      {"--latency ", {"0ms", "0us..1ms", "10us", "5ms", "100us..3ms", "1ms..50ms", "200ms..1s"}},
      {"--clock-drift ", {"0%", "0.02%", "30%"}},
      {"--clock-jump ", {"0ms", "5ms", "10s"}},
      {"--clock-offset ", {"0ms", "10ms", "600s"}},
      {"--ordered"},
      {"--beyond-fault-model"},
      {"--mix ", mixes.at(protocol)},
      {"--rate ", {"1/s", "100/s", "20000/s"}},
      {"--outstanding ", {"1", "4"}},
      {"--knobs ", knobs},
      {"--no-knobs ", knobs},
      {"--disable ", {"progress", "stability", "linearizability", "assertions"}}};
  for (Option& setting : SettingsOf(protocol)) options.push_back(std::move(setting));
  return options;
}

// Each combination draws how many options it has, so that few and many both occur.
std::string DrawCombination(const std::vector<Option>& options, std::uint64_t key) {
  const auto chance = static_cast<std::uint32_t>(Between(Draw(key, 0), 40'000, 250'000));
  std::string arguments;
  for (std::size_t i = 0; i < options.size(); ++i) {
    const std::uint64_t draw = Draw(key, 1 + i);
    if (!Chance(draw, chance)) continue;
    arguments +=
        " " + options[i].flag + options[i].values[Below(Mix(draw, 1), options[i].values.size())];
  }
  return arguments;
}

std::uint64_t FromEnvironment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

class OptionSwarmTest : public testing::TestWithParam<const char*> {
 protected:
  static std::string Hunt(int runs, std::uint64_t seed) {
    return "hunt " + std::string(GetParam()) + " --jobs 1 --no-shrink --runs " +
           std::to_string(runs) + " --seed " + std::to_string(seed);
  }
};

TEST_P(OptionSwarmTest, EndsCleanOrIsRefusedWithACause) {
  const std::vector<Option> options = OptionsOf(GetParam());
  const std::uint64_t combinations = (FromEnvironment("STAMPEDE_OPTION_COMBINATIONS", 90) + 2) / 3;
  const std::uint64_t key = SubKey(FromEnvironment("STAMPEDE_OPTION_SEED", 1), GetParam());
  // A refusal checks nothing, so it does not count.
  for (std::uint64_t i = 0, hunted = 0; hunted < combinations; ++i) {
    ASSERT_LT(i, 4 * combinations) << "most combinations are refused";
    const std::string line = Hunt(40, i) + DrawCombination(options, Draw(key, i));
    const Ended ended = Command(line);
    if (ended.code == 2) {
      EXPECT_EQ(ended.out, "") << "a refusal comes before any run: " << line;
      EXPECT_THAT(ended.err, testing::MatchesRegex("stampede: [^\n]{20,}\n")) << line;
    } else if (ended.code == 4 && ended.out.find("Liveness is not checked") != std::string::npos) {
      // With timers that cannot work no client gets an answer, and the hunt names the timer.
      EXPECT_THAT(ended.out, testing::ContainsRegex("No operation got a response|work unfinished"))
          << line;
    } else {
      ++hunted;
      const std::size_t from = ended.out.find(ended.code == 1 ? "VIOLATION" : "\n");
      EXPECT_EQ(ended.code, 0) << line << "\n"
                               << ended.out.substr(std::min(from, ended.out.size()), 200)
                               << ended.err;
    }
  }
}

TEST_P(OptionSwarmTest, EachOptionChangesTheRunsOrTheCommandSaysWhyNot) {
  const std::string hunt = Hunt(150, 1) + " --format json --repeat-every 0";
  const auto runs_of = [](const Ended& ended) {
    const Json json = ParseJson(ended.out).value_or(Json());
    return json.contains("hunt")
               ? JsonLine(json["hunt"]["fingerprint"]) + JsonLine(json["hunt"]["not_checked"])
               : "";
  };
  const std::string usual = runs_of(Command(hunt));
  ASSERT_NE(usual, "");
  for (const Option& option : OptionsOf(GetParam())) {
    // One value may be the default.
    const auto has_effect = [&](const std::string& value) {
      const Ended ended = Command(hunt + " " + option.flag + value);
      return !ended.err.empty() || runs_of(ended) != usual;
    };
    EXPECT_TRUE(std::any_of(option.values.begin(), option.values.end(), has_effect)) << option.flag;
  }
}

TEST(OptionSwarm, VsrDrawsTimersThatFitASlowResend) {
  const Ended ended = Command("hunt vsr --no-shrink --runs 1000 --seed 1 --set resend=2s");
  EXPECT_EQ(ended.code, 0) << ended.out;
}

TEST(OptionSwarm, ABacklogOfRetriesIsNoStorm) {
  const Ended ended =
      Command("hunt abd --no-shrink --runs 40 --seed 930 --ordered --set client_retry=10us");
  EXPECT_EQ(ended.code, 0) << ended.out;
}

INSTANTIATE_TEST_SUITE_P(Shipped, OptionSwarmTest, testing::Values("vsr", "raft", "abd"),
                         [](const auto& test) { return std::string(test.param); });

}  // namespace
}  // namespace stampede
