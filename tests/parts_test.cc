// Layouts, parts, timers with values and keyed disks, as the command shows them.
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/disk.h"
#include "stampede/core/parts/composed.h"
#include "stampede/core/text/json.h"
#include "stampede/invariants/election_safety.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/command.h"

namespace stampede::parts_test {

using ::testing::HasSubstr;

// Sets and cancels timers at random, and keeps its own list of them.
struct Alarms {
  enum class Defect : std::uint8_t { kNone, kNeedsOrder, kTornPair };
  friend constexpr auto EnumNames(Defect) { return Names("none", "needs-order", "torn-pair"); }
  struct Config {
    Defect defect{};
    double share = 0.5;
    STAMPEDE_FIELDS(Config, defect, share)
  };
  struct Ring {
    int alarm = 0;
    STAMPEDE_FIELDS(Ring, alarm)
  };
  enum class Chore : std::uint8_t { kBeat };
  friend constexpr auto EnumNames(Chore) { return Names("beat"); }
  using Timer = std::variant<Ring, Chore>;
  using Message = NoMessages;
  struct Durable {
    SharedMap<int, int> rows;
    DiskLog<int> journal;
    STAMPEDE_FIELDS(Durable, rows, journal)
  };
  struct Replica {
    std::map<int, LocalTime> due;
    int beats = 0;
    double share = 0;
    STAMPEDE_FIELDS(Replica, due, beats, share)
  };
  using Context = StepContext<Alarms>;

