// Where in the code under test a run fails, as far as its steps show. It omits numbers, times and
// node names. tools/bench/README.md says how often this confuses two bugs, or splits one.
#ifndef STAMPEDE_REPLAY_FAILURE_SITE_H_
#define STAMPEDE_REPLAY_FAILURE_SITE_H_

#include <functional>
#include <string>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::internal {

// All members are empty if the run does not fail.
struct FailureSite {
  // The invariant, and the role and input of the violating step. The signatures of all releases
  // begin like this.
  std::string head;
  // `head`, the step's marks and the violation's kind. A client's step and the end of a sync only
  // reveal a failure, so the replica's step that led to them is added. A stuck run has the messages
  // of its loop instead.
  std::string signature;
  std::string handler;             // `signature` without the marks
  std::string input;               // the type of message or timer that `handler` ends with
  std::vector<std::string> marks;  // those of `signature`; sorted
  std::vector<std::string> path;   // the types of all inputs, and all marks; sorted
  // Equal for runs with the same violation and the same steps in any order.
  std::string outline;
  STAMPEDE_FIELDS(FailureSite, head, signature, handler, input, marks, path, outline)
};

// Whether `part` fails in the handler of `whole`, and executes no code that `whole` does without.
bool IsWithin(const FailureSite& part, const FailureSite& whole);

// Whether the paths of two shrunk runs share less than half of what they have together. They are
// then likely to be two bugs, even at one site. False if a path is empty.
bool AreFarApart(const std::vector<std::string>& a, const std::vector<std::string>& b);

// `make` makes the run with the given outputs. REQUIRES for both: no step ends the process.
FailureSite SiteOf(const Vocabulary& vocabulary,
                   const std::function<RunOutcome(const RunOutputs&)>& make);
FailureSite SiteOf(const ProtocolDriver& protocol, const scenario::Scenario& scenario);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_FAILURE_SITE_H_
