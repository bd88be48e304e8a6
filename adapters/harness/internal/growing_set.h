// Decides after each read whether the history of a grow-only set is linearizable, in time linear in
// the set. `check` would begin again with the whole history each time.
#ifndef STAMPEDE_HARNESS_INTERNAL_GROWING_SET_H_
#define STAMPEDE_HARNESS_INTERNAL_GROWING_SET_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace stampede::harness {

// Call its functions in the order of their steps.
class GrowingSet {
 public:
  using Elements = std::vector<std::int64_t>;  // sorted

  // An addition is invoked, and is answered.
  void Adding(std::int64_t element, std::uint64_t step);
  void Added(std::int64_t element, std::uint64_t step);
  // A read is answered. Returns why no order explains that, or "" if one does.
  std::string Read(const Elements& seen, std::uint64_t invoked_in, std::uint64_t step);

 private:
  static constexpr std::uint64_t kNever = ~std::uint64_t{0};
  // The element enters the set between these steps.
  struct Window {
    std::uint64_t from = 0;
    std::uint64_t to = kNever;
  };

  std::map<std::int64_t, Window> windows_;
  std::map<std::size_t, Elements> reads_;  // by size; each contains the one before
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_INTERNAL_GROWING_SET_H_
