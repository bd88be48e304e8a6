#include "stampede/hunt/internal/evidence.h"

#include <algorithm>
#include <utility>

#include "stampede/core/internal/caveats.h"
#include "stampede/core/internal/judged.h"
#include "stampede/core/internal/node_language.h"
#include "stampede/core/run_position.h"
#include "stampede/hunt/files/figures.h"
#include "stampede/hunt/runs/hunt_summary.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/sim/faults/struck_by.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

class HuntCaveats {
 public:
  HuntCaveats(const HuntResult& result, const HuntDemands& demands, std::vector<Caveat>& caveats)
      : result_(result), totals_(result.totals), demands_(demands), caveats_(caveats) {}

  void AddUnfinished() {
    for (const UnfinishedRun& run : result_.unfinished) {
      const std::string progress = Counted(run.events, "event", "events") + ", " +
                                   ShowSpan(run.at.microseconds()) + " of virtual time";
      const bool killed = !run.killed.empty();
      caveats_.push_back(
          {killed ? kUndecided : kNothingFound, "unfinished run " + std::to_string(run.run),
           "Run " + std::to_string(run.run) + " (run seed " + std::to_string(run.run_seed) +
               ") was not finished: " +
               (killed
                    ? "its process was twice " + run.killed + ". It had come to " + progress + "."
                    : "the hunt ended after " + progress + " of it."),
           LookAt(run.run_seed)});
    }
  }

  void AddUndecided() {
    if (totals_.undecided == 0) return;
    const double share = static_cast<double>(totals_.undecided) / static_cast<double>(totals_.runs);
    std::vector<std::string> advice = LookAt(totals_.undecided_seed);
    if (std::ranges::none_of(AllCaveats(), &ProcessCaveat::excuses_runs))
      advice.emplace_back(
          "Shorter histories are easier to check: fewer clients (--clients 1..2) or events "
          "(--events "
          "1000).");
    caveats_.push_back(
        {demands_.allowance.Covers(totals_.undecided, totals_.runs) ? kNothingFound : kUndecided,
         "undecided runs",
         Counted(totals_.undecided, "run is", "runs are") + " undecided, " +
             Decimal(share > 0.99 ? "%.0f%%" : "%.2g%%", 100 * share) +
             " of all, that of run seed " + std::to_string(totals_.undecided_seed) +
             " among them: a check gave up before it could tell.",
         std::move(advice)});
  }

  // An invariant that judges answers has checked nothing if it saw none.
  void AddUnjudged() {
    const AnswerCounts& counts = totals_.answers;
    if (Has(kAnswersUnchecked) || counts.invoked == 0) return;
    if (counts.answered == 0) {
      caveats_.push_back({kUndecided,
                          "no answers",
                          "No operation was answered, so no answer was checked.",
                          {},
                          "no answer was checked"});
    } else if (counts.judged < counts.answered) {
      caveats_.push_back(
          {counts.judged == 0 ? kUndecided : kNothingFound,
           "answers left out",
           WithCommas(counts.answered - counts.judged) + " of " + WithCommas(counts.answered) +
               " answers were not checked.",
           {Hint(
                "Linearizability leaves out an operation for which HistoryOf::Asked returns false.",
                "The model of {workload} leaves out their operations, or its state depends on an "
                "answer that was lost."),
            Hint("In a hunt it knows the models register, cas-register, kv and accumulator.",
                 "An invariant of yours can check them.")},
           "not every answer was checked"});
    } else if (counts.without_reads == counts.answered) {
      caveats_.push_back(
          {kNothingFound,
           "no reads",
           "No read was answered, so linearizability could not have noticed a lost write.",
           {},
           "no read was answered"});
    }
    // Faults leave some operations without an answer, but seldom most.
    constexpr std::uint64_t kFew = 100;
    if (counts.answered > 0 && counts.invoked >= kFew && counts.answered * 4 < counts.invoked) {
      caveats_.push_back({kNothingFound,
                          "few answers",
                          "Only " + WithCommas(counts.answered) + " of " +
                              WithCommas(counts.invoked) + " operations were answered.",
                          {"Clients gave up the others, or crashed."},
                          "few operations were answered"});
    }
  }

