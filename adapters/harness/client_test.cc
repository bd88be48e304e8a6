// Stored scenarios rest on whom each kind of client asks, and on how long it waits.
#include "stampede/harness/client.h"

#include <gtest/gtest.h>
#include <string>

#include "stampede/core/keyed_random.h"

namespace stampede::harness {
namespace {

// A client of three servers that begins with r1. Each function returns its move in words.
class ClientInWords {
 public:
  explicit ClientInWords(ClientSettings settings) : settings_(settings) {
    state_.Boot(settings_, NodeId::Replica(1), /*incarnation=*/2);
  }
  std::string Invoke(bool reads = false, bool strays = false) {
    while (Chance(entropy_ = Draw(entropy_, 1), kMillion / 4) != strays) {
    }
    return Words(state_.Invoke(settings_, OperationNumber(++invoked_), reads, entropy_));
  }
  std::string Answer(std::uint16_t from) { return Words(state_.Answered(NodeId::Replica(from))); }
  std::string Refuse(std::uint16_t from, std::optional<NodeId> hint = {}) {
    return Words(state_.Missed(settings_, NodeId::Replica(from), false, hint));
  }
  std::string Doubt(std::uint16_t from) {
    return Words(state_.Missed(settings_, NodeId::Replica(from), true));
  }
  std::string Expire(bool was_sent = true) { return Words(state_.Expire(settings_, was_sent)); }
  const ClientState& state() const { return state_; }

 private:
  static std::string Words(const Move& move) {
    std::string text;
    for (const NodeId node : move.asks) text += node.ToString() + " ";
    if (move.sets.has_value()) {
      text += *move.sets == Wait::kReply ? "waits " : "pauses ";
      text += std::to_string(move.delay.microseconds() / 1000);
    }
    if (move.end == Move::End::kNone) return text;
    return text + (move.end == Move::End::kAnswered ? "returns" : "gives up") +
           (move.cancels == Wait::kPause ? " in its pause" : "");
  }

  ClientSettings settings_;
  ClientState state_;
  std::uint64_t invoked_ = 0;
  std::uint64_t entropy_ = 0;
};

constexpr ReplicaSet kThreeServers = ReplicaSet::First(3);

TEST(HarnessClient, AsksAllUntilOneAnswersAndAgainAfterSilence) {
  ClientInWords client(ClientSettings::LastOrAll(kThreeServers));
  EXPECT_EQ(client.Invoke(), "r0 r1 r2 waits 40");
  EXPECT_EQ(client.state().number, (std::uint64_t{2} << 32) + 1);
  EXPECT_EQ(client.Answer(2), "returns");
  EXPECT_EQ(client.Invoke(false, /*strays=*/true), "r2 waits 40");
  EXPECT_EQ(client.Expire(), "r0 r1 r2 waits 40");
  EXPECT_EQ(client.Expire(), "r0 r1 r2 waits 40");
}

TEST(HarnessClient, FailsForCertainAfterARoundOfRefusals) {
  ClientInWords client(ClientSettings::InRounds(kThreeServers, Milliseconds(100), false));
  EXPECT_EQ(client.Invoke(), "r1 waits 200");
  EXPECT_EQ(client.state().number, 1u);
  EXPECT_EQ(client.Refuse(1), "r2 waits 200");
  EXPECT_EQ(client.Refuse(1), "");
  EXPECT_EQ(client.Refuse(2), "r0 waits 200");
  EXPECT_EQ(client.Refuse(0), "pauses 50");
  EXPECT_EQ(client.Expire(), "gives up in its pause");
  EXPECT_TRUE(client.state().failed);
  EXPECT_EQ(client.Invoke(), "r1 waits 200");
  EXPECT_EQ(client.Expire(), "gives up");
  EXPECT_FALSE(client.state().failed);
  EXPECT_EQ(client.Invoke(), "r2 waits 400");
  EXPECT_EQ(client.Doubt(2), "gives up");
}

TEST(HarnessClient, RepeatsRoundAfterRound) {
  ClientInWords client(ClientSettings::InRounds(kThreeServers, Milliseconds(100), true));
  client.Invoke();
  EXPECT_EQ(client.Doubt(1), "r2 waits 200");
  EXPECT_EQ(client.Expire(), "r0 waits 400");
  EXPECT_EQ(client.Expire(), "r1 waits 800");
  EXPECT_EQ(client.Expire(), "r2 waits 800");
  EXPECT_EQ(client.Answer(0), "returns");
  EXPECT_EQ(client.Invoke(), "r0 waits 200");
}

TEST(HarnessClient, SometimesAsksAnotherServer) {
  ClientInWords client(ClientSettings::InRounds(kThreeServers, Milliseconds(100), true));
  ReplicaSet asked;
  for (int i = 0; i < 30; ++i) {
    client.Invoke(false, /*strays=*/true);
    asked.Add(client.state().asked);
    client.Answer(0);
  }
  EXPECT_EQ(asked, kThreeServers);
}

TEST(HarnessClient, PausesAfterEachRefusalThatNamesNoOtherServer) {
  ClientInWords client(ClientSettings::OneByOne(kThreeServers, Milliseconds(200), false));
  EXPECT_EQ(client.Invoke(false, /*strays=*/true), "r1 waits 200");
  EXPECT_EQ(client.Refuse(1), "pauses 5");
  EXPECT_EQ(client.Expire(), "r2 waits 200");
  EXPECT_EQ(client.Refuse(2, NodeId::Replica(1)), "r1 waits 200");
  EXPECT_EQ(client.Refuse(1, NodeId::Replica(1)), "pauses 5");
  EXPECT_EQ(client.Expire(), "r1 waits 200");
}

TEST(HarnessClient, RepeatsOnlyReadsAndWhatWasNeverSent) {
  ClientInWords client(ClientSettings::OneByOne(kThreeServers, Milliseconds(200), false));
  client.Invoke();
  EXPECT_EQ(client.Expire(/*was_sent=*/false), "r2 waits 200");
  EXPECT_EQ(client.Expire(), "gives up");
  EXPECT_EQ(client.Invoke(/*reads=*/true), "r0 waits 400");
  EXPECT_EQ(client.Doubt(0), "pauses 5");
  for (int i = 0; i < 20; ++i) client.Expire();
  EXPECT_EQ(client.Expire(), "r0 waits 3200");
}

}  // namespace
}  // namespace stampede::harness