  static FaultBudget Budget(const Cluster<Alarms>&) {
    return {.crashes = 0, .restarts = true, .clocks = {.drift_per_million = 0}};
  }
  static void OnStart(const Context& context, Replica& self, const Boot<Alarms>& boot,
                      Effects<Alarms>& out) {
    out.Assert(context.config.defect != Defect::kTornPair || boot.disk.rows.contains(0) ||
                   !boot.disk.rows.contains(1),
               "the second row comes after the first");
    self.share = context.config.share;
    if (boot.disk.journal.size() == 2) self.share = boot.disk.journal.At(2);
    for (const int alarm : {1, 2}) Set(context, self, alarm, Milliseconds(alarm), out);
    out.SetTimer(Chore::kBeat, Milliseconds(3));
    out.Put(&Durable::rows, 0, 0);
    out.Put(&Durable::rows, 1, 1);
  }
  static void OnTimer(const Context& context, Replica& self, Chore, Effects<Alarms>& out) {
    const int alarm = static_cast<int>(context.entropy % 12);
    if (context.entropy / 12 % 4 == 0) {
      self.due.erase(alarm);
      out.CancelTimer(Ring{alarm});
    } else {
      Set(context, self, alarm,
          Microseconds(static_cast<std::int64_t>(context.entropy / 48 % 30'000)), out);
    }
    if (++self.beats < 60) out.SetTimer(Chore::kBeat, Milliseconds(1));
  }
  static void OnTimer(const Context& context, Replica& self, const Ring& ring,
                      Effects<Alarms>& out) {
    const auto due = self.due.find(ring.alarm);
    out.Assert(due != self.due.end() && due->second <= context.now,
               "a timer rings once, and not early");
    self.due.erase(ring.alarm);
    out.Assert(
        context.config.defect != Defect::kNeedsOrder || ring.alarm != 7 || !self.due.contains(3),
        "3 rings before 7");
  }
  static std::string_view Pending(const stampede::Context<Alarms>&, const Replica& self) {
    return self.due.empty() ? "" : "ring";
  }
  static void Set(const Context& context, Replica& self, int alarm, Duration delay,
                  Effects<Alarms>& out) {
    self.due[alarm] = context.now + delay;
    out.SetTimer(Ring{alarm}, delay);
  }
};

// A part of a user's: r0 of each group hands out rising numbers, and tells the others.
struct Tickets {
  enum class Defect : std::uint8_t { kNone, kForgets, kTellsNobody, kIgnoresSessions };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "forgets", "tells-nobody", "ignores-sessions");
  }
  enum class Knob : std::uint8_t { kLeaps };
  friend constexpr auto EnumNames(Knob) { return Names("leaps"); }
  enum class Mark : std::uint8_t { kLeapt };
  friend constexpr auto EnumNames(Mark) { return Names("leapt"); }
  enum class Timer : std::uint8_t { kAgain };
  friend constexpr auto EnumNames(Timer) { return Names("again"); }
  struct Config {
    Defect defect{};
    int leap = 2;
    STAMPEDE_FIELDS(Config, defect, leap)
  };
  struct Want {
    OperationNumber number;
    STAMPEDE_FIELDS(Want, number)
  };
  struct Ticket {
    OperationNumber number;
    int ticket = 0;
    NodeId desk = {};
    STAMPEDE_FIELDS(Ticket, number, ticket, desk)
  };
  using Message = std::variant<Want, Ticket>;
  struct Replica {
    int latest = 0;
    std::optional<NodeId> served;
    NodeId first;
    STAMPEDE_FIELDS(Replica, latest, served, first)
  };
  using Durable = Replica;
  struct Client {
    std::optional<OperationNumber> open;
    STAMPEDE_FIELDS(Client, open)
  };
  using Operation = int;
  using Result = int;
  using Context = StepContext<Tickets>;

  static FaultBudget Budget(const Cluster<Tickets>&) { return {.crashes = 0, .restarts = true}; }
  static ReplicaSet CanProgress(const Cluster<Tickets>&, ReplicaSet members,
                                const Connectivity& links) {
    return Connected(members, members.size(), links);
  }
  static std::uint64_t StateDigest(const Replica& self) {
    return static_cast<std::uint64_t>(self.latest);
  }
  static void OnStart(const Context& context, Replica& self, const Boot<Tickets>& boot,
                      Effects<Tickets>& out) {
    if (context.config.defect != Defect::kForgets) self = boot.disk;
    if (context.self.index() == 0) out.SetTimer(Timer::kAgain, Milliseconds(20));
  }
  static void OnTimer(const Context& context, Replica& self, Timer, Effects<Tickets>& out) {
    for (const NodeId other : context.all_replicas()) {
      if (other != context.self && context.config.defect != Defect::kTellsNobody)
        out.Send(other, Ticket{{}, self.latest});
    }
    out.SetTimer(Timer::kAgain, Milliseconds(20));
  }
  static void OnMessage(const Context& context, Replica& self, NodeId from, const Want& want,
                        Effects<Tickets>& out) {
    // The last client is the session of the last replica.
    if (context.config.defect == Defect::kIgnoresSessions && from.index() + 1 == context.clients)
      return;
    self.served = from;
    if (context.IsOn(Knob::kLeaps)) out.Note(Mark::kLeapt);
    self.latest += context.IsOn(Knob::kLeaps) ? context.config.leap : 1;
    out.Log("{} gets {}", from, self.latest);
    out.Write(self);
    out.Sync({});
    out.Send(from, Ticket{want.number, self.latest});
  }
  static void OnMessage(const Context&, Replica& self, NodeId, const Ticket& ticket,
                        Effects<Tickets>&) {
    self.latest = std::max(self.latest, ticket.ticket);
  }
  static void OnInvoke(const Context& context, Client& self, const Invoke<Tickets>& invoke,
                       Effects<Tickets>& out) {
    self.open = invoke.number;
    OnTimer(context, self, Timer::kAgain, out);
  }
  static void OnTimer(const Context&, Client& self, Timer, Effects<Tickets>& out) {
    if (!self.open.has_value()) return;
    out.Send(NodeId::Replica(0), Want{*self.open});
    out.SetTimer(Timer::kAgain, Milliseconds(30));
  }
  static void OnMessage(const Context&, Client& self, NodeId, const Ticket& ticket,
                        Effects<Tickets>& out) {
    if (self.open != ticket.number) return;
    self.open.reset();
    out.Return(ticket.ticket);
  }

  // It would object at once if it saw two groups as one.
  struct Unique {
    static constexpr InvariantInfo kInfo = {"unique", "no ticket is given twice"};
    static constexpr Scope kScope = Scope::kAll;
    void Start(const Cluster<Tickets>&) { given.clear(); }
    template <class Seen>
    std::optional<Violation> After(const Seen& seen, const auto&) {
      for (const auto& item : seen.effects.items()) {
        if (item.kind != EffectKind::kReturn) continue;
        const int ticket = seen.effects.result(item);
        if (ticket > seen.disks[0].latest && seen.cluster.config.defect == Defect::kNone)
          return Violated(kInfo, seen, "a ticket is on no disk", {});
        if (!given.insert(ticket).second)
          return Violated(kInfo, seen, "r0 has given a ticket twice", {});
      }
      return std::nullopt;
    }
    std::set<int> given;
  };
  using Invariants = InvariantSet<Tickets, Unique>;
};

// A clerk gets tickets for clients from two offices. Each office also asks itself for one.
struct Offices {
  static constexpr LayoutRole kLayout[] = {{.name = "clerk"},
                                           {.name = "office", .size = {2, 3}, .zone = "east"},
                                           {.name = "office", .size = {1, 2}, .zone = "west"}};
  using Desk = Part<Tickets, "desk">;
  struct Config {
    Desk::Config desk;
    std::string defect_in;
    STAMPEDE_FIELDS(Config, desk, defect_in)
  };
  enum class Mark : std::uint8_t { kOwnTicket, kSeenThird };
  friend constexpr auto EnumNames(Mark) { return Names("own ticket", "third seen"); }
  struct Want {  // as the part calls one of its own
    OperationNumber number;
    int office = 0;
    STAMPEDE_FIELDS(Want, number, office)
  };
  struct Got {
    OperationNumber number;
    int ticket = 0;
    STAMPEDE_FIELDS(Got, number, ticket)
  };
  using Message = std::variant<Want, Got>;
  enum class Timer : std::uint8_t { kPatience };
  friend constexpr auto EnumNames(Timer) { return Names("patience"); }
  struct Clerk {
    Desk::Sessions offices;
    std::map<int, std::pair<NodeId, OperationNumber>> errands;
    int count = 0;
    STAMPEDE_FIELDS(Clerk, offices, errands, count)
  };
  struct Officer {
    Desk::Member desk;
    Desk::Sessions own;
    STAMPEDE_FIELDS(Officer, desk, own)
  };
  using Replica = std::variant<Clerk, Officer>;
  struct Client {
    std::optional<OperationNumber> open;
    STAMPEDE_FIELDS(Client, open)
  };
  using Operation = int;
  using Result = int;
  using Context = StepContext<Offices>;

