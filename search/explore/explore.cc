#include "stampede/explore/explore.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/suggest.h"
#include "stampede/explore/internal/bounds.h"
#include "stampede/explore/internal/death.h"
#include "stampede/explore/internal/schedule.h"
#include "stampede/explore/internal/search.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// The setup that all schedules of this world share, as a scenario without steps.
absl::StatusOr<scenario::Scenario> WorldOf(const ProtocolDriver& protocol,
                                           const ExploreOptions& options) {
  RunChoices choices;
  choices.replicas.assign(1, options.replicas);
  choices.clients.assign(1, options.clients);
  choices.defect = options.defect;
  choices.settings = options.settings;
  choices.disable = options.disable;
  choices.knobs = options.knobs;
  if (options.knobs != std::vector<std::string>{"all"}) choices.no_knobs = {"all"};
  const auto runs = protocol.Open(choices);
  if (!runs.ok()) return runs.status();
  const RunSpec any = (*runs)->SpecOf(1);
  scenario::Scenario world = scenario::EmptyRecording();
  world.protocol = std::string(protocol.name());
  world.replicas = options.replicas;
  world.clients = any.clients;
  world.defect = options.defect;
  world.disable = options.disable;
  world.knobs = any.knobs;
  world.manual_delivery = true;
  world.manual_timers = true;
  const Json config = *ParseJson(any.config);
  Json chosen = Json::object();
  for (const auto& [name, value] : options.settings) {
    // Not all of "raft" for "raft.batch": a seed has varied the rest.
    const Json::json_pointer path("/" + absl::StrReplaceAll(name, {{".", "/"}}));
    chosen[path] = config[path];
  }
  world.options = JsonLine(chosen);
  return world;
}

// Parses an operation such as "c0 write x" and adds it to `operations`.
absl::Status Ask(const std::string& text, const ProtocolDriver& protocol, const RunSpec& spec,
                 Explorer::Operations& operations) {
  const std::pair<std::string, std::string> parts = absl::StrSplit(text, absl::MaxSplits(' ', 1));
  const auto client = NodeId::Parse(parts.first);
  if (!client.has_value() || !client->is_client() || client->index() >= operations.size()) {
    return absl::InvalidArgumentError(absl::StrCat("'", text.substr(0, 64),
                                                   "' does not begin with one of ",
                                                   operations.size(), " clients, such as c0"));
  }
  const auto json = ParseJson(parts.second);
  const std::string operation = json.ok() ? JsonLine(*json) : JsonLine(Json(parts.second));
  operations[client->index()].push_back(operation);
  return protocol.CheckOperation(spec, operation, text);
}

absl::StatusOr<Explorer::Operations> OperationsOf(const ExploreOptions& options,
                                                  const ProtocolDriver& protocol,
                                                  const RunSpec& spec) {
  Explorer::Operations operations(spec.clients);
  for (const std::string& text : options.invoke) {
    if (auto status = Ask(text, protocol, spec, operations); !status.ok()) return status;
  }
  if (!options.invoke.empty() || operations.empty()) return operations;
  for (std::size_t i = 0; i < options.operations; ++i) {
    operations[i % operations.size()].emplace_back();
  }
  return operations;
}

// Names a search by all options that determine which states it visits, and in which order.
std::string NameOf(const scenario::Scenario& world, const ExploreOptions& options) {
  const ExploreBudget& budget = options.budget;
  std::string name = absl::StrCat(world.protocol, " --replicas ", options.replicas, " --clients ",
                                  options.clients, " --operations ", options.operations,
                                  " --budget repeat=", budget.repeat, ",crash=", budget.crash,
                                  ",client-crash=", budget.client_crash, ",timer=", budget.timer);
  if (budget.slow_disk > 0) absl::StrAppend(&name, ",slow-disk=", budget.slow_disk);
  for (const auto& [timer, amount] : budget.timers)
    absl::StrAppend(&name, ",timer.", timer, "=", amount);
  if (!world.knobs.empty()) absl::StrAppend(&name, " --knobs ", absl::StrJoin(world.knobs, ","));
  absl::StrAppend(&name, " --entropy ", options.entropy, " --order ",
                  std::string(EnumName(options.order)));
  if (!options.defect.empty()) absl::StrAppend(&name, " --defect ", options.defect);
  for (const std::string& text : options.invoke) absl::StrAppend(&name, " --invoke '", text, "'");
  for (const auto& [key, value] : options.settings)
    absl::StrAppend(&name, " --set ", key, "=", value);
  for (const std::string& check : options.disable) absl::StrAppend(&name, " --disable ", check);
  return name;
}

// Removes the Entropy steps that the failure does not need. REQUIRES: the schedule fails.
void KeepBitsThatMatter(scenario::Scenario& schedule,
                        absl::FunctionRef<bool(const scenario::Scenario&)> fails) {
  const auto fixes_bits = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::Entropy>(step.action);
  };
  scenario::Scenario fewer = schedule;
  std::erase_if(fewer.steps, fixes_bits);
  if (fails(fewer)) {
    schedule = std::move(fewer);
    return;
  }
  for (std::size_t i = schedule.steps.size(); i-- > 0;) {
    if (!fixes_bits(schedule.steps[i])) continue;
    fewer = schedule;
    fewer.steps.erase(fewer.steps.begin() + static_cast<std::ptrdiff_t>(i));
    if (fails(fewer)) schedule = fewer;
  }
}

