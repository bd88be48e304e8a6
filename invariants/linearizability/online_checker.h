// Checks the history of one object event by event. The object's type is a Model: one of models.h,
// or your own (model.h).
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_ONLINE_CHECKER_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_ONLINE_CHECKER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/process/run_position.h"
#include "stampede/core/values/kinds.h"
#include "stampede/invariants/linearizability/internal/timeline.h"
#include "stampede/invariants/linearizability/model.h"
#include "stampede/invariants/linearizability/search_progress.h"

namespace stampede::linearizability {

// Decides after every answer whether the history so far is linearizable (Herlihy and Wing 1990).
// The verdict is exact unless the budget runs out first.
//
// The worst case is exponential in the number of operations open at once. Memory is a few words per
// operation and per dead configuration (one from which no order exists). Copies are independent.
//
// The checker keeps one order that explains all answers, the witness. The witness is a stack of
// nodes; each holds an operation that changed the state and the reads that saw the new state. An
// answer that fits at the end of the witness (or, for a read, inside it) costs amortized constant
// time if operations overlap little. Only an answer that does not fit resumes the depth-first
// search (Wing and Gong 1993, with the memoization of Lowe 2017). The witness is that search's
// stack, so the search pops nodes and tries others.
//
// A dead configuration stays dead, because more answers only add constraints. So the total work is
// about that of one search of the whole history. But a node that the search backtracks to may have
// new alternatives: operations that were invoked or answered in the meantime. So the search retries
// a node from an earlier search from the start, including its reads: a read that was open may now
// have an answer that fits the node's state.
//
// Most wrong answers are stale: another answer, given before the operation was invoked, shows a
// state from which this answer can no longer be reached. If the model has Pins, and Needs or
// CanReach, the checker detects this without a search.
//
// The search does not branch on a read whose answer fits (it changes nothing, so the first place is
// the best), on an open operation that would leave the state as it is, or on which of several equal
// abandoned operations took effect. A configuration that used more abandoned operations than a dead
// one, and is otherwise equal, is dead as well.
template <Model M>
class OnlineChecker {
 public:
  using State = typename M::State;
  using Operation = typename M::Operation;
  using Observation = typename M::Observation;
  static_assert(internal::HasDefault<Operation> && internal::HasDefault<Observation>,
                "give the model's Operation and Observation a default constructor");

  OnlineChecker() requires std::is_default_constructible_v<M> : OnlineChecker(M()) {}
  explicit OnlineChecker(M model) : model_(std::move(model)) { Start(); }

  // Resets all state, but keeps the allocated memory for the next history.
  void Start() {
    timeline_.Clear();
    abandoned_.Clear();
    dead_.Clear();
    nodes_.clear();
    nodes_.push_back(Node{model_.Initial(), kNoIndex, kNoIndex, kNoIndex, 0});
    roots_.clear();
    next_root_ = 0;
    fresh_ = 0;
    goal_ = kNoIndex;
  }

  // Records an invocation. Returns the operation's number, counted from 0 since Start or Collect.
  // Amortized constant time. REQUIRES, as Return and Abandon do: the last Return or Continue gave
  // kLinearizable.
  Index Invoke(const Operation& operation) {
    return timeline_.Invoke(operation, IsRead(model_, operation, nullptr));
  }

  // Operation number `id` is answered with `seen`. REQUIRES: it is open.
  Progress Return(Index id, const Observation& seen, Budget& budget);

  // Operation number `id` will never be answered: its client crashed or gave up. The verdict is the
  // same as if it stayed open; the check is cheaper. REQUIRES: it is open.
  void Abandon(Index id);

  // Continues a suspended search. REQUIRES: the last result was kSuspended.
  Progress Continue(Budget& budget) { return Explore(budget, nullptr); }

