// Reads lines of our own format: plain fields are read straight into the record, others as any
// JSON.
#include <gtest/gtest.h>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/histories/read/readers.h"

namespace stampede {
namespace {

constexpr std::string_view kLines[] = {
    R"({"process": 0, "type": "invoke", "f": "write", "key": "k7", "value": 12})",
    R"({"process": "c0", "type": "ok", "f": "read", "key": 7, "value": null})",
    R"({"process":-3,"type":"info","f":"cas","value":[1,-2],"time":99})",
    R"( { "f" : "read" , "index" : 4 , "type" : "fail" , "process" : 123456789012345678 } )",
    R"({"process": 0, "type": "ok", "f": "read", "key": null, "value": []})",
    R"({"process": 0, "type": "ok", "f": "read", "value": ["a", 0, null, 5.0, 0.5, {"a": [1]}]})",
    R"({"process": "nemesis-2", "type": ":ok", "f": "read", "time": 12.25, "index": "7"})",
    R"({"process": 1.0, "type": "ok", "f": "read", "value": 1234567890123456789, "error": "e"})",
};

// All that a record says, but its line.
std::string Show(const Record& record) {
  std::string shown = record.process + "|" + record.type + "|" + record.function;
  if (record.nemesis) shown += "|nemesis";
  if (record.has_key) shown += "|key " + record.key;
  if (record.has_value) shown += "|value " + ShowDatum(record.value);
  if (record.has_error) shown += "|error " + record.error;
  if (record.has_index) shown += "|index " + std::to_string(record.index);
  if (record.has_time) {
    shown +=
        "|time " + std::to_string(record.time.whole) + " " + std::to_string(record.time.fraction);
  }
  return shown;
}

// What is read of the line; "" where it is refused.
std::string ReadLine(std::string_view line) {
  std::string shown;
  PassedOver passed_over;
  const auto keep = [&](Record& record) {
    shown = Show(record);
    return absl::OkStatus();
  };
  return ReadJsonLines(line, 1, keep, passed_over).ok() ? shown : "";
}

// The same JSON, with a letter of each text written as an escape: so nothing in it is plain.
std::string Escaped(std::string_view line) {
  std::string text;
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\\' || line[i] == '\t') return "";
    text += line[i];
    if (line[i] != '"') continue;
    quoted = !quoted;
    if (!quoted || i + 1 == line.size() || line[i + 1] == '"') continue;
    constexpr std::string_view kDigits = "0123456789abcdef";
    const auto byte = static_cast<unsigned char>(line[++i]);
    if (byte >= 0x7F || byte < 0x20) return "";
    text += "\\u00";
    text += kDigits[byte >> 4];
    text += kDigits[byte & 15];
  }
  return text;
}

TEST(JsonRecordTest, ReadsPlainFieldsAsAnyOther) {
  for (const std::string_view line : kLines) {
    ASSERT_NE(ReadLine(line), "") << line;
    EXPECT_EQ(ReadLine(line), ReadLine(Escaped(line))) << line;
  }
  EXPECT_EQ(ReadLine(kLines[6]), "nemesis-2|ok|read|nemesis|index 7|time 12 250000000000000000");
  EXPECT_EQ(ReadLine(kLines[5]), "0|ok|read|value [\"a\",0,null,5,0.5,{\"a\":[1]}]");
}

// Lines with a few bytes replaced, taken out, or doubled.
std::string Mutated(std::string_view line, std::uint64_t seed) {
  constexpr std::string_view kBytes = "\"{}[],: 01-.en\x01\x7F";
  std::string text(line);
  const std::uint64_t changes = 1 + Mix(seed, 1) % 3;
  for (std::uint64_t i = 0; i < changes && !text.empty(); ++i) {
    const std::uint64_t draw = Mix(seed, 2 + i);
    const std::size_t at = draw % text.size();
    const std::size_t length = 1 + (draw >> 16) % 8;
    switch ((draw >> 32) % 3) {
      case 0: text[at] = kBytes[(draw >> 40) % kBytes.size()]; break;
      case 1: text.erase(at, length); break;
      default: text.insert(at, text.substr((draw >> 40) % text.size(), length)); break;
    }
  }
  return text;
}

TEST(JsonRecordTest, ReadsDamagedLinesAlikeToo) {
  int compared = 0;
  for (std::uint64_t seed = 0; seed < 50'000; ++seed) {
    const std::string line = Mutated(kLines[seed % std::size(kLines)], seed);
    const std::string escaped = Escaped(line);
    if (escaped.empty()) continue;
    ++compared;
    ASSERT_EQ(ReadLine(line), ReadLine(escaped)) << line;
  }
  EXPECT_GT(compared, 10'000);
}

// What a field has begun with does not show in what is read in its place.
TEST(JsonRecordTest, ReadsEachLineAfresh) {
  const std::string text =
      "{\"process\": 1, \"key\": \"a\", \"value\": [1, 2], \"time\": 5, \"type\": \"ok\", \"f\": "
      "\"x\\n\"}\n"
      "{\"process\": 2, \"type\": \"ok\", \"f\": \"y\"}\n"
      "{\"value\": 7, \"key\": \"b\", \"process\": 3, \"type\": \"ok\", \"f\": \"z\", \"error\": "
      "\"e\"}\n"
      "{\"process\": 4, \"type\": \"ok\", \"f\": \"y\"}\n";
  std::vector<std::string> shown;
  PassedOver passed_over;
  const auto keep = [&](Record& record) {
    shown.push_back(std::to_string(record.line) + " " + Show(record));
    return absl::OkStatus();
  };
  ASSERT_TRUE(ReadJsonLines(text, 1, keep, passed_over).ok());
  EXPECT_EQ(shown, (std::vector<std::string>{"1 1|ok|x\n|key a|value [1,2]|time 5 0", "2 2|ok|y",
                                             "3 3|ok|z|key b|value 7|error e", "4 4|ok|y"}));
}

}  // namespace
}  // namespace stampede
