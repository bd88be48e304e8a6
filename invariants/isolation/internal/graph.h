// The dependencies between transactions, and the search for their cycles.
#ifndef STAMPEDE_ISOLATION_INTERNAL_GRAPH_H_
#define STAMPEDE_ISOLATION_INTERNAL_GRAPH_H_

#include <cstdint>
#include <vector>

#include "stampede/isolation/checker.h"

namespace stampede::isolation {

struct Edge {
  enum class Kind : std::uint8_t {
    kWw,
    kWr,
    kRw,
    // A ww edge of a register, from snapshot isolation on. The read `to_step` returned the write of
    // `to`, although `from_step` shows that its snapshot had the write of `from` too.
    kOverwritten,
    kOrder,  // of a session, or in real time
    kLink,   // from a hub: it goes on with the edge that led there
  };

  Index from = 0;
  Index to = 0;
  Kind kind = Kind::kLink;
  Order needs = Order::kAny;  // it holds only under levels that keep this order
  // A ww edge holds even if reads are dirty, when both transactions are known to have committed.
  bool is_sure = false;
  Index from_step = kNone;
  Index to_step = kNone;
};

// The first nodes are the transactions. The others are hubs: through one, each of m transactions
// precedes each of n with m + n edges.
struct Graph {
  Index NewHub() { return nodes++; }
  // Leaves only the edges that lie on some cycle, and numbers the nodes anew.
  void KeepCycles();
  // A short cycle that `level` forbids, between transactions, or none. Above Strength::kReads it
  // looks only for those that the next weaker level allows. REQUIRES: KeepCycles().
  std::vector<Edge> FindCycle(Demand level, bool with_overwritten) const;

  Index nodes = 0;
  std::vector<Edge> edges;
  std::vector<Index> names;  // after KeepCycles(): the number that each node had
};

// Whether an anti-dependency follows another one.
bool HasAdjacentRw(const std::vector<Edge>& cycle);

// Adds the anomalies that are no cycles to the report, and its limits. dependencies.cc has it.
Graph InferDependencies(const History& history, Report& report);

}  // namespace stampede::isolation

#endif  // STAMPEDE_ISOLATION_INTERNAL_GRAPH_H_
