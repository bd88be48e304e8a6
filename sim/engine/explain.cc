#include "stampede/sim/engine/explain.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "stampede/core/text/time_text.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"
#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// Names the flag that keeps them out of a hunt; "" if there are none. REQUIRES: the run has healed.
std::string HowToTurnOffPermanentFaults(const AnyWorld& world) {
  std::set<std::string> kinds;
  if (!IsFloodControl(world.faults(), world.nodes().facts().vocabulary)) {
    const std::vector<TimedFault> faults = FaultsIn(world.faults());
    for (const TimedFault& fault : faults) {
      const std::string kind =
          "lasting-" + Visit([](const auto& one) { return std::string(one.kName); }, fault);
      if (ParseEnum<FaultKind>(kind).has_value()) kinds.insert(kind);
    }
    if (!faults.empty() && kinds.empty()) kinds.insert("lasting");
  }
  std::string down;
  for (const NodeId id : ReplicaSet::First(world.slots().replicas)) {
    if (world.IsUp(id) || world.WillRestart(id)) continue;
    down += id.ToString() + " is down permanently; ";
    kinds.insert("crash");
  }
  if (kinds.empty()) return "";
  return down + "if your system need not survive that, hunt with --no-faults " +
         absl::StrJoin(kinds, ",");
}

// Adds to a violation of liveness what only the World knows.
void SayWhatWaits(const CheckedRun& run, Violation& violation) {
  const AnyWorld& world = run.world();
  constexpr std::size_t kMostWaits = 3;
  std::vector<std::string> lines;
  for (std::uint16_t c = 0; c < world.slots().clients && lines.size() < kMostWaits; ++c) {
    std::string wait = world.nodes().DescribeWait(c);
    if (!wait.empty()) lines.push_back(std::move(wait));
  }
  const bool waits = !lines.empty() || violation.invariant != "convergence";
  // Each replica gets its share of the lines, and tells the likeliest cause first.
  constexpr std::size_t kMostThreadLines = 6;
  const std::size_t each = std::max<std::size_t>(kMostThreadLines / world.slots().replicas, 1);
  for (const NodeId id : ReplicaSet::First(world.slots().replicas)) {
    if (!world.IsUp(id)) continue;
    const std::vector<std::string> threads = world.nodes().DescribeThreads(id.index());
    for (const std::string& line : std::span(threads).first(std::min(threads.size(), each)))
      lines.push_back(id.ToString() + ": " + line);
  }
  const Vocabulary& words = world.nodes().facts().vocabulary;
  if (IsFloodControl(world.faults(), words)) {
    lines.insert(lines.begin(), std::string(kFloodControlText));
  } else if (const std::string faults = DescribeFaults(world.faults()); !faults.empty()) {
    lines.push_back("faults still active: " + faults);
  } else if (waits) {
    lines.emplace_back("no node or link fault is active");
  }
  // Where runs are fast, a finding tells by experiment whether it needs these faults.
  if (RunsAreSlow(words) && world.healed()) {
    if (const std::string off = HowToTurnOffPermanentFaults(world); !off.empty())
      lines.push_back(off);
  }
  if (const Duration latency = world.settings().network.latency_min;
      latency > world.nodes().Timeout()) {
    lines.push_back("each message takes at least " + ShowDuration(latency) +
                    ", so timeouts must grow from " + ShowDuration(world.nodes().Timeout()) +
                    " until they outlast a round trip");
  }
  if (violation.invariant == "convergence" && world.workload().is_idle_since_healing())
    lines.emplace_back("no client has sent a new request since healing");
  if (run.exam().is_under_way()) {
    lines.push_back(
        "the post-recovery check found this: the cluster had recovered, and was left idle for up "
        "to " +
        std::to_string(world.settings().exam.timeouts) + " timeouts");
  }
  violation.details.insert(violation.details.begin(), lines.begin(), lines.end());
}

