// Faults of nodes and links, as data. Each fault is a struct with its targets and amounts.
// Its field list determines how it is stored, shown, recorded, edited and shrunk. The World reads
// faults compiled into a FaultState. decisions.h has message faults and crashes.
//
// docs/ARCHITECTURE.md says how to add a fault.
#ifndef STAMPEDE_SIM_FAULTS_FAULTS_H_
#define STAMPEDE_SIM_FAULTS_FAULTS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/faults/fault_state.h"
#include "stampede/sim/faults/patterns.h"
#include "stampede/sim/node_slots.h"

namespace stampede {

// The first field of each fault lists the nodes or links that it strikes, and the other fields are
// amounts. The duration is stored outside, in a scenario's step or a trace's window. Each fault has
//   kName               its name in files and on screen
//   Apply(state)        adds the fault to `state`
//   In(state)           the faults of this type in `state`, one for each node or link struck;
//                       a partition appears as the links that it cuts
// and may have bool IsValid(), which checks the range of the amounts.
namespace fault {

template <class F>
void ForEachNode(const std::vector<NodeId>& nodes, FaultState& state, F&& strike) {
  for (const NodeId id : nodes) {
    if (state.slots().Exists(id)) strike(state.node(state.slots().SlotOf(id)));
  }
}

// Returns a fault of type T for each node for which `describe` fills one in and returns true.
template <class T, class F>
std::vector<T> OfNodes(const FaultState& state, F&& describe) {
  std::vector<T> found;
  for (std::size_t slot = 0; slot < state.nodes(); ++slot) {
    T fault;
    if (!describe(state.node(slot), fault)) continue;
    fault.nodes = {state.slots().IdOf(slot)};
    found.push_back(std::move(fault));
  }
  return found;
}

constexpr bool IsDelay(Duration span) {
  return Duration() <= span && span <= kMaxDuration;
}

struct Cut {  // messages on the links are lost
  static constexpr std::string_view kName = "cut";
  std::vector<LinkPattern> links;
  STAMPEDE_FIELDS(Cut, links)

  void Apply(FaultState& state) const {
    ForEachLink(state.slots(), links, [&](std::size_t a, std::size_t b) { state.Cut(a, b); });
  }
  static std::vector<Cut> In(const FaultState& state) {
    std::vector<Cut> found;
    for (std::size_t a = 0; a < state.nodes(); ++a) {
      for (std::size_t b = 0; b < state.nodes(); ++b) {
        if (a == b || !state.IsCut(a, b)) continue;
        found.push_back({{{state.slots().IdOf(a), state.slots().IdOf(b), false}}});
      }
    }
    return found;
  }
};

// Nodes of different groups cannot reach each other. A node in no group reaches all nodes.
struct Partition {
  static constexpr std::string_view kName = "partition";
  std::vector<std::vector<NodeId>> groups;
  STAMPEDE_FIELDS(Partition, groups)

  void Apply(FaultState& state) const {
    const NodeSlots& slots = state.slots();
    for (const auto& group : groups) {
      for (const auto& other : groups) {
        if (&group == &other) continue;
        for (const NodeId a : group) {
          for (const NodeId b : other) {
            if (slots.Exists(a) && slots.Exists(b)) state.Cut(slots.SlotOf(a), slots.SlotOf(b));
          }
        }
      }
    }
  }
  static std::vector<Partition> In(const FaultState&) { return {}; }
};

struct Pause {  // the nodes take no steps; their events wait
  static constexpr std::string_view kName = "pause";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(Pause, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.paused = true; });
  }
  static std::vector<Pause> In(const FaultState& state) {
    return OfNodes<Pause>(state, [](const NodeFaults& node, Pause&) { return node.paused; });
  }
};

struct SlowNode {  // messages to and from the nodes take `by` longer
  static constexpr std::string_view kName = "slow-node";
  std::vector<NodeId> nodes;
  Duration by;
  STAMPEDE_FIELDS(SlowNode, nodes, by)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [this](NodeFaults& node) { node.slow = std::max(node.slow, by); });
  }
  static std::vector<SlowNode> In(const FaultState& state) {
    return OfNodes<SlowNode>(state, [](const NodeFaults& node, SlowNode& fault) {
      return (fault.by = node.slow) != Duration();
    });
  }
  bool IsValid() const { return IsDelay(by); }
};

