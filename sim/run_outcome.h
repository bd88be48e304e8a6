// The outcome of a run, and the results of RunDriver::Next().
#ifndef STAMPEDE_SIM_RUN_OUTCOME_H_
#define STAMPEDE_SIM_RUN_OUTCOME_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/contract/guarantees.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/byzantine/options.h"
#include "stampede/sim/run_notes.h"

namespace stampede {

// How a run ended.
enum class Ending : std::uint8_t {
  kNone,         // the run has not ended
  kDone,         // the run completed without a violation
  kViolation,    // an invariant or assertion failed
  kHalted,       // losses exceeded the fault model, and the protocol stopped safely
  kStuck,        // the driver or the run waited for something that never happened
  kInterrupted,  // Interrupt() was called
  kBrief,        // RunSettings::calm_events ended the run before its liveness was judged
  kExcused,      // something failed that is not blamed on the code under test: see the notes
};
constexpr auto EnumNames(Ending) {
  return std::to_array<std::string_view>(
      {"none", "done", "violation", "halted", "stuck", "interrupted", "brief", "excused"});
}

struct RunOutcome {
  std::uint64_t seed = 0;
  std::uint64_t steps = 0;
  std::uint64_t fingerprint = 0;
  Time end;
  Ending ending = Ending::kNone;
  std::optional<Violation> violation;
  bool undecided = false;  // no violation was found, but some check gave up without a verdict
  internal::RunNotes notes = {};
  std::vector<MessageLie> lies = {};             // that have changed a message
  std::vector<std::string> unknown_fields = {};  // that stated lies name: "Vote.view"
  // The declared guarantees that `violation` rests on, so that a stored finding can keep them.
  std::optional<std::vector<Guarantee>> guarantees = {};
  STAMPEDE_FIELDS(RunOutcome, seed, steps, fingerprint, end, ending, violation, undecided, notes,
                  lies, unknown_fields, guarantees)

  bool halted() const { return ending == Ending::kHalted; }
  // The guarantees that the run violated, and that are neither declared nor waived. Such a run has
  // gone on, and has not passed.
  Guarantees undeclared() const { return notes.UndeclaredViolations(); }
};

// Violation names. In a livelock virtual time stands still. In a storm time passes, but the run
// does not end.
inline constexpr std::string_view kLivelockName = "livelock";
inline constexpr std::string_view kStormName = "storm";

}  // namespace stampede

#endif  // STAMPEDE_SIM_RUN_OUTCOME_H_
