#include "stampede/hunt/folder/hunt_page.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "stampede/core/text/json.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/replay/report/page.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

Json FactsOf(const HuntSummary& merged) {
  Json facts = Json::array();
  const auto add = [&facts](const char* name, const std::string& value) {
    if (value.empty()) return;
    facts.push_back({{"name", name}, {"value", value}, {"usual", false}});
  };
  add("hunt seed", std::to_string(merged.hunt.hunt_seed));
  add("options", merged.hunt.options);
  add("began", merged.hunt.began);
  add("command", merged.hunt.command);
  add("directories",
      std::to_string(merged.folders) + ", " + std::to_string(merged.ended) + " finished");
  add("builds", std::to_string(merged.builds.size()));
  add("version", merged.hunt.stampede);
  return facts;
}

Json CoverageOf(const HuntState& state) {
  NamedTotals named = CoveredTotals(state.counts);
  // As in the terminal, a fault that the runs cannot have is no gap in their coverage.
  std::erase_if(named.faults, [&](const NamedTally& fault) {
    return fault.tally.times == 0 && !state.possible_faults.empty() &&
           std::ranges::count(state.possible_faults, fault.name) == 0;
  });
  Json groups = Json::array();
  const auto add = [&groups](const char* title, const std::vector<NamedTally>& tallies) {
    Json entries = Json::array();
    for (const NamedTally& one : tallies) {
      entries.push_back({{"name", one.name}, {"count", one.tally.times}, {"runs", one.tally.runs}});
    }
    groups.push_back({{"title", title}, {"entries", std::move(entries)}});
  };
  add("Marks", named.marks);
  add("Message types", named.received);
  add("Fault types", named.faults);
  for (Json& entry : groups.back()["entries"]) {
    const std::string name = entry["name"];
    entry["within"] = FaultThatIncludes(name, named.faults);
    // A restart begins with a crash too, but does not count as one.
    if (name == EnumName(FaultKind::kCrash)) entry["name"] = name + " (permanent)";
  }
  add("Status changes", named.transitions);
  groups.back()["open"] = true;  // a protocol does not declare which are possible
  return groups;
}

Json StruckOf(const std::vector<NamedTally>& struck) {
  const StruckTable table = TableOf(struck);
  Json rows = Json::array();
  for (const StruckTable::Row& row : table.rows) {
    std::vector<std::uint64_t> counts;
    std::vector<std::uint64_t> runs;
    for (const Tally& tally : row.tallies) {
      counts.push_back(tally.times);
      runs.push_back(tally.runs);
    }
    rows.push_back({{"fault", row.fault}, {"counts", counts}, {"runs", runs}});
  }
  return {{"statuses", table.statuses}, {"rows", std::move(rows)}};
}

// The path of `file` relative to `folder`; "" if the file does not exist.
std::string AddressOf(const std::string& file, const std::string& folder) {
  std::error_code error;
  if (!fs::exists(file, error)) return "";
  const fs::path address = fs::relative(file, fs::path(".") / folder, error);
  return error ? "" : address.generic_string();
}

// The text of the group's file `name`; "" if it is missing.
std::string TextOf(const HuntGroup& group, const std::string& name) {
  if (group.folder.empty()) return "";
  auto text = ReadFile(group.folder + "/" + name);
  return text.ok() ? *std::move(text) : "";
}

Json GroupOf(const HuntGroup& each, const std::string& page_folder) {
  const RecordedGroup& group = each.group;
  const std::string story(kStoryName);
  const FindingReport report = each.report.value_or(FindingReport());
  return {{"id", group.id},
          {"invariant", group.invariant},
          {"summary", group.summary},
          {"count", each.count},
          {"firstRun", group.run},
          {"replay", report.shrunk_command.empty() ? group.replay_command : report.shrunk_command},
          {"steps", report.scenario_steps},
          {"report",
           each.folder.empty() ? "" : AddressOf(each.folder + "/" + story + ".html", page_folder)},
          {"picture", TextOf(each, story + ".svg")},
          {"provisional", group.provisional}};
}

Json ProgressOf(const HuntState& state) {
  return {{"seconds", state.seconds - state.shrink_seconds},
          {"runs", state.made.size()},
          {"events", state.counts.events},
          {"covered", CoveredBy(state.counts)},
          {"findings", state.findings}};
}

}  // namespace

std::vector<HuntState> ReadProgress(const std::string& folder) {
  std::vector<HuntState> states;
  const auto text = ReadFile(folder + "/" + kProgressFile);
  if (!text.ok()) return states;
  for (const std::string_view line : WholeLines(*text)) {
    const auto json = ParseJson(line);
    if (!json.ok()) continue;
    if (auto state = StateFromJson(*json); state.ok()) states.push_back(*std::move(state));
  }
  return states;
}

std::string HuntPage(const HuntSummary& merged, const std::vector<HuntState>& progress,
                     const std::string& title, const std::string& page_folder,
                     const internal::Verdict& verdict) {
  Json hunt = Json::object();
  hunt["facts"] = FactsOf(merged);
  hunt["runs"] = merged.state.made.size();
  hunt["events"] = merged.state.counts.events;
  hunt["seconds"] = merged.state.seconds - merged.state.shrink_seconds;
  hunt["shrinkSeconds"] = merged.state.shrink_seconds;
  hunt["coreSeconds"] = merged.state.core_seconds;
  hunt["findings"] = merged.findings.size();
  hunt["groups"] = Json::array();
  for (const HuntGroup& group : merged.groups) {
    hunt["groups"].push_back(GroupOf(group, page_folder));
  }
  hunt["coverage"] = CoverageOf(merged.state);
  hunt["struck"] = StruckOf(merged.state.counts.named.struck);
  hunt["progress"] = Json::array();
  for (const HuntState& state : progress) hunt["progress"].push_back(ProgressOf(state));
  if (progress.empty()) hunt["progress"].push_back(ProgressOf(merged.state));
  hunt["growth"] = merged.state.growth;
  hunt["notCovered"] = merged.not_covered.empty() ? "" : ShowRanges(merged.not_covered);
  hunt["exitCode"] = verdict.code;
  hunt["notChecked"] = Json::array();
  for (const internal::Caveat& caveat : verdict.caveats) hunt["notChecked"].push_back(caveat.text);
  report::PageContents contents;
  contents.title = title;
  contents.hunt = JsonLine(hunt);
  return report::WritePage(contents);
}

}  // namespace stampede
