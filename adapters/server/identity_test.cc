// The slips of an operator, and what the processes do about them.
#include "stampede/node/internal/identity.h"

#include "gmock/gmock.h"
#include "stampede/node/test_cluster.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

// A client asks r0, which writes the operation down, and answers the client's incarnation.
struct Roll {
  static constexpr LayoutRole kLayout[] = {{.name = "side", .groups = 2, .size = {1, 2}}};
  struct Call {
    std::string text;
    STAMPEDE_FIELDS(Call, text)
  };
  using Message = std::variant<Call>;
  using Durable = std::string;
  struct Replica {
    std::uint32_t incarnation = 0;
    STAMPEDE_FIELDS(Replica, incarnation)
  };
  struct Client : Replica {};
  using Operation = std::string;
  using Result = std::uint32_t;
  using Context = StepContext<Roll>;

  static void OnStart(const Context&, Replica& self, const Boot<Roll>& boot, Effects<Roll>&) {
    self.incarnation = boot.incarnation;
  }
  static void OnStart(const Context&, Client& self, const Boot<Roll>& boot, Effects<Roll>&) {
    self.incarnation = boot.incarnation;
  }
  static void OnInvoke(const Context&, Client&, const Invoke<Roll>& invoke, Effects<Roll>& out) {
    if (invoke.operation == "note") {
      out.Write("noted");
      out.Sync({});
    }
    out.Send(NodeId::Replica(0), Call{invoke.operation});
  }
  static void OnMessage(const Context&, Replica&, NodeId from, const Call& call,
                        Effects<Roll>& out) {
    out.Write(call.text);
    out.Sync({});
    out.Send(from, call);
  }
  static void OnMessage(const Context&, Client& self, NodeId, const Call&, Effects<Roll>& out) {
    out.Return(self.incarnation);
  }
};

class Slips : public testing::Test {
 protected:
  Slips() {
    cluster_.options.patience = Milliseconds(400);
    fs::current_path(cluster_.folder / "");
    cluster_.StartAll();
    cluster_.RunRounds(100);
  }
  ~Slips() override { fs::current_path(home_); }

  // Runs until the process stops, and returns why.
  std::string WhyItStops(AnyServer& server) {
    if (!cluster_.RunUntil([&] { return server.loop().poll(), server.loop().stopped(); }))
      return "it runs on";
    return std::string(server.Run().message());
  }
  bool AllRun() {
    return !cluster_[0].loop().stopped() && !cluster_[1].loop().stopped() &&
           !cluster_[2].loop().stopped();
  }
  std::unique_ptr<Server<Roll>> ClientWithoutFolder(NodeId id = NodeId::Client(0)) {
    ServerOptions options = cluster_.options;
    options.nodes = {id};
    return Server<Roll>::Start(options).value();
  }
  // The incarnation of the client.
  std::optional<std::uint32_t> CallBy(Server<Roll>& client, const std::string& operation = "x") {
    std::optional<std::uint32_t> answer;
    EXPECT_TRUE(client.Invoke(operation, [&](auto got) { answer = *got; }).ok());
    cluster_.RunUntil([&] { return client.loop().poll(), answer.has_value(); });
    return answer;
  }
  void RestartAll() {
    cluster_.KillAll();
    for (const std::size_t replica : {0U, 1U, 2U}) ASSERT_TRUE(cluster_.Start(replica).ok());
  }

  fs::path home_ = fs::current_path();
  TestCluster<Roll> cluster_{3};
};

TEST_F(Slips, AClientNeedsNoFolderAndNeverReusesAnIncarnation) {
  for (const std::uint32_t incarnation : {1U, 2U, 3U}) {
    RestartAll();
    EXPECT_EQ(CallBy(*ClientWithoutFolder()), incarnation);
  }
  EXPECT_FALSE(fs::exists("data"));
  cluster_.StartAll();
  EXPECT_EQ(cluster_.Call("with its old folder").value_or(0), 4);
}

TEST_F(Slips, AClientThatWritesGetsAFolder) {
  cluster_.Kill(3);
  EXPECT_EQ(CallBy(*ClientWithoutFolder(), "note"), 1);
  EXPECT_THAT(BytesOfFile("data/c0/log"), HasSubstr("noted"));
}

TEST_F(Slips, AClaimThatHasFailedDoesNotShutALaterClientOut) {
  cluster_.KillAll();
  ASSERT_TRUE(cluster_.Start(0).ok());
  for (int attempt = 0; attempt < 2; ++attempt) {
    const auto alone = ClientWithoutFolder();
    int rounds = 0;
    cluster_.RunUntil([&] { return alone->loop().poll(), ++rounds == 200; });
    EXPECT_FALSE(alone->has_booted());
  }
  cluster_.Kill(0);
  ASSERT_TRUE(cluster_.Start(1).ok() && cluster_.Start(2).ok());
  const auto client = ClientWithoutFolder();
  ASSERT_TRUE(cluster_.RunUntil([&] { return client->loop().poll(), client->has_booted(); }));
  ASSERT_TRUE(cluster_.Start(0).ok());
  int rounds = 0;
  cluster_.RunUntil([&] { return client->loop().poll(), ++rounds == 300; });
  EXPECT_EQ(CallBy(*client), 1);
}

TEST_F(Slips, ALaterProcessOfAClientEndsTheEarlier) {
  const auto later = ClientWithoutFolder();
  EXPECT_EQ(CallBy(*later), 1);
  EXPECT_THAT(WhyItStops(cluster_.client()), HasSubstr("Another process runs this client"));
}

