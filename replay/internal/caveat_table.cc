#include "stampede/replay/internal/caveat_table.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace stampede::internal {
namespace {

// How the notes of a kind become a caveat. Its $0 lists their subjects.
enum class FromNotes : std::uint8_t {
  kNo,
  kNeverMet,  // the subjects that no run has met, in quotes
  kListed,    // all subjects
  kWithRun,   // the same, and a run to look at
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
     "No invariant checks the answers that clients get.", "no invariant checks the answers"},
    {CaveatKind::kHiddenField, "slip", kNothingFound, "$0.",
     "a type hides something from the checks"},
    {CaveatKind::kNoInvariants, "no invariants", kNothingFound,
     "The protocol names no invariant, so only its assertions are checked."},
    {CaveatKind::kDisabled, "disabled", kNothingFound, "Not checked: $0."},
    {CaveatKind::kLivenessDisabled, "disabled", kNothingFound, "Not checked: $0."},
    {CaveatKind::kNoLiveness, "liveness", kNothingFound, "Liveness is not checked: $0.",
     "liveness was not checked"},
    {CaveatKind::kNoFailover, "failover", kNothingFound,
     "No failover is checked: none of the chosen faults takes a leader away."},
    {CaveatKind::kNoLeaderBounds, "bounds on leaders", kNothingFound,
     "The bounds on leaders are not checked: a message and a sync take more than a sixteenth of "
     "the timeout.", "the bounds on leaders were not checked"},
    {CaveatKind::kNoUpgrade, "upgrade", kNothingFound, "No upgrade is tried: $0",
     "no upgrade was tried"},

    {CaveatKind::kNothingChecked, "nothing checked", kUndecided, "Nothing was checked to its end."},
    {CaveatKind::kExpectedFinding, "expected finding", kViolationFound,
     "A violation was expected, and none was found."},
    {CaveatKind::kNeedlessDefect, "needless defect", kNothingFound, "$0"},
    {CaveatKind::kUnfinishedRun, "unfinished run $0", kNothingFound,
     "Run $0 (run seed $1) was not finished: the hunt ended after $2 of it."},
    {CaveatKind::kKilledRun, "unfinished run $0", kUndecided,
     "Run $0 (run seed $1) was not finished: its process was twice $3. It had come to $2."},
    {CaveatKind::kUndecidedRuns, "undecided runs", kUndecided,
     "$0 undecided, $1 of all, that of run seed $2 among them$3."},
    {CaveatKind::kTooFewRuns, "too few runs", kNothingFound,
     "The time limit ended the hunt after $0. Most bugs need hundreds of runs.",
     "$0 is too few (100 would take about $1)"},
    {CaveatKind::kNoAnswers, "no answers", kUndecided,
     "No operation was answered, so no answer was checked.", "no answer was checked"},
    {CaveatKind::kAnswersLeftOut, "answers left out", kUndecided,
     "$0 of $1 answers were not checked.", "not every answer was checked"},
    {CaveatKind::kNoReads, "no reads", kNothingFound,
     "No read was answered, so linearizability could not have noticed a lost write.",
     "no read was answered"},
    {CaveatKind::kFewAnswers, "few answers", kNothingFound,
     "Only $0 of $1 operations were answered.", "few operations were answered"},
    {CaveatKind::kBriefRuns, "brief runs", kNothingFound,
     "No run was judged for its liveness: make more runs."},
    {CaveatKind::kHaltedRuns, "halted runs", kUndecided,
     "Every run halted, so liveness was never checked.", "every run halted"},
    {CaveatKind::kIdleCheck, "idle $0", kNeverReached, "The check $0 judged nothing: no $1.",
     "not every check judged something"},
    {CaveatKind::kUnaskedCheck, "idle $0", kNeverReached, "The check $0 was never asked.",
     "not every check judged something"},
    {CaveatKind::kNoRestarts, "restarts", kNothingFound,
     "No replica was restarted, so nothing checked what the disks keep."},
    {CaveatKind::kIdleTimer, "timer $0", kNothingFound,
     "The timer $0 was set and never ran out, so its handler was not tested."},
    {CaveatKind::kNoLoad, "load", kNeverReached, "No run had the load that you asked for.",
     "no run had your load"},
    {CaveatKind::kNoWipe, "wipe of $0", kNothingFound, "The role $0 may be wiped, and never was.",
     "a role was never wiped"},
    {CaveatKind::kRequired, "reaches $0", kNeverReached, "required, and it never came up: $0"},
    {CaveatKind::kInterrupted, "interrupted", kWasInterrupted, "The hunt was interrupted."},
    {CaveatKind::kUnfinishedShard, "shard", kWasInterrupted,
     "The shard has not made all of its runs."},
    {CaveatKind::kNotCovered, "not covered", kWasInterrupted, "The shards have not made all runs."},
    {CaveatKind::kDamaged, "damaged", kBadInput, "Some files are damaged."},

