#include "stampede/scenarios/internal/earlier_wording.h"

#include <string>

#include "absl/strings/str_replace.h"

namespace stampede::internal {

std::string EarlierWording(const std::string& line) {
  // {current phrase, earlier phrase}. Add a row whenever you reword a violation. If two phrases
  // start at the same position, the longer one is replaced.
  return absl::StrReplaceAll(
      line, {
                {"never ends: messages and timers keep triggering each other",
                 "does not come to an end: steps bring about steps for ever"},
                {"messages and timers keep triggering each other with no delay",
                 "steps bring about steps at the same moment for ever"},
                {"no node or link fault is active", "no fault of nodes or links lasts"},
                {"faults still active: ", "these faults last: "},
                {" has abandoned an operation once", " has given up 1 times"},
                {" has abandoned an operation ", " has given up "},
                {" has not retried yet", " has yet to ask again"},
                {" is waiting for a response to ", " waits for the answer to "},
                {"although no fault is being injected", "although no fault strikes"},
                {": its server has started", ": term 0, serving"},
                {": its server has not started", ": term 0, not serving"},
                {"its CanProgress or GroupCanProgress", "its CanProgress"},
                {", not a group member", ", no member"},
                {"the leader keeps changing, although no fault is injected",
                 "no leader stays, though no fault strikes"},
                {"deposes a leader, although no fault is injected",
                 "ends the term of a leader, though no fault strikes"},
                {"no fault has been injected", "no fault has struck"},
                {"leader-election bounds allow", "bounds on leaders allow"},
                {" made this final read ", " read that "},
                {"a running node does not respond to final reads",
                 "a node that runs answers no final read"},
                {" without success, ", " in vain, "},
                {"The fault model says that the system survives this",
                 "The system's faults say that it survives that"},
                {"contains an invented value", "holds something invented"},
                {", and abandoned in step ", ", and given up in step "},
                {"does not echo the request", "is no echo"},
                {"the condition became true after healing", "it came true after healing"},
                {"the condition did not become true within ", "it has not come true within "},
                {"the run used more memory than ", "the run came to take more memory than "},
                {" of CPU time", " of processor time"},
            });
}

}  // namespace stampede::internal
