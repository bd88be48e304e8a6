// A check that judged nothing is not green: what hunts count, and the ways in which a check was
// declared and never saw what it is about.
#include <cstdint>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/disk.h"
#include "stampede/core/parts/composed.h"
#include "stampede/core/text/json.h"
#include "stampede/invariants/election_safety.h"
#include "stampede/invariants/linearizability/linearizable_as.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/command.h"

namespace stampede::idle_checks {

using ::testing::HasSubstr;
using ::testing::Not;

// Each replica lights its lamp a while after its start.
struct Lamps {
  enum class Defect : std::uint8_t { kNone, kLastStaysDark };
  friend constexpr auto EnumNames(Defect) { return Names("none", "last-stays-dark"); }
  struct Unused {
    STAMPEDE_NO_FIELDS(Unused)
  };
  using Message = std::variant<Unused>;
  enum class Timer : std::uint8_t { kFlicker };
  friend constexpr auto EnumNames(Timer) { return Names("flicker"); }
  struct Replica {
    bool lit = false;
    STAMPEDE_FIELDS(Replica, lit)
  };
  using Context = StepContext<Lamps>;
  static void OnStart(const Context& context, Replica& self, const Boot<Lamps>&,
                      Effects<Lamps>& out) {
    self.lit =
        context.config.defect == Defect::kNone || context.self.index() + 1 < context.replicas;
    OnTimer(context, self, Timer::kFlicker, out);
  }
  static void OnTimer(const Context&, Replica&, Timer, Effects<Lamps>& out) {
    out.SetTimer(Timer::kFlicker, Milliseconds(7));
  }
  static void OnMessage(const Context&, Replica&, NodeId, const Unused&, Effects<Lamps>&) {}
  static ReplicaSummary Summarize(const stampede::Context<Lamps>&, const Replica&) {
    return {.serving = true};
  }
  static FaultBudget Budget(const Cluster<Lamps>&) { return {.crashes = 0, .restarts = true}; }

  struct LitWhenHealed {
    static constexpr InvariantInfo kInfo = {"lit", "after healing a running lamp is lit"};
    static constexpr Scope kScope = Scope::kReplicas;
    void Start(const Cluster<Lamps>&) {}
    bool Concerns(const Observation<Lamps>& seen, const auto&) const {
      return seen.healed && seen.connectivity->running().Contains(seen.node);
    }
    std::optional<Violation> After(const Observation<Lamps>& seen, const auto&) const {
      if (seen.replica().lit) return std::nullopt;
      return Violated(kInfo, seen, seen.node.ToString() + " is dark", {});
    }
  };
  using Invariants = InvariantSet<Lamps, LitWhenHealed>;
};

// Keepers have lamps, a chief, and a diary that each replaces and continues. A guest remembers
// nothing.
struct Keepers {
  static constexpr LayoutRole kLayout[] = {{.name = "keeper", .size = 3},
                                           {.name = "guest", .restarts = false, .wipes = true}};
  using Light = Part<Lamps, "light">;
  struct Config {
    Light::Config light;
    int chiefs = 1;
    bool audits = true;
    bool diary_is_short = false;
    STAMPEDE_FIELDS(Config, light, chiefs, audits, diary_is_short)
  };
  using Message = NoMessages;
  enum class Timer : std::uint8_t { kWrite };
  friend constexpr auto EnumNames(Timer) { return Names("write"); }
  struct Durable {
    DiskLog<std::uint64_t> diary;
    STAMPEDE_FIELDS(Durable, diary)
  };
  struct Keeper {
    Light::Member light;
    DiskLog<std::uint64_t> book;  // that of r2 begins otherwise
    STAMPEDE_FIELDS(Keeper, light, book)
  };
  struct Guest {
    STAMPEDE_NO_FIELDS(Guest)
  };
  using Replica = std::variant<Keeper, Guest>;
  using Context = StepContext<Keepers>;

