#include "stampede/replay/driver/continued_runs.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/process/check.h"
#include "stampede/replay/driver/driver_history.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/scenarios/internal/continuation.h"
#include "stampede/sim/adversaries/paced_adversary.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/engine/count_runs.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// The strategies that can begin in the middle of a run, with their shares of a hundred runs.
constexpr std::pair<Strategy, std::uint64_t> kContinuingStrategies[] = {
    {Strategy::kWalks, 50},  {Strategy::kQuorums, 20}, {Strategy::kSprints, 10},
    {Strategy::kTwists, 10}, {Strategy::kSwarm, 5},    {Strategy::kPriorities, 5}};

class ContinuedWorker final : public RunWorker, public HistorySource {
 public:
  ContinuedWorker(const SeededRuns& runs, RunTotals of_no_run)
      : runs_(runs), totals_(std::move(of_no_run)) {}

  RunOutcome Run(std::uint64_t seed) override {
    run_.reset();
    auto run = runs_.protocol().Begin(
        runs_.SpecOf(seed), {seed, runs_.AdversaryOf(seed), runs_.NewDriver(), nullptr}, "");
    STAMPEDE_CHECK(run.ok(), "the run of a seed can be run");
    run_ = *std::move(run);
    RunOutcome outcome = run_->Finish();
    CountRun(*run_, outcome, totals_);
    return outcome;
  }
  const RunTotals& totals() const override { return totals_; }
  std::uint64_t StateFingerprint() const override {
    return run_->world().nodes().StateFingerprint();
  }
  std::optional<ModelledHistory> LatestHistory() const override { return HistoryForChecker(*run_); }

 private:
  const SeededRuns& runs_;
  RunTotals totals_;
  std::unique_ptr<CheckedRun> run_;
};

class ContinuedRuns final : public SeededRuns {
 public:
  // The ordinary runs of a strategy. They lend their operations, lengths and kinds of faults.
  struct Model {
    std::unique_ptr<SeededRuns> runs;
    std::uint64_t share = 0;
  };

  ContinuedRuns(const scenario::Scenario& start, RunSpec spec, std::vector<Model> models,
                bool exact_events)
      : start_(std::make_shared<const scenario::Scenario>(start)),
        spec_(std::move(spec)),
        models_(std::move(models)),
        exact_events_(exact_events) {}

  std::unique_ptr<RunWorker> NewWorker() const override {
    return std::make_unique<ContinuedWorker>(*this, models_[0].runs->NewWorker()->totals());
  }
  // Nothing that is drawn here shows before the scenario's end.
  RunSpec SpecOf(std::uint64_t seed) const override {
    const RunSettings drawn = ModelOf(seed).SpecOf(seed).settings;
    RunSpec spec = spec_;
    RunSettings& settings = spec.settings;
    if (!start_->workload.has_value()) {
      settings.workload = drawn.workload;
      settings.workload.scripted = spec_.settings.workload.scripted;
      settings.workload.goes_on = true;
    }
    settings.faults = drawn.faults;
    settings.calm_events = drawn.calm_events;
    settings.guess_roles = drawn.guess_roles;
    settings.insist = true;
    settings.insist_on_key = drawn.insist_on_key;
    settings.exam = drawn.exam;
    return spec;
  }
  std::unique_ptr<Adversary> AdversaryOf(std::uint64_t seed) const override {
    const Vocabulary words = protocol().vocabulary();
    const Strategy strategy = StrategyOf(seed);
    auto adversary = std::make_unique<ContinuedAdversary>(
        start_->manual_delivery,
        RunsAreSlow(words) ? std::make_unique<PacedAdversary>(strategy)
                           : NewAdversary(strategy, words.roles),
        !IsTimeless(strategy));
    SwarmShape shape = protocol().ShapeOf(SpecOf(seed));
    shape.fault_events = ModelOf(seed).SpecOf(seed).settings.fault_events;
    shape.exact_events = exact_events_;
    adversary->Start(seed, shape);
    return adversary;
  }
  std::unique_ptr<RunDriver> NewDriver() const override {
    return std::make_unique<ContinuingDriver>(
        ScenarioDriver(start_, protocol().vocabulary(), false));
  }
  Strategy StrategyOf(std::uint64_t seed) const override { return ModelOf(seed).StrategyOf(seed); }
  const ProtocolDriver& protocol() const override { return models_[0].runs->protocol(); }
  // A scenario has no bounds on leaders unless it asks for them, and that is nobody's choice.
  std::vector<std::string> disabled() const override { return start_->disable; }
  bool mix_matters() const override { return models_[0].runs->mix_matters(); }

