// Binaries: the one protocol in C++ that stands for every cluster file. Each of its replicas and
// clients is a Node (node.h), which runs the programs: a Server, or a client, the first of which
// also has the Drivers. A process knows one cluster at a time.
#ifndef STAMPEDE_BINARIES_PROTOCOL_H_
#define STAMPEDE_BINARIES_PROTOCOL_H_

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/binaries/assertions.h"
#include "stampede/binaries/cluster_file.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/protocol.h"
#include "stampede/external/own_aim.h"
#include "stampede/external/session.h"
#include "stampede/harness/checks.h"
#include "stampede/harness/final_reads.h"
#include "stampede/hosted/internal/disk.h"
#include "stampede/hosted/internal/node_traits.h"
#include "stampede/sim/engine/protocol_facts.h"
#include "stampede/sim/faults/stalls.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::binaries {

// The cluster of this process.
ClusterPlan& ThePlan();

class ReadyCluster;

// What the nodes of one run share: how far the cluster has started, and what its operator has done.
struct Startup : kernel::RunRecord {
  struct Action {
    std::uint32_t begun = 0;
    std::uint32_t succeeded = 0;
    ReplicaSet owed_by;  // the node on which it is due, runs, or is retried
    NodeId node;         // on which it was last due
    NodeId latest;       // on which it has succeeded
    std::uint32_t failures_since_healing = 0;
    std::uint32_t failures_in_restart = 0;  // also since healing, but while a server was not ready
    bool was_begun_by_healing = false;
    bool has_failed = false;  // its latest attempt has, or was cut short
  };
  // The checks say when the last drivers are due, since only they know when the run has recovered.
  enum class Closing : std::uint8_t { kNotYet, kDue, kDueUnderFaults, kDone };

  ReplicaSet ready;
  std::size_t commands_done = 0;  // of the setup
  bool servers_are_set_up = false;
  bool is_set_up = false;  // the first driver has ended too
  bool is_healed = false;
  bool do_faults_last = false;
  bool is_calm = false;                     // healed, no fault lasts, and all servers are back
  ReplicaSet restarting;                    // not yet ready again
  std::map<NodeId, std::string> not_ready;  // long after healing: the host, and what it lacks
  Duration quiet_period;                    // the longest that a program has asked for
  std::map<std::size_t, Action> actions;    // by their places in the plan
  ReplicaSet fenced;
  ReplicaSet damaged;  // a fault has changed what they had synced
  Closing closing{};
  std::string open_at_closing;  // the last driver may have looked before this pair was closed

  Failure failure;  // the latest
  // For WriteDisks(), by replica.
  std::map<std::uint16_t, hosted::internal::Disk> disks;
  std::map<std::uint16_t, std::string> logs;

  // See ready_cluster.h.
  bool is_of_shared_start = false;                     // there is no World yet
  std::optional<std::shared_ptr<ReadyCluster>> start;  // null: the run makes its own
  std::map<NodeId, Duration> ahead;  // how far the nodes' clocks are ahead of what the World says
};

// A field of the configuration, of which each run takes a copy when it starts. A copy is new.
template <class Shared>
class OfRun {
 public:
  OfRun() = default;
  OfRun(const OfRun&) {}
  // NOLINTNEXTLINE(bugprone-unhandled-self-assignment,cert-oop54-cpp): it reads nothing
  OfRun& operator=(const OfRun&) {
    shared_ = std::make_shared<Shared>();
    return *this;
  }
  ~OfRun() = default;

  const std::shared_ptr<Shared>& get() const { return shared_; }

 private:
  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

// Of the run that has taken the latest step on this thread; null if it has ended.
std::shared_ptr<const Startup> LatestStartup();

// The first action of a pair that may have had its effect, if the second has not undone it; or "".
// `sound` are the nodes that run, and that no lasting fault parts from another.
std::string OpenPair(const Startup& run, ReplicaSet sound);

// A trace shows the disk after each write, and PostgreSQL's has a thousand files.
struct LargeDisk : hosted::internal::Disk {
  // Lists the files only if they are small.
  std::string ToString() const;

  // What was synced in a shared start, which the World has not seen.
  hosted::internal::Disk synced_before = {};
};

// As the World tells them to a replica before each step.
struct StallsOfRun {
  std::vector<NodeStall> of_all_nodes;
  bool is_healed = false;
};

class Node;
struct EndNode {
  void operator()(Node* node) const;
};

// Where its threads wait for each other. The node may be null.
std::vector<std::string> WaitsIn(const Node* node);

struct Binaries {
  static constexpr Versions kVersions = {1, 2};  // the cluster file says whether there are two

