#include "stampede/scenarios/internal/finding_json.h"

#include <algorithm>

#include "stampede/core/contract/violation.h"
#include "stampede/core/text/time_text.h"

namespace stampede::internal {

namespace {

// "guarantees" without "waives" waives all others.
StatedGuarantees ReadGuarantees(ObjectReader& file) {
  std::vector<Guarantee> declared;
  std::vector<Guarantee> waived;
  const bool declares = file.Get("guarantees", declared);
  const bool waives = file.Get("waives", waived);
  return {Guarantees::Of(declared),
          declares && !waives ? Guarantees::All() : Guarantees::Of(waived)};
}

void WriteGuarantees(const StatedGuarantees& stated, Json& file) {
  const bool waives_all = stated.waived == Guarantees::All();
  if (waives_all || !stated.declared.empty()) file["guarantees"] = ToJson(stated.declared.List());
  if (!waives_all && stated != StatedGuarantees()) file["waives"] = ToJson(stated.waived.List());
}

}  // namespace

void ReadLimits(ObjectReader& file, std::optional<StoredLimits>& limits) {
  const Json* json = file.Find("limits");
  if (json == nullptr) return;
  ObjectReader fields(*json, "/limits");
  StoredLimits& stored = limits.emplace();
  if (fields.Get("step_timeout", stored.step_timeout) && stored.step_timeout < Milliseconds(1))
    fields.ReportError(absl::InvalidArgumentError("/limits/step_timeout: the least is 1ms"));
  fields.Get("memory", stored.memory, ParseBytes);
  file.ReportError(fields.Finish());
}

void WriteLimits(const std::optional<StoredLimits>& limits, Json& file) {
  if (!limits.has_value()) return;
  Json& json = file["limits"] = Json::object();
  if (limits->step_timeout.has_value())
    json["step_timeout"] = ShowDuration(std::min(*limits->step_timeout, kMaxDuration));
  if (limits->memory.has_value()) json["memory"] = ShowByteLimit(*limits->memory);
}

void ReadFinding(ObjectReader& file, scenario::Scenario& scenario) {
  scenario.guarantees = ReadGuarantees(file);
  ReadLimits(file, scenario.limits);
  if (const Json* json = file.Find("flexible"); json != nullptr && *json != false) {
    scenario::Flexible& flexible = scenario.flexible.emplace();
    if (*json != true) {
      ObjectReader fields(*json, "/flexible");
      fields.Get("holds", flexible.holds);
      fields.Get("variation", flexible.variation);
      file.ReportError(fields.Finish());
    }
  }
  const Json* json = file.Find("finding");
  if (json == nullptr) return;
  scenario::SavedFinding& finding = scenario.finding.emplace();
  ObjectReader fields(*json, "/finding");
  fields.Get("violates", finding.violation);
  // Earlier releases recorded the run, and told an assertion only by the title or by its spaces.
  for (const char* unused : {"reaches", "applied", "digest", "fixed"}) fields.Find(unused);
  finding.is_assertion =
      finding.violation.find(' ') != std::string::npos || scenario.title.starts_with(kClaimPrefix);
  fields.Get("assertion", finding.is_assertion);
  fields.Get("beyond_fault_model", finding.is_beyond_fault_model);
  fields.Get("demands_progress", finding.demands_progress);
  fields.Get("max_clock_jump", finding.max_jump);
  if (json->is_object() && json->contains("stuck_after"))
    fields.Get("stuck_after", finding.stuck_after.emplace());
  file.ReportError(fields.Finish());
}

void WriteFinding(const scenario::Scenario& scenario, Json& file) {
  WriteGuarantees(scenario.guarantees, file);
  WriteLimits(scenario.limits, file);
  if (const auto& flexible = scenario.flexible) {
    Json& json = file["flexible"];
    if (!flexible->holds.empty()) json["holds"] = flexible->holds;
    if (flexible->variation != 0) json["variation"] = ToJson(flexible->variation);
    if (json.is_null()) json = true;
  }
  if (const auto& finding = scenario.finding) {
    Json& json = file["finding"];
    json["violates"] = finding->violation;
    if (finding->is_assertion || finding->violation.find(' ') != std::string::npos)
      json["assertion"] = finding->is_assertion;
    if (finding->is_beyond_fault_model) json["beyond_fault_model"] = true;
    if (finding->demands_progress) json["demands_progress"] = true;
    if (finding->max_jump != ClockBounds().jump)
      json["max_clock_jump"] = ShowDuration(finding->max_jump);
    if (finding->stuck_after.has_value()) json["stuck_after"] = ShowDuration(*finding->stuck_after);
  }
}

bool RemoveUnknownNames(Json& step, const Vocabulary& vocabulary,
                        std::vector<std::string>& unknown) {
  const auto is_unknown = [&](const Json& value) {
    const std::string text = value.is_string() ? value.get<std::string>() : "";
    const std::string name = text.substr(0, text.find_first_of(" #{"));
    const auto among = [&name](const auto& all) { return std::ranges::count(all, name) > 0; };
    if (text.find(' ') == std::string::npos || name == "*" || name == "sync" || name == "boot" ||
        among(vocabulary.messages) || among(vocabulary.timers))
      return false;
    if (!among(unknown)) unknown.push_back(name);
    return true;
  };
  for (const std::string key :
       {"deliver", "release", "drop", "duplicate", "delay", "hold", "fire", "in", "after"}) {
    if (!step.contains(key)) continue;
    Json& value = step[key];
    if (key == "after" && JsonLine(value).find('#') == std::string::npos)
      continue;  // a step's name
    if (is_unknown(value)) return false;
    if (!value.is_array()) continue;
    value.erase(std::remove_if(value.begin(), value.end(), is_unknown), value.end());
    if (value.empty()) return false;
  }
  return true;
}

}  // namespace stampede::internal
