#include "stampede/histories/models/object_models.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/histories/models/own_calls.h"
#include "stampede/invariants/linearizability/internal/hash_slots.h"
#include "stampede/invariants/linearizability/internal/offline_models.h"

namespace stampede::linearizability {
namespace {

constexpr std::size_t kMost = 256;

// The operations that may see the initial state: those invoked before the first change returned.
std::vector<const ObjectCall*> BeforeTheFirstChange(const std::vector<ObjectCall>& calls) {
  std::uint32_t changed = kNever;
  for (const ObjectCall& call : calls) {
    const bool same =
        call.function == Function::kRead || (call.function == Function::kCas && !call.done);
    if (!same) changed = std::min(changed, call.returned);
  }
  std::vector<const ObjectCall*> before;
  for (const ObjectCall& call : calls) {
    if (call.invoked < changed) before.push_back(&call);
  }
  return before;
}

std::vector<FirstState> AnyState() {
  std::vector<FirstState> states(1);
  states[0].unknown = true;
  return states;
}

// The candidate initial values: each one seen before the first change, and one that never occurs.
std::optional<std::vector<FirstState>> FirstValues(const History& history,
                                                   const std::vector<ObjectCall>& calls) {
  std::vector<FirstState> states(1);
  states[0].value = static_cast<ValueId>(history.values.size());
  std::set<ValueId> met;
  for (const ObjectCall& call : calls) {
    // After appends, reads reveal the initial value only as a prefix.
    if (call.function == Function::kAppend) return AnyState();
    if (call.function == Function::kTxn) return std::nullopt;  // each key has its own value
  }
  for (const ObjectCall* call : BeforeTheFirstChange(calls)) {
    if (call->function == Function::kRead && call->returned != kNever) met.insert(call->seen);
    // A failed compare-and-set counts too: it may take effect in a prefix that lacks its answer.
    if (call->function == Function::kCas) met.insert(call->a);
  }
  for (const ValueId value : met) states.push_back({value, 0, {}, false});
  return states.size() > kMost ? AnyState() : states;
}

// The candidate initial sums, derived from each answered operation that may have come first.
std::optional<std::vector<FirstState>> FirstSums(const History& history,
                                                 const std::vector<ObjectCall>& calls) {
  const ValueTable& values = history.values;
  std::uint32_t changed = kNever;
  for (const ObjectCall& call : calls) {
    if (call.function == Function::kRead) continue;
    // An addition that reports no sum may precede every answer.
    if (call.returned == kNever || call.seen == ValueTable::kNil) return AnyState();
    changed = std::min(changed, call.returned);
  }
  std::set<std::int64_t> sums;
  for (const ObjectCall& call : calls) {
    if (call.returned == kNever || call.invoked > changed) continue;
    const std::int64_t amount = call.function == Function::kRead ? 0 : values.NumberOrZero(call.a);
    sums.insert(Minus(values.NumberOrZero(call.seen), amount));
  }
  std::vector<FirstState> states;
  for (const std::int64_t sum : sums) states.push_back({ValueTable::kNil, sum, {}, false});
  if (states.empty()) states.emplace_back();
  return states.size() > kMost ? AnyState() : states;
}

// The candidate initial balances: take the first read to return, and undo the transfers it saw. It
// saw all transfers that returned before it began, and any subset of the concurrent ones.
std::optional<std::vector<FirstState>> FirstBalances(const History& history,
                                                     const std::vector<ObjectCall>& calls) {
  constexpr std::size_t kMostOpen = 8;
  const ObjectCall* read = nullptr;
  for (const ObjectCall& call : calls) {
    if (call.function != Function::kRead || call.returned == kNever) continue;
    if (read == nullptr || call.returned < read->returned) read = &call;
  }
  if (read == nullptr) return std::vector<FirstState>(1);
  FirstState seen;
  const std::vector<ValueId>& list = history.lists[read->seen];
  for (std::size_t i = 0; i + 1 < list.size(); i += 2) {
    if (!history.values.IsNumber(list[i + 1])) return std::nullopt;
    seen.balances.emplace_back(list[i], history.values.AsNumber(list[i + 1]));
  }
  const auto undo = [&](const ObjectCall& call, FirstState& state) {
    const std::vector<ValueId>& transfer = history.lists[call.a];
    const std::int64_t amount = history.values.AsNumber(transfer[2]);
    for (auto& [account, balance] : state.balances) {
      if (account == transfer[0]) balance = Plus(balance, amount);
      if (account == transfer[1]) balance = Minus(balance, amount);
    }
  };
  std::vector<const ObjectCall*> open;
  for (const ObjectCall& call : calls) {
    if (call.function != Function::kTransfer || call.invoked > read->returned) continue;
    if (call.returned < read->invoked) {
      undo(call, seen);
    } else {
      open.push_back(&call);
    }
  }
  if (open.size() > kMostOpen) return std::nullopt;
  std::vector<FirstState> states;
  for (std::size_t taken = 0; taken < std::size_t{1} << open.size(); ++taken) {
    FirstState state = seen;
    for (std::size_t i = 0; i < open.size(); ++i) {
      if ((taken >> i & 1) != 0) undo(*open[i], state);
    }
    const auto same = [&](const FirstState& other) { return other.balances == state.balances; };
    if (std::none_of(states.begin(), states.end(), same)) states.push_back(std::move(state));
  }
  return states;
}

}  // namespace

std::optional<std::vector<FirstState>> FirstStates(ModelKind model, const History& history,
                                                   const std::vector<ObjectCall>& calls) {
  const bool sums = model == ModelKind::kAccumulator || model == ModelKind::kCounter;
  if (model == ModelKind::kBank) return FirstBalances(history, calls);
  if (history.any_initial) {
    if (model <= ModelKind::kKv) return FirstValues(history, calls);
    return sums ? FirstSums(history, calls) : std::nullopt;
  }
  FirstState state;
  state.value = InitialOf(model, history);
  if (sums) state.sum = history.values.NumberOrZero(state.value);
  return std::vector<FirstState>{state};
}

std::string ShowInitial(const History& history, ValueId value) {
  return value < history.values.size() ? history.values.Show(value) : "what it held at first";
}

// --- Registers, keys and sums with an unknown initial value --------------------------------------

namespace {

// A register or key with an unknown initial value. A state holds the text appended so far, and the
// initial values that failed compare-and-sets have excluded. The state becomes pinned to one value
// when an answer reveals the value or a write replaces it.
class UnknownCell final : public OfflineModel {
 public:
  UnknownCell(const ValueTable& values, const std::vector<ObjectCall>& calls)
      : table_(values), calls_(calls) {}

