#include "stampede/scenarios/scenario_driver.h"

#include <algorithm>
#include <limits>

#include "stampede/core/contract/progress.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/visit.h"
#include "stampede/scenarios/internal/continuation.h"
#include "stampede/scenarios/internal/scenario_adversary.h"
#include "stampede/scenarios/internal/state_check.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/engine/event_queue.h"

namespace stampede {
namespace {

// Whether the action is a fault of named messages. Without a trigger, it applies from the start.
bool IsAboutNames(const scenario::OnMessages& action) {
  using Verb = scenario::OnMessages::Verb;
  if (action.verb == Verb::kDeliver || action.verb == Verb::kRelease || !action.with.empty())
    return false;
  for (std::size_t i = 0; i < action.messages.size(); ++i) {
    const bool is_one =
        action.which == scenario::OnMessages::Which::kOldest && !action.ContentOf(i).empty();
    if (!action.messages[i].IsName() && !is_one) return false;
  }
  return true;
}

bool IsCheck(const scenario::Action& action) {
  return std::holds_alternative<scenario::Check>(action) ||
         std::holds_alternative<scenario::CheckThat>(action) ||
         std::holds_alternative<scenario::Never>(action);
}

bool IsWait(const scenario::Action& action) {
  return std::holds_alternative<scenario::Run>(action) ||
         std::holds_alternative<scenario::Until>(action) ||
         std::holds_alternative<scenario::Settle>(action);
}

const char* KindOfFailedStep(const scenario::Scenario& scenario, std::size_t index) {
  if (index == ScenarioResult::kNoStep) return "step";
  const scenario::Action& action = scenario.steps[index].action;
  const auto* invoke = std::get_if<scenario::Invoke>(&action);
  if (invoke != nullptr && invoke->answers.has_value()) return "answers";
  if (std::holds_alternative<scenario::Never>(action)) return "never";
  if (std::holds_alternative<scenario::Until>(action)) return "until";
  return IsCheck(action) ? "check" : "step";
}

// Whether a step looks at the nodes after healing. An operation that a client asked again would
// change what that step sees.
bool LooksAfterHealing(const scenario::Scenario& scenario) {
  const auto in_order = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::InOrder>(step.trigger);
  };
  bool healed =
      scenario.random.has_value() || std::ranges::any_of(scenario.steps, [&](const auto& step) {
        return HealsPermanently(step) && !in_order(step);
      });
  for (const scenario::Step& step : scenario.steps) {
    const bool looks = IsCheck(step.action) || std::holds_alternative<scenario::Until>(step.action);
    if (looks && (healed || !in_order(step))) return true;
    healed = healed || HealsPermanently(step);
  }
  return false;
}

}  // namespace

bool HealsPermanently(const scenario::Step& step) {
  const auto* heal = std::get_if<scenario::Heal>(&step.action);
  return (heal != nullptr && heal->is_permanent) ||
         std::holds_alternative<scenario::Settle>(step.action);
}

ExamOptions ExamOf(const scenario::Scenario& scenario) {
  const bool is_implied = !scenario.finding.has_value() && !scenario.expect.violation.empty() &&
                          !scenario.steps.empty() &&
                          std::holds_alternative<scenario::Settle>(scenario.steps.back().action);
  return scenario.exam.value_or(ExamOptions{is_implied ? kTimeoutsOfRest : 0});
}

