#include "stampede/explore/explore.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/core/internal/suggest.h"
#include "stampede/core/json.h"
#include "stampede/explore/internal/schedule.h"
#include "stampede/explore/internal/search.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/shrink.h"
#include "stampede/sim/adversary.h"

namespace stampede {
namespace {

constexpr std::uint32_t kMostOfABudget = 63;

// The setup that all schedules of this world share, as a scenario without steps.
absl::StatusOr<scenario::Scenario> WorldOf(const AnyProtocol& protocol,
                                           const ExploreOptions& options) {
  RunChoices choices;
  choices.replicas = {options.replicas};
  choices.clients = {options.clients};
  choices.defect = options.defect;
  choices.settings = options.settings;
  choices.disable = options.disable;
  const auto runs = protocol.Open(choices);
  if (!runs.ok()) return runs.status();
  const RunSpec any = (*runs)->SpecOf(1);
  scenario::Scenario world;
  world.protocol = std::string(protocol.name());
  world.replicas = options.replicas;
  world.clients = any.clients;
  world.defect = options.defect;
  world.disable = options.disable;
  world.manual_delivery = true;
  world.manual_timers = true;
  const Json config = *ParseJson(any.config);
  Json chosen = Json::object();
  for (const auto& [name, value] : options.settings) chosen[name] = config[name];
  world.options = JsonLine(chosen);
  return world;
}

// Parses an operation such as "c0 write x" and adds it to `operations`.
absl::Status Ask(const std::string& text, const AnyProtocol& protocol, const RunSpec& spec,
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
                                                  const AnyProtocol& protocol,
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
  std::string name = absl::StrCat(
      world.protocol, " --replicas ", options.replicas, " --clients ", options.clients,
      " --operations ", options.operations, " --budget repeat=", budget.repeat,
      ",crash=", budget.crash, ",client-crash=", budget.client_crash, ",timer=", budget.timer,
      " --entropy ", options.entropy, " --order ", std::string(EnumName(options.order)));
  if (!options.defect.empty()) absl::StrAppend(&name, " --defect ", options.defect);
  for (const std::string& text : options.invoke) absl::StrAppend(&name, " --invoke '", text, "'");
  for (const auto& [key, value] : options.settings)
    absl::StrAppend(&name, " --set ", key, "=", value);
  for (const std::string& check : options.disable) absl::StrAppend(&name, " --disable ", check);
  return name;
}

// Removes the Entropy steps that the failure does not need. Returns whether the schedule fails.
bool KeepBitsThatMatter(scenario::Scenario& schedule,
                        absl::FunctionRef<bool(const scenario::Scenario&)> fails) {
  const auto fixes_bits = [](const scenario::Step& step) {
    return std::holds_alternative<scenario::Entropy>(step.action);
  };
  scenario::Scenario fewer = schedule;
  std::erase_if(fewer.steps, fixes_bits);
  const bool fails_without = fails(fewer);
  if (fails_without || !fails(schedule)) {
    schedule = std::move(fewer);
    return fails_without;
  }
  for (std::size_t i = schedule.steps.size(); i-- > 0;) {
    if (!fixes_bits(schedule.steps[i])) continue;
    fewer = schedule;
    fewer.steps.erase(fewer.steps.begin() + static_cast<std::ptrdiff_t>(i));
    if (fails(fewer)) schedule = fewer;
  }
  return true;
}

void Shorten(const AnyProtocol& protocol, ExploreReport& report) {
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

// 1234567 as "1,234,567".
std::string Grouped(std::uint64_t number) {
  std::string text = std::to_string(number);
  for (std::size_t at = text.size(); at > 3;) text.insert(at -= 3, 1, ',');
  return text;
}

}  // namespace

absl::StatusOr<ExploreBudget> ParseExploreBudget(std::string_view text) {
  ExploreBudget budget;
  const std::vector<std::pair<std::string_view, std::uint32_t*>> all = {
      {"drop", &budget.drop},
      {"repeat", &budget.repeat},
      {"crash", &budget.crash},
      {"client-crash", &budget.client_crash},
      {"timer", &budget.timer}};
  std::vector<std::string_view> names;
  for (const auto& [name, number] : all) names.push_back(name);
  for (const absl::string_view part :
       absl::StrSplit(absl::string_view(text.data(), text.size()), ',', absl::SkipEmpty())) {
    const std::pair<std::string, std::string> pair = absl::StrSplit(part, absl::MaxSplits('=', 1));
    std::uint32_t* number = nullptr;
    for (const auto& [name, value] : all) {
      if (name == pair.first) number = value;
    }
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
  return budget;
}

absl::StatusOr<ExploreReport> Explore(const AnyProtocol& protocol, const Explorer& explorer,
                                      const ExploreOptions& options,
                                      const ExploreProgress& progress) {
  if (!options.by_sets() && options.order != ExploreOrder::kBreadth) {
    return absl::InvalidArgumentError(
        "a search one by one, of every edge or for progress has only the order 'breadth'");
  }
  if (!options.by_sets() && (options.checkpoints.save || options.checkpoints.resume != nullptr)) {
    return absl::InvalidArgumentError(
        "a search has no checkpoints if it goes one by one, takes every edge or checks progress");
  }
  if (options.entropy < 1 || options.entropy > 8) {
    return absl::InvalidArgumentError("a search tries 1 to 8 values of random bits");
  }
  internal::Spill spill;
  if (!options.spill.empty()) {
    if (auto status = spill.Open(options.spill, options.memory / 4); !status.ok()) return status;
  }
  auto world = WorldOf(protocol, options);
  if (!world.ok()) return world.status();
  const auto spec = SpecOfScenario(protocol, *world);
  if (!spec.ok()) return spec.status();
  const auto operations = OperationsOf(options, protocol, *spec);
  if (!operations.ok()) return operations.status();
  // This run never takes a step. It only parses the configuration.
  const auto run =
      protocol.Begin(*spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr}, "");
  if (!run.ok()) return run.status();
  const auto nodes = explorer.Open((*run)->settings(), spec->disabled, *operations);
  if (!nodes.ok()) return nodes.status();
  (*nodes)->set_draws(static_cast<std::uint8_t>(options.entropy));

  const auto searched = options.by_sets() ? internal::SearchBySets(
                                                **nodes, options, NameOf(*world, options), progress)
                                          : internal::SearchOneByOne(**nodes, options, progress);
  if (!searched.ok()) return searched.status();
  const internal::Found& found = *searched;
  ExploreReport report;
  report.counts = found.counts;
  report.counts.spilled = spill.bytes();
  report.entropy = options.entropy;
  report.cut_off = found.cut_off;
  report.undecided = found.undecided;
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
  if (!found.violation.has_value()) return report;

  scenario::Scenario& schedule = report.schedule = *std::move(world);
  report.violation = internal::WriteSchedule(**nodes, *found.violation, found.stuck, schedule);
  schedule.title = report.violation->summary;
  report.shortest = found.shortest;
  schedule.why = report.shortest
                     ? "No shorter schedule violates an invariant within the bounds of the search."
                     : "An exhaustive search found this schedule.";
  schedule.expect.violation = report.violation->invariant;
  const auto fails_alike = [&](const scenario::Scenario& candidate) {
    const auto result = protocol.RunScenario(candidate, false, {});
    if (!result.ok() || !result->run.violation.has_value()) return false;
    const Violation& violation = *result->run.violation;
    const bool alike = found.stuck ? violation.invariant == report.violation->invariant
                                   : SignatureOf(violation) == SignatureOf(*report.violation);
    if (alike) report.violation = violation;
    return alike;
  };
  report.repeats = KeepBitsThatMatter(schedule, fails_alike);
  if (report.repeats && !report.shortest) Shorten(protocol, report);
  return report;
}

std::string ShowExploreProgress(const ExploreCounts& earlier, const ExploreCounts& now) {
  const double seconds = std::max((now.seconds - earlier.seconds).count(), 0.001);
  const auto rate = static_cast<double>(now.states - earlier.states) / seconds;
  const std::string text =
      absl::StrCat(Grouped(now.states), " states, ", Grouped(static_cast<std::uint64_t>(rate)),
                   "/s, depth ", now.depth, ", frontier ", Grouped(now.frontier));
  // In a finite world the frontier grows and then shrinks. Only shrinking allows an estimate.
  if (now.frontier >= earlier.frontier) return text + " and growing";
  const double left = seconds * static_cast<double>(now.frontier) /
                      static_cast<double>(earlier.frontier - now.frontier);
  return absl::StrCat(text, ", empty in ", Grouped(static_cast<std::uint64_t>(std::ceil(left))),
                      " s at this rate");
}

std::string ShowExploreReport(const ExploreReport& report, const AnyProtocol& protocol) {
  const ExploreCounts& counts = report.counts;
  std::string text;
  if (report.violation.has_value()) {
    absl::StrAppend(&text, "VIOLATION ", report.violation->invariant, ": ",
                    report.violation->summary, "\n");
    for (const std::string& detail : report.violation->details) {
      absl::StrAppend(&text, "  ", detail, "\n");
    }
  } else if (!report.cut_off.empty()) {
    absl::StrAppend(&text, "CUT OFF ", report.cut_off, ": nothing was found so far.\n");
  } else if (report.undecided) {
    text += "UNDECIDED: some check gave up before it could tell.\n";
  } else {
    text += "COMPLETE: no schedule within these bounds violates an invariant.\n";
  }
  char seconds[32];
  std::snprintf(seconds, sizeof(seconds), "%.1f", counts.seconds.count());
  absl::StrAppend(&text, Grouped(counts.states), " states, ", Grouped(counts.edges),
                  " edges, depth ", counts.depth, ", in ", seconds, " s\n");
  if (counts.with_networks > 0) {
    absl::StrAppend(&text,
                    "Each has a set of messages in flight and budgets: ", counts.with_networks,
                    " states one by one\n");
  }
  if (counts.spilled > 0) {
    absl::StrAppend(&text, "Tables of ", Grouped(counts.spilled >> 20),
                    " MiB in all went to disk\n");
  }
  const double states = std::max(static_cast<double>(counts.states), 1.0);
  const int chance = static_cast<int>(129 * std::log10(2.0) - 2 * std::log10(states));
  absl::StrAppend(&text, "States are known by 128 bits: the chance that one was missed is below 1 ",
                  "in 10^", chance, "\n");
  absl::StrAppend(&text, "Values of random bits tried for each event: ", report.entropy, "\n");
  if (!report.operations.empty()) {
    absl::StrAppend(&text, "Clients ask: ", absl::StrJoin(report.operations, "; "), "\n");
  }
  if (!report.reached.empty()) {
    absl::StrAppend(&text, "Reached: ", absl::StrJoin(report.reached, ", "), "\n");
  }
  if (!report.never_reached.empty()) {
    absl::StrAppend(&text,
                    report.complete() ? "Never reached within these bounds: " : "Not reached: ",
                    absl::StrJoin(report.never_reached, ", "), "\n");
  }
  if (!report.violation.has_value()) return text;
  absl::StrAppend(&text, report.shortest ? "\nThe shortest schedule" : "\nA schedule",
                  " that leads there:\n",
                  WriteScenario(report.schedule, protocol.vocabulary(), ""));
  if (!report.repeats) {
    text +=
        "Run as a scenario it does not fail in the same way: the protocol may depend on time.\n";
  }
  return text;
}

}  // namespace stampede
