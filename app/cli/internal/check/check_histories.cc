// Finds the histories that `stampede check` is given, and checks each under its possible readings.
#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "stampede/cli/internal/check/check_options.h"
#include "stampede/cli/internal/check/isolation_report.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/internal/message_text.h"
#include "stampede/core/internal/plain_text.h"
#include "stampede/core/json.h"
#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/ask/questions.h"
#include "stampede/histories/hints.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/history_text.h"
#include "stampede/histories/read/elements.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/history_page.h"
#include "stampede/replay/compression.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;
using linearizability::Verdict;

// --- Which files of a folder are histories -------------------------------------------------------

// One history: a single file, or a report of etcd's robustness tests with one file per client.
struct HistoryInput {
  std::string name;
  std::vector<std::string> files;
  bool from_folder = false;  // found in a folder, not named by the user
  bool is_beside = false;    // see IsBeside()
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

// Jepsen and Maelstrom write a test's history three times, and the first of them is the best.
constexpr std::array<std::string_view, 3> kUsualNames = {"history.edn", "history.txt",
                                                         "jepsen.log"};

// By folder: the best of the usual names that it has.
std::map<fs::path, std::size_t> FindUsualHistories(const std::vector<std::string>& files) {
  std::map<fs::path, std::size_t> usual;
  for (const fs::path file : files) {
    const auto rank = static_cast<std::size_t>(std::ranges::find(kUsualNames, NameOf(file)) -
                                               kUsualNames.begin());
    if (rank == kUsualNames.size()) continue;
    std::size_t& best = usual.try_emplace(file.parent_path(), rank).first->second;
    best = std::min(best, rank);
  }
  return usual;
}

// A folder that has a history by a usual name is the result of one test. Its other files, and those
// below it, are mostly logs, results, or copies of that history.
bool IsBeside(const fs::path& file, const std::map<fs::path, std::size_t>& usual) {
  if (const auto own = usual.find(file.parent_path()); own != usual.end())
    return NameOf(file) != kUsualNames[own->second];
  for (fs::path folder = file.parent_path(); folder.has_relative_path();) {
    if (usual.contains(folder = folder.parent_path())) return true;
  }
  return false;
}

// Whether the name tells that a file in a folder is no history of its own.
bool IsLogOrResult(const std::string& name, bool is_beside) {
  if (name == "results.edn" || name == "test.edn" || name.starts_with("watch")) return true;
  // A node's log may quote its requests, and so look like a history.
  const bool is_log = (name.ends_with(".log") || name.ends_with(".txt")) &&
                      absl::AsciiStrToLower(name).find("history") == std::string::npos;
  return is_beside && (is_log || std::ranges::count(kUsualNames, name) > 0);
}

void AddFolder(const std::vector<std::string>& files, HistoryInputs& found) {
  const auto usual = FindUsualHistories(files);
  std::map<std::string, std::size_t> reports;  // maps a report's folder to its index in `inputs`
  for (const std::string& file : files) {
    const fs::path path(file);
    if (IsOfEtcdReport(path)) {
      const std::string folder = path.parent_path().parent_path().string();
      const auto [known, added] = reports.emplace(folder, found.inputs.size());
      if (added) found.inputs.push_back({folder, {}, true});
      found.inputs[known->second].files.push_back(file);
    } else if (const bool is_beside = IsBeside(path, usual);
               IsLogOrResult(NameOf(path), is_beside)) {
      found.passed_over.push_back(file);
    } else {
      found.inputs.push_back({file, {file}, true, is_beside});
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
// of a history, compressed or not, but see IsLogOrResult(). Returns an error if there is no history
// and a path could not be read.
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
  // The explanation of a violation has only numbers.
  if (report.answered.number != 0) {
    report.warnings.insert(
        report.warnings.begin(),
        "line " + std::to_string(report.answered.number) + " is " + report.answered.text);
  }
}

// Makes one history of all that were found.
void MergeInputs(const std::vector<std::string>& paths, const ReadOptions& options,
                 HistoryInputs& found) {
  HistoryInput merged = {paths.front() + (paths.size() > 1 ? " and others" : ""), {}, false};
  for (const HistoryInput& input : found.inputs) {
    const bool may_skip = input.from_folder && (input.is_beside || MayBeOther(input.name)) &&
                          !options.format.has_value();
    const auto text = may_skip ? ReadFile(input.name) : absl::CancelledError();
    auto& files =
        text.ok() && !internal::MayBeHistory(*text, options) ? found.passed_over : merged.files;
    files.insert(files.end(), input.files.begin(), input.files.end());
  }
  found.inputs = {merged};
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

// A converted file has neither times nor skipped columns, so its check cannot tell that a guess has
// decided the verdict. This warns of such guesses, and returns the reading that `check` reports, if
// ties change that.
std::optional<ReadOptions> WarnOfGuesses(const std::string& name, std::string_view text,
                                         const CheckOptions& options, ReadOptions read) {
  CheckSettings settings = options.check;
  const auto end =
      std::chrono::steady_clock::now() + options.most_time.value_or(std::chrono::seconds(10));
  settings.must_stop = [end] { return std::chrono::steady_clock::now() >= end; };
  const auto judge = [&](const ReadOptions& other) {
    return CheckReading(name, text, options, other, settings, /*is_trial=*/true).judged;
  };
  const auto warn = [&](const std::string& warning) { LogError(name + ": warning: " + warning); };
  read.assumed.emplace();
  const auto first = judge(read);
  const internal::Inquiry inquiry = internal::Inquire(text, read, first, judge);
  for (const std::string& question : inquiry.questions)
    warn(question + " The converted file has a guess: check the log itself to see the choices.");
  if (!first.ok()) return std::nullopt;
  if (first->verdict == Verdict::kUnknown)
    warn("it was not decided whether equal times or skipped columns change the verdict");
  if (first->verdict != Verdict::kOk || options.read.order == HistoryOrder::kTime)
    return std::nullopt;
  internal::TieReading ties = internal::SettleTies(
      read, *first, settings.level == consistency::Level::kLinearizable, judge);
  if (!ties.note.empty()) warn(ties.note);
  if (ties.options.has_value()) ties.options->assumed.reset();
  return ties.options;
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

// Prints the result, writes the page, and returns the exit code. REQUIRES: `checked.judged` is ok.
int ReportCheck(const std::string& name, const Checked& checked, const CheckOptions& options,
                bool brief) {
  const Verdict verdict = checked.judged->verdict;
  const Style style = StyleOfOutput();
  std::string page;
  bool is_empty = false;
  if (checked.transactions.has_value()) {
    const IsolationReport report = {name,
                                    *checked.transactions,
                                    checked.anomalies,
                                    IsolationLevelOf(options),
                                    options.check.verdict_only,
                                    checked.report.reached.is_of_ties};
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
  const auto all = ReadAll(input.files);
  std::vector<std::string> warnings;
  const auto unreadable = [&](const absl::Status& status) {
    std::string message(status.message());
    for (const std::string& warning : warnings) message += "\n" + warning;
    if (options.json()) std::cout << JsonLine({{"file", input.name}, {"error", message}}) << "\n";
    if (all.ok())
      message +=
          "\nIt always works to convert the log to Stampede's own format: "
          "docs/history-format.md#converting-a-log has a script.";
    return RefuseInput({status.code(), message}, input.name);
  };
  if (!all.ok()) return unreadable(all.status());
  const std::string& text = all->text;
  ReadOptions read = options.read;
  // Directories also hold CSV, JSON and EDN files that are not histories.
  if (input.from_folder && !read.format.has_value() &&
      (input.is_beside || MayBeOther(input.name)) && !internal::MayBeHistory(text, read)) {
    passed_over.push_back(input.name);
    return kNothingFound;
  }
  warnings = internal::UnknownColumns(text, read);
  // Only their times can order the events of different files.
  if (options.merge && input.files.size() > 1)
    read.order = read.order.value_or(HistoryOrder::kTime);
  if (!options.convert.empty()) {
    auto recorded = ReadHistory(text, read);
    if (options.isolation.has_value() || absl::IsUnimplemented(recorded.status()))
      return unreadable(absl::InvalidArgumentError(
          "--convert does not support histories whose isolation is checked"));
    if (recorded.ok() && (recorded->guesses.ties > 0 || !recorded->guesses.columns.empty())) {
      if (const auto other = WarnOfGuesses(input.name, text, options, read))
        recorded = ReadHistory(text, *other);
    }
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
  const auto judge = [&](const ReadOptions& other) {
    return CheckReading(input.name, text, options, other, settings, /*is_trial=*/true).judged;
  };
  internal::Inquiry inquiry = internal::Inquire(text, read, checked.judged, judge);
  if (!inquiry.questions.empty())
    return unreadable(absl::FailedPreconditionError(ShowQuestions(inquiry, read, options.command)));
  if (inquiry.options.has_value()) {
    read = *inquiry.options;
    checked = CheckReading(input.name, text, options, read, settings, /*is_trial=*/false);
  }
  if (!checked.judged.ok()) return unreadable(checked.judged.status());
  // Transactions that pass have their own rule for the sessions of clients.
  if ((!checked.transactions.has_value() || checked.judged->verdict == Verdict::kViolation) &&
      options.read.order != HistoryOrder::kTime) {
    const internal::TieReading ties = internal::SettleTies(
        read, *checked.judged, settings.level == consistency::Level::kLinearizable, judge);
    if (ties.options.has_value()) {
      read = *ties.options;
      checked = CheckReading(input.name, text, options, read, settings, /*is_trial=*/false);
      if (!checked.judged.ok()) return unreadable(checked.judged.status());
    }
    if (!ties.note.empty()) inquiry.notes.push_back(ties.note);
    if (ties.is_undecided) {
      checked.judged->verdict = checked.report.finding.verdict = Verdict::kUnknown;
      checked.report.keys.clear();
      checked.report.reached.is_of_ties = true;
    }
  }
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
  notes.insert(notes.end(), warnings.begin(), warnings.end());
  notes.insert(notes.end(), inquiry.notes.begin(), inquiry.notes.end());
  if (!checked.transactions.has_value())
    internal::AddHints(text, read, checked.judged->file, settings, checked.report);
  if (has_parts && !options.json()) NameFiles(*all, checked.report);
  return ReportCheck(input.name, checked, options, brief);
}

}  // namespace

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

}  // namespace stampede
