#include "stampede/isolation/reader.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/recorded_call.h"
#include "stampede/histories/read/transactions.h"

namespace stampede::isolation {
namespace {

using linearizability::Function;

constexpr std::string_view kForm = "a transaction, [[F, KEY, VALUE], ...]";
constexpr char kOneOperation[] =
    "a transaction must be one operation 'txn' with all its steps, [[F, KEY, VALUE], ...]";
constexpr char kOnlyKey[] = "the object";

bool IsAnyOf(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view one) { return SameWord(word, one); });
}

bool SaysFailed(const Datum& answer) {
  return answer.AsBool() == false || !OrNil(answer.Find("error")).is_nil() ||
         IsAnyOf(answer.text,
                 {"fail", "failed", "error", "abort", "aborted", "conflict", "timeout"});
}

class Reader {
 public:
  explicit Reader(const InitialValue& initial) {
    if (initial.kind == InitialValue::Kind::kNumber)
      history_.initial = ValueOf(Datum::Number(initial.number));
    if (initial.kind == InitialValue::Kind::kText)
      history_.initial = ValueOf(Datum::Text(initial.text));
  }

  absl::Status Add(const Record& record, PassedOver& passed_over) {
    if (record.nemesis) {
      Count("lines of the nemesis", passed_over);
      return absl::OkStatus();
    }
    // A table has one operation on each line, and may overlap those of a process.
    Open& thread = open_[record.call == 0 ? record.process : "#" + std::to_string(record.call)];
    Index& open = thread.transaction;
    const bool invokes = SameWord(record.type, "invoke");
    const bool is_ok = SameWord(record.type, "ok");
    const bool fails = SameWord(record.type, "fail");
    if (!invokes && !is_ok && !fails && !SameWord(record.type, "info"))
      return Expected("invoke, ok, fail or info", record.type, "/type: ");
    if (invokes && open != kNone) {
      return absl::InvalidArgumentError("the process has yet to end its transaction of line " +
                                        std::to_string(history_.transactions[open].begin_line));
    }
    if (open == kNone) {
      if (record.value.is_nil() && !SameWord(record.function, "txn") &&
          !FunctionOf(record.function)) {
        // Without these the history would be another one.
        if (IsAnyOf(record.function, {"begin", "commit", "abort", "rollback"}))
          return absl::InvalidArgumentError(kOneOperation);
        if (record.has_key || ParseFunction(record.function).has_value())
          return Expected("txn, read, write or append", record.function, "/f: ");
        Count("operations '" + record.function.substr(0, 64) + "' without a value", passed_over);
        return absl::OkStatus();
      }
      has_txn_ |= SameWord(record.function, "txn") || IsSteps(record.value);
      // Elle also takes histories that have only the ends of transactions.
      if (history_.transactions.empty()) history_.has_real_time = invokes;
      if (invokes != history_.has_real_time)
        return absl::InvalidArgumentError(invokes ? "an invocation, though earlier answers had none"
                                                  : "an answer without an invocation");
      if (absl::Status status = Begin(record, thread); !status.ok() || invokes) return status;
    }
    const Index ended = std::exchange(open, kNone);
    if (record.call != 0) spans_[ended].end = record.time;
    history_.End(ended,
                 is_ok   ? Transaction::End::kCommitted
                 : fails ? Transaction::End::kAborted
                         : Transaction::End::kUnknown,
                 record.line);
    const Datum row_value = std::exchange(thread.row_value, {});
    if (!is_ok) return absl::OkStatus();
    const Transaction& invoked = history_.transactions[ended];
    if (record.has_value || row_value.is_nil()) return Answer(record, thread, invoked);
    Record answer = record;
    answer.value = row_value;
    return Answer(answer, thread, invoked, /*is_row_value=*/true);
  }

  bool has_plain() const { return has_plain_; }

