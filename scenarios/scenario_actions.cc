// What the actions of a scenario's steps do. scenario_driver.cc decides when.
#include <algorithm>
#include <tuple>
#include <vector>

#include "stampede/core/text/json.h"
#include "stampede/core/text/suggest.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/internal/scenario_adversary.h"
#include "stampede/scenarios/internal/state_check.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/scenarios/scenario_driver.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// The fault that the action gives a message. REQUIRES: it drops, duplicates, delays or holds.
MessageFault MessageFaultOf(const scenario::OnMessages& action) {
  using Verb = scenario::OnMessages::Verb;
  MessageFault fault;
  switch (action.verb) {
    case Verb::kDrop: fault.drop = true; break;
    case Verb::kDuplicate:
      fault.duplicate = true;
      fault.copy_delay = action.by;
      break;
    case Verb::kDelay: fault.delay = action.by; break;
    default: fault.hold = true; break;
  }
  return fault;
}

std::vector<Condition::Test> TestsOf(const scenario::OnMessages& on, std::size_t message) {
  std::vector<Condition::Test> tests = on.ContentOf(message);
  tests.insert(tests.end(), on.with.begin(), on.with.end());
  return tests;
}

}  // namespace

void ScenarioDriver::ArmNamed(const scenario::OnMessages& on, std::size_t index, CheckedRun& run) {
  effects_.OnBegin(index, run);
  for (std::size_t i = 0; i < on.messages.size(); ++i) {
    if (!skips() && !on.ContentOf(i).empty())
      conditions_.HasFields(index, on.messages[i], on.contents[i], run);
    AddRule(on, i, false, index, run);
  }
}

bool ScenarioDriver::AddRule(const scenario::OnMessages& on, std::size_t message, bool every,
                             std::size_t index, CheckedRun& run) {
  if (!AcceptsFaults(run)) return false;
  const MessagePattern& pattern = on.messages[message];
  ScenarioAdversary::Filter filter;
  if (const auto tests = TestsOf(on, message); !tests.empty() || on.span.has_value()) {
    filter = [tests, type = tests.empty() ? "" : vocabulary_.messages[*pattern.type],
              since = run.now(), span = on.span](const CheckedRun& its) {
      return (!span.has_value() || its.now() < since + *span) &&
             internal::PassesTests(tests, type, std::nullopt, its);
    };
  }
  AdversaryOf(run).SetRun(run);
  const std::size_t number =
      AdversaryOf(run).Rule(pattern, MessageFaultOf(on), every, std::move(filter), on.holds_copy);
  Rule& rule = rules_[number] = {{index, message}, std::nullopt, !arranged_};
  if (on.verb == scenario::OnMessages::Verb::kDuplicate) rule.duplicates = pattern;
  if (rule.duplicates.has_value() || on.by > Duration()) postponing_[number] = on.by;
  if (on.span.has_value()) rule.until = run.now() + *on.span;
  AwaitEndOf(index, on.span, run);
  holds_copies_ |= on.holds_copy;
  return true;
}

bool ScenarioDriver::RefuseTriggeredWait() {
  why_ = R"("run", "until" and "settle" cannot have a trigger; put the step in order)";
  return tolerant_;
}

bool ScenarioDriver::AcceptsFaults(const CheckedRun& run) {
  if (!run.healed()) return true;
  why_ = "the faults have already healed, so no new fault can be injected";
  why_ += has_healed_permanently_
              ? R"(. Faults can follow only {"heal": "all"}, and only with "version": 3)"
              : R"(. Between two phases, use {"heal": "all"} and "until" instead of "settle")";
  return false;
}

bool ScenarioDriver::Perform(const scenario::Invoke& action, std::size_t index, CheckedRun& run) {
  if (action.to.has_value() && StepsAreOpaque(vocabulary_)) {
    why_ = "a client that is a binary makes its own connections, so `invoke` takes no `to`";
    return false;
  }
  if (!run.Do(InvokeOperation{action.client, action.operation, action.to})) {
    why_ = "a scenario with a workload cannot invoke operations";
    return false;
  }
  responses_until_ = run.now() + Seconds(10);
  const std::uint16_t client = action.client.index();
  const std::uint64_t number = ++asked_[client];
  may_retry_.insert(client);
  if (run.healed()) invoked_after_healing_.emplace(client, number);
  if (action.answers.has_value() && !tolerant_) unanswered_[{client, number}] = index;
  return true;
}

