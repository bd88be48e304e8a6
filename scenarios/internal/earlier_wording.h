// Stored files quote violations: the `says` of a scenario, and the summary and signature of a
// corpus entry. They must keep matching after a violation is reworded.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
#define STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_

#include <string>

namespace stampede::internal {

// Returns a violation's summary, or one of its details, as earlier versions worded it. A line that
// was never reworded, or that already has the earlier wording, is returned unchanged.
std::string EarlierWording(const std::string& line);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
