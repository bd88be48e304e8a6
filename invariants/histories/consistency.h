// Checks a whole history against a consistency level. docs/checking.md defines the levels.
#ifndef STAMPEDE_HISTORIES_CONSISTENCY_H_
#define STAMPEDE_HISTORIES_CONSISTENCY_H_

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede::consistency {

// Strongest first. Each level implies the later ones, except that neither of the last two implies
// the other. Only kLinearizable uses real time; the others use the order of each client's
// operations.
enum class Level : std::uint8_t {
  kLinearizable,
  kSequential,      // Lamport 1979
  kCausal,          // causal memory: Ahamad et al. 1995; CM of Bouajjani et al. 2017
  kReadYourWrites,  // Terry et al. 1994
  kMonotonic,       // monotonic reads: Terry et al. 1994
};
constexpr auto EnumNames(Level) {
  return std::array<std::string_view, 5>{"linearizable", "sequential", "causal", "read-your-writes",
                                         "monotonic"};
}

// The phrase that completes "3 of 4 files ..." for files that satisfy `level`.
constexpr std::string_view PhraseOf(Level level) {
  switch (level) {
    case Level::kLinearizable: return "are linearizable";
    case Level::kSequential: return "are sequentially consistent";
    case Level::kCausal: return "are causally consistent";
    case Level::kReadYourWrites: return "keep read-your-writes";
    case Level::kMonotonic: break;
  }
  return "keep monotonic reads";
}

// Whether histories of `model` can be checked for `level`. Registers and key-value stores support
// all levels; the other models support only linearizability.
constexpr bool IsDefinedFor(Level level, linearizability::ModelKind model) {
  using enum linearizability::ModelKind;
  return level == Level::kLinearizable || model == kRegister || model == kCasRegister ||
         model == kKv;
}

// --- The result of checking a level below linearizability ----------------------------------------

using linearizability::HitLimit;
using linearizability::Verdict;
// These limits apply to the whole history, not to each object.
using Limits = linearizability::OfflineLimits;

// Why no valid order exists. An operation is identified by the number of its invocation event.
enum class Reason : std::uint8_t {
  kHolds,  // no violation
  // `operations[0]` returns ...
  kThinAir,        // a value that nobody wrote
  kOwnLaterWrite,  // a value that its client wrote only later, in operations[1]
  kOwnOlderWrite,  // a value older than operations[1], a write of the same client before it
  kReturned,       // a value that its client read in operations[1], then saw replaced in [2]
  // The value of operations[2], although its client already read, in [1], the value of [3], a later
  // write by the same writer.
  kOlderOfWriter,
  kInitialAgain,  // the initial value, after its client read another value in operations[1]
  kOverwritten,   // the initial value, though the write operations[1] precedes it (see `links`)
  kTwoInitials,   // another value than operations[1], though both must return the initial value
  // The first `in_cycle` entries of `links` form a cycle.
  kCycle,
  // The search found no valid order, or no valid choice of the write that each read returns.
  // `operations` holds the contradicting operations that are known, at least one.
  kNoOrder,
};

// A constraint that operation `first` precedes operation `second`, with its reason.
struct Link {
  enum class Why : std::uint8_t {
    kClient,     // the same client invoked `first` before `second`
    kReadsFrom,  // `second` returns the value that `first` wrote
    // `witness` returns the value of `second`. `first` writes the same key and precedes `witness`,
    // so it would overwrite that value if it followed `second`.
    kOverwritten,
    // `first` returns the value of `witness` (or the initial value), and `second` overwrites it.
    kOverwrites,
  };
  std::uint32_t first = 0;  // numbers of invocation events
  std::uint32_t second = 0;
  Why why = Why::kClient;
  std::uint32_t witness = 0;  // see Why; an invocation event, or UINT32_MAX if there is none
};

struct LevelFinding {
  Verdict verdict = Verdict::kOk;
  // kViolation:
  Reason reason = Reason::kHolds;
  std::vector<std::uint32_t> operations;  // numbers of invocation events
  std::vector<Link> links;
  std::uint32_t in_cycle = 0;  // the number of `links` in the cycle; later links justify these
  // kUnknown:
  HitLimit limit = HitLimit::kNone;
  std::uint64_t configurations = 0;  // the number of configurations tried
};

// --- The check -----------------------------------------------------------------------------------

// Checks `level` alone, without CheckLevel's shortcuts. REQUIRES: as for CheckLevel.
LevelFinding CheckByDefinition(Level level, linearizability::ModelKind model,
                               const linearizability::History& history, const Limits& limits);

// Like CheckByDefinition, but faster: a history that satisfies a stronger level satisfies this one,
// and a history that violates a weaker level violates this one. If a search found the violation,
// the list of operations is minimized within a budget.
// REQUIRES: the level is below linearizability, and defined for the model.
LevelFinding CheckLevel(Level level, linearizability::ModelKind model,
                        const linearizability::History& history, const Limits& limits = {});

// The number of clients whose answered operations overlap. Each counts as several clients.
std::uint32_t SplitClients(linearizability::ModelKind model,
                           const linearizability::History& history);

}  // namespace stampede::consistency

#endif  // STAMPEDE_HISTORIES_CONSISTENCY_H_
