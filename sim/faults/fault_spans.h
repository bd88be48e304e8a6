// FaultSpans tracks which faults of nodes and links are active, and since when. An observer feeds
// it the FaultState of each window.
#ifndef STAMPEDE_SIM_FAULTS_FAULT_SPANS_H_
#define STAMPEDE_SIM_FAULTS_FAULT_SPANS_H_

#include <utility>
#include <vector>

#include "stampede/core/values/time.h"
#include "stampede/sim/faults/faults.h"

namespace stampede {

class FaultSpans {
 public:
  // A fault of one node or link, and its start time.
  struct Span {
    TimedFault fault;
    Time since;
  };
  struct Change {
    std::vector<TimedFault> begun;
    std::vector<Span> ended;
    std::vector<TimedFault> instants;  // faults without a duration
  };

  // Makes `faults` the active faults from `at` on, and returns the difference.
  Change Set(Time at, const FaultState& faults);
  // Ends all active faults and returns their spans.
  std::vector<Span> Clear() { return std::exchange(holding_, {}); }
  // Removes the spans for which `which` returns true.
  template <class F>
  void Forget(F&& which) {
    std::erase_if(holding_, which);
  }

 private:
  std::vector<Span> holding_;  // in the order of FaultsIn()
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_FAULT_SPANS_H_
