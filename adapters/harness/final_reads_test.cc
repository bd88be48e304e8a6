// Hunts of a system that gossips its operations: final reads, and the saboteur on every workload.
#include "stampede/harness/final_reads.h"

#include <map>
#include <string>
#include <utility>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/parts/composed.h"
#include "stampede/harness/protocol.h"
#include "stampede/harness/test_system.h"
#include "stampede/replay/driver/typed_protocol_driver.h"

namespace stampede::harness::final_reads_test {

using ::testing::StartsWith;
using Kind = WorkloadKind;

enum class Flaw : std::uint8_t {
  kNone,
  kIsSlow,      // correct, but it takes longer than the liveness bound
  kHasABackup,  // correct: r2 serves no client
  kDropsOdd,
  kGossipsOnce,
  kAnswersBeforeSync,
  kHasNoFinalReads,  // its clients have none
};
// One instantiation of the simulator serves all cases.
WorkloadSpec chosen;
Flaw flaw = Flaw::kNone;

// The gateway of a part repeats requests. Elsewhere a repetition must show, for the saboteur.
bool skips_repeats = false;

// Each replica executes all changes that it knows in the order of their stamps.
struct Gossip {
  using Changes = std::map<std::pair<std::uint64_t, std::uint16_t>, harness::Operation>;
  struct News {
    Changes changes;
    STAMPEDE_FIELDS(News, changes)
  };
  struct Known {
    std::set<Changes::key_type> stamps;
    STAMPEDE_FIELDS(Known, stamps)
  };
  using Message = std::variant<Request, Reply, News, Known>;
  enum class Timer : std::uint8_t { kTick };
  friend constexpr auto EnumNames(Timer) { return Names("tick"); }
  struct Durable {
    Changes changes;
    std::map<std::uint16_t, std::uint64_t> latest;  // by client
    STAMPEDE_FIELDS(Durable, changes, latest)
  };
  using Replica = Durable;
  using Client = WorkloadClient;
  using Operation = harness::Operation;
  using Result = harness::Result;
  using Aim = AimOf<Gossip>;
  using Invariants = Checks<Gossip>;

  static WorkloadSpec Harness() { return chosen; }
  static Operation DrawOperation(const Cluster<Gossip>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index) {
    return DrawOperationOf(chosen.kind, key, cluster.clients, client, index);
  }
  static bool ReadsOnly(const Operation& operation) { return operation.ReadsOnly(); }
  static FaultBudget Budget(const Cluster<Gossip>&) { return {.crashes = 0, .restarts = true}; }
  static ReplicaSet CanProgress(const Cluster<Gossip>&, ReplicaSet, const Connectivity&) {
    return {};
  }

  struct Carrier {
    std::uint16_t client = 0;
    Request RequestOf(const harness::Client<Operation>& self) const {
      return {client, self.number, self.operation};
    }
    static std::optional<Heard<Result>> ReplyIn(const Message& message) {
      return HeardOf(std::get<Reply>(message).number, std::get<Reply>(message).result);
    }
    static Timer TimerOf(Wait) { return Timer::kTick; }
  };
  static void Step(const Context<Gossip>& context, Client& self, const Input<Gossip>& input,
                   Effects<Gossip>& out) {
    StepClient(flaw == Flaw::kHasNoFinalReads ? WorkloadSpec() : chosen,
               ClientSettings::InRounds(context.all_replicas(), Milliseconds(20), false),
               Carrier{context.self.index()}, context, self, input, out);
  }

