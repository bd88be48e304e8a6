#include "stampede/histories/ask/column_names.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/core/text/suggest.h"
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

Columns SampleColumns(std::string_view text, bool with_empty = false) {
  constexpr std::size_t kMaxColumns = 256;
  Columns columns;
  const auto count = [&](const std::string& column, const std::string& cell) {
    if ((cell.empty() && !with_empty) || column.empty() || columns.size() == kMaxColumns) return;
    Cells& cells = columns[column];
    ++cells.all;
    const bool is_steps = cell.starts_with("[[") || cell.starts_with("[{");
    cells.functions += is_steps || ParseFunction(cell).has_value() ? 1 : 0;
    cells.swaps += ParseFunction(cell) == linearizability::Function::kCas ? 1 : 0;
    cells.calls += Matches(kCallEvents, cell) ? 1 : 0;
    cells.returns += Matches(kReturnEvents, cell) ? 1 : 0;
    const auto time = ReadTime(Datum::Text(cell));
    if (!time.ok()) return;
    if (cells.times++ == 0) cells.first = *time;
    cells.sum += AsNumber(*time);
  };
  std::string copy;
  text = PlainText(text, copy).value_or("");
  const auto unwrapped = Unwrapped(text);
  SampleJson(unwrapped.has_value() ? *unwrapped : text, count);
  if (columns.empty()) SampleCsv(text, count);
  return columns;
}

}  // namespace

Inquiry AskAboutColumns(std::string_view text, const ReadOptions& options) {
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
  bool is_lone_time = false;
  if (has(kEvent)) {
    suggest(kTime, "*time*|ts*|t|t_*|at", is_time);
    suggest(kId, "id|*op*id|*req*id|*call*id|seq", is_argument);
  } else {
    suggest(kCall, "*start*|*begin*|*call*|*invo*|*sent*|t0", is_time);
    if (!has(kDuration))
      suggest(kReturn, "end*|*_end*|*finish*|*return*|*complet*|*stop*|*done*|t1", is_time);
    if (!has(kCall) || !has(kReturn))
      suggest(kDuration, "*latenc*|*elapsed*|*dur*|*took*|rtt*", is_time);
    is_lone_time = !has(kCall) && !has(kReturn);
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
  if (found.empty()) return {};
  suggest(kKey, "*key*", is_argument);
  suggest(kClient, "*client*|*thread*|*worker*|*session*|who", is_argument);
  Inquiry inquiry = {{"These columns have no default meaning. They look like this:"},
                     {{{}, options}}};
  inquiry.answers[0].options.columns.insert(found.begin(), found.end());
  for (const auto& [column, meaning] : found) {
    inquiry.questions[0] += "\n  '" + column + "': " + std::string(EnumName(meaning));
    if (meaning != kCall || !is_lone_time) continue;
    inquiry.questions[0] += " or return";
    inquiry.answers.push_back(
        {{"'" + column + "' is when the call started"}, inquiry.answers[0].options});
    inquiry.answers[0].assumes = {"'" + column + "' is when the call returned"};
    inquiry.answers[0].options.columns[column] = kReturn;
  }
  return inquiry;
}

Inquiry AskAboutUnits(std::string_view text, const ReadOptions& options) {
  const Columns columns = SampleColumns(text);
  const auto* const call = ColumnFor(CallField::kCall, columns, options);
  const auto* const time = call != nullptr ? call : ColumnFor(CallField::kReturn, columns, options);
  const auto* const duration = ColumnFor(CallField::kDuration, columns, options);
  if (time == nullptr || duration == nullptr) return {};
  const bool knows_time = NanosOf(time->first, options.time_unit, time->second.first) > 0;
  const bool knows_duration = NanosOf(duration->first, options.duration_unit) > 0;
  if (knows_time && knows_duration) return {};
  Inquiry inquiry = {{"The verdict depends on units, which may be s, ms, us or ns."}};
  for (const std::string unit : {"ns", "us", "ms", "s"}) {
    const std::string& column = (knows_time ? duration : time)->first;
    ReadOptions& its =
        inquiry.answers.emplace_back(Answer{{absl::StrCat("'", column, "' is in ", unit)}, options})
            .options;
    (knows_time ? its.duration_unit : its.time_unit) = "_" + unit;
    if (!knows_time)
      its.columns[column] = time == call ? ColumnMeaning::kCall : ColumnMeaning::kReturn;
  }
  return inquiry;
}

bool HasColumnFor(ColumnMeaning meaning, std::string_view text, const ReadOptions& options) {
  return ColumnFor(*CallFieldOf(meaning), SampleColumns(text, true), options) != nullptr;
}

std::vector<std::string> UnknownColumns(std::string_view text, const ReadOptions& options) {
  std::vector<std::string> names, warnings;
  for (const auto& column : SampleColumns(options.columns.empty() ? "" : text, true))
    names.push_back(column.first);
  for (const auto& named : options.columns) {
    const std::string& column = named.first;
    const auto is_it = [&](const std::string& name) {
      return Matches("*." + column + ".*", "." + name + ".");
    };
    // A key may first appear after the sample.
    const std::string key = column.substr(column.rfind('.') + 1);
    const bool is_late =
        std::ranges::none_of(names, [&](auto& name) { return name.ends_with(key); }) &&
        (text.find('"' + key + "\":") != text.npos || text.find(':' + key + ' ') != text.npos);
    if (!is_late && column != "NAME" && std::ranges::none_of(names, is_it))
      warnings.push_back("--column: the file has no column '" + column + "'" +
                         (names.empty() ? "" : Suggestion(column, names)));
  }
  return warnings;
}

bool HasColumnsOfHistory(std::string_view text) {
  int columns = 0, rows = 0, functions = 0, times = 0, events = 0;
  for (const auto& [name, cells] : SampleColumns(text)) {
    ++columns;
    rows = std::max(rows, cells.all);
    functions += 2 * cells.functions > cells.all ? 1 : 0;
    times += 2 * cells.times > cells.all ? 1 : 0;
    events += cells.calls > 0 && cells.calls < cells.all ? 1 : 0;
  }
  const bool is_tiny = columns < 5 && rows < 3;  // such as settings or totals
  return functions > 0 && ((times >= 2 && !is_tiny) || events > 0);
}

bool MayBeHistory(std::string_view text, const ReadOptions& options) {
  if (LooksLikeHistory(text)) return true;
  ReadOptions named = options;
  for (const auto ask : {AskAboutColumns, AskAboutUnits, AskAboutUnits}) {
    if (const Inquiry inquiry = ask(text, named); !inquiry.answers.empty())
      named = inquiry.answers[0].options;
  }
  named.assumed.emplace();
  const auto take = [](const Record&, PassedOver&) { return absl::OkStatus(); };
  return !named.columns.empty() && ReadRecords(
                                       text, named, [](const InitialValue&) {}, take)
                                       .ok();
}

}  // namespace stampede::internal
