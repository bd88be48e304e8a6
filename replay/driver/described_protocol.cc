#include "stampede/replay/driver/described_protocol.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_split.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/suggest.h"
#include "stampede/invariants/internal/leader_watch.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/driver/driver_history.h"
#include "stampede/scenarios/internal/layout_json.h"
#include "stampede/sim/adversaries/paced_adversary.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/engine/any_swarm_worker.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

absl::Status DisableAll(const std::vector<std::string>& names, AnyDriverChecks& checks) {
  for (const std::string& name : names) {
    if (checks.Disable(name)) continue;
    std::vector<std::string_view> all;
    for (const InvariantInfo& info : checks.List()) all.push_back(info.name);
    return absl::InvalidArgumentError("there is no invariant '" + name + "' to disable" +
                                      Suggestion(name, all));
  }
  return absl::OkStatus();
}

// Sets the bit of the named knob. Returns an error for an unknown name.
absl::Status SwitchOnKnob(const std::string& name, ProtocolFacts::Names knobs,
                          std::uint64_t& bits) {
  const auto knob = std::ranges::find(knobs, name);
  if (knob == knobs.end()) {
    return absl::InvalidArgumentError(
        "there is no knob '" + name.substr(0, 64) + "'" +
        (knobs.empty() ? "; the protocol declares none" : Suggestion(name, knobs)));
  }
  bits |= std::uint64_t{1} << (knob - knobs.begin());
  return absl::OkStatus();
}

// Sets the knobs that are forced on, or off, in every run.
absl::Status FixKnobs(const RunChoices& choices, ProtocolFacts::Names knobs,
                      AnyHuntSettings& settings) {
  const auto read = [knobs](const std::vector<std::string>& names, std::uint64_t& bits, bool& all) {
    for (const std::string& name : names) {
      if (name == "all") {
        all = true;
      } else if (auto status = SwitchOnKnob(name, knobs, bits); !status.ok()) {
        return status;
      }
    }
    return absl::OkStatus();
  };
  bool all_on = false;
  bool all_off = false;
  if (auto status = read(choices.knobs, settings.knobs_on, all_on); !status.ok()) return status;
  if (auto status = read(choices.no_knobs, settings.knobs_off, all_off); !status.ok())
    return status;
  if (all_on && all_off) return absl::InvalidArgumentError("all knobs cannot be both on and off");
  for (std::size_t i = 0; i < knobs.size(); ++i) {
    const std::uint64_t bit = std::uint64_t{1} << i;
    const bool on = (settings.knobs_on & bit) != 0;
    const bool off = (settings.knobs_off & bit) != 0;
    if (on && off)
      return absl::InvalidArgumentError("the knob '" + std::string(knobs[i]) +
                                        "' cannot be both on and off");
    if (all_on && !off) settings.knobs_on |= bit;
    if (all_off && !on) settings.knobs_off |= bit;
  }
  return absl::OkStatus();
}

std::string ConfigText(const ProtocolTable& table, const AnyOptions& options) {
  return WrittenAsText([&](ValueWriter& out) { table.values->WriteConfig(options, out); });
}

