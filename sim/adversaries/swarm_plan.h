// The plan that a swarm draws from a run seed: which kinds of faults are on, and how strong.
//
// A swarm (Groce et al., "Swarm Testing", ISSTA 2012) gives every run a random subset of the faults
// instead of a little of everything: kinds that always occur together hide what each does alone.
#ifndef STAMPEDE_SIM_ADVERSARIES_SWARM_PLAN_H_
#define STAMPEDE_SIM_ADVERSARIES_SWARM_PLAN_H_

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/protocol.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/faults/fault_choice.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/faults/faults.h"

namespace stampede {

// The facts about a run that are needed to draw a plan.
struct SwarmShape {
  std::uint16_t replicas = 0;
  std::uint16_t clients = 0;
  FaultBudget budget = {.crashes = 0, .restarts = false};
  std::uint8_t message_types = 0;
  Duration window;
  bool beyond_fault_model = false;  // disks may lose more than protocols are built to survive
  FaultChoice faults = {};
  bool ordered = false;               // no message is duplicated or overtaken
  Duration timeout = {};              // of the protocol
  std::uint64_t fault_events = 2000;  // steps before everything heals
  bool files = false;                 // replicas have file systems
  ClusterLayout layout = {};
  std::vector<FaultBudget> group_budgets = {};  // if the layout is declared
  bool brief = false;                    // the run ends soon after healing, so no fault lasts
  bool exact_events = false;             // the run must not heal before `fault_events`
  bool syncs_fail = false;               // replicas expect that the sync of a file may fail
  bool sockets = false;                  // replicas have sockets
  bool upgrades = false;                 // the protocol has several versions
  bool wall_clocks = false;              // replicas can read one
  const SparedFaults* spared = nullptr;  // as in ProtocolFacts
  std::vector<NodeId> twins = {};        // the identities of the last replicas
  bool has_terms = true;                 // replicas report them
  ReplicaSet liars = {};                 // the Byzantine replicas, and their twins

  // How many replicas of a group with so many nodes can decide without the others.
  int Quorum(int nodes) const;
  // `nodes`, and all that have the identity of one of them.
  ReplicaSet WithTwinsOf(ReplicaSet nodes) const;
};

struct SwarmPlan {
  std::array<bool, kFaultKindCount> on{};

  // Per message type: the chance, per million, of each of kMessageFaults.
  struct Rates {
    std::array<std::uint32_t, kMessageFaults.size()> per_million{};
    std::uint32_t total = 0;
  };
  std::vector<Rates> message_rates;
  Duration delay_max;                   // of kDelay
  Duration reorder_max;                 // of kReorder
  std::uint32_t release_at_window = 0;  // per million, for each held message and window
  // Per million, for each held message at a role change of its sender or receiver.
  std::uint32_t release_at_role_change = 0;

  std::uint32_t era_windows = 1;       // partitions and drifting clocks hold for this many windows
  std::uint32_t partition_chance = 0;  // chance of one of `drawn_cuts`, per million and era
  std::array<bool, kCuts.size()> drawn_cuts{};
  bool chosen_cuts = false;  // whether any of `cut_rates` is above 0
  // The rates that the user chose for kCuts, per million and era.
  std::array<std::uint32_t, kCuts.size()> cut_rates{};
  std::uint32_t node_era_windows = 1;  // windows per era of pauses, slowness and disk faults
  // The chance and the largest amount for one row of kSwarmFaults.
  struct NodeFault {
    std::uint32_t chance = 0;  // per million, node or link, and era
    std::int64_t max = 0;      // see SwarmFault
  };
  std::vector<NodeFault> node_faults;
  Duration jump_max;  // the clock jump of a targeted node

  std::uint16_t crashes = 0;
  std::uint32_t crash_windows = 1;   // permanent crashes occur within this many first windows
  std::uint32_t restart_chance = 0;  // per million, node and window
  Duration restart_max;              // how long a node is down at most
  // The chances of each disk loss, per million crashes with a restart. Other crashes lose the
  // unsynced writes or nothing.
  std::uint32_t torn_chance = 0;
  std::uint32_t wipe_chance = 0;
  std::uint32_t stale_chance = 0;
  std::uint32_t corrupted_chance = 0;
  std::uint32_t client_crash_chance = 0;  // per million, client and window
  Duration client_down_max;
  std::uint32_t target_chance = 0;  // per million and window: some replica is the target of a crash
  std::uint32_t target_at_role_change =
      0;                           // per million: a replica that changes its role is the target
  std::uint32_t target_hold = 0;   // per million: a target's message of `target_types` is held
  std::uint64_t target_types = 0;  // bit per message type
  // If true, a targeted crash holds all messages of a link or none, and all held messages of a link
  // are released together, whatever held them. When the target serves again, its messages from
  // before the crash reach one other replica. They arrive at once, and that replica is marked as a
  // likely target. Or, with the chance `target_isolate` per million, they arrive some windows
  // later, and the replica receives nothing until then.
  bool target_by_link = false;
  std::uint32_t target_isolate = 0;
  std::uint32_t target_clock_jump = 0;  // per million: the target gets a clock jump and is marked
  std::uint32_t target_marked = 0;      // per million: a marked replica crashes at its role change

  std::optional<FaultKind> lasting;  // the kind that lasts after healing
  bool lasting_client_cut = false;   // lasting cuts include one between a client and a replica
  bool lasting_spares_link = false;  // a replica that is cut off keeps one link

  bool IsOn(FaultKind fault) const { return on[static_cast<std::size_t>(fault)]; }
};

// Draws the plan of `seed`. The same seed and shape give the same plan.
SwarmPlan DrawSwarmPlan(std::uint64_t seed, const SwarmShape& shape);

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_SWARM_PLAN_H_
