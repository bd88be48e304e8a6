// The timers of one node that are set. A search has no time, so they have no deadlines.
#ifndef STAMPEDE_EXPLORE_INTERNAL_TIMER_SET_H_
#define STAMPEDE_EXPLORE_INTERNAL_TIMER_SET_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "stampede/core/contract/timer.h"
#include "stampede/core/fields.h"
#include "stampede/explore/internal/tables.h"

namespace stampede::internal {

// Whether P's timers are too many for a bit each, so that a search numbers those that it meets.
template <class P>
inline constexpr bool kNumbersTimers = kHasTimerValues<P> || kTimerNames<P>.size() > 64;

template <class P, bool = kNumbersTimers<P>>
struct TimerSet {
  using Timer = TimerOf<P>;

  bool Contains(Timer timer) const { return (bits & BitOf(timer)) != 0; }
  void Add(Timer timer) { bits |= BitOf(timer); }
  void Remove(Timer timer) { bits &= ~BitOf(timer); }
  template <class Call>
  void ForEach(const Call& call) const {
    for (std::size_t kind = 0; kind < kTimerNames<P>.size(); ++kind) {
      if (Contains(static_cast<Timer>(kind))) call(static_cast<Timer>(kind));
    }
  }
  static std::uint64_t BitOf(Timer timer) { return std::uint64_t{1} << KindOfTimer(timer); }

  std::uint64_t bits = 0;
  STAMPEDE_FIELDS(TimerSet, bits)
};

// As in the World, two values are one timer if their fingerprints are equal.
template <class P>
struct TimerSet<P, true> {
  using Timer = TimerOf<P>;

  bool Contains(const Timer& timer) const { return std::ranges::count(timers, timer) > 0; }
  void Add(const Timer& timer) {
    Remove(timer);
    const auto is_before = [print = PrintOf(timer)](const Timer& t) { return PrintOf(t) < print; };
    timers.insert(std::ranges::partition_point(timers, is_before), timer);
  }
  void Remove(const Timer& timer) {
    std::erase_if(timers, [print = PrintOf(timer)](const Timer& t) { return PrintOf(t) == print; });
  }
  template <class Call>
  void ForEach(const Call& call) const {
    for (const Timer& timer : timers) call(timer);
  }

  std::vector<Timer> timers;  // by fingerprint: the order in which they were set does not matter
  STAMPEDE_FIELDS(TimerSet, timers)
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_TIMER_SET_H_
