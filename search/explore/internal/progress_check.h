// Checks whether a state can still reach one in which all operations are done. The path may fire
// any number of timers, but has no faults.
#ifndef STAMPEDE_EXPLORE_INTERNAL_PROGRESS_CHECK_H_
#define STAMPEDE_EXPLORE_INTERNAL_PROGRESS_CHECK_H_

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "stampede/explore/internal/transitions.h"

namespace stampede::internal {

class ProgressCheck {
 public:
  ProgressCheck(const Nodes& nodes, Transitions& transitions)
      : nodes_(nodes), transitions_(transitions) {}

  // True only with a proof: all states reachable from this one were visited.
  bool IsStuck(std::uint32_t situation, std::span<const Entry> in_flight);
  // Whether some state had neither a path nor a proof. Later states are then not checked.
  bool undecided() const { return undecided_; }

 private:
  struct State {
    std::uint32_t situation = 0;
    std::vector<Entry> in_flight;
  };
  using Key = std::pair<std::uint64_t, std::uint64_t>;

  Key KeyOf(const State& state) const;
  bool IsGood(const State& state) const;
  std::vector<Event> EventsOf(const State& state, bool timers) const;
  bool Do(Event event, State& state);
  bool Walks(State state, std::uint64_t key);

  const Nodes& nodes_;
  Transitions& transitions_;
  absl::flat_hash_set<Key> good_;  // states known to have a path; never iterated
  bool undecided_ = false;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_PROGRESS_CHECK_H_
