// Checks each history that `stampede check` is given under its possible readings.
#include <algorithm>
#include <chrono>
#include <iostream>
#include <iterator>
#include <map>

#include "stampede/cli/internal/check/check_inputs.h"
#include "stampede/cli/internal/check/check_options.h"
#include "stampede/cli/internal/check/isolation_report.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/ask/questions.h"
#include "stampede/histories/ask/survey.h"
#include "stampede/histories/hints.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/history_text.h"
#include "stampede/histories/read/elements.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/history_page.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede {
namespace {

using internal::Evidence;
using linearizability::Verdict;

// The concatenated text of the files. `parts` has the first line of each, if there are several.
struct InputText {
  std::string text;
  std::map<std::size_t, std::string> parts;
};

absl::StatusOr<InputText> ReadAll(const std::vector<std::string>& files) {
  InputText all;
  std::size_t line = 1;
  for (const std::string& file : files) {
    // The line ends stay, because those in the cells of a table are data.
    auto bytes = ReadBytes(file);
    if (!bytes.ok()) return bytes.status();
    std::string copy;
    const auto text = DecodedText(*bytes, copy);
    if (!text.ok()) return text.status();
    if (files.size() == 1 && *text == *bytes) return InputText{*std::move(bytes), {}};
    if (files.size() == 1) return InputText{std::string(*text), {}};
    std::string part = Unwrapped(*text).value_or(std::string(*text));
    if (!part.ends_with('\n')) part += '\n';
    all.parts[line] = file;
    line += static_cast<std::size_t>(std::ranges::count(WithLineFeeds(part, copy), '\n'));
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

// Makes one history of several.
HistoryInput MergeInputs(const std::string& name, const std::vector<HistoryInput>& inputs) {
  HistoryInput merged = {name, {}};
  for (const HistoryInput& input : inputs)
    merged.files.insert(merged.files.end(), input.files.begin(), input.files.end());
  return merged;
}

// One reading of a file, and its check. `judged.file` has no operations if it has transactions.
struct Checked {
  absl::StatusOr<internal::Interpretation> judged;
  CheckReport report = {};
  std::optional<isolation::Recorded> transactions = std::nullopt;
  isolation::Report anomalies = {};
  bool was_read = false;  // so an error is about its contents

  std::vector<std::string>& notes() {
    return transactions.has_value() ? transactions->file.notes : report.warnings;
  }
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
  if (const auto order = internal::SettleOrder(read, *first, judge); order.is_undecided)
    warn(order.note);
  if (first->verdict != Verdict::kOk || options.read.order == HistoryOrder::kTime)
    return std::nullopt;
  internal::TieReading ties = internal::SettleTies(
      read, *first, settings.level == consistency::Level::kLinearizable, judge);
  if (!ties.note.empty()) warn(ties.note);
  if (ties.options.has_value()) ties.options->assumed.reset();
  return ties.options;
}

// Says why `name` has no verdict. `advice` is for a reader of the log.
void SayNoVerdict(const std::string& name, const std::string& why, const CheckOptions& options,
                  const std::string& advice = "") {
  if (options.json()) std::cout << JsonLine({{"file", name}, {"error", why}}) << "\n";
  LogError((name.empty() ? "" : name + ": ") + why + advice);
}

// Only their times can order the events of different files.
ReadOptions ReadOptionsFor(const HistoryInput& input, const CheckOptions& options) {
  ReadOptions read = options.read;
  if (options.merge && input.files.size() > 1)
    read.order = read.order.value_or(HistoryOrder::kTime);
  return read;
}

absl::Status ConvertHistory(const HistoryInput& input, const CheckOptions& options) {
  const auto all = ReadAll(input.files);
  if (!all.ok()) return all.status();
  const ReadOptions read = ReadOptionsFor(input, options);
  auto recorded = ReadHistory(all->text, read);
  if (options.isolation.has_value() || absl::IsUnimplemented(recorded.status())) {
    return absl::InvalidArgumentError(
        "--convert does not support histories whose isolation is checked");
  }
  if (recorded.ok() && (internal::HasOpenOrder(*recorded) || !recorded->guesses.columns.empty())) {
    if (const auto other = WarnOfGuesses(input.name, all->text, options, read))
      recorded = ReadHistory(all->text, *other);
  }
  if (!recorded.ok()) return recorded.status();
  const std::string text = HistoryToText(*recorded);
  if (options.convert != "-") return WriteFile(options.convert, text);
  std::cout << text;
  return absl::OkStatus();
}

// Why a history without a violation does not pass, or "" if it does. REQUIRES: `checked.judged`.
std::string WhyNothingWasChecked(const Checked& checked, const CheckOptions& options) {
  using linearizability::Event;
  const RecordedHistory& file = checked.judged->file;
  const bool observed = checked.report.observed || checked.anomalies.has_observed;
  if (internal::HasOnlyUnansweredReads(file) || (file.skipped_reads > 0 && !observed))
    return "no read has an answer to check, so a lost write would not show";
  const auto is_answer = [](const Event& event) { return event.kind == Event::Kind::kReturn; };
  const auto has_committed = [](const isolation::Transaction& one) {
    return one.end == isolation::Transaction::End::kCommitted;
  };
  if (checked.transactions.has_value()
          ? std::ranges::none_of(checked.transactions->history.transactions, has_committed)
          : std::ranges::none_of(file.history.events, is_answer))
    return "no operation succeeded, so nothing was checked";
  if (observed) return "";
  if (std::ranges::count(file.history.events, linearizability::Function::kCas, &Event::function) >
      0)
    return "no compare-and-set has an answer, so a lost write would not show";
  return options.require_observations ? "--require-observations is not met" : "";
}

// Checks a text under each reading that may be true. An error may be a question for the user.
Checked CheckAllReadings(const std::string& name, std::string_view text,
                         const CheckOptions& options, ReadOptions read) {
  CheckSettings settings = options.check;
  if (options.most_time.has_value()) {
    const auto end = std::chrono::steady_clock::now() + *options.most_time;
    settings.must_stop = [end] { return std::chrono::steady_clock::now() >= end; };
  }
  bool has_timed_out = false;
  const auto judge = [&](const ReadOptions& other) {
    auto judged = CheckReading(name, text, options, other, settings, /*is_trial=*/true).judged;
    has_timed_out |= judged.ok() && judged->verdict == Verdict::kUnknown && settings.must_stop &&
                     settings.must_stop();
    return judged;
  };
  read.assumed.emplace();
  Checked checked = CheckReading(name, text, options, read, settings, /*is_trial=*/false);
  const auto adopt = [&](const std::optional<ReadOptions>& other) {
    if (other.has_value())
      checked = CheckReading(name, text, options, read = *other, settings, /*is_trial=*/false);
    return checked.judged.ok();
  };
  internal::Inquiry inquiry = internal::Inquire(text, read, checked.judged, judge);
  if (!inquiry.questions.empty())
    return {absl::FailedPreconditionError(ShowQuestions(inquiry, read, options.command))};
  if (!adopt(inquiry.options)) return checked;

  internal::TieReading order;
  if (options.read.order != HistoryOrder::kTime) {
    if (options.read.order != HistoryOrder::kIndex)
      order = internal::SettleOrder(read, *checked.judged, judge);
    // Transactions that pass have their own rule for the sessions of clients.
    if (!order.is_undecided &&
        (!checked.transactions.has_value() || checked.judged->verdict == Verdict::kViolation)) {
      order = internal::SettleTies(read, *checked.judged,
                                   settings.level == consistency::Level::kLinearizable, judge);
    }
  }
  if (!adopt(order.options)) return checked;
  if (!order.note.empty()) inquiry.notes.push_back(order.note);
  if (checked.judged->verdict == Verdict::kOk && !order.is_undecided) {
    const std::string why = has_timed_out ? "--timeout expired before all readings were checked"
                                          : WhyNothingWasChecked(checked, options);
    order.is_undecided = !why.empty();
    if (order.is_undecided) inquiry.notes.push_back("undecided: " + why);
  }
  if (order.is_undecided) {
    checked.judged->verdict = checked.report.finding.verdict = Verdict::kUnknown;
    checked.report.keys.clear();
    checked.report.reached.has_own_reason = true;
  }
  checked.notes().insert(checked.notes().end(), inquiry.notes.begin(), inquiry.notes.end());
  if (!checked.transactions.has_value())
    internal::AddHints(text, read, checked.judged->file, settings, checked.report);
  return checked;
}

Checked CheckInput(const HistoryInput& input, const CheckOptions& options) {
  const auto all = ReadAll(input.files);
  if (!all.ok()) return {all.status()};
  const ReadOptions read = ReadOptionsFor(input, options);
  Checked checked = CheckAllReadings(input.name, all->text, options, read);
  checked.was_read = true;
  for (std::string& warning : internal::UnknownColumns(all->text, read))
    checked.notes().push_back(std::move(warning));
  if (!checked.judged.ok() || !options.merge || all->parts.empty() ||
      checked.judged->file.counts_elements)
    return checked;
  std::string& note =
      checked.notes().emplace_back("line numbers run through all files, which begin as follows: ");
  for (const auto& [line, file] : all->parts)
    note += (line == 1 ? "" : ", ") + file + " at " + std::to_string(line);
  if (!options.json()) NameFiles(*all, checked.report);
  return checked;
}

Evidence EvidenceOfCheck(const Checked& checked) {
  if (!checked.judged.ok()) return {.refused = 1};
  const Verdict verdict = checked.judged->verdict;
  return {.checked = 1,
          .violations = verdict == Verdict::kViolation ? 1U : 0U,
          .undecided = verdict == Verdict::kUnknown ? 1U : 0U};
}

constexpr const char* kAdviceToConvert =
    "\nIt always works to convert the log to Stampede's own format: "
    "docs/history-format.md#converting-a-log has a script.";

// Prints the result and writes the page.
Evidence ReportCheck(const std::string& name, const Checked& checked, const CheckOptions& options,
                     bool brief) {
  Evidence evidence = EvidenceOfCheck(checked);
  if (!checked.judged.ok()) {
    std::string message(checked.judged.status().message());
    for (const std::string& warning : checked.report.warnings) message += "\n" + warning;
    SayNoVerdict(name, message, options, checked.was_read ? kAdviceToConvert : "");
    return evidence;
  }
  const Style style = StyleOfOutput();
  std::string page;
  if (checked.transactions.has_value()) {
    const IsolationReport report = {name,
                                    *checked.transactions,
                                    checked.anomalies,
                                    IsolationLevelOf(options),
                                    options.check.verdict_only,
                                    checked.report.reached.has_own_reason};
    std::cout << (options.json()
                      ? report.Json() + "\n"
                      : report.Text(ColorOf(checked.judged->verdict, style), style.plain, brief));
    if (!options.page.empty()) page = report.Page();
  } else {
    const CheckReport& report = checked.report;
    std::cout << (options.json() ? CheckReportToJson(report) + "\n"
                                 : ShowCheck(report, options.check, style, brief));
    if (!options.page.empty()) page = HistoryPage(report);
  }
  const auto written = options.page.empty() ? absl::OkStatus() : WriteFile(options.page, page);
  if (!written.ok()) {
    SayNoVerdict("", std::string(written.message()), options);
    ++evidence.refused;
  }
  return evidence;
}

// Whether the files, whose separate checks gave `separate`, have another verdict as one history.
bool DiffersIfMerged(const std::vector<HistoryInput>& group, const Evidence& separate,
                     CheckOptions options) {
  if (group.size() < 2 || options.separate) return false;
  options.merge = options.check.verdict_only = true;
  const Checked checked = CheckInput(MergeInputs("", group), options);
  const Evidence merged = EvidenceOfCheck(checked);
  // Files that cannot be read together keep their violations. A question may still end in a pass.
  const bool has_question = absl::IsFailedPrecondition(checked.judged.status());
  if (merged.refused > 0 && separate.violations > 0 && !has_question) return false;
  return internal::Decide(merged).code != internal::Decide(separate).code;
}

// Checks files that may be the parts of one run. `are_all`: the command has no other input.
Evidence CheckGroup(const std::vector<HistoryInput>& group, const CheckOptions& options, bool brief,
                    bool are_all) {
  std::vector<Checked> results;
  Evidence separate, evidence;
  for (const HistoryInput& input : group)
    separate.Add(EvidenceOfCheck(results.emplace_back(CheckInput(input, options))));
  if (DiffersIfMerged(group, separate, options)) {
    SayNoVerdict(group[0].name + " and " + Counted(group.size() - 1, "other file", "other files"),
                 AskAboutMerging(MergeInputs("", group).files, options.command, are_all), options);
    return {.refused = group.size()};
  }
  for (std::size_t i = 0; i < group.size(); ++i)
    evidence.Add(ReportCheck(group[i].name, results[i], options, brief));
  return evidence;
}

Evidence CheckAndSummarize(const std::vector<HistoryInput>& inputs, const CheckOptions& options,
                           bool are_many) {
  Evidence evidence;
  const auto groups = GroupByRun(inputs, options.read);
  for (const auto& group : groups)
    evidence.Add(CheckGroup(group, options, /*brief=*/are_many, groups.size() == 1));
  if (!are_many || options.json()) return evidence;
  if (evidence.checked > 0) {
    std::cout << evidence.checked - evidence.violations - evidence.undecided << " of "
              << evidence.checked << " files "
              << (options.isolation.has_value()
                      ? "show no anomaly that " + options.consistency + " forbids"
                      : std::string(PhraseOf(options.check.level)))
              << ".\n";
  }
  if (const std::size_t unread = inputs.size() - evidence.checked; unread > 0)
    std::cout << Counted(unread, "file", "files") << " could not be read.\n";
  return evidence;
}

}  // namespace

int CheckHistories(const CheckOptions& options) {
  HistoryInputs found = FindHistories(options.paths, options.read);
  std::vector<HistoryInput>& inputs = found.inputs;
  if (options.merge && !inputs.empty()) {
    inputs = {
        MergeInputs(options.paths[0] + (options.paths.size() > 1 ? " and others" : ""), inputs)};
  }
  if (inputs.size() > 1 && (!options.convert.empty() || !options.page.empty())) {
    return RefuseInput(absl::InvalidArgumentError(
        (options.convert.empty() ? "--report shows" : "--convert writes") +
        (" one history, but there are " + std::to_string(inputs.size()))));
  }
  Evidence evidence;
  if (options.convert.empty()) {
    evidence = CheckAndSummarize(inputs, options,
                                 !options.merge && (options.paths.size() > 1 || found.has_folder));
    if (!found.others.empty())
      (options.json() ? std::cerr : std::cout) << ShowPassedOver(found.others);
    if (evidence.checked > 1 && !options.json() && !options.separate) {
      std::cout
          << "Each file was checked separately. If they are the clients of one run, add --merge.\n";
    }
  } else if (!inputs.empty()) {
    const absl::Status status = ConvertHistory(inputs[0], options);
    if (!status.ok()) SayNoVerdict(inputs[0].name, std::string(status.message()), options);
    evidence = {.asked_for_nothing = true, .refused = status.ok() ? 0U : 1U};
  }
  for (const std::string& error : found.errors) SayNoVerdict("", error, options);
  for (const std::string& file : found.unreadable) {
    SayNoVerdict(file,
                 "it looks like a history, but was skipped because it cannot be read. Check it "
                 "alone to see why, or move it away",
                 options);
  }
  evidence.refused += found.errors.size();
  evidence.undecided += found.unreadable.size();
  return internal::Decide(evidence).code;
}

}  // namespace stampede
