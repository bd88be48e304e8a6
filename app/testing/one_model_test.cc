// The model of examples/own-model as the invariant of hunts and searches.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "stampede/explore/explore.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/testing/hunt.h"
#include "tests/permits.h"

namespace stampede {
namespace {

TEST(OneModel, AHuntJudgesEveryAnswer) {
  const auto hunt = Hunt<Permits>({.runs = 100, .allow_undecided = "0"});
  ASSERT_TRUE(hunt.ok() && hunt->survived()) << ShowHunt(hunt);
  EXPECT_GT(hunt->totals.answers.answered, 1000u);
  EXPECT_GT(hunt->totals.answers.invoked, hunt->totals.answers.answered);
  EXPECT_EQ(hunt->totals.answers.judged, hunt->totals.answers.answered);
}

TEST(OneModel, AHuntFindsADefect) {
  HuntOptions options;
  options.choices.defect = "executes-twice";
  const auto hunt = Hunt<Permits>(options);
  ASSERT_TRUE(hunt.ok() && hunt->findings.size() == 1) << ShowHunt(hunt);
  EXPECT_EQ(hunt->findings[0].shown_violation().invariant, "model-linearizability");
}

TEST(OneModel, ASearchIsCompleteOrFindsTheDefect) {
  const auto protocol = NewProtocolDriver<Permits>();
  ExploreOptions options{.replicas = 1, .clients = 2, .budget = {.repeat = 1, .timer = 1}};
  options.invoke = {R"(c0 {"acquires": true, "permits": 1})",
                    R"(c0 {"acquires": false, "permits": 1})",
                    R"(c1 {"acquires": true, "permits": 2})"};
  const auto sound = Explore(*protocol, *NewExplorer<Permits>(), options);
  ASSERT_TRUE(sound.ok()) << sound.status();
  EXPECT_TRUE(sound->complete());

  options.defect = "executes-twice";
  const auto flawed = Explore(*protocol, *NewExplorer<Permits>(), options);
  ASSERT_TRUE(flawed.ok() && flawed->violation.has_value());
  EXPECT_EQ(flawed->violation->invariant, "model-linearizability");
  EXPECT_TRUE(flawed->repeats);
}

}  // namespace
}  // namespace stampede
