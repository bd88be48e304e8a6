// The shipped protocols and a composed one as real servers. Their records must replay.
#include "gmock/gmock.h"
#include "stampede/core/abd/abd.h"
#include "stampede/core/parts/composed.h"
#include "stampede/core/raft/raft_of.h"
#include "stampede/core/vsr/vsr.h"
#include "stampede/harness/protocol.h"
#include "stampede/node/test_cluster.h"
#include "stampede/protocols/abd_driver.h"
#include "stampede/protocols/raft_driver.h"
#include "stampede/protocols/vsr_driver.h"
#include "stampede/replay/records/record_replay.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

using Settings = std::vector<std::pair<std::string, std::string>>;

// Each replica in turn misses some operations and comes back. Returns the marks of the replay.
template <class P>
std::set<std::string_view> ServeAndReplay(const Settings& settings, const std::string& write,
                                          const std::string& read) {
  TestCluster<P> cluster(3);
  cluster.options.settings = settings;
  cluster.StartAll();
  int value = 0;
  const auto write_some = [&] {
    for (int i = 0; i < 12; ++i)
      ASSERT_TRUE(cluster.Call(Payload(write + std::to_string(++value))).ok());
  };
  for (const std::size_t replica : {2U, 0U, 1U}) {
    write_some();
    cluster.Kill(replica);
    write_some();
    cluster.StartAll();
    cluster.RunRounds(1000);
  }
  EXPECT_EQ(cluster.Call(Payload(read)).value_or(""), std::to_string(value));
  cluster.KillAll();

  const auto driver = NewProtocolDriver<P>();
  std::set<std::string_view> marks;
  RunOutputs outputs;
  outputs.on_step = [&](const StepView& step, const CheckedRun&) {
    for (const std::uint8_t mark : step.marks) marks.insert(driver->marks()[mark]);
  };
  const auto records = internal::SurveyRecords({cluster.options.record}).value();
  const auto replayed = internal::ReplayRecords(*driver, records, outputs).value();
  EXPECT_EQ(replayed.difference, "");
  EXPECT_EQ(replayed.same_steps, records.steps) << internal::ShowCaveats(replayed.gaps);
  EXPECT_EQ(Show(replayed.outcome.violation), Show(std::optional<Violation>()));
  return marks;
}

struct CountsDequeues : harness::WithWorkload<CountsDequeues> {
  static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kQueue,
                                                      harness::Promise::kEventual};
  using Message = std::variant<harness::Request, harness::Reply>;
  struct Replica {
    int dequeues = 0;
    STAMPEDE_FIELDS(Replica, dequeues)
  };
  static Duration Timeout(const Cluster<CountsDequeues>&) { return Milliseconds(20); }
  static void OnMessage(const Context<CountsDequeues>&, Replica& self, NodeId from,
                        const harness::Request& request, Effects<CountsDequeues>& out) {
    if (request.operation.type == harness::OperationType::kDequeue) ++self.dequeues;
    out.Send(from, harness::Reply{request.number, {}});
  }
};

TEST(ServedProtocols, AnIdleClientDoesNotEmptyAQueue) {
  TestCluster<CountsDequeues> cluster(1);
  cluster.StartAll();
  const harness::Operation enqueue = {.type = harness::OperationType::kEnqueue, .value = 1};
  ASSERT_TRUE(cluster.RunUntil([&] { return cluster.Call(enqueue).ok(); }));
  cluster.RunRounds(5000);  // a second or more
  EXPECT_EQ(cluster[0].replica().dequeues, 0);
}

TEST(ServedProtocols, RaftSendsSnapshots) {
  EXPECT_THAT(ServeAndReplay<Raft>({{"snapshot_interval", "4"}}, "put x ", "get x"),
              testing::Contains(EnumName(raft::Mark::kSnapshotInstalled)));
}

TEST(ServedProtocols, VsrSendsCheckpointsInEachModeOfRecovery) {
  for (const char* mode : {"persisted-view", "durable-log", "crash-vector"}) {
    const Settings settings = {{"checkpoint_interval", "3"}, {"recovery", mode}, {"sessions", "4"}};
    EXPECT_THAT(ServeAndReplay<Vsr>(settings, "put x ", "get x"),
                testing::Contains(EnumName(vsr::Mark::kCheckpointInstalled)))
        << mode;
  }
}

TEST(ServedProtocols, AbdRestartsFromItsDisk) {
  EXPECT_THAT(ServeAndReplay<Abd>({}, "write ", "read"),
              testing::Contains(EnumName(abd::Mark::kRestarted)));
}

struct Tally {
  std::string letters;
  STAMPEDE_FIELDS(Tally, letters)
  std::string Apply(std::string_view operation) { return letters += operation; }
};
struct TallyFront {
  static constexpr LayoutRole kLayout[] = {{.name = "tally", .groups = 2, .size = 1}};
  using Raft = Part<RaftOf<Tally>, "raft">;
  struct Config {
    Raft::Config raft;
    STAMPEDE_FIELDS(Config, raft)
  };
  struct Replica {
    Raft::Member raft;
    STAMPEDE_FIELDS(Replica, raft)
  };
  struct Client {
    Raft::Sessions tallies;
    STAMPEDE_FIELDS(Client, tallies)
  };
  using Message = NoMessages;
  using Operation = std::string;
  using Result = std::string;

  static void OnInvoke(const StepContext<TallyFront>& context, Client& self,
                       const Invoke<TallyFront>& invoke, Effects<TallyFront>&) {
    self.tallies.Ask(context.group("tally", invoke.operation == "a" ? 0 : 1),
                     Payload(invoke.operation));
  }
  static void OnAnswer(const StepContext<TallyFront>&, Client&, const Raft::Answer& answer,
                       Effects<TallyFront>& out) {
    out.Return(answer.result);
  }
};
struct Tallies : Composed<TallyFront, TallyFront::Raft> {};

TEST(ServedProtocols, PartsKeepTheirMachinesOnDisk) {
  TestCluster<Tallies> cluster(2);
  cluster.options.settings = {{"raft.snapshot_interval", "2"}};
  for (std::size_t count = 1; count <= 5; ++count) {
    cluster.StartAll();
    EXPECT_EQ(cluster.Call("a").value_or(""), std::string(count, 'a'));
    EXPECT_EQ(cluster.Call("b").value_or(""), std::string(count, 'b'));
    cluster.KillAll();
  }
}

// A service from before there were servers.
struct Unsaved final : Service {
  std::string Apply(std::string_view) override { return ""; }
  std::uint64_t Digest() const override { return 0; }
  std::unique_ptr<Service> Clone() const override { return std::make_unique<Unsaved>(); }
};
struct OfUnsaved {
  struct Replica {
    ServiceHandle service{std::make_unique<Unsaved>()};
    STAMPEDE_FIELDS(Replica, service)
  };
  using Message = std::variant<Replica>;
  static void Step(const Context<OfUnsaved>&, Replica&, const Input<OfUnsaved>&,
                   Effects<OfUnsaved>&) {}
};

TEST(ServedProtocols, AServiceThatCannotBeSavedIsRefusedAtTheStart) {
  ServerOptions options;
  options.nodes = {NodeId::Replica(0)};
  EXPECT_THAT(Server<OfUnsaved>::Start(options).status().ToString(),
              testing::HasSubstr("a Service needs Form(), Save() and Load()"));
}

}  // namespace
}  // namespace stampede
