#include "stampede/binaries/cluster_keys.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/civil_time.h"
#include "stampede/kernel/tasks/dispatch.h"
#include "stampede/sim/run_options.h"

namespace stampede::binaries {
namespace {

// A command may be one string for the shell, and a file a list of its lines.
void ExpandCommand(Json& command) {
  if (command.is_string()) command = Json::array({"sh", "-c", command});
}
void ExpandProgram(Json& program) {
  if (!program.is_object()) return;
  for (const char* key : {"command", "upgraded_command", "first_command", "init"}) {
    if (program.contains(key)) ExpandCommand(program[key]);
  }
  if (program.contains("faults")) {
    Json& faults = program["faults"];
    if (faults == "none" || faults == false) faults = Json::array();
    if (faults.is_array()) faults = Json{{"only", faults}};
  }
  if (program.contains("ready")) ExpandProgram(program["ready"]);
  if (!program.contains("files") || !program["files"].is_object()) return;
  for (Json& content : program["files"]) {
    if (!content.is_array() || !std::ranges::all_of(content, &Json::is_string)) continue;
    content = absl::StrJoin(content.get<Words>(), "\n") + "\n";
  }
}
void ExpandShortForms(Json& all) {
  all.erase("$schema");
  if (all.contains("client")) ExpandProgram(all["client"]);
  for (const char* key : {"roles", "actions"}) {
    if (all.contains(key) && all[key].is_array()) std::ranges::for_each(all[key], ExpandProgram);
  }
  for (const char* key : {"setup", "drivers"}) {
    if (all.contains(key) && all[key].is_structured())
      std::ranges::for_each(all[key], ExpandCommand);
  }
}

absl::Status CheckKeys(const ClusterKeys& keys) {
  const std::string name =
      "a name must start with a lowercase letter and have at most 40 characters: lowercase "
      "letters, digits, - and _";
  if (keys.version != 1) return Wrong("version", "this release of Stampede only reads version 1");
  if (!IsName(keys.name)) return Wrong("name", name);
  if (keys.timeout < Milliseconds(10) || keys.timeout > Seconds(60))
    return Wrong("timeout",
                 R"(expected how long a node waits for a silent peer, from "10ms" to "60s")");
  std::set<std::string> taken = {"address", "host", "index", "number", "client"};
  int nodes = 0;
  for (const RoleKeys& role : keys.roles) {
    const std::string key = absl::StrCat("roles/", &role - keys.roles.data());
    if (!IsName(role.name)) return Wrong(key + "/name", name);
    if (!taken.insert(role.name).second)
      return Wrong(key + "/name", "'" + role.name + "' is already in use");
    if (role.count == 0) return Wrong(key + "/count", "must be at least 1");
    nodes += role.count;
  }
  if (nodes == 0 || nodes > kMostReplicas)
    return Wrong("roles", "there must be 1 to 64 nodes in total");
  if (keys.faults.crashes.value_or(0) >= nodes)
    return Wrong("faults/crashes", "must be less than the number of nodes");
  if (const std::string why = FindContradiction(GuaranteesOf(keys)); !why.empty())
    return Wrong("guarantees", why);
  if (keys.faults.crashes > 0 && GuaranteesOf(keys).waived.Has(Guarantee::kSurvivesCrashes))
    return Wrong("faults/crashes", "must be 0 if survives-crashes is waived");
  if (keys.faults.rots > nodes) return Wrong("faults/rots", "must not exceed the number of nodes");
  if (keys.hazards.descriptors < 8 || keys.hazards.descriptors > 1 << 20)
    return Wrong("hazards/descriptors", "must be from 8 to 1048576");
  if (keys.processors.value_or(1) < 1 || keys.processors > kMostProcessors)
    return Wrong("processors", "must be from 1 to 64");
  for (const std::string& call : keys.optional_calls) {
    if (!kernel::IsNameOfCall(call))
      return Wrong("optional_calls", "'" + call + "' is not a system call");
  }
  if (keys.date.has_value() && !ReadDate(*keys.date).has_value())
    return Wrong("date", R"(expected a date such as "2030-01-31", from 1971 to 2200)");
  const bool has_drivers = !keys.drivers.empty() || !keys.folder_of_drivers.empty();
  const bool has_client =
      keys.client.has_value() && (!keys.client->command.empty() || !has_drivers);
  if (has_client == (keys.workload == "none"))
    return Wrong("client", "a workload needs a client, and a client needs a workload");
  if (keys.model.empty() == (keys.workload == "own"))
    return Wrong("model", R"(the workload "own" needs a model, and a model needs that workload)");
  if (keys.marks.size() > kMostMarks) return Wrong("marks", "there can be at most 100");
  std::set<std::string> marks = {"output"};
  for (const std::string& mark : keys.marks) {
    if (mark.empty() || !marks.insert(mark).second)
      return Wrong("marks", "'" + mark + "' is already in use");
  }
  taken = {"wake", "ask-again", "resend"};
  for (const ActionKeys& action : keys.actions) {
    const std::string key = absl::StrCat("actions/", &action - keys.actions.data());
    if (!IsName(action.name)) return Wrong(key + "/name", name);
    if (!action.after.empty() &&
        std::ranges::find(keys.actions, action.after, &ActionKeys::name) - keys.actions.begin() >=
            &action - keys.actions.data())
      return Wrong(key + "/after", "must name an action that is listed before this one");
    if (!taken.insert(action.name).second)
      return Wrong(key + "/name", "'" + action.name + "' is already in use");
    if (action.most == 0) return Wrong(key + "/most", "must be at least 1");
  }
  for (const RoleKeys& role : keys.roles) {
    const std::string key = absl::StrCat("roles/", &role - keys.roles.data(), "/faults");
    for (const FaultKind kind : role.faults.only.value_or(std::vector<FaultKind>())) {
      if (kind == FaultKind::kCrash && keys.faults.crashes.value_or(0) == 0)
        return Wrong(
            key,
            R"(a "crash" is permanent, and needs "crashes" in the cluster's "faults". Did you mean "kill" or "restart"?)");
      if (kind == FaultKind::kRot && keys.faults.rots == 0)
        return Wrong(key, R"("rot" needs "rots" in the cluster's "faults")");
    }
  }
  if (has_client && std::ranges::none_of(keys.roles, &RoleKeys::serves_clients))
    return Wrong("roles", "with a workload, at least one role must serve clients");
  for (const std::string& path : keys.paths) {
    std::error_code error;
    if (!path.starts_with('/') || kernel::Normalized(path) == "/" ||
        !std::filesystem::exists(path, error))
      return Wrong("paths",
                   "'" + path + "' is not the absolute path of a file or directory below /");
  }
  return absl::OkStatus();
}

}  // namespace

StatedGuarantees GuaranteesOf(const ClusterKeys& keys) {
  StatedGuarantees stated = {Guarantees::Of(keys.guarantees), Guarantees::Of(keys.waives)};
  if (keys.faults.crashes == 0) stated.waived.Add(Guarantee::kSurvivesCrashes);
  return stated;
}

absl::Status Wrong(const std::string& key, const std::string& why) {
  return absl::InvalidArgumentError("/" + key + ": " + why);
}

bool IsName(const std::string& name) {
  const auto fits = [](unsigned char letter) {
    return absl::ascii_islower(letter) || absl::ascii_isdigit(letter) || letter == '-' ||
           letter == '_';
  };
  return !name.empty() && name.size() <= 40 &&
         absl::ascii_islower(static_cast<unsigned char>(name[0])) &&
         std::ranges::all_of(name, fits);
}

std::optional<Duration> ReadDate(const std::string& text) {
  absl::CivilDay day;
  if (!absl::ParseCivilTime(text, &day) || day.year() < 1971 || day.year() > 2200)
    return std::nullopt;
  return Seconds(absl::CivilSecond(day) - absl::CivilSecond(1970) + std::int64_t{12} * 3'600);
}

absl::StatusOr<ClusterKeys> ReadKeys(Json& json) {
  if (json.is_object()) ExpandShortForms(json);
  ClusterKeys keys;
  Json plain = json;
  const bool has_folder = plain.contains("drivers") && plain["drivers"].is_string();
  if (has_folder) plain.erase("drivers");
  if (const absl::Status status = FromJson(plain, keys); !status.ok()) return status;
  if (has_folder) keys.folder_of_drivers = json["drivers"].get<std::string>() + "/";
  if (const absl::Status status = CheckKeys(keys); !status.ok()) return status;
  for (RoleKeys& role : keys.roles) {
    if (role.command.empty()) continue;
    const auto off = keys.faults.off_for.find(std::filesystem::path(role.command[0]).filename());
    if (off != keys.faults.off_for.end())
      role.faults.off.insert(role.faults.off.end(), off->second.begin(), off->second.end());
  }
  return keys;
}

}  // namespace stampede::binaries
