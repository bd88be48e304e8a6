#include "stampede/scenarios/internal/migrate.h"

#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/node_id.h"

namespace stampede {
namespace {

struct NewName {
  std::string_view old;
  std::string_view now;
};

template <std::size_t kSize>
std::string_view NameToday(const std::array<NewName, kSize>& names, std::string_view name) {
  for (const NewName& one : names) {
    if (one.old == name) return one.now;
  }
  return name;
}

// The old and new names of generic invariants.
constexpr std::array<NewName, 3> kInvariants = {{{"one-leader", "election-safety"},
                                                 {"kept-term", "durable-term"},
                                                 {"replies", "commit-order"}}};

void RenameInvariants(Json& names) {
  if (names.is_string()) names = std::string(NameToday(kInvariants, names.get<std::string>()));
  if (!names.is_array()) return;
  for (Json& name : names) RenameInvariants(name);
}

// Keeps the order of the keys.
void RenameKey(Json& object, std::string_view old, std::string_view now) {
  if (!object.contains(old) || object.contains(now)) return;
  Json::object_t renamed;  // operator[] would compare each key with all earlier ones
  for (auto& [key, value] : object.items())
    renamed.emplace_back(key == old ? std::string(now) : key, std::move(value));
  object = std::move(renamed);
}

// Removes `word`, or a number, from the front of `text`. Returns false if it is not there.
bool Take(std::string_view& text, std::string_view word) {
  if (!text.starts_with(word)) return false;
  text.remove_prefix(word.size());
  return true;
}
bool Take(std::string_view& text, std::uint64_t& number) {
  return internal::TakeNumber(text, number);
}

// Parses a version 1 log entry: `c0#5 "put x 5" (epoch 1, view 0)`. The client's number is omitted,
// because it equals the client's index only until the client restarts.
std::optional<Json> EntryOf(std::string_view text) {
  std::uint64_t number = 0;
  Json entry = Json::object();
  if (!Take(text, "c") || !Take(text, number) || !Take(text, "#") || !Take(text, number)) {
    return std::nullopt;
  }
  entry["request"] = number;
  const std::size_t numbers = text.rfind(" (");
  if (!Take(text, " ") || numbers == std::string_view::npos) return std::nullopt;
  const std::string operation(text.substr(0, numbers - 1));
  if (operation == "registers") {
    entry["kind"] = "register";
  } else {
    const auto json = ParseJson(operation);
    if (!json.ok()) return std::nullopt;
    entry["operation"] = *json;
  }
  text.remove_prefix(numbers + 1);
  if (Take(text, "epoch ") && Take(text, number) && Take(text, ", ")) entry["epoch"] = number;
  if (!Take(text, "view ") || !Take(text, number) || text != ")") return std::nullopt;
  entry["view"] = number;
  return entry;
}

// Parses a version 1 log: `5 entries, the first 2 dropped, the last c0#5 "put x 5" (view 0)`.
std::optional<Json> LogOf(std::string_view text) {
  if (text == "empty") return Json{{"size", 0}};
  std::uint64_t size = 0;
  std::uint64_t dropped = 0;
  if (!Take(text, size) || size > 100'000 || !(Take(text, " entries") || Take(text, " entry"))) {
    return std::nullopt;
  }
  if (text == ", all dropped") return Json{{"size", size}, {"dropped", size}};
  if (Take(text, ", the first ") && !(Take(text, dropped) && Take(text, " dropped"))) {
    return std::nullopt;
  }
  if (!Take(text, ", the last ") || dropped >= size) return std::nullopt;
  auto last = EntryOf(text);
  if (!last.has_value()) return std::nullopt;
  Json log = {{"size", size}};
  if (dropped > 0) log["dropped"] = dropped;
  Json& entries = log["entries"] = Json::array();
  for (std::uint64_t i = dropped + 1; i < size; ++i) entries.push_back(Json::object());
  entries.push_back(*std::move(last));
  return log;
}

// Converts the logs, checkpoints and replica sets in a node's state from version 1 text to JSON.
void MakeData(Json& fields) {
  if (!fields.is_object()) return;
  for (auto& [key, value] : fields.items()) {
    MakeData(value);
    if (!value.is_string()) continue;
    const std::string whole = value.get<std::string>();
    std::string_view text = whole;
    std::uint64_t op = 0;
    if (key == "log") {
      if (auto log = LogOf(text)) value = *std::move(log);
    } else if (key == "checkpoint" &&
               (text == "none" || (Take(text, "after op ") && Take(text, op)))) {
      value = Json{{"op", op}};
    } else if (text.starts_with('{') && text.ends_with('}')) {
      Json nodes = Json::array();
      for (text = text.substr(1, text.size() - 2); !text.empty();) {
        const std::string_view node = text.substr(0, text.find(' '));
        nodes.push_back(std::string(node));
        text.remove_prefix(std::min(text.size(), node.size() + 1));
      }
      value = std::move(nodes);
    }
  }
}

// Migrates a step. A step with both clock drift and a jump is split, and the jump is returned.
std::optional<Json> MigrateStep(Json& step, bool texts) {
  constexpr std::array<NewName, 4> kKeys = {{{"slow", "slow-node"},
                                             {"slow_disk", "slow-disk"},
                                             {"fill_disk", "full-disk"},
                                             {"lose", "loss"}}};
  if (!step.is_object()) return std::nullopt;
  for (const NewName& key : kKeys) RenameKey(step, key.old, key.now);
  if (texts && step.contains("check") && step.contains("is")) MakeData(step["is"]);
  // With "reads" it is today's step that sets a clock.
  if (!step.contains("clock") || step.contains("reads")) return std::nullopt;
  std::optional<Json> second;
  if (step.contains("jump")) {
    Json jump = step;
    for (const char* key : {"rate", "for"}) jump.erase(key);
    RenameKey(jump, "clock", "clock-jump");
    RenameKey(jump, "jump", "by");
    if (!step.contains("rate")) {
      step = std::move(jump);
      return std::nullopt;
    }
    for (const char* key : {"name", "note"}) jump.erase(key);
    second = std::move(jump);
    step.erase("jump");
  }
  if (!step.contains("rate")) step["rate"] = kMillion;
  RenameKey(step, "clock", "clock-drift");
  return second;
}

// Migrates the list of disabled invariants in a scenario or trace.
void MigrateDisabled(Json& file) {
  if (!file.contains("without")) return;
  RenameInvariants(file["without"]);
  RenameKey(file, "without", "disable");
}

// Converts a version 1 window to a list of faults. Example of a window:
// {"pause": ["r1"], "slow": {"r1": 900}, "clock": {"r2": {"rate": 1500000, "jump": 20000}}}
Json FaultsOf(const Json& window) {
  const auto span = [](const Json& microseconds) -> Json {
    std::int64_t count = 0;
    if (!FromJson(microseconds, count).ok()) return microseconds;  // the reader reports the error
    return ShowDuration(Duration(count));
  };
  Json faults = Json::array();
  for (const auto& [kind, struck] : window.items()) {
    if (kind == "window") continue;
    if (!struck.is_object()) {
      faults.push_back({{kind == "fill_disk" ? "full-disk" : kind, struck}});
      continue;
    }
    for (const auto& [node, amount] : struck.items()) {
      if (kind != "clock") {
        const char* name = kind == "slow" ? "slow-node" : "slow-disk";
        faults.push_back({{name, node}, {"by", span(amount)}});
        continue;
      }
      if (amount.contains("rate")) {
        faults.push_back({{"clock-drift", node}, {"rate", amount["rate"]}});
      }
      if (amount.contains("jump")) {
        faults.push_back({{"clock-jump", node}, {"by", span(amount["jump"])}});
      }
    }
  }
  return faults;
}

void MigrateHeader(Json& header) {
  MigrateDisabled(header);
  if (!header.contains("options") || !header["options"].is_object()) return;
  Json settings = header["options"];
  header.erase("options");
  Json cluster = Json::object();
  const auto move = [&cluster](Json& from, const char* key) {
    if (!from.is_object() || !from.contains(key)) return;
    cluster[key] = std::move(from[key]);
    from.erase(key);
  };
  if (settings.contains("config")) move(settings["config"], "replicas");
  if (settings.contains("workload")) move(settings["workload"], "clients");
  move(settings, "config");
  header["cluster"] = std::move(cluster);
  header["settings"] = std::move(settings);
}

void MigrateCommand(Json& command) {
  constexpr std::array<NewName, 5> kVerbs = {{{"lose", "drop"},
                                              {"stop", "crash"},
                                              {"start", "restart"},
                                              {"stop-during", "crash-during-step"},
                                              {"trouble", "change-faults"}}};
  Json& verb = command["do"];
  if (verb.is_string()) verb = std::string(NameToday(kVerbs, verb.get<std::string>()));
  if (!command.contains("trouble")) return;
  command["trouble"] = FaultsOf(command["trouble"]);
  RenameKey(command, "trouble", "faults");
}

// Keys of version 1 are accepted in any version: they have no other meaning.
void MigrateKeysOfVersion1(Json& scenario) {
  // A user's protocol may use an old invariant name or text today, so these are converted only in
  // version 1 files and in files without a version for vsr or abd, which no longer use them.
  const Json version = scenario.value("version", Json());
  const Json protocol = scenario.value("protocol", Json());
  const bool was_known =
      version == 1 || (version.is_null() && (protocol == "vsr" || protocol == "abd"));
  MigrateDisabled(scenario);
  if (was_known && scenario.contains("expect") && scenario["expect"].is_object() &&
      scenario["expect"].contains("violation")) {
    RenameInvariants(scenario["expect"]["violation"]);
  }
  if (!scenario.contains("steps") || !scenario["steps"].is_array()) return;
  Json steps = Json::array();
  for (Json& step : scenario["steps"]) {
    auto second = MigrateStep(step, was_known);
    steps.push_back(std::move(step));
    if (second.has_value()) steps.push_back(*std::move(second));
  }
  scenario["steps"] = std::move(steps);
}

// Adds the keys that `object` lacks. The reader reports a value that is no object.
void AddDefaults(Json& object, const Json& defaults) {
  if (!object.is_object()) return;
  for (const auto& [key, value] : defaults.items()) object.emplace(key, Json(value));
}
void AddDefaults(Json& scenario, const char* key, const Json& defaults) {
  AddDefaults(*scenario.emplace(key, Json::object()).first, defaults);
}

void MakeHealingPermanent(Json& owner) {
  if (!owner.contains("steps") || !owner["steps"].is_array()) return;
  for (Json& step : owner["steps"]) {
    if (step.contains("heal") && step["heal"] == "all") step["heal"] = "permanently";
    MakeHealingPermanent(step);
  }
}

bool ExpectsViolation(const Json& scenario) {
  const Json expect = scenario.value("expect", Json());
  return expect.contains("violation") || expect.contains("no_progress_within");
}

Json FormerSettings(const Vocabulary& vocabulary) {
  Json settings = ParseJson(vocabulary.former_settings).value_or(Json::object());
  settings["kernel"] = 1;
  return settings;
}

// A file without a version has these rules too, but it may be new, so it stays strict.
void AddRulesOfVersion2(Json& scenario, const Vocabulary& vocabulary) {
  scenario.emplace("ends_exactly", true);
  if (scenario.contains("version")) scenario.emplace("strict", false);
  if (scenario.value("strict", Json(true)) == true) scenario.emplace("tries_ending", true);
  MakeHealingPermanent(scenario);
  if (HasObjectStore(vocabulary.roles))
    AddDefaults(scenario, "network", {{"connection_per_call", false}});
  if (vocabulary.only_replicas > 0 && vocabulary.roles.empty())
    AddDefaults(scenario, "cluster", {{"replicas", 3}});
  if (vocabulary.is_of_binaries()) AddDefaults(scenario, "options", FormerSettings(vocabulary));
}

// Findings once left their post-recovery check to `expect`.
bool HasLostItsExam(const Json& scenario) {
  const bool is_generated = JsonLine(scenario.value("why", Json())).starts_with("\"Shrunk from ") ||
                            (scenario.value("title", Json("")) == Json("") &&
                             scenario.value("options", Json()).contains("programs"));
  const Json steps = scenario.value("steps", Json());
  return is_generated && !ExpectsViolation(scenario) && !scenario.contains("finding") &&
         !scenario.contains("post_recovery") && steps.is_array() && !steps.empty() &&
         steps.back().contains("settle");
}

// Returns the older kernel that the settings named, or else 0.
int RemoveOlderKernel(Json& settings) {
  for (int kernel = 1; kernel < kKernelVersion; ++kernel) {
    if (!settings.contains("kernel") || settings["kernel"] != kernel) continue;
    settings.erase("kernel");
    return kernel;
  }
  return 0;
}

}  // namespace

absl::Status CheckVersion(const Json& version, int latest, const std::string& where,
                          const std::string& what) {
  std::int64_t number = 0;
  if (!FromJson(version, number).ok() || number < 1) {
    return JsonMisfit(where, "a version from 1 to " + std::to_string(latest), version);
  }
  if (number <= latest) return absl::OkStatus();
  return absl::InvalidArgumentError(JsonPlace(where) + "a " + what + " of version " +
                                    std::to_string(number) +
                                    " was written by a later release, which reads it; this one "
                                    "reads versions 1 to " +
                                    std::to_string(latest));
}

std::string MigrateScenario(Json& scenario, const Vocabulary& vocabulary) {
  if (!scenario.is_object()) return "";
  MigrateKeysOfVersion1(scenario);
  RenameKey(scenario, "exam", "post_recovery");
  int version = 2;
  FromJson(scenario.value("version", Json(version)), version).IgnoreError();
  std::string remark;
  if (version < 3) AddRulesOfVersion2(scenario, vocabulary);
  if (vocabulary.is_of_binaries() && scenario.contains("options")) {
    if (const int kernel = RemoveOlderKernel(scenario["options"]); kernel != 0) {
      remark = absl::StrCat("The file is for kernel ", kernel, ", but it ran on kernel ",
                            kKernelVersion, R"(. If it still tests what it should, set "kernel": )",
                            kKernelVersion, R"( in its "options".)");
    }
  }
  if (version < 3 && HasLostItsExam(scenario)) {
    absl::StrAppend(
        &remark, remark.empty() ? "" : " ",
        "This finding of an earlier version lost its post-recovery check when it was changed to "
        R"(expect "pass", so it may pass with its bug. Add "post_recovery": true.)");
  }
  return remark;
}

bool MigrateSettingsOfTrace(Json& settings, const Vocabulary& vocabulary) {
  if (!vocabulary.is_of_binaries()) return false;
  AddDefaults(settings, FormerSettings(vocabulary));
  return RemoveOlderKernel(settings) != 0;
}

void MigrateTraceLine(Json& line) {
  if (!line.is_object()) return;
  if (line.contains("stampede_trace")) return MigrateHeader(line);
  if (line.contains("step")) return RenameKey(line, "standing", "summary");
  if (line.contains("do")) return MigrateCommand(line);
  if (line.contains("crash") && line["crash"].is_object()) {
    return RenameKey(line["crash"], "within_budget", "within_fault_model");
  }
  if (line.contains("violation") && line["violation"].is_object()) {
    return RenameInvariants(line["violation"]["invariant"]);
  }
  if (line.contains("window")) line = {{"window", line["window"]}, {"faults", FaultsOf(line)}};
}

}  // namespace stampede