  // A run also halts when it waits for an invariant that is disabled. A few may all halt by chance.
  void AddHalted() {
    constexpr std::uint64_t kFew = 10;
    const std::uint64_t waited = totals_.runs - totals_.brief;
    if (Has("disabled") || totals_.halted < waited) return;
    if (totals_.halted < kFew) {
      if (totals_.brief == 0) return;
      return caveats_.push_back(
          {kNothingFound, "brief runs", "No run was judged for its liveness: make more runs."});
    }
    caveats_.push_back(
        {kUndecided,
         "halted runs",
         "Every run halted, so liveness was never checked.",
         {Hint(
             "The protocol's WithinFaultModel or CanProgress promises no progress in any of them.",
             "{faults} or {progress} promises no progress in any of them.")},
         "every run halted"});
  }

  // One caveat for each check that was on and judged nothing.
  void AddIdle() {
    for (const CheckTally& count : totals_.checks) {
      const std::string name = std::string(kIdle) + count.check;
      if (count.runs_on == 0 || count.tally.times > 0 || Has(name) || IsExplained(count)) continue;
      Caveat caveat{kNothingFound,
                    name,
                    "The check " + count.check + " judged nothing: no " + count.unit + ".",
                    {},
                    "not every check judged something"};
      // Faults prevent every successful cas in one run of twenty.
      const bool may_be_chance = count.unit == "successes" && count.runs_on == 1;
      if (count.required && !demands_.is_partial && !may_be_chance) caveat.code = kNeverReached;
      if (count.unit == "successes") {
        caveat.advice = {"Make more runs, or look at the answers of one with `replay`."};
      } else if (count.required && demands_.has_fewer_faults) {
        caveat.code = kNothingFound;
        caveat.text = "The check " + count.check + " was never asked.";
        caveat.advice = {
            "It may apply only under a fault that is switched off. Hunt with all too."};
      } else if (count.required) {
        caveat.text = "The check " + count.check + " was never asked.";
        caveat.advice = {
            "No run had a step that it applies to. Make more runs, or look at when it is asked."};
      }
      caveats_.push_back(std::move(caveat));
    }
  }

  // A Budget that leaves out `restarts` switches them off. A few runs may have none by chance.
  void AddUnreadDisks() {
    constexpr std::uint64_t kFew = 100;
    if (totals_.runs < kFew || HasRestarted()) return;
    caveats_.push_back({kNothingFound,
                        "restarts",
                        "No replica was restarted, so nothing checked what the disks keep.",
                        {Hint("Hunts restart replicas if their faults allow it, and Budget returns "
                              ".restarts = true.",
                              "Hunts restart nodes if their faults and {faults} allow it.")}});
  }

  // Heartbeats use up the events of a run long before a timer of five minutes is due.
  void AddIdleTimers(const ProtocolDriver& protocol) {
    if (StepsAreOpaque(protocol.vocabulary())) return;  // their timers are ours
    const auto names = protocol.vocabulary().timers;
    for (std::size_t kind = 0; kind < totals_.timers.size() / 2; ++kind) {
      if (totals_.timers[2 * kind].times == 0 || totals_.timers[2 * kind + 1].times > 0) continue;
      if (protocol.has_files() && names[kind] == "resend") continue;  // of simulated sockets
      const std::string name = "timer " + std::string(names[kind]);
      caveats_.push_back(
          {kNothingFound, name,
           "The " + name + " was set and never ran out, so its handler was not tested."});
    }
  }

  // The first run of a hunt with all strategies has the user's load.
  void AddMissingLoad() {
    if (demands_.is_partial || totals_.performance.has_load != Performance::kNoLoad) return;
    const bool is_judged = std::ranges::count(totals_.checks, kUnitOfLoad, &CheckTally::unit) > 0;
    caveats_.push_back({is_judged ? kNeverReached : kNothingFound,
                        "load",
                        "No run had the load that you asked for.",
                        {"Only run 0 has it, and only without --strategy."},
                        "no run had your load"});
  }

  // A role that declares wipes is hunted for them.
  void AddUnwiped(std::span<const LayoutRole> roles) {
    if (!HasRestarted()) return;
    for (const LayoutRole& role : roles) {
      const auto row = std::ranges::find(roles, role.name, &LayoutRole::name) - roles.begin();
      const std::size_t wipes = static_cast<std::size_t>(row) * kFaultsOfRole + kWipesOfRole;
      const std::string name = "wipe of " + std::string(role.name);
      if (!role.wipes || wipes >= totals_.by_role.size() || totals_.by_role[wipes].times > 0 ||
          Has(name))
        continue;
      caveats_.push_back({kNothingFound,
                          name,
                          "The role " + std::string(role.name) + " may be wiped, and never was.",
                          {},
                          "a role was never wiped"});
    }
  }

