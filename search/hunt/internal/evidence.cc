#include "stampede/hunt/internal/evidence.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "stampede/core/contract/judged.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/node_language.h"
#include "stampede/hunt/files/figures.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"

namespace stampede::internal {
namespace {

// Null if the protocol has no such tally.
const Tally* TallyNamed(const std::vector<NamedTally>& tallies, std::string_view name) {
  const auto found = std::ranges::find(tallies, name, &NamedTally::name);
  return found == tallies.end() ? nullptr : &found->tally;
}

// Why a fault may have had no symptom, and what helps. Empty if only more runs do.
std::string RemedyFor(FaultKind kind, const ProtocolOutline& outline) {
  using enum FaultKind;
  const std::string posix = outline.Has("binaries")
                                ? R"("file_system": "posix" in the cluster file)"
                                : "the posix file system";
  switch (kind) {
    case kFullDisk:
      if (!outline.Has("binaries"))
        return "no file grew, and nothing was synced, while the disk was full.";
      return "no write got ENOSPC, or none to the server's log. On ext4, only a write that needs a "
             "new 4 KiB block does: use "
             "larger values, or " +
             posix + ".";
    case kShortWrites:
      return "no write was cut. On ext4, only a write that crosses into a new 4 KiB block is: use "
             "larger values, or " +
             posix + ".";
    case kGarbage:
      return "no crash left a file longer than its data. That needs unsynced appends, and " +
             posix + ".";
    case kRot: return "no file had data when its node crashed.";
    case kReadErrors: return "no file was read meanwhile. Most servers read only after a restart.";
    case kSlowDisk:
    case kSyncErrors:
    case kHungDisk:
    case kLastingHungDisk:
      return "nothing was synced meanwhile. Check that the nodes sync their writes.";
    case kResets:
    case kFragments:
    case kFullBuffers:
    case kLostReplies: return "no TCP connection was affected. Check that the workload uses some.";
    case kClockSetBack: return "no node read the wall clock meanwhile.";
    case kStoreStaleLists: return "no list followed a put or delete meanwhile.";
    case kStoreShortPages: return "no page had two keys meanwhile. Store more objects.";
    case kStoreEmptyPages: return "nothing was listed meanwhile.";
    case kStoreConflicts:
      return "no conditional put overlapped another write of its key. Add a writer.";
    default: return "";
  }
}

class HuntCaveats {
 public:
  HuntCaveats(const HuntSummary& summary, const CommandOfSeed& replay_command,
              std::vector<Caveat>& caveats)
      : summary_(summary),
        totals_(summary.state.counts),
        outline_(summary.outline()),
        conditions_(summary.conditions()),
        is_partial_(summary.hunt.shard.has_value()),
        replay_command_(replay_command),
        caveats_(caveats) {}

  void AddCorpus() {
    const CorpusResults& corpus = conditions_.corpus;
    if (corpus.failing.empty()) return;
    const std::string brief =
        Counted(corpus.failing.size(), "corpus entry fails", "corpus entries fail");
    Caveat& caveat = caveats_.emplace_back(Caveat{kNothingFound, "corpus", brief + ".", {}, brief});
    for (const auto& entry : corpus.failing)
      caveat.advice.push_back(entry.text + (entry.is_known() ? " (allowed by --allow-known)" : ""));
    if (corpus.allows_known() && summary_.failing_runs() > 0) {
      caveat.advice.emplace_back(
          "--allow-known suppresses no random run. --baseline suppresses old failures: see "
          "docs/ci.md.");
    }
  }

  void AddUnfinished() {
    for (const UnfinishedRun& run : summary_.state.unfinished) {
      const std::string progress = Counted(run.events, "event", "events") + ", " +
                                   ShowSpan(run.at.microseconds()) + " of virtual time";
      Add(run.killed.empty() ? CaveatKind::kUnfinishedRun : CaveatKind::kKilledRun,
          {std::to_string(run.run), std::to_string(run.run_seed), progress, run.killed},
          LookAt(run.run_seed));
    }
  }

