// The judge against a sequential system on generated histories, and on histories that are written
// out.
#include "stampede/harness/judge.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/harness/test_system.h"

namespace stampede::harness::judge_test {

using ::testing::HasSubstr;
using ::testing::StartsWith;
using enum OperationType;
using Kind = WorkloadKind;

struct Made {
  std::uint16_t client = 0;
  Operation operation;
  std::optional<Result> result = {};  // none: it timed out, or was refused
  std::uint64_t invoked = 0;          // steps, which are milliseconds too
  std::uint64_t ended = 0;
  bool refused = false;
};

// "name: summary; details" of the first violation, or "". The judges are copied now and then.
std::string Verdict(const WorkloadSpec& workload, const std::vector<Made>& history) {
  std::vector<std::pair<std::uint64_t, std::size_t>> events;
  for (std::size_t i = 0; i < history.size(); ++i)
    events.insert(events.end(), {{history[i].invoked, i}, {history[i].ended, i}});
  std::ranges::sort(events);
  std::string said;
  const auto note = [&said](const std::optional<Violation>& found) {
    if (!found.has_value() || !said.empty()) return;
    said = found->invariant + ": " + found->summary;
    for (const std::string& detail : found->details) said += "; " + detail;
  };
  for (std::size_t check = 0; check < kInfoOfChecks.size() && said.empty(); ++check) {
    Judge judge;
    judge.Start(workload, static_cast<Check>(check));
    Moment at;
    for (const auto& [step, i] : events) {
      if (step % 64 == 5) judge = Judge(judge);
      const Made& made = history[i];
      const Call call{NodeId::Client(made.client), OperationNumber(i + 1)};
      at = {step, Time() + Milliseconds(static_cast<std::int64_t>(step))};
      note(step == made.invoked      ? judge.Invoke(call, at, made.operation)
           : made.result.has_value() ? judge.Answer(call, at, *made.result)
           : made.refused            ? judge.Fail(call, at)
                                     : judge.Abandon(call, at));
      if (!said.empty()) return said;
    }
    note(judge.Conclude(at));
    if (said.empty() && judge.undecided()) return "undecided";
  }
  return said;
}

// Clients overlap at random. An operation that times out takes effect at once, later, or never.
std::vector<Made> Generate(Kind kind, std::uint64_t seed, std::size_t size, bool is_small) {
  constexpr std::uint16_t kClients = 3;
  std::uint64_t draws = 0;
  const auto below = [&](std::uint64_t bound) { return Below(Draw(seed, ++draws), bound); };
  SequentialSystem system{kind};
  Aim aim;
  aim.Start(kind, seed, true);
  std::vector<Made> history;
  std::vector<std::optional<std::size_t>> open(kClients);
  std::vector<Operation> delayed;
  const auto execute = [&](const Operation& operation) {
    return system.Execute(operation, static_cast<std::int64_t>(below(is_small ? 2 : 4)));
  };
  const auto is_open = [](const auto& one) { return one.has_value(); };
  for (std::uint64_t step = 1; history.size() < size || std::ranges::any_of(open, is_open);
       ++step) {
    const auto client = static_cast<std::uint16_t>(below(kClients));
    if (!delayed.empty() && below(8) == 0) {
      execute(delayed.back());
      delayed.pop_back();
    }
    if (!open[client].has_value()) {
      if (history.size() == size) continue;
      Operation operation = DrawOperationOf(kind, seed, kClients, client, step);
      aim.Point(client, step, operation);
      // An operation on two logs is not atomic, which a trial of all orders does not know.
      if (is_small && operation.offsets.has_value())
        operation.offsets = Offsets{{"k0", operation.offsets->begin()->second}};
      if (is_small && operation.keys.has_value()) operation.keys = {{"k0"}};
      if (is_small && operation.key.has_value()) operation.key = "k0";
      aim.Invoked(client, operation);
      open[client] = history.size();
      history.push_back({.client = client, .operation = operation, .invoked = step});
      continue;
    }
    Made& made = history[*open[client]];
    if (!made.result.has_value() && below(8) > 0) {
      made.result = execute(made.operation);
      continue;
    }
    if (!made.result.has_value()) {
      made.refused = !is_small && below(2) == 0;
      if (!made.refused) delayed.push_back(made.operation);
    } else if (below(12) == 0) {
      made.result.reset();
    } else {
      aim.Answered(client, *made.result);
    }
    made.ended = step;
    open[client].reset();
  }
  return history;
}

bool MayBeAnswered(Result truth, Result answer) {
  // A cas may say that a missing value is another one.
  if (truth.outcome == Outcome::kKeyDoesNotExist && answer.outcome == Outcome::kPreconditionFailed)
    return true;
  for (Result* one : {&truth, &answer}) {
    if (one->elements.has_value()) std::ranges::sort(*one->elements);
    if (one->msgs.has_value())
      std::erase_if(*one->msgs, [](const auto& log) { return log.second.empty(); });
  }
  return truth == answer;
}

// Tries all orders of the operations that are `left`, and all choices of the system.
bool SomeOrderFits(const std::vector<Made>& history, std::uint32_t left,
                   const SequentialSystem& system) {
  std::uint64_t first_end = ~std::uint64_t{0};
  for (std::size_t i = 0; i < history.size(); ++i) {
    if ((left >> i & 1) != 0 && history[i].result)
      first_end = std::min(first_end, history[i].ended);
  }
  if (first_end == ~std::uint64_t{0}) return true;
  const bool chooses = system.kind == Kind::kKafka || system.kind == Kind::kLock;
  std::int64_t most = 0;  // no larger choice can matter
  for (const Made& made : history) {
    if (!chooses || !made.result.has_value()) continue;
    most = std::max({most, made.result->value.value_or(0), std::int64_t{1}});
    for (const auto& [key, log] : made.result->msgs.value_or(LogMessages()))
      most = std::max(most, log.empty() ? 0 : log.back().first);
  }
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Made& made = history[i];
    if ((left >> i & 1) == 0 || made.invoked > first_end) continue;
    const bool matters = made.operation.type == kSend || made.operation.type == kCommitOffsets;
    if (!made.result && (made.operation.ReadsOnly() || (chooses && !matters))) continue;
    std::set<std::uint64_t> tried;
    for (std::int64_t choice = 0; choice <= most; ++choice) {
      SequentialSystem after = system;
      const Result result = after.Execute(made.operation, choice);
      if (made.result.has_value() && !MayBeAnswered(result, *made.result)) continue;
      if (!tried.insert(Fingerprint(result)).second) continue;
      if (SomeOrderFits(history, left & ~(1u << i), after)) return true;
    }
  }
  return false;
}