 private:
  const SeededRuns& ModelOf(std::uint64_t seed) const {
    std::uint64_t all = 0;
    for (const Model& model : models_) all += model.share;
    std::uint64_t place = Below(SubKey(seed, "strategy after a scenario"), all);
    const Model* model = models_.data();
    for (; place >= model->share; ++model) place -= model->share;
    return *model->runs;
  }

  const std::shared_ptr<const scenario::Scenario> start_;
  const RunSpec spec_;
  const std::vector<Model> models_;
  const bool exact_events_;
};

absl::Status CheckThatScenarioDecides(const RunChoices& choices) {
  const RunChoices usual;
  const std::pair<bool, const char*> given[] = {
      {choices.exact_replicas || choices.replicas != usual.replicas, "--replicas"},
      {!choices.groups.empty(), "--groups"},
      {!choices.settings.empty(), "--set"},
      {!choices.knobs.empty() || !choices.no_knobs.empty(), "--knobs"},
      {choices.sabotage != usual.sabotage, "--saboteur"},
      {choices.beyond_fault_model, "--beyond-fault-model"},
      {choices.profile.latency.has_value(), "--latency"},
      {choices.profile.ordered, "--ordered"},
      {choices.workload.per_second != 0, "--rate"}};
  for (const auto& [is_given, option] : given) {
    if (is_given)
      return absl::InvalidArgumentError(std::string(option) +
                                        ": the scenario decides that, so change it there");
  }
  return absl::OkStatus();
}

// The invariant that clients violate without any fault if replicas start from these disks.
std::string ViolatedWithoutFaults(const ProtocolDriver& protocol, scenario::Scenario probe,
                                  std::string disks, std::uint64_t salt) {
  probe.disks = std::move(disks);
  probe.defect.clear();
  probe.manual_delivery = probe.manual_timers = probe.served = false;
  probe.workload = {
      .think_min = {}, .think_max = Milliseconds(100), .salt = salt, .interval = {}, .mix = {}};
  probe.steps = {{"", "", scenario::InOrder{}, scenario::Run{Seconds(1)}},
                 {"", "", scenario::InOrder{}, scenario::Settle{}}};
  const auto played = protocol.RunScenario(probe, false, {});
  return played.ok() && played->run.violation.has_value() ? played->run.violation->invariant : "";
}

// Checks of answers take the system for empty at first. Where the scenario's disks alone make one
// fail, it cannot judge, and the summary names it.
void DisableChecksThatDisksMislead(const ProtocolDriver& protocol, scenario::Scenario& start) {
  constexpr std::uint64_t kProbes = 16;
  std::vector<std::string_view> judges = protocol.judges();
  judges.emplace_back("convergence");
  for (std::uint64_t salt = 0; salt < kProbes && !start.disks.empty(); ++salt) {
    std::string name = ViolatedWithoutFaults(protocol, start, start.disks, salt);
    if (std::ranges::count(judges, name) > 0 &&
        ViolatedWithoutFaults(protocol, start, "", salt) != name)
      start.disable.push_back(std::move(name));
  }
}

// A hunt takes the place of the scenario's ending, so a response that has not come by then may be
// another one. Returns whether the scenario has changed.
bool ForgetLateAnswers(const ScenarioResult& played, scenario::Scenario& start) {
  bool has_changed = false;
  for (std::size_t i = 0; i < start.steps.size(); ++i) {
    auto* invoke = std::get_if<scenario::Invoke>(&start.steps[i].action);
    if (invoke != nullptr && !played.checked.contains(i))
      has_changed |= std::exchange(invoke->answers, std::nullopt).has_value();
  }
  return has_changed;
}

}  // namespace

