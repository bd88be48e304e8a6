#include "stampede/sim/engine/draw_options.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/time_text.h"
#include "stampede/sim/adversaries/paced_adversary.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// The most that a run adds to the usual least latency.
constexpr Duration kMostLatencySpread = Milliseconds(1);

// The latency that the timers must fit. A protocol's own timers are taken to fit the usual one.
Duration LatencyInQuestion(const FixedSettings& fixed) {
  const bool sets = std::ranges::any_of(fixed.names, [](const std::string& name) {
    return name != "defect" && name != "defect_in" && !name.ends_with(".defect");
  });
  if (fixed.latency != Duration() || !sets) return fixed.latency;
  return NetworkOptions().latency_min + kMostLatencySpread;
}

// Draws the knobs and settings of a cluster of the given sizes. Returns whether they will do.
absl::Status TryCluster(std::uint64_t key, const AnyHuntSettings& settings, bool varied,
                        AnyOptions::Shape sizes, AnyOptions& options) {
  options.TakeConfigOf(*settings.base);
  sizes.knobs = varied ? DrawKnobsOf(Draw(key, 9), options.facts().knobs, settings.knobs_on,
                                     settings.knobs_off)
                       : settings.knobs_on;
  options.SetShape(sizes);
  if (varied) options.Vary(Draw(key, 8), settings.fixed);
  for (const auto& override_field : settings.overrides) override_field(options);
  if (auto status = options.ValidateCluster(); !status.ok()) return status;
  if (!settings.checks_liveness) return absl::OkStatus();
  return options.LivenessBound(LatencyInQuestion(settings.fixed)).status();
}

// At least 1. Each such group needs as many steps as a protocol with one.
std::uint64_t CountReplicatedGroups(const ClusterLayout& layout) {
  std::uint64_t count = 0;
  for (const ReplicaGroup group : layout) count += group.size > 2 ? 1 : 0;
  return std::max<std::uint64_t>(count, 1);
}

// Draws a run's mix of operations. Each kind occurs in half of the runs; the mix has at least one.
std::vector<OperationWeight> DrawMixOf(std::uint64_t key, ProtocolFacts::Names kinds) {
  std::vector<OperationWeight> mix;
  for (const std::string_view kind : kinds) {
    const std::uint64_t draw = SubKey(key, kind);
    const auto weight = static_cast<std::uint32_t>(LogBetween(Mix(draw, 1), 1, 16));
    mix.push_back({std::string(kind), Chance(draw, kMillion / 2) ? weight : 0});
  }
  const bool none = std::all_of(mix.begin(), mix.end(),
                                [](const OperationWeight& kind) { return kind.weight == 0; });
  if (none && !mix.empty()) mix[Below(Draw(key, 1), mix.size())].weight = 1;
  std::erase_if(mix, [](const OperationWeight& kind) { return kind.weight == 0; });
  return mix;
}

// Two kinds that meet all the time find what a write and a read do to each other.
std::vector<OperationWeight> DrawTwoKinds(std::uint64_t key, ProtocolFacts::Names kinds) {
  const std::size_t first = Below(Draw(key, 1), kinds.size());
  const std::size_t second = (first + 1 + Below(Draw(key, 2), kinds.size() - 1)) % kinds.size();
  return {{std::string(kinds[std::min(first, second)]), 1},
          {std::string(kinds[std::max(first, second)]), 1}};
}

// One kind alone piles up what it changes, such as the entries before a snapshot.
std::vector<OperationWeight> DrawOneKind(std::uint64_t key, ProtocolFacts::Names kinds) {
  return {{std::string(kinds[Below(Draw(key, 3), kinds.size())]), 1}};
}

