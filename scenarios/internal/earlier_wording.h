// A stored scenario may quote, in `says`, a message that has since been reworded. The reader
// translates it, so no other code knows the earlier wording.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
#define STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_

#include <string>
#include <vector>

#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// What a message that once contained `says` may contain today. `says` may begin or end inside a
// reworded phrase. It may also quote a user's own message, so it must still be tried as it is.
std::vector<scenario::Quotation> InCurrentWording(const std::string& says);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_EARLIER_WORDING_H_
