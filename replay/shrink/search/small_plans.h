// Small runs that are made of the faults and operations of a long one, for binaries. Their exact
// run cannot be kept: without any one step, hundreds of later ones name other segments. So a plan
// takes up to three of the run's faults, early and under a steady load, and names no segment.
#ifndef STAMPEDE_REPLAY_SHRINK_SEARCH_SMALL_PLANS_H_
#define STAMPEDE_REPLAY_SHRINK_SEARCH_SMALL_PLANS_H_

#include <cstdint>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

class SmallPlans {
 public:
  // Makes the run of `whole` once. REQUIRES: it fits the protocol, and ends no process.
  SmallPlans(const ProtocolDriver& protocol, const scenario::Scenario& whole);

  // Plan 0 has no fault.
  scenario::Scenario Draw(std::uint64_t number) const;

 private:
  void AddFault(scenario::Action action, Duration length);

  scenario::Scenario setup_;  // without steps
  Duration timeout_;
  Time ready_;
  std::vector<scenario::Action> operations_;
  std::vector<scenario::Action> hard_;  // faults that stop a node or a link for some time
  std::vector<scenario::Action> soft_;
  std::vector<scenario::Action> lost_replies_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_SHRINK_SEARCH_SMALL_PLANS_H_