  // The states that the object may be in after all events so far. The result is incomplete if the
  // budget runs out or there are thousands. Searches all orders since the last Collect. REQUIRES:
  // the last result was kLinearizable.
  Reachable<State> ReachableStates(Budget& budget) const;

  // Whether all operations are answered or abandoned. Later checks then depend only on the possible
  // end states and on the abandoned operations.
  bool quiescent() const { return timeline_.complete() && timeline_.open() == Bits(); }

  // Replaces the history so far by its possible end states. If the budget is too small to find them
  // all, changes nothing and returns false. REQUIRES: quiescent(), and the last result was
  // kLinearizable.
  bool Collect(Budget& budget);

  // How many operations were invoked since Start or Collect.
  Index operations() const { return timeline_.operations(); }
  // Memory in use.
  std::size_t bytes() const {
    return timeline_.bytes() + abandoned_.bytes() + dead_.bytes() + nodes_.size() * sizeof(Node);
  }

 private:
  // One operation of the witness that changed the state. Node 0 is the start.
  struct Node {
    State state;                // the state after the operation
    Index operation;            // kNoIndex for the start and for abandoned operations
    Index kind;                 // kind of an abandoned operation; otherwise kNoIndex
    Index reads;                // the first read that saw this state, linked by next_here
    std::uint64_t tried_up_to;  // `turn` of the last child tried in this search
  };
  // Values of Node::tried_up_to before the first child:
  static constexpr std::uint64_t kNothingTried = 0;
  static constexpr std::uint64_t kNotHopeless = 1;  // nothing tried, and IsHopeless was false
  // A search of all orders stops after this many end configurations.
  static constexpr std::size_t kMostEnds = 4096;
  // After kForesightAfter configurations, a search also checks whether one of the next kForesight
  // answers has become unreachable. In shorter searches that costs more than it saves.
  static constexpr Index kForesight = 16;
  static constexpr std::uint64_t kForesightAfter = 1024;
  // How many answers IsStale looks back.
  static constexpr Index kHindsight = 64;
  // An operation that may come next after the last node.
  struct Child {
    std::uint64_t turn;
    Index operation;
    Index kind;
  };
  using Configurations = std::vector<Configuration<State>>;
  using Entry = typename Timeline<Operation, Observation>::Entry;

  Index top() const { return static_cast<Index>(nodes_.size()) - 1; }
  std::optional<State> Step(const State& state, const Entry& entry) const {
    return model_.Step(state, entry.operation, entry.returned == kNoIndex ? nullptr : &entry.seen);
  }

  bool Fits(Entry& entry, Index id);
  bool PlaceRead(Entry& entry, Index id);
  bool IsStale(Index id) const;
  void Push(const Child& child, State state);
  void Pop();
  void Unplace(Index id, Index& frontier);
  void Settle();
  std::optional<Child> NextChild(const Node& node) const;
  bool HasTwin(Index id) const;
  void Aim(Index goal);
  bool CanPrepareGoal(const Operation& operation) const;
  bool IsHopeless(const State& state) const;
  bool MissesGoal(const Child& child, const State& after) const;
  bool IsTooBig(const Budget& budget) const;
  bool CanComeTo(const State& state, Index id) const;
  bool MissesWhatComes(const State& state) const;
  std::uint64_t Hash() const;
  bool IsDead(std::uint64_t hash) const;
  void Bury(std::uint64_t hash);
  bool NextRoot();
  Progress Explore(Budget& budget, Configurations* all);
  void Arrive(Configurations& all);
  bool AllEnds(Budget& budget, Configurations& all);

