// Small histories of the wild, each with what must come of it (tests/data/histories/cases).
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/hash.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_text.h"
#include "stampede/invariants/linearizability/internal/run_search.h"
#include "tests/paths.h"

namespace stampede {
namespace {

using linearizability::Verdict;
using testing::Contains;
using testing::HasSubstr;

struct Case {
  std::string file;
  std::string verdict;    // "refused": it cannot be read
  std::string word = {};  // in a warning, or in the message of what is refused
  std::string initial = {};
};

std::string TextOf(const std::string& file) {
  std::ostringstream text;
  text << std::ifstream(InTree("/tests/data/histories/cases/") + file).rdbuf();
  return text.str();
}

ReadOptions OptionsOf(const std::string& initial) {
  ReadOptions options;
  if (!initial.empty()) options.initial = *ParseInitialValue(initial);
  return options;
}

class CasesTest : public testing::TestWithParam<Case> {};

TEST_P(CasesTest, ComeOutAsAUserExpects) {
  const Case& expected = GetParam();
  const std::string text = TextOf(expected.file);
  auto recorded = ReadHistory(text, OptionsOf(expected.initial));
  if (expected.verdict == "refused") {
    ASSERT_FALSE(recorded.ok());
    EXPECT_THAT(std::string(recorded.status().message()), HasSubstr(expected.word));
    return;
  }
  ASSERT_TRUE(recorded.ok()) << recorded.status();
  const RecordedHistory copy = *recorded;
  const CheckReport report = CheckRecorded(expected.file, text, *recorded);
  EXPECT_EQ(EnumName(report.finding.verdict), expected.verdict);
  if (!expected.word.empty()) {
    EXPECT_THAT(report.warnings, Contains(HasSubstr(expected.word)));
  }

  CheckSettings alone;
  alone.verdict_only = true;
  EXPECT_EQ(EnumName(CheckRecorded("", text, copy, alone).finding.verdict), expected.verdict);

  // Converted to our own format it comes out the same.
  const std::string converted = HistoryToText(copy);
  auto again = ReadHistory(converted);
  ASSERT_TRUE(again.ok()) << again.status() << "\n" << converted.substr(0, 1000);
  EXPECT_EQ(again->history.events.size(), copy.history.events.size());
  EXPECT_EQ(EnumName(CheckRecorded("", converted, *again).finding.verdict), expected.verdict);
}

INSTANTIATE_TEST_SUITE_P(
    Of, CasesTest,
    testing::Values(
        Case{"F01-failed-cas-was-never-tried.jsonl", "ok"},
        Case{"F02-28-concurrent-adds.jsonl", "ok"}, Case{"F02c-30-clients-adds.jsonl", "ok"},
        Case{"F03-2000-concurrent-cas.jsonl", "ok"}, Case{"F04-kv-one-key-20-clients.jsonl", "ok"},
        Case{"F07-key-of-answer-differs.jsonl", "refused",
             "line 5: the answer names the key 'b', but the invocation in line 4 named 'a'"},
        Case{"F08a-time-order-false-violation.jsonl", "ok", "sorted by its times"},
        Case{"F08b-time-order-false-ok.jsonl", "violation", "sorted by its times"},
        Case{"F09a-initial-zero.jsonl", "violation"},
        Case{"F09a-initial-zero.jsonl", "ok", "", "0"},
        Case{"F09a-initial-zero.jsonl", "ok", "", "any"},
        Case{"F10a-empty.jsonl", "ok", "nothing was observed"},
        Case{"F10b-nothing-was-observed.jsonl", "ok", "nothing was observed"},
        Case{"F11a-record-per-line.edn", "ok"}, Case{"F11b-vector-of-maps.edn", "ok"},
        Case{"F11c-independent-tuple.edn", "ok"}, Case{"F11d-vector-ops.edn", "ok"},
        Case{"F11e-history.txt", "ok", "lines of the nemesis (1)"},
        Case{"F11h-nemesis-in-log.log", "ok", "lines of the nemesis (1)"},
        Case{"F11i-json-array.json", "ok"}, Case{"F11j-call-return.csv", "ok"},
        Case{"F12a-nemesis-line.jsonl", "ok", "lines of the nemesis (1)"},
        Case{"F12b-unknown-key-node.jsonl", "ok", "key node (1)"},
        Case{"F13a-escaped-quote.edn", "ok"}, Case{"F14a-delete.jsonl", "ok"},
        Case{"F15-failed-cas-tells-the-value.jsonl", "violation"},
        Case{"G01-steps-in-read-and-write.edn", "ok"},
        Case{"G01b-steps-of-many-objects.edn", "violation"},
        Case{"G02-time-of-the-plan.edn", "violation",
             "line 3 has a time before that of a line above it: the order by index counts"},
        Case{"G03-fractions-of-seconds.jsonl", "violation", "sorted by its times"},
        Case{"G03b-dates.jsonl", "violation", "sorted by its times"},
        Case{"G03c-no-time.jsonl", "refused",
             "line 1: /time: expected a time: a number, or a date"},
        Case{"G04-refused-put.json", "ok"}, Case{"G04b-put-of-an-old-version.json", "violation"},
        Case{
            "G04c-unknown-error.json", "refused",
            "line 1: 'ErrWrongLeader' does not say whether the operation happened: give --outcome"},
        Case{"G05-one-value-column.csv", "ok"}, Case{"G06-gaps-make-floats.csv", "ok"},
        Case{"G07-objects-in-another-order.jsonl", "ok"},
        Case{"G07b-lists-of-a-register.jsonl", "ok", "values such as [1, 2] are lists"},
        Case{"G09a-title-above.csv", "ok", "lines above the names of the columns (2)"},
        Case{"G09b-semicolons.csv", "ok"}, Case{"G09c-tabs.csv", "violation"},
        Case{"G11-header-in-array.json", "violation"},
        Case{"G13-list-append.edn", "refused",
             "line 1: transactions on lists have levels of isolation"},
        Case{"G14-drain.edn", "ok"}, Case{"G14b-drained-twice.edn", "violation"},
        Case{"G15-phase-marker.jsonl", "ok", "lines with neither a process nor an operation (2)"},
        Case{"G16-answer-without-f.jsonl", "violation"},
        Case{"G17-operation-a-line.jsonl", "violation"},
        Case{"G19-lock-with-ids.edn", "violation", "fences of locks (2)"},
        Case{"G20-increment-nil.edn", "violation"},
        Case{"G21-error-of-several-lines.txt", "ok", "further lines of errors (2)"},
        Case{"G22-absent-at-first.jsonl", "ok"},
        Case{"G23-failed-cas-in-a-log.log", "ok", "which need not have compared (--failed-cas)"}));

// Inputs on which earlier releases were wrong, as they are published beside this project.
struct PublicCase {
  std::string file;
  std::string verdict;
  std::string word = {};
};

TEST(Cases, PublicOnesComeOutAsTheirTableSays) {
  const std::string folder = InTree("/../shared/histories/cases/");
  int read = 0;
  for (const PublicCase& expected : {
           PublicCase{"P01a-steps-in-read-and-write.edn", "ok"},
           PublicCase{"P02-index-order.edn", "violation"},
           PublicCase{"P03a-time-with-fraction.jsonl", "violation"},
           PublicCase{"P04a-refused-put.json", "ok"},
           PublicCase{"P05a-one-value-column.csv", "ok"},
           PublicCase{"P06-gaps-make-floats.csv", "ok"},
           PublicCase{"P07a-object-in-another-order.jsonl", "ok"},
           PublicCase{"P09a-comment-first.csv", "ok"},
           PublicCase{"P09b-semicolons.csv", "ok"},
           PublicCase{"P11-header-in-array.json", "ok"},
           PublicCase{"P13-list-append.edn", "refused",
                      "transactions on lists have levels of isolation"},
           PublicCase{"P14-drain.edn", "ok"},
           PublicCase{"P15-phase-marker.jsonl", "ok"},
           PublicCase{"P16-answer-without-f.jsonl", "ok"},
           PublicCase{"P17-operation-a-line.jsonl", "ok"},
           PublicCase{"P19-lock-with-ids.edn", "ok"},
           PublicCase{"P20-increment-nil.edn", "ok"},
           PublicCase{"P21-error-of-several-lines.txt", "ok"},
       }) {
    std::ifstream file(folder + expected.file);
    if (!file.is_open()) continue;
    ++read;
    std::ostringstream text;
    text << file.rdbuf();
    const auto recorded = ReadHistory(text.str());
    if (!recorded.ok()) {
      EXPECT_EQ(expected.verdict, "refused") << expected.file << ": " << recorded.status();
      EXPECT_THAT(std::string(recorded.status().message()), HasSubstr(expected.word));
      continue;
    }
    const CheckReport report = CheckRecorded(expected.file, text.str(), *recorded);
    EXPECT_EQ(EnumName(report.finding.verdict), expected.verdict) << expected.file;
  }
  if (read == 0) GTEST_SKIP() << "the public histories are missing: " << folder;
}

// In each round a put and 15 appends overlap, and take effect in any order. A third of the appends
// are given up, and half of those have no effect. A read ends the round.
std::string HistoryOfGivenUpAppends() {
  std::string text = "{\"stampede_history\": 1, \"model\": \"kv\"}\n", stored;
  const auto note = [&text](int process, const char* type, const char* f,
                            const std::string& value) {
    absl::StrAppend(&text, R"({"process": )", process, R"(, "type": ")", type, R"(", "f": ")", f,
                    R"(", "key": "k", "value": ")", value, "\"}\n");
  };
  for (int first = 1; first < 48; first += 16) {
    const auto verb = [first](int i) { return i == first + 15 ? "put" : "append"; };
    std::map<std::uint64_t, int> effects;
    for (int i = first; i < first + 16; ++i) note(i, "invoke", verb(i), absl::StrCat(i, ","));
    for (int i = first; i < first + 16; ++i) {
      note(i, i % 3 == 0 ? "info" : "ok", verb(i), absl::StrCat(i, ","));
      if (i % 6 != 0) effects[Mix(1, static_cast<std::uint64_t>(i))] = i;
    }
    for (const auto& [order, i] : effects)
      stored = absl::StrCat(i == first + 15 ? "" : stored, i, ",");
    note(0, "invoke", "get", "");
    note(0, "ok", "get", stored);
  }
  return text;
}

// A search that cannot look ahead drowns in the orders of the appends.
TEST(Cases, TheSearchOfARunDecidesAHardHistoryOfALeaderlessProtocol) {
  const auto recorded = ReadHistory(HistoryOfGivenUpAppends());
  ASSERT_TRUE(recorded.ok()) << recorded.status();
  linearizability::RunSearch search(recorded->model);
  search.Start();
  search.history().values = recorded->history.values;
  search.history().keys = recorded->history.keys;
  for (linearizability::Event event : recorded->history.events) {
    const linearizability::RunSearch::Name name = {event.operation, 0};
    if (event.kind == linearizability::Event::Kind::kInvoke) {
      ASSERT_EQ(search.Invoke(name, event, 0), Verdict::kOk);
      continue;
    }
    event.operation = search.Close(name).value_or(event).operation;
    if (event.kind == linearizability::Event::Kind::kAbandon) continue;
    ASSERT_EQ(search.Answer(event, 0), Verdict::kOk);
  }
  EXPECT_TRUE(search.has_put_off());
  EXPECT_EQ(search.Decide(), Verdict::kOk);
}

TEST(Cases, AreStrictAboutTimesWhereThatIsAskedFor) {
  ReadOptions options;
  options.strict = true;
  const auto recorded = ReadHistory(TextOf("F08a-time-order-false-violation.jsonl"), options);
  ASSERT_FALSE(recorded.ok());
  EXPECT_THAT(std::string(recorded.status().message()),
              HasSubstr("line 6: its time is before that of a line above it"));
}

TEST(Cases, AFailedCompareAndSetMeansWhatIsAskedFor) {
  const std::string text = TextOf("F01-failed-cas-was-never-tried.jsonl");
  ReadOptions options;
  options.failed_cas = FailedCas::kCompared;
  auto compared = ReadHistory(text, options);
  ASSERT_TRUE(compared.ok()) << compared.status();
  EXPECT_EQ(CheckRecorded("", text, *compared).finding.verdict, Verdict::kViolation);
}

}  // namespace
}  // namespace stampede
