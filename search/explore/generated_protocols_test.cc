// Hunts and the exhaustive search check each other, on generated protocols.
//
// STAMPEDE_GENERATED_PROTOCOLS sets how many there are.
#include <cstdint>
#include <cstdlib>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/text/json.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/table_protocol.h"

namespace stampede {
namespace {

struct Seen {
  std::set<std::uint64_t> sights;
  std::set<std::uint64_t> reactions;

  template <class F>
  void During(const F& f) {
    TableLog::sights = &sights;
    TableLog::reactions = &reactions;
    f();
    TableLog::sights = TableLog::reactions = nullptr;
  }
};

// Counts what a run of the World spends of the budgets of a search, from what it observes alone.
// As long as the run is within the bounds, the search must have seen each of its steps.
class Spending final : public WholeRunObserver {
 public:
  Spending(const ExploreOptions& bounds, const Seen& searched, Seen& all)
      : bounds_(bounds), searched_(searched), all_(all) {}

  void Follow(const SeededRuns& runs, std::uint64_t seed) {
    RunOutputs outputs;
    outputs.observer = this;
    outputs.until_step = 40;
    step_.During([&] { runs.Record(seed, outputs); });
  }

  void OnBegin(const ProtocolDriver& protocol, const RunSpec&) override {
    timers_ = protocol.vocabulary().timers;
  }
  void OnEnd(const RunOutcome&) override {}
  void OnCrash(const CrashPoint& crash) override {
    ++(crash.node.is_client() ? spent_.client_crash : spent_.crash);
    // The writes of parts are edits, and a search says that it does not tear those in every way.
    is_torn_ |= crash.loss == DiskLoss::kTorn && crash.tear != 0 && bounds_.replicas > 2;
    story_ += ToJson(crash).dump() + "\n";
  }

  void OnStep(const StepView& step) override {
    for (auto& [node, disk] : disks_) {
      const bool ends = node == step.node && step.input == InputKind::kSynced;
      if (disk.syncs > 0 && !ends && !std::exchange(disk.has_stalled, true)) ++spent_.slow_disk;
    }
    Disk& disk = disks_[step.node];
    if (step.input == InputKind::kSynced) disk = {disk.syncs - 1, false};
    for (const EffectView& effect : step.effects)
      disk.syncs += effect.kind == EffectKind::kSync ? 1 : 0;
    if (step.crashed) disk = {};
    if (step.input == InputKind::kExpire) {
      const auto& named = bounds_.budget.timers;
      ++(!named.empty() && named[0].first == timers_[step.timer] ? red_ : spent_.timer);
    }
    if (step.input == InputKind::kInvoke) ++operations_;
    if (step.input == InputKind::kReceive) {
      MessageName name = MessageName::Unpack(step.cause.packed_name);
      name.copy = 0;
      spent_.repeat += received_.insert(name.Packed()).second ? 0u : 1u;
    }
    if (!IsWithinBounds() || testing::Test::HasFailure()) return;
    story_ += StepText(step).Show() + "\n";
    EXPECT_TRUE(std::ranges::includes(searched_.sights, step_.sights) &&
                std::ranges::includes(searched_.reactions, step_.reactions))
        << "The search misses the last step of:\n"
        << story_;
    all_.sights.merge(step_.sights);
    all_.reactions.merge(step_.reactions);
  }

 private:
  struct Disk {
    int syncs = 0;  // asked for, and not done
    bool has_stalled = false;
  };

  bool IsWithinBounds() const {
    const ExploreBudget& most = bounds_.budget;
    return spent_.timer <= most.timer && spent_.crash <= most.crash &&
           spent_.repeat <= most.repeat && spent_.client_crash <= most.client_crash &&
           spent_.slow_disk <= most.slow_disk && red_ <= 1 && operations_ <= bounds_.operations &&
           !is_torn_;
  }

  const ExploreOptions& bounds_;
  const Seen& searched_;
  Seen& all_;
  std::span<const std::string_view> timers_;
  bool is_torn_ = false;
  std::string story_;
  Seen step_;
  ExploreBudget spent_;
  std::uint32_t red_ = 0;
  std::uint32_t operations_ = 0;
  std::map<NodeId, Disk> disks_;
  std::set<std::uint64_t> received_;
};

// Holds the search against hunts, on the protocols that the tables make of one type.
class Comparison {
 public:
  template <class P>
  static Comparison Of() {
    return Comparison(NewProtocolDriver<P>(), NewExplorer<P>(), kHasParts<P>);
  }

  void Run(std::uint64_t protocols) const;

 private:
  Comparison(std::unique_ptr<ProtocolDriver> protocol, std::unique_ptr<Explorer> explorer,
             bool is_nested)
      : protocol_(std::move(protocol)),
        explorer_(std::move(explorer)),
        is_nested_(is_nested),
        prefix_(is_nested ? "part." : "") {}

