// What waits for a sync under way, and what does not.
#include <array>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "stampede/core/protocol.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/world.h"

namespace stampede {
namespace {

// r0 begins to write when it starts. Meanwhile its timers run out.
struct Writer {
  struct Word {
    std::string text;
    STAMPEDE_FIELDS(Word, text)
  };
  using Message = std::variant<Word>;
  enum class Timer : std::uint8_t { kBeat, kCancelled };
  friend constexpr auto EnumNames(Timer) {
    return std::to_array<std::string_view>({"beat", "cancelled"});
  }
  struct Durable {
    int value = 0;
    STAMPEDE_FIELDS(Durable, value)
  };
  struct Replica {
    std::vector<std::string> heard;
    STAMPEDE_FIELDS(Replica, heard)
  };

  static void OnStart(const StepContext<Writer>& context, Replica&, const Boot<Writer>&,
                      Effects<Writer>& out) {
    if (context.self != NodeId::Replica(0)) return;
    out.Write({1});
    out.Sync(SyncToken(1));
    out.Send(NodeId::Replica(1), Word{"written"});
    out.SetTimer(Timer::kBeat, Milliseconds(1));
    out.SetTimer(Timer::kCancelled, Milliseconds(2));
  }
  static void OnTimer(const StepContext<Writer>&, Replica&, Timer timer, Effects<Writer>& out) {
    out.SendNow(NodeId::Replica(1), Word{std::string(EnumName(timer))});
    out.Send(NodeId::Replica(1), Word{"behind " + std::string(EnumName(timer))});
    out.CancelTimer(Timer::kCancelled);
  }
  static void OnMessage(const StepContext<Writer>&, Replica& self, NodeId, const Word& word,
                        Effects<Writer>&) {
    self.heard.push_back(word.text);
  }
};

TEST(Barrier, HoldsMessagesButNoTimersAndNothingSentAtOnce) {
  RunOptions<Writer> options;
  options.cluster.replicas = 2;
  options.disk_latency = Milliseconds(10);
  options.network.ordered = true;
  World<Writer> world;
  world.Start(options, 1);
  const auto heard_until = [&](Duration end) {
    while (world.AdvanceBefore(Time() + end, [](const auto&) {})) {
    }
    return world.replicas()[1].heard;
  };
  EXPECT_THAT(heard_until(Milliseconds(9)), testing::ElementsAre("beat"));
  EXPECT_THAT(heard_until(Milliseconds(20)),
              testing::ElementsAre("beat", "written", "behind beat"));
}

TEST(Barrier, AMessageThatWaitedKeepsTheStepThatSentIt) {
  RunOptions<Writer> options;
  options.cluster.replicas = 2;
  options.disk_latency = Milliseconds(10);
  options.network.ordered = true;
  World<Writer> world;
  world.Start(options, 1);
  std::vector<std::uint64_t> steps_of_sender;  // its boot, its timer, and the end of its sync
  std::vector<std::uint64_t> causes;
  const auto note = [&](const auto&) {
    if (world.latest_node() == NodeId::Replica(0)) steps_of_sender.push_back(world.steps());
    if (IsNameOfMessage(world.cause().packed_name)) causes.push_back(world.cause().step);
  };
  while (world.AdvanceBefore(Time() + Milliseconds(20), note)) {
  }
  ASSERT_EQ(steps_of_sender.size(), 3U);
  EXPECT_THAT(causes,
              testing::ElementsAre(steps_of_sender[1], steps_of_sender[0], steps_of_sender[1]));
}

}  // namespace
}  // namespace stampede
