#include "stampede/replay/scenario_recorder.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/scenarios/internal/layout_json.h"

namespace stampede {
namespace {

std::optional<Duration> SpanOfCrash(Duration down) {
  return down == Duration() ? std::nullopt : std::optional(down);
}

}  // namespace

ScenarioRecorder::ScenarioRecorder(const RunSpec& spec, std::string_view protocol,
                                   std::string usual_config, Network network, bool has_object_store)
    : spec_(spec),
      protocol_(protocol),
      usual_config_(std::move(usual_config)),
      network_(network),
      has_object_store_(has_object_store) {}

void ScenarioRecorder::OnStep(const StepView& step) {
  now_ = step.at;
  last_input_ = step.cause.packed_name;
  if (step.entropy != Draw(spec_.settings.entropy_salt, last_input_)) {
    Add(now_, scenario::InOrder{}, scenario::Entropy{last_input_, step.entropy});
  }
  if (step.input == InputKind::kInvoke && !is_examined_) {
    const auto begun = std::find_if(waiting_.begin(), waiting_.end(),
                                    [&](const Waiting& one) { return one.client == step.node; });
    const auto to = begun == waiting_.end() ? std::nullopt : begun->to;
    Add(now_, scenario::AtTime{now_},
        scenario::Invoke{step.node, StepText(step).Operation(), std::nullopt, to});
    if (begun != waiting_.end()) waiting_.erase(begun);
    for (Waiting& one : waiting_) {
      if (one.client == step.node) one.since = now_;
    }
    // A scenario's client asks again by itself if it gives up an operation from after healing.
    latest_.erase(step.node);
    if (!healed_at_.has_value()) latest_[step.node] = {StepText(step).Operation()};
  }
  if (healed_at_.has_value() && latest_.contains(step.node) &&
      std::ranges::count(step.effects, EffectKind::kGiveUp, &EffectView::kind) > 0)
    latest_[step.node].is_given_up = true;
  if (!step.crashed) return;
  Add(now_, scenario::InOrder{},
      scenario::Crash{step.node, last_input_, crash_.effect, crash_.loss, SpanOfCrash(crash_.down),
                      crash_.tear});
}

void ScenarioRecorder::OnSent(const MessageName& name, const MessageFault& fault, Time) {
  using Verb = scenario::OnMessages::Verb;
  if (fault.drop) OnMessage(Verb::kDrop, name, {});
  if (fault.hold) OnMessage(Verb::kHold, name, {});
  if (fault.duplicate) OnMessage(Verb::kDuplicate, name, fault.copy_delay);
  if (fault.delay != Duration()) OnMessage(Verb::kDelay, name, fault.delay);
}

void ScenarioRecorder::OnReleased(const MessageName& name, const ReleasePoint& point) {
  const Time window_start =
      Time() + spec_.settings.window * static_cast<std::int64_t>(point.window);
  scenario::OnMessages release{scenario::OnMessages::Verb::kRelease, {PatternOf(name)}, {}, {}};
  if (point.role_change) {
    Add(now_, scenario::AfterInput{point.input, {}}, std::move(release));
  } else {
    Add(window_start, scenario::AtTime{window_start}, std::move(release));
  }
}

void ScenarioRecorder::OnWindow(std::uint64_t window, const FaultState& faults) {
  NoteFaults(Time() + spec_.settings.window * static_cast<std::int64_t>(window), faults, 0);
}

void ScenarioRecorder::OnHeal(const FaultState& lasting) {
  // A scenario's lasting fault that began just now is added below. Do not also record it as a span,
  // which would begin before the step of this time.
  const std::vector<TimedFault> last = FaultsIn(lasting);
  holding_.Forget([&](const FaultSpans::Span& span) {
    return span.since == now_ && std::find(last.begin(), last.end(), span.fault) != last.end();
  });
  EndFaults(holding_.Clear(), std::nullopt, 0);
  // A run heals on its own right after a step. A HealAll command may come later.
  const Time at = std::max(now_, heal_command_at_);
  healed_at_ = at;
  const auto add = [&](scenario::Action action) {
    AddBehind(at, at == now_ ? last_input_ : 0, std::move(action));
  };
  for (TimedFault& fault : Unite(last)) {
    add(scenario::Inject{std::move(fault), std::nullopt, true});
  }
  add(scenario::Heal{{}, /*is_permanent=*/true});
}

void ScenarioRecorder::OnCommand(const Command& command, Time now) {
  // A command at the latest step's time follows that step; others precede all steps of their time.
  const std::uint64_t behind = now == now_ ? last_input_ : 0;
  const auto add = [&](scenario::Action action) { AddBehind(now, behind, std::move(action)); };
  using Verb = scenario::OnMessages::Verb;
  const auto about = [&](Verb verb, const MessageName& name) {
    add(scenario::OnMessages{verb, {PatternOf(name)}, {}, {}});
  };
  if (const auto* invoke = std::get_if<InvokeOperation>(&command)) {
    waiting_.push_back({invoke->client, invoke->operation, now, invoke->to});
  } else if (const auto* fire = std::get_if<FireTimer>(&command)) {
    add(scenario::Fire{fire->node, fire->timer, fire->value});
  } else if (const auto* deliver = std::get_if<DeliverMessage>(&command)) {
    about(Verb::kDeliver, deliver->message);
  } else if (const auto* release = std::get_if<ReleaseMessage>(&command)) {
    about(Verb::kRelease, release->message);
  } else if (const auto* drop = std::get_if<DropMessage>(&command)) {
    about(Verb::kDrop, drop->message);
  } else if (const auto* crash = std::get_if<CrashNode>(&command)) {
    add(scenario::Crash{crash->node, std::nullopt, 0, crash->loss, SpanOfCrash(crash->down),
                        crash->tear});
  } else if (const auto* restart = std::get_if<RestartNode>(&command)) {
    add(scenario::Restart{restart->node});
  } else if (const auto* sync = std::get_if<FinishSync>(&command)) {
    add(scenario::Sync{sync->node});
  } else if (const auto* hold = std::get_if<HoldSync>(&command)) {
    add(scenario::Hold{hold->node, hold->number});
  } else if (const auto* upgrade = std::get_if<UpgradeNode>(&command)) {
    add(scenario::Upgrade{upgrade->node, upgrade->version});
  } else if (std::holds_alternative<MakeAutomatic>(command)) {
    add(scenario::Automatic{});
  } else if (const auto* clock = std::get_if<SetClock>(&command)) {
    add(scenario::Clock{clock->node, clock->reads});
  } else if (const auto* change = std::get_if<ChangeFaults>(&command)) {
    NoteFaults(now, change->faults, behind);
  } else if (std::holds_alternative<HealAll>(command)) {
    heal_command_at_ = now;
  } else if (std::holds_alternative<BeginExam>(command)) {
    is_examined_ = true;
  }  // OnStep() records begun operations and crashes in steps; OnHeal() records healing
}

// Records that `faults` hold from `at` on.
void ScenarioRecorder::NoteFaults(Time at, const FaultState& faults, std::uint64_t behind) {
  FaultSpans::Change change = holding_.Set(at, faults);
  // A scenario changes a clock one step at a time, and a jump of a drifting clock rounds its
  // timers. If a clock jumps and changes its rate at once, only this order repeats the run to the
  // microsecond: the old drift ends, the clock jumps, the new drift begins.
  const auto ends_at_jump = [&](const FaultSpans::Span& span) {
    const auto* drift = std::get_if<fault::ClockDrift>(&span.fault);
    return drift != nullptr && std::ranges::any_of(drift->nodes, [&](NodeId node) {
             return faults.node(faults.slots().SlotOf(node)).clock_jump != Duration();
           });
  };
  std::vector<FaultSpans::Span> before_jumps;
  std::ranges::copy_if(change.ended, std::back_inserter(before_jumps), ends_at_jump);
  std::erase_if(change.ended, ends_at_jump);
  EndFaults(before_jumps, at, behind, /*by_step=*/true);
  for (TimedFault& fault : change.instants) {
    AddBehind(at, behind, scenario::Inject{std::move(fault), std::nullopt, false});
  }
  EndFaults(change.ended, at, behind);
  for (TimedFault& fault : change.begun) {
    if (behind != 0) begun_behind_.push_back({std::move(fault), at, behind, sequence_++});
  }
}

const ScenarioRecorder::BegunBehind* ScenarioRecorder::BehindOf(
    const FaultSpans::Span& span) const {
  const auto found =
      std::find_if(begun_behind_.rbegin(), begun_behind_.rend(), [&](const BegunBehind& begun) {
        return begun.since == span.since && begun.fault == span.fault;
      });
  return found == begun_behind_.rend() ? nullptr : &*found;
}

// Records faults that ended at `at`; nullopt means at healing or at the end of the run. Faults of
// the same kind and amount that began together become one step.
void ScenarioRecorder::EndFaults(const std::vector<FaultSpans::Span>& ended, std::optional<Time> at,
                                 std::uint64_t behind, bool by_step) {
  struct Began {
    Time since;
    std::uint64_t input = 0;
    bool operator<(const Began& other) const {
      return std::pair(since, input) < std::pair(other.since, other.input);
    }
  };
  struct Together {
    std::size_t sequence = 0;
    std::vector<TimedFault> faults;
  };
  std::map<Began, Together> by_beginning;
  for (const FaultSpans::Span& span : ended) {
    const BegunBehind* begun = BehindOf(span);
    const auto [place, is_new] =
        by_beginning.try_emplace({span.since, begun == nullptr ? 0 : begun->input});
    if (is_new) place->second.sequence = begun == nullptr ? sequence_++ : begun->sequence;
    place->second.faults.push_back(span.fault);
  }
  for (const auto& [began, together] : by_beginning) {
    for (TimedFault& fault : Unite(together.faults)) {
      // A duration ends before all steps of its last microsecond. So a fault that ends after a
      // step, such as the sync that it made fail, is ended by a step of its own.
      const auto* cut = std::get_if<fault::Cut>(&fault);
      const auto* pause = std::get_if<fault::Pause>(&fault);
      std::optional<Duration> span;
      std::string name;
      if (at.has_value() && behind != 0 && cut != nullptr) {
        Add(*at, scenario::AfterInput{behind, {}}, scenario::Heal{cut->links});
      } else if (at.has_value() && behind != 0 && pause != nullptr) {
        Add(*at, scenario::AfterInput{behind, {}}, scenario::Resume{pause->nodes});
      } else if (at.has_value() && (behind != 0 || by_step)) {
        name = "fault " + std::to_string(++named_faults_);
        AddBehind(*at, behind, scenario::EndRule{name});
      } else if (at.has_value()) {
        span = *at - began.since;
      }
      AddBehindAs(together.sequence, began.since, began.input,
                  scenario::Inject{std::move(fault), span, false});
      steps_.back().second.name = std::move(name);
    }
  }
}

scenario::Scenario ScenarioRecorder::Finish(const RunOutcome& outcome) {
  scenario::Scenario scenario = scenario::EmptyRecording();
  EndFaults(holding_.Clear(), std::nullopt, 0);
  for (Waiting& one : waiting_) {
    Add(one.since, scenario::AtTime{one.since},
        scenario::Invoke{one.client, std::move(one.operation), std::nullopt, one.to});
  }
  scenario.protocol = protocol_;
  const Json usual = *ParseJson(usual_config_);
  const Json config = *ParseJson(spec_.config);
  Json options = Json::object();
  for (const auto& [key, value] : config.items()) {
    if (usual.contains(key) && value == usual[key]) continue;
    if (key == "defect") {
      scenario.defect = value.get<std::string>();
    } else {
      options[key] = value;
    }
  }
  for (const auto& [part, usual_settings] : usual.items()) {
    if (!options.contains(part) || !HasDefectOfPart(usual, part)) continue;
    Json& settings = options[part];
    for (const auto& [key, value] : usual_settings.items()) {
      if (settings.contains(key) && settings[key] == value) settings.erase(key);
    }
    if (scenario.defect.empty() && settings.contains("defect")) {
      scenario.defect = part + "." + settings["defect"].get<std::string>();
      settings.erase("defect");
    }
    if (settings.empty()) options.erase(part);
  }
  scenario.options = JsonLine(options);
  scenario.replicas = spec_.replicas;
  scenario.clients = spec_.clients;
  scenario.groups = spec_.groups;
  const RunSettings& settings = spec_.settings;
  scenario.latency_min = settings.network.latency_min;
  scenario.latency_max = settings.network.latency_max;
  scenario.network_salt = settings.network.salt;
  if (settings.network.ordered || network_ == Network::kOrdered) {
    scenario.ordered = settings.network.ordered;
  }
  if (settings.network.ordered && has_object_store_)
    scenario.connection_per_call = settings.network.connection_per_call;
  scenario.entropy_salt = settings.entropy_salt;
  scenario.clock_offset_max = settings.clock_offset_max;
  scenario.disk_latency = settings.disk_latency;
  scenario.liveness_bound = settings.liveness_bound;
  scenario.manual_timers = settings.manual_timers;
  scenario.served = settings.served;
  scenario.first_version = settings.version;
  scenario.byzantine = {settings.byzantine.replicas, settings.byzantine.twins, outcome.lies};
  scenario.saboteur = settings.sabotage;
  scenario.disable = spec_.disabled;
  scenario.guarantees = settings.stated_guarantees();
  scenario.knobs = spec_.knobs;
  scenario.disks = spec_.disks;
  std::stable_sort(steps_.begin(), steps_.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  // A hunt's run may end before a replica restarts, for which `settle` would wait.
  const bool ends_before_restart = std::ranges::any_of(steps_, [&](const auto& timed) {
    const auto* crash = std::get_if<scenario::Crash>(&timed.second.action);
    return crash != nullptr && !crash->node.is_client() &&
           timed.first.first + crash->span.value_or(Duration()) > outcome.end;
  });
  for (auto& [when, step] : steps_) scenario.steps.push_back(std::move(step));

  const auto append = [&scenario](scenario::Action action) {
    scenario.steps.push_back({"", "", scenario::InOrder{}, std::move(action)});
  };
  const bool violated = outcome.violation.has_value();
  const bool of_liveness = violated && IsOfLiveness(outcome.violation->invariant);
  // The file keeps its exam when somebody changes it to expect a pass.
  if (is_examined_) {
    scenario.exam = settings.exam;
  } else if (of_liveness && settings.exam.timeouts > 0) {
    scenario.exam = {kTimeoutsOfRest, settings.exam.operations};
  }
  const bool no_progress = violated && outcome.violation->invariant == kProgressName;
  const bool settles = (!violated && outcome.ending != Ending::kBrief &&
                        outcome.ending != Ending::kExcused && !ends_before_restart) ||
                       of_liveness || is_examined_;
  if (!settles || (no_progress && !is_examined_)) {
    // The run has ended before these clients began their operation after healing. Without a later
    // one they would retry the earlier one in the scenario, and sooner.
    for (const auto& [client, latest] : latest_) {
      if (!latest.is_given_up) continue;
      scenario.steps.push_back({"", "", scenario::AtTime{outcome.end + Microseconds(2)},
                                scenario::Invoke{client, latest.operation, std::nullopt, {}}});
    }
  }
  // The run of a scenario may end without healing.
  const Time end = settles ? healed_at_.value_or(outcome.end) : outcome.end;
  append(scenario::Run{end + Microseconds(1) - Time()});
  if (settles) append(scenario::Settle{});
  if (violated) scenario.expect.violation = outcome.violation->invariant;
  if (settings.demand_progress && no_progress) {
    scenario.expect.no_progress_within = settings.liveness_bound;
  }
  scenario.expect.progress = settings.demand_progress && !violated;
  return scenario;
}

}  // namespace stampede
