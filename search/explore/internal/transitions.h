// A cache of the results of events in situations. Each step is taken once, and then looked up.
#ifndef STAMPEDE_EXPLORE_INTERNAL_TRANSITIONS_H_
#define STAMPEDE_EXPLORE_INTERNAL_TRANSITIONS_H_

#include <cstdint>
#include <memory>
#include <mutex>
#include <vector>

#include "stampede/explore/internal/checkpoint.h"
#include "stampede/explore/internal/nodes.h"
#include "stampede/explore/internal/tables.h"

namespace stampede::internal {

// A message in flight: its number, and whether it is a copy, which is not copied again.
using Entry = std::uint32_t;
constexpr Entry EntryOf(std::uint32_t message, bool copy = false) {
  return message << 1 | Entry{copy};
}

struct Transition {
  std::uint64_t key = 0;        // the situation before, and the event
  std::uint32_t situation = 0;  // the situation after the event
  std::uint32_t sent : 28 = 0;  // number of a list of messages; 0: none
  bool used : 1 = false;
  bool possible : 1 = false;
  bool violated : 1 = false;
  bool varies : 1 = false;
  static std::uint64_t KeyOf(std::uint32_t before, Event event) {
    return std::uint64_t{before} << 32 | event.Packed();
  }
  static std::uint64_t Hash(std::uint64_t key) { return Mix(key, 1); }

  // Whether the event changes nothing in the situation `before`.
  bool IsIdleIn(std::uint32_t before) const {
    return situation == before && sent == 0 && !violated && !varies;
  }
};

// Thread-safe.
class Transitions {
 public:
  // Messages of one event, sorted, and what they add to the fingerprint of the network.
  struct Sent {
    std::vector<Entry> entries;
    Print print{};
  };

  explicit Transitions(Nodes& nodes);

  // The transition in which all nodes start for the first time.
  const Transition& first() const { return first_; }
  Transition After(std::uint32_t situation, Event event);
  // Calls take(variant) for each variant of an event that `varies`, if can_pay(variant).
  template <class CanPay, class Take>
  void ForEachVariant(std::uint32_t situation, Event event, const CanPay& can_pay,
                      const Take& take) {
    for (const auto& [first, end] :
         {std::pair(0u, Event::kFirstStall), std::pair(Event::kFirstStall, Event::kVariants)}) {
      if (!can_pay(event.Variant(first))) continue;
      for (unsigned i = first; i < end && After(situation, event.Variant(i)).possible; ++i)
        take(event.Variant(i));
    }
  }
  void Prefetch(std::uint32_t situation, Event event) const {
    known_.Prefetch(Transition::KeyOf(situation, event));
  }
  const Sent& sent(const Transition& transition) const { return sent_[transition.sent]; }

  // Results over all steps so far. REQUIRES: no other thread is taking a step.
  bool undecided() const { return undecided_; }
  const std::vector<bool>& marks() const { return stepper_->marks(); }

  // Node states cannot be written to a file. Steps are pure, so Restore() rebuilds the states by
  // repeating the steps that discovered something new: about one per situation.
  void Save(CheckpointWriter& out) const { out.Add(discoveries_); }
  void Restore(CheckpointReader& in);
  // Whether `situation` and `event` are valid.
  bool Knows(std::uint32_t situation, Event event) const;

 private:
  // A number that grows with each new situation, message or timer, and when a check first gives up.
  std::uint64_t Discovered() const;
  void Keep(Transition& transition);

  Nodes& nodes_;
  // Node states share memory that is not thread-safe, so steps are taken one at a time.
  std::mutex stepping_;
  const std::unique_ptr<Stepper> stepper_;
  Outcome outcome_;
  bool undecided_ = false;
  Transition first_;
  SharedTable<Transition> known_;
  Values<Sent> sent_;
  Table<std::uint64_t> discoveries_;  // keys of the transitions that discovered something new
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_TRANSITIONS_H_