RunSettings SettingsOf(const scenario::Scenario& scenario) {
  RunSettings settings;
  settings.network = {scenario.latency_min, scenario.latency_max, scenario.network_salt,
                      scenario.ordered.value_or(false), scenario.connection_per_call};
  if (scenario.workload.has_value()) {
    settings.workload.think_min = scenario.workload->think_min;
    settings.workload.think_max = scenario.workload->think_max;
    settings.workload.salt = scenario.workload->salt;
    settings.workload.interval = scenario.workload->interval;
    settings.workload.mix = scenario.workload->mix;
    settings.workload.outstanding = scenario.workload->outstanding;
    settings.aims = scenario.workload->aims;
  } else {
    settings.workload.scripted.assign(scenario.clients, 0);
    for (const scenario::Step& step : scenario.steps) {
      const auto* invoke = std::get_if<scenario::Invoke>(&step.action);
      if (invoke != nullptr) ++settings.workload.scripted[invoke->client.index()];
    }
  }
  settings.entropy_salt = scenario.entropy_salt;
  settings.disk_latency = scenario.disk_latency;
  settings.clock_offset_max = scenario.clock_offset_max;
  const scenario::Expectation& expect = scenario.expect;
  settings.liveness_bound = expect.no_progress_within.value_or(scenario.liveness_bound);
  settings.demand_progress = expect.progress || expect.no_progress_within.has_value() ||
                             (scenario.finding.has_value() && scenario.finding->demands_progress);
  settings.manual_timers = scenario.manual_timers;
  settings.served = scenario.served;
  settings.version = scenario.first_version;
  settings.byzantine = scenario.byzantine;
  settings.sabotage = scenario.saboteur;
  settings.exam = ExamOf(scenario);
  settings.insist = !LooksAfterHealing(scenario);
  settings.insists_on_last = ChecksEnding(scenario);
  settings.assumes_led_majority = scenario.assumes_led_majority;
  settings.guarantees = scenario.guarantees.declared.List();
  settings.waives = scenario.guarantees.waived.List();
  settings.fault_events = scenario.random.has_value() ? scenario.random->steps
                                                      : std::numeric_limits<std::uint64_t>::max();
  if (scenario.random.has_value()) settings.faults = scenario.random->faults;
  return settings;
}

std::unique_ptr<Adversary> AdversaryOf(const scenario::Scenario& scenario, AnyAdversary beneath) {
  return std::make_unique<ScenarioAdversary>(std::move(beneath), scenario.manual_delivery);
}

ScenarioDriver::ScenarioDriver(std::shared_ptr<const scenario::Scenario> scenario,
                               const Vocabulary& vocabulary, bool tolerant)
    : scenario_(std::move(scenario)), vocabulary_(vocabulary), tolerant_(tolerant) {}

ScenarioAdversary& ScenarioDriver::AdversaryOf(CheckedRun& run) {
  auto* continued = dynamic_cast<internal::ContinuedAdversary*>(&run.adversary().get());
  return continued != nullptr ? continued->of_scenario()
                              : static_cast<ScenarioAdversary&>(run.adversary().get());
}

bool ScenarioDriver::Cast(std::size_t index, const CheckedRun& run) {
  const scenario::Step& step = scenario_->steps[index];
  if (step.with_roles.empty()) return true;
  auto action = cast_.ActionOf(step, Draw(scenario_->entropy_salt, index), vocabulary_, run);
  if (!action.ok()) {
    why_ = std::string(action.status().message()) + "; " +
           internal::DescribeReplicas(run, vocabulary_);
    return false;
  }
  cast_actions_.insert_or_assign(index, *std::move(action));
  return true;
}

const scenario::Action& ScenarioDriver::ActionOf(std::size_t index) const {
  const auto cast = cast_actions_.find(index);
  return cast == cast_actions_.end() ? scenario_->steps[index].action : cast->second;
}

bool ScenarioDriver::Perform(std::size_t index, CheckedRun& run) {
  effects_.OnBegin(index, run);
  const bool did =
      Cast(index, run) &&
      internal::Visit([&](const auto& what) { return Perform(what, index, run); }, ActionOf(index));
  did ? effects_.OnPerformed(index, ActionOf(index), run) : effects_.OnSkipped(index, why_);
  return did;
}

