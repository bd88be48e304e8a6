#include "stampede/sim/engine/storm_watch.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace stampede::internal {
namespace {

// The lower half of a packed name is the input's sequence number.
constexpr int kNumberBits = 32;

}  // namespace

StormWatch::Sees StormWatch::Watch(std::uint64_t step, std::uint64_t input) {
  if (end_ == 0) end_ = step + multiple_ * std::max(step, least_);
  const auto extends = [this] {
    if (extended_ || !(is_traffic_usual_ || IsDrivenByTimers())) return false;
    extended_ = true;
    end_ *= kMultipleForTimers;
    return true;
  };
  // Samples of the earlier steps are judged first. The last steps alone can mislead:
  //   1. A client retries 15,000 times while its requests are held up.
  //   2. All answers arrive at once. Hardly any of those steps is a timer's, but they end.
  if (step + 2 * kCounted <= end_) {
    if (step > end_ / 20) ++times_[input >> kNumberBits];  // a usual run ends before it allocates
    return Sees::kNothing;
  }
  if (step + kCounted <= end_) {
    extends();
  } else {
    ++times_[input >> kNumberBits];
    if (step < end_) return Sees::kItComing;
    if (!extends()) return Sees::kIt;
  }
  times_.clear();
  return Sees::kNothing;
}

bool StormWatch::IsDrivenByTimers() const {
  constexpr std::uint64_t kMostStepsOfATimer = 30;
  std::uint64_t timers = 0;
  std::uint64_t all = 0;
  for (const auto& [name, times] : times_) {
    all += times;
    if (static_cast<NameKind>(name >> (56 - kNumberBits)) == NameKind::kTimer) timers += times;
  }
  return timers > 0 && timers * kMostStepsOfATimer >= all;
}

std::vector<std::string> StormWatch::Describe(const Vocabulary& vocabulary) const {
  constexpr std::size_t kMost = 5;
  std::vector<std::pair<std::uint64_t, std::uint64_t>> often;
  for (const auto& [name, times] : times_) often.emplace_back(times, name);
  std::sort(often.begin(), often.end(), std::greater<>());
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < std::min(kMost, often.size()); ++i) {
    const auto& [times, name] = often[i];
    std::string shown = ShowInputName(name << kNumberBits | 1, vocabulary);
    if (const std::size_t number = shown.find("#1"); number != std::string::npos) {
      shown.erase(number, 2);
    }
    lines.push_back(shown + ": " + std::to_string(times) + " times in the last " +
                    std::to_string(kCounted) + " steps");
  }
  return lines;
}

}  // namespace stampede::internal