struct SlowLink {  // messages on the links take `by` longer
  static constexpr std::string_view kName = "slow-link";
  std::vector<LinkPattern> links;
  Duration by;
  STAMPEDE_FIELDS(SlowLink, links, by)

  bool IsValid() const { return IsDelay(by); }
  void Apply(FaultState& state) const {
    ForEachLink(state.slots(), links,
                [&](std::size_t a, std::size_t b) { state.SlowLink(a, b, by); });
  }
  static std::vector<SlowLink> In(const FaultState& state) {
    std::vector<SlowLink> found;
    for (const auto& [from, to, slowness] : state.slow_links()) {
      found.push_back({{{state.slots().IdOf(from), state.slots().IdOf(to), false}}, slowness});
    }
    return found;
  }
};

struct LossyLink {  // the links lose one message in `one_in`, chosen by the hash of its name
  static constexpr std::string_view kName = "lossy-link";
  std::vector<LinkPattern> links;
  std::int64_t one_in = 2;
  STAMPEDE_FIELDS(LossyLink, links, one_in)

  bool IsValid() const { return 2 <= one_in && one_in <= std::int64_t{kMillion}; }
  void Apply(FaultState& state) const {
    ForEachLink(state.slots(), links,
                [&](std::size_t a, std::size_t b) { state.LossyLink(a, b, one_in); });
  }
  static std::vector<LossyLink> In(const FaultState& state) {
    std::vector<LossyLink> found;
    for (const auto& [from, to, loss] : state.lossy_links()) {
      found.push_back({{{state.slots().IdOf(from), state.slots().IdOf(to), false}}, loss});
    }
    return found;
  }
};

struct SlowDisk {  // syncs of the nodes take `by` longer
  static constexpr std::string_view kName = "slow-disk";
  std::vector<NodeId> nodes;
  Duration by;
  STAMPEDE_FIELDS(SlowDisk, nodes, by)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state,
                [this](NodeFaults& node) { node.disk_slow = std::max(node.disk_slow, by); });
  }
  static std::vector<SlowDisk> In(const FaultState& state) {
    return OfNodes<SlowDisk>(state, [](const NodeFaults& node, SlowDisk& fault) {
      return (fault.by = node.disk_slow) != Duration();
    });
  }
  bool IsValid() const { return IsDelay(by); }
};

struct FullDisk {  // files cannot grow, and records do not become durable
  static constexpr std::string_view kName = "full-disk";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(FullDisk, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.disk_full = true; });
  }
  static std::vector<FullDisk> In(const FaultState& state) {
    return OfNodes<FullDisk>(state,
                             [](const NodeFaults& node, FullDisk&) { return node.disk_full; });
  }
};

struct ReadErrors {  // reads of the nodes' file systems fail
  static constexpr std::string_view kName = "read-errors";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(ReadErrors, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.read_errors = true; });
  }
  static std::vector<ReadErrors> In(const FaultState& state) {
    return OfNodes<ReadErrors>(
        state, [](const NodeFaults& node, ReadErrors&) { return node.read_errors; });
  }
};

struct ShortWrites {  // writes to the nodes' file systems accept only half of the bytes
  static constexpr std::string_view kName = "short-writes";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(ShortWrites, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.short_writes = true; });
  }
  static std::vector<ShortWrites> In(const FaultState& state) {
    return OfNodes<ShortWrites>(
        state, [](const NodeFaults& node, ShortWrites&) { return node.short_writes; });
  }
};

struct SyncErrors {  // syncs of the nodes' files fail, and their dirty pages are never written
  static constexpr std::string_view kName = "sync-errors";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(SyncErrors, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.sync_errors = true; });
  }
  static std::vector<SyncErrors> In(const FaultState& state) {
    return OfNodes<SyncErrors>(
        state, [](const NodeFaults& node, SyncErrors&) { return node.sync_errors; });
  }
};

struct Resets {  // whatever arrives on a connection of the nodes resets it
  static constexpr std::string_view kName = "resets";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(Resets, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.resets = true; });
  }
  static std::vector<Resets> In(const FaultState& state) {
    return OfNodes<Resets>(state, [](const NodeFaults& node, Resets&) { return node.resets; });
  }
};

