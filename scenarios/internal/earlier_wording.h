// Files from before violations had kinds quote their text, as in the `says` of a scenario. Both
// tables here are frozen: they describe those releases. Newer files name a violation's kind.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
#define STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_

#include <string>

#include "stampede/core/violation.h"

namespace stampede::internal {

// Returns a violation's summary, or one of its details, as earlier versions worded it. A line that
// was never reworded, or that already has the earlier wording, is returned unchanged.
std::string EarlierWording(const std::string& line);

// The summary that commit 447b0c78 gave to this violation; "" if it is the same.
std::string SummaryBeforeKinds(const Violation& violation);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
