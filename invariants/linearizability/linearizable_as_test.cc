// The invariant on histories told step by step, and against `check` with the same model class.
#include "stampede/invariants/linearizability/linearizable_as.h"

#include <cstdint>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"
#include "tests/permits.h"

namespace stampede::linearizable_as_test {
namespace {

// Holds one number: `release N` puts N there, and `acquire N` takes it if it is N. It has hints,
// and no state after an unanswered operation that does nothing.
struct Slot : Semaphore {
  std::optional<State> Step(State held, const Operation& operation, const bool* seen) const {
    if (!operation.acquires) return operation.permits;
    const bool takes = held == operation.permits;
    if (seen == nullptr ? !takes : *seen != takes) return std::nullopt;
    return takes ? 0 : held;
  }
  bool IsRead(const Operation& operation, const bool* seen) const {
    return operation.acquires && seen != nullptr && !*seen;
  }
  std::optional<State> Needs(const Operation& operation, bool seen) const {
    return operation.acquires && seen ? std::optional(operation.permits) : std::nullopt;
  }
  std::optional<State> Pins(const Operation& operation, bool seen) const {
    if (!operation.acquires) return operation.permits;
    return seen ? std::optional<State>(0) : std::nullopt;
  }
};

// With this limit, every answer that takes a search is put off.
constexpr std::uint64_t kImpatient = 99;

// Steps of clients as the invariant sees them. Each step is also a line of a history file.
template <class M, std::uint64_t kMost = 2'000'000>
class Clients {
 public:
  Clients() { invariant_.Start(cluster_); }

  void Ask(std::uint16_t client, Permits::Operation operation) {
    open_[client] = {operation, OperationNumber(step_ + 1)};
    Write(client, "invoke", std::to_string(operation.permits));
    Step(client, open_[client], {});
  }
  void Answer(std::uint16_t client, bool done) {
    Effects<Permits> effects;
    effects.Return(open_[client].number, done);
    Write(client, "ok", done ? "true" : "false");
    Step(client, Receive<Permits>(), effects);
  }
  void GiveUp(std::uint16_t client) {
    Effects<Permits> effects;
    effects.GiveUp(open_[client].number);
    Write(client, "info", "null");
    Step(client, Receive<Permits>(), effects);
  }
  void Crash(std::uint16_t client) {
    Write(client, "info", "null");
    Step(client, Boot<Permits>{{}, 1}, {});
  }
  void Call(std::uint16_t client, Permits::Operation operation, bool done) {
    Ask(client, operation);
    Answer(client, done);
  }
  // Ends the run, and returns its first violation.
  const std::optional<Violation>& End() {
    if (!violation_.has_value()) violation_ = invariant_.AtEnd(Seen(0, {}, {}), ghost_);
    return violation_;
  }

  const LinearizableAs<Permits, M, kMost>& invariant() const { return invariant_; }
  const std::string& file() const { return file_; }

 private:
  Observation<Permits> Seen(std::uint16_t client, const Input<Permits>& input,
                            const Effects<Permits>& effects) const {
    return {cluster_, step_, Time(), NodeId::Client(client), input, effects, {}, {}, {}, {}, {}};
  }
  void Step(std::uint16_t client, Input<Permits>::Event event, const Effects<Permits>& effects) {
    Input<Permits> input;
    input.event = event;
    ++step_;
    ghost_.history.Learn(Seen(client, input, effects));
    if (!violation_.has_value())
      violation_ = invariant_.After(Seen(client, input, effects), ghost_);
  }
  void Write(std::uint16_t client, const std::string& type, const std::string& value) {
    if (step_ > 1000) return;
    file_ += R"({"process": )" + std::to_string(open_[client].number.value()) + R"(, "type": ")" +
             type + R"(", "f": ")" + (open_[client].operation.acquires ? "acquire" : "release") +
             R"(", "value": )" + value + "}\n";
  }

  Cluster<Permits> cluster_;
  std::vector<Invoke<Permits>> open_ = std::vector<Invoke<Permits>>(32);
  std::uint64_t step_ = 0;
  GhostState<Permits> ghost_;
  LinearizableAs<Permits, M, kMost> invariant_;
  std::optional<Violation> violation_;
  std::string file_;
};

Permits::Operation Acquire(std::int64_t permits) {
  return {true, permits};
}
Permits::Operation Release(std::int64_t permits) {
  return {false, permits};
}

