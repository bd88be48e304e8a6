#include "stampede/hunt/baseline/failure_rates.h"

#include <cmath>

namespace stampede::internal {

double FailureRates::Likelihood(double ratio) const {
  const double odds = ratio * static_cast<double>(runs) / static_cast<double>(baseline_runs);
  const auto all = static_cast<double>(failures + baseline_failures);
  // Sums over the number of failures on the baseline. The first terms may be too small for a
  // double, so each is kept as its logarithm.
  double term = all * std::log(odds / (1 + odds));
  double sum = 0;
  for (std::uint64_t there = 0; there <= baseline_failures; ++there) {
    sum += std::exp(term);
    const auto count = static_cast<double>(there);
    term += std::log((all - count) / (count + 1) / odds);
  }
  return sum;
}

bool FailureRates::HasRisen() const {
  return Likelihood(1) <= 0.1;
}

bool FailureRates::HasMultiplied() const {
  return Likelihood(4) <= 0.01;
}

CountsSay WhatCountsSay(const FailureRates& rates, BaselineFails known) {
  // Harmless edits change the rate of an old bug too, but seldom double it.
  if (rates.Likelihood(2) <= 0.01) return CountsSay::kNew;
  const bool is_last = rates.baseline_runs >= kMaxBaselineRunsPerRun * rates.runs;
  if (known == BaselineFails::kThisRow) {
    const bool seems_doubled =
        static_cast<double>(rates.failures) * static_cast<double>(rates.baseline_runs) >
        2 * static_cast<double>(rates.baseline_failures) * static_cast<double>(rates.runs);
    return seems_doubled && !is_last ? CountsSay::kCountMore : CountsSay::kCannotTell;
  }
  // An open bug fails in several rows, some of them rare.
  if (known == BaselineFails::kOtherRows && rates.failures < 2) return CountsSay::kCannotTell;
  return is_last ? CountsSay::kNew : CountsSay::kCountMore;
}

}  // namespace stampede::internal