  StateId Initial() override { return NumberOf({}); }

  StateId Step(StateId state, CallId id, bool known) override {
    const ObjectCall& call = calls_[id];
    const State before = states_[state];
    switch (call.function) {
      case Function::kRead:
        if (!known) return state;
        return CanBe(before, call.seen) ? Pinned(call.seen) : kNoState;
      case Function::kCas: {
        const bool can_be = CanBe(before, call.a);
        if (!known) return can_be ? Pinned(call.b) : state;
        if (call.done) return can_be ? Pinned(call.b) : kNoState;
        if (before.pinned) return can_be ? kNoState : state;
        return can_be ? NumberOf(Without(before, call.a)) : state;
      }
      case Function::kAppend: {
        State after = before;
        after.value = table_.Concat(before.value, call.a);
        after.appended = !before.pinned;
        return NumberOf(after);
      }
      default: return Pinned(call.function == Function::kDelete ? ValueTable::kEmpty : call.a);
    }
  }
  // An answered read can pin the value, so it counts as changing the state.
  bool IsRead(CallId id, bool known) const override {
    return calls_[id].function == Function::kRead && !known;
  }
  StateId Needs(CallId, bool) override { return kAnyState; }
  StateId Leaves(CallId id, bool known) override {
    const ObjectCall& call = calls_[id];
    switch (call.function) {
      case Function::kRead: return known ? Pinned(call.seen) : kSameState;
      case Function::kWrite: return Pinned(call.a);
      case Function::kDelete: return Pinned(ValueTable::kEmpty);
      default: return kAnyState;
    }
  }
  bool IsDelicate(CallId, bool) override { return true; }
  std::string Show(StateId state) const override {
    const State& shown = states_[state];
    if (shown.pinned) return table_.Show(shown.value);
    return "what it held at first" +
           (shown.value == ValueTable::kEmpty ? "" : " and " + table_.Show(shown.value));
  }
  std::size_t bytes() const override { return table_.bytes() + states_.bytes(); }

 private:
  struct State {
    bool pinned = false;
    bool appended = false;               // not pinned: the value is a text
    ValueId value = ValueTable::kEmpty;  // not pinned: the appended text
    std::vector<ValueId> excluded;       // not pinned: impossible initial values, sorted

    friend bool operator==(const State&, const State&) = default;
  };
  struct HashOfState {
    std::uint64_t operator()(const State& state) const {
      std::uint64_t hash = Mix(state.value, (state.pinned ? 1u : 0u) + (state.appended ? 2u : 0u));
      for (const ValueId value : state.excluded) hash = Mix(hash, value);
      return hash;
    }
  };

  StateId Pinned(ValueId value) {
    State state;
    state.pinned = true;
    state.value = value;
    return NumberOf(state);
  }
  StateId NumberOf(const State& state) {
    return states_.NumberOf(state, AllocatedBy(state.excluded));
  }

