#include "stampede/cli/internal/arguments.h"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <set>

#include "CLI/CLI.hpp"
#include "absl/strings/str_join.h"
#include "stampede/cli/internal/help.h"
#include "stampede/cli/internal/text.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/replay/compression.h"

namespace stampede {
namespace {

// Accepts only decimal digits, and removes leading zeros. CLI11 alone would read -3 as 2^64 - 3,
// and 010 as 8.
const CLI::Validator& WholeNumber() {
  static const CLI::Validator validator(
      [](std::string& text) -> std::string {
        const bool whole =
            !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
        if (!whole) return "'" + text + "' is not a whole number";
        std::uint64_t number = 0;
        if (!internal::ParseNumber(text, number))
          return "'" + text + "' is too large: it must be below 2^64";
        text = std::to_string(number);
        return "";
      },
      "");
  return validator;
}

// Replaces a commit hash with the value of its first 16 hex digits. A decimal number that fits in
// 64 bits stays a number. Returns an error message, or "".
std::string CommitHashToNumber(std::string& text) {
  if (internal::ParseNumber<std::uint64_t>(text).has_value()) return "";
  if (text.size() < 7 || text.size() > 64 ||
      text.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos) {
    return "'" + text + "' is not a whole number or a commit hash (7 to 64 hex digits)";
  }
  text = std::to_string(std::stoull(text.substr(0, 16), nullptr, 16));
  return "";
}

// An option has the same kind of value in every command.
std::string ValueNameOf(const CLI::Option& option) {
  static const std::map<std::string, std::string> value_names = {
      {"--runs", "N"},          {"--replicas", "N"},
      {"--clients", "N"},       {"--allow-undecided", "N"},
      {"--seed", "SEED"},       {"--for", "TIME"},
      {"--timeout", "TIME"},    {"--step-timeout", "TIME"},
      {"--shrink-for", "TIME"}, {"--latency", "TIME"},
      {"--clock-jump", "TIME"}, {"--clock-offset", "TIME"},
      {"--memory", "SIZE"},     {"--out", "PATH"},
      {"--corpus", "DIR"},      {"--checkpoint", "DIR"},
      {"--spill", "DIR"},       {"--history", "FILE"},
      {"--trace", "FILE"},      {"--scenario", "FILE"},
      {"--script", "FILE"},     {"--report", "FILE"},
      {"--convert", "FILE"},    {"--against", "FILE"},
      {"--set", "NAME=VALUE"},  {"--defect", "NAME"},
      {"--disable", "NAME"},    {"--protocol", "NAME"},
      {"--format", "NAME"},     {"--model", "NAME"},
      {"--shard", "I/N"}};
  const auto name =
      value_names.find(option.get_lnames().empty() ? "" : "--" + option.get_lnames().front());
  if (name != value_names.end()) return name->second;
  return option.get_type_name().starts_with("UINT") ? "N" : "VALUE";
}

OptionDescription DescribeOption(const CLI::Option& option, const OptionFacts& facts) {
  OptionDescription described;
  // An option that may also stand without its name is described as positional.
  if (option.get_positional()) described.names.push_back(option.get_name(true));
  for (const std::string& name : option.get_snames()) described.names.push_back("-" + name);
  if (!option.get_positional()) {
    for (const std::string& name : option.get_lnames()) described.names.push_back("--" + name);
  }
  described.help = option.get_description();
  described.group = option.get_group();
  described.value_name = ValueNameOf(option);
  described.takes_value = option.get_items_expected_max() > 0;
  described.required = option.get_required();
  described.many = option.get_items_expected_max() > 1;
  described.usual = option.get_default_str();
  if (const auto known = facts.options.find(&option); known != facts.options.end()) {
    described.values = known->second.offered;
    described.values_by_protocol = known->second.by_protocol;
    described.only_values = known->second.only_offered;
    described.is_usual = known->second.is_usual;
  }
  return described;
}

CommandDescription DescribeCommand(const CLI::App& app, const OptionFacts& facts) {
  CommandDescription described{app.get_name(), app.get_description(), {}, app.get_group()};
  for (const CLI::Option* option : app.get_options()) {
    if (!option->get_group().empty()) described.options.push_back(DescribeOption(*option, facts));
  }
  if (const auto known = facts.commands.find(&app); known != facts.commands.end()) {
    described.examples = known->second.examples;
  }
  return described;
}

// The parser names a missing argument, as in "run is required". Its help says more.
absl::Status CheckPositionals(const CLI::App& app) {
  const std::vector<CLI::App*> chosen = app.get_subcommands();
  if (!chosen.empty()) return CheckPositionals(*chosen.front());
  for (const CLI::Option* option : app.get_options()) {
    if (option->get_required() && !option->nonpositional() && option->count() == 0)
      return absl::InvalidArgumentError(app.get_name() +
                                        " needs an argument: " + option->get_description());
  }
  return absl::OkStatus();
}

}  // namespace

SubcommandOption& SubcommandOption::Required() {
  option_->required();
  return *this;
}
SubcommandOption& SubcommandOption::OneOf(const std::vector<std::string>& values) {
  // Output for people is called both.
  const auto has = [&values](const char* word) {
    return std::ranges::find(values, word) != values.end();
  };
  const std::string ours = has("human") ? "human" : has("text") ? "text" : "";
  option_->transform([ours](const std::string& value) {
    return !ours.empty() && (value == "human" || value == "text") ? ours : value;
  });
  option_->check(CLI::IsMember(values));
  facts_->options[option_].only_offered = true;
  return Offers(values);
}

SubcommandOption& SubcommandOption::Offers(std::vector<std::string> values) {
  facts_->options[option_].offered = std::move(values);
  return *this;
}

SubcommandOption& SubcommandOption::OffersByProtocol(ValuesByProtocol values) {
  std::set<std::string> all;
  for (const auto& [protocol, its] : values) all.insert(its.begin(), its.end());
  facts_->options[option_].by_protocol = std::move(values);
  return Offers({all.begin(), all.end()});
}

SubcommandOption& SubcommandOption::AcceptsCommitHash() {
  option_->transform(CLI::Validator(CommitHashToNumber, ""));  // runs before all checks
  return *this;
}

SubcommandOption& SubcommandOption::IsFolder() {
  option_->check([](const std::string& value) -> std::string {
    return value == "-"
               ? "a directory cannot go to standard output; write ./- for a directory named -"
               : "";
  });
  return *this;
}

SubcommandOption& SubcommandOption::ReadsInFolders(std::string ending) {
  facts_->options[option_].ending_read = std::move(ending);
  return *this;
}

SubcommandOption& SubcommandOption::IsOutput() {
  facts_->options[option_].is_output = true;
  return *this;
}

SubcommandOption& SubcommandOption::IsOutputFile(std::string& path) {
  facts_->options[option_].output_file = &path;
  return IsOutput();
}

SubcommandOption& SubcommandOption::Between(std::uint64_t low, std::uint64_t high) {
  option_->check(CLI::Range(low, high));
  return *this;
}

SubcommandOption Subcommand::Add(const std::string& names, std::string& value,
                                 std::string_view help) {
  CLI::Option* option = app_->add_option(names, value, std::string(help));
  if (!value.empty()) option->capture_default_str();
  return Grouped(option);
}
SubcommandOption Subcommand::Add(const std::string& names, std::vector<std::string>& values,
                                 std::string_view help) {
  CLI::Option* option = app_->add_option(names, values, std::string(help));
  // Otherwise the option would also consume a positional argument that follows its value.
  if (names[0] == '-') option->allow_extra_args(false);
  return Grouped(option);
}
SubcommandOption Subcommand::Add(const std::string& names, std::uint64_t& value,
                                 std::string_view help) {
  return Grouped(app_->add_option(names, value, std::string(help))
                     ->transform(WholeNumber())
                     ->capture_default_str());
}
SubcommandOption Subcommand::Add(const std::string& names, std::optional<std::uint64_t>& value,
                                 std::string_view help) {
  return Grouped(app_->add_option(names, value, std::string(help))->transform(WholeNumber()));
}
void Subcommand::AddFlag(const std::string& names, bool& value, std::string_view help) {
  Grouped(app_->add_flag(names, value, std::string(help)));
}
void Subcommand::AddHiddenFlag(const std::string& names, bool& value) {
  app_->add_flag(names, value)->group("");
}
SubcommandOption Subcommand::Grouped(CLI::Option* option) {
  return {option->group(facts_->commands[app_].group), facts_};
}

void Subcommand::Group(const std::string& heading) {
  facts_->commands[app_].group = heading;
}

void Subcommand::Usual(const std::vector<std::string>& names) {
  for (const std::string& name : names) facts_->options[app_->get_option(name)].is_usual = true;
}

void Subcommand::AddExample(std::string arguments, std::string does) {
  facts_->commands[app_].examples.push_back({std::move(arguments), std::move(does)});
}

void Subcommand::OnlyIf(const std::vector<std::string>& names,
                        const std::function<bool()>& has_effect, const std::string& why_not) {
  for (const std::string& name : names)
    facts_->conditions.push_back({app_->get_option(name), has_effect, why_not});
}
std::vector<std::string> Subcommand::OptionNames() const {
  std::vector<std::string> names;
  for (const CLI::Option* option : app_->get_options()) {
    if (!option->get_lnames().empty()) names.push_back("--" + option->get_lnames().front());
  }
  return names;
}
bool Subcommand::chosen() const {
  return app_->parsed();
}

void OptionErrors::Note(const absl::Status& status, std::string_view option) {
  if (status.ok() || !first_.ok()) return;
  first_ =
      option.empty()
          ? status
          : absl::InvalidArgumentError(std::string(option) + ": " + std::string(status.message()));
}

Arguments::Arguments(const Program& program, std::string_view description, std::string_view footer)
    : app_(std::make_unique<CLI::App>(std::string(description), program.typed())) {
  app_->require_subcommand(1);
  app_->fallthrough();
  app_->footer(std::string(footer));
  app_->set_help_flag("-h,--help", "Print the help and exit");
  app_->set_help_all_flag("--help-all", "Print the help with all options and exit");
}
Arguments::~Arguments() = default;

Subcommand Arguments::shared() {
  return {app_.get(), &facts_};
}
Subcommand Arguments::AddCommand(const std::string& name, std::string_view help,
                                 const std::string& group) {
  return {app_->add_subcommand(name, std::string(help))->group(group), &facts_};
}
void Arguments::HasNoCommands() {
  app_->require_subcommand(0);
}
void Arguments::AddVersion(const std::string& version) {
  app_->set_version_flag("--version", version, "Print the version and exit");
}
ProgramDescription Arguments::Describe() const {
  ProgramDescription described{DescribeCommand(*app_, facts_), app_->get_footer(), {}};
  const CLI::App& app = *app_;
  for (const CLI::App* command : app.get_subcommands({})) {
    described.commands.push_back(DescribeCommand(*command, facts_));
  }
  return described;
}

std::vector<std::string> Arguments::WithoutEffect() const {
  std::vector<std::string> notes;
  for (const auto& [option, has_effect, why_not] : facts_.conditions) {
    if (option->count() > 0 && !has_effect())
      notes.push_back(option->get_name() + " has no effect " + why_not);
  }
  return notes;
}

absl::Status CheckNotReplaced(const std::string& input, const std::string& output,
                              const std::string& ending) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (output == "-" || !fs::is_regular_file(output, error)) return absl::OkStatus();
  if (fs::equivalent(input == "-" ? "/dev/stdin" : input, output, error))
    return absl::InvalidArgumentError(output + " is an input of this command: choose another name");
  // No command reads pages.
  if (output.ends_with(".html") || !WithoutCompression(output).ends_with(ending))
    return absl::OkStatus();
  for (fs::path above = fs::canonical(output, error); above.has_relative_path();) {
    above = above.parent_path();
    if (!fs::equivalent(input, above, error)) continue;
    return absl::InvalidArgumentError(output + " is in the directory " + input +
                                      ", which this command reads: choose another name");
  }
  return absl::OkStatus();
}

