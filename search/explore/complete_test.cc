// `COMPLETE` is said only where it is true, with its bounds, and a search loses no work.
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/cli/command_line.h"
#include "stampede/core/text/json.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/internal/evidence.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/protocols/shipped.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/command_process.h"
#include "tests/paths.h"

namespace stampede {
namespace complete {

enum class Flaw {
  kNone,
  kPartialHash,
  kForgetfulInvariant,
  kReadsClock,
  kNonces,
  kOtherBuild,
  kFirstPingTwice,
  kAtEnd,
  kThrows,
  kAborts
};

// r0 pings r1 twice, and again whenever its timer runs out.
template <Flaw kFlaw>
struct Pings {
  static constexpr std::string_view kName = "pings";
  struct Ping {
    std::uint64_t nonce = 0;
    STAMPEDE_FIELDS(Ping, nonce)
  };
  using Message = std::variant<Ping>;
  enum class Timer : std::uint8_t { kAgain, kIdle };
  friend constexpr auto EnumNames(Timer) { return Names("again", "idle"); }
  struct Whole {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    STAMPEDE_FIELDS(Whole, first, last)
  };
  struct PartialHash {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    void AddTo(Hasher& hasher) const { hasher.Add(first); }
    std::string ToString() const { return "partial"; }
    friend bool operator==(const PartialHash&, const PartialHash&) = default;
  };
  struct Replica {
    std::conditional_t<kFlaw == Flaw::kPartialHash, PartialHash, Whole> got;
    STAMPEDE_FIELDS(Replica, got)
  };

  static void Step(const Context<Pings>& context, Replica& self, const Input<Pings>& input,
                   Effects<Pings>& out) {
    const NodeId other = NodeId::Replica(1);
    if (const auto* receive = std::get_if<Receive<Pings>>(&input.event)) {
      const std::uint64_t nonce = std::get<Ping>(receive->message).nonce;
      out.Assert(kFlaw != Flaw::kNonces || nonce != self.got.last, "nonces differ");
      out.Assert(kFlaw != Flaw::kReadsClock || input.now != LocalTime(), "time has passed");
      // The last of all steps, which finds no new state.
      out.Assert(kFlaw != Flaw::kOtherBuild || nonce != self.got.last, "no ping comes twice");
      if (kFlaw == Flaw::kThrows && self.got.last == 2) throw std::out_of_range("after ping 2");
      if (kFlaw == Flaw::kAborts && self.got.last == 2) std::abort();
      if (self.got.first == 0) self.got.first = nonce;
      self.got.last = nonce;
    } else if (context.self == other) {
      out.SetTimer(Timer::kIdle, Milliseconds(1));
    } else {
      out.SetTimer(Timer::kAgain, Milliseconds(1));
      out.Send(other, Ping{kFlaw == Flaw::kNonces ? 1 + input.entropy % 1000 : 1});
      if (kFlaw == Flaw::kFirstPingTwice && input.event.index() == 0) out.Send(other, Ping{1});
      if (kFlaw != Flaw::kNonces) out.Send(other, Ping{2});
    }
  }
};

// Its hash forgets which ping it has seen, so it blames ping 1 for ping 2, or the other way round.
class Forgetful {
 public:
  using P = Pings<Flaw::kForgetfulInvariant>;
  static constexpr InvariantInfo kInfo = {"forgetful", "r1 keeps its first ping"};
  static constexpr Scope kScope = Scope::kReplicas;
  void Start(const Cluster<P>&) { first_ = 0; }
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    const std::uint64_t first = seen.replicas[1].got.first;
    if (first_ == 0) first_ = first;
    if (first_ == first) return std::nullopt;
    return Violated(kInfo, seen, "it has changed", {});
  }
  void AddTo(Hasher& hasher) const { hasher.Add(std::uint64_t{first_ != 0}); }