absl::StatusOr<scenario::Scenario> StartOfHunt(const ProtocolDriver& protocol,
                                               const scenario::Scenario& scenario,
                                               const RunChoices& choices) {
  if (auto status = CheckThatScenarioDecides(choices); !status.ok()) return status;
  if (scenario.random.has_value())
    return absl::InvalidArgumentError(
        R"(a hunt cannot start from a scenario with "random": start from its trace)");
  scenario::Scenario start = BeforeHealing(scenario);
  if (!choices.defect.empty()) start.defect = choices.defect == "none" ? "" : choices.defect;
  start.disable.insert(start.disable.end(), choices.disable.begin(), choices.disable.end());
  start.guarantees =
      start.guarantees.With({Guarantees::Of(choices.guarantees), Guarantees::Of(choices.waives)});
  const bool has_chosen = choices.clients != RunChoices().clients;
  if (has_chosen && (choices.clients.size() != 1 || choices.clients[0] < start.clients)) {
    return absl::InvalidArgumentError("--clients: give one number, at least the " +
                                      std::to_string(start.clients) + " of the scenario");
  }
  if (has_chosen) start.clients = choices.clients[0];
  DisableChecksThatDisksMislead(protocol, start);
  auto played = protocol.RunScenario(start, false, {});
  if (played.ok() && ForgetLateAnswers(*played, start))
    played = protocol.RunScenario(start, false, {});
  if (!played.ok()) return played.status();
  if (!played->stuck.empty())
    return absl::InvalidArgumentError("the scenario does not run to completion: " +
                                      Disagreement({}, *played));
  // One client shows little. More join it if they do nothing but boot during the scenario.
  constexpr std::uint16_t kEnoughClients = 3;
  if (has_chosen || !protocol.has_clients() || start.clients >= kEnoughClients) return start;
  scenario::Scenario with_more = start;
  with_more.clients = kEnoughClients;
  const auto again = protocol.RunScenario(with_more, false, {});
  const bool is_alike = again.ok() && again->stuck.empty() && again->run.end == played->run.end &&
                        again->run.steps == played->run.steps + kEnoughClients - start.clients;
  return is_alike ? with_more : start;
}

absl::StatusOr<std::unique_ptr<SeededRuns>> OpenContinued(const ProtocolDriver& protocol,
                                                          const scenario::Scenario& start,
                                                          const RunChoices& choices) {
  auto spec = SpecOfScenario(protocol, start);
  if (!spec.ok()) return spec.status();
  // A walk sets all faults of nodes and links itself.
  const bool has_lasting = std::ranges::any_of(start.steps, [](const scenario::Step& step) {
    const auto* inject = std::get_if<scenario::Inject>(&step.action);
    return inject != nullptr && inject->lasts;
  });
  std::vector<ContinuedRuns::Model> models;
  std::string possible;
  absl::Status refused;
  for (const auto& [strategy, share] : kContinuingStrategies) {
    if (RunsAreSlow(protocol.vocabulary()) ? !PacedAdversary::Supports(strategy)
                                           : IsTimeless(strategy) && has_lasting)
      continue;
    possible += (possible.empty() ? "" : ", ") + std::string(DisplayName(strategy));
    RunChoices own = choices;
    own.defect.clear();
    own.strategy = strategy;
    if (choices.strategy.value_or(strategy) != strategy) continue;
    auto runs = protocol.Open(own);
    refused = runs.status();
    if (runs.ok()) models.push_back({*std::move(runs), share});
  }
  if (!models.empty())
    return std::make_unique<ContinuedRuns>(start, *std::move(spec), std::move(models),
                                           choices.exact_events);
  if (!refused.ok()) return refused;
  return absl::InvalidArgumentError("--strategy: only these can continue from this scenario: " +
                                    possible);
}

}  // namespace stampede::internal
