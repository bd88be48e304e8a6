// The contents of a trace file, and its parser. See docs/trace-format.md.
//
// The file is JSON Lines: a header, then the events in order, then an end line. Names of messages
// and timers are those of sim/names.h.
#ifndef STAMPEDE_REPLAY_TRACE_H_
#define STAMPEDE_REPLAY_TRACE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"
#include "stampede/replay/driver/run_spec.h"
#include "stampede/scenarios/stored_limits.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/command.h"
#include "stampede/sim/names.h"

namespace stampede {

inline constexpr int kTraceVersion = 3;

// Behaviour versions of the World and the protocol. With equal versions, the same settings and
// decisions give the same run. A trace with other versions, or none, is replayed tolerantly.
struct Behaviour {
  std::uint32_t world = 0;
  std::uint32_t protocol = 0;
  STAMPEDE_FIELDS(Behaviour, world, protocol)
};
// Increase this when a change in `sim/` alters recorded runs. For a change in a protocol, increase
// the protocol's kBehaviour (docs/contract.md).
inline constexpr std::uint32_t kWorldBehaviour = 4;

// When a held message was released: at the start of `window`, or after the role change that `input`
// caused.
struct Release {
  bool role_change = false;
  std::uint64_t window = 0;
  std::uint64_t input = 0;  // its packed name
};

// The adversary's non-default decisions, keyed by window or by the packed message or input name.
struct Decisions {
  std::map<std::uint64_t, MessageFault> message_faults;
  std::map<std::uint64_t, Release> releases;
  std::map<std::uint64_t, FaultState> windows;
  std::map<std::uint64_t, std::vector<CrashPoint>> crashes;  // by the window they were planned in
  std::map<std::uint64_t, std::uint64_t> entropy;            // bits of steps, by their input
  std::optional<FaultState> lasting;                         // faults that outlast healing

  // The number of decisions, not counting `lasting`.
  std::size_t count() const {
    std::size_t sum = message_faults.size() + releases.size() + windows.size() + entropy.size();
    for (const auto& [window, planned] : crashes) sum += planned.size();
    return sum;
  }
};

// A recorded step. Strict replay compares the fingerprint. The line is as the file has it.
struct RecordedStep {
  std::uint64_t fingerprint = 0;
  std::string line;
};

// A command, and when it was carried out.
struct RecordedCommand {
  Time at;
  std::uint64_t after_step = 0;
  std::size_t line = 0;  // line number in the file
  Command command;
};

// A trace's violation, and what is needed to find it again.
struct TracedFailure {
  Violation violation;
  std::optional<std::vector<Guarantee>> guarantees;  // see RunOutcome
  std::optional<StoredLimits> limits;
  std::string scenario;  // its text, if only the run's scenario can judge the run
};

struct Trace {
  std::string protocol;
  std::optional<Behaviour> behaviour;  // of the program that wrote it
  RunSpec spec;
  Decisions decisions;
  std::vector<RecordedCommand> commands;
  std::vector<RecordedStep> steps;
  Time last_step;  // the time of the last step
  std::optional<Violation> violation;
  std::uint64_t fingerprint = 0;  // of the whole run
  std::string scenario = {};      // see TracedFailure
};

// The protocol named in the trace's header. Returns an error if the text is not a trace or has an
// unsupported version.
absl::StatusOr<std::string> TraceProtocol(std::string_view text);

// Parses a whole trace. Errors, such as a truncated or altered file, name the line. If `lines` is
// false, RecordedStep::line stays empty, which saves most of the memory.
absl::StatusOr<Trace> ParseTrace(std::string_view text, const Vocabulary& vocabulary,
                                 bool lines = true);

// Reads only the end of the trace. Returns nothing if there is no violation, or if it is damaged.
std::optional<TracedFailure> FailureOfTrace(std::string_view text);

// The number of steps that the end line names; 0 if it is damaged.
std::uint64_t StepsOfTrace(std::string_view text);

// The line of one step of a trace, with all that it leaves to earlier lines; "" where there is
// none.
std::string StepLine(std::string_view text, std::uint64_t step);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_TRACE_H_
