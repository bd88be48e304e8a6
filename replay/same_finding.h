// Decides whether two failures are one finding, from their violations alone. Shrinking keeps the
// signature, and a hunt shrinks one run of each. GroupId() names their folder.
#ifndef STAMPEDE_REPLAY_SAME_FINDING_H_
#define STAMPEDE_REPLAY_SAME_FINDING_H_

#include <string>
#include <string_view>

#include "stampede/core/contract/violation.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// Equal signatures mean the same violation. The signature is the invariant and the kind. Without a
// kind, it has the summary without its data: quoted strings, and words with a digit.
std::string SignatureOf(const Violation& violation);

// The one test by which shrinking accepts a run in place of one that had the violation `like`. It
// must have the same signature, or else violate the same invariant without a permanent fault.
bool FailsAlike(const RunOutcome& run, const Violation& like);

// Twelve hexadecimal digits that name the group of `signature`.
std::string GroupId(const std::string& signature);

namespace internal {

// Data becomes "#", and a list of data one "#". Nodes stay "r#" and "c#".
std::string WithoutData(std::string_view text);
// The kind of an exception, a crash or a failed check is "[TYPE: ]at FILE:LINE[ in FUNCTION]" if
// its location is known. Returns what follows "at ", and "" for any other kind.
std::string_view LocationOf(const Violation& violation);
// Whether it is a failed assertion, whose name is its claim.
bool IsClaim(const Violation& violation);
// The invariant's name. A claim may hold data, which differ between runs with one bug.
std::string NameOfKind(const Violation& violation);
bool ViolatesSameInvariant(const RunOutcome& run, const Violation& like);
// The invariant and the summary in one line.
std::string HeadlineOf(const Violation& violation);

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SAME_FINDING_H_
