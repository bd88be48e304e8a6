// The keys of a cluster file, as it has them.
#ifndef STAMPEDE_BINARIES_CLUSTER_KEYS_H_
#define STAMPEDE_BINARIES_CLUSTER_KEYS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stampede/binaries/cluster_file.h"
#include "stampede/core/text/json.h"

namespace stampede::binaries {

using Words = std::vector<std::string>;
using Texts = std::map<std::string, std::string>;

struct RoleFaultKeys {
  std::optional<std::vector<FaultKind>> only;
  std::vector<FaultKind> off;
  bool restarts = true;
  bool power_failures = true;
  STAMPEDE_FIELDS(RoleFaultKeys, only, off, restarts, power_failures)
};

struct RoleKeys {
  std::string name;
  std::uint16_t count = 1;
  Words command;
  Texts environment;
  std::string folder = "/data";
  Texts files;
  Readiness ready;
  bool serves_clients = true;
  bool may_exit = false;
  bool may_abort = false;
  Words upgraded_command;
  Words first_command;
  Words init;
  std::string root;
  RoleFaultKeys faults;
  STAMPEDE_FIELDS(RoleKeys, name, count, command, environment, folder, files, ready, serves_clients,
                  may_exit, may_abort, upgraded_command, first_command, init, root, faults)
};

struct ClientKeys {
  Words command;
  Texts environment;
  std::string folder = std::string(kernel::kProjectFolder);
  Texts files;
  std::string root;
  STAMPEDE_FIELDS(ClientKeys, command, environment, folder, files, root)
};

struct ActionKeys {
  std::string name;
  Words command;
  std::string on;  // a role or a host; empty: all
  std::string after;
  std::optional<std::uint32_t> most;
  std::string fences;
  bool retries = false;
  STAMPEDE_FIELDS(ActionKeys, name, command, on, after, most, fences, retries)
};

struct FaultKeys {
  std::optional<std::uint8_t> crashes;  // none: the guarantee survives-crashes
  bool restarts = true;
  bool power_failures = true;
  bool wipes = false;
  ClockBounds clocks;
  std::vector<FaultKind> off;
  std::map<std::string, std::vector<FaultKind>> off_for;  // by the file name of a role's program
  bool rollbacks = false;
  bool at_start = false;
  std::uint8_t rots = 0;
  STAMPEDE_FIELDS(FaultKeys, crashes, restarts, power_failures, wipes, clocks, off, rollbacks,
                  at_start, rots, off_for)
};

enum class ProgressKey : std::uint8_t { kWholeNetwork, kConnectedMajority };
constexpr auto EnumNames(ProgressKey) {
  return Names("whole-network", "connected-majority");
}

struct ClusterKeys {
  std::uint64_t version = 1;
  std::string name;
  Duration timeout;
  std::vector<RoleKeys> roles;
  std::vector<Words> setup;
  std::optional<ClientKeys> client;
  std::string workload = "none";
  std::optional<harness::Promise> promise;
  bool repeats_values = false;
  bool all_serve_reads = false;
  std::vector<Guarantee> guarantees;
  std::vector<Guarantee> waives;
  Duration lease;
  FaultKeys faults;
  ProgressKey progress{};
  hosted::FileSystemKind file_system = hosted::FileSystemKind::kExt4;
  kernel::Hazards hazards;
  Words paths;
  std::optional<std::int64_t> processors;
  std::optional<std::string> date;
  Words optional_calls;
  std::vector<ActionKeys> actions;
  std::map<std::string, Words> drivers;
  Words marks;
  std::string model;
  std::string folder_of_drivers;  // if `drivers` is a string
  STAMPEDE_FIELDS(ClusterKeys, version, name, timeout, roles, setup, client, workload, promise,
                  repeats_values, all_serve_reads, lease, faults, progress, file_system, hazards,
                  paths, processors, date, optional_calls, actions, drivers, marks, model,
                  guarantees, waives)
  STAMPEDE_LEFT_OUT(folder_of_drivers)
};

// Expands the short forms in `json`. An error names the key, and says what was expected.
absl::StatusOr<ClusterKeys> ReadKeys(Json& json);

// `"crashes": 0` waives survives-crashes.
StatedGuarantees GuaranteesOf(const ClusterKeys& keys);

absl::Status Wrong(const std::string& key, const std::string& why);
// Names stand in host names, and in the names of files.
bool IsName(const std::string& name);
// Noon of that day, since a node's clock may be an hour early.
std::optional<Duration> ReadDate(const std::string& text);

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_CLUSTER_KEYS_H_
