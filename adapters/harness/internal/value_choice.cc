#include "stampede/harness/internal/value_choice.h"

#include <optional>

#include "stampede/core/keyed_random.h"

namespace stampede::harness {
namespace {

// The first value that the operation writes for certain if it is executed; null if there is none.
template <class AnOperation>
auto* WrittenBy(AnOperation& operation) {
  for (auto* field : {&operation.value, &operation.element, &operation.message, &operation.msg}) {
    if (field->has_value()) return field;
  }
  if (operation.txn.has_value()) {
    for (auto& step : *operation.txn) {
      if (!step.reads()) return &step.value;
    }
  }
  return static_cast<decltype(&operation.value)>(nullptr);
}

}  // namespace

ValueChoice::ValueChoice(const WorkloadSpec& workload, const AimOptions& options,
                         std::uint64_t key) {
  const bool is_searched = workload.promise < Promise::kEventual;
  repeats_ = options.values == DrawnValues::kRepeated && workload.repeats_values;
  owes_zero_ = options.values != DrawnValues::kPositive && workload.kind != WorkloadKind::kOwn;
  owes_large_delta_ = options.values == DrawnValues::kRepeated;
  writes_before_zero_ = LogBetween(SubKey(key, "zero"), 1, 7) - 1;
  // A search for an order tries the writes without an answer in each place, and in any order.
  constexpr std::int64_t kMostInDoubt = 12;
  if (options.spares_checkers && is_searched &&
      (HasCells(workload.kind) || workload.kind == WorkloadKind::kCounter))
    most_in_doubt_ = repeats_ ? kMostInDoubt / 2 : kMostInDoubt;
}

void ValueChoice::ChooseValue(std::uint64_t draw, Operation& operation) const {
  if (repeats_) {
    constexpr std::int64_t kHighest = 4;  // as in Maelstrom
    for (std::optional<std::int64_t>* field : {&operation.value, &operation.from, &operation.to}) {
      draw = Draw(draw, 1);
      if (field->has_value()) *field = Between(draw, 0, kHighest);
    }
  } else if (owes_large_delta_ && operation.delta.has_value()) {
    constexpr std::int64_t kBeyond16Bits = 70'000;
    *operation.delta *= kBeyond16Bits;
  } else if (owes_zero_ && writes_before_zero_ <= 0) {
    if (std::optional<std::int64_t>* written = WrittenBy(operation)) *written = 0;
  }
}

// Each answer earns a little more doubt, or a long run would come to write nothing.
void ValueChoice::SpareChecker(Operation& operation) const {
  const auto of_key = writes_.find(operation.key.value_or(""));
  if (of_key == writes_.end()) return;
  const auto [invoked, answered] = of_key->second;
  const std::int64_t in_doubt = invoked - answered - std::ssize(writing_);
  if (in_doubt >= most_in_doubt_ + answered / 8)
    operation = {.type = OperationType::kRead, .key = operation.key};
}

void ValueChoice::Invoked(std::uint16_t client, const Operation& operation) {
  if (const std::optional<std::int64_t>* written = WrittenBy(operation)) {
    --writes_before_zero_;
    owes_zero_ = owes_zero_ && *written != 0;
  }
  owes_large_delta_ = owes_large_delta_ && !operation.delta.has_value();
  if (most_in_doubt_ == 0) return;
  writing_.erase(client);
  if (!operation.ReadsOnly()) ++writes_[writing_[client] = operation.key.value_or("")].invoked;
}

void ValueChoice::Answered(std::uint16_t client) {
  if (const auto open = writing_.extract(client)) ++writes_[open.mapped()].answered;
}

}  // namespace stampede::harness
