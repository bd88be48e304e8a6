// The active faults of nodes and links in the form that the World reads: plain state for each node
// and link, without variants. The faults of faults.h are compiled into this state.
#ifndef STAMPEDE_SIM_FAULTS_FAULT_STATE_H_
#define STAMPEDE_SIM_FAULTS_FAULT_STATE_H_

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/faults/stalls.h"
#include "stampede/sim/node_slots.h"

namespace stampede {

// The faults of one node at one virtual time.
struct NodeFaults {
  Duration slow;                       // added to the latency of all messages to and from it
  Duration disk_slow;                  // added to the latency of new syncs
  std::int64_t clock_rate = kMillion;  // per million
  Duration clock_jump;                 // applied once, with this state; not negative
  Duration clock_set_back;             // the node's wall clock reads this much less, if it has one
  bool paused = false;                 // the node takes no steps; its events wait
  bool disk_full = false;              // files cannot grow, and see FullDiskBlocksSyncs()
  bool read_errors = false;            // reads of the node's file system fail, if it has one
  bool short_writes = false;
  bool sync_errors = false;
  bool resets = false;  // this and the next two strike the node's sockets, if it has any
  bool fragments = false;
  bool full_buffers = false;
  bool stopped = false;  // its processes do not run, but its kernel does
  bool lost_replies = false;
  bool disk_hung = false;  // no sync completes, and writes succeed
  bool store_errors_before = false;
  bool store_errors_after = false;
  bool store_throttling = false;
  bool store_stale_lists = false;
  bool store_short_pages = false;
  bool store_empty_pages = false;
  bool store_conflicts = false;
  std::array<bool, 6> spare = {};  // in place of padding, for IsNone()
  STAMPEDE_FIELDS(NodeFaults, paused, disk_full, slow, disk_slow, clock_rate, clock_jump,
                  read_errors, short_writes, sync_errors, resets, fragments, full_buffers,
                  clock_set_back, stopped, lost_replies, disk_hung, store_errors_before,
                  store_errors_after, store_throttling, store_stale_lists, store_short_pages,
                  store_empty_pages, store_conflicts)

  STAMPEDE_LEFT_OUT(spare)

  // It is called for every node in every window, so it compares whole words.
  bool IsNone() const {
    static_assert(std::has_unique_object_representations_v<NodeFaults>,
                  "adjust the size of `spare`");
    using Words = std::array<std::uint64_t, sizeof(NodeFaults) / 8>;
    static constexpr Words kNone = std::bit_cast<Words>(NodeFaults());
    const auto words = std::bit_cast<Words>(*this);
    std::uint64_t differences = 0;
#pragma GCC unroll 8
    for (std::size_t i = 0; i < words.size(); ++i) differences |= words[i] ^ kNone[i];
    return differences == 0;
  }
};

// The faults of all nodes and links at one virtual time.
class FaultState {
 public:
  // Removes all faults and keeps the allocated memory.
  void Reset(const NodeSlots& slots) {
    slots_ = slots;
    static constexpr NodeFaults kNone;  // copies of a temporary would wait for its narrow stores
    nodes_.assign(slots.nodes(), kNone);
    row_words_ = (slots.nodes() + 63) / 64;
    cut_.assign(slots.nodes() * row_words_, 0);
    slow_links_.clear();
    lossy_links_.clear();
    stalls_.clear();
  }

  const NodeSlots& slots() const { return slots_; }
  std::size_t nodes() const { return nodes_.size(); }
  NodeFaults& node(std::size_t slot) { return nodes_[slot]; }
  const NodeFaults& node(std::size_t slot) const { return nodes_[slot]; }

  // Whether messages from `from` to `to` are lost.
  bool IsCut(std::size_t from, std::size_t to) const {
    return (cut_[from * row_words_ + to / 64] >> (to % 64) & 1) != 0;
  }
  void Cut(std::size_t from, std::size_t to) {
    cut_[from * row_words_ + to / 64] |= std::uint64_t{1} << (to % 64);
  }
  void Mend(std::size_t from, std::size_t to) {
    cut_[from * row_words_ + to / 64] &= ~(std::uint64_t{1} << (to % 64));
  }