  void AddUndecided() {
    if (totals_.undecided == 0) return;
    const double share = static_cast<double>(totals_.undecided) / static_cast<double>(totals_.runs);
    const bool is_explained = ExplainsUndecided(totals_.notes);
    std::vector<std::string> advice = LookAt(totals_.undecided_seed);
    if (!is_explained)
      advice.emplace_back(
          "Shorter histories are easier to check: fewer clients (--clients 1..2) or events "
          "(--events 1000).");
    Add(CaveatKind::kUndecidedRuns,
        {Counted(totals_.undecided, "run is", "runs are"),
         Decimal(share > 0.99 ? "%.0f%%" : "%.2g%%", 100 * share),
         std::to_string(totals_.undecided_seed),
         is_explained ? "" : ": a check gave up before reaching a result"},
        std::move(advice));
    const auto allowance = ParseAllowance(conditions_.allow_undecided);
    AcceptIf(allowance.ok() && allowance->Covers(totals_.undecided, totals_.runs));
  }

  // An old failure ends its run, and with it whatever a new bug would have done later.
  void AddFailureRows() {
    using enum FailureRow::Status;
    std::map<std::string, RunNote> old;  // by name, since each shard has its own rows
    std::map<std::string, std::vector<std::string>> evidence;
    std::uint64_t not_new = 0;
    // Then the other rows do not matter, as for --expect-finding.
    const bool has_new = std::ranges::count(conditions_.rows, kNew, &FailureRow::status) > 0;
    for (const FailureRow& row : conditions_.rows) {
      if (row.status == kOld) {
        old[row.name].due += row.failures;
        old[row.name].run_seed = row.example.seed;
        if (row.old_by_seed < row.failures)
          std::ranges::copy(ShowEvidence(row), std::back_inserter(evidence[row.name]));
      } else if (row.status == kCannotTell) {
        not_new += row.failures;
        std::vector<std::string> advice = ShowEvidence(row);
        advice.emplace_back(
            row.baseline_failures > 0
                ? "Fixing the open bug would settle that."
                : "Fixing the baseline's open bug would settle that, and more runs may.");
        std::ranges::copy(LookAt(row.example.seed), std::back_inserter(advice));
        Add(CaveatKind::kCannotTell, {row.name}, std::move(advice));
        AcceptIf(has_new);
      } else if (row.status == kNotCompared) {
        Add(CaveatKind::kNotCompared, {row.name, Counted(row.failures, "run", "runs")},
            LookAt(row.example.seed));
        AcceptIf(has_new);
      }
    }
    std::uint64_t all = 0;
    for (const auto& [name, note] : old) all += note.due;
    const double share = static_cast<double>(all) /
                         static_cast<double>(std::max({totals_.runs, all, std::uint64_t{1}}));
    const std::string ended =
        Counted(all, "run", "runs") + Decimal(share < 0.1 ? " (%.2g%%)" : " (%.0f%%)", 100 * share);
    for (const auto& [name, note] : old) {
      std::vector<std::string>& advice = evidence[name];
      std::ranges::copy(LookAt(note.run_seed), std::back_inserter(advice));
      Add(CaveatKind::kOldFailure, {name, Counted(note.due, "run", "runs"), ended}, advice);
    }
    if (all > 0) {
      caveats_.back().advice.push_back("Old failures ended " + ended +
                                       " early, and can mask a new bug in those.");
    }
    not_new += all;
    if (!has_new && not_new > 0 && 100 * not_new >= 95 * totals_.runs) {
      Add(CaveatKind::kOnlyOldFailures,
          {WithCommas(not_new), Counted(totals_.runs, "run", "runs")});
    }
  }

