#include "stampede/histories/ask/questions.h"

#include <algorithm>
#include <set>
#include <utility>

#include "stampede/core/enum_names.h"
#include "stampede/core/text/message_text.h"
#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/ask/skipped_columns.h"
#include "stampede/histories/read/defaults.h"
#include "stampede/histories/read/outcome.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/ties.h"

namespace stampede::internal {
namespace {

using linearizability::Verdict;

// The value that reads return in place of nothing, such as Go's 0 or "(nil)". Nobody writes it, no
// read finds nothing, and some read returns it before any write of its key has ended, or after a
// delete.
std::optional<std::string> StandInForNothing(const RecordedHistory& file) {
  using linearizability::Event;
  using linearizability::Function;
  if (!IsTable(file) || !file.guesses.initial || file.model > linearizability::ModelKind::kKv)
    return std::nullopt;
  std::set<linearizability::ValueId> written, early;
  std::set<std::uint32_t> written_keys, deleted_keys, early_reads;
  for (const FailedCall& failed : file.failed) written.insert({failed.call.a, failed.call.b});
  for (const Event& event : file.history.events) {
    if (event.function == Function::kAppend || event.function == Function::kTxn)
      return std::nullopt;
    const bool reads = event.function == Function::kRead;
    if (event.kind == Event::Kind::kInvoke) {
      if (!reads) written.insert(event.function == Function::kCas ? event.b : event.a);
      if (event.function == Function::kDelete ||
          (event.function == Function::kWrite && event.a <= linearizability::ValueTable::kEmpty))
        deleted_keys.insert(event.key);
      if (reads && !written_keys.contains(event.key)) early_reads.insert(event.operation);
    } else if (event.kind == Event::Kind::kReturn && reads) {
      if (event.a <= linearizability::ValueTable::kEmpty) return std::nullopt;
      if (early_reads.contains(event.operation) || deleted_keys.contains(event.key))
        early.insert(event.a);
    } else {
      written_keys.insert(event.key);
    }
  }
  std::erase_if(early, [&](auto value) { return written.contains(value); });
  if (early.size() != 1) return std::nullopt;
  const auto value = ParseInitialValue(file.history.values.Show(*early.begin()));
  if (!value.ok()) return std::nullopt;
  return value->kind == InitialValue::Kind::kText ? value->text : std::to_string(value->number);
}

// Finds the next question about one reading of a file.
class Questioner {
 public:
  Questioner(std::string_view text, const ReadOptions& options, const Interpretation& first,
             Judge judge)
      : text_(text),
        options_(options),
        first_(first),
        guesses_(first.file.guesses),
        judge_(judge) {}

  Inquiry Ask() const {
    const bool passes = first_.verdict == Verdict::kOk;
    std::optional<Result> result;
    bool has_milder_column = false;
    std::vector<ColumnRole> key_parts;
    Inquiry asked, joint;  // each about one column, which matters alone or together with others
    for (const ColumnRole& role : RolesOfSkippedColumns(text_, options_, first_.file, passes)) {
      if (!asked.answers.empty() && !asked.answers[0].options.columns.contains(role.column))
        continue;
      ReadOptions other = options_;
      Name(role, other);
      if (IsPartOfKey(role)) key_parts.push_back(role);
      if (role.words.empty()) {
        if (MattersAs(role, other)) AskAboutColumn(role, asked);
        continue;
      }
      if (!result.has_value()) result = TryReadings(options_, guesses_.words, first_.verdict);
      for (const std::string& word : role.ok) Assume(word, Outcome::kOk, other);
      for (const auto& [word, open] : role.words) Assume(word, Outcome::kInfo, other);
      const auto likely = judge_(other);
      if (!likely.ok()) continue;
      OpenWords words = role.words;
      words.insert(guesses_.words.begin(), guesses_.words.end());
      Result with = TryReadings(other, words, likely->verdict);
      if (with.verdict == Verdict::kViolation && result->verdict == Verdict::kViolation) {
        if (std::exchange(has_milder_column, true)) continue;
        // It may take a further column to explain the violation.
        if (!Questioner(text_, other, *likely, judge_).Ask().answers.empty())
          AskAboutColumn(role, joint);
        result->inquiry = std::move(with.inquiry);
        result->inquiry.options = result->inquiry.options.value_or(other);
        result->inquiry.notes.push_back("the violation remains if operations with words such as '" +
                                        Excerpt(role.words.begin()->first) + "' in the column '" +
                                        role.column + "' need not have happened");
      } else if (with.verdict != Verdict::kUnknown &&
                 (!with.verdict || with.verdict != result->verdict)) {
        AskAboutColumn(role, asked);
      }
    }
    if (asked.answers.empty() && !passes) asked = AskAboutKeyParts(key_parts);
    if (asked.answers.size() + joint.answers.size() > 0)
      return asked.answers.empty() ? joint : asked;
    if (LacksAnswers()) {
      return {{"No read has a value."},
              {With("the answers are in the column or key that you put in place of NAME, or all "
                    "reads found nothing",
                    [](ReadOptions& its) { its.columns["NAME"] = ColumnMeaning::kOutput; })}};
    }
    Inquiry last =
        (result ? *result : TryReadings(options_, guesses_.words, first_.verdict)).inquiry;
    if (first_.verdict == Verdict::kViolation) NoteKeyParts(key_parts, last);
    return last;
  }