 private:
  std::uint64_t first_ = 0;
};

// It has no field list, so a search must tell apart all orders of the steps that it sees.
class Final {
 public:
  using P = Pings<Flaw::kAtEnd>;
  static constexpr InvariantInfo kInfo = {"final", "holds at the end"};
  static constexpr Scope kScope = Scope::kReplicas;
  void Start(const Cluster<P>&) {}
  std::optional<Violation> After(const Observation<P>&, const GhostState<P>&) {
    ++steps_;
    return std::nullopt;
  }
  std::optional<Violation> AtEnd(const Observation<P>&, const GhostState<P>&) {
    return std::nullopt;
  }

 private:
  int steps_ = 0;
};

}  // namespace complete

template <>
struct InvariantsOf<complete::Final::P> {
  using Type = InvariantSet<complete::Final::P, complete::Final>;
};
template <>
struct InvariantsOf<complete::Forgetful::P> {
  using Type = InvariantSet<complete::Forgetful::P, complete::Forgetful>;
};

namespace complete {

using testing::AllOf;
using testing::HasSubstr;

struct Searched {
  int code = -1;
  std::string text;
};

template <Flaw kFlaw>
Searched SearchPings(ExploreOptions options = {}) {
  options.replicas = 2;
  const auto protocol = NewProtocolDriver<Pings<kFlaw>>();
  const auto report = Explore(*protocol, *NewExplorer<Pings<kFlaw>>(), options);
  if (!report.ok()) return {2, std::string(report.status().message())};
  return {internal::Decide(internal::EvidenceOf(*report)).code,
          ShowExploreReport(*report, *protocol)};
}

Searched Command(const std::string& arguments) {
  const CommandProcess process(testing::TempDir(), "complete_" + std::to_string(getpid()),
                               arguments);
  const int code = process.Wait().value_or(-1);
  return {code, process.out() + process.err()};
}

MATCHER_P2(Says, code, text, "") {
  *result_listener << "exit code " << arg.code << "\n" << arg.text;
  return arg.code == code && arg.text.find(text) != std::string::npos;
}

TEST(Complete, IsNotSaidWhereStatesMayHaveBeenMerged) {
  EXPECT_THAT(SearchPings<Flaw::kNone>(), Says(0, "COMPLETE"));
  EXPECT_THAT(SearchPings<Flaw::kPartialHash>(), Says(4, "share a fingerprint"));
}

TEST(Complete, AViolationThatNoRunRepeatsIsAContradictionWithItsCause) {
  EXPECT_THAT(SearchPings<Flaw::kForgetfulInvariant>(),
              Says(3, "The AddTo of forgetful may leave out a member"));
  EXPECT_THAT(SearchPings<Flaw::kReadsClock>(), Says(3, "Steps read their clock"));
}

TEST(Complete, StepsThatMakeNoncesGetOtherBits) {
  EXPECT_THAT(SearchPings<Flaw::kNonces>({.budget = {.timer = 3}}), Says(0, "COMPLETE"));
  EXPECT_THAT(SearchPings<Flaw::kNonces>({.budget = {.timer = 2}, .entropy = 2}),
              Says(0, "COMPLETE"));
  EXPECT_THAT(SearchPings<Flaw::kNonces>({.budget = {.repeat = 1}}), Says(1, "nonces differ"));
}

TEST(Complete, AStepThatEndsItsProcessIsAViolationWithASchedule) {
  EXPECT_THAT(SearchPings<Flaw::kThrows>(),
              AllOf(Says(1, "it threw: after ping 2"), Says(1, "Ping#2")));
  EXPECT_THAT(SearchPings<Flaw::kAborts>(), Says(1, "VIOLATION crash: the step of r1"));
  EXPECT_THAT(SearchPings<Flaw::kAborts>({.jobs = 2, .one_by_one = true}), Says(1, "abort()"));
}

TEST(Complete, NamesAnAtEndAndSpendsNoStatesOnADisabledInvariant) {
  EXPECT_THAT(SearchPings<Flaw::kAtEnd>(), Says(0, "the AtEnd of final"));
  EXPECT_THAT(SearchPings<Flaw::kAtEnd>({.disable = {"final"}}), Says(0, "\n5 states,"));
}

TEST(Complete, ABudgetCanNameATimer) {
  const auto search = [](const char* budget) {
    return SearchPings<Flaw::kOtherBuild>({.budget = *ParseExploreBudget(budget)});
  };
  EXPECT_THAT(search("timer.again=1"), Says(1, "no ping comes twice"));
  EXPECT_THAT(search("timer.idle=2"), Says(0, "timer=0,timer.idle=2"));
  EXPECT_THAT(search("timer=2,timer.again=0"), Says(0, "COMPLETE"));
  EXPECT_THAT(search("timer.agian=1"), Says(2, "did you mean 'again'"));
}

TEST(Complete, TheVerdictStatesItsBounds) {
  const std::string line =
      "explore raft --operations 1 --budget crash=1 --set batch=1 --disable copies";
  EXPECT_THAT(Command(line).text,
              AllOf(HasSubstr("COMPLETE"), HasSubstr("3 replicas, 1 client, batch=1"),
                    HasSubstr("Operations:    c0 "),
                    HasSubstr("timer=0,crash=1,client-crash=0,repeat=0,slow-disk=0"),
                    HasSubstr("Checked:       votes"), HasSubstr("Not checked: copies"),
                    HasSubstr("Not searched:  liveness (progress"), HasSubstr("timers that fire")));
  const Json json = ParseJson(Command(line + " --format json").text).value()["explore"];
  EXPECT_EQ(json["verdict"], "complete");
  EXPECT_EQ(json["budget"]["crash"], 1);
  EXPECT_THAT(JsonLine(json["not_searched"]), HasSubstr("timers that fire"));
  EXPECT_THAT(JsonLine(json["checked"]),
              AllOf(HasSubstr("votes"), testing::Not(HasSubstr("copies"))));
}

// --- Checkpoints ---------------------------------------------------------------------------------

TEST(CompleteCheckpoints, AnotherBuildContinuesOnlyIfAllItsStepsAreTheSame) {
  std::string saved;
  const auto save = [&saved](std::span<const std::string_view> pieces) {
    for (const std::string_view piece : pieces) saved += piece;
    return absl::OkStatus();
  };
  const ExploreBudget budget{.timer = 1};
  SearchPings<Flaw::kNone>({.budget = budget, .checkpoints = {.save = save, .build = "one"}});
  std::istringstream file(saved);
  const ExploreOptions resumed{.budget = budget,
                               .checkpoints = {.resume = &file, .build = "another"}};
  EXPECT_THAT(SearchPings<Flaw::kNone>(resumed), Says(0, "COMPLETE"));
  EXPECT_THAT(SearchPings<Flaw::kOtherBuild>(resumed), Says(2, "lead to other states"));
  EXPECT_THAT(SearchPings<Flaw::kNonces>(resumed), Says(2, "lead to other states"));
  EXPECT_THAT(SearchPings<Flaw::kFirstPingTwice>(resumed), Says(2, "lead to other states"));
}

std::string FreshFolder(const std::string& name) {
  const std::string folder = testing::TempDir() + "/complete_" + name;
  std::filesystem::remove_all(folder);
  return folder;
}

TEST(CompleteCheckpoints, ThoseOfAnEarlierReleaseOpen) {
  const std::string folder = FreshFolder("stored");
  std::filesystem::copy(InTree("/tests/data/stored/checkpoints-1"), folder,
                        std::filesystem::copy_options::recursive);
  EXPECT_THAT(Command("status " + folder + "/abd"),
              Says(0, "`abd --replicas 3 --clients 1 --operations 2"));
  const std::string whole = Command("explore abd").text;
  const std::string states = whole.substr(whole.rfind('\n', whole.find(" states, ")), 6);
  EXPECT_THAT(Command("explore abd --resume --checkpoint " + folder + "/abd"), Says(0, states));

  const std::string before = TextOf(folder + "/vsr/search");
  const Searched refused = Command("explore vsr --resume --checkpoint " + folder + "/vsr");
  EXPECT_THAT(refused, Says(2, "lead to other states"));
  EXPECT_THAT(refused.text, testing::ContainsRegex("timer=1 [^\n]*: [0-9]+ states, [0-9]+ edges"));
  EXPECT_EQ(TextOf(folder + "/vsr/search"), before);
}

TEST(CompleteCheckpoints, SignalsDoNotLoseTheSearch) {
  for (const std::vector<int>& signals :
       std::vector<std::vector<int>>{{SIGTERM, SIGTERM}, {SIGINT, SIGTERM}, {SIGHUP}}) {
    const std::string folder = FreshFolder("signals");
    const CommandProcess process(testing::TempDir(), "complete_signals",
                                 "explore vsr --budget timer=2 --checkpoint " + folder);
    while (!std::filesystem::exists(folder + "/lock")) std::this_thread::yield();
    std::this_thread::sleep_for(std::chrono::milliseconds(300));
    for (const int signal : signals) process.Send(signal);
    EXPECT_EQ(process.Wait(), 130);
    EXPECT_THAT(Command("status " + folder), Says(0, "left to visit"));
  }
}

TEST(CompleteCheckpoints, TheSearchIsSavedBeforeTheAddressSpaceRunsOut) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  GTEST_SKIP() << "a sanitizer owns the address space";
#endif
  const std::string folder = FreshFolder("memory");
  CommandProcess::most_memory = 150 << 20;
  const Searched cut = Command("explore vsr --budget timer=2 --checkpoint " + folder);
  const Searched one_by_one = Command("explore vsr --budget timer=2 --one-by-one --jobs 1");
  CommandProcess::most_memory = 0;
  EXPECT_THAT(cut, Says(4, "CUT OFF"));
  EXPECT_THAT(one_by_one, Says(4, "CUT OFF"));
  EXPECT_THAT(Command("status " + folder), Says(0, "left to visit"));
}

