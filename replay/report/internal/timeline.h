// The timeline of a run: one list of typed rows, which the terminal, story.txt and the page show.
//
// timeline_recorder.h records a run's events, timeline_rule.h says which of them a finding shows,
// timeline_rows.cc turns them into rows, and timeline_text.cc prints those as a table.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::report {

enum class RowKind : std::uint8_t {
  kStep,
  kOperation,  // a step in which a client invokes an operation or ends one
  kOutput,     // a line that a binary printed
  kFault,      // between steps
  kNote,       // healing, the exam, the start of a stuck run's loop
  kGap,        // counts the steps and faults in the middle of a very long run
};
constexpr auto EnumNames(RowKind) {
  return Names("step", "operation", "output", "fault", "note", "gap");
}

// Why only --whole shows a row.
enum class Omitted : std::uint8_t {
  kNo,
  kRoutine,  // a first boot or the end of a sync, which sends nothing
  kLowRank,
  kMerged,  // a request, which the row of its reply shows
};
constexpr auto EnumNames(Omitted) {
  return Names("no", "routine", "low-rank", "merged");
}

struct Cells {
  std::string event;
  std::vector<std::string> state = {};      // what changed, such as "view 1"
  std::vector<std::string> unchanged = {};  // only of the violating step and the handler behind it
  std::vector<std::string> log = {};
  STAMPEDE_FIELDS(Cells, event, state, unchanged, log)
};

struct Row {
  RowKind kind = RowKind::kStep;
  Omitted omitted = Omitted::kNo;
  std::uint64_t step = 0;  // between steps: the one before
  Time at;
  std::string node;  // its name; may be empty
  // What the row stands for. A step that a fault has delayed or hastened counts as both.
  std::uint64_t steps = 0;
  std::uint64_t faults = 0;
  bool is_violation = false;
  Cells brief;  // empty if it is omitted
  Cells whole;  // with all fields
  STAMPEDE_FIELDS(Row, kind, omitted, step, at, node, steps, faults, is_violation, brief, whole)
};

struct Timeline {
  std::vector<Row> rows;
  std::vector<std::string> notes;        // about the end of the run
  std::vector<std::string> differences;  // between the replicas that the violation compares
  std::uint64_t opaque_steps = 0;        // of binaries, whose rows are lines and not steps
  bool has_loop = false;                 // the run is stuck in one
  STAMPEDE_FIELDS(Timeline, rows, notes, differences, opaque_steps, has_loop)
};

// A timeline, and what else its run tells.
struct ToldRun {
  Timeline timeline;
  std::map<std::string, std::string> logs;  // of binaries: all that each node has printed
  std::string node_name;                    // of the violating node, if the protocol has a layout
  STAMPEDE_FIELDS(ToldRun, timeline, logs, node_name)
};

// Which rows a timeline shows. By default they are those of the highest rank.
struct RowChoice {
  bool records_all = false;  // no gap takes the place of the middle of a very long run
  // These show their steps in place of the others, with all fields. With both, a step must fit
  // both.
  std::string follow = {};  // the steps whose input, effects, changes or log hold this value
  std::uint64_t why = 0;    // this step, and the chain of messages, timers and syncs behind it

  bool is_query() const { return !follow.empty() || why != 0; }
};

// Calls `make`, which repeats the run with the given outputs. `outcome` is how it ends.
ToldRun TellRun(const RunOutcome& outcome, const std::function<void(const RunOutputs&)>& make,
                const RowChoice& choice = {});

// The rows that are not omitted.
std::vector<Row> BriefRows(const Timeline& timeline);
// "Not shown: 10 boots and syncs, 4 other steps."; "" if every row is shown.
std::string CountOmitted(const Timeline& timeline);

struct TableLine {
  std::string text;
  bool is_aside = false;  // a gap, a log line or a note
};
// The table and its notes, without control characters. `whole` adds all rows and fields. Otherwise
// the last line counts what is left out, and ends with `rest`, which says where to find it.
std::vector<TableLine> ShowTimeline(const Timeline& timeline, bool whole, std::string_view rest);

// Users' text must not fake our lines or drive the terminal: a newline becomes \n, and ESC \x1b.
std::string EscapeControls(std::string_view text);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_H_
