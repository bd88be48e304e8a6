// Prunes the offline search: checks that the states needed by unplaced operations are reachable.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_FORESIGHT_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_FORESIGHT_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"

namespace stampede::linearizability {

// A needed state is urgent when no unplaced operation produces a state that leads to it. From then
// on the object must stay in states that lead to it, until the operation that needs it is placed.
// In any other state the branch is dead, however far ahead that operation is. If each value is
// written once, this leaves almost nothing to try (Gibbons and Korach 1997 show that a register is
// then easy).
class Foresight {
 public:
  // `known[call]`: whether the search must explain the call's answer.
  Foresight(StateNeeds& model, const std::vector<bool>& known) : model_(model) {
    const std::size_t calls = known.size();
    needs_.assign(calls, kNoIndex);
    leaves_.assign(calls, kNoIndex);
    for (CallId call = 0; call < calls; ++call) {
      const StateId need = model.Needs(call, known[call]);
      if (need < kLongerState) {
        needs_[call] = NumberOf(need);
        ++states_[needs_[call]].wanted;
      }
    }
    const std::size_t wanted = states_.size();
    for (CallId call = 0; call < calls; ++call) {
      const StateId after = model.Leaves(call, known[call]);
      if (after == kAnyState) {
        ++wild_;
        leaves_[call] = kWild;
      } else if (after == kLongerState) {
        leads_ = true;
      } else if (after < kLongerState && after != model.Needs(call, known[call])) {
        leaves_[call] = NumberOf(after);
        ++states_[leaves_[call]].makers;
      }
    }
    Connect(wanted);
    for (std::uint32_t i = 0; i < wanted; ++i) Judge(i);
  }

  void Place(CallId call) {
    if (needs_[call] != kNoIndex) {
      State& state = states_[needs_[call]];
      --state.wanted;
      if (state.wanted == 0) Judge(needs_[call]);
    }
    if (leaves_[call] == kWild) --wild_;
    if (leaves_[call] < kWild && --states_[leaves_[call]].makers == 0) {
      for (const std::uint32_t target : states_[leaves_[call]].targets) {
        --states_[target].sources;
        Judge(target);
      }
    }
  }
  void Unplace(CallId call) {
    if (leaves_[call] < kWild && states_[leaves_[call]].makers++ == 0) {
      for (const std::uint32_t target : states_[leaves_[call]].targets) {
        ++states_[target].sources;
        Judge(target);
      }
    }
    if (leaves_[call] == kWild) ++wild_;
    if (needs_[call] != kNoIndex) {
      State& state = states_[needs_[call]];
      ++state.wanted;
      if (state.wanted == 1) Judge(needs_[call]);
    }
  }

  // Whether no order of the unplaced operations can begin in `state`.
  bool IsHopeless(StateId state) const {
    if (wild_ > 0 || urgent_.empty()) return false;
    const StateId shortest = states_[urgent_.begin()->second].id;
    if (!model_.LeadsTo(state, shortest)) return true;
    const StateId longest = states_[urgent_.rbegin()->second].id;
    return longest != shortest && !model_.LeadsTo(shortest, longest);
  }

  // Whether an unplaced operation needs `state`.
  bool IsWanted(StateId state) const {
    const auto known = numbers_.find(state);
    return known != numbers_.end() && states_[known->second].wanted > 0;
  }
  // Whether each operation's result state is known: none leaves kAnyState or kLongerState.
  bool exact() const { return wild_ == 0 && !leads_; }

  std::size_t bytes() const {
    return (needs_.capacity() + leaves_.capacity()) * sizeof(std::uint32_t) +
           states_.capacity() * sizeof(State) + numbers_.size() * 24;
  }

 private:
  static constexpr std::uint32_t kNoIndex = 0xFFFF'FFFF;
  static constexpr std::uint32_t kWild = 0xFFFF'FFFE;

