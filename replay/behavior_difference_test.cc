#include "stampede/replay/behavior_difference.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace stampede::internal {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

Json StepWithEffects(const std::string& effects) {
  Json step = *ParseJson(R"({"step": 7, "node": "r1", "name": "Ask#1 r0->r1", "effects": [)" +
                         effects + "]}");
  DecodeEffects(step);
  return step;
}

// What differs between two runs of one step each.
std::string WhatDiffers(StepComparer&& comparer, const std::string& before,
                        const std::string& after) {
  comparer.Learn(StepComparer::kBefore, StepWithEffects(before));
  comparer.Learn(StepComparer::kAfter, StepWithEffects(after));
  const auto difference = comparer.Compare(StepWithEffects(before), StepWithEffects(after));
  return difference.has_value() ? difference->what : "nothing";
}

constexpr char kVote[] = R"({"send": {"Vote": {"term": 1, "log": [1]}}, "to": "r0"})";

TEST(StepComparer, NamesWhatDiffers) {
  const auto what = [](const std::string& after) {
    return WhatDiffers(StepComparer(), std::string(R"({"sync": 1},)") + kVote, after);
  };
  const std::string sync = R"({"sync": 1},)";
  EXPECT_EQ(what(sync + kVote), "nothing");
  EXPECT_EQ(what(kVote), "no longer syncs");
  EXPECT_EQ(what(std::string(kVote) + R"(, {"sync": 1})"), "does the same in another order");
  EXPECT_EQ(what(sync + kVote + R"(, {"cancel-timer": "t"})"), "now cancels the timer `t`");
  EXPECT_EQ(what(sync + R"({"send": {"Vote": {"term": 2, "log": [1]}}, "to": "r0"})"),
            "sends `Vote` with another `Vote.term`");
  EXPECT_EQ(what(sync + R"({"send": {"Vote": {"term": 1, "log": []}}, "to": "r0"})"),
            "sends `Vote` with another `Vote.log.size`");
  EXPECT_EQ(what(sync + R"({"send": {"Vote": {"term": 1, "log": [1]}}, "to": "r2"})"),
            "sends `Vote` to another node");
}

TEST(StepComparer, ComparesBytesThatAreJsonByField) {
  const auto vote = [](const std::string& bytes) {
    return JsonLine({{"send", {{"Vote", {{"bytes", bytes}}}}}, {"to", "r0"}});
  };
  const std::string first = vote(R"({"term":1,\x0a"by":"\xc3\xa9"}\x00)");
  const std::string second = vote(R"({"term":2,"by":"é"})");
  EXPECT_EQ(WhatDiffers(StepComparer(), first, second), "sends `Vote` with another `Vote.term`");
  EXPECT_EQ(WhatDiffers(StepComparer({"Vote.term"}), first, second), "nothing");
  EXPECT_EQ(WhatDiffers(StepComparer(), first, vote(R"({"term":1,"by":"é","new":1})")), "nothing");
  EXPECT_EQ(WhatDiffers(StepComparer(), vote("{1"), vote("{2")),
            "sends `Vote` with another `Vote.bytes`");
  for (const auto& [one, other] :
       {std::pair("18446744073709551617", "18446744073709551618"),
        std::pair("18446744073709551615", "-1"), std::pair("1", "1.0"),
        std::pair("0.5", R"("0.5")"), std::pair("0.1", "0.10000000000000001")}) {
    const auto with = [&](const std::string& id) { return vote(R"({"id":)" + id + "}"); };
    EXPECT_NE(WhatDiffers(StepComparer(), with(one), with(other)), "nothing") << one;
    EXPECT_EQ(WhatDiffers(StepComparer(), with(one), with(one)), "nothing") << one;
  }
  EXPECT_EQ(WhatDiffers(StepComparer(), vote(R"({"at":"C:\\x41 \"1.5"})"),
                        vote(R"({"at":"C:\\x41 \"1.5","new":1})")),
            "nothing");
  EXPECT_EQ(WhatDiffers(StepComparer({"number"}), vote(R"({"t":1.5})"), vote(R"({"t":2.5})")),
            "sends `Vote` with another `Vote.t`");
  Json step = {{"effects", Json::array({*ParseJson(first)})}};
  DecodeEffects(step, {"Vote.bytes"});
  EXPECT_TRUE(step["effects"][0]["send"]["Vote"]["bytes"].is_string());
}

