// Binaries: the one protocol in C++ that stands for every cluster file. Each of its replicas and
// clients is a Node (node.h), which runs the programs. A process knows one cluster at a time.
#ifndef STAMPEDE_BINARIES_PROTOCOL_H_
#define STAMPEDE_BINARIES_PROTOCOL_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "stampede/binaries/cluster_file.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/protocol.h"
#include "stampede/harness/checks.h"
#include "stampede/harness/final_reads.h"
#include "stampede/hosted/internal/disk.h"
#include "stampede/hosted/internal/node_traits.h"
#include "stampede/kernel/tasks/refusals.h"
#include "stampede/sim/engine/protocol_facts.h"
#include "stampede/sim/faults/stalls.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::binaries {

// The cluster of this process.
ClusterPlan& ThePlan();

// What the nodes of one run share. It tells them only when the cluster has started.
struct Startup {
  ReplicaSet ready;
  bool is_set_up = false;
  bool lacks_a_call = false;         // a program has made one that the kernel lacks
  std::vector<std::string> details;  // of the claim that has failed
  // For WriteDisks(), by replica.
  std::map<std::uint16_t, hosted::internal::Disk> disks;
  std::map<std::uint16_t, std::string> logs;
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

// The checks `Set`, with the details of a claim. A failure after a call that the kernel lacks is
// not the program's, so the run ends undecided.
template <class Set>
class UnlessCallsLack : public Set {
 public:
  bool CheckAfterStep(const auto& seen) {
    if (Set::CheckAfterStep(seen)) return true;
    failure_ = Set::violation();
    if (const auto startup = LatestStartup(); startup != nullptr && failure_.details.empty())
      failure_.details = startup->details;
    return false;
  }
  const Violation& violation() const {
    return failure_.invariant.empty() ? Set::violation() : failure_;
  }
  bool Demands(std::string_view name) const {
    if (name != kExcuseName) return Set::Demands(name);
    is_excused_ = LatestStartup() != nullptr && LatestStartup()->lacks_a_call;
    if (is_excused_)
      NoteRefusal(kernel::Refusal::kFailure,
                  failure_.invariant.empty() ? "liveness" : failure_.invariant);
    return is_excused_;
  }
  bool undecided() const { return is_excused_ || Set::undecided(); }
  void Start(const auto& cluster, const LivenessDemand& demand) {
    is_excused_ = false;
    failure_ = {};
    Set::Start(cluster, demand);
  }

 private:
  Violation failure_;
  mutable bool is_excused_ = false;
};

// A trace shows the disk after each write, and PostgreSQL's has a thousand files.
struct LargeDisk : hosted::internal::Disk {
  // Lists the files only if they are small.
  std::string ToString() const;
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
  enum class Timer : std::uint8_t {
    kWake,
    kAskAgain,
    kResend
  };  // as hosted::internal::Host has them
  friend constexpr auto EnumNames(Timer) { return Names("wake", "ask-again", "resend"); }
  // A finding shows only the steps that have a mark.
  enum class Mark : std::uint8_t { kTells };
  friend constexpr auto EnumNames(Mark) { return Names("output"); }

  struct Config {
    hosted::FileSystemKind file_system = ThePlan().file_system;
    std::string programs;  // ClusterPlan::programs, so that scenarios and traces hold it
    // As in kernel::Traits. A scenario without them is older than they are; hunts set them.
    std::uint8_t processors = ThePlan().processors.value_or(1);
    bool keeps_alive_as_linux = false;
    bool renames_fail = false;
    bool varies_threads = false;  // as in kernel::Machine::Settings
    OfRun<Startup> startup;
    STAMPEDE_FIELDS(Config, file_system, programs, processors, keeps_alive_as_linux, renames_fail,
                    varies_threads)
    STAMPEDE_LEFT_OUT(startup)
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
    STAMPEDE_FIELDS(Replica, has_started, calls)
    STAMPEDE_LEFT_OUT(node, faults, stalls)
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
  using Aim = harness::AimOf<Binaries>;
  using Invariants = UnlessCallsLack<harness::Checks<Binaries>>;

