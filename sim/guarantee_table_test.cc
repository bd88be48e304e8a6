#include "stampede/sim/guarantee_table.h"

#include <gtest/gtest.h>

namespace stampede::internal {
namespace {

TEST(GuaranteeTable, HasEveryGuarantee) {
  Guarantees listed;
  for (const char* invariant :
       {"durable-term", "election-safety", "convergence", "progress", "applies-once"}) {
    for (const Guarantee one : GuaranteesBehind(invariant)) listed.Add(one);
  }
  EXPECT_EQ(AsList(listed).size(), EnumCount<Guarantee>());
}

TEST(GuaranteeTable, KindNarrowsTheGuaranteesAlsoInAPart) {
  EXPECT_EQ(GuaranteesBehind("log.progress", "lone-requests"),
            std::vector{Guarantee::kLoneRequests});
  EXPECT_TRUE(GuaranteesBehind("progress", "idle-client").empty());
}

TEST(Guarantees, AddedOneNeverContradictsADeclaredOne) {
  using enum Guarantee;
  EXPECT_EQ(AsList(Guarantees{kTermsRestartWithEpochs}.With({kStableVotes, kTermsSpanEpochs})),
            (std::vector{kStableVotes, kTermsRestartWithEpochs}));
}

}  // namespace
}  // namespace stampede::internal
