#include "stampede/replay/shrink/walk_search.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/scenario_recorder.h"
#include "stampede/sim/adversaries/strategy.h"

namespace stampede {
namespace {

// `like` with as few replicas as its settings allow, and as it is.
std::vector<RunSpec> SmallSpecs(const ProtocolDriver& protocol, const scenario::Scenario& like) {
  constexpr std::uint16_t kFewest = 3;
  std::vector<RunSpec> specs;
  const auto add = [&](std::uint16_t replicas) {
    scenario::Scenario small = like;
    small.steps.clear();
    small.replicas = replicas;
    auto spec = SpecOfScenario(protocol, small);
    if (!spec.ok()) return false;
    if (!protocol.Begin(*spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr}, "").ok())
      return false;
    specs.push_back(*std::move(spec));
    return true;
  };
  for (std::uint16_t replicas = kFewest; replicas < like.replicas && like.groups[0] == 0;
       ++replicas) {
    if (add(replicas)) break;
  }
  add(like.replicas);
  return specs;
}

// Keeps the network's order and the protocol's settings.
RunSpec SpecOfWalk(RunSpec spec, std::uint64_t number) {
  RunSettings settings;
  settings.network.ordered = spec.settings.network.ordered;
  settings.sabotage = spec.settings.sabotage;
  settings.workload.think_min = settings.workload.think_max = Milliseconds(50);
  settings.workload.salt = Draw(number, 1);
  settings.entropy_salt = number % 8;
  settings.disk_latency = Microseconds(4);
  settings.calm_events = 16;
  settings.guess_roles = spec.settings.guess_roles;
  // Schedules have no stalled disks.
  settings.faults.SwitchOff({FaultKind::kFullDisk});
  spec.settings = std::move(settings);
  spec.clients = std::min<std::uint16_t>(spec.clients, 2 + number / 2 % 2);
  return spec;
}

std::vector<FaultKind> StorageFaultsOf(const scenario::Scenario& like) {
  using enum FaultKind;
  std::vector<FaultKind> kinds = {kRestart, kTargetedCrash};
  for (const scenario::Step& step : like.steps) {
    if (const auto* crash = std::get_if<scenario::Crash>(&step.action)) {
      if (crash->loss == DiskLoss::kKilled) kinds.push_back(kKill);
      if (crash->loss == DiskLoss::kGarbled) kinds.push_back(kGarbage);
      if (crash->loss == DiskLoss::kRotten || crash->loss == DiskLoss::kMisdirected)
        kinds.push_back(kRot);
    } else if (const auto* inject = std::get_if<scenario::Inject>(&step.action)) {
      if (std::holds_alternative<fault::SyncErrors>(inject->fault)) kinds.push_back(kSyncErrors);
      if (std::holds_alternative<fault::ReadErrors>(inject->fault)) kinds.push_back(kReadErrors);
      if (std::holds_alternative<fault::ShortWrites>(inject->fault)) kinds.push_back(kShortWrites);
      if (std::holds_alternative<fault::FullDisk>(inject->fault)) kinds.push_back(kFullDisk);
    }
  }
  return kinds;
}

// Without jitter, a step that the shrinker removes renames few later messages.
RunSpec SpecOfSprint(RunSpec spec, const std::vector<FaultKind>& kinds, std::uint64_t number) {
  spec = SpecOfWalk(std::move(spec), number);
  RunSettings& settings = spec.settings;
  settings.network.latency_max = settings.network.latency_min;
  settings.workload.think_min = Duration();
  settings.workload.think_max = Milliseconds(20);
  settings.disk_latency = RunSettings().disk_latency;
  settings.fault_events = 300;
  settings.calm_events = 64;
  settings.faults = {};
  settings.faults.DrawOnly(kinds);
  spec.clients = std::min<std::uint16_t>(spec.clients, 1 + number / 2 % 2);
  return spec;
}

RunOutcome MakeRun(const ProtocolDriver& protocol, const RunSpec& spec, SwarmShape shape,
                   Strategy strategy, std::uint64_t number, RunObserver* observer) {
  shape.clients = spec.clients;
  shape.faults = spec.settings.faults;
  shape.brief = true;
  auto adversary = NewAdversary(strategy);
  adversary->Start(number, shape);
  const auto run = protocol.Begin(spec, {0, std::move(adversary), nullptr, observer}, "");
  return run.ok() ? (*run)->Finish() : RunOutcome();
}

std::vector<scenario::Scenario> FindBy(Strategy strategy, const ProtocolDriver& protocol,
                                       const scenario::Scenario& like, const std::string& signature,
                                       std::size_t most, const std::function<bool()>& stop) {
  std::vector<RunSpec> specs = SmallSpecs(protocol, like);
  if (specs.empty() || !like.disks.empty()) return {};
  std::vector<SwarmShape> shapes;
  for (RunSpec& spec : specs) {
    spec.settings.guess_roles = !protocol.vocabulary().summarizes;
    shapes.push_back(protocol.ShapeOf(spec));
  }
  if (strategy == Strategy::kSprints && !shapes[0].files) return {};
  const std::vector<FaultKind> kinds = StorageFaultsOf(like);
  // Three of four runs have the fewest replicas.
  const auto which = [&](std::uint64_t number) { return number % 4 == 3 ? specs.size() - 1 : 0; };
  const auto spec_of = [&](std::uint64_t number) {
    return strategy == Strategy::kWalks ? SpecOfWalk(specs[which(number)], number)
                                        : SpecOfSprint(specs[which(number)], kinds, number);
  };
  const auto walk = [&](std::uint64_t number, RunObserver* observer) {
    return MakeRun(protocol, spec_of(number), shapes[which(number)], strategy, number, observer);
  };
  std::vector<std::pair<std::uint64_t, std::uint64_t>> hits;  // steps and number
  for (std::uint64_t number = 0; hits.size() < 8 * most && !stop(); ++number) {
    const RunOutcome outcome = walk(number, nullptr);
    if (outcome.violation.has_value() && SignatureOf(*outcome.violation) == signature)
      hits.emplace_back(outcome.steps, number);
  }
  std::sort(hits.begin(), hits.end());
  hits.resize(std::min(hits.size(), most));
  std::vector<scenario::Scenario> found;
  for (const auto& [steps, number] : hits) {
    ScenarioRecorder recorder(spec_of(number), protocol.name(), protocol.usual_config(),
                              protocol.network());
    found.push_back(recorder.Finish(walk(number, &recorder)));
    found.back().title = like.title;
    found.back().why = like.why;
  }
  return found;
}

}  // namespace

std::vector<scenario::Scenario> FindByWalks(const ProtocolDriver& protocol,
                                            const scenario::Scenario& like,
                                            const std::string& signature, std::size_t most,
                                            const std::function<bool()>& stop) {
  return FindBy(Strategy::kWalks, protocol, like, signature, most, stop);
}

std::vector<scenario::Scenario> FindBySprints(const ProtocolDriver& protocol,
                                              const scenario::Scenario& like,
                                              const std::string& signature, std::size_t most,
                                              const std::function<bool()>& stop) {
  return FindBy(Strategy::kSprints, protocol, like, signature, most, stop);
}

}  // namespace stampede