// Applies the chosen defect and configuration fields. They override the values drawn from a seed.
absl::Status FixSettings(const RunChoices& choices,
                         const std::shared_ptr<const ProtocolTable>& table,
                         AnyHuntSettings& settings) {
  auto chosen = choices.settings;
  std::vector<std::string_view> defects;
  for (const DefectInfo& defect : table->defects) defects.push_back(defect.name);
  const std::vector<std::string> named = absl::StrSplit(choices.defect, ',');
  const auto unknown = std::ranges::find_if(
      named, [&](const std::string& name) { return std::ranges::count(defects, name) == 0; });
  const auto no_such_defect = [&] {
    if (unknown == named.end()) {
      return absl::InvalidArgumentError(
          "--defect: " + std::string(table->name) + " plants one defect at a time" +
          Hint(". For several, give the field `defect` of its Config the type DefectSet", ""));
    }
    return absl::InvalidArgumentError("--defect: there is no defect '" + unknown->substr(0, 64) +
                                      "'" + Suggestion(*unknown, defects));
  };
  if (!choices.defect.empty()) {
    const Json usual = *ParseJson(ConfigText(*table, *table->options));
    chosen.push_back(SettingOfDefect(usual, choices.defect));
    if (chosen.back().first == "defect" && defects.empty())
      return absl::InvalidArgumentError(std::string(table->name) + " has no planted defects");
    if (table->has_parts && chosen.back().second != "none" && unknown != named.end())
      return no_such_defect();
  }
  std::unique_ptr<AnyOptions> base = table->options->Clone();
  for (const auto& setting : chosen) {
    const auto set = [table, setting, shape = table->values->ShapeOfConfig()](AnyOptions& options) {
      return SetFieldOf(shape, setting.first, setting.second,
                        [&](ValueReader& in) { table->values->ReadConfig(in, options); });
    };
    if (auto status = set(*base); !status.ok())
      return !choices.defect.empty() && &setting == &chosen.back() ? no_such_defect() : status;
    settings.fixed.names.push_back(setting.first);
    settings.overrides.emplace_back([set](AnyOptions& options) { set(options).IgnoreError(); });
  }
  settings.base = std::move(base);
  return absl::OkStatus();
}

// The sizes of clusters that stand for all of a hunt. Of a layout these are the least, the most,
// and a few between, or a few for each number of replicas that the user has chosen.
absl::StatusOr<std::vector<AnyOptions::Shape>> SizesOf(const AnyHuntSettings& settings) {
  constexpr std::uint64_t kSamples = 16;
  const auto roles = settings.base->facts().vocabulary.roles;
  std::vector<AnyOptions::Shape> all;
  if (!roles.empty() && !settings.fixed.replicas) {
    all = {DrawSizesOfGroups(0, settings, 0), DrawSizesOfGroups(0, settings, kMostReplicas)};
    for (std::uint64_t key = 0; key < kSamples; ++key)
      all.push_back(DrawSizesOfGroups(key, settings, std::nullopt));
    return all;
  }
  for (const std::uint16_t replicas : settings.replicas) {
    if (roles.empty()) all.push_back({replicas});
    for (std::uint64_t key = 0; key < kSamples && !roles.empty(); ++key) {
      all.push_back(DrawSizesOfGroups(key, settings, replicas));
      if (auto status = ClusterLayout(roles, all.back().groups, 0).Validate(replicas); !status.ok())
        return status;
    }
  }
  return all;
}

// Returns an error unless every run seed gives valid options.
absl::Status CheckEverySize(const AnyHuntSettings& settings) {
  if (settings.replicas.empty() || settings.clients.empty()) {
    return absl::InvalidArgumentError(
        "a hunt needs at least one number of replicas and of clients");
  }
  const bool has_clients = settings.base->facts().has_clients;
  const auto all_sizes = SizesOf(settings);
  if (!all_sizes.ok()) return all_sizes.status();
  for (const AnyOptions::Shape& sizes : *all_sizes) {
    for (const std::uint16_t clients : settings.clients) {
      if (has_clients && clients == 0) {
        return absl::InvalidArgumentError(
            "a hunt has 1 to " + std::to_string(kMostClients) +
            " clients, not 0: without clients, the protocol gets no requests");
      }
      const std::unique_ptr<AnyOptions> options = settings.base->Clone();
      RunSettings& run = options->settings();
      settings.profile.ApplyTo(run);
      run.workload.mix = settings.workload.weights;
      run.workload.outstanding = std::max<std::uint16_t>(1, settings.workload.outstanding);
      options->SetShape(
          {sizes.replicas, has_clients ? clients : std::uint16_t{0}, 0, sizes.groups});
      absl::Status status = ValidateSettings(run, sizes.replicas, options->shape().clients);
      if (status.ok()) status = DrawCluster(std::nullopt, settings, *options);
      if (status.ok()) status = Validate(*options);
      if (!status.ok()) return status;
    }
  }
  return absl::OkStatus();
}

