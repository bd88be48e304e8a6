#include "stampede/sim/run_totals.h"

#include <algorithm>

#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {
namespace {

template <class T>
void AddAll(std::vector<T>& to, const std::vector<T>& from) {
  to.resize(std::max(to.size(), from.size()));
  for (std::size_t i = 0; i < from.size(); ++i) to[i].Add(from[i]);
}

}  // namespace

void internal::AddChecks(std::vector<CheckTally>& sums, const std::vector<CheckTally>& others) {
  for (const CheckTally& other : others) {
    const auto sum = std::ranges::find_if(sums, [&](const CheckTally& each) {
      return each.check == other.check && each.unit == other.unit;
    });
    if (sum == sums.end()) {
      sums.push_back(other);
    } else {
      sum->tally.Add(other.tally);
      sum->runs_on += other.runs_on;
    }
  }
}

void RunTotals::Add(const RunTotals& other) {
  internal::AddCommonTotals(*this, other);
  for (std::size_t i = 0; i < kFaultKindCount; ++i) faults[i].Add(other.faults[i]);
  AddAll(marks, other.marks);
  AddAll(measures, other.measures);
  AddAll(received, other.received);
  AddAll(transitions, other.transitions);
  AddAll(struck, other.struck);
  AddAll(by_role, other.by_role);
  AddAll(crash_points, other.crash_points);
  AddAll(timers, other.timers);
}

}  // namespace stampede
