// `stampede man`: prints the manual page.
#include <iostream>

#include "absl/strings/ascii.h"
#include "stampede/cli/internal/commands.h"

namespace stampede {
namespace {

// Escapes text for roff: backslashes, dashes, and a leading control character.
std::string Roff(std::string_view text) {
  const bool control = text.starts_with('.') || text.starts_with('\'');
  return (control ? "\\&" : "") + Replaced(text, {{"\\", "\\e"}, {"-", "\\-"}});
}

void PrintOption(const OptionDescription& option) {
  std::cout << ".TP\n";
  for (const std::string& name : option.names) {
    if (&name != &option.names.front()) std::cout << ", ";
    std::cout << (option.positional() ? "\\fI" : "\\fB") << Roff(name) << "\\fR";
  }
  if (!option.positional() && option.takes_value) std::cout << " \\fIVALUE\\fR";
  std::cout << "\n" << Roff(option.help);
  if (!option.usual.empty()) std::cout << " (default: " << Roff(option.usual) << ")";
  std::cout << "\n";
}

void PrintCommand(const std::string& program, const CommandDescription& command) {
  std::cout << ".SS \"" << Roff(program + " " + command.name);
  for (const OptionDescription& option : command.options) {
    if (!option.positional()) continue;
    const std::string name =
        absl::AsciiStrToUpper(option.names.front()) + (option.many ? "..." : "");
    std::cout << " " << Roff(option.required ? name : "[" + name + "]");
  }
  std::cout << "\"\n" << Roff(command.help) << ".\n";
  for (const OptionDescription& option : command.options) PrintOption(option);
}

int PrintManual(const ProgramDescription& program) {
  const std::string& name = program.program.name;
  std::cout << ".TH \"" << Roff(absl::AsciiStrToUpper(name)) << "\" 1\n.SH NAME\n"
            << Roff(name) << " \\- " << Roff(program.program.help) << "\n.SH SYNOPSIS\n.B "
            << Roff(name) << "\n.I COMMAND\n[\\fIOPTIONS\\fR]\n.SH COMMANDS\n";
  for (const CommandDescription& command : program.commands) PrintCommand(name, command);
  std::cout << ".SH \"OPTIONS OF ALL COMMANDS\"\n";
  for (const OptionDescription& option : program.program.options) PrintOption(option);
  std::cout << ".SH \"EXIT STATUS\"\n"
            << Roff(program.footer)
            << "\n.SH ENVIRONMENT\n.TP\n.B STAMPEDE_LOG\nThe default of \\fB\\-\\-log\\fR.\n"
               ".TP\n.B NO_COLOR\nIf set and not empty, nothing is printed in color.\n";
  return kDone;
}

}  // namespace

CommandWork ManCommand(Subcommand&, const CommandContext& context) {
  return {.run = [&context] { return PrintManual(DescribeProgram(context)); }};
}

}  // namespace stampede