    {CaveatKind::kExam, "exam", kUndecided,
     "The exam was skipped in each run that was to have one ($0), because $1. So nothing checked "
     "that the cluster keeps working after it has recovered.", "no run had the exam"},
    {CaveatKind::kStillRecovering, "still recovering", kNothingFound,
     "These nodes were still recovering when a run ended, although all faults had healed: $0.",
     "some nodes did not finish recovering", FromNotes::kWithRun},
    {CaveatKind::kNotReady, "not ready", kNothingFound,
     "After a restart, these servers were still not ready 40 timeouts after the faults had healed: "
     "$0.", "some servers never became ready after a restart", FromNotes::kWithRun},
    {CaveatKind::kSilentNode, "silent node", kNothingFound,
     "These nodes ignored their last requests of a run, and may have been stuck while others "
     "answered: $0. --availability total makes that a violation.", "", FromNotes::kWithRun},
    {CaveatKind::kUnreadAssertion, kRealWorld, kNothingFound,
     "Programs reported lines that are no assertions in JSON, and were not judged: $0.",
     "some assertions could not be read", FromNotes::kNeverMet},
    {CaveatKind::kDriver, kRealWorld, kNothingFound, "These drivers never ran to their end: $0.",
     "some drivers never ended", FromNotes::kNeverMet},
    {CaveatKind::kAction, kRealWorld, kNothingFound, "These actions never succeeded: $0.",
     "some actions never succeeded", FromNotes::kNeverMet},
    {CaveatKind::kAssertion, kRealWorld, kNothingFound,
     "These assertions must come true at least once, and never did: $0.",
     "some assertions never came true", FromNotes::kNeverMet},
    {CaveatKind::kUnnamedMessage, kRealWorld, kNothingFound,
     "Some messages went under the name `other`. To name them in scenarios, add "
     "--message-types $1.", "some messages had no name", FromNotes::kListed},
    {CaveatKind::kRefusedCall, kRealWorld, kNothingFound,
     "The kernel refused these, as Linux may: $0.", "", FromNotes::kListed},
    {CaveatKind::kIgnoredCall, kRealWorld, kNothingFound, "The kernel ignored these: $0.", "",
     FromNotes::kListed},
    {CaveatKind::kMissingCall, kRealWorld, kNothingFound,
     "The simulated kernel lacks what every Linux has: $0.", "the kernel lacks some calls",
     FromNotes::kListed},
    {CaveatKind::kFailureAfterMissingCall, kRealWorld, kNothingFound,
     "What failed after that is not blamed on the programs: $0. If they can do without a call, "
     "name it under \"optional_calls\" in the cluster file.", "", FromNotes::kExcuse},
    {CaveatKind::kHostLimit, kRealWorld, kNothingFound,
     "The host refused memory to a program, so this is not blamed on it: $0. Raise ulimit -v and "
     "ulimit -d, or allow overcommit.", "the host limits memory", FromNotes::kExcuse},
    {CaveatKind::kOpenActionPair, kRealWorld, kNothingFound,
     "Some runs did not recover, and were not judged, since nothing undid $0: it had failed, an "
     "action had not ended, or its node was lost or cut off. If it fails, give it \"retries\": "
     "true, and let it succeed when it is repeated.", "a pair of actions stayed open",
     FromNotes::kExcuse},
    {CaveatKind::kGuessedSpin, kRealWorld, kNothingFound,
     "A thread ran for all of --step-timeout without a system call, and was taken to spin, $0. "
     "Such runs may not repeat, and were not checked for determinism.", "", FromNotes::kListed},
    {CaveatKind::kUndecidedLoop, kRealWorld, kNothingFound,
     "That may be a long computation, a busy wait or an endless loop, so nobody is blamed for "
     "this: $0. If the thread computes, raise --step-timeout.", "", FromNotes::kExcuse},
    {CaveatKind::kOpenSpin, kRealWorld, kNothingFound,
     "A thread was still spinning when its run or its node ended, $0. Nothing had ever released "
     "it, so that is an idle worker or an endless loop.", "a thread may spin for ever",
     FromNotes::kWithRun},
    {CaveatKind::kOldKernel, kRealWorld, kNothingFound,
     "In version 1 of the simulated kernel, peers notice a kill only at the restart. For today's "
     "behavior, add \"kernel\": 2 to the scenario's \"options\".", "", FromNotes::kListed},
    {CaveatKind::kNoStallSites, kRealWorld, kNothingFound,
     "Threads stalled only at system calls in the own code of $0, which has neither symbols nor "
     "tables for unwinding. Do not strip it.", "races were hardly looked for", FromNotes::kListed},
    {CaveatKind::kNoStalls, kRealWorld, kNothingFound,
     "Threads stalled only at system calls, because this host forbids writes to /proc/PID/mem.",
     "races were hardly looked for", FromNotes::kListed},
    {CaveatKind::kRealCpuid, kRealWorld, kNothingFound,
     "A program pinned a thread, and on this machine cpuid names the real processor. If the "
     "program asks cpuid where it runs, this verdict cannot judge it.", "", FromNotes::kListed},
};
// clang-format on
static_assert(std::size(kCaveatRows) == EnumCount<CaveatKind>());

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

std::vector<Caveat> CaveatsOf(const RunNotes& notes, const CommandOfSeed& replay_command) {
  std::vector<Caveat> caveats;
  for (const CaveatRow& row : kCaveatRows) {
    std::vector<std::string> subjects;
    for (const RunNote& note : notes.Of(row.kind)) {
      if (note.met == 0) subjects.push_back(note.subject);
    }
    if (row.from == FromNotes::kNo || subjects.empty()) continue;
    const std::string list =
        row.from == FromNotes::kNeverMet ? QuotedList(subjects) : absl::StrJoin(subjects, ", ");
    caveats.push_back(MakeCaveat(row.kind, {list, absl::StrJoin(subjects, ",")}));
    if (row.from == FromNotes::kWithRun && replay_command)
      caveats.back().advice = {"Look at it: " + replay_command(notes.Of(row.kind)[0].run_seed)};
  }
  return caveats;
}

bool ExplainsUndecided(const RunNotes& notes) {
  return std::ranges::any_of(kCaveatRows, [&](const CaveatRow& row) {
    return row.from == FromNotes::kExcuse && notes.Has(row.kind);
  });
}

bool HasCaveat(std::span<const Caveat> caveats, CaveatKind kind) {
  return std::ranges::count(caveats, kind, &Caveat::kind) > 0;
}

}  // namespace stampede::internal
