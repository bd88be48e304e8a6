#include "stampede/replay/trace_diff.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/behavior_difference.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/expander.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/internal/migrate.h"

namespace stampede {
namespace {

constexpr std::size_t kMostFields = 8;
constexpr std::size_t kMinSearchedSteps = 200;

using SharedJson = std::shared_ptr<const internal::Expanded>;

// A step without its numbers, times and fingerprint.
struct TimelessStep {
  SharedJson fields;
  SharedJson state;  // null if the trace has none
};

// A trace indexed by name. It has only the hashes of steps, because their whole values may take
// far more memory than the text.
struct NamedTrace {
  struct Step {
    std::string name;
    std::string node;
    std::uint64_t number = 0;
    std::uint64_t hash = 0;
    std::optional<std::uint64_t> state;
  };

  Json header;
  absl::flat_hash_map<std::string, std::size_t> places;  // index in `steps`, by input name
  std::vector<Step> steps;
  std::map<std::size_t, TimelessStep> wanted;  // the values of some steps, by index
  std::map<std::string, std::string> decisions;
  std::string verdict = "no violation";
};

// The name and content of the decision in this line; nullopt if the line has none.
std::optional<std::pair<std::string, std::string>> DecisionOf(const Json& json) {
  for (const char* key : {"message", "release", "window", "crash", "entropy"}) {
    if (!json.contains(key)) continue;
    Json rest = json;
    for (const char* other : {key, "node_name", "from_name", "to_name"}) rest.erase(other);
    return std::pair(std::string(key) + " " + JsonLine(json[key]), JsonLine(rest));
  }
  return std::nullopt;
}

absl::Status AddStep(Json& json, internal::Expander& expander, NamedTrace& run) {
  const Json node = json.value("node", Json());
  NamedTrace::Step step{json["name"].get<std::string>(),
                        node.is_string() ? node.get<std::string>() : "?", 0, 0, std::nullopt};
  FromJson(json["step"], step.number).IgnoreError();
  std::optional<Json> state;
  if (json.contains("state")) state = std::move(json["state"]);
  for (const char* key : {"step", "at", "because", "fingerprint", "state"}) json.erase(key);
  EraseNamesOfPeers(json);
  if (json.contains("input") && json["input"].is_object()) json["input"].erase("now");
  const auto fields = expander.Expand(json);
  if (!fields.ok()) return fields.status();
  const auto whole_state = state.has_value() ? expander.Expand(*state) : SharedJson();
  if (!whole_state.ok()) return whole_state.status();
  step.hash = (*fields)->hash;
  if (state.has_value()) step.state = (*whole_state)->hash;
  if (run.wanted.contains(run.steps.size())) run.wanted[run.steps.size()] = {*fields, *whole_state};
  run.places[step.name] = run.steps.size();
  run.steps.push_back(std::move(step));
  return absl::OkStatus();
}

// With `wanted` steps, it reads no further than the last of them.
absl::StatusOr<NamedTrace> ReadRun(std::string_view text,
                                   const std::vector<std::size_t>& wanted = {}) {
  if (const auto protocol = TraceProtocol(text); !protocol.ok()) return protocol.status();
  NamedTrace run;
  for (const std::size_t index : wanted) run.wanted[index];
  std::optional<internal::Expander> expander;
  std::size_t next = 0;
  for (std::size_t number = 1; next < text.size(); ++number) {
    if (!wanted.empty() && run.steps.size() > run.wanted.rbegin()->first) break;
    const auto refuse = [number](absl::string_view why) {
      return absl::InvalidArgumentError("line " + std::to_string(number) + ": " + std::string(why));
    };
    const std::size_t place = next;
    const std::size_t end = std::min(text.find('\n', place), text.size());
    next = end + 1;
    auto json = ParseJson(text.substr(place, end - place));
    if (!json.ok()) return refuse(json.status().message());
    if (!json->is_object()) return refuse("expected an object");
    MigrateTraceLine(*json);
    if (number == 1) {
      expander.emplace(*json);
      run.header = *std::move(json);
    } else if (json->contains("do")) {
      const std::string what = "do " + JsonLine(*json);
      run.decisions[what] = "";
    } else if (const auto decision = DecisionOf(*json)) {
      run.decisions.insert(*decision);
    } else if (json->contains("step") && json->contains("name") && (*json)["name"].is_string()) {
      if (auto status = AddStep(*json, *expander, run); !status.ok())
        return refuse(status.message());
    } else if (json->contains("violation")) {
      const Json& violation = (*json)["violation"];
      run.verdict = violation.is_object() && violation.contains("summary")
                        ? JsonLine(violation["invariant"]) + " " + JsonLine(violation["summary"])
                        : "a violation";
    }
  }
  return run;
}

Json JsonOfStep(const TimelessStep& step, bool with_state) {
  Json json = ParseJson(step.fields->ToText()).value_or(Json::object());
  if (with_state && json.is_object())
    json["state"] = ParseJson(step.state->ToText()).value_or(Json());
  return json;
}

void DiffDecisions(const NamedTrace& a, const NamedTrace& b, std::vector<std::string>& only_a) {
  for (const auto& [name, decision] : a.decisions) {
    const auto other = b.decisions.find(name);
    if (other != b.decisions.end() && other->second == decision) continue;
    only_a.push_back(name + (decision.empty() ? "" : " " + decision));
  }
}

// `steps` has both versions of the first of the `changed` steps.
std::vector<std::string> FirstAction(std::vector<std::array<Json, 2>> steps,
                                     const std::vector<StepDifference>& changed) {
  using internal::StepComparer;
  StepComparer comparer;
  for (auto& [a, b] : steps) {
    internal::DecodeEffects(a);
    internal::DecodeEffects(b);
    comparer.Learn(StepComparer::kBefore, a);
    comparer.Learn(StepComparer::kAfter, b);
  }
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < steps.size() && lines.empty(); ++i) {
    const auto difference = comparer.Compare(steps[i][0], steps[i][1]);
    if (!difference.has_value()) continue;
    lines = {"First difference: " + Headline(*difference), "  At " + changed[i].name + ", step " +
                                                               std::to_string(changed[i].step_a) +
                                                               " of A (- A, + B):"};
    for (const std::string& effect : difference->effects) lines.push_back("    " + effect);
  }
  for (const auto& [side, name] :
       {std::pair(StepComparer::kBefore, "A"), std::pair(StepComparer::kAfter, "B")}) {
    if (!comparer.only(side).empty())
      lines.push_back(std::string("Fields that only ") + name +
                      " has: " + absl::StrJoin(comparer.only(side), ", "));
  }
  return lines;
}

}  // namespace

