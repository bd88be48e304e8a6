// The search by sets. Most states of a world differ only in their networks. So this search applies
// an event to all networks of a situation at once, and revisits a situation that gains networks.
#include <algorithm>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "stampede/core/process/check.h"
#include "stampede/explore/internal/limits.h"
#include "stampede/explore/internal/networks.h"
#include "stampede/explore/internal/search.h"
#include "stampede/explore/internal/transitions.h"

namespace stampede::internal {
namespace {

class SetSearcher {
 public:
  // kSweeps repeatedly visits the situations in the order of their discovery. That is nearly
  // breadth first, and much faster than kLevels: a level has only the networks reachable within a
  // fixed number of events, and such a set has a large diagram.
  enum class Order { kLevels, kSweeps, kDepth, kBest };

  SetSearcher(Nodes& nodes, Transitions& transitions, SearchLimits& limits, const Budgets& budgets,
              Order order)
      : nodes_(nodes),
        transitions_(transitions),
        limits_(limits),
        budgets_(budgets),
        order_(order) {}

  // Returns true if the search has ended. Returns false at time `pause`, so that it can be saved.
  bool RunUntil(std::chrono::duration<double> pause) {
    if (transitions_.first().violated) {
      found_.violation.emplace();
    } else if (reached_.empty()) {
      Reach(transitions_.first().situation, FirstNetworks(), 0);
    }
    while (!found_.violation.has_value() && (done_ < visited_.size() || PlanVisits())) {
      Visit(done_++);
      CollectGarbage();
      constexpr std::uint32_t kSeldom = 16;
      if (done_ % kSeldom != 0 || found_.violation.has_value() || Counts().frontier == 0) continue;
      found_.cut_off = limits_.Reached(Counts());
      if (!found_.cut_off.empty()) break;
      if (limits_.elapsed() >= pause) return false;
    }
    return true;
  }
  bool violated() const { return found_.violation.has_value(); }

  // REQUIRES: the order is not kLevels, which plans visits ahead.
  absl::Status Save(const ExploreCheckpoints& to, std::string_view name) {
    CheckpointWriter out(to.build, name);
    transitions_.Save(out);
    networks_.Save(out);
    ForEachList([&](const auto& list) { out.Add(list); });
    std::vector<std::array<std::uint32_t, 2>> met;
    met.reserve(met_.size());
    for (const auto& [key, times] : met_) met.push_back({key, times});
    std::ranges::sort(met);
    out.Add(met);
    const std::array<std::uint64_t, 3> numbers = {tried_, deepest_, LowOf(nodes_.NodeStates())};
    out.Add(numbers);
    return to.save(out.pieces());
  }

