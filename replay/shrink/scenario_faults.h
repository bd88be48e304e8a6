// Which faults a scenario has, and which of them its violation needs.
#ifndef STAMPEDE_REPLAY_SHRINK_SCENARIO_FAULTS_H_
#define STAMPEDE_REPLAY_SHRINK_SCENARIO_FAULTS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/node_id.h"
#include "stampede/core/replica_summary.h"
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

bool HasCause(const scenario::Scenario& scenario, const std::string& cause,
              const ProtocolDriver& protocol);
// The signature of a group. `story` is the signature of its SiteOf().
std::string SignatureWithCauses(const std::string& story, const std::vector<std::string>& causes);

scenario::Scenario WithoutCause(scenario::Scenario scenario, std::string_view cause,
                                const ProtocolDriver& protocol);
// The scenario with no causes but those in `kept`. A crash stays, but loses less or has no restart.
scenario::Scenario WithOnlyCauses(scenario::Scenario scenario, const std::vector<std::string>& kept,
                                  const ProtocolDriver& protocol);
// The causes without which the scenario no longer `fails`, in a fixed order.
std::vector<std::string> NeededCauses(scenario::Scenario scenario, const ProtocolDriver& protocol,
                                      const std::function<bool(const scenario::Scenario&)>& fails);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_SCENARIO_FAULTS_H_
