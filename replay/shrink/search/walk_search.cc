#include "stampede/replay/shrink/search/walk_search.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <tuple>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/scenario_recorder.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// `like` with each number of replicas that its settings allow, up to its own.
std::vector<RunSpec> SmallSpecs(const ProtocolDriver& protocol, const scenario::Scenario& like,
                                std::uint16_t min_replicas, const ShrinkGuard& guard) {
  std::vector<RunSpec> specs;
  const auto add = [&](std::uint16_t replicas) {
    scenario::Scenario small = like;
    small.steps.clear();
    small.replicas = replicas;
    auto spec = SpecOfScenario(protocol, small);
    if (!spec.ok() || !guard.AdmitsSetup(small)) return;
    if (!protocol.Begin(*spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr}, "").ok())
      return;
    specs.push_back(*std::move(spec));
  };
  for (std::uint16_t replicas = min_replicas; replicas < like.replicas && like.groups[0] == 0;
       ++replicas) {
    add(replicas);
  }
  add(like.replicas);
  return specs;
}

// `kinds`, and those of `others` that the guard has.
FaultChoice FaultsToDraw(const ShrinkGuard& guard, std::vector<FaultKind> kinds,
                         const std::vector<FaultKind>& others) {
  for (const FaultKind kind : others) {
    if (guard.Has(std::string(EnumName(kind)))) kinds.push_back(kind);
  }
  if (guard.Has("restart")) kinds.push_back(FaultKind::kTargetedCrash);
  FaultChoice faults;
  faults.DrawOnly(kinds);
  if (guard.Has("kill") && !guard.Has("nothing")) faults.SetRate({FaultKind::kKill, kMillion});
  return faults;
}

std::uint16_t FewClients(const RunSpec& spec, const ShrinkGuard& guard, std::uint64_t most) {
  const std::vector<std::uint16_t>& chosen = guard.choices().clients;
  const auto few = static_cast<std::uint16_t>(std::min<std::uint64_t>(spec.clients, most));
  return std::ranges::count(chosen, few) > 0 ? few : spec.clients;
}

// Keeps the network's order, the protocol's settings and the user's mix of operations.
RunSpec SpecOfWalk(RunSpec spec, const ShrinkGuard& guard, std::uint64_t number) {
  using enum FaultKind;
  RunSettings settings;
  settings.workload.mix = guard.choices().workload.weights;
  settings.network.ordered = spec.settings.network.ordered;
  settings.sabotage = spec.settings.sabotage;
  settings.version = spec.settings.version;
  settings.byzantine = spec.settings.byzantine;
  settings.workload.think_min = settings.workload.think_max = Milliseconds(50);
  settings.workload.salt = Draw(number, 1);
  settings.entropy_salt = number % 8;
  settings.disk_latency = Microseconds(4);
  settings.calm_events = 16;
  settings.guess_roles = spec.settings.guess_roles;
  // The first five only decide the order of events, and leave no step in a schedule.
  settings.faults =
      FaultsToDraw(guard, {kDrop, kDelay, kReorder, kHold, kClockJump},
                   {kDuplicate, kRestart, kClientCrash, kKill, kGarbage, kRot, kUpgrade});
  spec.settings = std::move(settings);
  spec.clients = FewClients(spec, guard, 2 + number / 2 % 2);
  return spec;
}

