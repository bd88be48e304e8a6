// Live objects under the World: their disk, timers and ends, and the tools that make a run again
// where they would copy a pure protocol.
#include "stampede/hosted/hosted.h"

#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <limits>
#include <stdexcept>
#include <string>

#include "stampede/hosted/heap.h"
#include "stampede/hosted/task.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/command.h"

namespace stampede {

// Does something else for each number that a client writes, and tells r1 of it.
class Scribe {
 public:
  static constexpr auto kMessages = Names("Begun", "Written");
  static constexpr auto kTimers = Names("short", "long");
  enum class Defect { kNone, kThrowsAsItStarts, kThrowsAsItEnds };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "throws-as-it-starts", "throws-as-it-ends");
  }
  enum Does : std::uint64_t { kSyncsNow = 1, kSyncs, kSetsTimers, kSyncsFiftyTimes };

  struct Seen {
    std::uint64_t records = 0;
    std::uint64_t synced = 0;
    std::uint64_t heard = 0;
    std::string timers;
    STAMPEDE_FIELDS(Seen, records, synced, heard, timers)
  };

  explicit Scribe(hosted::Env& env) : env_(env), file_(env.OpenFile("notes")) {
    if (env.IsPlanted(Defect::kThrowsAsItStarts)) throw std::runtime_error("no start");
  }
  ~Scribe() {
    env_.Send(1, "Written", "of one that is dead");
    if (env_.IsPlanted(Defect::kThrowsAsItEnds)) std::abort();
  }

  void OnMessage(const hosted::Message&) { ++seen_.heard; }
  void OnRequest(const hosted::Request& request, const hosted::Operation& operation) {
    const std::uint64_t value = operation.value_or(0);
    if (value == kSyncsNow) {
      file_.Append("a");
      env_.Send(1, "Begun", "");
      env_.SyncNow();
      env_.Send(1, "Written", "");
    } else if (value == kSyncs) {
      file_.Append("b");
      env_.Sync([this, request, value] {
        ++seen_.synced;
        env_.Answer(request, value);
      });
      env_.Send(1, "Begun", "");
    } else if (value == kSetsTimers) {
      const LocalTime set = env_.Now();
      for (const int after : {40, 30, 20}) {
        const auto timer = env_.SetTimer("long", Milliseconds(after), [this, set] {
          seen_.timers += std::to_string((env_.Now() - set).microseconds() / 1000) + " ";
        });
        if (after == 30) env_.CancelTimer(timer);
      }
      env_.SetTimer("short", Milliseconds(5), [this] { seen_.timers += "short "; });
    } else if (value == kSyncsFiftyTimes && env_.self() == 0) {
      for (int i = 0; i < 50; ++i) {
        env_.Post([this] {
          file_.Append("c");
          env_.SyncNow();
          env_.Send(1, "Written", "");
        });
      }
      env_.Post([this, request, value] { env_.Answer(request, value); });
    }
  }
  Seen State() {
    seen_.records = file_.last();
    return seen_;
  }

 private:
  hosted::Env& env_;
  hosted::File& file_;
  Seen seen_;
};

namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

const ProtocolRegistry& Protocols() {
  static const auto& protocols = *[] {
    auto* registry = new ProtocolRegistry();
    registry->Add(std::make_unique<TypedProtocolDriver<Hosted<Scribe>>>());
    return registry;
  }();
  return protocols;
}

// The scenario with these steps, behind `begins`.
std::string Scenario(const std::string& begins, const std::string& steps) {
  const std::string file = NewFolder() + "/scenario.json";
  std::ofstream(file) << R"({"protocol": "scribe", "cluster": {"replicas": 3, "clients": 1}, )"
                      << begins << R"(, "steps": [)" << steps << "]}";
  return file;
}
const std::string kByHand =
    R"("network": {"delivery": "manual"}, "timers": "manual", "expect": "pass")";

Result Play(const std::string& begins, const std::string& steps) {
  return Stampede("run " + Scenario(begins, steps), Protocols());
}

struct SendsJson {
  static constexpr auto kMessages = Names("Vote");
};
struct DecodesItsBytes : SendsJson {
  static std::string ShowMessage(std::string_view type, std::string_view bytes) {
    return bytes.starts_with('{') ? ""
                                  : std::string(type) + " in term " + std::to_string(bytes.at(0));
  }
};

