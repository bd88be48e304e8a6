#include "stampede/node/server.h"

#include <asio/write.hpp>
#include <csignal>
#include <fstream>
#include <sys/resource.h>

#include "gmock/gmock.h"
#include "stampede/core/wire/frame.h"
#include "stampede/node/internal/hello.h"
#include "stampede/node/internal/log_file.h"
#include "stampede/node/serve.h"
#include "stampede/node/test_cluster.h"
#include "stampede/node/test_scribbler.h"

namespace stampede {
namespace {

using ::testing::HasSubstr;

// r0 writes what it is told and answers twice: at once, and behind the sync.
struct Diary {
  struct Tell {
    std::string text;
    STAMPEDE_FIELDS(Tell, text)
  };
  using Message = std::variant<Tell>;
  struct Config {
    int pages = 1;
    STAMPEDE_FIELDS(Config, pages)
  };
  using Durable = std::string;
  struct Replica {
    std::string read;
    STAMPEDE_FIELDS(Replica, read)
  };
  struct Client {
    std::string heard;
    STAMPEDE_FIELDS(Client, heard)
  };
  using Operation = std::string;
  using Result = std::string;
  using Context = StepContext<Diary>;

  static void OnStart(const Context&, Replica& self, const Boot<Diary>& boot, Effects<Diary>&) {
    self.read = boot.disk + "#" + std::to_string(boot.incarnation);
  }
  static void OnMessage(const Context&, Replica&, NodeId from, const Tell& tell,
                        Effects<Diary>& out) {
    out.Write(tell.text);
    out.Sync(SyncToken(1));
    out.Send(from, Tell{"kept"});
    out.SendNow(from, Tell{"early "});
    out.Assert(tell.text != "lie", "nobody lies");
  }
  static void OnInvoke(const Context&, Client&, const Invoke<Diary>& invoke, Effects<Diary>& out) {
    out.Send(NodeId::Replica(0), Tell{invoke.operation});
  }
  static void OnMessage(const Context&, Client& self, NodeId, const Tell& tell,
                        Effects<Diary>& out) {
    self.heard += tell.text;
    if (tell.text == "kept") out.Return(std::exchange(self.heard, ""));
  }
};

absl::Status StatusOfServer(AnyServer& server) {
  return server.RunUntil([] { return true; }, Seconds(1));
}

class ServerTest : public testing::Test {
 protected:
  // Gives the client an operation, and lets it run a while. Returns why it has no answer.
  std::string WhyNoAnswer() {
    cluster_.RunRounds(50);
    return std::string(cluster_.client().Call("x", Microseconds(1)).status().message());
  }

  // Sends the bytes to r0. Returns whether it closes the connection within `rounds`.
  bool IsTurnedAway(const std::string& bytes, int rounds = 100) {
    asio::io_context loop;
    asio::ip::tcp::socket socket(loop);
    socket.connect(Resolve(loop, cluster_.options.peers[0]).value());
    asio::write(socket, asio::buffer(bytes));
    socket.non_blocking(true);
    asio::error_code error;
    std::string ignored(4096, '\0');
    cluster_.RunUntil([&] {
      socket.read_some(asio::buffer(ignored), error);
      return (error && error != asio::error::would_block) || --rounds == 0;
    });
    return rounds > 0;
  }
  internal::HostFacts Facts() {
    internal::HostFacts facts = *internal::ProtocolHost<Diary>().Configure(cluster_.OptionsOf(1));
    facts.cluster.name = cluster_.options.cluster;
    return facts;
  }
  static internal::Identity Caller() { return {{{NodeId::Client(0)}, 1, 0}, 1, 0, true}; }
  // All that a client sends before its first message.
  static std::string Handshake(const internal::HostFacts& facts,
                               std::uint64_t connection = internal::kGreets) {
    return FrameOfHello(HelloOf(facts, Caller().process, connection)) +
           Framed(EncodeGreeting(GreetingOf(facts, Caller()))) +
           Framed(Encoded(internal::Admission()));
  }
  static std::string Framed(const std::string& content) { return internal::WireFrame(content); }

