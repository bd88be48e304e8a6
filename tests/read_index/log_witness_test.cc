// The order of a log as a witness, against the definition of linearizability, on random histories
// of a register: writes are decided in a log, reads are answered without a place in it.
#include "stampede/invariants/linearizability/log_witness.h"

#include <gtest/gtest.h>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/invariants/linearizability/models.h"
#include "stampede/invariants/log_agreement.h"
#include "tests/brute_force.h"
#include "tests/read_index/invariants.h"

namespace stampede {
namespace {

using linearizability::Call;
using linearizability::CellModel;
using linearizability::Function;

// One history, step by step, as invariants see it and as the definition does.
class RandomHistory {
 public:
  // `wrong_reads`: some reads are answered with any value.
  RandomHistory(std::uint64_t seed, bool wrong_reads) : seed_(seed), wrong_reads_(wrong_reads) {
    witness_.Start(cluster_);
    linearizability_.Start(cluster_);
    ghost_.decided.Start(cluster_);
  }

  // Makes one step; false where there are operations enough.
  bool Step() {
    const auto client = static_cast<std::uint16_t>(Draw(3));
    Open& open = open_[client];
    if (!open.call.has_value()) {
      if (calls_.size() == kOperations) return false;
      Invoke(client, Draw(2) == 0);
    } else if (Draw(8) == 0) {
      Restart(client);
    } else if (!open.writes) {
      const std::uint64_t place = open.since + Draw(values_.size() - open.since);
      Answer(client, wrong_reads_ && Draw(3) == 0 ? std::to_string(Draw(3)) : values_[place]);
    } else if (!open.decided) {
      Decide(client);
    } else {
      Answer(client, "");
    }
    if (!lost_.empty() && Draw(6) == 0) DecideLost();
    return true;
  }

  // Client 0 gives up operations, the first of which is a write. Client 1 reads.
  void GiveUp(int operations) {
    for (int i = 0; i < operations; ++i) {
      Invoke(0, i % 2 == 0);
      Restart(0);
    }
  }
  void Write(int operations) {
    for (int i = 0; i < operations; ++i) {
      Invoke(2, true);
      Decide(2);
      Answer(2, "");
    }
  }
  const std::string& DecideTheFirstWrite() {
    DecideLost();
    return values_.back();
  }
  void BeginARead() { Invoke(1, false); }
  void AnswerTheRead(const std::string& value) { Answer(1, value); }

  bool witness() const { return explained_; }
  bool invariant() const { return !violated_; }
  bool undecided() const { return linearizability_.undecided(); }
  bool definition() const { return SomeOrderExplains(CellModel(), calls_); }

 private:
  static constexpr std::size_t kOperations = 8;
  struct Open {
    std::optional<std::size_t> call;  // an index into calls_
    bool writes = false;
    bool decided = false;
    std::size_t since = 0;  // entries that were decided when it was invoked
    ReadIndex::Entry entry;
  };

  std::uint64_t Draw(std::uint64_t below) { return stampede::Draw(seed_, ++draws_) % below; }

  void Invoke(std::uint16_t client, bool writes) {
    ReadIndex::Client& self = clients_[client];
    Open& open = open_[client];
    open = {calls_.size(), writes, false, values_.size() - 1, {}};
    const std::string value = std::to_string(Draw(3));
    open.entry = {1, client, self.client, ++self.requests, value};
    Call<CellModel> call;
    call.operation.function = open.writes ? Function::kWrite : Function::kRead;
    if (open.writes) call.operation.a = table_.Text(value);
    call.invoked = ++now_;
    calls_.push_back(call);
    Input<ReadIndex> input;
    input.event = stampede::Invoke<ReadIndex>{open.writes ? std::optional(value) : std::nullopt,
                                              OperationNumber(++numbers_[client])};
    Take(NodeId::Client(client), input, {});
  }

  void Decide(std::uint16_t client) {
    open_[client].decided = true;
    Decide(open_[client].entry);
  }
  void Decide(const ReadIndex::Entry& entry) {
    replicas_[0].log.push_back(entry);
    values_.push_back(entry.value);
    summaries_[0].last = summaries_[0].committed = replicas_[0].log.size();
    Take(NodeId::Replica(0), {{}, 0, Receive<ReadIndex>()}, {});
  }
  void DecideLost() {
    Decide(lost_.front());
    lost_.erase(lost_.begin());
  }

