// Concerns() only saves time: an invariant that is asked after all steps of its scope says the
// same.
#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "stampede/invariants/raft/invariants.h"
#include "stampede/invariants/vsr/invariants.h"
#include "stampede/protocols/test_drivers.h"
#include "stampede/replay/driver/typed_protocol_driver.h"

namespace stampede {
namespace {

template <class P, class Invariant>
struct AlwaysAsked : Invariant {
  bool Concerns(const Observation<P>&, const GhostState<P>&) const { return true; }
};

template <class P, class... Invariants>
void ExpectTheSameVerdicts(const InvariantSet<P, Invariants...>&) {
  const TypedProtocolDriver<P, InvariantSet<P, AlwaysAsked<P, Invariants>...>> always_asks;
  std::size_t violations = 0;
  for (const DefectInfo& defect : P::Defects()) {
    const RunChoices choices{.defect = std::string(defect.name)};
    const auto usual = RunsOf<P>(choices)->NewWorker();
    const auto thorough = always_asks.Open(choices).value()->NewWorker();
    for (std::uint64_t run = 0; run < 100; ++run) {
      const std::uint64_t seed = PortfolioSeed(SubKey(run, defect.name));
      const RunOutcome quick = usual->Run(seed);
      const RunOutcome full = thorough->Run(seed);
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
