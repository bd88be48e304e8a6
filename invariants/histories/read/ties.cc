#include "stampede/histories/read/ties.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <tuple>

namespace stampede {
namespace {

struct CallEvents {
  const TimedEvent* begin = nullptr;
  const TimedEvent* end = nullptr;
};

// The clients that never have two calls open, and that begin one at the time when another ends.
std::set<std::uint32_t> ChainedClients(const std::vector<CallEvents>& spans) {
  std::map<std::uint32_t, RecordTime> latest_end;
  std::set<std::uint32_t> chained;
  std::set<std::uint32_t> concurrent = {0};
  for (const auto& [begin, end] : spans) {
    if (begin == nullptr) continue;
    if (const auto earlier = latest_end.find(begin->client); earlier != latest_end.end()) {
      if (begin->time < earlier->second) concurrent.insert(begin->client);
      if (begin->time == earlier->second) chained.insert(begin->client);
    }
    if (end != nullptr) latest_end[begin->client] = end->time;
  }
  std::erase_if(chained, [&](std::uint32_t client) { return concurrent.contains(client); });
  return chained;
}

// The runs of events with one time in which an operation ends and another begins.
std::vector<std::span<TimedEvent>> FindTies(std::span<TimedEvent> sorted) {
  std::vector<std::span<TimedEvent>> ties;
  for (std::size_t first = 0, last = 0; first < sorted.size(); first = last) {
    while (last < sorted.size() && sorted[last].time == sorted[first].time) ++last;
    const auto tie = sorted.subspan(first, last - first);
    if (!tie.front().ends && tie.back().ends &&
        (tie.size() > 2 || tie.front().call != tie.back().call))
      ties.push_back(tie);
  }
  return ties;
}

bool IsUnordered(std::span<const TimedEvent> tie, const std::vector<bool>& is_instant,
                 const std::set<std::uint32_t>& chained) {
  std::map<std::uint32_t, std::uint32_t> clients;  // by key
  return std::ranges::any_of(tie, [&](const TimedEvent& event) {
    if (event.ends || !is_instant[event.call]) return false;
    const auto [other, is_first] = clients.emplace(event.key, event.client);
    return !is_first && (other->second != event.client || !chained.contains(event.client));
  });
}

}  // namespace

void SortByTime(std::vector<TimedEvent>& events, std::optional<std::uint32_t> tie_order,
                PassedOver& counts) {
  std::ranges::sort(events, [](const TimedEvent& a, const TimedEvent& b) {
    return std::tie(a.time, a.ends, a.record) < std::tie(b.time, b.ends, b.record);
  });
  const std::vector<std::span<TimedEvent>> ties = FindTies(events);
  if (ties.empty()) return;
  std::vector<CallEvents> spans(std::ranges::max(events, {}, &TimedEvent::call).call +
                                std::size_t{1});
  for (const TimedEvent& event : events)
    (event.ends ? spans[event.call].end : spans[event.call].begin) = &event;
  std::vector<bool> is_instant;
  is_instant.reserve(spans.size());
  for (const auto& [begin, end] : spans)
    is_instant.push_back(begin != nullptr && end != nullptr && begin->time == end->time);
  const std::set<std::uint32_t> chained = ChainedClients(spans);
  counts[std::string(kTies)] = ties.size();
  counts[std::string(kClientOrders)] = chained.size();
  counts[std::string(kUnorderedTies)] = static_cast<std::uint64_t>(std::ranges::count_if(
      ties, [&](const auto& tie) { return IsUnordered(tie, is_instant, chained); }));
  if (!tie_order.has_value() || *tie_order > chained.size()) return;

  const bool is_strictest = *tie_order == 0;
  const std::uint32_t chosen = is_strictest ? 0 : *std::next(chained.begin(), *tie_order - 1);
  const auto place = [&](const TimedEvent& event) {
    const bool is_in_turn = is_strictest ? is_instant[event.call] : event.client == chosen;
    const int around = event.ends == is_strictest ? 0 : 2;
    return std::tuple(is_in_turn ? 1 : around, event.call, event.ends);
  };
  for (const std::span<TimedEvent> tie : ties) std::ranges::sort(tie, {}, place);
}

}  // namespace stampede
