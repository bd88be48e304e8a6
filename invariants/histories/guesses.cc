#include "stampede/histories/guesses.h"

#include <algorithm>
#include <array>
#include <optional>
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

using linearizability::ModelKind;
using linearizability::Verdict;

constexpr std::size_t kMostQuestionedColumns = 64;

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

bool NamesStatuses(std::string_view column) {
  return NamesCommits(column) || NamesAborts(column) ||
         IsNamed(column, {"status", "state", "outcome", "result", "decision"});
}

bool IsTable(const RecordedHistory& file) {
  return file.format == HistoryFormat::kCsv || file.format == HistoryFormat::kOperations;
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
    if (std::ranges::any_of(others, [this](const ReadOptions& other) { return DependsOn(other); }))
      return true;
    if (others.empty() && NamesStatuses(column) && recorded_.format == HistoryFormat::kCsv) {
      report_.warnings.push_back("every operation was taken for ok; if the column '" + column +
                                 "' says otherwise, give " +
                                 internal::FlagsForMeaning(column, ColumnMeaning::kStatus));
    }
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
                                         " if it does, or --column '" + column + "=skip'");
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

std::vector<ReadOptions> WithUnknownStatuses(std::string_view text, const ReadOptions& options,
                                             const std::string& column, Outcome outcome) {
  if (NamesTimeouts(column)) return {};
  // Errors have too many names to list. So beside a word for success, any other may be one.
  ReadOptions others_fail =
      WithEmptyStatus(WithMeaning(options, column, ColumnMeaning::kStatus), outcome);
  others_fail.outcomes_of_statuses.insert({{"*", outcome}, {"false", outcome}});
  for (auto& [word, its_outcome] : others_fail.outcomes_of_statuses) {
    if (its_outcome == Outcome::kFail) its_outcome = outcome;
  }
  if (NamesAborts(column)) return {others_fail};

  bool has_success = false, has_false = false, has_timeout = false;
  const bool may_mark_timeouts = SaysTimeout(column);
  const auto note = [&](const Record& record, PassedOver&) {
    const std::string word = record.has_key ? LowerCase(record.key) : "";
    const auto known = others_fail.outcomes_of_statuses.find(word);
    has_success =
        has_success || word == "true" || SaysOk(word) ||
        (known != others_fail.outcomes_of_statuses.end() && known->second == Outcome::kOk);
    has_false = has_false || word == "false" || word == "no" || (word == "0" && may_mark_timeouts);
    has_timeout = has_timeout || SaysTimeout(word);
    return absl::OkStatus();
  };
  const auto read = [&](std::string_view part) {
    return ReadRecords(
               part, WithColumnAsKeys(options, column), [](const InitialValue&) {}, note)
        .ok();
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
  return readings;
}

std::optional<ReadOptions> WithTimeouts(std::string_view text, const RecordedHistory& file,
                                        ReadOptions options, const std::string& column) {
  if (!IsTable(file) || !file.guesses.has_status || !SaysTimeout(text)) return std::nullopt;
  options.outcomes_of_statuses.emplace("*", Outcome::kOk);
  if (column.empty()) return options;
  for (const char* error : {"error", "err"}) options.columns.emplace(error, ColumnMeaning::kSkip);
  options.columns[column] = ColumnMeaning::kError;
  for (const char* word : {"true", "1", "yes"})
    options.outcomes_of_statuses.emplace(word, SaysTimeout(column) ? Outcome::kInfo : Outcome::kOk);
  return options;
}

absl::Status RefusalOfTimeouts(const std::string& column) {
  return absl::FailedPreconditionError(
      "the verdict depends on whether an operation that failed with a timeout may have happened: "
      "give " +
      (column.empty() ? "--outcome ERROR=info for its error, or =fail"
                      : "--column '" + column + "=error' and --outcome WORD=info for the word " +
                            "that says so, or --column '" + column + "=skip'"));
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
    add(Outcome::kOk, {"false", "*"});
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
  return "--column '" + column + "=" + std::string(EnumName(meaning)) +
         (NamesTimeouts(column) ? "' --outcome true=info --outcome false=ok,"
          : NamesAborts(column) ? "' --outcome true=fail --outcome false=ok,"
          : meaning == ColumnMeaning::kStatus
              ? "' (--outcome WORD=ok, =fail or =info says what its words mean)"
              : "'");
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
  questioner.AskAboutTheRest();
  return absl::OkStatus();
}

}  // namespace stampede