TEST(LinearizableAs, AViolationNamesTheAnswersThatContradictEachOther) {
  Clients<Semaphore> clients;
  clients.Call(0, Acquire(2), true);
  clients.Call(0, Acquire(9), false);
  clients.Call(1, Acquire(2), true);
  ASSERT_TRUE(clients.End().has_value());
  EXPECT_EQ(clients.End()->summary,
            "c1: Operation{acquires true, permits 2} returned true, which is not linearizable");
  EXPECT_THAT(clients.End()->details,
              testing::ElementsAre(
                  "these operations conflict:",
                  "  c0: Operation{acquires true, permits 2} returned true, steps 1 to 2",
                  "  c1: Operation{acquires true, permits 2} returned true, steps 5 to 6"));
}

TEST(LinearizableAs, AGivenUpOperationMayTakeEffectLaterAndOnce) {
  Clients<Semaphore> clients;
  clients.Ask(0, Release(1));
  clients.GiveUp(0);
  clients.Call(0, Acquire(4), false);  // not yet
  clients.Call(1, Acquire(4), true);   // now
  EXPECT_FALSE(clients.End().has_value());
  EXPECT_EQ(clients.invariant().judged(), 2u);
  clients.Call(1, Acquire(1), true);  // not again
  EXPECT_TRUE(clients.End().has_value());
}

TEST(LinearizableAs, AnAnswerThatIsPutOffIsUndecidedUntilTheEnd) {
  Clients<Semaphore, kImpatient> clients;
  clients.Ask(0, Release(1));
  clients.Call(1, Acquire(4), true);
  EXPECT_TRUE(clients.invariant().undecided());
  EXPECT_EQ(clients.invariant().judged(), 0u);
  auto fork = clients;
  EXPECT_FALSE(clients.End().has_value());
  EXPECT_FALSE(clients.invariant().undecided());
  EXPECT_EQ(clients.invariant().judged(), 1u);
  fork.Call(1, Acquire(1), true);
  EXPECT_TRUE(fork.End().has_value());
}

TEST(LinearizableAs, ASearchThatReachesItsLimitIsUndecided) {
  Clients<Semaphore, kImpatient> clients;
  for (std::uint16_t client = 1; client < 16; ++client) clients.Ask(client, Release(1 << client));
  clients.Call(0, Acquire(1 << 20), true);
  EXPECT_FALSE(clients.End().has_value());
  EXPECT_TRUE(clients.invariant().undecided());
  EXPECT_EQ(clients.invariant().judged(), 0u);
}

// The online search tries every set of the open operations. The other one sees that none writes 99.
TEST(LinearizableAs, TheSearchOfCheckFindsWhatIsTooHardOnline) {
  Clients<Slot, kImpatient> clients;
  for (std::uint16_t client = 1; client < 16; ++client) clients.Ask(client, Release(client));
  clients.Ask(0, Acquire(99));
  for (std::uint16_t client = 1; client < 16; ++client) clients.Answer(client, true);
  clients.Answer(0, true);
  EXPECT_TRUE(clients.End().has_value());
}

// More operations than fit into the checker's memory, and than the ghost state keeps.
TEST(LinearizableAs, ALongRunIsDecided) {
  Clients<Semaphore> clients;
  clients.Ask(1, Release(1));
  clients.GiveUp(1);
  for (int i = 0; i < 500'000; ++i) {
    clients.Call(0, Acquire(3), true);
    clients.Call(0, Release(3), true);
  }
  clients.Call(0, Acquire(4), true);
  EXPECT_FALSE(clients.End().has_value());
  EXPECT_FALSE(clients.invariant().undecided());
  clients.Call(0, Acquire(1), true);
  EXPECT_TRUE(clients.End().has_value());
}

// Its types are not those of the protocol, and its state has no field list.
struct OnePermitForEachReplica {
  struct State {
    std::int64_t free = 0;
    friend bool operator==(const State&, const State&) = default;
  };
  using Operation = std::int64_t;  // the change
  using Observation = std::string;

  explicit OnePermitForEachReplica(const Cluster<Permits>& cluster) : permits(cluster.replicas) {}
  Operation ToOperation(const Permits::Operation& asked) const {
    return asked.acquires ? -asked.permits : asked.permits;
  }
  Observation ToObservation(Operation, bool done) const { return done ? "yes" : "no"; }

  State Initial() const { return {permits}; }
  std::optional<State> Step(State state, Operation change, const Observation* seen) const {
    const bool fits = state.free + change >= 0;
    if (seen != nullptr && *seen != (fits ? "yes" : "no")) return std::nullopt;
    return State{state.free + (fits ? change : 0)};
  }
  std::uint64_t Hash(State state) const { return static_cast<std::uint64_t>(state.free); }

  std::int64_t permits;
};

