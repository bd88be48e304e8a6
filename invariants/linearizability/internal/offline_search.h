// The offline search for an order of one object's operations. It sees the whole history.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_OFFLINE_SEARCH_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_OFFLINE_SEARCH_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/hash.h"
#include "stampede/invariants/linearizability/history_checker.h"
#include "stampede/invariants/linearizability/internal/foresight.h"
#include "stampede/invariants/linearizability/internal/hash_slots.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"

namespace stampede::linearizability {

// A 128-bit hash of a configuration: the set of placed operations, and the state. The search
// records dead configurations (those that lead to no order) by this hash.
//
// The hash is updated as operations are placed and unplaced. Storing the set itself would cost more
// as the history grows, because thousands of operations may never be answered. Among 10^9
// configurations, a collision occurs in one search out of 10^20.
struct ConfigurationHash {
  std::uint64_t low = 0;
  std::uint64_t high = 0;

  // Adds the operation to the placed set, or removes it.
  void Toggle(CallId call) {
    low ^= Mix(call, 0x5EED);
    high ^= Mix(call, 0xFEED);
  }
  ConfigurationHash With(StateId state) const { return {Mix(low, state), Mix(high, state)}; }
  friend bool operator==(const ConfigurationHash&, const ConfigurationHash&) = default;
};

class ConfigurationSet {
 public:
  bool Contains(const ConfigurationHash& configuration) const {
    return slots_.Find(configuration.low, [&](std::uint64_t at) { return At(at) == configuration; })
        .has_value();
  }
  // REQUIRES: !Contains(configuration).
  void Insert(const ConfigurationHash& configuration) {
    if (count_ % kBlock == 0) blocks_.push_back(std::make_unique<Block>());
    (*blocks_.back())[count_ % kBlock] = configuration;
    slots_.Insert(configuration.low, count_++, [this](std::uint64_t at) { return At(at).low; });
  }

  std::size_t size() const { return count_; }
  // Memory in use.
  std::size_t bytes() const { return blocks_.size() * sizeof(Block) + slots_.bytes(); }

 private:
  static constexpr std::size_t kBlock = std::size_t{1} << 14;
  using Block = std::array<ConfigurationHash, kBlock>;

  const ConfigurationHash& At(std::uint64_t at) const {
    return (*blocks_[at / kBlock])[at % kBlock];
  }

  HashSlots slots_;  // maps a hash to a configuration's number
  std::vector<std::unique_ptr<Block>> blocks_;
  std::size_t count_ = 0;
};

// How a search ended: it found an order, proved that none exists, or reached a limit.
enum class SearchEnd : std::uint8_t { kFound, kNothing, kConfigurations, kMemory, kTime };
constexpr HitLimit LimitOf(SearchEnd end) {
  switch (end) {
    case SearchEnd::kConfigurations: return HitLimit::kConfigurations;
    case SearchEnd::kMemory: return HitLimit::kMemory;
    case SearchEnd::kTime: return HitLimit::kTime;
    default: return HitLimit::kNone;
  }
}

// A depth-first search over all orders that real time allows (Wing and Gong 1993) that remembers
// dead configurations (Lowe 2017). It prunes by these rules:
// - An operation that fits and does not change the state is placed at once. It cannot affect any
//   later operation.
// - Among equal operations with equal answers, only the one answered first is tried. Any order that
//   has two of them the other way round stays valid if they are swapped.
// - An operation is placed at once if no unplaced operation needs the state before or after it.
// - A branch ends in a state from which an unplaced operation can no longer get its answer
//   (foresight.h).
class OfflineSearch {
 public:
  // The search explains the answers before event number `end`; operations answered later count as
  // open. `calls` are in invocation order. Set `for_ends` to call FindEnds. A model supports only
  // one search at a time.
  OfflineSearch(OfflineModel& model, const std::vector<ObjectCall>& calls,
                std::uint32_t end = kNever, bool for_ends = false);

  // Searches for an order. Like FindEnds, it counts limits.configurations down.
  SearchEnd Find(OfflineLimits& limits);

  // The states that the object may be in after all answers. Sets `complete` to whether all were
  // found. REQUIRES: `for_ends` was set; otherwise call Find.
  std::vector<StateId> FindEnds(OfflineLimits& limits, bool& complete);

  // The last operations of the longest order found, and the state before them. That order explains
  // either all answers, or all answers before that of best_missing().
  const std::vector<CallId>& best_order() const { return best_order_; }
  StateId best_before() const { return best_before_; }
  // The operation whose answer the longest orders could not explain; kNever if there is none.
  CallId best_missing() const { return best_missing_; }
  std::size_t bytes() const;

  // The maximum length of best_order().
  static constexpr std::size_t kMostOrder = 400;

 private:
  struct Node {
    CallId placed = kNever;      // the operation that this node placed
    StateId before = kNoState;   // the state before it
    std::uint32_t frontier = 0;  // frontier_ before it
    std::uint32_t tried = 0;     // number of successors tried
    bool sure = false;           // placed without any alternative to try
  };

  // Equal unanswered operations. The earliest are placed first.
  struct OpenKind {
    std::vector<CallId> calls;
    std::uint32_t placed = 0;
  };

  bool Answered(CallId call) const { return returned_[call] != kNever; }
  bool Complete() const { return frontier_ == answers_.size(); }
  void Place(CallId call, StateId after, bool sure);
  CallId Unplace();
  // Places the operations that need no choice. Returns false if the branch is dead.
  bool Settle();
  bool PlaceOneSure();
  void Gather();
  bool Retreat();
  bool IsUseless(CallId call, StateId after) const;
  void Note();
  SearchEnd Spend(OfflineLimits& limits) const;
  bool AddEnd(std::vector<StateId>& ends) const;
  SearchEnd Explore(OfflineLimits& limits, std::vector<StateId>* ends);

  OfflineModel& model_;
  const bool all_ends_;
  std::vector<bool> known_;              // by call
  std::vector<std::uint32_t> invoked_;   // by call: number of the event
  std::vector<std::uint32_t> returned_;  // by call; kNever where it is open
  // By call: a number shared by equal operations. Answered and open calls are numbered separately.
  std::vector<std::uint32_t> kind_;
  std::vector<OpenKind> open_kinds_;
  // Indexes into open_kinds_, by the state that they may change; never iterated.
  absl::flat_hash_map<StateId, std::vector<std::uint32_t>> open_in_;
  std::vector<CallId> answers_;  // answered calls, in the order of their answers
  // A doubly linked list of the answered, unplaced calls. The last index is the list head.
  std::vector<CallId> next_;
  std::vector<CallId> previous_;
  std::vector<std::uint64_t> placed_;  // bit set
  std::vector<bool> reads_;            // by call
  std::vector<StateId> needs_;         // by call
  std::uint32_t frontier_ = 0;         // the first answer whose call is unplaced
  std::uint32_t delicate_ = 0;         // number of unplaced calls with IsDelicate()
  StateId state_;
  ConfigurationHash placed_hash_;
  std::vector<Node> nodes_;
  Foresight foresight_;
  PartsForesight parts_;
  ConfigurationSet dead_;
  // Scratch for Gather. By kind: the last round that saw it, and its earliest-answered candidate.
  std::vector<std::uint64_t> round_of_kind_;
  std::vector<CallId> best_of_kind_;
  std::uint64_t round_ = 0;
  std::vector<CallId> candidates_;

  std::vector<CallId> best_order_;
  StateId best_before_ = kNoState;
  CallId best_missing_ = kNever;
  std::uint32_t best_frontier_ = 0;
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_OFFLINE_SEARCH_H_
