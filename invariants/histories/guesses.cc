#include "stampede/histories/guesses.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/histories/datum.h"
#include "stampede/histories/origins.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/recorded_call.h"

namespace stampede {
namespace {

using linearizability::Function;
using linearizability::ModelKind;
using linearizability::Verdict;

constexpr std::size_t kMostQuestionedColumns = 64;
// So many reads with an error that no write has are hardly there by chance.
constexpr std::size_t kMoreThanChance = 3;

bool SoundsLikeKey(const std::string& column) {
  const std::string name = LowerCase(column);
  const auto names = {"k",        "reg",    "register", "var",     "variable", "item",  "obj",
                      "path",     "row",    "addr",     "address", "location", "queue", "counter",
                      "lock",     "name",   "account",  "topic",   "bucket",   "file",  "table",
                      "resource", "entity", "document", "doc",     "cell",     "slot",  "field"};
  return name.find("key") != std::string::npos || std::ranges::count(names, name) > 0;
}

bool SoundsLikeAmount(const std::string& column) {
  const auto names = {"amount",    "delta", "by",       "n",   "step",
                      "increment", "count", "quantity", "diff"};
  return std::ranges::count(names, LowerCase(column)) > 0;
}

std::string Squeezed(std::string_view column) {
  std::string name = LowerCase(column);
  std::erase_if(name, [](char c) { return c == '_' || c == '-' || c == ' ' || c == '?'; });
  return name;
}

// Whether the column has one of the names, perhaps with a prefix: isCommitted, txn_status.
bool IsNamed(std::string_view column, std::initializer_list<std::string_view> names) {
  const std::string name = Squeezed(column);
  for (const std::string_view prefix : {"", "is", "has", "was", "tx", "txn", "transaction"}) {
    if (name.starts_with(prefix) && std::ranges::count(names, name.substr(prefix.size())) > 0)
      return true;
  }
  return false;
}

bool NamesCommits(std::string_view column) {
  return IsNamed(column,
                 {"commit", "committed", "ok", "success", "succeeded", "successful", "ack", "acked",
                  "acknowledged", "applied", "done", "passed", "accepted", "confirmed"});
}

// Such as has_error or errmsg, but not failed_attempts or no_error.
bool NamesAborts(std::string_view column) {
  const std::string name = Squeezed(column);
  const auto has = [&name](std::string_view part) { return name.find(part) != std::string::npos; };
  if (std::ranges::any_of(std::array{"count", "attempts", "retries", "failover", "noerr"}, has))
    return false;
  return name.starts_with("err") ||
         std::ranges::any_of(std::array{"error", "fail", "abort", "exception", "reject", "refus",
                                        "cancel", "rollback", "rolledback"},
                             has) ||
         IsNamed(column,
                 {"err", "sqlstate", "rc", "retcode", "returncode", "exitcode", "statuscode"});
}

bool NamesTimeouts(std::string_view column) {
  return IsNamed(column, {"timeout", "timedout"});
}

bool NamesCodes(std::string_view column) {
  const std::string name = Squeezed(column);
  return name.ends_with("code") || name.starts_with("http") || name == "rc";
}

bool NamesStatuses(std::string_view column) {
  return NamesCommits(column) || NamesAborts(column) ||
         IsNamed(column, {"status", "state", "outcome", "result", "decision"});
}

bool IsTable(const RecordedHistory& file) {
  return file.format == HistoryFormat::kCsv || file.format == HistoryFormat::kOperations;
}

absl::Status ForEachRecord(std::string_view text, const ReadOptions& options,
                           absl::FunctionRef<void(const Record&)> visit) {
  const auto take = [&visit](const Record& record, PassedOver&) {
    visit(record);
    return absl::OkStatus();
  };
  return ReadRecords(
             text, options, [](const InitialValue&) {}, take)
      .status();
}

// Finds the word for success of a column, whatever its name and words are: an operation that has
// failed has no answer, so all reads with an answer have that word, and so do some writes.
class WordOfAnswers {
 public:
  void Note(const Record& record, const std::string& word) {
    if (record.call == 0) return;
    const bool reads = IsAnswered(record.function);
    if (record.type == "invoke") {
      open_[record.call] = word;
      has_other_ = has_other_ || (answers_ > 0 && word != word_);
      if (!reads && of_writes_.size() < kMostWords) of_writes_.insert(word);
      return;
    }
    const auto invoked = open_.extract(record.call);
    if (invoked.empty() || !HasAnswer(record) || !(reads || SameWord(record.function, "txn")))
      return;
    differ_ = differ_ || (answers_ > 0 && invoked.mapped() != word_);
    word_ = invoked.mapped();
    ++answers_;
    is_interleaved_ = has_other_;
  }
  const std::string* word() const {
    const bool is_shared = !differ_ && answers_ >= kEnough && of_writes_.contains(word_);
    return is_shared && is_interleaved_ ? &word_ : nullptr;
  }

