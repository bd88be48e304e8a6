// What a scenario does after its last step, so that the run shows what came of the steps.
#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "stampede/scenarios/scenario_driver.h"

namespace stampede {
namespace {

template <class... T>
bool IsOneOf(const auto& variant) {
  return (std::holds_alternative<T>(variant) || ...);
}

// Whether the cluster has something to catch up on after the action.
bool LeadsToRecovery(const scenario::Action& action) {
  if (const auto* inject = std::get_if<scenario::Inject>(&action)) return inject->span.has_value();
  if (const auto* crash = std::get_if<scenario::Crash>(&action)) return crash->span.has_value();
  if (const auto* on = std::get_if<scenario::OnMessages>(&action)) return on->span.has_value();
  return IsOneOf<scenario::Heal, scenario::Resume, scenario::EndRule, scenario::Restart,
                 scenario::Upgrade>(action);
}

// The liveness checks know what a protocol promises during these. No protocol promises anything
// about reads that fail forever, say.
bool IsOutage(const scenario::Action& action) {
  const auto* inject = std::get_if<scenario::Inject>(&action);
  return inject != nullptr && !inject->span.has_value() &&
         IsOneOf<fault::Cut, fault::Partition, fault::Pause, fault::Stop, fault::HungDisk,
                 fault::LostReplies>(inject->fault);
}

}  // namespace

bool ChecksEnding(const scenario::Scenario& scenario) {
  return !scenario.stops_midway.value_or(scenario.version < 3 || scenario.finding.has_value() ||
                                         scenario.flexible.has_value());
}

void ScenarioDriver::NoteRecovery(std::size_t index) {
  if (LeadsToRecovery(ActionOf(index))) recovers_from_ = index;
}

bool ScenarioDriver::WaitsForRandomFaults(const RunControl& run) {
  if (!scenario_->random.has_value() || run.healed() || has_healed_all_ ||
      scenario_->manual_delivery)
    return false;
  // A cluster without timers may never take that many steps.
  deadline_ = latest_step_at_ + scenario_->liveness_bound;
  if (run.now() >= deadline_) return false;
  result_.open_at_end = "the steps of \"random\" were not over";
  const bool waits = ChecksEnding(*scenario_);
  result_.ran_on |= waits;
  return waits;
}

std::string ScenarioDriver::WhatIsOpen(const RunControl& run) const {
  if (scenario_->manual_delivery && !has_healed_all_) return "";  // the file holds every message
  for (std::uint16_t client = 0; client < scenario_->clients; ++client) {
    if (run.HasWork(client) || run.HasGivenUp(client))
      return NodeId::Client(client).ToString() + " had no response";
  }
  if (recovers_from_.has_value())
    return "the cluster had not settled since " + ShowPlaceOfStep(*scenario_, *recovers_from_);
  return scenario_->random.has_value() ? "the cluster had not settled" : "";
}

// The file's conditions are over by then. What they would see later is not what they were about.
bool ScenarioDriver::BeginsEnding(RunControl& run) {
  if (has_settled_ && !recovers_from_.has_value() && responses_until_ == Time()) return false;
  const std::string open = WhatIsOpen(run);
  if (open.empty()) return false;
  result_.open_at_end = open;
  if (!ChecksEnding(*scenario_)) return false;
  conditions_.Conclude(run);
  if (HasFailed()) return false;
  AdversaryOf(run).MakeLasting([this](StepItem item) { return IsOutage(ActionOf(item.step)); });
  triggered_invocations_.clear();
  due_.clear();
  result_.ran_on = is_ending_ = true;
  IsSettled(/*begins=*/true, run);
  return true;
}

DriverAct ScenarioDriver::ContinueEnding(RunControl& run) {
  AfterStep(run);
  if (!AnswersFit(run)) return DriverAct::kStuck;
  if (IsSettled(/*begins=*/false, run)) return DriverAct::kDone;
  Wait(run);
  return DriverAct::kActed;
}

}  // namespace stampede
