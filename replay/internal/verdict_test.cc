#include "stampede/replay/internal/verdict.h"

#include <cstdint>
#include <vector>

#include "gtest/gtest.h"

namespace stampede::internal {
namespace {

// Each bit is one piece of evidence.
Evidence EvidenceOfBits(unsigned bits) {
  const auto bit = [bits](unsigned index) -> std::uint64_t { return (bits >> index) & 1U; };
  Evidence evidence{.checked = bit(0),
                    .violations = bit(1),
                    .contradictions = bit(2),
                    .refused = bit(3),
                    .undecided = bit(4),
                    .not_run = bit(5),
                    .interrupted = bit(6) == 1};
  if (bit(7) == 1) evidence.caveats.push_back(MakeCaveat(CaveatKind::kStale, {"Why."}));
  if (bit(8) == 1) evidence.parts.push_back(kNeverReached);
  return evidence;
}
constexpr unsigned kCombinations = 1U << 9U;

TEST(Decide, PassesOnlyIfSomethingWasCheckedAndNothingElseHappened) {
  for (unsigned bits = 0; bits < kCombinations; ++bits) {
    const Verdict verdict = Decide(EvidenceOfBits(bits));
    EXPECT_EQ(verdict.code == 0, bits == 1) << bits;
    EXPECT_EQ(verdict.result() == Result::kPasses, bits == 1) << bits;
    EXPECT_EQ(verdict.result() == Result::kFails, (bits & 6U) != 0) << bits;
  }
}

TEST(Decide, GivesTheDocumentedCodes) {
  EXPECT_EQ(Decide({.violations = 1, .interrupted = true}).code, 1);
  EXPECT_EQ(Decide({.refused = 1}).code, 2);
  EXPECT_EQ(Decide({.violations = 1, .contradictions = 1}).code, 3);
  EXPECT_EQ(Decide({}).code, 4);
  EXPECT_EQ(Decide({.checked = 1, .not_run = 1}).code, 4);
  EXPECT_EQ(Decide({.checked = 1, .refused = 1, .undecided = 1}).code, 4);
  EXPECT_EQ(Decide({.undecided = 1, .interrupted = true}).code, 130);
  EXPECT_EQ(Decide({.parts = {0, 0}}).code, 0);
  EXPECT_EQ(Decide({.violations = 1, .parts = {3}}).code, 3);
}

TEST(Decide, AWishExcusesOnlyViolations) {
  for (const auto wish : {Evidence::Wish::kEither, Evidence::Wish::kViolation}) {
    EXPECT_TRUE(Decide({.wish = wish, .checked = 1, .violations = 1}).passed());
    for (const unsigned other : {2U, 3U, 4U, 6U, 7U, 8U}) {
      Evidence evidence = EvidenceOfBits(3U | 1U << other);
      evidence.wish = wish;
      EXPECT_FALSE(Decide(evidence).passed()) << other;
    }
  }
}

TEST(Decide, AnExpectedFindingIsMissingOnlyFromFinishedWork) {
  constexpr auto kWish = Evidence::Wish::kViolation;
  const Caveat gap = MakeCaveat(CaveatKind::kNotCovered);
  EXPECT_EQ(Decide({.wish = kWish, .checked = 1}).code, 1);
  EXPECT_EQ(Decide({.wish = kWish, .checked = 1, .interrupted = true}).code, 130);
  EXPECT_EQ(Decide({.wish = kWish, .checked = 1, .caveats = {gap}}).code, 130);
}

TEST(Evidence, AddingLosesNothing) {
  for (unsigned a = 0; a < kCombinations; a += 7) {
    for (unsigned b = 0; b < kCombinations; b += 5) {
      Evidence sum = EvidenceOfBits(a);
      sum.Add(EvidenceOfBits(b));
      EXPECT_EQ(Decide(sum).code, Decide(EvidenceOfBits(a | b)).code) << a << " " << b;
    }
  }
}

}  // namespace
}  // namespace stampede::internal
