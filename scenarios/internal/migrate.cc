#include "stampede/scenarios/internal/migrate.h"

#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "stampede/core/internal/number_text.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/node_id.h"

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

// Replaces each key with `rename(key)` and keeps the order of the keys.
template <class F>
void RenameKeys(Json& object, F&& rename) {
  Json renamed = Json::object();
  for (auto& [key, value] : object.items()) renamed[std::string(rename(key))] = std::move(value);
  object = std::move(renamed);
}

void RenameKey(Json& object, std::string_view old, std::string_view now) {
  if (!object.contains(old) || object.contains(now)) return;
  RenameKeys(object, [&](std::string_view key) { return key == old ? now : key; });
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

void MigrateScenario(Json& scenario) {
  if (!scenario.is_object()) return;
  // A user's protocol may use an old invariant name or text today, so these are converted only in
  // version 1 files and in files without a version for vsr or abd, which no longer use them.
  const Json version = scenario.value("version", Json());
  const Json protocol = scenario.value("protocol", Json());
  const bool was_known =
      version == 1 || (version.is_null() && (protocol == "vsr" || protocol == "abd"));
  if (version == 1) scenario["version"] = 2;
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
