// Where the values in answers come from. To the checkers of orders, an operation that was given up
// may have taken effect; failed-operations holds the nodes to their word that it has not. Eventual
// consistency allows any stale value, but none that nobody has written.
#include <algorithm>
#include <map>
#include <utility>

#include "absl/numeric/int128.h"
#include "absl/strings/str_cat.h"
#include "stampede/harness/internal/rule.h"

namespace stampede::harness {
namespace {

using KeyedValue = std::pair<std::string, std::int64_t>;

// The written values that the answer shows.
std::vector<KeyedValue> ValuesIn(const Operation& operation, const Result& result) {
  std::vector<KeyedValue> values;
  if (result.outcome != Outcome::kOk) return values;
  const std::string key = operation.key.value_or("");
  if (operation.from.has_value()) values.emplace_back(key, *operation.from);
  if (operation.Written().has_value()) return values;
  if (result.value.has_value()) values.emplace_back(key, *result.value);
  if (result.elements.has_value()) {
    for (const std::int64_t element : *result.elements) values.emplace_back(key, element);
  }
  if (result.msgs.has_value()) {
    for (const auto& [log, entries] : *result.msgs) {
      for (const auto& [offset, msg] : entries) values.emplace_back(log, msg);
    }
  }
  return values;
}

std::string RefusalOf(const Asked& asked, const Moment& at) {
  return absl::StrCat(asked.call.client.ToString(), ": ", asked.operation.ToString(),
                      " was refused by every node, and abandoned in step ", at.step);
}

Violation TookEffect(const std::string& refusal, std::int64_t value, std::uint64_t step) {
  return Finding("an operation that failed for certain has taken effect",
                 {refusal, absl::StrCat("a client saw ", value, " in step ", step)},
                 "failed-but-applied");
}

// Who has written each value, and who has seen it. A value may be seen before its writer fails.
class Origins {
 public:
  void Invoke(const Operation& operation) {
    if (const auto written = operation.Written())
      ++values_[{operation.key.value_or(""), *written}].writers;
  }
  // The operation has had no effect.
  Found Withdraw(const Operation& operation, std::string why) {
    const auto written = operation.Written();
    if (!written.has_value()) return std::nullopt;
    Facts& facts = values_[{operation.key.value_or(""), *written}];
    --facts.writers;
    facts.refusal = std::move(why);
    return Check(facts, *written);
  }
  bool IsWritten(const KeyedValue& value) const { return values_.contains(value); }
  Found See(const KeyedValue& value, const Moment& at) {
    Facts& facts = values_[value];
    facts.seen_in = at.step;
    return Check(facts, value.second);
  }

 private:
  struct Facts {
    int writers = 0;  // that have not failed
    std::optional<std::uint64_t> seen_in;
    std::string refusal;
  };

  static Found Check(const Facts& facts, std::int64_t value) {
    if (facts.writers > 0 || facts.refusal.empty() || !facts.seen_in.has_value())
      return std::nullopt;
    return TookEffect(facts.refusal, value, *facts.seen_in);
  }

  std::map<KeyedValue, Facts> values_;
};

class FailuresRule final : public Cloneable<FailuresRule> {
 public:
  Found Invoke(const Asked& asked) override {
    origins_.Invoke(asked.operation);
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    for (const KeyedValue& value : ValuesIn(asked.operation, result)) {
      if (Found found = origins_.See(value, at)) return found;
    }
    return std::nullopt;
  }
  Found Abandon(const Asked& asked, const Moment& at, bool has_failed) override {
    return has_failed ? origins_.Withdraw(asked.operation, RefusalOf(asked, at)) : std::nullopt;
  }

 private:
  Origins origins_;
};

// A sum does not name its additions. But no read may exceed all those that have not failed.
class FailedSumsRule final : public Cloneable<FailedSumsRule> {
 public:
  Found Invoke(const Asked& asked) override {
    invoked_ += std::max<std::int64_t>(asked.operation.delta.value_or(0), 0);
    return Check();
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    if (asked.operation.ReadsOnly() && result.value > highest_) {
      highest_ = result.value.value_or(0);
      read_in_ = at.step;
    }
    return Check();
  }
  Found Abandon(const Asked& asked, const Moment& at, bool has_failed) override {
    if (has_failed && asked.operation.delta > 0) {
      failed_ += asked.operation.delta.value_or(0);
      refusal_ = RefusalOf(asked, at);
    }
    return Check();
  }

 private:
  Found Check() const {
    // A read beyond all additions is a matter of the promise.
    if (highest_ <= invoked_ - failed_ || highest_ > invoked_) return std::nullopt;
    return TookEffect(refusal_, highest_, read_in_);
  }

  absl::int128 invoked_ = 0;
  absl::int128 failed_ = 0;
  std::int64_t highest_ = 0;  // of all reads
  std::uint64_t read_in_ = 0;
  std::string refusal_;
};

constexpr Flaw kIsInvented = {"invented-value", "contains an invented value"};

class InventionsRule final : public Cloneable<InventionsRule> {
 public:
  explicit InventionsRule(bool repeats) : repeats_(repeats) {}

  Found Invoke(const Asked& asked) override {
    origins_.Invoke(asked.operation);
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    // One node may refuse a repeated cas that another has executed.
    if (asked.operation.type == OperationType::kCas && result.outcome != Outcome::kOk &&
        !repeats_) {
      return origins_.Withdraw(
          asked.operation,
          absl::StrCat(asked.Name(), " was answered ", result.ToString(), " in step ", at.step));
    }
    std::vector<KeyedValue> values = ValuesIn(asked.operation, result);
    std::ranges::sort(values);
    if (const auto twice = std::ranges::adjacent_find(values); twice != values.end()) {
      return WrongAnswerTo(asked, at, result, kIsInvented,
                           absl::StrCat("it has ", twice->second, " twice"));
    }
    for (const KeyedValue& value : values) {
      if (!origins_.IsWritten(value)) {
        return WrongAnswerTo(asked, at, result, kIsInvented,
                             absl::StrCat("no client has given ", value.second, " to the system"));
      }
      if (Found found = origins_.See(value, at)) return found;
    }
    return std::nullopt;
  }

 private:
  bool repeats_;
  Origins origins_;
};

class InventedSumsRule final : public Cloneable<InventedSumsRule> {
 public:
  Found Invoke(const Asked& asked) override {
    const std::int64_t delta = asked.operation.delta.value_or(0);
    (delta < 0 ? least_ : most_) += delta;
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    const std::int64_t sum = result.value.value_or(0);
    if (!asked.operation.ReadsOnly() || (sum >= least_ && sum <= most_)) return std::nullopt;
    return WrongAnswerTo(
        asked, at, result, kIsInvented,
        absl::StrCat("the additions so far give a sum from ", static_cast<std::int64_t>(least_),
                     " to ", static_cast<std::int64_t>(most_)));
  }

 private:
  absl::int128 least_ = 0;
  absl::int128 most_ = 0;
};

}  // namespace

std::unique_ptr<Rule> NewFailuresRule(WorkloadKind workload) {
  if (workload == WorkloadKind::kCounter) return std::make_unique<FailedSumsRule>();
  return std::make_unique<FailuresRule>();
}
std::unique_ptr<Rule> NewInventionsRule(const WorkloadSpec& workload) {
  if (workload.kind == WorkloadKind::kCounter) return std::make_unique<InventedSumsRule>();
  return std::make_unique<InventionsRule>(workload.repeats);
}

}  // namespace stampede::harness