struct Fragments {  // bytes of streams reach the nodes in pieces
  static constexpr std::string_view kName = "fragments";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(Fragments, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.fragments = true; });
  }
  static std::vector<Fragments> In(const FaultState& state) {
    return OfNodes<Fragments>(state,
                              [](const NodeFaults& node, Fragments&) { return node.fragments; });
  }
};

struct FullBuffers {  // the nodes' streams take only a few bytes at a time
  static constexpr std::string_view kName = "full-buffers";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(FullBuffers, nodes)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [](NodeFaults& node) { node.full_buffers = true; });
  }
  static std::vector<FullBuffers> In(const FaultState& state) {
    return OfNodes<FullBuffers>(
        state, [](const NodeFaults& node, FullBuffers&) { return node.full_buffers; });
  }
};

struct Stop {  // the nodes' processes do not run; their kernels accept connections and data
  static constexpr std::string_view kName = "stop";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(Stop, nodes)

  void Apply(FaultState& state) const;
  static std::vector<Stop> In(const FaultState& state);
};

struct LostReplies {  // what the nodes send on connections that they have accepted is lost
  static constexpr std::string_view kName = "lost-replies";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(LostReplies, nodes)

  void Apply(FaultState& state) const;
  static std::vector<LostReplies> In(const FaultState& state);
};

struct HungDisk {  // no sync of the nodes completes
  static constexpr std::string_view kName = "hung-disk";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(HungDisk, nodes)

  void Apply(FaultState& state) const;
  static std::vector<HungDisk> In(const FaultState& state);
};

// fault_table.h describes the four faults of object stores.
struct StoreErrorsBefore {
  static constexpr std::string_view kName = "store-errors-before";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(StoreErrorsBefore, nodes)

  void Apply(FaultState& state) const;
  static std::vector<StoreErrorsBefore> In(const FaultState& state);
};

struct StoreErrorsAfter {
  static constexpr std::string_view kName = "store-errors-after";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(StoreErrorsAfter, nodes)

  void Apply(FaultState& state) const;
  static std::vector<StoreErrorsAfter> In(const FaultState& state);
};

struct StoreThrottling {
  static constexpr std::string_view kName = "store-throttling";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(StoreThrottling, nodes)

  void Apply(FaultState& state) const;
  static std::vector<StoreThrottling> In(const FaultState& state);
};

struct StoreStaleLists {
  static constexpr std::string_view kName = "store-stale-lists";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(StoreStaleLists, nodes)

  void Apply(FaultState& state) const;
  static std::vector<StoreStaleLists> In(const FaultState& state);
};

struct StoreShortPages {
  static constexpr std::string_view kName = "store-short-pages";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(StoreShortPages, nodes)

  void Apply(FaultState& state) const;
  static std::vector<StoreShortPages> In(const FaultState& state);
};

struct StoreEmptyPages {
  static constexpr std::string_view kName = "store-empty-pages";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(StoreEmptyPages, nodes)

  void Apply(FaultState& state) const;
  static std::vector<StoreEmptyPages> In(const FaultState& state);
};

struct StoreConflicts {
  static constexpr std::string_view kName = "store-conflicts";
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(StoreConflicts, nodes)

  void Apply(FaultState& state) const;
  static std::vector<StoreConflicts> In(const FaultState& state);
};

struct ClockDrift {  // the nodes' clocks advance by `rate` microseconds per second
  static constexpr std::string_view kName = "clock-drift";
  std::vector<NodeId> nodes;
  std::int64_t rate = kMillion;
  STAMPEDE_FIELDS(ClockDrift, nodes, rate)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [this](NodeFaults& node) { node.clock_rate = rate; });
  }
  static std::vector<ClockDrift> In(const FaultState& state) {
    return OfNodes<ClockDrift>(state, [](const NodeFaults& node, ClockDrift& fault) {
      return (fault.rate = node.clock_rate) != std::int64_t{kMillion};
    });
  }
  bool IsValid() const { return 1 <= rate && rate <= 1000 * std::int64_t{kMillion}; }
};

