// A scenario describes a run by its deviations from a quiet run. README.md here has the format.
//
// A scenario knows a protocol only by its Vocabulary. The protocol's configuration, operations and
// node states are kept as JSON text.
#ifndef STAMPEDE_SCENARIOS_SCENARIO_H_
#define STAMPEDE_SCENARIOS_SCENARIO_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/process/sabotage.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/scenarios/condition.h"
#include "stampede/scenarios/stored_limits.h"
#include "stampede/sim/byzantine/options.h"
#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/faults/fault_choice.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/faults/patterns.h"
#include "stampede/sim/names.h"
#include "stampede/sim/run_options.h"
#include "stampede/sim/workload_choice.h"

namespace stampede {

// The version of the format that is written. internal/migrate.h converts older files.
inline constexpr int kScenarioVersion = 3;

}  // namespace stampede

namespace stampede::scenario {

// Triggers: when a step of the scenario is executed.
struct InOrder {  // after the previous in-order step has finished
  STAMPEDE_NO_FIELDS(InOrder)
};
struct AtTime {  // at this virtual time
  Time at;
  STAMPEDE_FIELDS(AtTime, at)
};
struct AfterInput {         // `plus` after a node has taken the step that `input` caused
  std::uint64_t input = 0;  // packed name
  Duration plus;
  STAMPEDE_FIELDS(AfterInput, input, plus)
};
struct AfterStep {  // `plus` after the scenario's step `name` has finished
  std::string name;
  Duration plus;
  STAMPEDE_FIELDS(AfterStep, name, plus)
};
struct When {  // when `condition` has become true
  Condition condition;
  STAMPEDE_FIELDS(When, condition)
};
using Trigger = std::variant<InOrder, AtTime, AfterInput, AfterStep, When>;

// Actions: what a step of the scenario does.
struct Invoke {
  NodeId client;
  std::string operation;  // JSON
  // The expected answer, as JSON like Check::fields. If unset, any answer or none is accepted.
  std::optional<std::string> answers = std::nullopt;
  std::optional<NodeId> to = std::nullopt;  // see InvokeOperation
  STAMPEDE_FIELDS(Invoke, client, operation, answers, to)
};
struct Fire {
  NodeId node;
  std::uint8_t timer = 0;
  std::string value = {};  // see FireTimer
  STAMPEDE_FIELDS(Fire, node, timer, value)
};
// Acts on messages. Without a trigger, a fault of named messages applies whenever they are sent.
struct OnMessages {
  enum class Verb : std::uint8_t { kDrop, kDuplicate, kDelay, kHold, kRelease, kDeliver };
  // kDuplicate, kDelay and kHold act only on messages sent later; for them kAll means kEvery.
  enum class Which : std::uint8_t {
    kOldest,  // the oldest matching message in flight, or else the next one sent
    kAll,     // all matching messages in flight
    kEvery,   // all matching messages, in flight or sent later
  };
  Verb verb = Verb::kDrop;
  std::vector<MessagePattern> messages;
  Which which = Which::kOldest;
  Duration by;                             // the delay of kDelay, or of the copy of kDuplicate
  std::vector<Condition::Test> with = {};  // only messages whose fields pass these
  // Empty, or for each message the fields that identify it: "Prepare r0->r1 with op == 2".
  std::vector<std::vector<Condition::Test>> contents = {};
  std::optional<Duration> span = {};  // of kEvery: how long it lasts
  bool holds_copy = false;            // of kDuplicate: the copy waits until it is released
  STAMPEDE_FIELDS(OnMessages, verb, messages, which, by, with, contents, span, holds_copy)