// Gives one answer that of another operation of its type, or a number next to its own.
void Mutate(std::vector<Made>& history, std::uint64_t seed) {
  for (std::uint64_t i = 0; i < 200; ++i) {
    const std::uint64_t draw = Draw(SubKey(seed, "mutation"), i);
    Made& made = history[Below(Draw(draw, 1), history.size())];
    const Made& other = history[Below(Draw(draw, 2), history.size())];
    if (!made.result || !other.result || made.operation.type != other.operation.type) continue;
    Result& result = *made.result;
    if (!(result == *other.result)) {
      result = *other.result;
    } else if (result.value > 1) {
      *result.value += Below(draw, 2) == 0 ? 1 : -1;
    } else if (result.elements.has_value() && !result.elements->empty()) {
      result.elements->erase(result.elements->begin());
    } else if (result.msgs.has_value() && !(*result.msgs)["k0"].empty()) {
      (*result.msgs)["k0"].erase((*result.msgs)["k0"].begin());
    } else if (made.operation.token > 0 && made.operation.type == kWrite) {
      --*made.operation.token;
    } else {
      continue;
    }
    return;
  }
}

class EachWorkload : public testing::TestWithParam<Kind> {};
INSTANTIATE_TEST_SUITE_P(Harness, EachWorkload,
                         testing::Values(Kind::kRegister, Kind::kKv, Kind::kCounter, Kind::kSet,
                                         Kind::kBroadcast, Kind::kUniqueIds, Kind::kQueue,
                                         Kind::kKafka, Kind::kLock));