bool ScenarioDriver::Perform(const scenario::Fire& action, std::size_t, CheckedRun& run) {
  FireTimer fire{action.node, action.timer, action.value};
  if (Varies("any content")) fire.value.clear();
  if (Unblock(
          {{}, action.node, {}, {}}, [&] { return run.Do(fire); }, run)) {
    last_fired_[action.node] = fire;
    FireMore(fire, run);
    return true;
  }
  std::vector<std::string> values;
  ForEachTimer(run, [&](NodeId node, std::uint64_t name, Time) {
    if (node == action.node && TimerOfName(name) == action.timer)
      values.push_back(TimerValue(run, name));
  });
  if (!run.IsUp(action.node)) {
    why_ = action.node.ToString() + " is down";
  } else if (values.empty() && vocabulary_.IsCommand(action.timer)) {
    why_ = !StepsAreOpaque(vocabulary_)
               ? action.node.ToString() + " is paused or a client, or the target does not exist"
               : "the cluster file does not allow it to start on that "
                 "node now, or a command that it must "
                 "wait for is still running";
  } else if (values.empty()) {
    why_ = "that timer is not set; " + internal::DescribeReplicas(run, vocabulary_);
  } else if (action.value.empty() || std::ranges::count(values, action.value) > 0) {
    why_ = action.node.ToString() + " is paused";
  } else {
    why_ = "that timer is not set with this value" + Suggestion(action.value, values);
  }
  return false;
}

bool ScenarioDriver::Perform(const scenario::OnMessages& action, std::size_t index,
                             CheckedRun& run) {
  armed_.insert(index);
  bool did = false;
  for (std::size_t i = 0; i < action.messages.size(); ++i) {
    if (i > 0 && !run.ended() && Varies("flow early")) FlowAll({}, run);
    if (run.ended()) {  // a violation has come first, which is not the fault of the remaining items
      effects_.Touch({index, i});
      continue;
    }
    const bool acted = ActOn(action, i, index, run);
    if (!acted && !skips() && !scenario_->steps[index].is_optional) return false;
    if (!acted && !tolerant_) partly_skipped_.insert(index);
    CountAction(acted);
    did |= acted;
  }
  return did;
}

std::vector<MessageName> ScenarioDriver::Candidates(const scenario::OnMessages& action,
                                                    std::size_t message, CheckedRun& run) {
  using Verb = scenario::OnMessages::Verb;
  MessagePattern pattern = action.messages[message];
  std::vector<Condition::Test> tests = TestsOf(action, message);
  std::vector<MessageName> names;
  const auto find = [&] {
    names = InFlight(pattern, action.verb == Verb::kRelease, run);
    std::erase_if(names, [&](const MessageName& name) {
      return !internal::PassesTests(tests, vocabulary_.messages[name.type], name, run);
    });
    return !names.empty();
  };
  if (!find() && Varies("any content")) {
    pattern.count.reset();
    tests = action.with;
  }
  if (names.empty() && adapts() && action.verb == Verb::kDeliver) Unblock(pattern, find, run);
  if (action.which != scenario::OnMessages::Which::kOldest || names.size() < 2 || Varies("all"))
    return names;
  return {Varies("newest") ? names.back() : Varies("second") ? names[1] : names.front()};
}

bool ScenarioDriver::ActOn(const scenario::OnMessages& action, std::size_t message,
                           std::size_t index, CheckedRun& run) {
  const MessagePattern& pattern = action.messages[message];
  using Verb = scenario::OnMessages::Verb;
  using Which = scenario::OnMessages::Which;
  const bool to_be_sent =
      action.verb == Verb::kDuplicate || action.verb == Verb::kDelay || action.verb == Verb::kHold;
  const auto tests = skips() ? action.with : TestsOf(action, message);
  if (!tests.empty() && !conditions_.HasFields(index, pattern, tests, run)) return false;
  if (to_be_sent) return AddRule(action, message, action.which != Which::kOldest, index, run);
  DrainDisks(run);  // finish the syncs that the previous message caused
  const std::vector<MessageName> names = Candidates(action, message, run);
  const bool none = names.empty();
  if (!none) armed_.erase(index);
  for (const MessageName& name : names) {
    if (run.ended()) break;
    const Command command = action.verb == Verb::kDeliver   ? Command(DeliverMessage{name})
                            : action.verb == Verb::kRelease ? Command(ReleaseMessage{name})
                                                            : Command(DropMessage{name});
    DrainDisks(run);
    if (run.Do(command) || (action.verb == Verb::kDeliver && DeliverBehindOthers(name, run)))
      continue;
    why_ =
        name.to.ToString() + " is down or paused" +
        (run.settings().network.ordered ? ", or an older message is ahead on the link: " : ": ") +
        ShowName(name, vocabulary_) + " cannot arrive";
    return false;
  }
  if (!none) effects_.Touch({index, message});
  if (!none && action.verb == Verb::kRelease)
    arrivals_until_ = std::max(arrivals_until_, run.now() + scenario_->latency_max);
  if (action.verb == Verb::kDrop && (none || action.which == Which::kEvery))
    return AddRule(action, message, action.which == Which::kEvery, index, run);
  if (!none || action.which == Which::kAll) return true;
  why_ = "no " + ShowMessageOf(action, message, vocabulary_) +
         (action.with.empty() ? "" : " with such fields") + " is in flight; these are:";
  const auto all = InFlight({}, false, run);
  for (std::size_t i = 0; i < all.size() && i < 20; ++i) {
    why_ += (i > 0 ? ", " : " ") + ShowName(all[i], vocabulary_);
  }
  if (all.empty()) why_ += " none";
  return false;
}