  std::vector<Condition::Test> ContentOf(std::size_t message) const {
    return message < contents.size() ? contents[message] : std::vector<Condition::Test>();
  }
};
// Begins a fault of nodes or links for `span`. Without a span it ends at healing, unless `lasts`.
struct Inject {
  TimedFault fault;
  std::optional<Duration> span;
  bool lasts = false;            // healing does not end it
  bool takes_in_flight = false;  // a cut also loses the messages that are on its links
  STAMPEDE_FIELDS(Inject, fault, span, lasts, takes_in_flight)
};
// Ends pauses of these nodes.
struct Resume {
  std::vector<NodeId> nodes;
  STAMPEDE_FIELDS(Resume, nodes)
};
// As Crash::effects: more than any step has.
inline constexpr std::uint32_t kAllEffects = 65'535;
// Crashes a node in the step that `input` causes or, without an input, between two steps.
struct Crash {
  NodeId node;
  std::optional<std::uint64_t> input;
  std::uint32_t effects = 0;  // how many effects of that step still leave the node
  DiskLoss loss = DiskLoss::kUnsynced;
  std::optional<Duration> span;  // time until the restart; unset: no restart
  std::uint64_t tear = 0;        // see CrashPoint
  STAMPEDE_FIELDS(Crash, node, input, effects, loss, span, tear)
};
// Sets the random bits of the step that `input` causes, replacing those drawn from the salt.
struct Entropy {
  std::uint64_t input = 0;  // packed name
  std::uint64_t bits = 0;
  STAMPEDE_FIELDS(Entropy, input, bits)
};
struct Restart {
  NodeId node;
  STAMPEDE_FIELDS(Restart, node)
};
// Ends the cuts of these links. Without links, ends all faults.
struct Heal {
  std::vector<LinkPattern> links;
  bool is_permanent = false;  // as in Settle, no fault can follow and the liveness checks begin
  STAMPEDE_FIELDS(Heal, links, is_permanent)
};
struct Run {
  Duration span;
  STAMPEDE_FIELDS(Run, span)
};
struct Until {
  Condition condition;
  Duration within;
  STAMPEDE_FIELDS(Until, condition, within)
};
struct Check {
  NodeId node;
  std::string fields;  // a JSON object: some of the node's fields and their expected values
  STAMPEDE_FIELDS(Check, node, fields)
};
// Heals the run and waits until the checks are settled.
struct Settle {
  STAMPEDE_NO_FIELDS(Settle)
};
// The condition must hold now.
struct CheckThat {
  Condition condition;
  STAMPEDE_FIELDS(CheckThat, condition)
};
// The condition must not hold from now on, for `span` or to the end. Earlier events do not count.
struct Never {
  Condition condition;
  std::optional<Duration> span;
  STAMPEDE_FIELDS(Never, condition, span)
};
// See the commands FinishSync and SetClock.
struct Sync {
  NodeId node;
  STAMPEDE_FIELDS(Sync, node)
};
struct Clock {
  NodeId node;
  LocalTime reads;
  STAMPEDE_FIELDS(Clock, node, reads)
};
// See the commands HoldSync and MakeAutomatic.
struct Hold {
  NodeId node;
  std::uint64_t sync = 0;
  STAMPEDE_FIELDS(Hold, node, sync)
};
struct Automatic {
  STAMPEDE_NO_FIELDS(Automatic)
};
// The node's next start has this version. A node that is up stops, loses nothing, and starts.
struct Upgrade {
  NodeId node;
  std::uint32_t version = 0;
  STAMPEDE_FIELDS(Upgrade, node, version)
};
// Ends the faults and the rules about messages that the steps with this name have begun.
struct EndRule {
  std::string name;
  STAMPEDE_FIELDS(EndRule, name)
};
using Action = std::variant<Invoke, Fire, OnMessages, Inject, Crash, Entropy, Restart, Resume, Heal,
                            Run, Until, Check, Settle, CheckThat, Never, Sync, Clock, Hold,
                            Automatic, Upgrade, EndRule>;

// Where something was read from. It is for messages, and makes no difference to ==.
template <class T>
struct Origin {
  T value{};
  friend bool operator==(const Origin&, const Origin&) { return true; }
};

struct Step {
  std::string name;  // for AfterStep and EndRule
  std::string note;  // for the reader
  Trigger trigger;
  Action action;
  Origin<std::uint32_t> line = {};  // in its file; 0: not known
  // The step as JSON, if it names nodes by their roles, such as "the leader". `action` then names
  // other nodes in their places.
  std::string with_roles = {};
  bool is_optional = false;  // it may have no effect
  // The reader unrolls `repeat`, so a step's index may differ from its place in the file.
  Origin<std::string> pointer = {};       // such as "/steps/2/steps/0"; empty: its index applies
  Origin<std::uint32_t> repetition = {};  // from 1; 0: it is not repeated
  // The name of a group stands for several nodes or links. For each one in the action's list, this
  // has the index of the item in the file. Empty if the two lists correspond.
  Origin<std::vector<std::uint32_t>> written_items = {};
  friend bool operator==(const Step&, const Step&) = default;
};

// Fits a violation whose kind starts with `kind`, if one of its lines has the parts in this order.
struct Quotation {
  std::string kind;
  std::vector<std::string> parts;
  bool is_of_summary = false;  // its details do not count
};

struct Expectation {
  std::string violation;       // the invariant's name; empty: none
  std::optional<NodeId> node;  // the node whose step violates the invariant
  std::string says;            // text that the violation's summary contains
  // Both apply after all steps and healing. `progress`: every client must be answered, whatever the
  // protocol promises. `no_progress_within`: the violation "progress" must occur with that bound.
  bool progress = false;
  std::optional<Duration> no_progress_within;
  std::string kind = {};                           // of the violation; empty: any
  Origin<std::vector<Quotation>> says_today = {};  // what `says` may have been reworded to
  friend bool operator==(const Expectation&, const Expectation&) = default;
};

// A workload in which clients draw their own operations.
struct OwnWorkload {
  Duration think_min;
  Duration think_max = Milliseconds(5);
  std::uint64_t salt = 0;
  Duration interval;  // between arrivals; zero: a closed loop
  std::vector<OperationWeight> mix;
  std::uint16_t outstanding = 1;  // the limit of outstanding operations per client
  bool aims = false;              // as RunSettings::aims
  friend bool operator==(const OwnWorkload&, const OwnWorkload&) = default;
};

// Random swarm faults in addition to the scenario's steps.
struct RandomFaults {
  std::uint64_t seed = 0;
  std::uint64_t steps = 2000;  // of the run, before it heals
  FaultChoice faults;
  friend bool operator==(const RandomFaults&, const RandomFaults&) = default;
};

// Replay that follows changed code. It skips steps with nothing to act on, and under manual
// delivery it delivers message types that the file does not name.
struct Flexible {
  std::vector<std::string> holds;  // message types that stay in flight, though no step names them
  std::uint64_t variation = 0;  // decides among messages and timers that may stand in; 0: none do
  // Messages and timers of the file that the protocol no longer has. Their steps were left out.
  std::vector<std::string> unknown_names;
  friend bool operator==(const Flexible&, const Flexible&) = default;
};

// What a generated scenario records of its failure. See replay/regression/regression.h.
struct SavedFinding {
  std::string violation;
  bool is_beyond_fault_model = false;      // the failing run was, so later ones may be
  bool demands_progress = false;           // see RunSettings
  Duration max_jump = ClockBounds().jump;  // the hunt's bound on clock jumps
  bool is_assertion = false;               // or a crash: `violation` names no invariant
  // A run that stays stuck for the whole liveness bound is shown only this long after healing.
  std::optional<Duration> stuck_after = {};
  friend bool operator==(const SavedFinding&, const SavedFinding&) = default;
};

struct Scenario {
  std::string title;
  std::string why;
  std::string protocol;
  std::string options = "{}";      // JSON: what differs from the protocol's usual configuration
  std::vector<std::string> knobs;  // of the protocol: those that are on
  std::string defect;              // planted; empty: none
  std::uint16_t replicas = 3;
  std::uint16_t clients = 1;
  bool manual_delivery = false;
  Duration latency_min = Microseconds(300);
  Duration latency_max = Microseconds(700);
  std::uint64_t network_salt = 0;
  std::optional<bool> ordered;      // TCP-like links; unset: as the protocol declares
  bool connection_per_call = true;  // as in NetworkOptions
  bool manual_timers = false;
  Duration clock_offset_max;
  std::uint64_t entropy_salt = 0;
  Duration disk_latency = Microseconds(100);
  Duration liveness_bound = Seconds(30);
  std::optional<OwnWorkload> workload;  // if unset, clients do only the Invoke steps
  std::optional<RandomFaults> random;
  std::vector<std::string> disable;  // invariants that are not checked
  std::vector<Step> steps;
  Expectation expect;
  // The scenario is also run without the planted defect. Steps with nothing to act on are then
  // skipped, and the run must pass.
  bool passes_without_defect = false;
  Sabotage saboteur = Sabotage::kNone;
  std::string disks = {};  // JSON: what replicas start from, by name; empty: empty disks
  GroupSizes groups = {};
  Origin<std::shared_ptr<const std::string>> text = {};  // of its file; may be null
  bool served = false;                                   // see RunSettings
  // The invariants of invariants/timeliness.h judge the run. They also do if `expect` names one.
  bool bounds_on_leaders = false;
  std::uint32_t first_version = 0;       // of all nodes; 0: the newest
  std::optional<ExamOptions> exam = {};  // see ExamOf()
  std::optional<Flexible> flexible = {};
  std::optional<SavedFinding> finding = {};
  ByzantineOptions byzantine = {};        // `replicas` includes its twins, unlike in the file
  std::optional<bool> stops_midway = {};  // see ChecksEnding()
  bool assumes_led_majority = false;      // see RunSettings
  // Besides the protocol's. For both, see RunOutcome::guarantees and LimitsToStore() on when a
  // finding has them.
  StatedGuarantees guarantees = {};
  std::optional<StoredLimits> limits = {};
  // `settle` and the end of the file do not wait for timed steps, faults or responses.
  bool ends_exactly = false;
  // Unless `stops_midway` is set, a run that passes is repeated with the usual ending, and a
  // violation there fails the scenario.
  bool tries_ending = false;
  // If false, that violation gets a warning in any case, and so do steps without effect.
  bool is_strict = true;
  // Why its file may no longer test what it did before it was migrated; empty: it does.
  Origin<std::string> remark = {};
  friend bool operator==(const Scenario&, const Scenario&) = default;
};

// The start of a scenario that repeats a run. That run may have ended in the middle of a fault, and
// some of its faults may have hit nothing.
inline Scenario EmptyRecording() {
  Scenario scenario;
  scenario.ends_exactly = true;
  scenario.is_strict = false;
  return scenario;
}

}  // namespace stampede::scenario

