// The keys of a scenario file that make it a saved finding.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_FINDING_JSON_H_
#define STAMPEDE_SCENARIOS_INTERNAL_FINDING_JSON_H_

#include <optional>
#include <string>
#include <vector>

#include "stampede/scenarios/internal/object_reader.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// "limits", which a trace has beside its violation.
void ReadLimits(ObjectReader& file, std::optional<StoredLimits>& limits);
void WriteLimits(const std::optional<StoredLimits>& limits, Json& file);

// Those, "flexible" and "finding".
void ReadFinding(ObjectReader& file, scenario::Scenario& scenario);
void WriteFinding(const scenario::Scenario& scenario, Json& file);

// Removes from a step the messages and timers that the protocol does not have, and adds their names
// to `unknown`. Returns false if nothing is left of the step.
bool RemoveUnknownNames(Json& step, const Vocabulary& vocabulary,
                        std::vector<std::string>& unknown);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_FINDING_JSON_H_
