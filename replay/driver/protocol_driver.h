// ProtocolDriver, the interface without templates through which tools and the command use a
// protocol. DescribedProtocol implements it.
#ifndef STAMPEDE_REPLAY_DRIVER_PROTOCOL_DRIVER_H_
#define STAMPEDE_REPLAY_DRIVER_PROTOCOL_DRIVER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <ostream>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/contract/defect.h"
#include "stampede/core/contract/network.h"
#include "stampede/core/contract/table.h"
#include "stampede/core/text/setting_info.h"
#include "stampede/invariants/invariant.h"
#include "stampede/replay/driver/run_choices.h"  // IWYU pragma: export
#include "stampede/replay/driver/run_spec.h"
#include "stampede/replay/run_difference.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/faults/profile.h"
#include "stampede/sim/run_driver.h"
#include "stampede/sim/run_outcome.h"
#include "stampede/sim/run_totals.h"
#include "stampede/sim/step_view.h"

namespace stampede {

// The strategy of the runs. Only the swarm supports rates of faults and beyond_fault_model. These
// options select the swarm; another strategy with them is an error. So is a chosen strategy that
// cannot work with the other choices.
absl::StatusOr<std::optional<Strategy>> ChooseStrategy(const RunChoices& choices);

class ProtocolDriver;

// Observes a run from its spec to its outcome, whether from a seed, a trace or a scenario.
class WholeRunObserver : public RunObserver {
 public:
  virtual void OnBegin(const ProtocolDriver& protocol, const RunSpec& spec) = 0;
  // Called once the run has begun. The run outlives all later calls.
  virtual void OnRun(const CheckedRun&) {}
  virtual void OnEnd(const RunOutcome& outcome) = 0;
};

// The optional outputs of a run, besides its outcome.
struct RunOutputs {
  std::ostream* trace = nullptr;                       // gets the whole trace
  bool states = false;                                 // the trace holds states, too
  std::function<void(const std::string& line)> story;  // gets every line of StoryWriter
  // Called after each step is checked, before its effects leave the node.
  std::function<void(const StepView& step, const CheckedRun& run)> on_step = nullptr;
  std::uint64_t until_step = ~std::uint64_t{0};  // ends the run after this step
  std::string command;                           // for the trace's header
  scenario::Scenario* scenario = nullptr;        // gets the run as a scenario
  // Gets the clients' history in the format of docs/history-format.md. Gets "" if the protocol does
  // not map its operations to a model (HistoryOf in invariants/linearizability).
  std::string* history = nullptr;
  WholeRunObserver* observer = nullptr;
  // Like `story`, but without the lines of steps, which take most of the time. Not with `story`.
  std::function<void(const std::string& line)> between_steps = nullptr;
  bool whole_values = false;  // no value in the trace refers to an earlier one
  bool tags_lines = false;    // the lines of `between_steps` have the tags of sim/line_kind.h
  bool finds_ineffective_steps = false;  // fills ScenarioResult::ineffective
};

// How a trace is replayed.
struct ReplayChoices {
  // Continue if the run differs from the trace, and skip decisions that no longer apply. A trace
  // with another Behaviour (replay/trace.h) is always replayed like this.
  bool tolerant = false;
  // After step `leave_after`, ignore the trace and let a swarm with the seed `then_random` decide.
  std::uint64_t leave_after = ~std::uint64_t{0};
  std::optional<std::uint64_t> then_random;
  // A run that matches a trace without a violation ends where the trace does, also if `tolerant`.
  bool ends_with_trace = false;
};

// A protocol with fixed RunChoices. Each run is a function of its run seed.
class SeededRuns {
 public:
  virtual ~SeededRuns() = default;
  // Creates a worker that executes many runs as fast as possible.
  virtual std::unique_ptr<RunWorker> NewWorker() const = 0;
  // The spec and the adversary of the run of `seed`.
  virtual RunSpec SpecOf(std::uint64_t seed) const = 0;
  virtual std::unique_ptr<Adversary> AdversaryOf(std::uint64_t seed) const = 0;
  virtual std::unique_ptr<RunDriver> NewDriver() const { return nullptr; }  // of each run
  virtual Strategy StrategyOf(std::uint64_t /*seed*/) const { return Strategy::kSwarm; }
  // Whether each run's seed selects its strategy.
  virtual bool is_portfolio() const { return false; }
  virtual const ProtocolDriver& protocol() const = 0;
  // The invariants that the runs do not check.
  virtual std::vector<std::string> disabled() const { return SpecOf(0).disabled; }
  // Why the runs check no liveness, though the user did not disable it; "" if they do.
  virtual std::string why_no_liveness() const { return ""; }

  // False if the kinds of operations are all alike in these runs.
  virtual bool mix_matters() const { return true; }

  // Repeats the run of `seed` and writes the requested outputs.
  RunOutcome Record(std::uint64_t seed, const RunOutputs& outputs) const;
  // Repeats the run of `seed`. Returns each step as JSON, with its node's state after the step.
  std::vector<std::string> StepTexts(std::uint64_t seed) const;
  // Repeats the run of `seed` several times. Returns the first difference from the first run, if
  // any.
  std::optional<RunDifference> Diagnose(std::uint64_t seed) const;
};

// The result of replaying a trace.
struct Replayed {
  RunOutcome outcome;
  // Where the run first differed from the recorded one; empty when it did not.
  std::string difference;
  std::uint64_t different_step = 0;
  std::uint64_t skipped = 0;    // decisions and commands that did not apply
  std::uint64_t decisions = 0;  // all recorded decisions and commands
  // The trace has another Behaviour (replay/trace.h), so the replay continued past differences.
  bool was_otherwise = false;
};

// How many of the recorded decisions applied, for the user.
std::string ShowApplied(std::uint64_t skipped, std::uint64_t decisions);

class ProtocolDriver {
 public:
  virtual ~ProtocolDriver() = default;

