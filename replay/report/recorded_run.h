// A whole run as data, from which the report's page and all other formats are generated.
#ifndef STAMPEDE_REPLAY_REPORT_RECORDED_RUN_H_
#define STAMPEDE_REPLAY_REPORT_RECORDED_RUN_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/contract/violation.h"
#include "stampede/core/fields.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/invariants/invariant.h"
#include "stampede/replay/driver/run_spec.h"
#include "stampede/replay/internal/run_tracker.h"  // IWYU pragma: export
#include "stampede/replay/report/internal/line_chooser.h"
#include "stampede/replay/report/internal/timeline.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/names.h"
#include "stampede/sim/step_view.h"

namespace stampede::report {

struct Step {
  Time at;
  NodeId node;
  InputKind input{};
  std::string name;             // of the input
  std::uint64_t because = 0;    // the step that sent the message or set the timer; 0: none
  std::ptrdiff_t message = -1;  // the received message's index in RecordedRun::messages
  std::vector<std::size_t> marks;
  bool crashed = false;
  bool wrote = false;      // to its disk
  std::string text;        // readable text: the input => the node's actions
  ReplicaSummary summary;  // of a replica, after the step
  bool changed = true;     // the step changed the node's state
  // Both are JSON, or "" if details are not kept. `detail` has the node's clock, input, effects and
  // log, as object fields without the braces. `state` has the changes (see StateChangesText).
  std::string detail;
  std::string state;
  std::string input_text = {};  // the start of `text`: the input with its content
};

// A fault of one node or link, or a node that is down.
struct Span {
  std::string kind;  // "down", or a fault's name
  std::optional<NodeId> node;
  std::optional<std::pair<NodeId, NodeId>> link;
  Time start;
  std::optional<Time> end;  // nullopt: until the run ended
  std::string amount;
};

// An event other than a step, such as a crash or a release.
struct Note {
  Time at;
  std::uint64_t after_step = 0;
  std::string kind;
  std::optional<NodeId> node;
  std::string text;
};

// A client's operation and its answer.
struct Operation {
  NodeId client;
  std::uint64_t asked_in = 0;  // step
  std::uint64_t answered_in = 0;
  std::string text;
  std::string answer;  // "" where there is none
};

struct Fact {
  std::string name;
  std::string value;
  bool usual = true;
  STAMPEDE_FIELDS(Fact, name, value, usual)
};

struct Command {
  std::string does;
  std::string line;
  STAMPEDE_FIELDS(Command, does, line)
};

struct RecordedRun {
  std::string label;     // tells the runs of a comparison apart
  std::string protocol;  // the protocol's name
  std::string title;
  RunSpec spec;
  std::vector<std::string> message_types;
  std::vector<std::string> timers;
  std::vector<std::string> marks;
  std::vector<InvariantInfo> invariants;
  std::vector<Fact> facts;  // non-default values first
  std::vector<Command> commands;
  std::vector<Step> steps;  // step n at n - 1
  std::vector<Message> messages;
  std::vector<Span> spans;
  std::vector<Note> notes;
  std::vector<Operation> operations;
  RunOutcome outcome;
  std::uint64_t details_from = 1;  // steps before this one have no details
  std::uint64_t healed_after = 0;  // the step after which the run healed; 0: never
  // The run as a scenario, and the text of the scenario's file.
  std::optional<scenario::Scenario> scenario;
  std::string scenario_text;

  std::string NameOf(NodeId node) const { return spec.layout(vocabulary).NameOf(node); }
  std::size_t nodes() const { return std::size_t{spec.replicas} + spec.clients; }
  // Nodes are indexed with the replicas first, then the clients.
  std::size_t IndexOf(NodeId node) const {
    return node.is_client() ? spec.replicas + node.index() : node.index();
  }
  NodeId NodeAt(std::size_t index) const {
    return index < spec.replicas
               ? NodeId::Replica(static_cast<std::uint16_t>(index))
               : NodeId::Client(static_cast<std::uint16_t>(index - spec.replicas));
  }
  std::vector<ToldLine> told = {};           // of binaries: the lines that a finding shows
  std::map<NodeId, std::string> hosts = {};  // of binaries: the servers' host names
  Vocabulary vocabulary = {};                // REQUIRES: the protocol's driver outlives this
  // By invariant: the first step after which it had checked something. Absent if it never did.
  std::map<std::string, std::uint64_t> checked_from = {};
  Timeline timeline = {};
  std::string term_word = "term";  // what the nodes call ReplicaSummary::term, such as "view"
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_RECORDED_RUN_H_
