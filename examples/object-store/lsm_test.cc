#include "lsm.h"

#include <string>
#include <string_view>

#include "stampede/testing/gtest.h"

TEST(Lsm, NothingIsFound) {
  EXPECT_SURVIVES(Lsm, {.runs = 500});
}
TEST(Lsm, DefectsAreFound) {
  for (const std::string_view defect : EnumNames(Defect())) {
    if (defect == "none" || defect == "trusts-free-slot") continue;  // it has a scenario
    EXPECT_FINDS(Lsm, std::string(defect), {.runs = 20'000, .shrink_for = {}});
  }
}
TEST(Lsm, TwoDefectsArePlantedAtOnce) {
  const auto hunt = stampede::Hunt<Lsm>({.runs = 200,
                                         .choices = {.defect = "no-fence,collects-new-tables"},
                                         .keep_going = true,
                                         .shrink_for = {}});
  const std::string text = stampede::ShowHunt(hunt);
  EXPECT_NE(text.find("linearizability"), std::string::npos) << text;
  EXPECT_NE(text.find("tables-exist"), std::string::npos) << text;
}
TEST(Lsm, AFaultOfTheStoreOccursAtItsRateAndNeverIfItIsOff) {
  using enum stampede::FaultKind;
  for (const auto kind : {kStoreErrorsBefore, kStoreErrorsAfter, kStoreThrottling, kStoreStaleLists,
                          kStoreShortPages, kStoreEmptyPages, kStoreConflicts}) {
    const auto runs_with_it = [&](const stampede::HuntOptions& options) {
      const auto hunt = stampede::Hunt<Lsm>(options);
      EXPECT_TRUE(hunt.ok());
      return hunt.ok() ? hunt->totals.faults[static_cast<std::size_t>(kind)].runs : 0;
    };
    stampede::HuntOptions options = {.runs = 40, .keep_going = true, .shrink_for = {}};
    EXPECT_EQ(runs_with_it(options) > 0, kind != kStoreStaleLists) << EnumName(kind);
    options.choices.profile.faults.off = {kind};
    EXPECT_EQ(runs_with_it(options), 0u) << EnumName(kind);
    options.choices.profile.faults.off.clear();
    options.choices.profile.faults.rates = {{kind, stampede::kMillion}};
    EXPECT_GE(runs_with_it(options), 20u) << EnumName(kind);
  }
}
STAMPEDE_SCENARIO_TESTS(Lsm, "scenarios");
