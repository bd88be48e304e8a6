// What default hunts of a pure protocol find only since they judge refusals, terms on disks, and
// fields that outlast a rollback. tests/nodes/external/test_exam.py has the cases for all ways in.
#include <cstdint>
#include <map>
#include <string>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/disk.h"
#include "stampede/harness/protocol.h"
#include "stampede/invariants/durable_term.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/testing/gtest.h"

namespace stampede::exam_test {

using harness::Outcome;

// r0 keeps a register, and from version 2 on a copy of it that reads use. It refuses some requests,
// and executes a copy of those. Each start of a replica begins a term, and tells the others.
struct Register : harness::WithWorkload<Register> {
  static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kRegister};
  static constexpr Versions kVersions = {.oldest = 1, .newest = 2, .rolls_back = true};
  enum class Defect : std::uint8_t { kNone, kExecutesAndRefuses, kTrustsOldCopy, kTellsFirst };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "executes-and-refuses", "trusts-old-copy", "tells-first");
  }
  using Invariants = harness::Checks<Register, DurableTerm<Register>>;

  struct Begun {
    STAMPEDE_NO_FIELDS(Begun)
  };
  using Message = std::variant<harness::Request, harness::Reply, Begun>;
  struct Durable {
    std::optional<std::int64_t> value;
    std::map<std::uint16_t, std::uint64_t> executed;  // by client
    std::uint64_t term = 0;
    std::optional<std::int64_t> copy;
    STAMPEDE_FIELDS(Durable, value, executed, term, copy)
    STAMPEDE_SINCE(2, copy)
  };
  using Replica = Durable;
  using Now = StepContext<Register>;
  using Out = Effects<Register>;

  static FaultBudget Budget(const Cluster<Register>&) { return {.crashes = 0, .restarts = true}; }
  static ReplicaSet CanProgress(const Cluster<Register>&, ReplicaSet, const Connectivity&) {
    return {};
  }
  static ReplicaSummary Summarize(const Context<Register>&, const Replica& self) {
    return {.term = self.term, .serving = true};
  }

  static void OnStart(const Now& now, Replica& self, const Boot<Register>& boot, Out& out) {
    self = boot.disk;
    if (now.config.defect != Defect::kTrustsOldCopy || !self.copy.has_value())
      self.copy = self.value;
    if (now.self.index() == 0) out.Send(NodeId::Replica(1), Begun{});
  }
  static void OnMessage(const Now& now, Replica& self, NodeId, const Begun&, Out& out) {
    if (now.self.index() != 1) return;
    if (now.config.defect == Defect::kTellsFirst) out.Send(NodeId::Replica(2), Begun{});
    out.Set(&Durable::term, ++self.term);
    out.Sync({});
    out.Send(NodeId::Replica(2), Begun{});
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const harness::Request& request,
                        Out& out) {
    const auto reply = [&](harness::Result result) {
      out.Send(from, harness::Reply{request.number, std::move(result)});
    };
    if (now.self.index() != 0) return reply({Outcome::kTemporarilyUnavailable});
    if (request.operation.ReadsOnly()) return reply({.value = self.copy});
    if (request.number <= self.executed[request.client]) return;
    const bool refuses = now.entropy % 3 == 0;
    if (!refuses || now.config.defect == Defect::kExecutesAndRefuses) {
      self.copy = self.value = request.operation.value;
      self.executed[request.client] = request.number;
      out.Batch([&] {
        out.Put(&Durable::executed, request.client, request.number);
        out.Set(&Durable::value, self.value);
        if (now.version > 1) out.Set(&Durable::copy, self.copy);
      });
      out.Sync({});
    }
    reply({refuses ? Outcome::kTemporarilyUnavailable : Outcome::kOk});
  }
};

std::string ViolatedBy(const std::string& defect, std::uint64_t runs) {
  const auto report = Hunt<Register>(
      {.runs = runs, .choices = {.defect = defect}, .shrink_for = std::chrono::milliseconds(0)});
  if (!report.ok()) return std::string(report.status().message());
  return report->findings.empty() ? "" : report->findings[0].outcome.violation->invariant;
}

TEST(PureProtocol, IsNotBlamedForACopyOfARequestThatItHasRefused) {
  EXPECT_EQ(ViolatedBy("none", 2'000), "");
}

TEST(PureProtocol, MayNotExecuteWhatItRefuses) {
  EXPECT_EQ(ViolatedBy("executes-and-refuses", 100), "failed-operations");
}

TEST(PureProtocol, FindsAnAddedFieldStaleAfterARollback) {
  EXPECT_EQ(ViolatedBy("trusts-old-copy", 2'000), "linearizability");
}

TEST(PureProtocol, MayNotRestartBelowATermInWhichItHasSent) {
  EXPECT_EQ(ViolatedBy("tells-first", 2'000), "durable-term");
}

// The schedule is also tried with three replicas, where r4 has no state that could be read.
TEST(PureProtocol, ShrinksToAClusterWithoutTheUpgradedReplica) {
  const auto protocol = NewProtocolDriver<Register>();
  const auto found = ParseScenario(R"({"version": 2, "protocol": "register",
      "defect": "tells-first", "cluster": {"replicas": 5, "clients": 1, "version": 1},
      "network": {"delivery": "manual"}, "timers": "manual", "steps": [
      {"upgrade": "r4", "version": 2}, {"crash": "r1", "in": "Begun#1 r0->r1", "effects": 1},
      {"deliver": "Begun r0->r1"}, {"restart": "r1"}], "expect": {"violation": "durable-term"}})",
                                   protocol->vocabulary());
  ASSERT_TRUE(found.ok()) << found.status();
  const auto schedule = protocol->Schedule(*found, [] { return false; });
  ASSERT_TRUE(schedule.has_value());
  EXPECT_EQ(schedule->replicas, 3);
  EXPECT_EQ(Disagreement(found->expect, protocol->RunScenario(*schedule, false, {}).value()), "");
}

}  // namespace stampede::exam_test
