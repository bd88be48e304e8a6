// Invariants and conditions that are one function, and the defaults of the contract in hunts.
#include "stampede/invariants/functions.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/parts/composed.h"
#include "stampede/harness/protocol.h"
#include "stampede/testing/gtest.h"

namespace stampede::functions_test {

using ::testing::Contains;
using ::testing::HasSubstr;

// r0 announces a value until each replica has it.
struct Announce {
  enum class Defect : std::uint8_t { kNone, kAnnouncesOnce, kSkipsTheLast, kWrongValue, kForgets };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "announces-once", "skips-the-last", "wrong-value", "forgets");
  }
  enum class Timer : std::uint8_t { kAgain };
  friend constexpr auto EnumNames(Timer) { return Names("again"); }
  struct Replica {
    int value = 0;
    STAMPEDE_FIELDS(Replica, value)
  };
  using Message = std::variant<Replica>;
  using Now = StepContext<Announce>;
  using Out = Effects<Announce>;

  static FaultBudget Budget(const Cluster<Announce>&) { return {.crashes = 0}; }
  static void OnStart(const Now& now, Replica&, const Boot<Announce>&, Out& out) {
    if (now.self.index() == 0) out.SetTimer(Timer::kAgain, Milliseconds(1));
  }
  static void OnTimer(const Now& now, Replica& self, Timer, Out& out) {
    const Defect defect = now.config.defect;
    if (defect == Defect::kForgets && now.now > LocalTime() + Milliseconds(600)) {
      self.value = 0;
      return;
    }
    for (const NodeId to :
         ReplicaSet::First(now.replicas - (defect == Defect::kSkipsTheLast ? 1u : 0u)))
      out.Send(to, Replica{defect == Defect::kWrongValue ? 8 : 7});
    if (defect != Defect::kAnnouncesOnce) out.SetTimer(Timer::kAgain, Milliseconds(50));
  }
  static void OnMessage(const Now&, Replica& self, NodeId, const Replica& told, Out&) {
    self = told;
  }

  static bool IsSevenOrNothing(const Observation<Announce>& seen) {
    return seen.replica().value % 7 == 0;
  }
  static std::string WhoLacksIt(const Observation<Announce>& seen) {
    for (const NodeId id : seen.up) {
      if (seen.replica(id).value == 0) return id.ToString() + " lacks the value";
    }
    return "";
  }
  // It has no Start, and relies on being new in each run.
  struct CountsSteps {
    static constexpr InvariantInfo kInfo = {"counts-steps", "it has seen only this run"};
    std::uint64_t steps = 0;
    std::optional<Violation> After(const Observation<Announce>& seen, const GhostState<Announce>&) {
      if (++steps <= seen.step) return std::nullopt;
      return Violated(kInfo, seen, "it remembers another run", {});
    }
  };
  using Invariants = InvariantSet<Announce, Always<"is-seven", IsSevenOrNothing>,
                                  Eventually<"all-know", WhoLacksIt, 5>, CountsSteps>;
};

struct Embeds {
  using Inner = Part<Announce, "news">;
  struct Config {
    Inner::Config news;
    STAMPEDE_FIELDS(Config, news)
  };
  using Message = NoMessages;
  struct Replica {
    Inner::Member news;
    STAMPEDE_FIELDS(Replica, news)
  };
};
struct WithPart : Composed<Embeds, Embeds::Inner> {};

template <class P>
Violation FoundWith(const std::string& defect) {
  const auto report = Hunt<P>({.runs = 200, .choices = {.defect = defect}, .shrink_for = {}});
  if (!report.ok() || report->findings.empty()) return {"", ShowHunt(report), {}, 0, {}, {}};
  return report->findings[0].outcome.violation.value();
}

TEST(InvariantFunctions, AcceptACorrectProtocol) {
  EXPECT_SURVIVES(Announce, {.runs = 200});
  EXPECT_SURVIVES(WithPart, {.runs = 200});
}

TEST(InvariantFunctions, AlwaysFailsUnderItsName) {
  EXPECT_EQ(FoundWith<Announce>("wrong-value").invariant, "is-seven");
}

TEST(InvariantFunctions, EventuallySaysWhatIsStillWaiting) {
  for (const char* defect : {"announces-once", "skips-the-last"}) {  // an idle run, and a busy one
    const Violation found = FoundWith<Announce>(defect);
    EXPECT_EQ(found.invariant, "all-know") << found.summary;
    EXPECT_THAT(found.details, Contains(HasSubstr("lacks the value")));
    EXPECT_EQ(FoundWith<WithPart>(std::string("news.") + defect).invariant, "news.all-know");
  }
}

TEST(InvariantFunctions, EventuallyMustStayTrue) {
  HuntOptions options{
      .runs = 50, .choices = {.defect = "forgets"}, .keep_going = true, .shrink_for = {}};
  options.choices.fault_events = 20;  // most runs heal long before r0 forgets
  options.choices.profile.faults.DrawOnly({});
  EXPECT_THAT(ShowHunt(Hunt<Announce>(options)), HasSubstr("does not stay true"));
}

// A client answers at once, and a timer sends the backlog later.
struct Outbox {
  struct Replica {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(Replica, number)
  };
  struct Client {
    std::uint64_t made = 0;
    std::uint64_t acknowledged = 0;
    STAMPEDE_FIELDS(Client, made, acknowledged)
  };
  struct Operation {
    STAMPEDE_NO_FIELDS(Operation)
  };
  using Result = bool;
  using Message = std::variant<Replica>;
  enum class Timer : std::uint8_t { kFlush };
  friend constexpr auto EnumNames(Timer) { return Names("flush"); }
  using Now = StepContext<Outbox>;
  using Out = Effects<Outbox>;

