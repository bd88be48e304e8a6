// Turns the steps of a scenario that had no effect into its failure, or into warnings.
#ifndef STAMPEDE_HUNT_FINDINGS_INEFFECTIVE_STEPS_H_
#define STAMPEDE_HUNT_FINDINGS_INEFFECTIVE_STEPS_H_

#include <optional>
#include <vector>

#include "stampede/hunt/findings/scenario_files.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/scenarios/scenario_result.h"

namespace stampede::internal {

// A step must have an effect in at least one of a file's runs.
class IneffectiveSteps {
 public:
  void AddRun(const ScenarioResult& run);

  // Sets `idle` of `result`, and its `failure` or `warnings`. REQUIRES: all runs had the expected
  // outcome, and were made with RunOutputs::finds_ineffective_steps.
  void Report(const scenario::Scenario& scenario, const ProtocolDriver& protocol,
              ScenarioFileResult& result) const;

 private:
  std::vector<MessageLie> told_;  // in some run
  std::vector<MessageLie> carried_;
  ReplicaSet equivocators_;
  std::optional<std::vector<IneffectiveStep>> in_all_runs_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_INEFFECTIVE_STEPS_H_
