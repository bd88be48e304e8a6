#include "stampede/binaries/driver.h"

#include <filesystem>
#include <fstream>
#include <sys/resource.h>

#include "absl/strings/str_join.h"
#include "stampede/binaries/protocol.h"
#include "stampede/core/internal/caveats.h"
#include "stampede/hunt/files/files.h"
#include "stampede/kernel/tasks/refusals.h"
#include "stampede/replay/driver/define_checks.h"
#include "stampede/replay/driver/define_driver.h"

namespace stampede::binaries {
namespace {

void AddCaveats(std::vector<internal::Caveat>& caveats) {
  const auto list = [](kernel::Refusal kind) { return absl::StrJoin(RefusalsOf(kind), ", "); };
  using enum kernel::Refusal;
  std::string refused;
  if (!list(kAsLinuxMay).empty())
    refused = "The kernel refused these, as Linux may: " + list(kAsLinuxMay) + ".";
  if (!list(kIgnored).empty())
    refused += (refused.empty() ? "" : " ") + ("It ignored these: " + list(kIgnored) + ".");
  if (!refused.empty()) caveats.push_back({refused, "", false});
  if (!list(kGuessedSpin).empty()) {
    caveats.push_back({"A thread ran for so long without a call that it was taken to spin, " +
                           RefusalsOf(kGuessedSpin).front() +
                           ". The real clock chose where it gave way, so such runs may not repeat.",
                       "", false});
  }
  if (!list(kOpenSpin).empty()) {
    caveats.push_back({"A thread was still spinning when its run or its node ended, " +
                           RefusalsOf(kOpenSpin).front() +
                           ". Nothing had ever released it, so that may be an endless loop.",
                       "a thread may spin for ever", false});
  }
  if (list(kLacked).empty()) return;
  std::string lacked = "The simulated kernel lacks what every Linux has: " + list(kLacked) + ".";
  if (!list(kFailure).empty())
    lacked +=
        " What failed after that is not blamed on the programs: " + list(kFailure) +
        ". If they can do without a call, name it under \"optional_calls\" in the cluster file.";
  caveats.push_back({lacked, "the kernel lacks some calls", false});
}

// Strategies guess who leads.
ProtocolFacts FactsOf(const ClusterPlan& plan) {
  const bool has_clients = !plan.clients.empty();
  static constexpr auto kTransactions = Names("txn");
  Vocabulary vocabulary = VocabularyOf<Binaries>();
  vocabulary.summarizes = false;
  vocabulary.only_replicas = static_cast<std::uint16_t>(plan.servers.size());
  vocabulary.programs = plan.programs;
  vocabulary.versions = plan.versions;
  return {.vocabulary = vocabulary,
          .marks = vocabulary.marks,
          .statuses = {},
          .knobs = {},
          .operation_kinds =
              std::span(kTransactions).first(HasTransactions(plan.workload.kind) ? 1 : 0),
          .has_clients = has_clients,
          .has_files = true,
          .draws_operations = has_clients,
          .syncs_fail = true,
          .has_sockets = true,
          .faults = &plan.faults,
          .has_harness = true,
          .has_wall_clock = true};
}

}  // namespace

absl::Status PrepareToRunPrograms() {
  if (const auto guest = kernel::Guest::Blank(*std::make_unique<kernel::Registers>()); !guest.ok())
    return guest.status();
  RefusalsOf(kernel::Refusal::kLacked);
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
  kFactsOf<Binaries> = FactsOf(ThePlan() = *std::move(plan));

  internal::ProtocolTable table;
  table.name = table.title = ThePlan().name;
  table.has_disks = true;
  table.behaviour = static_cast<std::uint32_t>(SubKey(0, ThePlan().programs) >> 33);
  table.slips = [] { return std::vector<std::string>(); };
  table.options = std::make_unique<ProtocolOptions<Binaries>>();
  table.values = std::make_unique<internal::ProtocolValues<Binaries>>();
  table.nodes.make = [] { return std::unique_ptr<AnyNodes>(new ProtocolNodes<Binaries>()); };
  table.checks = std::make_unique<internal::DriverChecks<Binaries, Binaries::Invariants>>();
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
