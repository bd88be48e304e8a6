#include "stampede/core/calls/calls.h"

#include <gtest/gtest.h>
#include <optional>
#include <set>
#include <vector>

#include "stampede/core/calls/test_caller.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/protocol.h"
#include "stampede/core/values/field_type.h"

namespace stampede {
namespace {

using StoreCalls = TestCaller::Store::Calls<int>;
static_assert(FieldType<StoreCalls>);

class CallsTest : public testing::Test {
 protected:
  void Restart(std::uint32_t incarnation) {
    calls_ = {};
    calls_.Start(Boot<TestCaller>{{}, incarnation});
  }
  void Send(RetryPolicy policy = {}) {
    calls_.Send(TestCaller::kStore, TestCaller::Store::GetObject{"k"}, 7, out_, policy);
  }
  std::optional<StoreCalls::Done> Reply(CallId id, StoreStatus status) {
    return calls_.OnReply({.status = status, .call = id}, out_);
  }
  std::vector<CallId> Attempts() const {
    std::vector<CallId> ids;
    for (const auto& item : out_.items()) {
      if (item.kind == EffectKind::kSend)
        ids.push_back(std::get<TestCaller::Store::GetObject>(out_.message(item)).call);
    }
    return ids;
  }
  bool IsTimerSet() const { return out_.items().back().kind == EffectKind::kSetTimer; }

  StoreCalls calls_;
  Effects<TestCaller> out_;
};

TEST_F(CallsTest, IgnoresAReplyToAnEarlierIncarnation) {
  Restart(0);
  Send();
  Restart(1);
  Send();
  EXPECT_LT(Attempts()[0].serial(), Attempts()[1].serial());
  EXPECT_FALSE(Reply(Attempts()[0], StoreStatus::kOk).has_value());
  EXPECT_TRUE(Reply(Attempts()[1], StoreStatus::kOk).has_value());
}

TEST_F(CallsTest, TheObjectsOfANodeShareNoTimerAndNoId) {
  const Boot<TestCaller> boot;
  std::vector<StoreCalls> objects(5);
  for (StoreCalls& object : objects) {
    object.Start(boot);
    object.Send(TestCaller::kStore, TestCaller::Store::GetObject{"k"}, 7, out_);
  }
  const std::vector<CallId> ids = Attempts();
  EXPECT_EQ(ids[0].number, 1U);  // as in stored scenarios
  for (std::size_t call = 0; call < ids.size(); ++call) {
    for (std::size_t object = 0; object < objects.size(); ++object) {
      StoreCalls copy = objects[object];
      out_.Clear();
      copy.OnTimer({ids[call].number}, out_);
      EXPECT_EQ(out_.Sends(), call == object);
      EXPECT_EQ(copy.OnReply({.call = ids[call]}, out_).has_value(), call == object);
    }
  }
}

struct StartsCalls : TestCaller {
  using Replica = StoreCalls;
  static void Step(const Context<StartsCalls>&, Replica& self, const Input<StartsCalls>& input,
                   Effects<StartsCalls>&) {
    self.Start(std::get<Boot<StartsCalls>>(input.event));
  }
};

TEST(Calls, TheSameBootGivesTheSameState) {
  const Cluster<StartsCalls> cluster;
  const Context<StartsCalls> context(cluster, TestCaller::kCaller);
  const Input<StartsCalls> input{};
  EXPECT_EQ(Next(context, StoreCalls(), input).first, Next(context, StoreCalls(), input).first);
}

TEST_F(CallsTest, FailsAnAssertionWithoutStart) {
  Send();
  EXPECT_EQ(out_.failed_claim(), "OnStart calls Calls::Start");
}

TEST_F(CallsTest, WaitsLongerForEachAttemptUntilItIsCanceled) {
  Restart(0);
  Send({.attempts = 0, .timeout = Milliseconds(10)});
  for (const int expected : {20, 40, 80, 80, 80}) {
    EXPECT_FALSE(calls_.OnTimer({1}, out_).has_value());
    EXPECT_EQ(out_.items().back().delay, Milliseconds(expected));
  }
  calls_.CancelAll(out_);
  EXPECT_FALSE(IsTimerSet());
  EXPECT_FALSE(Reply(Attempts().back(), StoreStatus::kOk).has_value());
}

// Each attempt has a fate that the caller cannot see. Its replies come late, twice or never.
TEST_F(CallsTest, NeverDeniesAnEffectThatAnAttemptMayHave) {
  std::set<std::pair<CallOutcome, bool>> seen;
  for (std::uint64_t key = 0; key < 5'000; ++key) {
    out_.Clear();
    Restart(0);
    Send();
    const auto fate = [key](CallId id) {
      return std::array{StoreStatus::kOk, StoreStatus::kInternalError, StoreStatus::kSlowDown,
                        StoreStatus::kSlowDown}[Below(Draw(key, id.attempt), 4)];
    };
    std::optional<StoreCalls::Done> done;
    for (std::uint64_t turn = 10; !done.has_value(); ++turn) {
      ASSERT_TRUE(IsTimerSet());
      const std::vector<CallId> ids = Attempts();
      const std::uint64_t pick = Below(Draw(key, turn), ids.size() + 1);
      done = pick == ids.size() ? calls_.OnTimer({1}, out_) : Reply(ids[pick], fate(ids[pick]));
    }
    const std::vector<CallId> ids = Attempts();
    const bool has_other_effect = std::ranges::any_of(ids, [&](CallId id) {
      return fate(id) != StoreStatus::kSlowDown && !(done->reply && done->reply->call == id);
    });
    ASSERT_TRUE(done->in_doubt || !has_other_effect) << key;
    ASSERT_EQ(done->reply.has_value(), done->outcome == CallOutcome::kAnswered);
    ASSERT_TRUE(done->reply.has_value() ? done->reply->ok() : ids.size() == 3);
    ASSERT_TRUE(calls_.empty() && !IsTimerSet() && done->purpose == 7);
    ASSERT_FALSE(Reply(ids[0], StoreStatus::kOk).has_value());
    seen.emplace(done->outcome, done->in_doubt);
  }
  using enum CallOutcome;
  EXPECT_EQ(seen, (decltype(seen){
                      {kAnswered, false}, {kAnswered, true}, {kFailed, false}, {kUnknown, true}}));
}

}  // namespace
}  // namespace stampede
