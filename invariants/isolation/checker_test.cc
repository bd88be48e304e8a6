// The checker against a search by the definitions, and on histories that are written out.
#include "stampede/isolation/checker.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/keyed_random.h"
#include "stampede/isolation/reader.h"

namespace stampede::isolation {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using End = Transaction::End;
using List = std::vector<Value>;
using State = std::array<List, 3>;  // by key

struct Made {
  struct Access {
    bool writes;
    Index key;
    List values;
  };
  std::vector<Access> steps;
  End end = End::kCommitted;
  Index session = 0;
  int began = 0;
  int ended = 0;
};

void Apply(bool has_lists, const Made::Access& step, State& state) {
  if (!step.writes) return;
  if (!has_lists) state[step.key].clear();
  state[step.key].push_back(step.values[0]);
}

// Tries every order of commits, and every snapshot. It knows nothing of dependencies or cycles.
class Definition {
 public:
  Definition(const std::vector<Made>& all, bool has_lists, Demand level)
      : all_(all), has_lists_(has_lists), level_(level) {}

  bool Allows() {
    const auto is_placed = [this](const Made& one) {
      return one.end != End::kCommitted || std::ranges::count(order_, &one) > 0;
    };
    if (std::ranges::all_of(all_, is_placed))
      return level_.strength > Strength::kWrites || AllowsDirtyReads();
    for (const Made& next : all_) {
      if (next.end == End::kAborted || std::ranges::count(order_, &next) > 0 || !MayCommit(next))
        continue;
      order_.push_back(&next);
      states_.push_back(states_.back());
      for (const auto& step : next.steps) Apply(has_lists_, step, states_.back());
      if (Allows()) return true;
      order_.pop_back();
      states_.pop_back();
    }
    return false;
  }

 private:
  bool MayCommit(const Made& next) const {
    if (level_.strength == Strength::kWrites) return true;
    if (level_.strength == Strength::kReads) return ReadsCommitted(next);
    if (level_.strength < Strength::kSnapshot) {
      for (unsigned seen = 0; seen < 1U << order_.size(); ++seen) {
        if (MaySee(seen, next)) return ReadsCommitted(next);
      }
      return false;
    }
    const std::size_t least = level_.strength == Strength::kSerial ? order_.size() : 0;
    for (std::size_t snapshot = least; snapshot <= order_.size(); ++snapshot) {
      if (MayBeginAt(snapshot, next)) return true;
    }
    return false;
  }

  bool MayBeginAt(std::size_t snapshot, const Made& next) const {
    for (const Made& other : all_) {
      const auto place =
          static_cast<std::size_t>(std::ranges::find(order_, &other) - order_.begin());
      if (place < snapshot) continue;
      const bool keeps_order = level_.order == Order::kRealTime ||
                               (level_.order == Order::kSession && other.session == next.session);
      if (keeps_order && other.end == End::kCommitted && other.ended < next.began) return false;
      for (const auto& step : place < order_.size() ? other.steps : std::vector<Made::Access>()) {
        const auto conflicts = [&](const auto& own) { return own.writes && own.key == step.key; };
        if (step.writes && std::ranges::any_of(next.steps, conflicts)) return false;
      }
    }
    State state = states_[snapshot];
    return std::ranges::all_of(next.steps, [&](const Made::Access& step) {
      Apply(has_lists_, step, state);
      return step.writes || next.end != End::kCommitted || state[step.key] == step.values;
    });
  }