TEST(LinearizableAs, AModelConvertsOperationsAndReadsTheCluster) {
  Clients<OnePermitForEachReplica> clients;
  clients.Call(0, Acquire(3), true);
  clients.Call(0, Acquire(1), false);
  EXPECT_FALSE(clients.End().has_value());
  clients.Call(0, Acquire(1), true);
  EXPECT_TRUE(clients.End().has_value());
}

// Clients of an object that follows M. With `corrupts`, one answer in eight is flipped. Returns the
// number of answers.
template <class M, std::uint64_t kMost>
std::uint64_t PlayAtRandom(std::uint64_t seed, bool corrupts, Clients<M, kMost>& clients) {
  std::uint64_t drawn = 0;
  const auto draw = [&](std::uint64_t below) { return Mix(seed, ++drawn) % below; };
  struct Pending {
    Permits::Operation operation;
    std::optional<bool> done;  // set once it has taken effect
  };
  typename M::State state = M().Initial();
  const auto execute = [&](Pending& pending) {
    const bool yes = true;
    const auto after = M().Step(state, pending.operation, &yes);
    pending.done = after.has_value();
    state = after.value_or(state);
  };
  std::vector<std::optional<Pending>> open(2 + draw(4));
  std::vector<Pending> lost;
  std::uint64_t answers = 0;
  for (std::uint64_t left = 10 + draw(70); left > 0; --left) {
    const auto client = static_cast<std::uint16_t>(draw(open.size()));
    std::optional<Pending>& pending = open[client];
    if (!lost.empty() && !lost.back().done.has_value() && draw(8) == 0) execute(lost.back());
    if (!pending.has_value()) {
      pending = Pending{{draw(5) < 3, static_cast<std::int64_t>(1 + draw(3))}, {}};
      clients.Ask(client, pending->operation);
    } else if (draw(12) == 0) {
      draw(2) == 0 ? clients.GiveUp(client) : clients.Crash(client);
      lost.push_back(*std::exchange(pending, std::nullopt));
    } else if (!pending->done.has_value()) {
      execute(*pending);
    } else {
      clients.Answer(client, *pending->done != (corrupts && draw(8) == 0));
      pending.reset();
      ++answers;
    }
  }
  return answers;
}

template <class M, std::uint64_t kMost>
void ExpectTheVerdictsOfCheck() {
  constexpr std::uint64_t kHistories = 2'000;
  const OwnType type = OwnType::Of(M());
  ReadOptions options;
  options.own = &type;
  std::uint64_t violations = 0;
  std::uint64_t undecided = 0;
  for (std::uint64_t seed = 0; seed < kHistories; ++seed) {
    const bool corrupts = seed % 2 == 1;
    Clients<M, kMost> clients;
    const std::uint64_t answers = PlayAtRandom(seed, corrupts, clients);
    const std::optional<Violation>& violation = clients.End();
    if (!violation.has_value() && clients.invariant().undecided()) {
      ++undecided;
      continue;
    }
    const auto recorded = ReadHistory(clients.file(), options);
    ASSERT_TRUE(recorded.ok()) << recorded.status() << "\n" << clients.file();
    const CheckReport report = CheckRecorded("file", clients.file(), *recorded);
    ASSERT_EQ(violation.has_value(), report.finding.verdict == linearizability::Verdict::kViolation)
        << clients.file();
    if (!violation.has_value()) {
      ASSERT_EQ(clients.invariant().judged(), answers) << clients.file();
      continue;
    }
    ASSERT_TRUE(corrupts) << clients.file();
    // The wrong answer is the last of a conflict, or else the first line names its step.
    const bool has_conflict = violation->details[0] == "these operations conflict:";
    ASSERT_THAT(has_conflict ? violation->details.back() : violation->details[0],
                testing::EndsWith((has_conflict ? " to " : "answered in step ") +
                                  std::to_string(report.answered.number)))
        << clients.file();
    ++violations;
  }
  EXPECT_GT(violations, kHistories / 20);
  EXPECT_LE(undecided, kMost == kImpatient ? kHistories / 20 : 0);
}

TEST(LinearizableAs, AgreesWithCheck) {
  ExpectTheVerdictsOfCheck<Semaphore, 2'000'000>();
}
TEST(LinearizableAs, AgreesWithCheckOnAModelWithHints) {
  ExpectTheVerdictsOfCheck<Slot, 2'000'000>();
}
TEST(LinearizableAs, AgreesWithCheckIfAnswersArePutOff) {
  ExpectTheVerdictsOfCheck<Semaphore, kImpatient>();
}

}  // namespace
}  // namespace stampede::linearizable_as_test
