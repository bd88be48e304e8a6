#include "stampede/histories/ask/skipped_columns.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "stampede/histories/read/defaults.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/outcome.h"
#include "stampede/histories/read/readers.h"

namespace stampede::internal {
namespace {

using linearizability::Function;

bool IsNamed(Words row, std::string_view column) {
  column.remove_prefix(column.rfind('.') + 1);
  return std::ranges::any_of(std::array{"", "is", "has", "was", "tx", "txn", "transaction"},
                             [&](std::string_view prefix) {
                               return SameWord(column.substr(0, prefix.size()), prefix) &&
                                      Resembles(row, column.substr(prefix.size()));
                             });
}

bool NamesFailures(std::string_view column) {
  return IsNamed(Words::kFailureName, column) && !IsNamed(Words::kNoFailureName, column);
}

bool NamesStatuses(std::string_view column) {
  return NamesFailures(column) || IsNamed(Words::kStatusName, column);
}

bool ReadsValue(const Datum& steps) {
  return std::ranges::any_of(steps.items, [](const Datum& step) {
    return step.items.size() == 3 && IsAnswered(step.items[0].text) && !step.items[2].is_nil();
  });
}

// The cells of one column, and the operations that have them.
struct Survey {
  struct Use : OpenWord {
    std::uint64_t ok = 0;
    std::uint64_t swaps = 0;
    std::uint64_t ok_swaps = 0;
  };

  void Add(const Record& call, const Record& end) {
    std::string word = end.has_key ? end.key : call.has_key ? call.key : "";
    if (IsOneOf(Words::kNull, word)) word.clear();
    if (word.starts_with(':')) word.erase(0, 1);
    const auto function = ParseFunction(call.function);
    const bool reads = IsAnswered(call.function);
    const bool is_ok = SameWord(end.type, "ok");
    Use& use = words[word];
    ++use.count;
    use.ok += is_ok ? 1 : 0;
    use.reads += reads ? 1 : 0;
    use.writes += reads || function == Function::kCas || function == Function::kDelete ? 0 : 1;
    use.swaps += function == Function::kCas ? 1 : 0;
    use.ok_swaps += function == Function::kCas && is_ok ? 1 : 0;
    has_errors = has_errors || (end.error != kNoError && !OutcomeOf(end.error).has_value());
    const bool is_pair = function == Function::kCas && call.value.items.size() == 2;
    if (!reads && keeps_values)
      written[CellText(is_pair ? &call.value.items[1] : &call.value)].insert(word);
    if (reads ? HasAnswer(end) : ReadsValue(end.value) || ReadsValue(call.value)) {
      ++use.answers;
      ++answers;
      answer_words.insert(word);
      is_interleaved = has_other;
      if (reads && keeps_values) answered.emplace_back(CellText(&end.value), word);
    }
    has_other = has_other || (answers > 0 && !answer_words.contains(word));
  }

  std::set<std::string> WordsWith(const auto& holds) const {
    std::set<std::string> found;
    for (const auto& [word, use] : words) {
      if (holds(word, use)) found.insert(word);
    }
    return found;
  }

  // The share of the reads' cells that are values which some operation writes.
  double ShareOfValues() const {
    std::uint64_t cells = 0;
    std::uint64_t values = 0;
    for (const auto& [word, use] : words) {
      cells += word.empty() ? 0 : use.reads;
      values += word.empty() || !written.contains(word) ? 0 : use.reads;
    }
    return values == 0 ? 0 : static_cast<double>(values) / static_cast<double>(cells);
  }
  // Whether nearly all reads return a value that was written with the same cell.
  bool HoldsKeys() const {
    const auto same = std::ranges::count_if(answered, [this](const auto& answer) {
      const auto found = written.find(answer.first);
      return found != written.end() && found->second.contains(answer.second);
    });
    return answer_words.size() > 1 && 10 * static_cast<std::uint64_t>(same) >= 9 * answers;
  }
  // Whether only compare-and-sets have a cell, and it says false of one that counts as ok.
  bool HoldsSwaps() const {
    bool differs = false;
    for (const auto& [word, use] : words) {
      const bool is_true = IsOneOf(Words::kTrue, word);
      if (!word.empty() && (use.swaps < use.count || !Matches("true|false", word))) return false;
      differs = differs || (!is_true && use.ok_swaps > 0);
    }
    return differs && words.size() > 1;
  }