  // An invariant that judges answers has checked nothing if it saw none.
  void AddUnjudged() {
    const AnswerCounts& counts = totals_.answers;
    if (Has(CaveatKind::kAnswersUnchecked) || counts.invoked == 0) return;
    if (counts.answered == 0) {
      Add(CaveatKind::kNoAnswers);
    } else if (counts.judged < counts.answered) {
      Add(CaveatKind::kAnswersLeftOut,
          {WithCommas(counts.answered - counts.judged), WithCommas(counts.answered)},
          {Hint("Linearizability leaves out an operation for which HistoryOf::Asked returns false.",
                "The model of {workload} leaves out their operations, or its state depends on a "
                "response that was lost."),
           Hint("In a hunt it supports the models register, cas-register, kv and accumulator.",
                "You can check them with your own invariant.")});
      AcceptIf(counts.judged > 0);
    } else if (counts.without_reads == counts.answered) {
      Add(CaveatKind::kNoReads);
    }
    // Faults leave some operations without an answer, but seldom most.
    constexpr std::uint64_t kFew = 100;
    if (counts.answered > 0 && counts.invoked >= kFew && counts.answered * 4 < counts.invoked) {
      Add(CaveatKind::kFewAnswers, {WithCommas(counts.answered), WithCommas(counts.invoked)},
          {"Clients gave up on the others, or crashed."});
    }
  }

  // A run also halts when it waits for an invariant that is disabled. A few may all halt by chance.
  void AddHalted() {
    constexpr std::uint64_t kFew = 10;
    if (Has(CaveatKind::kLivenessDisabled) || totals_.halted < totals_.runs - totals_.brief) return;
    if (totals_.halted >= kFew) {
      Add(CaveatKind::kHaltedRuns, {},
          {Hint("The protocol's WithinFaultModel or CanProgress does not require progress in any "
                "of them.",
                "{faults} or {progress} does not require progress in any of them.")});
    } else if (totals_.brief > 0) {
      Add(CaveatKind::kBriefRuns);
    }
  }

  // Lasting faults may rule a few exams out by chance.
  void AddSkippedExams() {
    constexpr std::uint64_t kFew = 10;
    if (Has(CaveatKind::kHaltedRuns) || Has(CaveatKind::kLivenessDisabled)) return;
    for (const RunNote& exams : totals_.notes.Of(CaveatKind::kExam)) {
      if (exams.met > 0) continue;
      Add(CaveatKind::kExam, {WithCommas(exams.due)}, LookAt(exams.run_seed));
      AcceptIf(exams.due < kFew);
    }
  }

  // An endless driver or an unreached assertion is only thin coverage, unless it is all there is.
  void AddNothingJudged() {
    const auto notes = totals_.notes.Of(CaveatKind::kNothingJudged);
    if (!notes.empty() && notes[0].met == 0 && totals_.answers.answered == 0)
      Add(CaveatKind::kNothingJudged);
  }

  void AddTooFewRuns() {
    constexpr std::uint64_t kEnough = 100;
    const bool has_timed_out = conditions_.has_time_limit && summary_.state.ended &&
                               !summary_.was_interrupted() &&
                               totals_.runs < summary_.hunt.part().size();
    if (!has_timed_out || totals_.runs == 0 || totals_.runs >= kEnough / 2) return;
    const double seconds = summary_.state.seconds * kEnough / static_cast<double>(totals_.runs);
    Add(CaveatKind::kTooFewRuns,
        {Counted(totals_.runs, "run", "runs"), ShowSpan(static_cast<std::int64_t>(seconds * 1e6))});
  }

