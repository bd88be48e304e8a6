// Exhaustive search: worlds whose states can be counted by hand, and planted defects.
#include "stampede/explore/explore.h"

#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sstream>
#include <string_view>
#include <variant>

#include "stampede/explore/typed_explorer.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/protocols/abd_driver.h"
#include "stampede/protocols/raft_driver.h"
#include "stampede/protocols/vsr_driver.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/testing/gtest.h"

namespace stampede {

struct Abd;
struct Raft;

namespace {

using testing::HasSubstr;

// r0 sends coins to r1 as it starts. r1 keeps the last one that arrives.
template <std::uint64_t kCoins>
struct Purse {
  static constexpr std::string_view kName = "purse";
  struct Coin {
    std::uint64_t value = 0;
    STAMPEDE_FIELDS(Coin, value)
  };
  using Message = std::variant<Coin>;
  struct Replica {
    std::uint64_t last = 0;
    STAMPEDE_FIELDS(Replica, last)
  };
  static void Step(const Context<Purse>& context, Replica& self, const Input<Purse>& input,
                   Effects<Purse>& out) {
    if (const auto* receive = std::get_if<Receive<Purse>>(&input.event)) {
      self.last = std::get<Coin>(receive->message).value;
    } else if (context.self == NodeId::Replica(0)) {
      for (std::uint64_t coin = 1; coin <= kCoins; ++coin) out.Send(NodeId::Replica(1), Coin{coin});
    }
  }
};

// Does not hold where coin 4 arrives after all others, and coin kFirst came first. It does not say
// what it remembers.
template <std::uint64_t kFirst>
class ComesFirst {
 public:
  using P = Purse<4>;
  static constexpr InvariantInfo kInfo = {kFirst == 1 ? "one-first" : "two-first", "for a test"};
  static constexpr Scope kScope = Scope::kReplicas;
  void Start(const Cluster<P>&) { seen_ = first_ = 0; }
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (!std::holds_alternative<Receive<P>>(seen.input.event)) return std::nullopt;
    if (seen_++ == 0) first_ = seen.replica().last;
    if (seen_ < 4 || seen.replica().last != 4 || first_ != kFirst) return std::nullopt;
    return Violated(kInfo, seen, "it came first", {});
  }

 private:
  std::uint64_t seen_ = 0;
  std::uint64_t first_ = 0;
};

template <class P>
ExploreReport ExploreAll(const ExploreOptions& options) {
  const auto report = Explore(*NewProtocolDriver<P>(), *NewExplorer<P>(), options);
  EXPECT_TRUE(report.ok()) << report.status();
  return report.ok() ? *report : ExploreReport();
}

// The last coin, and which are on their way: 0{1 2}, 1{2}, 2{1}, 2{}, 1{}.
TEST(Explore, CountsTheStatesOfTwoMessages) {
  const ExploreReport report = ExploreAll<Purse<2>>({.replicas = 2, .one_by_one = true});
  EXPECT_TRUE(report.complete());
  EXPECT_EQ(report.counts.states, 5u);
  EXPECT_EQ(report.counts.edges, 4u);
  EXPECT_EQ(report.counts.depth, 2u);
}

// With each part of its messages: 0 with four networks, 1 and 2 with two each.
TEST(Explore, KeepsTheNetworksOfASituationAsOneSet) {
  const ExploreReport report = ExploreAll<Purse<2>>({.replicas = 2});
  EXPECT_EQ(report.counts.states, 3u);
  EXPECT_EQ(report.counts.with_networks, 8);
}

// Where a coin may come twice, there are also 1{1 2}, 2{1 2}, 1{1}, 2{2}, and with nothing left to
// repeat 1{2}, 2{1}, 1{}, 2{} once more.
TEST(Explore, CountsTheStatesOfARepeatedMessage) {
  EXPECT_EQ(ExploreAll<Purse<2>>({.replicas = 2, .budget = {.repeat = 1}, .one_by_one = true})
                .counts.states,
            13u);
}

// A lost coin: 0{1}, 0{2}, and 1{}, 2{} with nothing left to lose.
TEST(Explore, LosesMessagesWhereEveryEdgeIsAskedFor) {
  ExploreOptions options = {.replicas = 2, .budget = {.drop = 1}, .one_by_one = true};
  EXPECT_EQ(ExploreAll<Purse<2>>(options).counts.states, 5u);
  options.every_edge = true;
  EXPECT_EQ(ExploreAll<Purse<2>>(options).counts.states, 9u);
}

}  // namespace