  struct State {
    StateId id = kNoState;
    std::uint32_t wanted = 0;   // unplaced operations that need this state
    std::uint32_t makers = 0;   // unplaced operations that produce this state
    std::uint32_t sources = 0;  // states that have makers and lead to this state
    bool urgent = false;
    std::vector<std::uint32_t> targets;  // the needed states that this state leads to
  };

  std::uint32_t NumberOf(StateId id) {
    const auto [known, added] =
        numbers_.try_emplace(id, static_cast<std::uint32_t>(states_.size()));
    if (added) states_.emplace_back().id = id;
    return known->second;
  }

  // Computes `targets` and `sources` for all states.
  void Connect(std::size_t wanted) {
    for (std::uint32_t i = 0; i < states_.size(); ++i) {
      if (states_[i].makers == 0) continue;
      if (!leads_) {
        if (i < wanted) states_[i].targets.push_back(i);
      } else {
        for (std::uint32_t j = 0; j < wanted; ++j) {
          if (model_.LeadsTo(states_[i].id, states_[j].id)) states_[i].targets.push_back(j);
        }
      }
      for (const std::uint32_t target : states_[i].targets) ++states_[target].sources;
    }
  }

  void Judge(std::uint32_t number) {
    State& state = states_[number];
    const bool urgent = state.wanted > 0 && state.sources == 0;
    if (urgent == state.urgent) return;
    state.urgent = urgent;
    const std::pair<std::uint64_t, std::uint32_t> entry{model_.LengthOf(state.id), number};
    if (urgent) {
      urgent_.insert(entry);
    } else {
      urgent_.erase(entry);
    }
  }

  StateNeeds& model_;
  std::vector<std::uint32_t> needs_;   // by call
  std::vector<std::uint32_t> leaves_;  // by call
  std::vector<State> states_;
  // This map is never iterated.
  absl::flat_hash_map<StateId, std::uint32_t> numbers_;
  std::set<std::pair<std::uint64_t, std::uint32_t>> urgent_;  // by length
  std::uint64_t wild_ = 0;  // unplaced operations that may produce any state
  bool leads_ = false;      // some operation leaves kLongerState
};

// A Foresight for each part of the state.
//
// An order of all operations contains an order of each part's operations. So a branch is dead if
// some part has no order from its current state. Costs nothing if states have no parts.
class PartsForesight {
 public:
  PartsForesight(OfflineModel& model, const std::vector<bool>& known) : model_(model) {
    for (StatePart& part : model.Parts()) {
      std::vector<bool> its_known;
      places_.resize(known.size());
      for (const CallId call : part.calls) {
        if (call >= known.size()) break;
        places_[call].emplace_back(static_cast<std::uint32_t>(foresights_.size()),
                                   static_cast<CallId>(its_known.size()));
        its_known.push_back(known[call]);
      }
      needs_.push_back(std::move(part.needs));
      foresights_.emplace_back(*needs_.back(), its_known);
    }
  }

  void Place(CallId call) {
    if (places_.empty()) return;
    for (const auto& [part, place] : places_[call]) foresights_[part].Place(place);
  }
  void Unplace(CallId call) {
    if (places_.empty()) return;
    for (const auto& [part, place] : places_[call]) foresights_[part].Unplace(place);
  }

  bool IsHopeless(StateId state) const {
    for (std::size_t part = 0; part < foresights_.size(); ++part) {
      if (foresights_[part].IsHopeless(model_.PartOf(state, part))) return true;
    }
    return false;
  }

  std::size_t bytes() const {
    std::size_t sum = places_.size() * 40;
    for (const Foresight& foresight : foresights_) sum += foresight.bytes();
    return sum;
  }

 private:
  OfflineModel& model_;
  std::vector<std::unique_ptr<StateNeeds>> needs_;  // by part
  std::vector<Foresight> foresights_;               // by part
  // By call: the parts that the call touches, and its index in each.
  std::vector<std::vector<std::pair<std::uint32_t, CallId>>> places_;
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_FORESIGHT_H_