  M model_;
  Timeline<Operation, Observation> timeline_;
  Abandoned<Operation> abandoned_;
  DeadSet<State> dead_;
  std::vector<Node> nodes_;
  Configurations roots_;       // found by the last Collect; empty: the model's initial state
  std::size_t next_root_ = 0;  // the first root that is not tried yet
  Index goal_ = kNoIndex;      // the operation whose answer this search must explain
  std::uint64_t hope_ = 0;     // unplaced operations that could prepare that answer
  std::uint64_t tried_ = 0;    // configurations tried in this search
  Index fresh_ = 0;            // nodes below this one were made by earlier searches
};

// --- Events: invocations and answers -------------------------------------------------------------

template <Model M>
Progress OnlineChecker<M>::Return(Index id, const Observation& seen, Budget& budget) {
  Entry& entry = timeline_.at(id);
  timeline_.Return(id, seen, IsRead(model_, entry.operation, &seen));
  if (Fits(entry, id)) {
    timeline_.PassLast(entry);
    return Progress::kLinearizable;
  }
  if (IsStale(id)) return Progress::kViolation;
  if (const Index wrong = entry.position; wrong != kNoIndex) {
    while (top() >= wrong) Pop();
  }
  fresh_ = top();
  nodes_.back().tried_up_to = 0;
  Aim(id);
  Settle();
  return Explore(budget, nullptr);
}

// Whether the answer fits the current witness. If so, its operation is placed.
template <Model M>
bool OnlineChecker<M>::Fits(Entry& entry, Index id) {
  if (entry.position != kNoIndex) {
    // The operation was placed while it was open. Check that its answer agrees.
    const auto after = Step(nodes_[entry.position - 1].state, entry);
    return after.has_value() && *after == nodes_[entry.position].state;
  }
  if (entry.read) return PlaceRead(entry, id);
  auto after = Step(nodes_.back().state, entry);
  if (!after.has_value()) return false;
  Push(Child{0, id, kNoIndex}, *std::move(after));
  return true;
}

// Whether the last answer, that of `id`, is stale in every order: another answer, given before `id`
// was invoked, shows a state from which this answer cannot be reached, and no operation that could
// prepare this answer can have taken effect since. False means unknown.
template <Model M>
bool OnlineChecker<M>::IsStale(Index id) const {
  if constexpr (kPins<M>) {
    const Entry& late = timeline_.at(id);
    // The end of the witness follows all other answers, so an answer that is reachable from there
    // is not stale.
    if (linearizability::CanReach(model_, nodes_.back().state, late.operation, late.seen))
      return false;
    const auto prepares = [&](const Operation& operation) {
      return linearizability::CanPrepare(model_, operation, late.operation, late.seen);
    };
    bool may = false;  // an open or abandoned operation may prepare the answer
    Bits::ForEachWithout(timeline_.open(), Bits(), [&](std::size_t lane) {
      const Index other = timeline_.InLane(lane);
      may = may || (other != id && prepares(timeline_.at(other).operation));
    });
    for (std::size_t kind = 0; kind < abandoned_.kinds(); ++kind) {
      may = may || prepares(abandoned_.operation(kind));
    }
    if (may) return false;
    // From answer number `since` on, no answered operation may have prepared this answer.
    const Index last = late.returned;
    Index since = last;
    while (since > 0 && last - since < kHindsight) {
      const Entry& other = timeline_.at(timeline_.returned(since - 1));
      if (!other.read && prepares(other.operation)) break;
      --since;
    }
    for (Index number = since; number < late.invoked; ++number) {
      const Entry& other = timeline_.at(timeline_.returned(number));
      if (other.invoked < since) continue;
      const auto pinned = linearizability::Pins(model_, other.operation, other.seen);
      if (pinned.has_value() &&
          !linearizability::CanReach(model_, *pinned, late.operation, late.seen))
        return true;
    }
  }
  return false;
}

template <Model M>
void OnlineChecker<M>::Abandon(Index id) {
  Entry& entry = timeline_.at(id);
  const Index position = entry.position;
  const bool matters = !IsRead(model_, entry.operation, nullptr);
  timeline_.Abandon(id);
  if (!matters) return;
  const std::size_t kind = abandoned_.Add(entry.operation, entry.invoked);
  if (position == kNoIndex) return;
  nodes_[position].operation = kNoIndex;
  nodes_[position].kind = static_cast<Index>(kind);
  abandoned_.Use(kind);
}

// Places a read at the first state that fits, which leaves the most room for later operations.
template <Model M>
bool OnlineChecker<M>::PlaceRead(Entry& entry, Index id) {
  for (Index at = timeline_.Floor(entry); at <= top(); ++at) {
    if (!Step(nodes_[at].state, entry).has_value()) continue;
    timeline_.Place(entry, at);
    entry.next_here = nodes_[at].reads;
    nodes_[at].reads = id;
    return true;
  }
  return false;
}

// Visits a configuration in a search of all orders, and adds it to `all` if it is an end.
template <Model M>
void OnlineChecker<M>::Arrive(Configurations& all) {
  const std::uint64_t hash = Hash();
  if (IsDead(hash)) return;
  Bury(hash);  // do not visit it again
  if (!timeline_.complete()) return;
  all.push_back({timeline_.frontier(), nodes_.back().state, timeline_.placed(), abandoned_.used()});
}

// Adds the end configurations of all orders to `all`. Returns false if the search was cut short.
template <Model M>
bool OnlineChecker<M>::AllEnds(Budget& budget, Configurations& all) {
  while (top() > 0) Pop();
  next_root_ = 0;
  if (!roots_.empty()) NextRoot();
  dead_.Clear();
  nodes_.back().tried_up_to = 0;
  goal_ = kNoIndex;
  fresh_ = 0;
  Settle();
  Arrive(all);
  return Explore(budget, &all) != Progress::kSuspended;
}

template <Model M>
auto OnlineChecker<M>::ReachableStates(Budget& budget) const -> Reachable<State> {
  OnlineChecker copy = *this;
  Reachable<State> reachable;
  Configurations ends;
  ends.push_back({0, nodes_.back().state, Bits(), Bits()});  // the witness's end needs no budget
  reachable.complete = copy.AllEnds(budget, ends);
  DeadSet<State> seen;
  for (const Configuration<State>& end : ends) {
    const std::uint64_t hash = HashOfState(model_, end.state);
    if (seen.Contains(hash, 0, end.state, Bits(), Bits())) continue;
    seen.Insert(hash, {0, end.state, Bits(), Bits()});
    reachable.states.push_back(end.state);
  }
  return reachable;
}

template <Model M>
bool OnlineChecker<M>::Collect(Budget& budget) {
  OnlineChecker copy = *this;
  Configurations ends;
  if (!copy.AllEnds(budget, ends)) return false;
  timeline_.Clear();
  dead_.Clear();
  abandoned_.Age();
  roots_ = std::move(ends);
  next_root_ = 0;
  nodes_.resize(1, nodes_[0]);
  nodes_[0].reads = kNoIndex;
  return NextRoot();
}

// --- Moves along the tree of orders --------------------------------------------------------------

template <Model M>
void OnlineChecker<M>::Push(const Child& child, State state) {
  nodes_.push_back(Node{std::move(state), child.operation, child.kind, kNoIndex, 0});
  if (child.kind != kNoIndex) {
    abandoned_.Use(child.kind);
    if (CanPrepareGoal(abandoned_.operation(child.kind))) --hope_;
  } else {
    Entry& entry = timeline_.at(child.operation);
    timeline_.Place(entry, top());
    if (CanPrepareGoal(entry.operation)) --hope_;
  }
}

template <Model M>
void OnlineChecker<M>::Unplace(Index id, Index& frontier) {
  Entry& entry = timeline_.at(id);
  timeline_.Unplace(entry);
  frontier = std::min(frontier, entry.returned);
}

template <Model M>
void OnlineChecker<M>::Pop() {
  const Node& node = nodes_.back();
  Index frontier = timeline_.frontier();
  if (node.kind != kNoIndex) {
    abandoned_.Unuse(node.kind);
    if (CanPrepareGoal(abandoned_.operation(node.kind))) ++hope_;
  }
  if (node.operation != kNoIndex) {
    Unplace(node.operation, frontier);
    if (CanPrepareGoal(timeline_.at(node.operation).operation)) ++hope_;
  }
  for (Index id = node.reads; id != kNoIndex; id = timeline_.at(id).next_here)
    Unplace(id, frontier);
  timeline_.Rewind(frontier);
  nodes_.pop_back();
}

// Places all reads that fit the last state, and advances the frontier.
template <Model M>
void OnlineChecker<M>::Settle() {
  do {
    Bits::ForEachWithout(timeline_.open(), timeline_.placed(), [&](std::size_t lane) {
      const Index id = timeline_.InLane(lane);
      Entry& entry = timeline_.at(id);
      if (!entry.read || entry.returned == kNoIndex ||
          !Step(nodes_.back().state, entry).has_value())
        return;
      timeline_.Place(entry, top());
      entry.next_here = nodes_.back().reads;
      nodes_.back().reads = id;
    });
  } while (timeline_.Advance());
}

// Children are tried in this order: answered operations by time of answer, open operations by time
// of invocation, then abandoned ones. So the most urgent operation is tried first.
template <Model M>
auto OnlineChecker<M>::NextChild(const Node& node) const -> std::optional<Child> {
  const auto turn_of = [](Index first, Index second) {
    return (std::uint64_t{first} << 32) + second + kNotHopeless + 1;
  };
  Child next{std::numeric_limits<std::uint64_t>::max(), kNoIndex, kNoIndex};
  if (node.tried_up_to < turn_of(kNoIndex, 0) + timeline_.operations()) {
    Bits::ForEachWithout(timeline_.open(), timeline_.placed(), [&](std::size_t lane) {
      const Index id = timeline_.InLane(lane);
      const Entry& entry = timeline_.at(id);
      const std::uint64_t turn = turn_of(entry.returned, id);
      if (!entry.read && turn > node.tried_up_to && turn < next.turn) next = {turn, id, kNoIndex};
    });
    if (next.operation != kNoIndex) return next;
  }
  const std::uint64_t before_kinds = turn_of(kNoIndex, 0) + timeline_.operations();
  const std::uint64_t from =
      node.tried_up_to > before_kinds ? node.tried_up_to - before_kinds : std::uint64_t{0};
  for (std::uint64_t kind = from; kind < abandoned_.kinds(); ++kind) {
    if (!abandoned_.IsAvailable(kind, timeline_.frontier())) continue;
    return Child{before_kinds + kind + 1, kNoIndex, static_cast<Index>(kind)};
  }
  return std::nullopt;
}

// Whether an equal operation that was invoked earlier is open and unplaced. If so, only the earlier
// one is tried.
template <Model M>
bool OnlineChecker<M>::HasTwin(Index id) const {
  bool found = false;
  Bits::ForEachWithout(timeline_.open(), timeline_.placed(), [&](std::size_t lane) {
    const Index other = timeline_.InLane(lane);
    found = found || (other < id && timeline_.at(other).returned == kNoIndex &&
                      IsSameOperation(timeline_.at(other).operation, timeline_.at(id).operation));
  });
  return found;
}

// Sets the goal of a search and counts hope_. All unplaced operations are open at this point. Push
// and Pop keep hope_ up to date.
template <Model M>
void OnlineChecker<M>::Aim(Index goal) {
  goal_ = goal;
  tried_ = 0;
  hope_ = 0;
  if constexpr (kForesees<M>) {
    Bits::ForEachWithout(timeline_.open(), timeline_.placed(), [&](std::size_t lane) {
      const Index id = timeline_.InLane(lane);
      if (id != goal && CanPrepareGoal(timeline_.at(id).operation)) ++hope_;
    });
    for (std::size_t kind = 0; kind < abandoned_.kinds(); ++kind) {
      if (CanPrepareGoal(abandoned_.operation(kind))) hope_ += abandoned_.unused(kind);
    }
  }
}

template <Model M>
bool OnlineChecker<M>::CanPrepareGoal(const Operation& operation) const {
  if constexpr (kForesees<M>) {
    if (goal_ == kNoIndex) return false;
    const Entry& goal = timeline_.at(goal_);
    return linearizability::CanPrepare(model_, operation, goal.operation, goal.seen);
  } else {
    return false;
  }
}

// Whether operation `id` can get its answer in `state`, or after unplaced operations that were
// invoked before that answer. REQUIRES: the answer is not before the frontier.
template <Model M>
bool OnlineChecker<M>::CanComeTo(const State& state, Index id) const {
  const Entry& entry = timeline_.at(id);
  if (linearizability::CanReach(model_, state, entry.operation, entry.seen)) return true;
  bool prepared = false;
  Bits::ForEachWithout(timeline_.open(), timeline_.placed(), [&](std::size_t lane) {
    const Index other = timeline_.InLane(lane);
    prepared = prepared ||
               (other != id && linearizability::CanPrepare(model_, timeline_.at(other).operation,
                                                           entry.operation, entry.seen));
  });
  for (std::size_t kind = 0; kind < abandoned_.kinds() && !prepared; ++kind) {
    prepared = abandoned_.IsAvailable(kind, entry.returned) &&
               linearizability::CanPrepare(model_, abandoned_.operation(kind), entry.operation,
                                           entry.seen);
  }
  for (Index other = timeline_.entered(); other < timeline_.operations() && !prepared; ++other) {
    const Entry& later = timeline_.at(other);
    if (later.invoked > entry.returned) break;
    prepared = !later.abandoned && other != id &&
               linearizability::CanPrepare(model_, later.operation, entry.operation, entry.seen);
  }
  return prepared;
}

// Whether one of the next answers cannot be reached any more.
template <Model M>
bool OnlineChecker<M>::MissesWhatComes(const State& state) const {
  const Index first = timeline_.frontier() + 1;
  const Index end = std::min(first + kForesight, timeline_.returns());
  for (Index number = first; number < end; ++number) {
    const Index id = timeline_.returned(number);
    if (timeline_.at(id).position == kNoIndex && !CanComeTo(state, id)) return true;
  }
  return false;
}

// Whether no order can continue from this configuration, because the next answers or the goal of
// the search cannot be reached.
template <Model M>
bool OnlineChecker<M>::IsHopeless(const State& state) const {
  if constexpr (kForesees<M>) {
    if (goal_ != kNoIndex && hope_ == 0) {
      const Entry& goal = timeline_.at(goal_);
      if (goal.position == kNoIndex &&
          !linearizability::CanReach(model_, state, goal.operation, goal.seen))
        return true;
    }
    if (timeline_.complete()) return false;
    if (!CanComeTo(state, timeline_.returned(timeline_.frontier()))) return true;
    return (goal_ == kNoIndex || tried_ > kForesightAfter) && MissesWhatComes(state);
  } else {
    return false;
  }
}

// Whether the goal of the search cannot be reached from the child's state.
template <Model M>
bool OnlineChecker<M>::MissesGoal(const Child& child, const State& after) const {
  if constexpr (kForesees<M>) {
    if (goal_ == kNoIndex || child.operation == goal_) return false;
    const Entry& goal = timeline_.at(goal_);
    if (goal.position != kNoIndex) return false;
    const Operation& operation = child.kind != kNoIndex ? abandoned_.operation(child.kind)
                                                        : timeline_.at(child.operation).operation;
    return hope_ == (CanPrepareGoal(operation) ? 1 : 0) &&
           !linearizability::CanReach(model_, after, goal.operation, goal.seen);
  } else {
    return false;
  }
}

// Memory is counted at every 256th configuration only.
template <Model M>
bool OnlineChecker<M>::IsTooBig(const Budget& budget) const {
  return budget.configurations % 256 == 0 && bytes() > budget.bytes;
}

template <Model M>
std::uint64_t OnlineChecker<M>::Hash() const {
  return timeline_.placed().Hash(
      Mix(HashOfState(model_, nodes_.back().state), timeline_.frontier()));
}
template <Model M>
bool OnlineChecker<M>::IsDead(std::uint64_t hash) const {
  return dead_.Contains(hash, timeline_.frontier(), nodes_.back().state, timeline_.placed(),
                        abandoned_.used());
}
template <Model M>
void OnlineChecker<M>::Bury(std::uint64_t hash) {
  dead_.Insert(hash,
               {timeline_.frontier(), nodes_.back().state, timeline_.placed(), abandoned_.used()});
}

// Restarts from the next root. Returns false if there is none.
template <Model M>
bool OnlineChecker<M>::NextRoot() {
  if (next_root_ >= roots_.size()) return false;
  Index frontier = timeline_.frontier();
  Node& root = nodes_.back();
  for (Index id = root.reads; id != kNoIndex; id = timeline_.at(id).next_here)
    Unplace(id, frontier);
  timeline_.Rewind(frontier);
  root = Node{roots_[next_root_].state, kNoIndex, kNoIndex, kNoIndex, 0};
  abandoned_.Restore(roots_[next_root_].used);
  ++next_root_;
  return true;
}

// Runs the depth-first search from the last node. If `all` is null, stops at the first order that
// explains all answers. Otherwise visits all orders and adds their ends to `all`.
template <Model M>
Progress OnlineChecker<M>::Explore(Budget& budget, Configurations* all) {
  while (true) {
    if (all == nullptr && timeline_.complete()) {
      goal_ = kNoIndex;
      return Progress::kLinearizable;
    }
    // Finding a child is a pass over the open operations, even if the child is then dismissed.
    // With thousands of them, a search that counted only configurations would run for hours.
    budget.configurations -=
        std::min<std::uint64_t>(budget.configurations, timeline_.open().words() / 8);
    if (budget.configurations == 0 || IsTooBig(budget)) return Progress::kSuspended;
    if (all != nullptr && all->size() > kMostEnds) return Progress::kSuspended;
    NoteSearching();
    Node& node = nodes_.back();
    const bool hopeless = node.tried_up_to == kNothingTried && IsHopeless(node.state);
    const auto child = hopeless ? std::nullopt : NextChild(node);
    if (child.has_value()) {
      node.tried_up_to = child->turn;
      const bool known =
          child->kind == kNoIndex && timeline_.at(child->operation).returned != kNoIndex;
      auto after = child->kind != kNoIndex
                       ? model_.Step(node.state, abandoned_.operation(child->kind), nullptr)
                       : Step(node.state, timeline_.at(child->operation));
      if (!after.has_value() || (!known && *after == node.state)) continue;
      if (!known && child->kind == kNoIndex && HasTwin(child->operation)) continue;
      if (MissesGoal(*child, *after)) continue;
      --budget.configurations;
      ++tried_;
      Push(*child, *std::move(after));
      Settle();
      if (IsHopeless(nodes_.back().state) || (dead_.size() > 0 && IsDead(Hash()))) {
        Pop();
        continue;
      }
      nodes_.back().tried_up_to = kNotHopeless;
      if (all != nullptr) Arrive(*all);
      continue;
    }
    if (all == nullptr && !hopeless) Bury(Hash());
    if (top() > 0) {
      Pop();
      if (top() >= fresh_) continue;
      fresh_ = top();
      nodes_.back().tried_up_to = kNothingTried;
      Settle();
    } else {
      if (!NextRoot()) return Progress::kViolation;
      Settle();
      if (all != nullptr) Arrive(*all);
    }
  }
}

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_ONLINE_CHECKER_H_
