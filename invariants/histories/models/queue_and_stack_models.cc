// Models for the search: queues, banks, lists, stacks and locks.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/histories/models/object_models.h"
#include "stampede/invariants/linearizability/internal/hash_slots.h"

namespace stampede::linearizability {
namespace {

// Base class that gives the models access to the history and the calls.
class ObjectModel : public OfflineModel {
 public:
  ObjectModel(const History& history, const std::vector<ObjectCall>& calls)
      : history_(history), calls_(calls) {}

 protected:
  const ObjectCall& call(CallId id) const { return calls_[id]; }
  const History& history() const { return history_; }

 private:
  const History& history_;
  const std::vector<ObjectCall>& calls_;
};

// --- Queues and bank accounts --------------------------------------------------------------------

using Items = std::vector<std::uint64_t>;
struct HashOfItems {
  std::uint64_t operator()(const Items& items) const {
    std::uint64_t hash = items.size();
    for (const std::uint64_t item : items) hash = Mix(hash, item);
    return hash;
  }
};

// States are lists of numbers.
class Containers : public ObjectModel {
 public:
  using ObjectModel::ObjectModel;

  bool IsDelicate(CallId, bool) override { return true; }
  std::string Show(StateId state) const override {
    std::string shown;
    for (const std::uint64_t item : items(state)) {
      shown += (shown.empty() ? "" : " ") + ShowItem(item);
    }
    return "{" + shown + "}";
  }
  std::size_t bytes() const override { return states_.bytes(); }

 protected:
  StateId NumberOf(const Items& items) { return states_.NumberOf(items, AllocatedBy(items)); }
  const Items& items(StateId state) const { return states_[state]; }
  virtual std::string ShowItem(std::uint64_t item) const {
    return history().values.Show(static_cast<ValueId>(item));
  }

 private:
  StateTable<Items, HashOfItems> states_;
};

// A FIFO queue or, if not `ordered`, an unordered queue whose states are sorted.
//
// An unanswered dequeue may take any value of an unordered queue. The choice matters only if a
// later dequeue finds the queue empty, so the model defers it. A gap (kGap) in the state means that
// one of the values before it was taken. The values between two gaps are sorted. The queue can be
// empty if each value can be matched with its own later gap.
class Queue final : public Containers {
 public:
  Queue(const History& history, const std::vector<ObjectCall>& calls, bool ordered)
      : Containers(history, calls), ordered_(ordered) {}

  void Prepare(const std::vector<bool>& known, bool) override {
    bool takes_unknown = false;
    bool finds_nothing = false;
    for (CallId id = 0; id < known.size(); ++id) {
      if (call(id).function != Function::kDequeue) continue;
      takes_unknown = takes_unknown || !known[id];
      finds_nothing = finds_nothing || FindsNothing(id, known[id]);
    }
    has_gaps_ = !ordered_ && takes_unknown && finds_nothing;
  }

  StateId Initial() override { return NumberOf({}); }

  StateId Step(StateId state, CallId id, bool known) override {
    const ObjectCall& its = call(id);
    Items after = items(state);
    if (its.function == Function::kEnqueue) {
      const auto last = std::find(after.rbegin(), after.rend(), kGap).base();
      const auto place = ordered_ ? after.end() : std::lower_bound(last, after.end(), its.a);
      after.insert(place, its.a);
      return NumberOf(after);
    }
    if (FindsNothing(id, known)) return AllTaken(after) ? Initial() : kNoState;
    if (after.empty()) return known ? kNoState : state;
    if (!known && !ordered_) {
      // No dequeue needs an empty queue, so assume that this dequeue had no effect.
      if (!has_gaps_) return state;
      after.push_back(kGap);
      return NumberOf(after);
    }
    auto taken = after.begin();
    if (known && !ordered_) {
      // Among equal values take the last, because the earlier ones have more gaps after them.
      taken = std::find(after.rbegin(), after.rend(), std::uint64_t{its.seen}).base();
      if (taken == after.begin()) return kNoState;
      --taken;
    }
    if (known && *taken != its.seen) return kNoState;
    after.erase(taken);
    // Drop leading gaps: they have no value to take.
    after.erase(after.begin(), std::find_if(after.begin(), after.end(),
                                            [](std::uint64_t item) { return item != kGap; }));
    return NumberOf(after);
  }
  bool IsRead(CallId id, bool known) const override {
    return !has_gaps_ && FindsNothing(id, known);
  }
  StateId Needs(CallId id, bool known) override {
    return IsRead(id, known) ? Initial() : kAnyState;
  }
  StateId Leaves(CallId id, bool known) override {
    if (IsRead(id, known)) return kSameState;
    return FindsNothing(id, known) ? Initial() : kAnyState;
  }

 protected:
  std::string ShowItem(std::uint64_t item) const override {
    return item == kGap ? "(one of them taken)" : Containers::ShowItem(item);
  }

 private:
  static constexpr std::uint64_t kGap = std::uint64_t{1} << 32;  // not a ValueId

