// What default hunts draw, held against the fault model from both sides: nothing beyond it, and
// each situation that it allows in some run. An observer that knows no strategy is the judge.
#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <gmock/gmock.h>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/hunt/findings/shrink_within.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/hunt/runs/process_hunt.h"
#include "stampede/protocols/shipped.h"
#include "stampede/replay/readable.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/engine/role_guess.h"

namespace stampede {
namespace {

const ProtocolDriver& ShippedDriver(const std::string& name) {
  static const auto& registry = *new ProtocolRegistry(ShippedProtocols());
  return **registry.Find(name);
}

std::uint64_t SeedOfDefaultHunt(std::uint64_t run) {
  HuntPlan plan;
  plan.seed = 1;
  plan.portfolio = true;
  return plan.SeedOf(run);
}

// Names what happens in one run.
class Witness final : public RunObserver {
 public:
  Witness(const SeededRuns& runs, std::uint64_t seed) : spec_(runs.SpecOf(seed)) {
    shape_ = runs.protocol().ShapeOf(spec_);
    Note(spec_.settings.workload.mix.size() == 2, "two kinds of operations");
    Note(spec_.settings.network.ordered, "an ordered network");
    run_ = runs.protocol().Begin(spec_, {seed, runs.AdversaryOf(seed), nullptr, this}, "").value();
    outcome = run_->Finish();
  }

  void OnSent(const MessageName& name, const MessageFault& fault, Time) override {
    Note(fault.drop, "drop");
    Note(fault.hold, "hold");
    Note(fault.duplicate, "duplicate");
    Note(fault.delay > Duration(), "delay");
    auto& [slow, quick] = delays_[name.type];
    ++(fault.delay > shape_.timeout ? slow : quick);
    Note(slow >= 3 && quick == 0, "a type of message that always outlasts a timeout");
    if (fault.hold && !name.to.is_client())
      held_[name.Packed()] = run_->summaries()[name.to.index()];
  }
  void OnReleased(const MessageName& name, const ReleasePoint&) override {
    if (name.to.is_client() || !held_.contains(name.Packed())) return;
    const ReplicaSummary& then = held_[name.Packed()];
    const ReplicaSummary& now = run_->summaries()[name.to.index()];
    Note(then.leading && now.leading && now.term > then.term,
         "a message that waits until its receiver leads again");
  }
  void OnWindow(std::uint64_t, const FaultState& faults) override { NoteFaults(faults); }
  void OnCrash(const CrashPoint& crash) override { NoteCrash(crash.node, crash.loss, crash.down); }
  void OnStep(const StepView& step) override {
    syncs_ = std::ranges::count(step.effects, EffectKind::kSync, &EffectView::kind) > 0;
  }
  void OnCommand(const Command& command, Time) override {
    if (const auto* crash = std::get_if<CrashNode>(&command))
      NoteCrash(crash->node, crash->loss, crash->down);
    Note(std::holds_alternative<FireTimer>(command), "a timer before its clock");
    if (const auto* change = std::get_if<ChangeFaults>(&command)) {
      NoteFaults(change->faults);
      const std::size_t slot = change->faults.slots().SlotOf(run_->world().latest_node());
      Note(syncs_ && change->faults.node(slot).disk_full, "a disk that stalls as a write begins");
    }
  }
  void OnHeal(const FaultState& lasting) override {
    Note(!lasting.lossy_links().empty(), "lasting-loss");
    int replaced = 0;
    for (std::size_t a = 0; a < spec_.replicas; ++a) {
      int links = 0;
      for (std::size_t b = 0; b < spec_.replicas; ++b)
        links += a != b && !lasting.IsCut(a, b) && !lasting.IsCut(b, a) ? 1 : 0;
      Note(links == 1 && spec_.replicas >= 5, "a lasting isolation that spares one link");
      Note(lasting.node(a).paused, "lasting-pause");
      replaced += lasting.node(a).paused && !run_->summaries()[a].member ? 1 : 0;
    }
    const auto [first, last] = std::ranges::minmax(run_->summaries(), {}, &ReplicaSummary::epoch);
    Note(replaced >= 2 && first.member && last.epoch >= first.epoch + 2,
         "a replica that missed several changes, whose replaced peers are off");
  }

  std::set<std::string> seen;
  RunOutcome outcome;

