// Interprets the records of the built-in models.
#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/histories/read/record_interpreter.h"
#include "stampede/histories/read/transactions.h"

namespace stampede {

using linearizability::Function;
using linearizability::History;
using linearizability::ModelKind;
using linearizability::ValueTable;

namespace {

constexpr std::string_view kDrain = "drain";

std::string FunctionsOf(ModelKind model) {
  std::string names;
  for (int i = 0; i <= static_cast<int>(Function::kTxn); ++i) {
    const auto function = static_cast<Function>(i);
    if (!linearizability::Supports(model, function)) continue;
    names += (names.empty() ? "" : ", ") + std::string(FunctionName(function));
  }
  return names;
}

// Converts {ACCOUNT BALANCE, ...}, [[ACCOUNT BALANCE], ...] or [BALANCE, ...] to a list of
// alternating accounts and balances, sorted by account. Accounts are identified by name, so {"0":
// 5} in JSON equals {0 5} in EDN.
Datum Balances(const Datum& value) {
  std::map<std::string, Datum> balances;
  for (std::size_t i = 0; i < value.items.size(); ++i) {
    const Datum& item = value.items[i];
    if (value.is_map()) {
      if (i % 2 == 0) balances[NameOf(item)] = value.items[i + 1];
    } else if (item.is_list() && item.items.size() == 2) {
      balances[NameOf(item.items[0])] = item.items[1];
    } else {
      balances[std::to_string(i)] = item;
    }
  }
  Datum list;
  list.kind = Datum::Kind::kList;
  for (const auto& [account, balance] : balances) {
    list.items.push_back(Datum::Text(account));
    list.items.push_back(balance);
  }
  return list;
}

bool TakesSum(ModelKind model) {
  return model == ModelKind::kAccumulator || model == ModelKind::kCounter;
}

bool Subtracts(std::string_view name) {
  return LowerCase(name).starts_with("dec") || SameWord(name, "sub");
}

bool IsOfLock(Function function) {
  return function == Function::kAcquire || function == Function::kRelease ||
         function == Function::kRenew;
}

bool SaysNoValue(std::string_view word) {
  return std::ranges::any_of(std::array{"empty", "timeout", "error", "fail", "failed"},
                             [word](const char* known) { return SameWord(word, known); });
}

// Whether an operation with this function has happened even if its answer is false.
bool HappensAnyway(Function function) {
  return function == Function::kAdd || function == Function::kRemove ||
         function == Function::kDelete || function == Function::kExpire;
}

// Whether an invocation's value is [nil VALUE], which means that answers are [VERSION VALUE].
bool IsVersioned(Function function, const Datum& value) {
  if (!value.is_list() || value.items.size() != 2 || !value.items[0].is_nil()) return false;
  switch (function) {
    case Function::kRead: return value.items[1].is_nil();
    case Function::kWrite: return true;
    case Function::kCas: return value.items[1].is_list();
    default: return false;
  }
}

class ObjectInterpreter final : public RecordInterpreter {
 public:
  ObjectInterpreter(ModelKind model, FailedCas failed_cas, const Dialect& dialect)
      : RecordInterpreter(model, failed_cas, dialect) {}

  absl::StatusOr<History> Finish() override {
    for (const auto& [event, line] : drains_) {
      if (builder_.IsOpen(event)) return InLine(line, UnknownDrain());
    }
    for (const auto& [key, operation] : last_drains_)
      builder_.AddAnswer(operation, ValueTable::kNil);
    if (auto status = CheckOddAnswers(); !status.ok()) return status;
    if (!repeats_.empty() && !tells_sums_) ForgetRepeatedAmounts();
    if (reads_no_sum_) notes_.emplace_back("a read of null counts as a sum of 0");
    if (holders_.empty()) return builder_.Finish();
    for (const auto& [event, asked] : asked_) {
      const auto holder = holders_.find(asked.process);
      if (holder == holders_.end()) {
        return InLine(asked.line,
                      absl::InvalidArgumentError("other answers name the holder of the lock, and "
                                                 "nothing says for whom this operation asked"));
      }
      builder_.history().events[event].a = holder->second;
    }
    return builder_.Finish();
  }