TEST_F(Slips, AClientCannotTakeTheNameOfOneInAReplicasProcess) {
  EXPECT_THAT(WhyItStops(*ClientWithoutFolder(NodeId::Client(1))), HasSubstr("does not fit"));
  EXPECT_TRUE(AllRun());
}

TEST_F(Slips, AReplicaWithoutItsFolderIsRefusedThoughAllHaveRestarted) {
  cluster_.KillAll();
  fs::remove_all("r2");
  RestartAll();
  EXPECT_THAT(WhyItStops(cluster_[2]), HasSubstr("r2 has had incarnation 0 before, with another"));
  EXPECT_FALSE(cluster_[2].has_booted());
  cluster_.Kill(2);
  EXPECT_THAT(cluster_.Start(2).ToString(), HasSubstr("pass --first-incarnation 1"));

  cluster_.options.first_incarnation = 1;
  ASSERT_TRUE(cluster_.Start(2).ok());
  cluster_.RunRounds(200);
  EXPECT_TRUE(AllRun());
  EXPECT_EQ(cluster_[2].replica().incarnation, 1);
}

TEST_F(Slips, AFolderFromABackupIsRefusedForGood) {
  cluster_.Kill(1);
  fs::copy("r1", "backup");
  cluster_.StartAll();
  cluster_.RunRounds(200);
  cluster_.Kill(1);
  fs::remove_all("r1");
  fs::rename("backup", "r1");
  ASSERT_TRUE(cluster_.Start(1).ok());
  EXPECT_THAT(WhyItStops(cluster_[1]), HasSubstr("r1 has had incarnation 1 before"));
  cluster_.Kill(1);
  EXPECT_THAT(cluster_.Start(1).ToString(), HasSubstr("r1/refused"));
}

TEST_F(Slips, AFolderFromABackupIsRefusedThoughStartsInVainHaveRaisedItsNumber) {
  cluster_.Kill(1);
  fs::copy("r1", "backup");
  cluster_.StartAll();
  cluster_.RunRounds(200);
  cluster_.Kill(1);
  fs::remove_all("r1");
  fs::rename("backup", "r1");
  for (int start = 0; start < 3; ++start) {
    ASSERT_TRUE(cluster_.Start(1).ok());
    cluster_.Kill(1);
  }
  ASSERT_TRUE(cluster_.Start(1).ok());
  EXPECT_THAT(WhyItStops(cluster_[1]), HasSubstr("this copy of its data directory has no record"));
}

TEST_F(Slips, AFolderOfAnotherClusterStopsOnlyItsOwnProcess) {
  TestCluster<Roll> other(3);
  other.StartAll();
  other.RunRounds(200);
  other.KillAll();
  cluster_.Kill(2);
  fs::remove_all("r2");
  fs::copy(other.folder / "r2", "r2");
  ASSERT_TRUE(cluster_.Start(2).ok());
  EXPECT_THAT(WhyItStops(cluster_[2]), HasSubstr("a majority of the replicas does not fit"));
  EXPECT_TRUE(cluster_.Call("x").ok());
}

TEST_F(Slips, AFolderOpensOnlyWithItsSizesOfGroups) {
  cluster_.KillAll();
  cluster_.options.groups = {{"side0", 1}, {"side1", 2}};
  EXPECT_THAT(cluster_.Start(1).ToString(), HasSubstr("groups of 2+1 replicas, not of 1+2"));
  cluster_.options.groups = {{"side0", 2}, {"side1", 1}};
  EXPECT_TRUE(cluster_.Start(1).ok());
}

TEST_F(Slips, DamageAfterACleanStopIsNoTornWrite) {
  ASSERT_TRUE(cluster_.Call("precious").ok());
  cluster_.Kill(0);
  std::string log = BytesOfFile("r0/log");
  log[log.rfind("precious")] ^= 1;
  OverwriteFile("r0/log", log);
  EXPECT_TRUE(absl::IsDataLoss(cluster_.Start(0)));
}

TEST(NewReplica, WaitsForAMajorityUnlessItIsToldNotTo) {
  TestCluster<Roll> cluster(3);
  for (int start = 0; start < 2; ++start) {
    cluster.Kill(0);
    ASSERT_TRUE(cluster.Start(0).ok());
    cluster.RunRounds(20);
    EXPECT_FALSE(cluster[0].has_booted());
  }
  cluster.options.boots_at_once = true;
  ASSERT_TRUE(cluster.Start(1).ok());
  EXPECT_TRUE(cluster[1].has_booted());
  ASSERT_TRUE(cluster.RunUntil([&] { return cluster[0].has_booted(); }));
  EXPECT_EQ(cluster[0].replica().incarnation, 0);
}

TEST(NewReplica, StartsBelowAFolderThatCannotBeSynced) {
  TestCluster<Roll> cluster(2);
  ServerOptions options = cluster.OptionsOf(1);
  options.data = "/proc/self/root" + options.data;
  EXPECT_EQ(Server<Roll>::Start(options).status(), absl::OkStatus());
}

TEST(NewReplica, FindsAPeerByItsName) {
  TestCluster<Roll> cluster(2);
  cluster.options.peers[0].insert(0, "localhost:");
  cluster.StartAll();
  EXPECT_TRUE(cluster.Call("x").ok());
}

}  // namespace
}  // namespace stampede
