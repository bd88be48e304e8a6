// The last stage of a saved test's search. It ignores the steps, so no edit can mislead it.
//
// The file does not say which faults and operations its hunt had switched off, and correct code may
// rely on their absence. So this hunt has only the types that the steps have.
#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "stampede/replay/driver/described_protocol.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/regression/search.h"
#include "stampede/replay/scenario_recorder.h"
#include "stampede/replay/shrink/guard.h"
#include "stampede/sim/adversaries/paced_adversary.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

FaultChoice FaultChoiceOf(const scenario::Scenario& saved, const Vocabulary& vocabulary) {
  FaultStrengths faults = FaultsOf(saved);
  FaultChoice choice;
  choice.DrawOnly(FaultTypesOf(saved, vocabulary));
  choice.clocks.offset = saved.clock_offset_max;
  choice.clocks.jump = saved.finding->max_jump;
  choice.clocks.drift_per_million = static_cast<std::uint32_t>(
      std::min<std::int64_t>(std::max(faults["fast clock"], faults["slow clock"]), kMillion));
  return choice;
}

// Whether an operation such as "put x 1" or {"type": "put"} has this type.
bool NamesOperationType(const std::string& operation, const std::string& type) {
  const std::string text = absl::AsciiStrToLower(operation);
  const std::string quoted = '"' + absl::AsciiStrToLower(type);
  return text.starts_with(quoted + ' ') || text.find(quoted + '"') != std::string::npos;
}

// The types, among `all`, that the scenario is known to use. Returns all if its operations do not
// say.
std::vector<OperationWeight> OperationTypesOf(const scenario::Scenario& saved,
                                              std::vector<OperationWeight> all) {
  if (saved.workload.has_value()) return saved.workload->mix.empty() ? all : saved.workload->mix;
  const ExamOptions exam = ExamOf(saved);
  if (exam.timeouts > 0 && exam.operations.empty()) return all;
  std::set<std::string> used(exam.operations.begin(), exam.operations.end());
  for (const scenario::Step& step : saved.steps) {
    const auto* invoke = std::get_if<scenario::Invoke>(&step.action);
    if (invoke == nullptr || exam.timeouts > 0) continue;
    const auto type = std::ranges::find_if(all, [&](const OperationWeight& one) {
      return NamesOperationType(invoke->operation, one.kind);
    });
    if (type == all.end()) return all;
    used.insert(type->kind);
  }
  std::erase_if(all, [&](const OperationWeight& one) { return !used.contains(one.kind); });
  return all;
}

std::vector<OperationWeight> AllOperationTypes(const ProtocolDriver& protocol,
                                               const RunSpec& spec) {
  std::vector<OperationWeight> all;
  const auto* described = dynamic_cast<const DescribedProtocol*>(&protocol);
  if (described == nullptr) return all;
  const auto options = described->OptionsOf(spec, "").value();
  for (const std::string_view type : options->facts().operation_kinds)
    all.push_back({std::string(type), 1});
  return all;
}

std::uint64_t SeedOfShortHunt(std::uint64_t number) {
  return PortfolioSeed(Draw(SubKey(0, "short hunt"), number), number);
}

}  // namespace

absl::StatusOr<ShortHunt> ShortHunt::Open(const ProtocolDriver& protocol,
                                          const scenario::Scenario& saved) {
  if (!saved.disks.empty())
    return absl::UnavailableError("the replicas do not start with empty disks");
  RunChoices choices = ChoicesOfFile(saved);
  choices.settings.clear();  // SpecOf() takes the whole configuration from the scenario
  choices.clients = {std::max<std::uint16_t>(saved.clients, 1)};
  choices.profile.faults = FaultChoiceOf(saved, protocol.vocabulary());
  ShortHunt hunt;
  hunt.saved_ = &saved;
  hunt.cluster_ = SpecOfScenario(protocol, saved).value();
  // A hunt draws a network that is slower than the timeouts only if the latency is not fixed.
  if (const SwarmShape shape = protocol.ShapeOf(hunt.cluster_);
      shape.budget.adaptive_timeouts && saved.latency_max >= shape.timeout) {
    choices.profile.latency.reset();
    std::erase(choices.profile.faults.off, FaultKind::kLastingSlowNode);
  }
  if (const auto all = AllOperationTypes(protocol, hunt.cluster_); all.size() > 1) {
    const auto used = OperationTypesOf(saved, all);
    if (used.empty()) hunt.cluster_.clients = 0;
    if (!used.empty() && used != all) choices.workload = {WorkloadChoice::Mix::kFixed, used};
  }
  auto ordinary = protocol.Open(choices);
  if (!ordinary.ok()) {  // this number of replicas may need the scenario's settings
    choices.replicas = RunChoices().replicas;
    choices.exact_replicas = false;
    ordinary = protocol.Open(choices);
  }
  if (!ordinary.ok()) return ordinary.status();
  hunt.cluster_.settings.liveness_bound =
      std::max(hunt.cluster_.settings.liveness_bound, protocol.LivenessBoundOf(hunt.cluster_));
  hunt.ordinary_ = *std::move(ordinary);
  const auto run =
      protocol.Begin(hunt.SpecOf(1), {0, std::make_unique<QuietAdversary>(), nullptr, nullptr}, "");
  if (!run.ok()) return run.status();
  return hunt;
}