  bool FindsNothing(CallId id, bool known) const {
    return known && call(id).function == Function::kDequeue && call(id).seen == ValueTable::kNil;
  }
  static bool AllTaken(const Items& items) {
    std::size_t gaps = 0;
    for (std::size_t i = items.size(); i-- > 0;) {
      if (items[i] == kGap) {
        ++gaps;
      } else if (gaps-- == 0) {
        return false;
      }
    }
    return true;
  }

  const bool ordered_;
  bool has_gaps_ = false;
};

// A state is the list of the accounts' balances.
class Bank final : public Containers {
 public:
  Bank(const History& history, const std::vector<ObjectCall>& calls, const FirstState& first)
      : Containers(history, calls) {
    for (const auto& [account, balance] : first.balances) {
      accounts_.push_back(account);
      first_.push_back(static_cast<std::uint64_t>(balance));
    }
    for (const ObjectCall& its : calls) {
      Items read;
      bool fits = true;
      if (its.function == Function::kRead && its.returned != kNever) {
        read.assign(accounts_.size(), 0);
        const std::vector<ValueId>& list = history.lists[its.seen];
        for (std::size_t i = 0; i + 1 < list.size(); i += 2) {
          const std::size_t place = PlaceOf(list[i]);
          fits = fits && place < accounts_.size() && history.values.IsNumber(list[i + 1]);
          if (fits) read[place] = static_cast<std::uint64_t>(history.values.AsNumber(list[i + 1]));
        }
        fits = fits && list.size() == 2 * accounts_.size();
      }
      read_.push_back(its.function == Function::kRead && fits ? NumberOf(read) : kNoState);
    }
  }

  StateId Initial() override { return NumberOf(first_); }

  StateId Step(StateId state, CallId id, bool known) override {
    const ObjectCall& its = call(id);
    if (its.function == Function::kRead) return known && read_[id] != state ? kNoState : state;
    const std::vector<ValueId>& transfer = history().lists[its.a];
    const auto amount = static_cast<std::uint64_t>(history().values.AsNumber(transfer[2]));
    Items after = items(state);
    const std::size_t from = PlaceOf(transfer[0]);
    const std::size_t to = PlaceOf(transfer[1]);
    if (from < after.size()) after[from] -= amount;
    if (to < after.size()) after[to] += amount;
    return NumberOf(after);
  }
  bool IsRead(CallId id, bool) const override { return call(id).function == Function::kRead; }
  StateId Needs(CallId id, bool known) override {
    return known && IsRead(id, true) && read_[id] != kNoState ? read_[id] : kAnyState;
  }
  StateId Leaves(CallId id, bool) override { return IsRead(id, true) ? kSameState : kAnyState; }
  std::string Show(StateId state) const override {
    std::string shown;
    for (std::size_t i = 0; i < accounts_.size(); ++i) {
      shown += (i == 0 ? "" : ", ") + history().values.Show(accounts_[i]) + ": " +
               std::to_string(static_cast<std::int64_t>(items(state)[i]));
    }
    return "{" + shown + "}";
  }

 private:
  std::size_t PlaceOf(ValueId account) const {
    return static_cast<std::size_t>(std::find(accounts_.begin(), accounts_.end(), account) -
                                    accounts_.begin());
  }

  std::vector<ValueId> accounts_;
  Items first_;
  std::vector<StateId> read_;  // by call; kNoState if no state gives the answer
};

// --- Append-only lists that are read as a whole, and stacks --------------------------------------

// States are the nodes of a trie, so lists share their common prefixes.
struct ListNode {
  StateId parent = 0;
  ValueId value = ValueTable::kNil;
  std::uint32_t length = 0;
  friend bool operator==(const ListNode&, const ListNode&) = default;
};
struct HashOfNode {
  std::uint64_t operator()(const ListNode& node) const {
    return Mix((std::uint64_t{node.parent} << 32) | node.value, 0);
  }
};

class Lists : public ObjectModel {
 public:
  Lists(const History& history, const std::vector<ObjectCall>& calls)
      : ObjectModel(history, calls) {
    nodes_.NumberOf({});  // kEmptyList
  }

  StateId Initial() override { return kEmptyList; }
  std::string Show(StateId state) const override {
    std::string shown;
    for (StateId node = state; node != kEmptyList; node = nodes_[node].parent) {
      shown = history().values.Show(nodes_[node].value) + (shown.empty() ? "" : " ") + shown;
    }
    return "[" + shown + "]";
  }
  std::size_t bytes() const override { return nodes_.bytes(); }
  std::uint64_t LengthOf(StateId state) const override { return nodes_[state].length; }

 protected:
  static constexpr StateId kEmptyList = 0;

  StateId Child(StateId state, ValueId value) {
    return nodes_.NumberOf({state, value, nodes_[state].length + 1});
  }
  const ListNode& node(StateId state) const { return nodes_[state]; }

