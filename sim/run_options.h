// The options that, together with the adversary's decisions, determine a run.
#ifndef STAMPEDE_SIM_RUN_OPTIONS_H_
#define STAMPEDE_SIM_RUN_OPTIONS_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "stampede/core/contract/aim.h"
#include "stampede/core/fields.h"
#include "stampede/core/process/sabotage.h"
#include "stampede/core/protocol.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/byzantine/options.h"
#include "stampede/sim/faults/fault_choice.h"
#include "stampede/sim/workload_choice.h"

namespace stampede {

// How large a cluster can be. A protocol may set a lower limit (Validate).
inline constexpr std::uint16_t kMostReplicas = 64;
inline constexpr std::uint16_t kMostClients = 1000;

// Without faults, a message takes between `latency_min` and `latency_max`, chosen by the hash of
// its name under `salt`. That hash also orders events of the same time.
struct NetworkOptions {
  Duration latency_min = Microseconds(300);
  Duration latency_max = Microseconds(700);
  std::uint64_t salt = 0;
  bool ordered = false;  // TCP-like connections; see sim/engine/any_network.h
  // `ordered` does not apply to an object store. Only older traces and scenarios switch this off.
  bool connection_per_call = true;
  STAMPEDE_FIELDS(NetworkOptions, latency_min, latency_max, salt, ordered, connection_per_call)
};

// Operations of an open loop arrive from `begins` until `ends`. The next ones wait until `heals`.
struct LoadTimes {
  Duration begins;
  Duration ends;
  Duration heals;
  STAMPEDE_FIELDS(LoadTimes, begins, ends, heals)
};

// Clients work in a closed loop: think, invoke, wait for the answer. Think times and operations are
// drawn under `salt`, keyed by client and operation number. With an `interval` the loop is open:
// operations arrive at each client at that mean interval, regardless of answers. A client has at
// most `outstanding` operations in progress; further ones wait. If `scripted` is not empty, it
// holds the number of operations that each client will be given, and clients do no others.
struct WorkloadOptions {
  Duration think_min = Microseconds(0);
  Duration think_max = Milliseconds(5);
  std::uint64_t salt = 0;
  std::vector<std::uint64_t> scripted;
  Duration interval;
  std::vector<OperationWeight> mix;  // weights by kind; empty: the protocol's default
  std::uint16_t outstanding = 1;     // per client; at most MostOutstanding<P>()
  bool goes_on = false;              // see the command MakeAutomatic
  // In a burst each client does this many operations without thinking. Bursts come at the start,
  // and after some faults.
  std::uint16_t burst = 0;
  DrawnValues values = DrawnValues::kPositive;  // for these two see AimOptions
  bool spares_checkers = false;
  std::optional<LoadTimes> load = {};
  bool is_mix_drawn = false;  // and not the user's, so InvokeDrawn may ask for a kind that it lacks
  STAMPEDE_FIELDS(WorkloadOptions, think_min, think_max, salt, scripted, interval, mix, outstanding,
                  goes_on, burst, values, spares_checkers, load, is_mix_drawn)
};

// See sim/post_recovery/post_recovery_check.h.
struct ExamOptions {
  static constexpr std::uint32_t kMostTimeouts = 100'000;
  std::uint32_t timeouts = 0;                // for which the cluster idles; 0: there is no exam
  std::vector<std::string> operations = {};  // the kinds that it asks for; empty: all
  STAMPEDE_FIELDS(ExamOptions, timeouts, operations)
};

// The options that do not depend on the protocol.
struct RunSettings {
  NetworkOptions network;
  WorkloadOptions workload;
  std::uint64_t entropy_salt = 0;      // of the 64 random bits in every input
  Duration clock_offset_max;           // node clocks start up to this far from zero
  Duration window = Milliseconds(10);  // faults of nodes and links are decided per window
  Duration disk_latency = Microseconds(100);
  std::uint64_t fault_events = 2000;              // steps before everything heals
  Duration liveness_bound = kLeastLivenessBound;  // time allowed for recovery after healing
  bool manual_timers = false;                     // until healing, only FireTimer expires a timer
  FaultChoice faults;                             // the faults that a swarm adversary may draw
  // Every client must be answered, even if the protocol promises no progress under lasting faults.
  bool demand_progress = false;
  Sabotage sabotage = Sabotage::kNone;
  // After healing, a client that gives up its last operation asks again, until it is answered.
  bool insist = true;
  // A brief run ends this many steps after healing at the latest. 0: it waits for its liveness.
  std::uint64_t calm_events = 0;
  bool guess_roles = false;  // the adversary sees guesses (engine/role_guess.h), not summaries
  // The nodes are those of a real cluster. Until healing, only FinishSync ends a sync. A client
  // numbers its operations from its incarnation times 2^32.
  bool served = false;
  // What a client asks again is of the kind that it gave up: an answered read shows nothing of
  // writes.
  bool insist_alike = true;
  bool aims = true;                // see Aim in docs/contract.md
  std::uint32_t version = 0;       // of each node until it is upgraded; 0: the newest
  std::uint32_t last_version = 0;  // upgrades go on up to this one; 0: up to the next
  bool insist_on_key = false;      // what a client asks again also has the key that it gave up
  ExamOptions exam;
  ByzantineOptions byzantine = {};
  // A scripted client that has given up its last operation before healing asks again, too.
  bool insists_on_last = false;
  // See sim/post_recovery/idle_check.h: how long the faults outlast the clients. 0: no such check.
  Duration idle_faults;
  bool assumes_led_majority = false;  // see Connectivity. No file has it
  // Declared and waived besides those that the protocol names.
  std::vector<Guarantee> guarantees = {};
  std::vector<Guarantee> waives = {};
  STAMPEDE_LEFT_OUT(assumes_led_majority)
  STAMPEDE_FIELDS(RunSettings, network, workload, entropy_salt, clock_offset_max, window,
                  disk_latency, fault_events, liveness_bound, manual_timers, faults,
                  demand_progress, sabotage, insist, calm_events, guess_roles, served, insist_alike,
                  aims, version, last_version, insist_on_key, exam, byzantine, insists_on_last,
                  idle_faults, guarantees, waives)

