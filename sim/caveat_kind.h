// The reasons why something was not checked. Their names are stored in hunt directories and shown
// in JSON, so they never change. replay/internal/caveat_table.cc has a row for each.
#ifndef STAMPEDE_SIM_CAVEAT_KIND_H_
#define STAMPEDE_SIM_CAVEAT_KIND_H_

#include <cstdint>

#include "stampede/core/enum_names.h"

namespace stampede::internal {

enum class CaveatKind : std::uint8_t {
  // Known before the first run.
  kOther,
  kEnvironment,
  kAnswersUnchecked,
  kHiddenField,
  kNoInvariants,
  kDisabled,
  kLivenessDisabled,
  kNoLiveness,
  kNoFailover,
  kNoLeaderBounds,
  kNoUpgrade,
  kChecksOff,
  // Derived from the totals of a hunt.
  kNothingChecked,
  kExpectedFinding,
  kNeedlessDefect,
  kUnfinishedRun,
  kKilledRun,
  kUndecidedRuns,
  kTooFewRuns,
  kNoAnswers,
  kAnswersLeftOut,
  kNoReads,
  kFewAnswers,
  kBriefRuns,
  kHaltedRuns,
  kIdleCheck,
  kUnaskedCheck,
  kNoRestarts,
  kIdleTimer,
  kNoLoad,
  kNoWipe,
  kNoSymptom,
  kNoFullConnection,
  kNoLiars,
  kLiesEnd,
  kRequired,
  kInterrupted,
  kUnfinishedShard,
  kNotCovered,
  kDamaged,
  // Noted by runs.
  kExam,
  kTooManyRecovering,
  kNoVoterMajority,
  kNoVotes,
  kUnclearTerm,
  kUnreadAssertion,
  kDriver,
  kAction,
  kAssertion,
  kUnnamedMessage,
  kRefusedCall,
  kIgnoredCall,
  kMissingCall,
  kFailureAfterMissingCall,
  kHostLimit,
  kOpenActionPair,
  kGuessedSpin,
  kUndecidedLoop,
  kOpenSpin,
  kOldKernel,  // only in stored hunts
  kNoStallSites,
  kNoStalls,
  kRealCpuid,
  kAborts,
  kFutureCertificate,
  // Of a hunt with a baseline.
  kOldFailure,
  kOnlyOldFailures,
  kOtherVersion,
  kCannotTell,
  kNotCompared,
  // Of reports and guarantees, and noted by runs.
  kRecoveringLimitsFaults,
  kVotersLimitFaults,
  kNonVoters,
  kUndeclaredViolation,
  kUncheckedGuarantee,
  // Of speed.
  kGrowingRecord,
  // Of a stored run.
  kStale,
  kFailingStart,
  // Of a hunt of binaries.
  kNothingJudged,
};
constexpr auto EnumNames(CaveatKind) {
  return Names(
      "other", "environment", "answers-unchecked", "hidden-field", "no-invariants", "disabled",
      "liveness-disabled", "no-liveness", "no-failover", "no-leader-bounds", "no-upgrade",
      "checks-off", "nothing-checked", "expected-finding", "needless-defect", "unfinished-run",
      "killed-run", "undecided-runs", "too-few-runs", "no-answers", "answers-left-out", "no-reads",
      "few-answers", "brief-runs", "halted-runs", "idle-check", "unasked-check", "no-restarts",
      "idle-timer", "no-load", "no-wipe", "no-symptom", "no-full-connection", "no-liars",
      "lies-end", "required", "interrupted", "unfinished-shard", "not-covered", "damaged", "exam",
      "too-many-recovering", "no-voter-majority", "no-votes", "unclear-term", "unread-assertion",
      "driver", "action", "assertion", "unnamed-message", "refused-call", "ignored-call",
      "missing-call", "failure-after-missing-call", "host-limit", "open-action-pair",
      "guessed-spin", "undecided-loop", "open-spin", "old-kernel", "no-stall-sites", "no-stalls",
      "real-cpuid", "aborts", "future-certificate", "old-failure", "only-old-failures",
      "other-version", "cannot-tell", "not-compared", "recovering-limits-faults",
      "voters-limit-faults", "non-voters", "undeclared-violation", "unchecked-guarantee",
      "growing-record", "stale", "failing-start", "nothing-judged");
}

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_CAVEAT_KIND_H_
