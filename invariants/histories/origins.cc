#include "stampede/histories/origins.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "stampede/histories/internal/operation_text.h"

namespace stampede::internal {
namespace {

using linearizability::Event;
using linearizability::Function;
using linearizability::History;
using linearizability::ModelKind;
using linearizability::TxnStep;
using linearizability::ValueId;
using linearizability::ValueTable;

constexpr std::size_t kMostOrigins = 8;

// A value of one key that an operation writes, or has seen.
struct KeyedValue {
  std::string key;
  ValueId value = ValueTable::kNil;
  bool is_suffix = false;  // it is appended to a string

  friend auto operator<=>(const KeyedValue&, const KeyedValue&) = default;
};

class OriginSearch {
 public:
  OriginSearch(const RecordedHistory& recorded, const CheckSettings& settings)
      : recorded_(recorded), history_(recorded.history), settings_(settings) {}

  // `call` and `end` are the events of an operation.
  void Explain(std::uint32_t call, std::uint32_t end) {
    // The weaker levels know no real time, so a later write may be seen too.
    before_ = is_linearizable() ? end : static_cast<std::uint32_t>(history_.events.size());
    answer_ = "the answer of " + Place(history_.lines[end]);
    if (recorded_.model == ModelKind::kCounter || recorded_.model == ModelKind::kAccumulator)
      return ExplainSum(end);
    ListWrites();
    for (const KeyedValue& seen : SeenBy(history_.events[call], history_.events[end])) {
      if (origins_.sentences.size() >= kMostOrigins) break;
      if (seen.value == ValueTable::kNil || written_.contains(seen)) continue;
      if (seen.value != history_.initial && !NameFailedWrite(seen)) NameOtherType(seen);
    }
    if (is_linearizable() && ReadsNil(history_.events[end])) {
      origins_.sentences.push_back(answer_ +
                                   " is nil, which means here that the object is empty; Knossos "
                                   "lets a read of nil match any value");
    }
  }

  Origins Take() && { return std::move(origins_); }

 private:
  bool is_linearizable() const { return settings_.level == consistency::Level::kLinearizable; }
  std::string Place(std::uint32_t line) const {
    return std::string(PlaceWord(recorded_.counts_elements)) + " " + std::to_string(line);
  }
  std::string ShowValue(ValueId value) const {
    Event read;
    read.a = value;
    return ShowAnswer(ModelKind::kRegister, history_, read);
  }

  bool ReadsNil(const Event& answer) const {
    if (answer.function != Function::kRead || recorded_.model > ModelKind::kKv) return false;
    return answer.a == ValueTable::kNil ||
           (answer.a == ValueTable::kEmpty && recorded_.model == ModelKind::kKv &&
            recorded_.format != HistoryFormat::kPorcupine);
  }

  std::vector<KeyedValue> WrittenBy(const Event& call, const std::string& key) const {
    std::vector<KeyedValue> written;
    const auto add = [&](Function function, std::string of_key, ValueId a, ValueId b) {
      using enum Function;
      if (function == kCas)
        written.push_back({std::move(of_key), b});
      else if (function == kWrite || function == kAppend || function == kAdd ||
               function == kEnqueue || function == kPush)
        written.push_back(
            {std::move(of_key), a, function == kAppend && recorded_.model == ModelKind::kKv});
    };
    if (call.function != Function::kTxn) {
      add(call.function, key, call.a, call.b);
      return written;
    }
    for (const TxnStep& step : history_.transactions[call.a])
      add(step.function, history_.values.Bytes(step.key), step.a, step.b);
    return written;
  }

  std::vector<KeyedValue> SeenBy(const Event& call, const Event& answer) const {
    using enum Function;
    const std::string& key = history_.keys[call.key];
    std::vector<KeyedValue> seen;
    if (call.function == kTxn) {
      for (const TxnStep& step : history_.transactions[answer.a]) {
        if (step.function == kRead || (step.function == kCas && answer.done))
          seen.push_back({history_.values.Bytes(step.key), step.a});
      }
    } else if (IsList(recorded_.model, call.function)) {
      if (recorded_.model == ModelKind::kBank) return seen;
      for (const ValueId element : history_.lists[answer.a]) seen.push_back({key, element});
    } else if (call.function == kRead || call.function == kDequeue || call.function == kPop) {
      seen.push_back({key, answer.a});
    } else if ((call.function == kCas && answer.done) ||
               (call.function == kContains && history_.values.NumberOrZero(answer.a) != 0)) {
      seen.push_back({key, call.a});
    }
    return seen;
  }

  // The writes that may have taken effect before the answer.
  void ListWrites() {
    if (std::exchange(listed_, true)) return;
    std::vector<bool> differed(history_.events.size());
    for (const Event& event : history_.events) {
      if (event.kind == Event::Kind::kReturn && !event.done) differed[event.operation] = true;
    }
    for (std::uint32_t i = 0; i < before_; ++i) {
      const Event& call = history_.events[i];
      if (call.kind != Event::Kind::kInvoke || differed[call.operation]) continue;
      for (KeyedValue& one : WrittenBy(call, history_.keys[call.key]))
        written_.try_emplace(std::move(one), i);
    }
    for (const FailedCall& failed : recorded_.failed) {
      if (failed.events_before > before_) continue;
      for (KeyedValue& one : WrittenBy(failed.call, failed.key)) failed_[std::move(one)] = &failed;
    }
  }

