#include "stampede/histories/ask/column_names.h"

#include <algorithm>
#include <array>
#include <cmath>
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
  // Of the times:
  RecordTime first = {};
  long double sum = 0;
  long double span = 0;  // the largest distance from the first
  std::set<std::string> distinct = {};

  long double mean() const { return sum / std::max(times, 1); }
};

long double AsNumber(const RecordTime& time) {
  return static_cast<long double>(time.whole) + static_cast<long double>(time.fraction) / 1e18L;
}

using Columns = std::map<std::string, Cells>;

const Columns::value_type* ColumnFor(CallField field, const Columns& columns,
                                     const ReadOptions& options) {
  const auto found = std::ranges::find_if(
      columns, [&](const auto& one) { return CallFieldOf(one.first, options) == field; });
  return found == columns.end() ? nullptr : &*found;
}

Columns SampleColumns(std::string_view text) {
  constexpr std::size_t kMaxColumns = 256;
  Columns columns;
  const auto count = [&](const std::string& column, const std::string& cell) {
    if (cell.empty() || column.empty() || columns.size() == kMaxColumns) return;
    Cells& cells = columns[column];
    ++cells.all;
    const bool is_steps = cell.starts_with("[[") || cell.starts_with("[{");
    cells.functions += is_steps || ParseFunction(cell).has_value() ? 1 : 0;
    cells.swaps += ParseFunction(cell) == linearizability::Function::kCas ? 1 : 0;
    cells.calls += Matches(kCallEvents, cell) ? 1 : 0;
    cells.returns += Matches(kReturnEvents, cell) ? 1 : 0;
    cells.distinct.insert(cell.substr(0, kShownOfWord));
    const auto time = ReadTime(Datum::Text(cell));
    if (!time.ok()) return;
    if (cells.times++ == 0) cells.first = *time;
    cells.sum += AsNumber(*time);
    cells.span = std::max(cells.span, std::abs(AsNumber(*time) - AsNumber(cells.first)));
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
  const Columns columns = SampleColumns(text);
  if (columns.contains("process") && columns.contains("type") && columns.contains("f"))
    return {};  // events with their own names
  std::set<std::optional<CallField>> present;
  Columns unknown;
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
    // Another time is later than the call, and a duration is far smaller.
    if (const auto* call = ColumnFor(CallField::kCall, columns, options);
        call != nullptr && !has(kReturn) && !has(kDuration)) {
      suggest(kDuration, "*time*", [&](const auto& one) {
        return is_time(one) && 2 * one.second.mean() < call->second.mean();
      });
    }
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

std::string SuggestUnits(std::string_view text, ReadOptions& options) {
  constexpr std::array<std::string_view, 4> kUnits = {"_s", "_ms", "_us", "_ns"};
  constexpr std::size_t kManyClients = 32;
  const Columns columns = SampleColumns(text);
  const auto* const call = ColumnFor(CallField::kCall, columns, options);
  const auto* const time = call != nullptr ? call : ColumnFor(CallField::kReturn, columns, options);
  const auto* const duration = ColumnFor(CallField::kDuration, columns, options);
  const auto* const client = ColumnFor(CallField::kClient, columns, options);
  if (time == nullptr || duration == nullptr) return "";
  const auto of_time = [&](std::string_view unit) {
    return static_cast<long double>(NanosOf(time->first, unit, time->second.first));
  };
  const auto of_duration = [&](std::string_view unit) {
    return static_cast<long double>(NanosOf(duration->first, unit));
  };
  const bool knows_time = of_time(options.time_unit) > 0;
  const bool knows_duration = of_duration(options.duration_unit) > 0;
  if (knows_time && knows_duration) return "";
  // The guess makes operations as long as is plausible: they take less than a second on average,
  // and each client runs about one at a time.
  const auto clients =
      static_cast<long double>(client != nullptr ? client->second.distinct.size() : kManyClients);
  const auto fits = [&] {
    const long double unit = of_duration(options.duration_unit);
    return (knows_duration || duration->second.mean() * unit < 1e9L) &&
           duration->second.sum * unit <=
               4 * clients * time->second.span * of_time(options.time_unit);
  };
  for (std::size_t i = 0; i < kUnits.size() * kUnits.size(); ++i) {
    if (!knows_duration) options.duration_unit = kUnits[i / kUnits.size()];
    if (!knows_time) options.time_unit = kUnits[kUnits.size() - 1 - i % kUnits.size()];
    if (fits()) break;
  }
  std::string question =
      "The verdict depends on units, which may be s, ms, us or ns. They look like this:";
  if (!knows_time) {
    options.columns[time->first] = time == call ? ColumnMeaning::kCall : ColumnMeaning::kReturn;
    question += "\n  '" + time->first + "': " + options.time_unit.substr(1);
  }
  if (!knows_duration)
    question += "\n  '" + duration->first + "': " + options.duration_unit.substr(1);
  return question;
}

bool MayBeHistory(std::string_view text, const ReadOptions& options) {
  if (LooksLikeHistory(text)) return true;
  ReadOptions named = options;
  named.columns.merge(SuggestColumns(text, options));
  SuggestUnits(text, named);
  named.assumed.emplace();
  const auto take = [](const Record&, PassedOver&) { return absl::OkStatus(); };
  return !named.columns.empty() && ReadRecords(
                                       text, named, [](const InitialValue&) {}, take)
                                       .ok();
}

}  // namespace stampede::internal
