// The keys of a scenario that state Byzantine replicas, twins and lies.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_BYZANTINE_JSON_H_
#define STAMPEDE_SCENARIOS_INTERNAL_BYZANTINE_JSON_H_

#include "stampede/scenarios/internal/object_reader.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// Reads "byzantine" and "twins", and adds the twins to the scenario's replicas.
void ReadByzantineReplicas(ObjectReader& cluster, scenario::Scenario& scenario);
// Reads "lies". Their senders become Byzantine.
void ReadLies(ObjectReader& fields, const Vocabulary& vocabulary, scenario::Scenario& scenario);

void WriteByzantineReplicas(const scenario::Scenario& scenario, Json& cluster);
Json LieToJson(const MessageLie& lie);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_BYZANTINE_JSON_H_
