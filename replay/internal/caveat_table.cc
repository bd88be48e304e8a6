#include "stampede/replay/internal/caveat_table.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "stampede/replay/internal/guarantee_text.h"

namespace stampede::internal {
namespace {

// How the notes of a kind become a caveat. Its $0 lists their subjects, and $2 counts the runs.
enum class FromNotes : std::uint8_t {
  kNo,
  kNeverMet,  // the subjects that no run has met, in quotes
  kListed,    // all subjects
  kWithRun,   // the same, and a run to look at
  kWithLog,   // the same, for something that the end of the run does not show
  kExcuse,    // all subjects, and they say why runs are undecided
};

struct CaveatRow {
  CaveatKind kind;
  const char* name;
  int code;
  const char* text;
  const char* brief = "";
  FromNotes from = FromNotes::kNo;
};

// JSON has always had this name for all that adapters report. The key "kind" tells them apart.
constexpr const char* kRealWorld = "real world";

// clang-format off
constexpr CaveatRow kCaveatRows[] = {
    {CaveatKind::kOther, "$0", kUndecided, "$1"},
    {CaveatKind::kEnvironment, kRealWorld, kNothingFound, "$0", "$1"},
    {CaveatKind::kAnswersUnchecked, "answers unchecked", kNothingFound,
     "No invariant checks the responses that clients receive.",
     "no invariant checks the responses"},
    {CaveatKind::kHiddenField, "slip", kNothingFound, "$0.",
     "a type hides something from the checks"},
    {CaveatKind::kNoInvariants, "no invariants", kNothingFound,
     "The protocol declares no invariants, so only its assertions are checked."},
    {CaveatKind::kDisabled, "disabled", kNothingFound, "Not checked: $0."},
    {CaveatKind::kLivenessDisabled, "disabled", kNothingFound, "Not checked: $0."},
    {CaveatKind::kNoLiveness, "liveness", kNothingFound, "Liveness is not checked: $0.",
     "liveness was not checked"},
    {CaveatKind::kNoFailover, "failover", kNothingFound,
     "Failover is not checked: none of the enabled faults takes a leader down."},
    {CaveatKind::kNoLeaderBounds, "bounds on leaders", kNothingFound,
     "The leader-election bounds are not checked: a message plus a disk sync takes more than 1/16 "
     "of the timeout.", "leader-election bounds were not checked"},
    {CaveatKind::kNoUpgrade, "upgrade", kNothingFound, "Upgrades are not tested: $0",
     "upgrades were not tested"},
    {CaveatKind::kChecksOff, "checks off", kNothingFound,
     "Standard checks that are off, and what nodes must report for each (docs/node-reports.md): $0."},

    {CaveatKind::kNothingChecked, "nothing checked", kUndecided,
     "Nothing was checked to completion."},
    {CaveatKind::kExpectedFinding, "expected finding", kViolationFound,
     "A violation was expected, but none was found."},
    {CaveatKind::kNeedlessDefect, "needless defect", kNothingFound, "$0"},
    {CaveatKind::kUnfinishedRun, "unfinished run $0", kNothingFound,
     "Run $0 (run seed $1) did not finish: the hunt ended after $2 of it."},
    {CaveatKind::kKilledRun, "unfinished run $0", kUndecided,
     "Run $0 (run seed $1) did not finish: its process was twice $3. It had reached $2."},
    {CaveatKind::kUndecidedRuns, "undecided runs", kUndecided,
     "$0 undecided, $1 of all runs, including run seed $2$3."},
    {CaveatKind::kTooFewRuns, "too few runs", kNothingFound,
     "The time limit ended the hunt after $0. Most bugs need hundreds of runs.",
     "$0 is too few (100 would take about $1)"},
    {CaveatKind::kNoAnswers, "no answers", kUndecided,
     "No operation got a response, so no results were checked.", "no results were checked"},
    {CaveatKind::kAnswersLeftOut, "answers left out", kUndecided,
     "$0 of $1 responses were not checked.", "some responses were not checked"},
    {CaveatKind::kNoReads, "no reads", kNothingFound,
     "No read got a response, so the linearizability check could not have detected a lost write.",
     "no read got a response"},
    {CaveatKind::kFewAnswers, "few answers", kNothingFound,
     "Only $0 of $1 operations got a response.", "few operations got a response"},
    {CaveatKind::kBriefRuns, "brief runs", kNothingFound,
     "Liveness was not checked in any run. Increase the number of runs."},
    {CaveatKind::kHaltedRuns, "halted runs", kUndecided,
     "Every run ended with work unfinished, so liveness was never checked.", "every run ended with work unfinished"},
    {CaveatKind::kIdleCheck, "idle $0", kNeverReached, "The check $0 had nothing to check: no $1.",
     "some invariants were never evaluated"},
    {CaveatKind::kUnaskedCheck, "idle $0", kNeverReached, "The check $0 was never evaluated.",
     "some invariants were never evaluated"},
    {CaveatKind::kNoRestarts, "restarts", kNothingFound,
     "No replica was restarted, so recovery from disk was not tested."},
    {CaveatKind::kIdleTimer, "timer $0", kNothingFound,
     "The timer $0 was set but never fired, so its handler was not tested."},
    {CaveatKind::kNoLoad, "load", kNeverReached, "No run had the load that you asked for.",
     "no run had your load"},
    {CaveatKind::kNoWipe, "wipe of $0", kNothingFound,
     "The role $0 allows disk wipes, but none was injected.", "a role was never wiped"},
    {CaveatKind::kNoSymptom, "no symptom", kNothingFound,
     "These faults were injected, but no node observed their effect, so they are not covered: $0."},
    {CaveatKind::kNoFullConnection, "no full connection", kNothingFound,
     "No connection to a stopped server filled up, so a sender that blocks on it would be missed."},
    {CaveatKind::kNoLiars, "no $0", kNothingFound,
     "The protocol tolerates Byzantine replicas, but no run had a $0.", "no run had a $0"},
    {CaveatKind::kLiesEnd, "lies end", kNothingFound,
     "Lies end when a run heals, so liveness was not checked while a replica keeps lying."},
    {CaveatKind::kRequired, "reaches $0", kNeverReached, "required, but never reached: $0"},
    {CaveatKind::kInterrupted, "interrupted", kWasInterrupted, "The hunt was interrupted."},
    {CaveatKind::kUnfinishedShard, "shard", kWasInterrupted,
     "The shard has not finished all of its runs."},
    {CaveatKind::kNotCovered, "not covered", kWasInterrupted,
     "The shards have not finished all runs."},
    {CaveatKind::kDamaged, "damaged", kBadInput, "Some files are damaged."},

    {CaveatKind::kExam, "exam", kUndecided,
     "The post-recovery check was skipped in every run that should have had one "
     "($0), because the protocol did not guarantee progress. So nothing checked that the cluster keeps working.", "no run had the post-recovery check"},
    {CaveatKind::kTooManyRecovering, "too many recovering", kNothingFound,
     "Liveness was not checked in $2 because more nodes were recovering or lost than the fault "
     "budget allows. A node that needs only its own disk should not report `recovering`.", "",
     FromNotes::kWithRun},
    {CaveatKind::kNoVoterMajority, "no voter majority", kNothingFound,
     "Liveness was not checked in $2 because no majority of the committed or pending voters was "
     "left.", "", FromNotes::kWithRun},
    {CaveatKind::kNoVotes, "no votes", kNothingFound,
     "No node reported a `vote`, so durable-term checked only terms.", "", FromNotes::kNeverMet},
    {CaveatKind::kUnclearTerm, "unclear term", kUndecided,
     "durable-term cannot tell the term of these messages, which a node sent before it reported a new term in the same "
     "step: $0. If they belong to the new term, the node took back a term or a vote. Put `term` in a JSON body, or store "
     "and report a new term before the step sends anything.",
     "the term of some messages was unclear", FromNotes::kListed},
    {CaveatKind::kUnreadAssertion, kRealWorld, kUndecided,
     "Programs reported lines that are not JSON assertions with a `condition` of true or false, so "
     "these may have failed: $0.", "some assertions could not be read", FromNotes::kNeverMet},
    {CaveatKind::kDriver, kRealWorld, kNothingFound,
     "These test drivers never ran to completion: $0.", "some test drivers never finished",
     FromNotes::kNeverMet},
    {CaveatKind::kAction, kRealWorld, kNothingFound, "These actions never succeeded: $0.",
     "some actions never succeeded", FromNotes::kNeverMet},
    {CaveatKind::kAssertion, kRealWorld, kNothingFound,
     "These assertions must be true at least once, but never were: $0.",
     "some assertions were never true", FromNotes::kNeverMet},
    {CaveatKind::kUnnamedMessage, kRealWorld, kNothingFound,
     "Some messages were given the type `other`. To name them in scenarios, add --message-types "
     "$1.", "some messages had no name", FromNotes::kListed},
    {CaveatKind::kRefusedCall, kRealWorld, kNothingFound,
     "The simulated kernel rejected these calls, as Linux also may: $0.", "", FromNotes::kListed},
    {CaveatKind::kIgnoredCall, kRealWorld, kNothingFound,
     "The simulated kernel ignored these calls: $0.", "", FromNotes::kListed},
    {CaveatKind::kMissingCall, kRealWorld, kNothingFound,
     "The simulated kernel does not implement these standard Linux features: $0.",
     "some system calls are missing", FromNotes::kListed},
    {CaveatKind::kFailureAfterMissingCall, kRealWorld, kNothingFound,
     "Failures after that are not counted as violations: $0. If the programs work without a call, "
     "list it under \"optional_calls\" in the cluster file.", "", FromNotes::kExcuse},
    {CaveatKind::kHostLimit, kRealWorld, kNothingFound,
     "The host denied memory to a program, so this is not counted as a violation: $0. Raise ulimit "
     "-v and ulimit -d, or allow overcommit.", "the host limits memory", FromNotes::kExcuse},
    {CaveatKind::kOpenActionPair, kRealWorld, kNothingFound,
     "Some runs did not recover, and were not checked, because nothing undid $0: it had failed, an "
     "action had not finished, or its node was lost or disconnected. If it fails, set \"retries\": "
     "true for it, and make sure that it succeeds when retried.", "an action was not undone",
     FromNotes::kExcuse},
    {CaveatKind::kGuessedSpin, kRealWorld, kNothingFound,
     "A thread ran for all of --step-timeout without a system call, and was assumed to be "
     "spinning, $0. Such runs may not be reproducible, and were not checked for determinism.", "",
     FromNotes::kListed},
    {CaveatKind::kUndecidedLoop, kRealWorld, kNothingFound,
     "That may be a long computation, a busy wait or an endless loop, so this is not counted as a "
     "violation: $0. If it is a long computation, raise --step-timeout.", "", FromNotes::kExcuse},
    {CaveatKind::kOpenSpin, kRealWorld, kNothingFound,
     "A thread was still spinning when its run or its node ended, $0. Nothing ever released it, so "
     "it is an idle worker or an endless loop.", "a thread may spin forever", FromNotes::kWithRun},
    {CaveatKind::kOldKernel, kRealWorld, kNothingFound,
     "These runs used version 1 of the simulated kernel, in which peers noticed a kill only at the "
     "restart.", "", FromNotes::kListed},
    {CaveatKind::kNoStallSites, kRealWorld, kNothingFound,
     "Threads stalled only at system calls in the code of $0 itself, because it has neither "
     "symbols nor unwind tables. Do not strip it.", "races were barely tested", FromNotes::kListed},
    {CaveatKind::kNoStalls, kRealWorld, kNothingFound,
     "Threads stalled only at system calls, because this host forbids writes to /proc/PID/mem.",
     "races were barely tested", FromNotes::kListed},
    {CaveatKind::kRealCpuid, kRealWorld, kNothingFound,
     "A program pinned a thread, and on this machine cpuid reports the real CPU. If the program "
     "uses cpuid to find out which CPU it runs on, this verdict is not reliable.", "",
     FromNotes::kListed},
    {CaveatKind::kAborts, "aborts", kUndecided,
     "A program aborted in $2, as after a failed assertion or a panic, and no disk error came "
     "first. Search the replay's standard error for \"aborts with\". If the program aborts on "
     "purpose, give its role \"may_abort\".", "a program aborted in $2", FromNotes::kWithLog},
    {CaveatKind::kFutureCertificate, "future certificate", kNothingFound,
     "A node read a certificate that is not yet valid on the simulated date: $0. Set \"date\" in "
     "the cluster file.", "a certificate was not yet valid", FromNotes::kListed},
    {CaveatKind::kOldFailure, "old failure $0", kNothingFound,
     "Old failure, which the baseline has too, in $1: $0", "$2 ended in old failures"},
    {CaveatKind::kOnlyOldFailures, "only old failures", kUndecided,
     "Failures that are not known to be new ended $0 of $1, so too little else was checked. Fix the "
     "open bug, or avoid it with --no-faults or --disable."},
    {CaveatKind::kOtherVersion, "baseline of another version", kNothingFound,
     "No failure is suppressed: $0.", "the baseline could not be compared"},
    {CaveatKind::kCannotTell, "cannot tell $0", kUndecided,
     "Cannot tell whether this failure is new: $0", "a failure may be new"},
    {CaveatKind::kNotCompared, "not compared $0", kUndecided,
     "This failure of $1 was not compared with the baseline: $0",
     "a failure was not compared with the baseline"},
    {CaveatKind::kRecoveringLimitsFaults, "recovering limits faults", kNothingFound,
     "In $2, a crash or a permanent fault was skipped because nodes report `recovering`, so too many "
     "would have needed their peers. A restart of a majority was not tested there. A node that needs "
     "only its own disk should report that it is not `serving` instead.", "", FromNotes::kListed},
    {CaveatKind::kVotersLimitFaults, "voters limit faults", kNothingFound,
     "In $2, a crash or a permanent fault was skipped because it would have left no majority of the "
     "reported `voters`.", "", FromNotes::kListed},
    {CaveatKind::kNonVoters, "non-voters", kNothingFound,
     "In $2, running nodes did not have to converge or respond, because they were not among the "
     "`voters`.", "",
     FromNotes::kListed},
    {CaveatKind::kUndeclaredViolation, "undeclared $0", kUndecided,
     "The guarantee $0 is neither declared nor waived, and $2 violated it: $1.",
     "an undeclared guarantee was violated"},
    {CaveatKind::kUncheckedGuarantee, "unchecked guarantee", kNothingFound,
     "These guarantees were never checked; docs/guarantees.md says what each needs: $0.",
     "a guarantee was never checked"},
    {CaveatKind::kGrowingRecord, "growing record", kNothingFound,
     "Long runs are slow, because each Write hashes and copies a field of Durable that grows with "
     "the run: $0. Make it a DiskLog or SharedMap, and write changes with Append or Put "
     "(stampede/core/disk.h).", "", FromNotes::kListed},
    {CaveatKind::kStale, "stale", kUndecided, "The file is outdated. $0", "the file is outdated"},
    {CaveatKind::kFailingStart, "failing start", kUndecided,
     "The file itself violates $0, but only after the point at which these runs leave it. `replay` "
     "shows that.", "the file itself fails"},
    {CaveatKind::kNothingJudged, "nothing judged", kUndecided,
     "No test driver finished, no `always` assertion was evaluated, and no client got a response.",
     "nothing was tested"},
};
// clang-format on
static_assert(std::size(kCaveatRows) == EnumCount<CaveatKind>());

std::string CountedRuns(std::uint64_t runs) {
  return std::to_string(runs) + (runs == 1 ? " run" : " runs");
}

std::string QuotedList(std::vector<std::string> subjects) {
  constexpr std::size_t kMaxShown = 8;
  const std::size_t more = subjects.size() - std::min(subjects.size(), kMaxShown);
  subjects.resize(subjects.size() - more);
  return "\"" + absl::StrJoin(subjects, "\", \"") + "\"" +
         (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

}  // namespace

Caveat MakeCaveat(CaveatKind kind, const std::vector<std::string>& values,
                  std::vector<std::string> advice) {
  const CaveatRow& row = *std::ranges::find(kCaveatRows, kind, &CaveatRow::kind);
  std::vector<std::pair<std::string, std::string>> places;
  for (const std::string& value : values)
    places.emplace_back("$" + std::to_string(places.size()), value);
  const auto filled = [&](const char* text) { return absl::StrReplaceAll(text, places); };
  return {row.code, filled(row.name), filled(row.text), std::move(advice), filled(row.brief), kind};
}

std::vector<Caveat> CaveatsOfUndeclared(const RunNotes& notes,
                                        const CommandOfSeed& replay_command) {
  std::vector<Caveat> caveats;
  for (const RunNote& note : notes.Of(CaveatKind::kUndeclaredViolation)) {
    const std::optional<Guarantee> one = ParseEnum<Guarantee>(note.subject);
    if (!one.has_value()) continue;  // a directory is untrusted
    caveats.push_back(
        MakeCaveat(CaveatKind::kUndeclaredViolation,
                   {note.subject, std::string(ClaimOf(*one)), CountedRuns(note.due)}));
    if (!replay_command) continue;
    caveats.back().advice = {"See it: " + replay_command(note.run_seed) + " --guarantees " +
                             note.subject};
  }
  // A program has one line for all its guarantees.
  if (!caveats.empty()) {
    std::ranges::move(LinesToPaste(notes.UndeclaredViolations()),
                      std::back_inserter(caveats.back().advice));
  }
  return caveats;
}

std::vector<Caveat> CaveatsOf(const RunNotes& notes, const CommandOfSeed& replay_command) {
  std::vector<Caveat> caveats = CaveatsOfUndeclared(notes, replay_command);
  for (const CaveatRow& row : kCaveatRows) {
    std::vector<std::string> subjects;
    std::uint64_t runs = 0;
    for (const RunNote& note : notes.Of(row.kind)) {
      runs += note.due - note.met;
      if (note.met == 0) subjects.push_back(note.subject);
    }
    if (row.from == FromNotes::kNo || subjects.empty()) continue;
    const std::string list =
        row.from == FromNotes::kNeverMet ? QuotedList(subjects) : absl::StrJoin(subjects, ", ");
    caveats.push_back(
        MakeCaveat(row.kind, {list, absl::StrJoin(subjects, ","), CountedRuns(runs)}));
    if ((row.from == FromNotes::kWithRun || row.from == FromNotes::kWithLog) && replay_command)
      caveats.back().advice = {"Look at it: " + replay_command(notes.Of(row.kind)[0].run_seed) +
                               (row.from == FromNotes::kWithLog ? " --log debug" : "")};
  }
  return caveats;
}

bool ShowsPossibleBug(const RunNotes& notes) {
  return std::ranges::any_of(kCaveatRows, [&](const CaveatRow& row) {
    return row.from != FromNotes::kNo && row.code == kUndecided && notes.Has(row.kind);
  });
}

bool ExplainsUndecided(const RunNotes& notes) {
  return ShowsPossibleBug(notes) || std::ranges::any_of(kCaveatRows, [&](const CaveatRow& row) {
           return row.from == FromNotes::kExcuse && notes.Has(row.kind);
         });
}

bool IsRemark(const Caveat& caveat) {
  using enum CaveatKind;
  constexpr CaveatKind kRemarks[] = {kChecksOff, kNoVotes, kLiesEnd};
  // What adapters say has no brief form if it is true of every hunt.
  return caveat.code == kNothingFound && (std::ranges::count(kRemarks, caveat.kind) > 0 ||
                                          (caveat.kind == kEnvironment && caveat.brief.empty()));
}

bool HasCaveat(std::span<const Caveat> caveats, CaveatKind kind) {
  return std::ranges::count(caveats, kind, &Caveat::kind) > 0;
}

}  // namespace stampede::internal
