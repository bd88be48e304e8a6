#include "stampede/cli/command_line.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <functional>
#include <iostream>
#include <new>
#include <optional>
#include <stdexcept>
#include <streambuf>
#include <string>
#include <string_view>
#include <unistd.h>
#include <vector>

#include "nlohmann/json.hpp"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/maelstrom_options.h"
#include "stampede/cli/internal/standard_output.h"
#include "stampede/cli/internal/text.h"
#include "stampede/cli/protocol_makers.h"
#include "stampede/core/process/inherited_state.h"
#include "stampede/core/text/node_language.h"
#include "stampede/replay/process/debuggers.h"

namespace stampede {
namespace {

// Parses the arguments. Returns an exit code if the program is done. `who_says` points to --help.
std::optional<int> Parse(int argc, const char* const* argv, Arguments& arguments,
                         const std::string& level, const Program& program,
                         const std::string& who_says) {
  const auto parsed = arguments.Parse(argc, argv);
  if (const auto status = StartLog(level, program.name()); parsed.ok() && !status.ok()) {
    return RefuseInput(status);
  }
  if (!parsed.ok()) {
    const int code = RefuseInput(parsed.status());
    LogInfo(who_says + " the available options");
    return code;
  }
  if (!*parsed) return kDone;  // help or version
  return std::nullopt;
}

// An option takes effect, or the command says why not.
int Do(const CommandWork& work, const Arguments& arguments) {
  if (const absl::Status status = work.check(); !status.ok()) return RefuseInput(status);
  for (const std::string& note : arguments.WithoutEffect()) LogInfo(note);
  if (work.chosen != nullptr && work.chosen->has_value()) {
    for (const std::string& note : (*work.chosen)->idle.notes) LogInfo(note);
    if (!(*work.chosen)->protocol->is_optimized()) {
      LogInfo(
          "the protocol was compiled without optimization, so runs are many times slower: build "
          "with -DCMAKE_BUILD_TYPE=Release, and without STAMPEDE_QUICK_BUILD");
    }
  }
  return work.run();
}

int DoWithOutput(const CommandWork& work, const Arguments& arguments) {
  if (const absl::Status status = arguments.CheckOutputs(); !status.ok())
    return RefuseInput(status);
  const std::vector<std::string*> files = arguments.FilesAsOutput();
  if (files.empty()) return Do(work, arguments);
  if (files.size() > 1)
    return RefuseInput(absl::InvalidArgumentError("only one file can go to standard output"));
  return WithFileAsOutput(*files.front(), [&] { return Do(work, arguments); });
}

// Only --log can stand before the command.
std::size_t PlaceOfCommand(const std::vector<std::string>& words) {
  std::size_t at = 1;
  while (at < words.size() && words[at].starts_with("--log")) at += words[at] == "--log" ? 2U : 1U;
  return at;
}

bool ShowsSingleRuns(const std::vector<std::string>& words) {
  const std::size_t at = PlaceOfCommand(words);
  return at < words.size() && (words[at] == "replay" || words[at] == "run" || words[at] == "debug");
}

// An option that names a program, whose protocol replaces the built-in ones.
struct WayIn {
  std::string option;
  std::string value;
  std::function<NodeLoader> load;
};

absl::StatusOr<NodeProtocol> Load(const std::vector<WayIn>& given,
                                  const std::vector<std::string>& words) {
  if (words.size() > 1 && words[1] == "explore")
    return absl::InvalidArgumentError(
        "explore needs to copy node states, so it does not work with nodes in another process");
  if (given.size() > 1)
    return absl::InvalidArgumentError("it cannot be combined with " + given.back().option);
  const WayIn& way = given.front();
  if (way.option == "--node" && ShowsSingleRuns(words)) internal::AllowDebuggers(way.value);
  return way.load(way.value);
}

int Dispatch(int argc, const char* const* argv, const ProtocolRegistry& protocols,
             const Explorers& explorers, NodeLoader* load_node, NodeLoader* load_cluster,
             MaelstromLoader* load_maelstrom) {
  // Accept "help" and "help COMMAND", as other tools do.
  if (argc >= 2 && std::string_view(argv[1]) == "help") {
    std::vector<const char*> asked = {argv[0]};
    if (argc >= 3) asked.push_back(argv[2]);
    asked.push_back(argc >= 3 ? "--help-all" : "--help");
    return Dispatch(static_cast<int>(asked.size()), asked.data(), protocols, explorers, load_node,
                    load_cluster, load_maelstrom);
  }
  // The options of commands depend on the protocol, so the node is asked before they are parsed.
  std::vector<std::string> others(argv, argv + argc);
  if (const std::size_t at = PlaceOfCommand(others);
      load_maelstrom != nullptr && at < others.size() && others[at] == "test")
    SpellTestAsHunt(others, at, DescribeProgram({Program(argv[0]), protocols}));
  std::vector<std::string> to_parse = others;
  MaelstromOptions of_maelstrom =
      load_maelstrom == nullptr ? MaelstromOptions() : MaelstromOptions::TakeFrom(others);
  // A hunt has them among its own options, which it stores and compares.
  if (const std::size_t at = PlaceOfCommand(others);
      !of_maelstrom.command.empty() && at < others.size() && others[at] != "hunt")
    of_maelstrom.TakeGuarantees(others);
  std::vector<WayIn> ways;
  if (!of_maelstrom.command.empty()) {
    ways.push_back({of_maelstrom.option, of_maelstrom.command, [&](const std::string& command) {
                      return load_maelstrom(command, of_maelstrom.values);
                    }});
  }
  for (const auto& [option, load] : {std::pair("--cluster", load_cluster), {"--node", load_node}}) {
    std::string value = load == nullptr ? "" : TakeNodeOption(others, option);
    if (!value.empty()) ways.push_back({option, std::move(value), load});
  }
  const WayIn way = ways.empty() ? WayIn() : ways.front();
  const Program program(argc > 0 ? argv[0] : "stampede", way.value, way.option,
                        of_maelstrom.values);
  ProtocolRegistry of_node;
  NodeProtocol nodes;
  if (!internal::NodesAreLibrary()) internal::SetLanguageOfNodes(internal::NodeLanguage::kCpp);
  if (!ways.empty()) {
    absl::StatusOr<NodeProtocol> loaded = Load(ways, others);
    // These two need the option only for the commands that they print.
    const std::size_t at = PlaceOfCommand(others);
    const bool only_reads = at < others.size() && (others[at] == "status" || others[at] == "merge");
    if (loaded.ok()) {
      internal::SetLanguageOfNodes(of_maelstrom.command.empty()
                                       ? internal::LanguageOfBuild(loaded->build)
                                       : internal::NodeLanguage::kMaelstrom);
      nodes = *std::move(loaded);
      of_node.Add(std::move(nodes.driver));
    } else if (!only_reads || ways.size() > 1) {
      StartLog("info", program.name()).IgnoreError();
      return RefuseInput(loaded.status(), way.option + " " + ShellWord(way.value));
    }
  }
  const CommandContext context{program,
                               of_node.protocols().empty() ? protocols : of_node,
                               {argv, argv + argc},
                               nullptr,
                               &explorers,
                               load_node != nullptr,
                               std::move(nodes.required),
                               std::move(nodes.build),
                               nodes.write_disks,
                               others,
                               std::move(nodes.sources)};
  Commands commands(context, others.size() > 1 ? others[1] : "");
  if (const char* level = EnvironmentVariable("STAMPEDE_LOG")) commands.level = level;
  if (!of_maelstrom.command.empty()) of_maelstrom.GiveBack(to_parse = others);
  std::vector<const char*> words(to_parse.size());
  std::ranges::transform(to_parse, words.begin(), &std::string::c_str);
  const auto refused = Parse(
      static_cast<int>(words.size()), words.data(), commands.arguments, commands.level, program,
      "`" + program.Typed("--help") + "` and `" + program.Typed("COMMAND --help") + "` list");
  if (refused.has_value()) return *refused;
  if (of_maelstrom.command.empty() && !of_maelstrom.values.empty()) {
    return RefuseInput(absl::InvalidArgumentError(
                           "this option needs --maelstrom, the command that starts the node"),
                       of_maelstrom.values.begin()->first);
  }
  for (const std::string& note : of_maelstrom.notes) LogInfo(note);
  return DoWithOutput(commands.chosen(), commands.arguments);
}

std::string Footer(const OwnType& type) {
  std::string footer = "The model " + std::string(type.name) + " has:\n";
  for (const OperationDescription& operation : type.operations) {
    footer += "  " + std::string(operation.name) + " -> " + std::string(operation.answers) + "\n";
  }
  return footer +
         "\nExit codes: 0 linearizable, 1 a violation, 2 bad usage or input, 4 undecided within "
         "the limits.\nIf several apply, the order of precedence is 1, 4, 2, 0.";
}

int CheckOwn(int argc, const char* const* argv, const OwnType& type) {
  const Program program(argc > 0 ? argv[0] : "check");
  Arguments arguments(program,
                      "Check whether recorded histories of the model " + std::string(type.name) +
                          " are linearizable",
                      Footer(type));
  arguments.HasNoCommands();
  const ProtocolRegistry no_protocols;
  const CommandContext context{program, no_protocols, {argv, argv + argc}, &type};
  Subcommand whole_program = arguments.shared();
  const CommandWork check = CheckCommand(whole_program, context);
  std::string level = "info";
  if (const char* set = EnvironmentVariable("STAMPEDE_LOG")) level = set;
  AddLogOption(arguments, level);
  const auto refused =
      Parse(argc, argv, arguments, level, program, "`" + program.Typed("--help") + "` lists");
  return refused.has_value() ? *refused : DoWithOutput(check, arguments);
}

// Turns memory, file system and JSON exceptions into an error message. Other exceptions, such as a
// protocol's, propagate and end the process, so that a debugger shows where they were thrown.
template <class Work>
int Catching(Work work) {
  try {
    return work();
  } catch (const std::bad_alloc&) {
    return RefuseInput(absl::ResourceExhaustedError("there is not enough memory"));
  } catch (const std::length_error&) {
    return RefuseInput(absl::ResourceExhaustedError("there is not enough memory"));
  } catch (const std::filesystem::filesystem_error& error) {
    return RefuseInput(absl::InvalidArgumentError(error.what()));
  } catch (const nlohmann::json::exception& error) {
    return ReportFailure("this is a bug in Stampede, please report it: " +
                         std::string(error.what()));
  }
}

// While this object lives, all output to std::cout passes through Printable(). So control
// characters in files, names and arguments cannot control the terminal.
class PrintableOutput final : public std::streambuf {
 public:
  PrintableOutput() : to_(std::cout.rdbuf()), styled_(IsTerminal(STDOUT_FILENO)) {
    std::cout.rdbuf(this);
  }
  PrintableOutput(const PrintableOutput&) = delete;
  PrintableOutput& operator=(const PrintableOutput&) = delete;
  ~PrintableOutput() override {
    const auto state = std::cout.rdstate();
    std::cout.rdbuf(to_);
    std::cout.clear(state);
  }