  static FaultBudget Budget(const Cluster<Outbox>&) {
    return {.crashes = 0, .restarts = false, .client_crashes = false};
  }
  static Duration Timeout(const Cluster<Outbox>&) { return Seconds(1); }
  static void OnInvoke(const Now&, Client& self, const Invoke<Outbox>&, Out& out) {
    if (self.made++ == self.acknowledged) out.SetTimer(Timer::kFlush, Milliseconds(20));
    out.Return(true);
  }
  static void OnTimer(const Now&, Client& self, Timer, Out& out) {
    if (self.made == self.acknowledged) return;
    out.Send(NodeId::Replica(0), Replica{self.acknowledged + 1});
    out.SetTimer(Timer::kFlush, Milliseconds(20));
  }
  static void OnMessage(const Now&, Client& self, NodeId, const Replica& echo, Out&) {
    self.acknowledged = std::max(self.acknowledged, echo.number);
  }
  static void OnMessage(const Now&, Replica&, NodeId from, const Replica& item, Out& out) {
    out.Send(from, item);
  }
  static bool IsDrained(const Observation<Outbox>& seen) {
    return std::ranges::all_of(seen.clients,
                               [](const Client& one) { return one.made == one.acknowledged; });
  }
  using Invariants = InvariantSet<Outbox, Eventually<"drained", IsDrained, 5000>>;
};

TEST(InvariantFunctions, EventuallyWaitsForTheTimersOfClients) {
  EXPECT_SURVIVES(Outbox, {.runs = 100});
}

TEST(InvariantFunctions, ASearchDoesNotClaimToCheckAnEventually) {
  const auto report = Explore(*NewProtocolDriver<Outbox>(), *NewExplorer<Outbox>(),
                              {.operations = 0, .budget = {.timer = 0}});
  EXPECT_THAT(report.value().bounds.checked, testing::ElementsAre("assertions"));
}

TEST(Contract, ListsTheMembersThatWereFound) {
  std::map<std::string, bool> found;
  for (const internal::ListedClass& listed : NewProtocolDriver<WithPart>()->members()) {
    for (const internal::ListedMember& member : listed.members)
      found[listed.title + ": " + std::string(member.name)] = member.is_found;
  }
  EXPECT_TRUE(found.at("part news: Budget"));
  EXPECT_FALSE(found.at("part news: Timeout"));
  // Composed has a Budget, but the user has written none.
  EXPECT_FALSE(found.at("protocol " + std::string(ProtocolName<WithPart>()) + ": Budget"));
}

struct CannotDraw {
  struct Replica {
    STAMPEDE_NO_FIELDS(Replica)
  };
  struct Client {
    STAMPEDE_NO_FIELDS(Client)
  };
  using Message = std::variant<Replica>;
  using Operation = int;
  using Result = int;
  static void Step(const Context<CannotDraw>&, auto&, const Input<CannotDraw>&,
                   Effects<CannotDraw>&) {}
};

TEST(Contract, ClientsWithoutOperationsCannotBeHunted) {
  static_assert(Protocol<CannotDraw> && !HuntedProtocol<CannotDraw>);
  EXPECT_THAT(ShowHunt(Hunt<CannotDraw>({.runs = 1})), HasSubstr("DrawOperation"));
}

// Each key has its own server. With this promise, final reads must go there too.
struct Sharded : harness::WithWorkload<Sharded> {
  static constexpr harness::WorkloadSpec kWorkload = {.kind = harness::WorkloadKind::kKv,
                                                      .promise = harness::Promise::kEventual,
                                                      .at_most_once = true};
  using Message = std::variant<harness::Request, harness::Reply>;
  struct Replica {
    std::map<std::string, std::int64_t> values;
    STAMPEDE_FIELDS(Replica, values)
  };
  static FaultBudget Budget(const Cluster<Sharded>&) { return {.crashes = 0, .restarts = false}; }
  static ReplicaSet Servers(const Context<Sharded>& context, const harness::Operation& operation) {
    ReplicaSet owner;
    owner.Add(
        NodeId::Replica(static_cast<std::uint16_t>(Fingerprint(operation.key) % context.replicas)));
    return owner;
  }
  static ReplicaSet CanProgress(const Cluster<Sharded>&, ReplicaSet, const Connectivity&) {
    return {};
  }
  static void OnMessage(const StepContext<Sharded>& context, Replica& self, NodeId from,
                        const harness::Request& request, Effects<Sharded>& out) {
    const harness::Operation& operation = request.operation;
    out.Assert(Servers(context, operation).Contains(context.self), "only the owner is asked");
    const std::string key = operation.key.value_or("");
    harness::Result result;
    if (operation.type != harness::OperationType::kWrite && !self.values.contains(key)) {
      result.outcome = harness::Outcome::kKeyDoesNotExist;
    } else if (operation.ReadsOnly()) {
      result.value = self.values[key];
    } else if (operation.from.has_value() && operation.from != self.values[key]) {
      result.outcome = harness::Outcome::kPreconditionFailed;
    } else {
      self.values[key] = operation.Written().value_or(0);
    }
    out.Send(from, harness::Reply{request.number, result});
  }
};

TEST(Contract, ClientsAskTheServersOfEachOperation) {
  EXPECT_SURVIVES(Sharded, {.runs = 200});
}

}  // namespace stampede::functions_test
