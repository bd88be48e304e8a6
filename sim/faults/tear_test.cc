// What a torn crash keeps follows from its `tear` alone, so shrinking can take earlier crashes
// away.
#include <cstdint>
#include <gtest/gtest.h>
#include <set>
#include <variant>
#include <vector>

#include "stampede/core/disk.h"
#include "stampede/sim/world.h"

namespace stampede {
namespace {

// It writes eight keys when its timer fires, and notes at its start which of them the disk has.
struct Scribe {
  using Message = std::variant<NoDurable>;
  enum class Timer : std::uint8_t { kWrite };
  friend constexpr auto EnumNames(Timer) { return Names("write"); }
  struct Durable {
    SharedMap<int, int> table;
    STAMPEDE_FIELDS(Durable, table)
  };
  struct Replica {
    std::vector<int> found;
    STAMPEDE_FIELDS(Replica, found)
  };

  static void Step(const Context<Scribe>&, Replica& self, const Input<Scribe>& input,
                   Effects<Scribe>& out) {
    if (const auto* boot = std::get_if<Boot<Scribe>>(&input.event)) {
      for (const auto& [key, value] : boot->disk.table) self.found.push_back(key);
      out.SetTimer(Timer::kWrite, Seconds(1));
    } else if (std::holds_alternative<Expire<Scribe>>(input.event)) {
      for (int key = 0; key < 8; ++key) out.Put(&Durable::table, key, key);
      out.Sync({});
    }
  }
};

class TearRecorder final : public WorldObserver {
 public:
  void OnCommand(const Command& command, Time) override {
    if (const auto* crash = std::get_if<CrashNode>(&command)) tear = crash->tear;
  }
  std::uint64_t tear = 0;
};

// The keys that a torn crash keeps after some earlier crashes. `tear` becomes what observers are
// told.
std::vector<int> KeptAfter(int crashes, std::uint64_t& tear) {
  RunOptions<Scribe> options;
  options.cluster.replicas = 1;
  options.cluster.clients = 0;
  options.entropy_salt = 7;
  World<Scribe> scribes;
  AnyWorld& world = scribes;
  TearRecorder recorder;
  world.observer().Set(&recorder);
  world.Start(options, 0);
  EXPECT_TRUE(world.NextStep(Time(1)));
  world.FinishStep();
  const NodeId node = NodeId::Replica(0);
  const auto give = [&world](const Command& command) { EXPECT_TRUE(world.Do(command, [] {})); };
  for (int i = 0; i < crashes; ++i) {
    give(CrashNode{node, DiskLoss::kUnsynced, {}});
    give(RestartNode{node});
  }
  give(FireTimer{node, 0});
  give(CrashNode{node, DiskLoss::kTorn, {}, tear});
  give(RestartNode{node});
  tear = recorder.tear;
  return scribes.replicas()[0].found;
}

TEST(Tear, ARecordedCrashKeepsTheSameWritesWithoutTheCrashesBeforeIt) {
  std::set<std::vector<int>> outcomes;
  for (int crashes = 0; crashes < 6; ++crashes) {
    std::uint64_t tear = 0;
    const std::vector<int> kept = KeptAfter(crashes, tear);
    EXPECT_EQ(KeptAfter(0, tear), kept) << crashes;
    outcomes.insert(kept);
  }
  EXPECT_GT(outcomes.size(), 3u);  // as stored scenarios expect, which have no `tear`
}

}  // namespace
}  // namespace stampede