// Of a few salts, the one under which the clients' first operations conflict most. Two operations
// seem to conflict if they have a number or a short word in the same place: "get k1", "put k1 7".
std::uint64_t SaltOfConflicts(std::uint64_t key, const AnyOptions& options) {
  constexpr std::uint64_t kSalts = 4;
  constexpr std::uint64_t kOperations = 4;
  const std::uint16_t clients = options.shape().clients;
  std::pair<int, std::uint64_t> best = {-1, key};
  std::vector<std::uint64_t> names;
  for (std::uint64_t i = 0; i < kSalts && clients > 0; ++i) {
    const std::uint64_t salt = Draw(key, i);
    names.clear();
    int conflicts = 0;
    for (std::uint64_t n = 0; n < kOperations; ++n) {
      const std::string text = options.ShowDrawnOperation(
          salt, static_cast<std::uint16_t>(n % clients), 1 + n / clients);
      std::uint64_t place = 0;
      for (const absl::string_view word :
           absl::StrSplit(text, absl::ByAnyChar(" ,{}\""), absl::SkipEmpty())) {
        ++place;
        if (word.size() > 2 && std::ranges::none_of(word, absl::ascii_isdigit)) continue;
        const std::uint64_t name = SubKey(place, {word.data(), word.size()});
        conflicts += static_cast<int>(std::ranges::count(names, name));
        names.push_back(name);
      }
    }
    best = std::max(best, {conflicts, salt});
  }
  return best.second;
}

// The smallest layout, except that one group gets two more replicas if it can. It then tolerates
// one more failure, which a bug needs if a stale answer must complete a quorum of three.
AnyOptions::Shape DrawOneLargerGroup(std::uint64_t key, const AnyHuntSettings& settings) {
  const auto roles = settings.base->facts().vocabulary.roles;
  const ClusterLayout smallest(roles, settings.groups, 0);
  GroupSizes groups = smallest.sizes();
  std::uint64_t candidates = 0;
  for (const ReplicaGroup group : smallest) {
    const GroupSizeRange range = group.role->size;
    if (settings.groups[group.number] != 0 || range.least == range.most) continue;
    if (Below(Draw(key, group.number), ++candidates) != 0) continue;
    groups = smallest.sizes();
    groups[group.number] = static_cast<std::uint8_t>(std::min<int>(range.least + 2, range.most));
  }
  return {.replicas = ClusterLayout(roles, groups, 0).replicas(), .groups = groups};
}

// Draws the cluster. Some strategies have more to do in some configurations, and draw several times
// to find one: exiles need spare machines, and walks can wipe disks where that is promised.
void DrawClusterFor(Strategy strategy, std::uint64_t key, const AnyHuntSettings& settings,
                    const AnyOptions::Shape& sizes, AnyOptions& options) {
  const auto draw = [&](std::uint64_t number) {
    options.SetShape(sizes);
    // Validate() reports an error.
    DrawCluster(number == 0 ? key : Draw(SubKey(key, "cluster"), number), settings, options)
        .IgnoreError();
  };
  const bool exiles = strategy == Strategy::kExiles;
  const std::uint64_t draws =
      exiles || (IsTimeless(strategy) && Chance(Draw(key, 14), kMillion / 4)) ? 6 : 0;
  std::pair<int, std::uint64_t> best = {0, 0};
  for (std::uint64_t number = 0; number < draws; ++number) {
    draw(number);
    const int worth = exiles ? options.shape().replicas : int{options.Budget().wipes};
    if (worth > best.first) best = {worth, number};
  }
  draw(best.second);
}

// To an adversary a wipe is a restart. AnyWorld::ChooseLossOfFiles() sees to it that the disk is
// lost.
FaultBudget WithRestartsForWipes(FaultBudget budget) {
  budget.restarts |= budget.wipes;
  return budget;
}

// The faults that hunts choose from. A rate that the user gives wins over the cluster file.
FaultChoice FaultsOf(const AnyHuntSettings& settings) {
  FaultChoice faults = settings.profile.faults;
  const FaultChoice* const declared = settings.base->facts().faults;
  if (declared == nullptr) return faults;
  for (const FaultKind kind : declared->off) {
    if (!faults.RateOf(kind).has_value()) faults.SwitchOff({kind});
  }
  // A rate of kills says how nodes crash, and so holds even if the user has not listed them.
  for (const FaultRate& rate : declared->rates) {
    if (!faults.RateOf(rate.kind).has_value()) faults.SetRate(rate);
  }
  return faults;
}

