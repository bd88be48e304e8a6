// Programs of different versions in one cluster, and on each other's folders.
#include "gmock/gmock.h"
#include "stampede/node/internal/disk_change.h"
#include "stampede/node/internal/hello.h"
#include "stampede/node/test_cluster.h"
#include "stampede/node/test_releases.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/replay/records/record_replay.h"

namespace stampede {
namespace {

using ::testing::HasSubstr;

class Upgrade : public testing::Test {
 protected:
  Upgrade() {
    EXPECT_TRUE(Restart<Mail1>(0).ok() && Restart<Mail1>(1).ok());
    EXPECT_TRUE(cluster_.Start(2).ok());  // the client, of version 2
  }

  template <class P>
  absl::Status Restart(std::size_t replica, std::uint64_t version = 0) {
    replicas_[replica].reset();
    ServerOptions options = cluster_.OptionsOf(replica);
    options.version = version;
    auto server = Server<P>::Start(options);
    if (!server.ok()) return server.status();
    replicas_[replica] = *std::move(server);
    return absl::OkStatus();
  }
  template <class P>
  const typename P::Durable& DiskOf(std::size_t replica) {
    return static_cast<Server<P>&>(*replicas_[replica]).replica().disk;
  }
  // Nobody sends a letter again, so this first lets all connect.
  std::string Post(const std::string& text) {
    const auto poll = [this] {
      for (const auto& replica : replicas_) replica->loop().poll();
    };
    int rounds = 0;
    cluster_.RunUntil([&] { return poll(), ++rounds == 200; });
    std::optional<std::string> answer;
    EXPECT_TRUE(cluster_.client().Invoke(text, [&](auto got) { answer = *got; }).ok());
    cluster_.RunUntil([&] { return poll(), answer.has_value(); });
    return answer.value_or("no answer");
  }

