// `stampede check`: checks recorded histories for linearizability, a weaker level, or isolation.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <map>
#include <set>

#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/cli/internal/isolation_report.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/internal/message_text.h"
#include "stampede/core/internal/number_text.h"
#include "stampede/core/internal/plain_text.h"
#include "stampede/core/internal/suggest.h"
#include "stampede/core/json.h"
#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/ask/questions.h"
#include "stampede/histories/hints.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/history_text.h"
#include "stampede/histories/read/elements.h"
#include "stampede/histories/shipped_types.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/history_page.h"
#include "stampede/replay/compression.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;
using linearizability::HitLimit;
using linearizability::ModelKind;
using linearizability::Verdict;

// --- Options -------------------------------------------------------------------------------------

struct CheckOptions {
  bool json() const { return output == "json"; }

  std::vector<std::string> paths;
  std::string model;
  std::string format = "auto";
  std::string output;
  std::string memory = std::to_string(linearizability::Limits().bytes >> 20) + "MiB";
  std::string max_memory;
  std::string failed_cas = "by-line";
  std::string initial;
  std::string order;
  std::vector<std::string> outcomes;
  std::vector<std::string> columns;
  std::string consistency = "linearizable";
  std::string timeout;
  std::string convert;
  std::string page;
  std::uint64_t jobs = 1;
  bool require_observations = false;
  bool merge = false;
  std::string command;  // as it was typed, for the command that a question suggests
  // Parsed from the options above. Some options write here directly.
  ReadOptions read;
  CheckSettings check;
  std::optional<isolation::Level> isolation;           // instead of `check.level`
  std::optional<std::chrono::milliseconds> most_time;  // for one file
};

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

absl::Status CanDrawPage(const CheckOptions& options) {
  if (options.page.empty() || options.check.level == consistency::Level::kLinearizable)
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--report: the page shows why a history is linearizable or not; there is none "
      "for --consistency " +
      options.consistency + " (--output json has the operations that contradict each other)");
}

// Where `read` keeps the unit of such a column, or null if it has none.
template <class Options>
auto* UnitFor(std::optional<ColumnMeaning> meaning, Options& read) {
  if (meaning == ColumnMeaning::kDuration) return &read.duration_unit;
  return meaning == ColumnMeaning::kCall || meaning == ColumnMeaning::kReturn ? &read.time_unit
                                                                              : nullptr;
}