  using Message = hosted::internal::WithSegments<>::Type;
  // These are as hosted::internal::Host has them. The actions and drivers follow.
  enum class Timer : std::uint8_t { kWake, kAskAgain, kResend };
  static constexpr std::size_t kFirstCommand = 3;
  friend constexpr auto EnumNames(Timer) {
    std::array<std::string_view, kFirstCommand + kMostCommands> names = {"wake", "ask-again",
                                                                         "resend"};
    for (std::size_t i = kFirstCommand; i < names.size(); ++i) names[i] = "command";
    return names;
  }
  // A finding shows only the steps that have a mark. Those of the cluster file follow.
  enum class Mark : std::uint8_t { kTells };
  friend constexpr auto EnumNames(Mark) {
    return std::array<std::string_view, 1 + kMostMarks>{"output"};
  }

  struct Config {
    hosted::FileSystemKind file_system = ThePlan().file_system;
    std::string programs;  // ClusterPlan::programs, so that scenarios and traces hold it
    // As in kernel::Traits.
    std::uint8_t processors = ThePlan().processors.value_or(kUsualProcessors);
    bool keeps_alive_as_linux = true;
    bool renames_fail = false;
    bool varies_threads = true;  // as in kernel::Machine::Settings
    std::uint16_t start = 0;     // the shared one that the run goes on from; 0: it makes its own
    bool strikes_start = false;  // faults begin at once
    std::string last_driver;     // the one that runs after healing; empty: all
    std::uint8_t kernel = kKernelVersion;  // so that traces hold it
    OfRun<Startup> startup;
    external::SessionOfRun session;  // of the model
    STAMPEDE_FIELDS(Config, file_system, programs, processors, keeps_alive_as_linux, renames_fail,
                    varies_threads, start, strikes_start, last_driver, kernel)
    STAMPEDE_LEFT_OUT(startup, session)
  };
  struct Durable {
    LargeDisk disk;
    STAMPEDE_FIELDS(Durable, disk)
  };
  struct Replica {
    bool has_started = false;
    std::uint64_t calls = 0;  // a hash of all system calls of its programs
    std::unique_ptr<Node, EndNode> node;
    FileFaults faults;
    StallsOfRun stalls;
    bool is_killed = false;
    bool is_damaged = false;
    STAMPEDE_FIELDS(Replica, has_started, calls)
    STAMPEDE_LEFT_OUT(node, faults, stalls, is_killed, is_damaged)
  };
  struct Client : harness::WorkloadClient {
    bool is_held = false;  // until the cluster is set up
    bool is_busy = false;  // its program owes an answer
    std::uint64_t calls = 0;
    std::unique_ptr<Node, EndNode> node;
    STAMPEDE_FIELDS(Client, number, waits, operation, reads, pauses, failed, timeouts, asked,
                    refused, answered, built_in, final_reads, is_held, is_busy, calls)
    STAMPEDE_LEFT_OUT(node)
  };
  using Operation = harness::Operation;
  using Result = harness::Result;
  using Aim = external::AimWithOwn<Binaries>;

  static void Step(const Context<Binaries>& context, Replica& self, const Input<Binaries>& input,
                   Effects<Binaries>& out);
  static void Step(const Context<Binaries>& context, Client& self, const Input<Binaries>& input,
                   Effects<Binaries>& out);
  static void End(Replica& replica) { replica.node.reset(); }
  static bool KillProcesses(Replica& replica);
  static void KeepParts(const Durable& synced, const Durable& latest, DiskLoss loss,
                        std::uint64_t key, Durable& left) {
    const hosted::internal::Disk& before = latest.disk.synced_before;
    const bool has_synced_since = synced.disk.journal().size() >= before.journal().size();
    left.disk.KeepParts(has_synced_since ? synced.disk : before, latest.disk, loss, key);
    left.disk.synced_before = {};
  }
  static ReplicaSummary Summarize(const Context<Binaries>&, const Replica& replica) {
    return {.serving = replica.has_started};
  }

  static harness::WorkloadSpec Harness() { return ThePlan().workload; }
  static Operation DrawOperation(const Cluster<Binaries>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index);
  static absl::Status ValidateOperation(const Cluster<Binaries>&, const Operation& operation);
  static bool ReadsOnly(const Operation& operation);