absl::StatusOr<TraceDifference> DiffTraces(std::string_view text_a, std::string_view text_b,
                                           std::size_t most_detailed) {
  const auto a = ReadRun(text_a);
  if (!a.ok()) return absl::InvalidArgumentError("A: " + std::string(a.status().message()));
  const auto b = ReadRun(text_b);
  if (!b.ok()) return absl::InvalidArgumentError("B: " + std::string(b.status().message()));
  TraceDifference difference;
  for (const char* part : {"cluster", "settings"}) {
    const auto fields = JsonDifferences(a->header.value(part, Json::object()), "A",
                                        b->header.value(part, Json::object()), "B", 40);
    difference.options.insert(difference.options.end(), fields.begin(), fields.end());
  }
  DiffDecisions(*a, *b, difference.only_a);
  DiffDecisions(*b, *a, difference.only_b);
  std::vector<std::size_t> detailed_a;
  std::vector<std::size_t> detailed_b;
  for (std::size_t i = 0; i < a->steps.size(); ++i) {
    const NamedTrace::Step& of_a = a->steps[i];
    const auto place = b->places.find(of_a.name);
    if (place == b->places.end()) {
      difference.steps_only_a.push_back(of_a.name);
      continue;
    }
    const NamedTrace::Step& of_b = b->steps[place->second];
    const bool has_states = of_a.state.has_value() && of_b.state.has_value();
    if (of_a.hash == of_b.hash && (!has_states || of_a.state == of_b.state)) {
      ++difference.same;
      continue;
    }
    difference.changed.push_back({of_a.name, of_a.node, of_a.number, of_b.number, {}});
    // A new field changes many steps before the one in which a node acts differently.
    if (detailed_a.size() == std::max(most_detailed, kMinSearchedSteps)) continue;
    detailed_a.push_back(i);
    detailed_b.push_back(place->second);
  }
  if (!detailed_a.empty()) {
    const auto values_a = ReadRun(text_a, detailed_a)->wanted;
    const auto values_b = ReadRun(text_b, detailed_b)->wanted;
    std::vector<std::array<Json, 2>> searched;
    for (std::size_t i = 0; i < detailed_a.size(); ++i) {
      const TimelessStep& of_a = values_a.at(detailed_a[i]);
      const TimelessStep& of_b = values_b.at(detailed_b[i]);
      if (i < kMinSearchedSteps)
        searched.push_back({JsonOfStep(of_a, false), JsonOfStep(of_b, false)});
      if (i >= most_detailed) continue;
      const bool has_states = of_a.state != nullptr && of_b.state != nullptr;
      difference.changed[i].fields = JsonDifferences(
          JsonOfStep(of_a, has_states), "A", JsonOfStep(of_b, has_states), "B", kMostFields);
    }
    difference.first_action = FirstAction(searched, difference.changed);
  }
  std::map<std::size_t, std::string> only_b;
  for (const auto& [name, step] : b->places) {
    if (!a->places.contains(name)) only_b.emplace(step, name);
  }
  for (auto& [step, name] : only_b) difference.steps_only_b.push_back(std::move(name));
  difference.verdict_a = a->verdict;
  difference.verdict_b = b->verdict;
  return difference;
}

