#include "stampede/hunt/baseline/failure_rates.h"

#include <algorithm>
#include <cmath>

namespace stampede::internal {
namespace {

// How many more chances to fail this build has had than the baseline, as a factor.
double OddsOf(const FailureRates& rates) {
  const auto chances = [](std::uint64_t runs, std::uint64_t masked) {
    return static_cast<double>(masked < runs ? runs - masked : 1);
  };
  return chances(rates.runs, rates.masked) / chances(rates.baseline_runs, rates.baseline_masked);
}

bool HasCountedEnough(const FailureRates& rates) {
  return rates.baseline_runs >= kMaxBaselineRunsPerRun * rates.runs;
}

}  // namespace

double FailureRates::Likelihood(double ratio) const {
  const double odds = ratio * OddsOf(*this);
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
  // A masked run may have passed the place of this failure, so masking must not make a row old.
  const FailureRates unmasked = {failures, runs, baseline_failures, baseline_runs};
  return std::min(Likelihood(1), unmasked.Likelihood(1)) <= 0.1;
}

bool FailureRates::SeemsAbove(double ratio) const {
  return static_cast<double>(failures) >
         ratio * OddsOf(*this) * static_cast<double>(baseline_failures);
}

CountsSay WhatCountsSayDespiteSample(const FailureRates& rates) {
  constexpr double kRatio = 4;
  if (rates.Likelihood(kRatio) <= 0.01) return CountsSay::kNew;
  return rates.SeemsAbove(kRatio) && !HasCountedEnough(rates) ? CountsSay::kCountMore
                                                              : CountsSay::kCannotTell;
}

CountsSay WhatCountsSay(const FailureRates& rates, BaselineFails known) {
  // Harmless edits change the rate of an old bug too, but seldom double it.
  if (rates.Likelihood(2) <= 0.01) return CountsSay::kNew;
  const bool is_last = HasCountedEnough(rates);
  if (known == BaselineFails::kThisRow)
    return rates.SeemsAbove(2) && !is_last ? CountsSay::kCountMore : CountsSay::kCannotTell;
  // An open bug fails in several rows, some of them rare.
  if (known == BaselineFails::kOtherRows && rates.failures < 2) return CountsSay::kCannotTell;
  return is_last ? CountsSay::kNew : CountsSay::kCountMore;
}

}  // namespace stampede::internal