RunSpec ShortHunt::SpecOf(std::uint64_t number) const {
  RunSpec drawn = ordinary_->SpecOf(SeedOfShortHunt(number));
  RunSpec spec = cluster_;
  if (spec.clients > 0 || !drawn.settings.workload.scripted.empty()) spec.clients = drawn.clients;
  RunSettings& settings = spec.settings = std::move(drawn.settings);
  settings.liveness_bound = cluster_.settings.liveness_bound;
  settings.network.ordered = cluster_.settings.network.ordered;
  settings.sabotage = cluster_.settings.sabotage;
  settings.guarantees = cluster_.settings.guarantees;
  settings.waives = cluster_.settings.waives;
  settings.version = cluster_.settings.version;
  settings.last_version = 0;
  const std::uint16_t identities = cluster_.settings.byzantine.WithoutTwins(cluster_.replicas);
  settings.byzantine =
      DrawByzantine(settings.entropy_salt, identities, cluster_.settings.byzantine.replicas.size(),
                    settings.faults, ordinary_->protocol().has_lie_hook());
  spec.replicas = settings.byzantine.WithTwins(identities);
  // Binaries get few runs, so each has the faults that other hunts have only in some.
  for (const FaultRow& row : kFaultTable) {
    using enum FaultNeeds;
    const bool is_of_binaries =
        row.needs == kThreads || row.needs == kActions || row.needs == kServers;
    if (is_of_binaries && !IsLasting(row.kind) && settings.faults.Allows(row.kind))
      settings.faults.SetRate({row.kind, kMillion});
  }
  if (settings.faults.Allows(FaultKind::kKill) && !FaultsOf(*saved_).contains("nothing"))
    settings.faults.SetRate({FaultKind::kKill, kMillion});
  return spec;
}

RunOutcome ShortHunt::Execute(std::uint64_t number, const RunSpec& spec,
                              RunObserver* observer) const {
  const ProtocolDriver& protocol = ordinary_->protocol();
  const Vocabulary vocabulary = protocol.vocabulary();
  const std::uint64_t seed = SeedOfShortHunt(number);
  const Strategy strategy = ordinary_->StrategyOf(seed);
  std::unique_ptr<SeededAdversary> adversary = RunsAreSlow(vocabulary)
                                                   ? std::make_unique<PacedAdversary>(strategy)
                                                   : NewAdversary(strategy, vocabulary.roles);
  adversary->Start(seed, protocol.ShapeOf(spec));
  return protocol.Begin(spec, {0, std::move(adversary), nullptr, observer}, "").value()->Finish();
}

RunOutcome ShortHunt::Run(std::uint64_t number) const {
  return Execute(number, SpecOf(number), nullptr);
}

scenario::Scenario ShortHunt::Record(std::uint64_t number) const {
  const ProtocolDriver& protocol = ordinary_->protocol();
  const RunSpec spec = SpecOf(number);
  ScenarioRecorder recorder(spec, protocol.name(), protocol.usual_config(), protocol.network(),
                            HasObjectStore(protocol.vocabulary().roles));
  scenario::Scenario run = recorder.Finish(Execute(number, spec, &recorder));
  run.exam = ExamOf(run);
  run.expect = {};
  run.bounds_on_leaders = saved_->bounds_on_leaders;
  run.flexible.emplace();
  return run;
}

}  // namespace stampede::internal