// Makes the runs draw timers with which the protocol promises liveness. If there are none, disables
// the liveness invariants and returns the reason.
std::string FitLiveness(AnyHuntSettings& settings, AnyDriverChecks& checks) {
  const std::vector<std::string> off = checks.disabled();
  std::vector<std::string_view> asked;
  for (const InvariantInfo& info : checks.List()) {
    if ((stampede::IsOfLiveness(info.name) || IsOfTime(info.name)) &&
        std::ranges::find(off, info.name) == off.end())
      asked.push_back(info.name);
  }
  if (asked.empty()) return "";
  settings.checks_liveness = true;
  const absl::Status timely = CheckEverySize(settings);
  if (timely.ok()) return "";
  settings.checks_liveness = false;
  for (const std::string_view name : asked) checks.Disable(name);
  return std::string(timely.message());
}

// Disables the invariants that are not promised when disks lose or corrupt synced data.
absl::Status DisableUnpromised(const ProtocolTable& table, AnyDriverChecks& checks) {
  if (!table.holds_beyond_fault_model.has_value()) {
    return absl::InvalidArgumentError(
        std::string(table.name) +
        " guarantees nothing if disks lose or corrupt synced data: there is nothing to check");
  }
  for (const InvariantInfo& info : checks.List()) {
    if (std::ranges::count(*table.holds_beyond_fault_model, info.name) == 0)
      checks.Disable(info.name);
  }
  return absl::OkStatus();
}

absl::Status CheckOwnersOfDisks(const RunSpec& spec) {
  if (spec.disks.empty()) return absl::OkStatus();
  std::vector<NodeId> owners;
  absl::Status status = ReadFromText(spec.disks, "/disks", [&](ValueReader& in) {
    for (std::size_t i = 0, size = in.Map(/*is_object=*/true); i < size; ++i)
      ReadPart(in.EnterKey(i), in, owners.emplace_back());
  });
  for (const NodeId owner : owners) {
    if (!owner.is_client() && owner.index() < spec.replicas) continue;
    status.Update(absl::InvalidArgumentError("/disks/" + owner.ToString() +
                                             ": there is no such replica among " +
                                             std::to_string(spec.replicas)));
  }
  return status;
}

class HuntWorker final : public AnySwarmWorker, public HistorySource {
 public:
  using AnySwarmWorker::AnySwarmWorker;
  std::optional<ModelledHistory> LatestHistory() const override {
    return HistoryForChecker(latest());
  }
};

// See RunSpec::disks. REQUIRES: no step has been taken.
absl::Status GiveDisks(const std::string& disks, CheckedRun& run) {
  if (disks.empty()) return absl::OkStatus();
  // The protocol may judge only disks that were read whole.
  absl::Status valid;
  for (AnyNodes* nodes : {static_cast<AnyNodes*>(nullptr), &run.world().nodes()}) {
    auto status = ReadFromText(disks, "/disks",
                               [&](ValueReader& in) { valid = run.values().GiveDisks(in, nodes); });
    if (!status.ok()) return status;
  }
  return valid.ok() ? valid : absl::InvalidArgumentError("/disks: " + std::string(valid.message()));
}

}  // namespace

std::unique_ptr<CheckedRun> NewRun(const std::shared_ptr<const ProtocolTable>& table,
                                   std::unique_ptr<AnyDriverChecks> checks) {
  return std::make_unique<CheckedRun>(
      std::make_unique<AnyWorld>(table->nodes.make()), std::move(checks),
      std::shared_ptr<const AnyValues>(table, table->values.get()), table->nodes.copy);
}

// --- The protocol --------------------------------------------------------------------------------

ProtocolTable::ProtocolTable() = default;
ProtocolTable::ProtocolTable(ProtocolTable&&) noexcept = default;
ProtocolTable::~ProtocolTable() = default;

