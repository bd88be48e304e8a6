// Records seeded runs, diagnoses nondeterminism and runs scenarios, for any protocol. Replay() is
// in replayer.cc, and Schedule() in schedule_reducer.cc.
#include "stampede/replay/driver/protocol_driver.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "stampede/core/process/check.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/time_text.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/driver/applicable_faults.h"
#include "stampede/replay/driver/driver_history.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/run_recorder.h"
#include "stampede/replay/same_finding.h"
#include "stampede/scenarios/internal/layout_json.h"
#include "stampede/scenarios/scenario_driver.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {

absl::StatusOr<std::optional<Strategy>> ChooseStrategy(const RunChoices& choices) {
  const FaultChoice& faults = choices.profile.faults;
  const bool of_swarm = !faults.rates.empty() || choices.beyond_fault_model;
  if (!choices.strategy.has_value()) return of_swarm ? Strategy::kSwarm : choices.strategy;
  const auto refuse = [&](const std::string& why) {
    return absl::InvalidArgumentError("the strategy '" +
                                      std::string(DisplayName(*choices.strategy)) + "' " + why);
  };
  if (of_swarm && choices.strategy != Strategy::kSwarm) {
    return refuse(
        "chooses its own faults: only the swarm strategy supports fault rates, and disks that lose "
        "or corrupt synced data");
  }
  if (const auto missing = MissingFor(*choices.strategy, faults))
    return refuse("needs the fault '" + std::string(EnumName(*missing)) + "', which is off");
  if (IsTimeless(*choices.strategy) &&
      (choices.profile.latency.has_value() || choices.workload.per_second != 0)) {
    return refuse("does not model time, so it supports neither a latency nor an operation rate");
  }
  return choices.strategy;
}

RunOutcome SeededRuns::Record(std::uint64_t seed, const RunOutputs& outputs) const {
  const RunSpec spec = SpecOf(seed);
  RunRecorder recorder(protocol(), spec, outputs,
                       {std::string(protocol().name()), seed,
                        std::string(EnumName(StrategyOf(seed))), outputs.command});
  auto run = protocol().Begin(spec, {seed, AdversaryOf(seed), NewDriver(), &recorder}, "");
  STAMPEDE_CHECK(run.ok(), "the run of a seed can be run");
  recorder.Attach(run->get());
  const RunOutcome outcome = (*run)->Finish();
  recorder.End(outcome);
  if (outputs.history != nullptr) *outputs.history = internal::HistoryText(**run);
  return outcome;
}

namespace {

// Collects each step as JSON, with its node's state after the step.
class StepCollector final : public RunObserver {
 public:
  void OnStep(const StepView& step) override {
    Json json = *ParseJson(StepText(step).TraceLine());
    json.erase("fingerprint");
    json["state"] = *ParseJson(StepText(step).State());
    steps.push_back(JsonLine(json));
  }
  std::vector<std::string> steps;
};

}  // namespace

std::vector<std::string> SeededRuns::StepTexts(std::uint64_t seed) const {
  StepCollector collector;
  auto run = protocol().Begin(SpecOf(seed), {seed, AdversaryOf(seed), NewDriver(), &collector}, "");
  STAMPEDE_CHECK(run.ok(), "the run of a seed can be run");
  (*run)->Finish();
  return std::move(collector.steps);
}

std::optional<RunDifference> SeededRuns::Diagnose(std::uint64_t seed) const {
  // A nondeterministic protocol may repeat a run by chance, so try many times.
  constexpr int kTries = 20;
  const std::vector<std::string> first = StepTexts(seed);
  for (int i = 0; i < kTries; ++i) {
    const std::vector<std::string> second = StepTexts(seed);
    for (std::size_t step = 0; step < std::max(first.size(), second.size()); ++step) {
      auto difference = DifferenceOfStep(step + 1, step < first.size() ? first[step] : "",
                                         step < second.size() ? second[step] : "");
      if (difference.has_value()) return difference;
    }
  }
  return std::nullopt;
}

std::vector<std::string> BoundsOnLeadersOf(const ProtocolDriver& protocol) {
  std::vector<std::string> names;
  for (const InvariantInfo& info : protocol.invariants()) {
    if (IsOfTime(info.name)) names.emplace_back(info.name);
  }
  return names;
}