void Shorten(const ProtocolDriver& protocol, ExploreReport& report) {
  constexpr int kMostRuns = 20'000;
  auto shorter =
      protocol.Schedule(report.schedule, [runs = 0]() mutable { return ++runs > kMostRuns; });
  if (!shorter.has_value() || shorter->steps.size() >= report.schedule.steps.size()) return;
  const auto result = protocol.RunScenario(*shorter, false, {});
  if (!result.ok() || !result->run.violation.has_value()) return;
  if (SignatureOf(*result->run.violation) != SignatureOf(*report.violation)) return;
  report.violation = result->run.violation;
  report.schedule = *std::move(shorter);
  report.schedule.title = report.violation->summary;
}

std::string WhyNotRepeated(const ExploreReport& report, const internal::Nodes& nodes,
                           const std::string& in_a_run) {
  const internal::Nodes::Findings& findings = nodes.findings();
  const std::string cause =
      !report.merged.empty() ? report.merged.front()
      : !findings.hand_written.empty()
          ? "The AddTo of " + absl::StrJoin(findings.hand_written, " or ") +
                " may leave out a member: list the members in STAMPEDE_FIELDS instead"
      : findings.checks_read_clocks
          ? "An invariant reads clocks, which all show 0 in a search: disable it there"
      : findings.reads_clock
          ? "Steps read their clock, which always shows 0 in a search: declare NeedsDurations"
          : "A step or an invariant may depend on time, on the number of the step, on the order of "
            "the first starts, on a member in STAMPEDE_LEFT_OUT or on a global variable. If none "
            "does, this is a bug in Stampede";
  return in_a_run + ". " + cause + ".";
}

// Writes the path as a scenario, and trusts the violation only if the World makes it happen, too.
void ReplayInTheWorld(const internal::Found& found, internal::Nodes& nodes,
                      const ProtocolDriver& protocol, ExploreReport& report) {
  scenario::Scenario& schedule = report.schedule;
  report.violation = internal::WriteSchedule(nodes, *found.violation, found.stuck, schedule);
  report.shortest = found.shortest;
  std::string in_a_run = "The run violates nothing";
  std::optional<std::string> signature;
  const bool is_fatal = report.violation.has_value() && report.violation->invariant == kCrashName;
  const auto fails_alike = [&](const scenario::Scenario& candidate) {
    if (is_fatal)
      return internal::DeathIn([&] { protocol.RunScenario(candidate, false, {}).IgnoreError(); })
          .has_value();
    const auto result = protocol.RunScenario(candidate, false, {});
    if (result.ok() && !result->stuck.empty())
      in_a_run = "The run cannot follow it: " + result->stuck;
    if (!result.ok() || !result->run.violation.has_value()) return false;
    const Violation& violation = *result->run.violation;
    const bool alike =
        !signature.has_value() ||
        (found.stuck ? violation.invariant == kProgressName : SignatureOf(violation) == *signature);
    if (alike) report.violation = violation;
    return alike;
  };
  // Any violation of a run is real, even if the search has met another one first.
  report.repeats = fails_alike(schedule);
  if (report.repeats) {
    signature = SignatureOf(*report.violation);
    KeepBitsThatMatter(schedule, fails_alike);
    fails_alike(schedule);
  } else {
    report.not_repeated = WhyNotRepeated(report, nodes, in_a_run);
    if (!report.violation.has_value())
      report.violation =
          Violation{"unknown", "the search cannot take its own steps again", {}, 0, {}, {}};
  }
  schedule.title = report.violation->summary;
  schedule.why = report.shortest
                     ? "No shorter schedule violates an invariant within the bounds of the search."
                     : "An exhaustive search found this schedule.";
  schedule.expect.violation = report.violation->invariant;
  if (report.repeats && !report.shortest && !is_fatal) Shorten(protocol, report);
  if (report.repeats && !is_fatal)
    schedule = internal::AsRegressionTest(protocol, schedule, *report.violation);
}

}  // namespace