// The matching messages in flight, oldest first.
std::vector<MessageName> ScenarioDriver::InFlight(const MessagePattern& pattern, bool held_only,
                                                  const CheckedRun& run) {
  std::vector<std::tuple<std::uint64_t, std::uint64_t, MessageName>> found;
  run.world().network().ForEachInFlight(
      [&](const MessageName& name, bool held, std::uint64_t step) {
        if (pattern.Matches(name) && (held || !held_only)) {
          found.emplace_back(step, name.Packed(), name);
        }
      });
  std::sort(found.begin(), found.end(), [](const auto& a, const auto& b) {
    return std::tie(std::get<0>(a), std::get<1>(a)) < std::tie(std::get<0>(b), std::get<1>(b));
  });
  std::vector<MessageName> names;
  for (const auto& [step, packed_name, name] : found) names.push_back(name);
  return names;
}

void ScenarioDriver::ApplyFaults(const TimedFault* instant, CheckedRun& run) {
  FaultState faults = AdversaryOf(run).Current(run.world().window_start(), run.slots());
  if (instant != nullptr) Apply(*instant, faults);
  run.Do(ChangeFaults{std::move(faults)});
}

void ScenarioDriver::CutWhatIsInFlight(const scenario::Inject& action, std::size_t index,
                                       CheckedRun& run) {
  if (!std::holds_alternative<fault::Cut>(action.fault) &&
      !std::holds_alternative<fault::Partition>(action.fault))
    return;
  FaultState cut;
  cut.Reset(run.slots());
  Apply(action.fault, cut);
  for (const MessageName& name : InFlight({}, false, run)) {
    if (!cut.IsCut(run.slots().SlotOf(name.from), run.slots().SlotOf(name.to))) continue;
    if (action.takes_in_flight) {
      internal::ReportHit({internal::FaultHit::kCut, name.from, name.to});
      run.Do(DropMessage{name});
    } else {
      spared_[name.Packed()] = index;
    }
  }
}

bool ScenarioDriver::Perform(const scenario::Inject& action, std::size_t index, CheckedRun& run) {
  if (!AcceptsFaults(run)) return false;
  if (std::holds_alternative<fault::Stall>(action.fault) ||
      std::holds_alternative<fault::RandomStalls>(action.fault)) {
    bool has_threads = HasThreads(vocabulary_);
    VisitNodes(action.fault, [&](NodeId node) { has_threads &= !node.is_client(); });
    if (!has_threads) why_ = "only the threads of servers that are binaries can stall";
    if (!has_threads) return false;
  }
  if (std::holds_alternative<fault::Stop>(action.fault) ||
      std::holds_alternative<fault::LostReplies>(action.fault)) {
    bool are_servers = HasServerFaults(vocabulary_);
    VisitNodes(action.fault, [&](NodeId node) { are_servers &= !node.is_client(); });
    if (!are_servers) why_ = "only the servers of a cluster file can get this fault";
    if (!are_servers) return false;
  }
  if (IsInstant(action.fault)) {
    ApplyFaults(&action.fault, run);
    return true;
  }
  const std::uint64_t number = sequence_++;
  const auto parts =
      effects_.is_on() ? internal::SplitFault(action.fault) : std::vector{action.fault};
  for (std::size_t i = 0; i < parts.size(); ++i)
    AdversaryOf(run).Begin(parts[i], number, {index, i}, action.lasts, run.slots());
  AwaitEndOf(index, action.span, run);
  if (action.span.has_value()) {
    due_.emplace(std::pair(run.now() + *action.span, sequence_++),
                 Due{ScenarioResult::kNoStep, number});
  }
  ApplyFaults(nullptr, run);
  CutWhatIsInFlight(action, index, run);
  return true;
}

