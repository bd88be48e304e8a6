#include "stampede/hosted/coroutines.h"

#include <gmock/gmock.h>
#include <stdexcept>

#include "stampede/hosted/test_host.h"
#include "stampede/hosted/text.h"
#include "stampede/hosted/timer.h"

namespace stampede::hosted {
namespace {

// Notes what its coroutines get.
class Caller final : public Coroutines {
 public:
  using Coroutines::Coroutines;

  Task<> Ask(std::string question) {
    const auto reply = co_await Call(1, "Ping", question, Milliseconds(10));
    got += question + ":" + (reply.has_value() ? reply->bytes : "timeout") + " ";
  }
  Task<> Echo() {
    while (true) {
      const Received request = co_await Receive();
      Reply(request, "Pong", request.bytes);
    }
  }
  Task<> Store() {
    co_await Write(env().OpenFile("log"), "a");
    got += "stored ";
    co_await Sleep(Milliseconds(7));
    got += std::to_string(env().Now().microseconds());
  }
  Task<> Throw() {
    co_await Sleep(Milliseconds(1));
    throw std::runtime_error("thrown");
  }

  // Delivers the so many-th message that the host has sent.
  void Take(TestHost& host, std::size_t number) {
    OnMessage({1, 0, "Ping", host.sent.at(number)});
    host.NextStep();
  }

  std::string got;
};

TEST(Coroutines, WaitForTheDiskAndTheClock) {
  TestHost host;
  Caller node(host.env());
  node.Spawn(node.Store());
  host.NextStep();
  EXPECT_EQ(node.got, "");
  host.FinishSyncs();
  EXPECT_EQ(node.got, "stored ");
  host.FireTimer();
  EXPECT_EQ(node.got, "stored 7000");
}

TEST(Coroutines, ACallGetsItsOwnReplyOnceAndNoneAfterItsTimeout) {
  TestHost host;
  Caller node(host.env());
  node.Spawn(node.Echo());
  node.Spawn(node.Ask("a"));
  node.Spawn(node.Ask("b"));
  for (const std::size_t message : {0u, 1u, 3u, 3u}) node.Take(host, message);
  host.FireTimer();
  node.Take(host, 2);
  EXPECT_EQ(node.got, "b:b a:timeout ");
  EXPECT_EQ(host.sent.size(), 4u);
}

TEST(Coroutines, AReplyFromBeforeACrashAnswersNoCall) {
  TestHost host;
  {
    Caller node(host.env());
    node.Spawn(node.Echo());
    node.Spawn(node.Ask("old"));
    node.Take(host, 0);
  }
  host.CrashAndRestart(DiskLoss::kUnsynced);
  Caller node(host.env());
  node.Spawn(node.Ask("new"));
  node.Take(host, 1);
  EXPECT_EQ(node.got, "");
}

TEST(Coroutines, ACancelledTaskTakesNoMessage) {
  TestHost host;
  Caller node(host.env());
  static_cast<void>(node.Receive());
  const auto second = node.Receive();
  node.Send(0, "Ping", "");
  node.Take(host, 0);
  EXPECT_TRUE(second.done());
}

TEST(Coroutines, AnExceptionLeavesTheStep) {
  TestHost host;
  Caller node(host.env());
  node.Spawn(node.Throw());
  EXPECT_THROW(host.FireTimer(), std::runtime_error);
}

Task<> WaitForSignal(Signal& signal) {
  co_await signal.Wait();
}

TEST(Coroutines, ASignalResumesAllTasksThatStillWait) {
  TestHost host;
  Signal signal(host.env());
  const Task<> first = WaitForSignal(signal);
  const Task<> second = WaitForSignal(signal);
  static_cast<void>(WaitForSignal(signal));
  signal.Set();
  host.NextStep();
  EXPECT_TRUE(first.done() && second.done());
}

TEST(Env, TheLongestWaitNeverEndsAndHoldsUpNoOtherTimer) {
  TestHost host;
  Caller node(host.env());
  node.Spawn(node.Sleep(Milliseconds(1)));
  host.FireTimer();
  const auto received = node.Receive(Duration(INT64_MAX));
  const auto slept = node.Sleep(Duration(INT64_MAX));
  const auto napped = node.Sleep(Milliseconds(2));
  host.FireTimer();
  EXPECT_FALSE(received.done() || slept.done());
  EXPECT_TRUE(napped.done());
  EXPECT_THAT(host.timers, testing::ElementsAre(Milliseconds(1), Milliseconds(2)));
}

TEST(Env, DrawsFromTheWidestRange) {
  TestHost host;
  EXPECT_NE(host.env().Random(INT64_MIN, INT64_MAX), host.env().Random(INT64_MIN, INT64_MAX));
}

TEST(Env, FailsWithAnEmptyClaimToo) {
  TestHost host;
  host.env().Fail("");
  EXPECT_NE(host.failed_claim(), "");
}

TEST(SteadyTimer, CallsEachHandlerOnceAndLater) {
  TestHost host;
  std::string calls;
  const auto note = [&](std::error_code error) { calls += error ? "cancelled " : "due "; };
  SteadyTimer timer(host.env());
  timer.AsyncWait(note);
  timer.ExpiresAfter(Milliseconds(5));
  timer.AsyncWait(note);
  EXPECT_EQ(calls, "");
  host.FireTimer();
  timer.Cancel();
  host.FireTimer();
  EXPECT_EQ(calls, "cancelled due ");
  EXPECT_EQ(host.env().Now().microseconds(), 5'000);
}

TEST(SteadyTimer, ACancelComesTooLateForAHandlerThatIsDue) {
  TestHost host;
  std::string calls;
  SteadyTimer first(host.env());
  SteadyTimer second(host.env());
  first.ExpiresAfter(Milliseconds(5));
  second.ExpiresAfter(Milliseconds(5));
  first.AsyncWait([&](std::error_code) { second.Cancel(); });
  second.AsyncWait([&](std::error_code error) { calls += error ? "cancelled " : "due "; });
  host.FireTimer();
  host.FireTimer();
  EXPECT_EQ(calls, "due ");
}

TEST(Pack, KeepsFractions) {
  double wide = 0;
  float narrow = 0;
  Unpack(Pack(0.75, -1e-30F), wide, narrow);
  EXPECT_EQ(wide, 0.75);
  EXPECT_EQ(narrow, -1e-30F);
  int whole = 0;
  Unpack(Pack(1e6, 3e9), whole, wide);
  EXPECT_EQ(whole, 1'000'000);
  EXPECT_EQ(wide, 3e9);
}

}  // namespace
}  // namespace stampede::hosted
