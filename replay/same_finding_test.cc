#include "stampede/replay/same_finding.h"

#include <gtest/gtest.h>
#include <set>
#include <string>
#include <vector>

namespace stampede {
namespace {

Violation Saying(const std::string& invariant, const std::string& summary,
                 const std::vector<std::string>& details = {}) {
  return {invariant, summary, details, 0, {}, {}};
}
std::string Signed(const std::string& invariant, const std::string& summary,
                   const std::vector<std::string>& details = {}) {
  return SignatureOf(Saying(invariant, summary, details));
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
  for (const char* kind : {"ant", "bee", "cow", "doe", "elk"})
    violations.emplace_back(Saying("rule", "r0 fails")).kind = kind;
  Violation reworded = violations[0];
  reworded.summary = "the first replica is wrong";
  EXPECT_EQ(SignatureOf(reworded), SignatureOf(violations[0]));
  const auto firsts = FirstsButForKeys(violations);
  EXPECT_EQ(firsts.size(), violations.size());
  for (const auto& [signature, first] : firsts) EXPECT_EQ(signature, first);
}

TEST(Signature, OfAnExceptionIsItsTypeAndItsPlaceInTheProgram) {
  const std::string timer = "/app/node.py:9 in on_timer: self.load()";
  const std::string message = "/app/node.py:14 in on_message: self.load()";
  const std::string load = "/app/store/disk.py:3 in load: json.loads(text)";
  const std::string save = "/app/store/disk.py:7 in load: json.loads(other)";
  const std::string library = "/usr/lib/python3.11/json/decoder.py:355 in raw_decode: raise";
  const std::string first = Signed("exception", "r0 threw ValueError: red", {timer, load, library});
  EXPECT_EQ(first, Signed("exception", "r2 threw ValueError: not blue", {message, load, library}));
  EXPECT_NE(first, Signed("exception", "r0 threw KeyError: red", {timer, load, library}));
  EXPECT_NE(first, Signed("exception", "r0 threw ValueError: red", {timer, save, library}));

  // Go lists the innermost frame first.
  const std::string get = "/app/store.go:5 in main.(*Store).Get";
  const std::string panic =
      Signed("exception", "r0 threw panic: a", {get, "/app/n.go:1 in main.A"});
  EXPECT_EQ(panic, Signed("exception", "r0 threw panic: b", {get, "/app/n.go:8 in main.B"}));
  EXPECT_NE(panic, Signed("exception", "r0 threw panic: a", {"/app/n.go:1 in main.A"}));
}

TEST(Signature, OfACrashEndsWithItsPlace) {
  const std::string head = "a step of r0 ended the process: SIGABRT: /src/log.cc:";
  EXPECT_EQ(Signed("crash", head + "12: no key red"), Signed("crash", head + "12: no key blue"));
  EXPECT_NE(Signed("crash", head + "12: no key red"), Signed("crash", head + "30: no key red"));
}

TEST(Signature, AWordWithManyValuesIsAKey) {
  std::vector<Violation> violations;
  const auto count_kinds = [&violations] {
    std::set<std::string> kinds;
    for (const auto& [signature, first] : FirstsButForKeys(violations)) kinds.insert(first);
    return kinds.size();
  };
  for (const std::string key : {"ant", "bee", "cow", "doe"})
    violations.push_back(Saying("rule", "key " + key + " is lost"));
  violations.push_back(Saying("rule", "key ant is stale"));
  EXPECT_EQ(count_kinds(), 2u);
  for (const char* signal : {"SIGABRT", "SIGBUS", "SIGFPE", "SIGSEGV"})
    violations.push_back(Saying("crash", signal));
  EXPECT_EQ(count_kinds(), 6u);
}

}  // namespace
}  // namespace stampede