 private:
  // Caches the lookups in functions_, because files have few names and many lines.
  absl::Status Choose(const std::string& name) override {
    is_drain_ = false;
    for (const auto& [known, function] : functions_) {
      if (known != name) continue;
      function_ = function;
      return absl::OkStatus();
    }
    is_drain_ = SameWord(name, kDrain);
    const auto function = is_drain_ ? Function::kDequeue : ParseFunction(name);
    if (!function.has_value()) {
      const absl::Status unknown = Expected("one of " + FunctionsOf(model()), name, "/f: ");
      return {unknown.code(), std::string(unknown.message()) + "; if it is one of them, give " +
                                  Advice("--operation", name, "NAME")};
    }
    if (!linearizability::Supports(model(), *function)) {
      if (*function == Function::kTxn && model() == ModelKind::kList) return NoListTransactions();
      return absl::InvalidArgumentError("a history of the model " + std::string(EnumName(model())) +
                                        " cannot hold '" + std::string(FunctionName(*function)) +
                                        "'; it has " + FunctionsOf(model()));
    }
    function_ = *function;
    if (!is_drain_) functions_.emplace_back(name, *function);
    return absl::OkStatus();
  }

  std::string FunctionOf(const Event& invocation) const override {
    return std::string(FunctionName(invocation.function));
  }

  absl::StatusOr<bool> TakeSeveral(const Record& record, std::string_view thread) override {
    if (model() != ModelKind::kKv) return false;
    if (SameWord(record.type, "invoke")) {
      if (!IsTransaction(record, function_)) return false;
      const auto status = InvokeTransaction(record, thread);
      return status.ok() ? absl::StatusOr<bool>(true) : status;
    }
    if (!EndsTransaction(record, thread)) return false;
    const auto status = EndTransaction(record, thread);
    return status.ok() ? absl::StatusOr<bool>(true) : status;
  }

  // jepsen.independent writes [KEY VALUE], or in EDN also a record {:key KEY, :value VALUE}.
  bool IsTuple(const Datum& value) const override {
    if (function_ == Function::kTransfer) return false;
    if (value.is_map()) return value.items.size() == 4 && value.Find("key") && value.Find("value");
    if (!value.is_list() || value.items.empty()) return false;
    if (value.items[0].is_list() || value.items[0].is_nil()) return false;
    if (function_ != Function::kCas) return value.items.size() == 2;
    return value.items.size() == 3 || (value.items.size() == 2 && value.items[1].is_list());
  }

  absl::Status Invoke(const Part& part) override {
    ValueId a = ValueTable::kNil;
    ValueId b = ValueTable::kNil;
    const Datum* value = &OrNil(part.value);
    if (IsVersioned(function_, *value)) {
      versioned_ = true;
      value = &value->items[1];
    }
    if (part.record.has_version) Count("key version", part.passed_over);
    if (auto status = Arguments(part, *value, a, b); !status.ok()) return status;
    const auto event = static_cast<std::uint32_t>(builder_.history().events.size());
    if (is_drain_) drains_.emplace(event, part.record.line);
    if (IsOfLock(function_)) asked_[event] = {part.record.line, part.record.process};
    return builder_.Invoke(part.record.process, part.thread, function_, part.key, part.tuple, a, b);
  }

  absl::Status FindOpen(const Part& part, Open& open) const override {
    return builder_.FindOpen(part.thread, function_, open);
  }