template <>
struct InvariantsOf<Purse<4>> {
  using Type = InvariantSet<Purse<4>, ComesFirst<1>, ComesFirst<2>>;
};

namespace {

// As in a source that includes the protocol, but not its InvariantsOf.
TEST(Explore, RefusesASearchThatLacksAnInvariantOfTheProtocol) {
  const TypedExplorer<Purse<4>, InvariantSet<Purse<4>>> blind;
  const auto report = Explore(*NewProtocolDriver<Purse<4>>(), blind, {.replicas = 2});
  EXPECT_THAT(std::string(report.status().message()),
              HasSubstr("compiled without the invariant 'one-first'"));
}

// Both orders lead to the same nodes and messages before the last coin.
TEST(Explore, KeepsStatesApartThatInvariantsRememberDifferently) {
  for (const auto& [disabled, found] :
       {std::pair("one-first", "two-first"), std::pair("two-first", "one-first")}) {
    const ExploreReport report = ExploreAll<Purse<4>>({.replicas = 2, .disable = {disabled}});
    ASSERT_TRUE(report.violation.has_value());
    EXPECT_EQ(report.violation->invariant, found);
    EXPECT_EQ(report.schedule.steps.size(), 4u);
    EXPECT_TRUE(report.repeats);
  }
}

ExploreOptions TwoReadsAndAWrite() {
  return {.clients = 2, .invoke = {"c0 write x", "c1 read", "c1 read"}, .defect = "no-write-back"};
}

// A write reaches one replica; the first read sees it, the second does not. Each quorum takes four
// messages, and each operation has to be asked for.
TEST(Explore, FindsTheShortestScheduleOfAPlantedDefect) {
  const ExploreReport report = ExploreAll<Abd>(TwoReadsAndAWrite());
  ASSERT_TRUE(report.violation.has_value());
  EXPECT_EQ(report.violation->invariant, "linearizability");
  EXPECT_TRUE(report.repeats);
  EXPECT_EQ(report.schedule.steps.size(), 3u + 3 * 4 + 1);
}

TEST(Explore, FindsTheSameWithSeveralThreads) {
  ExploreOptions options = TwoReadsAndAWrite();
  options.one_by_one = true;
  const ExploreReport alone = ExploreAll<Abd>(options);
  options.jobs = 3;
  const ExploreReport together = ExploreAll<Abd>(options);
  EXPECT_EQ(together.counts.states, alone.counts.states);
  EXPECT_EQ(together.counts.edges, alone.counts.edges);
  EXPECT_EQ(together.schedule, alone.schedule);
}

// What is left out matters to nobody: the nodes come into the same states, and reach the same.
TEST(Explore, LeavesOutOnlyWhatChangesNothing) {
  for (const ExploreBudget& budget : {ExploreBudget{.drop = 1}, ExploreBudget{.crash = 1}}) {
    ExploreOptions options = {.operations = 2, .budget = budget, .one_by_one = true};
    const ExploreReport fewer = ExploreAll<Abd>(options);
    options.every_edge = true;
    const ExploreReport all = ExploreAll<Abd>(options);
    EXPECT_TRUE(fewer.complete() && all.complete());
    EXPECT_LT(fewer.counts.states, all.counts.states);
    EXPECT_EQ(fewer.counts.node_states, all.counts.node_states);
    EXPECT_EQ(fewer.counts.nodes_print, all.counts.nodes_print);
    EXPECT_EQ(fewer.reached, all.reached);
  }
}

template <class P>
void ExpectSetsFindTheSame(ExploreOptions options) {
  options.one_by_one = true;
  const ExploreReport expected = ExploreAll<P>(options);
  ASSERT_EQ(expected.cut_off, "");
  ASSERT_EQ(expected.violation.has_value(), !options.defect.empty());
  options.one_by_one = false;
  for (const auto order : {ExploreOrder::kBreadth, ExploreOrder::kDepth, ExploreOrder::kBest}) {
    options.order = order;
    const ExploreReport report = ExploreAll<P>(options);
    ASSERT_EQ(report.complete(), expected.complete());
    if (report.complete()) {
      EXPECT_EQ(report.counts.situations, expected.counts.situations);
      EXPECT_EQ(report.counts.nodes_print, expected.counts.nodes_print);
      EXPECT_EQ(report.reached, expected.reached);
      continue;
    }
    EXPECT_TRUE(report.repeats) << options.defect;
    EXPECT_EQ(report.shortest, order == ExploreOrder::kBreadth);
    if (!report.shortest) continue;
    EXPECT_EQ(report.schedule.steps.size(), expected.schedule.steps.size()) << options.defect;
  }
}

TEST(Explore, BySetsReachesWhatTheSearchOneByOneReaches) {
  for (const ExploreBudget& budget :
       {ExploreBudget{.repeat = 2}, ExploreBudget{.crash = 1}, ExploreBudget{.client_crash = 1}}) {
    ExpectSetsFindTheSame<Abd>({.operations = 1, .budget = budget});
    ExpectSetsFindTheSame<Vsr>({.operations = 1, .budget = budget});
    ExpectSetsFindTheSame<Raft>({.operations = 0, .budget = budget});
  }
  ExpectSetsFindTheSame<Abd>({.clients = 2});
  ExpectSetsFindTheSame<Vsr>({.operations = 1, .budget = {.timer = 1}});
  ExpectSetsFindTheSame<Raft>({.operations = 0, .budget = {.timer = 1}});
}

TEST(Explore, BySetsFindsWhatTheSearchOneByOneFinds) {
  ExpectSetsFindTheSame<Abd>(TwoReadsAndAWrite());
  ExpectSetsFindTheSame<Abd>(
      {.invoke = {"c0 write x", "c0 read"}, .budget = {.crash = 1}, .defect = "restarts-empty"});
  ExpectSetsFindTheSame<Vsr>(
      {.operations = 1, .budget = {.repeat = 1}, .defect = "no-duplicate-suppression"});
}

TEST(Explore, BestFirstFindsADeepDefectInFewStates) {
  const ExploreReport report = ExploreAll<Vsr>({.operations = 0,
                                                .budget = {.crash = 2, .timer = 1},
                                                .defect = "paper-recovery",
                                                .most_states = 10'000,
                                                .order = ExploreOrder::kBest});
  ASSERT_TRUE(report.violation.has_value());
  EXPECT_EQ(report.violation->invariant, "promise");
  EXPECT_TRUE(report.repeats);
}

TEST(Explore, BestFirstFindsFigure8AndTheMembershipBugOf2015) {
  const ExploreOptions figure_8 = {.operations = 0,
                                   .budget = {.timer = 4},
                                   .defect = "commits-older-term",
                                   .settings = {{"batch", "1"}}};
  const ExploreOptions membership = {.replicas = 4,
                                     .clients = 2,
                                     .invoke = {"c0 members r0 r1 r2", "c1 members r1 r2 r3"},
                                     .budget = {.timer = 2},
                                     .defect = "change-before-commit-in-term"};
  for (ExploreOptions options : {figure_8, membership}) {
    options.order = ExploreOrder::kBest;
    options.most_states = 200'000;
    const ExploreReport report = ExploreAll<Raft>(options);
    EXPECT_TRUE(report.violation.has_value() && report.repeats) << options.defect;
  }
}

// A client asks r0 once, and has no timer to ask again.
struct AsksOnce {
  struct Word {
    STAMPEDE_NO_FIELDS(Word)
  };
  using Message = std::variant<Word>;
  struct Replica {
    STAMPEDE_NO_FIELDS(Replica)
  };
  struct Client {
    STAMPEDE_NO_FIELDS(Client)
  };
  using Operation = std::uint64_t;
  using Result = std::uint64_t;
  static Operation DrawOperation(const Cluster<AsksOnce>&, std::uint64_t, std::uint16_t,
                                 std::uint64_t) {
    return 0;
  }
  static void Step(const Context<AsksOnce>&, Replica&, const Input<AsksOnce>& input,
                   Effects<AsksOnce>& out) {
    if (std::holds_alternative<Receive<AsksOnce>>(input.event)) out.Send(NodeId::Client(0), Word());
  }
  static void Step(const Context<AsksOnce>&, Client&, const Input<AsksOnce>& input,
                   Effects<AsksOnce>& out) {
    if (std::holds_alternative<Invoke<AsksOnce>>(input.event)) out.Send(NodeId::Replica(0), Word());
    if (std::holds_alternative<Receive<AsksOnce>>(input.event)) out.Return(0);
  }
};

TEST(Explore, FindsAStateFromWhichNoOperationIsAnswered) {
  EXPECT_TRUE(ExploreAll<AsksOnce>({.progress = true}).complete());
  const ExploreOptions lossy = {.operations = 1, .budget = {.drop = 2}, .progress = true};
  const ExploreReport report = ExploreAll<AsksOnce>(lossy);
  ASSERT_TRUE(report.violation.has_value());
  EXPECT_EQ(report.violation->invariant, "progress");
  EXPECT_EQ(report.schedule.steps.size(), 3u);
  EXPECT_TRUE(report.repeats);
  EXPECT_TRUE(ExploreAll<Abd>(lossy).complete());  // by timers beyond the budget
}

// Throws a die at a timer, after a sync and at a message. Three sixes break its claim.
struct Dice {
  struct Go {
    STAMPEDE_NO_FIELDS(Go)
  };
  using Message = std::variant<Go>;
  enum class Timer : std::uint8_t { kThrow };
  friend constexpr auto EnumNames(Timer) { return Names("throw"); }
  using Durable = std::uint64_t;
  struct Replica {
    std::uint64_t sum = 0;
    STAMPEDE_FIELDS(Replica, sum)
  };
  static void Step(const Context<Dice>& context, Replica& self, const Input<Dice>& input,
                   Effects<Dice>& out) {
    if (std::holds_alternative<Boot<Dice>>(input.event)) {
      for (const int delay : {1, 2}) out.SetTimer(Timer::kThrow, Milliseconds(delay));
      return;
    }
    const bool expires = std::holds_alternative<Expire<Dice>>(input.event);
    self.sum += 1 + (expires ? Below(input.entropy, 6) : input.entropy % 6);
    out.Assert(self.sum < 18, "nobody is that lucky");
    if (!expires) return;
    out.PersistFirst(self.sum, SyncToken(1));
    out.Send(context.self, Go());
  }
};

TEST(Explore, TriesSeveralValuesOfRandomBitsAndWritesThoseThatMatter) {
  for (const bool one_by_one : {false, true}) {
    ExploreOptions options = {
        .replicas = 1, .budget = {.timer = 1}, .one_by_one = one_by_one, .entropy = 5};
    EXPECT_TRUE(ExploreAll<Dice>(options).complete());
    options.entropy = 6;
    const ExploreReport report = ExploreAll<Dice>(options);
    EXPECT_TRUE(report.violation.has_value() && report.repeats);
    EXPECT_THAT(report.schedule.steps.size(), testing::AllOf(testing::Gt(2), testing::Le(5)));
  }
}

TEST(Explore, ItsRandomBitsMakeEveryChoiceAmongSoMany) {
  for (std::uint8_t draws = 1; draws <= 8; ++draws) {
    for (std::uint64_t choices = 1; choices <= draws; ++choices) {
      unsigned by_remainder = 0;
      unsigned by_below = 0;
      for (std::uint8_t draw = 0; draw < draws; ++draw) {
        const std::uint64_t bits = internal::BitsOf(Mix(choices, 1), draw, draws);
        by_remainder |= 1u << bits % choices;
        by_below |= 1u << Below(bits, choices);
      }
      EXPECT_EQ(by_remainder & by_below, (1u << choices) - 1) << int{draws};
    }
  }
}

TEST(Explore, SaysWhereItWasCutOff) {
  const ExploreReport report = ExploreAll<Abd>({.clients = 2, .most_states = 100});
  EXPECT_FALSE(report.complete());
  EXPECT_EQ(report.cut_off, "after 100 states");
}

// One turn of a search: it begins from `saved` and leaves its checkpoint there.
absl::StatusOr<ExploreReport> TurnOfVsr(ExploreOptions options, std::string& saved) {
  std::istringstream file(saved);
  if (!saved.empty()) options.checkpoints.resume = &file;
  options.checkpoints.save = [&](std::span<const std::string_view> pieces) {
    saved.clear();
    for (const std::string_view piece : pieces) saved += piece;
    return absl::OkStatus();
  };
  return Explore(*NewProtocolDriver<Vsr>(), *NewExplorer<Vsr>(), options);
}

TEST(ExploreCheckpoints, ASearchInTurnsEndsAsOneInOneGo) {
  for (ExploreOptions options :
       {ExploreOptions{.operations = 1, .budget = {.timer = 1}},
        ExploreOptions{
            .operations = 1, .budget = {.repeat = 1, .crash = 1}, .order = ExploreOrder::kDepth},
        ExploreOptions{.operations = 0,
        .budget = {.crash = 2, .timer = 1},
        .defect = "paper-recovery",
        .order = ExploreOrder::kBest}}) {
    const ExploreReport whole = ExploreAll<Vsr>(options);
    std::string saved;
    for (const std::uint64_t part : {4u, 2u}) {
      options.most_states = whole.counts.states / part;
      ASSERT_NE(TurnOfVsr(options, saved).value().cut_off, "");
    }
    options.most_states = 1;  // a search from nothing would stop far sooner
    EXPECT_GE(TurnOfVsr(options, saved).value().counts.states, whole.counts.states / 2);
    options.most_states = 1'000'000;
    const ExploreReport last = TurnOfVsr(options, saved).value();
    EXPECT_EQ(last.counts.edges, whole.counts.edges);
    EXPECT_EQ(last.counts.with_networks, whole.counts.with_networks);
    EXPECT_EQ(last.counts.nodes_print, whole.counts.nodes_print);
    EXPECT_EQ(last.reached, whole.reached);
    EXPECT_EQ(last.schedule, whole.schedule);
  }
}

TEST(ExploreCheckpoints, RefusesAnotherSearchAndDamage) {
  std::string saved;
  ASSERT_TRUE(TurnOfVsr({.operations = 1}, saved).ok());
  EXPECT_THAT(TurnOfVsr({.operations = 2}, saved).status().message(),
              HasSubstr("another search: vsr --replicas 3 --clients 1 --operations 1"));
  for (std::size_t at = 1; at < saved.size(); at += 13) {
    std::string flipped = saved;
    flipped[at] ^= 0x40;
    for (std::string damaged : {flipped, saved.substr(0, at)}) {
      ASSERT_THAT(TurnOfVsr({.operations = 1}, damaged).status().message(), HasSubstr("damaged"))
          << at;
    }
  }
}

TEST(ExploreCheckpoints, SavesOnTheWayAndGoesOnIfItCannot) {
  int saves = 0;
  const auto save = [&](auto) {
    return ++saves < 3 ? absl::OkStatus() : absl::InternalError("full");
  };
  const ExploreReport report = ExploreAll<Vsr>(
      {.operations = 1, .budget = {.timer = 1}, .checkpoints = {.save = save, .every = {}}});
  EXPECT_GT(saves, 3);
  EXPECT_TRUE(report.complete());
  EXPECT_EQ(report.unsaved, "full");
}

TEST(Explore, FindsTheSameWithTablesOnDisk) {
  ExploreOptions options = {.budget = {.timer = 1}, .memory = 0};
  const ExploreReport in_memory = ExploreAll<Vsr>(options);
  options.spill = testing::TempDir() + "stampede-spill";
  const ExploreReport on_disk = ExploreAll<Vsr>(options);
  EXPECT_EQ(in_memory.counts.spilled, 0u);
  EXPECT_GT(on_disk.counts.spilled, 1u << 20);
  EXPECT_EQ(on_disk.counts.with_networks, in_memory.counts.with_networks);
  EXPECT_TRUE(std::filesystem::remove(options.spill));  // it is empty
}

TEST(Explore, EstimatesTheEndOnceTheFrontierShrinks) {
  const ExploreCounts earlier = {.states = 1'000, .frontier = 500};
  ExploreCounts now = {
      .states = 5'000, .depth = 7, .frontier = 400, .seconds = std::chrono::seconds(2)};
  EXPECT_EQ(ShowExploreProgress(earlier, now),
            "5,000 states, 2,000/s, depth 7, frontier 400, empty in 8 s at this rate");
  now.frontier = 600;
  EXPECT_THAT(ShowExploreProgress(earlier, now), HasSubstr("frontier 600 and growing"));
}

TEST(Explore, RefusesWhatNeedsTime) {
  const auto report =
      Explore(*NewProtocolDriver<Raft>(), *NewExplorer<Raft>(), {.settings = {{"reads", "lease"}}});
  EXPECT_THAT(report.status().message(), HasSubstr("reads under leases: they rely on clocks"));
}

TEST(ExploreBudget, SaysWhatThereIs) {
  EXPECT_EQ(*ParseExploreBudget("drop=1,timer=2"), (ExploreBudget{.drop = 1, .timer = 2}));
  EXPECT_THAT(ParseExploreBudget("tmer=2").status().message(), HasSubstr("did you mean 'timer'?"));
  EXPECT_THAT(ParseExploreBudget("timer=64").status().message(), HasSubstr("up to 63"));
}

TEST(ExpectHoldsEverywhere, PassesWhereNoScheduleFails) {
  EXPECT_HOLDS_EVERYWHERE(Abd, {.operations = 1, .budget = {.timer = 1}});
  EXPECT_FALSE(internal::HoldsEverywhere<Abd>(TwoReadsAndAWrite()));
}

}  // namespace
}  // namespace stampede