  // Whether any fault here loses or delays messages.
  bool StrikesMessages() const {
    std::uint64_t any = slow_links_.size() | lossy_links_.size();
    for (const std::uint64_t word : cut_) any |= word;
    for (const NodeFaults& node : nodes_)
      any |= static_cast<std::uint64_t>(node.slow.microseconds());
    return any != 0;
  }

  // Whether the same links are cut. REQUIRES: both have the same slots.
  bool SameCuts(const FaultState& other) const { return cut_ == other.cut_; }
  // Calls visit(from, to) for each link that is cut here but not in `other`. REQUIRES: same slots.
  template <class F>
  void ForEachNewCut(const FaultState& other, F&& visit) const {
    for (std::size_t i = 0; i < cut_.size(); ++i) {
      for (std::uint64_t bits = cut_[i] & ~other.cut_[i]; bits != 0; bits &= bits - 1) {
        const auto bit = static_cast<std::size_t>(std::countr_zero(bits));
        visit(i / row_words_, i % row_words_ * 64 + bit);
      }
    }
  }

  // The extra latency from `from` to `to`. Linear in the number of slow links.
  Duration SlownessOf(std::size_t from, std::size_t to) const {
    for (const SlowLinkState& link : slow_links_) {
      if (link.from == from && link.to == to) return link.by;
    }
    return Duration();
  }
  void SlowLink(std::size_t from, std::size_t to, Duration by) {
    if (SlownessOf(from, to) >= by) return;
    std::erase_if(slow_links_,
                  [&](const SlowLinkState& link) { return link.from == from && link.to == to; });
    slow_links_.push_back({from, to, by});
  }
  struct SlowLinkState {
    std::size_t from = 0;
    std::size_t to = 0;
    Duration by;
  };
  const std::vector<SlowLinkState>& slow_links() const { return slow_links_; }

  // The link loses one message in this many; 0: none. Linear in the number of lossy links.
  std::int64_t LossOf(std::size_t from, std::size_t to) const {
    for (const LossyLinkState& link : lossy_links_) {
      if (link.from == from && link.to == to) return link.one_in;
    }
    return 0;
  }
  // Of two losses on one link the greater wins. REQUIRES: one_in > 0.
  void LossyLink(std::size_t from, std::size_t to, std::int64_t one_in) {
    for (LossyLinkState& link : lossy_links_) {
      if (link.from != from || link.to != to) continue;
      link.one_in = std::min(link.one_in, one_in);
      return;
    }
    lossy_links_.push_back({from, to, one_in});
  }
  struct LossyLinkState {
    std::size_t from = 0;
    std::size_t to = 0;
    std::int64_t one_in = 0;
  };
  const std::vector<LossyLinkState>& lossy_links() const { return lossy_links_; }

  const std::vector<NodeStall>& stalls() const { return stalls_; }
  void Stall(const NodeStall& stall) {
    if (slots_.Exists(stall.node) &&
        std::find(stalls_.begin(), stalls_.end(), stall) == stalls_.end())
      stalls_.push_back(stall);
  }

  // Merges in the faults of `other`, except clock jumps. The longer of two delays wins, and a drift
  // in `other` replaces the clock rate. REQUIRES: both have the same slots.
  void Add(const FaultState& other);
  bool IsNone() const {
    const auto healthy = [](const NodeFaults& node) { return node.IsNone(); };
    return slow_links_.empty() && lossy_links_.empty() && stalls_.empty() &&
           std::all_of(nodes_.begin(), nodes_.end(), healthy) &&
           std::all_of(cut_.begin(), cut_.end(), [](std::uint64_t word) { return word == 0; });
  }
  void ClearJumps() {
    for (NodeFaults& node : nodes_) node.clock_jump = Duration();
  }

 private:
  NodeSlots slots_;
  std::vector<NodeFaults> nodes_;
  std::size_t row_words_ = 0;
  std::vector<std::uint64_t> cut_;  // a row of bits for each sender
  std::vector<SlowLinkState> slow_links_;
  std::vector<LossyLinkState> lossy_links_;
  std::vector<NodeStall> stalls_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_FAULT_STATE_H_