  absl::Status Answer(const Part& part, const Open& open) override {
    const Datum* value = &OrNil(part.value);
    if (versioned_ && value->is_list() && value->items.size() == 2) {
      Count("versions of registers", part.passed_over);
      value = &value->items[1];
    }
    if (drains_.contains(open.event)) return Drain(part);
    const bool observes = function_ == Function::kRead || function_ == Function::kContains ||
                          function_ == Function::kDequeue || function_ == Function::kPop;
    if (observes && part.value == nullptr) return Expected("\"value\", the answer", "nothing");
    ValueId seen = ValueTable::kNil;
    absl::Status status;
    switch (function_) {
      case Function::kRead:
        if (TakesSum(model())) {
          status = Sum(part, *value, open, seen);
        } else if (model() == ModelKind::kBank) {
          status = ListOf(Balances(*value), seen);
        } else if (model() == ModelKind::kSet || model() == ModelKind::kList) {
          status = ListOf(*value, seen);
        } else {
          status = Value(*value, "/value: ", seen);
        }
        break;
      case Function::kAdd:
        status = TakesSum(model()) ? Sum(part, *value, open, seen) : Done(part, open);
        break;
      case Function::kContains:
        if (!value->is_bool() && !value->is_number()) {
          return Expected("true or false", ShowDatum(*value), "/value: ");
        }
        seen = builder_.values().Number(value->truth || value->number != 0 ? 1 : 0);
        break;
      case Function::kDequeue:
      case Function::kPop: status = Value(*value, "/value: ", seen); break;
      case Function::kCas:
        if (value->is_bool() && !value->truth) {  // false means that the values differed
          builder_.Answer(part.thread, seen, /*done=*/false);
          return absl::OkStatus();
        }
        // As a truth value or as the value that it found, 0 says the same.
        if (const auto number = value->AsNumber();
            number == 0 && !IsZero(builder_.invocation(open).a)) {
          builder_.Answer(part.thread, seen, /*done=*/false);
          return absl::OkStatus();
        }
        status = SwapsForOther(*value, builder_.invocation(open)) ? AnswerWritesOther()
                                                                  : Done(part, open);
        break;
      case Function::kAcquire:
      case Function::kRelease:
      case Function::kRenew:
        if (!NamesHolder(part, open)) status = Done(part, open);
        break;
      default: status = Done(part, open);
    }
    if (status.ok() && observes && value->is_text() && SaysNoValue(value->text))
      NoteOdd(part, seen);
    if (status.ok()) builder_.Answer(part.thread, seen);
    return status;
  }

  absl::Status Fail(const Part& part, const Open& open) override {
    if (function_ != Function::kCas) {
      if ((function_ == Function::kDequeue || function_ == Function::kPop) &&
          SameWord(part.record.error, "empty")) {
        Count("failures with the error 'empty'; type ok with the value nil would check them",
              part.passed_over);
      }
      asked_.erase(open.event);
      builder_.LeaveOut(part.thread);
      return absl::OkStatus();
    }
    if (!FailureTells(part)) {
      Count("failed compare-and-sets, which need not have compared (--failed-cas)",
            part.passed_over);
      builder_.LeaveOut(part.thread);
      return absl::OkStatus();
    }
    if (!TellsValue(part.value)) {
      builder_.Answer(part.thread, ValueTable::kNil, /*done=*/false);
      return absl::OkStatus();
    }
    ValueId seen = ValueTable::kNil;
    if (auto status = Value(*part.value, "/value: ", seen); !status.ok()) return status;
    if (seen == builder_.invocation(open).a) {  // contradictory: substitute an impossible read
      seen = builder_.values().Text("not " + builder_.values().Show(seen) + ", though it is");
    }
    builder_.AnswerAsRead(part.thread, seen);
    return absl::OkStatus();
  }

  absl::Status Abandon(const Part& part, const Open& open) override {
    if (drains_.contains(open.event)) return UnknownDrain();
    builder_.Abandon(part.thread);
    return absl::OkStatus();
  }

