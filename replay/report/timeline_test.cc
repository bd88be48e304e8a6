// The text of a timeline: its changes, its messages and its table.
#include "stampede/replay/report/internal/timeline.h"

#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/replay/report/internal/change_text.h"
#include "stampede/replay/report/internal/timeline_calls.h"
#include "stampede/replay/report/internal/timeline_rule.h"

namespace stampede::report {
namespace {

using testing::ElementsAre;

std::vector<std::string> BriefChanges(const std::string& before, const std::string& after,
                                      const TrackedValues& tracked = {}, std::size_t width = 90) {
  return ShowBriefChanges(ChangesBetween(before, after), tracked, width);
}

TEST(ChangeText, RepeatsAnOldValueOnlyIfTheStepTakesItBack) {
  EXPECT_THAT(BriefChanges(R"({"view":1,"size":2,"vote":"r1","disk":{"view":1}})",
                           R"({"view":2,"size":0,"vote":null,"disk":{"view":2}})"),
              ElementsAre("view 2", "size 2 -> 0", "vote r1 -> none"));
}

TEST(ChangeText, CountsWhatDoesNotFitButKeepsATrackedValueWithItsKey) {
  const std::string filler(80, 'x');
  const std::string before =
      R"({"a":0,"b":0,"c":0,"objects":{"k":{"pad":")" + filler + R"(","v":987}}})";
  const std::string after = R"({"a":1,"b":1,"c":1,"objects":{}})";
  EXPECT_THAT(BriefChanges(before, after, {}, 5), ElementsAre("a 1", "+3 fields"));
  EXPECT_THAT(BriefChanges(before, after, {"expected 987", {"write 987"}}, 5),
              ElementsAre(testing::MatchesRegex("objects.k .pad x+\\.\\.\\., v 987. -> none"),
                          "a 1", "+2 fields"));
}

TEST(TrackedValues, AreWholeWordsOfFewOperations) {
  const TrackedValues tracked("get k1 returned 12 in step 34", {"put k1 12", "get k1", "get k1"});
  EXPECT_TRUE(tracked.AreIn("[11,12]"));
  EXPECT_FALSE(tracked.AreIn("112 123 34 k1"));
}

TEST(TrackedValues, OfAUserAreNoPartsOfLongerWordsOrNumbers) {
  EXPECT_TRUE(TrackedValues("c0.1").AreIn("c0.2c0.1c1.1"));
  EXPECT_FALSE(TrackedValues("c0.1").AreIn("c0.12 abc0.1"));
  EXPECT_FALSE(TrackedValues("x").AreIn("{max 1, x1 2}"));
  EXPECT_FALSE(TrackedValues("10").AreIn("r10 100 1.10 10.5"));
  EXPECT_TRUE(TrackedValues("a\"b").AreIn(R"({"v":"a\"b"})"));
}

TEST(ChangeText, KeepsEachFieldOfALongValueAndTheEndOfAList) {
  const std::string entry = R"({term 2, client 0, request 17, op "a, b"})";
  const std::string fields =
      "{term 3, entries [{op 987}, " + entry + ", " + entry + ", " + entry + "], commit 1}";
  EXPECT_EQ(Abridged(fields, {}, 200), fields);
  EXPECT_EQ(Abridged(fields, {}, 60), "{term 3, entries [+3 more, " + entry + "], commit 1}");
  EXPECT_EQ(Abridged(fields, TrackedValues("987"), 60),
            "{term 3, entries [{op 987}, +2 more, " + entry + "], commit 1}");
  EXPECT_EQ(PlainJson(R"({"term": 3, "from": "r1", "id": "7"})"), R"({term 3, from r1, id "7"})");
  EXPECT_EQ(PlainJson("{view 1}"), "{view 1}");
}

Row StepRow(std::uint64_t step, const std::string& type, Omitted omitted) {
  Row row;
  row.step = step;
  row.steps = 1;
  row.node = "r0";
  row.brief.event = row.whole.event = type;
  row.omitted = omitted;
  return row;
}

TEST(TimelineText, CountsWhatItLeavesOutAndEscapesControls) {
  Timeline timeline;
  timeline.rows = {StepRow(1, "boot", Omitted::kRoutine), StepRow(2, "Put", Omitted::kNo),
                   StepRow(3, "Poll", Omitted::kLowRank), StepRow(4, "Poll", Omitted::kLowRank),
                   StepRow(5, "Get\x1b[2J", Omitted::kNo)};
  timeline.rows[1].brief.state = {"a 1", "b\n2"};
  timeline.rows[1].faults = 1;
  timeline.rows[4].is_violation = true;
  std::vector<std::string> lines;
  for (const TableLine& line : ShowTimeline(timeline, false, "--whole")) lines.push_back(line.text);
  EXPECT_THAT(lines, ElementsAre("  step node event  state",       //
                                 "!    2 r0   Put    a 1, b\\n2",  //

                                 "x    5 r0   Get\\x1b[2J",
                                 "Not shown: 1 boot or sync, 2 other steps. --whole has them, "
                                 "and all fields."));
  EXPECT_EQ(ShowTimeline(timeline, true, "").back().text, "Shown: 5 of 5 steps.");
}

TEST(TimelineText, WrapsRowsToTheWidthOfAScreenAndKeepsWhatAStepSendsTogether) {
  Timeline timeline;
  timeline.rows = {StepRow(1, "Put", Omitted::kNo)};
  timeline.rows[0].brief = {
      "Prepare{view 1, op 1, commit 0, checksum 12345} from r1 -> PrepareOk (r1 never gets it)",
      {"status view-change", "last_normal 1", "log.size 2 -> 0", "+4 fields"}};
  const std::vector<TableLine> lines = ShowTimeline(timeline, false, "--whole");
  ASSERT_EQ(lines.size(), 4U);
  for (const TableLine& line : lines) EXPECT_LE(line.text.size(), 98U) << line.text;
  EXPECT_THAT(lines[2].text, testing::HasSubstr("-> PrepareOk (r1 never gets it)"));
}

std::vector<std::string> StateOfRow(const std::string& before, const std::string& after) {
  RunEvents run;
  run.events = {{RowKind::kStep, 1, {}, NodeId::Replica(0)}};
  run.events[0].changes = ChangesBetween(before, after);
  run.events[0].state = std::make_shared<std::vector<Change>>(ShortFieldsOf(after));
  return RowsOf(run, {})[0].brief.state;
}

TEST(TimelineRows, DropAPrefixOnlyIfEveryFieldOfTheNodeHasIt) {
  EXPECT_THAT(StateOfRow(R"({"Writer":{"s":{"a":0,"b":0}}})", R"({"Writer":{"s":{"a":1,"b":0}}})"),
              ElementsAre("a 1"));
  EXPECT_THAT(StateOfRow(R"({"s":{"a":0},"b":0})", R"({"s":{"a":1},"b":0})"), ElementsAre("s.a 1"));
  EXPECT_THAT(StateOfRow(R"({"log":{"7":0}})", R"({"log":{"7":1}})"), ElementsAre("log.7 1"));
}

// A run of one replica. Each step is the type of its input, and the fields that it changes.
RunEvents RunOfSteps(const std::vector<std::pair<std::string, std::vector<std::string>>>& steps) {
  RunEvents run;
  for (const auto& [type, fields] : steps) {
    RunEvent event{RowKind::kStep, run.events.size() + 1, {}, NodeId::Replica(0), type};
    event.input = InputKind::kReceive;
    for (const std::string& field : fields) event.changes.push_back({field, "0", "1"});
    run.events.push_back(std::move(event));
    run.links.emplace_back();
  }
  return run;
}

TEST(TimelineRows, PutAFieldThatSeldomChangesFirst) {
  const RunEvents run =
      RunOfSteps({{"Put", {"counter"}}, {"Put", {"counter", "log.7", "log.8", "owner"}}});
  EXPECT_THAT(RowsOf(run, {})[1].brief.state,
              ElementsAre("log.7 1", "owner 1", "counter 1", "log.8 1"));
}

TEST(TimelineRows, LeaveOutOnlyTheFieldsOfALongValueThatTheRunNeverUses) {
  RunEvents run = RunOfSteps({{"Put", {"a"}}, {"Put", {"b"}}});
  run.events[0].changes[0].after = R"({"session":0,"members":[],"operation":"write","value":0})";
  run.events[1].changes[0].after = R"({"session":0,"members":[],"operation":"write","value":7})";
  EXPECT_THAT(RowsOf(run, {})[0].brief.state, ElementsAre("a {operation write, value 0}"));
}

TEST(TimelineRule, ShowsAnEarlyRareStepAndTheFirstOfEachKindButNoRepeatedPoll) {
  std::vector<std::pair<std::string, std::vector<std::string>>> steps(300, {"Put", {"log.1"}});
  for (std::size_t i = 1; i < steps.size(); i += 2) steps[i] = {"Poll", {}};
  steps[20].second.emplace_back("owner");
  RunEvents run = RunOfSteps(steps);
  ChooseEvents(run);
  std::vector<std::uint64_t> shown;
  for (const RunEvent& event : run.events) {
    if (event.omitted == Omitted::kNo) shown.push_back(event.step);
  }
  ASSERT_LT(shown.size(), 40U);
  EXPECT_THAT(std::vector(shown.begin(), shown.begin() + 3), ElementsAre(1, 2, 21));
  EXPECT_EQ(shown.back(), 299U);
  EXPECT_EQ(std::ranges::count_if(shown, [](std::uint64_t step) { return step % 2 == 0; }), 1);
}

// Each pair is a caller, and the step of the request that it hears of; 0 for a request to r9.
RunEvents MergedCalls(const std::vector<std::pair<std::uint16_t, std::uint64_t>>& steps) {
  const NodeId callee = NodeId::Replica(9);
  RunEvents run;
  for (const auto& [index, request] : steps) {
    const NodeId caller = NodeId::Replica(index);
    RunEvent event{RowKind::kStep, run.events.size() + 1, {}, request == 0 ? callee : caller};
    event.from = (request == 0 ? caller : callee).ToString();
    event.cause = request;
    event.outputs = {{"Reply"}};
    ReadCall(R"({"key":"a","tag":null,"call":{"number":1}})", event);
    run.events.push_back(std::move(event));
  }
  MergeCalls(run);
  return run;
}

TEST(TimelineCalls, ShareARowUnlessThatReordersTheStepsOfTheCallee) {
  const RunEvents in_order = MergedCalls({{0, 0}, {1, 0}, {0, 1}, {1, 2}});
  EXPECT_EQ(in_order.events[0].call_fields, "{key a}");
  EXPECT_EQ(in_order.events[2].request, in_order.events.data());
  EXPECT_EQ(in_order.events[1].omitted, Omitted::kMerged);

  const RunEvents overtaken = MergedCalls({{0, 0}, {1, 0}, {1, 2}, {0, 1}});
  EXPECT_EQ(overtaken.events[0].omitted, Omitted::kNo);
  EXPECT_EQ(overtaken.events[3].request, nullptr);
  EXPECT_EQ(overtaken.events[2].request, &overtaken.events[1]);
}

}  // namespace
}  // namespace stampede::report
