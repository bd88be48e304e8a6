#include "stampede/explore/internal/transitions.h"

#include <algorithm>

namespace stampede::internal {

Transitions::Transitions(Nodes& nodes) : nodes_(nodes), stepper_(nodes.NewStepper()) {
  sent_.Find(Print(), [](std::uint32_t) { return Sent(); });
  stepper_->Begin(outcome_);
  Keep(first_);
}

Transition Transitions::After(std::uint32_t situation, Event event) {
  Transition result;
  known_.At(std::uint64_t{situation} << 32 | event.Packed(), [&](Transition& known, bool is_new) {
    if (is_new) {
      const std::lock_guard lock(stepping_);
      stepper_->Do(situation, event, outcome_);
      Keep(known);
    }
    result = known;
  });
  return result;
}

void Transitions::Keep(Transition& transition) {
  transition.possible = outcome_.possible;
  transition.violated = outcome_.violated;
  transition.syncs = outcome_.syncs;
  if (!outcome_.possible || outcome_.violated) return;
  transition.situation = outcome_.situation;
  undecided_ |= outcome_.undecided;
  Print print{};
  for (const std::uint32_t message : outcome_.sent) print += nodes_.message(message).in_flight[0];
  const std::uint32_t list = sent_.Find(print, [&](std::uint32_t) {
    Sent sent{{}, print};
    for (const std::uint32_t message : outcome_.sent) sent.entries.push_back(EntryOf(message));
    std::sort(sent.entries.begin(), sent.entries.end());
    return sent;
  });
  transition.sent = list & 0xFFFFFFF;
}

}  // namespace stampede::internal
