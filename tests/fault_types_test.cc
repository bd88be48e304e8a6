// Code outside the fault table that must know each type of fault. The samples come from the field
// lists of TimedFault, so a new type is tested as soon as it exists.
#include <cstddef>
#include <cstdint>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "stampede/hunt/runs/profiles.h"
#include "stampede/replay/shrink/guard.h"
#include "stampede/replay/shrink/reduce/scenario_faults.h"
#include "stampede/scenarios/internal/step_effects.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/engine/any_network.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {
namespace {

constexpr NodeSlots kTwoReplicas = {.replicas = 2};
constexpr NodeId kFirst = NodeId::Replica(0);
constexpr NodeId kSecond = NodeId::Replica(1);

// A fault of r0, or of its link to r1. `scale` multiplies its durations.
template <class Fault>
Fault SampleOf(int scale) {
  Fault fault;
  const auto fill = [scale]<class Field>(Field& field) {
    if constexpr (std::is_same_v<Field, std::vector<NodeId>>) field = {kFirst};
    if constexpr (std::is_same_v<Field, std::vector<LinkPattern>>) field = {{kFirst, kSecond}};
    if constexpr (std::is_same_v<Field, std::vector<std::vector<NodeId>>>)
      field = {{kFirst}, {kSecond}};
    if constexpr (std::is_same_v<Field, Duration>) field = Milliseconds(5) * scale;
    if constexpr (std::is_same_v<Field, std::int64_t>) field = 2;
    if constexpr (std::is_same_v<Field, std::string>) field = "site";
  };
  WithFields(fault, [&](auto&... fields) { (fill(fields), ...); });
  return fault;
}

template <class... Faults>
std::vector<TimedFault> SamplesOf(int scale, const std::variant<Faults...>& /*types*/) {
  return {SampleOf<Faults>(scale)...};
}

FaultState StateWith(const std::optional<TimedFault>& fault) {
  FaultState state;
  state.Reset(kTwoReplicas);
  if (fault.has_value()) Apply(*fault, state);
  return state;
}

scenario::Scenario ScenarioWith(const TimedFault& fault) {
  scenario::Scenario scenario;
  scenario.steps.emplace_back().action = scenario::Inject{fault, std::nullopt, false};
  return scenario;
}

// When each of some messages from r0 to r1 arrives, if the network looks at the faults.
std::vector<Time> ArrivalsUnder(const FaultState& faults) {
  AnyNetwork network;
  network.Start(kTwoReplicas, 1, NetworkOptions());
  AnyAdversary quiet;
  ObserverRef observer;
  EventQueue queue;
  queue.Start(1);
  for (int i = 0; i < 20; ++i)
    network.Send(kFirst, kSecond, 0, {Time(), {}, true, faults, true}, quiet, observer, queue);
  std::vector<Time> arrivals;
  for (; !queue.empty(); queue.Pop()) arrivals.push_back(queue.top().at());
  return arrivals;
}

class EachFaultType : public testing::TestWithParam<std::size_t> {
 protected:
  const TimedFault fault_ = SamplesOf(1, TimedFault())[GetParam()];
  const TimedFault longer_ = SamplesOf(2, TimedFault())[GetParam()];
  const FaultState state_ = StateWith(fault_);
  const bool changes_arrivals_ = ArrivalsUnder(state_) != ArrivalsUnder(StateWith(std::nullopt));
};

TEST_P(EachFaultType, StrikesMessagesIfItChangesTheirArrival) {
  ASSERT_FALSE(state_.IsNone());
  EXPECT_EQ(state_.StrikesMessages(), changes_arrivals_);
}

TEST_P(EachFaultType, CanBeCreditedWithAnEffectInAScenario) {
  using internal::FaultHit;
  bool has_hit = false;
  for (int kind = 0; kind <= FaultHit::kStep; ++kind) {
    for (const char* site : {"", "site"}) {
      const FaultHit hit = {static_cast<FaultHit::Kind>(kind), kFirst, kSecond, site};
      has_hit |= internal::CausesHit(state_, hit);
      EXPECT_FALSE(internal::CausesHit(StateWith(std::nullopt), hit)) << kind;
    }
  }
  // These two are credited when the node's next step sees another time.
  const bool moves_clock = std::holds_alternative<fault::ClockDrift>(fault_) ||
                           std::holds_alternative<fault::ClockJump>(fault_);
  EXPECT_EQ(has_hit, !moves_clock) << "add it to CausesHit()";
}

TEST_P(EachFaultType, HasAStrengthThatTheShrinkerCanCompare) {
  const internal::FaultStrengths shorter = internal::FaultsOf(ScenarioWith(fault_));
  ASSERT_THAT(shorter, testing::SizeIs(1));
  // The shrinker turns random stalls into named ones of any length.
  if (longer_ == fault_ || std::holds_alternative<fault::Stall>(fault_)) return;
  const auto& [name, strength] = *shorter.begin();
  EXPECT_GT(internal::FaultsOf(ScenarioWith(longer_)).at(name), strength);
}

TEST_P(EachFaultType, LetsAFileBecomeAScheduleIfItLosesOrDelaysMessages) {
  EXPECT_EQ(ChoicesOfFile(ScenarioWith(fault_)).profile.faults.Allows(FaultKind::kHold),
            changes_arrivals_ || std::holds_alternative<fault::Pause>(fault_));
}

INSTANTIATE_TEST_SUITE_P(, EachFaultType,
                         testing::Range<std::size_t>(0, std::variant_size_v<TimedFault>));

TEST(FaultTypes, AreDrawnOnlyForNodesThatHaveWhatTheyNeed) {
  const auto is_ever_on = [](FaultKind kind, bool is_process) {
    SwarmShape shape;
    shape.replicas = 3;
    shape.message_types = 1;
    shape.window = Milliseconds(10);
    shape.files = shape.syncs_fail = shape.sockets = shape.wall_clocks = is_process;
    bool is_on = false;
    for (std::uint64_t seed = 1; seed <= 30; ++seed) is_on |= DrawSwarmPlan(seed, shape).IsOn(kind);
    return is_on;
  };
  for (const SwarmFault& fault : kSwarmFaults) {
    EXPECT_TRUE(is_ever_on(fault.kind, true)) << EnumName(fault.kind);
    EXPECT_EQ(is_ever_on(fault.kind, false),
              internal::RowOf(fault.kind).needs <= internal::FaultNeeds::kDisk)
        << EnumName(fault.kind);
  }
}

TEST(FaultTypes, OfEveryProtocolHaveARateInTheChaosProfile) {
  const FaultChoice chaos = FindProfile("chaos").value().profile.faults;
  for (const internal::FaultRow& row : internal::kFaultTable) {
    // The swarm has `lasting-loss` only on request: see kLastingFaults.
    EXPECT_EQ(chaos.RateOf(row.kind).has_value(),
              row.needs <= internal::FaultNeeds::kDisk && row.kind != FaultKind::kLastingLoss)
        << row.name;
  }
}

}  // namespace
}  // namespace stampede
