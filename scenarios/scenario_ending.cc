// What a scenario does after its last step, so that the run shows what came of the steps.
#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "stampede/core/values/value_writer.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/scenarios/scenario_driver.h"

namespace stampede {
namespace {

template <class... T>
bool IsOneOf(const auto& variant) {
  return (std::holds_alternative<T>(variant) || ...);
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
  return !scenario.stops_midway.value_or(scenario.ends_exactly || scenario.finding.has_value() ||
                                         scenario.flexible.has_value());
}

// `result_.ran_on` lets a violation be excused, so it is set only if nothing but this wait keeps
// the run going.
bool ScenarioDriver::WaitsForRandomFaults(const CheckedRun& run) {
  if (!scenario_->random.has_value() || run.healed() || has_healed_all_ ||
      scenario_->manual_delivery)
    return false;
  // A cluster without timers may never take that many steps.
  deadline_ = latest_step_at_ + scenario_->liveness_bound;
  if (run.now() >= deadline_) return false;
  const bool waits = ChecksEnding(*scenario_);
  result_.ran_on = waits && next_in_order_ == in_order_.size() && !SettlesAtEnd(run) &&
                   run.now() >= conditions_.watched_until();
  if (result_.ran_on || !waits) result_.open_at_end = "the steps of \"random\" were not over";
  return waits;
}

// This depends only on the state of the run, so no further step can take a demand away.
std::string ScenarioDriver::WhatIsOpen(const CheckedRun& run) const {
  if (scenario_->manual_delivery && !has_healed_all_ && !run.healed())
    return "";  // the file holds every message
  const bool has_settled = run.healed() && run.settled();
  for (std::uint16_t client = 0; client < scenario_->clients; ++client) {
    if (has_settled
            ? NeedsRetry(client, run)
            : run.world().workload().HasWork(client) || run.world().workload().HasGivenUp(client))
      return NodeId::Client(client).ToString() + " had no response";
  }
  return has_settled ? "" : "the cluster had not settled";
}

// Clients do not insist while a step may still look at the nodes.
bool ScenarioDriver::NeedsRetry(std::uint16_t client, const CheckedRun& run) const {
  return !run.settings().insist && may_retry_.contains(client) &&
         run.world().workload().HasGivenUp(client) && !run.world().workload().HasWork(client);
}

void ScenarioDriver::RetryLastOperations(CheckedRun& run) {
  for (std::uint16_t client = 0; client < scenario_->clients && !run.ended(); ++client) {
    if (!NeedsRetry(client, run)) continue;
    may_retry_.erase(client);
    const std::string retry = internal::WrittenAsText([&](internal::ValueWriter& out) {
      run.values().WriteRetry(run.world().nodes(), client, out);
    });
    run.Do(InvokeOperation{NodeId::Client(client), retry, {}});
    while (!run.ended() && run.AdvanceBefore(run.now() + Microseconds(1))) {
    }
  }
}

// A correct system may drop a single request, so this is no verdict.
void ScenarioDriver::RemarkOnAbandonedOperations(const CheckedRun& run) {
  auto answer = NextAnswer(run, 0);
  if (!answer.has_value()) return;  // the answers may not have been kept
  for (; answer.has_value(); answer = NextAnswer(run, answer->place + 1))
    invoked_after_healing_.erase({answer->client, answer->number});
  for (const auto& [client, number] : invoked_after_healing_) {
    if (number == asked_[client]) continue;
    result_.remarks.push_back(NodeId::Client(client).ToString() + "#" + std::to_string(number) +
                              " got no response after healing. Only a client's last operation is "
                              "retried; to require a response, give its step \"answers\".");
    return;
  }
}

// The file's conditions are over by then. What they would see later is not what they were about.
bool ScenarioDriver::BeginsEnding(CheckedRun& run) {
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

DriverAct ScenarioDriver::ContinueEnding(CheckedRun& run) {
  AfterStep(run);
  if (!AnswersFit(run)) return DriverAct::kStuck;
  RetryLastOperations(run);
  if (run.ended()) return DriverAct::kActed;
  if (IsSettled(/*begins=*/false, run)) return DriverAct::kDone;
  Wait(run);
  return DriverAct::kActed;
}

}  // namespace stampede