  static Replica NewReplica(const stampede::Context<Offices>& context) {
    return context.group().Is("clerk") ? Replica(Clerk()) : Replica(Officer());
  }
  static int DrawOperation(const Cluster<Offices>&, std::uint64_t key, std::uint16_t,
                           std::uint64_t index) {
    return static_cast<int>(Draw(key, index) % 2);
  }
  static void OnStart(const Context& context, Officer& self, const Boot<Offices>&,
                      Effects<Offices>&) {
    self.own.Ask(context.group(), 0);
  }
  static void OnAnswer(const Context& context, Officer&, const Desk::Answer& answer,
                       Effects<Offices>& out) {
    out.Assert(answer.group.Contains(context.self), "an answer names its group");
    out.Note(Mark::kOwnTicket);
  }
  static void AfterPart(const Context&, Officer&, const Desk::Member& desk, Effects<Offices>& out) {
    if (desk->latest >= 3) out.Note(Mark::kSeenThird);
  }
  static void OnMessage(const Context& context, Clerk& self, NodeId from, const Want& want,
                        Effects<Offices>&) {
    self.errands[++self.count] = {from, want.number};
    self.offices.Ask(context.group("office", static_cast<std::size_t>(want.office)), self.count);
  }
  static void OnAnswer(const Context&, Clerk& self, const Desk::Answer& answer,
                       Effects<Offices>& out) {
    const auto [client, number] = self.errands.extract(answer.operation).mapped();
    out.Send(client, Got{number, answer.result});
  }
  static void OnInvoke(const Context& context, Client& self, const Invoke<Offices>& invoke,
                       Effects<Offices>& out) {
    self.open = invoke.number;
    out.Send(context.group("clerk").replica(0), Want{invoke.number, invoke.operation});
    out.SetTimer(Timer::kPatience, Milliseconds(200));
  }
  static void OnMessage(const Context&, Client& self, NodeId, const Got& got,
                        Effects<Offices>& out) {
    if (self.open != got.number) return;
    self.open.reset();
    out.CancelTimer(Timer::kPatience);
    out.Return(got.ticket);
  }
  static void OnTimer(const Context&, Client& self, Timer, Effects<Offices>& out) {
    self.open.reset();
    out.GiveUp();
  }
};
struct Town : Composed<Offices, Offices::Desk> {};

// Each group agrees on its own number, and has a leader of the same term.
struct Villages {
  static constexpr LayoutRole kLayout[] = {
      {.name = "vault", .restarts = false},
      {.name = "cache", .size = 2, .crashes = 2, .wipes = true, .zone = "east"},
      {.name = "village", .size = {3, 5}, .zone = "east"},
      {.name = "village", .size = {3, 5}, .zone = "west"}};
  enum class Defect : std::uint8_t { kNone, kOneDiffers, kTwoLead };
  friend constexpr auto EnumNames(Defect) { return Names("none", "one-differs", "two-lead"); }
  enum class Timer : std::uint8_t { kTick };
  friend constexpr auto EnumNames(Timer) { return Names("tick"); }
  using Message = NoMessages;
  struct Replica {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(Replica, number)
  };
  static void OnStart(const StepContext<Villages>& context, Replica& self, const Boot<Villages>&,
                      Effects<Villages>& out) {
    const bool differs = context.config.defect == Defect::kOneDiffers &&
                         context.self == context.group("village", 1).replica(2);
    self.number = context.group().number + (differs ? 1u : 0u);
    out.SetTimer(Timer::kTick, Milliseconds(5));
  }
  static void OnTimer(const StepContext<Villages>&, Replica&, Timer, Effects<Villages>& out) {
    out.SetTimer(Timer::kTick, Milliseconds(5));
  }
  static ReplicaSummary Summarize(const Context<Villages>& context, const Replica&) {
    const int leaders = context.config.defect == Defect::kTwoLead ? 2 : 1;
    return {.term = 1, .serving = true, .leading = context.group().PlaceOf(context.self) < leaders};
  }
  static std::uint64_t StateDigest(const Replica& self) { return self.number; }
  using Invariants = InvariantSet<Villages, ElectionSafety<Villages>>;
};

const ProtocolRegistry& Built() {
  static const auto& protocols = *[] {
    auto* registry = new ProtocolRegistry();
    registry->Add(NewProtocolDriver<Town>());
    registry->Add(NewProtocolDriver<Alarms>());
    registry->Add(NewProtocolDriver<Villages>());
    return registry;
  }();
  return protocols;
}

Result HuntBuilt(const std::string& options) {
  const std::string runs = options.find("--runs") == std::string::npos ? " --runs 600" : "";
  return Stampede("hunt --seed 1 --jobs 1 " + options + runs, Built());
}
Result RunSteps(const std::string& head, const std::string& steps,
                const std::string& command = "run") {
  const std::string file = NewFolder() + "/scenario.json";
  std::ofstream(file) << "{" << head << R"(, "expect": "pass", "steps": [)" << steps << "]}";
  return Stampede(command + " " + file, Built());
}

MATCHER_P2(Ends, code, text, "") {
  *result_listener << "exit code " << arg.code << "\n" << arg.out << arg.err;
  return arg.code == code && (arg.out + arg.err).find(text) != std::string::npos;
}

// Hunts, and then runs and replays all that the finding has left.
void ExpectKeptFinding(const std::string& options, const std::string& says) {
  const std::string folder = NewFolder();
  EXPECT_THAT(HuntBuilt(options + " --out " + folder), Ends(1, says));
  int files = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    const std::string path = entry.path();
    if (path.ends_with(".trace.jsonl")) {
      EXPECT_THAT(Stampede("replay " + path, Built()), Ends(1, "VIOLATION")) << path;
      ++files;
    } else if (path.ends_with("story.json")) {
      EXPECT_THAT(Stampede("run " + path, Built()), Ends(0, "as expected")) << path;
      ++files;
    }
  }
  EXPECT_GE(files, 2);
}

// --- Timers with values, keyed records, double ---------------------------------------------------

TEST(TimerValues, EachRingsOnceAndNotEarly) {
  EXPECT_THAT(HuntBuilt("--protocol alarms"), Ends(0, "Nothing found"));
  ExpectKeptFinding("--protocol alarms --defect needs-order", "3 rings before 7");
}

TEST(TimerValues, AScenarioFiresOneByItsValue) {
  const std::string head =
      R"("protocol": "alarms", "cluster": {"clients": 0}, "timers": "manual", "options": {"share": 0.25})";
  const std::string jump = R"({"run": "3ms"}, )";
  EXPECT_THAT(
      RunSteps(
          head,
          jump +
              R"({"fire": "Ring{alarm 2} r0"}, {"check": "r0.due contains 1 and r0.due.size == 1"},
      {"fire": "Ring r1"}, {"check": "r1.due contains 2 and r1.share < 0.3 and r1.share == 0.25"})"),
      Ends(0, "as expected"));
  EXPECT_THAT(RunSteps(head, jump + R"({"fire": "Ring{alarm 5} r0"})"), Ends(1, "{alarm 1}"));
  EXPECT_THAT(HuntBuilt("--protocol alarms --set share=half"), Ends(2, "a number such as 0.25"));
}

TEST(KeyedRecords, ATornCrashKeepsALaterRowWithoutAnEarlierOne) {
  ExpectKeptFinding("--protocol alarms --defect torn-pair", "its last write is torn");
}

TEST(KeyedRecords, AScenarioGivesALogAsAList) {
  EXPECT_THAT(RunSteps(R"("protocol": "alarms", "cluster": {"clients": 0},
                          "disks": {"r1": {"journal": [4, 9]}})",
                       R"({"run": "1ms"}, {"check": "r1.share == 9 and r0.share == 0.5"})"),
              Ends(0, "as expected"));
}

