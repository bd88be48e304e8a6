// Histories with known verdicts (tests/data/histories), through the whole way from the file to the
// verdict.
#include <cstdlib>
#include <fstream>
#include <gtest/gtest.h>
#include <sstream>
#include <string>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/offline_checker.h"
#include "tests/paths.h"
#include "tests/simulated_store.h"

namespace stampede {
namespace {

using linearizability::CheckHistory;
using linearizability::Finding;
using linearizability::History;
using linearizability::HistoryChecker;
using linearizability::ModelKind;
using linearizability::Verdict;

// Ours, and Porcupine's test data where it lies beside the source tree.
const std::string kOurs = InTree("/tests/data/histories/");
const std::string kPublic = InTree("/../shared/histories/");

struct Row {
  std::string path;
  std::string model;
  bool linearizable = false;
  std::string first_violation;  // its line, from 0; "-1": none; empty: not known
};

std::string TextOfFile(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

std::vector<Row> RowsOf(const std::string& folder) {
  std::istringstream file(TextOfFile(folder + "MANIFEST.tsv"));
  std::vector<Row> rows;
  std::string line;
  std::getline(file, line);
  while (std::getline(file, line)) {
    if (line.ends_with('\r')) line.pop_back();
    std::istringstream fields(line);
    std::vector<std::string> row(7);
    for (std::string& field : row) std::getline(fields, field, '\t');
    rows.push_back({row[0], row[1], row[2] == "linearizable", row[6]});
  }
  return rows;
}

RecordedHistory Read(const std::string& path) {
  auto recorded = ReadHistory(TextOfFile(path));
  EXPECT_TRUE(recorded.ok()) << path << ": " << recorded.status();
  return recorded.ok() ? *std::move(recorded) : RecordedHistory();
}

// Our histories: of a register as Jepsen logs it, and of a key-value store in Porcupine's form.
struct OurHistory {
  std::string path;
  TestStore store;
  std::uint64_t seed = 0;

  std::string Text(const std::vector<TestCall>& calls) const {
    std::string text;
    for (const TestEvent& event : EventsOf(calls)) {
      const TestCall& call = *event.call;
      const std::string process = std::to_string(call.process);
      const std::string type(event.type);
      std::string value = call.f == "cas" ? "[" + call.a + " " + call.b + "]" : call.a;
      if (call.reads()) value = type == "ok" ? call.answer : "";
      if (store.keys != 0) {
        const bool nil = call.reads() && type != "ok";
        text += "{:process " + process + ", :type :" + type + ", :f :" + call.f + ", :key \"" +
                call.key + "\", :value " + (nil ? "nil" : "\"" + value + "\"") + "}\n";
        continue;
      }
      if (event.timed_out()) value = ":timed-out";
      text += "INFO  jepsen.util - " + process + "\t:" + type + "\t:" + call.f + "\t" +
              (value.empty() ? "nil" : value) + "\n";
    }
    return text;
  }

  // Its row of the manifest.
  std::string Facts(const std::vector<TestCall>& calls) const {
    const std::size_t events = EventsOf(calls).size();
    // The longest linearizable prefix: every prefix of it is linearizable too.
    std::size_t good = 0;
    std::size_t bad = events + 1;
    if (IsLinearizable(calls, events)) good = events;
    while (good < events && bad - good > 1) {
      const std::size_t middle = (good + bad) / 2;
      (IsLinearizable(calls, middle) ? good : bad) = middle;
    }
    const auto open = std::count_if(calls.begin(), calls.end(), [](const TestCall& call) {
      return call.returned == TestCall::kNever && !call.reads();
    });
    return path + "\t" + (store.keys == 0 ? "cas-register" : "kv") + "\t" +
           (good == events ? "linearizable" : "not-linearizable") + "\t" +
           std::to_string(calls.size()) + "\t" + std::to_string(open) + "\t" +
           std::to_string(store.clients) + "\t" + (good == events ? "-1" : std::to_string(good)) +
           "\n";
  }
};

std::vector<OurHistory> OurHistories() {
  using enum TestStore::Defect;
  std::vector<OurHistory> histories;
  for (const auto& [defect, name] :
       {std::pair(kNone, "sound"), std::pair(kStaleReads, "stale-reads"),
        std::pair(kLostWrites, "lost-writes")}) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      TestStore store;
      store.defect = defect;
      histories.push_back(
          {"register/" + std::string(name) + "-" + std::to_string(seed) + ".log", store, seed});
    }
    TestStore store{10, 10, 250, 1, defect};
    histories.push_back({"kv/" + std::string(name) + ".txt", store, 1});
    store.clients = 1;
    store.operations = 60;
    histories.push_back({"kv/" + std::string(name) + "-alone.txt", store, 1});
  }
  return histories;
}

// With STAMPEDE_WRITE_HISTORIES=1, the files are written.
TEST(OurHistories, AreAsTheyWereMadeAndTheirVerdictsAreThoseOfTheDefinition) {
  const bool write = std::getenv("STAMPEDE_WRITE_HISTORIES") != nullptr;
  std::string manifest =
      "path\tmodel\texpected\tops\topen_at_end\tclients\tfirst_violation_line0\n";
  for (const OurHistory& history : OurHistories()) {
    const std::vector<TestCall> calls = CallsOf(history.store, history.seed);
    manifest += history.Facts(calls);
    if (write) std::ofstream(kOurs + history.path) << history.Text(calls);
    EXPECT_EQ(TextOfFile(kOurs + history.path), history.Text(calls)) << history.path;
  }
  if (write) std::ofstream(kOurs + "MANIFEST.tsv") << manifest;
  EXPECT_EQ(TextOfFile(kOurs + "MANIFEST.tsv"), manifest);
}

class HistoriesTest : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    if (rows_.empty()) GTEST_SKIP() << "the public histories are missing: " << GetParam();
  }

  const std::vector<Row> rows_ = RowsOf(GetParam());
};

