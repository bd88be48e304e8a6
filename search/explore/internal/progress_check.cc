#include "stampede/explore/internal/progress_check.h"

#include <algorithm>
#include <deque>

#include "stampede/core/keyed_random.h"

namespace stampede::internal {

ProgressCheck::Key ProgressCheck::KeyOf(const State& state) const {
  Print print = nodes_.situation(state.situation).print;
  for (const Entry entry : state.in_flight) print += nodes_.message(entry >> 1).in_flight[0];
  return {LowOf(print), HighOf(print)};
}

bool ProgressCheck::IsGood(const State& state) const {
  return nodes_.situation(state.situation).done || good_.contains(KeyOf(state));
}

std::vector<Event> ProgressCheck::EventsOf(const State& state, bool timers) const {
  std::vector<Event> events;
  for (const Entry entry : state.in_flight) {
    for (std::uint8_t draw = 0; draw < nodes_.draws(); ++draw) {
      events.push_back({Event::Kind::kDeliver, false, entry >> 1, draw});
    }
  }
  for (const std::uint32_t packed : nodes_.events(nodes_.situation(state.situation).events)) {
    const Event event = Event::Unpack(packed);
    if (event.kind == Event::Kind::kCrash) continue;
    if (timers || event.kind != Event::Kind::kFire) events.push_back(event);
  }
  return events;
}

// Applies the event. A message to a crashed node is lost. Returns false on a violation.
bool ProgressCheck::Do(Event event, State& state) {
  const Transition after = transitions_.After(state.situation, event);
  if (after.violated) return false;
  std::vector<Entry>& in_flight = state.in_flight;
  if (event.kind == Event::Kind::kDeliver) {
    in_flight.erase(std::find_if(in_flight.begin(), in_flight.end(),
                                 [&](Entry entry) { return entry >> 1 == event.what; }));
  }
  if (!after.possible) return true;
  state.situation = after.situation;
  const std::vector<Entry>& sent = transitions_.sent(after).entries;
  in_flight.insert(in_flight.end(), sent.begin(), sent.end());
  return true;
}

// Tries one random schedule. As in a calm network, timers fire only if nothing else can happen.
bool ProgressCheck::Walks(State state, std::uint64_t key) {
  constexpr std::size_t kLongest = 1'000;
  std::vector<Key> way;
  while (!IsGood(state)) {
    way.push_back(KeyOf(state));
    std::vector<Event> events = EventsOf(state, false);
    if (events.empty()) events = EventsOf(state, true);
    if (events.empty() || way.size() > kLongest) return false;
    if (!Do(events[Below(Draw(key, way.size()), events.size())], state)) return false;
  }
  good_.insert(way.begin(), way.end());
  return true;
}

bool ProgressCheck::IsStuck(std::uint32_t situation, std::span<const Entry> in_flight) {
  constexpr std::uint64_t kWalks = 8;
  constexpr std::size_t kMostWork = 2'000'000;  // total messages in the states that one check keeps
  if (undecided_) return false;
  const State first{situation, {in_flight.begin(), in_flight.end()}};
  for (std::uint64_t walk = 0; walk < kWalks; ++walk) {
    if (Walks(first, walk)) return false;
  }
  absl::flat_hash_set<Key> seen = {KeyOf(first)};
  std::deque<State> open = {first};
  bool whole = true;
  for (std::size_t work = 0; !open.empty() && work < kMostWork; open.pop_front()) {
    for (const Event event : EventsOf(open.front(), true)) {
      State next = open.front();
      whole &= Do(event, next);
      if (IsGood(next)) return false;
      work += 1 + next.in_flight.size();
      if (seen.insert(KeyOf(next)).second) open.push_back(std::move(next));
    }
  }
  undecided_ = !whole || !open.empty();
  return !undecided_;
}

}  // namespace stampede::internal
