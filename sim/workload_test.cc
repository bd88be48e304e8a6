// What clients ask for, and when.
#include "stampede/sim/typed/workload.h"

#include <algorithm>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "stampede/sim/engine/draw_options.h"
#include "stampede/sim/test_echo_protocol.h"
#include "stampede/sim/test_world.h"
#include "stampede/sim/workload_choice.h"

namespace stampede {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Operations are 1, 2 and 3 by their kinds.
struct Mixed : Echo {
  enum class OperationKind : std::uint8_t { kOne, kTwo, kThree };
  friend constexpr auto EnumNames(OperationKind) {
    return std::to_array<std::string_view>({"one", "two", "three"});
  }
  static std::uint64_t DrawOperation(const Cluster<Mixed>&, std::uint64_t, std::uint16_t,
                                     std::uint64_t, OperationKind kind) {
    return static_cast<std::uint64_t>(kind) + 1;
  }
};
// The same with a mix of its own: nothing but 9.
struct MixedByItself : Mixed {
  using Mixed::DrawOperation;
  static std::uint64_t DrawOperation(const Cluster<MixedByItself>&, std::uint64_t, std::uint16_t,
                                     std::uint64_t) {
    return 9;
  }
  static std::uint64_t DrawOperation(const Cluster<MixedByItself>&, std::uint64_t, std::uint16_t,
                                     std::uint64_t, OperationKind kind) {
    return static_cast<std::uint64_t>(kind) + 1;
  }
};

// How often each operation comes up among 1000 of a client.
template <class P>
std::map<std::uint64_t, int> CountOf(const RunOptions<P>& options) {
  Workload<P> workload;
  workload.Start(options);
  std::map<std::uint64_t, int> counts;
  for (int i = 0; i < 1'000; ++i) {
    EXPECT_TRUE(workload.Claim(0));
    const auto asked = workload.Invoke(0);
    ++counts[asked.operation];
    workload.Returned(0, asked.number);
  }
  return counts;
}

TEST(Mix, IsWhatWasChosen) {
  RunOptions<Mixed> options;
  options.workload.mix = {{"three", 3}, {"one", 1}};
  const auto counts = CountOf(options);
  EXPECT_EQ(counts.size(), 2u);
  EXPECT_NEAR(counts.at(1), 250, 50);
  EXPECT_NEAR(counts.at(3), 750, 50);
}

TEST(Mix, IsThatOfTheProtocolUnlessAnotherIsAskedFor) {
  RunOptions<MixedByItself> options;
  EXPECT_EQ(CountOf(options), (std::map<std::uint64_t, int>{{9, 1'000}}));
  options.workload.mix = {{"two", 1}};
  EXPECT_EQ(CountOf(options), (std::map<std::uint64_t, int>{{2, 1'000}}));
  EXPECT_EQ(CountOf(RunOptions<Mixed>()).size(), 3u);  // none of its own: all alike
}

struct Sharded : Echo {
  static constexpr LayoutRole kLayout[] = {{.name = "controller"},
                                           {.name = "shard", .groups = 2, .size = {3, 7}}};
};

TEST(GroupSizes, ManyWalksGiveOneGroupTwoMoreReplicas) {
  AnyHuntSettings settings = SwarmSettings<Sharded>();
  settings.strategy = Strategy::kWalks;
  const auto count_runs = [&](int first, int second) {
    int runs = 0;
    for (std::uint64_t i = 0; i < 1'000; ++i) {
      const GroupSizes sizes = DrawnOptions(i, settings)->shape().groups;
      runs += sizes[0] == 1 && sizes[1] == first && sizes[2] == second ? 1 : 0;
    }
    return runs;
  };
  EXPECT_NEAR(count_runs(3, 3), 667, 50);
  EXPECT_NEAR(count_runs(5, 3), 146, 40);
  EXPECT_NEAR(count_runs(3, 5), 146, 40);
  settings.groups[1] = 4;
  EXPECT_NEAR(count_runs(4, 5), 300, 50);
}

TEST(Mix, IsDrawnForEachRun) {
  std::map<std::string, int> runs;
  std::map<std::size_t, int> sizes;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    const auto mix = DrawnOptions(seed, SwarmSettings<Mixed>())->settings().workload.mix;
    ++sizes[mix.size()];
    for (const auto& [kind, weight] : mix) {
      ++runs[kind];
      EXPECT_GE(weight, 1u);
      EXPECT_LE(weight, 16u);
    }
  }
  for (const char* kind : {"one", "two", "three"}) EXPECT_NEAR(runs[kind], 105, 25) << kind;
  EXPECT_EQ(sizes.count(0), 0u);
  EXPECT_GT(sizes[1], 0);
  EXPECT_GT(sizes[3], 0);

  AnyHuntSettings by_itself = SwarmSettings<MixedByItself>();
  EXPECT_TRUE(DrawnOptions(1, by_itself)->settings().workload.mix.empty());
  by_itself.workload.mix = WorkloadChoice::Mix::kDrawn;
  EXPECT_FALSE(DrawnOptions(1, by_itself)->settings().workload.mix.empty());
}

TEST(Mix, OfKindsThatThereAreNotIsRefused) {
  RunOptions<Mixed> options;
  const auto complaint = [&](const std::vector<OperationWeight>& mix) {
    options.workload.mix = mix;
    return std::string(Validate(options).message());
  };
  EXPECT_EQ(complaint({{"two", 1}}), "");
  EXPECT_THAT(complaint({{"tow", 1}}), HasSubstr("there is no operation type 'tow', did you mean "
                                                 "'two'? It must be one of one, two, three"));
  EXPECT_THAT(complaint({{"two", 0}}), HasSubstr("must have a weight above 0"));
}

TEST(Mix, IsWrittenAsItIsRead) {
  for (const char* text : {"drawn", "get=3,put=1"}) EXPECT_EQ(ShowMix(*ParseMix(text)), text);
  EXPECT_THAT(ParseMix("get=3,put=1")->weights,
              ElementsAre(OperationWeight{"get", 3}, OperationWeight{"put", 1}));
  for (const char* text :
       {"", "get", "get=", "get=0", "get=-1", "get=1.5", "get=1,", "get=1000001"}) {
    EXPECT_FALSE(ParseMix(text).ok()) << text;
  }
  EXPECT_EQ(*ParsePerSecond("100/s"), 100u);
  for (const char* text : {"", "100", "0/s", "/s", "1.5/s", "100/m", "1000001/s"}) {
    EXPECT_FALSE(ParsePerSecond(text).ok()) << text;
  }
}

// Odd operations are reads. No two are the same.
struct ReadsAndWrites : Echo {
  static std::uint64_t DrawOperation(const Cluster<ReadsAndWrites>&, std::uint64_t key,
                                     std::uint16_t, std::uint64_t index) {
    return 2 * index + Below(Draw(key, index), 2);
  }
  static bool ReadsOnly(std::uint64_t operation) { return operation % 2 == 1; }
};

// The first operations of a client that gives up all that it asks after healing.
template <class P>
std::vector<std::uint64_t> AttemptsOf(const RunOptions<P>& options) {
  Workload<P> workload;
  workload.Start(options);
  workload.Finish();
  std::vector<std::uint64_t> attempts;
  while (attempts.size() < 30 && workload.Claim(0)) {
    const auto asked = workload.Invoke(0);
    attempts.push_back(asked.operation);
    workload.Returned(0, asked.number, /*given_up=*/true);
  }
  return attempts;
}

TEST(GivingUp, AfterHealingAClientAsksForTheSameKindAgain) {
  std::set<std::uint64_t> kinds;
  RunOptions<Mixed> options;
  for (options.workload.salt = 0; options.workload.salt < 20; ++options.workload.salt) {
    const auto attempts = AttemptsOf(options);
    EXPECT_EQ(attempts, std::vector(30, attempts.at(0)));
    kinds.insert(attempts[0]);
  }
  EXPECT_EQ(kinds.size(), 3u);
}

TEST(GivingUp, WithoutKindsAReadFollowsAReadAndANewWriteAWrite) {
  std::set<bool> began_with_a_read;
  RunOptions<ReadsAndWrites> options;
  for (options.workload.salt = 0; options.workload.salt < 20; ++options.workload.salt) {
    const auto attempts = AttemptsOf(options);
    ASSERT_EQ(std::set(attempts.begin(), attempts.end()).size(), 30u);
    const bool reads = ReadsAndWrites::ReadsOnly(attempts[0]);
    EXPECT_EQ(std::ranges::count_if(attempts, ReadsAndWrites::ReadsOnly), reads ? 30 : 0);
    began_with_a_read.insert(reads);
  }
  EXPECT_EQ(began_with_a_read.size(), 2u);
}

// An operation is a key and a value.
struct PutsKeys : Echo {
  using Operation = std::string;
  static std::string DrawOperation(const Cluster<PutsKeys>&, std::uint64_t key, std::uint16_t,
                                   std::uint64_t index) {
    return "put k" + std::to_string(Below(Draw(key, index), 5)) + " " + std::to_string(index);
  }
};

TEST(GivingUp, InAHuntAClientAsksForTheSameKeyAgain) {
  RunOptions<PutsKeys> options;
  options.insist_on_key = true;
  Workload<PutsKeys> workload;
  workload.Start(options);
  workload.Finish();
  std::set<std::string> attempts;
  std::set<std::string> keys;
  while (attempts.size() < 30 && workload.Claim(0)) {
    const auto asked = workload.Invoke(0);
    ASSERT_TRUE(attempts.insert(asked.operation).second);
    keys.insert(asked.operation.substr(0, 6));
    workload.Returned(0, asked.number, /*given_up=*/true);
  }
  EXPECT_EQ(attempts.size(), 30u);
  EXPECT_EQ(keys.size(), 1u);
}

struct GetsKeys : PutsKeys {
  static std::string DrawOperation(const Cluster<GetsKeys>&, std::uint64_t key, std::uint16_t,
                                   std::uint64_t index) {
    const std::string put = PutsKeys::DrawOperation({}, key, 0, index);
    return Below(Draw(~key, index), 2) == 0 ? put : "get" + put.substr(3, 3);
  }
  static bool ReadsOnly(const std::string& operation) { return operation.starts_with("get"); }
};

TEST(RequestedKind, AReadHasTheKeyOfTheLatestAcknowledgedWrite) {
  RunOptions<GetsKeys> options;
  options.cluster.clients = 2;
  for (options.workload.salt = 0; options.workload.salt < 20; ++options.workload.salt) {
    Workload<GetsKeys> workload;
    workload.Start(options);
    const auto invoke = [&](std::uint16_t client, InvokeDrawn::Kind kind, bool is_given_up) {
      workload.Request(kind);
      const auto asked = workload.Invoke(client);
      workload.Returned(client, asked.number, is_given_up);
      return asked.operation;
    };
    std::string write;
    for (std::uint64_t index = 1; !write.starts_with("put"); ++index) {
      write = invoke(0, InvokeDrawn::Kind::kWrite, /*is_given_up=*/false);
      // Without kinds of operations, a write is only ever the client's own.
      ASSERT_EQ(write, GetsKeys::DrawOperation({}, options.workload.salt, 0, index));
    }
    invoke(1, InvokeDrawn::Kind::kWrite, /*is_given_up=*/true);
    EXPECT_EQ(invoke(1, InvokeDrawn::Kind::kRead, /*is_given_up=*/false),
              "get" + write.substr(3, 3));
  }
}

TEST(GivingUp, TheClientsOfEarlierTracesAskForWhateverComesNext) {
  RunOptions<ReadsAndWrites> options;
  options.insist_alike = false;
  const auto attempts = AttemptsOf(options);
  ASSERT_EQ(attempts.size(), 30u);
  for (std::uint64_t i = 0; i < attempts.size(); ++i)
    EXPECT_EQ(attempts[i], ReadsAndWrites::DrawOperation({}, options.workload.salt, 0, i + 1));
}

// When a client asks, where each operation takes so long.
std::vector<Time> InvocationsOf(Duration interval, Duration takes, int count) {
  RunOptions<Mixed> options;
  options.workload.interval = interval;
  Workload<Mixed> workload;
  workload.Start(options);
  std::vector<Time> times;
  Time now;
  for (int i = 0; i < count; ++i) {
    EXPECT_TRUE(workload.Claim(0));
    now = workload.NextInvocation(0, now);
    times.push_back(now);
    const auto asked = workload.Invoke(0);
    now = now + takes;
    workload.Returned(0, asked.number);
  }
  return times;
}

TEST(OpenLoop, ArrivalsDoNotWaitForAnswers) {
  const auto quick = InvocationsOf(Milliseconds(10), Microseconds(0), 1'000);
  EXPECT_NEAR(static_cast<double>(quick.back().microseconds()), 10e6, 5e5);
  // Answers that take less than an interval delay nothing in the long run.
  const auto busy = InvocationsOf(Milliseconds(10), Milliseconds(9), 1'000);
  EXPECT_NEAR(static_cast<double>(busy.back().microseconds()), 10e6, 1e6);
  // Those that take more leave no pause.
  const auto late = InvocationsOf(Milliseconds(10), Milliseconds(30), 1'000);
  EXPECT_NEAR(static_cast<double>(late.back().microseconds()), 30e6, 1e5);
}

// Declares that a client has up to three operations under way.
struct Pipelined : Mixed {
  static constexpr std::uint16_t kMostOutstanding = 3;
};

TEST(Outstanding, AsManyAsChosenAndEachIsDoneOnce) {
  RunOptions<Pipelined> options;
  options.workload.outstanding = 2;
  Workload<Pipelined> workload;
  workload.Start(options);
  ASSERT_TRUE(workload.Claim(0));
  const OperationNumber first = workload.Invoke(0).number;
  ASSERT_TRUE(workload.Claim(0));
  const OperationNumber second = workload.Invoke(0).number;
  EXPECT_FALSE(workload.Claim(0)) << "two are under way";
  EXPECT_EQ(workload.Answered(0, OperationNumber()), std::nullopt) << "which of them?";
  EXPECT_EQ(workload.Answered(0, second), second);
  EXPECT_EQ(workload.Answered(0, second), std::nullopt) << "once";
  EXPECT_FALSE(workload.Claim(0)) << "the answer has not left yet";
  EXPECT_EQ(workload.Answered(0, OperationNumber()), first) << "the only one";
  workload.Returned(0, second);
  EXPECT_TRUE(workload.Claim(0));
}

TEST(OpenLoop, AnOperationArrivesOnceThoughTheClientWasDown) {
  RunOptions<Mixed> options;
  options.workload.interval = Milliseconds(10);
  Workload<Mixed> workload;
  workload.Start(options);
  ASSERT_TRUE(workload.Claim(0));
  const Time first = workload.NextInvocation(0, Time());
  workload.Forget(0);
  ASSERT_TRUE(workload.Claim(0));
  EXPECT_EQ(workload.NextInvocation(0, Time()), first);
}

}  // namespace
}  // namespace stampede
