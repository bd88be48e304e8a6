// Compares a state or an answer with the fields that a scenario expects of it.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_STATE_CHECK_H_
#define STAMPEDE_SCENARIOS_INTERNAL_STATE_CHECK_H_

#include <string>

#include "stampede/core/text/json.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

// The node's state as far as `is` names its fields. The others are null. A state machine is
// "state DIGEST" if `is` has it in that form.
Json StateAsFarAs(const Json& is, NodeId node, const CheckedRun& run);

// Describes each difference between `found` and the expected `is`; "" if none. `is` may omit fields
// of objects at any depth, but must list every element of a list.
std::string Misfits(const Json& is, const Json& found, const std::string& where);

// The values in `found` of the fields that `is` names.
Json FoundFor(const Json& is, const Json& found);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_STATE_CHECK_H_
