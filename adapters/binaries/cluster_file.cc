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
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/binaries/assertions.h"
#include "stampede/binaries/cluster_keys.h"
#include "stampede/binaries/fault_plan.h"
#include "stampede/binaries/interpreters.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/process/folders.h"
#include "stampede/core/text/suggest.h"
#include "stampede/harness/final_reads.h"
#include "stampede/hunt/files/files.h"
#include "stampede/kernel/net/socket.h"
#include "stampede/sim/run_options.h"

namespace stampede::binaries {
namespace {

using kernel::HostFiles;
using kernel::kProjectFolder;
using kernel::Launch;
using kernel::Normalized;

// Stored scenarios hold hashes with this salt.
constexpr std::uint64_t kHashSalt = 7;

std::string AddressOf(NodeId node) {
  const std::string endpoint = kernel::Endpoint{kernel::HostOf(node)}.ToString();
  return endpoint.substr(0, endpoint.find(':'));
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
  return depth > 0 && std::ranges::any_of(internal::NamesIn(path), [&](const std::string& inner) {
           return HoldsCode(path / inner, depth - 1);
         });
}

// Python lists the folder of its script to import from it, and each name moves its objects. So
// notes, logs and findings beside the cluster file would change its runs. A listing shows code, and
// what the cluster file names, also as "*.conf".
std::set<std::string> ListedIn(const std::string& project, const std::string& cluster_file) {
  const std::set<std::string> words = absl::StrSplit(cluster_file, absl::ByAnyChar(" ;:,='\"/\\"));
  std::set<std::string> names;
  for (const std::string& name : internal::NamesIn(project)) {
    const std::filesystem::path path = std::filesystem::path(project) / name;
    if (words.contains(name) ||
        (path.has_extension() && words.contains("*" + path.extension().string())) ||
        HoldsCode(path, 3))
      names.insert(name);
  }
  return names;
}

constexpr char kBeginningsOfDrivers[] =
    "first_, parallel_driver_, serial_driver_, singleton_driver_, anytime_, eventually_, finally_";

std::optional<DriverPlan::Kind> KindOfDriver(const std::string& name) {
  for (std::size_t i = 0; i < EnumCount<DriverPlan::Kind>(); ++i) {
    if (name.starts_with(EnumName(static_cast<DriverPlan::Kind>(i))))
      return static_cast<DriverPlan::Kind>(i);
  }
  return std::nullopt;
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
        absl::StrAppend(&hosts, addresses.back(), " ", host, " ", node.ToString(),
                        role.count == 1 ? " " + role.name : "", "\n");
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
    const std::string programs = UseRoot(program.root, plan);
    if (!plan.files.Holds(folder)) plan.command.folders.push_back(folder);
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
    Texts environment = {
        {"HOME", folder},
        {"LANG", "C.UTF-8"},
        {"PATH", programs + "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin"},
        {"PYTHONUNBUFFERED", "1"}};
    if (keys_.hazards.junk_memory) environment["MALLOC_PERTURB_"] = "165";
    for (const auto& [name, value] : program.environment) environment[name] = Filled(value);
    // A path on the disk would hide the assertions.
    environment["ANTITHESIS_OUTPUT_DIR"] = kFolderOfAssertions;
    environment["ANTITHESIS_SDK_LOCAL_OUTPUT"] = std::string(kFolderOfAssertions) + "/sdk.jsonl";
    for (const auto& [name, value] : environment)
      plan.launch.environment.push_back(absl::StrCat(name, "=", value));
    search_ = environment["PATH"];
    follows_user_ = program.root.empty() && !program.environment.contains("PATH");
    if (!node.is_client() || keys_.workload != "none")
      plan.launch = LaunchOf(program.command, key + "/command", plan);
    return plan;
  }

  // REQUIRES: `plan` is the latest.
  Launch LaunchOf(const Words& command, const std::string& key, NodePlan& plan) {
    key_ = key;
    Launch launch = {"", {}, plan.launch.environment, plan.launch.folder};
    for (const std::string& word : command) launch.arguments.push_back(Filled(word));
    std::string name = command.empty() ? "" : launch.arguments[0];
    if (name.starts_with(project_ + "/")) name.replace(0, project_.size(), kProjectFolder);
    const std::string line = absl::StrJoin(launch.arguments, " ");
    std::string search = search_;
    UseInterpreters(absl::StrSplit(line, absl::ByAnyChar(" \t\n;'\"`()")), search, plan);
    NoteFilesIn(line, plan);
    bool exists = Find(name, search, launch, plan);
    if (!exists && follows_user_ && name.find('/') == std::string::npos) {
      UseProgramOfUser(name, search, plan);
      exists = Find(name, search, launch, plan);
    }
    if (!exists) {
      status_.Update(Wrong(
          key, "there is no program '" + name +
                   "' on the PATH or next to the cluster file; add its directory to \"paths\""));
    }
    Words of_script = WordsOfScript(RealPathOf(launch.path, plan));
    if (!of_script.empty()) of_script.push_back(launch.path);
    UseInterpreters(of_script, search, plan);
    std::ranges::replace(launch.environment, "PATH=" + search_, "PATH=" + search);
    return launch;
  }

