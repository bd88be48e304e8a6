// Most states of a world differ only in their networks. So this search takes an event for all
// networks of a situation at once, and visits the situation again when it has got more of them.
#include <algorithm>
#include <deque>
#include <queue>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "stampede/core/check.h"
#include "stampede/explore/internal/limits.h"
#include "stampede/explore/internal/networks.h"
#include "stampede/explore/internal/search.h"
#include "stampede/explore/internal/transitions.h"

namespace stampede::internal {
namespace {

class SetSearcher {
 public:
  // kSweeps goes through the situations in the order in which they were found, again and again.
  // That is nearly breadth first and much faster: a level has only the networks that so many
  // events make, and such a set has a large diagram.
  enum class Order { kLevels, kSweeps, kDepth, kBest };

  SetSearcher(Nodes& nodes, Transitions& transitions, SearchLimits& limits,
              const ExploreBudget& budget, Order order)
      : nodes_(nodes), transitions_(transitions), limits_(limits), budget_(budget), order_(order) {}

  Found Run() {
    if (transitions_.first().violated) {
      found_.violation.emplace();
    } else {
      Reach(transitions_.first().situation, FirstNetworks(), 0);
    }
    for (std::uint32_t visit = 0; !found_.violation.has_value(); ++visit) {
      if (visit == visited_.size() && !PlanVisits()) break;
      constexpr std::uint32_t kSeldom = 16;
      if (visit % kSeldom == 0) found_.cut_off = limits_.Reached(Counts());
      if (!found_.cut_off.empty()) break;
      Visit(visit);
      CollectGarbage();
    }
    found_.counts = Counts();
    found_.counts.with_networks = networks_.Count(reached_);
    found_.counts.nodes_print = LowOf(nodes_.NodeStates());
    found_.marks = transitions_.marks();
    found_.undecided = transitions_.undecided();
    return std::move(found_);
  }

 private:
  using Set = Networks::Set;
  using Item = Networks::Item;
  using Items = absl::InlinedVector<Item, 8>;

  // What is left of a budget is so many of one item.
  enum Budget : Item { kRepeats = ~Item{0} - 3, kClientCrashes, kCrashes, kTimers };

  // An event in a visit.
  struct Edge {
    std::uint32_t visit : 31;
    bool of_copy : 1;
    std::uint32_t event;
    std::uint32_t to;  // situation
  };
  struct Waiting {
    std::int64_t rank = 0;  // the least comes first
    std::uint32_t situation = 0;
    friend auto operator<=>(const Waiting&, const Waiting&) = default;
  };

  // --- What an event does to a network -----------------------------------------------------------

  Item ItemOf(Entry entry) const { return Item{places_[entry >> 1]} << 32 | entry; }
  // A diagram is small where items that depend on each other are neighbours. A question and its
  // possible answers do: only one of them is in flight.
  void Place(std::uint32_t message, Event cause, const Transition& after) {
    if (message >= places_.size()) places_.resize(message + 1);
    if (places_[message] != 0) return;
    const bool answers = cause.kind <= Event::Kind::kRepeat &&
                         transitions_.sent(after).entries.size() == 1 &&
                         nodes_.message(cause.what).name.from == nodes_.message(message).name.to;
    places_[message] = answers ? places_[cause.what] : message + 1;
  }
  std::size_t TakerOf(Event event) const {
    if (event.kind > Event::Kind::kLose) return event.slot();
    return nodes_.slots().SlotOf(nodes_.message(event.what).name.to);
  }
  Items Consumed(Event event, bool of_copy) const {
    Items items;
    if (event.kind == Event::Kind::kFire) items.push_back(kTimers);
    if (event.kind == Event::Kind::kCrash || event.crashes) {
      items.push_back(TakerOf(event) < nodes_.slots().replicas ? kCrashes : kClientCrashes);
    }
    if (event.kind == Event::Kind::kRepeat) items.push_back(kRepeats);
    if (event.kind <= Event::Kind::kRepeat) items.push_back(ItemOf(EntryOf(event.what, of_copy)));
    return items;
  }
  Items Produced(Event event, const Transition& after) {
    Items items;
    if (event.kind == Event::Kind::kRepeat) items.push_back(ItemOf(EntryOf(event.what, true)));
    for (const Entry entry : transitions_.sent(after).entries) {
      Place(entry >> 1, event, after);
      items.push_back(ItemOf(entry));
    }
    return items;
  }