  absl::StatusOr<Recorded> Finish(RecordedHistory file) {
    history_.has_lists = has_lists_.value_or(!history_.initial.has_value());
    if (history_.has_lists && history_.initial.has_value())
      return absl::InvalidArgumentError("lists are empty at first, and have no initial value");
    if (row_values_answer_ == false)
      return NoColumnFor("what transactions have read", ColumnMeaning::kOutput,
                         file.guesses.columns);
    if (sessions_.empty() && history_.transactions.size() > 1)
      file.notes.emplace_back("no process is named, so the order of sessions is not checked");
    if (const std::size_t overlaps = OrderTies(); overlaps > 0) {
      file.notes.push_back(
          "transactions that overlap in one process have no order in its session (" +
          std::to_string(overlaps) + ")");
    }
    file.guesses.has_keys = history_.keys != std::vector<std::string>{kOnlyKey};
    file.guesses.has_answers = std::ranges::any_of(
        history_.steps, [](const Step& one) { return !one.writes && one.size > 0; });
    return Recorded{std::move(history_), std::move(file), has_txn_};
  }

 private:
  // What a process has invoked last.
  struct Open {
    Index transaction = kNone;
    // Of an operation that has no list of steps. Its answer need not repeat these.
    std::optional<Function> function;
    std::optional<std::string> key;
    Datum row_value;  // the steps of a table's row, which has its reads there if it has no output
  };
  struct Span {
    RecordTime begin;
    RecordTime end;
  };
  struct Given {
    Function function;
    Index key;
    const Datum* value;
  };

  static std::optional<Function> FunctionOf(std::string_view name) {
    if (name == "r") return Function::kRead;
    if (name == "append") return Function::kAppend;
    const auto function = ParseFunction(name);
    const bool is_step = function == Function::kRead || function == Function::kWrite ||
                         function == Function::kAppend;
    return is_step ? function : std::nullopt;
  }
  static Index NumberOf(std::string name, ByName<Index>& numbers, std::vector<std::string>& names) {
    const auto [known, is_new] = numbers.try_emplace(name, static_cast<Index>(names.size()));
    if (is_new) names.push_back(std::move(name));
    return known->second;
  }
  Index KeyOf(std::string name) { return NumberOf(std::move(name), keys_, history_.keys); }
  Value ValueOf(const Datum& datum) {
    if (datum.is_number() && datum.number > kFirstText + kNone) return datum.number;
    return kFirstText + NumberOf(SortedText(datum), texts_, history_.texts);
  }
  absl::Status NoteLists(bool has_lists) {
    if (has_lists_.value_or(has_lists) != has_lists)
      return absl::InvalidArgumentError("the history has both lists and registers");
    has_lists_ = has_lists;
    return absl::OkStatus();
  }

  // With a coarse clock, a transaction often begins at the time when the last one of its process
  // ends. It follows that one, unless the process also runs transactions at once. Returns how many
  // transactions still overlap the one before them.
  std::size_t OrderTies() {
    std::vector<Index> latest(history_.sessions.size(), kNone);
    std::vector<bool> is_parallel(history_.sessions.size());
    std::vector<std::pair<Index, Index>> pairs;
    for (Index i = 0; i < spans_.size(); ++i) {
      const Transaction& one = history_.transactions[i];
      if (one.end != Transaction::End::kCommitted) continue;
      const Index last = std::exchange(latest[one.session], i);
      if (last == kNone || history_.transactions[last].commit < one.commits_before) continue;
      pairs.emplace_back(last, i);
      if (spans_[i].begin < spans_[last].end && spans_[last].begin < spans_[i].end)
        is_parallel[one.session] = true;
    }
    std::size_t overlaps = 0;
    for (const auto& [last, next] : pairs) {
      Transaction& one = history_.transactions[next];
      if (!is_parallel[one.session] && spans_[last].begin < spans_[next].end) {
        one.follows = last;
      } else {
        ++overlaps;
      }
    }
    return overlaps;
  }

  static bool IsSteps(const Datum& value) {
    return value.is_list() && !value.items.empty() && value.items.back().is_list();
  }