  std::optional<Launch> LaunchIfGiven(const Words& command, const std::string& key,
                                      NodePlan& plan) {
    return command.empty() ? std::nullopt : std::optional(LaunchOf(command, key, plan));
  }

  // The nodes of a role, or one by its host name.
  ReplicaSet NodesCalled(const std::string& name, const std::string& key) {
    ReplicaSet nodes;
    std::uint16_t next = 0;
    for (const RoleKeys& role : keys_.roles) {
      for (std::uint16_t i = 0; i < role.count; ++i, ++next) {
        if (name.empty() || name == role.name || name == absl::StrCat(role.name, "-", i))
          nodes.Add(NodeId::Replica(next));
      }
    }
    if (nodes.empty()) status_.Update(Wrong(key, "there is no role or host '" + name + "'"));
    return nodes;
  }

  // REQUIRES: `client` is the latest plan.
  std::vector<DriverPlan> DriversOn(NodePlan& client) {
    const auto commands =
        keys_.folder_of_drivers.empty() ? keys_.drivers : CommandsInFolder(client);
    std::vector<DriverPlan> drivers;
    for (const auto& [name, command] : commands) {
      const auto fits = [](unsigned char letter) {
        return absl::ascii_isalnum(letter) || letter == '_' || letter == '-' || letter == '.';
      };
      const std::optional<DriverPlan::Kind> kind = KindOfDriver(name);
      if (!kind.has_value() || !std::ranges::all_of(name, fits))
        status_.Update(
            Wrong("drivers",
                  "'" + name +
                      "' must have only letters, digits, '_', '-' and '.', and begin with one of " +
                      kBeginningsOfDrivers));
      drivers.push_back(
          {kind.value_or(DriverPlan::Kind()), name, LaunchOf(command, "drivers/" + name, client)});
    }
    std::ranges::stable_sort(drivers, {}, &DriverPlan::kind);
    return drivers;
  }

