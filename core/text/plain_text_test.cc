// Text files as systems write them: each gives the text that was meant.
#include "stampede/core/text/plain_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stampede {
namespace {

using namespace std::string_literals;  // NOLINT(google-build-using-namespace): texts with NULs
using testing::HasSubstr;

std::string Plain(const std::string& bytes) {
  std::string copy;
  const auto text = PlainText(bytes, copy);
  return text.ok() ? std::string(*text) : std::string(text.status().message());
}

// The text, which is ASCII, with `unit` bytes for each letter.
std::string Wide(std::string_view text, std::size_t unit, bool big_endian) {
  std::string bytes;
  for (const char letter : text) {
    const std::string zeros(unit - 1, '\0');
    bytes += big_endian ? zeros + letter : letter + zeros;
  }
  return bytes;
}

TEST(PlainText, OfUnixStaysWhereItIs) {
  for (const std::string text :
       {"", "a", "\n", "call,op\n1,\"a\"\"b\"\n", "{\"a\": \"\xC3\xA9\"}"}) {
    std::string copy;
    const auto plain = PlainText(text, copy);
    ASSERT_TRUE(plain.ok());
    EXPECT_EQ(plain->data(), text.data());
    EXPECT_EQ(*plain, text);
    EXPECT_EQ(Plain(text), text);
  }
}

TEST(PlainText, HasOneKindOfLineEnds) {
  EXPECT_EQ(Plain("a\r\nb\r\n"), "a\nb\n");
  EXPECT_EQ(Plain("a\r\r\nb\r\r\n"), "a\nb\n");
  EXPECT_EQ(Plain("a\rb\r"), "a\nb\n");
  EXPECT_EQ(Plain("a\r\nb"), "a\nb");
  EXPECT_EQ(Plain("a\rb\nc\r\n"), "a\rb\nc\n");  // a CR among LFs is text
  EXPECT_EQ(Plain("{\"a\": \"\\\"\"}\r\n[\"\\\"\",\"x\"]\r\n"),
            "{\"a\": \"\\\"\"}\n[\"\\\"\",\"x\"]\n");
}

TEST(PlainText, HasNoByteOrderMarks) {
  const std::string mark = "\xEF\xBB\xBF";
  EXPECT_EQ(Plain(mark), "");
  EXPECT_EQ(Plain(mark + "a\n" + mark + "b\n"), "a\nb\n");
  EXPECT_EQ(Plain("a\r\n" + mark + "b" + mark), "a\nb" + mark);
}

TEST(PlainText, EndsBeforeNulsAndCtrlZ) {
  EXPECT_EQ(Plain("a\n\x1A"), "a\n");
  EXPECT_EQ(Plain("a\r\n\0\0\0"s), "a\n");
  EXPECT_EQ(Plain("\0\0\0\0\0"s), "");
}

TEST(PlainText, IsDecoded) {
  const std::string text = "{\"a\": 1}\r\n";
  for (const bool big_endian : {false, true}) {
    const std::string mark = big_endian ? "\xFE\xFF" : "\xFF\xFE";
    EXPECT_EQ(Plain(mark + Wide(text, 2, big_endian)), "{\"a\": 1}\n");
    EXPECT_EQ(Plain(mark), "");
    EXPECT_THAT(Plain(Wide(text, 2, big_endian)), HasSubstr("iconv"));
  }
  EXPECT_THAT(Plain("\xFF\xFE\0\0"s + Wide(text, 4, false)), HasSubstr("iconv"));
  // U+00E9, U+20AC and U+1F600.
  EXPECT_EQ(Plain("\xFF\xFE\xE9\x00\xAC\x20\x3D\xD8\x00\xDE"s),
            "\xC3\xA9\xE2\x82\xAC\xF0\x9F\x98\x80");
}

TEST(PlainText, ThatIsBrokenIsRefusedByLine) {
  const std::string line = "\xFF\xFE" + Wide("a\n", 2, false);
  for (const std::string& rest : {"x"s, "\x3D\xD8"s, "\x3D\xD8 \0"s, "\x00\xDE"s}) {
    EXPECT_THAT(Plain(line + rest),
                HasSubstr("line 2: the file begins as UTF-16, and this is not"));
  }
}

}  // namespace
}  // namespace stampede