// --- Parts ---------------------------------------------------------------------------------------

TEST(Parts, BringTheirNamesAlong) {
  const auto list = [](const std::string& what) { return Stampede("list " + what, Built()); };
  EXPECT_THAT(list("words"), Ends(0, "Want, Got, desk.Want, desk.Ticket"));
  EXPECT_THAT(list("words"), Ends(0, "patience, desk.again"));
  EXPECT_THAT(list("words"), Ends(0, "clerk, office0 of 2..3 in east"));
  EXPECT_THAT(list("invariants"), Ends(0, "desk.unique"));
  EXPECT_THAT(list("defects"), Ends(0, "desk.forgets"));
  EXPECT_THAT(list("knobs"), Ends(0, "desk.leaps"));
  EXPECT_THAT(list("settings"), Ends(0, "desk.leap=2"));
}

void ExpectNoLeakBetweenRuns(const ProtocolDriver& protocol, const RunChoices& choices = {}) {
  const auto runs = protocol.Open(choices).value();
  const auto reused = runs->NewWorker();
  for (std::uint64_t run = 0; run < 12 * kStrategyCount; ++run) {
    const auto strategy = static_cast<Strategy>(run / 2 % kStrategyCount);
    const std::uint64_t seed = SeedNaming(strategy, Mix(run, 1));
    const auto fresh = runs->NewWorker();
    ASSERT_EQ(reused->Run(seed), fresh->Run(seed)) << EnumName(strategy) << " " << seed;
    ASSERT_EQ(reused->StateFingerprint(), fresh->StateFingerprint()) << seed;
  }
}

