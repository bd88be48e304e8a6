// Small runs for a fault that must strike in the middle of a request, for binaries. A plan makes
// the operations around that fault in a quiet cluster, and moves the fault to one of their steps,
// such as the one in which the database has answered COMMIT.
#ifndef STAMPEDE_REPLAY_SHRINK_SEARCH_AIMED_PLANS_H_
#define STAMPEDE_REPLAY_SHRINK_SEARCH_AIMED_PLANS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

// A step of a node, at which a fault can be aimed.
struct SeenStep {
  std::uint64_t input = 0;
  Time at;
  int node = 0;       // its code
  int cut = 0;        // the number of its effects up to the first that sends data; 0: none does
  int receiver = -1;  // the code of the first node to which it sends data; -1: none
  bool does_work = false;  // it sends data or writes to its disk
  std::string text;        // its input and effects, without numbers other than those of replicas
};
// Runs the scenario once.
std::vector<SeenStep> SeeSteps(const ProtocolDriver& protocol, const scenario::Scenario& scenario);

// Offers plans to `is_done` until it returns true.
// REQUIRES: `whole` fits the protocol, and ends no process.
void TryAimedPlans(const ProtocolDriver& protocol, const scenario::Scenario& whole,
                   const std::function<bool(const scenario::Scenario&)>& is_done);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_SEARCH_AIMED_PLANS_H_
