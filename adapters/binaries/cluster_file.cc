#include "stampede/binaries/cluster_file.h"

#include <algorithm>
#include <cpuid.h>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/civil_time.h"
#include "stampede/core/json.h"
#include "stampede/core/keyed_random.h"
#include "stampede/hunt/files/files.h"
#include "stampede/kernel/net/socket.h"
#include "stampede/kernel/tasks/dispatch.h"
#include "stampede/sim/run_options.h"

namespace stampede::binaries {
namespace {

using kernel::HostFiles;
using kernel::kProjectFolder;
using kernel::Launch;
using kernel::Normalized;

using Words = std::vector<std::string>;
using Texts = std::map<std::string, std::string>;

// It grows when a change of the kernel gives seeds other runs, as a change of programs does.
constexpr std::uint64_t kKernelVersion = 2;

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
  Words upgraded_command;
  STAMPEDE_FIELDS(RoleKeys, name, count, command, environment, folder, files, ready, serves_clients,
                  may_exit, upgraded_command)
};

struct ClientKeys {
  Words command;
  Texts environment;
  std::string folder = std::string(kProjectFolder);
  Texts files;
  STAMPEDE_FIELDS(ClientKeys, command, environment, folder, files)
};

struct FaultKeys {
  std::uint8_t crashes = 0;
  bool restarts = true;
  bool power_failures = true;
  bool wipes = false;
  ClockBounds clocks;
  std::vector<FaultKind> off;
  bool rollbacks = false;
  STAMPEDE_FIELDS(FaultKeys, crashes, restarts, power_failures, wipes, clocks, off, rollbacks)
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
  Duration lease;
  FaultKeys faults;
  ProgressKey progress{};
  hosted::FileSystemKind file_system = hosted::FileSystemKind::kExt4;
  kernel::Hazards hazards;
  Words paths;
  std::optional<std::int64_t> processors;
  std::optional<std::string> date;
  Words optional_calls;
  STAMPEDE_FIELDS(ClusterKeys, version, name, timeout, roles, setup, client, workload, promise,
                  repeats_values, all_serve_reads, lease, faults, progress, file_system, hazards,
                  paths, processors, date, optional_calls)
};

absl::Status Wrong(const std::string& key, const std::string& why) {
  return absl::InvalidArgumentError("/" + key + ": " + why);
}

// A command may be one string for the shell, and a file a list of its lines.
void ExpandCommand(Json& command) {
  if (command.is_string()) command = Json::array({"sh", "-c", command});
}
void ExpandProgram(Json& program) {
  if (!program.is_object()) return;
  for (const char* key : {"command", "upgraded_command"}) {
    if (program.contains(key)) ExpandCommand(program[key]);
  }
  if (!program.contains("files") || !program["files"].is_object()) return;
  for (Json& content : program["files"]) {
    if (!content.is_array() || !std::ranges::all_of(content, &Json::is_string)) continue;
    content = absl::StrJoin(content.get<Words>(), "\n") + "\n";
  }
}
void ExpandShortForms(Json& all) {
  all.erase("$schema");
  if (all.contains("client")) ExpandProgram(all["client"]);
  if (all.contains("roles") && all["roles"].is_array())
    std::ranges::for_each(all["roles"], ExpandProgram);
  if (all.contains("setup") && all["setup"].is_array())
    std::ranges::for_each(all["setup"], ExpandCommand);
}

// Names stand in host names, and in the names of files.
bool IsName(const std::string& name) {
  const auto fits = [](unsigned char letter) {
    return absl::ascii_islower(letter) || absl::ascii_isdigit(letter) || letter == '-' ||
           letter == '_';
  };
  return !name.empty() && name.size() <= 40 &&
         absl::ascii_islower(static_cast<unsigned char>(name[0])) &&
         std::ranges::all_of(name, fits);
}

std::string AddressOf(NodeId node) {
  const std::string endpoint = kernel::Endpoint{kernel::HostOf(node)}.ToString();
  return endpoint.substr(0, endpoint.find(':'));
}

// Noon of that day, since a node's clock may be an hour early.
std::optional<Duration> ReadDate(const std::string& text) {
  absl::CivilDay day;
  if (!absl::ParseCivilTime(text, &day) || day.year() < 1971 || day.year() > 2200)
    return std::nullopt;
  return Seconds(absl::CivilSecond(day) - absl::CivilSecond(1970) + std::int64_t{12} * 3'600);
}

bool IsCode(const std::filesystem::path& path) {
  constexpr std::string_view kEndings[] = {".py", ".pyc", ".so",  ".jar", ".class", ".beam",
                                           ".ez", ".js",  ".mjs", ".rb",  ".pm",    ".lua"};
  return std::ranges::count(kEndings, path.extension().string()) > 0;
}
bool HoldsCode(const std::filesystem::path& path, int depth) {
  std::error_code error;
  const std::string name = path.filename();
  if (name.starts_with('.') || name == "__pycache__") return false;
  if (!std::filesystem::is_directory(path, error)) return IsCode(path);
  for (auto at = std::filesystem::directory_iterator(path, error);
       depth > 0 && at != decltype(at)(); at.increment(error)) {
    if (HoldsCode(at->path(), depth - 1)) return true;
  }
  return false;
}

// Python lists the folder of its script to import from it, and each name moves its objects. So
// notes, logs and findings beside the cluster file would change its runs. A listing shows code, and
// what the cluster file names, also as "*.conf".
std::set<std::string> ListedIn(const std::string& project, const std::string& cluster_file) {
  const std::set<std::string> words = absl::StrSplit(cluster_file, absl::ByAnyChar(" ;:,='\"/\\"));
  std::set<std::string> names;
  std::error_code error;
  for (auto at = std::filesystem::directory_iterator(project, error); at != decltype(at)();
       at.increment(error)) {
    const std::string name = at->path().filename();
    if (words.contains(name) ||
        (at->path().has_extension() && words.contains("*" + at->path().extension().string())) ||
        HoldsCode(at->path(), 3))
      names.insert(name);
  }
  return names;
}

absl::Status CheckKeys(const ClusterKeys& keys) {
  const std::string name =
      "a name begins with a small letter, and has at most 40 of them, digits, - and _";
  if (keys.version != 1) return Wrong("version", "this Stampede reads version 1");
  if (!IsName(keys.name)) return Wrong("name", name);
  if (keys.timeout < Milliseconds(10) || keys.timeout > Seconds(60))
    return Wrong("timeout", R"(how long a node waits for a silent one, from "10ms" to "60s")");
  std::set<std::string> taken = {"address", "host", "index", "number", "client"};
  int nodes = 0;
  for (const RoleKeys& role : keys.roles) {
    const std::string key = absl::StrCat("roles/", &role - keys.roles.data());
    if (!IsName(role.name)) return Wrong(key + "/name", name);
    if (!taken.insert(role.name).second)
      return Wrong(key + "/name", "'" + role.name + "' is taken");
    if (role.count == 0) return Wrong(key + "/count", "at least 1");
    nodes += role.count;
  }
  if (nodes == 0 || nodes > kMostReplicas) return Wrong("roles", "1 to 64 nodes in all");
  if (keys.faults.crashes >= nodes) return Wrong("faults/crashes", "fewer than there are nodes");
  if (keys.hazards.descriptors < 8 || keys.hazards.descriptors > 1 << 20)
    return Wrong("hazards/descriptors", "from 8 to 1048576");
  if (keys.processors.value_or(1) < 1 || keys.processors > kMostProcessors)
    return Wrong("processors", "from 1 to 64");
  for (const std::string& call : keys.optional_calls) {
    if (!kernel::IsNameOfCall(call))
      return Wrong("optional_calls", "'" + call + "' is no system call");
  }
  if (keys.date.has_value() && !ReadDate(*keys.date).has_value())
    return Wrong("date", R"(a day such as "2030-01-31", from 1971 to 2200)");
  if (keys.client.has_value() == (keys.workload == "none"))
    return Wrong("client", "a workload needs a client, and a client a workload");
  if (keys.client.has_value() && std::ranges::none_of(keys.roles, &RoleKeys::serves_clients))
    return Wrong("roles", "there is a workload, so some role serves clients");
  for (const std::string& path : keys.paths) {
    std::error_code error;
    if (!path.starts_with('/') || Normalized(path) == "/" || !std::filesystem::exists(path, error))
      return Wrong("paths", "'" + path + "' is not the absolute path of a file or folder below /");
  }
  return absl::OkStatus();
}

// Makes the plans of nodes. It keeps the first error.
class Planner {
 public:
  Planner(const ClusterKeys& keys, const std::string& project, const std::set<std::string>& listed)
      : keys_(keys), project_(project) {
    std::string hosts = "127.0.0.1 localhost\n";
    std::uint16_t next = 0;
    for (const RoleKeys& role : keys.roles) {
      Words addresses;
      for (std::uint16_t i = 0; i < role.count; ++i) {
        const NodeId node = NodeId::Replica(next++);
        const std::string host = absl::StrCat(role.name, "-", i);
        addresses.push_back(values_[host] = AddressOf(node));
        absl::StrAppend(&hosts, addresses.back(), " ", host, " ", node.ToString(), "\n");
      }
      values_[role.name] = absl::StrJoin(addresses, ",");
    }
    for (std::uint16_t i = 0; i < kMostClientPrograms; ++i)
      absl::StrAppend(&hosts, AddressOf(NodeId::Client(i)), " c", i, "\n");
    for (const std::string& path : keys.paths) paths_.push_back(Normalized(path));
    files_ = HostFiles(project, listed, paths_, hosts);
  }

  template <class Keys>
  NodePlan Plan(const Keys& program, const std::string& key, const std::string& role,
                std::uint16_t index, NodeId node) {
    key_ = key;
    NodePlan plan = {.host = absl::StrCat(role, "-", index),
                     .launch = {},
                     .command = {},
                     .files = files_,
                     .ready = {}};
    values_["host"] = plan.host;
    values_["address"] = AddressOf(node);
    values_["index"] = std::to_string(index);
    values_["number"] = std::to_string(node.index());
    const std::string folder = Normalized("/" + Filled(program.folder));
    plan.launch.folder = folder;
    plan.command.hazards = keys_.hazards;
    plan.command.folders = {"/etc", "/dev/shm", "/run", "/var/tmp"};
    // realpath(3) looks at each folder above a path.
    for (const std::string& path : paths_) plan.command.folders.push_back(Normalized(path + "/.."));
    if (!files_.Holds(folder)) plan.command.folders.push_back(folder);
    for (const auto& [name, content] : program.files) {
      const std::string path =
          Normalized((name.starts_with('/') ? "" : folder + "/") + Filled(name));
      plan.files.Yield(path);
      if (plan.files.Holds(path) || kernel::IsAtOrBelow(path, "/proc") ||
          kernel::IsAtOrBelow(path, "/sys"))
        status_.Update(
            Wrong(key + "/files", path + " is read from the host; give a path such as /data/NAME"));
      NoteFilesIn(plan.command.files[path] = Filled(content), plan);
    }
    Texts environment = {{"HOME", folder},
                         {"LANG", "C.UTF-8"},
                         {"PATH", "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin"},
                         {"PYTHONUNBUFFERED", "1"}};
    if (keys_.hazards.junk_memory) environment["MALLOC_PERTURB_"] = "165";
    for (const auto& [name, value] : program.environment) environment[name] = Filled(value);
    for (const auto& [name, value] : environment)
      plan.launch.environment.push_back(absl::StrCat(name, "=", value));
    search_ = environment["PATH"];
    plan.launch = LaunchOf(program.command, key + "/command", plan);
    return plan;
  }

  // REQUIRES: `plan` is the latest.
  Launch LaunchOf(const Words& command, const std::string& key, const NodePlan& plan) {
    key_ = key;
    Launch launch = {"", {}, plan.launch.environment, plan.launch.folder};
    for (const std::string& word : command) launch.arguments.push_back(Filled(word));
    std::string name = command.empty() ? "" : launch.arguments[0];
    if (name.starts_with(project_ + "/")) name.replace(0, project_.size(), kProjectFolder);
    NoteFilesIn(absl::StrJoin(launch.arguments, " "), plan);
    Words places = absl::StrSplit(search_, ':');
    if (name.find('/') != std::string::npos)
      places = {name.starts_with('/') ? "" : launch.folder, std::string(kProjectFolder)};
    for (const std::string& place : places) {
      launch.path = Normalized(absl::StrCat("/", place, "/", name));
      if (plan.command.files.contains(launch.path)) return launch;
      if (NoteFile(launch.path, plan)) return launch;
    }
    status_.Update(Wrong(key, "there is no program '" + name +
                                  "' in the system's folders or beside the cluster file; list "
                                  "another folder under \"paths\""));
    return launch;
  }

  // `hash` is that of the cluster file. Libraries are left out: most updates of them change no
  // call.
  std::string HashOfPrograms(std::uint64_t hash) const {
    unsigned model = 0;
    unsigned unused = 0;
    __get_cpuid(1, &model, &unused, &unused, &unused);
    for (const std::string& path : programs_) {
      std::uint64_t of_file = 0;
      std::ifstream file(path, std::ios::binary);
      for (std::array<std::uint64_t, 1'024> words{};
           file.read(reinterpret_cast<char*>(words.data()), sizeof(words)).gcount() > 0;
           words = {}) {
        for (const std::uint64_t word : words) of_file = Mix(of_file, word);
      }
      hash += of_file;
    }
    return absl::StrCat(absl::Hex(Mix(hash, model), absl::kZeroPad16));
  }

  const absl::Status& status() const { return status_; }

 private:
  // Returns whether it is a file of the host, which then counts for the hash.
  bool NoteFile(const std::string& path, const NodePlan& plan) {
    std::error_code error;
    const std::string real = plan.files.RealPathOf(path);
    if (!std::filesystem::is_regular_file(real, error)) return false;
    programs_.insert(real);
    return true;
  }
  // Scripts and configurations decide what a seed does, as binaries do.
  void NoteFilesIn(const std::string& text, const NodePlan& plan) {
    for (const std::string& word : Words(absl::StrSplit(text, absl::ByAnyChar(" \t\n;='\""))))
      NoteFile(Normalized(word.starts_with('/') ? word : plan.launch.folder + "/" + word), plan);
  }

  // Other double braces stay, since templates of Go have them too.
  std::string Filled(const std::string& text) {
    std::string filled;
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t end =
          text.compare(at, 2, "{{") == 0 ? text.find("}}", at) : std::string::npos;
      const std::string name = end == std::string::npos ? "" : text.substr(at + 2, end - at - 2);
      if (!IsName(name)) {
        filled += text[at++];
        continue;
      }
      if (!values_.contains(name)) {
        std::vector<std::string_view> names;
        for (const auto& [known, value] : values_) names.emplace_back(known);
        status_.Update(Wrong(key_, "{{" + name + "}} is no placeholder" + Suggestion(name, names)));
      }
      filled += values_.contains(name) ? values_[name] : "";
      at = end + 2;
    }
    return filled;
  }

  const ClusterKeys& keys_;
  const std::string project_;
  Words paths_;
  HostFiles files_;
  Texts values_;  // of the placeholders
  std::string key_;
  std::string search_;  // the latest PATH
  std::set<std::string> programs_;
  absl::Status status_;
};

// Clients start slowly, and seldom crash in ways that matter to a server.
void PlanFaults(const ClusterKeys& keys, ClusterPlan& plan) {
  const FaultKeys& faults = keys.faults;
  plan.budget = {faults.crashes, faults.restarts, faults.wipes, /*client_crashes=*/false,
                 faults.clocks};
  plan.faults.SwitchOff(faults.off);
  // A slow leader keeps its followers, and may answer later than the client's library ever waits.
  plan.faults.SwitchOff({FaultKind::kLastingSlowNode});
  if (!faults.power_failures) plan.faults.SetRate({FaultKind::kKill, kMillion});
  plan.majority_progresses = keys.progress == ProgressKey::kConnectedMajority;
  if (!plan.majority_progresses)
    plan.faults.SwitchOff({kLastingFaults.begin(), kLastingFaults.end()});
}

}  // namespace

