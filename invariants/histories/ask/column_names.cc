#include "stampede/histories/ask/column_names.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "stampede/core/internal/plain_text.h"
#include "stampede/histories/read/call_rows.h"
#include "stampede/histories/read/defaults.h"
#include "stampede/histories/read/elements.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/readers.h"

namespace stampede::internal {
namespace {

// How many cells of a column are not empty, and how many are of each kind.
struct Cells {
  int all = 0;
  int functions = 0;
  int swaps = 0;
  int calls = 0;
  int returns = 0;
  int times = 0;
};

std::map<std::string, Cells> SampleColumns(std::string_view text) {
  constexpr std::size_t kMaxColumns = 256;
  std::map<std::string, Cells> columns;
  const auto count = [&](const std::string& column, const std::string& cell) {
    if (cell.empty() || column.empty() || columns.size() == kMaxColumns) return;
    Cells& cells = columns[column];
    ++cells.all;
    cells.functions += ParseFunction(cell).has_value() ? 1 : 0;
    cells.swaps += ParseFunction(cell) == linearizability::Function::kCas ? 1 : 0;
    cells.calls += Matches(kCallEvents, cell) ? 1 : 0;
    cells.returns += Matches(kReturnEvents, cell) ? 1 : 0;
    cells.times += ReadTime(Datum::Text(cell)).ok() ? 1 : 0;
  };
  std::string copy;
  text = PlainText(text, copy).value_or("");
  const auto unwrapped = Unwrapped(text);
  SampleJson(unwrapped.has_value() ? *unwrapped : text, count);
  if (columns.empty()) SampleCsv(text, count);
  return columns;
}

}  // namespace

decltype(ReadOptions::columns) SuggestColumns(std::string_view text, const ReadOptions& options) {
  using enum ColumnMeaning;
  const std::map<std::string, Cells> columns = SampleColumns(text);
  if (columns.contains("process") && columns.contains("type") && columns.contains("f"))
    return {};  // events with their own names
  std::set<std::optional<CallField>> present;
  std::map<std::string, Cells> unknown;
  for (const auto& [name, cells] : columns) {
    const bool is_named = MeaningOf(name, options).has_value();
    const std::string inner = name.substr(name.rfind('.') + 1);
    const bool is_input = Matches("input.*|args.value", name) && !is_named;
    const auto field = is_input && Matches("type|kind", inner)
                           ? CallField::kFunction
                           : CallFieldOf(is_input ? inner : name, options);
    present.insert(field);
    // `type` is a status by default, but may hold operations or events.
    if (!is_named && (!field.has_value() || field == CallField::kStatus)) unknown[name] = cells;
  }
  decltype(ReadOptions::columns) found;
  const auto has = [&](ColumnMeaning meaning) { return present.contains(CallFieldOf(meaning)); };
  const auto suggest = [&](ColumnMeaning meaning, std::string_view names, auto fits) {
    const auto column = std::ranges::find_if(unknown, [&](const auto& one) {
      return Matches(names, one.first.substr(one.first.rfind('.') + 1)) && fits(one);
    });
    if (has(meaning) || column == unknown.end()) return;
    present.insert(CallFieldOf(meaning));
    found[column->first] = meaning;
    unknown.erase(column);
  };
  const auto is_time = [](const auto& one) { return 2 * one.second.times > one.second.all; };
  const auto is_argument = [](const auto& one) {
    return !Matches("*output*|*result*|*resp*|*reply*", one.first);
  };
  suggest(kOp, "**", [](const auto& one) { return 2 * one.second.functions > one.second.all; });
  if (!has(kOp)) return {};
  if (!has(kReturn) && !has(kDuration)) {
    suggest(kEvent, "**", [](const auto& one) {
      return one.second.calls > 0 &&
             (one.second.returns > 0 || 2 * one.second.calls >= one.second.all) &&
             one.second.calls < one.second.all;
    });
  }
  if (has(kEvent)) {
    suggest(kTime, "*time*|ts*|t|t_*|at", is_time);
    suggest(kId, "id|*op*id|*req*id|*call*id|seq", is_argument);
  } else {
    suggest(kCall, "*start*|*begin*|*call*|*invo*|*sent*|t0", is_time);
    if (!has(kDuration))
      suggest(kReturn, "end*|*_end*|*finish*|*return*|*complet*|*stop*|*done*|t1", is_time);
    if (!has(kCall) || !has(kReturn))
      suggest(kDuration, "*latenc*|*elapsed*|*dur*|*took*|rtt*", is_time);
    if (!has(kReturn) || !has(kDuration)) suggest(kCall, "*time*|ts*|t|t_*|at", is_time);
  }
  if (std::ranges::any_of(columns, [](const auto& one) { return one.second.swaps > 0; })) {
    suggest(kFrom, "*old*|*expect*|*prev*|*from*|*compare*", is_argument);
    if (has(kFrom)) suggest(kTo, "new*|to_*", is_argument);
  }
  suggest(kValue, "*val*|data|payload|body", is_argument);
  if (found.empty()) return found;
  suggest(kKey, "*key*", is_argument);
  suggest(kClient, "*client*|*thread*|*worker*|*session*|who", is_argument);
  return found;
}

bool MayBeHistory(std::string_view text, const ReadOptions& options) {
  if (LooksLikeHistory(text)) return true;
  ReadOptions named = options;
  named.columns.merge(SuggestColumns(text, options));
  named.assumed.emplace();
  const auto take = [](const Record&, PassedOver&) { return absl::OkStatus(); };
  return !named.columns.empty() && ReadRecords(
                                       text, named, [](const InitialValue&) {}, take)
                                       .ok();
}

}  // namespace stampede::internal
