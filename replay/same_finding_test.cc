#include "stampede/replay/same_finding.h"

#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "stampede/sim/engine/fatal_kind.h"

namespace stampede {
namespace {

Violation Saying(const std::string& invariant, const std::string& summary,
                 const std::vector<std::string>& details = {}) {
  return {invariant, summary, details, 0, {}, {}};
}
std::string Signed(const std::string& invariant, const std::string& summary) {
  return SignatureOf(Saying(invariant, summary));
}

TEST(FailsAlike, AcceptsTheSameInvariantWithoutAPermanentFault) {
  const auto accepts = [](const std::string& kind, const std::string& invariant,
                          const std::string& new_kind) {
    Violation like = Saying("duties", "");
    like.kind = kind;
    RunOutcome run;
    run.violation = Saying(invariant, "");
    run.violation->kind = new_kind;
    return FailsAlike(run, like);
  };
  EXPECT_TRUE(accepts("deadline-with-faults: vote", "duties", "deadline-with-faults: vote"));
  EXPECT_TRUE(accepts("deadline-with-faults: vote", "duties", "deadline: vote"));
  EXPECT_TRUE(accepts("deadline-with-faults: vote", "duties", "idle: vote"));
  EXPECT_FALSE(accepts("deadline-with-faults: vote", "duties", "deadline: leave"));
  EXPECT_FALSE(accepts("deadline-with-faults", "progress", "deadline"));
  EXPECT_FALSE(accepts("deadline: vote", "duties", "deadline-with-faults: vote"));
}

TEST(Signature, LeavesOutNumbersKeysAndTokens) {
  for (const auto& [one, other] : std::vector<std::pair<std::string, std::string>>{
           {"c0#4 got another answer", "c1#17 got another answer"},
           {"the key \"a \\\"b\" is gone", "the key 'left' is gone"},
           {"lease 550e8400-beef-41d4 ended at -1.5ms", "lease 0xfa3c ended at 20us"},
           {"only {r0} have it", "only {r1, r4, r12} have it"},
           {"only {r0} have it", "only {r1 r4} have it"}}) {
    EXPECT_EQ(Signed("rule", one), Signed("rule", other));
  }
}

TEST(Signature, KeepsTheWords) {
  EXPECT_NE(Signed("rule", "c0#4 got another answer"), Signed("rule", "c0#4 got no answer"));
  EXPECT_NE(Signed("rule", "it isn't early, it's so"), Signed("rule", "it isn't late, it's so"));
  EXPECT_NE(Signed("rule", "r0 fails"), Signed("rule", "c0 fails"));
}

TEST(Signature, WithAKindDoesNotDependOnTheWords) {
  std::vector<Violation> violations;
  for (const char* kind : {"ant", "bee"})
    violations.emplace_back(Saying("rule", "r0 fails")).kind = kind;
  Violation reworded = violations[0];
  reworded.summary = "the first replica is wrong";
  EXPECT_EQ(SignatureOf(reworded), SignatureOf(violations[0]));
  EXPECT_NE(SignatureOf(violations[1]), SignatureOf(violations[0]));
}

TEST(Signature, OfAnExceptionIsItsKindAndIgnoresItsStack) {
  Violation thrown = Saying("exception", "r0 threw KeyError: 'red'", {"/app/a.py:9 in f: g()"});
  EXPECT_EQ(SignatureOf(thrown), "exception: r# threw KeyError: #");
  thrown.kind = "KeyError: at disk.py:3 in load";
  EXPECT_EQ(SignatureOf(thrown), "exception: KeyError: at disk.py:3 in load");
  EXPECT_EQ(internal::LocationOf(thrown), "disk.py:3 in load");
  thrown.kind = "at most one leader";
  EXPECT_EQ(internal::LocationOf(thrown), "");
}

TEST(Signature, OfACrashEndsWithItsLocation) {
  const auto signed_crash = [](const std::string& how) {
    Violation crash = Saying("crash", "a step of r0 ended the process: " + how);
    crash.kind = internal::KindOfFatalStep({0, 0, crash.invariant, crash.summary, {}});
    return SignatureOf(crash);
  };
  EXPECT_EQ(signed_crash("SIGABRT: /src/log.cc:12: no key red"),
            "crash: a step of r# ended the process: SIGABRT: log.cc:12");
  EXPECT_EQ(signed_crash("SIGSEGV"), "crash: a step of r# ended the process: SIGSEGV");
}

}  // namespace
}  // namespace stampede
