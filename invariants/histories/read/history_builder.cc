#include "stampede/histories/read/history_builder.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "stampede/histories/read/transactions.h"

namespace stampede {

using linearizability::Event;
using linearizability::Function;
using linearizability::History;
using linearizability::ValueId;
using linearizability::ValueTable;

namespace {

bool ChangesNothing(const Event& event, const History& history) {
  if (event.function == Function::kTxn) return OnlyReads(history.transactions[event.a]);
  return event.function == Function::kRead || event.function == Function::kContains;
}

struct FunctionNameRow {
  Function function;
  std::vector<std::string_view> names;  // the first is the canonical name
};

const std::vector<FunctionNameRow>& FunctionNames() {
  using enum Function;
  static const auto& rows = *new std::vector<FunctionNameRow>{
      {kRead, {"read", "get", "r", "read-all", "readall", "drain-read"}},
      {kWrite, {"write", "put", "w", "set"}},
      {kCas, {"cas", "compare-and-set", "compare-and-swap", "compareandset", "compareandswap"}},
      {kAppend, {"append"}},
      {kAdd,
       {"add", "inc", "incr", "increment", "add-and-get", "increment-and-get", "dec", "decr",
        "decrement", "sub"}},
      {kDelete, {"delete", "del"}},
      {kRemove, {"remove"}},
      {kContains, {"contains", "has", "member"}},
      {kEnqueue, {"enqueue", "enq", "offer"}},
      {kDequeue, {"dequeue", "deq", "poll"}},
      {kPush, {"push"}},
      {kPop, {"pop"}},
      {kAcquire, {"acquire", "lock"}},
      {kRelease, {"release", "unlock"}},
      {kRenew, {"renew"}},
      {kExpire, {"expire"}},
      {kTransfer, {"transfer"}},
      {kTxn, {"txn"}},
  };
  return rows;
}

}  // namespace

std::string SortedText(const Datum& datum) {
  if (!datum.is_list() && !datum.is_map()) return ShowDatum(datum);
  std::vector<std::string> items;
  const std::size_t step = datum.is_map() ? 2 : 1;
  for (std::size_t i = 0; i + step <= datum.items.size(); i += step) {
    items.push_back(SortedText(datum.items[i]));
    if (datum.is_map()) items.back() += ":" + SortedText(datum.items[i + 1]);
  }
  if (datum.is_map() || datum.truth) std::sort(items.begin(), items.end());
  std::string text = datum.is_map() ? "{" : "[";
  for (const std::string& item : items) text += (text.size() > 1 ? "," : "") + item;
  return text + (datum.is_map() ? "}" : "]");
}

std::optional<Function> ParseFunction(std::string_view name) {
  for (const FunctionNameRow& row : FunctionNames()) {
    for (const std::string_view known : row.names) {
      if (SameWord(known, name)) return row.function;
    }
  }
  return std::nullopt;
}

std::string_view FunctionName(Function function) {
  return FunctionNames()[static_cast<std::size_t>(function)].names.front();
}

absl::Status HistoryBuilder::ToValue(const Datum& datum, ValueId nil, std::string_view where,
                                     ValueId& value) {
  switch (datum.kind) {
    case Datum::Kind::kNil: value = nil; return absl::OkStatus();
    case Datum::Kind::kNumber: value = values().Number(datum.number); return absl::OkStatus();
    case Datum::Kind::kText: value = values().Text(datum.text); break;
    case Datum::Kind::kOther:
      if (!ParseDecimal(datum.text).has_value()) {
        return Expected("a string, a number or null", datum.text, where);
      }
      value = values().Text(datum.text);
      break;
    default: value = values().Text(SortedText(datum));
  }
  if (value >= is_string_.size()) is_string_.resize(value + std::size_t{1});
  if (std::exchange(is_string_[value], datum.is_text()) != !datum.is_text())
    return absl::OkStatus();
  return absl::InvalidArgumentError(std::string(where) + "the history has both " +
                                    Excerpt(values().Bytes(value)) +
                                    " and a string with that text, which cannot be told apart");
}

absl::Status HistoryBuilder::Invoke(std::string_view client, std::string_view thread,
                                    Function function, std::string_view key, bool tuple, ValueId a,
                                    ValueId b) {
  if (history_.events.size() >= std::numeric_limits<std::uint32_t>::max() / 2) {
    return absl::ResourceExhaustedError("the history has more than 2^31 events");
  }
  const Open open{static_cast<std::uint32_t>(history_.events.size()), line_, tuple};
  const auto [opened, added] = open_.try_emplace(thread, open);
  if (!added) {
    return absl::InvalidArgumentError("process " + Excerpt(client) +
                                      " begins an operation, but has one open since line " +
                                      std::to_string(opened->second.line));
  }
  const auto number_of = [](auto& numbers, std::vector<std::string>& names, std::string_view name) {
    const auto known = numbers.find(name);
    if (known != numbers.end()) return known->second;
    const auto number = static_cast<std::uint32_t>(names.size());
    numbers.emplace(name, number);
    names.emplace_back(name);
    return number;
  };
  Event event;
  event.function = function;
  event.operation = static_cast<std::uint32_t>(ended_.size());
  event.key = number_of(keys_, history_.keys, key);
  event.a = a;
  event.b = b;
  Add(event);
  history_.invokers.push_back(number_of(clients_, history_.clients, client));
  ended_.push_back(false);
  left_out_.push_back(false);
  return absl::OkStatus();
}

absl::Status HistoryBuilder::FindOpen(std::string_view thread, Function function,
                                      Open& open) const {
  const auto opened = open_.find(thread);
  if (opened == open_.end()) {
    return absl::InvalidArgumentError("process " + Excerpt(thread) +
                                      " ends an operation, but has none open");
  }
  open = opened->second;
  const Function began = history_.events[open.event].function;
  if (began != function) {
    return absl::InvalidArgumentError("process " + Excerpt(thread) + " ends '" +
                                      std::string(FunctionName(function)) + "', but began '" +
                                      std::string(FunctionName(began)) + "' in line " +
                                      std::to_string(open.line));
  }
  return absl::OkStatus();
}

std::uint32_t HistoryBuilder::Close(std::string_view thread) {
  const auto opened = open_.find(thread);
  const std::uint32_t event = opened->second.event;
  open_.erase(opened);
  ended_[history_.events[event].operation] = true;
  return event;
}

void HistoryBuilder::Answer(std::string_view thread, ValueId seen, bool done) {
  const std::uint32_t number = Close(thread);
  if (!done) NoteFailure(number);
  Event event = history_.events[number];
  event.kind = Event::Kind::kReturn;
  event.done = done;
  event.a = seen;
  event.b = ValueTable::kNil;
  Add(event);
}

void HistoryBuilder::AnswerAll(std::string_view thread, std::vector<ValueId> values) {
  Event event = history_.events[Close(thread)];
  event.kind = Event::Kind::kReturn;
  left_out_[event.operation] = values.empty();
  several_[event.operation] = std::move(values);
  Add(event);
}

void HistoryBuilder::AddAnswer(std::uint32_t operation, ValueId value) {
  left_out_[operation] = false;
  several_[operation].push_back(value);
}

void HistoryBuilder::AnswerAsRead(std::string_view thread, ValueId seen) {
  const std::uint32_t number = Close(thread);
  NoteFailure(number);
  history_.events[number].function = Function::kRead;
  Event event = history_.events[number];
  event.kind = Event::Kind::kReturn;
  event.a = seen;
  event.b = ValueTable::kNil;
  Add(event);
}

absl::Status HistoryBuilder::InvokeTransaction(std::string_view client, std::string_view thread,
                                               std::vector<linearizability::TxnStep> steps) {
  history_.transactions.push_back(std::move(steps));
  const auto number = static_cast<ValueId>(history_.transactions.size() - 1);
  return Invoke(client, thread, Function::kTxn, "", false, number, ValueTable::kNil);
}

const Event* HistoryBuilder::OpenOf(std::string_view thread) const {
  const auto opened = open_.find(thread);
  return opened == open_.end() ? nullptr : &history_.events[opened->second.event];
}

void HistoryBuilder::AnswerTransaction(std::string_view thread,
                                       std::vector<linearizability::TxnStep> steps) {
  Event& event = history_.events[Close(thread)];
  if (event.function != Function::kTxn) {
    event.function = Function::kTxn;
    event.a = static_cast<ValueId>(history_.transactions.size());
    history_.transactions.emplace_back();
  }
  history_.transactions[event.a] = std::move(steps);
  Event answer = event;
  answer.kind = Event::Kind::kReturn;
  Add(answer);
}

void HistoryBuilder::Abandon(std::string_view thread) {
  Event event = history_.events[Close(thread)];
  // An unanswered read has no effect and reveals nothing.
  if (ChangesNothing(event, history_)) {
    left_out_[event.operation] = true;
    return;
  }
  event.kind = Event::Kind::kAbandon;
  Add(event);
}

void HistoryBuilder::LeaveOut(std::string_view thread) {
  const std::uint32_t number = Close(thread);
  NoteFailure(number);
  left_out_[history_.events[number].operation] = true;
}

void HistoryBuilder::NoteFailure(std::uint32_t invocation) {
  const Event& call = history_.events[invocation];
  if (!ChangesNothing(call, history_))
    failed_.push_back({call, history_.keys[call.key], line_, invocation});
}

void HistoryBuilder::Add(const Event& event) {
  history_.events.push_back(event);
  history_.lines.push_back(line_);
}

void HistoryBuilder::DropLeftOut(History& history) {
  std::vector<Event> events;
  std::vector<std::uint32_t> lines;
  std::vector<std::uint32_t> invokers;
  std::vector<std::uint32_t> numbers(ended_.size(), 0);
  events.reserve(history.events.size());
  lines.reserve(history.events.size());
  invokers.reserve(history.invokers.size());
  const std::vector<ValueId> one(1, ValueTable::kNil);
  std::vector<std::uint32_t> kept_before;  // by event
  for (std::size_t i = 0; i < history.events.size(); ++i) {
    if (!failed_.empty()) kept_before.push_back(static_cast<std::uint32_t>(events.size()));
    Event event = history.events[i];
    const std::uint32_t number = event.operation;
    const bool unanswered_read = !ended_[number] && ChangesNothing(event, history);
    if (left_out_[number] || unanswered_read) continue;
    const auto several = several_.find(number);
    const std::vector<ValueId>& answers = several == several_.end() ? one : several->second;
    const bool invokes = event.kind == Event::Kind::kInvoke;
    if (invokes) {
      numbers[number] = static_cast<std::uint32_t>(invokers.size());
      invokers.insert(invokers.end(), answers.size(), history.invokers[number]);
    }
    for (std::size_t answer = 0; answer < answers.size(); ++answer) {
      event.operation = numbers[number] + static_cast<std::uint32_t>(answer);
      if (several != several_.end() && !invokes) event.a = answers[answer];
      events.push_back(event);
      lines.push_back(history.lines[i]);
    }
    if (ended_[number]) continue;
    event.kind = Event::Kind::kAbandon;  // right after the invocation, to shorten the search
    events.push_back(event);
    lines.push_back(history.lines[i]);
  }
  for (FailedCall& failed : failed_) failed.events_before = kept_before[failed.events_before];
  history.events = std::move(events);
  history.lines = std::move(lines);
  history.invokers = std::move(invokers);
}

History HistoryBuilder::Finish() {
  History history = std::move(history_);
  const auto is_set = [](const std::vector<bool>& bits, bool value) {
    return std::find(bits.begin(), bits.end(), value) != bits.end();
  };
  if (is_set(left_out_, true) || is_set(ended_, false) || !several_.empty()) DropLeftOut(history);
  JoinKeys(history);
  failed_ = std::exchange(*this, HistoryBuilder(model_)).failed_;
  return history;
}

}  // namespace stampede
