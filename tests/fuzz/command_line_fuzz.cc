// Fuzzes the way from arguments to what a command would do: whatever the words, a message, or
// choices that hold; and the options that are printed for a finding make the same choices again. No
// run is made.
#include <cstddef>
#include <iostream>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "spdlog/spdlog.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/core/process/check.h"
#include "stampede/protocols/abd_driver.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "tests/fuzz/fuzz_input.h"

namespace {

using stampede::Commands;
using stampede::CommandWork;

const stampede::ProtocolRegistry& Protocols() {
  static const auto& protocols = *[] {
    auto* registry = new stampede::ProtocolRegistry();
    registry->Add(stampede::NewProtocolDriver<stampede::Abd>());
    return registry;
  }();
  return protocols;
}

const stampede::CommandContext& CommandsContext() {
  static const auto& context =
      *new stampede::CommandContext{stampede::Program("stampede"), Protocols()};
  return context;
}

// One word in each line, as argv cannot hold a zero.
std::vector<std::string> WordsOf(std::string_view text) {
  std::vector<std::string> words = {"stampede"};
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    words.emplace_back(line.substr(0, line.find('\0')));
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  return words;
}

// What help and lists print is made and thrown away.
class Silence {
 public:
  Silence() : out_(std::cout.rdbuf(nullptr)), error_(std::cerr.rdbuf(nullptr)) {
    spdlog::set_level(spdlog::level::off);
  }
  Silence(const Silence&) = delete;
  Silence& operator=(const Silence&) = delete;
  ~Silence() {
    std::cout.rdbuf(out_);
    std::cerr.rdbuf(error_);
    std::cout.clear();
    std::cerr.clear();
  }

 private:
  std::streambuf* const out_;
  std::streambuf* const error_;
};

absl::StatusOr<bool> Parse(Commands& commands, const std::vector<std::string>& words) {
  std::vector<const char*> argv;
  argv.reserve(words.size());
  for (const std::string& word : words) argv.push_back(word.c_str());
  return commands.arguments.Parse(static_cast<int>(argv.size()), argv.data());
}

void CheckMessage(const absl::Status& status, std::size_t given) {
  STAMPEDE_CHECK(!status.message().empty(), "an error says what is wrong");
  STAMPEDE_CHECK(status.message().size() < 2000 + 4 * given, "a message fits a screen");
}

// The options of this `command` that make the choices again.
void CheckAgain(const stampede::ChosenRuns& chosen) {
  std::vector<std::string> words = {"stampede"};
  std::string word;
  bool quoted = false;
  // As a shell reads what ShellWord wrote.
  const std::string line = chosen.ReplayArguments(7) + " ";
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\'') {
      quoted = !quoted;
    } else if (line[i] == '\\' && !quoted) {
      word += line[++i];
    } else if (line[i] == ' ' && !quoted) {
      words.push_back(word);
      word.clear();
    } else {
      word += line[i];
    }
  }
  Commands commands(CommandsContext());
  const auto parsed = Parse(commands, words);
  STAMPEDE_CHECK(parsed.ok() && *parsed, "the line that replays a finding can be typed");
  const CommandWork& replay = commands.chosen();
  STAMPEDE_CHECK(replay.check().ok(), "and its options fit each other");
  STAMPEDE_CHECK((*replay.chosen)->command_options == chosen.command_options, "and say the same");
}

// What is asked of the command, as far as it goes without a run and without files. Returns whether
// its options fit each other.
bool CheckCommandOf(const CommandWork& work, std::size_t given) {
  const absl::Status status = work.check();
  if (!status.ok()) {
    CheckMessage(status, given);
  } else if (work.chosen != nullptr && work.chosen->has_value()) {
    CheckAgain(**work.chosen);
  }
  return status.ok();
}

}  // namespace

bool stampede::ReadFuzzInput(std::string_view text) {
  // A profile may be a file: those of this machine are no business of a fuzzer.
  const bool profile = text.find("--profile") != std::string_view::npos;
  if (profile && text.find('/') != std::string_view::npos) return false;
  const Silence silence;
  Commands commands(CommandsContext());
  const auto parsed = Parse(commands, WordsOf(text));
  if (!parsed.ok()) {
    CheckMessage(parsed.status(), text.size());
    return false;
  }
  return !*parsed || CheckCommandOf(commands.chosen(), text.size());
}
