#include "stampede/isolation/internal/polygraph.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <optional>

namespace stampede::isolation {
namespace {

using Label = EventOrder::Label;

// A correct store commits in about the order of its answers. Some files list one session after the
// other, though all ran side by side. Hubs and unknown ends stand just before what follows them.
std::vector<Label> WishesFor(const History& history, Index nodes, bool has_starts) {
  const std::vector<Transaction>& all = history.transactions;
  std::vector<Label> wishes(nodes + (has_starts ? all.size() : 0),
                            std::numeric_limits<Label>::max());
  std::vector<Label> sizes(history.latest_commits.size());
  bool are_interleaved = history.has_real_time;
  Index session = kNone;
  for (const Index one : history.commits) {
    const bool is_other = std::exchange(session, all[one].session) != all[one].session;
    are_interleaved |= sizes[session]++ > 0 && is_other;
  }
  std::vector<Label> done(sizes.size());
  for (const Index one : history.commits) {
    session = all[one].session;
    wishes[one] = are_interleaved ? all[one].commit : (++done[session] << 31) / sizes[session];
  }
  return wishes;
}

// Which events precede which, as far as they are near each other. Up to 32,768 it knows all.
class Closure {
 public:
  Closure(EventOrder& events, const std::vector<Index>& order)
      : words_(std::min(order.size() / 64 + 1, std::max<std::size_t>(4, (1 << 24) / order.size()))),
        places_(order.size()),
        bits_(order.size() * words_) {
    for (Index place = 0; place < order.size(); ++place) {
      places_[order[place]] = place;
      std::uint64_t* const own = &bits_[place * words_];
      events.ForEachArcTo(order[place], [&](Index, Index node) {
        const Index before = places_[node];
        const std::size_t shift = place / 64 - before / 64;
        if (shift >= words_ || (own[shift] >> before % 64 & 1) != 0) return;
        const std::size_t count = std::min<std::size_t>(words_ - shift, before / 64 + 1);
        for (std::size_t i = 0; i < count; ++i) own[shift + i] |= bits_[before * words_ + i];
        own[shift] |= std::uint64_t{1} << before % 64;
        events.work += count / 16;
      });
    }
  }

  bool operator()(Index from, Index to) const {
    const std::size_t word = std::size_t{places_[to] / 64} - places_[from] / 64;
    return word < words_ && (bits_[places_[to] * words_ + word] >> places_[from] % 64 & 1) != 0;
  }

