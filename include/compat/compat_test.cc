// What only old programs use still works under its old path and name.
#include <memory>
#include <type_traits>

#include "gtest/gtest.h"
#include "stampede/replay/typed_protocol_driver.h"
#include "stampede/sim/coverage.h"
#include "stampede/sim/disks.h"
#include "stampede/sim/driven_run.h"
#include "stampede/sim/network.h"
#include "stampede/sim/test_echo_protocol.h"

namespace stampede {

class ProtocolDriver;  // old programs declare it

namespace {

using Checks = InvariantSet<Echo>;

TEST(FormerNames, MakeTheSameRun) {
  const TypedProtocol<Echo> typed;
  const AnyProtocol& protocol = typed;
  const auto runs = protocol.Open({.strategy = Strategy::kSwarm}).value();
  const RunOptions<Echo> options = OptionsOf<Echo>(runs->SpecOf(7), "").value();

  TypedRun<Echo, Checks> run(options, Checks(), {7, runs->AdversaryOf(7), nullptr, nullptr});
  DrivenRun<Echo, Checks> driven;
  driven.adversary() = AnyAdversary(runs->AdversaryOf(7));
  driven.Start(options, 7);

  const RunOutcome outcome = runs->NewWorker()->Run(7);
  EXPECT_GT(outcome.steps, 100u);
  EXPECT_EQ(run.Finish(), outcome);
  EXPECT_EQ(driven.Finish(), outcome);
}

TEST(FormerParts, WorkByThemselves) {
  const NodeSlots slots{2, 0};
  FaultState faults;
  faults.Reset(slots);
  EventQueue queue;
  AnyAdversary adversary;
  ObserverRef observer;
  SimulatedNetwork<Echo::Message> network;
  network.Start(slots, 3, {});
  network.Send(NodeId::Replica(0), NodeId::Replica(1), Echo::Tick{5}, {Time(), 1, false, faults},
               adversary, observer, queue);
  auto& in_flight = network[queue.top().index()];
  EXPECT_EQ(in_flight.name.to, NodeId::Replica(1));
  EXPECT_EQ(in_flight.message, Echo::Message(Echo::Tick{5}));

  Disks<Echo> disks;
  disks.Start(slots, Duration());
  disks[0].unsynced = {{1}, {2}};
  disks.Crash(0, DiskLoss::kTorn, 0);
  EXPECT_EQ(disks.durable()[0].answered, 1u);

  const Echo::Replica replicas[2];
  const ReplicaSummary summaries[2];
  CoverageCounter<Echo> coverage;
  coverage.Start(slots);
  coverage.OnCrash(0, DiskLoss::kUnsynced, Duration(), {replicas, summaries, ReplicaSet::First(2)});
  EXPECT_EQ(coverage.counts().struck[static_cast<std::size_t>(StruckBy::kCrash) * StruckColumns(2)],
            1u);
}

}  // namespace
}  // namespace stampede
