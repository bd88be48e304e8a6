// Reads and writes a FaultChoice as JSON keys of a scenario's "random" or of a profile.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_FAULT_CHOICE_JSON_H_
#define STAMPEDE_SCENARIOS_INTERNAL_FAULT_CHOICE_JSON_H_

#include "stampede/core/text/json.h"
#include "stampede/scenarios/internal/object_reader.h"
#include "stampede/sim/faults/fault_choice.h"

namespace stampede {

// Reads "faults", "no_faults", "fault_rates", "clock_offset", "clock_drift" and "clock_jump".
// Reports errors to `fields`.
void ReadFaultChoice(ObjectReader& fields, FaultChoice& choice);

// Adds the keys whose values differ from the defaults.
void WriteFaultChoice(const FaultChoice& choice, Json& json);

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_INTERNAL_FAULT_CHOICE_JSON_H_