  static Replica NewReplica(const stampede::Context<Keepers>& context) {
    return context.group().Is("guest") ? Replica(Guest()) : Replica(Keeper());
  }
  static void OnStart(const Context& context, Keeper& self, const Boot<Keepers>& boot,
                      Effects<Keepers>& out) {
    const DiskLog<std::uint64_t>& diary = boot.disk.diary;
    for (int page = 0; page < 40; ++page)
      self.book.Append(page == 0 && context.self.index() == 2 ? 1 : 0);
    if (boot.incarnation > 0 && diary.size() > 1)
      out.Assert(diary.At(1) == diary.At(diary.size()), "a diary is of one day");
    out.Assert(!context.config.diary_is_short || diary.size() != 1, "a diary has two entries");
    out.SetTimer(Timer::kWrite, Milliseconds(4));
  }
  static void OnTimer(const Context& context, Keeper&, Timer, Effects<Keepers>& out) {
    DiskLog<std::uint64_t> fresh;
    fresh.Append(context.entropy);
    context.entropy % 2 == 0 ? out.Set(&Durable::diary, fresh) : out.Write({fresh});
    out.Append(&Durable::diary, context.entropy);
    out.Sync({});
    out.SetTimer(Timer::kWrite, Milliseconds(4));
  }
  static void OnStart(const Context&, Guest&, const Boot<Keepers>& boot, Effects<Keepers>& out) {
    out.Assert(boot.disk.diary.empty(), "a guest comes back without its disk");
    out.Append(&Durable::diary, 1);
    out.Sync({});
    out.SetTimer(Timer::kWrite, Milliseconds(4));
  }
  static void OnTimer(const Context&, Guest&, Timer, Effects<Keepers>& out) {
    out.SetTimer(Timer::kWrite, Milliseconds(4));
  }
  static ReplicaSummary Summarize(const stampede::Context<Keepers>& context, const Replica&) {
    return {.term = 2, .serving = true, .leading = context.self.index() < context.config.chiefs};
  }
};
struct Lighthouse : Composed<Keepers, Keepers::Light> {};

// Counts its calls by itself.
struct Audit {
  static constexpr InvariantInfo kInfo = {"audit", "it finds nothing"};
  static constexpr Scope kScope = Scope::kAll;
  void Start(const Cluster<Lighthouse>&) {}
  bool Concerns(const Observation<Lighthouse>& seen, const auto&) const {
    return seen.cluster.config.audits && seen.node.index() < 2;
  }
  std::optional<Violation> After(const Observation<Lighthouse>&, const auto&) const {
    ++calls;
    return std::nullopt;
  }
  static inline std::uint64_t calls = 0;
};

// Clients give up every addition, and only read at the end: the sum may be that of any of them.
struct Sums {
  using Operation = std::uint64_t;  // what to add; 0: read
  using Result = std::uint64_t;
  struct Unused {
    STAMPEDE_NO_FIELDS(Unused)
  };
  using Message = std::variant<Unused>;
  struct Replica {
    STAMPEDE_NO_FIELDS(Replica)
  };
  struct Client {
    std::uint64_t sum = 0;
    STAMPEDE_FIELDS(Client, sum)
  };
  using Context = StepContext<Sums>;
  static void OnMessage(const Context&, Replica&, NodeId, const Unused&, Effects<Sums>&) {}
  static void OnInvoke(const Context& context, Client& self, const Invoke<Sums>& invoke,
                       Effects<Sums>& out) {
    if (invoke.operation == 0) return out.Return(self.sum);
    self.sum += context.entropy % 2 * invoke.operation;
    out.GiveUp();
  }
  static Operation DrawOperation(const Cluster<Sums>&, std::uint64_t key, std::uint16_t,
                                 std::uint64_t index) {
    return index > 40 ? 0 : Draw(key, index) >> 8;
  }
  struct Model {
    using State = std::uint64_t;
    using Operation = std::uint64_t;
    using Observation = std::uint64_t;
    State Initial() const { return 0; }
    std::optional<State> Step(State sum, const Operation& add, const Observation* seen) const {
      std::uint64_t work = sum;  // the model is slow
      for (std::uint64_t i = 0; i < 1'000; ++i) work = Draw(work, i);
      if (work == 0) return std::nullopt;
      if (add == 0 && seen != nullptr && *seen != sum) return std::nullopt;
      return sum + add;
    }
  };
};

}  // namespace stampede::idle_checks

template <>
struct stampede::InvariantsOf<stampede::idle_checks::Lighthouse> {
  using Type = InvariantSet<idle_checks::Lighthouse, ElectionSafety<idle_checks::Lighthouse>,
                            idle_checks::Audit>;
};
template <>
struct stampede::InvariantsOf<stampede::idle_checks::Sums> {
  using Type = InvariantSet<idle_checks::Sums,
                            LinearizableAs<idle_checks::Sums, idle_checks::Sums::Model, 10'000>>;
};

namespace stampede::idle_checks {

const ProtocolRegistry& Protocols() {
  static const auto& protocols = *[] {
    auto* registry = new ProtocolRegistry();
    registry->Add(NewProtocolDriver<Lighthouse>());
    registry->Add(NewProtocolDriver<Sums>());
    return registry;
  }();
  return protocols;
}

Result Hunt(const std::string& options, int runs = 300) {
  return Stampede("hunt --seed 1 --jobs 1 --runs " + std::to_string(runs) + " " + options,
                  Protocols());
}

MATCHER_P2(Says, code, text, "") {
  *result_listener << "exit code " << arg.code << "\n" << arg.out << arg.err;
  return arg.code == code && arg.out.find(text) != std::string::npos;
}

// The counts of a hunt in JSON, by "check: unit".
std::map<std::string, std::uint64_t> CountsIn(const Result& hunt) {
  const Json json = ParseJson(hunt.out)->at("hunt");
  std::map<std::string, std::uint64_t> counts;
  for (const Json& count : json.at("checks")) {
    counts[count.at("check").get<std::string>() + ": " + count.at("unit").get<std::string>()] =
        count.at("tally").at("times");
  }
  return counts;
}

TEST(IdleChecks, TheCountsAreThoseThatAnInvariantMakesItself) {
  const auto runs = (*Protocols().Find("lighthouse"))->Open({}).value();
  const auto worker = runs->NewWorker();
  Audit::calls = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) ASSERT_FALSE(worker->Run(seed).violation);
  std::map<std::string, std::uint64_t> of_audit;
  for (const CheckTally& count : worker->totals().checks) {
    if (count.check == "audit") of_audit[count.unit] = count.tally.times;
  }
  EXPECT_EQ(of_audit["calls"], Audit::calls);
  EXPECT_EQ(of_audit["nodes seen"], 2 * 20);
}

TEST(IdleChecks, AnOwnInvariantThatIsNeverAskedFailsTheHunt) {
  const Result hunt = Hunt("--set audits=false", 20);
  EXPECT_THAT(hunt, Says(5, "The check audit was never evaluated."));
  EXPECT_LT(hunt.out.find("never evaluated"), hunt.out.find("20 runs, "));
  EXPECT_THAT(hunt.out, Not(HasSubstr("Nothing found.")));
  EXPECT_THAT(Hunt("--set audits=false --disable audit", 20), Says(0, "Not checked: audit"));
}

TEST(IdleChecks, AnOwnInvariantMayBeAboutAFaultThatIsOff) {
  EXPECT_THAT(Hunt("--set audits=false --faults drop,partition,delay", 20),
              Says(0, "only under a fault that is switched off"));
}

TEST(IdleChecks, ShardsLeaveThatToTheMerge) {
  const std::string folder = NewFolder();
  for (const std::string shard : {"0", "1"}) {
    EXPECT_THAT(
        Hunt("--set audits=false --shard " + shard + "/2 --out " + folder + "/" + shard, 20),
        Says(0, "never evaluated"));
  }
  EXPECT_THAT(
      Stampede("merge " + folder + "/0 " + folder + "/1 --out " + folder + "/all", Protocols()),
      Says(5, "The check audit was never evaluated."));
}

TEST(IdleChecks, AShippedInvariantThatJudgedNothingIsNamed) {
  EXPECT_THAT(Hunt("--set chiefs=0", 20),
              Says(0, "The check election-safety had nothing to check"));
  const std::string hunt = "hunt raft --seed 1 --jobs 1 --runs 200 ";
  EXPECT_THAT(Stampede(hunt + "--replicas 1 --set members=1 --set group_operations=0"),
              Says(0, "log-agreement had nothing to check: no comparisons of two nodes"));
  EXPECT_THAT(Stampede(hunt + "--coverage"), Says(0, "log-agreement: comparisons of two nodes"));
}

TEST(IdleChecks, TheCountsDoNotDependOnTheJobs) {
  const std::string hunt = "hunt vsr --strategy failovers --seed 1 --runs 60 --format json --jobs ";
  const auto counts = CountsIn(Stampede(hunt + "1"));
  EXPECT_EQ(counts, CountsIn(Stampede(hunt + "2")));
  for (const char* name : {"linearizability: answers", "failover: failovers timed",
                           "leader-stays: leaders settled", "progress: runs judged to their end"}) {
    EXPECT_GT(counts.at(name), 0) << name;
  }
}

TEST(IdleChecks, AnInvariantOfAPartSeesThatTheRunHasHealed) {
  EXPECT_THAT(Hunt("--defect light.last-stays-dark --no-shrink"), Says(1, "VIOLATION light.lit"));
}

TEST(IdleChecks, APartDoesNotHideTheProtocolsOwnSummary) {
  EXPECT_THAT(Hunt("--set chiefs=2"), Says(1, "VIOLATION election-safety"));
}

// The assertions of Keepers hold the tears and the wipes to what is promised.
TEST(IdleChecks, EachRoleGetsItsFaultsAndNoOthers) {
  const Result hunt = Hunt("--format json");
  ASSERT_THAT(hunt, Says(0, "faults_by_role"));
  const Json faults = ParseJson(hunt.out)->at("hunt").at("faults_by_role");
  const auto times = [&](const char* name) { return faults.at(name).at("times").get<int>(); };
  EXPECT_GT(times("wipe of guest"), 0);
  EXPECT_EQ(times("wipe of guest"), times("restart of guest"));
  EXPECT_EQ(times("wipe of keeper"), 0);
  EXPECT_GT(times("tear of keeper"), 5);
}

TEST(IdleChecks, DisksThatNoRestartHasReadAreNamed) {
  EXPECT_THAT(Hunt("--faults drop"), Says(0, "No replica was restarted"));
  EXPECT_THAT(Hunt("").out, Not(HasSubstr("No replica was restarted")));
}

TEST(IdleChecks, ATornCrashSaysWhichWritesItKept) {
  // A crash between the two writes leaves such a diary too, and may be found first.
  std::string findings;
  for (int seed = 1; seed <= 10; ++seed) {
    findings += Stampede("hunt --jobs 1 --runs 300 --set diary_is_short=true --no-shrink --seed " +
                             std::to_string(seed) + " --whole",
                         Protocols())
                    .out;
  }
  EXPECT_THAT(findings, HasSubstr("the torn crash kept write 1 (own), and lost write 2 (own)"));
}

TEST(IdleChecks, AConditionComparesAllOfADiskLog) {
  const auto check = [](const std::string& condition) {
    const std::string file = NewFolder() + "/scenario.json";
    std::ofstream(file)
        << R"({"protocol": "lighthouse", "cluster": {"clients": 0}, "expect": "pass",
        "steps": [{"run": "1ms"}, {"check": ")"
        << condition << R"("}]})";
    return Stampede("run " + file, Protocols());
  };
  EXPECT_THAT(check("r0.book == r1.book and r0.book != r2.book"), Says(0, "as expected"));
  EXPECT_EQ(check("r0.book == r2.book").code, 1);
}

TEST(IdleChecks, ARunThatSettlesAtOnceStartsAllItsNodes) {
  const std::string file = NewFolder() + "/scenario.json";
  std::ofstream(file) << R"({"protocol": "lighthouse", "cluster": {"clients": 0}, "expect": "pass",
      "options": {"chiefs": 2}, "steps": [{"settle": true}]})";
  EXPECT_THAT(Stampede("run " + file, Protocols()), Says(1, "election-safety"));
}

TEST(IdleChecks, ALongSearchLeavesItsRunUndecided) {
  EXPECT_THAT(Stampede("hunt sums --seed 1 --jobs 1 --runs 1 --faults none --clients 1 --events 50 "
                       "--strategy swarm --step-timeout 50ms",
                       Protocols()),
              Says(4, "undecided"));
}

}  // namespace stampede::idle_checks