  TestCluster<Mail2> cluster_{2};
  std::array<std::shared_ptr<AnyServer>, 2> replicas_;
};

// Returns how many steps there are, all of which must be the same.
std::uint64_t ReplayMail(const std::string& folder) {
  const auto records = internal::SurveyRecords({folder}).value();
  const auto replayed = internal::ReplayRecords(*NewProtocolDriver<Mail2>(), records, {}).value();
  EXPECT_EQ(replayed.difference, "");
  EXPECT_EQ(replayed.same_steps, records.steps) << internal::ShowCaveats(replayed.gaps);
  return records.steps;
}

TEST_F(Upgrade, GoesOneByOneAndBackAndReplaysAsOneRun) {
  EXPECT_EQ(Post("a"), "a");
  ASSERT_EQ(Restart<Mail2>(0), absl::OkStatus());
  EXPECT_EQ(DiskOf<Mail2>(0).letters.At(1).text, "a");
  EXPECT_EQ(DiskOf<Mail2>(0).letters.At(1).stamp, -1);
  EXPECT_EQ(Post("b"), "b");  // r1 has not seen the stamp
  ASSERT_EQ(Restart<Mail2>(1), absl::OkStatus());
  EXPECT_EQ(Post("c"), "c7");
  ASSERT_EQ(Restart<Mail2>(0), absl::OkStatus());
  EXPECT_EQ(DiskOf<Mail2>(0).stamps, 2);

  EXPECT_THAT(Restart<Mail1>(0).ToString(), HasSubstr("first start it with --as-version"));
  ASSERT_EQ(Restart<Mail2>(0, 1), absl::OkStatus());
  EXPECT_EQ(DiskOf<Mail2>(0).stamps, 0);
  EXPECT_EQ(Post("d"), "d");
  ASSERT_EQ(Restart<Mail1>(0), absl::OkStatus());
  EXPECT_EQ(DiskOf<Mail1>(0).letters.size(), 4);
  EXPECT_EQ(Post("e"), "e");

  replicas_ = {};
  cluster_.KillAll();
  EXPECT_GT(ReplayMail(cluster_.options.record), 30);
}

TEST(StoredUpgrade, HasRecordsOfVersion3ThatReplay) {
  EXPECT_GT(ReplayMail(StoredSample("records-3")), 30);
}

TEST_F(Upgrade, RollsBackOnlyIfTheProtocolSaysSo) {
  ASSERT_EQ(Restart<Mail3>(0), absl::OkStatus());
  EXPECT_THAT(Restart<Mail3>(0, 2).ToString(), HasSubstr("does not roll back"));
  EXPECT_THAT(Restart<Mail3>(0, 4).ToString(), HasSubstr("has the versions 1 to 3"));
}

TEST_F(Upgrade, ReplaysWithoutStartsThatHadOtherSettings) {
  EXPECT_EQ(Post("a"), "a");
  cluster_.options.settings = {{"stamp", "8"}};
  ASSERT_TRUE(Restart<Mail2>(0).ok() && Restart<Mail2>(0).ok());
  cluster_.options.settings = {};
  ASSERT_TRUE(Restart<Mail2>(0).ok());
  EXPECT_EQ(Post("b"), "b");
  EXPECT_GT(ReplayMail(cluster_.options.record), 15);
}

// The same program, built with releases of Stampede that changed the steps of its protocol.
template <std::uint32_t kOwn, std::uint32_t kEarlier>
struct Rebuilt : FirstRelease {
  static constexpr std::uint32_t kBehaviour = kOwn;
  static constexpr std::uint32_t kEarlierPeerBehaviours = kEarlier;
};

// r1 calls r0. Neither Exact4 nor Exact5 takes another behaviour.
TEST_F(Upgrade, ToAReleaseThatTakesEarlierBehavioursNeedsNoVersion) {
  using Exact4 = Mail<Rebuilt<4, 0>>;
  using Exact5 = Mail<Rebuilt<5, 0>>;
  using Later = Mail<Rebuilt<5, 1>>;
  ASSERT_TRUE(Restart<Exact4>(0).ok() && Restart<Later>(1).ok());
  EXPECT_EQ(Post("a"), "a");
  ASSERT_TRUE(Restart<Exact5>(0).ok());
  EXPECT_EQ(Post("b"), "b");
  ASSERT_TRUE(Restart<Later>(0).ok() && Restart<Exact4>(1).ok());
  EXPECT_EQ(Post("c"), "c");
  ASSERT_TRUE(Restart<Exact5>(1).ok());
  EXPECT_EQ(Post("d"), "d");
  ASSERT_TRUE(Restart<Later>(1).ok());
  EXPECT_EQ(Post("e"), "e");

  replicas_ = {};
  cluster_.KillAll();
  EXPECT_GT(ReplayMail(cluster_.options.record), 30);
}

TEST(AsVersion, CountsFromOne) {
  ServerOptions options;
  const char* const words[] = {"server", "--as-version=1", "--as-version=0"};
  EXPECT_TRUE(ParseFlags(2, words, FlagsOf(options)).ok());
  EXPECT_THAT(ParseFlags(3, words, FlagsOf(options)).ToString(), HasSubstr("count from 1"));
}

template <class P>
internal::HostFacts FactsOfMail() {
  ServerOptions options;
  options.nodes = {NodeId::Replica(0)};
  return internal::ProtocolHost<P>().Configure(options).value();
}
std::string WhyNot(const internal::HostFacts& own, const internal::HostFacts& other) {
  const internal::Identity peer{{{NodeId::Replica(1)}, 1, 0}};
  return WhyNotWith(own, {NodeId::Replica(0)}, HelloOf(other, peer.process, 0),
                    GreetingOf(other, peer));
}

TEST(PeersOfVersions, TalkOnlyToNeighboursWithTheSameOlderFields) {
  const auto first = FactsOfMail<Mail1>(), third = FactsOfMail<Mail3>();
  auto second = FactsOfMail<Mail2>();
  EXPECT_EQ(WhyNot(second, third) + WhyNot(third, second), "");
  EXPECT_THAT(WhyNot(first, third), HasSubstr("only neighbouring versions talk"));
  EXPECT_THAT(WhyNot(third, first), HasSubstr("only neighbouring versions talk"));
  second.schemas[0].messages[1].form = "{text string}";
  EXPECT_THAT(WhyNot(first, second), HasSubstr("the type Letter is {text string} there"));
  EXPECT_THAT(WhyNot(second, first), HasSubstr("and {text string} here"));
  second.versions.oldest = 2;
  EXPECT_THAT(WhyNot(second, first), HasSubstr("has dropped the older"));
  second.cluster.config = R"({"stamp":8})";
  EXPECT_THAT(WhyNot(third, second), HasSubstr("config.stamp is 8 there"));
}

TEST(PeersOfOneVersion, AreRefusedIfTheirBehaviourIsTooEarlyOrLater) {
  const auto own = FactsOfMail<Mail<Rebuilt<5, 1>>>();
  auto other = own;
  for (const std::uint32_t behaviour : {3U, 6U}) {
    other.cluster.behaviour = behaviour;
    EXPECT_THAT(WhyNot(own, other), HasSubstr("behaviour is"));
  }
}

TEST(FieldOfNoVersion, IsRefusedAtTheStart) {
  ServerOptions options;
  options.nodes = {NodeId::Replica(0)};
  using Forgetful = Mail<LaterRelease<1, false>>;
  EXPECT_THAT(Server<Forgetful>::Start(options).status().ToString(),
              HasSubstr("the type Letter has a field of a version after 1"));
}

TEST(WriteOfAnOlderVersion, IsReadByTheOlderProgram) {
  Effects<Mail2> out;
  Mail2::Durable whole{5, {}}, written;
  whole.letters.Append({NodeId(), 3, "whole"});
  out.Write(whole);
  out.Set(&Mail2::Durable::stamps, 6);
  out.Append(&Mail2::Durable::letters, Mail2::Letter{NodeId(), 4, "edit"});
  std::string bytes;
  WireWriter writer(bytes, 1);
  for (const auto& item : out.items()) {
    const auto* edit = out.edit(item);
    internal::EncodeWrite(writer, out.record(item), edit ? *edit : DiskEdit<Mail2::Durable>(),
                          written);
  }
  Mail1::Durable read;
  WireReader reader(bytes);
  for (int write = 0; write < 3; ++write) internal::ApplyWrite(reader, read);
  EXPECT_TRUE(reader.done());
  EXPECT_EQ(Encoded(read), Encoded(written, 1));
  EXPECT_EQ(read.letters.size(), 2);
}

}  // namespace
}  // namespace stampede