  TestCluster<Diary> cluster_{1};
};

TEST_F(ServerTest, SendWaitsForTheSyncAndSendNowDoesNot) {
  cluster_.StartAll();
  EXPECT_EQ(cluster_.Call("dear diary").value_or(""), "early kept");
  cluster_.Kill(0);
  cluster_.StartAll();
  EXPECT_EQ(cluster_[0].replica().read, "dear diary#1");
}

TEST_F(ServerTest, AFailedWriteEndsTheServerAndIsNotAcknowledged) {
  cluster_.options.record = "";
  cluster_.StartAll();
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  const rlimit small{1000, before.rlim_max};
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &small), 0);
  bool answered = false;
  cluster_.client().Invoke(std::string(2000, 'x'), [&](auto) { answered = true; }).IgnoreError();
  cluster_.RunUntil([&] { return cluster_[0].loop().stopped(); });
  setrlimit(RLIMIT_FSIZE, &before);
  std::signal(SIGXFSZ, handler);
  EXPECT_THAT(cluster_[0].Run().ToString(), HasSubstr("r0/log: File too large"));
  cluster_.RunRounds(50);
  EXPECT_FALSE(answered);
  cluster_.Kill(0);
  cluster_.StartAll();
  EXPECT_EQ(cluster_[0].replica().read, "#1");
}

TEST_F(ServerTest, AFailedAssertionEndsTheServerAndItsEffectsDoNotLeave) {
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.client().Invoke("lie", [](auto) { ADD_FAILURE(); }).ok());
  cluster_.RunUntil([&] { return cluster_[0].loop().stopped(); });
  EXPECT_EQ(cluster_[0].Run().message(), "r0 has failed the assertion that nobody lies");
  cluster_.Kill(0);
  cluster_.StartAll();
  EXPECT_EQ(cluster_[0].replica().read, "#1");
}

TEST_F(ServerTest, SyncsOfOneTurnShareOneFrame) {
  cluster_.options.clients = 100;
  ASSERT_TRUE(cluster_.Start(0).ok());
  ServerOptions options = cluster_.OptionsOf(1);
  for (std::uint16_t i = 2; i < 100; ++i) options.nodes.push_back(NodeId::Client(i));
  const auto clients = Server<Diary>::Start(options).value();
  int answers = 0;
  for (int i = 0; i < 99; ++i) ASSERT_TRUE(clients->Invoke("x", [&](auto) { ++answers; }).ok());
  ASSERT_TRUE(cluster_.RunUntil([&] { return clients->loop().poll(), answers == 99; }));
  // The state, the claim of the clients' incarnation, and their writes.
  EXPECT_LE(internal::ParseLog(BytesOfFile(cluster_.folder / "r0/log"))->size(), 4);
}

TEST_F(ServerTest, TheLogStaysSmallAndLongMessagesArrive) {
  cluster_.options.compact_after = cluster_.options.read_buffer = 100;
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.Call(std::string(3'000'000, 'x')).ok());
  cluster_.Kill(0);
  cluster_.StartAll();
  EXPECT_EQ(cluster_[0].replica().read.size(), 3'000'002);
  cluster_.KillAll();
  std::filesystem::remove_all(cluster_.folder / "r0");
  cluster_.StartAll();
  for (int i = 0; i < 100; ++i) ASSERT_TRUE(cluster_.Call(std::to_string(i) + "0123456789").ok());
  EXPECT_LT(BytesOfFile(cluster_.folder / "r0/log").size(), 800);
}

TEST_F(ServerTest, OperationsThatWaitAreBounded) {
  cluster_.options.queue_limit = cluster_.options.frame_limit = 1000;
  ASSERT_TRUE(cluster_.Start(1).ok());
  absl::Status status;
  for (int i = 0; i < 100 && status.ok(); ++i) status = cluster_.client().Invoke("x", [](auto) {});
  EXPECT_TRUE(absl::IsResourceExhausted(status));
  EXPECT_TRUE(absl::IsInvalidArgument(cluster_.Call(std::string(600, 'x')).status()));
}

