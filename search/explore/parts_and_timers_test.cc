// The search of timers with values, of batches, and of a protocol as a part.
#include <span>
#include <sstream>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/desk.h"

namespace stampede::desk {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Not;

// The names in `options` are those of Desk.
template <class P>
absl::StatusOr<ExploreReport> SearchDesk(ExploreOptions options) {
  options.replicas = kReplicasOf<P>;
  options.disable.emplace_back("true-clocks");
  for (std::string& name : options.disable) name = NameIn<P>(name);
  for (auto& [name, value] : options.settings) name = NameIn<P>(name);
  for (auto& [name, amount] : options.budget.timers) name = NameIn<P>(name);
  return Explore(*NewProtocolDriver<P>(), *NewExplorer<P>(), options);
}

template <class P>
class DeskSearchTest : public testing::Test {
 protected:
  static ExploreReport Search(const ExploreOptions& options) {
    return SearchDesk<P>(options).value();
  }
  static std::string Text(const ExploreOptions& options) {
    return ShowExploreReport(Search(options), *NewProtocolDriver<P>());
  }
  // The invariant that the search finds violated, and then the run of the file that it writes.
  static std::string Found(const ExploreOptions& options) {
    const ExploreReport report = Search(options);
    if (!report.violation.has_value()) return report.complete() ? "nothing" : "no verdict";
    const auto protocol = NewProtocolDriver<P>();
    const std::string file = WriteScenario(report.schedule, protocol->vocabulary(), "");
    const auto read = ParseScenario(file, protocol->vocabulary()).value();
    const auto violation = protocol->RunScenario(read, false, {}).value().run.violation;
    const bool repeats = report.repeats && violation.has_value() &&
                         violation->invariant == report.violation->invariant;
    return repeats ? violation->invariant : "not repeated: " + file;
  }
};
using DeskAndOffice = testing::Types<Desk, Office>;
TYPED_TEST_SUITE(DeskSearchTest, DeskAndOffice, );

TYPED_TEST(DeskSearchTest, FiresTheLaterOfTwoTimersOfOneKind) {
  const ExploreOptions options = {
      .operations = 0, .budget = {.timer = 1}, .settings = {{"alarms", "true"}}};
  EXPECT_EQ(this->Found(options), "alarms come in order");
  EXPECT_THAT(this->Text(options), HasSubstr("Alarm{number 2}"));
}

TYPED_TEST(DeskSearchTest, FiresAMembersTimerThoughThatOfItsSessionIsDueFirst) {
  EXPECT_EQ(this->Found({.operations = 0, .budget = {.timer = 1}, .settings = {{"bells", "true"}}}),
            "no replica hears its bell");
}

TYPED_TEST(DeskSearchTest, ABudgetNamesAKindOfTimerAndTheVerdictThoseThatNeverRanOut) {
  const ExploreReport report = this->Search(
      {.budget = {.timer = 1, .timers = {{"Alarm", 0}}}, .settings = {{"alarms", "true"}}});
  const auto name = NameIn<TypeParam>;
  EXPECT_TRUE(report.complete());
  EXPECT_THAT(report.bounds.not_searched,
              Contains("timers that never fired (" + name("Turn") + ", " + name("Alarm") + ", " +
                       name("bell") + ")"));
}

TYPED_TEST(DeskSearchTest, AnInvariantRemembersAcrossACrash) {
  ExploreOptions options = {.budget = {.crash = 1}, .settings = {{"hurries", "true"}}};
  EXPECT_EQ(this->Found(options), NameIn<TypeParam>("fresh-ids"));
  options.disable = {"fresh-ids"};
  EXPECT_EQ(this->Found(options), "nothing");
  EXPECT_THAT(this->Search(options).bounds.checked,
              testing::AllOf(Contains(NameIn<TypeParam>("one-holder")),
                             Not(Contains(NameIn<TypeParam>("fresh-ids")))));
}

TYPED_TEST(DeskSearchTest, ABatchIsOneWrite) {
  ExploreOptions options = {.operations = 1, .budget = {.crash = 1, .slow_disk = 1}};
  EXPECT_EQ(this->Found(options), "nothing");
  options.settings = {{"batches", "false"}};
  EXPECT_EQ(this->Found(options), "the disk has both counts or neither");
}

TYPED_TEST(DeskSearchTest, InvariantsSeeWhoWaitsForItsDisk) {
  ExploreOptions options = {.clients = 2, .budget = {.crash = 1, .slow_disk = 2}};
  EXPECT_EQ(this->Found(options), "nothing");
  options.settings = {{"syncs", "false"}};
  EXPECT_EQ(this->Found(options), NameIn<TypeParam>("count-on-disk"));
}

TYPED_TEST(DeskSearchTest, SaysThatAnInvariantReadsClocks) {
  EXPECT_THAT(this->Text({.budget = {.timer = 1}}), Not(HasSubstr("some read clocks")));
  EXPECT_THAT(this->Text({.budget = {.timer = 1}, .settings = {{"leases", "true"}}}),
              HasSubstr("some read clocks"));
}

TYPED_TEST(DeskSearchTest, RefusesWhatNeedsTime) {
  EXPECT_THAT(SearchDesk<TypeParam>({.settings = {{"needs_time", "true"}}}).status().message(),
              HasSubstr("leases: they rely on clocks"));
}

TYPED_TEST(DeskSearchTest, ContinuesFromACheckpoint) {
  ExploreOptions options = {.budget = {.crash = 1, .timer = 2}};
  const ExploreReport whole = this->Search(options);
  std::string saved;
  ExploreOptions first = options;
  first.most_states = whole.counts.states / 2;
  first.checkpoints.save = [&](std::span<const std::string_view> pieces) {
    for (const std::string_view piece : pieces) saved += piece;
    return absl::OkStatus();
  };
  ASSERT_NE(this->Search(first).cut_off, "");
  std::istringstream file(saved);
  options.checkpoints.resume = &file;
  const ExploreReport rest = this->Search(options);
  EXPECT_TRUE(rest.complete());
  EXPECT_EQ(rest.counts.edges, whole.counts.edges);
  EXPECT_EQ(rest.counts.nodes_print, whole.counts.nodes_print);
  EXPECT_EQ(rest.bounds.not_searched, whole.bounds.not_searched);
}

TEST(DeskSearch, APartHasTheStatesThatItHasAlone) {
  const ExploreOptions options = {.clients = 2,
                                  .budget = {.repeat = 1, .timer = 1, .slow_disk = 1}};
  const ExploreCounts alone = SearchDesk<Desk>(options).value().counts;
  const ExploreCounts part = SearchDesk<Office>(options).value().counts;
  EXPECT_GT(alone.states, 100u);
  EXPECT_EQ(part.states, alone.states + 1);  // before the hall starts
}

TEST(DeskSearch, TheVerdictNamesTheGroupsAndWhatPartsDoToRandomBits) {
  const ExploreBounds bounds = SearchDesk<Office>({.operations = 1, .entropy = 2}).value().bounds;
  EXPECT_THAT(bounds.choices, Contains("hall, counter of 2"));
  EXPECT_THAT(bounds.not_searched, Contains(HasSubstr("any handler or part but the first")));
}

}  // namespace
}  // namespace stampede::desk