// The run advances only inside this function, so the listener gets all of its hits.
DriverAct ScenarioDriver::Next(CheckedRun& run) {
  if (is_ending_) return ContinueEnding(run);
  if (std::exchange(result_.ran_on, false)) result_.open_at_end.clear();
  std::optional<internal::StepEffects::Listening> listening;
  if (effects_.is_on()) listening.emplace(effects_, AdversaryOf(run));
  effects_.OnTime(run.now());
  if (!arranged_) Arrange(run);
  if (!rules_.empty()) AdversaryOf(run).SetRun(run);
  AfterStep(run);
  NotePostponedMessages(run);
  if (HasFailed() || !AnswersFit(run)) return DriverAct::kStuck;
  if (DoDue(run)) return result_.stuck.empty() ? DriverAct::kActed : DriverAct::kStuck;
  const bool is_at_end = next_in_order_ == in_order_.size();
  if (!waiting_ &&
      (is_at_end ||
       std::holds_alternative<scenario::Settle>(ActionOf(in_order_[next_in_order_]))) &&
      (WaitsForTimeline(run) || (is_at_end && WaitsForResponses(run)) ||
       WaitsForRandomFaults(run))) {
    Wait(run);
    return DriverAct::kActed;
  }
  if (is_at_end) {
    if (!waiting_) FlowAll({}, run);
    if (run.ended()) return DriverAct::kActed;
    const bool settles = SettlesAtEnd(run);
    if (settles) responses_until_ = Time();
    if (!settles || (IsSettled(!std::exchange(waiting_, true), run) && !BeginsExam(run)))
      return Linger(run);
    Wait(run);
    return DriverAct::kActed;
  }
  switch (RunNextStep(run)) {
    case Progress::kDone: return DriverAct::kActed;
    case Progress::kStuck: return DriverAct::kStuck;
    case Progress::kWaits:
      if (!run.ended()) Wait(run);
      return DriverAct::kActed;
  }
  return DriverAct::kActed;
}

bool ScenarioDriver::BeginsExam(CheckedRun& run) {
  if (!has_exam_ || std::exchange(has_tried_exam_, true)) return false;
  if (run.Do(BeginExam{})) return true;
  // The settings of a run on a slow network have no such check, by design.
  if (scenario_->exam.has_value() && run.settings().exam.timeouts > 0) {
    result_.remarks.emplace_back(
        "The post-recovery check did not run: progress is not guaranteed "
        "under these faults, or there is nothing to request or observe.");
  }
  return false;
}

// All steps are done. A `never` may still have to watch.
DriverAct ScenarioDriver::Linger(CheckedRun& run) {
  if (run.now() >= conditions_.watched_until())
    return BeginsEnding(run) ? DriverAct::kActed : DriverAct::kDone;
  deadline_ = conditions_.watched_until();
  Wait(run);
  return DriverAct::kActed;
}

void ScenarioDriver::AfterStep(CheckedRun& run) {
  if (byzantine_effects_.has_value() && run.steps() > 0 && run.steps() != seen_steps_)
    byzantine_effects_->OnNodeStep(*scenario_, vocabulary_, run, result_);
  if (is_ending_) {
    if (std::exchange(seen_steps_, run.steps()) != run.steps()) effects_.OnNodeStep(run);
    return;
  }
  if (run.steps() != seen_steps_) NoticeStep(run);
  if (run.steps() == 0) return;
  if (holds_copies_ && !run.ended()) {
    for (const MessageName& name : AdversaryOf(run).TakeOriginals()) run.Do(ReleaseMessage{name});
  }
  // A command, too, may make a condition true.
  for (const std::size_t step : conditions_.Look(run)) Schedule(step, Duration(), run);
}

// Whether a check, a `never` or the text of a condition has failed. The scenario is stuck then.
bool ScenarioDriver::HasFailed() {
  const auto& failure = conditions_.failure();
  if (!failure.has_value()) return false;
  result_.stuck = failure->why;
  result_.stuck_at = failure->step;
  return true;
}

