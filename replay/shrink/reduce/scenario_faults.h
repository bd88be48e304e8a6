// Which faults a scenario has.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_SCENARIO_FAULTS_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_SCENARIO_FAULTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// By the name of a kind of fault, which is that of its FaultKind if it has one: how strong the kind
// is. For crashes and for what they lose that is their number, for other faults the largest amount,
// or 1. A crash also counts for each weaker loss: "torn" for "unsynced", and that for "nothing".
using FaultStrengths = std::map<std::string, std::int64_t>;
FaultStrengths FaultsOf(const scenario::Scenario& scenario);

// The fault types with which a hunt can bring about what the scenario does.
std::vector<FaultKind> FaultTypesOf(const scenario::Scenario& scenario,
                                    const Vocabulary& vocabulary);

bool IsFault(const scenario::Action& action);

// The replicas that crash and do not restart.
ReplicaSet LostForGood(const scenario::Scenario& scenario);

// A *cause* is a kind of fault that takes code of its own to survive: a restart, each loss of a
// disk, a duplicate, an operator's action, and each fault of files, sockets, threads and server
// processes. Lost and late messages are none, because many different faults bring them about.
scenario::Scenario WithoutCause(scenario::Scenario scenario, std::string_view cause,
                                const ProtocolDriver& protocol);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_SCENARIO_FAULTS_H_