  Set FirstNetworks() {
    Set set = Networks::kOnlyEmpty;
    for (const Item item : Produced({Event::Kind::kRestart}, transitions_.first()))
      set = networks_.Add(set, item);
    for (const auto& [item, times] :
         {std::pair(kRepeats, budget_.repeat), std::pair(kClientCrashes, budget_.client_crash),
          std::pair(kCrashes, budget_.crash), std::pair(kTimers, budget_.timer)}) {
      for (std::uint32_t i = 0; i < times; ++i) set = networks_.Add(set, item);
    }
    return set;
  }

  // --- Forwards ----------------------------------------------------------------------------------

  // The sets of a whole level are fixed before any of them grows.
  bool PlanVisits() {
    if (waiting_.empty()) return false;
    do {
      const std::uint32_t situation = waiting_.top().situation;
      sweep_ = waiting_.top().rank;
      waiting_.pop();
      waits_[situation] = false;
      visited_.push_back(situation);
      visited_with_.push_back(reached_[situation]);
      depth_ = depths_[situation];
    } while (order_ == Order::kLevels && !waiting_.empty());
    deepest_ = std::max(deepest_, depth_);
    return true;
  }

  void Visit(std::uint32_t visit) {
    const std::uint32_t situation = visited_[visit];
    networks_.ItemsOf(visited_with_[visit], items_);
    for (const Item item : items_) {
      if (item >= kRepeats) continue;
      const Event event{Event::Kind::kDeliver, false, static_cast<Entry>(item) >> 1};
      const bool of_copy = (item & 1) != 0;
      // Most messages are too old to change anything.
      const Transition after = transitions_.After(situation, event);
      if (!after.possible || (after.IsIdleIn(situation) && !after.syncs)) continue;
      Try(visit, event, of_copy);
      if (!of_copy) Try(visit, {Event::Kind::kRepeat, false, event.what}, false);
    }
    for (const std::uint32_t event : nodes_.events(nodes_.situation(situation).events)) {
      Try(visit, Event::Unpack(event), false);
    }
  }

  void Try(std::uint32_t visit, Event event, bool of_copy) {
    Set set = visited_with_[visit];
    for (const Item item : Consumed(event, of_copy)) set = networks_.Take(set, item);
    if (set == Networks::kNone || found_.violation.has_value()) return;
    const Transition after = transitions_.After(visited_[visit], event);
    if (!after.possible) return;
    ++tried_;
    const Edge edge{visit & 0x7FFFFFFF, of_copy, event.Packed(), after.situation};
    if (after.violated) {
      found_.violation = PathTo(edge);
      return;
    }
    for (const Item item : Produced(event, after)) set = networks_.Add(set, item);
    if (Reach(after.situation, set, depth_ + 1)) edges_.push_back(edge);
    if (after.syncs && !event.crashes && event.kind != Event::Kind::kRepeat) {
      Try(visit, {event.kind, true, event.what}, of_copy);
    }
  }

  // Whether some of the networks are new in the situation.
  bool Reach(std::uint32_t situation, Set set, std::uint32_t depth) {
    if (situation >= reached_.size()) {
      reached_.resize(situation + 1);
      depths_.resize(situation + 1);
      waits_.resize(situation + 1);
    }
    const Set all = networks_.Union(reached_[situation], set);
    if (std::exchange(reached_[situation], all) == all) return false;
    if (waits_[situation]) return true;
    waits_[situation] = true;
    depths_[situation] = depth;
    waiting_.push({RankOf(situation), situation});
    return true;
  }

  // Nodes that multiply messages give their situation new networks for ever.
  bool IsAhead(std::uint32_t situation) const {
    constexpr std::size_t kMostInARow = 16;
    if (situation != visited_.back()) return situation > visited_.back();
    return visited_.size() < kMostInARow || visited_[visited_.size() - kMostInARow] != situation;
  }

  std::int64_t RankOf(std::uint32_t situation) {
    switch (order_) {
      case Order::kLevels: return 0;
      case Order::kSweeps: return visited_.empty() || IsAhead(situation) ? sweep_ : sweep_ + 1;
      case Order::kDepth: return -std::int64_t{depths_[situation]};
      case Order::kBest: break;
    }
    // Of equal scores the rarest outline: a new leader comes before another order of the same acks.
    const Nodes::Situation& of = nodes_.situation(situation);
    return -std::int64_t{of.score} * (std::int64_t{1} << 31) + outlines_[of.outline]++;
  }