ScenarioResult ScenarioDriver::Result(const RunOutcome& outcome, CheckedRun& run) {
  if (outcome.violation.has_value() && next_in_order_ < in_order_.size()) {
    done_[in_order_[next_in_order_]] = true;  // the run had reached this step
  }
  for (const auto& [number, rule] : rules_) {
    if (!AdversaryOf(run).Used(number)) continue;
    done_[rule.item.step] = true;
    armed_.erase(rule.item.step);
    if (AdversaryOf(run).HadEffect(number) &&
        (!rule.duplicates.has_value() || outcome.violation.has_value()))
      effects_.Touch(rule.item);
  }
  // A violation in the step that breaks a `never` says more.
  // A failure that is not counted ends the run too, so its open steps are not to blame.
  const bool is_cut_short = outcome.violation.has_value() || outcome.ending == Ending::kExcused;
  if (!is_cut_short && !is_ending_) {
    if (result_.stuck.empty() && outcome.ending != Ending::kInterrupted) conditions_.Conclude(run);
    HasFailed();
  }
  const bool went_well = !is_cut_short && result_.stuck.empty();
  if (went_well && AnswersFit(run) && !unanswered_.empty()) {
    const auto first =
        std::min_element(unanswered_.begin(), unanswered_.end(),
                         [](const auto& a, const auto& b) { return a.second < b.second; });
    result_.stuck_at = first->second;
    result_.stuck =
        NodeId::Client(first->first.first).ToString() + " got no response before the run ended";
  }
  if (went_well && ChecksEnding(*scenario_)) RemarkOnAbandonedOperations(run);
  // A cluster that does not recover from a loss halts at once (AnyChecks::HaltsInstead()).
  if (outcome.halted() && next_in_order_ < in_order_.size() &&
      std::holds_alternative<scenario::Settle>(ActionOf(in_order_[next_in_order_])))
    done_[in_order_[next_in_order_]] = true;
  ListSteps(went_well, run);
  if (!scenario_->manual_delivery)
    result_.applied = done_.size() - result_.idle.size() - result_.not_reached.size();
  if (went_well && !tolerant_ && result_.stuck.empty() && outcome.ending != Ending::kInterrupted &&
      !outcome.undeclared().Has(Guarantee::kSurvivesCrashes))
    RequireChecks();
  if (effects_.is_on() && result_.stuck.empty()) ListIneffectiveSteps(went_well, run);
  for (const auto& [step, field] : conditions_.absent()) {
    result_.remarks.push_back(run.layout().WithNames(
        "The condition of " + ShowPlaceOfStep(*scenario_, step) + " held while " + field +
        " did not exist, so that field was not compared."));
  }
  if (const auto cut = spared_.find(run.world().cause().packed_name);
      cut != spared_.end() && !result_.stuck.empty()) {
    result_.stuck += ". " + ShowInputName(cut->first, vocabulary_) +
                     " was in flight before the cut of " +
                     ShowPlaceOfStep(*scenario_, cut->second) +
                     R"(, which does not affect such messages unless it has "in_flight": "lost")";
  }
  result_.run = outcome;

  result_.stuck = run.layout().WithNames(result_.stuck);
  if (result_.stuck_at != ScenarioResult::kNoStep) {
    result_.stuck_line = scenario_->steps[result_.stuck_at].line.value;
    result_.stuck_place = ShowPlaceOfStep(*scenario_, result_.stuck_at);
  }
  if (!result_.stuck.empty() && !outcome.violation.has_value() && outcome.steps > 0 &&
      outcome.ending != Ending::kInterrupted) {
    result_.failed_step = {.invariant = std::string(kScenarioName),
                           .summary = Disagreement({}, result_),
                           .details = {},
                           .step = outcome.steps,
                           .at = outcome.end,
                           .node = run.world().latest_node(),
                           .kind = KindOfFailedStep(*scenario_, result_.stuck_at)};
  }
  return std::move(result_);
}