TEST_P(EachWorkload, ASequentialSystemKeepsEveryPromise) {
  for (std::uint64_t seed = 0; seed < 6; ++seed) {
    const std::vector<Made> history = Generate(GetParam(), seed, 80, false);
    for (const Made& made : history) ASSERT_TRUE(CheckFields(GetParam(), made.operation).ok());
    for (std::size_t i = 0; i < EnumCount<Promise>(); ++i) {
      const WorkloadSpec workload{GetParam(), static_cast<Promise>(i)};
      if (!Validate(workload).ok()) continue;
      ASSERT_EQ(Verdict(workload, history), "") << EnumName(workload.promise) << ", seed " << seed;
    }
  }
}

TEST_P(EachWorkload, TheJudgeAgreesWithATrialOfAllOrders) {
  constexpr std::uint64_t kSeeds = 300;
  std::uint64_t wrong = 0;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    std::vector<Made> history = Generate(GetParam(), seed, 8, true);
    Mutate(history, seed);
    std::string shown;
    std::set<std::string> ids;
    bool fits = true;
    for (const Made& made : history) {
      const std::string answer = made.result.has_value() ? made.result->ToString() : "?";
      shown += std::to_string(made.invoked) + "-" + std::to_string(made.ended) + " " +
               made.operation.ToString() + " -> " + answer + "\n";
      fits = fits && (!made.result.has_value() || ids.insert(answer).second);
    }
    if (GetParam() != Kind::kUniqueIds) fits = SomeOrderFits(history, 0xFF, {GetParam()});
    const std::string said = Verdict({GetParam(), Promise::kLinearizable}, history);
    ASSERT_EQ(said.empty(), fits) << "seed " << seed << "\n" << shown << said;
    wrong += fits ? 0 : 1;
  }
  EXPECT_GT(wrong, kSeeds / 10);
  EXPECT_LT(wrong, kSeeds);
}

// The operations one after the other, each by a client of its own.
std::vector<Made> InARow(
    const std::vector<std::pair<Operation, std::optional<Result>>>& operations) {
  std::vector<Made> history;
  for (const auto& [operation, result] : operations) {
    const std::uint64_t step = 10 * history.size() + 10;
    history.push_back(
        {static_cast<std::uint16_t>(history.size()), operation, result, step, step + 1});
  }
  return history;
}
Result Value(std::int64_t value) {
  return {.value = value};
}
const Result kOk;
const Result kRefused{Outcome::kPreconditionFailed};
const Result kNoKey{Outcome::kKeyDoesNotExist};

TEST(Judge, EachLevelAllowsWhatAStrongerOneForbids) {
  auto history = InARow({{{.type = kWrite, .value = 1}, kOk},
                         {{.type = kWrite, .value = 2}, kOk},
                         {{kRead}, Value(2)},
                         {{kRead}, Value(1)}});
  const auto keeps = [&](Promise promise) { return Verdict({Kind::kRegister, promise}, history); };
  history[1].client = 0;
  EXPECT_THAT(keeps(Promise::kLinearizable), StartsWith("linearizability: c3: read"));
  EXPECT_EQ(keeps(Promise::kSequential), "");

  history[3].client = 2;
  EXPECT_THAT(keeps(Promise::kSequential), StartsWith("consistency: the response to c2"));
  EXPECT_THAT(keeps(Promise::kCausal), HasSubstr("violates the consistency model causal"));
  EXPECT_THAT(keeps(Promise::kMonotonic), HasSubstr("read -> 1 (step 41)"));
  EXPECT_EQ(keeps(Promise::kReadYourWrites), "");

  history[3].client = 0;
  EXPECT_THAT(keeps(Promise::kReadYourWrites), StartsWith("consistency: the response to c0"));
  EXPECT_EQ(keeps(Promise::kEventual), "");

  history[3].result = Value(3);
  EXPECT_THAT(keeps(Promise::kEventual), HasSubstr("no client has given 3"));
  EXPECT_EQ(keeps(Promise::kUnchecked), "");
}

