// Cluster, the configuration of a run's nodes, and Context, the view that a step has of it.
#ifndef STAMPEDE_CORE_CONTRACT_CLUSTER_H_
#define STAMPEDE_CORE_CONTRACT_CLUSTER_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/fields.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/core/versions.h"

namespace stampede {

// Which of P's knobs are on in a run.
template <class P>
class KnobSet {
 public:
  bool IsOn(KnobOf<P> knob) const { return (bits_ >> static_cast<unsigned>(knob) & 1) != 0; }
  void Set(KnobOf<P> knob, bool on) {
    const std::uint64_t bit = std::uint64_t{1} << static_cast<unsigned>(knob);
    bits_ = on ? bits_ | bit : bits_ & ~bit;
  }
  // Bit n stands for knob number n.
  std::uint64_t bits() const { return bits_; }
  void SetBits(std::uint64_t bits) { bits_ = bits; }
  STAMPEDE_FIELDS(KnobSet, bits_)

 private:
  std::uint64_t bits_ = 0;
};

// The settings that are fixed for a run and shared by all its nodes.
template <class P>
struct Cluster {
  ConfigOf<P> config;
  std::uint16_t replicas = 3;  // 1 to 64, named r0, r1, ...
  std::uint16_t clients = 2;   // 0 to 1000, named c0, c1, ...; 0 if P has no clients
  KnobSet<P> knobs = {};
  GroupSizes groups = {};  // if P has a layout
  STAMPEDE_FIELDS(Cluster, config, replicas, clients, knobs)
  STAMPEDE_LEFT_OUT(groups)

  ClusterLayout layout() const { return internal::kUnsizedLayout<P>.Sized(groups, replicas); }
};

// What the user has fixed for all runs of a hunt. P::Vary draws the rest to fit.
struct FixedSettings {
  std::vector<std::string> names;  // fields of Config; the cluster already holds their values
  bool replicas = false;           // the size of the group
  Duration latency;                // the longest that a message takes; zero if runs draw it

  bool Has(std::string_view name) const {
    return std::find(names.begin(), names.end(), name) != names.end();
  }
};

// The faults that an object store has in one step.
struct StoreFaults {
  bool errors_before = false;
  bool errors_after = false;
  bool throttling = false;
  bool stale_lists = false;
  bool short_pages = false;
  bool empty_pages = false;
  bool conflicts = false;  // and another write of the request's key is on its way
};

// The data that a step may read besides its node's state and its input.
template <class P>
struct Context {
  const ConfigOf<P>& config;
  NodeId self;
  std::uint16_t replicas = 0;
  std::uint16_t clients = 0;
  const KnobSet<P>& knobs;
  const GroupSizes& group_sizes;
  std::uint32_t version = kVersionsOf<P>.newest;  // of this start of the node (core/versions.h)
  StoreFaults store_faults = {};                  // only for core/calls/object_store.h

  Context(const Cluster<P>& cluster, NodeId id)
      : config(cluster.config),
        self(id),
        replicas(cluster.replicas),
        clients(cluster.clients),
        knobs(cluster.knobs),
        group_sizes(cluster.groups) {}
  // The same node and cluster, as a protocol with the same Config sees them.
  template <class Other>
  Context(const Context<Other>& other, const KnobSet<P>& own_knobs)
      : config(other.config),
        self(other.self),
        replicas(other.replicas),
        clients(other.clients),
        knobs(own_knobs),
        group_sizes(other.group_sizes),
        version(other.version),
        store_faults(other.store_faults) {}

  // Whether this knob of P is on, for the whole run.
  bool IsOn(KnobOf<P> knob) const { return knobs.IsOn(knob); }

  // All replicas of the cluster, including this node if it is a replica.
  ReplicaSet all_replicas() const { return ReplicaSet::First(replicas); }

  // The groups of the run, the group of this replica, and group number `index` of a role.
  ClusterLayout layout() const { return internal::kUnsizedLayout<P>.Sized(group_sizes, replicas); }
  ReplicaGroup group() const { return layout().GroupOf(self); }
  ReplicaGroup group(std::string_view role, std::size_t index = 0) const {
    return layout().Group(role, index);
  }
};

// The Context that handlers receive. It adds the input's time and random bits.
template <class P>
struct StepContext : Context<P> {
  LocalTime now;              // the time on the node's own clock
  std::uint64_t entropy = 0;  // 64 random bits, different in every step

  StepContext(const Context<P>& context, LocalTime time, std::uint64_t bits)
      : Context<P>(context), now(time), entropy(bits) {}
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_CLUSTER_H_