namespace {

// Errors begin with a JSON pointer.
absl::StatusOr<RunSpec> MakeSpec(const ProtocolDriver& protocol,
                                 const scenario::Scenario& scenario) {
  RunSpec spec;
  spec.replicas = scenario.replicas;
  spec.clients = scenario.clients;
  spec.groups = scenario.groups;
  spec.settings = SettingsOf(scenario);
  if (!scenario.ordered.has_value()) {
    spec.settings.network.ordered = protocol.network() == Network::kOrdered;
  }
  spec.disabled = scenario.disable;
  const std::vector<std::string> bounds = BoundsOnLeadersOf(protocol);
  if (scenario.bounds_on_leaders && bounds.empty()) {
    return absl::InvalidArgumentError("/bounds_on_leaders: the protocol declares no " +
                                      internal::Hint("BoundsOfLeaders", "leader-election bounds"));
  }
  if (!scenario.bounds_on_leaders && std::ranges::count(bounds, scenario.expect.violation) == 0) {
    for (const std::string& name : bounds) {
      if (std::ranges::count(spec.disabled, name) == 0) spec.disabled.push_back(name);
    }
  }
  spec.knobs = scenario.knobs;
  spec.disks = scenario.disks;
  const auto options = ParseJson(scenario.options);
  if (!options.ok()) return options.status();
  const Json usual = *ParseJson(protocol.usual_config());  // a trace holds every field
  const auto [field, defect] = SettingOfDefect(usual, scenario.defect);
  Json::object_t merged;  // Json::update() would compare each key with all earlier ones
  for (const auto& [key, value] : usual.items())
    merged.emplace_back(key, options->contains(key) ? (*options)[key] : value);
  for (const auto& [key, value] : options->items()) {
    if (!usual.contains(key)) merged.emplace_back(key, value);
  }
  Json config = std::move(merged);
  // The reader refuses a part's settings that are no object.
  Json& owner = field == "defect" ? config : config[field.substr(0, field.find('.'))];
  if (!defect.empty() && owner.is_object()) owner["defect"] = defect;
  spec.config = JsonLine(config);
  if (auto status = ValidateSettings(spec.settings, spec.replicas, spec.clients); !status.ok()) {
    return absl::InvalidArgumentError("/cluster: " + std::string(status.message()));
  }
  if (scenario.liveness_bound == kLeastLivenessBound &&
      !scenario.expect.no_progress_within.has_value()) {
    spec.settings.liveness_bound = protocol.LivenessBoundOf(spec);
  }
  if (const auto& finding = scenario.finding) {
    // With longer timeouts, correct code needs longer than when the finding was saved.
    const bool is_chosen = finding->demands_progress || finding->is_beyond_fault_model;
    if (!is_chosen)
      spec.settings.liveness_bound =
          std::max(spec.settings.liveness_bound, protocol.LivenessBoundOf(spec));
    if (finding->demands_progress) spec.settings.liveness_bound = scenario.liveness_bound;
  }
  if (auto status = internal::CheckFaultsApply(scenario, protocol); !status.ok()) return status;
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    const auto* on = std::get_if<scenario::OnMessages>(&scenario.steps[i].action);
    if (on != nullptr && on->verb == scenario::OnMessages::Verb::kDuplicate &&
        spec.settings.network.ordered) {
      return absl::InvalidArgumentError(PointerOfStep(scenario, i) +
                                        "/duplicate: an ordered network cannot duplicate messages");
    }
    const auto* invoke = std::get_if<scenario::Invoke>(&scenario.steps[i].action);
    if (invoke == nullptr) continue;
    const std::string where = PointerOfStep(scenario, i) + "/invoke";
    if (auto status = protocol.CheckOperation(spec, invoke->operation, where); !status.ok()) {
      return status;
    }
    if (scenario.workload.has_value()) {
      return absl::InvalidArgumentError(where +
                                        ": with a \"workload\" the clients generate their own "
                                        "operations, so steps cannot invoke any");
    }
  }
  return spec;
}

}  // namespace

absl::StatusOr<RunSpec> SpecOfScenario(const ProtocolDriver& protocol,
                                       const scenario::Scenario& scenario) {
  auto spec = MakeSpec(protocol, scenario);
  if (!spec.ok()) return WithLine(spec.status(), scenario);
  return spec;
}

