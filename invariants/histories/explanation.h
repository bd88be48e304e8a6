// Explains a consistency violation with a part of the history small enough for a person to read.
#ifndef STAMPEDE_HISTORIES_EXPLANATION_H_
#define STAMPEDE_HISTORIES_EXPLANATION_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "stampede/histories/consistency.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/offline_checker.h"

namespace stampede {

// An operation of the history, as text for people.
struct ExplainedOperation {
  std::string client;
  std::uint32_t call = 0;            // position of the invocation in the history
  std::optional<std::uint32_t> end;  // position of the answer; nullopt if unanswered
  std::uint32_t call_line = 0;       // line in the file; 0 if there is none
  std::uint32_t end_line = 0;        // line of the answer; 0 if there is none
  std::string text;                  // "write 3"
  std::string answer;                // "ok", "3", "unknown"
};

// The explanation of a violation on one object. `order`, `misfit` and `conflict` hold indexes into
// `operations`. It has at most a few hundred operations, however long the history is.
struct Explanation {
  std::string key;
  std::uint64_t total = 0;                     // operations on the object
  std::vector<ExplainedOperation> operations;  // those near the violation, by invocation
  // The last operations of the longest order found, and the state after each of them.
  std::vector<std::uint32_t> order;
  std::vector<std::string> states;
  std::string before;  // the state before order[0]
  // The operation whose answer no order explains.
  std::uint32_t misfit = 0;
  std::vector<std::string> why;         // the explanation in sentences
  std::vector<std::string> could;       // other answers that would be valid; may be incomplete
  std::vector<std::uint32_t> conflict;  // operations whose answers contradict each other
  std::string headline = {};            // "read returned 1, expected 2"; only of Explain()
};

// Explains the violation in `finding`. `conflict` holds the event numbers of contradicting answers,
// and may be empty. Checks the object a few more times to fill `could`, which may be incomplete if
// `must_stop` returns true.
Explanation Explain(const RecordedHistory& recorded,
                    const std::vector<std::uint32_t>& events_of_key,
                    const linearizability::ObjectFinding& finding,
                    const std::vector<std::uint32_t>& conflict,
                    const std::function<bool()>& must_stop = {});

// Like Explain, for a level below linearizability. Lists only the contradicting operations.
Explanation ExplainLevel(const RecordedHistory& recorded, const consistency::LevelFinding& finding);

// Draws the most relevant operations as bars on a common time line:
//   client 0  |--|     write 1 -> ok
//   client 1     |--|  read -> 2   <- fits nowhere
// `place` is the word for the numbers of the file's parts.
std::string DrawOperations(const Explanation& explanation, const std::string& place = "line");

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_EXPLANATION_H_
