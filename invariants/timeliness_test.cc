// The invariants that count timeouts, on a protocol whose times are known: their verdicts must be
// those of arithmetic.
#include "stampede/invariants/timeliness.h"

#include <array>
#include <cstdint>
#include <cstdlib>
#include <gtest/gtest.h>
#include <optional>
#include <string>
#include <variant>

#include "stampede/core/keyed_random.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {
namespace {

// Replica n takes over when it has heard no leader for n times `patience`. A leader resigns after
// `tenure`. It has no clients and no log, so no other invariant waits for anything.
struct Succession {
  struct Config {
    Duration patience = Milliseconds(50);
    Duration tenure = Seconds(3600);
    STAMPEDE_FIELDS(Config, patience, tenure)
  };
  struct Beat {
    std::uint64_t term = 0;
    STAMPEDE_FIELDS(Beat, term)
  };
  using Message = std::variant<Beat>;
  enum class Timer : std::uint8_t { kBeat, kTakeOver, kResign };
  friend constexpr auto EnumNames(Timer) { return Names("beat", "take-over", "resign"); }
  struct Replica {
    std::uint64_t term = 0;
    bool leads = false;
    STAMPEDE_FIELDS(Replica, term, leads)
  };
  using Context = StepContext<Succession>;

  static void Wait(const Context& context, Replica& self, Effects<Succession>& out) {
    self.leads = false;
    const int turn = context.self.index() == 0 ? context.replicas : context.self.index();
    out.SetTimer(Timer::kTakeOver, context.config.patience * turn);
  }
  static void OnStart(const Context& context, Replica& self, const Boot<Succession>& boot,
                      Effects<Succession>& out) {
    const bool first = context.self.index() == 0 && boot.incarnation == 0;
    first ? OnTimer(context, self, Timer::kTakeOver, out) : Wait(context, self, out);
  }
  static void OnMessage(const Context& context, Replica& self, NodeId from, const Beat& beat,
                        Effects<Succession>& out) {
    if (beat.term < self.term || (beat.term == self.term && self.leads && context.self < from))
      return;
    self.term = beat.term;
    Wait(context, self, out);
  }
  static void OnTimer(const Context& context, Replica& self, Timer timer,
                      Effects<Succession>& out) {
    if (timer == Timer::kTakeOver) {
      self = {self.term + 1, true};
      out.SetTimer(Timer::kResign, context.config.tenure);
    }
    if (!self.leads) return;
    if (timer == Timer::kResign) return Wait(context, self, out);
    for (const NodeId other : context.all_replicas()) {
      if (other != context.self) out.Send(other, Beat{self.term});
    }
    out.SetTimer(Timer::kBeat, Milliseconds(10));
  }