absl::Status Arguments::CheckOutputs() const {
  std::vector<CLI::App*> apps = app_->get_subcommands();
  apps.push_back(app_.get());
  OptionErrors errors;
  std::vector<std::pair<std::string, std::string>> inputs;  // with the ending that is read
  std::map<std::filesystem::path, const CLI::Option*> outputs;
  for (const CLI::App* app : apps) {
    for (const CLI::Option* option : app->get_options()) {
      const auto facts = facts_.options.find(option);
      const bool is_output = facts != facts_.options.end() && facts->second.is_output;
      for (const std::string& value : option->results()) {
        std::error_code error;
        if (is_output && value != "-" && !std::filesystem::is_character_file(value, error)) {
          const auto path =
              std::filesystem::weakly_canonical(std::filesystem::absolute(value), error);
          errors.RefuseIf(!outputs.emplace(path, option).second && !error,
                          "two options would write " + value + ": choose another name");
        } else if (!is_output && (option->get_positional() || option->check_name("--corpus"))) {
          inputs.emplace_back(value,
                              facts == facts_.options.end() ? "" : facts->second.ending_read);
        } else if (!is_output) {  // a file, or a command such as "python3 node.py"
          for (const std::string& word : SplitShellWords(ShellWord(value) + " " + value)) {
            if (std::filesystem::is_regular_file(word, error)) inputs.emplace_back(word, "");
          }
        }
      }
    }
  }
  for (const auto& [path, option] : outputs) {
    for (const auto& [input, ending] : inputs)
      errors.Note(CheckNotReplaced(input, option->results().back(), ending), option->get_name());
  }
  return errors.first();
}

