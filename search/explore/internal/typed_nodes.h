// The states of nodes, the messages and the memories of invariants that a search has met.
#ifndef STAMPEDE_EXPLORE_INTERNAL_TYPED_NODES_H_
#define STAMPEDE_EXPLORE_INTERNAL_TYPED_NODES_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/protocol.h"
#include "stampede/core/show.h"
#include "stampede/core/values/value_reader.h"
#include "stampede/explore/internal/memories.h"
#include "stampede/explore/internal/nodes.h"
#include "stampede/explore/internal/part_memories.h"
#include "stampede/explore/internal/tables.h"
#include "stampede/explore/internal/timer_set.h"

namespace stampede::internal {

// An effect that waits for a sync.
template <class P>
struct HeldEffect {
  EffectKind kind{};
  NodeId to;
  SyncToken token;
  std::optional<typename P::Message> message;
  std::optional<DurableOf<P>> record;
  STAMPEDE_FIELDS(HeldEffect, kind, to, token, message, record)
};

// A node's data other than its state and its disk.
template <class P>
struct NodeRest {
  bool up = true;
  std::uint32_t starts = 0;
  TimerSet<P> timers;
  std::optional<DurableOf<P>> written;  // the latest record that is not synced
  std::uint64_t invoked = 0;            // clients only: number of operations invoked
  std::vector<OperationNumber> open;    // clients only: the outstanding operations
  STAMPEDE_FIELDS(NodeRest, up, starts, timers, written, invoked, open)
};

// What most nodes lack between two events.
template <class P>
struct NodeExtras {
  std::optional<DurableOf<P>> written_before;  // also not synced; a torn write leaves it
  std::optional<SyncToken> syncing;
  std::vector<HeldEffect<P>> held;
  std::uint32_t nonces = 0;  // steps of this incarnation that have used up their random bits
  STAMPEDE_FIELDS(NodeExtras, written_before, syncing, held, nonces)
};

template <class P, class State>
struct NodeState {
  State state;
  DurableOf<P> disk;
  NodeRest<P> rest;
  NodeExtras<P> extras;
};

template <class P, class Checks>
class TypedNodes final : public Nodes {
 public:
  using Message = typename P::Message;
  using Operations = std::vector<std::vector<OperationOf<P>>>;

  TypedNodes(const Cluster<P>& cluster, Checks checks, Operations operations)
      : Nodes(NodeSlots{cluster.replicas, cluster.clients}, kNumbersTimers<P>),
        cluster_(cluster),
        checks_(std::move(checks)),
        operations_(std::move(operations)),
        parts_(cluster_, checks_.disabled(), findings_) {
    memories_.Inspect(checks_, "", findings_);
    findings_.has_parts = kHasParts<P>;
  }

  std::unique_ptr<Stepper> NewStepper() override { return std::make_unique<NodeStepper>(*this); }
  bool IsOfLiveness(std::string_view invariant) const override {
    return Checks::IsOfLiveness(invariant);
  }
  std::string Operation(std::uint16_t client, std::uint64_t index) const override {
    return WrittenAsText(
        [&](ValueWriter& out) { WriteValue(out, operations_[client][index - 1]); });
  }
  std::string ValueOfTimerIn([[maybe_unused]] Event fire) const override {
    if constexpr (kHasTimerValues<P>)
      return TimerValueText(kTimerNames<P>[KindOfTimerIn(fire)], Show(timers_[fire.what]));
    return "";
  }
  std::uint64_t situations() const override { return situations_.size(); }
  std::uint64_t node_states() const override { return replicas_.size() + clients_.size(); }
  std::uint64_t messages() const override { return messages_.size(); }
  std::uint64_t timers() const override { return timers_.size(); }
  Print NodeStates() const override {
    Print sum{};
    for (std::uint32_t i = 0; i < replicas_.size(); ++i) sum += Part(0, replicas_.print(i));
    for (std::uint32_t i = 0; i < clients_.size(); ++i) sum += Part(1, clients_.print(i));
    return sum;
  }

 private:
  class NodeStepper;
  using Replica = typename P::Replica;
  using Client = ClientOf<P>;

  const Cluster<P> cluster_;
  const Checks checks_;
  const Operations operations_;

  Values<NodeState<P, Replica>> replicas_;
  Values<NodeState<P, Client>> clients_;
  Memories<P, Checks> memories_;
  PartMemories<P> parts_;
  Values<Checks> by_own_summaries_;  // see NodeStepper::ChecksWithOwnSummaries()
  Values<Message> messages_;
  Values<TimerOf<P>> timers_;
  Numbering situations_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_TYPED_NODES_H_