  void CollectGarbage() {
    if (networks_.nodes() < collect_at_) return;
    networks_.KeepOnly(std::array{&reached_, &visited_with_});
    collect_at_ = std::max(collect_at_, 2 * networks_.nodes());
  }

  // --- Backwards ---------------------------------------------------------------------------------

  // What a network must hold before the edge, so that it holds `needed` behind it.
  std::vector<Item> NeededBefore(const Edge& edge, std::vector<Item> needed) {
    const Event event = Event::Unpack(edge.event);
    for (const Item item : Produced(event, transitions_.After(visited_[edge.visit], event))) {
      const auto found = std::find(needed.begin(), needed.end(), item);
      if (found != needed.end()) needed.erase(found);
    }
    for (const Item item : Consumed(event, edge.of_copy)) needed.push_back(item);
    return needed;
  }

  // Follows the earliest edges that bring what the rest of the path needs.
  std::vector<Event> PathTo(Edge edge) {
    std::vector<Event> path;
    std::vector<Item> needed;
    while (true) {
      path.push_back(Event::Unpack(edge.event));
      needed = NeededBefore(edge, needed);
      const std::uint32_t situation = visited_[edge.visit];
      if (situation == visited_[0] && networks_.Contains(visited_with_[0], needed)) break;
      const auto before = std::find_if(edges_.begin(), edges_.end(), [&](const Edge& other) {
        return other.to == situation &&
               networks_.Contains(visited_with_[other.visit], NeededBefore(other, needed));
      });
      STAMPEDE_CHECK(before != edges_.end(), "some edge has brought each network of a situation");
      edge = *before;
    }
    std::reverse(path.begin(), path.end());
    return path;
  }

  ExploreCounts Counts() const {
    ExploreCounts counts;
    counts.states = counts.situations = nodes_.situations();
    counts.edges = tried_;
    counts.depth = deepest_;
    counts.frontier = waiting_.size();
    counts.node_states = nodes_.node_states();
    counts.seconds = limits_.elapsed();
    return counts;
  }

  Nodes& nodes_;
  Transitions& transitions_;
  SearchLimits& limits_;
  const ExploreBudget budget_;
  const Order order_;
  Networks networks_;
  std::size_t collect_at_ = 1 << 20;

  // By situation: its networks so far, and whether it waits for a visit, at which depth.
  std::vector<Set> reached_;
  std::vector<bool> waits_;
  std::vector<std::uint32_t> depths_;
  std::priority_queue<Waiting, std::vector<Waiting>, std::greater<>> waiting_;
  // By visit: its situation, and the networks that it had then.
  std::vector<std::uint32_t> visited_;
  std::vector<Set> visited_with_;
  std::deque<Edge> edges_;  // those that brought new networks, in order

  // Never iterated. How often each outline has waited.
  absl::flat_hash_map<std::uint32_t, std::uint32_t> outlines_;

  std::vector<std::uint32_t> places_;  // by message
  std::int64_t sweep_ = 0;
  std::vector<Item> items_;  // of the visit at hand
  std::uint32_t depth_ = 0;  // likewise
  std::uint32_t deepest_ = 0;
  std::uint64_t tried_ = 0;
  Found found_;
};

}  // namespace

Found SearchBySets(Nodes& nodes, const ExploreOptions& options, const ExploreProgress& go_on) {
  using Order = SetSearcher::Order;
  SearchLimits limits(options, go_on);
  Transitions transitions(nodes);
  const auto search = [&](Order order) {
    Found found = SetSearcher(nodes, transitions, limits, options.budget, order).Run();
    found.shortest = order == Order::kLevels;
    return found;
  };
  if (options.order == ExploreOrder::kDepth) return search(Order::kDepth);
  if (options.order == ExploreOrder::kBest) return search(Order::kBest);
  Found found = search(Order::kSweeps);
  if (!found.violation.has_value()) return found;
  Found shortest = search(Order::kLevels);
  return shortest.violation.has_value() ? shortest : found;
}

}  // namespace stampede::internal
