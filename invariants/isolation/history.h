// A history of transactions over lists or over registers.
#ifndef STAMPEDE_ISOLATION_HISTORY_H_
#define STAMPEDE_ISOLATION_HISTORY_H_

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stampede::isolation {

// Keys, sessions, transactions and steps are known by their places in a History.
using Index = std::uint32_t;
inline constexpr Index kNone = std::numeric_limits<Index>::max();

// A number. kFirstText + i stands for History::texts[i].
using Value = std::int64_t;
inline constexpr Value kFirstText = std::numeric_limits<Value>::min();

// A read, or a write. A write to a list appends.
struct Step {
  bool writes = false;
  Index transaction = 0;
  Index key = 0;
  // Places in History::values. A write has one value, and so has a read of a written register.
  Index begin = 0;
  Index size = 0;
};

struct Transaction {
  enum class End : std::uint8_t { kUnknown, kCommitted, kAborted };

  End end = End::kUnknown;
  Index session = 0;
  Index first_step = 0;
  Index steps = 0;
  Index follows = kNone;     // the latest transaction that its session had committed
  Index commits_before = 0;  // how many had committed when it began
  Index commit = kNone;      // its place in History::commits
  // Lines of a file, or steps of a run. 0: there is none.
  std::uint32_t begin_line = 0;
  std::uint32_t end_line = 0;
};

struct History {
  // Call Begin() and End() in the order of real time.
  Index Begin(Index session, std::uint32_t line);
  // These add a step to the latest transaction.
  void AddRead(Index key);
  void AddWrite(Index key, Value value);
  // Gives a read its answer. Only those of committed transactions count.
  void SetSeen(Index step, std::span<const Value> seen);
  void End(Index transaction, Transaction::End end, std::uint32_t line);

  std::span<const Value> ValuesOf(const Step& step) const {
    return std::span(values).subspan(step.begin, step.size);
  }
  // "T1" for the first.
  static std::string NameOf(Index transaction) { return "T" + std::to_string(transaction + 1); }
  std::string ShowValue(Value value) const;
  // "3", "null" or "[1 2]". Of a long list it shows the end.
  std::string ShowValues(const Step& step) const;
  // "append x 3, read y [1 2]"
  std::string ShowSteps(Index transaction) const;

  bool has_lists = true;
  bool has_real_time = true;     // false if nobody knows when transactions began
  std::optional<Value> initial;  // of registers, if they are not empty at first
  std::vector<std::string> keys;
  std::vector<std::string> sessions;
  std::vector<std::string> texts;

  std::vector<Transaction> transactions;  // in the order in which they began
  std::vector<Index> commits;             // in the order in which they were acknowledged
  std::vector<Step> steps;
  std::vector<Value> values;
  std::vector<Index> latest_commits;  // by session
};

}  // namespace stampede::isolation

#endif  // STAMPEDE_ISOLATION_HISTORY_H_