 private:
  // A column of two shards has one word in so many answers in fewer than 1 of 100 tables.
  static constexpr std::size_t kEnough = 8;
  static constexpr std::size_t kMostWords = 1'000;
  std::map<std::uint32_t, std::string> open_;
  std::set<std::string> of_writes_;
  std::string word_;
  std::size_t answers_ = 0;
  bool differ_ = false;
  bool has_other_ = false;
  bool is_interleaved_ = false;  // unlike the phases of a test, failures come between answers
};

// The errors that may be how the client says "nothing there", and how many reads have each. Errors
// have too many names to list. But no write has such an error, and no read is ok without an answer.
// They stand in `column`, or in the column of errors if that is "".
std::map<std::string, std::size_t> ErrorsOfReadsAlone(std::string_view text,
                                                      const ReadOptions& options,
                                                      const std::string& column) {
  constexpr std::size_t kMostErrors = 256;
  std::map<std::string, std::size_t> errors;
  std::set<std::string> of_others;
  std::map<std::uint32_t, std::string> open;
  bool has_empty_answer = false, only_failures_have_one = !column.empty();
  const auto note = [&](const Record& end) {
    if (end.type == "invoke") {
      if (!column.empty()) open[end.call] = end.has_key ? end.key : "";
      return;
    }
    const auto invoked = open.extract(end.call);
    const std::string& error = invoked.empty() ? end.error : invoked.mapped();
    const bool reads = IsAnswered(end.function);
    // With an error, the read is ok only by `--outcome`, and other errors may mean the same.
    if (end.type == "ok" && reads && !HasAnswer(end) && end.error.empty()) has_empty_answer = true;
    if (error.empty()) return;
    only_failures_have_one = only_failures_have_one && end.type != "ok";
    const auto function = ParseFunction(end.function);
    if (end.type == "ok" || (!reads && function != Function::kCas && function != Function::kDelete))
      of_others.insert(error);
    else if (reads && errors.size() < kMostErrors && MayMeanAbsent(error, options))
      ++errors[error];
  };
  const auto read = column.empty() ? options : internal::WithColumnAsKeys(options, column);
  if (!ForEachRecord(text, read, note).ok() || has_empty_answer) return {};
  std::erase_if(errors, [&](const auto& error) { return of_others.contains(error.first); });
  if (only_failures_have_one) {  // then it is a column of errors, and one is enough
    for (auto& [error, count] : errors) count = std::max(count, kMoreThanChance);
  }
  return errors;
}

class Questioner {
 public:
  Questioner(std::string_view text, const ReadOptions& options, const RecordedHistory& recorded,
             const CheckSettings& settings, CheckReport& report)
      : text_(text), options_(options), recorded_(recorded), settings_(settings), report_(report) {
    settings_.verdict_only = true;
    // Enough for an ordinary history. A hint is not worth a long search.
    settings_.limits.configurations = std::min<std::uint64_t>(
        settings.limits.configurations, 100'000 + 20 * recorded.history.events.size());
  }

  absl::Status AskAboutColumn(const std::string& column) {
    const RecordedHistory::Guesses& guesses = recorded_.guesses;
    if (internal::MayHoldStatuses(recorded_, column) && DependsOnStatuses(column))
      return Refusal(column, "says how the operations ended", ColumnMeaning::kStatus);
    if (DependsOnTimeouts(column)) return internal::RefusalOfTimeouts(column);
    if (auto status = AskAboutAbsentKeys(column); !status.ok()) return status;
    if (!guesses.has_answers && is_violation() &&
        VerdictWith(column, ColumnMeaning::kOutput) == Verdict::kOk)
      return Refusal(column, "holds the answers", ColumnMeaning::kOutput);
    if (!guesses.has_answers && !is_violation() && ReadsWrittenValues(column))
      return Refusal(column, "holds the answers", ColumnMeaning::kOutput);
    if (IsSum() && SoundsLikeAmount(column) &&
        VerdictWith(column, ColumnMeaning::kValue).value_or(verdict()) != verdict())
      return Refusal(column, "holds the amounts", ColumnMeaning::kValue);
    if (recorded_.history.keys != std::vector<std::string>{""}) return absl::OkStatus();
    if (SoundsLikeKey(column)) {
      const bool differs =
          VerdictWith(column, ColumnMeaning::kKey).value_or(verdict()) != verdict();
      return differs ? Refusal(column, "names the keys", ColumnMeaning::kKey) : absl::OkStatus();
    }
    if (wants_hints() && !std::exchange(asked_for_keys_, true)) {
      report_.warnings.emplace_back(
          "no column names a key, so all operations are of one object; if a skipped one does, give "
          "--column NAME=key");
    }
    return absl::OkStatus();
  }

  bool DependsOnEmptyStatuses() const {
    return recorded_.passed_over.contains(kEmptyStatuses) &&
           DependsOn(internal::WithEmptyStatus(options_, DoubtfulOutcome()));
  }

  bool DependsOnTimeouts(const std::string& column) const {
    if (!is_violation()) return false;
    const auto other = internal::WithTimeouts(text_, recorded_, options_, column);
    return other.has_value() && DependsOn(*other);
  }

  // A read that fails is left out. If it has found nothing instead, it may show a lost write.
  absl::Status AskAboutFailedReads() {
    if (!MayHideLostWrites()) return absl::OkStatus();
    const auto errors = ErrorsOfReadsAlone(text_, options_, "");
    ReadOptions other = options_;
    std::size_t reads = 0;
    for (const auto& [error, count] : errors) {
      other.outcomes.emplace(error, Outcome::kOk);
      reads += count;
    }
    if (reads == 0 || !DependsOn(other)) return absl::OkStatus();
    const std::string& error = errors.begin()->first;
    std::string doubt = "the verdict depends on whether a read that failed with '" +
                        error.substr(0, 200) + "' found nothing: give " + AdviceForError(error) +
                        " if it did, or --outcome '*=fail' if no such read did";
    const bool is_plain_failure = errors.size() == 1 && LowerCase(error).starts_with("fail");
    if (reads >= kMoreThanChance && !is_plain_failure) return absl::FailedPreconditionError(doubt);
    report_.warnings.push_back(std::move(doubt));
    return absl::OkStatus();
  }

  void AskAboutTheRest() {
    if (!wants_hints()) return;
    const RecordedHistory::Guesses& guesses = recorded_.guesses;
    internal::Origins origins;
    if (report_.explanation.has_value())
      origins = internal::FindOrigins(recorded_, settings_, report_);
    for (std::string& sentence : origins.sentences) report_.warnings.push_back(std::move(sentence));
    // Any initial value would explain the read of a failed write away.
    if (guesses.initial && HasInitialValue() && !origins.has_failed_write) {
      ReadOptions other = options_;
      other.initial = InitialValue{InitialValue::Kind::kAny, 0, ""};
      Hint(other, std::string("objects were taken to ") +
                      (IsSum() ? "begin at 0" : "be empty at first") +
                      "; give --initial VALUE if they hold one, or --initial any");
    }
    const bool has_open_lines = recorded_.format == HistoryFormat::kCsv ||
                                recorded_.format == HistoryFormat::kHistoryTxt ||
                                recorded_.format == HistoryFormat::kJepsen;
    if (const std::size_t last = text_.rfind('\n') + 1;
        has_open_lines && last < text_.size() &&
        VerdictOf(ReadHistory(text_.substr(0, last), options_)) == Verdict::kOk) {
      report_.warnings.emplace_back(
          "the violation rests on the last line, which has no line end: the file may be cut off");
    }
    if (guesses.failed_cas) {
      ReadOptions other = options_;
      other.failed_cas = FailedCas::kUnknown;
      Hint(other,
           "a compare-and-set that failed was taken to have compared the value; give --failed-cas "
           "unknown if it need not have");
    }
    if (guesses.model && recorded_.model == ModelKind::kQueue) {
      ReadOptions other = options_;
      other.model = ModelKind::kUnorderedQueue;
      Hint(other, "the queue was taken to keep its order; give --model " +
                      std::string(EnumName(*other.model)) + " if it need not");
    }
  }

 private:
  Verdict verdict() const { return report_.finding.verdict; }
  bool is_violation() const { return verdict() == Verdict::kViolation; }
  bool wants_hints() const { return is_violation() && !report_.verdict_only; }
  bool IsSum() const {
    return recorded_.model == ModelKind::kCounter || recorded_.model == ModelKind::kAccumulator;
  }
  // Most tables have a read of an empty object, which spares reading them again for each column.
  bool MayHideLostWrites() const {
    const auto is_empty_read = [](const linearizability::Event& event) {
      return event.kind == linearizability::Event::Kind::kReturn &&
             event.function == Function::kRead && event.a <= linearizability::ValueTable::kEmpty;
    };
    return !is_violation() && IsTable(recorded_) && recorded_.guesses.has_status &&
           (recorded_.model > ModelKind::kKv || !options_.outcomes.empty() ||
            std::ranges::none_of(recorded_.history.events, is_empty_read));
  }
  absl::Status AskAboutAbsentKeys(const std::string& column) const {
    if (!MayHideLostWrites()) return absl::OkStatus();
    const auto tells = [&column](const auto& error) {
      // Reads that give up all have the same latency.
      const bool is_measure = error.first.find_first_not_of("0123456789.") == std::string::npos &&
                              !NamesCodes(column) && !NamesAborts(column);
      return SaysAbsent(error.first) || (error.second >= kMoreThanChance && !is_measure);
    };
    const auto errors = ErrorsOfReadsAlone(text_, options_, column);
    const auto found = std::ranges::find_if(errors, tells);
    if (found == errors.end()) return absl::OkStatus();
    const std::string what = "says that failed reads found nothing";
    // In a column of errors, false is no error.
    if (!SameWord(found->first, "false")) return Refusal(column, what, ColumnMeaning::kError);
    return absl::FailedPreconditionError(
        "the verdict depends on whether the column '" + column + "' " + what +
        ": if it does, record those reads as ok without an answer; else give " +
        Advice("--column", column, "skip"));
  }
  bool HasInitialValue() const { return recorded_.model <= ModelKind::kKv || IsSum(); }

  absl::StatusOr<RecordedHistory> ReadWith(const std::string& column, ColumnMeaning meaning) const {
    return ReadHistory(text_, internal::WithMeaning(options_, column, meaning));
  }
  // Nothing if the file cannot be read so, or the check gives up.
  std::optional<Verdict> VerdictOf(const absl::StatusOr<RecordedHistory>& other) const {
    if (!other.ok() || !CanCheck(settings_.level, *other).ok()) return std::nullopt;
    const Verdict found = CheckRecorded("", "", *other, settings_).finding.verdict;
    return found == Verdict::kUnknown ? std::nullopt : std::optional(found);
  }
  std::optional<Verdict> VerdictWith(const std::string& column, ColumnMeaning meaning) const {
    return VerdictOf(ReadWith(column, meaning));
  }

  bool DependsOn(const ReadOptions& other) const {
    return VerdictOf(ReadHistory(text_, other)).value_or(verdict()) != verdict();
  }
  // The outcome that can change the verdict: `info` allows all that `ok` and `fail` do.
  Outcome DoubtfulOutcome() const { return is_violation() ? Outcome::kInfo : Outcome::kFail; }

  bool DependsOnStatuses(const std::string& column) {
    if (DependsOn(internal::WithMeaning(options_, column, ColumnMeaning::kStatus))) return true;
    const auto others = internal::WithUnknownStatuses(text_, options_, column, DoubtfulOutcome());
    if (std::ranges::any_of(others.readings, [this](const auto& one) { return DependsOn(one); }))
      return true;
    if (!others.warning.empty() && IsTable(recorded_)) report_.warnings.push_back(others.warning);
    return false;
  }

  // Whether the column holds only values that are written, and then shows a violation.
  bool ReadsWrittenValues(const std::string& column) const {
    const auto other = ReadWith(column, ColumnMeaning::kOutput);
    if (!other.ok() || !other->guesses.has_answers) return false;
    return other->history.values.size() == recorded_.history.values.size() &&
           VerdictOf(other) == Verdict::kViolation;
  }

  void Hint(const ReadOptions& other, const std::string& hint) {
    if (VerdictOf(ReadHistory(text_, other)) == Verdict::kOk)
      report_.warnings.push_back("the violation rests on a guess: " + hint);
  }
  static absl::Status Refusal(const std::string& column, const std::string& what,
                              ColumnMeaning meaning) {
    return absl::FailedPreconditionError("the verdict depends on whether the column '" + column +
                                         "' " + what + ": give " +
                                         internal::FlagsForMeaning(column, meaning) +
                                         " if it does, or " + Advice("--column", column, "skip"));
  }

  std::string_view text_;
  const ReadOptions& options_;
  const RecordedHistory& recorded_;
  CheckSettings settings_;
  CheckReport& report_;
  bool asked_for_keys_ = false;
};

}  // namespace

namespace internal {

bool MayHoldStatuses(const RecordedHistory& file, std::string_view column) {
  if (IsTable(file)) return !file.guesses.has_status;
  // Events have a type, so only a telling name casts doubt on it.
  return NamesStatuses(column);
}

ReadOptions WithColumnAsKeys(ReadOptions options, const std::string& column) {
  for (const char* key : {"key", "object"}) options.columns.emplace(key, ColumnMeaning::kSkip);
  for (auto& [other, meaning] : options.columns) {
    if (meaning == ColumnMeaning::kKey) meaning = ColumnMeaning::kSkip;
  }
  options.columns[column] = ColumnMeaning::kKey;
  return options;
}

ReadOptions WithEmptyStatus(ReadOptions options, Outcome outcome) {
  options.outcomes_of_statuses.emplace("", outcome);
  return options;
}

absl::Status RefusalOfEmptyStatuses() {
  return absl::FailedPreconditionError(
      "the verdict depends on what an empty status means: give --outcome '=ok', '=fail' or '=info' "
      "(it may have happened)");
}

UnknownStatuses WithUnknownStatuses(std::string_view text, const ReadOptions& options,
                                    const std::string& column, Outcome outcome) {
  if (NamesTimeouts(column)) return {};
  // Errors have too many names to list. So beside a word for success, any other may be one.
  ReadOptions others_fail =
      WithEmptyStatus(WithMeaning(options, column, ColumnMeaning::kStatus), outcome);
  others_fail.outcomes_of_statuses.insert({{"*", outcome}, {"false", outcome}});
  for (auto& [word, its_outcome] : others_fail.outcomes_of_statuses) {
    if (its_outcome == Outcome::kFail) its_outcome = outcome;
  }
  if (NamesAborts(column)) return {.readings = {others_fail}};

  bool has_success = false, has_false = false, has_timeout = false;
  const bool may_mark_timeouts = SaysTimeout(column);
  WordOfAnswers of_answers;
  constexpr std::size_t kMostStatuses = 8;
  std::set<std::string> first_words;
  const auto note = [&](const Record& record) {
    const std::string word = record.has_key ? LowerCase(record.key) : "";
    of_answers.Note(record, word);
    if (record.type == "invoke" && first_words.size() <= kMostStatuses) first_words.insert(word);
    const auto known = others_fail.outcomes_of_statuses.find(word);
    has_success =
        has_success || word == "true" || SaysOk(word) ||
        (known != others_fail.outcomes_of_statuses.end() && known->second == Outcome::kOk);
    has_false = has_false || word == "false" || word == "no" || (word == "0" && may_mark_timeouts);
    has_timeout = has_timeout || SaysTimeout(word);
  };
  const auto read = [&](std::string_view part) {
    return ForEachRecord(part, WithColumnAsKeys(options, column), note).ok();
  };
  // Most columns have no such word, and a long file would be read again for each of them. Timeouts
  // are rare, so the first may come late.
  constexpr std::size_t kSample = 1 << 20;
  if (text.size() <= kSample || SaysTimeout(text.substr(kSample - 16)) ||
      !read(text.substr(0, text.rfind('\n', kSample))))
    read(text);

  std::vector<ReadOptions> readings;
  if (has_success) readings.push_back(others_fail);
  if (has_false || has_timeout) {  // the column marks the exceptions, as `lost` or `note` would
    ReadOptions& marks = readings.emplace_back(options);
    marks.columns[column] = ColumnMeaning::kStatus;
    marks.outcomes_of_statuses = {{"false", Outcome::kOk}, {"*", Outcome::kOk}};
    if (has_false) {
      marks.outcomes_of_statuses.insert({{"true", outcome}, {"yes", outcome}});
      marks.outcomes_of_statuses.emplace("1", may_mark_timeouts ? Outcome::kInfo : outcome);
    }
  }
  if (const std::string* const word = of_answers.word(); word != nullptr) {
    ReadOptions& by_answers = readings.emplace_back(options);
    by_answers.columns[column] = ColumnMeaning::kStatus;
    by_answers.outcomes_of_statuses = {{*word, Outcome::kOk}};
    for (const char* other : {"*", "", "true"})
      by_answers.outcomes_of_statuses.emplace(other, outcome);
  }
  if (!readings.empty()) return {.readings = std::move(readings)};
  // Where failures would excuse a violation, any column of a few words is worth a line.
  const bool may_excuse =
      outcome == Outcome::kInfo && first_words.size() > 1 && first_words.size() <= kMostStatuses;
  if (!NamesStatuses(column) && !may_excuse && first_words != std::set<std::string>{"0", "1"})
    return {};
  return {.warning = "every operation was taken for ok; if the column '" + column +
                     "' says otherwise, give " + FlagsForMeaning(column, ColumnMeaning::kStatus)};
}

std::optional<ReadOptions> WithTimeouts(std::string_view text, const RecordedHistory& file,
                                        ReadOptions options, const std::string& column) {
  const bool has_errors = file.guesses.has_status ||
                          file.passed_over.contains("errors of operations that were answered");
  if (!IsTable(file) || !has_errors) return std::nullopt;
  if (!column.empty() && !SaysUncertain(text) && !NamesCodes(column)) return std::nullopt;
  options.outcomes_of_statuses.emplace("*", Outcome::kOk);
  if (column.empty()) return options;
  for (const char* error : {"error", "err"}) options.columns.emplace(error, ColumnMeaning::kSkip);
  options.columns[column] = ColumnMeaning::kError;
  if (NamesTimeouts(column)) options.outcomes_of_statuses.emplace("500", Outcome::kOk);  // a limit
  for (const char* word : {"true", "1", "yes"})
    options.outcomes_of_statuses.emplace(word,
                                         SaysUncertain(column) ? Outcome::kInfo : Outcome::kOk);
  return options;
}

absl::Status RefusalOfTimeouts(const std::string& column) {
  return absl::FailedPreconditionError(
      "the verdict depends on whether an operation that failed with a timeout or another error "
      "may have happened: "
      "give " +
      (column.empty() ? "--outcome ERROR=info for its error, or =fail"
                      : Advice("--column", column, "error") +
                            " and --outcome WORD=info for the word that says so, or " +
                            Advice("--column", column, "skip")));
}

ReadOptions WithMeaning(ReadOptions options, const std::string& column, ColumnMeaning meaning) {
  options.columns[column] = meaning;
  if (meaning != ColumnMeaning::kStatus) return options;
  auto& outcomes = options.outcomes_of_statuses;
  const auto add = [&](Outcome outcome, std::initializer_list<const char*> words) {
    for (const char* word : words) outcomes.emplace(word, outcome);
  };
  if (NamesTimeouts(column)) {  // other numbers are the client's limits
    add(Outcome::kInfo, {"true", "1", "yes"});
    add(Outcome::kOk, {"false", "500", "*"});
    return options;
  }
  add(Outcome::kOk, {"200", "201", "202", "204"});
  if (NamesAborts(column)) {
    add(Outcome::kFail, {"true", "*"});
    add(Outcome::kOk, {"", "false", "0", "0.0", "00000", "f", "n", "no", "none"});
    return options;
  }
  add(Outcome::kOk,
      {"yes", "done", "complete", "completed", "commit", "committed", "applied", "ack", "acked",
       "pass", "passed", "accepted", "confirmed", "good", "successful"});
  add(Outcome::kFail,
      {"400", "404", "408", "409", "412", "423", "429", "500", "502", "503", "504", "no",
       "conflict", "error", "refused", "rejected", "rolled-back", "rolled_back", "rolledback"});
  if (NamesCommits(column)) {
    add(Outcome::kOk, {"1", "1.0", "t", "y"});
    add(Outcome::kFail, {"0", "0.0", "00000", "f", "n", "none"});
  }
  return options;
}

std::string FlagsForMeaning(const std::string& column, ColumnMeaning meaning) {
  std::string advice = Advice("--column", column, EnumName(meaning));
  if (meaning == ColumnMeaning::kError) return advice;
  if (NamesTimeouts(column)) return advice + " --outcome true=info --outcome false=ok,";
  if (NamesAborts(column) && !NamesCodes(column))
    return advice + " --outcome true=fail --outcome false=ok,";
  if (meaning != ColumnMeaning::kStatus) return advice;
  return advice + " (--outcome WORD=ok, =fail or =info says what its words mean)";
}

}  // namespace internal

absl::Status QuestionGuesses(std::string_view text, const ReadOptions& options,
                             const RecordedHistory& recorded, const CheckSettings& settings,
                             CheckReport& report) {
  if (report.finding.verdict == Verdict::kUnknown) return absl::OkStatus();
  Questioner questioner(text, options, recorded, settings, report);
  if (questioner.DependsOnEmptyStatuses()) return internal::RefusalOfEmptyStatuses();
  if (questioner.DependsOnTimeouts("")) return internal::RefusalOfTimeouts("");
  const std::vector<std::string>& columns = recorded.guesses.columns;
  for (std::size_t i = 0; i < columns.size() && i < kMostQuestionedColumns; ++i) {
    if (auto status = questioner.AskAboutColumn(columns[i]); !status.ok()) return status;
  }
  if (auto status = questioner.AskAboutFailedReads(); !status.ok()) return status;
  questioner.AskAboutTheRest();
  return absl::OkStatus();
}

}  // namespace stampede