// Without jitter, a step that the shrinker removes renames few later messages.
RunSpec SpecOfSprint(RunSpec spec, const ShrinkGuard& guard, std::uint64_t number) {
  using enum FaultKind;
  spec = SpecOfWalk(std::move(spec), guard, number);
  RunSettings& settings = spec.settings;
  const Duration least = settings.network.latency_min;
  const LatencyRange latency = guard.choices().profile.latency.value_or(LatencyRange{least, least});
  settings.network.latency_min = latency.min;
  settings.network.latency_max = latency.max;
  settings.workload.think_min = Duration();
  settings.workload.think_max = Milliseconds(20);
  settings.disk_latency = RunSettings().disk_latency;
  settings.fault_events = 300;
  settings.calm_events = 64;
  settings.faults =
      FaultsToDraw(guard, {},
                   {kRestart, kKill, kGarbage, kRot, kSyncErrors, kReadErrors, kShortWrites,
                    kFullDisk, kUpgrade, kStoreErrorsBefore, kStoreErrorsAfter, kStoreThrottling,
                    kStoreStaleLists, kStoreShortPages, kStoreEmptyPages, kStoreConflicts});
  spec.clients = FewClients(spec, guard, 1 + number / 2 % 2);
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
                                       const scenario::Scenario& like, std::uint16_t min_replicas,
                                       const ShrinkGuard& guard, const RunFilter& filter,
                                       std::size_t most, const std::function<bool()>& stop) {
  std::vector<RunSpec> specs = SmallSpecs(protocol, like, min_replicas, guard);
  if (specs.empty() || !like.disks.empty()) return {};
  std::vector<SwarmShape> shapes;
  for (RunSpec& spec : specs) {
    spec.settings.guess_roles = !protocol.vocabulary().summarizes;
    shapes.push_back(protocol.ShapeOf(spec));
  }
  if (strategy == Strategy::kSprints && !shapes[0].files) return {};
  // Small clusters get most runs. After a hit, no run has more than that one.
  std::size_t sizes = specs.size();
  std::vector<std::size_t> size_of_run;
  const auto which = [&](std::uint64_t number) { return size_of_run[number]; };
  const auto spec_of = [&](std::uint64_t number) {
    return strategy == Strategy::kWalks ? SpecOfWalk(specs[which(number)], guard, number)
                                        : SpecOfSprint(specs[which(number)], guard, number);
  };
  const auto walk = [&](std::uint64_t number, RunObserver* observer) {
    RunOutcome outcome;
    guard.Inspect([&] {
      outcome =
          MakeRun(protocol, spec_of(number), shapes[which(number)], strategy, number, observer);
    });
    return outcome;
  };
  std::vector<std::tuple<std::size_t, std::uint64_t, std::uint64_t>> hits;  // size, steps, number
  for (std::uint64_t number = 0; (sizes > 1 || hits.size() < 8 * most) && !stop(); ++number) {
    size_of_run.push_back(Draw(number, 2) %
                          (number % 2 == 0 ? std::min<std::size_t>(sizes, 2) : sizes));
    const RunOutcome outcome = walk(number, nullptr);
    if (!filter(outcome)) continue;
    hits.emplace_back(which(number), outcome.steps, number);
    sizes = which(number) + 1;
  }
  std::sort(hits.begin(), hits.end());
  hits.resize(std::min(hits.size(), most));
  std::vector<scenario::Scenario> found;
  for (const auto& [size, steps, number] : hits) {
    ScenarioRecorder recorder(spec_of(number), protocol.name(), protocol.usual_config(),
                              protocol.network(), HasObjectStore(protocol.vocabulary().roles));
    found.push_back(recorder.Finish(walk(number, &recorder)));
    found.back().title = like.title;
    found.back().why = like.why;
    found.back().options = like.options;  // a file may spell them otherwise
    found.back().defect = like.defect;
    found.back().disable = like.disable;
  }
  return found;
}

}  // namespace

std::vector<scenario::Scenario> FindByWalks(const ProtocolDriver& protocol,
                                            const scenario::Scenario& like,
                                            std::uint16_t min_replicas, const ShrinkGuard& guard,
                                            const RunFilter& filter, std::size_t most,
                                            const std::function<bool()>& stop) {
  return FindBy(Strategy::kWalks, protocol, like, min_replicas, guard, filter, most, stop);
}

std::vector<scenario::Scenario> FindBySprints(const ProtocolDriver& protocol,
                                              const scenario::Scenario& like,
                                              std::uint16_t min_replicas, const ShrinkGuard& guard,
                                              const RunFilter& filter, std::size_t most,
                                              const std::function<bool()>& stop) {
  return FindBy(Strategy::kSprints, protocol, like, min_replicas, guard, filter, most, stop);
}

}  // namespace stampede