 private:
  struct Result {
    std::optional<Verdict> verdict;  // unset if it depends on the reading
    Inquiry inquiry = {};
  };

  static void Assume(const std::string& word, Outcome outcome, ReadOptions& options) {
    if (!options.assumed.has_value()) options.assumed.emplace();
    (*options.assumed)[word] = outcome;
  }
  bool IsPartOfKey(const ColumnRole& role) const {
    return role.meaning == ColumnMeaning::kKey && guesses_.has_keys;
  }
  void Name(const ColumnRole& role, ReadOptions& options) const {
    options.columns[role.column] = role.meaning;
    // In events and in nested objects, a named key would replace the usual one.
    const std::string parent = role.column.substr(0, role.column.rfind('.') + 1);
    const bool is_flat = first_.file.format == HistoryFormat::kOperations && parent.empty();
    if (IsPartOfKey(role) && !is_flat && !NamesColumn(options_, ColumnMeaning::kKey))
      options.columns.emplace(parent + "key", ColumnMeaning::kKey);
  }
  Answer With(std::string assumes, absl::FunctionRef<void(ReadOptions&)> change) const {
    Answer answer = {{std::move(assumes)}, options_};
    change(answer.options);
    return answer;
  }
  // Unset if the file cannot be read that way.
  std::optional<Verdict> VerdictOf(const ReadOptions& options) const {
    const auto judged = judge_(options);
    return judged.ok() ? std::optional(judged->verdict) : std::nullopt;
  }

  bool LacksAnswers() const {
    const auto has_answers = [](const auto& word) { return word.second.answers > 0; };
    const bool may_be_elsewhere = guesses_.lacks_outputs && !guesses_.columns.empty() &&
                                  first_.verdict == Verdict::kViolation;
    return (guesses_.omits_answers || may_be_elsewhere) && !guesses_.has_answers &&
           (guesses_.has_empty_answer || !IsTable(first_.file)) &&
           std::ranges::none_of(guesses_.words, has_answers) &&
           !NamesColumn(options_, ColumnMeaning::kOutput);
  }
  bool MattersAs(const ColumnRole& role, const ReadOptions& options) const {
    const auto other = judge_(options);
    if (!other.ok()) return false;
    const bool passes = first_.verdict == Verdict::kOk;
    if (role.is_evident && (!passes || LacksAnswers())) return true;
    if (other->verdict != first_.verdict) return other->verdict != Verdict::kUnknown;
    // A violation may go only together with another answer, such as that 0 means absent.
    return !passes && role.meaning == ColumnMeaning::kSwapped &&
           !Questioner(text_, options, *other, judge_).Ask().answers.empty();
  }
  void AskAboutColumn(const ColumnRole& role, Inquiry& asked) const {
    const char* const what = role.meaning == ColumnMeaning::kOutput  ? "holds the answers"
                             : IsPartOfKey(role)                     ? "is a part of the key"
                             : role.meaning == ColumnMeaning::kKey   ? "names the keys"
                             : role.meaning == ColumnMeaning::kValue ? "holds the amounts"
                             : role.meaning == ColumnMeaning::kSwapped
                                 ? "says which compare-and-sets succeeded"
                                 : "says how the operations ended";
    const std::string column = "the column '" + role.column + "' ";
    if (asked.answers.empty())
      asked.answers = {With(column + "means something else", [&](ReadOptions& its) {
        its.columns[role.column] = ColumnMeaning::kSkip;
      })};
    Answer answer = With(column + what, [&](ReadOptions& its) { Name(role, its); });
    for (const std::string& word : role.ok) {
      if (!word.empty()) answer.options.outcomes.emplace(word, Outcome::kOk);
    }
    asked.questions.push_back("The verdict depends on whether " + column + what + "." +
                              ListWords(role.words, answer, asked.answers));
  }

