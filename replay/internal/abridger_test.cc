// Steps of a trace hold what changed, and a reader gets all of it back.
#include "stampede/replay/internal/abridger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <string>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/replay/internal/expander.h"

namespace stampede::internal {
namespace {

struct CountedEntry {
  std::uint64_t number = 0;
  STAMPEDE_FIELDS(CountedEntry, number)
  std::string AsData() const {
    ++written;
    return "entry " + std::to_string(number);
  }
  static inline std::size_t written = 0;
};

struct CountedLog : SharedLog<CountedEntry> {
  void WriteData(ValueWriter& out) const { WriteValue(out, LogView(*this, dropped() + 1)); }
};

struct Hoard {
  std::uint64_t round = 0;
  std::vector<std::uint64_t> list;
  std::vector<bool> bits;
  std::map<std::string, std::string> table;
  std::map<std::uint64_t, std::vector<std::string>> lists;
  std::string text;
  CountedLog log;
  std::map<std::uint64_t, CountedLog> logs;
  STAMPEDE_FIELDS(Hoard, round, list, bits, table, lists, text, log, logs)
};

// Abridges the values of one node, and expects that they are read as they were.
class AbridgedTrace {
 public:
  template <class T>
  std::string Write(const T& value) {
    std::string line = abridger_.Line({}, [&](ValueWriter& out) { WriteValue(out, value); });
    bytes_ += line.size();
    return line;
  }
  template <class T>
  void WriteAndRead(const T& value) {
    const auto json = ParseJson(Write(value));
    ASSERT_TRUE(json.ok()) << json.status();
    const auto whole = expander_.Expand(*json);
    ASSERT_TRUE(whole.ok()) << whole.status();
    ASSERT_EQ((*whole)->ToText(), WrittenAsText([&](ValueWriter& out) { WriteValue(out, value); }));
  }
  std::size_t bytes() const { return bytes_; }

 private:
  Abridger abridger_;
  Expander expander_{Json{{"stampede_trace", 3}}};
  std::size_t bytes_ = 0;
};

void Grow(Hoard& hoard, std::uint64_t bits) {
  const std::string word = std::to_string(bits % 1'000'000);
  ++hoard.round;
  hoard.list.push_back(bits);
  hoard.bits.insert(hoard.bits.end(), {bits % 2 == 0, bits % 3 == 0});
  hoard.table[word] = word;
  hoard.lists[bits % 3].push_back(word);
  hoard.text += word + (bits % 5 == 0 ? "\"ü\n\xff" : " ");
  hoard.log.Append({bits});
  hoard.logs[bits % 2].Append({bits});
}

void Disturb(Hoard& hoard, std::uint64_t bits) {
  const auto somewhere = [bits](auto& container) {
    return std::next(container.begin(), static_cast<std::ptrdiff_t>(Below(bits, container.size())));
  };
  hoard.list.erase(somewhere(hoard.list));
  hoard.bits.erase(hoard.bits.begin());
  somewhere(hoard.table)->second += "'";
  hoard.text.insert(somewhere(hoard.text), 'x');
  const std::uint64_t held = hoard.log.size() - hoard.log.dropped();
  if (bits % 3 == 0) hoard.log.DropFirst(hoard.log.dropped() + std::min<std::uint64_t>(held, 2));
  if (bits % 3 == 1 && held > 0) hoard.log.Truncate(hoard.log.size() - 1);
}

TEST(Abridger, LosesNothing) {
  AbridgedTrace trace;
  std::vector<Hoard> hoards(3);
  for (std::uint64_t step = 0; step < 250; ++step) {
    Hoard& hoard = hoards[Below(Draw(1, step), hoards.size())];
    Grow(hoard, Draw(2, step));
    if (step % 3 == 0) Disturb(hoard, Draw(3, step));
    if (step % 97 == 96) hoard = hoards[0];
    if (step == 200) hoard.table["$kept"] = "7";
    ASSERT_NO_FATAL_FAILURE(trace.WriteAndRead(hoard)) << step;
  }
  trace.WriteAndRead(std::map<std::string, int>{{"$kept", 1}, {"from", 1}});
}

TEST(Abridger, NeedsNoMoreBytesForALateStepThanForAnEarlyOne) {
  AbridgedTrace trace;
  std::vector<Hoard> hoards(2);  // they take turns in one place
  std::vector<std::size_t> bytes;
  for (std::uint64_t step = 0; step <= 600; ++step) {
    Grow(hoards[step % 2], Draw(2, step));
    if (step % 5 == 0) Disturb(hoards[step % 2], Draw(3, step));
    trace.Write(hoards[step % 2]);
    if (step % 150 == 0) bytes.push_back(trace.bytes());
  }
  EXPECT_LT(bytes[4] - bytes[3], (bytes[2] - bytes[1]) * 11 / 10);
}

TEST(Abridger, FindsAValueAgainUnderANewKey) {
  AbridgedTrace trace;
  std::vector<std::uint64_t> snapshot(500);
  for (std::uint64_t i = 0; i < snapshot.size(); ++i) snapshot[i] = i * 1'001;
  std::string line;
  for (std::uint64_t key = 0; key < 3; ++key) {
    snapshot.push_back(key);
    line = trace.Write(std::map{std::pair(key, snapshot)});
  }
  EXPECT_LT(line.size(), 100u) << line;
}

TEST(Abridger, LooksOnlyAtTheNewEntriesOfALog) {
  AbridgedTrace trace;
  CountedLog log;
  CountedEntry::written = 0;
  for (std::uint64_t i = 0; i < 1'000; ++i) {
    log.Append({i});
    trace.Write(log);
  }
  EXPECT_LT(CountedEntry::written, 1'020u);
}

TEST(Expander, RefusesWhatNoWriterWrites) {
  for (const char* line : {R"({"$kept": "x"})", R"({"$kept": 2})", R"({"$kept": 2, "parts": [3]})",
                           R"({"$kept": 2, "from": 9, "parts": [{"same": [0, 1]}]})",
                           R"({"$kept": 2, "parts": [{"same": [0, 1]}]})",
                           R"({"$kept": 2, "from": 1, "parts": [{"same": [1, 2]}]})",
                           R"({"$kept": 2, "from": 1, "parts": [{"new": "text"}]})"}) {
    Expander expander(Json{{"stampede_trace", 3}});
    ASSERT_TRUE(expander.Expand(*ParseJson(R"({"$kept": 1, "parts": [{"new": [1, 2]}]})")).ok());
    EXPECT_FALSE(expander.Expand(*ParseJson(line)).ok()) << line;
    EXPECT_TRUE(Expander(Json{{"stampede_trace", 2}}).Expand(*ParseJson(line)).ok()) << line;
  }
}

TEST(Expander, RefusesAValueThatDoublesWithEachLine) {
  Expander expander(Json{{"stampede_trace", 3}});
  absl::Status status =
      expander.Expand(*ParseJson(R"({"$kept": 1, "parts": [{"new": [1, 2]}]})")).status();
  const std::string last = R"({"$kept": 0, "from": 1, "parts": [{"same": [0, 2]}]})";
  const Json both = *ParseJson(R"({"$kept": 1, "parts": [{"new": [)" + last + "," + last + "]}]}");
  for (int line = 0; line < 40 && status.ok(); ++line) status = expander.Expand(both).status();
  EXPECT_THAT(std::string(status.message()), testing::HasSubstr("larger than 1 GiB"));
}

}  // namespace
}  // namespace stampede::internal
