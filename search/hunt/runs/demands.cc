#include "stampede/hunt/runs/demands.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "absl/strings/numbers.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/suggest.h"
#include "stampede/hunt/runs/idle_choices.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {
namespace {

std::string NameOf(std::size_t kind) {
  return std::string(EnumName(static_cast<FaultKind>(kind)));
}

}  // namespace

absl::StatusOr<UndecidedAllowance> ParseAllowance(std::string_view text) {
  UndecidedAllowance allowance;
  const bool share = text.ends_with('%');
  const std::string number(text.substr(0, text.size() - (share ? 1 : 0)));
  double percent = 0;
  if (share && number.find_first_not_of("0123456789.") == std::string::npos &&
      absl::SimpleAtod(number, &percent) && percent <= 100) {
    allowance.per_million = static_cast<std::uint32_t>(std::lround(percent * 10'000));
    return allowance;
  }
  if (!share && absl::SimpleAtoi(number, &allowance.runs)) return allowance;
  return absl::InvalidArgumentError(
      "'" + std::string(text.substr(0, 64)) +
      "' is neither a number of runs, such as 20, nor a percentage, such as 1%");
}

std::vector<std::string> PossibleFaults(const SeededRuns& runs) {
  const std::vector<SwarmShape> shapes = internal::SampleShapes(runs);
  std::vector<std::string> names;
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    const auto kind = static_cast<FaultKind>(i);
    // A library has only a journal of records, which faults of files cannot reach.
    if (internal::NodesAreLibrary() && IsOfFiles(kind)) continue;
    if (internal::WhyImpossible(kind, shapes, runs.protocol()).empty()) names.push_back(NameOf(i));
  }
  return names;
}

absl::StatusOr<std::vector<std::string>> ParseRequired(
    const std::vector<std::string>& lists, const ProtocolDriver& protocol,
    const std::vector<std::string>& possible_faults) {
  const std::vector<std::string_view> marks = protocol.marks();
  return ParseRequired(lists, protocol.name(), std::vector<std::string>(marks.begin(), marks.end()),
                       possible_faults);
}

absl::StatusOr<std::vector<std::string>> ParseRequired(
    const std::vector<std::string>& lists, std::string_view protocol,
    const std::vector<std::string>& marks, const std::vector<std::string>& possible_faults) {
  std::vector<std::string> known = marks;
  std::vector<std::string> all = known;
  all.insert(all.end(), possible_faults.begin(), possible_faults.end());
  for (std::size_t i = 0; i < kFaultKindCount; ++i) known.push_back(NameOf(i));
  std::vector<std::string> required;
  for (const std::string& list : lists) {
    std::string_view rest = list;
    if (list == "all") {
      required.insert(required.end(), all.begin(), all.end());
      rest = "";
    }
    // A mark's name may contain a comma, so take the longest name that matches.
    while (!rest.empty()) {
      std::string_view found;
      for (const std::string& name : known) {
        if (!rest.starts_with(name)) continue;
        const bool whole = rest.size() == name.size() || rest[name.size()] == ',';
        if (whole && name.size() > found.size()) found = name;
      }
      if (found.empty()) {
        const std::string_view word = rest.substr(0, rest.find(','));
        std::vector<std::string_view> names(known.begin(), known.end());
        return absl::InvalidArgumentError(std::string(protocol) +
                                          " has no mark, and there is no fault, called '" +
                                          std::string(word) + "'" + Suggestion(word, names));
      }
      required.emplace_back(found);
      rest.remove_prefix(std::min(rest.size(), found.size() + 1));
    }
  }
  std::sort(required.begin(), required.end());
  required.erase(std::unique(required.begin(), required.end()), required.end());
  return required;
}

std::vector<std::string> NeverCameUp(const std::vector<std::string>& names,
                                     const NamedTotals& totals) {
  std::set<std::string> came_up;
  for (const auto* tallies : {&totals.marks, &totals.faults, &totals.received}) {
    for (const NamedTally& each : *tallies) {
      if (each.tally.times > 0) came_up.insert(each.name);
    }
  }
  std::vector<std::string> never;
  for (const std::string& name : names) {
    if (came_up.contains(name)) continue;
    std::string how_near;
    for (const auto& [mark, measure] : totals.measures) {
      if (mark != name) continue;
      how_near = " (at most " + std::to_string(measure.greatest) + " of " +
                 std::to_string(measure.least) + ")";
    }
    never.push_back(name + how_near);
  }
  return never;
}

std::string_view FaultThatIncludes(std::string_view fault, const std::vector<NamedTally>& faults) {
  using enum FaultKind;
  constexpr auto kPartAndWhole = std::to_array<std::pair<FaultKind, FaultKind>>({
      {kRestart, kTargetedCrash},
      {kRestart, kUpgrade},
      {kPartition, kFlappingPartition},
      {kPartition, kLastingIsolation},
      {kOneWayPartition, kLastingOneWayIsolation},
      {kCutLink, kLastingCuts},
      {kPause, kLastingPause},
      {kSlowNode, kLastingSlowNode},
      {kClockDrift, kLastingDrift},
      {kDrop, kLastingLoss},
  });
  for (const auto& [part, whole] : kPartAndWhole) {
    if (EnumName(part) != fault) continue;
    const auto found = std::ranges::find(faults, EnumName(whole), &NamedTally::name);
    if (found != faults.end() && found->tally.times > 0) return EnumName(whole);
  }
  return "";
}

std::vector<std::string> NeverCameUp(const NamedTotals& totals,
                                     const std::vector<std::string>& possible_faults) {
  std::vector<std::string> names;
  for (const auto* tallies : {&totals.marks, &totals.received}) {
    for (const NamedTally& each : *tallies) names.push_back(each.name);
  }
  for (const std::string& fault : possible_faults) {
    if (FaultThatIncludes(fault, totals.faults).empty()) names.push_back(fault);
  }
  return NeverCameUp(names, totals);
}

}  // namespace stampede