  absl::Status Arguments(const Part& part, const Datum& value, ValueId& a, ValueId& b) {
    switch (function_) {
      case Function::kRead:
      case Function::kDelete:
      case Function::kDequeue:
      case Function::kPop:
      case Function::kExpire: return absl::OkStatus();
      case Function::kAcquire:
      case Function::kRelease:
      case Function::kRenew:
        if (model() == ModelKind::kLease && value.is_nil()) {
          a = builder_.values().Text(part.record.process);
          return absl::OkStatus();
        }
        return Value(value, "/value: ", a);
      case Function::kTransfer: {
        std::array<const Datum*, 3> parts = {value.Find("from"), value.Find("to"),
                                             value.Find("amount")};
        if (value.is_list() && value.items.size() == 3) {
          parts = {&value.items[0], &value.items[1], &value.items[2]};
        }
        if (parts[0] == nullptr || parts[1] == nullptr || parts[2] == nullptr ||
            !parts[2]->is_number()) {
          return Expected("[FROM, TO, AMOUNT]", ShowDatum(value), "/value: ");
        }
        return ListOf(Datum::List({Datum::Text(NameOf(*parts[0])), Datum::Text(NameOf(*parts[1])),
                                   *parts[2]}),
                      a);
      }
      case Function::kCas: {
        if (!value.is_list() || value.items.size() != 2) {
          return Expected("[FROM, TO]", ShowDatum(value), "/value: ");
        }
        auto status = Value(value.items[0], "/value/0: ", a);
        return status.ok() ? Value(value.items[1], "/value/1: ", b) : status;
      }
      case Function::kAdd:
        if (!TakesSum(model())) break;
        return Amount(part, value, a);
      case Function::kAppend:
        if (model() == ModelKind::kKv && !value.is_text()) {
          return Expected("a string", ShowDatum(value), "/value: ");
        }
        break;
      default: break;
    }
    if (part.value == nullptr) return Expected("\"value\"", "nothing");
    return Value(value, "/value: ", a);
  }

  absl::Status Amount(const Part& part, const Datum& value, ValueId& amount) {
    const std::string name = LowerCase(part.record.function);
    // Jepsen always writes `:value nil`.
    const bool is_one = value.is_nil() && (name.starts_with("inc") || name.starts_with("dec"));
    if (!is_one && !value.is_number())
      return Expected("a whole number", ShowDatum(value), "/value: ");
    const auto size = static_cast<std::uint64_t>(is_one ? 1 : value.number);
    amount = builder_.values().Number(static_cast<std::int64_t>(Subtracts(name) ? -size : size));
    if (is_one) without_amount_.insert(builder_.history().events.size());
    if (Subtracts(name)) subtractions_.insert(builder_.history().events.size());
    tells_sums_ = tells_sums_ || name.ends_with("-and-get");
    return absl::OkStatus();
  }

  absl::Status Sum(const Part& part, const Datum& value, const Open& open, ValueId& seen) {
    const bool reads = function_ == Function::kRead;
    if (reads && value.is_nil()) {  // a key that is not there yet
      reads_no_sum_ = true;
      seen = builder_.values().Number(0);
      return absl::OkStatus();
    }
    const bool may_be_blind = model() == ModelKind::kCounter && !reads;
    if (may_be_blind && (value.is_nil() || SaysOk(value.text) || (value.is_bool() && value.truth)))
      return absl::OkStatus();
    if (!value.is_number()) {
      return Expected("a whole number, the sum",
                      part.value == nullptr ? "nothing" : ShowDatum(value), "/value: ");
    }
    seen = builder_.values().Number(value.number);
    if (!may_be_blind) return absl::OkStatus();
    const auto amount =
        static_cast<std::uint64_t>(builder_.values().AsNumber(builder_.invocation(open).a));
    const bool repeats = !without_amount_.contains(open.event) &&
                         static_cast<std::uint64_t>(value.number) ==
                             (subtractions_.contains(open.event) ? -amount : amount);
    if (repeats) repeats_.push_back(builder_.history().events.size());
    tells_sums_ = tells_sums_ || !repeats;
    return absl::OkStatus();
  }