 private:
  bool HasRestarted() const {
    const auto times = [this](FaultKind kind) {
      return totals_.faults[static_cast<std::size_t>(kind)].times;
    };
    return times(FaultKind::kRestart) + times(FaultKind::kTargetedCrash) > 0;
  }
  // Whether another caveat says why the check judged nothing.
  bool IsExplained(const CheckTally& count) const {
    if (count.required) return count.unit == kUnitOfLoad && Has("load");
    if (IsOfTime(count.check))
      return Has("bounds on leaders") || (count.check.ends_with(kFailoverName) && Has("failover"));
    if (IsOfLiveness(count.check)) return Has("halted runs") || Has("brief runs");
    return count.unit == kUnitOfAnswers && Has("no answers");
  }
  bool Has(std::string_view name) const {
    return std::ranges::find(caveats_, name, &Caveat::name) != caveats_.end();
  }
  std::vector<std::string> LookAt(std::uint64_t run_seed) const {
    if (!demands_.replay_command) return {};
    return {"Look at it: " + demands_.replay_command(run_seed)};
  }

  const HuntResult& result_;
  const RunTotals& totals_;
  const HuntDemands& demands_;
  std::vector<Caveat>& caveats_;
};

}  // namespace

Evidence EvidenceOf(const HuntResult& result, const ProtocolDriver& protocol,
                    const HuntDemands& demands) {
  Evidence evidence;
  evidence.wish = demands.wish;
  evidence.checked = result.totals.runs;
  evidence.violations = result.findings.size();
  evidence.contradictions = result.nondeterministic.size();
  for (const Finding& finding : result.findings)
    evidence.contradictions += EvidenceOf(finding.outcome).contradictions;
  evidence.caveats = demands.standing_caveats;
  HuntCaveats caveats(result, demands, evidence.caveats);
  caveats.AddUnfinished();
  caveats.AddUndecided();
  if (result.findings.empty()) {
    caveats.AddUnjudged();
    caveats.AddHalted();
    if (protocol.has_load()) caveats.AddMissingLoad();
    caveats.AddIdle();
    // Binaries report no leaders, so `stability` cannot judge them.
    if (StepsAreOpaque(protocol.vocabulary())) {
      std::erase_if(evidence.caveats, [](const Caveat& caveat) {
        return caveat.name == std::string(kIdle).append(kStabilityName);
      });
    }
    if (protocol.has_disks()) caveats.AddUnreadDisks();
    caveats.AddIdleTimers(protocol);
    caveats.AddUnwiped(protocol.vocabulary().roles);
  }
  for (const std::string& name :
       NeverCameUp(demands.required, NameTotals(result.totals, protocol))) {
    evidence.caveats.push_back(
        {kNeverReached, "reaches " + name, "required, and it never came up: " + name});
  }
  if (result.interrupted)
    evidence.caveats.push_back({kWasInterrupted, "interrupted", "The hunt was interrupted."});
  return evidence;
}

Evidence EvidenceOf(std::span<const ScenarioFileResult> results) {
  Evidence evidence;
  for (const ScenarioFileResult& result : results) {
    ++evidence.checked;
    if (!result.error.empty()) {
      evidence.caveats.push_back({kBadInput, result.file, result.error});
    } else if (result.undecided) {
      evidence.caveats.push_back({kUndecided, result.file, result.failure});
    } else if (!result.failure.empty()) {
      ++evidence.violations;
    }
  }
  return evidence;
}

void AddShardCaveat(const HuntPlan& plan, const HuntResult& result, Evidence& evidence) {
  const RunRanges left =
      RunRanges(RunRange{plan.first, plan.first + plan.runs}).Without(result.made);
  if (left.empty() || result.interrupted) return;
  evidence.caveats.push_back({kWasInterrupted, "shard", "The shard has not made all of its runs."});
}

void AddCases(const Verdict& verdict, const std::string& group, std::vector<JunitCase>& cases) {
  for (const Caveat& caveat : verdict.caveats) {
    JunitCase& test = cases.emplace_back(JunitCase{group, caveat.name, 0, "", caveat.advice});
    (caveat.code == kNothingFound ? test.skipped : test.failure) = caveat.text;
  }
}

void AddKeys(const Verdict& verdict, Json& json) {
  json["exit_code"] = verdict.code;
  Json& caveats = json["not_checked"] = Json::array();
  for (const Caveat& caveat : verdict.caveats) {
    caveats.push_back({{"name", caveat.name}, {"text", caveat.text}, {"exit_code", caveat.code}});
  }
}

}  // namespace stampede::internal
