// What the numbers of failures on two builds prove. Runs are independent, so given the sum of both
// numbers, this build's share is at most binomial. search/README.md states the rules.
#ifndef STAMPEDE_HUNT_BASELINE_FAILURE_RATES_H_
#define STAMPEDE_HUNT_BASELINE_FAILURE_RATES_H_

#include <cstdint>

namespace stampede::internal {

// Of one row of failures. REQUIRES: both builds have runs.
struct FailureRates {
  std::uint64_t failures = 0;
  std::uint64_t runs = 0;
  std::uint64_t baseline_failures = 0;
  std::uint64_t baseline_runs = 0;
  // Runs that a failure of another row has ended early. They do not count towards a rate, or the
  // fix of a frequent bug would seem to cause the one that it has hidden.
  std::uint64_t masked = 0;
  std::uint64_t baseline_masked = 0;

  // The probability of at least `failures` of all failures on this build, if it fails `ratio` times
  // as often as the baseline.
  double Likelihood(double ratio) const;
  // Whether this build probably fails more often.
  bool HasRisen() const;
  // Whether the counts so far have more than that ratio.
  bool SeemsAbove(double ratio) const;
};

// What the baseline is known to fail, in any experiment.
enum class BaselineFails : std::uint8_t { kNothing, kOtherRows, kThisRow };

// The baseline makes at most this many times as many runs as the hunt.
inline constexpr std::uint64_t kMaxBaselineRunsPerRun = 6;

enum class CountsSay : std::uint8_t { kNew, kCannotTell, kCountMore };
CountsSay WhatCountsSay(const FailureRates& rates, BaselineFails known);
// If a sample of the failures was all old. The search near each of those makes hundreds of runs,
// and so also meets a rare old bug: a much higher rate outweighs it.
CountsSay WhatCountsSayDespiteSample(const FailureRates& rates);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_BASELINE_FAILURE_RATES_H_