  void Answer(std::uint16_t client, const std::string& value) {
    Call<CellModel>& call = calls_[*open_[client].call];
    if (!open_[client].writes) {
      call.seen.value = value.empty() ? linearizability::ValueTable::kNil : table_.Text(value);
    }
    call.returned = ++now_;
    open_[client].call.reset();
    Effects<ReadIndex> effects;
    effects.Return(OperationNumber(numbers_[client]), value);
    Take(NodeId::Client(client), {{}, 0, Receive<ReadIndex>()}, effects);
  }

  // What the client had asked for may still be decided.
  void Restart(std::uint16_t client) {
    if (open_[client].writes && !open_[client].decided) lost_.push_back(open_[client].entry);
    open_[client].call.reset();
    clients_[client].client += 1 << 16;
    Input<ReadIndex> input;
    input.event = Boot<ReadIndex>{{}, 1};
    Take(NodeId::Client(client), input, {});
  }

  void Take(NodeId node, const Input<ReadIndex>& input, const Effects<ReadIndex>& effects) {
    const Observation<ReadIndex> seen{cluster_, ++step_,   Time(),     node, input,
                                      effects,  replicas_, summaries_, {},   ReplicaSet::First(1),
                                      clients_};
    if (node.is_client()) {
      ghost_.history.Learn(seen);
    } else {
      ghost_.decided.Learn(seen);
    }
    explained_ = explained_ && witness_.Explains(seen, ghost_);
    violated_ = violated_ || linearizability_.After(seen, ghost_).has_value();
  }

  const std::uint64_t seed_;
  const bool wrong_reads_;
  std::uint64_t draws_ = 0;
  std::uint64_t step_ = 0;
  std::size_t now_ = 0;
  const Cluster<ReadIndex> cluster_;
  std::vector<ReadIndex::Replica> replicas_ = std::vector<ReadIndex::Replica>(1);
  std::vector<ReplicaSummary> summaries_ = std::vector<ReplicaSummary>(1);
  std::vector<ReadIndex::Client> clients_ = {{{}, 0, 0}, {{}, 1, 0}, {{}, 2, 0}};
  std::vector<std::uint64_t> numbers_ = {0, 0, 0};
  std::vector<Open> open_ = std::vector<Open>(3);
  std::vector<ReadIndex::Entry> lost_;
  std::vector<std::string> values_ = {""};  // after each number of entries
  linearizability::ValueTable table_;
  std::vector<Call<CellModel>> calls_;
  GhostState<ReadIndex> ghost_;
  LogWitness<ReadIndex> witness_;
  Linearizability<ReadIndex> linearizability_;
  bool explained_ = true;
  bool violated_ = false;
};

constexpr std::uint64_t kHistories = 20'000;

// So no search begins where a protocol with a log answers its reads rightly.
TEST(LogWitness, ExplainsEveryReadOfAStateInItsInterval) {
  for (std::uint64_t seed = 1; seed <= kHistories; ++seed) {
    RandomHistory history(seed, false);
    while (history.Step()) {
    }
    ASSERT_TRUE(history.witness()) << seed;
    ASSERT_TRUE(history.invariant()) << seed;
  }
}

TEST(LogWitness, ExplainsOnlyWhatIsLinearizable) {
  int linearizable = 0;
  int explained = 0;
  for (std::uint64_t seed = 1; seed <= kHistories; ++seed) {
    RandomHistory history(seed, true);
    while (history.Step()) {
    }
    const bool definition = history.definition();
    linearizable += definition ? 1 : 0;
    explained += history.witness() ? 1 : 0;
    ASSERT_TRUE(definition || !history.witness()) << seed;
    ASSERT_EQ(history.invariant(), definition) << seed;
    ASSERT_FALSE(history.undecided()) << seed;
  }
  EXPECT_GT(linearizable, 1000);
  EXPECT_GT(explained, 1000);
  EXPECT_LT(linearizable, static_cast<int>(kHistories) - 1000);
}

class GivenUpTest : public testing::Test {
 protected:
  // From the first read on, the witness follows the states.
  GivenUpTest() {
    history_.BeginARead();
    history_.AnswerTheRead("");
  }