  bool NameFailedWrite(const KeyedValue& seen) {
    if (const auto failed = failed_.find(seen); failed != failed_.end())
      return Name(*failed->second);
    if (recorded_.model != ModelKind::kKv) return false;
    const std::string text = history_.values.Bytes(seen.value);
    for (const auto& [one, failed] : failed_) {
      if (!one.is_suffix || one.key != seen.key) continue;
      const std::string suffix = history_.values.Bytes(one.value);
      const auto has_suffix = [&](const auto& other) {
        return other.first.key == seen.key &&
               history_.values.Bytes(other.first.value).find(suffix) != std::string::npos;
      };
      if (!suffix.empty() && text.find(suffix) != std::string::npos &&
          std::ranges::none_of(written_, has_suffix))
        return Name(*failed);
    }
    return false;
  }

  void NameOtherType(const KeyedValue& seen) {
    const ValueTable& values = history_.values;
    const std::string digits = values.Bytes(seen.value);
    if (values.IsText(seen.value) && digits.find_first_not_of("-0123456789") != std::string::npos)
      return;
    for (const auto& [one, event] : written_) {
      if (one.key != seen.key || one.is_suffix || one.value == ValueTable::kNil ||
          values.IsNumber(one.value) == values.IsNumber(seen.value) ||
          values.Bytes(one.value) != digits)
        continue;
      origins_.sentences.push_back(answer_ + " has " + ShowValue(seen.value) + ", and " +
                                   Place(history_.lines[event]) + " writes " +
                                   ShowValue(one.value) + ": a string is never equal to a number");
      return;
    }
  }

  // A sum does not show its parts. So ask whether it fits without one of the latest failed amounts.
  void ExplainSum(std::uint32_t end) {
    const Event& answer = history_.events[end];
    if (!history_.values.IsNumber(answer.a)) return;
    std::optional<History> other;
    std::vector<std::uint32_t> events;
    linearizability::OfflineLimits limits;
    limits.configurations = settings_.limits.configurations;
    limits.must_stop = settings_.must_stop;
    limits.verdict_only = true;
    std::size_t tries = 0;
    for (auto failed = recorded_.failed.rbegin(); failed != recorded_.failed.rend(); ++failed) {
      if (failed->events_before > end || failed->call.function != Function::kAdd ||
          failed->key != history_.keys[answer.key])
        continue;
      if (++tries > kMostOrigins) return;
      if (!other.has_value()) {
        other = history_;
        events = linearizability::EventsByKey(history_)[answer.key];
        events.erase(std::upper_bound(events.begin(), events.end(), end), events.end());
      }
      const auto rest = static_cast<std::uint64_t>(history_.values.AsNumber(answer.a)) -
                        static_cast<std::uint64_t>(history_.values.NumberOrZero(failed->call.a));
      other->events[end].a = other->values.Number(static_cast<std::int64_t>(rest));
      if (CheckObject(recorded_.model, *other, events, limits, /*with_finals=*/false).verdict ==
          linearizability::Verdict::kOk)
        return void(Name(*failed));
    }
  }

  bool Name(const FailedCall& failed) {
    origins_.has_failed_write = true;
    std::string sentence = answer_ + " has seen " + ShowOperation(history_, failed.call) +
                           ", which failed in " + Place(failed.line) +
                           "; record an operation as info if it may take effect despite an error";
    if (std::ranges::count(origins_.sentences, sentence) == 0)
      origins_.sentences.push_back(std::move(sentence));
    return true;
  }

  const RecordedHistory& recorded_;
  const History& history_;
  const CheckSettings& settings_;
  std::uint32_t before_ = 0;  // the events that the answer may have seen
  std::string answer_;
  bool listed_ = false;
  std::map<KeyedValue, std::uint32_t> written_;     // by the first such invocation
  std::map<KeyedValue, const FailedCall*> failed_;  // by the latest such operation
  Origins origins_;
};

}  // namespace

Origins FindOrigins(const RecordedHistory& recorded, const CheckSettings& settings,
                    const CheckReport& report) {
  if (recorded.model == ModelKind::kOwn) return {};
  OriginSearch search(recorded, settings);
  const Explanation& explanation = *report.explanation;
  for (std::size_t i = 0; i < explanation.operations.size(); ++i) {
    // At a weaker level, all operations of the explanation contradict each other.
    const ExplainedOperation& operation = explanation.operations[i];
    if (operation.end.has_value() &&
        (i == explanation.misfit || settings.level != consistency::Level::kLinearizable))
      search.Explain(operation.call, *operation.end);
  }
  return std::move(search).Take();
}

}  // namespace stampede::internal