  // Cerone, Bernardi and Gotsman 2015: it sees a set of earlier transactions, by their places. The
  // smallest such set is part of all others, and comes first.
  bool MaySee(unsigned seen, const Made& next) const {
    const bool is_causal = level_.strength == Strength::kCausal;
    for (const Made& other : all_) {
      const auto place =
          static_cast<std::size_t>(std::ranges::find(order_, &other) - order_.begin());
      const bool is_seen = (seen >> place & 1) != 0;
      const bool is_own =
          other.session == next.session && other.end == End::kCommitted && other.ended < next.began;
      if (is_causal && (is_seen ? (sights_[place] & ~seen) != 0 : is_own)) return false;
    }
    State state;
    for (std::size_t place = 0; place < order_.size(); ++place) {
      for (const auto& step : order_[place]->steps) {
        if ((seen >> place & 1) != 0) Apply(has_lists_, step, state);
      }
    }
    sights_[order_.size()] = seen;
    return std::ranges::all_of(next.steps, [&](const Made::Access& step) {
      Apply(has_lists_, step, state);
      return step.writes || next.end != End::kCommitted || state[step.key] == step.values;
    });
  }

  // A read sees any committed state, until its transaction has written the key.
  bool ReadsCommitted(const Made& next) const {
    State own = states_.back();
    std::set<Index> written;
    return std::ranges::all_of(next.steps, [&](const Made::Access& step) {
      Apply(has_lists_, step, own);
      if (step.writes) written.insert(step.key);
      if (step.writes || next.end != End::kCommitted) return true;
      if (written.contains(step.key)) return own[step.key] == step.values;
      return std::ranges::any_of(states_,
                                 [&](const State& old) { return old[step.key] == step.values; });
    });
  }

  // A read has written values, none twice, and the acknowledged ones in the order of their commits.
  // Appends that no read has come after those.
  bool AllowsDirtyReads() const {
    std::map<std::pair<Index, Value>, const Made*> writers;
    std::set<std::pair<Index, Value>> seen;
    for (const Made& one : all_) {
      for (const auto& step : one.steps) {
        for (const Value value : step.values) {
          if (step.writes) writers[{step.key, value}] = &one;
          if (!step.writes && one.end == End::kCommitted) seen.emplace(step.key, value);
        }
      }
    }
    for (const Made& one : all_) {
      for (const auto& step : one.steps) {
        if (step.writes || one.end != End::kCommitted) continue;
        auto latest = order_.begin();
        for (const Value value : step.values) {
          const Made* const writer = writers[{step.key, value}];
          if (writer == nullptr || std::ranges::count(step.values, value) > 1) return false;
          if (writer->end == End::kCommitted) latest = std::find(latest, order_.end(), writer);
          if (latest == order_.end()) return false;
        }
        for (const auto& [write, writer] : writers) {
          if (has_lists_ && write.first == step.key && !seen.contains(write) && writer != nullptr &&
              writer->end == End::kCommitted && std::find(order_.begin(), latest, writer) != latest)
            return false;
        }
      }
    }
    return true;
  }

