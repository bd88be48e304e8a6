// What a timeline is made from: the steps of a run and the events between them, before any is
// abridged or left out.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_RUN_EVENTS_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_RUN_EVENTS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/replay/internal/run_tracker.h"
#include "stampede/replay/report/causal_past.h"
#include "stampede/replay/report/internal/change_text.h"
#include "stampede/replay/report/internal/timeline.h"

namespace stampede::report {

inline constexpr char kWriteOutput[] = "write";
inline constexpr char kSyncOutput[] = "sync";

struct RunEvent;

// A write, a sync or a message.
struct Output {
  std::string type;  // "write", "sync", "Prepare", "Prepare at once"
  std::optional<NodeId> to = {};
  std::size_t effect = SIZE_MAX;       // of its step
  std::optional<MessageEnd> end = {};  // none: it has not left its node
  std::uint64_t received = 0;          // a step
  bool is_copy = false;                // a lost duplicate, which no effect has sent
  bool has_copy_arrived = false;
  bool dies_with_sender = false;  // it waited for a sync when its node crashed

  std::string content = {};  // only if it holds the value that is followed

  // Of a call or its reply: see timeline_calls.h.
  std::string call = {};
  std::string key = {};
  std::string outcome = {};
  const RunEvent* reply = nullptr;  // the step that gets it

  bool is_lost() const {
    return end.has_value() && *end != MessageEnd::kReceived && !is_in_flight();
  }
  bool is_in_flight() const { return end == MessageEnd::kUnderWay || end == MessageEnd::kHeld; }
};

struct RunEvent {
  RowKind kind = RowKind::kStep;
  std::uint64_t step = 0;  // as in Row
  Time at;
  std::optional<NodeId> node = {};
  std::string type = {};  // as in Row; equal for faults that repeat each other
  std::string text = {};  // of all but steps; of kOperation, the operation
  std::uint64_t steps = 0;
  std::uint64_t faults = 0;
  int worth = 0;            // of kOutput
  bool is_routine = false;  // see Omitted
  bool is_crash = false;
  bool shows_writes = false;  // a crash or the violation has met them
  bool is_pinned = false;     // it is always shown
  bool has_value = false;     // the one that is followed

  std::uint64_t beginning = 0;  // of faults: see FaultPeriod

  // Of a step.
  InputKind input{};
  std::uint64_t cause = 0;  // the step that sent its message or asked for its sync
  std::string fields = {};  // of the input
  std::string from = {};
  std::string timing = {};       // what a fault did to the input: "early", "late, from step 3"
  std::string timing_type = {};  // its first word
  std::vector<Output> outputs = {};
  std::vector<std::string> results = {};  // "get k1 returns 3"
  std::vector<std::string> marks = {};
  std::vector<std::string> log = {};
  std::vector<Change> writes = {};
  std::vector<Change> changes = {};
  std::string new_role = {};  // "leader", "not leader"
  std::string doubt = {};     // about which step made the changes
  bool leads = false;
  std::shared_ptr<const std::vector<Change>> state =
      {};  // its short fields afterwards; may be null

  // Of a step whose message is a call or a reply: see timeline_calls.h.
  std::string call = {};
  std::string call_fields = {};       // those that are in use, without `call`
  std::vector<Change> of_calls = {};  // changes that only keep track of calls
  const RunEvent* request = nullptr;  // of a reply whose row shows it

  // The verdict of timeline_rule.h.
  Omitted omitted = Omitted::kNo;
  std::uint64_t times = 0;  // if it stands for the steps of a loop: how many, with itself
  bool shows_state = false;
  bool is_in_loop = false;
  bool begins_loop = false;

  bool is_step() const { return kind == RowKind::kStep || kind == RowKind::kOperation; }
};

struct RunEvents {
  std::vector<RunEvent> events;   // in order
  std::vector<CausalLink> links;  // of all steps, also those in a gap
  NodeSlots nodes;
  ClusterLayout layout;
  std::optional<Violation> violation;
  std::uint64_t healed_after = 0;  // a step
  bool has_crashes = false;        // of replicas
  bool hides_state = false;        // see HidesState()
};

// The step's event; null if it is in a gap.
RunEvent* FindStep(RunEvents& run, std::uint64_t step);

// The role of the event's node, such as "client".
std::string_view RoleOf(const RunEvents& run, const RunEvent& event);

// Fills in the cells of the events that the rule has judged.
std::vector<Row> RowsOf(const RunEvents& run, const TrackedValues& tracked);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_RUN_EVENTS_H_
