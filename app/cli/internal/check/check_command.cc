// `stampede check`: checks recorded histories for linearizability, a weaker level, or isolation.
// This file defines and parses its options.
#include <algorithm>
#include <memory>

#include "stampede/cli/internal/check/check_options.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/shipped_types.h"
#include "stampede/hunt/files/files.h"

namespace stampede {
namespace {

using linearizability::ModelKind;

template <class Names>
std::vector<std::string> AsStrings(const Names& names) {
  return {names.begin(), names.end()};
}

std::vector<std::string> FormatNames() {
  std::vector<std::string> formats = AsStrings(EnumNames(HistoryFormat{}));
  formats.insert(formats.begin(), "auto");
  return formats;
}

std::vector<std::string> LevelNames() {
  std::vector<std::string> names = AsStrings(EnumNames(consistency::Level{}));
  for (const std::string_view name : EnumNames(isolation::Level{})) {
    if (std::ranges::count(names, name) == 0) names.emplace_back(name);
  }
  return names;
}

// `--format json` names a format of files, too, and keeps that meaning for files that have it.
bool AreJsonArrays(const std::vector<std::string>& paths) {
  const auto list = ExpandPaths(paths, {".json"});
  const auto is_array = [](const std::string& file) {
    const auto text = file == "-" ? absl::StatusOr<std::string>("[") : ReadFile(file);
    const std::size_t first = text.ok() ? text->find_first_not_of(" \t\r\n") : std::string::npos;
    return first != std::string::npos && (*text)[first] == '[' && text->find('"') < text->find(':');
  };
  return list.ok() && !list->files.empty() && std::ranges::all_of(list->files, is_array);
}

absl::Status ParseCheckOptions(CheckOptions& options, const OwnType* own_type) {
  OptionErrors errors;
  errors.Note(CheckInputs(options.paths));
  errors.RefuseIf(options.merge && options.separate, "--merge contradicts --separate");
  ReadOptions& read = options.read;
  // Elle's and Maelstrom's names. The steps tell which of the two a history has.
  const std::string kind = options.model.substr(options.model.starts_with("txn-") ? 4 : 0);
  const bool has_transactions = kind == "list-append" || kind == "rw-register";
  if (!options.model.empty() && !has_transactions) {
    read.model = ParseEnum<ModelKind>(options.model);
    read.own = FindShippedType(options.model);
    errors.RefuseIf(
        !read.model.has_value() && read.own == nullptr,
        "there is no model '" + options.model + "'" + Suggestion(options.model, NamesOfTypes()));
  }
  if (own_type != nullptr) read.own = own_type;
  if (options.format == "text" || options.format == "human") {
    options.output = "text";
  } else if (options.format == "json" && options.output.empty() && !AreJsonArrays(options.paths)) {
    options.output = "json";
  } else if (options.format != "auto") {
    read.format = ParseEnum<HistoryFormat>(options.format);
    errors.RefuseIf(!read.format.has_value(), "there is no format '" + options.format + "'" +
                                                  Suggestion(options.format, FormatNames()));
  }
  if (!options.order.empty()) read.order = ParseEnum<HistoryOrder>(options.order);
  for (const std::string& outcome : options.outcomes) {
    const std::size_t equals = outcome.rfind('=');
    const std::string word = equals == std::string::npos ? "" : outcome.substr(equals + 1);
    const auto means = word == "compared" ? Outcome::kFail : ParseEnum<Outcome>(word);
    errors.RefuseIf(!means.has_value(),
                    "--outcome: expected WORD=ok, WORD=fail or WORD=info (or WORD=compared for a "
                    "cas), found '" +
                        outcome + "'");
    if (means.has_value()) read.outcomes[outcome.substr(0, equals)] = *means;
    read.compared.erase(outcome.substr(0, equals));
    if (word == "compared") read.compared[outcome.substr(0, equals)] = Outcome::kFail;
  }
  for (const std::string& column : options.columns) {
    const std::size_t equals = column.rfind('=');
    const std::string word = equals == std::string::npos ? "" : column.substr(equals + 1);
    const std::string unit = word.substr(std::min(word.find('_'), word.size()));
    auto means = ParseEnum<ColumnMeaning>(word.substr(0, word.size() - unit.size()));
    std::string* const kept = UnitFor(means, read);
    if (kept != nullptr && (unit == "_s" || unit == "_ms" || unit == "_us" || unit == "_ns"))
      *kept = unit;
    else if (!unit.empty())
      means.reset();
    errors.RefuseIf(!means.has_value(), "--column: expected NAME=MEANING, found '" + column + "'" +
                                            OneOf(EnumNames(ColumnMeaning{})));
    if (means.has_value()) read.columns[column.substr(0, equals)] = *means;
  }
  for (const std::string& operation : options.operations) {
    const std::size_t equals = operation.rfind('=');
    const bool is_pair = equals != std::string::npos && equals > 0 && equals + 1 < operation.size();
    errors.RefuseIf(
        !is_pair, "--operation: expected OLD=NEW, such as UPDATE=write, found '" + operation + "'");
    if (is_pair) read.operations[operation.substr(0, equals)] = operation.substr(equals + 1);
  }
  read.failed_cas = *ParseEnum<FailedCas>(options.failed_cas);
  if (!options.initial.empty()) {
    read.initial = errors.Take(ParseInitialValue(options.initial), "--initial");
  }
  if (!options.absent.empty()) read.absent = options.absent;
  if (!options.timeout.empty()) options.most_time = errors.Take(ParseSpan(options.timeout));
  CheckSettings& check = options.check;
  constexpr std::uint64_t kNoLimit = std::uint64_t{1} << 60;
  if (std::uint64_t megabytes = 0; internal::ParseNumber(options.max_memory, megabytes)) {
    check.limits.bytes = std::min(megabytes, kNoLimit >> 20) << 20;
  } else {
    const std::string& size = options.max_memory.empty() ? options.memory : options.max_memory;
    check.limits.bytes = errors.Take(ParseBytes(size), "--memory");
    if (check.limits.bytes == 0) check.limits.bytes = kNoLimit;
  }
  check.jobs = static_cast<std::size_t>(options.jobs);
  const auto level = ParseEnum<consistency::Level>(options.consistency);
  check.level = level.value_or(consistency::Level::kLinearizable);
  options.isolation = has_transactions && level == consistency::Level::kLinearizable
                          ? isolation::Level::kStrictSerializable
                          : isolation::ParseLevel(options.consistency);
  // Registers have a level `causal` too, so the file decides.
  if (level.has_value() && !has_transactions) options.isolation.reset();
  errors.RefuseIf(!level.has_value() && !options.isolation.has_value(),
                  "--consistency: there is no level '" + options.consistency + "'" +
                      Suggestion(options.consistency, LevelNames()));
  errors.RefuseIf(
      options.isolation.has_value() ? !options.model.empty() && !has_transactions
                                    : has_transactions,
      "--consistency " + options.consistency + " is not a level of --model " + options.model);
  if (check.level != consistency::Level::kCausal) errors.Note(CanDrawPage(options));
  errors.RefuseIf(!options.page.empty() && check.verdict_only,
                  "--report shows why a history is linearizable or not, and --verdict-only does "
                  "not ask why");
  return errors.first();
}

}  // namespace

absl::Status CanDrawPage(const CheckOptions& options) {
  if (options.page.empty() || options.check.level == consistency::Level::kLinearizable)
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--report: the page shows why a history is linearizable or not; there is none "
      "for --consistency " +
      options.consistency + " (--output json has the operations that contradict each other)");
}