TEST(Hosted, AMessageIsShownAsItsJsonOrByTheNodesDecoder) {
  using hosted::Bytes;
  using hosted::internal::Named;
  EXPECT_EQ(Show(Named<SendsJson, 0>{Bytes(R"({ "term": 3 })")}), R"(Vote{"term":3})");
  EXPECT_EQ(Show(Named<SendsJson, 0>{Bytes("{\x07")}), R"(Vote{"{\x07"})");
  EXPECT_EQ(Show(Named<DecodesItsBytes, 0>{Bytes("\x07")}), "Vote{Vote in term 7}");
  EXPECT_EQ(Show(Named<DecodesItsBytes, 0>{Bytes(R"({"a":1})")}), R"(Vote{"a":1})");
  EXPECT_THAT(Show(Named<DecodesItsBytes, 0>{Bytes("")}), HasSubstr("ShowMessage threw: "));
}

TEST(Hosted, WhatFollowsABlockingSyncLeavesWhenTheDiskIsDone) {
  const std::string crashes = R"({"invoke": 1, "client": "c0"}, {"deliver": "Ask c0->r0"},
                                 {"crash": "r0"}, )";
  const Result before = Play(kByHand, crashes + R"({"deliver": "Begun r0->r1"})");
  EXPECT_EQ(before.code, 0) << before.out << before.err;
  const Result behind = Play(kByHand, crashes + R"({"deliver": "Written r0->r1"})");
  EXPECT_NE(behind.code, 0);
  EXPECT_THAT(behind.out, HasSubstr("no Written"));
}

TEST(Hosted, AWriteThatEndsLaterHoldsBackNothingAndIsLostByACrash) {
  const std::string asks = R"({"invoke": 2, "client": "c0"}, {"deliver": "Ask c0->r0"}, )";
  const Result synced = Play(kByHand, asks + R"({"deliver": "Answer r0->c0"},
      {"crash": "r0"}, {"restart": "r0"}, {"check": "r0", "is": {"state": {"records": 1}}})");
  EXPECT_EQ(synced.code, 0) << synced.out << synced.err;
  const Result lost = Play(kByHand, asks + R"({"crash": "r0"}, {"deliver": "Begun r0->r1"},
      {"restart": "r0"}, {"check": "r0", "is": {"state": {"records": 0}}})");
  EXPECT_EQ(lost.code, 0) << lost.out << lost.err;
}

TEST(Hosted, ATimerThatIsFiredIsDue) {
  const std::string asks = R"({"invoke": 3, "client": "c0"}, {"deliver": "Ask c0->r0"}, )";
  const Result fired = Play(kByHand, asks + R"({"fire": "long r0"}, {"fire": "short r0"},
      {"fire": "long r0"}, {"check": "r0", "is": {"state": {"timers": "20 short 40 "}}})");
  EXPECT_EQ(fired.code, 0) << fired.out << fired.err;
}

// Each of them would take a sync of its own: a quarter of a second.
TEST(Hosted, OneSyncCoversWhatWasWrittenWhileTheDiskWasBusy) {
  const Result run = Play(R"("disk_latency": "5ms", "expect": "pass")",
                          R"({"invoke": 4, "client": "c0"}, {"run": "35ms"},
                            {"check": "r1", "is": {"state": {"heard": 50}}})");
  EXPECT_EQ(run.code, 0) << run.out << run.err;
}

TEST(Hosted, ACrashInAConstructorOrDestructorIsTheNodesFinding) {
  const std::string hunt =
      " hunt --runs 20 --seed 1 --jobs 1 --replicas 3 --strategy swarm --no-shrink --defect ";
  for (const std::string defect : {"throws-as-it-starts", "throws-as-it-ends"}) {
    const Result found = Stampede(hunt + defect, Protocols());
    EXPECT_EQ(found.code, 1) << found.out << found.err;
    EXPECT_THAT(found.out, AllOf(HasSubstr("VIOLATION crash"), HasSubstr("a step of r"),
                                 Not(HasSubstr("outside of the protocol's steps"))));
  }
  // In this run no node restarts: the objects end with it.
  const Result run = Play(R"("defect": "throws-as-it-ends", "expect": {"violation": "crash"})",
                          R"({"run": "5ms"})");
  EXPECT_EQ(run.code, 0) << run.out << run.err;
}

