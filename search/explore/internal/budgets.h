// Which budgets an event of a search spends.
#ifndef STAMPEDE_EXPLORE_INTERNAL_BUDGETS_H_
#define STAMPEDE_EXPLORE_INTERNAL_BUDGETS_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "absl/container/inlined_vector.h"
#include "absl/status/statusor.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/internal/nodes.h"

namespace stampede::internal {

class Budgets {
 public:
  // Checkpoints hold these numbers.
  enum Index : std::uint8_t {
    kTimer,
    kCrash,
    kClientCrash,
    kRepeat,
    kSlowDisk,
    kDrop,
    kNamedTimer
  };
  static constexpr std::size_t kMostNamedTimers = 4;
  static constexpr std::size_t kCount = kNamedTimer + kMostNamedTimers;
  using Spent = absl::InlinedVector<std::uint8_t, 2>;

  // Fails if the budget names a timer that the protocol lacks, or too many.
  static absl::StatusOr<Budgets> Of(const ExploreBudget& budget, const Vocabulary& vocabulary);

  std::uint32_t operator[](std::size_t index) const { return amounts_[index]; }
  Spent SpentBy(Event event, const Nodes& nodes) const;

 private:
  std::array<std::uint32_t, kCount> amounts_{};
  std::array<std::uint8_t, 256> of_timer_{};
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_BUDGETS_H_