  // A violation may go only if the key has all of them, such as a tenant and a bucket.
  Inquiry AskAboutKeyParts(const std::vector<ColumnRole>& parts) const {
    if (parts.size() < 2) return {};
    Answer skips = {{"they mean something else"}, options_};
    Answer joins = {{"they are parts of the key"}, options_};
    std::vector<std::string> names;
    for (const ColumnRole& part : parts) {
      skips.options.columns[part.column] = ColumnMeaning::kSkip;
      Name(part, joins.options);
      names.push_back("'" + part.column + "'");
    }
    if (VerdictOf(joins.options) != Verdict::kOk) return {};
    return {{"The verdict depends on whether the columns " + ListOf(names, " and ", names.size()) +
             " are parts of the key."},
            {skips, joins}};
  }

  // The verdict stands either way, but the lines that show it may be those of two different keys.
  void NoteKeyParts(const std::vector<ColumnRole>& parts, Inquiry& inquiry) const {
    for (const ColumnRole& part : parts) {
      ReadOptions joined = options_;
      Name(part, joined);
      if (VerdictOf(joined) != Verdict::kViolation) continue;
      std::string& note = inquiry.notes.emplace_back(
          "if the column '" + part.column +
          "' is a part of the key, the history fails too, but perhaps in other lines. Then give");
      for (const auto& [column, meaning] : joined.columns) {
        if (!options_.columns.contains(column)) note += " " + Advice("--column", column, "key");
      }
    }
  }

  // Whether the word may be how the client says that a read found nothing. Another word is likelier
  // if writes end with it too, or if the file has successful reads without a value.
  bool IsLikelyAbsent(const std::string& word, const OpenWord& open) const {
    if (open.reads == 0 || SaysAbsent(word)) return open.reads > 0;
    return open.writes == 0 && !guesses_.has_empty_answer && !options_.outcomes.contains("*") &&
           OutcomeOf(word) != Outcome::kInfo && !IsOneOf(Words::kTimeout, word) &&
           !Resembles(Words::kUnreachable, word);
  }
  // The outcomes that allow less than the word's likely one. `info` allows all that the others do.
  std::vector<Outcome> StrictOutcomes(const std::string& word, const OpenWord& open) const {
    std::vector<Outcome> outcomes;
    if (open.may_be_ok || (open.may_be_fail && open.answers > 0) || IsLikelyAbsent(word, open))
      outcomes.push_back(Outcome::kOk);
    if (open.may_be_fail && open.reads < open.count) outcomes.push_back(Outcome::kFail);
    return outcomes;
  }
  bool IsLikelyOk(const OpenWord& open, const OpenWords& words) const {
    const auto has_more = [&](const auto& other) { return other.second.writes > open.writes; };
    return (open.may_be_fail && 2 * open.answers > open.reads) ||
           (open.may_be_ok && open.writes > guesses_.ok_writes && IsTable(first_.file) &&
            std::ranges::none_of(words, has_more));
  }

