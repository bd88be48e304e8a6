#include "stampede/explore/internal/bounds.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede::internal {
namespace {

// What a search misses of this kind of fault; "" if it misses nothing. For a kind that is not
// listed here, its row in the fault table decides.
std::string MissedOf(FaultKind kind, const ExploreOptions& options, const ProtocolDriver& protocol,
                     const FaultBudget& promised) {
  const ExploreBudget& budget = options.budget;
  switch (kind) {
    case FaultKind::kUpgrade: return protocol.vocabulary().versions.are_several() ? "upgrades" : "";
    case FaultKind::kDuplicate:
      return budget.repeat > 0 ? "a third arrival of one message" : "messages that arrive twice";
    case FaultKind::kClockDrift:
    case FaultKind::kClockJump:
    case FaultKind::kLastingDrift: return "time and clocks";
    case FaultKind::kSlowDisk:
    case FaultKind::kFullDisk:
      return budget.slow_disk > 0 || !protocol.has_disks() ? ""
                                                           : "events while a sync is under way";
    case FaultKind::kCrash:
    case FaultKind::kRestart:
    case FaultKind::kTargetedCrash:
      if (budget.crash == 0) return "replica crashes";
      if (!promised.restarts && promised.crashes == 0)
        return "replica crashes, since the protocol's Budget allows none";
      if (!promised.restarts) return "replica restarts, since the protocol's Budget allows none";
      return protocol.has_disks() ? "disks that corrupt synced data" : "";
    case FaultKind::kClientCrash:
      if (!protocol.has_clients()) return "";
      if (budget.client_crash == 0) return "client crashes";
      return promised.client_crashes ? ""
                                     : "client crashes, since the protocol's Budget allows none";
    case FaultKind::kStoreErrorsBefore:
      return HasObjectStore(protocol.vocabulary().roles) ? "faults of the object store" : "";
    default: break;
  }
  // Messages arrive in any order or never, and timers fire at any moment. That covers the types
  // that are no cause. Nodes with files are refused.
  const stampede::internal::FaultRow& row = stampede::internal::RowOf(kind);
  const bool is_missed = row.role == stampede::internal::FaultRole::kCause &&
                         row.needs < stampede::internal::FaultNeeds::kFiles;
  return is_missed ? std::string(row.name) : "";
}

// The kinds of timers that had a budget, or were given none by name, and never ran out.
std::vector<std::string> IdleTimers(const ExploreBudget& budget, const Vocabulary& vocabulary,
                                    const Nodes::Findings& findings) {
  std::vector<std::string> idle;
  for (std::size_t kind = 0; kind < vocabulary.timers.size(); ++kind) {
    const std::string name(vocabulary.timers[kind]);
    const bool is_named =
        std::ranges::any_of(budget.timers, [&](const auto& one) { return one.first == name; });
    if ((is_named || budget.timer > 0) && !findings.fired[kind]) idle.push_back(name);
  }
  return idle;
}

}  // namespace

ExploreBounds BoundsOf(const ExploreOptions& options, const ProtocolDriver& protocol,
                       const RunSpec& spec, const Nodes& nodes) {
  ExploreBounds bounds{spec.replicas, spec.clients, options.budget};
  const ClusterLayout layout = spec.layout(protocol.vocabulary());
  if (layout.is_declared()) bounds.choices.push_back(layout.ToString());
  if (!options.defect.empty()) bounds.choices.push_back("defect " + options.defect);
  for (const auto& [name, value] : options.settings) bounds.choices.push_back(name + "=" + value);
  for (const std::string& knob : spec.knobs) bounds.choices.push_back("knob " + knob);

  std::vector<std::string> liveness;
  for (const InvariantInfo& info : protocol.invariants()) {
    if (std::ranges::find(options.disable, info.name) != options.disable.end()) continue;
    const bool checked = (!nodes.IsOfLiveness(info.name) && !IsOfTime(info.name)) ||
                         (options.progress && info.name == kProgressName);
    (checked ? bounds.checked : liveness).emplace_back(info.name);
  }
  std::vector<std::string>& missed = bounds.not_searched;
  missed.push_back(liveness.empty() ? "liveness"
                                    : "liveness (" + absl::StrJoin(liveness, ", ") + ")");
  const FaultBudget promised = protocol.ShapeOf(spec).budget;
  for (std::size_t kind = 0; kind < kFaultKindCount; ++kind) {
    const std::string what = MissedOf(static_cast<FaultKind>(kind), options, protocol, promised);
    if (!what.empty() && std::ranges::find(missed, what) == missed.end()) missed.push_back(what);
  }
  if (nodes.findings().reads_clock)
    missed.emplace_back(
        "what steps do at other times: some read their clock, which always shows 0");
  if (nodes.findings().checks_read_clocks)
    missed.emplace_back("what invariants see at other times: some read clocks, which all show 0");
  if (nodes.findings().edits_disks && options.budget.crash > 0)
    missed.emplace_back("a torn crash that keeps a later write and loses an earlier one");
  const bool has_timers = !protocol.vocabulary().timers.empty();
  if (has_timers && options.budget.timer == 0) {
    missed.emplace_back(options.budget.timers.empty() ? "timers that fire"
                                                      : "other timers that fire");
  }
  const auto idle = IdleTimers(options.budget, protocol.vocabulary(), nodes.findings());
  if (!idle.empty())
    missed.push_back("timers that never fired (" + absl::StrJoin(idle, ", ") + ")");
  if (options.entropy > 1) {
    // Composed hashes the bits for each further handler, so the values lose their remainders.
    if (nodes.findings().has_parts)
      missed.emplace_back("random choices of any handler or part but the first in a step");
    missed.emplace_back(protocol.has_disks()
                            ? "two random choices in one step, or in a step and the end of its sync"
                            : "two random choices in one step");
  }
  missed.emplace_back(options.budget.crash + options.budget.client_crash > 0
                          ? "what invariants see in other orders of first starts, or of a crash at "
                            "the very end of a step"
                          : "what invariants see in other orders of first starts");
  if (spec.clients > 1 || nodes.findings().has_parts)
    missed.emplace_back(
        "what ghost.history shows of the order of consecutive invocations, or of consecutive "
        "responses");
  if (!nodes.findings().at_end.empty())
    missed.push_back("the AtEnd of " + absl::StrJoin(nodes.findings().at_end, ", "));
  if (!protocol.knobs().empty()) missed.emplace_back("other choices of knobs");
  if (protocol.settings().size() > 1) missed.emplace_back("other settings");
  if (!nodes.findings().hand_written.empty()) {
    missed.push_back("whatever the hand-written AddTo of " +
                     absl::StrJoin(nodes.findings().hand_written, ", ") + " leaves out");
  }
  return bounds;
}

}  // namespace stampede::internal
