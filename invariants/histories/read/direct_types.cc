#include "stampede/histories/read/direct_types.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "stampede/histories/models/direct_calls.h"
#include "stampede/histories/models/direct_rules.h"
#include "stampede/histories/read/history_builder.h"

namespace stampede::linearizability {
namespace {

// An operation or an answer. Each uses the fields that it needs.
struct DirectValue {
  std::optional<std::int64_t> number = {};
  std::string json = {};
  std::vector<OffsetLog::Entry> entries = {};
};

std::optional<DirectValue> DirectNumber(const Datum& value) {
  const std::optional<std::int64_t> number = value.AsNumber();
  return number.has_value() ? std::optional(DirectValue{number}) : std::nullopt;
}

// `false` says that the operation has failed, on a line that says the opposite.
std::optional<DirectValue> DirectAcknowledgement(const Datum& value) {
  return value.AsBool() == false ? std::nullopt : std::optional(DirectValue());
}

// A Type has kName, kOperations, ReadOperation and ReadAnswer. An object of it takes the events of
// one object: Invoke returns what Answer is to be given as `before`.
template <class Type>
class DirectCallsOf final : public DirectCalls {
 public:
  DirectCallsOf() : DirectCalls(Type::kName) {}

  DirectFinding Decide(const std::vector<ObjectCall>& calls) const override {
    std::vector<std::pair<std::uint32_t, CallId>> events;
    for (CallId id = 0; id < calls.size(); ++id) {
      events.emplace_back(calls[id].invoked, id);
      if (calls[id].returned != kNever) events.emplace_back(calls[id].returned, id);
    }
    std::ranges::sort(events);
    Type object;
    std::vector<typename Type::Known> before(calls.size());
    for (const auto& [event, id] : events) {
      const ObjectCall& call = calls[id];
      const std::string& name = operation(call.a).function;
      if (event == call.invoked) {
        before[id] = object.Invoke(name, asked_[call.a]);
        continue;
      }
      std::string why = object.Answer(name, asked_[call.a], before[id], seen_[call.seen]);
      if (!why.empty()) return {event, std::move(why), object.is_exact()};
    }
    return {std::nullopt, "", object.is_exact()};
  }

 private:
  bool Take(std::string_view name, const Datum& value) override {
    return Keep(Type::ReadOperation(name, value), asked_);
  }
  bool TakeAnswer(ValueId asked, const Datum& value, bool failed) override {
    return !failed && Keep(Type::ReadAnswer(operation(asked).function, value), seen_);
  }
  static bool Keep(std::optional<DirectValue> read, std::vector<DirectValue>& all) {
    if (!read.has_value()) return false;
    all.push_back(*std::move(read));
    return true;
  }

  std::vector<DirectValue> asked_;
  std::vector<DirectValue> seen_;
};

template <class Type>
OwnType DirectTypeOf() {
  OwnType type;
  type.name = Type::kName;
  type.operations.assign(std::begin(Type::kOperations), std::end(Type::kOperations));
  type.new_history = [] { return std::make_shared<DirectCallsOf<Type>>(); };
  return type;
}

struct IdsInFiles : UniqueIds {
  static constexpr std::string_view kName = "unique-ids";
  static constexpr OperationDescription kOperations[] = {{"generate", "any value but null"}};
  struct Known {};

  static std::optional<DirectValue> ReadOperation(std::string_view, const Datum&) {
    return DirectValue();
  }
  static std::optional<DirectValue> ReadAnswer(std::string_view, const Datum& value) {
    if (value.is_nil()) return std::nullopt;
    return DirectValue{.json = SortedText(value)};
  }
  static Known Invoke(std::string_view, const DirectValue&) { return {}; }
  std::string Answer(std::string_view, const DirectValue&, Known, const DirectValue& seen) {
    return Given(seen.json);
  }
  static bool is_exact() { return true; }
};

struct LogInFiles : OffsetLog {
  static constexpr std::string_view kName = "kafka";
  static constexpr OperationDescription kOperations[] = {
      {"send MESSAGE", "its offset"},
      {"poll OFFSET", "[[OFFSET, MESSAGE], ...]: the first few from that offset on"},
      {"commit_offsets OFFSET", "nothing"},
      {"list_committed_offsets", "the highest committed offset, null where there is none"}};

  static std::optional<DirectValue> ReadOperation(std::string_view name, const Datum& value) {
    if (name == "send") return DirectValue{.json = SortedText(value)};
    return name == "list_committed_offsets" ? DirectValue() : DirectNumber(value);
  }
  static std::optional<DirectValue> ReadAnswer(std::string_view name, const Datum& value) {
    if (name == "commit_offsets") return DirectAcknowledgement(value);
    if (name != "send" && value.is_nil()) return DirectValue();
    if (name != "poll") return DirectNumber(value);
    if (!value.is_list()) return std::nullopt;
    DirectValue seen;
    for (const Datum& pair : value.items) {
      const bool is_pair = pair.is_list() && pair.items.size() == 2;
      const auto offset = is_pair ? pair.items[0].AsNumber() : std::nullopt;
      if (!offset.has_value()) return std::nullopt;
      seen.entries.emplace_back(*offset, SortedText(pair.items[1]));
    }
    return seen;
  }
  Known Invoke(std::string_view name, const DirectValue& asked) {
    if (name == "send") Sending(asked.json);
    if (name == "commit_offsets") Committing(asked.number.value_or(0));
    return known();
  }
  std::string Answer(std::string_view name, const DirectValue& asked, const Known& before,
                     const DirectValue& seen) {
    if (name == "send") return Sent(before, {seen.number.value_or(0), asked.json});
    if (name == "poll") return Polled(before, asked.number.value_or(0), seen.entries);
    if (name == "list_committed_offsets") return Listed(before, seen.number);
    Committed(asked.number.value_or(0));
    return "";
  }
};

struct LockInFiles : FencedLock {
  static constexpr std::string_view kName = "fenced-lock";
  static constexpr OperationDescription kOperations[] = {
      {"acquire", "a token, higher than all before; fail where it was refused"},
      {"release [TOKEN]", "nothing"},
      {"write TOKEN", "nothing; no write with a higher token was accepted before. Else fail"}};

  static std::optional<DirectValue> ReadOperation(std::string_view name, const Datum& value) {
    return name == "write" ? DirectNumber(value) : DirectValue();
  }
  static std::optional<DirectValue> ReadAnswer(std::string_view name, const Datum& value) {
    return name == "acquire" ? DirectNumber(value) : DirectAcknowledgement(value);
  }
  Known Invoke(std::string_view, const DirectValue&) const { return known(); }
  std::string Answer(std::string_view name, const DirectValue& asked, const Known& before,
                     const DirectValue& seen) {
    if (name == "acquire") return Granted(before, seen.number.value_or(0));
    return name == "write" ? Accepted(before, asked.number.value_or(0)) : "";
  }
  static bool is_exact() { return true; }
};

}  // namespace

OwnType UniqueIdsType() {
  return DirectTypeOf<IdsInFiles>();
}
OwnType OffsetLogType() {
  return DirectTypeOf<LogInFiles>();
}
OwnType FencedLockType() {
  return DirectTypeOf<LockInFiles>();
}

}  // namespace stampede::linearizability