// A scenario that passed without one of its checks would say more than it knows.
void ScenarioDriver::RequireChecks() {
  for (const std::size_t index : result_.idle) {
    const scenario::Step& step = scenario_->steps[index];
    const auto* invoke = std::get_if<scenario::Invoke>(&step.action);
    if (step.is_optional) continue;
    const bool checks = IsCheck(step.action) || IsWait(step.action);
    if (!checks && (invoke == nullptr || !invoke->answers.has_value())) continue;
    result_.stuck_at = index;
    result_.stuck =
        std::string(invoke == nullptr ? "the check never ran" : "the response was never checked") +
        ": the scenario ended before " +
        (std::holds_alternative<scenario::InOrder>(step.trigger) ? "this step"
                                                                 : "its trigger fired");
    return;
  }
}

// Lists the steps that had no effect, and those that the run did not reach.
void ScenarioDriver::ListSteps(bool went_well, CheckedRun& run) {
  std::vector<bool> ahead(done_.size());
  for (std::size_t i = next_in_order_; i < in_order_.size(); ++i) ahead[in_order_[i]] = true;
  for (const auto& [when, due] : due_) {
    if (due.step != ScenarioResult::kNoStep) ahead[due.step] = true;
  }
  for (std::size_t i = 0; i < done_.size(); ++i) {
    if (const auto* entropy = std::get_if<scenario::Entropy>(&ActionOf(i))) {
      const scenario::Step& step = scenario_->steps[i];
      const bool fixed = done_[i] || (std::holds_alternative<scenario::InOrder>(step.trigger) &&
                                      step.with_roles.empty());
      done_[i] = fixed && AdversaryOf(run).UsedEntropy(entropy->input);
      if (done_[i]) effects_.Touch({i});
    }
    const auto* inject = std::get_if<scenario::Inject>(&ActionOf(i));
    if (const auto* stall =
            inject == nullptr ? nullptr : std::get_if<fault::Stall>(&inject->fault)) {
      done_[i] =
          done_[i] && std::ranges::any_of(StallLog::OfThisThread().entries, [&](const auto& one) {
            return one.stall.site == stall->site && one.stall.by == stall->by &&
                   std::ranges::count(stall->nodes, one.stall.node) > 0;
          });
    }
    if ((done_[i] && !armed_.contains(i) && !partly_skipped_.contains(i)) || i == result_.stuck_at)
      continue;
    (ahead[i] && !went_well ? result_.not_reached : result_.idle).push_back(i);
  }
}

void ScenarioDriver::ListIneffectiveSteps(bool went_well, CheckedRun& run) {
  effects_.OnTime(run.now());
  bool has_begun = false;
  for (std::size_t i = 0; i < done_.size(); ++i) {
    const bool is_in_order = std::ranges::binary_search(in_order_, i);
    // A rule that is armed from the start begins with the first step of a node.
    has_begun |= is_in_order ||
                 (effects_.HasBegun(i) && (run.steps() > 0 || (done_[i] && !armed_.contains(i))));
    // This leaves out waits, and the steps that a violation has come before.
    const bool is_exempt =
        !effects_.HasBegun(i) && (done_[i] || std::ranges::binary_search(result_.not_reached, i));
    if (is_exempt || scenario_->steps[i].is_optional) continue;
    for (IneffectiveStep& one : effects_.Explain(*scenario_, i, ActionOf(i), vocabulary_, run))
      result_.ineffective.push_back(std::move(one));
  }
  if (has_begun || !went_well || tolerant_) return;
  result_.stuck = R"(it ended before any of its steps began. Add a "run" or "until" step)";
  if (scenario_->ends_exactly)
    result_.stuck += R"(, or write "ends_exactly": false, which waits for steps with "at")";
}

