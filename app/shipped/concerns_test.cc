// Concerns() only saves time: an invariant that is asked after all steps of its scope says the
// same.
#include <cstdint>

#include "gtest/gtest.h"
#include "stampede/protocols/raft_runs.h"
#include "stampede/protocols/vsr_runs.h"

namespace stampede {
namespace {

template <class P, class Invariant>
struct AlwaysAsked : Invariant {
  bool Concerns(const Observation<P>&, const GhostState<P>&) const { return true; }
};

template <class P, class... Invariants>
void ExpectTheSameVerdicts(const InvariantSet<P, Invariants...>& checks) {
  std::size_t violations = 0;
  for (const DefectInfo& defect : P::Defects()) {
    HuntSettings<P> settings;
    settings.strategy.reset();
    settings.config.defect = ParseEnum<decltype(settings.config.defect)>(defect.name).value();
    SwarmWorker<P, InvariantSet<P, Invariants...>> usual(settings, checks);
    SwarmWorker<P, InvariantSet<P, AlwaysAsked<P, Invariants>...>> thorough(settings, {});
    for (std::uint64_t run = 0; run < 100; ++run) {
      const std::uint64_t seed = PortfolioSeed(SubKey(run, defect.name));
      const RunOutcome quick = usual.Run(seed);
      const RunOutcome full = thorough.Run(seed);
      ASSERT_EQ(quick.steps, full.steps) << defect.name << ", seed " << seed;
      ASSERT_EQ(quick.violation.value_or(Violation()).summary,
                full.violation.value_or(Violation()).summary)
          << defect.name << ", seed " << seed;
      violations += full.violation.has_value() ? 1 : 0;
    }
  }
  EXPECT_GT(violations, 5 * P::Defects().size());
}

TEST(Concerns, HideNothingOfVsr) {
  ExpectTheSameVerdicts(VsrInvariants());
}

TEST(Concerns, HideNothingOfRaft) {
  ExpectTheSameVerdicts(RaftInvariants());
}

}  // namespace
}  // namespace stampede