  // Jepsen's `ok` repeats the arguments, in whatever format the history is saved.
  void ForgetRepeatedAmounts() {
    for (const std::size_t answer : repeats_)
      builder_.history().events[answer].a = ValueTable::kNil;
    notes_.emplace_back(
        "every answer of an addition repeats its amount, so none counts as a sum; with --model "
        "accumulator all do");
  }

  // Validates the answer of an operation that returns nothing. Null, the repeated arguments, true
  // and "OK" all mean only that the operation is done.
  absl::Status Done(const Part& part, const Open& open) {
    const Datum* const value = part.value;
    if (model() == ModelKind::kSet && value != nullptr && value->is_bool()) {
      Count("answers of '" + std::string(FunctionName(function_)) + "'", part.passed_over);
      return absl::OkStatus();
    }
    if (value == nullptr || value->is_nil() || value->is_list() ||
        (value->is_bool() && value->truth) || function_ == Function::kTransfer ||
        (value->is_text() && (value->text.empty() || SaysOk(value->text)))) {
      return absl::OkStatus();
    }
    if (value->is_bool() && !HappensAnyway(function_)) {
      return absl::InvalidArgumentError(
          "/value: '" + std::string(FunctionName(function_)) +
          "' is answered false: give type fail to an operation that did not happen");
    }
    ValueId said = ValueTable::kNil;
    if (auto status = Value(*value, "/value: ", said); !status.ok()) return status;
    if (said != builder_.invocation(open).a) {
      if (part.record.is_step ||
          (function_ == Function::kWrite && builder_.invocation(open).a == ValueTable::kNil))
        return AnswerWritesOther();
      Count("answers of '" + std::string(FunctionName(function_)) + "'", part.passed_over);
      if (value->is_text() && !value->AsNumber().has_value() && !IsOfLock(function_))
        NoteOdd(part, said);
    }
    return absl::OkStatus();
  }

  // Whether the answer of a cas is [FROM, TO] with its own FROM, and another TO.
  bool SwapsForOther(const Datum& answer, const Event& asked) {
    ValueId from = ValueTable::kNil;
    ValueId to = ValueTable::kNil;
    return answer.is_list() && answer.items.size() == 2 && !answer.items[1].is_bool() &&
           Value(answer.items[0], "", from).ok() && Value(answer.items[1], "", to).ok() &&
           from == asked.a && to != asked.b;
  }

  bool IsZero(ValueId value) {
    return value == ValueTable::kNil || value == builder_.values().Number(0) ||
           value == builder_.values().Text("0");
  }

  // A word such as "full" or "empty" is a value only if some operation writes it.
  void NoteOdd(const Part& part, ValueId word) {
    odd_answers_.try_emplace(word,
                             OddAnswer{part.record.line, std::string(FunctionName(function_))});
  }
  absl::Status CheckOddAnswers() {
    for (const Event& event : builder_.history().events) {
      if (odd_answers_.empty()) break;
      // Appends make words that nobody has written.
      if (event.function == Function::kAppend || event.function == Function::kTxn)
        odd_answers_.clear();
      if (event.kind != Event::Kind::kInvoke) continue;
      odd_answers_.erase(event.a);
      odd_answers_.erase(event.b);
    }
    if (odd_answers_.empty()) return absl::OkStatus();
    const auto& [word, answer] = *odd_answers_.begin();
    return InLine(answer.line,
                  absl::InvalidArgumentError("'" + answer.function + "' is answered " +
                                             builder_.values().Show(word).substr(0, 60) +
                                             ", which no operation writes. If the word says how "
                                             "the operation ended, give it the type fail "
                                             "or info, or in a table --outcome WORD=fail, =info, "
                                             "or =ok for an answer without a value"));
  }

