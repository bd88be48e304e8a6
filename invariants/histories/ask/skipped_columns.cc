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

bool NamesStatuses(std::string_view column) {
  column.remove_prefix(column.rfind('.') + 1);
  const auto has = [column](std::string_view prefix) {
    return SameWord(column.substr(0, prefix.size()), prefix) &&
           Resembles(Words::kStatusName, column.substr(prefix.size()));
  };
  return std::ranges::any_of(std::array{"", "is", "has", "was", "tx", "txn", "transaction"}, has) &&
         !Resembles(Words::kNoFailureName, column);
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
    if (reads ? HasAnswer(end) && CellText(&end.value) != "0"
              : ReadsValue(end.value) || ReadsValue(call.value)) {
      ++use.answers;
      ++answers;
      answer_words.insert(word);
      if (reads && keeps_values) answered.emplace_back(CellText(&end.value), word);
    }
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
  // Whether compare-and-sets have a flag here, and it is false for one that counts as ok.
  bool MayHoldSwaps() const {
    const auto has = [this](const auto& holds) { return !WordsWith(holds).empty(); };
    const auto is_true = [](auto& word) { return IsOneOf(Words::kTrue, word); };
    return has([&](auto& word, auto& use) { return use.ok_swaps > 0 && !is_true(word); }) &&
           has([](auto& word, auto& use) { return use.swaps > 0 && !word.empty(); }) &&
           !has([&](auto& word, auto&) {
             return !word.empty() && !is_true(word) && !IsOneOf(Words::kFalse, word);
           });
  }

  bool keeps_values = false;
  std::map<std::string, Use> words = {};
  std::set<std::string> answer_words = {};  // of reads with a value
  std::uint64_t answers = 0;
  bool has_errors = false;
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

// The words that may mean success, if the column says how operations ended. A read that
// returns a value has succeeded, and so has some write.
std::set<std::string> WordsForSuccess(const Survey& survey, const std::string& column,
                                      bool has_failures) {
  constexpr std::size_t kFewWords = 8;
  const auto numbers = survey.WordsWith(
      [](auto& word, auto&) { return word.empty() || ParseDecimal(word).has_value(); });
  const auto repeated = survey.WordsWith([](auto&, auto& use) { return use.count > 1; });
  // Ids and latencies differ from row to row. So do error texts, but not in successful rows.
  const bool is_named = NamesStatuses(column);
  if ((repeated.empty() && numbers.size() == survey.words.size() && !is_named) ||
      survey.words.empty() ||
      (survey.words.size() > kFewWords && survey.answer_words.size() != 1 && !is_named))
    return {};
  std::set<std::string> ok =
      survey.WordsWith([](auto& word, auto& use) { return use.answers > 0 || SaysOk(word); });
  if (survey.WordsWith([&](auto& word, auto& use) { return ok.contains(word) && use.writes > 0; })
          .empty())
    ok.insert(std::ranges::max_element(survey.words, {}, [](auto& one) {
                return one.second.writes;
              })->first);
  if (!has_failures) return ok;
  // The column may give the reason for a failure, or tell of failures that the status omits.
  ok.merge(survey.WordsWith([](auto& word, auto&) { return word.empty(); }));
  auto known = survey.WordsWith([](auto& word, auto& use) { return use.ok > 0 || word.empty(); });
  if (survey.has_errors && std::ranges::includes(ok, known)) return {};
  return ok;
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
    if (IsTable(file) && survey.MayHoldSwaps() && !NamesColumn(options, kSwapped)) {
      const bool is_only_of_swaps = survey
                                        .WordsWith([](auto& word, auto& use) {
                                          return !word.empty() && use.swaps < use.count;
                                        })
                                        .empty();
      roles.push_back({column, kSwapped, is_only_of_swaps});
      if (is_only_of_swaps) continue;
    }
    const std::set<std::string> ok = WordsForSuccess(survey, column, has_failures);
    if (!may_hold_statuses || ok.empty() || ok.size() == survey.words.size()) continue;
    ColumnRole& role = statuses.emplace_back(
        ColumnRole{column, has_failures && !survey.has_errors ? kError : kStatus, false, ok});
    for (const auto& [word, use] : survey.words) {
      if (ok.contains(word)) continue;
      OpenWord& open = role.words[word] = use;
      open.may_be_info = true;
      open.may_be_fail = use.ok > 0 && !IsOneOf(Words::kTimeout, column + " " + word) &&
                         !IsOneOf(Words::kAnswerLost, word);
    }
  }
  roles.insert(roles.end(), statuses.begin(), statuses.end());
  return roles;
}

}  // namespace stampede::internal