// What the nodes' reports and guarantees, or the lack of one, have taken from the run.
void AddNotesOnReports(const CheckedRun& run, Guarantees checked, bool is_complete,
                       RunNotes& notes) {
  const AnyWorld& world = run.world();
  const AnyNodes& nodes = world.nodes();
  nodes.NoteForbiddenFaults(notes);
  if (!nodes.growing_field().empty()) notes.Note(CaveatKind::kGrowingRecord, nodes.growing_field());
  const ReplicaSet running = world.up() - nodes.faulty();
  if (is_complete && world.healed() && !NewestVoters(nodes.summaries(), running).empty() &&
      !(running - nodes.NewestMembers(running)).empty())
    notes.Note(CaveatKind::kNonVoters);

  // That one mostly says what not to check.
  const Guarantees declared =
      run.checks().guarantees().With(world.settings().stated_guarantees()).declared -
      Guarantees{Guarantee::kTermsRestartWithEpochs};
  for (const Guarantee one : declared.List())
    notes.Note(CaveatKind::kUncheckedGuarantee, EnumName(one), checked.Has(one));
}

}  // namespace

std::string DescribeFaults(const FaultState& faults) {
  const auto describe = [](const auto& fault) {
    std::vector<std::string> struck;
    if constexpr (requires { fault.nodes; }) {
      for (const NodeId node : fault.nodes) struck.push_back(node.ToString());
    } else if constexpr (requires { fault.links; }) {
      for (const LinkPattern& link : fault.links) struck.push_back(ShowLink(link));
    }
    std::string text = std::string(fault.kName) + " " + absl::StrJoin(struck, ", ");
    if constexpr (requires { fault.by; }) text += " by " + ShowDuration(fault.by);
    return text;
  };
  std::vector<std::string> texts;
  for (const TimedFault& fault : Unite(FaultsIn(faults))) texts.push_back(Visit(describe, fault));
  return absl::StrJoin(texts, "; ");
}

void Explain(const CheckedRun& run, Guarantees only_of_run, Violation& violation) {
  if (run.checks().IsOfLiveness(violation.invariant)) SayWhatWaits(run, violation);
  const ClusterLayout& layout = run.layout();
  const ByzantineOptions& byzantine = run.settings().byzantine;
  for (std::string& line : byzantine.Describe(byzantine.WithoutTwins(layout.replicas())))
    violation.details.push_back(std::move(line));
  run.world().nodes().liar().Explain(violation);
  for (const Guarantee one : only_of_run.List()) {
    violation.details.push_back("this run checks the guarantee " + std::string(EnumName(one)) +
                                ", which the program does not declare");
  }
  violation.summary = layout.WithNames(violation.summary);
  for (std::string& detail : violation.details) detail = layout.WithNames(detail);
}

void AddNotes(const CheckedRun& run, const GuaranteeUse& use, RunOutcome& outcome) {
  const AnyWorld& world = run.world();
  run.checks().AddNotes(outcome.notes);
  if (outcome.ending == Ending::kDone || outcome.halted()) run.exam().AddNotes(outcome.notes);
  if (outcome.halted() && world.healed())
    WhoMustProgress::NoteExcuse(world.nodes(), world.up(), world.connectivity(), outcome.notes);
  const Guarantees undeclared = use.undeclared;
  for (const Guarantee one : undeclared.List()) {
    // Whoever waives a guarantee has waived its stricter forms too.
    if (!(undeclared - Guarantees{one}).WithStricter().Has(one))
      outcome.notes.Note(CaveatKind::kUndeclaredViolation, EnumName(one));
  }
  if (!outcome.violation.has_value())
    AddNotesOnReports(run, use.checked, outcome.ending == Ending::kDone, outcome.notes);
  for (RunNote& note : outcome.notes.all) note.run_seed = note.met == 0 ? outcome.seed : 0;
}

}  // namespace stampede::internal
