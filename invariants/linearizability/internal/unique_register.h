// Checks the history of a register without a search, if every written value is unique.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_UNIQUE_REGISTER_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_UNIQUE_REGISTER_H_

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/value_table.h"

namespace stampede::linearizability {

// Checks a register to which no value is written twice, in almost linear time: the zones of Gibbons
// and Korach (1997), online.
//
// In any order that explains the history, a write and the reads of its value are adjacent. Say that
// value v must precede w if an operation on v was answered before one on w was invoked. An order
// exists if and only if no two values must each precede the other. Time advances whenever a value
// gets its first answer. `rank` is the time of a value's first answer, and `latest` is the time at
// which its last operation was invoked. Then v must precede w if rank(v) < latest(w).
class UniqueRegister {
 public:
  enum class Result {
    kFits,
    kViolation,
    kNotUnique,  // the value was written before: the history needs another checker
  };

  // The register holds `initial` at first, which counts as written.
  void Start(ValueId initial) {
    values_.clear();
    ranked_.assign(1, initial);
    At(initial) = {0, 0};
  }

  // The current time. The caller stores it at an invocation and passes it to Return().
  std::uint32_t now() const { return static_cast<std::uint32_t>(ranked_.size()); }

  // Records an invocation. For a write, `written` is its value. Constant time.
  Result Invoke(bool writes, ValueId written) {
    if (!writes) return Result::kFits;
    Value& value = At(written);
    if (value.latest != kNever) return Result::kNotUnique;
    value.latest = now();
    return Result::kFits;
  }

  // An operation invoked at time `invoked` is answered: a write of `seen`, or a read that saw it.
  // O(values first answered since then).
  Result Return(ValueId seen, std::uint32_t invoked) {
    Value& value = At(seen);
    if (value.latest == kNever) return Result::kViolation;
    if (value.rank == kNever) {
      value.rank = now();
      ranked_.push_back(seen);
      value.latest = std::max(value.latest, invoked);
      return Result::kFits;
    }
    for (std::uint32_t rank = value.latest; rank < invoked; ++rank) {
      if (values_[ranked_[rank]].latest > value.rank && ranked_[rank] != seen) {
        return Result::kViolation;
      }
    }
    value.latest = std::max(value.latest, invoked);
    return Result::kFits;
  }

  // The values that the register may hold now. O(values). REQUIRES: every result was kFits.
  std::vector<ValueId> FinalValues() const {
    ValueId last = ranked_.front();  // the value that must follow the most others
    std::uint32_t second = 0;
    for (const ValueId value : ranked_) {
      if (values_[value].latest > values_[last].latest) last = value;
    }
    for (const ValueId value : ranked_) {
      if (value != last) second = std::max(second, values_[value].latest);
    }
    std::vector<ValueId> finals;
    for (ValueId value = 0; value < values_.size(); ++value) {
      if (values_[value].latest == kNever) continue;
      if (values_[value].rank >= (value == last ? second : values_[last].latest)) {
        finals.push_back(value);
      }
    }
    return finals;
  }

  std::size_t bytes() const {
    return values_.size() * sizeof(Value) + ranked_.size() * sizeof(ValueId);
  }

 private:
  static constexpr std::uint32_t kNever = std::numeric_limits<std::uint32_t>::max();

  struct Value {
    std::uint32_t rank = kNever;    // kNever: no operation on it was answered
    std::uint32_t latest = kNever;  // kNever: it was not written
  };

  Value& At(ValueId value) {
    if (value >= values_.size()) [[unlikely]] {
      // Grow by doubling, because most writes bring a new value.
      values_.resize(std::max(std::size_t{value} + 1, 2 * values_.size()));
    }
    return values_[value];
  }

  std::vector<Value> values_;
  std::vector<ValueId> ranked_;  // in the order of their first answers
};

// The result of CheckUniqueRegister.
struct UniqueFinding {
  std::optional<std::uint32_t> violation;  // the first event that cannot be explained
  std::vector<ValueId> finals;             // the possible final values, if there is no violation
};

// Checks a register in almost linear time if no value is written twice; the initial value counts as
// written. Returns nullopt if the object is not such a register.
std::optional<UniqueFinding> CheckUniqueRegister(const History& history,
                                                 const std::vector<std::uint32_t>& events,
                                                 ValueId initial);

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_UNIQUE_REGISTER_H_