  // One caveat for each check that was on and judged nothing.
  void AddIdle() {
    std::set<std::string_view> seen;
    // Binaries report no leaders, so `stability` cannot judge them.
    if (outline_.Has("binaries")) seen.insert(kStabilityName);
    for (const CheckTally& count : totals_.checks) {
      if (count.runs_on == 0 || count.tally.times > 0 || IsExplained(count) ||
          !seen.insert(count.check).second)
        continue;
      if (count.unit == kUnitOfSuccesses) {
        Add(CaveatKind::kIdleCheck, {count.check, count.unit},
            {"Try more runs, or inspect the responses in one run with `replay`."});
        AcceptIf(count.runs_on == 1);  // faults prevent every successful cas in one run of twenty
      } else if (count.check == "same-states") {  // nothing but a declaration turns it on
        Add(CaveatKind::kIdleCheck, {count.check, count.unit},
            {"Nodes must report both `committed` and their state (docs/node-reports.md)."});
        constexpr std::uint64_t kFew = 10;
        AcceptIf(count.runs_on < kFew || is_partial_);
        continue;
      } else if (count.required) {
        Add(CaveatKind::kUnaskedCheck, {count.check},
            {conditions_.has_fewer_faults
                 ? "It may apply only under a fault that is switched off. "
                   "Also hunt with all faults."
                 : "No run had a step that it applies to. Try more runs, or "
                   "check when it is evaluated."});
        AcceptIf(conditions_.has_fewer_faults);
      } else {
        Add(CaveatKind::kIdleCheck, {count.check, count.unit});
      }
      AcceptIf(!count.required || is_partial_);
    }
  }

  // A Budget that leaves out `restarts` switches them off. A few runs may have none by chance.
  void AddUnreadDisks() {
    constexpr std::uint64_t kFew = 100;
    if (totals_.runs < kFew || HasRestarted()) return;
    Add(CaveatKind::kNoRestarts, {},
        {Hint("Hunts restart replicas if their faults allow it, and Budget returns "
              ".restarts = true.",
              "Hunts restart nodes if their faults and {faults} allow it.")});
  }

  // Heartbeats use up the events of a run long before a timer of five minutes is due.
  void AddIdleTimers() {
    if (outline_.Has("binaries")) return;                           // their timers are ours
    for (const auto& [tally_name, fired] : totals_.named.timers) {  // only timers that were set
      absl::string_view name = tally_name;
      if (!absl::ConsumeSuffix(&name, ", ran out") || fired.times > 0) continue;
      if (outline_.Has("files") && name == "resend") continue;  // of simulated sockets
      Add(CaveatKind::kIdleTimer, {std::string(name)});
    }
  }

  // The first run of a hunt with all strategies has the user's load.
  void AddMissingLoad() {
    if (is_partial_ || totals_.performance.has_load != Performance::kNoLoad) return;
    Add(CaveatKind::kNoLoad, {}, {"Only run 0 has it, and only without --strategy."});
    AcceptIf(std::ranges::count(totals_.checks, kUnitOfLoad, &CheckTally::unit) == 0);
  }

  // A role that declares wipes is hunted for them.
  void AddUnwiped() {
    if (!HasRestarted()) return;
    std::set<std::string_view> seen;
    for (const auto& [role, wipes] : outline_.roles) {
      const Tally* wiped = TallyNamed(totals_.named.by_role, "wipe of " + role);
      if (wipes && wiped != nullptr && wiped->times == 0 && seen.insert(role).second)
        Add(CaveatKind::kNoWipe, {role});
    }
  }

  void AddMissingSymptoms() {
    std::vector<std::string> names;
    std::map<std::string, std::vector<std::string>> by_remedy;
    for (const RunNote& note : totals_.notes.Of(CaveatKind::kNoSymptom)) {
      if (note.met > 0) continue;
      const auto row = std::ranges::find(kFaultTable, note.subject, &FaultRow::name);
      // A library has a journal of records, and no way to use the files that these faults are
      // about.
      if (NodesAreLibrary() && row != kFaultTable.end() && row->needs == FaultNeeds::kFiles)
        continue;
      if (std::ranges::count(summary_.conditions().faults_off, note.subject) > 0) continue;
      names.push_back(note.subject);
      const std::string remedy = row == kFaultTable.end() ? "" : RemedyFor(row->kind, outline_);
      if (!remedy.empty()) by_remedy[remedy].push_back(note.subject);
    }
    std::vector<std::string> advice;
    advice.reserve(by_remedy.size() + 1);
    for (const auto& [remedy, faults] : by_remedy)
      advice.push_back(absl::StrJoin(faults, ", ") + ": " + remedy);
    std::ranges::sort(advice);
    advice.emplace_back(
        "Try more runs. If a fault cannot affect your system, add it to --no-faults.");
    if (!names.empty()) Add(CaveatKind::kNoSymptom, {absl::StrJoin(names, ", ")}, advice);
    for (const RunNote& note : totals_.notes.Of(CaveatKind::kNoFullConnection)) {
      if (note.met > 0) continue;
      Add(CaveatKind::kNoFullConnection, {},
          {"Try more runs, larger values, or smaller SO_SNDBUF and SO_RCVBUF."});
    }
  }

