// The dependencies between transactions, and the search for their cycles.
#ifndef STAMPEDE_ISOLATION_INTERNAL_GRAPH_H_
#define STAMPEDE_ISOLATION_INTERNAL_GRAPH_H_

#include <cstdint>
#include <map>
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
  bool is_inferred = false;  // it rests on an order of two writes that a path has shown
  Index from_step = kNone;
  Index to_step = kNone;
};

// The first nodes are the transactions. The others are hubs: through one, each of m transactions
// precedes each of n with m + n edges.
struct Graph {
  Index NewHub() { return nodes++; }
  // Only the edges that lie on some cycle, with new numbers for the nodes.
  Graph OfCycles() const;
  // A short cycle that `level` forbids, between transactions, or none. Above Strength::kReads it
  // looks only for those that the next weaker level allows. REQUIRES: it is of OfCycles().
  std::vector<Edge> FindCycle(Demand level, bool with_overwritten) const;

  Index nodes = 0;
  std::vector<Edge> edges;
  std::vector<Index> names;  // of OfCycles(): the number that each node had
};

// Whether an anti-dependency follows another one.
bool HasAdjacentRw(const std::vector<Edge>& cycle);

// Joins each link to the edge before it.
std::vector<Edge> WithoutHubs(const std::vector<Edge>& path);

// A value that its key got more than once, where a read has it.
struct Doubt {
  Index key = 0;
  Index place = 0;  // of a register: the read. Of a list: the position, in any read
  Value value = 0;
  auto operator<=>(const Doubt&) const = default;
};
// The write that is assumed for each; kNone for the initial value.
using AssumedWrites = std::map<Doubt, Index>;

// What the reads tell by themselves. All numbers are places in History::steps.
struct Dependencies {
  Graph graph;
  std::vector<Index> writes;  // one for each key and committed transaction that writes it, by key
  std::vector<bool> counts;   // by step: one of those, or a read of other transactions' writes
  // By step: the write that such a read has seen, or kNone; of an append, the one before it.
  std::vector<Index> versions;
  bool has_open_orders = false;   // reads do not order all writes
  std::map<Doubt, Index> doubts;  // those without an assumed write, each with its first read
};

// Adds the anomalies that are no cycles to the report, and its limits. dependencies.cc has it.
Dependencies InferDependencies(const History& history, const AssumedWrites& assumed,
                               Report& report);

}  // namespace stampede::isolation

#endif  // STAMPEDE_ISOLATION_INTERNAL_GRAPH_H_
