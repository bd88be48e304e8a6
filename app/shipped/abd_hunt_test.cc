// The hunt on the atomic register, and the stale read of VSR: what linearizability alone can see.
#include <atomic>
#include <gtest/gtest.h>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/abd/abd.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/invariants/abd/invariants.h"
#include "stampede/invariants/vsr/invariants.h"
#include "stampede/protocols/test_drivers.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/sim/faults/fault_kinds.h"
#include "stampede/sim/run.h"
#include "tests/print_defect.h"

STAMPEDE_DECLARE_CHECKS(stampede::Abd);

namespace stampede {

namespace {

HuntResult HuntAbd(const SeededRuns& runs, std::uint64_t seed, std::uint64_t count) {
  const HuntPlan plan{.seed = seed, .runs = count, .jobs = 2};
  const std::atomic<bool> stop{false};
  const auto new_worker = [&] { return runs.NewWorker(); };
  return Hunt(plan, new_worker, stop, {}, std::chrono::milliseconds(100));
}

TEST(AbdHunt, TheProtocolAsItIsSurvivesAndEverythingHappensToIt) {
  const HuntResult result = HuntAbd(*RunsOf<Abd>({.strategy = Strategy::kSwarm}), 1, 3'000);
  for (const Finding& finding : result.findings) {
    ADD_FAILURE() << finding.outcome.seed << ": " << finding.outcome.violation->summary;
  }
  EXPECT_GE(result.totals.fewest_events, 2'000u);
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    if (const auto kind = static_cast<FaultKind>(i);
        stampede::internal::RowOf(kind).needs > stampede::internal::FaultNeeds::kDisk)
      continue;
    if (static_cast<FaultKind>(i) == FaultKind::kLastingLoss) continue;  // the swarm has none
    EXPECT_GT(result.totals.faults[i].runs, 0u) << EnumName(static_cast<FaultKind>(i));
  }
  for (std::size_t i = 0; i < result.totals.marks.size(); ++i) {
    EXPECT_GT(result.totals.marks[i].runs, 0u) << EnumName(static_cast<abd::Mark>(i));
  }
}

class AbdDefectTest : public testing::TestWithParam<DefectInfo> {};

TEST_P(AbdDefectTest, IsCaughtByLinearizability) {
  const auto runs =
      RunsOf<Abd>({.defect = std::string(GetParam().name), .strategy = Strategy::kSwarm});
  for (std::uint64_t seed = 2; seed <= 4; ++seed) {
    const HuntResult result = HuntAbd(*runs, seed, 100'000);
    ASSERT_FALSE(result.findings.empty());
    const Violation& violation = *result.findings[0].outcome.violation;
    EXPECT_EQ(violation.invariant, GetParam().invariant);
    // It says which answers contradict each other.
    EXPECT_GE(violation.details.size(), 3u) << testing::PrintToString(violation.details);
  }
}

INSTANTIATE_TEST_SUITE_P(Abd, AbdDefectTest,
                         testing::ValuesIn(Abd::Defects().begin(), Abd::Defects().end()),
                         [](const auto& test) {
                           std::string name(test.param.name);
                           for (char& letter : name) letter = letter == '-' ? '_' : letter;
                           return name;
                         });

// ABD promises nothing where disks lie, so its driver refuses such a hunt. This driver claims that
// all invariants hold there.
TEST(AbdHunt, DisksThatBreakTheirPromiseBreakTheRegister) {
  auto table = internal::TableOf<Abd>(internal::NewDeclaredChecks<Abd>());
  auto& promised = table.holds_beyond_fault_model.emplace();
  for (const InvariantInfo& info : AbdInvariants::List()) promised.push_back(info.name);
  const auto driver = internal::NewDriver(std::move(table));
  RunChoices choices{.beyond_fault_model = true};
  const HuntResult result = HuntAbd(*driver->Open(choices).value(), 6, 20'000);
  ASSERT_FALSE(result.findings.empty());
  EXPECT_EQ(result.findings[0].outcome.violation->invariant, "linearizability");
  choices.disable = {"moo"};
  EXPECT_FALSE(driver->Open(choices).ok());
  choices.disable = {"linearizability", "progress", "convergence"};
  const auto unchecked = driver->Open(choices).value();
  EXPECT_EQ(unchecked->disabled().size(), 3u);
  EXPECT_TRUE(HuntAbd(*unchecked, 6, 500).findings.empty());
}

// A check that had to give up is counted, and is not taken for one that found nothing.
TEST(AbdHunt, CountsRunsThatAreUndecided) {
  struct GivesUp : AbdInvariants {
    bool undecided() const { return true; }
  };
  const TypedProtocolDriver<Abd, GivesUp> driver;
  const auto worker = driver.Open({.strategy = Strategy::kSwarm}).value()->NewWorker();
  for (std::uint64_t seed = 1; seed <= 3; ++seed) worker->Run(seed);
  EXPECT_EQ(worker->totals().undecided, 3u);
  RunTotals sum = worker->totals();
  sum.Add(worker->totals());
  EXPECT_EQ(sum.undecided, 6u);
}

// Copies the checks at a step, and goes on to ask the copy, too.
struct CopiesChecks : AbdInvariants {
  bool CheckAfterStep(const Observation<Abd>& seen) {
    const bool holds = AbdInvariants::CheckAfterStep(seen);
    if (copy.has_value()) {
      EXPECT_TRUE(copy->CheckAfterStep(seen)) << copy->violation().summary;
    } else if (seen.step == 500) {
      copy = static_cast<const AbdInvariants&>(*this);
    }
    return holds;
  }
  std::optional<AbdInvariants> copy;
};

// States are values: a copy of the checks goes its own way. Both follow the run to its end here;
// what one sees must not be told to the other.
TEST(AbdHunt, ChecksCanBeCopiedInTheMiddleOfARun) {
  stampede::Run<Abd, CopiesChecks> run;
  StartSwarmRun(7, run);
  const RunOutcome outcome = run.Finish();
  ASSERT_FALSE(outcome.violation.has_value()) << outcome.violation->summary;
  ASSERT_TRUE(run.checks().copy.has_value());
  EXPECT_TRUE(run.checks().copy->settled());
}

// Looks at the history for the first time when a brief one has long dropped its beginning.
struct ReadsHistoryLate {
  static constexpr InvariantInfo kInfo = {"late", "reports what the history holds"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr std::size_t kEvents = 20'000;

  void Start(const Cluster<Abd>&) {}
  std::optional<Violation> After(const Observation<Abd>& seen, const GhostState<Abd>& ghost) {
    if (ghost.history.size() < kEvents) return std::nullopt;
    return Violated(kInfo, seen, ghost.history.events().size() >= kEvents ? "all" : "a part", {});
  }
};

TEST(AbdHunt, AnInvariantThatAsksLateGetsTheWholeHistory) {
  const TypedProtocolDriver<Abd, InvariantSet<Abd, ReadsHistoryLate>> driver;
  const RunChoices choices{.fault_events = 10'000'000, .strategy = Strategy::kSwarm};
  const auto worker = driver.Open(choices).value()->NewWorker();
  const RunOutcome outcome = worker->Run(1);
  ASSERT_TRUE(outcome.violation.has_value());
  EXPECT_EQ(outcome.violation->summary, "all");
  EXPECT_EQ(worker->totals().runs, 1u);
  EXPECT_EQ(worker->totals().events, outcome.steps);
}

// The witness and the search agree: with the commit order hidden from it, linearizability finds
// nothing wrong with VSR either.
struct SearchedVsr : InvariantSet<Vsr, Linearizability<Vsr, /*kSearchAlways=*/true>> {};

TEST(VsrHistories, AreLinearizableToTheSearchToo) {
  const TypedProtocolDriver<Vsr, SearchedVsr> driver;
  const auto worker = driver.Open({.strategy = Strategy::kSwarm}).value()->NewWorker();
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const RunOutcome outcome = worker->Run(seed);
    EXPECT_FALSE(outcome.violation.has_value()) << seed << ": " << outcome.violation->summary;
  }
}

}  // namespace
}  // namespace stampede