TEST(Workers, MakeTheSameRunsWhetherReusedOrNew) {
  const ProtocolRegistry shipped = ShippedProtocols();
  for (const char* name : {"vsr", "raft", "abd"}) ExpectNoLeakBetweenRuns(**shipped.Find(name));
  for (const char* name : {"villages", "town"}) ExpectNoLeakBetweenRuns(**Built().Find(name));
}

// A violation ends a run midway, with faults in force and operations open.
TEST(Workers, MakeTheSameRunsAfterAViolation) {
  const ProtocolRegistry shipped = ShippedProtocols();
  for (const Sabotage sabotage : kSabotages)
    ExpectNoLeakBetweenRuns(**shipped.Find("vsr"), {.sabotage = sabotage});
  ExpectNoLeakBetweenRuns(**Built().Find("town"), {.defect = "desk.forgets"});
}

TEST(Parts, PassWithoutADefectAndReachTheirMarks) {
  EXPECT_THAT(HuntBuilt("--runs 3000 --coverage"), Ends(0, "3 of 3 marks"));
}

TEST(Parts, AreCheckedInEachGroup) {
  for (const std::string group : {"office0", "office1"}) {
    ExpectKeptFinding("--defect desk.forgets --set defect_in=" + group,
                      "VIOLATION desk.unique\n  " + group + ".r0 has given a ticket twice");
  }
  EXPECT_THAT(HuntBuilt("--defect desk.tells-nobody --set defect_in=office0"),
              Ends(1, "VIOLATION convergence"));
  EXPECT_THAT(HuntBuilt("--defect desk.tells-nobody --set defect_in=office1 --groups office1=1"),
              Ends(0, "Nothing found"));
  EXPECT_THAT(HuntBuilt("--defect desk.forgets --disable desk.unique --disable convergence"),
              Ends(0, "Nothing found"));
}

