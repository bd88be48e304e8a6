#include "stampede/histories/ask/skipped_columns.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "stampede/histories/ask/column_names.h"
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

bool IsNamedLikeStatus(std::string_view column) {
  return NamesStatuses(column) || Matches("*code|http*", column);
}

// Where an operation was served says neither how it ended, nor which object it was about.
bool NamesServers(std::string_view column) {
  return Matches(
             "*server*|*node*|*host*|*replica*|*endpoint*|*instance*|*peer*|*leader*|*region*|*"
             "zone*",
             column) &&
         !IsNamedLikeStatus(column) && !Matches("*error*|*status*|*result*", column);
}

// These are a part of the key, if the system has more than one of them.
bool NamesKeySpace(std::string_view column) {
  return Matches("*bucket*|*namespace*|*keyspace*|*tenant*|*collection*|*database*|db|ns",
                 column.substr(column.rfind('.') + 1));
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
      is_answer = is_answer && !word.empty() && word == CellText(&end.value);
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
  bool Has(const auto& holds) const { return !WordsWith(holds).empty(); }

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
  // Whether so many tenths of the reads return a value that was written with the same cell.
  bool HoldsKeys(std::uint64_t tenths) const {
    const auto same = std::ranges::count_if(answered, [this](const auto& answer) {
      const auto found = written.find(answer.first);
      return found != written.end() && found->second.contains(answer.second);
    });
    return answer_words.size() > 1 && 10 * static_cast<std::uint64_t>(same) >= tenths * answers;
  }
  // Whether compare-and-sets have a flag here, and it is false for one that counts as ok.
  bool MayHoldSwaps() const {
    return Has([](auto& word, auto& use) { return use.ok_swaps > 0 && !IsTrue(word); }) &&
           Has([](auto& word, auto& use) { return use.swaps > 0 && !word.empty(); }) && IsFlag();
  }
  bool HasWordsOfStatuses() const {
    return IsFlag() || Has([](auto& word, auto&) {
             return !word.empty() &&
                    (OutcomeOf(word).has_value() || IsOneOf(Words::kTimeout, word));
           });
  }
  static bool IsTrue(const std::string& word) { return IsOneOf(Words::kTrue, word); }
  bool IsFlag() const {
    return !Has([](auto& word, auto&) {
      return !word.empty() && !IsTrue(word) && !IsOneOf(Words::kFalse, word);
    });
  }

  bool keeps_values = false;
  std::map<std::string, Use> words = {};
  std::set<std::string> answer_words = {};  // of reads with a value
  std::uint64_t answers = 0;
  bool has_errors = false;
  bool is_answer = true;                                      // each read has returned its cell
  std::map<std::string, std::set<std::string>> written = {};  // cells by value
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
// returns a value has succeeded, and so has, most likely, some write.
std::set<std::string> WordsForSuccess(const Survey& survey, const std::string& column) {
  constexpr std::size_t kFew = 8;
  // Ids and latencies differ from row to row. So do error texts, but not in successful rows.
  const bool has_text =
      survey.Has([](auto& word, auto&) { return !word.empty() && !ParseDecimal(word); });
  const bool is_steady = survey.answer_words.size() == 1 || survey.words.size() <= kFew;
  const bool is_named = IsNamedLikeStatus(column);
  if (survey.words.empty() || (!is_named && !survey.IsFlag() &&
                               (!is_steady || (!has_text && survey.answers < kFew) ||
                                (survey.is_answer && survey.answers > 0))))
    return {};
  auto ok = survey.WordsWith([](auto& word, auto& use) { return use.answers > 0 || SaysOk(word); });
  const std::string& usual = std::ranges::max_element(survey.words, {}, [](auto& one) {
                               return one.second.writes;
                             })->first;
  const bool may_all_fail = IsOneOf(Words::kFail, usual) ||
                            (NamesStatuses(column) && ok.size() + 1 == survey.words.size());
  if (!survey.Has([&](auto& word, auto& use) { return ok.contains(word) && use.writes > 0; }) &&
      (ok.empty() || !may_all_fail))
    ok.insert(usual);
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
  const bool has_status = has_failures || (IsTable(file) && HasColumnFor(kStatus, text, options));
  std::vector<ColumnRole> roles;
  std::vector<ColumnRole> statuses;
  double best_share = 0;
  for (std::size_t i = 0; i < std::min(guesses.columns.size(), kMaxColumns); ++i) {
    const std::string& column = guesses.columns[i];
    if (is_sum && IsOneOf(Words::kAmountName, column)) roles.push_back({column, kValue});
    if (!guesses.has_keys && IsOneOf(Words::kKeyName, column)) roles.push_back({column, kKey});
    // Events have a type, so only a telling name casts doubt on it.
    const bool may_hold_statuses = IsTable(file) || NamesStatuses(column);
    const bool keeps_values = !passes || NamesKeySpace(column) || !guesses.has_answers;
    if (!keeps_values && !may_hold_statuses) continue;
    // Most columns are ruled out by the start of a long file.
    if (!keeps_values && text.size() > kSample &&
        SurveyOf(text.substr(0, text.find_last_of("\r\n", kSample)), options, column, false)
                .answer_words.size() > 2)
      continue;
    const Survey survey = SurveyOf(text, options, column, keeps_values);
    if (const double share = survey.ShareOfValues();
        !guesses.has_answers && (!passes || share == 1)) {
      roles.insert(share > best_share ? roles.begin() : roles.end(), {column, kOutput, share > 0});
      best_share = std::max(best_share, share);
      if (share > 0) continue;
    }
    if (lacks_keys && survey.HoldsKeys(9)) roles.push_back({column, kKey, true});
    const bool may_be_key_part = IsOneOf(Words::kKeyName, column.substr(column.rfind('.') + 1)) ||
                                 (!NamesServers(column) && survey.HoldsKeys(10));
    if (guesses.has_keys && survey.words.size() > 1 &&
        (NamesKeySpace(column) || (!passes && may_be_key_part)))
      roles.push_back({column, kKey});
    if (IsTable(file) && survey.MayHoldSwaps() && !NamesColumn(options, kSwapped)) {
      const bool is_only_of_swaps =
          !survey.Has([](auto& word, auto& use) { return !word.empty() && use.swaps < use.count; });
      roles.push_back({column, kSwapped, is_only_of_swaps});
      if (is_only_of_swaps) continue;
    }
    if (!survey.HasWordsOfStatuses() &&
        ((has_status && NamesServers(column)) || NamesKeySpace(column) ||
         (passes && survey.answer_words.size() > 1 && !IsNamedLikeStatus(column))))
      continue;
    std::set<std::string> ok = WordsForSuccess(survey, column);
    if (has_failures && !ok.empty() && survey.words.contains("")) ok.insert("");
    if (!may_hold_statuses || ok.empty() || ok.size() == survey.words.size()) continue;
    // It may replace the error column only if it tells of all failures, and of nothing else.
    const bool is_error =
        has_failures && !survey.has_errors && !survey.Has([&](auto& word, auto& use) {
          return use.ok != (ok.contains(word) ? use.count : 0);
        });
    const bool is_detail = !is_error && has_status;
    ColumnRole& role = statuses.emplace_back(
        is_detail ? ColumnRole{column, kDetail}
                  : ColumnRole{column, is_error ? kError : kStatus, false, ok});
    const std::string prefix = is_detail ? column.substr(column.rfind('.') + 1) + ":" : "";
    for (const auto& [word, use] : survey.words) {
      if (ok.contains(word)) continue;
      OpenWord& open = role.words[prefix + word] = use;
      open.may_be_info = true;
      open.may_be_fail = (use.ok > 0 || (is_error && survey.words.size() > ok.size() + 1)) &&
                         !IsOneOf(Words::kTimeout, column + " " + word) &&
                         !IsOneOf(Words::kAnswerLost, word);
    }
  }
  roles.insert(roles.end(), statuses.begin(), statuses.end());
  return roles;
}

}  // namespace stampede::internal
