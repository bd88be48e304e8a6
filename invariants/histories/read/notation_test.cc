#include "stampede/histories/read/notation.h"

#include "gtest/gtest.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/record.h"

namespace stampede {
namespace {

std::string AsJson(std::string_view text, absl::Status (*read)(TextScanner&, Datum&) = ReadJson) {
  TextScanner scanner(text);
  Datum datum;
  const absl::Status status = read(scanner, datum);
  return status.ok() ? DatumToJson(datum) : std::string(status.message());
}

TEST(Notation, ReadsWhatRecordersWriteAsJson) {
  EXPECT_EQ(AsJson(R"([NaN, 5.0, +5, "\u00e9\ud83d\ude00"])"),
            "[null,5,5,\"\xC3\xA9\xF0\x9F\x98\x80\"]");
  EXPECT_EQ(AsJson("\"caf\xE9\""), "\"caf\xE9\"");
  EXPECT_NE(AsJson("18446744073709551617"), AsJson("18446744073709551618"));
  EXPECT_EQ(AsJson(R"("\ud800\u0041")"), AsJson(R"("\uD800A")"));
  EXPECT_NE(AsJson(R"("\ud800")"), AsJson(R"("\\ud800")"));
  EXPECT_EQ(AsJson("\"\xE9\\/\\u20ac\""), "\"\xE9/\xE2\x82\xAC\"");
  EXPECT_EQ(AsJson("[1 2]"), "not JSON: expected ',' or ']', found '2]'");
  EXPECT_EQ(AsJson(R"("a\u00e9\ud83d\ude00\n\"")", ReadEdn),
            AsJson(R"("a\u00e9\ud83d\ude00\n\"")"));
}

TEST(Notation, ReadsEachFormOfADate) {
  // `date -u -d 2026-10-01T07:00:00Z +%s`
  const auto is_seven = [](const std::string& text, std::uint64_t tenths) {
    const auto time = ReadTime(Datum::Text(text));
    return time.ok() && time->whole == 1'790'838'000 &&
           time->fraction == tenths * 100'000'000'000'000'000;
  };
  for (const char* text :
       {"2026-10-01T07:00:00.5Z", "2026-10-01 09:00:00,5 +0200", "2026/10/01_07:00:00.500{GMT}",
        "2026-10-01 09:00:00.5 +0200 CEST m=+0.5", "2026-10-01t02:00:00.5-05",
        "2026-10-01 07:00:00.5"})
    EXPECT_TRUE(is_seven(text, 5)) << text;
  EXPECT_TRUE(is_seven("2026-10-01 12:30+05:30", 0));
  EXPECT_TRUE(is_seven("2026-10-01T06:59:60.4Z", 4));
  for (const char* text : {"2026-02-30T07:00:00Z", "2026-10-01T25:00:00Z",
                           "2026-10-01 07:00:00 CEST", "2026-10-01 07:00:00Z PM", "2026-10-01"})
    EXPECT_FALSE(ReadTime(Datum::Text(text)).ok()) << text;
}

TEST(Notation, ALineEndInAQuotedCellIsAPartOfItsValue) {
  for (const std::string end : {"\n", "\r\n", "\r"}) {
    std::string table = "client,call,return,op,value";
    for (const char* row : {"1,1,2,write,\"a\r\nb\"", "1,3,4,write,\"a\nb\""})
      table.append(end).append(row);
    const auto recorded = ReadHistory(table, ReadOptions());
    ASSERT_TRUE(recorded.ok()) << recorded.status();
    EXPECT_NE(recorded->history.events[0].a, recorded->history.events[2].a);
  }
}

}  // namespace
}  // namespace stampede
