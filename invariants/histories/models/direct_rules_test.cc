// Files with ids, logs and fenced locks. adapters/harness/judge_test.cc holds their rules against a
// trial of all orders.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"

namespace stampede::direct_rules_test {

using testing::HasSubstr;

struct Row {
  std::string f;
  std::string asked;
  std::string answer;
  std::string type = "ok";
  std::string key = "k";
};

// The verdict or error for operations that follow each other, with the sentences of a violation.
std::string Checked(const std::string& model, const std::vector<Row>& rows) {
  std::string text = R"({"stampede_history": 1, "model": ")" + model + "\"}\n";
  int process = 0;
  for (const Row& row : rows) {
    const std::string begin = R"({"process": )" + std::to_string(process++) + R"(, "f": ")" +
                              row.f + R"(", "key": ")" + row.key + R"(", "type": ")";
    text += begin + R"(invoke", "value": )" + row.asked + "}\n";
    text += begin + row.type + R"(", "value": )" + row.answer + "}\n";
  }
  const auto recorded = ReadHistory(text);
  if (!recorded.ok()) return std::string(recorded.status().message());
  const CheckReport report = CheckRecorded("a.jsonl", text, *recorded);
  std::string said(EnumName(report.finding.verdict));
  if (!report.explanation.has_value()) return said;
  for (const std::string& sentence : report.explanation->why) said += " " + sentence;
  return said;
}

TEST(DirectRules, IdsAreComparedAsValues) {
  const Row first = {"generate", "null", R"({"a": 1, "b": 2})"};
  EXPECT_EQ(
      Checked("unique-ids", {first, {"generate", "null", "1"}, {"generate", "null", "\"1\""}}),
      "ok");
  const std::string said =
      Checked("unique-ids",
              {first, {"generate", "null", "1"}, {"generate", "null", R"({"b": 2, "a": 1})"}});
  EXPECT_THAT(said, HasSubstr("was given before"));
  EXPECT_THAT(said, HasSubstr("lines 3 and 7 contradict each other"));
  EXPECT_THAT(Checked("unique-ids", {{"generate", "null", "null"}}),
              HasSubstr("any value but null"));
}

TEST(DirectRules, ALogHasGapsButPollsSkipNothing) {
  const auto after_sends = [](const Row& last) {
    return Checked("kafka", {{"send", "\"a\"", "2"},
                             {"send", "\"b\"", "null", "info"},
                             {"send", "\"c\"", "9"},
                             {"send", "\"d\"", "null", "fail"},
                             {"commit_offsets", "2", "null"},
                             last});
  };
  EXPECT_EQ(after_sends({"poll", "0", R"([[2, "a"], [5, "b"]])"}), "ok");
  EXPECT_EQ(after_sends({"poll", "0", R"([[2, "a"], [9, "c"]])"}), "ok");
  EXPECT_EQ(after_sends({"poll", "0", "[]", "ok", "other"}), "ok");
  EXPECT_THAT(after_sends({"poll", "0", R"([[9, "c"]])"}), HasSubstr("it skips offset 2"));
  EXPECT_THAT(after_sends({"poll", "3", "[]"}), HasSubstr("it found nothing"));
  EXPECT_THAT(after_sends({"poll", "10", R"([[10, "d"]])"}), HasSubstr("nobody has sent"));
  EXPECT_THAT(after_sends({"poll", "0", "[2]"}), HasSubstr("expected the answer to poll"));
  EXPECT_EQ(after_sends({"list_committed_offsets", "null", "2"}), "ok");
  EXPECT_THAT(after_sends({"list_committed_offsets", "null", "null"}),
              HasSubstr("offset 2 had been committed"));
  EXPECT_EQ(after_sends({"send", "\"a\"", "10"}), "unknown");
}

TEST(DirectRules, TokensRiseAndFenceOffWrites) {
  const auto after_two_holders = [](const Row& last) {
    return Checked("fenced-lock", {{"acquire", "null", "3"},
                                   {"acquire", "null", "5"},
                                   {"write", "3", "null"},
                                   {"write", "5", "null"},
                                   last});
  };
  EXPECT_EQ(after_two_holders({"write", "3", "null", "fail"}), "ok");
  EXPECT_THAT(after_two_holders({"write", "3", "null"}), HasSubstr("the higher token 5"));
  EXPECT_THAT(after_two_holders({"write", "3", "false"}),
              HasSubstr("expected the answer to write"));
  EXPECT_THAT(after_two_holders({"acquire", "null", "5"}), HasSubstr("5 was granted before"));
  EXPECT_THAT(after_two_holders({"acquire", "null", "4"}), HasSubstr("the higher token 5"));
}

}  // namespace stampede::direct_rules_test