absl::StatusOr<std::unique_ptr<CheckedRun>> BeginScenario(
    const ProtocolDriver& protocol, const RunSpec& spec,
    const std::shared_ptr<const scenario::Scenario>& scenario, bool tolerant,
    RunObserver* observer) {
  AnyAdversary beneath;
  if (scenario->random.has_value()) {
    // Validate the spec first, because ShapeOf() requires a valid one.
    if (auto run = protocol.Begin(spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr},
                                  "/options");
        !run.ok()) {
      return WithLine(run.status(), *scenario);
    }
    auto swarm = NewAdversary(Strategy::kSwarm, protocol.vocabulary().roles);
    SwarmShape shape = protocol.ShapeOf(spec);
    shape.wall_clocks = false;  // stored scenarios rest on the draws of their seed
    swarm->Start(scenario->random->seed, shape);
    beneath = AnyAdversary(std::move(swarm));
  }
  auto adversary = AdversaryOf(*scenario, std::move(beneath));
  auto driver = std::make_unique<ScenarioDriver>(scenario, protocol.vocabulary(), tolerant);
  auto run =
      protocol.Begin(spec, {0, std::move(adversary), std::move(driver), observer}, "/options");
  if (!run.ok()) return WithLine(run.status(), *scenario);
  return run;
}

ScenarioResult ScenarioResultOf(CheckedRun& run) {
  return static_cast<ScenarioDriver*>(run.driver())->Result(run.outcome(), run);
}

std::string ShortenIfStuck(const ProtocolDriver& protocol,
                           const std::shared_ptr<const scenario::Scenario>& scenario,
                           RunSpec& spec) {
  const std::optional<Duration> bound =
      scenario->finding.has_value() ? scenario->finding->stuck_after : std::nullopt;
  if (!bound.has_value() || *bound <= Duration() || *bound >= spec.settings.liveness_bound ||
      RunsAreSlow(protocol.vocabulary()))
    return "";
  const auto violation_of = [&](const RunSpec& its) -> std::optional<Violation> {
    const auto run = BeginScenario(protocol, its, scenario, /*tolerant=*/false, nullptr);
    return run.ok() ? (*run)->Finish().violation : std::nullopt;
  };
  RunSpec shorter = spec;
  shorter.settings.liveness_bound = *bound;
  const std::optional<Violation> early = violation_of(shorter);
  if (!early.has_value() || !IsOfLiveness(early->invariant)) return "";
  const std::optional<Violation> late = violation_of(spec);
  if (!late.has_value() || SignatureOf(*late) != SignatureOf(*early)) return "";
  spec = std::move(shorter);
  return "the run is shown up to here, but it is still stuck at " + ShowDuration(late->at - Time());
}

absl::StatusOr<ScenarioResult> ProtocolDriver::RunScenario(const scenario::Scenario& scenario,
                                                           bool without_defect,
                                                           const RunOutputs& outputs) const {
  auto variant = std::make_shared<scenario::Scenario>(scenario);
  if (without_defect) variant->defect.clear();
  auto spec = SpecOfScenario(*this, *variant);
  if (!spec.ok()) return spec.status();
  const Duration whole_bound = spec->settings.liveness_bound;
  std::string of_whole_run = without_defect ? "" : ShortenIfStuck(*this, variant, *spec);
  std::unique_ptr<RunRecorder> recorder;
  if (outputs.trace != nullptr || outputs.story || outputs.scenario != nullptr ||
      outputs.observer != nullptr || outputs.on_step) {
    recorder = std::make_unique<RunRecorder>(
        *this, *spec, outputs, TraceOrigin{std::string(name()), 0, "scenario", outputs.command});
  }
  auto run = BeginScenario(*this, *spec, variant, without_defect, recorder.get());
  if (!run.ok()) return run.status();
  if (outputs.finds_ineffective_steps)
    static_cast<ScenarioDriver*>((*run)->driver())->FindIneffectiveSteps();
  if (recorder != nullptr) {
    recorder->Attach(run->get());
  } else if (outputs.until_step != RunOutputs().until_step) {
    while ((*run)->steps() < outputs.until_step && (*run)->Step()) {
    }
    (*run)->Interrupt();
  }
  (*run)->Finish();
  ScenarioResult result = ScenarioResultOf(**run);
  if (result.run.violation.has_value() && !of_whole_run.empty())
    result.run.violation->details.push_back(std::move(of_whole_run));
  // Commands alone repeat neither a step that checks, nor the whole wait of a stuck run.
  const bool is_shortened = spec->settings.liveness_bound != whole_bound;
  if (recorder != nullptr && (result.failed_step.has_value() || is_shortened)) {
    recorder->End(result, *variant, vocabulary());
  } else if (recorder != nullptr) {
    recorder->End(result.run);
  }
  if (outputs.scenario != nullptr && is_shortened) {
    // With the short bound, the recorded scenario would blame correct code.
    outputs.scenario->liveness_bound = whole_bound;
    if (auto& within = outputs.scenario->expect.no_progress_within) within = whole_bound;
  }
  if (outputs.history != nullptr) *outputs.history = internal::HistoryText(**run);
  return result;
}

}  // namespace stampede
