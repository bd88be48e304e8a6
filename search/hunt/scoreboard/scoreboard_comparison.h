// Compares two scoreboards to show whether hunts have become better or worse.
#ifndef STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_COMPARISON_H_
#define STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_COMPARISON_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/scoreboard/scoreboard.h"

namespace stampede {

// How exactly a ratio is known. A median beyond the cap is only a lower bound.
enum class Known : std::uint8_t {
  kExactly,
  kAtLeast,  // only the new median is beyond the cap
  kAtMost,   // only the old median is beyond the cap
  kNothing,  // both medians are beyond the cap
};
constexpr auto EnumNames(Known) {
  return std::to_array<std::string_view>({"exactly", "at-least", "at-most", "nothing"});
}

// The new value divided by the old one. Below 1, hunts have become faster.
struct Ratio {
  double value = 1;
  Known known = Known::kExactly;
};

// A value of 0 counts as 1: clocks may be coarse.
Ratio RatioOf(const Measured& before, const Measured& now);

struct DefectComparison {
  std::string defect;
  std::array<Measured, kMeasures> before;  // medians
  std::array<Measured, kMeasures> now;
  std::array<Ratio, kMeasures> ratios;  // of the medians
};

// The geometric mean of the defects' ratios, and their spread.
struct MeanRatio {
  double mean = 1;
  // kAtLeast, kAtMost: some ratio is such a bound. kNothing: some ratios are lower bounds and
  // others upper bounds, so the true mean may be on either side.
  Known known = Known::kExactly;
  std::uint64_t defects = 0;
  double smallest = 1;  // of the ratios
  double largest = 1;
  // The 95% confidence interval of the mean, for the same defects with other hunt seeds. It is a
  // percentile bootstrap: kResamples times, each defect's hunts on both sides are drawn with
  // replacement, and the mean of the ratios of their medians is taken. A hunt that did not find the
  // defect counts with the cost that it reached. If both sides have the same hunt seeds, hunts with
  // the same seed are drawn together, so hunts that a change did not affect add no spread. The
  // draws are keyed: the same two scoreboards give the same interval. `interval` is nullopt if some
  // defect has fewer than kLeastHunts hunts on a side.
  struct Interval {
    double low = 1;
    double high = 1;
  };
  std::optional<Interval> interval;

  static constexpr std::size_t kResamples = 1'000;
  static constexpr std::size_t kLeastHunts = 5;
};

struct ScoreboardComparison {
  std::vector<DefectComparison> defects;  // defects in both, in the order of `now`
  // Indexed by Measure. A defect with both medians beyond the cap is left out of the mean. Nullopt
  // if no defect remains.
  std::array<std::optional<MeanRatio>, kMeasures> means;
  std::vector<std::string> only_before;
  std::vector<std::string> only_now;
  // Differences in the conditions, as sentences such as "the seed was 1 and is 2".
  std::vector<std::string> differences;
};

// Fails if the scoreboards are of different protocols.
absl::StatusOr<ScoreboardComparison> Compare(const Scoreboard& before, const Scoreboard& now);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_COMPARISON_H_