  // A drain empties the queue. Each value becomes its own dequeue, which spans the whole drain.
  // The last drain has also found the queue empty. An earlier one may have left values to it.
  absl::Status Drain(const Part& part) {
    if (part.value == nullptr || !part.value->is_list()) {
      return Expected("a list, what was drained",
                      part.value == nullptr ? "nothing" : ShowDatum(*part.value), "/value: ");
    }
    std::vector<ValueId> values;
    for (const Datum& item : part.value->items) {
      if (auto status = Value(item, "/value: ", values.emplace_back()); !status.ok()) return status;
    }
    const Event& invocation = *builder_.OpenOf(part.thread);
    last_drains_[invocation.key] = invocation.operation;
    builder_.AnswerAll(part.thread, std::move(values));
    return absl::OkStatus();
  }

  // Records the lock's holder if the answer names it, and returns whether it does. In Jepsen's test
  // of Hazelcast the answer is {:client "a", :fence 7, :uid "u1"}; the invocation has only a
  // request id.
  bool NamesHolder(const Part& part, const Open& open) {
    if (part.value == nullptr || !part.value->is_map()) return false;
    for (const std::string_view name : {"client", "owner", "holder"}) {
      const Datum* const holder = part.value->Find(name);
      if (holder == nullptr || holder->is_nil()) continue;
      const ValueId known = builder_.values().Text(NameOf(*holder));
      builder_.history().events[open.event].a = known;
      holders_[part.record.process] = known;
      asked_.erase(open.event);
      if (part.value->Find("fence") != nullptr) Count("fences of locks", part.passed_over);
      return true;
    }
    return false;
  }

  absl::Status InvokeTransaction(const Record& record, std::string_view thread) {
    auto steps = StepsOf(record, function_, builder_);
    if (!steps.ok()) return steps.status();
    return builder_.InvokeTransaction(record.process, thread, *std::move(steps));
  }

  absl::Status EndTransaction(const Record& record, std::string_view thread) {
    const Event& open = *builder_.OpenOf(thread);
    std::vector<linearizability::TxnStep> invoked;
    if (open.function == Function::kTxn) invoked = builder_.history().transactions[open.a];
    const bool same = function_ == Function::kTxn ||
                      std::all_of(invoked.begin(), invoked.end(),
                                  [this](const auto& step) { return step.function == function_; });
    if (!same) {
      return absl::InvalidArgumentError("process " + record.process +
                                        " ends another operation than it began");
    }
    if (SameWord(record.type, "info")) {
      builder_.Abandon(thread);
      return absl::OkStatus();
    }
    if (SameWord(record.type, "fail")) {
      builder_.LeaveOut(thread);
      return absl::OkStatus();
    }
    const bool reads = std::any_of(invoked.begin(), invoked.end(), [](const auto& step) {
      return step.function == Function::kRead;
    });
    if (invoked.empty() || reads ||
        (function_ == Function::kTxn ? IsSteps(record.value) : HasKeysOf(record.value, invoked))) {
      if (!record.has_value) return Expected("\"value\", the answer", "nothing");
      auto steps = StepsOf(record, function_, builder_);
      if (steps.ok() && !invoked.empty()) steps = Answered(std::move(invoked), *steps);
      if (!steps.ok()) return steps.status();
      invoked = *std::move(steps);
    }
    if (invoked.empty()) {
      builder_.LeaveOut(thread);
    } else {
      builder_.AnswerTransaction(thread, std::move(invoked));
    }
    return absl::OkStatus();
  }

  bool HasKeysOf(const Datum& value, const std::vector<linearizability::TxnStep>& steps) {
    return value.is_map() && value.items.size() == 2 * steps.size() &&
           std::ranges::all_of(steps, [&](const auto& step) {
             for (std::size_t i = 0; i < value.items.size(); i += 2) {
               if (NameOf(value.items[i]) == builder_.values().Bytes(step.key)) return true;
             }
             return false;
           });
  }