TEST(Judge, DecidesAtTheEndWhatItHasPutOff) {
  std::vector<Made> history = Generate(Kind::kQueue, 1, 100, false);
  history.push_back({0, {kDequeue}, Value(7), 5000, 5001});
  EXPECT_THAT(
      Verdict({Kind::kQueue}, history),
      HasSubstr("dequeue returned 7, which is not linearizable; it was invoked in step 5000"));
}

TEST(Judge, ACasCannotDenyAKeyThatExists) {
  auto history = InARow({{{.type = kWrite, .key = "k", .value = 1}, kOk},
                         {{.type = kCas, .key = "k", .from = 2, .to = 3}, kNoKey}});
  EXPECT_THAT(Verdict({Kind::kKv}, history), HasSubstr("the key exists"));
  EXPECT_EQ(Verdict({Kind::kKv, Promise::kReadYourWrites}, history), "");
  history[1].client = 0;
  EXPECT_THAT(Verdict({Kind::kKv, Promise::kReadYourWrites}, history), StartsWith("consistency"));
}

TEST(Judge, AnAnswerHasTheFormOfItsOperation) {
  EXPECT_THAT(Verdict({Kind::kBroadcast}, InARow({{{kRead}, kOk}})), HasSubstr("does not fit"));
  EXPECT_THAT(Verdict({Kind::kLock}, InARow({{{kAcquire}, kOk}})), HasSubstr("does not fit"));
  EXPECT_THAT(Verdict({Kind::kRegister}, InARow({{{.type = kWrite, .value = 1}, kRefused}})),
              HasSubstr("does not fit"));
}

TEST(Judge, WhatEveryNodeHasRefusedHasNoEffect) {
  const std::tuple<Kind, Operation, Operation, Result> cases[] = {
      {Kind::kRegister, {.type = kWrite, .value = 2}, {kRead}, Value(2)},
      {Kind::kCounter, {.type = kAdd, .delta = 2}, {kRead}, Value(2)},
      {Kind::kBroadcast, {.type = kBroadcast, .message = 2}, {kRead}, {.elements = {{2}}}},
      {Kind::kQueue, {.type = kEnqueue, .value = 2}, {kDequeue}, Value(2)},
      {Kind::kKafka,
       {.type = kSend, .key = "k", .msg = 2},
       {.type = kPoll, .offsets = Offsets{{"k", 0}}},
       {.msgs = LogMessages{{"k", {{0, 2}}}}}}};
  for (const auto& [kind, change, read, seen] : cases) {
    auto history = InARow({{change, std::nullopt}, {read, seen}});
    EXPECT_EQ(Verdict({kind}, history), "");
    history[0].refused = true;
    EXPECT_THAT(Verdict({kind}, history), StartsWith("failed-operations")) << EnumName(kind);
    history[0].ended = 30;
    EXPECT_THAT(Verdict({kind}, history), StartsWith("failed-operations")) << EnumName(kind);
  }
  auto history = InARow({{{.type = kEnqueue, .value = 2}, kOk},
                         {{kDequeue}, std::nullopt},
                         {{kDequeue}, Result{Outcome::kEmpty}}});
  EXPECT_EQ(Verdict({Kind::kQueue}, history), "");
  history[1].refused = true;
  EXPECT_THAT(Verdict({Kind::kQueue}, history), StartsWith("linearizability"));
}

