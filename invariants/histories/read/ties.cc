#include "stampede/histories/read/ties.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>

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

std::uint32_t ScopeOf(const TimedEvent& event, TieScope scope) {
  if (scope == TieScope::kTime) return 0;
  return scope == TieScope::kKey ? event.key : event.client;
}

// By scope: the chained clients that end a call there and begin a later one. REQUIRES: the calls of
// `tie` precede its returns.
std::map<std::uint32_t, std::vector<std::uint32_t>> ClientsToOrder(
    std::span<const TimedEvent> tie, TieScope scope, const std::set<std::uint32_t>& chained) {
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> last_call;
  std::map<std::uint32_t, std::vector<std::uint32_t>> clients;
  for (const TimedEvent& event : tie) {
    if (!chained.contains(event.client)) continue;
    std::uint32_t& last = last_call[{ScopeOf(event, scope), event.client}];
    if (!event.ends) {
      last = std::max(last, event.call);
    } else if (event.call < std::exchange(last, 0)) {
      clients[ScopeOf(event, scope)].push_back(event.client);
    }
  }
  return clients;
}

// By scope: a number from 0 for each client that shares a tie with another. A violation may need
// the order of one client at several ties, so the client has the same turn at all of them.
using Turns = std::map<std::uint32_t, std::map<std::uint32_t, std::size_t>>;

// Returns the number of readings in which each client has its turn.
std::size_t AssignTurns(std::span<const std::span<TimedEvent>> ties, TieScope scope,
                        const std::set<std::uint32_t>& chained, Turns& turns) {
  std::size_t readings = 0;
  for (const std::span<TimedEvent> tie : ties) {
    for (const auto& [place, clients] : ClientsToOrder(tie, scope, chained)) {
      auto& its = turns[place];
      for (const std::uint32_t client : clients) {
        if (clients.size() > 1) its.emplace(client, its.size());
      }
      readings = std::max({readings, its.size(), std::size_t{1}});
    }
  }
  return readings;
}

}  // namespace

void SortByTime(std::vector<TimedEvent>& events, const ReadOptions& options, PassedOver& counts) {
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
  counts[std::string(kUnorderedTies)] = static_cast<std::uint64_t>(std::ranges::count_if(
      ties, [&](const auto& tie) { return IsUnordered(tie, is_instant, chained); }));
  if (!options.tie_order.has_value()) return;

  const std::uint32_t order = *options.tie_order;
  Turns turns;
  counts[std::string(kClientOrders)] = AssignTurns(ties, options.tie_scope, chained, turns);
  for (const std::span<TimedEvent> tie : ties) {
    std::map<std::uint32_t, std::uint32_t> chosen;  // the client of each scope
    for (const auto& [scope, clients] : ClientsToOrder(tie, options.tie_scope, chained)) {
      chosen[scope] = clients.front();
      for (const std::uint32_t client : clients) {
        if (clients.size() > 1 && turns[scope][client] + 1 == order) chosen[scope] = client;
      }
    }
    const auto is_in_turn = [&](const TimedEvent& event) -> bool {
      if (order == 0) return is_instant[event.call];
      const auto its = chosen.find(ScopeOf(event, options.tie_scope));
      return its != chosen.end() && its->second == event.client;
    };
    std::ranges::sort(tie, {}, [&](const TimedEvent& event) {
      const int around = event.ends == (order == 0) ? 0 : 2;
      return std::tuple(is_in_turn(event) ? 1 : around, event.call, event.ends);
    });
  }
}

}  // namespace stampede