// Files each step under its trigger, and sets up the steps that apply from the start.
void ScenarioDriver::Arrange(CheckedRun& run) {
  const auto& steps = scenario_->steps;
  ScenarioAdversary& adversary = AdversaryOf(run);
  done_.assign(steps.size(), false);
  if (adapts()) scheduled_types_ = ScheduledTypes(*scenario_, vocabulary_);
  has_exam_ = ExamOf(*scenario_).timeouts > 0;
  conditions_.Start(*scenario_, vocabulary_, run);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const scenario::Trigger& trigger = steps[i].trigger;
    const bool is_fixed = steps[i].with_roles.empty();
    if (const auto* at = std::get_if<scenario::AtTime>(&trigger)) {
      due_.emplace(std::pair(at->at, sequence_++), Due{i, 0});
    } else if (const auto* input = std::get_if<scenario::AfterInput>(&trigger)) {
      after_input_.emplace(input->input, i);
    } else if (const auto* after = std::get_if<scenario::AfterStep>(&trigger)) {
      after_step_.emplace(after->name, i);
    } else if (std::holds_alternative<scenario::When>(trigger)) {
      continue;  // conditions_ has it
    } else if (const auto* on = std::get_if<scenario::OnMessages>(&steps[i].action);
               on != nullptr && is_fixed && IsAboutNames(*on)) {
      ArmNamed(*on, i, run);
    } else if (const auto* entropy = std::get_if<scenario::Entropy>(&steps[i].action);
               entropy != nullptr && is_fixed) {
      effects_.OnBegin(i, run);
      adversary.FixEntropy(entropy->input, entropy->bits);
    } else if (const auto* crash = std::get_if<scenario::Crash>(&steps[i].action);
               crash != nullptr && is_fixed && crash->input.has_value()) {
      due_.emplace(std::pair(Time(), sequence_++), Due{i, 0});
    } else {
      in_order_.push_back(i);
    }
  }
  NoteTriggeredInvocations();
  arranged_ = true;
}

void ScenarioDriver::NoteTriggeredInvocations() {
  const auto& steps = scenario_->steps;
  std::vector<std::size_t> needs(steps.size(), 0);
  for (std::size_t place = 0; place < in_order_.size(); ++place) {
    for (std::vector<std::size_t> chain = {in_order_[place]}; !chain.empty();) {
      const auto [first, last] = after_step_.equal_range(steps[chain.back()].name);
      chain.pop_back();
      for (auto i = first; i != last; ++i) {
        if (std::exchange(needs[i->second], place + 1) == 0) chain.push_back(i->second);
      }
    }
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (std::holds_alternative<scenario::InOrder>(steps[i].trigger)) continue;
    if (std::holds_alternative<scenario::Invoke>(steps[i].action))
      triggered_invocations_[i] = needs[i];
  }
}

// Executes one step or fault end that is due now. Returns whether there was one.
bool ScenarioDriver::DoDue(CheckedRun& run) {
  if (due_.empty() || due_.begin()->first.first > run.now()) return false;
  const Due due = due_.begin()->second;
  due_.erase(due_.begin());
  if (due.step == ScenarioResult::kNoStep) {
    AdversaryOf(run).EndFaults([&](const auto& fault) { return fault.number == due.fault; });
    ApplyFaults(nullptr, run);
    return true;
  }
  triggered_invocations_.erase(due.step);
  if (triggered_.insert(due.step).second) latest_triggered_ = run.now();
  const scenario::Action& action = scenario_->steps[due.step].action;
  if (Perform(due.step, run)) {
    Finished(due.step, run);
  } else if (IsWait(action) || (IsCheck(action) && !tolerant_)) {
    // Other triggered steps may find nothing to act on. These would let a wrong run pass.
    result_.stuck = why_;
    result_.stuck_at = due.step;
  }
  return true;
}