  // Lists the words with their counts, and adds to `answers` the readings of them that extend
  // `base`.
  std::string ListWords(const OpenWords& words, const Answer& base,
                        std::vector<Answer>& answers) const {
    constexpr std::size_t kMaxListed = 12;
    OpenWords groups;  // many words differ only in a key or an address
    for (const auto& [word, open] : words) {
      if (!open.may_be_info && StrictOutcomes(word, open).empty()) continue;
      std::size_t size = std::min(kShownOfWord, word.find_first_of("\n\t"));
      if (const std::size_t digit = word.find_first_of("0123456789'\"");
          words.size() > kMaxListed && digit > 2)
        size = std::min(size, digit);
      while (size < word.size() && size > 1 && (word[size] & 0xC0) == 0x80) --size;  // UTF-8
      const auto [group, is_new] =
          groups.emplace(size < word.size() ? word.substr(0, size) + "*" : word, open);
      if (is_new) continue;
      for (const auto count :
           {&OpenWord::count, &OpenWord::reads, &OpenWord::answers, &OpenWord::writes})
        group->second.*count += open.*count;
    }
    std::string list;
    Answer mild = base, failed = base, succeeded = base, unanswered = base;
    std::size_t listed = 0, swap_words = 0;
    const auto is_of_swaps = [](auto& one) { return one.second.reads + one.second.writes == 0; };
    for (const auto& [word, open] : groups) {
      using enum Outcome;
      const bool is_ok = IsLikelyOk(open, groups);
      const bool is_absent = !is_ok && IsLikelyAbsent(word, open) && open.writes == 0;
      const bool is_listed = is_ok || is_absent || ++listed <= 4 * kMaxListed;
      const Outcome usual = is_ok || is_absent ? kOk : kInfo;
      const std::string name = is_listed ? word : "*";
      if (!mild.options.outcomes.emplace(name, usual).second) continue;
      const bool may_fail =
          groups.size() == 1 || (usual == kInfo && !IsOneOf(Words::kTimeout, word) &&
                                 !IsOneOf(Words::kAnswerLost, word.substr(word.find(':') + 1)));
      failed.options.outcomes.emplace(name, may_fail && !is_absent ? kFail : usual);
      // Of two words that only compare-and-sets have, either may mean success.
      if (std::ranges::count_if(groups, is_of_swaps) == 2 && open.reads + open.writes == 0) {
        succeeded.options.outcomes.emplace(name, ++swap_words == 1 ? kOk : kFail);
        unanswered.options.outcomes.emplace(name, swap_words == 1 ? kFail : kOk);
      }
      succeeded.options.outcomes.emplace(name,
                                         open.may_be_ok || open.reads == open.count ? kOk : usual);
      unanswered.options.outcomes.emplace(name, is_ok ? kOk : kInfo);
      list +=
          is_listed ? "\n  " + std::to_string(open.count) + " x '" + word + "'" : "\n  and others";
      if (word.empty()) list += " (an empty status)";
      if (word == kNoError) list += " (not ok, and without an error)";
      if (open.reads == open.count && !is_ok) list += ", only reads: ok if they found nothing";
      if (open.reads + open.writes == 0 && !is_ok)
        list += " (use compared if it means that a cas found another value)";
    }
    for (Answer* answer : {&failed, &succeeded, &unanswered, &mild}) {
      if (answer != &mild && answer->options.outcomes == mild.options.outcomes) continue;
      std::map<Outcome, std::vector<std::string>> by_outcome;
      for (const auto& [word, outcome] : answer->options.outcomes) {
        if (!options_.outcomes.contains(word)) by_outcome[outcome].push_back("'" + word + "'");
      }
      constexpr const char* kMeanings[] = {" succeeded", " did not happen", " may have happened"};
      for (const auto& [outcome, its] : by_outcome)
        answer->assumes.push_back("operations with " + ListOf(its, " or ", 3) +
                                  kMeanings[static_cast<int>(outcome)]);
      answers.push_back(*answer);
    }
    return list;
  }
  Result AskAboutWords(const OpenWords& words) const {
    Result result;
    result.inquiry.questions = {
        "The verdict depends on what these outcomes mean: ok, fail (it did not happen) or info (it "
        "may have happened)." +
        ListWords(words, {{}, options_}, result.inquiry.answers)};
    return result;
  }