struct ClockJump {  // the nodes' clocks jump ahead once
  static constexpr std::string_view kName = "clock-jump";
  std::vector<NodeId> nodes;
  Duration by;
  STAMPEDE_FIELDS(ClockJump, nodes, by)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [this](NodeFaults& node) { node.clock_jump = by; });
  }
  static std::vector<ClockJump> In(const FaultState& state) {
    return OfNodes<ClockJump>(state, [](const NodeFaults& node, ClockJump& fault) {
      return (fault.by = node.clock_jump) != Duration();
    });
  }
  bool IsValid() const { return IsDelay(by); }
};

struct ClockSetBack {  // the nodes' wall clocks read `by` less; their monotonic clocks do not
  static constexpr std::string_view kName = "clock-set-back";
  std::vector<NodeId> nodes;
  Duration by;
  STAMPEDE_FIELDS(ClockSetBack, nodes, by)

  void Apply(FaultState& state) const {
    ForEachNode(nodes, state, [this](NodeFaults& node) {
      node.clock_set_back = std::max(node.clock_set_back, by);
    });
  }
  static std::vector<ClockSetBack> In(const FaultState& state) {
    return OfNodes<ClockSetBack>(state, [](const NodeFaults& node, ClockSetBack& fault) {
      return (fault.by = node.clock_set_back) != Duration();
    });
  }
  bool IsValid() const { return IsDelay(by); }
};

struct RandomStalls {  // threads of the nodes stall where and when `salt` says, within a budget
  static constexpr std::string_view kName = "random-stalls";
  std::vector<NodeId> nodes;
  std::int64_t salt = 1;
  std::optional<Duration> once = {};  // only one thread stalls, for this long and soon
  STAMPEDE_FIELDS(RandomStalls, nodes, salt, once)

  void Apply(FaultState& state) const;
  static std::vector<RandomStalls> In(const FaultState& state);
  bool IsValid() const {
    return salt > 0 && (!once.has_value() || (*once > Duration() && IsDelay(*once)));
  }
};

// Each thread that reaches `site` stalls for `by`. With `hit` only one at a time does: the one that
// comes there as that number, counted from the fault's begin or from the end of its latest stall.
struct Stall {
  static constexpr std::string_view kName = "stall";
  std::vector<NodeId> nodes;
  std::string site;
  Duration by;
  std::optional<std::int64_t> hit;
  STAMPEDE_FIELDS(Stall, nodes, site, by, hit)

  void Apply(FaultState& state) const;
  static std::vector<Stall> In(const FaultState& state);
  bool IsValid() const {
    return !site.empty() && by > Duration() && IsDelay(by) && hit.value_or(1) > 0;
  }
};

}  // namespace fault

using TimedFault = std::variant<
    fault::Cut, fault::Partition, fault::Pause, fault::SlowNode, fault::SlowLink, fault::SlowDisk,
    fault::FullDisk, fault::ClockDrift, fault::ClockJump, fault::ReadErrors, fault::ShortWrites,
    fault::LossyLink, fault::SyncErrors, fault::Resets, fault::Fragments, fault::FullBuffers,
    fault::ClockSetBack, fault::RandomStalls, fault::Stall, fault::Stop, fault::LostReplies,
    fault::HungDisk, fault::StoreErrorsBefore, fault::StoreErrorsAfter, fault::StoreThrottling,
    fault::StoreStaleLists, fault::StoreShortPages, fault::StoreEmptyPages, fault::StoreConflicts>;

// Whether the fault has no duration, and so no end to record or choose.
constexpr bool IsInstant(const TimedFault& fault) {
  return std::holds_alternative<fault::ClockJump>(fault);
}

// Adds the fault to `state`. Nodes that do not exist are skipped.
void Apply(const TimedFault& fault, FaultState& state);

// All active faults, one for each node or link struck, in a fixed order.
std::vector<TimedFault> FaultsIn(const FaultState& state);

// Merges faults of the same kind and amounts, in the order of their first occurrence.
std::vector<TimedFault> Unite(const std::vector<TimedFault>& faults);

// The nodes, links or groups that a fault strikes: its first field.
template <class Fault>
auto& StruckOf(Fault& fault) {
  return *WithFields(fault, [](auto& struck, auto&...) { return &struck; });
}

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_FAULTS_H_
