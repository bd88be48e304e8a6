// Builds a History from the invocations and answers of clients.
#ifndef STAMPEDE_HISTORIES_READ_HISTORY_BUILDER_H_
#define STAMPEDE_HISTORIES_READ_HISTORY_BUILDER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/hash/hash.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "stampede/histories/datum.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/notation.h"
#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede {

// A canonical text of the value: the keys of maps and the elements of sets are sorted.
std::string SortedText(const Datum& datum);

// A transparent hash, so that a lookup by string_view makes no copy.
struct NameHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view name) const {
    return absl::Hash<absl::string_view>()(absl::string_view(name.data(), name.size()));
  }
};
template <class Value>
using ByName = absl::flat_hash_map<std::string, Value, NameHash, std::equal_to<>>;

// Contradictory input, such as an answer without an invocation, is an error.
class HistoryBuilder {
 public:
  using Function = linearizability::Function;
  using ValueId = linearizability::ValueId;

  explicit HistoryBuilder(linearizability::ModelKind model) : model_(model) {}

  linearizability::ModelKind model() const { return model_; }
  linearizability::ValueTable& values() { return history_.values; }
  linearizability::History& history() { return history_; }

  // Adds `datum` to values() and sets `value` to its id, or to `nil` for a nil datum. What is
  // neither a string nor a whole number is stored as text with sorted keys, so a string with the
  // same text is an error. So is a symbol.
  absl::Status ToValue(const Datum& datum, ValueId nil, std::string_view where, ValueId& value);

  // Sets the line number, from 1, for the following calls.
  void AtLine(std::uint32_t line) { line_ = line; }

  // An operation that was invoked and has not ended.
  struct Open {
    std::uint32_t event = 0;  // the invocation's event number
    std::uint32_t line = 0;   // the invocation's line
    bool tuple = false;       // its value named the key: [KEY VALUE]
  };

  // Adds an invocation; `a` and `b` are as in Event. A `thread` has at most one open operation. It
  // is the client's name, or a name unique to the operation.
  absl::Status Invoke(std::string_view client, std::string_view thread, Function function,
                      std::string_view key, bool tuple, ValueId a, ValueId b);

  // Like Invoke, for a transaction.
  absl::Status InvokeTransaction(std::string_view client, std::string_view thread,
                                 std::vector<linearizability::TxnStep> steps);

  // The invocation of the thread's open operation; null where it has none.
  const linearizability::Event* OpenOf(std::string_view thread) const;

  // Sets `open` to the thread's open operation. Fails if there is none or it has another function.
  absl::Status FindOpen(std::string_view thread, Function function, Open& open) const;
  const linearizability::Event& invocation(const Open& open) const {
    return history_.events[open.event];
  }
  std::string_view key_of(const linearizability::Event& event) const {
    return history_.keys[event.key];
  }
  std::string_view key_of(const Open& open) const { return key_of(history_.events[open.event]); }
  // Whether the operation with that invocation has not ended.
  bool IsOpen(std::uint32_t event) const { return !ended_[history_.events[event].operation]; }

  // The following methods end the thread's open operation. REQUIRES: there is one.
  // Ends it with the answer `seen`; `done` is as in Event.
  void Answer(std::string_view thread, ValueId seen, bool done = true);
  // Turns a failed compare-and-set that reported the current value into a read of that value.
  void AnswerAsRead(std::string_view thread, ValueId seen);
  // Turns the operation into concurrent operations, one answered with each of `values`.
  void AnswerAll(std::string_view thread, std::vector<ValueId> values);
  // One more for an operation that AnswerAll has ended.
  void AddAnswer(std::uint32_t operation, ValueId value);
  // Ends the operation as a transaction. `steps` include the values that its reads returned.
  void AnswerTransaction(std::string_view thread, std::vector<linearizability::TxnStep> steps);
  // Ends the operation without an answer: it may take effect at any later time, or never.
  void Abandon(std::string_view thread);
  // Drops the operation, because it did not happen or reveals nothing.
  void LeaveOut(std::string_view thread);

  // The history of all lines so far. The builder is empty afterwards.
  linearizability::History Finish();
  // The operations that changed nothing because they failed. Call after Finish().
  std::vector<FailedCall> TakeFailed() { return std::move(failed_); }

 private:
  std::uint32_t Close(std::string_view thread);  // returns the invocation's event number
  void Add(const linearizability::Event& event);
  void NoteFailure(std::uint32_t invocation);
  // Removes dropped operations and unanswered reads, abandons the other open operations, and
  // expands the operations ended by AnswerAll.
  void DropLeftOut(linearizability::History& history);

  linearizability::ModelKind model_;
  linearizability::History history_;
  ByName<Open> open_;  // by thread
  ByName<std::uint32_t> keys_;
  ByName<std::uint32_t> clients_;
  std::map<std::uint32_t, std::vector<ValueId>> several_;  // AnswerAll's values, by operation
  std::vector<bool> left_out_;                             // by operation
  std::vector<bool> ended_;                                // by operation
  std::vector<FailedCall> failed_;
  std::vector<std::optional<bool>> is_string_;  // by value
  std::uint32_t line_ = 1;
};

// The function called `name`, ignoring case. Accepts synonyms, such as "get" for "read".
std::optional<linearizability::Function> ParseFunction(std::string_view name);
std::string_view FunctionName(linearizability::Function function);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_HISTORY_BUILDER_H_