 private:
  void Note(bool happens, const char* what) {
    if (happens) seen.insert(what);
  }
  void NoteFaults(const FaultState& faults) {
    const std::vector<fault::Cut> cuts = fault::Cut::In(faults);
    Note(cuts.size() == 2 && cuts[0].links[0].to->is_client(),
         "a cut between a client and one replica");
    for (std::size_t slot = 0; slot < faults.nodes(); ++slot) {
      const NodeFaults& node = faults.node(slot);
      Note(node.clock_jump > Duration(), "clock-jump");
      Note(node.clock_jump > shape_.budget.clocks.jump, "a jump beyond the budget");
      Note(node.disk_full, "full-disk");
    }
  }
  void NoteCrash(NodeId node, DiskLoss loss, Duration down) {
    Note(node.is_client(), "client-crash");
    Note(!node.is_client() && down == Duration(), "crash");
    Note(!node.is_client() && down > Duration(), "restart");
    Note(loss == DiskLoss::kEverything && !shape_.budget.wipes, "a wipe beyond the budget");
    Note(loss == DiskLoss::kStale || loss == DiskLoss::kCorrupted, "a disk that lies");
  }

  RunSpec spec_;
  SwarmShape shape_;
  std::unique_ptr<CheckedRun> run_;
  std::map<std::uint8_t, std::pair<int, int>> delays_;
  std::map<std::uint64_t, ReplicaSummary> held_;
  bool syncs_ = false;
};

std::set<std::string> SeenInHunt(const std::string& protocol, const RunChoices& choices,
                                 std::uint64_t count, std::set<Strategy>* strategies = nullptr) {
  const auto runs = ShippedDriver(protocol).Open(choices).value();
  std::set<std::string> seen;
  for (std::uint64_t run = 0; run < count; ++run) {
    Witness witness(*runs, SeedOfDefaultHunt(run));
    EXPECT_EQ(witness.outcome.violation, std::nullopt) << SeedOfDefaultHunt(run);
    seen.merge(witness.seen);
    if (strategies != nullptr) strategies->insert(runs->StrategyOf(SeedOfDefaultHunt(run)));
  }
  return seen;
}

TEST(DefaultHunts, DrawWhatTheFaultModelAllowsAndNoMore) {
  for (const char* protocol : {"raft", "vsr"}) {
    EXPECT_THAT(
        SeenInHunt(protocol, {}, 3'000),
        testing::UnorderedElementsAre(
            "drop", "hold", "duplicate", "delay", "clock-jump", "full-disk", "crash", "restart",
            "client-crash", "lasting-pause", "lasting-loss", "two kinds of operations",
            "an ordered network", "a type of message that always outlasts a timeout",
            "a message that waits until its receiver leads again",
            "a disk that stalls as a write begins", "a cut between a client and one replica",
            "a lasting isolation that spares one link",
            "a replica that missed several changes, whose replaced peers are off"))
        << protocol;
  }
}

// The name of the first invariant that one of so many runs violates, or "".
std::string FirstViolation(const std::string& protocol, const RunChoices& choices,
                           std::uint64_t count) {
  const auto runs = ShippedDriver(protocol).Open(choices).value();
  for (std::uint64_t run = 0; run < count; ++run) {
    const RunOutcome outcome = Witness(*runs, SeedOfDefaultHunt(run)).outcome;
    if (outcome.violation.has_value()) return outcome.violation->invariant;
  }
  return "";
}

TEST(DefaultHunts, FindAMessageThatOutlivesTheRecoveryOfItsSender) {
  EXPECT_EQ(FirstViolation("vsr", {.defect = "paper-recovery"}, 5'000), "promise");
}

TEST(DefaultHunts, FindAnElectionUnderALeaseByLinearizabilityAlone) {
  const RunChoices choices{.defect = "votes-under-a-lease",
                           .settings = {{"reads", "lease"}},
                           .disable = {"healthy-leader", "leader-stays", "current-reads"}};
  EXPECT_EQ(FirstViolation("raft", choices, 3'000), "linearizability");
}

TEST(DefaultHunts, HaveNoFaultThatIsOffAndKeepTheirOtherStrategies) {
  using enum FaultKind;
  const std::vector<std::vector<FaultKind>> choices = {
      {kDrop},       {kDuplicate}, {kHold},        {kDelay, kReorder}, {kClockJump},
      {kFullDisk},   {kCrash},     {kClientCrash}, {kLastingPause},    {kRestart, kTargetedCrash},
      {kLastingLoss}};
  for (const std::vector<FaultKind>& off : choices) {
    RunChoices without;
    without.profile.faults.SwitchOff(off);
    std::set<Strategy> strategies;
    const std::string name(EnumName(off.front()));
    EXPECT_THAT(SeenInHunt("vsr", without, 400, &strategies),
                testing::Not(testing::Contains(name)));
    EXPECT_GE(strategies.size(), 7u) << name;
  }
}

TEST(ScriptedStrategies, AlsoDisturbTheRepair) {
  for (const Strategy strategy : {Strategy::kLosses, Strategy::kOutages, Strategy::kExiles}) {
    EXPECT_THAT(SeenInHunt("raft", {.strategy = strategy}, 20),
                testing::IsSupersetOf({"drop", "delay"}))
        << EnumName(strategy);
  }
}

TEST(DefaultHunts, FireLongTimersWithoutLongJumps) {
  const RunChoices slow{.settings = {{"election_timeout", "900ms"}}, .strategy = Strategy::kWalks};
  const std::set<std::string> seen = SeenInHunt("raft", slow, 100);
  EXPECT_TRUE(seen.contains("clock-jump"));
  EXPECT_FALSE(seen.contains("a jump beyond the budget"));
}

// The `fingerprint` of `stampede hunt PROTOCOL --runs 500 --seed 11 --format json`.
std::uint64_t FingerprintOfDefaultHunt(const std::string& protocol) {
  const auto runs = ShippedDriver(protocol).Open({}).value();
  HuntPlan plan{.seed = 11, .runs = 500};
  FitPlanTo(*runs, plan);
  std::set<Strategy> strategies;
  for (std::uint64_t run = 0; run < plan.runs; ++run)
    strategies.insert(runs->StrategyOf(plan.SeedOf(run)));
  for (std::size_t i = 0; i < kStrategyCount; ++i) {
    const auto strategy = static_cast<Strategy>(i);
    EXPECT_TRUE(ShareOf(strategy) == 0 || strategies.contains(strategy))
        << "choose a seed whose runs include " << EnumName(strategy);
  }
  const std::atomic<bool> stop{false};
  const auto new_worker = [&] { return runs->NewWorker(); };
  return Hunt(plan, new_worker, stop, {}, std::chrono::milliseconds(100)).totals.fingerprint;
}

// The same with every compiler and build type. A commit that changes a rule of a protocol or a
// random draw of a strategy changes these values, and says why.
TEST(DefaultHunts, HaveTheirGoldenFingerprints) {
  EXPECT_EQ(FingerprintOfDefaultHunt("vsr"), 17410248781363441116u);
  EXPECT_EQ(FingerprintOfDefaultHunt("raft"), 9180158135346136514u);
  EXPECT_EQ(FingerprintOfDefaultHunt("abd"), 15633328055267502080u);
}

// A worker forks where it can, and Record() makes each run from its start.
TEST(Branches, AreTheSameRunsForkedOrRepeatedAndInAnyOrder) {
  const auto runs = ShippedDriver("raft").Open({.strategy = Strategy::kBranches}).value();
  HuntPlan plan;
  plan.branches = true;
  const auto in_order = runs->NewWorker();
  const auto mixed = runs->NewWorker();
  std::set<std::uint64_t> fingerprints;
  std::uint64_t steps = 0;
  constexpr std::uint64_t kRuns = 256;
  for (std::uint64_t run = 0; run < kRuns; ++run) {
    const RunOutcome outcome = in_order->Run(plan.SeedOf(run));
    ASSERT_EQ(outcome, runs->Record(plan.SeedOf(run), {})) << run;
    mixed->Run(plan.SeedOf(run * 67 % kRuns));
    fingerprints.insert(outcome.fingerprint);
    steps += outcome.steps;
  }
  EXPECT_EQ(in_order->totals(), mixed->totals());
  EXPECT_EQ(fingerprints.size(), kRuns);
  EXPECT_LT(in_order->totals().events, steps * 3 / 4);  // the rest was not made again
}

// A worker takes many steps at a time, and reuses its world. A recorded run does neither.
TEST(Strategies, MakeTheSameRunsInAHuntAndInAReplay) {
  for (std::size_t number = 0; number < 3 * kStrategyCount; ++number) {
    const auto strategy = static_cast<Strategy>(number / 3);
    const auto runs = ShippedDriver(std::array{"raft", "vsr", "abd"}[number % 3])
                          .Open({.strategy = strategy})
                          .value();
    const auto worker = runs->NewWorker();
    for (std::uint64_t seed = 0; seed < 40; ++seed)
      ASSERT_EQ(worker->Run(seed), runs->Record(seed, {})) << EnumName(strategy) << " " << seed;
  }
}

TEST(Strategies, MakeRunsThatTheirTracesAndScenariosMakeAgain) {
  for (std::uint64_t seed = 0; seed < 18 * kStrategyCount; ++seed) {
    const auto strategy = static_cast<Strategy>(seed % kStrategyCount);
    const ProtocolDriver& protocol = ShippedDriver(std::array{"raft", "vsr", "abd"}[seed % 3]);
    SCOPED_TRACE(std::string(EnumName(strategy)) + " " + std::to_string(seed));
    const auto runs = protocol.Open({.strategy = strategy, .guess_roles = seed % 2 == 0}).value();
    std::ostringstream trace;
    scenario::Scenario scenario;
    RunOutputs outputs;
    outputs.trace = &trace;
    outputs.scenario = &scenario;
    const RunOutcome outcome = runs->Record(seed, outputs);
    EXPECT_EQ(protocol.Replay(trace.str(), {}, {}).value().difference, "");
    if (strategy == Strategy::kSwarm) continue;  // scenarios/scenario_test.cc has its scenarios
    RunOutputs as_far;
    as_far.until_step = outcome.steps;
    const auto text =
        ParseScenario(WriteScenario(scenario, protocol.vocabulary(), ""), protocol.vocabulary());
    EXPECT_EQ(protocol.RunScenario(text.value(), false, as_far).value().run.fingerprint,
              outcome.fingerprint);
  }
}

// Holds a guess against the summary after each step of a replica.
class GuessJudge final : public RunObserver {
 public:
  void Judge(const SeededRuns& runs, std::uint64_t seed) {
    const RunSpec spec = runs.SpecOf(seed);
    guess_.Start({spec.replicas, spec.clients});
    const auto run =
        runs.protocol().Begin(spec, {seed, runs.AdversaryOf(seed), nullptr, this}, "").value();
    run_ = run.get();
    run->Finish();
  }
  void OnStep(const StepView& step) override {
    if (step.node.is_client()) return;
    std::vector<Effect> effects;
    for (const EffectView& effect : step.effects)
      effects.push_back({effect.kind, effect.type, effect.to});
    guess_.Learn(step.node, step.cause.packed_name, effects, 0);
    const bool leads = run_->summaries()[step.node.index()].leading;
    const bool guessed = guess_.roles()[step.node.index()].leading;
    ++(leads ? of_leaders : of_others)[guessed ? 1 : 0];
  }

  std::array<double, 2> of_leaders{};  // steps that are guessed to be a follower's, a leader's
  std::array<double, 2> of_others{};

 private:
  const CheckedRun* run_ = nullptr;
  RoleGuess guess_;
};

TEST(RoleGuess, AgreesWithSummarizeInMostSteps) {
  for (const char* protocol : {"raft", "vsr"}) {
    const auto runs = ShippedDriver(protocol).Open({.strategy = Strategy::kQuorums}).value();
    GuessJudge judge;
    for (std::uint64_t seed = 0; seed < 200; ++seed) judge.Judge(*runs, seed);
    EXPECT_GT(judge.of_leaders[1], judge.of_leaders[0]) << protocol;
    EXPECT_GT(judge.of_others[0], 5 * judge.of_others[1]) << protocol;
  }
}

scenario::Scenario FirstFindingShrunk(const std::string& name, const RunChoices& choices) {
  const ProtocolDriver& protocol = ShippedDriver(name);
  const auto runs = protocol.Open(choices).value();
  const auto worker = runs->NewWorker();
  std::uint64_t seed = 0;
  while (seed < 20'000 && !worker->Run(seed).violation.has_value()) ++seed;
  scenario::Scenario found;
  RunOutputs outputs;
  outputs.scenario = &found;
  runs->Record(seed, outputs);
  return ShrinkWithin({.runs = 10'000}, protocol, found).value().shrunk.scenario;
}

TEST(Shrinking, MakesAScheduleOnAnOrderedNetwork) {
  RunChoices choices{.defect = "longest-log-wins", .strategy = Strategy::kSwarm};
  choices.profile.ordered = true;
  const ProtocolDriver& vsr = ShippedDriver("vsr");
  const auto schedule = vsr.Schedule(FirstFindingShrunk("vsr", choices), [] { return false; });
  ASSERT_TRUE(schedule.has_value());
  EXPECT_TRUE(schedule->manual_delivery && schedule->ordered.value_or(false));
  EXPECT_EQ(Disagreement(schedule->expect, vsr.RunScenario(*schedule, false, {}).value()), "");
}

TEST(Shrinking, LeavesFewActionsOfLongRunsAmongManyReplicas) {
  for (const auto& [protocol, defect, actions] :
       {std::tuple("abd", "no-write-back", 28u), std::tuple("raft", "old-vote-counts", 10u)}) {
    const RunChoices choices{.replicas = {7}, .defect = defect, .strategy = Strategy::kSwarm};
    EXPECT_LE(CountActions(FirstFindingShrunk(protocol, choices)), actions) << defect;
  }
}

}  // namespace
}  // namespace stampede