  bool keeps_values = false;
  std::map<std::string, Use> words = {};
  std::set<std::string> answer_words = {};  // of reads with a value
  std::uint64_t answers = 0;
  bool has_errors = false;
  bool has_other = false;
  bool is_interleaved = false;  // unlike the phases of a test, failures come between answers
  std::map<std::string, std::set<std::string>> written = {};       // cells by value
  std::vector<std::pair<std::string, std::string>> answered = {};  // values and cells
};

Survey SurveyOf(std::string_view text, const ReadOptions& options, const std::string& column,
                bool keeps_values) {
  Survey survey;
  std::map<std::pair<std::uint32_t, std::string>, Record> open;
  const auto begin = [&](const InitialValue&) { survey = {.keeps_values = keeps_values}; };
  const auto take = [&](const Record& record, PassedOver&) {
    if (SameWord(record.type, "invoke")) {
      open[{record.call, record.process}] = record;
    } else if (!record.nemesis) {
      const auto call = open.extract({record.call, record.process});
      survey.Add(call.empty() ? record : call.mapped(), record);
    }
    return absl::OkStatus();
  };
  return ReadRecords(text, WithColumnAsKeys(options, column), begin, take).ok() ? survey : Survey();
}

// The sets of words that may mean success, if the column says how operations ended.
std::vector<std::set<std::string>> WordsForSuccess(const Survey& survey, const std::string& column,
                                                   bool has_failures, bool passes) {
  // A column of two shards has one word in so many answers in fewer than 1 of 100 tables.
  constexpr std::size_t kEnoughAnswers = 8;
  constexpr std::size_t kFewWords = 8;
  const bool is_named = NamesStatuses(column);
  if (IsNamed(Words::kTimeoutName, column))  // its other numbers are the client's limits
    return {survey.WordsWith([](auto& word, auto&) { return !IsOneOf(Words::kTrue, word); })};
  if (has_failures) {
    // Error texts tell only some failures. The code also tells those that got no response.
    const bool is_code = Matches("*code|http*", column);
    if (is_code && !passes && survey.answer_words.size() == 1)
      return {
          survey.WordsWith([](auto& word, auto& use) { return use.answers > 0 || word.empty(); })};
    auto ok = survey.WordsWith([](auto& word, auto& use) { return use.ok > 0 || word.empty(); });
    const auto telling = survey.WordsWith(
        [](auto& word, auto&) { return SaysAbsent(word) || IsOneOf(Words::kTimeout, word); });
    // Operations that give up all have the same latency.
    const bool are_measures =
        !is_code && survey
                        .WordsWith([](auto& word, auto&) {
                          return !word.empty() && !ParseDecimal(word).has_value();
                        })
                        .empty();
    const bool is_unlikely =
        (are_measures || ok.size() - ok.count("") > 1) && !is_named && telling.empty();
    if (survey.has_errors || is_unlikely) return {};
    return {ok};
  }
  std::vector<std::set<std::string>> sets;
  const auto positive = survey.WordsWith([&](auto& word, auto&) {
    return SaysOk(word) || IsOneOf(Words::kLikeOk, word) ||
           (is_named && IsOneOf(Words::kTrue, word));
  });
  const auto negative = survey.WordsWith([](auto& word, auto&) {
    return Matches("|00000|none", word) || IsOneOf(Words::kFalse, word);
  });
  const bool has_false =
      !survey.WordsWith([](auto& word, auto&) { return Matches("false|no", word); }).empty();
  if (survey.answer_words.size() == 1) {  // a read that returns a value has succeeded
    const bool is_flag =
        survey.words.size() == 2 && survey.words.contains("0") && survey.words.contains("1");
    const bool is_likely = !positive.empty() || has_false || is_flag ||
                           (survey.answers >= kEnoughAnswers && survey.is_interleaved) ||
                           (!passes && survey.words.size() <= kFewWords);
    const auto& use = survey.words.at(*survey.answer_words.begin());
    // Writes may have their own word for success, as in VALUE and STORED.
    const auto& [usual, of_usual] = *std::ranges::max_element(
        survey.words, {}, [](const auto& word) { return word.second.writes; });
    const bool has_own = !is_named && use.count == use.reads && of_usual.writes > 0 &&
                         positive.empty() && survey.words.size() <= kFewWords;
    if (is_named || (is_likely && (use.count > use.reads || has_own))) {
      std::set<std::string>& ok = sets.emplace_back(survey.answer_words);
      if (positive.contains(*ok.begin())) ok = positive;
      if (has_own) ok.insert(usual);
    }
  }
  if (sets.empty() && !positive.empty() && !NamesFailures(column)) {
    // A column that is false only where a read has no value says whether it found one.
    if (survey.answer_words.size() != 1 || !survey.words.contains("")) sets.push_back(positive);
  }
  if (survey.answer_words.size() != 1 && (has_false || NamesFailures(column)))
    sets.push_back(negative);
  // Any column of numbers has a 200 somewhere.
  std::erase_if(sets, [&](const std::set<std::string>& ok) {
    std::uint64_t answers = 0;
    for (const std::string& word : ok) answers += survey.words.at(word).answers;
    return !is_named &&
           (4 * answers < survey.answers || (answers == 0 && survey.words.size() > kFewWords));
  });
  if (sets.empty())
    sets.push_back(
        survey.WordsWith([](auto& word, auto&) { return !IsOneOf(Words::kTimeout, word); }));
  return sets;
}

}  // namespace

bool IsTable(const RecordedHistory& file) {
  return file.format == HistoryFormat::kCsv || file.format == HistoryFormat::kOperations;
}

std::vector<ColumnRole> RolesOfSkippedColumns(std::string_view text, const ReadOptions& options,
                                              const RecordedHistory& file, bool passes) {
  using enum ColumnMeaning;
  using linearizability::ModelKind;
  constexpr std::size_t kMaxColumns = 64;
  constexpr std::size_t kSample = 1 << 20;
  const RecordedHistory::Guesses& guesses = file.guesses;
  const bool is_sum = file.model == ModelKind::kCounter || file.model == ModelKind::kAccumulator;
  const bool lacks_keys = !guesses.has_keys && !passes;
  const bool has_failures = IsTable(file) && guesses.has_status;
  std::vector<ColumnRole> roles;
  std::vector<ColumnRole> statuses;
  double best_share = 0;
  for (std::size_t i = 0; i < std::min(guesses.columns.size(), kMaxColumns); ++i) {
    const std::string& column = guesses.columns[i];
    if (is_sum && IsOneOf(Words::kAmountName, column)) roles.push_back({column, kValue});
    if (!guesses.has_keys && IsOneOf(Words::kKeyName, column)) roles.push_back({column, kKey});
    // Events have a type, so only a telling name casts doubt on it.
    const bool may_hold_statuses = IsTable(file) || NamesStatuses(column);
    const bool keeps_values = lacks_keys || !guesses.has_answers;
    if (!keeps_values && !may_hold_statuses) continue;
    // Most columns are ruled out by the start of a long file.
    if (!keeps_values && text.size() > kSample &&
        SurveyOf(text.substr(0, text.rfind('\n', kSample)), options, column, false)
                .answer_words.size() > 2)
      continue;
    const Survey survey = SurveyOf(text, options, column, keeps_values);
    if (const double share = survey.ShareOfValues();
        !guesses.has_answers && (!passes || share == 1)) {
      roles.insert(share > best_share ? roles.begin() : roles.end(), {column, kOutput, share > 0});
      best_share = std::max(best_share, share);
    }
    if (lacks_keys && survey.HoldsKeys()) roles.push_back({column, kKey, true});
    if (IsTable(file) && survey.HoldsSwaps()) roles.push_back({column, kSwapped, true});
    if (!may_hold_statuses || survey.HoldsSwaps()) continue;
    for (const auto& ok : WordsForSuccess(survey, column, has_failures, passes)) {
      if (ok.empty() || ok.size() == survey.words.size()) continue;
      ColumnRole role = {column, has_failures ? kError : kStatus, false, ok};
      for (const auto& [word, use] : survey.words) {
        if (ok.contains(word)) continue;
        OpenWord& open = role.words[word] = use;
        open.answers = 0;
        open.may_be_info = true;
        open.may_be_fail = !has_failures && !IsOneOf(Words::kTimeout, column + " " + word) &&
                           !IsOneOf(Words::kAnswerLost, word);
      }
      statuses.push_back(std::move(role));
    }
  }
  roles.insert(roles.end(), statuses.begin(), statuses.end());
  return roles;
}

}  // namespace stampede::internal