 protected:
  int_type overflow(int_type letter) override {
    if (traits_type::eq_int_type(letter, traits_type::eof())) return traits_type::not_eof(letter);
    const char one = traits_type::to_char_type(letter);
    return xsputn(&one, 1) == 1 ? letter : traits_type::eof();
  }
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    const std::string shown =
        Printable(std::string_view(text, static_cast<std::size_t>(size)), styled_);
    const auto whole = static_cast<std::streamsize>(shown.size());
    return to_->sputn(shown.data(), whole) == whole ? size : 0;
  }
  int sync() override { return to_->pubsync(); }

 private:
  std::streambuf* const to_;
  const bool styled_;
};

// Runs `work` with escaped output. A failed write to standard output is an error.
template <class Work>
int Printing(Work work) {
  internal::ResetInheritedState();
  const int exit_code = [&] {
    PrintableOutput out;
    return Catching(work);
  }();
  errno = 0;
  std::cout.flush();
  if (std::cout.good() && std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return exit_code;
  LogError("cannot write to standard output: " +
           std::string(errno == 0 ? "it failed" : std::strerror(errno)));
  std::cout.clear();
  std::clearerr(stdout);
  return ExitCodeOf({.refused = 1, .parts = {exit_code}});
}

}  // namespace

int RunCommandLine(int argc, const char* const* argv, const ProtocolRegistry& protocols,
                   const Explorers& explorers) {
  return RunCommandLine(argc, argv, protocols, explorers, nullptr);
}

int RunCommandLine(int argc, const char* const* argv, const ProtocolRegistry& protocols,
                   const Explorers& explorers, NodeLoader* load_node, NodeLoader* load_cluster,
                   MaelstromLoader* load_maelstrom) {
  return Printing([&] {
    return Dispatch(argc, argv, protocols, explorers, load_node, load_cluster, load_maelstrom);
  });
}

int internal::RunMain(int argc, const char* const* argv,
                      std::initializer_list<ProtocolMakers> protocols) {
  ProtocolRegistry drivers;
  Explorers explorers;
  for (const ProtocolMakers& makers : protocols) {
    drivers.Add(makers.driver());
    if (makers.explorer != nullptr) explorers.push_back(makers.explorer());
  }
  return RunCommandLine(argc, argv, drivers, explorers);
}

int RunCheckCommandLine(int argc, const char* const* argv, const OwnType& type) {
  return Printing([&] { return CheckOwn(argc, argv, type); });
}

}  // namespace stampede