  static constexpr bool kHasSockets = true;
  static constexpr bool kSyncsFail = true;

  static void Step(const Context<Binaries>& context, Replica& self, const Input<Binaries>& input,
                   Effects<Binaries>& out);
  static void Step(const Context<Binaries>& context, Client& self, const Input<Binaries>& input,
                   Effects<Binaries>& out);
  static void End(Replica& replica) { replica.node.reset(); }
  static void SetFileFaults(Replica& replica, FileFaults faults) { replica.faults = faults; }
  static void SetStalls(Replica& replica, const std::vector<NodeStall>& stalls, bool is_healed) {
    replica.stalls = {stalls, is_healed};
  }
  static std::vector<std::string> DescribeThreads(const Replica& replica) {
    return WaitsIn(replica.node.get());
  }
  static void KeepParts(const Durable& synced, const Durable& latest, DiskLoss loss,
                        std::uint64_t key, Durable& left) {
    left.disk.KeepParts(synced.disk, latest.disk, loss, key);
  }
  static ReplicaSummary Summarize(const Context<Binaries>&, const Replica& replica) {
    return {.serving = replica.has_started};
  }

  static harness::WorkloadSpec Harness() { return ThePlan().workload; }
  static Operation DrawOperation(const Cluster<Binaries>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index) {
    return harness::DrawOperationOf(Harness().kind, key, cluster.clients, client, index);
  }
  static absl::Status ValidateOperation(const Cluster<Binaries>&, const Operation& operation) {
    return harness::CheckFields(Harness().kind, operation);
  }
  static bool ReadsOnly(const Operation& operation) { return operation.ReadsOnly(); }

  static void Vary(std::uint64_t key, Cluster<Binaries>& cluster, const FixedSettings& fixed) {
    if (!fixed.replicas) cluster.replicas = static_cast<std::uint16_t>(ThePlan().servers.size());
    cluster.config.programs = ThePlan().programs;
    cluster.config.processors = ThePlan().processors.value_or(kUsualProcessors);
    cluster.config.varies_threads = true;
    cluster.config.keeps_alive_as_linux = Chance(SubKey(key, "keep-alive"), kMillion / 2);
    cluster.config.renames_fail = Chance(SubKey(key, "renames"), kMillion / 2);
  }
  static absl::Status Validate(const Cluster<Binaries>& cluster) {
    if (cluster.config.processors < 1 || cluster.config.processors > kMostProcessors)
      return absl::InvalidArgumentError("processors: from 1 to 64");
    if (cluster.replicas == ThePlan().servers.size() && cluster.clients <= kMostClientPrograms)
      return absl::OkStatus();
    return absl::InvalidArgumentError("the cluster file has " +
                                      std::to_string(ThePlan().servers.size()) +
                                      " replicas, and at most 16 clients can run");
  }
  static Duration Timeout(const Cluster<Binaries>&) { return ThePlan().timeout; }
  // Each timeout of a real server takes hundreds of steps.
  static absl::StatusOr<Duration> LivenessBound(const Cluster<Binaries>&, Duration) {
    return ThePlan().timeout * 60;
  }
  static FaultBudget Budget(const Cluster<Binaries>&) { return ThePlan().budget; }
  static ReplicaSet CanProgress(const Cluster<Binaries>&, ReplicaSet members,
                                const Connectivity& connectivity) {
    if (ThePlan().majority_progresses) return ConnectedMajority(members, connectivity);
    return connectivity.whole() ? members & connectivity.running() : ReplicaSet();
  }
};

}  // namespace stampede::binaries

// For other protocols this is a constant. NewDriver() fills it in.
template <>
inline stampede::ProtocolFacts stampede::kFactsOf<stampede::binaries::Binaries> = {};

#endif  // STAMPEDE_BINARIES_PROTOCOL_H_