// --- The shipped protocols -----------------------------------------------------------------------

struct Kinds {
  std::string protocol;
  std::vector<std::string> operations;
  friend void PrintTo(const Kinds& kinds, std::ostream* out) { *out << kinds.protocol; }
};

class ShippedSearchTest : public testing::TestWithParam<Kinds> {};

// STAMPEDE_SEARCHED_STATES sets the size of each search.
TEST_P(ShippedSearchTest, FindsNothingWithAnyBudgetAndKindOfOperation) {
  const ProtocolRegistry protocols = ShippedProtocols();
  const ProtocolDriver& protocol = **protocols.Find(GetParam().protocol);
  const Explorers explorers = ShippedExplorers();
  const Explorer& explorer = **std::ranges::find(explorers, protocol.name(), &Explorer::protocol);
  const char* states = std::getenv("STAMPEDE_SEARCHED_STATES");
  for (const std::string& operation : GetParam().operations) {
    for (const char* budget : {"timer=2", "crash=1,timer=1", "client-crash=1,timer=1",
                               "repeat=1,crash=1", "slow-disk=1,timer=1"}) {
      const auto report =
          Explore(protocol, explorer,
                  {.clients = 2,
                   .invoke = {"c0 " + GetParam().operations.front(), "c1 " + operation},
                   .budget = *ParseExploreBudget(budget),
                   .most_states = states == nullptr ? 1'500 : std::strtoull(states, nullptr, 10),
                   .order = ExploreOrder::kBest});
      ASSERT_TRUE(report.ok()) << report.status();
      EXPECT_TRUE(!report->violation.has_value() && !report->undecided && report->merged.empty())
          << operation << ", " << budget << ": " << ShowExploreReport(*report, protocol);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Shipped, ShippedSearchTest,
                         testing::Values(Kinds{"vsr",
                                               {"put x a", "get x", "append x b", "cas x a b",
                                                "reconfigure r0 r1 r2", "check-epoch"}},
                                         Kinds{"raft",
                                               {"put x a", "get x", "append x b", "cas x a b",
                                                "members r0 r1", "lead r1"}},
                                         Kinds{"abd", {"write a", "read"}}),
                         [](const auto& test) { return test.param.protocol; });

}  // namespace complete
}  // namespace stampede