  static void Step(const Context<Gossip>& context, Replica& self, const Input<Gossip>& input,
                   Effects<Gossip>& out) {
    const auto* receive = std::get_if<Receive<Gossip>>(&input.event);
    if (const auto* boot = std::get_if<Boot<Gossip>>(&input.event)) self = boot->disk;
    if (receive == nullptr) {
      if (!std::holds_alternative<Synced>(input.event)) Tick(context, self, out);
    } else if (const auto* request = std::get_if<Request>(&receive->message)) {
      Serve(context, self, *request, out);
    } else if (const auto* known = std::get_if<Known>(&receive->message)) {
      const bool one_by_one = flaw == Flaw::kIsSlow && !HasCells(chosen.kind);
      News news;
      for (const auto& change : self.changes) {
        if (known->stamps.contains(change.first)) continue;
        news.changes.insert(change);
        // No read can show a commit of an older offset.
        if (one_by_one && change.second.type != OperationType::kCommitOffsets) break;
      }
      if (!news.changes.empty()) out.Send(receive->from, news);
    } else {
      self.changes.merge(Changes(std::get<News>(receive->message).changes));
      Store(self, out);
    }
  }

  static void Tick(const Context<Gossip>& context, const Replica& self, Effects<Gossip>& out) {
    if (flaw == Flaw::kGossipsOnce || chosen.promise != Promise::kEventual) return;
    Known known;
    for (const auto& [stamp, change] : self.changes) known.stamps.insert(stamp);
    const bool is_slow = flaw == Flaw::kIsSlow;
    for (const NodeId other : context.all_replicas()) {
      const bool is_next = other.index() == (context.self.index() + 1) % context.replicas;
      if (is_next || (other != context.self && !is_slow)) out.Send(other, known);
    }
    out.SetTimer(Timer::kTick, is_slow ? Seconds(20) : Seconds(1));
  }
  static void Store(const Replica& self, Effects<Gossip>& out) {
    out.Write(self);
    if (flaw != Flaw::kAnswersBeforeSync) out.Sync(SyncToken());
  }

  static void Serve(const Context<Gossip>& context, Replica& self, const Request& request,
                    Effects<Gossip>& out) {
    const NodeId client = NodeId::Client(request.client);
    Operation operation = request.operation;
    const bool needs_r0 = chosen.promise != Promise::kEventual || operation.msg.has_value();
    if ((needs_r0 && context.self.index() > 0) ||
        (flaw == Flaw::kHasABackup && context.self.index() == 2))
      return out.Send(client, Reply{request.number, {Outcome::kTemporarilyUnavailable}});
    if (request.number <= self.latest[request.client]) return;
    self.latest[request.client] = request.number;

    SequentialSystem system{chosen.kind};
    for (const auto& [stamp, change] : self.changes) {
      if (change.type == OperationType::kDequeue) {
        std::erase(system.elements, change.value);
      } else if (!skips_repeats || std::ranges::count(system.elements, change.message) == 0) {
        system.Execute(change, 3);
      }
    }
    const Result result = system.Execute(operation, 3);
    // What was decided here must hold in any order.
    if (operation.type == OperationType::kDequeue) operation.value = result.value;
    if (operation.type == OperationType::kCas) operation.type = OperationType::kWrite;
    const bool is_odd = operation.Written().value_or(operation.delta.value_or(0)) % 2 == 1;
    if (!operation.ReadsOnly() && result.outcome == Outcome::kOk &&
        !(flaw == Flaw::kDropsOdd && is_odd)) {
      const std::uint64_t count = self.changes.empty() ? 0 : self.changes.rbegin()->first.first;
      const Changes::value_type change = {{count + 1, context.self.index()}, operation};
      self.changes.insert(change);
      for (const NodeId other : context.all_replicas()) {
        if (flaw == Flaw::kGossipsOnce && other != context.self) out.Send(other, News{{change}});
      }
    }
    Store(self, out);
    out.Send(client, Reply{request.number, result});
  }
};

// Each replica has Gossip as a part, and r0 passes the requests of clients on to it.
struct Gateway : WithWorkload<Gateway> {
  static constexpr WorkloadSpec kWorkload = {Kind::kBroadcast, Promise::kUnchecked};
  using Inner = Part<Gossip, "gossip">;
  using Message = std::variant<Request, Reply>;
  struct Replica {
    Inner::Member member;
    Inner::Sessions sessions;
    std::optional<Request> open;
    STAMPEDE_FIELDS(Replica, member, sessions, open)
  };