  ExploreOptions BoundsOf(std::uint64_t table) const {
    const auto draw = [table](std::uint64_t name, std::uint64_t below) {
      return static_cast<std::uint32_t>(Below(Draw(table, name), below));
    };
    ExploreOptions options{.replicas = static_cast<std::uint16_t>(is_nested_ ? 3 : 2),
                           .operations = static_cast<std::uint16_t>(1 + draw(1, 4) / 3)};
    options.budget = {.repeat = draw(2, 2),
                      .crash = (draw(3, 5) + 2) / 3,
                      .client_crash = draw(4, 5) / 4,
                      .timer = draw(5, 2) + (is_nested_ ? 1 : 0),
                      .slow_disk = draw(6, 3)};
    if (draw(7, 6) == 0) options.budget.timers = {{prefix_ + "red", 1}};
    options.settings = {{prefix_ + "table", std::to_string(table)}};
    options.most_states = 4'000;
    return options;
  }

  ExploreReport Search(const ExploreOptions& options, Seen& seen) const {
    absl::StatusOr<ExploreReport> report;
    seen.During([&] { report = Explore(*protocol_, *explorer_, options); });
    EXPECT_TRUE(report.ok()) << report.status();
    return report.value_or(ExploreReport());
  }

  Seen Hunt(const ExploreOptions& bounds, const Seen& searched) const {
    RunChoices choices{.replicas = {bounds.replicas}, .clients = {1}, .settings = bounds.settings};
    // Runs are short, so faults are frequent. Messages are as fast as disks, so they race.
    choices.profile.latency = {Microseconds(20), Microseconds(400)};
    choices.workload.per_second = 2'000;
    Seen seen;
    const auto runs = protocol_->Open(choices);
    for (std::uint64_t run = 0; run < 60; ++run)
      Spending(bounds, searched, seen).Follow(**runs, Mix(run, 1));
    choices.profile.faults.DrawOnly(
        {FaultKind::kRestart, FaultKind::kClientCrash, FaultKind::kDuplicate});
    choices.profile.faults.SetRate({FaultKind::kRestart, 600'000});
    choices.profile.faults.SetRate({FaultKind::kDuplicate, 200'000});
    const auto crashing = protocol_->Open(choices);
    for (std::uint64_t run = 0; run < 100; ++run)
      Spending(bounds, searched, seen).Follow(**crashing, run);
    return seen;
  }

  // Forbids one of `what`. Both searches must find it, with a schedule that fails in the World.
  void ExpectFound(ExploreOptions options, const char* setting, const std::set<std::uint64_t>& what,
                   std::uint64_t key) const {
    const auto chosen =
        std::next(what.begin(), static_cast<std::ptrdiff_t>(Below(key, what.size())));
    options.settings.emplace_back(prefix_ + setting, std::to_string(*chosen));
    options.most_states = 50'000;
    for (const bool one_by_one : {false, true}) {
      options.one_by_one = one_by_one;
      Seen ignored;
      const ExploreReport report = Search(options, ignored);
      if (one_by_one && !report.cut_off.empty()) continue;
      ASSERT_TRUE(report.repeats) << setting << "=" << *chosen << "\n"
                                  << ShowExploreReport(report, *protocol_);
    }
  }

  const std::unique_ptr<ProtocolDriver> protocol_;
  const std::unique_ptr<Explorer> explorer_;
  const bool is_nested_;
  const std::string prefix_;  // of the table's settings and timers
};

void Comparison::Run(std::uint64_t protocols) const {
  std::uint64_t hunted = 0;
  std::uint64_t searched = 0;
  std::uint64_t compared = 0;
  // A protocol whose search is too large does not count.
  for (std::uint64_t table = 1, complete = 0; complete < protocols && !testing::Test::HasFailure();
       ++table) {
    ASSERT_LT(table, 4 * protocols);
    ExploreOptions bounds = BoundsOf(table);
    SCOPED_TRACE("table " + std::to_string(table) + ", " + ShowExploreBudget(bounds.budget));
    Seen by_sets;
    if (!Search(bounds, by_sets).complete()) continue;
    ++complete;
    const Seen by_hunts = Hunt(bounds, by_sets);
    hunted += by_hunts.sights.size();
    searched += by_sets.sights.size();
    ExpectFound(bounds, "asserted", by_hunts.reactions, Draw(table, 10));
    ExpectFound(bounds, "forbidden", by_sets.sights, Draw(table, 11));

    bounds.one_by_one = true;
    bounds.most_states = 30'000;
    Seen one_by_one;
    if (!Search(bounds, one_by_one).complete()) continue;
    ++compared;
    EXPECT_EQ(one_by_one.sights, by_sets.sights);
  }
  EXPECT_GT(hunted * 10, searched) << "hunts reach too little to check the search";
  EXPECT_GT(compared * 2, protocols);
  testing::Test::RecordProperty(
      "hunted", std::to_string(hunted) + " of " + std::to_string(searched) + " sights");
}

std::uint64_t CountOfProtocols() {
  const char* asked = std::getenv("STAMPEDE_GENERATED_PROTOCOLS");
  return asked == nullptr ? 150 : std::strtoull(asked, nullptr, 10);
}

TEST(GeneratedTest, TheSearchReachesWhatHuntsReachAndTheWorldFollowsItsSchedules) {
  Comparison::Of<Table>().Run(CountOfProtocols());
}

TEST(GeneratedTest, TheSameHoldsWithAPartAndTimersWithValues) {
  Comparison::Of<Nested>().Run(CountOfProtocols() / 10);
}

}  // namespace
}  // namespace stampede
