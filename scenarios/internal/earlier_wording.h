// Stored files may quote a violation's text, as in the `says` of a scenario. The tables here are
// frozen: they describe earlier releases. Newer files name a violation's kind.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
#define STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_

#include <string>

#include "stampede/core/violation.h"

namespace stampede::internal {

// Returns a violation's summary, or one of its details, as earlier versions worded it. A line that
// was never reworded, or that already has the earlier wording, is returned unchanged.
std::string EarlierWording(const std::string& line);

// The violation as commit edfee920 worded it. The functions above and below continue from there.
// Its details may have further lines, where the earlier text cannot be told from the new one.
Violation BeforeValuesInSummaries(Violation violation);

// The summary that commit 447b0c78 gave to this violation; "" if it is the same.
std::string SummaryBeforeKinds(const Violation& violation);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
