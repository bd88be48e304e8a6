// `stampede completion`: prints a shell script that completes commands, options and their values.
#include <cctype>
#include <iostream>

#include "absl/strings/str_join.h"
#include "stampede/cli/internal/commands.h"

namespace stampede {
namespace {

// The name of a shell function for the program.
std::string FunctionOf(const std::string& program) {
  std::string name = "_" + program;
  for (char& letter : name) {
    if (std::isalnum(static_cast<unsigned char>(letter)) == 0) letter = '_';
  }
  return name;
}

std::string Alternatives(const std::string& prefix, const std::vector<std::string>& words) {
  return prefix + absl::StrJoin(words, "|" + prefix);
}

std::string NamesOf(const ProgramDescription& program, const char* between) {
  std::vector<std::string> names;
  for (const CommandDescription& command : program.commands) names.push_back(command.name);
  return absl::StrJoin(names, between);
}

// The command, with the options that every command takes.
CommandDescription Whole(const CommandDescription& command, const ProgramDescription& program) {
  CommandDescription whole = command;
  for (const OptionDescription& option : program.program.options) {
    if (!option.names.back().starts_with("--help")) whole.options.push_back(option);
  }
  return whole;
}

// The protocol that the command takes if none is typed.
std::string DefaultProtocolOf(const CommandDescription& command) {
  for (const OptionDescription& option : command.options) {
    if (option.names.back().ends_with("protocol")) return option.usual;
  }
  return "";
}

// The branches of a `case` over the typed words, for bash and zsh. `say` takes the values.
template <class Say>
std::string ByProtocol(const CommandDescription& command, const OptionDescription& option,
                       const Say& say) {
  std::string branches;
  for (const auto& [protocol, values] : option.values_by_protocol) {
    branches += "*[\\ =]" + ShellWord(protocol + " ") + "*) " + say(values) + " ;; ";
  }
  const auto usual = option.values_by_protocol.find(DefaultProtocolOf(command));
  return branches + "*) " +
         say(usual == option.values_by_protocol.end() ? option.values : usual->second) + " ;; esac";
}

// The option names and the values of positional arguments. If none matches, bash completes files.
std::string BashWords(const CommandDescription& command) {
  std::string words;
  for (const OptionDescription& option : command.options) {
    words += " " + absl::StrJoin(option.positional() ? option.values : option.names, " ");
  }
  return words;
}

void PrintBash(const ProgramDescription& program) {
  const std::string& name = program.program.name;
  const std::string function = FunctionOf(name);
  std::cout << "# bash completion of " << name << "\n"
            << function << "() {\n"
            << "  local current=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}\n"
            << "  local command= word words=\n"
            << "  COMPREPLY=()\n"
            << "  for word in \"${COMP_WORDS[@]:1:COMP_CWORD-1}\"; do\n"
            << "    case $word in\n"
            << "      " << NamesOf(program, "|") << ") command=$word; break ;;\n"
            << "    esac\n"
            << "  done\n"
            << "  case $command,$before in\n";
  for (const CommandDescription& command : program.commands) {
    for (const OptionDescription& option : Whole(command, program).options) {
      if (option.positional() || !option.takes_value) continue;
      const auto say = [](const std::vector<std::string>& values) {
        return "words=" + ShellWord(" " + absl::StrJoin(values, " "));
      };
      std::cout << "    " << Alternatives(command.name + ",", option.names) << ") "
                << (option.values_by_protocol.empty()
                        ? say(option.values)
                        : "case \" ${COMP_WORDS[*]} \" in " + ByProtocol(command, option, say))
                << " ;;\n";
    }
  }
  std::cout << "  esac\n"
            << "  if [ -z \"$words\" ]; then\n"
            << "    case $command in\n"
            << "      '') words=" << ShellWord(NamesOf(program, " ") + BashWords(program.program))
            << " ;;\n";
  for (const CommandDescription& command : program.commands) {
    std::cout << "      " << command.name
              << ") words=" << ShellWord(BashWords(Whole(command, program))) << " ;;\n";
  }
  std::cout << "    esac\n"
            << "  fi\n"
            << "  COMPREPLY=($(compgen -W \"$words\" -- \"$current\"))\n"
            << "  case ${COMPREPLY-} in *=) compopt -o nospace 2>/dev/null ;; esac\n"
            << "}\n"
            << "complete -o default -F " << function << " " << ShellWord(name) << "\n";
}

// Escapes text for zsh's _arguments, in which brackets and colons are special.
std::string ForZsh(std::string_view text) {
  return Replaced(text, {{"[", "\\["}, {"]", "\\]"}, {":", "\\:"}, {"\\", "\\\\"}});
}

std::string ZshArgument(const CommandDescription& command, const OptionDescription& option) {
  const auto say = [](const std::vector<std::string>& values) {
    std::string line = "compadd --";
    for (const std::string& value : values) line += " " + ShellWord(value);
    return line;
  };
  const std::string values =
      !option.values_by_protocol.empty()
          ? "{case \" $words \" in " + Replaced(ByProtocol(command, option, say), {{":", "\\:"}}) +
                "}"
      : option.values.empty() ? "_files"
                              : "(" + ForZsh(absl::StrJoin(option.values, " ")) + ")";
  if (option.positional()) {
    return (option.many ? "*:" : ":") + option.names.front() + ":" + values;
  }
  // An option with many values is repeated for each.
  const std::string names = option.names.size() == 1
                                ? (option.many ? "*" : "") + option.names.front()
                                : "(" + absl::StrJoin(option.names, " ") + ")";
  return names + "[" + ForZsh(option.help) + "]" + (option.takes_value ? ":value:" + values : "");
}

void PrintZshArguments(const CommandDescription& command) {
  std::cout << "_arguments";
  for (const OptionDescription& option : command.options) {
    std::string argument = ZshArgument(command, option);
    if (!option.positional() && option.names.size() > 1) {
      // The option has two names. Unquoted braces expand to one argument for each name.
      const std::size_t end = argument.find(')') + 1;
      std::cout << " \\\n        " << ShellWord(argument.substr(0, end)) << "{"
                << absl::StrJoin(option.names, ",") << "}" << ShellWord(argument.substr(end));
    } else {
      std::cout << " \\\n        " << ShellWord(argument);
    }
  }
}

void PrintZsh(const ProgramDescription& program) {
  const std::string& name = program.program.name;
  const std::string function = FunctionOf(name);
  std::cout << "#compdef " << name << "\n"
            << function << "() {\n"
            << "  local line state\n"
            << "  ";
  PrintZshArguments(program.program);
  std::cout << " \\\n        ': :->command' '*:: :->argument'\n"
            << "  case $state in\n"
            << "    command)\n"
            << "      local -a commands=(";
  for (const CommandDescription& command : program.commands) {
    std::cout << "\n        " << ShellWord(command.name + ":" + command.help);
  }
  std::cout << ")\n"
            << "      _describe command commands ;;\n"
            << "    argument) case $line[1] in\n";
  for (const CommandDescription& command : program.commands) {
    std::cout << "      " << command.name << ") ";
    PrintZshArguments(Whole(command, program));
    std::cout << " ;;\n";
  }
  std::cout << "      esac ;;\n"
            << "  esac\n"
            << "}\n"
            << "if [ \"$funcstack[1]\" = " << function << " ]; then " << function
            << " \"$@\"; else compdef " << function << " " << ShellWord(name) << "; fi\n";
}

// Quotes text for fish, where only quotes and backslashes are special inside single quotes.
std::string ForFish(std::string_view text) {
  return "'" + Replaced(text, {{"'", "\\'"}, {"\\", "\\\\"}}) + "'";
}

void PrintFishOption(const std::string& start, const OptionDescription& option) {
  std::cout << start;
  if (option.positional()) {
    std::cout << " -a " << ForFish(absl::StrJoin(option.values, " ")) << " -d "
              << ForFish(option.help) << "\n";
    return;
  }
  for (const std::string& name : option.names) {
    const bool is_short = name.size() == 2;
    std::cout << (is_short ? " -s " : " -l ") << name.substr(is_short ? 1 : 2);
  }
  if (option.takes_value) std::cout << " -r";
  if (!option.values.empty()) std::cout << " -f -a " << ForFish(absl::StrJoin(option.values, " "));
  std::cout << " -d " << ForFish(option.help) << "\n";
}

void PrintFish(const ProgramDescription& program) {
  const std::string start = "complete -c " + ForFish(program.program.name);
  std::cout << "# fish completion of " << program.program.name << "\n";
  for (const OptionDescription& option : program.program.options) PrintFishOption(start, option);
  for (const CommandDescription& command : program.commands) {
    std::cout << start << " -n __fish_use_subcommand -f -a " << command.name << " -d "
              << ForFish(command.help) << "\n";
  }
  for (const CommandDescription& command : program.commands) {
    const std::string here = start + " -n '__fish_seen_subcommand_from " + command.name + "'";
    for (const OptionDescription& option : command.options) {
      if (option.positional() && option.values.empty()) continue;  // fish offers files by default
      if (option.values_by_protocol.empty() && !option.names.back().starts_with("--help"))
        PrintFishOption(here, option);
      for (const auto& [protocol, values] : option.values_by_protocol) {
        std::string condition = "__fish_seen_subcommand_from " + command.name + "; and ";
        if (protocol == DefaultProtocolOf(command)) {
          condition += "not __fish_seen_subcommand_from -";
          for (const auto& [other, its] : option.values_by_protocol)
            condition += other == protocol ? "" : " " + other;
        } else {
          condition += "__fish_seen_subcommand_from " + protocol;
        }
        OptionDescription narrowed = option;
        narrowed.values = values;
        PrintFishOption(start + " -n " + ForFish(condition), narrowed);
      }
    }
  }
}

}  // namespace

CommandWork CompletionCommand(Subcommand& command, const CommandContext& context) {
  const auto shell = std::make_shared<std::string>();
  command
      .Add("shell", *shell,
           "The shell. In its startup file: source <(stampede completion bash), the same with zsh, "
           "or for fish: stampede completion fish | source")
      .Required()
      .OneOf({"bash", "zsh", "fish"});
  return {.run = [shell, &context] {
    const auto print = *shell == "bash" ? PrintBash : *shell == "zsh" ? PrintZsh : PrintFish;
    print(DescribeProgram(context));
    return kDone;
  }};
}

}  // namespace stampede
