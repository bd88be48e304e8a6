// Sets of runs, by their numbers in a hunt.
#ifndef STAMPEDE_HUNT_RUNS_RUN_RANGES_H_
#define STAMPEDE_HUNT_RUNS_RUN_RANGES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/core/fields.h"

namespace stampede {

// The runs from `from` to `to` - 1.
struct RunRange {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  STAMPEDE_FIELDS(RunRange, from, to)

  std::uint64_t size() const { return to - from; }
  bool empty() const { return from >= to; }
};

// "5..9".
std::string ShowRange(const RunRange& range);

// Part `index` (from 0) of `count` parts, whose sizes differ by at most one run.
// REQUIRES: index < count.
RunRange PartOf(const RunRange& range, std::uint64_t index, std::uint64_t count);

// A set of runs, stored as sorted, non-empty ranges that do not touch each other.
class RunRanges {
 public:
  RunRanges() = default;
  explicit RunRanges(const RunRange& range) { Add(range); }
  // The union of `ranges`. O(n log n).
  explicit RunRanges(std::vector<RunRange> ranges);

  // O(1) if `range` begins within or after the last range; else linear.
  void Add(const RunRange& range);
  void Add(const RunRanges& other);
  bool Contains(std::uint64_t run) const;
  // The runs that are not in `other`.
  RunRanges Without(const RunRanges& other) const;

  const std::vector<RunRange>& ranges() const { return ranges_; }
  bool empty() const { return ranges_.empty(); }
  std::uint64_t size() const;
  friend bool operator==(const RunRanges& a, const RunRanges& b) { return a.ranges_ == b.ranges_; }

 private:
  std::vector<RunRange> ranges_;
};

// [[from, to], ...].
nlohmann::ordered_json RangesToJson(const RunRanges& ranges);
absl::StatusOr<RunRanges> RangesFromJson(const nlohmann::ordered_json& json);

// The first `most` ranges as text: "0..100, 250..300".
std::string ShowRanges(const RunRanges& ranges, std::size_t most = 10);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_RUN_RANGES_H_
