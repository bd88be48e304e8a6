#include "stampede/sim/adversaries/turns/fault_pairs.h"

#include <cstdint>
#include <gtest/gtest.h>
#include <variant>

#include "stampede/core/protocol.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/world.h"

namespace stampede {
namespace {

// Each replica begins a sync, and then sends data every millisecond.
struct Replier {
  struct Data {
    STAMPEDE_FIELDS(Data)
  };
  using Message = std::variant<Data>;
  enum class Timer : std::uint8_t { kReply };
  friend constexpr auto EnumNames(Timer) { return Names("reply"); }
  using Durable = Data;
  struct Replica {
    STAMPEDE_FIELDS(Replica)
  };

  static void Step(const Context<Replier>& context, Replica&, const Input<Replier>& input,
                   Effects<Replier>& out) {
    if (std::holds_alternative<Boot<Replier>>(input.event)) {
      out.Write({});
      out.Sync(SyncToken(1));
    } else if (std::holds_alternative<Expire<Replier>>(input.event)) {
      out.SendNow(NodeId::Replica(context.self.index() ^ 1), Data{});
    } else {
      return;
    }
    out.SetTimer(Timer::kReply, Milliseconds(1));
  }
};

// Of 100 runs, in how many a crash is asked for. Only the disk of r1 may hang.
int RunsWithCrash(bool disk_hangs, bool may_restart) {
  RunOptions<Replier> options;
  options.cluster.replicas = 2;
  options.disk_latency = Seconds(1);
  const SwarmShape shape{.replicas = 2,
                         .budget = {.restarts = may_restart},
                         .window = Milliseconds(10),
                         .timeout = Milliseconds(100)};
  int runs = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    World<Replier> world;
    world.Start(options, seed);
    FaultState faults = world.faults();
    faults.node(1).disk_hung = disk_hangs;
    world.Do(ChangeFaults{faults}, [](const auto&) {});
    FaultPairs pairs(seed, shape, world, Seconds(1));
    bool crashes = false;
    while (!crashes && world.NextStep(Time() + Milliseconds(20))) {
      CrashPoint crash;
      crashes = pairs.OnStep(world, crash, [](FaultKind) {});
      if (crashes) {
        EXPECT_EQ(crash.node, NodeId::Replica(1));
        EXPECT_EQ(crash.effect, 2) << "after the reply and its timer";
      }
      world.FinishStep();
    }
    runs += crashes ? 1 : 0;
  }
  return runs;
}

TEST(FaultPairs, CrashesANodeAfterAReplyThatFollowsAFault) {
  EXPECT_GT(RunsWithCrash(/*disk_hangs=*/true, /*may_restart=*/true), 50);
  EXPECT_EQ(RunsWithCrash(/*disk_hangs=*/false, /*may_restart=*/true), 0);
  EXPECT_EQ(RunsWithCrash(/*disk_hangs=*/true, /*may_restart=*/false), 0);
}

}  // namespace
}  // namespace stampede