// Counts the times of a run in timeouts. PacedAdversary heals it.
void Pace(std::uint64_t key, Strategy strategy, const AnyHuntSettings& settings, Duration timeout,
          RunSettings& run) {
  const std::int64_t tenth = timeout.microseconds() / 10;
  run.window = Duration(tenth << Below(Draw(key, 15), 4));
  run.workload.think_max = Duration(LogBetween(Draw(key, 4), tenth, 16 * tenth));
  run.faults = FaultsOf(settings);
  run.calm_events = 0;
  // A transaction takes milliseconds, so clients that think for a timeout would seldom overlap.
  if (Chance(Draw(key, 17), kMillion / 4 * 3))
    run.workload.burst = static_cast<std::uint16_t>(LogBetween(Draw(key, 18), 4, 15));
  if (strategy == Strategy::kOutages) run.workload.think_max = run.workload.think_max * 16;
  if (strategy == Strategy::kMarathons) run.workload.think_max = Milliseconds(1);
  if (!settings.exact_events) run.fault_events = 1'000'000;
}

// --latency and --rate with units hold for all runs, and so for this one.
void TakeLoad(const Load& load, const AnyHuntSettings& settings, AnyOptions& options) {
  RunSettings& run = options.settings();
  run.workload.load = load.times;
  if (run.workload.interval == Duration())
    run.workload.interval = std::min(load.interval * options.shape().clients, kMaxInterval);
  if (!settings.profile.latency.has_value())
    run.network.latency_min = run.network.latency_max = Load::kLeastLatency;
  run.network.ordered = settings.profile.ordered;
  run.window = Milliseconds(100);
  run.fault_events = 1'000'000'000;
  run.exam.timeouts = kTimeoutsOfRest;
  options.TakeLoad();
}

// Most runs begin before the newest version, so that they can be upgraded. 0 if there is only one.
std::uint32_t DrawFirstVersion(std::uint64_t draw, const Versions& versions,
                               const FaultChoice& faults) {
  if (!versions.are_several()) return 0;
  const bool is_older =
      faults.Allows(FaultKind::kUpgrade) && Chance(Mix(draw, 1), kMillion / 4 * 3);
  return static_cast<std::uint32_t>(
      Between(draw, versions.oldest, versions.newest - (is_older ? 1 : 0)));
}

// The exam of a protocol with its own clients only watches terms and digests. That costs as many
// events as the run before it, and such hunts make many runs, so few of them have one.
ExamOptions DrawExam(std::uint64_t draw, const AnyHuntSettings& settings) {
  if (!settings.base->facts().has_harness && !settings.has_conditions &&
      !Chance(Mix(draw, 2), kMillion / 8))
    return {};
  ExamOptions exam{kTimeoutsOfRest};
  if (Chance(draw, settings.base->facts().has_harness ? kMillion / 16 : kMillion / 64))
    exam.timeouts = static_cast<std::uint32_t>(LogBetween(Mix(draw, 1), 128, 511));
  for (const OperationWeight& kind : settings.workload.weights) {
    if (kind.weight > 0) exam.operations.push_back(kind.kind);
  }
  return exam;
}

// Partial synchrony (Dwork, Lynch and Stockmeyer, 1988): messages arrive within a bound that the
// protocol does not know. No term need last, because a backoff may end with each success. So no
// other fault is permanent, and there is no exam.
void DrawSlowNetwork(std::uint64_t key, AnyOptions& options) {
  RunSettings& run = options.settings();
  if (!run.faults.Allows(FaultKind::kLastingSlowNode) || !Chance(key, kMillion / 2)) return;
  const std::int64_t timeout = options.Timeout().microseconds();
  const Duration latency(Between(Draw(key, 1), timeout, timeout * kMaxLatencyInTimeouts));
  const std::optional<Duration> bound = BoundOnSlowNetwork(options, latency);
  if (!bound.has_value()) return;
  run.liveness_bound = *bound;
  run.network.latency_max = latency;
  run.network.latency_min = Duration(latency.microseconds() / 8 * 7);
  run.exam = {};
  for (const internal::FaultRow& row : internal::kFaultTable) {
    if (IsLasting(row.kind)) run.faults.SwitchOff({row.kind});
  }
}

