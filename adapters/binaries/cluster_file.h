// The cluster file: which programs run on which nodes, and what they promise.
// docs/binaries-reference.md describes each key.
#ifndef STAMPEDE_BINARIES_CLUSTER_FILE_H_
#define STAMPEDE_BINARIES_CLUSTER_FILE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/versions.h"
#include "stampede/harness/workload.h"
#include "stampede/hosted/file_system_kind.h"
#include "stampede/kernel/command.h"
#include "stampede/kernel/tasks/host_files.h"
#include "stampede/kernel/tasks/machine.h"
#include "stampede/sim/faults/fault_choice.h"

namespace stampede::binaries {

// When a node has started. All that is given must hold.
struct Readiness {
  std::uint16_t port = 0;            // it listens there
  std::string line;                  // it has printed a line that contains this
  std::vector<std::string> command;  // has succeeded
  STAMPEDE_FIELDS(Readiness, port, line, command)
};

// A node, with all placeholders filled in.
struct NodePlan {
  std::string host;  // "primary-0"
  kernel::Launch launch;
  std::optional<kernel::Launch> upgraded = {};  // in version 2
  std::optional<kernel::Launch> first = {};     // until it has been ready
  std::optional<kernel::Launch> init = {};
  std::optional<kernel::Launch> probe = {};            // the command of `ready`
  std::map<std::size_t, kernel::Launch> actions = {};  // by their places in ClusterPlan::actions
  kernel::Command command;                             // its files, folders and hazards
  kernel::HostFiles files;
  Readiness ready;
  bool may_exit = false;
  bool may_abort = false;
  bool has_pipes = false;  // as standard input and output. A client always has them
};

struct ActionPlan {
  std::string name;
  std::optional<std::size_t> after;  // the place of an action that must have succeeded
  std::optional<std::uint32_t> most;
  ReplicaSet fences;
  bool retries = false;
};

struct DriverPlan {
  // A step starts those up to kAnytime.
  enum class Kind : std::uint8_t {
    kParallel,
    kSerial,
    kSingleton,
    kAnytime,
    kFirst,
    kEventually,
    kFinally
  };
  friend constexpr auto EnumNames(Kind) {
    return Names("parallel_driver_", "serial_driver_", "singleton_driver_", "anytime_", "first_",
                 "eventually_", "finally_");
  }
  Kind kind{};
  std::string name;
  kernel::Launch launch;
};

// Of actions and drivers together.
inline constexpr std::size_t kMostCommands = 60;
inline constexpr std::size_t kMostMarks = 100;
inline constexpr std::uint16_t kMostClientPrograms = 16;
// On one, a runtime with a thread for each processor starves when a task blocks.
inline constexpr std::uint8_t kUsualProcessors = 2;
inline constexpr std::uint8_t kMostProcessors = 64;

struct ClusterPlan {
  std::string name;
  Duration timeout;
  std::vector<NodePlan> servers;
  std::vector<NodePlan> clients;      // kMostClientPrograms, or none
  std::vector<kernel::Launch> setup;  // on the first server
  std::vector<ActionPlan> actions;
  std::vector<DriverPlan> drivers;  // by kind. They run on the first client
  std::vector<std::string> marks;   // messages of assertions
  std::string model;                // of the workload own: a command for the host's shell
  bool has_start = false;           // there is something to wait for before the faults
  bool strikes_start = false;
  ReplicaSet serving_clients;
  harness::WorkloadSpec workload;
  hosted::FileSystemKind file_system{};
  FaultBudget budget;
  // The servers of each role, if the file does not say how many may crash: a minority of each may.
  std::vector<ReplicaSet> roles_that_lose_minority;
  bool AreMinorities(ReplicaSet lost) const {
    for (const ReplicaSet role : roles_that_lose_minority) {
      if (2 * (lost & role).size() < role.size()) lost = lost - role;
    }
    return lost.empty();
  }
  StatedGuarantees guarantees;
  Versions versions;
  FaultChoice faults;
  std::vector<SparedFaults> spared;       // by server
  std::vector<std::string> spared_roles;  // for the summary: "db gets no faults"
  bool majority_progresses = false;
  std::optional<std::uint8_t> processors;
  Duration date = kernel::Traits().date;
  std::vector<std::string> optional_calls;
  std::string programs;  // a hash of the file, of those that it names, and of the processor
};

// An error names the key, and says what was expected.
absl::StatusOr<ClusterPlan> ReadClusterFile(const std::string& path);
// The same for its text. `project` is the absolute path of the folder that programs see as
// /project.
absl::StatusOr<ClusterPlan> PlanCluster(const std::string& text, const std::string& project);

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_CLUSTER_FILE_H_