TEST(Parts, RefuseWhatWouldPlantOrSetNothing) {
  EXPECT_THAT(HuntBuilt("--defect desk.forgets --set defect_in=clerk"),
              Ends(2, "no group 'clerk' runs a part"));
  EXPECT_THAT(HuntBuilt("--defect forgets"), Ends(2, "desk.forgets"));
  EXPECT_THAT(HuntBuilt("--set desk.laep=3"), Ends(2, "did you mean 'leap'"));
  EXPECT_THAT(HuntBuilt("--disable desk.uniq"), Ends(2, "desk.unique"));
  EXPECT_THAT(HuntBuilt("--groups office0=7"), Ends(2, "office0 has 2..3 replicas, not 7"));
  EXPECT_THAT(HuntBuilt("--replicas 3"), Ends(2, "do not fit the layout"));
}

TEST(Parts, ScenariosUseTheNamesOfTheLayout) {
  const std::string head =
      R"("protocol": "town", "knobs": ["desk.leaps"], "options": {"desk": {"leap": 10}},
      "cluster": {"groups": {"office0": 3, "office1": 2}})";
  const std::string steps =
      R"({"run": "5ms"}, {"partition": [["east"], ["clerk", "office1", "c0"]]},
      {"invoke": 1, "answers": 30}, {"until": "received desk.Ticket office1.r0->clerk"},
      {"check": "office1.r0.desk.latest == 30 and r4.desk.latest == 30 and clerk.count == 1"},
      {"run": "5ms"}, {"invoke": 0}, {"never": "received desk.Want clerk->office0.r0", "for": "50ms"}, {"run": "60ms"})";
  EXPECT_THAT(RunSteps(head, steps), Ends(0, "as expected"));
  EXPECT_THAT(RunSteps(head, steps, "run --verbose"), Ends(0, "as expected"));
  EXPECT_THAT(RunSteps(head, R"({"crash": "office1.r2"})"), Ends(2, "office1 of 2"));
  EXPECT_THAT(Stampede("replay 5 --groups office=2 --state office1.r0 --until 60", Built()),
              Ends(0, "| desk: "));
}

TEST(Parts, ConditionsSeeTheNodesOfTheRun) {
  const std::string head =
      R"("protocol": "town", "cluster": {"groups": {"office0": 3, "office1": 2}})";
  const std::string start = R"({"run": "5ms"}, {"invoke": 1}, )";
  EXPECT_THAT(RunSteps(head, start + R"(
      {"until": "received desk.Ticket office1.r0->clerk with ticket == 3 with desk == office1.r0"},
      {"check": "office1.r0.desk.served == r0 and office1.r1.desk.first == office1.r0"},
      {"until": "all.desk.latest == 3"})"),
              Ends(0, "as expected"));
  EXPECT_THAT(
      RunSteps(head, start + R"({"never": "received desk.Ticket with ticket == 3", "for": "50ms"},
      {"run": "60ms"})"),
      Ends(1, "office1.r0: "));
}

