// The timers of all nodes. Each timer follows its node's clock.
#ifndef STAMPEDE_SIM_ENGINE_TIMERS_H_
#define STAMPEDE_SIM_ENGINE_TIMERS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "stampede/core/values/time.h"
#include "stampede/sim/engine/clocks.h"
#include "stampede/sim/engine/event_queue.h"
#include "stampede/sim/names.h"
#include "stampede/sim/node_slots.h"

namespace stampede {

// One timer. Most timers are postponed many times before they expire, so postponing only changes
// `deadline`. The queue holds one live entry per timer, which is requeued if it is due too early.
struct TimerState {
  bool set = false;
  std::uint8_t kind = 0;
  std::uint16_t slot = 0;
  std::uint32_t count = 0;  // which of the node's settings of this kind it was; part of its name
  Time deadline;
  std::optional<Time> queued;  // the time of the timer's live queue entry
  std::uint64_t set_in_step = 0;
  std::uint64_t key = 0;  // of a timer with a value
};

// A timer has a place, which is the index of its queue entries. Each node has a place for each
// kind. A timer with a value takes a further one while it is set.
class Timers {
 public:
  // Creates `kinds` timers for each node. Manual timers do not expire by themselves until Enable().
  void Start(const NodeSlots& slots, std::size_t kinds, bool manual);

  std::uint32_t PlaceOf(std::size_t slot, std::size_t kind) const {
    return static_cast<std::uint32_t>(slot * kinds_ + kind);
  }
  const TimerState& at(std::uint32_t place) const { return timers_[place]; }
  bool manual() const { return manual_; }

  std::uint64_t PackedNameOf(std::uint32_t place) const {
    const TimerState& timer = timers_[place];
    return PackedName(NameKind::kTimer, slots_.IdOf(timer.slot), timer.kind, timer.count);
  }
  // The places of the node's timers of this kind that are set, the one that is due first in front.
  std::vector<std::uint32_t> AllSet(std::size_t slot, std::size_t kind) const;

  // Calls visit(place) for each timer of the node that is set.
  template <class F>
  void ForEachSet(std::size_t slot, const F& visit) const {
    ForEachPlace(slot, [&](std::uint32_t place) {
      if (timers_[place].set) visit(place);
    });
  }

  // Sets the timer, in step `step`, to expire at `deadline`.
  void Set(std::uint32_t place, Time deadline, std::uint64_t step, EventQueue& queue) {
    TimerState& state = timers_[place];
    state.set = true;
    ++state.count;
    state.set_in_step = step;
    state.deadline = deadline;
    if (!manual_) Queue(place, queue);
  }
  // REQUIRES: the timer has no value.
  void Cancel(std::uint32_t place) { timers_[place].set = false; }
  void CancelAll(std::size_t slot);

  // The same for a timer with a value, whose fingerprint is `value`. The first returns its place.
  std::uint32_t SetWithValue(std::size_t slot, std::uint8_t kind, std::uint64_t value,
                             Time deadline, std::uint64_t step, EventQueue& queue);
  void CancelWithValue(std::size_t slot, std::uint8_t kind, std::uint64_t value);
  // Cancels the timer with a value at `place`, and frees the place.
  void Free(std::uint32_t place);

  // Handles a due queue entry and returns whether its timer expires now. A postponed timer is
  // queued again. `up` is whether the timer's node is up.
  bool IsDue(const Scheduled& event, bool up, EventQueue& queue) {
    TimerState& timer = timers_[event.index()];
    if (timer.queued != event.at()) return false;  // replaced by an earlier entry
    timer.queued.reset();
    if (!up || !timer.set || manual_) return false;
    if (timer.deadline <= event.at()) return true;
    timer.queued = timer.deadline;
    queue.Schedule(timer.deadline, PackedNameOf(event.index()), EventKind::kTimer, event.index());
    return false;
  }
  // Records that the caller keeps the timer's entry for time `at`, so that no duplicate is queued.
  void KeepQueued(std::uint32_t index, Time at) { timers_[index].queued = at; }

  // Recomputes the node's deadlines after its clock changed from `old` to `clock` at `now`, with a
  // jump of `jump`. The remaining time of each timer elapses on the new clock.
  void FollowClock(std::size_t slot, const NodeClock& old, const NodeClock& clock, Duration jump,
                   Time now, EventQueue& queue);

  // Ends manual mode: from `now` on the timers expire by themselves.
  void Enable(Time now, EventQueue& queue);

 private:
  // The further places of one node. A place stays with its node, because an entry of a paused node
  // may still refer to it.
  struct Places {
    std::vector<std::uint32_t> all;
    std::vector<std::uint32_t> free;
  };

  // Queues an entry for the timer's deadline, unless its live entry is due by then.
  void Queue(std::uint32_t place, EventQueue& queue) {
    const TimerState& state = timers_[place];
    if (state.queued.has_value() && *state.queued <= state.deadline) return;
    Requeue(place, queue);
  }
  void Requeue(std::uint32_t place, EventQueue& queue) {
    TimerState& state = timers_[place];
    state.queued = state.deadline;
    queue.Schedule(state.deadline, PackedNameOf(place), EventKind::kTimer, place);
  }
  template <class F>
  void ForEachPlace(std::size_t slot, const F& visit) const {
    for (std::size_t kind = 0; kind < kinds_; ++kind) visit(PlaceOf(slot, kind));
    if (slot >= further_.size()) return;
    for (const std::uint32_t place : further_[slot].all) visit(place);
  }

  NodeSlots slots_;
  std::size_t kinds_ = 0;
  bool manual_ = false;
  std::vector<TimerState> timers_;
  std::vector<Places> further_;  // by slot, as far as needed
  std::map<std::uint64_t, std::uint32_t> by_key_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_TIMERS_H_