TEST(Judge, AnEventualLogMayBeStaleButHasNoHoles) {
  const auto after_two_sends = [](LogMessages::mapped_type polled) {
    return Verdict({Kind::kKafka},
                   InARow({{{.type = kSend, .key = "k", .msg = 1}, Value(4)},
                           {{.type = kSend, .key = "k", .msg = 2}, Value(3)},
                           {{.type = kPoll, .offsets = Offsets{{"k", 0}}},
                            Result{.msgs = LogMessages{{"k", std::move(polled)}}}}}));
  };
  EXPECT_EQ(after_two_sends({}), "");
  EXPECT_EQ(after_two_sends({{3, 2}, {4, 1}}), "");
  EXPECT_THAT(after_two_sends({{4, 1}}), HasSubstr("it skips offset 3"));
  EXPECT_THAT(after_two_sends({{3, 1}}), HasSubstr("earlier it held 2"));
  EXPECT_THAT(after_two_sends({{2, 1}}), HasSubstr("at offset 4 too"));
}

TEST(Judge, ALeaseExcludesOthersFromItsInvocationOn) {
  const auto with_lease = [](std::int64_t milliseconds, const std::vector<Made>& history) {
    return Verdict({.kind = Kind::kLock, .lease = Milliseconds(milliseconds)}, history);
  };
  auto history = InARow({{{kAcquire}, Value(1)}, {{kAcquire}, Value(2)}});
  EXPECT_EQ(with_lease(0, history), "");
  EXPECT_EQ(with_lease(11, history), "");
  EXPECT_THAT(with_lease(12, history), HasSubstr("two clients hold the lock"));

  history[0].ended = 50;  // the first answer is overtaken
  EXPECT_EQ(with_lease(11, history), "");
  EXPECT_THAT(with_lease(12, history), HasSubstr("two clients hold the lock"));

  history[0].ended = 11;
  history.push_back({0, {.type = kRelease, .token = 1}, std::nullopt, 15, 16});
  EXPECT_EQ(with_lease(100, history), "");
  history.back().operation = {kAcquire};
  EXPECT_EQ(with_lease(100, history), "");
}

TEST(Workload, HasMaelstromsNamesAndSaysWhichPromisesItHas) {
  EXPECT_EQ(ParseWorkload("lin-kv")->kind, Kind::kKv);
  EXPECT_EQ(ParseWorkload("g-set")->promise, Promise::kEventual);
  EXPECT_EQ(ParseWorkload("set")->promise, Promise::kLinearizable);
  EXPECT_THAT(std::string(ParseWorkload("gset").status().message()), HasSubstr("g-set"));
  EXPECT_EQ(Validate({Kind::kLock, Promise::kEventual}).message(),
            "the workload lock has no promise eventual; it has linearizable, unchecked");
  EXPECT_FALSE(Validate({.kind = Kind::kKv, .lease = Seconds(1)}).ok());
}

TEST(Workload, AimsACasAtTheValueOfAnotherClient) {
  for (const bool aims : {false, true}) {
    Aim aim;
    aim.Start(Kind::kKv, 1, aims);
    for (const std::string_view key : kDrawnKeys) {
      aim.Invoked(0, {.type = kRead, .key = std::string(key)});
      aim.Answered(0, Value(777));
    }
    const Operation drawn = DrawOperationOf(Kind::kKv, kCas, 1, 2, 1, 5);
    Operation aimed = drawn;
    aim.Point(1, 5, aimed);
    EXPECT_EQ(aimed.from, aims ? 777 : drawn.from);
    EXPECT_EQ(aimed.to, drawn.to);
  }
}

