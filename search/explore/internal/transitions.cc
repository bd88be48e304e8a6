#include "stampede/explore/internal/transitions.h"

#include <algorithm>

namespace stampede::internal {

Transitions::Transitions(Nodes& nodes) : nodes_(nodes), stepper_(nodes.NewStepper()) {
  sent_.Find(Print(), [](std::uint32_t) { return Sent(); });
  stepper_->Begin(outcome_);
  Keep(first_);
}

Transition Transitions::After(std::uint32_t situation, Event event) {
  if (event.kind == Event::Kind::kRepeat) event.kind = Event::Kind::kDeliver;  // alike for nodes
  Transition result;
  known_.At(Transition::KeyOf(situation, event), [&](Transition& known, bool is_new) {
    if (is_new) {
      const std::lock_guard lock(stepping_);
      const std::uint64_t before = Discovered();
      stepper_->Do(situation, event, outcome_);
      Keep(known);
      if (Discovered() != before || outcome_.new_mark) discoveries_.push_back(known.key);
    }
    result = known;
  });
  return result;
}

std::uint64_t Transitions::Discovered() const {
  return nodes_.situations() + nodes_.messages() + nodes_.timers() + std::uint64_t{undecided_};
}

bool Transitions::Knows(std::uint32_t situation, Event event) const {
  if (situation >= nodes_.situations()) return false;
  if (event.is_of_message()) return event.what < nodes_.messages();
  event.varies = false;
  event.variant = 0;
  return std::ranges::count(nodes_.events(nodes_.situation(situation).events), event.Packed()) > 0;
}

void Transitions::Restore(CheckpointReader& in) {
  Table<std::uint64_t> keys;
  in.Take(keys);
  for (const std::uint64_t key : keys) {
    const auto situation = static_cast<std::uint32_t>(key >> 32);
    const Event event = Event::Unpack(static_cast<std::uint32_t>(key));
    if (!in.ExpectSameSteps(Knows(situation, event))) return;
    After(situation, event);
  }
  in.ExpectSameSteps(discoveries_ == keys);
}

void Transitions::Keep(Transition& transition) {
  transition.possible = outcome_.possible;
  transition.violated = outcome_.violated;
  transition.varies = outcome_.varies;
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