  // The initial values for which `state` would have the value `value`. May be empty.
  std::vector<ValueId> Beginnings(const State& state, ValueId value) {
    if (!state.appended) return {value};
    if (!table_.IsText(value)) return {};
    const std::string whole = table_.Bytes(value);
    const std::string end = table_.Bytes(state.value);
    if (!whole.ends_with(end)) return {};
    const std::string_view begin = std::string_view(whole).substr(0, whole.size() - end.size());
    std::vector<ValueId> beginnings = {table_.Text(begin)};
    // Appending turns numbers into texts.
    std::int64_t number = 0;
    const auto [stop, error] = std::from_chars(begin.data(), begin.data() + begin.size(), number);
    if (error == std::errc() && std::to_string(number) == begin) {
      beginnings.push_back(table_.Number(number));
    }
    return beginnings;
  }
  bool CanBe(const State& state, ValueId value) {
    if (state.pinned) return state.value == value;
    const std::vector<ValueId> beginnings = Beginnings(state, value);
    return std::any_of(beginnings.begin(), beginnings.end(), [&](ValueId beginning) {
      return !std::binary_search(state.excluded.begin(), state.excluded.end(), beginning);
    });
  }
  State Without(State state, ValueId value) {
    for (const ValueId beginning : Beginnings(state, value)) {
      const auto place = std::lower_bound(state.excluded.begin(), state.excluded.end(), beginning);
      if (place == state.excluded.end() || *place != beginning) {
        state.excluded.insert(place, beginning);
      }
    }
    return state;
  }

  ValueTable table_;  // a copy, because appends add values
  const std::vector<ObjectCall>& calls_;
  StateTable<State, HashOfState> states_;
};

// A sum with an unknown initial value. A state is the total added so far, until an answer reveals
// the sum. From then on the state is the sum itself.
class UnknownSum final : public OfflineModel {
 public:
  UnknownSum(const ValueTable& values, const std::vector<ObjectCall>& calls)
      : calls_(SumCallsOf(values, calls)) {}

  StateId Initial() override { return states_.NumberOf({false, 0}); }

  StateId Step(StateId state, CallId id, bool known) override {
    const SumCall& call = calls_[id];
    const State before = states_[state];
    const std::int64_t sum = Plus(before.sum, call.amount);
    if (!known || !call.tells) return states_.NumberOf({before.pinned, sum});
    if (before.pinned && sum != call.sum) return kNoState;
    return states_.NumberOf({true, call.sum});
  }
  bool IsRead(CallId id, bool known) const override {
    return calls_[id].amount == 0 && !(known && calls_[id].tells);
  }
  StateId Needs(CallId, bool) override { return kAnyState; }
  StateId Leaves(CallId id, bool known) override {
    if (IsRead(id, known)) return kSameState;
    return known && calls_[id].tells ? states_.NumberOf({true, calls_[id].sum}) : kAnyState;
  }
  bool IsDelicate(CallId, bool) override { return true; }
  std::string Show(StateId state) const override {
    const State& shown = states_[state];
    if (shown.pinned) return std::to_string(shown.sum);
    return "what it held at first" + (shown.sum == 0 ? "" : " + " + std::to_string(shown.sum));
  }
  std::size_t bytes() const override {
    return states_.bytes() + calls_.capacity() * sizeof(SumCall);
  }

 private:
  struct State {
    bool pinned = false;
    std::int64_t sum = 0;
    friend bool operator==(const State&, const State&) = default;
  };
  struct HashOfState {
    std::uint64_t operator()(const State& state) const {
      return Mix(static_cast<std::uint64_t>(state.sum), state.pinned ? 1 : 0);
    }
  };

  const std::vector<SumCall> calls_;
  StateTable<State, HashOfState> states_;
};

}  // namespace

// --- All types -----------------------------------------------------------------------------------

std::unique_ptr<OfflineModel> NewOfflineModel(ModelKind model, const History& history,
                                              const std::vector<ObjectCall>& calls,
                                              const FirstState& first) {
  switch (model) {
    case ModelKind::kRegister:
    case ModelKind::kCasRegister:
    case ModelKind::kKv:
      // After JoinKeys, an object with a transaction has only transactions.
      if (!calls.empty() && calls[0].function == Function::kTxn) {
        return NewStoreModel(history, calls, first.value);
      }
      if (first.unknown) return std::make_unique<UnknownCell>(history.values, calls);
      return NewCellModel(history, calls, first.value);
    case ModelKind::kAccumulator:
    case ModelKind::kCounter:
      if (first.unknown) return std::make_unique<UnknownSum>(history.values, calls);
      return NewSumModel(history, calls, first.sum);
    case ModelKind::kOwn: return history.own->NewModel(calls);
    default: return NewContainerModel(model, history, calls, first);
  }
}

}  // namespace stampede::linearizability