  // `likely` is the verdict of `options`, which give each of `words` its most likely outcome.
  Result TryReadings(const ReadOptions& options, const OpenWords& words, Verdict likely) const {
    if (likely == Verdict::kUnknown) return {likely};
    return likely == Verdict::kOk ? TryStrict(options, words) : TryMild(options, words);
  }

  Result TryStrict(const ReadOptions& options, const OpenWords& words) const {
    constexpr std::size_t kMaxReadings = 16;
    std::vector<ReadOptions> readings = {options};
    bool differs = false;
    for (const auto& [word, open] : words) {
      const std::vector<Outcome> outcomes = StrictOutcomes(word, open);
      if (outcomes.empty()) continue;
      differs = true;
      const std::size_t size = readings.size();
      if (size * outcomes.size() > kMaxReadings) return AskAboutWords(words);
      for (std::size_t i = 0; i < size; ++i) {
        if (outcomes.size() > 1)
          Assume(word, outcomes[1], readings.emplace_back(ReadOptions(readings[i])));
        Assume(word, outcomes[0], readings[i]);
      }
    }
    if (!differs) return {Verdict::kOk};
    Result result = {Verdict::kOk};
    for (const ReadOptions& reading : readings) {
      const auto verdict = VerdictOf(reading);
      if (verdict == Verdict::kViolation) return AskAboutWords(words);
      // The first reading checks the most answers.
      if (verdict == Verdict::kUnknown || (verdict.has_value() && &reading == &readings.front()))
        result = {verdict, {.options = reading}};
    }
    if (result.verdict == Verdict::kOk && !std::ranges::any_of(words, [&](const auto& word) {
          return IsLikelyOk(word.second, words);
        }))
      result.inquiry.options.reset();
    const auto unknown =
        std::ranges::find_if(words, [](const auto& word) { return word.second.may_be_fail; });
    if (result.verdict == Verdict::kOk && unknown != words.end()) {
      result.inquiry.notes.push_back(
          "the history passes under every reading of unknown outcomes, such as '" +
          Excerpt(unknown->first) + "'");
    }
    return result;
  }

  Result TryMild(ReadOptions mild, const OpenWords& words) const {
    Result result = {Verdict::kViolation};
    // Whether the violation is gone, or may be, after a change of `mild`.
    const auto is_gone = [&](const std::string& note) {
      const auto verdict = VerdictOf(mild);
      if (verdict != Verdict::kViolation) return verdict.has_value();
      result.inquiry.options = mild;
      result.inquiry.notes.push_back("the violation remains if " + note);
      return false;
    };
    bool differs = false;
    for (const auto& [word, open] : words) {
      if (open.may_be_info) Assume(word, Outcome::kInfo, mild);
      differs = differs || open.may_be_info;
    }
    if (differs && is_gone("operations with an unknown outcome may or may not have happened"))
      return AskAboutWords(words);
    if (const auto value = options_.absent ? std::nullopt : StandInForNothing(first_.file)) {
      mild.absent = value;
      if (const std::string assumes = "'" + *value + "' means that a key is absent";
          is_gone(assumes)) {
        return {std::nullopt,
                {{"Reads return '" + *value + "', which nobody writes."},
                 {With(assumes, [&](ReadOptions& its) { its.absent = value; }),
                  With("it is a value like any other, and objects start empty",
                       [](ReadOptions& its) { its.initial.emplace(); })}}};
      }
    }
    if (guesses_.failed_cas && guesses_.has_silent_cas) {
      mild.failed_cas = FailedCas::kUnknown;
      if (const std::string assumes = "a failed compare-and-set need not have compared the value";
          is_gone(assumes)) {
        return {std::nullopt,
                {{"The verdict depends on whether each failed compare-and-set has compared the "
                  "value. If only some have, use --outcome WORD=compared."},
                 {With("each failed compare-and-set found another value",
                       [](ReadOptions& its) { its.failed_cas = FailedCas::kCompared; }),
                  With(assumes, [](ReadOptions& its) { its.failed_cas = FailedCas::kUnknown; })}}};
      }
    }
    return result;
  }