  static ReplicaSet Servers(const Context<Gateway>&) { return ReplicaSet::First(1); }
  static void OnMessage(const StepContext<Gateway>& context, Replica& self, NodeId,
                        const Request& request, Effects<Gateway>&) {
    if (self.open.has_value()) return;
    self.open = request;
    self.sessions.Ask(context.group(), request.operation);
  }
  static void OnAnswer(const StepContext<Gateway>&, Replica& self, const Inner::Answer& answer,
                       Effects<Gateway>& out) {
    out.Send(NodeId::Client(self.open->client), Reply{self.open->number, answer.result});
    self.open.reset();
  }
  static void OnGiveUp(const StepContext<Gateway>&, Replica& self, const Inner::Answer&,
                       Effects<Gateway>&) {
    self.open.reset();
  }
};
struct GossipAsPart : Composed<Gateway, Gateway::Inner> {};

struct Hunted {
  std::string violation;  // the first: "name: summary"
  std::uint64_t final_reads = 0;
  AnswerCounts answers;
};

template <class P = Gossip>
Hunted Hunt(const WorkloadSpec& workload, Flaw planted, std::uint64_t runs,
            Sabotage sabotage = Sabotage::kNone) {
  chosen = workload;
  flaw = planted;
  const RunChoices choices{.replicas = {3},
                           .clients = {2, 3},
                           .fault_events = planted == Flaw::kIsSlow ? 60u : 150u,
                           .strategy = Strategy::kSwarm,
                           .sabotage = sabotage};
  const TypedProtocolDriver<P> driver;
  const auto worker = driver.Open(choices).value()->NewWorker();
  Hunted hunted;
  for (std::uint64_t seed = 1; seed <= runs && hunted.violation.empty(); ++seed) {
    const RunOutcome outcome = worker->Run(seed);
    if (!outcome.violation.has_value()) continue;
    hunted.violation = outcome.violation->invariant + ": " + outcome.violation->summary;
    for (const std::string& detail : outcome.violation->details) hunted.violation += "\n" + detail;
  }
  for (const CheckTally& check : worker->totals().checks) {
    if (check.unit == kUnitOfFinalReads) hunted.final_reads = check.tally.times;
  }
  hunted.answers = worker->totals().answers;
  return hunted;
}

class EachEventualWorkload : public testing::TestWithParam<Kind> {
 protected:
  const WorkloadSpec workload_ = {GetParam(), Promise::kEventual};
};
INSTANTIATE_TEST_SUITE_P(Harness, EachEventualWorkload,
                         testing::Values(Kind::kRegister, Kind::kKv, Kind::kCounter, Kind::kSet,
                                         Kind::kBroadcast, Kind::kQueue, Kind::kKafka));

TEST_P(EachEventualWorkload, CorrectGossipPassesHoweverSlowItIs) {
  for (const Flaw kind : {Flaw::kNone, Flaw::kIsSlow, Flaw::kHasABackup}) {
    const Hunted hunted = Hunt(workload_, kind, kind == Flaw::kNone ? 25 : 3);
    EXPECT_EQ(hunted.violation, "");
    EXPECT_GT(hunted.final_reads, 0);
    EXPECT_EQ(hunted.answers.judged, hunted.answers.answered);
  }
}

TEST_P(EachEventualWorkload, WhatIsLostIsFound) {
  // Any write to a cell may win. A log shows a lost message as soon as its offset is given again.
  const char* name = GetParam() == Kind::kKafka ? "eventual-consistency" : "convergence";
  if (!HasCells(GetParam())) {
    EXPECT_THAT(Hunt(workload_, Flaw::kDropsOdd, 20).violation, StartsWith(name));
  }
  // One node can give out all elements of a queue.
  if (GetParam() != Kind::kQueue) {
    EXPECT_THAT(Hunt(workload_, Flaw::kGossipsOnce, 300).violation, StartsWith(name));
  }
}

TEST(FinalReads, NameWhatIsLost) {
  const std::string said = Hunt({Kind::kBroadcast}, Flaw::kAnswersBeforeSync, 300).violation;
  EXPECT_THAT(said, StartsWith("convergence: an acknowledged write was lost"));
  EXPECT_THAT(said, testing::ContainsRegex("r0 lacks [0-9]+: c.'s broadcast [0-9]+ was acknowl"));
}

// Two clients drain a queue that lacks an acknowledged element. r0 says that it is empty. r1 says
// so too, but not before round `first_reply`.
bool FindsLostElement(std::uint32_t first_reply) {
  const ReplicaSet servers = ReplicaSet::First(2);
  Judge judge;
  judge.Start({Kind::kQueue, Promise::kEventual}, Check::kConvergence);
  const Call call{NodeId::Client(0), OperationNumber(1)};
  judge.Invoke(call, {}, {.type = OperationType::kEnqueue, .value = 7});
  judge.Answer(call, {}, {});
  std::map<NodeId, FinalReads> clients = {{NodeId::Client(0), {}}, {NodeId::Client(1), {}}};
  for (Moment at; at.step < 100; ++at.step, at.now = at.now + Seconds(1)) {
    judge.Heal(at, {.bound = Seconds(30), .is_promised = true, .is_calm = true});
    for (auto& [client, reads] : clients) {
      if (reads.open.has_value()) {
        const bool replies = reads.open->node.index() == 0 || reads.rounds >= first_reply;
        reads.End(Kind::kQueue, servers, {replies ? Outcome::kEmpty : Outcome::kTimeout});
      } else {
        reads.Begin(Kind::kQueue, servers);
      }
      if (judge.Follow(client, at, reads).has_value()) return true;
    }
  }
  return false;
}

TEST(FinalReads, ADequeueExcusesALossOnlyIfItsNodeMayHaveServedIt) {
  EXPECT_TRUE(FindsLostElement(1)) << "the other client's dequeue is only under way";
  EXPECT_FALSE(FindsLostElement(6)) << "r1 was slow";
  EXPECT_TRUE(FindsLostElement(1'000)) << "r1 is down, or ignores clients";
}

// One node has acknowledged an element, and drops it at that time after healing. Its timeout is 1
// s.
bool FindsElementDroppedAt(Duration dropped) {
  const ReplicaSet servers = ReplicaSet::First(1);
  Judge judge;
  judge.Start({Kind::kSet, Promise::kEventual}, Check::kConvergence);
  const Call call{NodeId::Client(0), OperationNumber(1)};
  judge.Invoke(call, {}, {.type = OperationType::kAdd, .element = 7});
  judge.Answer(call, {}, {});
  FinalReads reads;
  for (Moment at; at.step < 200; ++at.step, at.now = at.now + Seconds(1)) {
    judge.Heal(
        at, {.bound = Seconds(128), .is_promised = true, .is_calm = true, .timeout = Seconds(1)});
    if (!judge.waits()) return false;
    Result held;
    held.elements.emplace();
    if (at.now < Time() + dropped) held.elements = {7};
    reads.open.has_value() ? reads.End(Kind::kSet, servers, held)
                           : reads.Begin(Kind::kSet, servers);
    if (judge.Follow(call.client, at, reads).has_value()) return true;
  }
  ADD_FAILURE() << "the judge waits for ever";
  return false;
}

TEST(FinalReads, CountOnlyOnceTheSystemHasSettled) {
  EXPECT_TRUE(FindsElementDroppedAt(Seconds(11)));
  EXPECT_FALSE(FindsElementDroppedAt(Seconds(1'000)));
}

TEST(FinalReads, AreCountedOnlyIfTheyHappen) {
  const Hunted hunted = Hunt({Kind::kBroadcast}, Flaw::kHasNoFinalReads, 3);
  EXPECT_EQ(hunted.violation, "");
  EXPECT_EQ(hunted.final_reads, 0);
}

TEST(FinalReads, OfAPartGetTheirTimeAndAreCounted) {
  skips_repeats = true;
  const Hunted correct = Hunt<GossipAsPart>({Kind::kBroadcast}, Flaw::kNone, 60);
  EXPECT_EQ(correct.violation, "");
  EXPECT_GT(correct.final_reads, 0);
  EXPECT_THAT(Hunt<GossipAsPart>({Kind::kBroadcast}, Flaw::kDropsOdd, 60).violation,
              StartsWith("gossip.convergence"));
  EXPECT_TRUE(stampede::internal::ChecksOf<GossipAsPart>::Type().Disable("gossip.convergence"));
  skips_repeats = false;
}

TEST(Checks, AreThoseOfThePromise) {
  const auto names = [](const WorkloadSpec& workload) {
    chosen = workload;
    std::string all;
    for (const InvariantInfo& info : Checks<Gossip>::List()) all += std::string(info.name) + " ";
    return all;
  };
  EXPECT_EQ(names({Kind::kKv}), "failed-operations linearizability assertions progress ");
  EXPECT_EQ(names({Kind::kKv, Promise::kCausal, true}), "consistency assertions progress ");
  EXPECT_EQ(names({Kind::kUniqueIds}), "unique-ids assertions progress ");
  EXPECT_EQ(names({Kind::kBroadcast}),
            "failed-operations eventual-consistency convergence assertions progress ");
  EXPECT_FALSE(Checks<Gossip>().IsChecked("linearizability"));
  EXPECT_FALSE(Checks<Gossip>().Disable("linearizability"));
  EXPECT_EQ(names({Kind::kBroadcast, Promise::kUnchecked}), "assertions progress ");
  EXPECT_TRUE(Checks<Gossip>::Judges().empty());
}

TEST(Saboteur, IsNoticedWhereverThePromiseAllows) {
  using enum Promise;
  // What each promise allows. The others must be noticed.
  const std::pair<WorkloadSpec, std::string> allowed[] = {
      {{Kind::kRegister}, ""},
      {{Kind::kKv}, ""},
      {{Kind::kKv, kSequential}, ""},
      {{Kind::kKv, kCausal}, ""},
      {{Kind::kKv, kReadYourWrites}, ""},
      {{Kind::kKv, kMonotonic}, ""},
      {{Kind::kCounter}, ""},
      {{Kind::kSet}, ""},
      {{Kind::kUniqueIds}, "wrong-operation twice"},
      {{Kind::kQueue}, ""},
      {{Kind::kKafka, kLinearizable}, ""},
      {{Kind::kLock}, "twice"},
      {{Kind::kRegister, kEventual}, "twice forgets stale"},
      {{Kind::kCounter, kEventual}, "stale"},
      {{Kind::kBroadcast}, "stale"},
      {{Kind::kQueue, kEventual}, ""},
      {{Kind::kKafka}, "stale"},
  };
  for (const auto& [workload, harmless] : allowed) {
    SCOPED_TRACE(std::string(EnumName(workload.kind)) + " " +
                 std::string(EnumName(workload.promise)));
    if (workload.promise != kEventual) {
      EXPECT_EQ(Hunt(workload, Flaw::kNone, 10).violation, "");
    }
    for (const Sabotage sabotage : kSabotages) {
      // Progress notices silence on any workload, but only at the end of its bound.
      if (sabotage == Sabotage::kSilent && workload.kind != Kind::kBroadcast) continue;
      if (harmless.find(EnumName(sabotage)) != std::string::npos) continue;
      EXPECT_NE(Hunt(workload, Flaw::kNone, 200, sabotage).violation, "") << EnumName(sabotage);
    }
  }
}

}  // namespace stampede::harness::final_reads_test