namespace stampede {

// The exam that follows the scenario's last step. A scenario that does not say has one only if it
// ends with `settle`, expects a violation and has no `finding`.
ExamOptions ExamOf(const scenario::Scenario& scenario);

// Whether the run goes on after the last step, until it has shown what came of the steps.
bool ChecksEnding(const scenario::Scenario& scenario);

// The name of the scenario's protocol, or an error if `text` is not a scenario.
absl::StatusOr<std::string> ScenarioProtocol(std::string_view text);

// Parses an untrusted scenario. An error names the line, and what was expected.
absl::StatusOr<scenario::Scenario> ParseScenario(std::string_view text,
                                                 const Vocabulary& vocabulary);

// An error about a scenario, with the line of its file in place of a JSON pointer.
absl::Status WithLine(const absl::Status& error, std::string_view text);
absl::Status WithLine(const absl::Status& error, const scenario::Scenario& scenario);
// "line 7, step 3" for the step of index 2. The line is left out if it is 0.
std::string ShowPlaceOfStep(std::size_t index, std::uint32_t line);
// The same for a step of `scenario`, which may be repeated: "line 7, step 3.1, repetition 2".
std::string ShowPlaceOfStep(const scenario::Scenario& scenario, std::size_t index);
// The JSON pointer of a step in the scenario's file.
std::string PointerOfStep(const scenario::Scenario& scenario, std::size_t index);

// The text of a scenario file, one step per line. `schema` is a path or URL for editors.
std::string WriteScenario(const scenario::Scenario& scenario, const Vocabulary& vocabulary,
                          std::string_view schema);

// Message `i` of the step, with the content that identifies it.
std::string ShowMessageOf(const scenario::OnMessages& on, std::size_t i,
                          const Vocabulary& vocabulary);

// One step as its line in the file, without its note.
std::string ShowStepOf(const scenario::Step& step, const Vocabulary& vocabulary);

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_SCENARIO_H_