// Of the numbers that the user allows, the one that is nearest to `wanted`.
std::uint16_t NearestTo(int wanted, const std::vector<std::uint16_t>& allowed) {
  return std::ranges::min(allowed, {}, [wanted](int number) { return std::abs(number - wanted); });
}

}  // namespace

Strategy StrategyOfRun(std::uint64_t seed, const AnyHuntSettings& settings) {
  const Strategy named = StrategyOf(seed, settings.strategy);
  const bool timed =
      settings.profile.latency.has_value() || settings.workload.interval() != Duration();
  const bool possible =
      !MissingFor(named, settings.profile.faults).has_value() && !(timed && IsTimeless(named));
  if (settings.base == nullptr) return possible ? named : Strategy::kSprints;
  const ProtocolFacts& facts = settings.base->facts();
  // Fencing needs a third party, and so roles. A run of stragglers is as long as ten walks.
  if (!facts.vocabulary.roles.empty() && named == Strategy::kWalks &&
      !settings.strategy.has_value() &&
      !MissingFor(Strategy::kStragglers, settings.profile.faults).has_value() &&
      Chance(SubKey(seed, "straggler"), kMillion / 12))
    return Strategy::kStragglers;
  if (settings.has_liars && named == Strategy::kWalks && !settings.strategy.has_value() &&
      !MissingFor(Strategy::kRounds, settings.profile.faults).has_value() &&
      Chance(SubKey(seed, "rounds"), kMillion / 3))
    return Strategy::kRounds;
  // Hunts of a protocol with its own clients make many runs, and mostly look for bugs of order.
  const std::uint32_t kept = named == Strategy::kLosses ? kMillion / 4 : kMillion / 8;
  if (PacedAdversary::HealsByItself(named) && !settings.strategy.has_value() &&
      !facts.has_harness && !Chance(SubKey(seed, "long run"), kept))
    return Strategy::kSprints;
  if (!RunsAreSlow(facts.vocabulary)) return possible ? named : Strategy::kSprints;
  return PacedAdversary::Supports(named) && !MissingFor(named, FaultsOf(settings)).has_value()
             ? named
             : Strategy::kSprints;
}

std::uint64_t DrawKnobsOf(std::uint64_t key, ProtocolFacts::Names knobs, std::uint64_t on,
                          std::uint64_t off) {
  std::uint64_t drawn = 0;
  for (std::size_t i = 0; i < knobs.size(); ++i)
    drawn |= std::uint64_t{Chance(SubKey(key, knobs[i]), kMillion / 2)} << i;
  return on | (drawn & ~off);
}

absl::Status DrawCluster(std::optional<std::uint64_t> key, const AnyHuntSettings& settings,
                         AnyOptions& options) {
  constexpr std::uint64_t kTries = 64;
  const AnyOptions::Shape sizes = options.shape();
  for (std::uint64_t i = key.has_value() ? 0 : kTries; i < 2 * kTries; ++i) {
    const std::uint64_t drawn = i == 0 ? *key : Draw(SubKey(i < kTries ? *key : 0, "again"), i);
    if (TryCluster(drawn, settings, true, sizes, options).ok()) return absl::OkStatus();
  }
  return TryCluster(0, settings, false, sizes, options);
}

AnyOptions::Shape DrawSizesOfGroups(std::uint64_t key, const AnyHuntSettings& settings,
                                    std::optional<std::uint16_t> replicas) {
  const auto roles = settings.base->facts().vocabulary.roles;
  const GroupSizes groups = DrawGroupSizes(key, roles, settings.groups, replicas);
  return {.replicas = ClusterLayout(roles, groups, 0).replicas(), .groups = groups};
}