  StatedGuarantees stated_guarantees() const {
    return {Guarantees::Of(guarantees), Guarantees::Of(waives)};
  }
};

// Returns an error if the settings or the numbers of replicas and clients are invalid.
absl::Status ValidateSettings(const RunSettings& settings, std::uint16_t replicas,
                              std::uint16_t clients);

template <class P>
struct RunOptions : RunSettings {
  Cluster<P> cluster;
};

// Returns an error if `mix` names a kind that is not in `kinds`, or if all its weights are 0.
absl::Status ValidateMix(const std::vector<OperationWeight>& mix,
                         std::span<const std::string_view> kinds);

absl::Status ValidateVersion(std::uint32_t version, const Versions& versions);

// Returns an error unless `outstanding` is between 1 and `most`, the protocol's limit.
absl::Status ValidateOutstanding(std::uint16_t outstanding, std::uint16_t most);

template <class P>
absl::Status Validate(const RunOptions<P>& options) {
  const Cluster<P>& cluster = options.cluster;
  if (auto status = ValidateSettings(options, cluster.replicas, cluster.clients); !status.ok()) {
    return status;
  }
  static constexpr auto kKinds = EnumNames(OperationKindOf<P>{});
  if (auto status = ValidateMix(options.workload.mix, kKinds); !status.ok()) return status;
  const std::uint16_t outstanding = options.workload.outstanding;
  if (auto status = ValidateOutstanding(outstanding, MostOutstanding<P>()); !status.ok()) {
    return status;
  }
  return ValidateCluster<P>(cluster);
}

}  // namespace stampede

#endif  // STAMPEDE_SIM_RUN_OPTIONS_H_
