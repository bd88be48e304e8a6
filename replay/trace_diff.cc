#include "stampede/replay/trace_diff.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/json.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/internal/migrate.h"

namespace stampede {
namespace {

constexpr std::size_t kMostFields = 8;

// A trace indexed by name. It stores only the offsets of steps, because parsed JSON takes ten times
// the memory of the text.
struct NamedTrace {
  explicit NamedTrace(std::string_view all) : text(all) {}

  // Parses a step and migrates it to the current trace version.
  Json Step(std::size_t number) const {
    const std::string_view rest = text.substr(steps[number]);
    Json step = *ParseJson(rest.substr(0, rest.find('\n')));
    MigrateTraceLine(step);
    return step;
  }

  std::string_view text;
  Json header;
  absl::flat_hash_map<std::string, std::size_t> places;  // index in `steps`, by input name
  std::vector<std::size_t> steps;                        // offsets in `text`
  std::map<std::string, std::string> decisions;
  std::string verdict = "no violation";
};

// The name and content of the decision in this line; nullopt if the line has none.
std::optional<std::pair<std::string, std::string>> DecisionOf(const Json& json) {
  for (const char* key : {"message", "release", "window", "crash", "entropy"}) {
    if (!json.contains(key)) continue;
    Json rest = json;
    rest.erase(key);
    return std::pair(std::string(key) + " " + JsonLine(json[key]), JsonLine(rest));
  }
  return std::nullopt;
}

absl::StatusOr<NamedTrace> ReadRun(std::string_view text) {
  if (const auto protocol = TraceProtocol(text); !protocol.ok()) return protocol.status();
  NamedTrace run(text);
  std::size_t next = 0;
  for (std::size_t number = 1; next < text.size(); ++number) {
    const std::size_t place = next;
    const std::size_t end = std::min(text.find('\n', place), text.size());
    next = end + 1;
    auto json = ParseJson(text.substr(place, end - place));
    if (!json.ok() || !json->is_object()) {
      return absl::InvalidArgumentError(
          "line " + std::to_string(number) + ": " +
          (json.ok() ? "expected an object" : std::string(json.status().message())));
    }
    MigrateTraceLine(*json);
    if (number == 1) {
      run.header = *std::move(json);
    } else if (json->contains("do")) {
      const std::string what = "do " + JsonLine(*json);
      run.decisions[what] = "";
    } else if (const auto decision = DecisionOf(*json)) {
      run.decisions.insert(*decision);
    } else if (json->contains("step") && json->contains("name") && (*json)["name"].is_string()) {
      run.places[(*json)["name"].get<std::string>()] = run.steps.size();
      run.steps.push_back(place);
    } else if (json->contains("violation")) {
      const Json& violation = (*json)["violation"];
      run.verdict = violation.is_object() && violation.contains("summary")
                        ? JsonLine(violation["invariant"]) + " " + JsonLine(violation["summary"])
                        : "a violation";
    }
  }
  return run;
}

// Removes the step's numbers, times and fingerprint.
void ForgetTimes(Json& step) {
  for (const char* key : {"step", "at", "because", "fingerprint"}) step.erase(key);
  if (step.contains("input") && step["input"].is_object()) step["input"].erase("now");
}

std::uint64_t NumberOf(const Json& step) {
  std::uint64_t number = 0;
  FromJson(step["step"], number).IgnoreError();
  return number;
}

void DiffDecisions(const NamedTrace& a, const NamedTrace& b, std::vector<std::string>& only_a) {
  for (const auto& [name, decision] : a.decisions) {
    const auto other = b.decisions.find(name);
    if (other != b.decisions.end() && other->second == decision) continue;
    only_a.push_back(name + (decision.empty() ? "" : " " + decision));
  }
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
  for (std::size_t i = 0; i < a->steps.size(); ++i) {
    Json of_a = a->Step(i);
    const std::string name = of_a["name"].get<std::string>();
    const auto place = b->places.find(name);
    if (place == b->places.end()) {
      difference.steps_only_a.push_back(name);
      continue;
    }
    Json of_b = b->Step(place->second);
    const Json node = of_a.value("node", Json());
    StepDifference changed{
        name, node.is_string() ? node.get<std::string>() : "?", NumberOf(of_a), NumberOf(of_b), {}};
    ForgetTimes(of_a);
    ForgetTimes(of_b);
    if (of_a.contains("state") != of_b.contains("state")) {  // one trace is without states
      of_a.erase("state");
      of_b.erase("state");
    }
    if (of_a == of_b) {
      ++difference.same;
      continue;
    }
    if (difference.changed.size() < most_detailed) {
      changed.fields = JsonDifferences(of_a, "A", of_b, "B", kMostFields);
    }
    difference.changed.push_back(std::move(changed));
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
  list("Options that differ", difference.options);
  list("Decided in A only", difference.only_a);
  list("Decided in B only", difference.only_b);
  if (!difference.changed.empty()) {
    const StepDifference& first = difference.changed.front();
    text += "The runs part at " + first.name + ", taken by " + first.node + " in step " +
            std::to_string(first.step_a) + " of A and " + std::to_string(first.step_b) + " of B\n";
  }
  std::size_t shown = 0;
  for (const StepDifference& changed : difference.changed) {
    if (++shown > most_lines) {
      text += "... and " + std::to_string(difference.changed.size() - most_lines) +
              " more steps that came out differently\n";
      break;
    }
    text += "  " + changed.name + "  (" + changed.node + ")\n";
    for (const std::string& field : changed.fields) text += "    " + field + "\n";
  }
  list("Happened in A only", difference.steps_only_a);
  list("Happened in B only", difference.steps_only_b);
  text += std::to_string(difference.same) + " steps are the same in both, " +
          std::to_string(difference.changed.size()) + " came out differently.\n";
  text += "A ends with " + difference.verdict_a + ".\nB ends with " + difference.verdict_b + ".\n";
  return text;
}

}  // namespace stampede