std::string ShowDifference(const TraceDifference& difference, std::size_t most_lines) {
  std::string text;
  const auto list = [&](const std::string& title, const std::vector<std::string>& lines) {
    if (lines.empty()) return;
    text += title + " (" + std::to_string(lines.size()) + "):\n";
    for (std::size_t i = 0; i < lines.size() && i < most_lines; ++i) text += "  " + lines[i] + "\n";
    if (lines.size() > most_lines) text += "  ...\n";
  };
  for (const std::string& line : difference.first_action) text += line + "\n";
  list("Options that differ", difference.options);
  list("Decided in A only", difference.only_a);
  list("Decided in B only", difference.only_b);
  if (!difference.changed.empty()) {
    const StepDifference& first = difference.changed.front();
    text += "The runs diverge at " + first.name + ", taken by " + first.node + " in step " +
            std::to_string(first.step_a) + " of A and " + std::to_string(first.step_b) + " of B\n";
  }
  std::size_t shown = 0;
  for (const StepDifference& changed : difference.changed) {
    if (++shown > most_lines) {
      text += "... and " + std::to_string(difference.changed.size() - most_lines) +
              " more steps with different results\n";
      break;
    }
    text += "  " + changed.name + "  (" + changed.node + ")\n";
    for (const std::string& field : changed.fields) text += "    " + field + "\n";
  }
  list("Happened in A only", difference.steps_only_a);
  list("Happened in B only", difference.steps_only_b);
  text += std::to_string(difference.same) + " steps are the same in both, " +
          std::to_string(difference.changed.size()) + " had different results.\n";
  text += "A ends with " + difference.verdict_a + ".\nB ends with " + difference.verdict_b + ".\n";
  return text;
}

}  // namespace stampede
