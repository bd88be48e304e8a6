// A protocol on an ordered network hears of every gap in what its peers send.
#include <cstdint>
#include <fstream>
#include <map>
#include <string>
#include <variant>

#include "gtest/gtest.h"
#include "stampede/core/parts/composed.h"
#include "stampede/testing/gtest.h"

namespace stampede::broken_connection_test {

// Each replica sends 1, 2, 3, ... to all others, and begins again when it restarts.
struct Streams {
  static constexpr Network kNetwork = Network::kOrdered;
  enum class Defect : std::uint8_t { kNone, kDoesNotListen };
  friend constexpr auto EnumNames(Defect) { return Names("none", "does-not-listen"); }
  enum class Timer : std::uint8_t { kNext };
  friend constexpr auto EnumNames(Timer) { return Names("next"); }

  struct Number {
    std::uint64_t value = 0;
    STAMPEDE_FIELDS(Number, value)
  };
  using Message = std::variant<Number, ConnectionBroke>;
  struct Replica {
    std::uint64_t sent = 0;
    std::map<NodeId, std::uint64_t> latest;  // on the connection to that peer
    STAMPEDE_FIELDS(Replica, sent, latest)
  };
  using Invariants = InvariantSet<Streams>;
  using Now = StepContext<Streams>;
  using Out = Effects<Streams>;

  static FaultBudget Budget(const Cluster<Streams>&) { return {.crashes = 0, .restarts = true}; }

  static void OnStart(const Now&, Replica&, const Boot<Streams>&, Out& out) {
    out.SetTimer(Timer::kNext, Milliseconds(1));
  }
  static void OnTimer(const Now& now, Replica& self, Timer, Out& out) {
    ++self.sent;
    for (const NodeId peer : ReplicaSet::First(now.replicas)) {
      if (peer != now.self) out.Send(peer, Number{self.sent});
    }
    out.SetTimer(Timer::kNext, Milliseconds(5));
  }
  static void OnMessage(const Now&, Replica& self, NodeId from, const Number& number, Out& out) {
    const auto latest = self.latest.find(from);
    out.Assert(latest == self.latest.end() || latest->second + 1 == number.value,
               "a connection has no gaps");
    self.latest[from] = number.value;
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const ConnectionBroke&, Out&) {
    if (now.config.defect != Defect::kDoesNotListen) self.latest.erase(from);
  }
};

// Only the part asks for the notice. In the second group it knows its peers by other numbers.
struct Embeds {
  using Inner = Part<Streams, "streams">;
  static constexpr Network kNetwork = Network::kOrdered;
  static constexpr LayoutRole kLayout[] = {{.name = "ring", .groups = 2, .size = 2}};
  struct Config {
    Inner::Config streams;
    STAMPEDE_FIELDS(Config, streams)
  };
  using Message = NoMessages;
  struct Replica {
    Inner::Member streams;
    STAMPEDE_FIELDS(Replica, streams)
  };
};
struct Rings : Composed<Embeds, Embeds::Inner> {};

TEST(ConnectionBroke, ReachesAPart) {
  EXPECT_SURVIVES(Rings, {.runs = 200});
  EXPECT_FINDS_EVERY_DEFECT(Rings, {.runs = 200});
}

TEST(ConnectionBroke, ComesBeforeEachGap) {
  const auto report = Hunt<Streams>({.runs = 1'500});
  ASSERT_TRUE(report.ok()) << report.status();
  EXPECT_TRUE(report->findings.empty()) << ShowHunt(report);
  EXPECT_TRUE(report->nondeterministic.empty());
}

TEST(ConnectionBroke, IsNeededAfterALossAndAfterARestart) {
  for (const FaultKind kind : {FaultKind::kDrop, FaultKind::kRestart}) {
    HuntOptions options{.runs = 100, .choices = {.defect = "does-not-listen"}};
    options.choices.profile.faults.DrawOnly({kind});
    const auto report = Hunt<Streams>(options);
    ASSERT_TRUE(report.ok()) << report.status();
    EXPECT_EQ(report->findings.size(), 1u) << EnumName(kind);
  }
}

TEST(ConnectionBroke, ComesAgainAfterItWasDropped) {
  const std::string path = ::testing::TempDir() + "dropped-notice.json";
  std::ofstream(path)
      << R"({"version": 2, "cluster": {"replicas": 2, "clients": 0}, "expect": "pass", "steps": [
      {"run": "20ms"}, {"fire": "next r0"}, {"drop": "Number r0->r1"}, {"drop": "ConnectionBroke r0->r1"},
      {"run": "100ms"}], "protocol": ")"
      << NewProtocolDriver<Streams>()->name() << "\"}";
  EXPECT_TRUE(internal::EndsAsExpected<Streams>(path, __FILE__));
}

TEST(ConnectionBroke, DoesNotComeWithoutAFault) {
  HuntOptions options{.runs = 50};
  options.choices.profile.faults.DrawOnly({FaultKind::kDelay});
  const auto report = Hunt<Streams>(options);
  ASSERT_TRUE(report.ok()) << report.status();
  EXPECT_GT(report->totals.received.at(0).times, 0u);
  EXPECT_EQ(report->totals.received.at(1).times, 0u);
}

}  // namespace stampede::broken_connection_test
