// One object of a complete history: its operations, and the model that the offline search uses.
// Operations and states are identified by numbers.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_OFFLINE_MODEL_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_OFFLINE_MODEL_H_

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "stampede/invariants/linearizability/history.h"

namespace stampede::linearizability {

inline constexpr std::uint32_t kNever = std::numeric_limits<std::uint32_t>::max();

// Prefetches an event shortly after events[place]. The events of one object are scattered over the
// history.
inline void AskAhead(const History& history, const std::vector<std::uint32_t>& events,
                     std::size_t place) {
  constexpr std::size_t kAhead = 16;
  if (place + kAhead < events.size()) __builtin_prefetch(&history.events[events[place + kAhead]]);
}

struct ObjectCall {
  Function function = Function::kRead;
  bool done = true;              // as in Event
  ValueId a = ValueTable::kNil;  // arguments of the invocation
  ValueId b = ValueTable::kNil;
  ValueId seen = ValueTable::kNil;  // the answer
  std::uint32_t invoked = 0;        // number of the event
  std::uint32_t returned = kNever;  // number of the event
};

// Builds one object's operations, in invocation order, from the numbers of its events.
std::vector<ObjectCall> CallsOf(const History& history, const std::vector<std::uint32_t>& events);

using StateId = std::uint32_t;
using CallId = std::uint32_t;  // index of an object's operation, in invocation order

inline constexpr StateId kNoState = std::numeric_limits<StateId>::max();
// Results of Needs() and Leaves() that are not a single state:
inline constexpr StateId kAnyState = kNoState - 1;     // the operation may need or leave any state
inline constexpr StateId kSameState = kNoState - 2;    // it leaves the state unchanged
inline constexpr StateId kLongerState = kNoState - 3;  // it extends the state, as LeadsTo describes

// The states that operations need before them and leave after them.
class StateNeeds {
 public:
  virtual ~StateNeeds() = default;

  // The only state in which the operation gets its answer, or kAnyState. An unanswered operation
  // has such a state only if it must take effect and can do so only in that state.
  virtual StateId Needs(CallId call, bool known) = 0;
  // The only state that the operation can leave, or kSameState, kLongerState or kAnyState.
  virtual StateId Leaves(CallId call, bool known) = 0;
  // Whether operations that leave kLongerState can lead from `from` to `to`. The relation is
  // transitive, and true for equal states.
  virtual bool LeadsTo(StateId from, StateId to) const { return from == to; }
  // A sort key for states: if LeadsTo(a, b), then LengthOf(a) <= LengthOf(b).
  virtual std::uint64_t LengthOf(StateId) const { return 0; }
};

// A part of the state that operations need and change independently, such as one key of a store.
struct StatePart {
  std::vector<CallId> calls;          // the calls that read or change the part, in order
  std::unique_ptr<StateNeeds> needs;  // identifies operations by their index in `calls`
};

class OfflineModel : public StateNeeds {
 public:
  // Called before a search that must explain the answers of the `known` operations. With `forget`,
  // the model may merge the states that no operation needs into one.
  virtual void Prepare(const std::vector<bool>& /*known*/, bool /*forget*/) {}

  // Stops merging states.
  virtual void StopForgetting() {}

  virtual StateId Initial() = 0;

  // The state after the operation, or kNoState if it gives a different answer in `state`. If
  // `known` is false, the answer is ignored and there is always a state.
  virtual StateId Step(StateId state, CallId call, bool known) = 0;

  // For an unanswered operation: the only state that it may change, or kAnyState.
  virtual StateId ActsIn(CallId /*call*/) { return kAnyState; }

  // Whether the operation, with its answer if `known`, leaves every state as it is.
  virtual bool IsRead(CallId call, bool known) const = 0;

  // Whether the operation's answer depends on the state although Needs() names no single state. For
  // example, a failed cas needs any value but one.
  virtual bool IsDelicate(CallId call, bool known) = 0;

  // The parts of the state, if it has any. Call after Prepare.
  virtual std::vector<StatePart> Parts() { return {}; }
  // The state of part number `part` within `state`.
  virtual StateId PartOf(StateId state, std::size_t /*part*/) const { return state; }

  virtual std::string Show(StateId state) const = 0;
  virtual std::size_t bytes() const = 0;
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_OFFLINE_MODEL_H_
