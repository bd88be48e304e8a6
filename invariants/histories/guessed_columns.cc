// The other ways to read a table that its columns' names and words suggest. guesses.cc and the
// reader of transactions try them.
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
#include "stampede/histories/guesses.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/recorded_call.h"

namespace stampede::internal {
namespace {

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
  return name.ends_with("code") || name.starts_with("http") || name == "rc" || name == "errno";
}

bool NamesStatuses(std::string_view column) {
  return NamesCommits(column) || NamesAborts(column) ||
         IsNamed(column, {"status", "state", "outcome", "result", "decision"});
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

}  // namespace

bool IsTable(const RecordedHistory& file) {
  return file.format == HistoryFormat::kCsv || file.format == HistoryFormat::kOperations;
}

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
    if (end.type == "ok" || (!reads && function != linearizability::Function::kCas &&
                             function != linearizability::Function::kDelete))
      of_others.insert(error);
    else if (reads && errors.size() < kMostErrors && MayMeanAbsent(error, options))
      ++errors[error];
  };
  const auto read = column.empty() ? options : WithColumnAsKeys(options, column);
  if (!ForEachRecord(text, read, note).ok()) return {};
  // Reads that give up all have the same latency.
  const bool has_measures = !column.empty() && !NamesCodes(column) && !NamesAborts(column);
  std::erase_if(errors, [&](const auto& error) {
    const bool is_number = error.first.find_first_not_of("0123456789.") == std::string::npos;
    return of_others.contains(error.first) || (has_empty_answer && !SaysAbsent(error.first)) ||
           (has_measures && is_number && !SaysAbsent(error.first));
  });
  if (only_failures_have_one) {  // then it is a column of errors, and one is enough
    for (auto& [error, count] : errors) count = std::max(count, kMoreThanChance);
  }
  return errors;
}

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
  for (const char* word : {"abort", "aborted", "rollback", "rolled back"})
    options.outcomes_of_statuses.emplace(word, Outcome::kFail);
  if (column.empty()) {
    options.outcomes_of_statuses.emplace(kErrorsBesideOk, Outcome::kInfo);
    return options;
  }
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

}  // namespace stampede::internal
