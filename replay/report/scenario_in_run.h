// Finds where each step of a scenario took effect in the run.
#ifndef STAMPEDE_REPLAY_REPORT_SCENARIO_IN_RUN_H_
#define STAMPEDE_REPLAY_REPORT_SCENARIO_IN_RUN_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/replay/report/recorded_run.h"
#include "stampede/scenarios/scenario.h"

namespace stampede::report {

struct ScenarioStepInRun {
  std::string text;        // as in the file
  std::string plain;       // a sentence
  std::optional<Time> at;  // nullopt: it never took effect
  std::uint64_t step = 0;  // the run's step at which to show it; 0: none
  bool fault = false;      // it injects a fault or a crash
  std::string note = {};   // the author's note
};

// One for each step of the scenario, in order.
std::vector<ScenarioStepInRun> StepsInRun(const scenario::Scenario& scenario,
                                          const RecordedRun& run);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_SCENARIO_IN_RUN_H_
