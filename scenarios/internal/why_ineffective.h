// The text that says why a step had no effect, and how to fix it.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_WHY_INEFFECTIVE_H_
#define STAMPEDE_SCENARIOS_INTERNAL_WHY_INEFFECTIVE_H_

#include <cstddef>
#include <string>

#include "stampede/scenarios/scenario.h"

namespace stampede::internal {

struct UntouchedItem {
  const scenario::Scenario& scenario;
  const scenario::Action& action;
  std::size_t index = 0;  // in the action's list
  Time began;
  Time ended;  // of a fault
};

std::string WhyIneffective(const UntouchedItem& item, const Vocabulary& vocabulary);
// `end` is the time at which the run ended.
std::string WhyNeverBegun(const scenario::Trigger& trigger, Time end);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_WHY_INEFFECTIVE_H_