TEST(Parts, ASessionOfAReplicaMustBeAnswered) {
  EXPECT_THAT(HuntBuilt("--defect desk.ignores-sessions"),
              Ends(1, "still has to get an answer to what its session asked"));
}

struct WipedOffices {
  static constexpr LayoutRole kLayout[] = {{.name = "office", .size = 3, .wipes = true}};
  using Desk = Part<Tickets, "desk">;
  struct Config {
    Desk::Config desk;
    STAMPEDE_FIELDS(Config, desk)
  };
  struct Replica {
    Desk::Member desk;
    STAMPEDE_FIELDS(Replica, desk)
  };
  using Message = NoMessages;
};
struct WipedTown : Composed<WipedOffices, WipedOffices::Desk> {};

TEST(Parts, RefuseARoleWithFaultsThatThePartWouldNeverGet) {
  Cluster<WipedTown> cluster;
  cluster.replicas = 3;
  EXPECT_THAT(std::string(ValidateCluster(cluster).message()),
              HasSubstr("wipes, and the part's budget does not"));
}

// --- Layouts -------------------------------------------------------------------------------------

TEST(Layouts, LeadersAndConvergenceAreThoseOfAGroup) {
  EXPECT_THAT(HuntBuilt("--protocol villages"), Ends(0, "Nothing found"));
  EXPECT_THAT(HuntBuilt("--protocol villages --defect one-differs --runs 20"),
              Ends(1, "VIOLATION convergence"));
  EXPECT_THAT(HuntBuilt("--protocol villages --defect two-lead"),
              Ends(1, "VIOLATION election-safety"));
}

TEST(LayoutsDeathTest, AMisspeltRoleOrAMissingPlaceIsNoAnswer) {
  const ClusterLayout layout(Villages::kLayout, {}, 9);
  EXPECT_FALSE(layout[0].Is("cache"));
  EXPECT_DEATH(layout[0].Is("cahce"), "the layout has the role");
  EXPECT_DEATH(layout[1].replica(2), "a group has the replica");
}

// What the scenarios of many runs say that happened.
TEST(Layouts, FaultsStayWithinEachBudgetAndUseItUp) {
  const auto runs = (*Built().Find("villages"))->Open({});
  ASSERT_TRUE(runs.ok());
  std::set<std::string> seen;
  for (std::uint64_t plain = 1; plain <= 600; ++plain) {
    // Few runs of a default hunt are long enough to use a budget up. Plain seeds are the swarm's.
    const std::uint64_t seed = plain % 4 == 0 ? plain : PortfolioSeed(Mix(plain, 1));
    scenario::Scenario run;
    RunOutputs outputs;
    outputs.scenario = &run;
    (*runs)->Record(seed, outputs);
    const ClusterLayout layout(Villages::kLayout, run.groups, run.replicas);
    std::map<int, int> gone;
    std::map<std::int64_t, ReplicaSet> down_for;
    for (const scenario::Step& step : run.steps) {
      const auto* crash = std::get_if<scenario::Crash>(&step.action);
      if (crash == nullptr) continue;
      const ReplicaGroup group = layout.GroupOf(crash->node);
      EXPECT_FALSE(group.Is("vault"));
      EXPECT_TRUE(crash->loss != DiskLoss::kEverything || group.Is("cache"));
      if (crash->loss == DiskLoss::kEverything) seen.insert("wipe");
      if (crash->span.has_value()) down_for[crash->span->microseconds()].Add(crash->node);
      if (crash->span.has_value()) continue;
      EXPECT_LE(++gone[group.number], group.Is("cache") ? 2 : (group.size - 1) / 2);
      if (gone[group.number] == 2) seen.insert("two of " + group.name());
    }
    for (const auto& [span, nodes] : down_for) {
      if (nodes == layout.MembersOf("east")) seen.insert("zone");
    }
  }
  EXPECT_THAT(seen, testing::ElementsAre("two of cache", "two of village0", "two of village1",
                                         "wipe", "zone"));
}

}  // namespace stampede::parts_test
