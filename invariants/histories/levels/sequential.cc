// Checks sequential consistency (CheckSequential in level_checks.h).
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/hash.h"
#include "stampede/histories/consistency.h"
#include "stampede/histories/levels/level_checks.h"
#include "stampede/histories/levels/order_graph.h"
#include "stampede/histories/levels/sessions.h"

namespace stampede::consistency {
namespace {

// --- Constraints that every valid order satisfies ------------------------------------------------

struct ForcedOrder {
  LevelFinding finding;  // kViolation if the constraints form a cycle
  // The derived constraints, without each client's own order.
  std::vector<OrderGraph::Edge> edges;
};

class Completion {
 public:
  Completion(const Sessions& sessions, const Sources& sources, const Limits& limits)
      : sessions_(sessions),
        sources_(sources),
        limits_(limits),
        present_(Present()),
        graph_(sessions, present_),
        writes_(sessions, graph_) {}

  ForcedOrder Run() {
    constexpr std::uint32_t kMostRounds = 64;
    ForcedOrder forced;
    // Skip the derivation if the clocks need too much memory. The search is exact without it.
    if (std::uint64_t{4} * sessions_.size() * graph_.chains() > limits_.bytes) return forced;
    const std::size_t of_sessions = graph_.edges();
    for (OperationId id = 0; id < sessions_.size(); ++id) {
      if (!IsDetermined(id) || SourceOf(id) == kInitialWrite) continue;
      graph_.Add({SourceOf(id), id, Link::Why::kReadsFrom, kNoIndex, 0});
    }
    bool is_cyclic = !graph_.FindClocks(clocks_);
    for (std::uint32_t round = 1; !is_cyclic && round <= kMostRounds; ++round) {
      if (limits_.must_stop && limits_.must_stop()) break;
      const std::size_t before = graph_.edges();
      for (OperationId id = 0; id < sessions_.size(); ++id) {
        if (IsDetermined(id)) Complete(id, round);
      }
      if (graph_.edges() == before) break;
      is_cyclic = !graph_.FindClocks(clocks_);
    }
    if (is_cyclic) {
      forced.finding.verdict = Verdict::kViolation;
      graph_.ExplainCycle(forced.finding);
    } else {
      forced.edges = graph_.EdgesFrom(of_sessions);
    }
    return forced;
  }

 private:
  bool IsDetermined(OperationId id) const {
    return graph_.IsPresent(id) && sources_.Of(id).size() == 1;
  }
  OperationId SourceOf(OperationId id) const { return sources_.Of(id).front(); }

  // The operations that must have taken effect.
  std::vector<bool> Present() const {
    std::vector<bool> present(sessions_.size(), false);
    std::vector<OperationId> readers;
    const auto enter = [&](OperationId id) {
      present[id] = true;
      if (sources_.Of(id).size() == 1) readers.push_back(id);
    };
    for (OperationId id = 0; id < sessions_.size(); ++id) {
      if (sessions_[id].answered) enter(id);
    }
    while (!readers.empty()) {
      const OperationId source = SourceOf(readers.back());
      readers.pop_back();
      if (source != kInitialWrite && !present[source]) enter(source);
    }
    return present;
  }

  void Complete(OperationId reader, std::uint32_t round) {
    const OperationId source = SourceOf(reader);
    for (const KeyWrites::Chain& chain : writes_.Of(sessions_[reader].key)) {
      const OperationId write =
          writes_.LastBefore(chain, graph_, graph_.At(clocks_, reader, chain.chain));
      if (write != kNoIndex && write != source && source != kInitialWrite &&
          !graph_.IsBefore(clocks_, write, source)) {
        graph_.Add({write, source, Link::Why::kOverwritten, reader, round});
      }
      const OperationId next = FirstBehind(chain, source);
      if (next != kNoIndex && next != reader && !graph_.IsBefore(clocks_, reader, next)) {
        graph_.Add({reader, next, Link::Why::kOverwrites, source, round});
      }
    }
  }