absl::Status ParseCheckOptions(CheckOptions& options, const OwnType* own_type) {
  OptionErrors errors;
  errors.Note(CheckInputs(options.paths));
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
  read.failed_cas = *ParseEnum<FailedCas>(options.failed_cas);
  if (!options.initial.empty()) {
    read.initial = errors.Take(ParseInitialValue(options.initial), "--initial");
  }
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

// --- Which files of a folder are histories -------------------------------------------------------

// One history: a single file, or a report of etcd's robustness tests with one file per client.
struct HistoryInput {
  std::string name;
  std::vector<std::string> files;
  bool from_folder = false;  // found in a folder, not named by the user
};

struct HistoryInputs {
  std::vector<HistoryInput> inputs;
  std::vector<std::string> unread;       // an error message for each unreadable path
  std::vector<std::string> passed_over;  // skipped files in folders: not histories
};

std::string NameOf(const fs::path& file) {
  return std::string(WithoutCompression(file.filename().string()));
}

// Whether `file` is a client's file in an etcd report: .../client-3/operations.json.
bool IsOfEtcdReport(const fs::path& file) {
  return NameOf(file) == "operations.json" &&
         file.parent_path().filename().string().starts_with("client-");
}

int SayThatItIsEmpty(const std::string& name) {
  LogError(name + " has no operation, so nothing was checked");
  return kUndecided;
}

// Whether the file holds no operations, or duplicates the history in another file of its folder.
bool IsBeside(const fs::path& file, const std::set<std::string>& all) {
  const std::string name = NameOf(file);
  const auto has = [&](const char* other) {
    for (const char* ending : {"", ".gz", ".zst"}) {
      if (all.contains((file.parent_path() / (std::string(other) + ending)).string())) return true;
    }
    return false;
  };
  if (name == "results.edn" || name == "test.edn" || name.starts_with("watch")) return true;
  if (name == "history.txt") return has("history.edn");
  if (name == "jepsen.log") return has("history.edn") || has("history.txt");
  return false;
}

void AddFolder(const std::vector<std::string>& files, HistoryInputs& found) {
  const std::set<std::string> all(files.begin(), files.end());
  std::map<std::string, std::size_t> reports;  // maps a report's folder to its index in `inputs`
  for (const std::string& file : files) {
    const fs::path path(file);
    if (IsOfEtcdReport(path)) {
      const std::string folder = path.parent_path().parent_path().string();
      const auto [known, added] = reports.emplace(folder, found.inputs.size());
      if (added) found.inputs.push_back({folder, {}, true});
      found.inputs[known->second].files.push_back(file);
    } else if (IsBeside(path, all)) {
      found.passed_over.push_back(file);
    } else {
      found.inputs.push_back({file, {file}, true});
    }
  }
}

void AddOtherFiles(const std::string& folder, const std::vector<std::string>& files,
                   HistoryInputs& found) {
  const std::set<std::string> known(files.begin(), files.end());
  std::error_code error;
  for (fs::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().string();
    std::error_code cannot_tell;
    if (entry->is_regular_file(cannot_tell) && !known.contains(name)) {
      found.passed_over.push_back(name);
    }
  }
}

// Finds the histories that `paths` name. A folder stands for all files below it with the extension
// of a history, compressed or not. Jepsen writes one history three times, so only the first that
// exists of history.edn, history.txt and jepsen.log is used. Returns an error if there is no
// history and a path could not be read.
absl::StatusOr<HistoryInputs> FindHistories(const std::vector<std::string>& paths) {
  HistoryInputs found;
  for (const std::string& path : paths) {
    std::error_code error;
    if (!fs::is_directory(path, error)) {
      found.inputs.push_back({path, {path}, false});
      continue;
    }
    auto list = ExpandPaths({path}, {".jsonl", ".log", ".txt", ".edn", ".json", ".csv"});
    if (!list.ok()) {
      found.unread.push_back(std::string(list.status().message()));
      continue;
    }
    AddFolder(list->files, found);
    AddOtherFiles(path, list->files, found);
    std::move(list->unread.begin(), list->unread.end(), std::back_inserter(found.unread));
  }
  std::sort(found.passed_over.begin(), found.passed_over.end());
  if (!found.inputs.empty()) return found;
  return absl::NotFoundError(found.unread.empty()
                                 ? paths.front() + ": there is no history among its files"
                                 : found.unread.front());
}

// Whether files with this extension are often something other than histories.
bool MayBeOther(std::string_view name) {
  name = WithoutCompression(name);
  return name.ends_with(".json") || name.ends_with(".edn") || name.ends_with(".csv");
}

// The concatenated text of the files. `parts` has the first line of each, if there are several.
struct InputText {
  std::string text;
  std::map<std::size_t, std::string> parts;
};

absl::StatusOr<InputText> ReadAll(const std::vector<std::string>& files) {
  InputText all;
  std::size_t line = 1;
  for (const std::string& file : files) {
    auto text = ReadFile(file);
    if (!text.ok()) return text.status();
    if (files.size() == 1) return InputText{*std::move(text), {}};
    std::string copy;
    const auto plain = PlainText(*text, copy);
    if (!plain.ok()) return plain.status();
    std::string part = Unwrapped(*plain).value_or(std::string(*plain));
    if (!part.ends_with('\n')) part += '\n';
    all.parts[line] = file;
    line += static_cast<std::size_t>(std::ranges::count(part, '\n'));
    all.text += part;
  }
  return all;
}

// Puts FILE:LINE before the text of each line that a violation quotes.
void NameFiles(const InputText& all, CheckReport& report) {
  const auto name = [&all](SourceLine& line) {
    if (line.number == 0) return;
    const auto& [first, file] = *std::prev(all.parts.upper_bound(line.number));
    line.text = file + ":" + std::to_string(line.number - first + 1) + ": " + line.text;
  };
  name(report.answered);
  name(report.invoked);
  for (SourceLine& line : report.conflict) name(line);
}

// Makes one history of all that were found.
void MergeInputs(const std::vector<std::string>& paths, const ReadOptions& options,
                 HistoryInputs& found) {
  HistoryInput merged = {paths.front() + (paths.size() > 1 ? " and others" : ""), {}, false};
  for (const HistoryInput& input : found.inputs) {
    const bool may_skip =
        input.from_folder && MayBeOther(input.name) && !options.format.has_value();
    const auto text = may_skip ? ReadFile(input.name) : absl::CancelledError();
    auto& files =
        text.ok() && !internal::MayBeHistory(*text, options) ? found.passed_over : merged.files;
    files.insert(files.end(), input.files.begin(), input.files.end());
  }
  found.inputs = {merged};
}

// --- Output --------------------------------------------------------------------------------------

constexpr std::size_t kMostStates = 8;    // states shown for a key in text output
constexpr std::size_t kMostAnswers = 12;  // conflicting answers shown in text output
constexpr std::size_t kMostKeys = 20;     // keys shown in text output
constexpr std::size_t kMostValue = 200;   // characters of a value shown in text output

std::string Shortened(std::string_view text, std::size_t most) {
  return internal::WithoutControls(internal::Clipped(text, most));
}

std::string ShowPlace(const SourceLine& line, const CheckReport& report) {
  return std::string(PlaceWord(report.counts_elements)) + " " + std::to_string(line.number);
}

std::string ShowLine(const SourceLine& line, const CheckReport& report) {
  return ShowPlace(line, report) + ": " + line.text + "\n";
}

std::string ShowStates(const linearizability::FinalStates& finals) {
  std::string shown;
  for (std::size_t i = 0; i < finals.states.size() && i < kMostStates; ++i) {
    shown += (i == 0 ? "" : " or ") + Shortened(finals.states[i], kMostValue);
  }
  if (finals.states.size() > kMostStates) {
    shown += " or " + std::to_string(finals.states.size() - kMostStates) + " others";
  }
  if (!finals.complete) shown += finals.states.empty() ? "not known" : ", perhaps others";
  return shown;
}

std::string ShowKeys(const CheckReport& report) {
  std::string shown;
  for (std::size_t i = 0; i < report.keys.size() && i < kMostKeys; ++i) {
    const KeyReport& key = report.keys[i];
    shown += "    " + (key.key.empty() ? "the object" : "key " + Shortened(key.key, 40)) + ": " +
             ShowStates(key.finals) + "\n";
  }
  if (report.keys.size() > kMostKeys) {
    shown += "    and " + std::to_string(report.keys.size() - kMostKeys) + " more keys\n";
  }
  return shown;
}

std::string ShowConflict(const CheckReport& report) {
  if (report.conflict.empty()) return "";
  if (report.conflict.size() == 1) {
    return "  No order gives that answer, whatever the other answers were.\n";
  }
  std::string shown = "  No order gives all of these answers, whatever the other answers were:\n";
  for (std::size_t i = 0; i < report.conflict.size() && i < kMostAnswers; ++i) {
    shown += "    " + ShowLine(report.conflict[i], report);
  }
  if (report.conflict.size() > kMostAnswers) {
    shown += "    and " + std::to_string(report.conflict.size() - kMostAnswers) + " more\n";
  }
  return shown;
}

std::string ShowWarnings(const CheckReport& report) {
  std::string shown;
  for (const std::string& warning : report.warnings) shown += "  " + warning + "\n";
  return shown;
}

// Which limit ended the check, where, and what to try.
std::string ShowReached(const CheckReport& report, const CheckSettings& settings) {
  const ReachedReport& reached = report.reached;
  std::string shown = "  undecided: ";
  const bool linearizable = report.level == consistency::Level::kLinearizable;
  switch (reached.limit) {
    case HitLimit::kConfigurations:
      shown += "the search tried " + WithCommas(reached.configurations) +
               " configurations; try --max-configurations " +
               std::to_string(settings.limits.configurations * 10);
      break;
    case HitLimit::kMemory: {
      const std::uint64_t megabytes = std::max<std::uint64_t>(settings.limits.bytes >> 20, 64);
      shown += "the search needs more memory than --memory allows; try --memory " +
               std::to_string(megabytes * 4) + "MiB";
      break;
    }
    case HitLimit::kTime:
      shown += "--timeout expired after " + WithCommas(reached.configurations) +
               " configurations; try ten times as long";
      break;
    case HitLimit::kUnsupported:
    case HitLimit::kNone:
      shown += linearizable
                   ? "the object has too many possible states"
                   : "where strings are appended, this is decided only if a stronger level holds";
      break;
  }
  shown += "\n";
  if (!reached.key.empty()) shown += "  key: " + Shortened(reached.key, 40) + "\n";
  if (reached.line.number > 0) {
    shown += linearizable ? "  all answers before " + ShowPlace(reached.line, report) +
                                " can be explained: " + reached.line.text + "\n"
                          : "  the longest order lacks " + ShowLine(reached.line, report);
  }
  return shown;
}

// Explains the verdict for a consistency level weaker than linearizability.
std::string ShowLevel(const CheckReport& report, bool brief) {
  if (!report.explanation.has_value()) return "";
  const std::vector<std::string>& why = report.explanation->why;
  std::string shown = "  " + why.front() + "\n";
  if (brief) return shown;
  for (std::size_t i = 1; i < why.size(); ++i) shown += "    " + why[i] + "\n";
  shown += "  The lines:\n";
  for (const SourceLine& line : report.conflict) shown += "    " + ShowLine(line, report);
  return shown + DrawOperations(*report.explanation);
}

std::string_view ColorOf(Verdict verdict, const Style& style) {
  if (verdict == Verdict::kOk) return style.green;
  return verdict == Verdict::kViolation ? style.red : style.yellow;
}

// The report as several lines. `brief` omits the states of the keys and the picture, so that a
// linearizable history takes one line. `settings` are the settings that the check used.
std::string ShowCheck(const CheckReport& report, const CheckSettings& settings, const Style& style,
                      bool brief) {
  const linearizability::Finding& finding = report.finding;
  std::string shown = report.file + ": " + std::string(ColorOf(finding.verdict, style)) +
                      std::string(EnumName(finding.verdict)) + std::string(style.plain) + ", " +
                      Counted(report.operations, "operation", "operations") + ", " + report.model;
  const bool linearizable = report.level == consistency::Level::kLinearizable;
  if (!linearizable) shown += ", " + std::string(EnumName(report.level));
  shown += ShowSkippedReads(report.skipped_reads) + "\n";
  if (finding.verdict == Verdict::kUnknown) {
    return shown + ShowReached(report, settings) + ShowWarnings(report);
  }
  if (report.verdict_only) return shown + ShowWarnings(report);
  if (!linearizable) return shown + ShowLevel(report, brief) + ShowWarnings(report);
  if (finding.verdict == Verdict::kViolation) {
    shown += "  no order explains " + ShowLine(report.answered, report);
    shown += "  its operation was invoked in " + ShowLine(report.invoked, report);
    if (!report.key.empty()) shown += "  key: " + Shortened(report.key, 40) + "\n";
    shown += ShowConflict(report);
    if (!finding.exact) {
      shown += "  an earlier violation is possible: it was not ruled out\n";
    }
  }
  shown += ShowWarnings(report);
  if (brief) return shown;
  if (report.explanation.has_value()) {
    for (const std::string& sentence : report.explanation->why) shown += "  " + sentence + "\n";
    shown += DrawOperations(*report.explanation);
  }
  if (finding.verdict == Verdict::kViolation) {
    shown += report.last_explained.number == 0 ? "  Nothing came before it.\n"
             : report.last_explained.number == report.answered.number
                 ? "  The longest linearizable prefix ends just before that answer.\n"
                 : "  The longest linearizable prefix ends with " +
                       ShowPlace(report.last_explained, report) + ".\n";
  }
  const std::string keys = ShowKeys(report);
  return keys.empty() ? shown : shown + "  The values could then have been:\n" + keys;
}

// The questions, and last `command` with the flags that the suggested answers add to `given`.
std::string ShowQuestions(const internal::Inquiry& inquiry, const ReadOptions& given,
                          std::string command) {
  const ReadOptions answered = inquiry.options.value_or(given);
  const auto add = [&command](const std::string& flag, const std::string& value) {
    command += " " + flag + (value.starts_with('-') ? "=" : " ") + ShellWord(value);
  };
  for (const auto& [column, meaning] : answered.columns) {
    const std::string* const unit = UnitFor(meaning, answered);
    const bool adds_unit = unit != nullptr && *unit != *UnitFor(meaning, given);
    if (!given.columns.contains(column) || adds_unit)
      add("--column", column + "=" + std::string(EnumName(meaning)) + (adds_unit ? *unit : ""));
  }
  for (const auto& [word, outcome] : answered.outcomes) {
    if (!given.outcomes.contains(word))
      add("--outcome", word + "=" + std::string(EnumName(outcome)));
  }
  if (answered.initial.has_value() && !given.initial.has_value()) {
    const InitialValue& initial = *answered.initial;
    add("--initial", initial.kind == InitialValue::Kind::kText ? '"' + initial.text + '"'
                                                               : std::to_string(initial.number));
  }
  if (answered.failed_cas != given.failed_cas)
    add("--failed-cas", std::string(EnumName(answered.failed_cas)));
  std::string text = "no verdict yet, because the file can be read in several ways.\n";
  for (const std::string& question : inquiry.questions) text += question + "\n";
  return text + "Review the suggested flags, and run:\n  " + command;
}

// --- The check -----------------------------------------------------------------------------------

int ExitCodeOfVerdict(Verdict verdict) {
  switch (verdict) {
    case Verdict::kOk: return kNothingFound;
    case Verdict::kViolation: return kViolationFound;
    case Verdict::kUnknown: break;
  }
  return kUndecided;
}

std::string ShowPassedOver(const std::vector<std::string>& files) {
  constexpr std::size_t kMost = 8;
  std::string shown = "Skipped " + std::to_string(files.size()) +
                      (files.size() == 1 ? " other file: " : " other files: ");
  for (std::size_t i = 0; i < files.size() && i < kMost; ++i) {
    shown += (i == 0 ? "" : ", ") + files[i];
  }
  return shown + (files.size() > kMost ? ", ...\n" : "\n");
}

int ConvertHistory(const std::string& name, const RecordedHistory& recorded,
                   const std::string& to) {
  const std::string text = HistoryToText(recorded);
  if (to == "-") {
    std::cout << text;
    return kNothingFound;
  }
  const auto status = WriteFile(to, text);
  return status.ok() ? kNothingFound : RefuseInput(status, name);
}

// One reading of a file, and its check. `judged.file` has no operations if it has transactions.
struct Checked {
  absl::StatusOr<internal::Interpretation> judged;
  CheckReport report = {};
  std::optional<isolation::Recorded> transactions = std::nullopt;
  isolation::Report anomalies = {};
};

isolation::Level IsolationLevelOf(const CheckOptions& options) {
  return isolation::ParseLevel(options.consistency).value_or(isolation::Level::kStrictSerializable);
}

Checked CheckIsolation(std::string_view text, const CheckOptions& options, const ReadOptions& read,
                       const CheckSettings& settings, bool alone) {
  auto recorded = isolation::ReadTransactions(text, read);
  if (!recorded.ok()) return {recorded.status()};
  const isolation::Level level = IsolationLevelOf(options);
  isolation::Report found = isolation::Check(recorded->history, level, alone, settings.must_stop);
  return {internal::Interpretation{recorded->file, VerdictOf(found, level)},
          {},
          *std::move(recorded),
          std::move(found)};
}

// With `and_garbage`, a read must also have returned a value that nobody wrote.
bool HasTransactions(std::string_view text, const CheckOptions& options, const ReadOptions& read,
                     bool and_garbage = false) {
  if (read.own != nullptr || !options.model.empty()) return false;
  const auto recorded = isolation::ReadTransactions(text, read);
  constexpr auto kWeakest = isolation::Level::kReadUncommitted;
  return recorded.ok() && recorded->has_txn &&
         (!and_garbage ||
          isolation::Check(recorded->history, kWeakest, /*alone=*/true).Against(kWeakest) !=
              nullptr);
}

// `is_trial`: only the verdict is needed.
Checked CheckReading(const std::string& name, std::string_view text, const CheckOptions& options,
                     const ReadOptions& read, CheckSettings settings, bool is_trial) {
  settings.verdict_only = settings.verdict_only || is_trial;
  const auto check_isolation = [&] {
    return CheckIsolation(text, options, read, settings, is_trial);
  };
  const bool is_causal = settings.level == consistency::Level::kCausal;
  if (options.isolation.has_value() || (is_causal && HasTransactions(text, options, read)))
    return check_isolation();
  if (const absl::Status can = CanDrawPage(options); !can.ok()) return {can};
  auto recorded = ReadHistory(text, read);
  // Linearizable transactions are strictly serializable ones.
  const bool is_strict = settings.level == consistency::Level::kLinearizable;
  if (absl::IsUnimplemented(recorded.status()) && (is_strict || is_causal))
    return check_isolation();
  // A table's row may have the steps of a transaction with their results, and no output.
  if (!recorded.ok() && is_strict && HasTransactions(text, options, read)) return check_isolation();
  if (!recorded.ok()) return {recorded.status()};
  if (const auto can = CanCheck(settings.level, *recorded); !can.ok()) return {can};
  CheckReport report = CheckRecorded(name, text, *recorded, settings);
  const Verdict verdict = report.finding.verdict;
  // That check scales further, and it tells when --initial may be missing.
  if (verdict != Verdict::kOk && is_strict &&
      (verdict == Verdict::kUnknown || (!read.initial.has_value() && !is_trial)) &&
      HasTransactions(text, options, read, verdict == Verdict::kViolation))
    return check_isolation();
  return {internal::Interpretation{*std::move(recorded), verdict}, std::move(report)};
}

// Prints the result, writes the page, and returns the exit code. REQUIRES: `checked.judged` is ok.
int ReportCheck(const std::string& name, const Checked& checked, const CheckOptions& options,
                bool brief) {
  const Verdict verdict = checked.judged->verdict;
  const Style style = StyleOfOutput();
  std::string page;
  bool is_empty = false;
  if (checked.transactions.has_value()) {
    const IsolationReport report = {name, *checked.transactions, checked.anomalies,
                                    IsolationLevelOf(options), options.check.verdict_only};
    std::cout << (options.json() ? report.Json() + "\n"
                                 : report.Text(ColorOf(verdict, style), style.plain, brief));
    if (!options.page.empty()) page = report.Page();
    is_empty = checked.transactions->history.transactions.empty();
  } else {
    const CheckReport& report = checked.report;
    std::cout << (options.json() ? CheckReportToJson(report) + "\n"
                                 : ShowCheck(report, options.check, style, brief));
    if (!options.page.empty()) page = HistoryPage(report);
    // Failed operations and reads without an answer leave only their clients behind.
    is_empty = report.operations == 0 && checked.judged->file.history.clients.empty();
  }
  const int exit_code = ExitCodeOfVerdict(verdict);
  if (!options.page.empty()) {
    const auto status = WriteFile(options.page, page);
    if (!status.ok()) return FirstOf(exit_code, RefuseInput(status));
  }
  if (is_empty) return FirstOf(exit_code, SayThatItIsEmpty(name));
  const bool unobserved =
      options.require_observations && !checked.report.observed && !checked.anomalies.has_observed;
  return unobserved && exit_code == kNothingFound ? kUndecided : exit_code;
}

// Checks one input and returns an exit code. Adds the input to `passed_over` if it is not a
// history.
int CheckInput(const HistoryInput& input, const CheckOptions& options, bool brief,
               std::vector<std::string>& passed_over) {
  const auto unreadable = [&](const absl::Status& status) {
    if (options.json()) {
      std::cout << JsonLine({{"file", input.name}, {"error", std::string(status.message())}})
                << "\n";
    }
    return RefuseInput(status, input.name);
  };
  const auto all = ReadAll(input.files);
  if (!all.ok()) return unreadable(all.status());
  const std::string& text = all->text;
  ReadOptions read = options.read;
  // Directories also hold CSV, JSON and EDN files that are not histories.
  if (input.from_folder && !read.format.has_value() && MayBeOther(input.name) &&
      !internal::MayBeHistory(text, read)) {
    passed_over.push_back(input.name);
    return kNothingFound;
  }
  // Only their times can order the events of different files.
  if (options.merge && input.files.size() > 1)
    read.order = read.order.value_or(HistoryOrder::kTime);
  if (!options.convert.empty()) {
    const auto recorded = ReadHistory(text, read);
    if (options.isolation.has_value() || absl::IsUnimplemented(recorded.status()))
      return unreadable(absl::InvalidArgumentError(
          "--convert does not support histories whose isolation is checked"));
    return recorded.ok() ? ConvertHistory(input.name, *recorded, options.convert)
                         : unreadable(recorded.status());
  }
  CheckSettings settings = options.check;
  if (options.most_time.has_value()) {
    const auto end = std::chrono::steady_clock::now() + *options.most_time;
    settings.must_stop = [end] { return std::chrono::steady_clock::now() >= end; };
  }
  read.assumed.emplace();
  Checked checked = CheckReading(input.name, text, options, read, settings, /*is_trial=*/false);
  internal::Inquiry inquiry =
      internal::Inquire(text, read, checked.judged, [&](const ReadOptions& other) {
        return CheckReading(input.name, text, options, other, settings, /*is_trial=*/true).judged;
      });
  if (!inquiry.questions.empty())
    return unreadable(absl::FailedPreconditionError(ShowQuestions(inquiry, read, options.command)));
  if (inquiry.options.has_value()) {
    read = *inquiry.options;
    checked = CheckReading(input.name, text, options, read, settings, /*is_trial=*/false);
  }
  if (!checked.judged.ok()) return unreadable(checked.judged.status());
  const bool has_parts =
      options.merge && !all->parts.empty() && !checked.judged->file.counts_elements;
  if (has_parts) {
    std::string& note =
        inquiry.notes.emplace_back("line numbers run through all files, which begin as follows: ");
    for (const auto& [line, file] : all->parts)
      note += (line == 1 ? "" : ", ") + file + " at " + std::to_string(line);
  }
  auto& notes =
      checked.transactions.has_value() ? checked.transactions->file.notes : checked.report.warnings;
  notes.insert(notes.end(), inquiry.notes.begin(), inquiry.notes.end());
  if (!checked.transactions.has_value())
    internal::AddHints(text, read, checked.judged->file, settings, checked.report);
  if (has_parts && !options.json()) NameFiles(*all, checked.report);
  return ReportCheck(input.name, checked, options, brief);
}

int CheckHistories(const CheckOptions& options) {
  auto found = FindHistories(options.paths);
  if (!found.ok()) return RefuseInput(found.status());
  if (options.merge) MergeInputs(options.paths, options.read, *found);
  const std::vector<HistoryInput>& inputs = found->inputs;
  const bool many =
      (options.paths.size() > 1 && !options.merge) || inputs.size() > 1 || inputs[0].from_folder;
  if (!options.convert.empty() && inputs.size() > 1) {
    return RefuseInput(absl::InvalidArgumentError("--convert writes one history, but there are " +
                                                  std::to_string(inputs.size())));
  }
  if (!options.page.empty() && inputs.size() > 1) {
    return RefuseInput(absl::InvalidArgumentError("--report shows one history, but there are " +
                                                  std::to_string(inputs.size())));
  }
  std::vector<std::string>& passed_over = found->passed_over;
  std::vector<std::string> no_histories;
  int exit_code = kNothingFound;
  std::size_t well = 0;
  std::size_t unreadable = 0;
  for (const HistoryInput& input : inputs) {
    const int of_input = CheckInput(input, options, /*brief=*/many, no_histories);
    exit_code = FirstOf(exit_code, of_input);
    well += of_input == kNothingFound ? 1 : 0;
    unreadable += of_input == kBadInput ? 1 : 0;
  }
  for (const std::string& unread : found->unread) {
    exit_code = FirstOf(exit_code, RefuseInput(absl::InvalidArgumentError(unread)));
  }
  passed_over.insert(passed_over.end(), no_histories.begin(), no_histories.end());
  if (!options.convert.empty()) return exit_code;
  std::ostream& out = options.json() ? std::cerr : std::cout;
  const std::size_t checked = inputs.size() - no_histories.size();
  if (many && !options.json()) {
    const std::size_t read = checked - unreadable;
    if (read > 0) {
      std::cout << well - no_histories.size() << " of " << read << " files "
                << (options.isolation.has_value()
                        ? "show no anomaly that " + options.consistency + " forbids"
                        : std::string(PhraseOf(options.check.level)))
                << ".\n";
    }
    if (unreadable > 0)
      std::cout << Counted(unreadable, "file", "files") << " could not be read.\n";
  }
  if (!passed_over.empty()) out << ShowPassedOver(passed_over);
  if (checked > 1 && checked > unreadable && !options.json())
    out << "Each file was checked separately. If they are the clients of one run, add --merge.\n";
  return exit_code;
}

}  // namespace

