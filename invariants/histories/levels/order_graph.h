// A graph of ordering constraints between operations.
#ifndef STAMPEDE_HISTORIES_LEVELS_ORDER_GRAPH_H_
#define STAMPEDE_HISTORIES_LEVELS_ORDER_GRAPH_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "stampede/histories/consistency.h"
#include "stampede/histories/levels/sessions.h"

namespace stampede::consistency {

// The edges are the order within each session, plus added edges, which may be derived from edges of
// earlier rounds. A chain is a session or a single unanswered operation. Each operation has a
// vector clock (Mattern 1989) that counts, for each chain, the operations that precede it.
class OrderGraph {
 public:
  struct Edge {
    OperationId from = kNoIndex;
    OperationId to = kNoIndex;
    Link::Why why = Link::Why::kReadsFrom;
    OperationId witness = kNoIndex;  // see Link
    std::uint32_t round = 0;
  };

  // The graph has all answered operations, and the unanswered ones marked in `present`.
  OrderGraph(const Sessions& sessions, const std::vector<bool>& present);

  bool IsPresent(OperationId id) const { return chain_[id] != kNoIndex; }
  void Add(const Edge& edge) { edges_.push_back(edge); }
  std::size_t edges() const { return edges_.size(); }
  // The edges from index `first` on.
  std::vector<Edge> EdgesFrom(std::size_t first) const {
    return {edges_.begin() + static_cast<std::ptrdiff_t>(first), edges_.end()};
  }
  // Keeps only the first `edges` edges.
  void Truncate(std::size_t edges);

  using Clocks = std::vector<std::uint32_t>;
  // Computes the vector clock of each operation. Returns false if the graph has a cycle.
  bool FindClocks(Clocks& clocks);
  std::uint32_t chains() const { return chains_; }
  std::uint32_t ChainOf(OperationId id) const { return chain_[id]; }
  // The operation's index in its chain.
  std::uint32_t PlaceOf(OperationId id) const { return place_[id]; }
  std::uint32_t At(const Clocks& clocks, OperationId id, std::uint32_t chain) const {
    return clocks[std::size_t{id} * chains_ + chain];
  }
  bool IsBefore(const Clocks& clocks, OperationId first, OperationId second) const {
    return At(clocks, second, chain_[first]) > place_[first];
  }

  // The edges of a short cycle. REQUIRES: FindClocks returned false.
  std::vector<Edge> FindCycle() const;
  // A path from `from` to `to` over edges of rounds before `before_round`. REQUIRES: one exists.
  std::vector<Edge> FindPath(OperationId from, OperationId to, std::uint32_t before_round) const;
  // Adds a link to `finding` for each of `edges`, and for each edge that they were derived from.
  // Returns all these edges.
  std::vector<Edge> Explain(const std::vector<Edge>& edges, LevelFinding& finding) const;
  // Sets the reason to kCycle and calls Explain on a cycle. REQUIRES: FindClocks returned false.
  std::vector<Edge> ExplainCycle(LevelFinding& finding) const;

 private:
  // Edge numbers, grouped by source or by target operation.
  struct Index {
    std::vector<std::uint32_t> begin;
    std::vector<std::uint32_t> edges;
  };
  Index IndexBy(OperationId Edge::*end) const;
  std::vector<Edge> Search(OperationId from, OperationId to, std::uint32_t before_round,
                           std::size_t longest) const;

  const Sessions& sessions_;
  const std::size_t count_;  // the number of operations
  std::uint32_t chains_ = 0;
  std::vector<std::uint32_t> chain_;  // by operation; kNoIndex where it is not present
  std::vector<std::uint32_t> place_;
  std::vector<Edge> edges_;
  // As of the last FindClocks:
  Index out_;                         // edges by source
  std::vector<std::uint32_t> waits_;  // by operation: nonzero on a cycle or downstream of one
};

// The writes to each key, grouped by the graph's chains and in chain order.
class KeyWrites {
 public:
  struct Chain {
    std::uint32_t chain = 0;
    std::uint32_t begin = 0;  // an index into writes_
    std::uint32_t end = 0;
  };
  KeyWrites(const Sessions& sessions, const OrderGraph& graph);

  const std::vector<Chain>& Of(std::uint32_t key) const { return chains_[key]; }
  // The last write of the chain before that place; kNoIndex where there is none.
  OperationId LastBefore(const Chain& chain, const OrderGraph& graph, std::uint32_t place) const;
  OperationId at(std::uint32_t i) const { return writes_[i]; }

 private:
  std::vector<OperationId> writes_;
  std::vector<std::vector<Chain>> chains_;  // by key
};

}  // namespace stampede::consistency

#endif  // STAMPEDE_HISTORIES_LEVELS_ORDER_GRAPH_H_