  const std::vector<Made>& all_;
  bool has_lists_;
  Demand level_;
  std::vector<const Made*> order_;
  mutable std::array<unsigned, 8> sights_{};  // beside `order_`
  std::vector<State> states_ = {State()};     // after each prefix of `order_`
};

// A store with sloppy snapshots runs up to five transactions, and mostly a final read.
std::vector<Made> Generate(std::uint64_t seed, bool has_lists) {
  std::uint64_t draws = 0;
  const auto below = [&](std::size_t bound) {
    return static_cast<Index>(Below(Draw(seed, ++draws), bound));
  };
  const Index keys = 1 + below(3);
  const std::size_t sloppy = 1 + below(12);  // one time in so many
  std::vector<Made> all(2 + below(4));
  std::vector<State> states = {State()};
  std::array<int, 4> idle_from{};
  Value written = 0;
  for (Made& made : all) {
    made.session = below(idle_from.size());
    const int now = static_cast<int>(&made - all.data()) * 6;
    made.began = std::max(idle_from[made.session], now + 2 * static_cast<int>(below(6)));
    made.ended = made.began + 1 + 2 * static_cast<int>(below(8));
    idle_from[made.session] = made.ended + 1;
    made.end = below(5) > 0 ? End::kCommitted : below(2) == 0 ? End::kAborted : End::kUnknown;
    State seen = below(2) == 0 ? states.back() : states[below(states.size())];
    State next = states.back();
    for (Index steps = 1 + below(4); steps > 0; --steps) {
      Made::Access step = {below(2) == 0, below(keys), {++written}};
      if (below(4 * sloppy) == 0) seen = below(2) == 0 ? next : states[below(states.size())];
      if (below(8 * sloppy) == 0) states.push_back(next);
      Apply(has_lists, step, seen);
      Apply(has_lists, step, next);
      if (!step.writes) step.values = seen[step.key];
      made.steps.push_back(step);
    }
    if (made.end == End::kCommitted || below(made.end == End::kUnknown ? 2 : 2 * sloppy) == 0)
      states.push_back(next);
  }
  if (below(8) > 0) {
    Made& last = all.emplace_back(Made{.steps = {}, .began = 1000, .ended = 1001});
    for (Index key = 0; key < keys; ++key) last.steps.push_back({false, key, states.back()[key]});
  }
  std::vector<Made::Access>& steps = all[below(2) == 0 ? all.size() - 1 : below(all.size())].steps;
  if (auto& step = steps[below(steps.size())];
      !step.writes && !step.values.empty() && below(3) == 0) {
    List& list = step.values;
    const Index place = below(list.size());
    const Index how = below(8);
    if (how == 0) list[place] = 1 + below(static_cast<std::size_t>(written));
    if (how == 1) list.erase(list.begin() + place);
    if (how > 1) std::swap(list[place], list[below(list.size())]);
  }
  return all;
}

std::string TextOf(const std::vector<Made>& all, bool has_lists) {
  std::multimap<int, std::string> lines;
  for (const Made& made : all) {
    for (const bool ends : {false, true}) {
      const char* const type = !ends                         ? "invoke"
                               : made.end == End::kCommitted ? "ok"
                               : made.end == End::kAborted   ? "fail"
                                                             : "info";
      std::string line =
          absl::StrCat("{:process ", made.session, " :type :", type, " :f :txn :value [");
      for (const auto& step : made.steps) {
        std::string value = absl::StrJoin(step.values, " ");
        if (!step.writes && has_lists) value = "[" + value + "]";
        const char* const write = has_lists ? "[:append " : "[:w ";
        absl::StrAppend(&line, step.writes ? write : "[:r ", step.key, " ",
                        step.writes || (ends && !value.empty()) ? value : "nil", "]");
      }
      lines.emplace(ends ? made.ended : made.began, line + "]}\n");
    }
  }
  std::string text;
  for (const auto& [at, line] : lines) text += line;
  return text;
}

// Whether reads show every append that has taken effect.
bool SeesAll(const std::vector<Made>& all) {
  std::set<Value> seen;
  for (const Made& made : all) {
    for (const auto& step : made.steps) {
      if (!step.writes && made.end == End::kCommitted)
        seen.insert(step.values.begin(), step.values.end());
    }
  }
  return std::ranges::all_of(all, [&](const Made& made) {
    const auto count = [&](bool is_seen) {
      return std::ranges::count_if(made.steps, [&](const Made::Access& step) {
        return step.writes && seen.contains(step.values[0]) == is_seen;
      });
    };
    return count(false) == 0 || made.end == End::kAborted ||
           (made.end == End::kUnknown && count(true) == 0);
  });
}

Report Checked(const std::string& text, const ReadOptions& options = {}) {
  const auto recorded = ReadTransactions(text, options);
  EXPECT_TRUE(recorded.ok()) << recorded.status() << "\n" << text;
  return recorded.ok() ? Check(recorded->history) : Report();
}

class IsolationDefinitionTest : public testing::TestWithParam<bool> {};
INSTANTIATE_TEST_SUITE_P(HasLists, IsolationDefinitionTest, testing::Bool());

TEST_P(IsolationDefinitionTest, TheCheckerAgreesAtEveryLevel) {
  const bool has_lists = GetParam();
  const char* const wanted = std::getenv("STAMPEDE_RANDOM_HISTORIES");
  const std::uint64_t histories = std::max(wanted == nullptr ? 0 : std::stoul(wanted), 5'000UL);
  std::map<std::string, std::uint64_t> counts;
  for (std::uint64_t seed = 0; seed < histories; ++seed) {
    const std::vector<Made> all = Generate(seed, has_lists);
    const std::string text = TextOf(all, has_lists);
    const Report report = Checked(text);
    for (const Anomaly& anomaly : report.anomalies) ++counts[anomaly.name];
    const History history = ReadTransactions(text)->history;
    for (std::size_t i = 0; i < EnumCount<Level>(); ++i) {
      const auto level = static_cast<Level>(i);
      const bool is_allowed = Definition(all, has_lists, DemandOf(level)).Allows();
      const Verdict verdict = report.VerdictFor(level);
      // Dirty reads tell less of an append that nobody has seen.
      if (!is_allowed && has_lists && level == Level::kReadUncommitted && !SeesAll(all)) continue;
      ASSERT_EQ(verdict, is_allowed ? Verdict::kOk : Verdict::kViolation)
          << EnumName(level) << ", seed " << seed << "\n"
          << text;
      ASSERT_EQ(report.HasOrderFor(level), is_allowed) << EnumName(level) << ", seed " << seed;
      ASSERT_EQ(Check(history, level, /*alone=*/true).VerdictFor(level), verdict)
          << EnumName(level) << ", seed " << seed;
      counts["allowed"] += is_allowed ? 1 : 0;
    }
  }
  RecordProperty("counts", absl::StrJoin(counts, ", ", absl::PairFormatter(" ")));
  EXPECT_GT(counts["allowed"], 2 * histories);
  for (const char* name : {"G1a", "G1b", "G-single", "G2-item", "lost-update", "internal",
                           "garbage-read", "G-single-process", "G-single-realtime"})
    EXPECT_GT(counts[name], 0) << name;
  if (!has_lists) return;
  for (const char* name : {"G0", "G1c", "incompatible-order", "duplicate-elements"})
    EXPECT_GT(counts[name], 0) << name;
}

TEST_P(IsolationDefinitionTest, RepeatedValuesAreDecidedAsTheDefinitionSays) {
  const bool has_lists = GetParam();
  std::map<Verdict, int> counts;  // with doubtful reads
  for (std::uint64_t seed = 0; seed < 3'000; ++seed) {
    std::vector<Made> all = Generate(seed, has_lists);
    for (Made& made : all) {
      for (auto& step : made.steps) {
        for (Value& value : step.values) value %= 5;
      }
    }
    const std::string text = TextOf(all, has_lists);
    const Report report = Checked(text);
    for (std::size_t i = 0; i < EnumCount<Level>(); ++i) {
      const auto level = static_cast<Level>(i);
      // The definition of dirty reads needs unique elements.
      if (has_lists && level == Level::kReadUncommitted) continue;
      const bool is_allowed = Definition(all, has_lists, DemandOf(level)).Allows();
      ASSERT_NE(report.VerdictFor(level), is_allowed ? Verdict::kViolation : Verdict::kOk)
          << EnumName(level) << "\n"
          << text;
      if (report.doubtful_reads > 0) ++counts[report.VerdictFor(level)];
    }
  }
  EXPECT_GT(counts[Verdict::kOk], 1'000);
  EXPECT_GT(counts[Verdict::kViolation], 1'000);
  // Levels that were not asked for get few tries.
  EXPECT_LT(50 * counts[Verdict::kUnknown], counts[Verdict::kOk] + counts[Verdict::kViolation]);
}

// Transactions that all overlap, and commit.
std::string Concurrent(const std::vector<std::string>& transactions) {
  std::string text;
  for (const char* type : {"invoke", "ok"}) {
    for (std::size_t i = 0; i < transactions.size(); ++i)
      absl::StrAppend(&text, "{:process ", i, " :type :", type, " :value [", transactions[i],
                      "]}\n");
  }
  return text;
}

TEST(Isolation, WriteSkewIsExplainedAndLeavesSnapshotIsolation) {
  const Report report = Checked(Concurrent({"[:r x []] [:append y 1]", "[:r y []] [:append x 2]"}));
  EXPECT_EQ(report.VerdictFor(Level::kStrongSnapshotIsolation), Verdict::kOk);
  ASSERT_NE(report.Against(Level::kRepeatableRead), nullptr);
  EXPECT_EQ(report.anomalies[0].name, "G2-item");
  EXPECT_THAT(report.anomalies[0].why, ElementsAre("T1 read x = [] before T2 appended 2.",
                                                   "T2 read y = [] before T1 appended 1."));
  EXPECT_THAT(report.limits, ElementsAre(HasSubstr("No read has seen 2 of")));
}

TEST(Isolation, ALongForkIsNoSnapshot) {
  const Report report = Checked(Concurrent(
      {"[:append x 1]", "[:append y 1]", "[:r x [1]] [:r y []]", "[:r x []] [:r y [1]]"}));
  ASSERT_NE(report.Against(Level::kSnapshotIsolation), nullptr);
  EXPECT_EQ(report.anomalies[0].name, "G-nonadjacent");
  EXPECT_THAT(report.anomalies[0].cycle, ElementsAre("wr", "rw", "wr", "rw"));
  EXPECT_EQ(report.VerdictFor(Level::kReadCommitted), Verdict::kOk);
}

TEST(Isolation, AppendsBetweenTheMissedOneAndTheSeenOneAreLeftOut) {
  const Report report =
      Checked(Concurrent({"[:r x []] [:r y [9]]", "[:append x 1]", "[:append x 2]",
                          "[:append x 3] [:append y 9]", "[:r x [1 2 3]]"}));
  ASSERT_EQ(report.anomalies.size(), 1);
  EXPECT_THAT(report.anomalies[0].transactions, ElementsAre(0, 3));
}

TEST(Isolation, EachWriterOfARepeatedValueIsTried) {
  const auto with_reader = [](const std::string& reads) {
    return Checked(Concurrent({"[:w a 7] [:w b 1]", "[:w a 7] [:w b 2]", reads}));
  };
  EXPECT_TRUE(with_reader("[:r a 7] [:r b 1]").HasOrderFor(Level::kSerializable));
  const Report half = with_reader("[:r a 7] [:r b nil]");
  EXPECT_EQ(half.VerdictFor(Level::kReadCommitted), Verdict::kOk);
  ASSERT_EQ(half.VerdictFor(Level::kSerializable), Verdict::kViolation);
  EXPECT_THAT(half.Against(Level::kSerializable)->orders.at(0), HasSubstr("T3 read a = 7"));
}

TEST(Isolation, AnAbortedTransactionMayBeTriedAgain) {
  const std::string aborted = "[0 :invoke :txn [[:w x 1]]]\n[0 :fail :txn nil]\n";
  EXPECT_EQ(
      Checked(aborted + Concurrent({"[:w x 1]", "[:r x 1]"})).VerdictFor(Level::kSerializable),
      Verdict::kOk);
  EXPECT_EQ(Checked(aborted + Concurrent({"[:r x 1]"})).anomalies.at(0).name, "G1a");
}

TEST(Isolation, RegistersMayHaveAnInitialValue) {
  const std::string text = Concurrent({"[:r x 0] [:w x 1]", "[:r x 0] [:w x 2]"});
  ReadOptions options;
  EXPECT_EQ(Checked(text, options).anomalies.at(0).name, "garbage-read");
  options.initial = *ParseInitialValue("0");
  EXPECT_EQ(Checked(text, options).anomalies.at(0).name, "lost-update");
  EXPECT_EQ(Checked(Concurrent({"[:r x nil]"}), options).anomalies.at(0).name, "garbage-read");
}

TEST(Isolation, AWriteFollowsThoseOfATransactionThatItsOwnHasReadFrom) {
  const Report report =
      Checked(Concurrent({"[:w x 1] [:w y 1]", "[:r x 1] [:w y 2]", "[:r y 1] [:w x 2]"}));
  EXPECT_EQ(report.anomalies.at(0).name, "G2-item");
}

TEST(Isolation, AnInferredOrderIsExplained) {
  const Report report = Checked(Concurrent({"[:w a 10] [:w b 20]", "[:w a 11]", "[:w b 21]",
                                            "[:r a 11] [:r b 20]", "[:r a 10] [:r b 21]"}));
  ASSERT_NE(report.Against(Level::kSnapshotIsolation), nullptr);
  EXPECT_THAT(
      report.Against(Level::kSnapshotIsolation)->orders,
      testing::Contains("T1 wrote a before T2 did, since T4 read b = 20, and T4 read a = 11."));
  EXPECT_TRUE(report.HasOrderFor(Level::kCausal));
}

// Each reader of x has seen both writers of y, and the reverse. So no path orders a pair.
TEST(Isolation, TheSearchRefutesWhatNoPathDoes) {
  const Report report = Checked(
      Concurrent({"[:w x 1] [:w a 1]", "[:w x 2] [:w b 1]", "[:w y 1] [:w c 1]",
                  "[:w y 2] [:w d 1]", "[:r x 1] [:r c 1] [:r d 1]", "[:r x 2] [:r c 1] [:r d 1]",
                  "[:r y 1] [:r a 1] [:r b 1]", "[:r y 2] [:r a 1] [:r b 1]"}));
  ASSERT_NE(report.Against(Level::kSerializable), nullptr);
  EXPECT_THAT(report.Against(Level::kSerializable)->orders,
              ElementsAre("T1 wrote x = 1, and T2 wrote 2.", "T3 wrote y = 1, and T4 wrote 2."));
}

TEST(Isolation, PlainOperationsAreTransactions) {
  for (const char* text :
       {"client,call,return,op,key,value\n0,1,2,write,x,1\n1,3,4,read,x,\n",
        "[0 :invoke :write 1] [0 :ok :write nil]\n[1 :invoke :read nil] [1 :ok :read nil]",
        "[0 :invoke :write {:x 1 :y 2}] [0 :ok :write nil]\n"
        "[1 :invoke :read {:x nil :y nil}] [1 :ok :read {:y nil :x nil}]"})
    EXPECT_EQ(Checked(text).anomalies.at(0).name, "G-single-realtime") << text;
}

TEST(Isolation, WithoutProcessesThereAreNoSessions) {
  const Report report =
      Checked("{:type :ok :value [[:append 1 1]]}\n{:type :ok :value [[:r 1 []]]}");
  EXPECT_EQ(report.VerdictFor(Level::kSessionSerializable), Verdict::kOk);
}

TEST(Isolation, WithoutInvocationsRealTimeIsUnknown) {
  const Report report =
      Checked(R"({"process": 0, "type": "ok", "f": "txn", "value": [["append", "x", 1]]}
                                   {"process": 1, "type": "ok", "f": "txn", "value": [["r", "x", null]]})");
  EXPECT_EQ(report.VerdictFor(Level::kSessionSerializable), Verdict::kOk);
  EXPECT_EQ(report.VerdictFor(Level::kStrictSerializable), Verdict::kUnknown);
}

TEST(Isolation, AHistoryThatContradictsItselfIsRefusedWithItsLine) {
  for (const auto& [second, message] : std::map<std::string, std::string>{
           {"[0 :ok :txn [[:append x 2] [:r y nil]]]", "other steps"},
           {"[0 :ok :txn nil]", "expected a transaction"},
           {"[0 :ok :txn [[:append x 1] [:r y 5]]]", "both lists and registers"},
           {"[1 :ok :txn [[:append x 2]]]", "without an invocation"},
           {"[0 :invoke :txn []]", "has yet to end"},
           {"[1 :invoke :txn [[:cas x 1]]]", "r, w or append"}}) {
    const auto read = ReadTransactions("[0 :invoke :txn [[:append x 1] [:r y nil]]]\n" + second);
    EXPECT_THAT(std::string(read.status().message()),
                AllOf(HasSubstr("line 2: "), HasSubstr(message)));
  }
}

}  // namespace
}  // namespace stampede::isolation