bool ScenarioDriver::Perform(const scenario::Crash& action, std::size_t index, CheckedRun& run) {
  if (action.input.has_value()) {
    if (!AcceptsFaults(run)) return false;
    armed_.insert(index);
    crashes_in_.emplace(*action.input, index);
  }
  const Duration down = action.span.value_or(Duration());
  const Command command = action.input.has_value()
                              ? Command(CrashDuringStep{*action.input, action.node, action.effects,
                                                        action.loss, down, action.tear})
                              : Command(CrashNode{action.node, action.loss, down, action.tear});
  if (run.Do(command)) {
    if (!action.input.has_value()) AwaitEndOf(index, action.span, run);
    return true;
  }
  why_ = action.node.ToString() + " is already down";
  return false;
}

bool ScenarioDriver::Perform(const scenario::Entropy& action, std::size_t, CheckedRun& run) {
  AdversaryOf(run).FixEntropy(action.input, action.bits);
  return true;
}

bool ScenarioDriver::Perform(const scenario::Restart& action, std::size_t, CheckedRun& run) {
  if (run.Do(RestartNode{action.node})) return true;
  why_ = action.node.ToString() + " is up";
  return false;
}

bool ScenarioDriver::Perform(const scenario::Sync& action, std::size_t, CheckedRun& run) {
  if (run.Do(FinishSync{action.node})) {
    held_syncs_.erase(action.node);
    return true;
  }
  why_ =
      action.node.ToString() + " has no sync that can end" +
      (run.settings().served && !run.healed()
           ? ""
           : R"(: syncs end automatically, unless a step holds one or the scenario is "served")");
  return false;
}

bool ScenarioDriver::Perform(const scenario::Hold& action, std::size_t, CheckedRun& run) {
  if (!AcceptsFaults(run)) return false;
  if (run.Do(HoldSync{action.node, action.sync})) {
    held_syncs_.insert(action.node);
    return true;
  }
  why_ = "that sync has already started";
  return false;
}

bool ScenarioDriver::Perform(const scenario::Upgrade& action, std::size_t index, CheckedRun& run) {
  const std::uint32_t first =
      scenario_->first_version == 0 ? vocabulary_.versions.newest : scenario_->first_version;
  std::uint32_t& version = versions_.try_emplace(action.node, first).first->second;
  if (std::exchange(version, action.version) == action.version && !scenario_->random.has_value()) {
    effects_.OnSkipped(index, action.node.ToString() + " already had version " +
                                  std::to_string(version) +
                                  R"(. Start in another one, as in "cluster": {"version": 1})");
  }
  const bool restarts = run.steps() > 0 && run.IsUp(action.node);  // else it has yet to boot
  if (restarts) run.Do(CrashNode{action.node, DiskLoss::kNothing, {}});
  run.Do(UpgradeNode{action.node, action.version});
  if (restarts) run.Do(RestartNode{action.node});
  return true;
}

bool ScenarioDriver::Perform(const scenario::Clock& action, std::size_t, CheckedRun& run) {
  if (run.Do(SetClock{action.node, action.reads})) return true;
  why_ = "a clock can be set to at most 2^61 microseconds";
  return false;
}

bool ScenarioDriver::Perform(const scenario::Check& action, std::size_t index, CheckedRun& run) {
  if (tolerant_) return true;
  if (!run.IsUp(action.node)) {
    result_.remarks.push_back(action.node.ToString() +
                              " is down, so its check saw the state from before the crash.");
  }
  const Json is = *ParseJson(action.fields);
  const Json found = internal::StateAsFarAs(is, action.node, run);
  result_.checked[index] = JsonLine(internal::FoundFor(is, found));
  why_ = internal::Misfits(is, found, action.node.ToString());
  return why_.empty();
}

bool ScenarioDriver::Perform(const scenario::CheckThat& action, std::size_t index,
                             CheckedRun& run) {
  if (!tolerant_) conditions_.Check(index, action.condition, run);
  return true;
}

bool ScenarioDriver::Perform(const scenario::Never& action, std::size_t index, CheckedRun& run) {
  if (tolerant_) return true;
  conditions_.Forbid(index, action, run);
  if (const scenario::Step& step = scenario_->steps[index]; !step.with_roles.empty()) {
    result_.remarks.push_back(
        "The roles of " + ShowPlaceOfStep(*scenario_, index) +
        " stayed with the replicas that had them when it began: it forbade \"" +
        ShowCondition(action.condition, vocabulary_) + "\".");
  }

  return true;
}

}  // namespace stampede
