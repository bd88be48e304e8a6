#include "stampede/binaries/driver.h"

#include <filesystem>
#include <fstream>
#include <sys/resource.h>

#include "absl/strings/str_join.h"
#include "stampede/binaries/checks.h"
#include "stampede/binaries/ready_cluster.h"
#include "stampede/core/process/caveats.h"
#include "stampede/core/text/json.h"
#include "stampede/external/driver.h"
#include "stampede/external/own_operations.h"
#include "stampede/harness/internal/promise_caveat.h"
#include "stampede/hunt/files/files.h"
#include "stampede/replay/driver/define_driver.h"

namespace stampede::binaries {
namespace {

void AddCaveats(std::vector<internal::ProcessCaveat>& caveats) {
  harness::AddCaveatOf(ThePlan().workload, caveats);
  if (!ThePlan().spared_roles.empty())
    caveats.push_back({"Hunts limit the faults of these roles: " +
                           absl::StrJoin(ThePlan().spared_roles, "; ") + ".",
                       "", false});
}

// Binaries report no roles, so strategies guess the leader.
ProtocolFacts FactsOf(const ClusterPlan& plan) {
  static auto& timers = *new std::vector<std::string_view>();
  static auto& marks = *new std::vector<std::string_view>();
  timers = {"wake", "ask-again", "resend"};
  for (const ActionPlan& action : plan.actions) timers.emplace_back(action.name);
  for (const DriverPlan& driver : plan.drivers) {
    if (driver.kind <= DriverPlan::Kind::kAnytime) timers.emplace_back(driver.name);
  }
  marks = {"output"};
  marks.insert(marks.end(), plan.marks.begin(), plan.marks.end());
  static constexpr auto kTransactions = Names("txn");
  Vocabulary vocabulary = VocabularyOf<Binaries>();
  vocabulary.timers = timers;
  vocabulary.marks = marks;
  vocabulary.actions = static_cast<std::uint8_t>(plan.actions.size());
  vocabulary.drivers =
      static_cast<std::uint8_t>(timers.size() - Binaries::kFirstCommand - plan.actions.size());
  vocabulary.summarizes = false;
  vocabulary.only_replicas = static_cast<std::uint16_t>(plan.servers.size());
  vocabulary.programs = plan.programs;
  vocabulary.former_settings =
      plan.processors.has_value()
          ? R"({"keeps_alive_as_linux": false, "varies_threads": false})"
          : R"({"keeps_alive_as_linux": false, "varies_threads": false, "processors": 1})";
  vocabulary.traits = {.runs_are_slow = true,
                       .steps_are_opaque = true,
                       .has_threads = true,
                       .has_server_faults = true};
  vocabulary.versions = plan.versions;
  return {.vocabulary = vocabulary,
          .marks = vocabulary.marks,
          .statuses = {},
          .knobs = {},
          .operation_kinds =
              std::span(kTransactions).first(HasTransactions(plan.workload.kind) ? 1 : 0),
          .has_clients = !plan.clients.empty(),
          .has_files = true,
          .draws_operations = plan.workload.kind != harness::WorkloadKind::kNone,
          .syncs_fail = true,
          .has_sockets = true,
          .faults = &plan.faults,
          .has_harness = true,
          .has_wall_clock = true,
          .spared = plan.spared_roles.empty() ? nullptr : plan.spared.data()};
}

absl::Status ReadModel(ClusterPlan& plan) {
  if (const absl::Status status = external::DeclareProgram(plan.model); !status.ok())
    return absl::InvalidArgumentError("/model: " + std::string(status.message()));
  if (external::Declared().workload.kind != harness::WorkloadKind::kOwn)
    return absl::InvalidArgumentError("/model: the program declares no operations of its own");
  plan.workload.promise = external::Declared().workload.promise;
  return absl::OkStatus();
}

}  // namespace

harness::Operation Binaries::DrawOperation(const Cluster<Binaries>& cluster, std::uint64_t key,
                                           std::uint16_t client, std::uint64_t index) {
  if (!ThePlan().model.empty())
    return external::UndrawnOperation(key, cluster.clients, client, index);
  return harness::DrawOperationOf(Harness().kind, key, cluster.clients, client, index);
}

absl::Status Binaries::ValidateOperation(const Cluster<Binaries>&, const Operation& operation) {
  return ThePlan().model.empty() ? harness::CheckFields(Harness().kind, operation)
                                 : external::CheckOwnOperation(operation);
}

bool Binaries::ReadsOnly(const Operation& operation) {
  return external::External::ReadsOnly(operation);
}

// As in a test template, one of the last drivers runs, since one may spoil what another checks.
void Binaries::Vary(std::uint64_t key, Cluster<Binaries>& cluster, const FixedSettings& fixed) {
  const ClusterPlan& plan = ThePlan();
  Config& config = cluster.config;
  if (!fixed.replicas) cluster.replicas = static_cast<std::uint16_t>(plan.servers.size());
  if (plan.workload.kind == harness::WorkloadKind::kNone)
    cluster.clients = plan.clients.empty() ? 0 : 1;
  config.programs = plan.programs;
  config.keeps_alive_as_linux = Chance(SubKey(key, "keep-alive"), kMillion / 2);
  config.renames_fail = Chance(SubKey(key, "renames"), kMillion / 2);
  config.strikes_start = plan.strikes_start && Chance(SubKey(key, "at start"), kMillion / 3);
  std::vector<std::string> last;
  for (const DriverPlan& driver : plan.drivers) {
    if (driver.kind >= DriverPlan::Kind::kEventually) last.push_back(driver.name);
  }
  if (last.size() > 1) config.last_driver = last[Below(SubKey(key, "last driver"), last.size())];
}

absl::Status PrepareToRunPrograms() {
  if (const auto guest = kernel::Guest::Blank(*std::make_unique<kernel::Registers>()); !guest.ok())
    return guest.status();
  // Each file that a program maps from its disk takes a descriptor of ours.
  if (rlimit limit{}; getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, 1 << 16));
    setrlimit(RLIMIT_NOFILE, &limit);
  }
  [[maybe_unused]] static const bool has_caveats = internal::AddSourceOfCaveats(AddCaveats);
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<ProtocolDriver>> NewDriver(const std::string& cluster_file) {
  auto plan = ReadClusterFile(cluster_file);
  if (!plan.ok()) return plan.status();
  if (const absl::Status status = PrepareToRunPrograms(); !status.ok()) return status;
  if (const absl::Status status = plan->model.empty() ? absl::OkStatus() : ReadModel(*plan);
      !status.ok())
    return status;
  kFactsOf<Binaries> = FactsOf(ThePlan() = *std::move(plan));
  kGuaranteesOf<Binaries> = ThePlan().guarantees;

  internal::ProtocolTable table;
  table.name = table.title = ThePlan().name;
  table.has_disks = true;
  table.behaviour = static_cast<std::uint32_t>(SubKey(0, ThePlan().programs) >> 33);
  table.options = std::make_unique<ProtocolOptions<Binaries>>();
  table.values = std::make_unique<internal::ProtocolValues<Binaries>>();
  table.nodes.make = [] { return std::unique_ptr<AnyNodes>(new ProtocolNodes<Binaries>()); };
  table.checks = NewChecks();
  if (ThePlan().has_start) table.call_from_start = CallFromStart;
  return internal::NewDriver(std::move(table));
}