std::unique_ptr<ProtocolDriver> NewDriver(ProtocolTable table) {
  return std::make_unique<DescribedProtocol>(std::move(table));
}

DescribedProtocol::DescribedProtocol(ProtocolTable table)
    : table_(std::make_shared<const ProtocolTable>(std::move(table))) {}
DescribedProtocol::~DescribedProtocol() = default;

std::vector<InvariantInfo> DescribedProtocol::invariants() const {
  return table_->checks->List();
}
std::vector<std::string_view> DescribedProtocol::marks() const {
  return {facts().marks.begin(), facts().marks.end()};
}
std::vector<std::string_view> DescribedProtocol::statuses() const {
  return {facts().statuses.begin(), facts().statuses.end()};
}
std::vector<std::string_view> DescribedProtocol::knobs() const {
  return {facts().knobs.begin(), facts().knobs.end()};
}
std::vector<std::pair<std::size_t, std::string_view>> DescribedProtocol::highlights() const {
  return table_->highlights;
}
std::vector<std::string_view> DescribedProtocol::judges() const {
  return table_->checks->Judges();
}
bool DescribedProtocol::Allows(Sabotage sabotage, const RunSpec& spec) const {
  const auto options = OptionsOf(spec, "");
  return options.ok() && (*options)->Allows(sabotage);
}

StatedGuarantees DescribedProtocol::guarantees() const {
  return table_->checks->guarantees();
}
std::vector<std::string> DescribedProtocol::slips() const {
  return table_->slips == nullptr ? std::vector<std::string>() : table_->slips();
}

std::vector<ListedClass> DescribedProtocol::members() const {
  if (table_->members == nullptr) return {};
  std::vector<ListedClass> classes = table_->members();
  table_->checks->ListMembers(classes);
  return classes;
}

absl::Status DescribedProtocol::CheckHuntable() const {
  if (!facts().lacks_operations) return absl::OkStatus();
  return absl::InvalidArgumentError(
      std::string(name()) +
      " has clients, but no way to draw their operations, so it can only run scenarios. Add: "
      "static "
      "Operation DrawOperation(const Cluster<P>&, std::uint64_t key, std::uint16_t client, "
      "std::uint64_t index)");
}
std::string DescribedProtocol::usual_config() const {
  return ConfigText(*table_, *table_->options);
}

std::vector<SettingInfo> DescribedProtocol::settings() const {
  return DescribeSettings(table_->values->ShapeOfConfig(), [this](ValueWriter& out) {
    table_->values->WriteConfig(*table_->options, out);
  });
}

absl::StatusOr<std::unique_ptr<AnyOptions>> DescribedProtocol::OptionsOf(
    const RunSpec& spec, const std::string& where_config) const {
  std::unique_ptr<AnyOptions> options = table_->options->Clone();
  options->settings() = spec.settings;
  absl::Status status = ReadFromText(spec.config, where_config, [&](ValueReader& in) {
    table_->values->ReadConfig(in, *options);
  });
  AnyOptions::Shape shape{spec.settings.byzantine.WithoutTwins(spec.replicas), spec.clients, 0,
                          spec.groups};
  for (const std::string& name : spec.knobs)
    status.Update(SwitchOnKnob(name, facts().knobs, shape.knobs));
  options->SetShape(shape);
  if (status.ok()) status = Validate(*options);
  if (!status.ok()) return status;
  // The exam would require a term to last, but a backoff may end with each new one.
  if (BoundOnSlowNetwork(*options, spec.settings.network.latency_max).has_value())
    options->settings().exam = {};
  return options;
}

Duration DescribedProtocol::LivenessBoundOf(const RunSpec& spec) const {
  const auto options = OptionsOf(spec, "");
  if (!options.ok()) return kLeastLivenessBound;  // Begin() reports this error
  return BoundOnSlowNetwork(**options, spec.settings.network.latency_max)
      .value_or((*options)->LivenessBound(Duration()).value_or(kLeastLivenessBound));
}