TEST_F(ServerTest, APeerWithOtherSettingsIsRefusedByName) {
  ASSERT_TRUE(cluster_.Start(0).ok());
  cluster_.options.settings = {{"pages", "2"}};
  ASSERT_TRUE(cluster_.Start(1).ok());
  EXPECT_THAT(WhyNoAnswer(), HasSubstr("config.pages is 1 there, and 2 here"));
}

TEST_F(ServerTest, APeerWithOtherFieldListsIsRefusedByName) {
  ASSERT_TRUE(cluster_.Start(0).ok());
  internal::HostFacts other = Facts();
  other.schemas[0].messages[1].form = "{words string}";
  EXPECT_TRUE(IsTurnedAway(Handshake(other)));
  EXPECT_THAT(
      WhyNotWith(Facts(), {NodeId::Replica(0)}, HelloOf(other, Caller().process, internal::kGreets),
                 GreetingOf(other, Caller())),
      HasSubstr("c0 does not fit: the type Tell is {words string} there, and {text "
                "string} here"));
}

TEST_F(ServerTest, GarbageClosesTheConnection) {
  cluster_.options.frame_limit = 100;
  ASSERT_TRUE(cluster_.Start(0).ok());
  const std::string hello = Handshake(Facts());
  const auto message = [](NodeId from, NodeId to, const std::string& text) {
    return Framed(Encoded(internal::MessageHead{from, to, 1}) +
                  Encoded(Diary::Message(Diary::Tell{text})));
  };
  const NodeId r0 = NodeId::Replica(0), c0 = NodeId::Client(0), c1 = NodeId::Client(1);
  EXPECT_FALSE(IsTurnedAway(hello + message(c0, r0, "fine")));
  EXPECT_TRUE(IsTurnedAway("GET / HTTP/1.1\r\n"));
  EXPECT_TRUE(IsTurnedAway(Framed("stampede wire 2\n")));
  EXPECT_TRUE(IsTurnedAway(message(c0, r0, "no hello")));
  EXPECT_TRUE(IsTurnedAway(hello + Framed("no message")));
  EXPECT_TRUE(IsTurnedAway(hello + message(c1, r0, "of another sender")));
  EXPECT_TRUE(IsTurnedAway(hello + message(c0, c0, "for a node that is not there")));
  EXPECT_TRUE(IsTurnedAway(hello + message(c0, r0, std::string(100, 'x')).substr(0, 12)));
  EXPECT_EQ(StatusOfServer(cluster_[0]), absl::OkStatus());
}

TEST_F(ServerTest, AnEarlierConnectionDoesNotReplaceALaterOne) {
  ASSERT_TRUE(cluster_.Start(0).ok());
  for (const std::uint64_t number : {2U, 1U, 3U})
    EXPECT_EQ(IsTurnedAway(Handshake(Facts(), internal::kGreets + number)), number == 1);
}

TEST_F(ServerTest, APeerThatSendsNoGreetingIsRefusedAtOnce) {
  ASSERT_TRUE(cluster_.Start(0).ok());
  EXPECT_TRUE(IsTurnedAway(FrameOfHello(HelloOf(Facts(), Caller().process, 1))));
}

