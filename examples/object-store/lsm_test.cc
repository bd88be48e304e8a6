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
                                         .keep_going = true,
                                         .choices = {.defect = "no-fence,collects-new-tables"},
                                         .shrink_for = {}});
  const std::string text = stampede::ShowHunt(hunt);
  EXPECT_NE(text.find("linearizability"), std::string::npos) << text;
  EXPECT_NE(text.find("tables-exist"), std::string::npos) << text;
}
STAMPEDE_SCENARIO_TESTS(Lsm, "scenarios");
