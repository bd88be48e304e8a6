// Decides one level. Reads leave the order of two writes of a key open, and each order brings
// edges: the first write precedes the second, and so do its readers. Papadimitriou (1979) calls
// that a polygraph. The level holds if some order of each pair closes no cycle.
//
// Under snapshot isolation a transaction is two events, its start and its commit. An
// anti-dependency leads from a start to a commit, and any other edge from a commit to a start. So
// each cycle of events is forbidden: Cerone and Gotsman 2016, theorem 4.1.
#ifndef STAMPEDE_ISOLATION_INTERNAL_POLYGRAPH_H_
#define STAMPEDE_ISOLATION_INTERNAL_POLYGRAPH_H_

#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/isolation/internal/event_order.h"
#include "stampede/isolation/internal/graph.h"

namespace stampede::isolation {

// Two writes of one key, in this order.
using Pair = std::pair<Index, Index>;

// An order that follows from a path: from the first writer to the second, or to a reader of that.
struct InferredOrder {
  Pair writes;
  Index read = kNone;
  std::vector<Edge> path = {};
};

struct Decision {
  Verdict verdict = Verdict::kUnknown;  // kOk: an order exists
  std::uint64_t open_pairs = 0;
  // A violation has a cycle, with the orders on which that rests; or pairs of which no order fits.
  std::vector<Edge> cycle = {};
  std::vector<InferredOrder> orders = {};
  std::vector<Pair> pairs = {};
};

// REQUIRES: the known edges show no anomaly of the level, which is read atomic or stronger.
// It takes some steps for each edge, and at most about `patience` more. `must_stop` may be empty.
Decision Decide(const History& history, const Dependencies& known, Demand level,
                std::uint64_t patience, const std::function<bool()>& must_stop);

// All steps are places in History::steps.
class Polygraph {
 public:
  Polygraph(const History& of, const Dependencies& dependencies, Demand demand);

  Index CommitOf(Index step) const { return history.steps[step].transaction; }
  Index StartOf(Index step) const { return first_start_ + CommitOf(step); }
  Index TransactionOf(Index node) const;  // kNone for a hub
  Index KeyOf(Index step) const { return history.steps[step].key; }
  std::span<const Index> ReadersOf(Index write) const {
    return std::span(readers_).subspan(begins_[write], begins_[write + 1] - begins_[write]);
  }
  // Calls `visit` with each edge that this order brings, and with its events.
  void ForEachEdgeOf(Pair pair, const auto& visit) const {
    Edge edge = {CommitOf(pair.first),
                 CommitOf(pair.second),
                 Edge::Kind::kOverwritten,
                 level.order,
                 false,
                 true,
                 pair.first,
                 pair.second};
    visit(edge, CommitOf(pair.first), StartOf(pair.second));
    edge.kind = Edge::Kind::kRw;
    for (const Index read :
         level.strength < Strength::kSnapshot ? std::span<const Index>() : ReadersOf(pair.first)) {
      edge.from = CommitOf(edge.from_step = read);
      if (edge.from != edge.to) visit(edge, StartOf(read), CommitOf(pair.second));
    }
  }
  // Whether a search must give up.
  bool IsSpent(std::uint64_t max_work) const {
    return events.work > max_work || (must_stop && must_stop());
  }
  // Dependencies::writes, with those of a key in the present order of their commits.
  std::vector<Index> WritesInOrder() const;
  // Null for the arc from a start to its commit.
  const Edge* EdgeOf(Index arc) const;

  // Appends the edges of an order that a path along the first `arcs` shows, unless they are
  // implied.
  void Infer(const InferredOrder& order, Index arcs,
             absl::FunctionRef<bool(Index from, Index to)> is_implied);
  // REQUIRES: the inferred orders have closed a cycle.
  Decision ExplainCycle();

  const History& history;
  const Dependencies& known;
  const Demand level;
  EventOrder events;
  std::function<bool()> must_stop;

 private:
  struct Reason {
    Index read;
    Index arcs;
  };

  const Index first_start_;
  std::vector<Index> begins_;  // by write: of its readers
  std::vector<Index> readers_;
  std::vector<Edge> inferred_;
  absl::flat_hash_map<Pair, Reason> reasons_;
};

// These go on from the present order of events, and give up when its work passes `most_work`.
// search.cc: for snapshot isolation and above. It leaves no arc behind.
Decision SearchOrders(Polygraph& polygraph, std::uint64_t most_work);
// visibility.cc: for read atomic and causal consistency.
Decision OrderVisibleWrites(Polygraph& polygraph, std::uint64_t most_work);

}  // namespace stampede::isolation

#endif  // STAMPEDE_ISOLATION_INTERNAL_POLYGRAPH_H_