absl::StatusOr<std::unique_ptr<SeededRuns>> DescribedProtocol::Open(
    const RunChoices& choices) const {
  AnyHuntSettings settings;
  settings.replicas = choices.replicas;
  settings.clients = choices.clients;
  settings.fault_events = choices.fault_events;
  settings.exact_events = choices.exact_events || choices.fault_events != RunChoices().fault_events;
  settings.profile = choices.profile;
  settings.workload = choices.workload;
  settings.sabotage = choices.sabotage;
  settings.guess_roles = choices.guess_roles;
  settings.guarantees = choices.guarantees;
  // The protocol says which invariants hold beyond its fault model.
  settings.waives = choices.beyond_fault_model ? Guarantees::All().List() : choices.waives;
  if (const std::string why =
          FindContradiction({guarantees().declared | Guarantees::Of(choices.guarantees),
                             Guarantees::Of(choices.waives)});
      !why.empty())
    return absl::InvalidArgumentError(why);
  if ((Guarantees::Of(choices.guarantees) & guarantees().waived).Has(Guarantee::kSurvivesCrashes))
    return absl::InvalidArgumentError(
        "survives-crashes cannot be checked: the cluster file allows no crash");
  if (choices.sabotage != Sabotage::kNone && !has_clients()) {
    return absl::InvalidArgumentError(std::string(name()) +
                                      " has no clients: there are no responses to corrupt");
  }
  settings.fixed.replicas = choices.exact_replicas || choices.replicas != RunChoices().replicas;
  settings.fixed.latency = choices.profile.latency.value_or(LatencyRange()).max;
  for (const auto& [group, size] : choices.groups) {
    if (auto status = SetGroupSize(facts().vocabulary.roles, group, size, settings.groups);
        !status.ok())
      return status;
  }
  const auto strategy = ChooseStrategy(choices);
  if (!strategy.ok()) return strategy.status();
  settings.strategy = *strategy;
  if (auto status = FixSettings(choices, table_, settings); !status.ok()) return status;
  std::vector<std::uint16_t> sizes = ByzantineSizes(*settings.base);
  settings.has_liars = !sizes.empty();
  if (settings.has_liars && !settings.fixed.replicas) settings.replicas = std::move(sizes);
  if (auto status = FixKnobs(choices, facts().knobs, settings); !status.ok()) return status;
  std::unique_ptr<AnyDriverChecks> checks = table_->checks->Clone();
  if (auto status = DisableAll(choices.disable, *checks); !status.ok()) return status;
  if (choices.beyond_fault_model) {
    settings.beyond_fault_model = true;
    if (auto status = DisableUnpromised(*table_, *checks); !status.ok()) return status;
  }
  if (choices.workload.mix == WorkloadChoice::Mix::kDrawn && !facts().draws_kinds) {
    return absl::InvalidArgumentError(std::string(name()) + " declares no operation types to mix");
  }
  settings.has_conditions = checks->has_conditions();
  settings.checks_liveness = false;
  if (auto status = CheckEverySize(settings); !status.ok()) return status;
  std::string why_no_liveness = FitLiveness(settings, *checks);
  return std::make_unique<DescribedRuns>(*this, table_, std::move(settings), std::move(checks),
                                         std::move(why_no_liveness));
}

absl::StatusOr<std::unique_ptr<CheckedRun>> DescribedProtocol::Begin(
    const RunSpec& spec, RunStart start, const std::string& where_config) const {
  const auto options = OptionsOf(spec, where_config);
  if (!options.ok()) return options.status();
  std::unique_ptr<AnyDriverChecks> checks = table_->checks->Clone();
  if (auto status = DisableAll(spec.disabled, *checks); !status.ok()) return status;
  if (auto status = CheckOwnersOfDisks(spec); !status.ok()) return status;
  auto run = NewRun(table_, std::move(checks));
  run->adversary() = AnyAdversary(std::move(start.adversary));
  run->Observe(start.observer);
  run->SetDriver(std::move(start.driver));
  const AnyOptions::Shape shape = (*options)->shape();
  run->Start((*options)->settings(), {shape.replicas, shape.clients}, start.seed);
  if (auto status = GiveDisks(spec.disks, *run); !status.ok()) return status;
  return run;
}