TEST_F(ServerTest, ASilentConnectionIsClosedAndAnIdleOneIsNot) {
  cluster_.options.patience = Milliseconds(200);
  cluster_.StartAll();
  EXPECT_TRUE(IsTurnedAway("", 100'000));
  EXPECT_TRUE(IsTurnedAway("", 100'000));
  EXPECT_EQ(WhyNoAnswer(), "no answer within 1us");
}

TEST_F(ServerTest, AClientRefusesAReplicaWithoutItsFolderButDoesNotStopIt) {
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.Call("x").ok());
  cluster_.Kill(0);
  std::filesystem::remove_all(cluster_.folder / "r0");
  cluster_.StartAll();
  cluster_.RunRounds(100);
  EXPECT_THAT(WhyNoAnswer(), HasSubstr("r0 has had incarnation 0 before"));
  cluster_.Kill(1);
  cluster_.StartAll();
  EXPECT_TRUE(cluster_.Call("x").ok());
}

TEST_F(ServerTest, KeepsEachLogWhoseTailItDrops) {
  cluster_.StartAll();
  ASSERT_TRUE(cluster_.Call("x").ok());
  const std::string log = cluster_.folder / "r0/log";
  for (const char* tail : {"", "first", "second"}) {
    cluster_.Kill(0);
    std::ofstream(log, std::ios::app) << tail;
    cluster_.StartAll();
  }
  EXPECT_TRUE(BytesOfFile(log + ".torn.1").ends_with("first"));
  EXPECT_TRUE(BytesOfFile(log + ".torn.2").ends_with("second"));
  EXPECT_FALSE(std::filesystem::exists(log + ".torn.3"));
}

TEST_F(ServerTest, DropsNoTailWithoutACopyAndCopiesItOnce) {
  cluster_.StartAll();
  cluster_.Kill(0);
  const std::string log = cluster_.folder / "r0/log";
  std::ofstream(log, std::ios::app) << "torn";
  const std::string torn = BytesOfFile(log);
  std::filesystem::create_directory(log + ".torn.new");
  EXPECT_FALSE(cluster_.Start(0).ok());
  EXPECT_EQ(BytesOfFile(log), torn);
  std::filesystem::remove(log + ".torn.new");
  OverwriteFile(cluster_.folder / "r0/refused", "a peer has refused it\n");
  for (int start = 0; start < 2; ++start) EXPECT_FALSE(cluster_.Start(0).ok());
  EXPECT_EQ(BytesOfFile(log + ".torn.1"), torn);
  EXPECT_FALSE(std::filesystem::exists(log + ".torn.2"));
}

// r0 answers r1 with a hundred long messages.
template <Network kKind>
struct Flood {
  static constexpr Network kNetwork = kKind;
  struct Wave {
    std::string water;
    STAMPEDE_FIELDS(Wave, water)
  };
  using Message = std::variant<Wave>;
  struct Replica {
    int waves = 0;
    STAMPEDE_FIELDS(Replica, waves)
  };

  static void OnStart(const StepContext<Flood>& context, Replica&, const Boot<Flood>&,
                      Effects<Flood>& out) {
    if (context.self.index() == 1) out.Send(NodeId::Replica(0), Wave());
  }
  static void OnMessage(const StepContext<Flood>& context, Replica& self, NodeId from, const Wave&,
                        Effects<Flood>& out) {
    ++self.waves;
    for (int i = 0; i < 100 && context.self.index() == 0; ++i)
      out.Send(from, Wave{std::string(1000, '~')});
  }
};

template <Network kKind>
int WavesThatArrive(std::uint64_t queue_limit) {
  TestCluster<Flood<kKind>> cluster(2);
  cluster.options.queue_limit = queue_limit;
  std::vector<std::unique_ptr<Server<Flood<kKind>>>> servers;
  for (const std::size_t process : {0U, 1U}) {
    ServerOptions options = cluster.OptionsOf(process);
    options.nodes.resize(1);
    servers.push_back(Server<Flood<kKind>>::Start(options).value());
  }
  int rounds = 0;
  EXPECT_TRUE(cluster.RunUntil([&] {
    for (const auto& server : servers) server->loop().poll();
    return servers[0]->replica().waves == 1 && ++rounds > 50;
  }));
  return servers[1]->replica().waves;
}

TEST(Links, AFullQueueLosesMessagesOrBreaksAnOrderedConnection) {
  EXPECT_EQ(WavesThatArrive<Network::kOrdered>(200'000), 100);
  EXPECT_EQ(WavesThatArrive<Network::kUnordered>(9'500), 10);
  EXPECT_EQ(WavesThatArrive<Network::kOrdered>(9'500), 0);
}

// The sample is what a client of Scribbler has sent: its handshake, and a message. A rolling
// upgrade needs these bytes to stay the same.
TEST(Wire, TheHandshakeOfVersion1IsReadAndWritten) {
  ServerOptions options;
  options.nodes = {NodeId::Replica(0)};
  options.clients = 2;
  internal::HostFacts facts = internal::ProtocolHost<Scribbler>().Configure(options).value();
  facts.cluster.name = options.cluster;
  const std::string bytes = BytesOfFile(StoredSample("wire-greeting"));
  auto next = [rest = std::string_view(bytes)]() mutable {
    const internal::Frame frame = internal::ReadFrame(rest, internal::kWireSalt, 1000);
    rest.remove_prefix(std::min(frame.size, rest.size()));
    return frame.content;
  };
  const internal::Hello hello = internal::ReadHello(next()).value();
  const std::string_view greeting_bytes = next();
  const std::string_view admission_bytes = next();
  internal::Greeting greeting;
  internal::Admission admission;
  ASSERT_TRUE(DecodeAll(greeting_bytes, greeting) && DecodeAll(admission_bytes, admission));
  EXPECT_EQ(WhyNotWith(facts, options.nodes, hello, greeting) + admission.refusal, "");
  EXPECT_EQ(greeting.start, 5);

  const internal::Identity client{{{NodeId::Client(0)}, 9, 1}, 5, 0, true, {3, 4}};
  EXPECT_THAT(bytes, testing::StartsWith(
                         FrameOfHello(HelloOf(facts, client.process, internal::kGreets + 1))));
  // The sample lacks the optional list of earlier starts.
  EXPECT_EQ(EncodeGreeting(GreetingOf(facts, client)), std::string(greeting_bytes) + "\2\3\4");
  EXPECT_EQ(Encoded(internal::Admission()), admission_bytes);

  std::pair<internal::MessageHead, Scribbler::Message> message;
  ASSERT_TRUE(DecodeAll(next(), message));
  EXPECT_EQ(Show(message.first), "MessageHead{from c0, to r0, number 1}");
  EXPECT_EQ(std::get<Scribbler::Ask>(message.second).text, "hello");
}

// Returns the exit code, and what was printed.
std::pair<int, std::string> ServeDiary(const std::vector<std::string>& words) {
  std::vector<const char*> argv = {"diary"};
  for (const std::string& word : words) argv.push_back(word.c_str());
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  const int code = Serve<Diary>(static_cast<int>(argv.size()), argv.data());
  return {code, testing::internal::GetCapturedStdout() + testing::internal::GetCapturedStderr()};
}

TEST(Serve, InvokesFromTheShell) {
  const ScratchFolder folder;
  const std::string peers = "--peers=" + UnusedPort();
  EXPECT_EQ(ServeDiary({"--id", "r0,c0", peers, "--data", folder / "a", "--invoke", "a b",
                        "--invoke", "12"}),
            std::pair(0, std::string("early kept\nearly kept\n")));
  const auto alone =
      ServeDiary({"--id=c0", peers, "--data", folder / "b", "--invoke=x", "--timeout=20ms"});
  EXPECT_EQ(alone.first, 1);
  EXPECT_THAT(alone.second, HasSubstr("no answer within 20ms; no connection with r0"));
}

TEST(Serve, SaysWhatIsWrongWithACommandLine) {
  EXPECT_THAT(ServeDiary({"--help"}).second, HasSubstr("pages=1"));
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{}, "--id: which nodes"},
      {{"--id"}, "its value is missing"},
      {{"--id=r3"}, "there is no r3 among 3 --peers"},
      {{"--id=r0,r1"}, "one replica at most"},
      {{"--id=c0-c2,c1"}, "c1 is named twice"},
      {{"--id=r0", "--peer=1"}, "--peers"},
      {{"--id=r0", "--peers=a:70000"}, "is not an address"},
      {{"--id=r0", "--queue-limit=99999999999g"}, "is not a number"},
      {{"--id=r0", "--set=page=1"}, "pages"},
      {{"--id=r0", "--knob=x"}, "--knob: there is no x"}};
  for (const auto& one : cases) {
    const auto done = ServeDiary(one.first);
    EXPECT_EQ(done.first, 2) << done.second;
    EXPECT_THAT(done.second, HasSubstr(one.second));
  }
}

}  // namespace
}  // namespace stampede
