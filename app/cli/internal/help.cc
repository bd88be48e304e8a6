#include "stampede/cli/internal/help.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace stampede {
namespace {

constexpr std::size_t kScreen = 100;  // characters in a line
constexpr std::size_t kIndent = 28;   // where the text beside a name starts

// A name, and its text broken into lines beside it.
std::string HelpRow(const std::string& name, const std::string& text) {
  std::string row = "  " + name;
  std::size_t column = row.size() < kIndent - 1 ? row.size() : kScreen;
  for (const absl::string_view word : absl::StrSplit(text, ' ')) {
    if (column >= kIndent && column + 1 + word.size() > kScreen) {
      row += '\n';
      column = 0;
    }
    const std::size_t gap = column < kIndent ? kIndent - column : 1;
    row.append(gap, ' ').append(word.data(), word.size());
    column += gap + word.size();
  }
  return row + "\n";
}

std::string HelpRowOf(const OptionDescription& option) {
  std::string name = option.names.front();
  // Further names are there because a neighbouring command has them.
  if (name.size() == 2 && option.names.size() > 1) name += ", " + option.names[1];
  if (option.positional()) name = absl::AsciiStrToUpper(option.names.front());
  if (!option.positional() && option.takes_value) name += " " + option.value_name;
  std::string text = option.help;
  if (option.only_values) text += ". One of " + absl::StrJoin(option.values, ", ");
  if (!option.usual.empty()) text += ". Default: " + option.usual;
  return HelpRow(name, text);
}

// Groups stand in the order of their first members.
template <class Item, class Show>
std::string InGroups(const std::vector<Item>& items, const Show& show) {
  std::vector<std::string> groups;
  for (const Item& item : items) {
    if (std::ranges::find(groups, item.group) == groups.end()) groups.push_back(item.group);
  }
  std::string text;
  for (const std::string& group : groups) {
    text += "\n" + group + ":\n";
    for (const Item& item : items) text += item.group == group ? show(item) : "";
  }
  return text;
}

std::string HelpOfCommand(const std::string& typed, const CommandDescription& command, bool all) {
  std::string usage = "Usage: " + typed + " [OPTIONS]";
  std::vector<OptionDescription> shown;
  std::size_t hidden = 0;
  const bool has_usual = std::ranges::any_of(command.options, &OptionDescription::is_usual);
  for (OptionDescription option : command.options) {
    if (option.positional()) {
      const std::string name =
          absl::AsciiStrToUpper(option.names.front()) + (option.many ? "..." : "");
      usage += " " + (option.required ? name : "[" + name + "]");
      option.group = "Arguments";
    } else if (option.names.back().starts_with("--help")) {
      continue;
    } else if (!all && has_usual) {
      hidden += option.is_usual ? 0 : 1;
      if (!option.is_usual) continue;
      option.group = "Common options";
    }
    shown.push_back(std::move(option));
  }
  std::stable_partition(shown.begin(), shown.end(),
                        [](const auto& one) { return one.positional(); });
  std::string text = command.help + "\n" + usage + "\n";
  if (!command.examples.empty()) text += "\nExamples:\n";
  for (const Example& example : command.examples) {
    text += "  " + typed + " " + example.arguments + "\n      " + example.does + "\n";
  }
  text += InGroups(shown, HelpRowOf);
  if (hidden == 0) return text;
  return text + "\n--help-all shows " + std::to_string(hidden) + " more options.\n";
}

}  // namespace

std::string ShowHelp(const ProgramDescription& program, const CommandDescription* command,
                     bool all) {
  const std::string& typed = program.program.name;
  const std::string footer = "\n" + program.footer + "\n";
  if (command != nullptr) return HelpOfCommand(typed + " " + command->name, *command, all) + footer;
  if (program.commands.empty()) return HelpOfCommand(typed, program.program, all) + footer;
  std::string of_commands;
  for (const CommandDescription& one : program.commands) {
    if (all) of_commands += "\n" + HelpOfCommand(typed + " " + one.name, one, all);
  }
  std::vector<OptionDescription> shared = program.program.options;
  std::erase_if(shared, [all](const auto& option) { return !all && option.group != "Options"; });
  return program.program.help + "\nUsage: " + typed + " COMMAND [OPTIONS]\n" +
         InGroups(program.commands,
                  [](const CommandDescription& one) { return HelpRow(one.name, one.help); }) +
         InGroups(shared, HelpRowOf) + of_commands + footer;
}

}  // namespace stampede