absl::Status WriteDisks(const std::string& folder) {
  const std::shared_ptr<const Startup> run = LatestStartup();
  if (run == nullptr) return absl::FailedPreconditionError("--disks: no node has started");
  absl::Status status;
  const std::filesystem::path top = folder;
  for (const auto& [replica, disk] : run->disks) {
    const std::string& host = ThePlan().servers[replica].host;
    status.Update(
        WriteFile(top / (host + ".log"), run->logs.contains(replica) ? run->logs.at(replica) : ""));
    const hosted::internal::Image image = ImageOf(disk.journal());
    for (const auto& [name, inode] : image.inodes) {
      if (hosted::internal::IsFolder(inode) || !image.Reaches(name)) continue;
      const std::filesystem::path path = top / host / image.PathOf(name);
      // A link might lead to a file of the host, so it becomes a file that holds its target.
      status.Update(WriteFile(path, image.targets.contains(inode) ? image.targets.at(inode) : ""));
      if (image.targets.contains(inode)) continue;
      std::error_code error;
      std::filesystem::resize_file(path, image.contents.at(inode).size(), error);
      std::ofstream file(path, std::ios::in | std::ios::binary);
      for (const auto& [offset, bytes] : image.contents.at(inode).extents())
        file.seekp(static_cast<std::streamoff>(offset)) << bytes;
      if (!file.flush())
        status.Update(absl::UnavailableError("--disks: cannot write " + path.string()));
    }
  }
  return status;
}

}  // namespace stampede::binaries