 private:
  const std::size_t words_;
  std::vector<Index> places_;
  std::vector<std::uint64_t> bits_;  // by place: the words before it, the nearest first
};

// The other order of the pair would close a cycle.
std::optional<InferredOrder> Forced(Polygraph& graph, const Closure& precedes, Pair pair) {
  ++graph.events.work;
  if (precedes(graph.StartOf(pair.first), graph.CommitOf(pair.second))) return InferredOrder{pair};
  for (const Index read : graph.ReadersOf(pair.second)) {
    ++graph.events.work;
    if (precedes(graph.CommitOf(pair.first), graph.StartOf(read))) return InferredOrder{pair, read};
  }
  return std::nullopt;
}

// Orders each write with its neighbours, where paths do. Returns the number of those left open.
std::uint64_t InferOnce(Polygraph& graph, const Closure& precedes) {
  const std::vector<Index> writes = graph.WritesInOrder();
  const std::size_t most_apart = std::max<std::size_t>(4, (1 << 22) / graph.history.steps.size());
  const Index arcs = graph.events.arcs();
  std::uint64_t open = 0;
  for (std::size_t i = 0, first = 0; i < writes.size(); ++i) {
    while (graph.KeyOf(writes[first]) != graph.KeyOf(writes[i]) || first + most_apart < i) ++first;
    std::vector<Index> later;  // what follows one of these needs no edges
    for (std::size_t j = first; j < std::min(writes.size(), i + most_apart + 1); ++j) {
      if (graph.KeyOf(writes[j]) != graph.KeyOf(writes[i])) break;
      const auto covers = [&](Index one) { return precedes(one, graph.StartOf(writes[j])); };
      if (j == i || std::ranges::any_of(later, covers)) continue;
      if (const auto order = Forced(graph, precedes, {writes[i], writes[j]})) {
        graph.Infer(*order, arcs, precedes);
        later.push_back(graph.CommitOf(writes[j]));
      } else if (j > i && !Forced(graph, precedes, {writes[j], writes[i]}).has_value()) {
        ++open;
      }
    }
  }
  return open;
}

// The pruning of Cobra (Tan et al. 2020, section 3.3) and PolySI (Huang et al. 2023, section 4.3).
Decision Prune(Polygraph& graph, std::uint64_t most_work) {
  Decision left;
  for (Index arcs = 0;;) {
    const auto order = graph.events.Sort();
    if (!order.has_value()) return graph.ExplainCycle();
    if (std::exchange(arcs, graph.events.arcs()) == graph.events.arcs() || graph.IsSpent(most_work))
      return left;
    left.open_pairs = InferOnce(graph, Closure(graph.events, *order));
  }
}

}  // namespace

Polygraph::Polygraph(const History& of, const Dependencies& dependencies, Demand demand)
    : history(of),
      known(dependencies),
      level(demand),
      events(WishesFor(history, known.graph.nodes, level.strength == Strength::kSnapshot)),
      first_start_(level.strength == Strength::kSnapshot ? known.graph.nodes : 0),
      begins_(history.steps.size() + 2) {
  const auto count = static_cast<Index>(history.transactions.size());
  for (Index one = 0; one < count && first_start_ > 0; ++one)
    events.Append(first_start_ + one, one, kNone);
  const auto start = [&](Index node) { return node < count ? first_start_ + node : node; };
  std::vector<bool> is_entered(known.graph.nodes);
  for (Index i = 0; i < known.graph.edges.size(); ++i) {
    const Edge& edge = known.graph.edges[i];
    const bool is_link = edge.kind == Edge::Kind::kLink;
    const bool is_missed = edge.kind == Edge::Kind::kRw || (is_link && edge.to_step != kNone);
    const bool needs_snapshots = is_missed || edge.kind == Edge::Kind::kOverwritten;
    if (edge.needs > level.order || (needs_snapshots && level.strength < Strength::kSnapshot) ||
        (is_link && !is_missed && !is_entered[edge.from]))
      continue;
    is_entered[edge.to] = true;
    is_missed ? events.Append(start(edge.from), edge.to, i)
              : events.Append(edge.from, start(edge.to), i);
  }
  const auto for_each_read = [this](const auto& visit) {
    for (Index read = 0; read < history.steps.size(); ++read) {
      if (known.counts[read] && !history.steps[read].writes && known.versions[read] != kNone)
        visit(read, known.versions[read]);
    }
  };
  for_each_read([this](Index, Index write) { ++begins_[write + 2]; });
  std::partial_sum(begins_.begin(), begins_.end(), begins_.begin());
  readers_.resize(begins_.back());
  for_each_read([this](Index read, Index write) { readers_[begins_[write + 1]++] = read; });
}

Index Polygraph::TransactionOf(Index node) const {
  if (node < history.transactions.size()) return node;
  return node < known.graph.nodes ? kNone : node - first_start_;
}

std::vector<Index> Polygraph::WritesInOrder() const {
  std::vector<Index> writes = known.writes;
  for (auto begin = writes.begin(), end = begin; begin != writes.end(); begin = end) {
    end = std::find_if(begin, writes.end(), [&](Index one) { return KeyOf(one) != KeyOf(*begin); });
    std::ranges::stable_sort(begin, end, {},
                             [this](Index one) { return events.label(CommitOf(one)); });
  }
  return writes;
}

const Edge* Polygraph::EdgeOf(Index arc) const {
  const Index cause = events.CauseOf(arc);
  const std::vector<Edge>& first = known.graph.edges;
  if (cause == kNone) return nullptr;
  return cause < first.size() ? &first[cause] : &inferred_[cause - first.size()];
}

void Polygraph::Infer(const InferredOrder& order, Index arcs,
                      absl::FunctionRef<bool(Index from, Index to)> is_implied) {
  if (reasons_.contains(order.writes)) return;
  ForEachEdgeOf(order.writes, [&](const Edge& edge, Index from, Index to) {
    if (is_implied(from, to)) return;
    reasons_[order.writes] = {order.read, arcs};
    events.Append(from, to, static_cast<Index>(known.graph.edges.size() + inferred_.size()));
    inferred_.push_back(edge);
  });
}

Decision Polygraph::ExplainCycle() {
  constexpr std::size_t kMostOrders = 12;
  Graph all = {known.graph.nodes, {}, {}};
  for (Index arc = 0; arc < events.arcs(); ++arc) {
    if (EdgeOf(arc) != nullptr) all.edges.push_back(*EdgeOf(arc));
  }
  all = all.OfCycles();
  Decision found = {Verdict::kViolation};
  for (const Strength strength : {Strength::kSnapshot, Strength::kSerial}) {
    if (found.cycle.empty()) found.cycle = all.FindCycle({strength, level.order}, true);
  }
  std::vector<Edge> todo = found.cycle;
  for (std::size_t i = 0; i < todo.size() && found.orders.size() < kMostOrders; ++i) {
    const Edge edge = todo[i];
    if (!edge.is_inferred) continue;
    const bool is_rw = edge.kind == Edge::Kind::kRw;
    const Pair pair = {is_rw ? known.versions[edge.from_step] : edge.from_step, edge.to_step};
    if (std::ranges::count(found.orders, pair, &InferredOrder::writes) > 0) continue;
    const auto [read, arcs] = reasons_.at(pair);
    const auto is_dear = [this](Index arc) {
      return EdgeOf(arc) != nullptr && EdgeOf(arc)->kind != Edge::Kind::kLink;
    };
    std::vector<Edge> path;
    for (const Index arc :
         read == kNone ? events.Path(StartOf(pair.first), CommitOf(pair.second), arcs, is_dear)
                       : events.Path(CommitOf(pair.first), StartOf(read), arcs, is_dear)) {
      if (EdgeOf(arc) != nullptr) path.push_back(*EdgeOf(arc));
    }
    path = WithoutHubs(path);
    todo.insert(todo.end(), path.begin(), path.end());
    found.orders.push_back({pair, read, std::move(path)});
  }
  return found;
}

// Most histories need only a few repairs of the order of their answers. Pruning costs more, but
// it shortens a hard search, and its cycles are easier to follow.
Decision Decide(const History& history, const Dependencies& known, Demand level,
                std::uint64_t patience, const std::function<bool()>& must_stop) {
  Polygraph graph(history, known, level);
  graph.must_stop = must_stop;
  EventOrder& events = graph.events;
  const std::uint64_t linear = 32 * (std::uint64_t{events.arcs()} + history.steps.size());
  if (level.strength < Strength::kSnapshot) return OrderVisibleWrites(graph, linear + patience);
  if (!events.Sort().has_value()) return graph.ExplainCycle();
  const Decision first = SearchOrders(graph, linear);
  if (first.verdict == Verdict::kOk) return first;
  const Decision pruned = Prune(graph, events.work + linear + 4 * patience);
  if (pruned.verdict == Verdict::kViolation) return pruned;
  if (first.verdict == Verdict::kViolation) return first;
  Decision last = SearchOrders(graph, events.work + linear + patience);
  last.open_pairs = std::max(last.open_pairs, pruned.open_pairs);
  return last;
}

}  // namespace stampede::isolation