TEST(Hosted, TheDebuggerMakesTheRunAgainInPlaceOfACopy) {
  const std::string file = Scenario(R"("workload": {}, "expect": "pass")", R"({"run": "200ms"})");
  const std::string script = file + ".script";
  std::ofstream(script) << "goto 100\nstate r1\ngoto 99\ngoto 100\nstate r1\n";
  const Result debug = StampedeReading(script, "debug " + file, Protocols());
  EXPECT_EQ(debug.code, 0) << debug.out << debug.err;
  const std::size_t first = debug.out.find("heard");
  const std::size_t second = debug.out.find("heard", first + 1);
  ASSERT_NE(second, std::string::npos) << debug.out;
  EXPECT_EQ(debug.out.substr(first, 12), debug.out.substr(second, 12));
}

// Answers with a signed number.
class Negator {
 public:
  static constexpr auto kMessages = Names("Unused");
  using Operation = std::int32_t;
  using Result = std::int32_t;
  static Operation DrawOperation(std::uint64_t, std::uint16_t client, std::uint64_t) {
    return client;
  }

  explicit Negator(hosted::Env& env) : env_(env) {}
  void OnMessage(const hosted::Message&) {}
  void OnRequest(const hosted::Request& request, const Operation& operation) {
    env_.Answer(request, -operation);
  }

 private:
  hosted::Env& env_;
};

TEST(Hosted, AResultMayBeAnyInteger) {
  using P = Hosted<Negator>;
  const Cluster<P> cluster;
  const Context<P> context(cluster, NodeId::Replica(0));
  auto replica = NewReplica<P>(context);
  Effects<P> out;
  StepNode<P>(context, replica, {{}, 0, Boot<P>()}, out);
  using Asking = hosted::internal::Asking<Negator>;
  StepNode<P>(context, replica, {{}, 0, Receive<P>{NodeId::Client(0), Asking::Ask{1, 5}}}, out);
  ASSERT_EQ(out.failed_claim(), "");
  EXPECT_EQ(std::get<Asking::Answer>(out.message(out.items().back())).result, -5);
}

// Its handler is a task. That answers a request at once, but waits for 1 and throws for 2.
class TaskNegator : public Negator {
 public:
  using Negator::Negator;
  hosted::Task<> OnRequest(const hosted::Request& request, const Operation& operation) {
    if (operation == 1) co_await std::suspend_always();
    if (operation == 2) throw std::runtime_error("two");
    Negator::OnRequest(request, operation);
  }
};

// The failed claim of the step in which a TaskNegator gets the operation, or else its answer.
std::string AskTaskNegator(std::int32_t operation) {
  using P = Hosted<TaskNegator>;
  using Asking = hosted::internal::Asking<TaskNegator>;
  const Cluster<P> cluster;
  const Context<P> context(cluster, NodeId::Replica(0));
  auto replica = NewReplica<P>(context);
  Effects<P> out;
  StepNode<P>(context, replica, {{}, 0, Boot<P>()}, out);
  StepNode<P>(context, replica, {{}, 0, Receive<P>{NodeId::Client(0), Asking::Ask{1, operation}}},
              out);
  if (!out.failed_claim().empty()) return std::string(out.failed_claim());
  return std::to_string(std::get<Asking::Answer>(out.message(out.items().back())).result);
}

TEST(Hosted, AHandlerMayBeATaskUntilItWaits) {
  EXPECT_EQ(AskTaskNegator(5), "-5");
  EXPECT_THAT(AskTaskNegator(1), testing::HasSubstr("a handler never waits"));
  EXPECT_THROW(AskTaskNegator(2), std::runtime_error);
}

TEST(Hosted, AnAllocationThatCannotFitFails) {
  hosted::Heap heap;
  heap.Use();
  constexpr std::size_t kMost = std::numeric_limits<std::size_t>::max();
  EXPECT_EQ(hosted::Heap::HookCalloc(nullptr, kMost / 2 + 1, 2), nullptr);
  EXPECT_EQ(hosted::Heap::Allocate(kMost), nullptr);
}

}  // namespace
}  // namespace stampede
