#include "stampede/histories/guesses.h"

#include <algorithm>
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

using linearizability::Function;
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

// A table without any of these has no field for which SaysAbsent() holds.
bool MaySayAbsent(std::string_view text) {
  std::string words = LowerCase(text);
  std::erase_if(words, [](char c) { return c == '_' || c == '-' || c == ' '; });
  const auto parts = {"notfound", "nosuch", "nokey",   "keyerror",  "enoent",
                      "notexist", "empty",  "missing", "redis:nil", ",404",
                      ";404",     "\t404",  "|404",    ":404",      "\"404"};
  return std::ranges::any_of(
      parts, [&words](const char* part) { return words.find(part) != std::string::npos; });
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
    const auto errors = internal::ErrorsOfReadsAlone(text_, options_, "");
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
                        " if it did, or =fail if it did not";
    const bool is_plain_failure = errors.size() == 1 && LowerCase(error).starts_with("fail");
    if (reads >= internal::kMoreThanChance && !is_plain_failure)
      return absl::FailedPreconditionError(doubt);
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
    return !is_violation() && internal::IsTable(recorded_) && recorded_.guesses.has_status &&
           (recorded_.model > ModelKind::kKv || !options_.outcomes.empty() ||
            std::ranges::none_of(recorded_.history.events, is_empty_read));
  }
  absl::Status AskAboutAbsentKeys(const std::string& column) const {
    const bool has_failures = internal::IsTable(recorded_) && recorded_.guesses.has_status;
    if (!MayHideLostWrites() && (is_violation() || !has_failures || !MaySayAbsent(text_)))
      return absl::OkStatus();
    const auto tells = [](const auto& error) {
      return SaysAbsent(error.first) || error.second >= internal::kMoreThanChance;
    };
    const auto errors = internal::ErrorsOfReadsAlone(text_, options_, column);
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
    if (!others.warning.empty() && internal::IsTable(recorded_))
      report_.warnings.push_back(others.warning);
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
