// Small runs for a fault that must strike in the middle of a request, for binaries. A plan makes
// the operations around that fault in a quiet cluster, and moves the fault to one of their steps,
// such as the one in which the database has answered COMMIT.
#ifndef STAMPEDE_REPLAY_SHRINK_AIMED_PLANS_H_
#define STAMPEDE_REPLAY_SHRINK_AIMED_PLANS_H_

#include <functional>
#include <string>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// Calls `call`, which makes one run of `scenario`, in a fork if that keeps a shared start for the
// next run.
std::string CallKeepingStart(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                             const std::function<std::string()>& call);

// Offers plans to `is_done` until it returns true.
// REQUIRES: `whole` fits the protocol, and ends no process.
void TryAimedPlans(const ProtocolDriver& protocol, const scenario::Scenario& whole,
                   const std::function<bool(const scenario::Scenario&)>& is_done);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_AIMED_PLANS_H_