  // The steps are [[F KEY VALUE] ...], or [OBJECT STEPS] as in jepsen.independent. A plain read,
  // write or append is a transaction too: of its key, or of those in {KEY: VALUE, ...}.
  absl::Status Parse(const Record& record, const Open& open) {
    given_.clear();
    const Datum& value = record.value;
    if (open.function.has_value() && !open.key.has_value() && value.is_map()) {
      for (std::size_t i = 0; i + 1 < value.items.size(); i += 2)
        given_.push_back({*open.function, KeyOf(NameOf(value.items[i])), &value.items[i + 1]});
      std::ranges::sort(given_, {}, &Given::key);
      return absl::OkStatus();
    }
    if (open.function.has_value()) {
      const std::string key = record.has_key ? record.key : open.key.value_or(kOnlyKey);
      given_.push_back({*open.function, KeyOf(key), &value});
      return absl::OkStatus();
    }
    if (!value.is_list()) return Expected(kForm, ShowDatum(value), "/value: ");
    const bool has_object =
        value.items.size() == 2 && !value.items[0].is_list() && value.items[1].is_list();
    const std::string object = has_object       ? PrefixOfObject(NameOf(value.items[0]))
                               : record.has_key ? PrefixOfObject(record.key)
                                                : "";
    for (const Datum& step : has_object ? value.items[1].items : value.items) {
      const std::vector<Datum>& parts = step.items;
      if (!step.is_list() || parts.size() < 2 || parts.size() > 3 || !parts[0].is_word())
        return Expected(kForm, ShowDatum(value), "/value: ");
      const auto function = FunctionOf(parts[0].text);
      if (!function.has_value()) return Expected("r, w or append", parts[0].text, "/value: ");
      given_.push_back(
          {*function,
           KeyOf(has_object || record.has_key ? object + NameOf(parts[1]) : NameOf(parts[1])),
           &OrNil(parts.size() == 3 ? &parts[2] : nullptr)});
    }
    return absl::OkStatus();
  }

  absl::Status Begin(const Record& record, Open& open) {
    const bool is_plain = record.function != "txn" && (record.has_key || !IsSteps(record.value));
    open.function = is_plain ? FunctionOf(record.function) : std::nullopt;
    open.key = record.has_key ? std::optional(record.key) : std::nullopt;
    // [KEY VALUE] would pass for the value of one register.
    if (open.function.has_value() && !record.has_key && record.value.is_list())
      return Expected(kForm, ShowDatum(record.value), "/value: ");
    if (absl::Status status = Parse(record, open); !status.ok()) return status;
    // Without a process, each transaction is a session of its own.
    if (record.process.empty()) history_.sessions.emplace_back("no process");
    const Index session = record.process.empty()
                              ? static_cast<Index>(history_.sessions.size() - 1)
                              : NumberOf("process " + record.process, sessions_, history_.sessions);
    open.transaction = history_.Begin(session, record.line);
    has_plain_ = has_plain_ || open.function.has_value();
    if (record.call != 0) {
      spans_.resize(history_.transactions.size(), {record.time, record.time});
      if (!open.function.has_value() && !record.has_time) open.row_value = record.value;
    }
    for (const auto& [function, key, value] : given_) {
      if (function == Function::kRead) {
        history_.AddRead(key);
        continue;
      }
      if (value->is_nil()) return Expected("a value to write", "null", "/value: ");
      if (absl::Status status = NoteLists(function == Function::kAppend); !status.ok())
        return status;
      history_.AddWrite(key, ValueOf(*value));
    }
    return absl::OkStatus();
  }

