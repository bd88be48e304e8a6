#include "stampede/cli/internal/commands.h"

#include <algorithm>

#include "stampede/cli/internal/maelstrom_options.h"

namespace stampede {

std::string_view StampedeVersion() {
  return STAMPEDE_VERSION;
}

void AddLogOption(Arguments& arguments, std::string& level) {
  arguments.shared()
      .Add("--log", level, "trace, debug, info, warn, error or off; also set by STAMPEDE_LOG")
      .Offers({"trace", "debug", "info", "warn", "error", "off"});
}

Commands::Commands(const CommandContext& context, std::string_view first)
    : arguments(context.program, "Deterministic simulation testing of distributed protocols",
                "The manual starts at docs/README.md, in the source tree or under "
                "share/doc/stampede.\n\n"
                "Exit codes: 0 nothing found, 1 a violation, 2 bad usage or "
                "input, 3 nondeterminism or an\ninternal error, 4 undecided within the limits, 5 a "
                "--require item was never covered, one of\nyour invariants was never evaluated, or "
                "an operation never succeeded, 130 interrupted, or an\nunfinished shard. If "
                "several apply, the order of precedence is 3, 1, 130, 4, 5, 2, 0.") {
  const auto add = [&](const std::string& group, const std::string& name, CommandFunction* function,
                       std::string_view help) {
    if (name == "test" && !context.takes_node) return;
    Subcommand command = arguments.AddCommand(name, help, group);
    const bool any_command = first.empty() || (first.starts_with('-') && first != "--version");
    const bool has_options = any_command || first == name;
    all.emplace_back(command, has_options ? function(command, context) : CommandWork());
  };
#define STAMPEDE_ADD_COMMAND(group, name, function, help) add(group, name, function, help);
  STAMPEDE_COMMANDS(STAMPEDE_ADD_COMMAND)
#undef STAMPEDE_ADD_COMMAND
  arguments.AddVersion("stampede " STAMPEDE_VERSION);
  AddLogOption(arguments, level);
  if (context.takes_node) {
    arguments.shared().Add("--node", node,
                           "The shell command that starts your node in Python, Go or another "
                           "language. Its protocol replaces the built-in ones");
    arguments.shared().Add("--cluster", node,
                           "The file that describes a cluster of unmodified servers. Its protocol "
                           "replaces the built-in ones");
    Subcommand shared = arguments.shared();
    shared.Add("--maelstrom", node,
               "The command that starts a node written for Maelstrom. `test --help` lists the "
               "related options");
    AddMaelstromOptions(shared);
  }
  arguments.RenameOption("--concurrency", "--clients");  // as Maelstrom says it
  arguments.RenameOption("--without", "--disable");
  arguments.RenameOption("--beyond-promise", "--beyond-fault-model");
}

const CommandWork& Commands::chosen() const {
  return std::find_if(all.begin(), all.end(),
                      [](const auto& command) { return command.first.chosen(); })
      ->second;
}

ProgramDescription DescribeProgram(const CommandContext& context) {
  CommandContext by_name{Program(context.program.name()), context.protocols};
  by_name.takes_node = context.takes_node;
  return Commands(by_name).arguments.Describe();
}

}  // namespace stampede
