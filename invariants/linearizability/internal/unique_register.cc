#include "stampede/invariants/linearizability/internal/unique_register.h"

#include "absl/container/flat_hash_map.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"

namespace stampede::linearizability {

std::optional<UniqueFinding> CheckUniqueRegister(const History& history,
                                                 const std::vector<std::uint32_t>& events,
                                                 ValueId initial) {
  // Renumber this object's values from 0: UniqueRegister's memory grows with the largest id.
  std::vector<ValueId> values;
  // This map is never iterated.
  absl::flat_hash_map<ValueId, ValueId> numbers;
  const auto own = [&](ValueId value) {
    const auto [known, added] = numbers.try_emplace(value, static_cast<ValueId>(values.size()));
    if (added) values.push_back(value);
    return known->second;
  };
  struct Open {
    std::uint32_t invoked = 0;
    ValueId written = 0;
  };
  // This map is never iterated.
  absl::flat_hash_map<std::uint32_t, Open> open;  // by operation
  UniqueRegister cell;
  cell.Start(own(initial));
  UniqueFinding found;
  for (std::size_t i = 0; i < events.size(); ++i) {
    AskAhead(history, events, i);
    const std::uint32_t number = events[i];
    const Event& event = history.events[number];
    if (event.function > Function::kWrite) return std::nullopt;
    const bool writes = event.function == Function::kWrite;
    auto result = UniqueRegister::Result::kFits;
    if (event.kind == Event::Kind::kInvoke) {
      const ValueId written = writes ? own(event.a) : 0;
      open[event.operation] = {cell.now(), written};
      result = cell.Invoke(writes, written);
    } else if (event.kind == Event::Kind::kReturn) {
      const Open opened = open[event.operation];
      open.erase(event.operation);
      result = cell.Return(writes ? opened.written : own(event.a), opened.invoked);
    }
    if (result == UniqueRegister::Result::kNotUnique) return std::nullopt;
    if (result == UniqueRegister::Result::kViolation) {
      found.violation = number;
      // A later duplicate write does not matter, because the violation depends only on the events
      // so far.
      return found;
    }
  }
  for (const ValueId value : cell.FinalValues()) found.finals.push_back(values[value]);
  return found;
}

}  // namespace stampede::linearizability