TEST_P(HistoriesTest, AllVerdictsAndFirstViolationsAreAsKnown) {
  for (const Row& row : rows_) {
    RecordedHistory recorded = Read(GetParam() + row.path);
    EXPECT_EQ(EnumName(recorded.model), row.model) << row.path;
    History& history = recorded.history;
    const Finding finding = CheckHistory(recorded.model, history);
    EXPECT_EQ(finding.verdict, row.linearizable ? Verdict::kOk : Verdict::kViolation) << row.path;
    EXPECT_TRUE(finding.exact);
    const Finding whole = linearizability::CheckWholeHistory(recorded.model, history).finding;
    EXPECT_EQ(whole.verdict, finding.verdict) << row.path;
    EXPECT_EQ(whole.violation, finding.violation) << row.path;
    EXPECT_TRUE(whole.exact);
    if (row.first_violation.empty()) continue;
    const int line = finding.violation.has_value()
                         ? static_cast<int>(history.lines[*finding.violation]) - 1
                         : -1;
    EXPECT_EQ(line, std::stoi(row.first_violation)) << row.path;
  }
}

// The longest linearizable prefix is one, and its states are such that any of them may be read
// next, and nothing else.
TEST_P(HistoriesTest, StatesAfterTheLongestPrefixAreWhatAReadMaySee) {
  for (const Row& row : rows_) {
    if (row.model != "cas-register") continue;
    RecordedHistory recorded = Read(GetParam() + row.path);
    History& history = recorded.history;
    const Finding finding = CheckHistory(recorded.model, history);
    if (finding.violation.has_value()) history.events.resize(*finding.violation);
    HistoryChecker checker(recorded.model, history);
    ASSERT_EQ(checker.Finish().verdict, Verdict::kOk) << row.path;
    const auto states = checker.StatesOf(0);
    ASSERT_TRUE(states.complete);
    linearizability::Event read;
    read.operation = 0;
    for (const auto& event : history.events)
      read.operation = std::max(read.operation, event.operation);
    ++read.operation;
    for (std::int64_t value = 0; value < 6; ++value) {
      History longer = history;
      longer.events.push_back(read);
      longer.events.push_back(read);
      longer.events.back().kind = linearizability::Event::Kind::kReturn;
      longer.events.back().a = longer.values.Number(value);
      const bool may_be = std::find(states.states.begin(), states.states.end(),
                                    std::to_string(value)) != states.states.end();
      EXPECT_EQ(CheckHistory(recorded.model, longer).verdict,
                may_be ? Verdict::kOk : Verdict::kViolation)
          << row.path << " " << value;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Ours, HistoriesTest, testing::Values(kOurs));
INSTANTIATE_TEST_SUITE_P(Public, HistoriesTest, testing::Values(kPublic));

}  // namespace
}  // namespace stampede
