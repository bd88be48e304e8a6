#include "stampede/invariants/linearizability/internal/offline_search.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/hash.h"
#include "stampede/core/process/run_position.h"

namespace stampede::linearizability {

std::vector<ObjectCall> CallsOf(const History& history, const std::vector<std::uint32_t>& events) {
  std::vector<ObjectCall> calls;
  calls.reserve(events.size() / 2);
  std::vector<std::pair<std::uint32_t, std::uint32_t>> open;  // (operation, call); a short list
  for (std::size_t i = 0; i < events.size(); ++i) {
    AskAhead(history, events, i);
    const std::uint32_t number = events[i];
    const Event& event = history.events[number];
    if (event.kind == Event::Kind::kInvoke) {
      open.emplace_back(event.operation, static_cast<std::uint32_t>(calls.size()));
      ObjectCall& call = calls.emplace_back();
      call.function = event.function;
      call.a = event.a;
      call.b = event.b;
      call.invoked = number;
      continue;
    }
    const auto opened = std::find_if(open.begin(), open.end(), [&](const auto& entry) {
      return entry.first == event.operation;
    });
    if (event.kind == Event::Kind::kReturn) {
      ObjectCall& call = calls[opened->second];
      call.seen = event.a;
      call.done = event.done;
      call.returned = number;
    }
    *opened = open.back();
    open.pop_back();
  }
  return calls;
}

namespace {

std::vector<bool> KnownBefore(const std::vector<ObjectCall>& calls, std::uint32_t end,
                              OfflineModel& model, bool for_ends) {
  std::vector<bool> known;
  for (const ObjectCall& call : calls) {
    if (call.invoked >= end) break;
    known.push_back(call.returned < end);
  }
  model.Prepare(known, /*forget=*/!for_ends);
  return known;
}

}  // namespace

OfflineSearch::OfflineSearch(OfflineModel& model, const std::vector<ObjectCall>& calls,
                             std::uint32_t end, bool for_ends)
    : model_(model),
      all_ends_(for_ends),
      known_(KnownBefore(calls, end, model, for_ends)),
      state_(model.Initial()),
      foresight_(model, known_),
      parts_(model, known_) {
  const auto count = static_cast<CallId>(known_.size());
  // This map is never iterated.
  absl::flat_hash_map<std::tuple<Function, bool, ValueId, ValueId, ValueId>, std::uint32_t> kinds;
  // This map is never iterated.
  absl::flat_hash_map<std::tuple<Function, StateId, ValueId, ValueId>, std::uint32_t> open_kinds;
  next_.assign(count + std::size_t{1}, 0);
  previous_.assign(count + std::size_t{1}, 0);
  CallId last = count;
  for (CallId call = 0; call < count; ++call) {
    const ObjectCall& its = calls[call];
    const bool known = known_[call];
    invoked_.push_back(its.invoked);
    returned_.push_back(known ? its.returned : kNever);
    needs_.push_back(model.Needs(call, known));
    reads_.push_back(model.IsRead(call, known));
    delicate_ += model.IsDelicate(call, known) ? 1 : 0;
    if (known) {
      const auto kind = kinds.try_emplace({its.function, its.done, its.a, its.b, its.seen},
                                          static_cast<std::uint32_t>(kinds.size()));
      kind_.push_back(kind.first->second);
      answers_.push_back(call);
      next_[last] = call;
      previous_[call] = last;
      last = call;
      continue;
    }
    // All writes of values that no operation needs share one kind.
    const StateId after = its.function == Function::kWrite ? model.Leaves(call, false) : kAnyState;
    const auto [kind, added] =
        open_kinds.try_emplace({its.function, after, after < kLongerState ? 0 : its.a, its.b},
                               static_cast<std::uint32_t>(open_kinds_.size()));
    if (added) {
      open_kinds_.emplace_back();
      open_in_[needs_[call] < kLongerState ? needs_[call] : model.ActsIn(call)].push_back(
          kind->second);
    }
    open_kinds_[kind->second].calls.push_back(call);
    kind_.push_back(kind->second);
  }
  next_[last] = count;
  previous_[count] = last;
  std::sort(answers_.begin(), answers_.end(),
            [this](CallId a, CallId b) { return returned_[a] < returned_[b]; });
  placed_.assign(count / 64 + 1, 0);
  round_of_kind_.assign(kinds.size(), 0);
  best_of_kind_.assign(kinds.size(), kNever);
  nodes_.push_back(Node{});
}

std::size_t OfflineSearch::bytes() const {
  return dead_.bytes() + model_.bytes() + foresight_.bytes() + parts_.bytes() +
         nodes_.capacity() * sizeof(Node) + known_.size() * 40;
}

void OfflineSearch::Place(CallId call, StateId after, bool sure) {
  nodes_.push_back(Node{call, state_, frontier_, 0, sure});
  if (Answered(call)) {
    next_[previous_[call]] = next_[call];
    previous_[next_[call]] = previous_[call];
  } else {
    ++open_kinds_[kind_[call]].placed;
  }
  placed_[call / 64] |= std::uint64_t{1} << (call % 64);
  placed_hash_.Toggle(call);
  foresight_.Place(call);
  parts_.Place(call);
  delicate_ -= model_.IsDelicate(call, known_[call]) ? 1 : 0;
  state_ = after;
  const auto has_place = [this](CallId id) { return (placed_[id / 64] >> (id % 64) & 1) != 0; };
  while (!Complete() && has_place(answers_[frontier_])) ++frontier_;
}

CallId OfflineSearch::Unplace() {
  const Node node = nodes_.back();
  nodes_.pop_back();
  const CallId call = node.placed;
  if (Answered(call)) {
    next_[previous_[call]] = call;
    previous_[next_[call]] = call;
  } else {
    --open_kinds_[kind_[call]].placed;
  }
  placed_[call / 64] &= ~(std::uint64_t{1} << (call % 64));
  placed_hash_.Toggle(call);
  parts_.Unplace(call);
  foresight_.Unplace(call);
  delicate_ += model_.IsDelicate(call, known_[call]) ? 1 : 0;
  state_ = node.before;
  frontier_ = node.frontier;
  return call;
}

// Whether an open operation can be skipped here. It need not take effect, so it is useless if it
// changes nothing or if no operation needs the state that it leaves.
bool OfflineSearch::IsUseless(CallId call, StateId after) const {
  if (Answered(call)) return false;
  return after == state_ ||
         (!all_ends_ && foresight_.exact() && delicate_ == 0 && !foresight_.IsWanted(after));
}

bool OfflineSearch::PlaceOneSure() {
  if (Complete()) return false;
  const auto head = static_cast<CallId>(known_.size());
  const std::uint32_t until = returned_[answers_[frontier_]];
  const bool indifferent =
      !all_ends_ && foresight_.exact() && delicate_ == 0 && !foresight_.IsWanted(state_);
  for (CallId call = next_[head]; call != head && invoked_[call] < until; call = next_[call]) {
    if (!reads_[call] && !indifferent) continue;
    if (needs_[call] < kLongerState && needs_[call] != state_) continue;
    const StateId after = model_.Step(state_, call, true);
    if (after == kNoState) continue;
    if (!reads_[call] && (foresight_.IsWanted(after) || needs_[call] != kAnyState)) {
      continue;
    }
    Place(call, after, /*sure=*/true);
    return true;
  }
  return false;
}

bool OfflineSearch::Settle() {
  do {
    if (foresight_.IsHopeless(state_) || parts_.IsHopeless(state_)) return false;
  } while (PlaceOneSure());
  return true;
}

// Fills candidates_ with the operations that real time and the state allow next. Among equal
// operations, only the one answered first is a candidate.
void OfflineSearch::Gather() {
  candidates_.clear();
  const auto head = static_cast<CallId>(known_.size());
  const std::uint32_t until = Complete() ? kNever : returned_[answers_[frontier_]];
  ++round_;
  for (CallId call = next_[head]; call != head && invoked_[call] < until; call = next_[call]) {
    if (needs_[call] < kLongerState && needs_[call] != state_) continue;
    const std::uint32_t kind = kind_[call];
    if (round_of_kind_[kind] != round_) {
      round_of_kind_[kind] = round_;
      best_of_kind_[kind] = call;
      candidates_.push_back(call);
    } else if (returned_[call] < returned_[best_of_kind_[kind]]) {
      best_of_kind_[kind] = call;
    }
  }
  for (CallId& call : candidates_) call = best_of_kind_[kind_[call]];
  // There may be thousands of unanswered operations, but few of them can change this state.
  for (const StateId state : {state_, kAnyState}) {
    const auto kinds = open_in_.find(state);
    if (kinds == open_in_.end()) continue;
    for (const std::uint32_t number : kinds->second) {
      const OpenKind& kind = open_kinds_[number];
      if (kind.placed == kind.calls.size()) continue;
      const CallId call = kind.calls[kind.placed];
      if (invoked_[call] < until) candidates_.push_back(call);
    }
  }
  // Try the earliest answers first: most systems apply operations in about that order.
  std::sort(candidates_.begin(), candidates_.end(), [this](CallId a, CallId b) {
    return returned_[a] != returned_[b] ? returned_[a] < returned_[b] : a < b;
  });
}

// Saves the current order if it is the longest so far.
void OfflineSearch::Note() {
  if (frontier_ < best_frontier_ || (frontier_ == best_frontier_ && best_missing_ != kNever)) {
    return;
  }
  best_frontier_ = frontier_;
  best_missing_ = Complete() ? kNever : answers_[frontier_];
  const std::size_t from = nodes_.size() - std::min(nodes_.size() - 1, kMostOrder);
  best_order_.clear();
  for (std::size_t i = from; i < nodes_.size(); ++i) best_order_.push_back(nodes_[i].placed);
  best_before_ = from < nodes_.size() ? nodes_[from].before : state_;
}

SearchEnd OfflineSearch::Find(OfflineLimits& limits) {
  return Explore(limits, nullptr);
}

std::vector<StateId> OfflineSearch::FindEnds(OfflineLimits& limits, bool& complete) {
  std::vector<StateId> ends;
  complete = Explore(limits, &ends) == SearchEnd::kNothing;
  std::sort(ends.begin(), ends.end());
  ends.erase(std::unique(ends.begin(), ends.end()), ends.end());
  return ends;
}

// Counts one configuration. Returns kFound while the limits allow more.
SearchEnd OfflineSearch::Spend(OfflineLimits& limits) const {
  constexpr std::uint64_t kBetweenLooks = 256;
  if (limits.configurations == 0) return SearchEnd::kConfigurations;
  NoteSearching();
  if (--limits.configurations % kBetweenLooks != 0) return SearchEnd::kFound;
  if (bytes() > limits.bytes) return SearchEnd::kMemory;
  if (limits.must_stop && limits.must_stop()) return SearchEnd::kTime;
  return SearchEnd::kFound;
}

// Adds the current state to `ends`. Returns false if there are too many.
bool OfflineSearch::AddEnd(std::vector<StateId>& ends) const {
  constexpr std::size_t kMostEnds = 1024;
  ends.push_back(state_);
  if (ends.size() < 2 * kMostEnds) return true;
  std::sort(ends.begin(), ends.end());
  ends.erase(std::unique(ends.begin(), ends.end()), ends.end());
  return ends.size() < kMostEnds;
}

// Backtracks to the last choice. Returns false if there is none.
bool OfflineSearch::Retreat() {
  while (nodes_.size() > 1 && nodes_.back().sure) Unplace();
  if (nodes_.size() == 1) return false;
  Unplace();
  return true;
}

SearchEnd OfflineSearch::Explore(OfflineLimits& limits, std::vector<StateId>* ends) {
  if (bytes() > limits.bytes) return SearchEnd::kMemory;
  bool fresh = true;  // no successor of the last node was tried yet
  while (true) {
    bool dead = false;
    if (fresh) {
      dead = !Settle();
      if (!dead && Complete()) {
        if (ends == nullptr) {
          Note();
          return SearchEnd::kFound;
        }
        if (!AddEnd(*ends)) return SearchEnd::kConfigurations;
      }
      dead = dead || dead_.Contains(placed_hash_.With(state_));
    }
    bool moved = false;
    if (!dead) {
      Gather();
      while (!moved && nodes_.back().tried < candidates_.size()) {
        const CallId call = candidates_[nodes_.back().tried++];
        const StateId after = model_.Step(state_, call, known_[call]);
        if (after == kNoState || IsUseless(call, after)) continue;
        const SearchEnd spent = Spend(limits);
        if (spent != SearchEnd::kFound) {
          Note();
          return spent;
        }
        Place(call, after, /*sure=*/false);
        moved = true;
      }
    }
    fresh = moved;
    if (moved) continue;
    Note();
    if (!dead) dead_.Insert(placed_hash_.With(state_));
    if (!Retreat()) return SearchEnd::kNothing;
  }
}

}  // namespace stampede::linearizability