  static void Vary(std::uint64_t key, Cluster<Binaries>& cluster, const FixedSettings& fixed);

  // What the nodes of Maelstrom have in common with these.
  template <class P>
  static constexpr stampede::internal::AdapterTraits<P> TraitsOfPrograms() {
    using Program = typename P::Replica;
    return {.set_faults = [](Program& replica, FileFaults faults) { replica.faults = faults; },
            .set_stalls =
                [](Program& replica, const std::vector<NodeStall>& stalls, bool is_healed) {
                  replica.stalls = {stalls, is_healed};
                },
            .keep_parts = &KeepParts,
            .describe_threads = [](const Program& replica) { return WaitsIn(replica.node.get()); }};
  }
  template <class P>
  static constexpr stampede::internal::AdapterTraits<P> StampedeTraits() {
    auto traits = TraitsOfPrograms<P>();
    traits.syncs_fail = traits.has_sockets = traits.reports_only_start = true;
    traits.kill_processes = &KillProcesses;
    // A shared start has the clocks of the cluster file, so a user who narrows them gets none.
    traits.choose_start = [](std::uint16_t start, RunOptions<P>& options) {
      Config& config = options.cluster.config;
      if (ThePlan().has_start && !config.strikes_start &&
          options.clock_offset_max == ThePlan().budget.clocks.offset)
        config.start = start;
    };
    return traits;
  }
  static absl::Status ValidateKernel(const Config& config) {
    if (config.kernel == kKernelVersion) return absl::OkStatus();
    return absl::InvalidArgumentError("kernel: this Stampede has only version " +
                                      std::to_string(kKernelVersion));
  }
  static absl::Status Validate(const Cluster<Binaries>& cluster) {
    if (cluster.config.processors < 1 || cluster.config.processors > kMostProcessors)
      return absl::InvalidArgumentError("processors: from 1 to 64");
    if (auto status = ValidateKernel(cluster.config); !status.ok()) return status;
    if (cluster.clients == 0 && !ThePlan().drivers.empty())
      return absl::InvalidArgumentError("drivers run on the first client, so a run needs one");
    if (cluster.replicas == ThePlan().servers.size() && cluster.clients <= kMostClientPrograms)
      return absl::OkStatus();
    const std::string count = std::to_string(ThePlan().servers.size());
    return absl::InvalidArgumentError(
        "the cluster file has " + count +
        " replicas, and at most 16 clients can run. A scenario needs " +
        R"("cluster": {"replicas": )" + count + "}");
  }
  static Duration Timeout(const Cluster<Binaries>&) { return ThePlan().timeout; }
  // Each timeout of a real server takes hundreds of steps.
  static absl::StatusOr<Duration> LivenessBound(const Cluster<Binaries>&, Duration) {
    return ThePlan().timeout * 60;
  }
  // A cluster does not get ready without all of its nodes.
  static FaultBudget Budget(const Cluster<Binaries>& cluster) {
    FaultBudget budget = ThePlan().budget;
    if (cluster.config.strikes_start) budget.crashes = 0;
    return budget;
  }
  // A server may refuse to start on damaged files, so it counts as lost.
  static bool WithinFaultModel(const Cluster<Binaries>& cluster, std::span<const Replica> replicas,
                               const ReplicaLosses& losses) {
    ReplicaSet lost = losses.crashed;
    for (const NodeId id : ReplicaSet::First(replicas.size())) {
      if (replicas[id.index()].is_damaged) lost.Add(id);
    }
    return (ThePlan().roles_that_lose_minority.empty() || ThePlan().AreMinorities(lost)) &&
           lost.size() <= Budget(cluster).crashes;
  }
  static ReplicaSet CanProgress(const Cluster<Binaries>& cluster, ReplicaSet members,
                                const Connectivity& connectivity) {
    if (ThePlan().majority_progresses && !cluster.config.strikes_start)
      return ConnectedMajority(members, connectivity);
    return connectivity.whole() ? members & connectivity.running() : ReplicaSet();
  }
};

}  // namespace stampede::binaries

// For other protocols these are constants. NewDriver() fills them in.
// NOLINTBEGIN(readability-identifier-naming)
template <>
inline stampede::ProtocolFacts stampede::kFactsOf<stampede::binaries::Binaries> = {};
template <>
inline stampede::StatedGuarantees stampede::kGuaranteesOf<stampede::binaries::Binaries> = {};
// NOLINTEND(readability-identifier-naming)

#endif  // STAMPEDE_BINARIES_PROTOCOL_H_