CommandWork CheckCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<CheckOptions>();
  const OwnType* const own_type = context.own_type;
  for (const std::string& word : context.typed)
    options->command += (options->command.empty() ? "" : " ") + ShellWord(word);
  command
      .Add("paths", options->paths,
           "Files, compressed (.gz, .zst) or not, or directories with files *.jsonl, *.edn, *.log, "
           "*.txt, *.json and *.csv at any depth; - is standard input")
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
           "Order events by their index, their time, or their position in the file. Default: "
           "depends on the format")
      .OneOf(AsStrings(EnumNames(HistoryOrder{})));
  command.AddFlag("--strict", options->read.strict,
                  "Refuse files whose lines are not in that order");
  command.Add("--outcome", options->outcomes,
              "What an unknown error or status means: WORD=ok, WORD=fail (it did not happen) or "
              "WORD=info (it may have); *=info for all others. WORD=compared: a compare-and-set "
              "found another value. The word no-error stands for a "
              "failure without an error");
  command.Add("--column", options->columns,
              "What a column or a JSON path (a.b) means: NAME=op, client, key, value, output, "
              "status, error, call, return, duration, from, to, swapped, event, time, id or skip. "
              "The three times may have a unit, as in duration_ms");
  command.AddFlag(
      "--merge", options->merge,
      "Check all files as one history, such as the logs of several clients with one clock");
  command.AddFlag("--require-observations", options->require_observations,
                  "Exit with code 4 if no operation of the history observed anything");
  command.AddFlag(
      "--verdict-only", options->check.verdict_only,
      "Print only the verdict, which is faster: no first violation, no reason, no final states");
  command
      .Add("--output", options->output,
           "How to print the result, whatever --format says; json has one line for each file")
      .OneOf({"text", "json"});
  command.Add("--convert", options->convert,
              "Write the history to this file in Stampede's own format, and check nothing");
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
