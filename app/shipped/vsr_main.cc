// The command for `make hunt`. It holds only `hunt`, `replay`, `shrink`, `save` and `run` for VSR,
// because that builds soonest. For all else it builds the whole command, and lets that take over.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <unistd.h>
#include <vector>

#include "stampede/cli/command_line.h"
#include "stampede/cli/internal/baseline/baseline.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/cli/internal/start_file.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/finding_page.h"
#include "stampede/hunt/folder/resume.h"
#include "stampede/protocols/vsr_driver.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {
namespace {

std::vector<const char*> whole_command = {
    "sh", "-c",
    R"(cmake --build "$0" --target stampede >&2 || exit 2; exec "$0/cli/stampede" "$@")",
    STAMPEDE_BUILD_DIR};

bool asks_for_help = false;  // which must not start a long build

[[noreturn]] void HandOver() {
  std::fputs("stampede: this needs the whole command. Building it once takes several minutes.\n",
             stderr);
  execv("/bin/sh", const_cast<char* const*>(whole_command.data()));
  std::perror("/bin/sh");
  std::_Exit(internal::kBadInput);
}

CommandWork StandIn(const char* name, const CommandContext& context) {
  if (!asks_for_help) HandOver();
  if (std::ranges::count(context.typed, name) > 0) {
    std::fprintf(stderr,
                 "stampede: `%s` is built when you first use it. docs/flags.md has its options.\n",
                 name);
  }
  return {};
}

bool IsOfOtherProtocol(const std::string& file) {
  const auto text = ReadFile(file);
  if (!text.ok()) return false;
  auto protocol = TraceProtocol(*text);
  if (!protocol.ok()) protocol = ScenarioProtocol(*text);
  return protocol.ok() && *protocol != "vsr";
}

// Whether a command-line argument may concern another protocol than VSR.
bool NeedsWholeCommand(const std::string& word) {
  const std::size_t equals = word.find('=');
  for (const char* other : {"raft", "abd", "--node", "--cluster", "--maelstrom", "--bin", "-"}) {
    if (word.substr(0, equals) == other || word.substr(equals + 1) == other) return true;
  }
  std::error_code error;
  if (!std::filesystem::exists(word, error)) return false;
  // A pipe can be read only once.
  if (std::filesystem::is_other(word, error) || internal::HoldsRecords(word)) return true;
  const auto list = ExpandPaths({word}, {".json"});
  return list.ok() && std::ranges::any_of(list->files, IsOfOtherProtocol);
}

}  // namespace

// These stand in for what is not linked; a linked command replaces its weak one. A command hands
// over before it parses its options, and a hunt with --out or a file before it prints or writes
// anything.
#define STAMPEDE_HAND_OVER(group, name, function, help)                            \
  [[gnu::weak]] CommandWork function(Subcommand&, const CommandContext& context) { \
    return StandIn(name, context);                                                 \
  }
STAMPEDE_COMMANDS(STAMPEDE_HAND_OVER)

// NOLINTNEXTLINE(performance-unnecessary-value-param): the real one keeps it
absl::StatusOr<std::unique_ptr<HuntFolder>> OpenForPlan(FolderRequest, HuntPlan&) {
  HandOver();
}

absl::StatusOr<std::unique_ptr<Baseline>> StartBaseline(const std::string& command,
                                                        const CommandContext&, const ChosenRuns*,
                                                        const ChildOptions&,
                                                        std::vector<internal::Caveat>&) {
  if (!command.empty()) HandOver();
  return nullptr;
}

absl::StatusOr<StartFile> ReadStartFile(const std::vector<std::string>&, const ProtocolRegistry&,
                                        const RunChoices&) {
  HandOver();
}

absl::StatusOr<FindingPage> PageOfFinding(const FindingReport&, const ProtocolDriver&,
                                          const SeededRuns&, const std::string&) {
  return absl::InternalError("only a hunt with a folder writes pages");
}

}  // namespace stampede

int main(int argc, char** argv) {
  stampede::whole_command.insert(stampede::whole_command.end(), argv + 1, argv + argc + 1);
  const std::vector<std::string> words(argv + 1, argv + argc);
  stampede::asks_for_help =
      words.empty() || words[0] == "help" ||
      std::any_of(words.begin(), std::ranges::find(words, "--"), [](const std::string& word) {
        return word == "-h" || word == "--help" || word == "--help-all";
      });
  if (!stampede::asks_for_help && argc > 2 &&
      std::any_of(argv + 2, argv + argc, stampede::NeedsWholeCommand))
    stampede::HandOver();
  stampede::ProtocolRegistry protocols;
  protocols.Add(stampede::NewProtocolDriver<stampede::Vsr>());
  return stampede::RunCommandLine(argc, argv, protocols);
}