  void AddChecksThatAreOff() {
    if (outline_.Has("binaries") || totals_.runs == 0) return;  // nothing was reported
    const auto has = [this](std::string_view name) {            // a part puts its name in front
      return std::ranges::any_of(totals_.checks,
                                 [name](auto& one) { return one.check.ends_with(name); });
    };
    std::vector<std::string> off;
    if (!has("election-safety")) off.emplace_back("election-safety (term, leading)");
    if (!has("durable-term")) off.emplace_back("durable-term (term, vote)");
    if (!has(kConvergenceName)) off.emplace_back("convergence (committed, recovering)");
    if (!has("log-agreement") && !has("same-commands"))
      off.emplace_back("log-agreement or same-commands (the log)");
    if (!has("state-agreement") && !has("same-states"))
      off.emplace_back("same-states (committed, the state)");
    if (!off.empty()) Add(CaveatKind::kChecksOff, {absl::StrJoin(off, ", ")});
  }

  // Only a hunt has enough runs to say so.
  void AddGuarantees() {
    std::vector<std::string> names;
    for (const RunNote& note : totals_.notes.Of(CaveatKind::kUncheckedGuarantee)) {
      if (note.met == 0) names.push_back(note.subject);
    }
    if (!names.empty()) Add(CaveatKind::kUncheckedGuarantee, {absl::StrJoin(names, ", ")});
  }

  // Only a protocol that can have these faults has their tallies.
  void AddByzantine() {
    if (Had(FaultKind::kLie)) Add(CaveatKind::kLiesEnd);
    for (const FaultKind kind : {FaultKind::kTwin, FaultKind::kLie}) {
      if (TallyNamed(totals_.named.faults, EnumName(kind)) != nullptr && !Had(kind))
        Add(CaveatKind::kNoLiars, {std::string(EnumName(kind))});
    }
  }

 private:
  void Add(CaveatKind kind, const std::vector<std::string>& values = {},
           std::vector<std::string> advice = {}) {
    caveats_.push_back(MakeCaveat(kind, values, std::move(advice)));
  }
  // The latest caveat is then shown, but does not change the exit code.
  void AcceptIf(bool condition) {
    if (condition) caveats_.back().code = kNothingFound;
  }
  bool Had(FaultKind kind) const {
    const Tally* tally = TallyNamed(totals_.named.faults, EnumName(kind));
    return tally != nullptr && tally->times > 0;
  }
  bool HasRestarted() const { return Had(FaultKind::kRestart) || Had(FaultKind::kTargetedCrash); }
  // Whether another caveat says why the check judged nothing.
  bool IsExplained(const CheckTally& count) const {
    if (count.required) return count.unit == kUnitOfLoad && Has(CaveatKind::kNoLoad);
    if (IsOfTime(count.check))
      return Has(CaveatKind::kNoLeaderBounds) ||
             (count.check.ends_with(kFailoverName) && Has(CaveatKind::kNoFailover));
    if (IsOfLiveness(count.check))
      return totals_.undecided == totals_.runs || Has(CaveatKind::kHaltedRuns) ||
             Has(CaveatKind::kBriefRuns);
    return count.unit == kUnitOfAnswers && Has(CaveatKind::kNoAnswers);
  }
  bool Has(CaveatKind kind) const { return HasCaveat(caveats_, kind); }
  std::vector<std::string> LookAt(std::uint64_t run_seed) const {
    if (!replay_command_) return {};
    return {"Replay it: " + replay_command_(run_seed)};
  }