  static ReplicaSummary Summarize(const stampede::Context<Succession>&, const Replica& replica) {
    return {.term = replica.term, .serving = true, .leading = replica.leads};
  }
  static Duration Timeout(const Cluster<Succession>&) { return Milliseconds(100); }
  static LeaderBounds BoundsOfLeaders(const Cluster<Succession>&) {
    return {.failover = 4, .leaderless = 10, .stays = true};
  }
};

const ProtocolDriver& SuccessionDriver() {
  static const auto& driver = *new TypedProtocolDriver<Succession>();
  return driver;
}

// The violated invariant, or "".
std::string VerdictOn(std::int64_t patience_ms, std::int64_t tenure_ms, const std::string& steps,
                      const std::string& more = "") {
  const std::string text =
      R"({"protocol": "succession", "options": {"patience": )" +
      std::to_string(patience_ms * 1000) + R"(, "tenure": )" + std::to_string(tenure_ms * 1000) +
      "}, " + more + R"("bounds_on_leaders": true, "steps": [)" + steps + R"(], "expect": "pass"})";
  const auto scenario = ParseScenario(text, SuccessionDriver().vocabulary());
  const auto violation =
      SuccessionDriver().RunScenario(scenario.value(), false, {}).value().run.violation;
  return violation.has_value() ? violation->invariant : "";
}

TEST(Timeliness, AFailoverIsLateExactlyBeyondItsBound) {
  for (std::uint64_t key = 0; key < 200; ++key) {
    const std::int64_t patience = Between(Draw(key, 1), 20, 1'400);
    const std::int64_t peace = Between(Draw(key, 2), 20, 900);
    // Heartbeats are 10 ms apart, so the verdict near a bound depends on when the last one came.
    if (std::abs(patience - 400) < 15 || std::abs(patience - 1'000) < 15 ||
        std::abs(peace - 300) < 15)
      continue;
    const std::string loss =
        std::array{R"({"crash": "r0", "for": "ever"}, {"run": "5s"})",
                   R"({"pause": "r0", "for": "ever"}, {"settle": true})",
                   R"({"cut": "r0<->*", "for": "ever"}, {"settle": true})"}[key % 3];
    const bool settled_in = peace > 300;
    const bool late = patience > (settled_in ? 400 : 1'000);
    EXPECT_EQ(
        VerdictOn(patience, 3'600'000, R"({"run": ")" + std::to_string(peace) + R"(ms"}, )" + loss),
        !late        ? ""
        : settled_in ? "failover"
                     : "leaderless")
        << patience << " " << peace << " " << loss;
  }
}

TEST(Timeliness, TimeUnderFaultsDoesNotCount) {
  const std::string peace = R"({"run": "1s"}, {"crash": "r0", "for": "ever"}, )";
  EXPECT_EQ(VerdictOn(50, 3'600'000,
                      peace + R"({"partition": [["r1"], ["r2"]], "for": "3s"}, {"run": "5s"})"),
            "");
  EXPECT_EQ(
      VerdictOn(
          50, 3'600'000,
          peace + R"({"pause": "r1", "for": "3s"}, {"pause": "r2", "for": "3s"}, {"run": "5s"})"),
      "");
  EXPECT_EQ(VerdictOn(50, 3'600'000, peace + R"({"crash": "r1", "for": "ever"}, {"run": "5s"})"),
            "");
  EXPECT_EQ(
      VerdictOn(50, 3'600'000, peace + R"({"hold": "Beat *->*", "which": "every"}, {"run": "5s"})"),
      "");
  EXPECT_EQ(VerdictOn(700, 3'600'000, peace + R"({"run": "5s"})", R"("disable": ["failover"], )"),
            "");
}

TEST(Timeliness, ALeaderThatHasSettledInMustStayUnlessAFaultStrikes) {
  EXPECT_EQ(VerdictOn(50, 350, R"({"run": "1s"})"), "leader-stays");
  EXPECT_EQ(VerdictOn(50, 250, R"({"run": "1s"})"), "");
  for (const char* fault :
       {R"("cut": "r0->*", "for": "200ms")", R"("clock-jump": "r1", "by": "1s")",
        R"("fire": "take-over r1")", R"("crash": "r0", "for": "1ms")",
        R"("slow-node": "r0", "by": "300ms", "for": "100ms")"}) {
    EXPECT_EQ(
        VerdictOn(50, 3'600'000, R"({"at": "1s", )" + std::string(fault) + R"(}, {"run": "3s"})"),
        "")
        << fault;
  }
}

// A leader falls every 300 ms, just before it has settled in.
TEST(Timeliness, LeadersThatAllFallSoonDoNotStay) {
  EXPECT_EQ(VerdictOn(50, 250, R"({"run": "10s"})"), "leader-stays");
  std::string restless;
  for (int i = 0; i < 10; ++i) restless += R"({"run": "500ms"}, {"cut": "r1->r2", "for": "1ms"}, )";
  EXPECT_EQ(VerdictOn(50, 250, restless + R"({"run": "1ms"})"), "");
}

TEST(Timeliness, ALeaderMustAlsoStayBesideAMemberThatIsLost) {
  const std::string steps = R"({"run": "1ms"}, {"crash": "r2", "for": "ever"}, {"run": "1s"})";
  EXPECT_EQ(VerdictOn(50, 500, steps), "leader-stays");
  EXPECT_EQ(VerdictOn(50, 3'600'000, steps), "");
}

// The first violation of 300 runs of the strategy, or "".
std::string FoundByFailovers(const std::string& setting, const std::string& value,
                             const Profile& profile = {}) {
  const auto runs = SuccessionDriver()
                        .Open({.settings = {{setting, value}},
                               .profile = profile,
                               .strategy = Strategy::kFailovers})
                        .value();
  const auto worker = runs->NewWorker();
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    if (const auto violation = worker->Run(seed).violation) return violation->invariant;
  }
  return "";
}

TEST(Timeliness, HuntsWaitForTheFailoverOfAProtocolWithoutClients) {
  EXPECT_EQ(FoundByFailovers("patience", "30ms"), "");
  EXPECT_NE(FoundByFailovers("patience", "500ms"), "");
  EXPECT_EQ(FoundByFailovers("tenure", "1s"), "leader-stays");
}

TEST(Timeliness, HuntsTimeFailoversAfterCrashesToo) {
  Profile profile;
  profile.faults.SwitchOff({FaultKind::kLastingPause, FaultKind::kLastingIsolation});
  EXPECT_EQ(FoundByFailovers("patience", "30ms", profile), "");
  EXPECT_NE(FoundByFailovers("patience", "450ms", profile), "");
}

}  // namespace
}  // namespace stampede