  std::string_view text_;
  const ReadOptions& options_;
  const Interpretation& first_;
  const RecordedHistory::Guesses& guesses_;
  Judge judge_;
};

Inquiry NextQuestion(std::string_view text, const ReadOptions& options,
                     const absl::StatusOr<Interpretation>& judged, Judge judge) {
  if (judged.ok()) return Questioner(text, options, *judged, judge).Ask();
  Inquiry columns = AskAboutColumns(text, options);
  return columns.answers.empty() ? AskAboutUnits(text, options) : columns;
}

}  // namespace

Inquiry Inquire(std::string_view text, const ReadOptions& options,
                const absl::StatusOr<Interpretation>& first, Judge judge) {
  constexpr std::size_t kMaxAnswers = 16;
  Inquiry all = NextQuestion(text, options, first, judge);
  // An answer may raise another question. The user gets all of them at once, while they are few, so
  // that each suggested command gives a verdict.
  std::string error;
  for (std::size_t left = all.answers.size(), asked = 0; left > 0 && ++asked <= 2 * kMaxAnswers;) {
    const auto at = all.answers.begin() + static_cast<std::ptrdiff_t>(--left);
    const auto judged = judge(at->options);
    Inquiry next = NextQuestion(text, at->options, judged, judge);
    if (next.answers.empty()) {
      if (judged.ok()) continue;
      error = std::string(judged.status().message());
      all.answers.erase(at);
      continue;
    }
    if (all.answers.size() + next.answers.size() > kMaxAnswers + 1) {
      at->assumes.emplace_back("this leads to one more question");
      continue;
    }
    for (const std::string& question : next.questions) {
      if (std::ranges::count(all.questions, question) == 0) all.questions.push_back(question);
    }
    for (Answer& one : next.answers)
      one.assumes.insert(one.assumes.begin(), at->assumes.begin(), at->assumes.end());
    all.answers.insert(all.answers.erase(at), next.answers.begin(), next.answers.end());
    left += next.answers.size();
  }
  if (all.answers.empty() && !error.empty())
    all.questions.push_back("None of these readings gives a verdict. Fix this first: " + error);
  return all;
}

namespace {

constexpr const char* kOnlyInFileOrder =
    "the verdict depends on a tie: the history fails if operations with equal times happened in "
    "the order of the file, and passes if they may overlap. Give --order line for the first, or "
    "--order time for the second";

// Looks for a reading that fails because a client made its calls in the order of the file.
TieReading TryClientOrders(ReadOptions options, const RecordedHistory& strictest, Judge judge) {
  // One reading is enough, unless clients share a scope.
  constexpr std::uint64_t kMaxEvents = 20'000'000;
  const std::uint64_t affordable = 1 + kMaxEvents / (strictest.history.lines.size() + 1);
  for (std::uint32_t order = 1; order <= strictest.guesses.client_orders; ++order) {
    options.tie_order = order;
    const auto judged = order <= affordable ? judge(options) : absl::CancelledError();
    if (!judged.ok() || judged->verdict == Verdict::kUnknown) {
      return {std::nullopt, /*is_undecided=*/true,
              "the verdict may depend on a tie: the check did not finish for each client's own "
              "order. Give --order time if operations with equal times may overlap"};
    }
    if (judged->verdict == Verdict::kOk) continue;
    if (options.order == HistoryOrder::kLine) {
      return {std::move(options), /*is_undecided=*/false,
              "the verdict depends on a tie: with --order line, each client has made its calls "
              "with equal times in the order of the file"};
    }
    // For events, --order line would also order the lines of different clients.
    return {std::nullopt, /*is_undecided=*/true,
            strictest.out_of_order == 0
                ? kOnlyInFileOrder
                : "the verdict depends on a tie: the history fails if each client made its calls "
                  "with equal times in the order of the file. Log finer times, or give --order "
                  "time if they may overlap"};
  }
  return {};
}

// A list of events that needs no sorting is first read in the order of its lines.
TieReading SettleTiesOfViolation(ReadOptions options, const RecordedHistory& failing, Judge judge) {
  if (options.order.has_value() || failing.order != HistoryOrder::kTime || failing.out_of_order > 0)
    return {};
  options.order = HistoryOrder::kTime;
  const auto judged = judge(options);
  if (!judged.ok() || judged->verdict == Verdict::kViolation) return {};
  if (judged->verdict == Verdict::kOk)
    return {std::move(options), /*is_undecided=*/true, kOnlyInFileOrder};
  if (judged->file.guesses.ties == 0) return {};  // both readings are the same
  return {std::nullopt, /*is_undecided=*/true,
          "the verdict may depend on a tie: the history fails if operations with equal times "
          "happened in the order of the file, and the check in which they may overlap did not "
          "finish. Give --order line if the order of the file is true"};
}

}  // namespace

TieReading SettleOrder(const ReadOptions& options, const Interpretation& first, Judge judge) {
  const RecordedHistory& file = first.file;
  const bool passes = first.verdict == Verdict::kOk;
  ReadOptions other = options;
  std::string note;
  if (file.passed_over.contains(kUnusedTimes)) {
    other.order = HistoryOrder::kTime;
    note =
        "the verdict depends on whether the lines or the times give the order. Give --order "
        "line or --order time";
  } else if (file.passed_over.contains(kMissingTimes)) {
    const std::string field = file.order == HistoryOrder::kIndex ? "index" : "time";
    // Events that need no sorting were read in the order of their lines, and others leniently.
    const bool is_by_line = !IsTable(file) && file.out_of_order == 0 && !options.order.has_value();
    if (is_by_line == passes) return {};
    if (is_by_line) other.order = file.order;
    other.shortens_untimed = passes;
    note = "the verdict depends on the " + field + " that a line lacks. Add it, or give --order " +
           field + " to allow any" + (is_by_line ? ", or --order line if that order is true" : "");
  }
  if (note.empty() || first.verdict == Verdict::kUnknown) return {};
  const auto judged = judge(other);
  if (!judged.ok() || judged->verdict == first.verdict) return {};
  return {passes ? std::nullopt : std::optional(other), /*is_undecided=*/true, note};
}

TieReading SettleTies(const ReadOptions& options, const Interpretation& first, bool has_real_time,
                      Judge judge) {
  if (first.verdict == Verdict::kViolation)
    return SettleTiesOfViolation(options, first.file, judge);
  const RecordedHistory::Guesses& guesses = first.file.guesses;
  if (first.verdict != Verdict::kOk || guesses.ties == 0) return {};
  ReadOptions stricter = options;
  stricter.tie_order = 0;
  stricter.tie_scope = !has_real_time                       ? TieScope::kClient
                       : first.file.history.keys.size() > 1 ? TieScope::kKey
                                                            : TieScope::kTime;
  const auto strictest = judge(stricter);
  const Verdict verdict = strictest.ok() ? strictest->verdict : Verdict::kUnknown;
  if (verdict == Verdict::kOk && (guesses.unordered_ties == 0 || !has_real_time)) return {};
  // The strictest order includes that of each client.
  if (strictest.ok() && verdict != Verdict::kOk) {
    if (TieReading found = TryClientOrders(stricter, strictest->file, judge); !found.note.empty())
      return found;
  }
  return {.note = std::string(verdict == Verdict::kViolation
                                  ? "ties decide this verdict: the history fails if each return "
                                    "came before the calls with the same time."
                                  : "ties may decide this verdict: not all their orders were "
                                    "checked.") +
                  " Operations with equal times count as overlapping, which can hide a violation. "
                  "Log finer times"};
}

}  // namespace stampede::internal
