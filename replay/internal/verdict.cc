#include "stampede/replay/internal/verdict.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "stampede/core/process/caveats.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/node_language.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/sim/engine/calm.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// The bounds on leaders hold only in calm runs, and `failover` needs a fault that takes a leader
// away.
void AddUnjudgedBounds(const SeededRuns& runs, std::vector<Caveat>& caveats) {
  const std::vector<InvariantInfo> invariants = runs.protocol().invariants();
  if (std::ranges::none_of(invariants, IsOfTime, &InvariantInfo::name)) return;
  constexpr std::uint64_t kSamples = 256;
  for (std::uint64_t seed = 0; seed < kSamples; ++seed) {
    const RunSpec spec = runs.SpecOf(seed * 0x9e37'79b9);
    const SwarmShape shape = runs.protocol().ShapeOf(spec);
    Calm calm;
    calm.Start(true, spec.settings, shape.timeout);
    calm.OnFaults(FaultState(), Time(), /*healed=*/true);
    if (calm.since() == Time(Calm::kNever)) continue;
    using enum FaultKind;
    for (const FaultKind kind :
         {kCrash, kRestart, kTargetedCrash, kLastingPause, kLastingIsolation}) {
      if (shape.faults.Allows(kind)) return;
    }
    return caveats.push_back(MakeCaveat(CaveatKind::kNoFailover));
  }
  caveats.push_back(
      MakeCaveat(CaveatKind::kNoLeaderBounds, {}, {"Choose a lower --latency, or longer timers."}));
}

void AddUntriedUpgrades(const SeededRuns& runs, std::vector<Caveat>& caveats) {
  const Versions versions = runs.protocol().vocabulary().versions;
  constexpr std::uint64_t kSamples = 64;
  std::string why;
  for (std::uint64_t seed = 0; seed < kSamples && versions.are_several(); ++seed) {
    const RunSpec spec = runs.SpecOf(seed * 0x9e37'79b9);
    const SwarmShape shape = runs.protocol().ShapeOf(spec);
    if (!shape.faults.Allows(FaultKind::kUpgrade)) return;
    const bool restarts =
        shape.budget.restarts || std::ranges::any_of(shape.group_budgets, &FaultBudget::restarts);
    if (restarts && spec.settings.version != 0 && spec.settings.version < versions.newest) return;
    why =
        restarts
            ? R"(the scenario starts in the newest version; give its "cluster" an older "version".)"
            : "the protocol does not allow restarts.";
  }
  if (!why.empty()) caveats.push_back(MakeCaveat(CaveatKind::kNoUpgrade, {why}));
}

Caveat AnswersUnchecked(const ProtocolDriver& protocol) {
  Caveat caveat = MakeCaveat(CaveatKind::kAnswersUnchecked);
  if (!protocol.judges().empty()) {  // the user has disabled them
    caveat.brief.clear();
    return caveat;
  }
  if (NodesAreExternal()) {
    caveat.advice = {
        Hint("", "Give the workload a consistency model, such as linearizable: see {workload}.")};
    return caveat;
  }
  caveat.advice = {
      ("For key-value reads and writes, add these lines (P is your protocol) to the header with "
       "its invariants, or before its driver or Main:"),
      R"(  #include "stampede/invariants/key_value_history.h")",
      "  template <> struct stampede::HistoryOf<P> : stampede::KeyValueHistory<P> {",
      ("    static Access AccessOf(const auto& op) { return op.put ? Write(op.key, op.value) : "
       "Read(op.key); }"),
      "    static Value ValueOf(const auto& result) { return result; }",
      "  };"};
  // A hosted protocol has Linearizability among its default invariants.
  if (!protocol.has_files()) {
    caveat.advice.emplace_back(
        "  template <> struct stampede::InvariantsOf<P> { using Type = InvariantSet<P, "
        "Linearizability<P>>; };");
  }
  caveat.advice.emplace_back(
      "If one of your invariants checks them, give it `static constexpr bool kJudgesAnswers = "
      "true;`.");
  return caveat;
}

}  // namespace

void Evidence::Add(Evidence more) {
  checked += more.checked;
  violations += more.violations;
  contradictions += more.contradictions;
  for (Caveat& caveat : more.caveats) caveats.push_back(std::move(caveat));
  refused += more.refused;
  undecided += more.undecided;
  not_run += more.not_run;
  interrupted |= more.interrupted;
  parts.insert(parts.end(), more.parts.begin(), more.parts.end());
}

Result Verdict::result() const {
  switch (code) {
    case kNothingFound: return Result::kPasses;
    case kViolationFound:
    case kNondeterminism: return Result::kFails;
    case kBadInput:
    case kWasInterrupted: return Result::kNotRun;
    default: return Result::kIsUndecided;
  }
}

Verdict Decide(Evidence evidence) {
  Verdict verdict{FirstOf(evidence.parts), {}};
  evidence.checked += evidence.parts.size();
  const bool found = evidence.violations > 0 || evidence.contradictions > 0;
  for (Caveat& caveat : evidence.caveats) {
    // Such a violation must not fail a job that a declared one would pass.
    if (caveat.kind == CaveatKind::kUndeclaredViolation &&
        (evidence.violations > 0 || evidence.wish == Evidence::Wish::kEither))
      caveat.code = kNothingFound;
    (IsRemark(caveat) ? verdict.remarks : verdict.caveats).push_back(std::move(caveat));
  }
  if (evidence.checked == 0 && !evidence.asked_for_nothing && !found && evidence.refused == 0) {
    verdict.caveats.push_back(MakeCaveat(CaveatKind::kNothingChecked));
  }
  // The runs that are missing may have had the expected finding.
  const bool is_unfinished =
      evidence.interrupted ||
      std::ranges::count(verdict.caveats, kWasInterrupted, &Caveat::code) > 0;
  if (evidence.wish == Evidence::Wish::kViolation && evidence.violations == 0 && !is_unfinished) {
    verdict.caveats.push_back(MakeCaveat(CaveatKind::kExpectedFinding));
  }
  if (evidence.wish == Evidence::Wish::kNoViolation && evidence.violations > 0)
    verdict.code = FirstOf(verdict.code, kViolationFound);
  if (evidence.contradictions > 0) verdict.code = kNondeterminism;
  if (evidence.interrupted) verdict.code = FirstOf(verdict.code, kWasInterrupted);
  if (evidence.undecided > 0) verdict.code = FirstOf(verdict.code, kUndecided);
  if (evidence.refused > 0) verdict.code = FirstOf(verdict.code, kBadInput);
  for (const Caveat& caveat : verdict.caveats) verdict.code = FirstOf(verdict.code, caveat.code);
  if (verdict.passed() && evidence.not_run > 0 && !found) {
    verdict.caveats.push_back(
        {kUndecided, "ended early", "The work ended early, and nothing says why."});
    verdict.code = kUndecided;
  }
  return verdict;
}

std::vector<Caveat> CaveatsOf(const ProtocolDriver& protocol,
                              std::span<const std::string> disabled) {
  std::vector<Caveat> caveats;
  for (const ProcessCaveat& caveat : AllCaveats()) {
    if (!caveat.is_of_hosting || protocol.has_files())  // only hosted nodes have files
      caveats.push_back(MakeCaveat(CaveatKind::kEnvironment, {caveat.text, caveat.brief}));
  }
  const auto is_off = [disabled](std::string_view name) {
    return std::ranges::find(disabled, name) != disabled.end();
  };
  const bool has_only_drivers =
      StepsAreOpaque(protocol.vocabulary()) && !protocol.draws_operations();
  if (protocol.has_clients() && !has_only_drivers &&
      std::ranges::all_of(protocol.judges(), is_off)) {
    caveats.push_back(AnswersUnchecked(protocol));
  }
  for (const std::string& slip : protocol.slips())
    caveats.push_back(MakeCaveat(CaveatKind::kHiddenField, {slip}));
  const std::vector<InvariantInfo> invariants = protocol.invariants();
  if (invariants.size() == 1 && !protocol.has_clients()) {
    caveats.push_back(MakeCaveat(CaveatKind::kNoInvariants, {},
                                 {Hint("If its InvariantsOf is in a header, pass that header as "
                                       "INVARIANTS to stampede_add_protocol.",
                                       "Declare {workload}, {checks} or {invariants}.")}));
  }
  if (!disabled.empty()) {
    caveats.push_back(MakeCaveat(std::ranges::any_of(disabled, IsOfLiveness)
                                     ? CaveatKind::kLivenessDisabled
                                     : CaveatKind::kDisabled,
                                 {absl::StrJoin(disabled, ", ")}));
  }
  return caveats;
}

std::vector<Caveat> CaveatsOf(const SeededRuns& runs) {
  std::vector<Caveat> caveats = CaveatsOf(runs.protocol(), runs.disabled());
  if (const std::string why = runs.why_no_liveness(); !why.empty()) {
    caveats.push_back(MakeCaveat(CaveatKind::kNoLiveness, {why},
                                 {"The protocol guarantees liveness only if its timeouts suit each "
                                  "other and the latency."}));
  } else {
    AddUnjudgedBounds(runs, caveats);
  }
  AddUntriedUpgrades(runs, caveats);

  return caveats;
}

Evidence EvidenceOf(const RunOutcome& outcome) {
  Evidence evidence;
  evidence.checked = 1;
  if (!outcome.violation.has_value()) evidence.caveats = CaveatsOf(outcome.notes);
  if (outcome.violation.has_value()) {
    evidence.violations = 1;
    evidence.contradictions = outcome.violation->invariant == kInternalErrorName ? 1 : 0;
  } else if (outcome.undecided) {
    evidence.caveats.push_back({kUndecided, "undecided runs",
                                ExplainsUndecided(outcome.notes) ? "The run is undecided."
                                                                 : "Undecided: a check gave up."});
  } else if (outcome.halted()) {
    evidence.caveats.push_back(
        {kNothingFound, "halted runs",
         "The run ended with work unfinished. This is not a violation: the failures exceeded the "
         "protocol's fault model, or that part of liveness is not checked."});
  } else if (outcome.ending == Ending::kBrief) {
    evidence.caveats.push_back(
        {kNothingFound, "brief runs", "This run was checked for safety only, not for liveness."});
  }
  return evidence;
}

std::vector<Caveat> DoubtsOf(const RunNotes& notes) {
  std::vector<Caveat> caveats = CaveatsOf(notes);
  std::erase_if(caveats, [](const Caveat& caveat) { return caveat.code != kUndecided; });
  return caveats;
}

std::string ShowCaveats(std::span<const Caveat> caveats) {
  std::string text;
  for (const Caveat& caveat : caveats) {
    text += caveat.text + "\n";
    for (const std::string& line : caveat.advice) text += "  " + line + "\n";
  }
  return text;
}

}  // namespace stampede::internal
