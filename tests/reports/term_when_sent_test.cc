// durable-term judges a message by the term in which it was sent. In each adapter, a node answers
// its first Ping, enters term 1 and stores that. The defect enters the term before it answers.
#include <cstdint>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>
#include <variant>

#include "stampede/hosted/hosted.h"
#include "stampede/hosted/library/library_node.h"
#include "stampede/testing/hunt.h"

namespace stampede::term_when_sent {
namespace {

enum class Order : std::uint8_t { kNone, kEntersFirst, kSendsARound };
constexpr auto EnumNames(Order) {
  return Names("none", "enters-first", "sends-a-round");
}

struct PureNodes {
  using Defect = Order;
  struct Ping {
    STAMPEDE_NO_FIELDS(Ping)
  };
  struct Answer {
    std::uint64_t term = 0;
    STAMPEDE_FIELDS(Answer, term)
  };
  using Message = std::variant<Ping, Answer>;
  struct Durable {
    std::uint64_t term = 0;
    STAMPEDE_FIELDS(Durable, term)
  };
  using Replica = Durable;
  using Invariants = InvariantSet<PureNodes, DurableTerm<PureNodes>>;

  static void Step(const Context<PureNodes>& context, Replica& self, const Input<PureNodes>& input,
                   Effects<PureNodes>& out) {
    if (const auto* boot = std::get_if<Boot<PureNodes>>(&input.event)) {
      self = boot->disk;
      if (context.self.index() == 0) out.Send(NodeId::Replica(1), Ping{});
    } else if (context.self.index() == 1 && self.term == 0) {
      if (context.config.defect == Order::kEntersFirst) self.term = 1;
      const bool has_ballots = context.config.defect == Order::kSendsARound;
      out.Send(NodeId::Replica(2), Answer{has_ballots ? 1 : self.term});
      self.term = has_ballots ? TermOfBallot(1, 1) : 1;
      out.Write(self);
      out.Sync({});
    }
  }
  static ReplicaSummary Summarize(const Context<PureNodes>&, const Replica& self) {
    return {.term = self.term, .serving = true};
  }
};

class HostedNode {
 public:
  using Defect = Order;
  static constexpr auto kMessages = Names("Ping", "Answer");
  static constexpr bool kKeepsTerm = true;
  static constexpr bool kSummaryIsReentrant = true;

  explicit HostedNode(hosted::Env& env) : env_(env), term_(env.OpenFile("term").empty() ? 0 : 1) {
    if (env.self() == 0) env.Send(1, "Ping", "");
  }
  void OnMessage(const hosted::Message&) {
    if (env_.self() != 1 || term_ != 0) return;
    if (env_.IsPlanted(Order::kEntersFirst)) term_ = 1;
    env_.Send(2, "Answer", "");
    term_ = 1;
    env_.OpenFile("term").Replace("1");
    env_.SyncNow();
  }
  ReplicaSummary Summary() const { return {.term = term_, .serving = true}; }

 private:
  hosted::Env& env_;
  std::uint64_t term_;
};

struct LockingNode : HostedNode {
  using HostedNode::HostedNode;
  static constexpr bool kSummaryIsReentrant = false;
};

struct Library : hosted::internal::LibraryNode {
  using Defect = Order;
  static constexpr auto kMessages = Names("Ping", "Answer");
  static constexpr auto kDefects = EnumNames(Order{});
  static constexpr bool kKeepsTerm = true;
  static constexpr bool kSummaryIsReentrant = true;
  struct OnRequest;  // hides the handler, since this test has no clients

  explicit Library(hosted::Env& env)
      : LibraryNode(env, {{Start, Receive, [](void*) {}, nullptr, Status, Free},
                          kMessages.size(),
                          kDefects,
                          Seconds(1),
                          /*reads_term_at_sends=*/true,
                          {},
                          {env.IsPlanted(Order::kEntersFirst) ? "enters-first" : "none"}}) {}

 private:
  using LibraryNode::OnRequest;

  static std::uint64_t& TermOf(void* node) { return *static_cast<std::uint64_t*>(node); }
  static void* Start(const stampede_bytes*, std::size_t records) {
    if (stampede_id() == 0) stampede_send(1, 0, "", 0);
    return new std::uint64_t{records};
  }
  static void Receive(void* node, int, int, stampede_bytes) {
    if (stampede_id() != 1 || TermOf(node) != 0) return;
    if (stampede_is_planted("enters-first")) TermOf(node) = 1;
    stampede_send(2, 1, "", 0);
    TermOf(node) = 1;
    stampede_store("1", 1);
  }
  static void Status(void* node, stampede_status* status) { status->term = TermOf(node); }
  static void Free(void* node) { delete &TermOf(node); }
};

// The violation of a run in which r1 crashes after its answer has left.
template <class P>
Violation ViolationOf(Order order) {
  const auto driver = NewProtocolDriver<P>();
  auto scenario = ParseScenario(R"({"protocol": "", "cluster": {"clients": 0}, "steps": [
      {"crash": "r1", "in": "Ping#1 r0->r1", "effects": 1, "for": "1ms"}, {"run": "10ms"}],
      "expect": "pass"})",
                                driver->vocabulary());
  if (order != Order::kNone) scenario.value().defect = EnumName(order);
  const ScenarioResult result = driver->RunScenario(scenario.value(), false, {}).value();
  EXPECT_THAT(result.idle, testing::IsEmpty());
  return result.run.violation.value_or(Violation());
}

template <class P>
class TermWhenSentTest : public testing::Test {};
using Adapters = testing::Types<PureNodes, Hosted<HostedNode>, Hosted<Library>>;
TYPED_TEST_SUITE(TermWhenSentTest, Adapters, );

TYPED_TEST(TermWhenSentTest, OnlyAMessageOfTheNewTermNeedsItToBeDurable) {
  EXPECT_EQ(ViolationOf<TypeParam>(Order::kNone).summary, "");
  const Violation violation = ViolationOf<TypeParam>(Order::kEntersFirst);
  EXPECT_EQ(violation.kind, "lower-term");
  EXPECT_THAT(violation.details, testing::IsEmpty());
}

TEST(TermWhenSent, AFindingSaysIfOnlyTheEndOfTheStepWasSeen) {
  EXPECT_THAT(ViolationOf<Hosted<LockingNode>>(Order::kEntersFirst).details,
              testing::Contains(testing::HasSubstr("read only after the step")));
  EXPECT_THAT(ViolationOf<PureNodes>(Order::kSendsARound).details,
              testing::Contains(testing::HasSubstr("read only after the step")));
}

}  // namespace
}  // namespace stampede::term_when_sent