// Whether the wait of step `index` is over. If the wait has timed out, why_ gives the reason.
bool ScenarioDriver::IsWaitOver(std::size_t index, bool begins, CheckedRun& run) {
  if (begins && !Cast(index, run)) return tolerant_;
  const scenario::Action& action = ActionOf(index);
  if (const auto* wait = std::get_if<scenario::Run>(&action)) {
    if (begins) deadline_ = run.now() + wait->span;
    return run.now() >= deadline_;
  }
  if (const auto* until = std::get_if<scenario::Until>(&action)) {
    if (begins) {
      deadline_ = run.now() + until->within;
      conditions_.BeginWait(index, until->condition, run);
    }
    if (conditions_.IsMet(run)) return true;
    if (run.now() < deadline_) return false;
    why_ = "the condition was not met within " + ShowDuration(until->within) + "; " +
           conditions_.GiveUpWait(run);
    return tolerant_;
  }
  return IsSettled(begins, run);
}

// Heals the run. Then waits until it has settled, also with the operations that triggers are yet to
// invoke. A trigger that is not due may never come, so it gets no more than the liveness bound.
bool ScenarioDriver::IsSettled(bool begins, CheckedRun& run) {
  if (begins) {
    run.Do(HealAll{});
    settling_since_ = run.now();
  }
  deadline_ = Time(Scheduled::kMostTime);
  if (!run.settled()) return false;
  for (std::uint16_t client = 0; client < scenario_->clients; ++client) {
    if (!run.world().IsWaiting(client)) continue;
    const std::string remark =
        NodeId::Client(client).ToString() +
        " got no response, and no invariant requires one under these faults.";
    if (std::ranges::find(result_.remarks, remark) == result_.remarks.end())
      result_.remarks.push_back(remark);
  }
  const auto may_come = [this](const auto& invocation) {
    return invocation.second <= next_in_order_;
  };
  if (std::ranges::none_of(triggered_invocations_, may_come)) return true;
  const auto invokes = [this](const auto& due) {
    return triggered_invocations_.contains(due.second.step);
  };
  if (std::ranges::any_of(due_, invokes)) return false;
  deadline_ = settling_since_ + run.settings().liveness_bound;
  return run.now() >= deadline_;
}

// Executes the current in-order step, or continues its wait.
ScenarioDriver::Progress ScenarioDriver::RunNextStep(CheckedRun& run) {
  const std::size_t index = in_order_[next_in_order_];
  const scenario::Action& action = scenario_->steps[index].action;
  const bool begins = !std::exchange(waiting_, true);
  const auto go_on = [this] {
    ++next_in_order_;
    waiting_ = false;
    return Progress::kDone;
  };
  const auto stuck = [&] {
    result_.stuck = why_;
    result_.stuck_at = index;
    return Progress::kStuck;
  };
  if (IsWait(action)) {
    why_.clear();
    if (!IsWaitOver(index, begins, run)) return why_.empty() ? Progress::kWaits : stuck();
    responses_until_ = Time();
  } else {
    if (run.now() == Time()) {  // let the nodes boot first
      while (!run.ended() && run.AdvanceBefore(Time(1))) {
      }
      if (run.ended()) return Progress::kWaits;
      DrainDisks(run);
    }
    if (Varies("flow early")) FlowAll({}, run);
    if (run.ended()) return Progress::kWaits;
    const bool did = Perform(index, run);
    if (!std::holds_alternative<scenario::OnMessages>(action)) CountAction(did);
    if (did && std::holds_alternative<scenario::Invoke>(action)) {  // let the client invoke it now
      while (!run.ended() && run.AdvanceBefore(run.now() + Microseconds(1))) {
      }
    }
    if (!CrashesNext()) DrainDisks(run);
    const bool may_skip = skips() || scenario_->steps[index].is_optional;
    if (!did) return tolerant_ || (may_skip && !IsCheck(action)) ? go_on() : stuck();
  }
  const Progress progress = go_on();
  Finished(index, run);
  return progress;
}

// Whether the next in-order step is a crash, which must see the disk as this step leaves it.
bool ScenarioDriver::CrashesNext() const {
  if (next_in_order_ + 1 >= in_order_.size()) return false;
  const auto* crash =
      std::get_if<scenario::Crash>(&scenario_->steps[in_order_[next_in_order_ + 1]].action);
  return crash != nullptr && !crash->input.has_value();
}