std::string VoteWith(const Json& content) {
  return JsonLine({{"send", {{"Vote", content}}}, {"to", "r0"}});
}

TEST(StepComparer, ExcusesNoChangeOfBytesAsAMissingField) {
  const std::string plain = VoteWith({{"bytes", "\\x01"}});
  const std::string json = VoteWith({{"bytes", R"({"voters":{"a":1,"b":1}})"}});
  const std::string described = VoteWith({{"term", 1}, {"round", 1}, {"bytes_digest", "1f"}});
  for (const std::string& other : {json, described}) {
    EXPECT_EQ(WhatDiffers(StepComparer(), plain, other), "sends `Vote` with another `Vote.bytes`");
    EXPECT_EQ(WhatDiffers(StepComparer(), other, plain), "sends `Vote` with another `Vote.bytes`");
    EXPECT_EQ(WhatDiffers(StepComparer({"Vote.bytes"}), plain, other), "nothing");
  }
  EXPECT_EQ(WhatDiffers(StepComparer(), json, VoteWith({{"bytes", R"({"voters":{"a":1}})"}})),
            "sends `Vote` with another `Vote.voters.b`");
  EXPECT_EQ(WhatDiffers(StepComparer(), described, VoteWith({{"term", 1}, {"bytes_digest", "2e"}})),
            "sends `Vote` with another `Vote.round`");
}

TEST(StepComparer, IgnoresWholePartsOfNames) {
  const std::string other = R"({"send": {"Vote": {"term": 2, "log": [1]}}, "to": "r0"})";
  for (const char* name : {"term", "Vote", "Vote.term"})
    EXPECT_EQ(WhatDiffers(StepComparer({name}), kVote, other), "nothing") << name;
  EXPECT_NE(WhatDiffers(StepComparer({"ter"}), kVote, other), "nothing");
}

TEST(StepComparer, TellsANewFieldFromTheKeyOfAMap) {
  const Json before = StepWithEffects(R"({"write": {"term": 1, "data": {}}})");
  const Json after = StepWithEffects(R"({"write": {"term": 1, "data": {"x": 1}, "hint": 0}})");
  StepComparer comparer;
  comparer.Learn(StepComparer::kBefore, before);
  comparer.Learn(StepComparer::kAfter, after);
  comparer.Learn(StepComparer::kAfter,
                 StepWithEffects(R"({"write": {"term": 1, "data": {}, "hint": 0}})"));
  comparer.Learn(StepComparer::kAfter, StepWithEffects(R"({"write": {"another": "record"}})"));
  const auto difference = comparer.Compare(before, after);
  ASSERT_TRUE(difference.has_value());
  EXPECT_THAT(difference->fields, ElementsAre(FieldDifference{"write.data.x", "nothing", "1"}));
  EXPECT_THAT(comparer.only(StepComparer::kAfter), ElementsAre("write.hint"));
  EXPECT_THAT(comparer.only(StepComparer::kBefore), IsEmpty());
}

TEST(StepComparer, TakesAFieldThatIsNoLongerPersistedForADifference) {
  EXPECT_EQ(WhatDiffers(StepComparer(), R"({"write": {"term": 1, "vote": 2}})",
                        R"({"write": {"term": 1}})"),
            "writes with another `write.vote`");
  EXPECT_EQ(
      WhatDiffers(StepComparer(), R"({"write": {"put": "t", "key": 1, "value": {"a": 1, "b": 2}}})",
                  R"({"write": {"put": "t", "key": 1, "value": {"a": 1}}})"),
      "writes with another `write.value.b`");
  EXPECT_EQ(WhatDiffers(StepComparer(), kVote, R"({"send": {"Vote": {"term": 1}}, "to": "r0"})"),
            "nothing");
}

TEST(StepComparer, TakesAnotherTypeOfAVariantForADifference) {
  EXPECT_EQ(WhatDiffers(StepComparer(), R"({"write": {"Put": 1}})", R"({"write": {"Erase": 1}})"),
            "writes with another `write`");
}

}  // namespace
}  // namespace stampede::internal