absl::Status DescribedProtocol::CheckOperation(const RunSpec& spec, const std::string& operation,
                                               const std::string& where) const {
  // The protocol may judge only an operation that was read whole.
  absl::Status valid;
  const auto read = [&](const AnyOptions* options) {
    return ReadFromText(operation, where, [&](ValueReader& in) {
      valid = table_->values->CheckOperation(in, options);
    });
  };
  if (auto status = read(nullptr); !status.ok()) return status;
  const auto options = OptionsOf(spec, "");
  if (!options.ok()) return absl::OkStatus();  // Begin() reports this error
  read(options->get()).IgnoreError();
  return valid.ok() ? valid
                    : absl::InvalidArgumentError(where + ": " + std::string(valid.message()));
}

SwarmShape DescribedProtocol::ShapeOf(const RunSpec& spec) const {
  return stampede::ShapeOf(*OptionsOf(spec, "").value());
}

std::optional<std::string> DescribedProtocol::CallFromStart(
    const RunSpec& spec, std::uint64_t seed, const std::function<std::string()>& call) const {
  if (!shares_starts()) return std::nullopt;
  const auto options = OptionsOf(spec, "");
  return options.ok() ? table_->call_from_start(**options, seed, call) : std::nullopt;
}

// --- Its seeded runs -----------------------------------------------------------------------------

DescribedRuns::DescribedRuns(const ProtocolDriver& protocol,
                             std::shared_ptr<const ProtocolTable> table, AnyHuntSettings settings,
                             std::unique_ptr<const AnyDriverChecks> checks,
                             std::string why_no_liveness)
    : protocol_(protocol),
      table_(std::move(table)),
      settings_(std::move(settings)),
      checks_(std::move(checks)),
      why_no_liveness_(std::move(why_no_liveness)) {}
DescribedRuns::~DescribedRuns() = default;

std::unique_ptr<RunWorker> DescribedRuns::NewWorker() const {
  return std::make_unique<HuntWorker>(settings_, NewRun(table_, checks_->Clone()));
}

std::unique_ptr<AnyOptions> DescribedRuns::OptionsOf(std::uint64_t seed) const {
  std::unique_ptr<AnyOptions> options = settings_.base->Clone();
  DrawOptions(seed, settings_, *options);
  return options;
}

RunSpec DescribedRuns::SpecOf(std::uint64_t seed) const {
  const std::unique_ptr<AnyOptions> options = OptionsOf(seed);
  const AnyOptions::Shape shape = options->shape();
  std::vector<std::string> knobs;
  for (std::size_t i = 0; i < options->facts().knobs.size(); ++i) {
    if ((shape.knobs >> i & 1) != 0) knobs.emplace_back(options->facts().knobs[i]);
  }
  return {options->settings().byzantine.WithTwins(shape.replicas),
          shape.clients,
          ConfigText(*table_, *options),
          options->settings(),
          disabled(),
          std::move(knobs),
          "",
          shape.groups};
}

std::unique_ptr<Adversary> DescribedRuns::AdversaryOf(std::uint64_t seed) const {
  auto adversary = NewAdversary(StrategyOf(seed), settings_.base->facts());
  adversary->Start(seed, ShapeOf(*OptionsOf(seed), settings_));
  return adversary;
}

std::vector<std::string> DescribedRuns::disabled() const {
  return checks_->disabled();
}

bool DescribedRuns::mix_matters() const {
  constexpr std::uint64_t kSamples = 32;
  for (std::uint64_t seed = 0; seed < kSamples && settings_.base->facts().draws_kinds; ++seed) {
    if (table_->values->KindsDiffer(*OptionsOf(seed), seed)) return true;
  }
  return false;
}

}  // namespace stampede::internal