CommandWork CheckCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<CheckOptions>();
  const OwnType* const own_type = context.own_type;
  for (const std::string& word : context.typed)
    options->command += (options->command.empty() ? "" : " ") + ShellWord(word);
  command
      .Add("paths", options->paths,
           "Files, compressed (.gz, .zst) or not, or directories with histories at any depth; - is "
           "standard input")
      .Required();
  if (own_type == nullptr) {
    command
        .Add("--model", options->model,
             "The type of the objects (stampede list models). Default: from the file's header or "
             "its operations")
        .Offers(AsStrings(NamesOfTypes()));
    command.Add("--initial", options->initial,
                "The initial value of each object: null, an integer, a quoted string, or any if it "
                "is unknown");
    command.Add("--absent", options->absent,
                "The value that reads return for a key that was never written or is deleted, such "
                "as 0 or (nil)");
  }
  command
      .Add("--format", options->format,
           "text or json: how to print the result. Any other name, and json for files that are "
           "JSON arrays, gives the format of the files, which auto recognizes")
      .Offers(FormatNames());
  command
      .Add(
          "--failed-cas", options->failed_cas,
          "What `fail` means for a compare-and-set: nothing (unknown), that the value was compared "
          "and differed (compared), or what the line's error says (by-line)")
      .OneOf(AsStrings(EnumNames(FailedCas{})));
  command
      .Add("--order", options->order,
           "Order events by their index, their time, or their position in the file. For operations "
           "with equal times, time lets them overlap, and line keeps each client's order. Default: "
           "depends on the format")
      .OneOf(AsStrings(EnumNames(HistoryOrder{})));
  command.AddFlag("--strict", options->read.strict,
                  "Refuse files whose lines are not in that order");
  command.Add("--outcome", options->outcomes,
              "What an unknown error or status means: WORD=ok, WORD=fail (it did not happen) or "
              "WORD=info (it may have); *=info for all others. WORD=compared: a compare-and-set "
              "found another value. The word no-error stands for a "
              "failure without an error");
  command.Add(
      "--column", options->columns,
      "What a column or a JSON path (a.b) means: NAME=op, client, key, value, output, "
      "status, error, detail, call, return, duration, from, to, swapped, event, time, id or skip. "
      "The three times may have a unit, as in duration_ms. Several columns may form the key");
  command.Add("--operation", options->operations,
              "What an unknown operation is: OLD=NEW, such as UPDATE=write");
  command.AddFlag(
      "--merge", options->merge,
      "Check all files as one history, such as the logs of several clients with one clock");
  command.AddFlag("--separate", options->separate,
                  "The files are independent tests. Without this or --merge, check asks if files "
                  "with different clients have another verdict as one history");
  command.AddFlag("--require-observations", options->require_observations,
                  "Exit with code 4 if no operation of the history observed anything");
  command.AddFlag(
      "--verdict-only", options->check.verdict_only,
      "Print only the verdict, which is faster: no first violation, no reason, no final states");
  command
      .Add("--output", options->output,
           "How to print the result, whatever --format says; json has one line for each file")
      .OneOf({"text", "json"});
  command
      .Add("--convert", options->convert,
           "Write the history to this file in Stampede's own format, and give no verdict. Warns "
           "if a guess would decide it")
      .IsOutput();
  if (own_type == nullptr) {
    command
        .Add("--consistency", options->consistency,
             "The consistency model or isolation level. Those from sequential to monotonic are for "
             "register, cas-register and kv. The later ones, and causal, are for transactions")
        .Offers(LevelNames());
  }
  command
      .Add("-o,--report,--out", options->page, "Write an HTML page about one history to this file")
      .IsOutputFile(options->page);
  command.Add("--max-configurations", options->check.limits.configurations,
              "Give up after N configurations of a search: the verdict is unknown");
  command.Add("--memory", options->memory,
              "Give up when the check uses this much memory, such as 1GiB: the verdict is unknown");
  command.Add("--max-memory", options->max_memory, "The same, but a bare number counts megabytes");
  command.Add("--timeout,--for", options->timeout,
              "Give up on a file after this time, such as 30s: the verdict is unknown");
  command.Add("--jobs", options->jobs, "How many objects of a history to check in parallel")
      .Between(1, 1024);
  command.Usual({"--format", "--report", "--timeout", "--memory"});
  if (own_type == nullptr) command.Usual({"--model", "--initial", "--consistency"});
  command.AddExample("history.edn --report why.html",
                     "Check one history, and draw why it is linearizable or not");
  command.AddExample("history.edn --consistency snapshot-isolation",
                     "Check the isolation of transactions");
  command.AddExample("store/ --format json", "Check all histories in a directory");
  return {.run = [options] { return CheckHistories(*options); },
          .check = [options, own_type] { return ParseCheckOptions(*options, own_type); }};
}

}  // namespace stampede