 private:
  StateTable<ListNode, HashOfNode> nodes_;
};

class AppendList final : public Lists {
 public:
  AppendList(const History& history, const std::vector<ObjectCall>& calls) : Lists(history, calls) {
    for (const ObjectCall& its : calls) {
      StateId state = kEmptyList;
      if (its.function == Function::kRead && its.returned != kNever) {
        for (const ValueId value : history.lists[its.seen]) state = Child(state, value);
      }
      read_.push_back(state);
    }
  }

  StateId Step(StateId state, CallId id, bool known) override {
    if (call(id).function == Function::kAppend) return Child(state, call(id).a);
    return known && read_[id] != state ? kNoState : state;
  }
  bool IsRead(CallId id, bool) const override { return call(id).function == Function::kRead; }
  StateId Needs(CallId id, bool known) override {
    return known && call(id).function == Function::kRead ? read_[id] : kAnyState;
  }
  StateId Leaves(CallId id, bool) override {
    return call(id).function == Function::kRead ? kSameState : kLongerState;
  }
  bool LeadsTo(StateId from, StateId to) const override {
    while (node(to).length > node(from).length) to = node(to).parent;
    return from == to;
  }
  bool IsDelicate(CallId, bool) override { return false; }

 private:
  std::vector<StateId> read_;  // by call
};

class Stack final : public Lists {
 public:
  using Lists::Lists;

  StateId Step(StateId state, CallId id, bool known) override {
    const ObjectCall& its = call(id);
    if (its.function == Function::kPush) return Child(state, its.a);
    if (state == kEmptyList) return known && its.seen != ValueTable::kNil ? kNoState : state;
    if (known && node(state).value != its.seen) return kNoState;
    return node(state).parent;
  }
  bool IsRead(CallId id, bool known) const override { return IsEmpty(id, known); }
  StateId Needs(CallId id, bool known) override {
    return IsEmpty(id, known) ? kEmptyList : kAnyState;
  }
  StateId Leaves(CallId id, bool known) override {
    return IsEmpty(id, known) ? kSameState : kAnyState;
  }
  bool IsDelicate(CallId, bool) override { return true; }

 private:
  // Whether the call is a pop that found the stack empty.
  bool IsEmpty(CallId id, bool known) const {
    return known && call(id).function == Function::kPop && call(id).seen == ValueTable::kNil;
  }
};

// --- Mutexes and leases --------------------------------------------------------------------------

class Lock final : public ObjectModel {
 public:
  using ObjectModel::ObjectModel;

  StateId Initial() override { return kFree; }

  StateId Step(StateId state, CallId id, bool known) override {
    const ObjectCall& its = call(id);
    const StateId held = HeldBy(its.a);
    switch (its.function) {
      case Function::kAcquire: return state == kFree ? held : known ? kNoState : state;
      case Function::kRelease: return state == held ? kFree : known ? kNoState : state;
      case Function::kRenew: return state == held || !known ? state : kNoState;
      case Function::kRead: return !known || state == Read(its) ? state : kNoState;
      default: return kFree;
    }
  }
  bool IsRead(CallId id, bool) const override {
    const Function function = call(id).function;
    return function == Function::kRenew || function == Function::kRead;
  }
  StateId Needs(CallId id, bool known) override {
    const ObjectCall& its = call(id);
    if (!known) return kAnyState;
    switch (its.function) {
      case Function::kAcquire: return kFree;
      case Function::kRelease:
      case Function::kRenew: return HeldBy(its.a);
      case Function::kRead: return Read(its);
      default: return kAnyState;
    }
  }
  StateId Leaves(CallId id, bool) override {
    if (IsRead(id, true)) return kSameState;
    return call(id).function == Function::kAcquire ? HeldBy(call(id).a) : kFree;
  }
  // Whether an unanswered operation takes effect depends on the state.
  bool IsDelicate(CallId id, bool known) override { return !known && !IsRead(id, known); }
  std::string Show(StateId state) const override {
    if (state == kFree) return "free";
    return state == HeldBy(ValueTable::kNil) ? "held"
                                             : "held by " + history().values.Show(state - 1);
  }
  std::size_t bytes() const override { return 0; }

 private:
  static constexpr StateId kFree = 0;
  static StateId HeldBy(ValueId holder) { return holder + 1; }
  static StateId Read(const ObjectCall& call) {
    return call.seen == ValueTable::kNil ? kFree : HeldBy(call.seen);
  }
};

}  // namespace

std::unique_ptr<OfflineModel> NewContainerModel(ModelKind model, const History& history,
                                                const std::vector<ObjectCall>& calls,
                                                const FirstState& first) {
  switch (model) {
    case ModelKind::kSet: return NewSetModel(history, calls);
    case ModelKind::kBank: return std::make_unique<Bank>(history, calls, first);
    case ModelKind::kStack: return std::make_unique<Stack>(history, calls);
    case ModelKind::kList: return std::make_unique<AppendList>(history, calls);
    case ModelKind::kMutex:
    case ModelKind::kLease: return std::make_unique<Lock>(history, calls);
    default: return std::make_unique<Queue>(history, calls, model == ModelKind::kQueue);
  }
}

}  // namespace stampede::linearizability