void DrawOptions(std::uint64_t seed, const AnyHuntSettings& settings, AnyOptions& options) {
  const ProtocolFacts& facts = options.facts();
  const Strategy strategy = StrategyOfRun(seed, settings);
  const std::uint64_t key = SubKey(FamilyOf(strategy, seed), "run options");
  const auto pick = [key](const std::vector<std::uint16_t>& from, std::uint64_t name) {
    return from[Below(Draw(key, name), from.size())];
  };
  const RunShape shape = DrawRunShape(strategy, seed, settings.fault_events);
  AnyOptions::Shape sizes;
  sizes.replicas =
      shape.fewest_replicas ? std::ranges::min(settings.replicas) : pick(settings.replicas, 1);
  const bool is_middle = shape.middle_replicas && !shape.fewest_replicas;
  if (is_middle)
    sizes.replicas = NearestTo(std::ranges::min(settings.replicas) + 2, settings.replicas);
  if (!facts.vocabulary.roles.empty()) {
    std::optional<std::uint16_t> total;
    if (settings.fixed.replicas || shape.fewest_replicas)
      total = settings.fixed.replicas ? sizes.replicas : 0;
    sizes = is_middle && !total.has_value() ? DrawOneLargerGroup(Draw(key, 12), settings)
                                            : DrawSizesOfGroups(Draw(key, 12), settings, total);
  }
  if (facts.has_clients) {
    sizes.clients =
        shape.most_clients ? std::ranges::max(settings.clients) : pick(settings.clients, 2);
    if (shape.few_clients)
      sizes.clients = NearestTo(static_cast<int>(Between(Draw(key, 2), 2, 4)), settings.clients);
  }
  const Load* const load = strategy == Strategy::kMarathons ? facts.load : nullptr;
  if (load != nullptr && settings.clients.size() > 1)
    sizes.clients = settings.fixed.replicas ? sizes.replicas : facts.vocabulary.only_replicas;
  DrawClusterFor(strategy, key, settings, sizes, options);

  RunSettings& run = options.settings() = RunSettings();
  run.liveness_bound = options.LivenessBound(settings.fixed.latency).value_or(kLeastLivenessBound);
  run.workload.salt = shape.few_clients ? SaltOfConflicts(Draw(key, 3), options) : Draw(key, 3);
  // Think times range from almost no pause to pauses long enough for whole view changes.
  run.workload.think_max =
      shape.think_max.value_or(Microseconds(LogBetween(Draw(key, 4), 2'000, 512'000)));
  const bool drawn = settings.workload.mix == WorkloadChoice::Mix::kDrawn ||
                     (settings.workload.mix == WorkloadChoice::Mix::kAsDeclared &&
                      facts.draws_kinds && (shape.drawn_mix || !facts.draws_operations));
  run.workload.mix =
      drawn ? DrawMixOf(Draw(key, 10), facts.operation_kinds) : settings.workload.weights;
  run.workload.is_mix_drawn = drawn;
  if (drawn && shape.two_kinds && facts.operation_kinds.size() > 2)
    run.workload.mix = DrawTwoKinds(Draw(key, 10), facts.operation_kinds);
  if (drawn && shape.one_kind && !facts.operation_kinds.empty())
    run.workload.mix = DrawOneKind(Draw(key, 10), facts.operation_kinds);
  run.workload.outstanding =
      settings.workload.outstanding != 0
          ? settings.workload.outstanding
          : static_cast<std::uint16_t>(LogBetween(Draw(key, 11), 1, facts.most_outstanding));
  run.workload.interval = settings.workload.interval();
  run.network.salt = Draw(key, 5);
  run.network.latency_max =
      run.network.latency_min +
      Microseconds(Between(Draw(key, 6), 0, kMostLatencySpread.microseconds()));
  run.entropy_salt = Draw(key, 7);
  run.clock_offset_max = Narrower(settings.profile.faults.clocks, options.Budget().clocks).offset;
  run.fault_events = settings.exact_events
                         ? settings.fault_events
                         : shape.fault_events * CountReplicatedGroups(options.layout());
  run.calm_events = shape.calm_events * CountReplicatedGroups(options.layout()) *
                    std::max<std::uint64_t>(1, (options.shape().replicas + sizes.clients) / 6);
  run.guarantees = settings.guarantees;
  run.waives = settings.waives;
  run.guess_roles = strategy != Strategy::kSwarm &&
                    (settings.guess_roles ||
                     (!facts.vocabulary.summarizes && Chance(Draw(key, 13), kMillion / 8 * 7)));
  // So little time passes in a walk that no timer fires by itself.
  if (IsTimeless(strategy)) run.disk_latency = Microseconds(4);
  run.network.ordered = facts.network == Network::kOrdered || shape.ordered;
  run.sabotage = settings.sabotage;
  run.version = DrawFirstVersion(Draw(key, 16), facts.vocabulary.versions, FaultsOf(settings));
  settings.profile.ApplyTo(run);
  if (RunsAreSlow(facts.vocabulary)) {
    Pace(key, strategy, settings, options.Timeout(), run);
    if (std::ranges::count(settings.fixed.names, "start") == 0)
      options.ChooseStart(static_cast<std::uint16_t>(1 + ((seed & kStartBits) >> kStartShift)));
    // Such a client only runs drivers.
    if (!facts.draws_operations) run.workload.scripted.assign(options.shape().clients, 0);
  }
  if (run.version + 1 < facts.vocabulary.versions.newest && Chance(Draw(key, 19), kMillion / 4 * 3))
    run.last_version = facts.vocabulary.versions.newest;
  run.workload.values =
      Chance(Draw(key, 20), kMillion / 4) ? DrawnValues::kRepeated : DrawnValues::kWithZero;
  run.workload.spares_checkers = run.insist_on_key = true;
  if (run.calm_events == 0) run.exam = DrawExam(Draw(key, 21), settings);
  if (facts.supports_byzantine) {
    run.byzantine = DrawByzantine(Draw(key, 22), options.shape().replicas,
                                  options.Budget().byzantine, run.faults, facts.has_lie_hook);
  }
  if (strategy == Strategy::kSprints && run.calm_events == 0 && settings.checks_liveness &&
      !settings.profile.latency.has_value())
    DrawSlowNetwork(Draw(key, 23), options);
  // Binaries report nothing to compare, and liars go on until healing.
  if (run.calm_events == 0 && facts.has_clients && !RunsAreSlow(facts.vocabulary) &&
      run.byzantine.replicas.empty() && run.byzantine.twins.empty() &&
      Chance(Draw(key, 24), kMillion / 3))
    run.idle_faults = std::min(options.Timeout() * LogBetween(Draw(key, 25), 1, 15), kMaxInterval);
  if (load != nullptr) TakeLoad(*load, settings, options);
  // With timers of hours, nearly all windows of the usual length would pass without a step.
  if (options.Timeout() > Seconds(10))
    run.window = std::max(run.window,
                          Duration(std::min(options.Timeout(), kMaxInterval).microseconds() / 100));
}