  // The first write of the chain that must follow `source`, or kNoIndex.
  OperationId FirstBehind(const KeyWrites::Chain& chain, OperationId source) const {
    std::uint32_t low = chain.begin;
    std::uint32_t high = chain.end;
    while (source != kInitialWrite && low < high) {
      const std::uint32_t middle = low + (high - low) / 2;
      if (graph_.IsBefore(clocks_, source, writes_.at(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low == chain.end ? kNoIndex : writes_.at(low);
  }

  const Sessions& sessions_;
  const Sources& sources_;
  const Limits& limits_;
  const std::vector<bool> present_;
  OrderGraph graph_;
  const KeyWrites writes_;
  OrderGraph::Clocks clocks_;
};

// Derives constraints from each read that has only one possible source. A write to the same key
// that precedes the read also precedes the source. A write that follows the source also follows the
// read. Repeats until nothing changes, for at most kMostRounds rounds.
ForcedOrder FindForcedOrder(const Sessions& sessions, const Sources& sources,
                            const Limits& limits) {
  return Completion(sessions, sources, limits).Run();
}

// --- The search for a valid order ----------------------------------------------------------------

// A hash set of integer lists of equal length. It compares whole lists, not only their hashes.
class FrontierSet {
 public:
  FrontierSet() : slots_(kFewest, 0) {}

  bool Contains(const std::vector<std::uint32_t>& words) const {
    for (std::size_t at = HashOf(words.data(), words.size()) & (slots_.size() - 1); slots_[at] != 0;
         at = (at + 1) & (slots_.size() - 1)) {
      if (std::equal(words.begin(), words.end(), At(slots_[at] - 1, words.size()))) return true;
    }
    return false;
  }

  // REQUIRES: the set does not contain `words`.
  void Insert(const std::vector<std::uint32_t>& words) {
    words_.insert(words_.end(), words.begin(), words.end());
    ++size_;
    if (size_ * 2 <= slots_.size()) return Link(size_, words.size());
    slots_.assign(slots_.size() * 2, 0);
    for (std::size_t number = 1; number <= size_; ++number) Link(number, words.size());
  }

  std::size_t size() const { return size_; }
  std::uint64_t bytes() const {
    return (words_.capacity() + slots_.capacity()) * sizeof(std::uint32_t);
  }

 private:
  static constexpr std::size_t kFewest = 64;

  const std::uint32_t* At(std::size_t number, std::size_t length) const {
    return words_.data() + number * length;
  }
  static std::uint64_t HashOf(const std::uint32_t* words, std::size_t length) {
    Hasher hasher;
    for (std::size_t i = 0; i < length; ++i) hasher.Add(words[i]);
    return hasher.value();
  }
  void Link(std::size_t number, std::size_t length) {
    std::size_t at = HashOf(At(number - 1, length), length) & (slots_.size() - 1);
    while (slots_[at] != 0) at = (at + 1) & (slots_.size() - 1);
    slots_[at] = static_cast<std::uint32_t>(number);
  }

  std::vector<std::uint32_t> words_;
  std::vector<std::uint32_t> slots_;  // numbers of lists, from 1; 0 is free
  std::size_t size_ = 0;
};

// A depth-first search that visits each frontier once. A frontier is each session's progress, the
// unanswered operations that took effect, and the keys' values. Pruning rules:
// - an operation that fits and does not change its key is placed at once;
// - a write is placed at once if no remaining operation reads its value or the value that it
//   overwrites, or depends on the key's value in another way;
// - an unanswered operation is tried only if a remaining operation needs the value it writes;
// - a branch ends if a remaining read needs a value that is neither current nor still to be
//   written.
class SequentialSearch {
 public:
  // `forced` holds the ordering constraints. Appends add new texts to `values`.
  SequentialSearch(const Sessions& sessions, const std::vector<OrderGraph::Edge>& forced,
                   linearizability::ValueTable& values)
      : sessions_(sessions),
        values_(values),
        reads_(sessions.size(), kNoIndex),
        writes_(sessions.size(), kNoIndex),
        waits_for_(sessions.size(), 0),
        behind_begin_(sessions.size() + 1, 0),
        taken_(sessions.size(), false),
        next_(sessions.of_session.size(), 0) {
    for (OperationId id = 0; id < sessions.size(); ++id) {
      const SessionOperation& its = sessions[id];
      if (its.key >= keys_.size()) keys_.resize(its.key + std::size_t{1});
      keys_[its.key].appends = keys_[its.key].appends || its.appends;
    }
    for (std::uint32_t key = 0; key < keys_.size(); ++key) {
      if (!sessions.any_initial) keys_[key].state = CellOf(key, sessions.initial);
    }
    for (OperationId id = 0; id < sessions.size(); ++id) {
      const SessionOperation& its = sessions[id];
      if (its.reads || its.differs) reads_[id] = CellOf(its.key, its.read);
      if (its.writes) writes_[id] = CellOf(its.key, its.written);
      if (its.answered && its.reads && keys_[its.key].appends) keys_[its.key].reads.push_back(id);
      if (its.answered) ++left_;
      if (!its.answered) open_.push_back(id);
      Count(id, /*placed=*/false);
    }
    for (const OrderGraph::Edge& edge : forced) {
      ++waits_for_[edge.to];
      ++behind_begin_[edge.from + std::size_t{1}];
    }
    for (std::size_t i = 1; i < behind_begin_.size(); ++i) behind_begin_[i] += behind_begin_[i - 1];
    behind_.resize(forced.size());
    std::vector<std::uint32_t> free(behind_begin_.begin(), behind_begin_.end() - 1);
    for (const OrderGraph::Edge& edge : forced) behind_[free[edge.from]++] = edge.to;
    fewest_left_ = left_ + 1;
    nodes_.push_back(Node{});
  }

  LevelFinding Find(const Limits& limits) {
    constexpr std::uint64_t kBetweenLooks = 256;
    LevelFinding finding;
    const auto end = [&](Verdict verdict, HitLimit limit) {
      finding.verdict = verdict;
      finding.limit = limit;
      finding.reason = verdict == Verdict::kViolation ? Reason::kNoOrder : Reason::kHolds;
      if (missing_ != kNoIndex && verdict != Verdict::kOk) {
        finding.operations.push_back(sessions_[missing_].call);
      }
      return finding;
    };
    for (std::uint32_t key = 0; key < keys_.size(); ++key) dead_ = dead_ || IsHopeless(key);
    bool fresh = true;  // no successor of the current node was tried yet
    while (true) {
      bool dead = false;
      if (fresh) {
        dead = !Settle();
        if (!dead && IsComplete()) return end(Verdict::kOk, HitLimit::kNone);
        dead = dead || (dead_ends_.size() > 0 && dead_ends_.Contains(Frontier()));
      }
      bool moved = false;
      if (!dead) {
        Gather();
        if (nodes_.back().tried < candidates_.size()) {
          const OperationId id = candidates_[nodes_.back().tried++];
          if (finding.configurations >= limits.configurations) {
            Note();
            return end(Verdict::kUnknown, HitLimit::kConfigurations);
          }
          if (++finding.configurations % kBetweenLooks == 0) {
            const bool full = bytes() > limits.bytes;
            if (full || (limits.must_stop && limits.must_stop())) {
              Note();
              return end(Verdict::kUnknown, full ? HitLimit::kMemory : HitLimit::kTime);
            }
          }
          Place(id, /*sure=*/false);
          moved = true;
        }
      }
      fresh = moved;
      if (moved) continue;
      Note();
      if (!dead) dead_ends_.Insert(Frontier());
      if (!Retreat()) return end(Verdict::kViolation, HitLimit::kNone);
    }
  }

 private:
  using CellId = std::uint32_t;  // identifies a pair of key and value
  // The state of a key whose initial value is unknown, until an operation reveals it.
  static constexpr CellId kAnything = kNoIndex;

  struct Cell {
    ValueId value = ValueTable::kNil;
    std::uint32_t wanted = 0;     // remaining operations that need the value
    std::uint32_t makers = 0;     // remaining operations that write the value
    std::uint32_t ruled_out = 0;  // failed compare-and-sets that excluded it as initial value
  };
  struct Key {
    CellId state = kAnything;
    std::uint32_t urgent = 0;        // cells that are wanted, and have no makers
    std::uint32_t delicate = 0;      // remaining operations for which IsDelicate holds
    std::uint32_t writes = 0;        // remaining operations that set the value
    bool appends = false;            // some operation appends
    std::vector<OperationId> reads;  // answered reads; filled only if `appends`
  };
  struct Node {
    OperationId placed = kNoIndex;
    CellId before = kAnything;  // the key's state before `placed`
    std::uint32_t tried = 0;    // the number of successors tried
    bool sure = false;          // placed by Settle; no alternative needs trying
  };

  CellId CellOf(std::uint32_t key, ValueId value) {
    const auto [known, added] = cell_numbers_.try_emplace(std::uint64_t{key} << 32 | value,
                                                          static_cast<CellId>(cells_.size()));
    if (added) cells_.push_back({value, 0, 0, 0});
    return known->second;
  }

  bool IsUrgent(const Cell& cell) const { return cell.wanted > 0 && cell.makers == 0; }

  bool IsPlaced(OperationId id) const {
    const SessionOperation& its = sessions_[id];
    return its.answered ? next_[its.session] > its.position : taken_[id];
  }

  bool IsDelicate(OperationId id) const {
    return sessions_[id].differs || (!sessions_[id].answered && sessions_[id].reads);
  }

  // Whether the operation leaves its key unchanged.
  bool IsQuiet(OperationId id) const {
    if (sessions_[id].appends) return false;
    return !sessions_[id].writes || (sessions_[id].reads && reads_[id] == writes_[id]);
  }

  // Whether the key's current value is consistent with the operation's answer.
  bool Fits(OperationId id) const {
    const SessionOperation& its = sessions_[id];
    if (!its.reads && !its.differs) return true;
    const CellId state = keys_[its.key].state;
    if (its.differs) return state != reads_[id];
    if (state == kAnything) return cells_[reads_[id]].ruled_out == 0;
    return state == reads_[id];
  }

  // The state of the operation's key after the operation.
  CellId After(OperationId id) {
    const SessionOperation& its = sessions_[id];
    if (its.writes) return writes_[id];
    if (its.reads) return reads_[id];
    const CellId state = keys_[its.key].state;
    if (!its.appends) return state;
    return CellOf(its.key, values_.Concat(cells_[state].value, its.written));
  }

  // Whether remaining reads of the key need values that the remaining operations cannot produce.
  bool IsHopeless(std::uint32_t number) const {
    const Key& key = keys_[number];
    if (key.appends) {
      if (key.writes > 0 || key.state == kAnything) return false;
      const ValueId held = cells_[key.state].value;
      return std::any_of(key.reads.begin(), key.reads.end(), [&](OperationId id) {
        const ValueId wanted = sessions_[id].read;
        if (IsPlaced(id) || held == wanted) return false;
        // Appending turns nil and numbers into texts.
        return values_.IsText(held) && !values_.IsPrefix(held, wanted);
      });
    }
    if (key.urgent == 0) return false;
    const bool holds_one = key.state == kAnything || IsUrgent(cells_[key.state]);
    return key.urgent > (holds_one ? 1u : 0u);
  }

  // Whether the search can skip this unanswered operation.
  bool IsUseless(OperationId id) const {
    const SessionOperation& its = sessions_[id];
    const Key& key = keys_[its.key];
    if (key.appends) return false;
    const std::uint32_t others = key.delicate - (IsDelicate(id) ? 1 : 0);
    return writes_[id] == key.state || (cells_[writes_[id]].wanted == 0 && others == 0);
  }

  // Whether the operation is a write, and no remaining operation needs its new or old value.
  bool IsIndifferent(OperationId id) const {
    const SessionOperation& its = sessions_[id];
    const Key& key = keys_[its.key];
    if (!its.writes || its.reads || key.appends || key.delicate > 0) return false;
    const bool held = key.state == kAnything || cells_[key.state].wanted > 0;
    return !held && cells_[writes_[id]].wanted == 0;
  }

  // Adds the operation to the counts of remaining operations, or removes it if `placed`.
  void Count(OperationId id, bool placed) {
    const SessionOperation& its = sessions_[id];
    Key& key = keys_[its.key];
    const auto adjust = [&](CellId number, std::uint32_t Cell::*count) {
      Cell& cell = cells_[number];
      key.urgent -= IsUrgent(cell) ? 1 : 0;
      cell.*count += placed ? -1u : 1u;
      key.urgent += IsUrgent(cell) ? 1 : 0;
    };
    const std::uint32_t one = placed ? -1u : 1u;
    if (its.answered && its.reads) adjust(reads_[id], &Cell::wanted);
    if (its.writes) adjust(writes_[id], &Cell::makers);
    if (its.writes) key.writes += one;
    if (IsDelicate(id)) key.delicate += one;
  }

  void Place(OperationId id, bool sure) {
    const SessionOperation& its = sessions_[id];
    Key& key = keys_[its.key];
    nodes_.push_back({id, key.state, 0, sure});
    if (its.differs && key.state == kAnything) ++cells_[reads_[id]].ruled_out;
    key.state = After(id);
    if (its.answered) {
      ++next_[its.session];
      --left_;
    } else {
      taken_[id] = true;
    }
    Count(id, /*placed=*/true);
    for (std::uint32_t i = behind_begin_[id]; i < behind_begin_[id + 1]; ++i) {
      --waits_for_[behind_[i]];
    }
    dead_ = IsHopeless(its.key);
  }

  OperationId Unplace() {
    const Node node = nodes_.back();
    nodes_.pop_back();
    const OperationId id = node.placed;
    const SessionOperation& its = sessions_[id];
    for (std::uint32_t i = behind_begin_[id]; i < behind_begin_[id + 1]; ++i) {
      ++waits_for_[behind_[i]];
    }
    Count(id, /*placed=*/false);
    if (its.answered) {
      --next_[its.session];
      ++left_;
    } else {
      taken_[id] = false;
    }
    keys_[its.key].state = node.before;
    if (its.differs && node.before == kAnything) --cells_[reads_[id]].ruled_out;
    dead_ = false;
    return id;
  }

  bool PlaceOneSure() {
    for (std::uint32_t session = 0; session < next_.size(); ++session) {
      const std::vector<OperationId>& all = sessions_.of_session[session];
      if (next_[session] == all.size()) continue;
      const OperationId id = all[next_[session]];
      if (waits_for_[id] > 0 || !Fits(id)) continue;
      const bool quiet = IsQuiet(id) && keys_[sessions_[id].key].state != kAnything;
      if (!quiet && !IsIndifferent(id)) continue;
      Place(id, /*sure=*/true);
      return true;
    }
    return false;
  }

  // Places all operations that need no choice. Returns false at a dead end.
  bool Settle() {
    while (!dead_ && PlaceOneSure()) {
    }
    return !dead_;
  }

  // Collects the operations that may come next, sorted by answer time. In most systems operations
  // take effect in about that order.
  void Gather() {
    candidates_.clear();
    for (std::uint32_t session = 0; session < next_.size(); ++session) {
      const std::vector<OperationId>& all = sessions_.of_session[session];
      if (next_[session] == all.size()) continue;
      const OperationId id = all[next_[session]];
      if (waits_for_[id] == 0 && Fits(id)) candidates_.push_back(id);
    }
    for (const OperationId id : open_) {
      const SessionOperation& its = sessions_[id];
      if (taken_[id] || next_[its.session] < its.position || waits_for_[id] > 0) continue;
      if (Fits(id) && !IsUseless(id)) candidates_.push_back(id);
    }
    std::sort(candidates_.begin(), candidates_.end(), [this](OperationId a, OperationId b) {
      return sessions_[a].end != sessions_[b].end ? sessions_[a].end < sessions_[b].end : a < b;
    });
  }

  // Backtracks to the last choice. Returns false if there is none.
  bool Retreat() {
    while (nodes_.size() > 1 && nodes_.back().sure) Unplace();
    if (nodes_.size() == 1) return false;
    Unplace();
    return true;
  }

  bool IsComplete() const { return left_ == 0; }

  // Encodes all state that the rest of the search depends on.
  const std::vector<std::uint32_t>& Frontier() {
    frontier_ = next_;
    for (std::size_t i = 0; i < open_.size(); ++i) {
      if (i % 32 == 0) frontier_.push_back(0);
      if (taken_[open_[i]]) frontier_.back() |= std::uint32_t{1} << (i % 32);
    }
    constexpr std::uint32_t kIndifferent = kNoIndex - 1;
    for (const Key& key : keys_) {
      const bool matters =
          key.appends || key.delicate > 0 || key.state == kAnything || cells_[key.state].wanted > 0;
      frontier_.push_back(matters ? key.state : kIndifferent);
    }
    return frontier_;
  }

  // Updates missing_ if the current order is the longest so far.
  void Note() {
    if (left_ >= fewest_left_) return;
    fewest_left_ = left_;
    missing_ = kNoIndex;
    for (std::uint32_t session = 0; session < next_.size(); ++session) {
      const std::vector<OperationId>& all = sessions_.of_session[session];
      if (next_[session] == all.size()) continue;
      const OperationId id = all[next_[session]];
      if (missing_ == kNoIndex || sessions_[id].end < sessions_[missing_].end) missing_ = id;
    }
  }

  std::uint64_t bytes() const {
    return dead_ends_.bytes() + cells_.capacity() * (sizeof(Cell) + 24) +
           nodes_.capacity() * sizeof(Node) + sessions_.size() * 32;
  }

  const Sessions& sessions_;
  linearizability::ValueTable& values_;
  std::vector<Cell> cells_;
  absl::flat_hash_map<std::uint64_t, CellId> cell_numbers_;  // it is never iterated
  std::vector<Key> keys_;
  std::vector<CellId> reads_;                // by operation; kNoIndex if it reads nothing
  std::vector<CellId> writes_;               // by operation; kNoIndex if it writes nothing
  std::vector<std::uint32_t> waits_for_;     // by operation: unplaced forced predecessors
  std::vector<std::uint32_t> behind_begin_;  // by operation: its first index in behind_
  std::vector<OperationId> behind_;          // forced successors, grouped by operation
  std::vector<OperationId> open_;            // operations without an answer
  std::vector<bool> taken_;                  // by operation: one without an answer took effect
  std::vector<std::uint32_t> next_;          // by session: the number of placed operations
  std::size_t left_ = 0;                     // answered operations not yet placed
  std::vector<Node> nodes_;
  bool dead_ = false;  // IsHopeless holds for some key
  std::vector<OperationId> candidates_;
  std::vector<std::uint32_t> frontier_;  // scratch
  FrontierSet dead_ends_;

  std::size_t fewest_left_;
  OperationId missing_ = kNoIndex;  // the first-answered operation that the longest order lacks
};

}  // namespace

LevelFinding CheckSequential(const Sessions& sessions, const Writers& writers,
                             const linearizability::ValueTable& values, const Limits& limits) {
  if (sessions.appends && sessions.any_initial) return Unknown(HitLimit::kUnsupported);
  ForcedOrder forced;
  // After an append, a read has no single source.
  if (!sessions.appends) {
    const Sources sources(sessions, writers, limits.bytes);
    if (sources.SomeAnswerHasNone()) return sources.ExplainNone();
    if (!sources.are_too_many()) forced = FindForcedOrder(sessions, sources, limits);
    if (forced.finding.verdict == Verdict::kViolation) return std::move(forced.finding);
  }
  linearizability::ValueTable grown;
  if (sessions.appends) grown = values;
  return SequentialSearch(sessions, forced.edges, grown).Find(limits);
}

}  // namespace stampede::consistency
