// A protocol has the checks of its workload and of its reports, whichever invariants it lists.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/harness/protocol.h"
#include "stampede/hosted/hosted.h"
#include "stampede/testing/hunt.h"

namespace stampede::implied_checks_test {

using testing::HasSubstr;

template <class P>
struct NeverFails {
  static constexpr InvariantInfo kInfo = {"never-fails", "nothing"};
  static constexpr Scope kScope = Scope::kState;
  void Start(const Cluster<P>&) {}
  std::optional<Violation> After(const Observation<P>&, const GhostState<P>&) { return {}; }
};

// Each replica has a register of its own, in memory, and believes that it leads term 1.
struct Loners : harness::WithWorkload<Loners> {
  static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kRegister};
  using Message = std::variant<harness::Request, harness::Reply>;
  using Invariants = InvariantSet<Loners, NeverFails<Loners>>;
  struct Replica {
    std::optional<std::int64_t> value;
    STAMPEDE_FIELDS(Replica, value)
  };

  static FaultBudget Budget(const Cluster<Loners>&) { return {.crashes = 0}; }
  static ReplicaSummary Summarize(const Context<Loners>&, const Replica&) {
    return {.term = 1, .leading = true};
  }
  static void OnMessage(const StepContext<Loners>&, Replica& self, NodeId from,
                        const harness::Request& request, Effects<Loners>& out) {
    harness::Result result;
    if (!request.operation.ReadsOnly()) {
      self.value = request.operation.value;
    } else if (self.value.has_value()) {
      result.value = self.value;
    } else {
      result.outcome = harness::Outcome::kKeyDoesNotExist;
    }
    out.Send(from, harness::Reply{request.number, result});
  }
};

// The same for a hosted class, whose reads always give 7.
struct Constant {
  static constexpr auto kMessages = Names("Unused");
  explicit Constant(hosted::Env& of_node) : env(of_node) {}
  ReplicaSummary Summary() const { return {.term = 1, .leading = true}; }
  void OnMessage(const hosted::Message&) {}
  void OnRequest(const hosted::Request& request, const hosted::Operation&) {
    env.Answer(request, 7);
  }
  hosted::Env& env;
};
struct Constants : Hosted<Constant, Constants> {
  using Invariants = InvariantSet<Constants, NeverFails<Constants>>;
};

namespace {

template <class P>
HuntReport HuntWith(const RunChoices& choices) {
  return Hunt<P>({.runs = 200, .choices = choices}).value();
}

TEST(ImpliedChecks, AnInvariantOfTheProtocolLeavesLinearizabilityOn) {
  EXPECT_THAT(ShowHunt(HuntWith<Loners>({.replicas = {3}})),
              HasSubstr("VIOLATION linearizability"));
  EXPECT_THAT(ShowHunt(HuntWith<Constants>({})), HasSubstr("VIOLATION linearizability"));
}

TEST(ImpliedChecks, AReportTurnsOnItsCheckWithThreeStates) {
  RunChoices choices = {.replicas = {3}, .disable = {"linearizability"}};
  const HuntReport undecided = HuntWith<Loners>(choices);
  EXPECT_EQ(undecided.exit_code, 4);
  EXPECT_TRUE(undecided.findings.empty());
  ASSERT_EQ(undecided.undeclared.size(), 1u);
  EXPECT_EQ(undecided.undeclared[0].shown_violation().invariant, "election-safety");
  EXPECT_THAT(undecided.blind, HasSubstr("kWaives = {stampede::Guarantee::kElectionSafety};"));

  choices.waives = {Guarantee::kElectionSafety};
  EXPECT_EQ(HuntWith<Loners>(choices).exit_code, 0);
  std::swap(choices.guarantees, choices.waives);
  EXPECT_EQ(HuntWith<Loners>(choices).exit_code, 1);
}

TEST(ImpliedChecks, ElectionSafetyIsAGuaranteeOfAHostedClassWithItsOwnInvariants) {
  RunChoices choices = {.replicas = {3}, .disable = {"linearizability"}};
  EXPECT_EQ(HuntWith<Constants>(choices).exit_code, 4);
  choices.waives = {Guarantee::kElectionSafety};
  EXPECT_THAT(HuntWith<Constants>(choices).undeclared, testing::IsEmpty());
}

TEST(FaultBudgets, AFieldThatIsLeftOutKeepsItsFaultAndAFindingNamesIt) {
  EXPECT_THAT(ShowHunt(HuntWith<Loners>({.replicas = {1}})),
              HasSubstr("set .restarts = false in Budget"));
}

}  // namespace
}  // namespace stampede::implied_checks_test