SwarmShape ShapeOf(const AnyOptions& options, bool beyond_fault_model) {
  const RunSettings& settings = options.settings();
  const ClusterLayout layout = options.layout();
  std::vector<FaultBudget> group_budgets;
  for (std::size_t i = 0; layout.is_declared() && i < layout.size(); ++i)
    group_budgets.push_back(WithRestartsForWipes(options.GroupBudget(layout[i])));
  return SwarmShape{
      .replicas = settings.byzantine.WithTwins(options.shape().replicas),
      .clients = options.shape().clients,
      .budget = WithRestartsForWipes(options.Budget()),
      .message_types = static_cast<std::uint8_t>(options.facts().vocabulary.messages.size()),
      .window = settings.window,
      .beyond_fault_model = beyond_fault_model,
      .faults = settings.faults,
      .ordered = settings.network.ordered,
      .timeout = options.Timeout(),
      .fault_events = settings.fault_events,
      .files = options.facts().has_files,
      .layout = layout,
      .group_budgets = std::move(group_budgets),
      .brief = settings.calm_events != 0,
      .syncs_fail = options.facts().syncs_fail,
      .sockets = options.facts().has_sockets,
      .upgrades = options.facts().vocabulary.versions.are_several(),
      .wall_clocks = options.facts().has_wall_clock,
      .spared = options.facts().spared,
      .twins = settings.byzantine.twins,
      .has_terms = options.facts().vocabulary.summarizes,
      .liars = settings.byzantine.replicas |
               (ReplicaSet::First(settings.byzantine.WithTwins(options.shape().replicas)) -
                ReplicaSet::First(options.shape().replicas))};
}

SwarmShape ShapeOf(const AnyOptions& options, const AnyHuntSettings& settings) {
  SwarmShape shape = ShapeOf(options, settings.beyond_fault_model);
  shape.exact_events = settings.exact_events;
  return shape;
}

}  // namespace stampede