  bool EndsTransaction(const Record& record, std::string_view thread) const {
    const Event* const open = builder_.OpenOf(thread);
    if (open == nullptr) return false;
    if (open->function == Function::kTxn) return true;
    // A read without a key becomes a transaction if its answer has several keys.
    return open->function == Function::kRead && function_ == Function::kRead &&
           builder_.key_of(*open).empty() && SameWord(record.type, "ok") &&
           IsTransaction(record, function_);
  }

  absl::Status Value(const Datum& datum, std::string_view where, ValueId& value) {
    const ValueId nil = model() == ModelKind::kKv ? ValueTable::kEmpty : ValueTable::kNil;
    return builder_.ToValue(datum, nil, where, value);
  }

  absl::Status ListOf(const Datum& datum, ValueId& list) {
    if (!datum.is_list() && !datum.is_map() && !datum.is_nil()) {
      return Expected("a list", ShowDatum(datum), "/value: ");
    }
    std::vector<ValueId> values;
    for (const Datum& item : datum.items) {
      if (auto status = Value(item, "/value: ", values.emplace_back()); !status.ok()) return status;
    }
    list = static_cast<ValueId>(builder_.history().lists.size());
    builder_.history().lists.push_back(std::move(values));
    return absl::OkStatus();
  }

  ModelKind model() const { return builder_.model(); }
  static absl::Status UnknownDrain() {
    return absl::InvalidArgumentError(
        "a drain without an answer may have taken any number of values: this is not checked");
  }

  struct Asked {
    std::uint32_t line = 0;
    std::string process;
  };

  struct OddAnswer {
    std::uint32_t line = 0;
    std::string function;
  };

  Function function_ = Function::kRead;  // set by Choose
  bool is_drain_ = false;
  bool tells_sums_ = false;  // the answers of additions are sums
  bool reads_no_sum_ = false;
  std::vector<std::size_t> repeats_;    // the events of answers that equal their addition's amount
  std::set<std::size_t> subtractions_;  // by event
  std::set<std::size_t> without_amount_;
  std::map<ValueId, OddAnswer> odd_answers_;  // the first of each word
  bool versioned_ = false;  // values are [VERSION VALUE], as in Jepsen's test of etcd
  std::vector<std::pair<std::string, Function>> functions_;  // Choose's cache
  std::map<std::uint32_t, std::uint32_t> drains_;            // lines of invocations, by event
  std::map<std::uint32_t, std::uint32_t> last_drains_;       // operations, by key
  // Operations on locks whose answer does not name the holder, by event.
  std::map<std::uint32_t, Asked> asked_;
  std::map<std::string, ValueId, std::less<>> holders_;  // the lock holder's name, by process
};

}  // namespace

std::optional<ModelKind> ModelOfFunctions(const PassedOver& names, bool lists) {
  using enum ModelKind;
  const auto has = [&](std::initializer_list<std::string_view> wanted) {
    return std::any_of(names.begin(), names.end(), [&](const auto& name) {
      return std::find(wanted.begin(), wanted.end(), LowerCase(name.first)) != wanted.end();
    });
  };
  if (has({"transfer"})) return kBank;
  if (has({"renew", "expire"})) return kLease;
  if (has({"acquire", "release", "lock", "unlock"})) return kMutex;
  if (has({"enqueue", "dequeue", "enq", "deq", "offer", "poll", kDrain})) return kQueue;
  if (has({"push", "pop"})) return kStack;
  if (has({"contains", "has", "member", "remove"})) return kSet;
  if (has({"append"})) return lists ? kList : kKv;
  if (has({"get", "put", "delete", "del"})) return kKv;
  if (has({"add"})) return lists ? kSet : kCounter;
  if (has({"inc", "incr", "increment", "add-and-get", "increment-and-get", "dec", "decr",
           "decrement", "sub"}))
    return kCounter;
  return kCasRegister;
}

std::unique_ptr<RecordInterpreter> NewInterpreter(ModelKind model, FailedCas failed_cas,
                                                  const Dialect& dialect) {
  return std::make_unique<ObjectInterpreter>(model, failed_cas, dialect);
}

}  // namespace stampede
