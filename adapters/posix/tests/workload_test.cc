// The harness's clients against an unchanged program: handshakes, final reads, and aimed verbs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "stampede/posix/posix.h"
#include "stampede/testing/hunt.h"

STAMPEDE_DECLARE_PROGRAM(probe);

namespace stampede::posix {

// ServesAQueue in probe_program.cc.
struct QueueProgram {
  static constexpr auto kMain = stampede_main_probe;
  static constexpr std::uint16_t kPort = 7000;
  static constexpr std::uint16_t kReplicas = 1;
  static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kQueue,
                                                      harness::Promise::kEventual};
  enum class Defect : std::uint8_t { kNone, kDrops, kIsBusy };
  friend constexpr auto EnumNames(Defect) { return Names("none", "drops", "is-busy"); }

  static Command CommandOf(const auto& context) {
    return {{"queue", "r0", "0", std::to_string(static_cast<int>(context.config.defect))}};
  }
  static Greeting Greet(const Handshake& handshake, std::string& received) {
    const auto line = TakeLine(received);
    if (!line.has_value()) return Greeting::Incomplete();
    if (*line == "busy") return Greeting::Refused();
    if (handshake.sent > 0) return Greeting::Done();
    return Greeting::Send(std::to_string(std::stoi(*line) + 1) + "\n");
  }
  static std::string Encode(const harness::Request& request) {
    return request.operation.ToString() + "\n";
  }
  static Reply Decode(const harness::Request&, std::string& received) {
    const auto line = TakeLine(received);
    if (!line.has_value()) return Reply::Incomplete();
    if (*line == "empty") return Reply::Answer({harness::Outcome::kEmpty});
    return *line == "ok" ? Reply::Answer() : Reply::Answer({.value = std::stoll(*line)});
  }
};
struct QueueInMemory : Posix<QueueProgram, QueueInMemory> {
  static FaultBudget Budget(const auto&) { return {.crashes = 0, .restarts = false}; }
};

namespace {

std::string FoundInQueue(const std::string& defect) {
  const auto hunt = Hunt<QueueInMemory>(
      {.runs = 100, .choices = {.defect = defect}, .shrink_for = std::chrono::seconds(0)});
  if (hunt.ok() && !hunt->findings.empty()) return hunt->findings[0].outcome.violation->invariant;
  return hunt.ok() && hunt->survived() ? "" : ShowHunt(hunt);
}

TEST(ProgramWithWorkload, GetsAHandshakeOnEachConnection) {
  EXPECT_EQ(FoundInQueue(""), "");
}

TEST(ProgramWithWorkload, MayRefuseAHandshake) {
  EXPECT_EQ(FoundInQueue("is-busy"), "");
}

TEST(ProgramWithWorkload, LosesNoElementUnnoticed) {
  EXPECT_EQ(FoundInQueue("drops"), "convergence");
}

struct WithVerbs {
  using Message = std::variant<NoResult>;
  using Operation = Payload;
  using Result = std::string;
};

// The value that c1's cas mostly expects after c0's operation has got the answer.
std::string ExpectedAfter(const std::string& operation, const std::string& answer, bool aims) {
  internal::CasAim aim;
  aim.Start(0, 1, aims);
  Effects<WithVerbs> effects;
  effects.Return(answer);
  aim.Learn<WithVerbs>(0, {{}, 0, Invoke<WithVerbs>{Payload(operation)}}, effects);
  std::vector<std::string> expected;
  for (std::uint64_t index = 0; index < 21; ++index) {
    Payload cas("cas x own new");
    aim.Point(1, index, cas);
    const Request request = internal::RequestOf(1, index, cas);
    EXPECT_EQ(request.new_value, "new");
    expected.push_back(request.value);
  }
  std::ranges::sort(expected);
  return expected[expected.size() / 2];
}

TEST(ProgramWithVerbs, GetsCasOperationsThatExpectAnotherClientsValue) {
  EXPECT_EQ(ExpectedAfter("put x a", "ok", true), "a");
  EXPECT_EQ(ExpectedAfter("get x", "b", true), "b");
  EXPECT_EQ(ExpectedAfter("cas x a c", "ok", true), "c");
  EXPECT_EQ(ExpectedAfter("cas x a c", "no", true), "own");
  EXPECT_EQ(ExpectedAfter("put y a", "ok", true), "own");
  EXPECT_EQ(ExpectedAfter("get x", "", true), "own");
  EXPECT_EQ(ExpectedAfter("get x", "two words", true), "own");
  EXPECT_EQ(ExpectedAfter("put x a", "ok", false), "own");
}

}  // namespace
}  // namespace stampede::posix