absl::StatusOr<ClusterPlan> ReadClusterFile(const std::string& path) {
  const auto text = ReadFile(path);
  if (!text.ok()) return text.status();
  std::error_code error;
  return PlanCluster(
      *text, std::filesystem::canonical(std::filesystem::absolute(path).parent_path(), error));
}

absl::StatusOr<ClusterPlan> PlanCluster(const std::string& text, const std::string& project) {
  auto json = ParseJson(text, /*comments=*/true);
  if (!json.ok()) return json.status();
  if (json->is_object()) ExpandShortForms(*json);
  ClusterKeys keys;
  if (const absl::Status status = FromJson(*json, keys); !status.ok()) return status;
  if (const absl::Status status = CheckKeys(keys); !status.ok()) return status;
  Duration& set_back = keys.hazards.clock_set_back;
  set_back = std::ranges::count(keys.faults.off, FaultKind::kClockJump) > 0
                 ? Duration()
                 : std::min(set_back, keys.faults.clocks.jump);

  ClusterPlan plan;
  plan.name = keys.name;
  plan.timeout = keys.timeout;
  plan.file_system = keys.file_system;
  const auto workload = harness::ParseWorkload(keys.workload);
  if (!workload.ok()) return Wrong("workload", std::string(workload.status().message()));
  if (workload->kind == harness::WorkloadKind::kOwn)
    return Wrong("workload", "own operations need nodes in Python, Go or C++");
  plan.workload = {workload->kind, keys.promise.value_or(workload->promise), false, keys.lease};
  if (const absl::Status status = harness::Validate(plan.workload); !status.ok())
    return Wrong("promise", std::string(status.message()));
  plan.workload.all_serve_reads = keys.all_serve_reads;
  plan.workload.repeats_values = keys.repeats_values;
  if (const absl::Status status = harness::Validate(plan.workload); !status.ok())
    return Wrong("repeats_values", std::string(status.message()));
  PlanFaults(keys, plan);

  if (keys.processors.has_value()) plan.processors = static_cast<std::uint8_t>(*keys.processors);
  if (keys.date.has_value()) plan.date = *ReadDate(*keys.date);
  plan.optional_calls = keys.optional_calls;

  const std::set<std::string> listed = ListedIn(project, JsonLine(*json));
  Planner planner(keys, project, listed);
  for (const RoleKeys& role : keys.roles) {
    for (std::uint16_t i = 0; i < role.count; ++i) {
      const NodeId node = NodeId::Replica(static_cast<std::uint16_t>(plan.servers.size()));
      NodePlan& added = plan.servers.emplace_back(planner.Plan(
          role, absl::StrCat("roles/", &role - keys.roles.data()), role.name, i, node));
      added.ready = role.ready;
      added.may_exit = role.may_exit;
      if (!role.upgraded_command.empty()) {
        added.upgraded = planner.LaunchOf(
            role.upgraded_command,
            absl::StrCat("roles/", &role - keys.roles.data(), "/upgraded_command"), added);
        plan.versions = {1, 2, keys.faults.rollbacks};
      }
      if (role.serves_clients) plan.serving_clients.Add(node);
      while (node.index() == 0 && plan.setup.size() < keys.setup.size())
        plan.setup.push_back(planner.LaunchOf(keys.setup[plan.setup.size()],
                                              absl::StrCat("setup/", plan.setup.size()), added));
    }
  }
  for (std::uint16_t i = 0; keys.client.has_value() && i < kMostClientPrograms; ++i)
    plan.clients.push_back(planner.Plan(*keys.client, "client", "client", i, NodeId::Client(i)));
  if (keys.faults.rollbacks && !plan.versions.are_several())
    return Wrong("faults/rollbacks", "no role has an \"upgraded_command\"");
  if (!planner.status().ok()) return planner.status();
  plan.programs =
      planner.HashOfPrograms(SubKey(kKernelVersion, JsonLine(*json) + absl::StrJoin(listed, "/")));
  return plan;
}

}  // namespace stampede::binaries