TEST(Operation, KeepsTheFingerprintThatTracesHold) {
  const std::optional<std::int64_t> none;
  const std::optional<std::string> key = "k1";
  EXPECT_EQ(Fingerprint(Operation{.type = kWrite, .key = key, .value = 4}),
            Fingerprint(std::tuple(1, key, std::optional(4), none, none, none, none)));
  EXPECT_EQ(Fingerprint(Value(4)), Fingerprint(std::tuple(0, std::optional(4), none)));
  EXPECT_NE(Fingerprint(Operation{.msg = 4}), Fingerprint(Operation{.token = 4}));
}

// The counts that fail a hunt whose only run has `first` `times` times, then `repeated` five times.
std::string LackingSuccesses(const WorkloadSpec& workload, Check check,
                             const std::pair<Operation, Result>& first,
                             const std::pair<Operation, Result>& repeated,
                             std::uint64_t times = 1) {
  Judge judge;
  judge.Start(workload, check);
  for (std::uint64_t i = 1; i <= times + 5; ++i) {
    const auto& [operation, result] = i <= times ? first : repeated;
    const Call call{NodeId::Client(0), OperationNumber(i)};
    judge.Invoke(call, {.step = 2 * i}, operation);
    EXPECT_FALSE(judge.Answer(call, {.step = 2 * i + 1}, result).has_value());
  }
  std::string lacking;
  judge.CountSuccesses(workload.kind, [&](const stampede::internal::Judged& judged) {
    if (judged.is_on && judged.is_required && judged.count == 0) lacking += judged.check;
  });
  return lacking;
}

TEST(Successes, AreDemandedOfTheHolderOfALock) {
  const auto lacking = [](const Result& grant, const Operation& refused) {
    return LackingSuccesses({Kind::kLock}, Check::kLinearizability, {{kAcquire}, grant},
                            {refused, {Outcome::kPreconditionFailed}});
  };
  EXPECT_EQ(lacking({Outcome::kPreconditionFailed}, {kAcquire}), "successful-acquire");
  EXPECT_EQ(lacking(Value(7), {.type = kWrite, .token = 7}), "successful-write");
  EXPECT_EQ(lacking(Value(7), {.type = kWrite, .token = 6}), "");
}

TEST(Successes, AreDemandedForEachKeyAndForItsLatestValue) {
  using enum Outcome;
  const auto lacking = [](const Operation& operation, Outcome outcome, std::uint64_t writes = 1) {
    return LackingSuccesses({Kind::kKv, Promise::kEventual}, Check::kEventualConsistency,
                            {{kWrite, "k0", 7}, {}}, {operation, {outcome}}, writes);
  };
  EXPECT_EQ(lacking({kCas, "k0", {}, 7, 8}, kPreconditionFailed), "successful-cas");
  EXPECT_EQ(lacking({kCas, "k0", {}, 6, 8}, kPreconditionFailed), "");
  EXPECT_EQ(lacking({kRead, "k0"}, kKeyDoesNotExist), "successful-read");
  EXPECT_EQ(lacking({kRead, "k1"}, kKeyDoesNotExist), "");
  EXPECT_EQ(lacking({kWrite, "k1", 8}, kTimeout, 20), "answers-for-k1");
  EXPECT_EQ(lacking({kWrite, "k1", 8}, kTimeout, 3), "") << "faults may explain that";
}

TEST(Operation, OfTheUserIsWrittenReadAndSpoiled) {
  const Operation own{.type = kOwn, .name = "push", .json = "[1]"};
  EXPECT_EQ(own.ToString(), "push [1]");
  EXPECT_TRUE(CheckFields(Kind::kOwn, own).ok());
  EXPECT_FALSE(CheckFields(Kind::kQueue, own).ok());
  Operation read;
  EXPECT_TRUE(FromJson(ToJson(own), read).ok());
  EXPECT_EQ(read, own);

  Result result{.json = R"({"a":[true,"x"],"b":{"c":7}})"};
  EXPECT_EQ(ToJson(result)["a"][1], "x");
  Spoil(result);
  EXPECT_EQ(result.json, R"({"a":[true,"x"],"b":{"c":-1}})");
}

}  // namespace stampede::harness::judge_test