// In an exact schedule, the syncs of one step complete before the next step, unless that is a
// crash.
void ScenarioDriver::DrainDisks(CheckedRun& run) const {
  if (has_healed_all_ && !has_healed_permanently_) return;
  if (scenario_->manual_timers && scenario_->manual_delivery) run.DrainDisks();
}

// Advances the run by one step, or up to the next due step or deadline.
void ScenarioDriver::Wait(CheckedRun& run) {
  Time end = std::min(Time(Scheduled::kMostTime), deadline_);
  if (!due_.empty()) end = std::min(end, due_.begin()->first.first);
  run.Wait(end);
}

// Schedules the scenario's steps that the latest step of a node has triggered.
void ScenarioDriver::NoticeStep(CheckedRun& run) {
  seen_steps_ = run.steps();
  latest_step_at_ = run.now();
  conditions_.NoticeStep(run);
  effects_.OnNodeStep(run);
  NoteDuplicate(run);
  const auto [first, last] = after_input_.equal_range(run.world().cause().packed_name);
  for (auto i = first; i != last; ++i) {
    const auto& trigger = std::get<scenario::AfterInput>(scenario_->steps[i->second].trigger);
    Schedule(i->second, trigger.plus, run);
  }
  if (crashes_in_.empty() || run.IsUp(run.world().latest_node())) return;
  const auto [first_crash, last_crash] = crashes_in_.equal_range(run.world().cause().packed_name);
  for (auto i = first_crash; i != last_crash; ++i) {
    armed_.erase(i->second);
    const auto& crash = std::get<scenario::Crash>(ActionOf(i->second));
    if (crash.node != run.world().latest_node()) continue;
    effects_.Touch({i->second});
    AwaitEndOf(i->second, crash.span, run);
  }
}

void ScenarioDriver::NoteDuplicate(CheckedRun& run) {
  if (!effects_.is_on() || !IsNameOfMessage(run.world().cause().packed_name)) return;
  MessageName original = MessageName::Unpack(run.world().cause().packed_name);
  if (std::exchange(original.copy, 0) == 0) return;
  for (const auto& [number, rule] : rules_) {
    if (rule.duplicates.has_value() && rule.duplicates->Matches(original) &&
        AdversaryOf(run).Used(number))
      effects_.Touch(rule.item);
  }
}

// Whether all answers so far are as expected. A wrong answer makes the scenario stuck.
bool ScenarioDriver::AnswersFit(CheckedRun& run) {
  if (unanswered_.empty()) return true;
  while (const auto answer = NextAnswer(run, seen_events_)) {
    seen_events_ = answer->place + 1;
    const auto asked = unanswered_.find({answer->client, answer->number});
    if (asked == unanswered_.end()) continue;
    const std::size_t index = asked->second;
    unanswered_.erase(asked);
    const auto& invoke = std::get<scenario::Invoke>(scenario_->steps[index].action);
    const Json is = *ParseJson(*invoke.answers);
    const Json found = *ParseJson(AnswerAsJson(run, *answer));
    const std::string misfits =
        internal::Misfits(is, found, invoke.client.ToString() + "'s answer");
    result_.checked[index] = JsonLine(internal::FoundFor(is, found));
    if (misfits.empty()) continue;
    result_.stuck = misfits;
    result_.stuck_at = index;
    return false;
  }
  return true;
}

void ScenarioDriver::Finished(std::size_t index, CheckedRun& run) {
  done_[index] = true;
  const std::string& name = scenario_->steps[index].name;
  if (name.empty()) return;
  const auto [first, last] = after_step_.equal_range(name);
  for (auto i = first; i != last; ++i) {
    const auto& trigger = std::get<scenario::AfterStep>(scenario_->steps[i->second].trigger);
    Schedule(i->second, trigger.plus, run);
  }
}

}  // namespace stampede