  absl::Status Restore(const ExploreCheckpoints& from, std::string_view name) {
    CheckpointReader in(*from.resume);
    if (in.status().ok() && in.search() != name) {
      return absl::FailedPreconditionError("the checkpoint belongs to another search: " +
                                           in.search().substr(0, 1'000));
    }
    transitions_.Restore(in);
    networks_.Restore(in, [&](Item item) {
      return IsBudget(item) || static_cast<Entry>(item) >> 1 < nodes_.messages();
    });
    ForEachList([&](auto& list) { in.Take(list); });
    std::vector<std::array<std::uint32_t, 2>> met;
    in.Take(met);
    std::vector<std::uint64_t> numbers;
    in.Take(numbers);
    if (!in.Expect(numbers.size() == 3) ||
        !in.ExpectSameSteps(numbers[2] == LowOf(nodes_.NodeStates()) && ListsFit())) {
      return in.status();
    }
    for (const auto& [key, times] : met) met_[key] = times;
    deepest_ = static_cast<std::uint32_t>(numbers[1]);
    done_ = static_cast<std::uint32_t>(visited_.size());
    places_.resize(nodes_.messages());
    waits_.resize(reached_.size());
    for (const Waiting& waiting : waiting_) waits_[waiting.situation] = true;
    if (in.build() != from.build) in.ExpectSameSteps(VisitsAddNothing());
    tried_ = numbers[0];
    return in.status();
  }

  static absl::StatusOr<ExploreCheckpoint> Describe(std::istream& file) {
    CheckpointReader in(file);
    ExploreCheckpoint checkpoint{in.search(), in.build(), {}};
    in.Skip();  // the discoveries
    in.Skip();  // the networks
    checkpoint.counts.states = in.Skip() / sizeof(Set);
    checkpoint.counts.frontier = in.Skip() / sizeof(Waiting);
    constexpr int kOtherLists = 5;
    for (int i = 0; i < kOtherLists; ++i) in.Skip();
    std::vector<std::uint64_t> numbers;
    in.Take(numbers);
    if (!in.Expect(numbers.size() == 3)) return in.status();
    checkpoint.counts.edges = numbers[0];
    checkpoint.counts.depth = numbers[1];
    return checkpoint;
  }

  // The result so far, after an allocation has failed in the middle of a visit.
  Found Abandon() {
    found_.counts = Counts();
    found_.marks = transitions_.marks();
    found_.cut_off = kOutOfMemory;
    return std::move(found_);
  }

  Found Result() {
    found_.shortest = order_ == Order::kLevels;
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

  // A remaining budget of n is represented by n copies of its item.
  static constexpr Item BudgetItem(std::size_t index) { return ~Item{0} - index; }
  static constexpr bool IsBudget(Item item) { return item > BudgetItem(Budgets::kCount); }

  // An event that was applied during a visit.
  struct Edge {
    std::uint32_t visit : 31;
    std::uint32_t of_copy : 1;
    std::uint32_t event;
    std::uint32_t to;  // the resulting situation
  };
  struct Waiting {
    std::int64_t rank = 0;  // the lowest rank is visited first
    std::uint32_t situation = 0;
    std::uint32_t depth = 0;
    friend auto operator<=>(const Waiting&, const Waiting&) = default;
  };

  // --- What an event does to a network -----------------------------------------------------------

  Item ItemOf(Entry entry) const { return Item{places_[entry >> 1]} << 32 | entry; }
  // Chooses the message's position in the item order. A diagram is small if dependent items are
  // adjacent. A request and its possible answers are dependent: only one of them is in flight.
  void Place(std::uint32_t message, Event cause, const Transition& after) {
    if (message >= places_.size()) places_.resize(message + 1);
    if (places_[message] != 0) return;
    const bool answers = cause.kind <= Event::Kind::kRepeat &&
                         transitions_.sent(after).entries.size() == 1 &&
                         nodes_.message(cause.what).name.from == nodes_.message(message).name.to;
    places_[message] = answers ? places_[cause.what] : message + 1;
  }
  Items Consumed(Event event, bool of_copy) const {
    Items items;
    for (const std::size_t budget : budgets_.SpentBy(event, nodes_))
      items.push_back(BudgetItem(budget));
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
    for (std::size_t budget = Budgets::kCount; budget-- > 0;) {
      if (budget == Budgets::kDrop) continue;  // a set holds every loss
      for (std::uint32_t i = 0; i < budgets_[budget]; ++i)
        set = networks_.Add(set, BudgetItem(budget));
    }
    return set;
  }

  // --- Forwards ----------------------------------------------------------------------------------

  // Plans the next visit. With kLevels it plans a whole level, and fixes its sets before any grows.
  bool PlanVisits() {
    if (waiting_.empty()) return false;
    do {
      std::ranges::pop_heap(waiting_, std::greater<>());
      const auto [rank, situation, depth] = waiting_.back();
      waiting_.pop_back();
      sweep_ = rank;
      waits_[situation] = false;
      visited_.push_back(situation);
      visited_with_.push_back(reached_[situation]);
      depth_ = depth;
    } while (order_ == Order::kLevels && !waiting_.empty());
    deepest_ = std::max(deepest_, depth_);
    return true;
  }

  void Visit(std::uint32_t visit) {
    const std::uint32_t situation = visited_[visit];
    networks_.ItemsOf(visited_with_[visit], items_);
    for (const Item item : items_) {
      transitions_.Prefetch(situation,
                            {Event::Kind::kDeliver, false, static_cast<Entry>(item) >> 1});
    }
    for (const Item item : items_) {
      if (IsBudget(item)) continue;
      for (std::uint8_t draw = 0; draw < nodes_.draws(); ++draw) {
        TryDelivery(visit, {Event::Kind::kDeliver, false, static_cast<Entry>(item) >> 1, draw},
                    (item & 1) != 0);
      }
    }
    for (const std::uint32_t event : nodes_.events(nodes_.situation(situation).events)) {
      Try(visit, Event::Unpack(event), false);
    }
  }

  void TryDelivery(std::uint32_t visit, Event event, bool of_copy) {
    // Most messages are too old to change anything.
    const Transition after = transitions_.After(visited_[visit], event);
    if (!after.possible || after.IsIdleIn(visited_[visit])) return;
    Try(visit, event, of_copy);
    if (!of_copy && !nodes_.message(event.what).arrives_once)
      Try(visit, {Event::Kind::kRepeat, false, event.what, event.draw}, false);
  }

  // The networks of the visit that allow the event, without what it consumes.
  Set Paying(std::uint32_t visit, Event event, bool of_copy) {
    Set set = visited_with_[visit];
    for (const Item item : Consumed(event, of_copy)) set = networks_.Take(set, item);
    return set;
  }

  void Try(std::uint32_t visit, Event event, bool of_copy) {
    Set set = Paying(visit, event, of_copy);
    if (set == Networks::kNone || found_.violation.has_value()) return;
    const Transition after = transitions_.After(visited_[visit], event);
    if (!after.possible) return;
    ++tried_;
    const Edge edge{visit & 0x7FFFFFFF, of_copy, event.Packed(), after.situation};
    if (after.violated) {
      found_.violation = is_checking_ ? std::vector<Event>() : PathTo(edge);
      return;
    }
    for (const Item item : Produced(event, after)) set = networks_.Add(set, item);
    if (Reach(after.situation, set, depth_ + 1)) edges_.push_back(edge);
    if (!after.varies || event.varies) return;
    transitions_.ForEachVariant(
        visited_[visit], event,
        [&](Event variant) { return Paying(visit, variant, of_copy) != Networks::kNone; },
        [&](Event variant) { Try(visit, variant, of_copy); });
  }

  // A checkpoint has only the steps that found something new. Another build may differ in any other
  // step or check, so it repeats the last visit of each situation.
  bool VisitsAddNothing() {
    const std::size_t edges = edges_.size();
    const Transition& first = transitions_.first();
    if (first.violated || Reach(first.situation, FirstNetworks(), 0)) return false;
    std::vector<bool> repeated(reached_.size());
    is_checking_ = true;
    for (std::uint32_t visit = done_; visit-- > 0 && edges_.size() == edges && !violated();) {
      if (repeated[visited_[visit]]) continue;
      repeated[visited_[visit]] = true;
      Visit(visit);
      CollectGarbage();
    }
    is_checking_ = false;
    return edges_.size() == edges && !violated();
  }

  // Adds `set` to the situation's networks. Returns whether any of them is new.
  bool Reach(std::uint32_t situation, Set set, std::uint32_t depth) {
    if (situation >= reached_.size()) {
      reached_.resize(situation + 1);
      waits_.resize(situation + 1);
    }
    const Set all = networks_.Union(reached_[situation], set);
    if (std::exchange(reached_[situation], all) == all) return false;
    if (waits_[situation]) return true;
    waits_[situation] = true;
    waiting_.push_back({RankOf(situation, depth), situation, depth});
    std::ranges::push_heap(waiting_, std::greater<>());
    return true;
  }

  // Whether `situation` joins the current sweep. Repeat visits are limited, as they may never end.
  bool IsAhead(std::uint32_t situation) const {
    constexpr std::size_t kMostInARow = 16;
    if (situation != visited_.back()) return situation > visited_.back();
    return visited_.size() < kMostInARow || visited_[visited_.size() - kMostInARow] != situation;
  }

  std::int64_t RankOf(std::uint32_t situation, std::uint32_t depth) {
    switch (order_) {
      case Order::kLevels: return 0;
      case Order::kSweeps: return visited_.empty() || IsAhead(situation) ? sweep_ : sweep_ + 1;
      case Order::kDepth: return -std::int64_t{depth};
      case Order::kBest: break;
    }
    // Best-first width search (Lipovetzky and Geffner, AAAI 2017). A situation with a rare node
    // state comes before a new combination of known states. States are counted separately for each
    // score and budget, so an election counts as new again after a leader has changed the group.
    const std::int32_t score = nodes_.situation(situation).score;
    const std::uint32_t left = BudgetLeftIn(reached_[situation]);
    const std::uint64_t among = Mix(static_cast<std::uint32_t>(score), left);
    constexpr std::int64_t kField = 1 << 20;
    std::int64_t rarest = kField;
    for (std::size_t slot = 0; slot < nodes_.slots().nodes(); ++slot) {
      const auto key =
          static_cast<std::uint32_t>(Mix(among + slot, nodes_.NodeIn(situation, slot)));
      rarest = std::min<std::int64_t>(rarest, ++met_[key]);
    }
    return (rarest * kField - score - left) * kField + depth;
  }
  std::uint32_t BudgetLeftIn(Set set) {
    std::uint32_t left = 0;
    for (std::size_t budget = 0; budget < Budgets::kCount; ++budget) {
      const bool counts = budget <= Budgets::kCrash || budget >= Budgets::kNamedTimer;
      if (!counts || budgets_[budget] == 0) continue;
      const Item item = BudgetItem(budget);
      for (Set rest = networks_.Take(set, item); rest != Networks::kNone; ++left)
        rest = networks_.Take(rest, item);
    }
    return left;
  }

  void CollectGarbage() {
    if (networks_.nodes() < collect_at_) return;
    networks_.KeepOnly(std::array{&reached_, &visited_with_});
    collect_at_ = std::max(collect_at_, 2 * networks_.nodes());
  }

  // --- Backwards ---------------------------------------------------------------------------------

  // The items that a network must hold before the edge in order to hold `needed` after it.
  std::vector<Item> NeededBefore(const Edge& edge, std::vector<Item> needed) {
    const Event event = Event::Unpack(edge.event);
    for (const Item item : Produced(event, transitions_.After(visited_[edge.visit], event))) {
      const auto found = std::find(needed.begin(), needed.end(), item);
      if (found != needed.end()) needed.erase(found);
    }
    for (const Item item : Consumed(event, edge.of_copy)) needed.push_back(item);
    return needed;
  }

  // Builds the path backwards, along the earliest edges that supply the items needed later.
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
      // Only a checkpoint of a build with other steps holds a network that no edge has brought.
      if (before == edges_.end()) break;
      edge = *before;
    }
    std::reverse(path.begin(), path.end());
    return path;
  }

  // --- Checkpoints -------------------------------------------------------------------------------

  template <class Use>
  void ForEachList(Use use) {
    use(reached_);
    use(waiting_);
    use(visited_);
    use(visited_with_);
    use(edges_);
    use(places_);
  }

  // Whether every index in the restored lists is valid.
  bool ListsFit() const {
    const auto is_set = [&](Set set) { return set < networks_.nodes(); };
    const auto is_reached = [&](std::uint32_t situation) { return situation < reached_.size(); };
    const auto is_edge = [&](const Edge& edge) {
      return edge.visit < visited_.size() &&
             transitions_.Knows(visited_[edge.visit], Event::Unpack(edge.event));
    };
    return reached_.size() <= nodes_.situations() && visited_.size() == visited_with_.size() &&
           std::ranges::all_of(reached_, is_set) && std::ranges::all_of(visited_with_, is_set) &&
           std::ranges::all_of(visited_, is_reached) &&
           std::ranges::all_of(waiting_, is_reached, &Waiting::situation) &&
           std::ranges::all_of(edges_, is_edge);
  }

  ExploreCounts Counts() const {
    ExploreCounts counts;
    counts.states = counts.situations = nodes_.situations();
    counts.edges = tried_;
    counts.depth = deepest_;
    counts.frontier = waiting_.size() + visited_.size() - done_;
    counts.node_states = nodes_.node_states();
    counts.seconds = limits_.elapsed();
    return counts;
  }

  Nodes& nodes_;
  Transitions& transitions_;
  SearchLimits& limits_;
  const Budgets budgets_;
  const Order order_;
  Networks networks_;
  std::size_t collect_at_ = 1 << 20;

  // By situation: its networks so far, and whether it waits for a visit.
  std::vector<Set> reached_;
  std::vector<bool> waits_;
  Table<Waiting> waiting_;  // a heap
  // By visit: its situation, and the networks that it had then.
  Table<std::uint32_t> visited_;
  std::vector<Set> visited_with_;
  std::uint32_t done_ = 0;  // number of visits completed
  Table<Edge> edges_;       // the edges that added networks, in order

  // How often each node state was queued; see RankOf(). Save() sorts the entries after iterating.
  absl::flat_hash_map<std::uint32_t, std::uint32_t> met_;

  std::vector<std::uint32_t> places_;  // position in the item order, by message
  std::int64_t sweep_ = 0;
  std::vector<Item> items_;  // items of the current visit
  std::uint32_t depth_ = 0;  // depth of the current visit
  std::uint32_t deepest_ = 0;
  std::uint64_t tried_ = 0;
  bool is_checking_ = false;  // in VisitsAddNothing()
  Found found_;
};

}  // namespace

absl::StatusOr<Found> SearchBySets(Nodes& nodes, const ExploreOptions& options,
                                   const Budgets& budgets, std::string_view name,
                                   const ExploreProgress& go_on) {
  using Order = SetSearcher::Order;
  SearchLimits limits(options, go_on);
  Transitions transitions(nodes);
  Order order = Order::kSweeps;
  if (options.order == ExploreOrder::kDepth) order = Order::kDepth;
  if (options.order == ExploreOrder::kBest) order = Order::kBest;
  std::optional<SetSearcher> search(std::in_place, nodes, transitions, limits, budgets, order);

  const ExploreCheckpoints& checkpoints = options.checkpoints;
  if (checkpoints.resume != nullptr) {
    if (auto status = search->Restore(checkpoints, name); !status.ok()) return status;
    limits.Restart();  // otherwise restoring could use up a short time limit
  }
  absl::Status saved;
  Found found;
  try {
    for (bool ended = false; !ended;) {
      ended = search->RunUntil(limits.elapsed() + checkpoints.every);
      if (checkpoints.save && !search->violated()) saved = search->Save(checkpoints, name);
    }
    found = search->Result();
  } catch (const std::bad_alloc&) {
    found = search->Abandon();
    if (checkpoints.save)
      saved = absl::ResourceExhaustedError("the search since the last checkpoint is lost");
  }
  found.unsaved = std::string(saved.message());
  if (!found.violation.has_value() || order != Order::kSweeps) return found;

  try {
    search.emplace(nodes, transitions, limits, budgets, Order::kLevels);
    search->RunUntil(std::chrono::duration<double>::max());
    return search->violated() ? search->Result() : found;
  } catch (const std::bad_alloc&) {
    return found;  // a longer schedule is better than none
  }
}

absl::StatusOr<ExploreCheckpoint> DescribeSearch(std::istream& checkpoint) {
  return SetSearcher::Describe(checkpoint);
}

}  // namespace stampede::internal