  const HuntSummary& summary_;
  const NamedCounts& totals_;
  const ProtocolOutline& outline_;
  const HuntConditions& conditions_;
  const bool is_partial_;  // a check may well judge nothing in only some of a hunt's runs
  const CommandOfSeed& replay_command_;
  std::vector<Caveat>& caveats_;
};

std::vector<Caveat> CaveatsOfRuns(const HuntSummary& summary, const CommandOfSeed& replay_command) {
  const NamedCounts& totals = summary.state.counts;
  std::vector<Caveat> all = summary.conditions().caveats;
  HuntCaveats caveats(summary, replay_command, all);
  caveats.AddCorpus();
  caveats.AddUnfinished();
  caveats.AddUndecided();
  caveats.AddFailureRows();
  for (Caveat& caveat : CaveatsOf(totals.notes, replay_command)) all.push_back(std::move(caveat));
  // A job may accept a doubtful finding, so that must not hide what else was not checked.
  if (std::ranges::none_of(summary.findings, [&](const RecordedFinding& finding) {
        return finding.outcome.has_value() && !summary.is_doubtful(finding.run);
      })) {
    caveats.AddUnjudged();
    caveats.AddHalted();
    caveats.AddSkippedExams();
    caveats.AddNothingJudged();
    caveats.AddTooFewRuns();
    if (summary.outline().Has("load")) caveats.AddMissingLoad();
    caveats.AddIdle();
    if (summary.outline().Has("disks")) caveats.AddUnreadDisks();
    caveats.AddIdleTimers();
    caveats.AddByzantine();
    caveats.AddChecksThatAreOff();
    caveats.AddGuarantees();
    caveats.AddUnwiped();
    caveats.AddMissingSymptoms();
  }
  for (const std::string& name : NeverCameUp(summary.required(), CoveredTotals(totals)))
    all.push_back(MakeCaveat(CaveatKind::kRequired, {name}));
  if (summary.was_interrupted()) all.push_back(MakeCaveat(CaveatKind::kInterrupted));
  return all;
}

// The runs that a hunt without shards has left out, unless it had a reason to stop.
std::uint64_t RunsLeftOut(const HuntSummary& summary) {
  const HuntConditions& conditions = summary.conditions();
  if (!summary.findings.empty() || summary.violations() > 0 || summary.was_interrupted() ||
      (conditions.has_time_limit && !conditions.had_time_left))
    return 0;
  const std::uint64_t asked = summary.hunt.runs.size();
  return asked - std::min(asked, summary.state.counts.runs);
}

void AddMissingRuns(const HuntSummary& summary, Evidence& evidence) {
  const HuntDescription& hunt = summary.hunt;
  if (hunt.shard.has_value()) {
    evidence.asked_for_nothing = hunt.part().empty() && !hunt.runs.empty();
    if (!RunRanges(hunt.part()).Without(summary.state.made).empty() && !summary.was_interrupted())
      evidence.caveats.push_back(MakeCaveat(CaveatKind::kUnfinishedShard));
  } else if (!summary.damaged.empty()) {  // what seems to be missing may be in those files
    evidence.asked_for_nothing = true;
    std::erase_if(evidence.caveats,
                  [](const Caveat& caveat) { return caveat.code != kNothingFound; });
    evidence.caveats.push_back(MakeCaveat(CaveatKind::kDamaged));
  } else if (!summary.unread.empty()) {
    evidence.caveats.push_back(MakeCaveat(CaveatKind::kNotCovered));
  } else if (summary.is_whole()) {
    evidence.not_run = RunsLeftOut(summary);
  } else if (!summary.not_covered.empty() ||
             ((!summary.state.ended || summary.conditions().was_interrupted) &&
              hunt.runs.to == HuntDescription().runs.to)) {
    // A hunt without --runs has no ranges to miss, and is complete only if its time was up.
    evidence.caveats.push_back(MakeCaveat(CaveatKind::kNotCovered));
  }
}

Evidence EvidenceOfHunt(const HuntSummary& summary, const CommandOfSeed& replay_command) {
  Evidence evidence;
  evidence.checked = summary.state.counts.runs;
  // With --runs 0, only the corpus is run.
  if (summary.hunt.runs.empty()) evidence.checked += summary.conditions().corpus.entries_run;
  evidence.violations = summary.violations();
  for (const RecordedFinding& finding : summary.findings) {
    if (finding.nondeterminism.has_value()) ++evidence.contradictions;
    if (finding.outcome.has_value())
      evidence.contradictions += EvidenceOf(*finding.outcome).contradictions;
  }
  evidence.caveats = CaveatsOfRuns(summary, replay_command);
  AddMissingRuns(summary, evidence);
  return evidence;
}

// The only place where --expect-finding and --exit-zero affect a hunt's verdict.
void ApplyWish(const HuntSummary& summary, bool exit_zero, Evidence& evidence) {
  if (const HuntConditions& conditions = summary.conditions(); conditions.expects_finding) {
    evidence.wish = Evidence::Wish::kViolation;
    // Such findings do not show that the hunt can find the planted defect.
    if (conditions.findings_without_defect > 0 &&
        conditions.findings_without_defect >= summary.failing_runs())
      evidence.violations = 0;
  } else if (exit_zero) {
    evidence.wish = Evidence::Wish::kEither;
    // A finding that may be old must not fail a job that one which is new would pass.
    for (Caveat& caveat : evidence.caveats) {
      if (caveat.kind == CaveatKind::kCannotTell) caveat.code = kNothingFound;
    }
  }
}

}  // namespace

std::vector<std::string> ShowEvidence(const FailureRow& row) {
  std::vector<std::string> lines;
  if (row.baseline_runs > 0) {
    lines.push_back("This build fails this way in " + WithCommas(row.failures) + " of " +
                    Counted(row.runs, "run", "runs") + ", and the baseline in " +
                    WithCommas(row.baseline_failures) + " of " + WithCommas(row.baseline_runs) +
                    ".");
  }
  lines.push_back("Failing seeds that the baseline fails too: " + WithCommas(row.old_by_seed) +
                  ". Other failures examined: " + WithCommas(row.examined) + " of " +
                  WithCommas(row.failures - row.old_by_seed) +
                  ", and reproduced on the baseline: " + WithCommas(row.excused) + ".");
  return lines;
}

Verdict VerdictOn(const HuntSummary& summary, const CommandOfSeed& replay_command, bool exit_zero) {
  Evidence evidence = EvidenceOfHunt(summary, replay_command);
  ApplyWish(summary, exit_zero, evidence);
  return Decide(std::move(evidence));
}

void AddCases(const Verdict& verdict, const std::string& group, std::vector<JunitCase>& cases) {
  for (const Caveat& caveat : verdict.caveats) {
    JunitCase& test = cases.emplace_back(JunitCase{group, caveat.name, 0, "", caveat.advice});
    (caveat.code == kNothingFound ? test.skipped : test.failure) = caveat.text;
  }
}

void AddKeys(const Verdict& verdict, Json& json) {
  json["exit_code"] = verdict.code;
  const auto add = [&json](const char* key, std::span<const Caveat> caveats) {
    Json& list = json[key] = Json::array();
    for (const Caveat& caveat : caveats) {
      list.push_back({{"name", caveat.name},
                      {"text", caveat.text},
                      {"exit_code", caveat.code},
                      {"kind", std::string(EnumName(caveat.kind))}});
      if (caveat.kind == CaveatKind::kUndeclaredViolation) list.back()["advice"] = caveat.advice;
    }
  };
  add("not_checked", verdict.caveats);
  if (!verdict.remarks.empty()) add("remarks", verdict.remarks);
}

}  // namespace stampede::internal