  virtual std::string_view name() const = 0;
  virtual std::string_view title() const = 0;
  virtual std::span<const DefectInfo> defects() const = 0;
  virtual std::vector<InvariantInfo> invariants() const = 0;
  virtual std::vector<std::string_view> marks() const = 0;
  // The names of its replicas' statuses, by number; none where the protocol has no Status.
  virtual std::vector<std::string_view> statuses() const = 0;
  // The marks that a progress line shows: the number and label of each.
  virtual std::vector<std::pair<std::size_t, std::string_view>> highlights() const = 0;
  // The fields of its configuration.
  virtual std::vector<SettingInfo> settings() const = 0;
  // The names of message types and timers, as files use them.
  virtual Vocabulary vocabulary() const = 0;
  // The names of its knobs; none where the protocol has no Knob.
  virtual std::vector<std::string_view> knobs() const = 0;
  // The kind of network that the protocol assumes.
  virtual Network network() const = 0;
  // Whether its replicas have file systems.
  virtual bool has_files() const { return false; }
  virtual bool has_sockets() const { return false; }
  virtual bool has_wall_clock() const { return false; }
  // See ByzantineSizes() in sim/engine/any_options.h.
  virtual std::vector<std::uint16_t> byzantine_sizes() const { return {}; }
  virtual bool has_lie_hook() const { return false; }
  // Whether the user asks for a load: see sim/adversaries/turns/load_adversary.h.
  virtual bool has_load() const { return false; }
  virtual bool has_clients() const { return true; }
  virtual bool draws_operations() const { return has_clients(); }
  // Whether its only kind of operation is `txn`.
  virtual bool has_transactions() const { return false; }
  // Whether its nodes write anything to their disks.
  virtual bool has_disks() const { return true; }
  // Whether the compiler has optimized its steps.
  virtual bool is_optimized() const { return true; }
  // The invariants that hold the answers that clients get against what they asked.
  virtual std::vector<std::string_view> judges() const { return {}; }
  virtual StatedGuarantees guarantees() const { return {}; }
  // Whether the consistency model of a run of `spec` allows what the saboteur does.
  virtual bool Allows(Sabotage, const RunSpec& /*spec*/) const { return false; }
  // Mistakes in its types that hide something from the checks, one sentence each.
  virtual std::vector<std::string> slips() const { return {}; }
  // The members that its classes have, and the defaults of those that they lack.
  virtual std::vector<internal::ListedClass> members() const { return {}; }
  // An error if it can only run scenarios.
  virtual absl::Status CheckHuntable() const { return absl::OkStatus(); }
  // The time that a run of `spec` has to recover after healing, unless a scenario names another.
  virtual Duration LivenessBoundOf(const RunSpec& /*spec*/) const { return kLeastLivenessBound; }
  // The protocol's behaviour version; see replay/trace.h.
  virtual std::uint32_t behaviour() const { return 0; }
  // The default configuration, as JSON.
  virtual std::string usual_config() const = 0;

  // Errors say which choice does not fit and why.
  virtual absl::StatusOr<std::unique_ptr<SeededRuns>> Open(const RunChoices& choices) const = 0;

  // Begins a run, or returns an error if `spec` is invalid. `where_config` is the location of the
  // configuration, for error messages.
  virtual absl::StatusOr<std::unique_ptr<CheckedRun>> Begin(
      const RunSpec& spec, RunStart start, const std::string& where_config) const = 0;
  // Returns an error if `operation` (JSON) is invalid in a run of `spec`. `where` is its location,
  // for the error message.
  virtual absl::Status CheckOperation(const RunSpec& spec, const std::string& operation,
                                      const std::string& where) const = 0;
  // The swarm's parameters for a run of `spec`. REQUIRES: Begin() accepts `spec`.
  virtual SwarmShape ShapeOf(const RunSpec& spec) const = 0;

  // Whether runs may go on from a start that they share, which is dear.
  virtual bool shares_starts() const { return false; }
  // Makes the start of a run of `spec`, unless this process has it, and calls `call` in a fork.
  // That makes this one run. If the fork dies, so does this process. Returns nothing, and does not
  // call `call`, if the run makes its own start.
  virtual std::optional<std::string> CallFromStart(
      const RunSpec& /*spec*/, std::uint64_t /*seed*/,
      const std::function<std::string()>& /*call*/) const {
    return std::nullopt;
  }

  // Replays a trace without its seed, from its decisions or from the scenario that it holds, and
  // compares each step's fingerprint. Returns an error if the text is not a valid trace of this
  // protocol.
  absl::StatusOr<Replayed> Replay(std::string_view text, const ReplayChoices& choices,
                                  const RunOutputs& outputs) const;

  // Runs a scenario. `without_defect` removes the planted defect and uses the tolerant mode of
  // ScenarioDriver. Returns an error if the scenario does not fit the protocol. If `outputs` looks
  // at the steps of a stuck finding, they end at its `stuck_after`; the verdict is the same.
  absl::StatusOr<ScenarioResult> RunScenario(const scenario::Scenario& scenario,
                                             bool without_defect, const RunOutputs& outputs) const;

  // The shortest schedule found that reproduces the scenario's violation with manual delivery and
  // timers; nullopt if there is none. If `stop` returns true, returns the best schedule so far.
  std::optional<scenario::Scenario> Schedule(const scenario::Scenario& scenario,
                                             const std::function<bool()>& stop) const;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DRIVER_PROTOCOL_DRIVER_H_
