#include "stampede/hunt/runs/hunt_summary.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "stampede/core/text/json.h"
#include "stampede/replay/driver/applicable_faults.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/faults/struck_by.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// The separator in names such as "crash in normal", and the pseudo-status of any leader.
constexpr std::string_view kStruckIn = " in ";
constexpr std::string_view kStruckLeading = "any, leading";

}  // namespace

Json NamedToJson(const std::vector<NamedTally>& tallies) {
  Json json = Json::object();
  for (const NamedTally& tally : tallies) json[tally.name] = ToJson(tally.tally);
  return json;
}

Json NamedToJson(const std::vector<NamedMeasure>& measures) {
  Json json = Json::object();
  for (const NamedMeasure& each : measures) json[each.name] = ToJson(each.measure);
  return json;
}

std::string TransitionName(const std::vector<std::string_view>& statuses, std::size_t index) {
  return std::string(statuses[index / statuses.size()]) + " -> " +
         std::string(statuses[index % statuses.size()]);
}

std::string StruckName(const std::vector<std::string_view>& statuses, std::size_t index) {
  const std::size_t columns = std::max<std::size_t>(1, StruckColumns(statuses.size()));
  const std::size_t status = index % columns;
  return std::string(EnumName(static_cast<StruckBy>(index / columns))) + std::string(kStruckIn) +
         std::string(status < statuses.size() ? statuses[status] : kStruckLeading);
}

std::string TimerTallyName(const Vocabulary& vocabulary, std::size_t index) {
  return std::string(vocabulary.timers[index / 2]) + (index % 2 == 0 ? ", set" : ", ran out");
}

std::string RoleFaultName(std::span<const LayoutRole> roles, std::size_t index) {
  const std::size_t row = index / kFaultsOfRole;
  const std::size_t column = index % kFaultsOfRole;
  const auto by = static_cast<StruckBy>(column);
  const std::string fault(column == kWipesOfRole   ? "wipe"
                          : column == kTearsOfRole ? "tear"
                                                   : EnumName(by));
  if (roles.empty()) {
    const bool of_crash =
        column >= kStruckByCount || by == StruckBy::kCrash || by == StruckBy::kRestart;
    return of_crash ? fault + " of replicas" : "";
  }
  const bool is_first =
      &*std::ranges::find(roles, roles[row].name, &LayoutRole::name) == &roles[row];
  return is_first ? fault + " of " + std::string(roles[row].name) : "";
}

StruckTable TableOf(const std::vector<NamedTally>& struck) {
  StruckTable table;
  std::vector<std::pair<std::string, std::string>> pairs;
  for (const NamedTally& each : struck) {
    const std::size_t in = std::min(each.name.find(kStruckIn), each.name.size());
    const std::size_t status = std::min(in + kStruckIn.size(), each.name.size());
    pairs.emplace_back(each.name.substr(0, in), each.name.substr(status));
  }
  // Merged folders may differ in whether they have the leaders' column. Put that column last.
  const auto add_status = [&table](const std::string& status) {
    const auto end = table.statuses.end();
    if (std::find(table.statuses.begin(), end, status) == end) table.statuses.push_back(status);
  };
  for (const auto& [fault, status] : pairs) {
    if (status != kStruckLeading) add_status(status);
  }
  for (const auto& [fault, status] : pairs) add_status(status);
  for (std::size_t i = 0; i < struck.size(); ++i) {
    const auto& [fault, status] = pairs[i];
    auto row = std::find_if(table.rows.begin(), table.rows.end(),
                            [&name = fault](const auto& other) { return other.fault == name; });
    if (row == table.rows.end()) {
      table.rows.push_back({fault, std::vector<Tally>(table.statuses.size())});
      row = std::prev(table.rows.end());
    }
    const auto column = std::find(table.statuses.begin(), table.statuses.end(), status);
    row->tallies[static_cast<std::size_t>(column - table.statuses.begin())] = struck[i].tally;
  }
  return table;
}

NamedTotals NameTotals(const RunTotals& totals, const ProtocolDriver& protocol) {
  NamedTotals named;
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    const auto kind = static_cast<FaultKind>(i);
    // The JSON summary has always had the faults of disks, and those of sockets with files.
    const auto needs = IsOfFiles(kind) ? internal::FaultNeeds::kFiles : internal::RowOf(kind).needs;
    if (needs != internal::FaultNeeds::kDisk && !internal::WhatIsLacking(needs, protocol).empty())
      continue;
    named.faults.push_back({std::string(EnumName(kind)), totals.faults[i]});
  }
  const auto marks = protocol.marks();
  for (std::size_t i = 0; i < totals.marks.size(); ++i) {
    named.marks.push_back({std::string(marks[i]), totals.marks[i]});
  }
  for (std::size_t i = 0; i < totals.measures.size(); ++i) {
    if (totals.measures[i].least == 0) continue;
    named.measures.push_back({std::string(marks[i]), totals.measures[i]});
  }
  const Vocabulary vocabulary = protocol.vocabulary();
  for (std::size_t i = 0; i < totals.received.size(); ++i) {
    named.received.push_back({std::string(vocabulary.messages[i]), totals.received[i]});
  }
  const auto statuses = protocol.statuses();
  for (std::size_t i = 0; i < totals.transitions.size(); ++i) {
    if (totals.transitions[i].times == 0) continue;
    named.transitions.push_back({TransitionName(statuses, i), totals.transitions[i]});
  }
  const std::size_t columns = StruckColumns(statuses.size());
  const auto leads = [&](std::size_t i) { return i % columns == statuses.size(); };
  bool any_led = false;
  for (std::size_t i = 0; i < totals.struck.size(); ++i) {
    any_led |= leads(i) && totals.struck[i].times > 0;
  }
  for (std::size_t i = 0; i < totals.struck.size(); ++i) {
    if (!leads(i) || any_led) named.struck.push_back({StruckName(statuses, i), totals.struck[i]});
  }
  for (std::size_t i = 0; i < totals.crash_points.size(); ++i) {
    if (totals.crash_points[i].times == 0) continue;
    named.crash_points.push_back({CrashPointName(vocabulary, i), totals.crash_points[i]});
  }
  for (std::size_t i = 0; i < totals.timers.size(); ++i) {
    if (totals.timers[i - i % 2].times > 0)
      named.timers.push_back({TimerTallyName(vocabulary, i), totals.timers[i]});
  }
  for (std::size_t i = 0; i < totals.by_role.size(); ++i) {
    std::string name = RoleFaultName(vocabulary.roles, i);
    if (!name.empty()) named.by_role.push_back({std::move(name), totals.by_role[i]});
  }
  return named;
}

}  // namespace stampede