std::vector<std::string*> Arguments::FilesAsOutput() const {
  std::vector<std::string*> paths;
  for (const auto& [option, facts] : facts_.options) {
    if (facts.output_file != nullptr && *facts.output_file == "-")
      paths.push_back(facts.output_file);
  }
  return paths;
}

void Arguments::RenameOption(std::string old_name, std::string new_name) {
  renamed_.emplace_back(std::move(old_name), std::move(new_name));
}

absl::StatusOr<bool> Arguments::Parse(int argc, const char* const* argv) {
  std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument(argv[i]);
    const std::size_t equals = argument.find('=');
    for (const auto& [old_name, new_name] : renamed_) {
      if (argument.substr(0, equals) == old_name)
        words[static_cast<std::size_t>(i) - 1].replace(0, old_name.size(), new_name);
    }
    const bool names_option = argument.starts_with("--");
    if (names_option && equals + 1 == argument.size()) {
      return absl::InvalidArgumentError(std::string(argument.substr(0, equals)) +
                                        ": its value is empty");
    }
    if (argument.empty()) {
      const std::string_view before(argv[i - 1]);
      return absl::InvalidArgumentError(i > 1 && before.starts_with("-")
                                            ? std::string(before) + ": its value is empty"
                                            : "an argument is empty");
    }
  }
  const auto show_help = [this](bool all) {
    const std::vector<CLI::App*> chosen = app_->get_subcommands();
    const CommandDescription command =
        DescribeCommand(chosen.empty() ? *app_ : *chosen.front(), facts_);
    std::cout << ShowHelp(Describe(), chosen.empty() ? nullptr : &command, all);
    return false;
  };
  try {
    app_->parse(std::vector<std::string>(words.rbegin(), words.rend()));  // CLI11 takes them so
    return true;
  } catch (const CLI::CallForHelp&) {
    return show_help(false);
  } catch (const CLI::CallForAllHelp&) {
    return show_help(true);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == static_cast<int>(CLI::ExitCodes::Success)) {
      app_->exit(error);  // prints the version
      return false;
    }
    if (error.get_exit_code() == static_cast<int>(CLI::ExitCodes::RequiredError)) {
      if (auto status = CheckPositionals(*app_); !status.ok()) return status;
    }
    std::vector<std::string> commands;
    for (const CLI::App* command : app_->get_subcommands({}))
      commands.push_back(command->get_name());
    const std::string first = argc > 1 ? argv[1] : "";
    const bool known = std::find(commands.begin(), commands.end(), first) != commands.end();
    if (argc == 1 && !commands.empty())
      return absl::InvalidArgumentError("name one of the commands: " +
                                        absl::StrJoin(commands, ", "));
    if (first.empty() || first[0] == '-' || known || commands.empty())
      return absl::InvalidArgumentError(error.what());
    return absl::InvalidArgumentError("there is no command '" + first + "'" +
                                      Suggestion(first, commands));
  }
}

}  // namespace stampede