  absl::Status Answer(const Record& record, const Open& open, const Transaction& invoked,
                      bool is_row_value = false) {
    const auto steps = std::span(history_.steps).subspan(invoked.first_step, invoked.steps);
    if (open.function.has_value() && !record.function.empty() &&
        FunctionOf(record.function) != open.function && !IsSteps(record.value))
      return Expected("the operation of line " + std::to_string(invoked.begin_line),
                      record.function, "/f: ");
    if (open.function == Function::kRead && !record.has_value && record.call == 0)
      return Expected("\"value\", the answer", "nothing");
    const bool repeats_keys = record.value.is_map() && !open.key.has_value() && steps.size() > 1 &&
                              record.value.items.size() == 2 * steps.size();
    if ((record.value.is_nil() || open.function.has_value()) && !repeats_keys &&
        std::ranges::all_of(steps, &Step::writes)) {
      // A plain write may be answered with anything but a failure.
      if (steps.empty() || !SaysFailed(record.value) ||
          history_.values[steps[0].begin] == ValueOf(record.value))
        return absl::OkStatus();
      return absl::InvalidArgumentError("the write is ok, but its answer is " +
                                        ShowDatum(record.value).substr(0, 64) +
                                        ": end it with fail, or with info if it may have happened");
    }
    if (record.call != 0 && record.value.is_nil() && !open.function.has_value()) {
      return absl::InvalidArgumentError(
          "the transaction counts as ok, but has no result; give --outcome '=fail' or '=info' if "
          "an empty status means that, or --column NAME=status if a skipped column has the status");
    }
    if (absl::Status status = Parse(record, open); !status.ok()) return status;
    const auto is_same = [this](const Step& step, const Given& given) {
      return step.key == given.key && step.writes == (given.function != Function::kRead) &&
             (!step.writes || history_.values[step.begin] == ValueOf(*given.value));
    };
    if (!std::ranges::equal(steps, given_, is_same)) {
      return absl::InvalidArgumentError("the answer has other steps than its invocation in line " +
                                        std::to_string(invoked.begin_line));
    }
    for (Index i = 0; i < invoked.steps; ++i) {
      const Datum& value = *given_[i].value;
      if (is_row_value && !steps[i].writes)
        row_values_answer_ = row_values_answer_.value_or(false) || !value.is_nil();
      if (steps[i].writes || value.is_nil()) continue;
      // A register may hold a list, once a write has shown that it is a register.
      const bool is_list = value.is_list() && has_lists_ != false;
      if (absl::Status status = NoteLists(is_list); !status.ok()) return status;
      seen_.clear();
      for (const Datum& item : is_list ? std::span(value.items) : std::span(&value, 1))
        seen_.push_back(ValueOf(item));
      history_.SetSeen(invoked.first_step + i, seen_);
    }
    return absl::OkStatus();
  }

  History history_;
  bool has_txn_ = false;
  std::optional<bool> has_lists_;
  bool has_plain_ = false;
  std::optional<bool> row_values_answer_;  // false: all their reads are null, as in invocations
  std::vector<Span> spans_;                // by transaction, if times order the file
  ByName<Open> open_;                      // by process
  ByName<Index> sessions_;
  ByName<Index> keys_;
  ByName<Index> texts_;
  std::vector<Given> given_;
  std::vector<Value> seen_;
};

// Whether the column is named like the id of a transaction, and a process repeats one of its
// values.
bool GroupsOperations(std::string_view text, const ReadOptions& options,
                      const std::string& column) {
  std::string name = LowerCase(column);
  std::erase_if(name, [](char c) { return c == '_' || c == '-' || c == ' '; });
  for (const std::string_view suffix : {"id", "no", "num", "number", "seq"}) {
    if (name != "xid" && name.ends_with(suffix)) name.resize(name.size() - suffix.size());
  }
  if (!IsAnyOf(name, {"txn", "tx", "trx", "trans", "transaction", "xact", "xid"})) return false;
  ByName<Index> uses;
  const auto count = [&](const Record& record, PassedOver&) {
    const bool repeats = record.has_key && !record.key.empty() &&
                         ++uses[record.type + " " + record.process + " " + record.key] > 1;
    return repeats ? absl::CancelledError() : absl::OkStatus();
  };
  return !ReadRecords(
              text, WithColumnAsKeys(options, column), [&](const InitialValue&) { uses.clear(); },
              count)
              .ok();
}

}  // namespace

absl::StatusOr<Recorded> ReadTransactions(std::string_view text, const ReadOptions& options) {
  std::optional<Reader> reader;
  bool is_unknown = false;
  const auto begin = [&](const InitialValue& initial) {
    reader.emplace(initial);
    is_unknown = initial.kind == InitialValue::Kind::kAny;
  };
  auto file = ReadRecords(text, options, begin, [&](const Record& record, PassedOver& passed_over) {
    return reader->Add(record, passed_over);
  });
  if (!file.ok()) return file.status();
  if (is_unknown)
    return absl::InvalidArgumentError("isolation is checked only if the initial value is known");
  for (const std::string& column : file->guesses.columns) {
    if (!reader->has_plain() || !GroupsOperations(text, options, column)) continue;
    return absl::FailedPreconditionError(
        "the column '" + column + "' seems to group operations, but " + kOneOperation +
        ". If each operation is a transaction, give " + Advice("--column", column, "skip"));
  }
  return reader->Finish(*std::move(file));
}

}  // namespace stampede::isolation
