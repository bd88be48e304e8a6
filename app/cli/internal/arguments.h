// Command-line parsing. Hides the CLI11 library, whose header alone takes seconds to compile.
#ifndef STAMPEDE_CLI_INTERNAL_ARGUMENTS_H_
#define STAMPEDE_CLI_INTERNAL_ARGUMENTS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/cli/internal/text.h"

namespace CLI {  // NOLINT(readability-identifier-naming): of CLI11
class App;
class Option;
}  // namespace CLI

namespace stampede {

using ValuesByProtocol = std::map<std::string, std::vector<std::string>>;

struct Example {
  std::string arguments;
  std::string does;
};

// What the program knows of its options beyond CLI11.
struct OptionFacts {
  struct Condition {
    const CLI::Option* option = nullptr;
    std::function<bool()> has_effect;
    std::string why_not;
  };
  struct Of {
    std::vector<std::string> offered;  // by shell completion
    ValuesByProtocol by_protocol;
    bool only_offered = false;
    bool is_usual = false;
    bool is_output = false;
    std::string ending_read;  // see SubcommandOption::ReadsInFolders()
    std::string* output_file = nullptr;
  };
  struct OfCommand {
    std::string group = "Options";  // of the next option
    std::vector<Example> examples;
  };
  std::map<const CLI::Option*, Of> options;
  std::map<const CLI::App*, OfCommand> commands;
  std::vector<Condition> conditions;
};

class SubcommandOption {
 public:
  SubcommandOption(CLI::Option* option, OptionFacts* facts) : option_(option), facts_(facts) {}
  SubcommandOption& Required();
  SubcommandOption& OneOf(const std::vector<std::string>& values);
  SubcommandOption& Between(std::uint64_t low, std::uint64_t high);
  // Sets the values that shell completion offers. Other values are accepted too.
  SubcommandOption& Offers(std::vector<std::string> values);
  SubcommandOption& OffersByProtocol(ValuesByProtocol values);
  // The numeric option is a seed, so it also accepts a commit hash.
  SubcommandOption& AcceptsCommitHash();
  // The option names a folder, so it refuses `-`.
  SubcommandOption& IsFolder();
  // In the directories that the option names, the command reads only files with this ending.
  SubcommandOption& ReadsInFolders(std::string ending);
  // The option names a file to write: see Arguments::CheckOutputs().
  SubcommandOption& IsOutput();
  // The same, and `-` means standard output. `path` is its variable.
  SubcommandOption& IsOutputFile(std::string& path);

 private:
  CLI::Option* option_;
  OptionFacts* facts_;
};

// A command such as `hunt`, or the program itself. Parsing writes each option's value into the
// variable passed to Add(), which must outlive the parsing. The variable's initial value is the
// default; the help shows it unless it is empty.
class Subcommand {
 public:
  Subcommand(CLI::App* app, OptionFacts* facts) : app_(app), facts_(facts) {}

  // `names` is, for example, "--runs" or "-o,--out". A name without dashes is positional.
  SubcommandOption Add(const std::string& names, std::string& value, std::string_view help);
  // An option with many values, which the user repeats for each value.
  SubcommandOption Add(const std::string& names, std::vector<std::string>& values,
                       std::string_view help);
  // An option that accepts only whole numbers.
  SubcommandOption Add(const std::string& names, std::uint64_t& value, std::string_view help);
  SubcommandOption Add(const std::string& names, std::optional<std::uint64_t>& value,
                       std::string_view help);
  void AddFlag(const std::string& names, bool& value, std::string_view help);
  // Adds a flag that the help does not show.
  void AddHiddenFlag(const std::string& names, bool& value);

  // The options that follow stand under this heading in --help-all.
  void Group(const std::string& heading);
  // --help shows only these options, and those of other calls. Without a call it shows all.
  void Usual(const std::vector<std::string>& names);
  void AddExample(std::string arguments, std::string does);
  // The options `names` have an effect only if `has_effect` returns true after the command's check.
  void OnlyIf(const std::vector<std::string>& names, const std::function<bool()>& has_effect,
              const std::string& why_not);
  // The long names of the options so far.
  std::vector<std::string> OptionNames() const;
  // Whether the command line names this command.
  bool chosen() const;

 private:
  SubcommandOption Grouped(CLI::Option* option);

  CLI::App* app_;
  OptionFacts* facts_;
};

// Collects errors in option values and keeps the first.
class OptionErrors {
 public:
  // Returns the parsed value. On an error, notes it, prefixed with `option` unless that is empty,
  // and returns T().
  template <class T>
  T Take(absl::StatusOr<T> parsed, std::string_view option = "") {
    Note(parsed.status(), option);
    return parsed.ok() ? *std::move(parsed) : T();
  }
  void Note(const absl::Status& status, std::string_view option = "");
  void RefuseIf(bool wrong, const std::string& why) {
    if (wrong) Note(absl::InvalidArgumentError(why));
  }

  const absl::Status& first() const { return first_; }

 private:
  absl::Status first_;
};

// The program and its commands as data, for the man page and shell completion.
struct OptionDescription {
  std::vector<std::string> names;  // with dashes; a name without dashes is positional
  std::string help;
  bool takes_value = true;
  bool required = false;
  bool many = false;  // may be given more than once
  std::string usual;
  std::vector<std::string> values;  // offered by shell completion

  ValuesByProtocol values_by_protocol;  // in place of `values`, once the protocol is known
  bool only_values = false;             // no other value is accepted
  bool is_usual = false;
  std::string group;
  std::string value_name;  // "N", "FILE"

  bool positional() const { return names.front()[0] != '-'; }
};
struct CommandDescription {
  std::string name;
  std::string help;
  std::vector<OptionDescription> options;
  std::string group = {};
  std::vector<Example> examples = {};
};
struct ProgramDescription {
  CommandDescription program;  // with the options that every command takes
  std::string footer;
  std::vector<CommandDescription> commands;
};

// Returns an error if writing the file `output` would replace the file `input`, or a file in that
// directory whose name has `ending`, other than a page.
absl::Status CheckNotReplaced(const std::string& input, const std::string& output,
                              const std::string& ending = "");

class Arguments {
 public:
  Arguments(const Program& program, std::string_view description, std::string_view footer);
  ~Arguments();

  Subcommand shared();  // for options that every command takes
  Subcommand AddCommand(const std::string& name, std::string_view help, const std::string& group);
  void HasNoCommands();                         // for a program that has only options
  void AddVersion(const std::string& version);  // what --version prints

  ProgramDescription Describe() const;

  // Lets `old_name` stand for the option `new_name`, without showing it anywhere.
  void RenameOption(std::string old_name, std::string new_name);

  // Returns false if the user asked for the help or the version, which it then prints. Returns an
  // error if the arguments are invalid.
  absl::StatusOr<bool> Parse(int argc, const char* const* argv);
  // One sentence for each option that was given and has no effect: see Subcommand::OnlyIf().
  std::vector<std::string> WithoutEffect() const;
  // Returns an error if an option would overwrite a file that another argument names.
  absl::Status CheckOutputs() const;
  // The variables of options that name a file to write, and that the user has set to `-`.
  std::vector<std::string*> FilesAsOutput() const;

 private:
  OptionFacts facts_;
  std::unique_ptr<CLI::App> app_;
  std::vector<std::pair<std::string, std::string>> renamed_;
};

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_ARGUMENTS_H_