  // A model runs on the host, in the project's folder.
  std::string CommandOfModel(const NodePlan& client) {
    NodePlan in_project = client;
    in_project.launch.folder = kProjectFolder;
    NoteFilesIn(keys_.model, in_project);
    return "cd '" + absl::StrReplaceAll(project_, {{"'", R"('\'')"}}) + "' && " + keys_.model;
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
  bool Find(const std::string& name, const std::string& search, Launch& launch,
            const NodePlan& plan) {
    Words places = absl::StrSplit(search, ':');
    if (name.find('/') != std::string::npos)
      places = {name.starts_with('/') ? "" : launch.folder, std::string(kProjectFolder)};
    return std::ranges::any_of(places, [&](const std::string& place) {
      launch.path = Normalized(absl::StrCat("/", place, "/", name));
      return plan.command.files.contains(launch.path) || NoteFile(launch.path, plan);
    });
  }

  void LetRun(const std::string& program, NodePlan& plan) {
    for (const std::string& path : PathsNeededBy(program)) {
      if (plan.files.Holds(path)) continue;
      plan.files.Add(path);
      plan.command.folders.push_back(Normalized(path + "/.."));
    }
    NoteFile(program, plan);
  }

  // Puts the program's folder first in `search`, a PATH.
  void UseProgramOfUser(const std::string& name, std::string& search, NodePlan& plan) {
    const std::string& found = OnPathOfUser(name);
    if (found.empty()) return;
    LetRun(found, plan);
    const std::string folder = Normalized(found + "/..") + ":";
    if (!search.starts_with(folder)) search.insert(0, folder);
  }

  // A program for one version of Python may fail under another. So a name such as python3 means
  // what it means in the user's shell, also after `env` and in a script.
  void UseInterpreters(const Words& words, std::string& search, NodePlan& plan) {
    const auto on_host = [this](const std::string& word) {
      return kernel::IsAtOrBelow(word, kProjectFolder)
                 ? project_ + word.substr(kProjectFolder.size())
                 : (std::filesystem::path(project_) / word).lexically_normal().string();
    };
    for (const std::string& word : words) {
      const std::filesystem::path path = word;
      if (!follows_user_ || !IsInterpreter(path.filename())) continue;
      // A cluster file may rest on Debian's client libraries, whatever Python its user has.
      const auto needs_debian = [&](const std::string& other) {
        return word.starts_with("python") && other.ends_with(".py") &&
               NeedsPythonOfDebian(on_host(other), OnPathOfUser(word));
      };
      std::error_code error;
      if (!path.has_parent_path()) {
        if (std::ranges::none_of(words, needs_debian)) UseProgramOfUser(word, search, plan);
      } else if (path.parent_path().filename() == "bin" &&
                 std::filesystem::is_regular_file(on_host(word), error)) {
        LetRun(on_host(word), plan);
      }
    }
  }

  // An environment of conda or Python knows its own path, and needs the host's C library. Returns
  // what the PATH begins with.
  std::string UseRoot(const std::string& given, NodePlan& plan) {
    namespace fs = std::filesystem;
    if (given.empty()) return "";
    std::error_code error;
    const fs::path root = fs::canonical(fs::path(project_) / given, error);
    if (!fs::is_directory(root, error) || root == "/") {
      status_.Update(Wrong(key_ + "/root", "'" + given + "' is not a directory below /"));
    } else if (fs::exists(root / "conda-meta", error) || fs::exists(root / "pyvenv.cfg", error)) {
      plan.files.Add(root);
      plan.command.folders.push_back(root.parent_path());
      return (root / "bin").string() + ":";
    } else {
      const std::string& own = plan.launch.folder;
      plan.files.UseRoot(root, own);
      if (plan.files.Holds(own) && !kernel::IsAtOrBelow(own, kProjectFolder) &&
          !fs::exists(root.string() + own, error))
        status_.Update(Wrong(
            key_ + "/folder",
            own + " is not in the image, which is read-only there; give a path such as /data"));
    }
    return "";
  }

  static std::string RealPathOf(std::string path, const NodePlan& plan) {
    constexpr int kMostLinks = 40;
    for (int i = 0; i < kMostLinks; ++i)
      path = plan.files.Follow(path, /*also_last=*/true).value_or(path);
    return plan.files.RealPathOf(path);
  }

  // Sources and data may lie beside the programs of a test template.
  std::map<std::string, Words> CommandsInFolder(const NodePlan& client) {
    const std::string& given = keys_.folder_of_drivers;
    const std::string folder =
        Normalized(given.starts_with('/') ? given : std::string(kProjectFolder) + "/" + given);
    std::map<std::string, Words> commands;
    std::error_code error;
    for (auto at = std::filesystem::directory_iterator(RealPathOf(folder, client), error);
         at != decltype(at)(); at.increment(error)) {
      const std::string name = at->path().filename();
      std::string begin(4, 0);
      std::ifstream(RealPathOf(folder + "/" + name, client)).read(begin.data(), 4);
      if (!KindOfDriver(name).has_value() || at->is_directory(error)) continue;
      if (begin.starts_with("#!") || begin == "\177ELF") {
        commands[name] = {folder + "/" + name};
      } else if ((at->status(error).permissions() & std::filesystem::perms::owner_exec) !=
                     std::filesystem::perms::none ||
                 name.ends_with(".sh") || name.ends_with(".py")) {
        status_.Update(Wrong("drivers", name + " is not a binary and does not start with #!"));
      }
    }
    if (commands.empty())
      status_.Update(
          Wrong("drivers", "programs cannot see any binary or #! script in " + folder +
                               " whose name begins with one of " + kBeginningsOfDrivers +
                               "; list any directory outside the project under \"paths\""));
    return commands;
  }

  // Returns whether it is a file of the host, which then counts for the hash.
  bool NoteFile(const std::string& path, const NodePlan& plan) {
    std::error_code error;
    const std::string real = RealPathOf(path, plan);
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
        status_.Update(
            Wrong(key_, "{{" + name + "}} is not a known placeholder" + Suggestion(name, names)));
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
  std::string search_;         // the latest PATH
  bool follows_user_ = false;  // the cluster file has not chosen that
  std::set<std::string> programs_;
  absl::Status status_;
};

void PlanServers(const ClusterKeys& keys, Planner& planner, ClusterPlan& plan) {
  std::vector<ReplicaSet> actors;
  for (const ActionKeys& action : keys.actions) {
    const std::string key = absl::StrCat("actions/", actors.size());
    actors.push_back(planner.NodesCalled(action.on, key + "/on"));
    ActionPlan& added =
        plan.actions.emplace_back(ActionPlan{action.name, {}, action.most, {}, action.retries});
    if (!action.after.empty())
      added.after =
          std::ranges::find(keys.actions, action.after, &ActionKeys::name) - keys.actions.begin();
    if (!action.fences.empty()) added.fences = planner.NodesCalled(action.fences, key + "/fences");
  }
  for (const RoleKeys& role : keys.roles) {
    const std::string key = absl::StrCat("roles/", &role - keys.roles.data());
    plan.has_start |= role.ready != Readiness() || !role.init.empty() || !keys.setup.empty();
    if (!role.upgraded_command.empty()) plan.versions = {1, 2, keys.faults.rollbacks};
    for (std::uint16_t i = 0; i < role.count; ++i) {
      const NodeId node = NodeId::Replica(static_cast<std::uint16_t>(plan.servers.size()));
      NodePlan& added = plan.servers.emplace_back(planner.Plan(role, key, role.name, i, node));
      added.ready = role.ready;
      added.may_exit = role.may_exit;
      added.may_abort = role.may_abort;
      added.upgraded =
          planner.LaunchIfGiven(role.upgraded_command, key + "/upgraded_command", added);
      added.first = planner.LaunchIfGiven(role.first_command, key + "/first_command", added);
      added.init = planner.LaunchIfGiven(role.init, key + "/init", added);
      added.probe = planner.LaunchIfGiven(role.ready.command, key + "/ready/command", added);
      for (std::size_t place = 0; place < actors.size(); ++place) {
        if (!actors[place].Contains(node)) continue;
        added.actions[place] = planner.LaunchOf(keys.actions[place].command,
                                                absl::StrCat("actions/", place, "/command"), added);
      }
      if (role.serves_clients) plan.serving_clients.Add(node);
      while (node.index() == 0 && plan.setup.size() < keys.setup.size())
        plan.setup.push_back(planner.LaunchOf(keys.setup[plan.setup.size()],
                                              absl::StrCat("setup/", plan.setup.size()), added));
    }
  }
}

void PlanClients(const ClusterKeys& keys, Planner& planner, ClusterPlan& plan) {
  if (!keys.client.has_value() && keys.drivers.empty() && keys.folder_of_drivers.empty()) return;
  for (std::uint16_t i = 0; i < kMostClientPrograms; ++i) {
    plan.clients.push_back(
        planner.Plan(keys.client.value_or(ClientKeys()), "client", "client", i, NodeId::Client(i)));
    if (i == 0) plan.drivers = planner.DriversOn(plan.clients[0]);
  }
  plan.has_start |=
      std::ranges::count(plan.drivers, DriverPlan::Kind::kFirst, &DriverPlan::kind) > 0;
  if (!keys.model.empty()) plan.model = planner.CommandOfModel(plan.clients[0]);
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
  constexpr std::size_t kMaxSize = 4 << 20;
  if (text.size() > kMaxSize)
    return absl::InvalidArgumentError(
        "it is larger than 4 MiB; put large files next to it, and read them from /project");
  auto json = ParseJson(text, /*comments=*/true);
  if (!json.ok()) return json.status();
  auto read = ReadKeys(*json);
  if (!read.ok()) return read.status();
  ClusterKeys& keys = *read;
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
  plan.marks = keys.marks;

  const std::set<std::string> listed = ListedIn(project, JsonLine(*json));
  Planner planner(keys, project, listed);
  PlanServers(keys, planner, plan);
  PlanClients(keys, planner, plan);
  if (plan.actions.size() + plan.drivers.size() > kMostCommands)
    return Wrong("drivers", "there can be at most 60 test drivers and actions in total");
  // The checks take a node that is fenced for one that runs.
  if (std::ranges::any_of(plan.actions,
                          [](const ActionPlan& one) { return !one.fences.empty(); }) &&
      (keys.faults.crashes.value_or(0) > 0 || plan.majority_progresses ||
       HasFinalReads(plan.workload)))
    return Wrong(
        "actions",
        R"(with "fences" no other node may be lost ("crashes", "progress"), and "promise" cannot be eventual)");
  if (keys.faults.rollbacks && !plan.versions.are_several())
    return Wrong("faults/rollbacks", "no role has an \"upgraded_command\"");
  if (!planner.status().ok()) return planner.status();
  plan.programs =
      planner.HashOfPrograms(SubKey(kHashSalt, JsonLine(*json) + absl::StrJoin(listed, "/")));
  return plan;
}

}  // namespace stampede::binaries
