// Read atomic and causal consistency, after Biswas and Enea 2019, section 2.2. A transaction sees
// those that it has read from; under causal consistency also its session, and all that these have
// seen. A read returns the last write of its key among them, so the others precede that one.
#include <algorithm>
#include <limits>

#include "stampede/isolation/internal/polygraph.h"

namespace stampede::isolation {
namespace {

using Label = EventOrder::Label;

class Visibility {
 public:
  explicit Visibility(Polygraph& graph)
      : graph_(graph), history_(graph.history), known_arcs_(graph.events.arcs()) {}

  // Each round orders the writes that stand wrongly in the present order.
  Decision Run(std::uint64_t most_work) {
    for (Index arcs = kNone; std::exchange(arcs, graph_.events.arcs()) != graph_.events.arcs();) {
      if (!graph_.events.Sort().has_value()) return graph_.ExplainCycle();
      FindNextWrites();
      for (const Index reader : history_.commits) {
        if (graph_.IsSpent(most_work))
          return {.open_pairs = history_.commits.size() - history_.transactions[reader].commit};
        if (auto cycle = Examine(reader); !cycle.empty())
          return {.verdict = Verdict::kViolation, .cycle = std::move(cycle)};
      }
    }
    return {Verdict::kOk};
  }

 private:
  Label LabelOf(Index step) const { return graph_.events.label(graph_.CommitOf(step)); }
  // Of the write that follows a version.
  Label& NextAfter(Index version, Index key) {
    return next_[version == kNone ? history_.steps.size() + key : version];
  }
  void FindNextWrites() {
    next_.assign(history_.steps.size() + history_.keys.size(), std::numeric_limits<Label>::max());
    Index previous = kNone;
    for (const Index write : graph_.WritesInOrder()) {
      if (previous != kNone && graph_.KeyOf(previous) != graph_.KeyOf(write)) previous = kNone;
      NextAfter(std::exchange(previous, write), graph_.KeyOf(write)) = LabelOf(write);
    }
  }
  void ForEachStep(Index transaction, bool writes, const auto& visit) {
    const Transaction& one = history_.transactions[transaction];
    graph_.events.work += one.steps;
    for (Index step = one.first_step; step < one.first_step + one.steps; ++step) {
      if (graph_.known.counts[step] && history_.steps[step].writes == writes) visit(step);
    }
  }

  // The edges by which the reader sees others, back to that label. A list shows all its appends.
  std::vector<Edge> SeenBy(Index reader, Label earliest) {
    std::vector<Edge> seen;
    via_ = {};
    const auto see = [&](const Edge& edge) {
      if (graph_.events.label(edge.from) < earliest) return false;
      if (via_.try_emplace(edge.from, seen.size()).second) seen.push_back(edge);
      return true;
    };
    const auto look_from = [&](Index node) {
      graph_.events.ForEachArcTo(node, [&](Index arc, Index) {
        Edge edge = *graph_.EdgeOf(arc);
        if (arc >= known_arcs_ || edge.kind == Edge::Kind::kWw) return;
        while (see(edge) && edge.kind == Edge::Kind::kWr &&
               (edge.from_step = graph_.known.versions[edge.from_step]) != kNone) {
          edge.from = graph_.CommitOf(edge.from_step);
          ++graph_.events.work;
        }
      });
    };
    look_from(reader);
    for (std::size_t i = 0; i < seen.size() && graph_.level.strength == Strength::kCausal; ++i)
      look_from(seen[i].from);
    return seen;
  }

  // Returns a cycle if the reader has missed a write that no order can put before its version.
  std::vector<Edge> Examine(Index reader) {
    absl::flat_hash_map<Index, Index> stale;  // reads, by key
    Label earliest = graph_.events.label(reader);
    ForEachStep(reader, /*writes=*/false, [&](Index read) {
      const Label next = NextAfter(graph_.known.versions[read], graph_.KeyOf(read));
      if (next < graph_.events.label(reader)) stale[graph_.KeyOf(read)] = read;
      earliest = std::min(earliest, next);
    });
    std::vector<Edge> cycle;
    if (stale.empty()) return cycle;
    const std::vector<Edge> seen = SeenBy(reader, earliest);
    for (const Edge& edge : seen) {
      if (graph_.TransactionOf(edge.from) == kNone) continue;
      ForEachStep(edge.from, /*writes=*/true, [&](Index write) {
        const auto read = stale.find(graph_.KeyOf(write));
        if (read == stale.end() || !cycle.empty()) return;
        const Index version = graph_.known.versions[read->second];
        if (version != kNone && LabelOf(write) <= LabelOf(version)) return;
        if (version != kNone && !history_.has_lists)
          return graph_.Infer({{write, version}, read->second}, known_arcs_,
                              [](Index, Index) { return false; });
        cycle = {
            {reader, edge.from, Edge::Kind::kRw, Order::kAny, false, false, read->second, write}};
        while (cycle.back().to != reader) cycle.push_back(seen[via_.at(cycle.back().to)]);
      });
    }
    return WithoutHubs(cycle);
  }

  Polygraph& graph_;
  const History& history_;
  const Index known_arcs_;
  std::vector<Label> next_;
  absl::flat_hash_map<Index, std::size_t> via_;  // by node: its place in the latest SeenBy()
};

}  // namespace

Decision OrderVisibleWrites(Polygraph& polygraph, std::uint64_t most_work) {
  return Visibility(polygraph).Run(most_work);
}

}  // namespace stampede::isolation