absl::StatusOr<ExploreBudget> ParseExploreBudget(std::string_view text) {
  ExploreBudget budget;
  const std::vector<std::pair<std::string_view, std::uint32_t*>> all = {
      {"drop", &budget.drop},           {"repeat", &budget.repeat},
      {"crash", &budget.crash},         {"client-crash", &budget.client_crash},
      {"slow-disk", &budget.slow_disk}, {"timer", &budget.timer}};
  std::map<std::string, std::uint32_t> named;
  std::vector<std::string_view> names;
  for (const auto& [name, number] : all) names.push_back(name);
  for (const absl::string_view part :
       absl::StrSplit(absl::string_view(text.data(), text.size()), ',', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> pair = absl::StrSplit(part, absl::MaxSplits('=', 1));
    std::uint32_t* number = nullptr;
    for (const auto& [name, value] : all) {
      if (name == pair.first) number = value;
    }
    constexpr std::string_view kOfTimer = "timer.";
    if (pair.first.starts_with(kOfTimer)) number = &named[pair.first.substr(kOfTimer.size())];
    if (number == nullptr) {
      return absl::InvalidArgumentError("there is no budget '" + pair.first.substr(0, 64) + "'" +
                                        Suggestion(pair.first, names));
    }
    if (!absl::SimpleAtoi(pair.second, number) || *number > kMostOfABudget) {
      return absl::InvalidArgumentError(absl::StrCat("'", std::string(part).substr(0, 64),
                                                     "' is not of the form ", pair.first,
                                                     "=N with a number up to ", kMostOfABudget));
    }
  }
  budget.timers.assign(named.begin(), named.end());
  return budget;
}

absl::StatusOr<ExploreReport> Explore(const ProtocolDriver& protocol, const Explorer& explorer,
                                      const ExploreOptions& options,
                                      const ExploreProgress& progress) {
  if (!options.by_sets() && options.order != ExploreOrder::kBreadth) {
    return absl::InvalidArgumentError(
        "a search supports only the order 'breadth' if it goes one by one, takes every edge or "
        "checks progress");
  }
  if (!options.by_sets() && (options.checkpoints.save || options.checkpoints.resume != nullptr)) {
    return absl::InvalidArgumentError(
        "a search has no checkpoints if it goes one by one, takes every edge or checks progress");
  }
  if (options.entropy < 1 || options.entropy > 8) {
    return absl::InvalidArgumentError("a search tries 1 to 8 values of random bits");
  }
  const internal::CatchingFaults catching;
  internal::Spill spill;
  if (!options.spill.empty()) {
    if (auto status = spill.Open(options.spill, options.memory / 4); !status.ok()) return status;
  }
  auto world = WorldOf(protocol, options);
  if (!world.ok()) return world.status();
  const auto spec = SpecOfScenario(protocol, *world);
  if (!spec.ok()) return spec.status();
  // The driver and the search may be compiled in two sources, of which one sees no InvariantsOf.
  const std::vector<std::string_view> compiled = explorer.invariants();
  for (const InvariantInfo& info : protocol.invariants()) {
    if (std::ranges::count(compiled, info.name) + std::ranges::count(spec->disabled, info.name) > 0)
      continue;
    return absl::FailedPreconditionError(
        "the search was compiled without the invariant '" + std::string(info.name) +
        "': include the header of the invariants in every source that has EXPECT_HOLDS_EVERYWHERE "
        "or STAMPEDE_DEFINE_EXPLORER");
  }
  const auto operations = OperationsOf(options, protocol, *spec);
  if (!operations.ok()) return operations.status();
  // This run never takes a step. It only parses the configuration.
  const auto run =
      protocol.Begin(*spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr}, "");
  if (!run.ok()) return run.status();
  const auto nodes = explorer.Open((*run)->settings(), spec->disabled, *operations);
  if (!nodes.ok()) return nodes.status();
  const auto budgets = internal::Budgets::Of(options.budget, protocol.vocabulary());
  if (!budgets.ok()) return budgets.status();
  (*nodes)->Choose({static_cast<std::uint8_t>(options.entropy), options.budget.crash > 0,
                    options.budget.client_crash > 0, options.budget.slow_disk > 0});
  const auto searched =
      options.by_sets()
          ? internal::SearchBySets(**nodes, options, *budgets, NameOf(*world, options), progress)
          : internal::SearchOneByOne(**nodes, options, *budgets, progress);
  if (!searched.ok()) return searched.status();
  const internal::Found& found = *searched;
  ExploreReport report;
  report.counts = found.counts;
  report.counts.spilled = spill.bytes();
  report.entropy = options.entropy;
  report.cut_off = found.cut_off;
  report.undecided = found.undecided;
  report.undeclared = (*nodes)->findings().guarantees.undeclared;
  const auto clients = static_cast<std::uint16_t>(operations->size());
  for (std::uint16_t client = 0; client < clients; ++client) {
    for (std::size_t i = 1; i <= (*operations)[client].size(); ++i) {
      const Json operation = *ParseJson((*nodes)->Operation(client, i));
      report.operations.push_back(
          NodeId::Client(client).ToString() + " " +
          (operation.is_string() ? operation.get<std::string>() : JsonLine(operation)));
    }
  }
  const auto marks = protocol.marks();
  for (std::size_t i = 0; i < marks.size(); ++i) {
    (found.marks[i] ? report.reached : report.never_reached).emplace_back(marks[i]);
  }
  report.unsaved = found.unsaved;
  report.bounds = internal::BoundsOf(options, protocol, *spec, **nodes);
  const std::set<std::string>& merged = (*nodes)->findings().merged;
  report.merged.assign(merged.begin(), merged.end());
  if (!found.violation.has_value()) return report;
  report.schedule = *std::move(world);
  ReplayInTheWorld(found, **nodes, protocol, report);
  return report;
}

absl::StatusOr<ExploreCheckpoint> DescribeCheckpoint(std::istream& file) {
  return internal::DescribeSearch(file);
}

}  // namespace stampede