  RandomHistory history_{1, false};
};

TEST_F(GivenUpTest, TheWitnessExplainsAReadOfAWriteFromBeforeALongStall) {
  history_.GiveUp(50'000);
  history_.BeginARead();
  history_.AnswerTheRead(history_.DecideTheFirstWrite());
  EXPECT_TRUE(history_.witness());
}

TEST_F(GivenUpTest, TheSearchExplainsAReadOfAWriteThatTheWitnessHasForgotten) {
  history_.GiveUp(2);
  history_.Write(5'000);
  history_.GiveUp(3'000);
  history_.BeginARead();
  history_.AnswerTheRead(history_.DecideTheFirstWrite());
  EXPECT_FALSE(history_.witness());
  EXPECT_TRUE(history_.invariant());
}

TEST_F(GivenUpTest, ASlowReadIsStillChecked) {
  history_.BeginARead();
  history_.GiveUp(3'000);
  history_.AnswerTheRead("never written");
  EXPECT_FALSE(history_.invariant());
}

TEST_F(GivenUpTest, TheWitnessExplainsASlowRead) {
  history_.BeginARead();
  history_.Write(5'000);
  history_.GiveUp(3'000);
  history_.AnswerTheRead("");
  EXPECT_TRUE(history_.witness());
}

// A replica that drops what it executes cannot show which operation differs.
TEST(LogAgreement, NamesADifferenceInADroppedLog) {
  const Cluster<ReadIndex> cluster;
  std::vector<ReadIndex::Replica> replicas(2);
  std::vector<ReplicaSummary> summaries(2);
  const std::vector<ReadIndex::Client> clients(1);
  GhostState<ReadIndex> ghost;
  ghost.decided.Start(cluster);
  const Input<ReadIndex> input{{}, 0, Receive<ReadIndex>()};
  const Effects<ReadIndex> effects;
  const auto check = [&](std::uint16_t replica) {
    summaries[replica].last = summaries[replica].committed = 1;
    const Observation<ReadIndex> seen{
        cluster,  replica + 1u, Time(), NodeId::Replica(replica), input,  effects,
        replicas, summaries,    {},     ReplicaSet::First(2),     clients};
    ghost.decided.Learn(seen);
    return LogAgreement<ReadIndex>().After(seen, ghost);
  };
  replicas[0].log.push_back({1, 0, 0, 1, "decided"});
  EXPECT_FALSE(check(0).has_value());
  replicas[1].snapshot.last = 1;
  replicas[1].snapshot.chain = 5;
  const auto violation = check(1);
  ASSERT_TRUE(violation.has_value());
  EXPECT_EQ(violation->summary,
            "r1 executed other operations up to 1 than were decided, and has dropped them from its "
            "log");
}

TEST(LogAgreement, SeesAReplacedEntryBeforeOneThatTheSameStepDecides) {
  const Cluster<ReadIndex> cluster;
  std::vector<ReadIndex::Replica> replicas(2);
  std::vector<ReplicaSummary> summaries(2);
  const std::vector<ReadIndex::Client> clients(1);
  GhostState<ReadIndex> ghost;
  ghost.decided.Start(cluster);
  const Input<ReadIndex> input{{}, 0, Receive<ReadIndex>()};
  const Effects<ReadIndex> effects;
  const auto execute_all = [&](std::uint16_t replica) {
    summaries[replica].last = summaries[replica].committed = replicas[replica].log.size();
    const Observation<ReadIndex> seen{
        cluster,  replica + 1u, Time(), NodeId::Replica(replica), input,  effects,
        replicas, summaries,    {},     ReplicaSet::First(2),     clients};
    ghost.decided.Learn(seen);
    return LogAgreement<ReadIndex>().After(seen, ghost).value_or(Violation()).summary;
  };
  replicas[0].log.push_back({1, 0, 0, 1, "decided"});
  EXPECT_EQ(execute_all(0), "");
  replicas[1].log.push_back({2, 0, 0, 2, "another"});
  replicas[1].log.push_back({2, 0, 0, 3, "later"});
  EXPECT_EQ(execute_all(1), "r1 executed a different operation at log index 1 than r0");
}

}  // namespace
}  // namespace stampede
