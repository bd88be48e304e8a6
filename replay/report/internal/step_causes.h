// Finds the step that sent each message and asked for each sync. StepView::cause cannot tell: an
// effect that waits for a sync leaves later, after whichever step came last.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_STEP_CAUSES_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_STEP_CAUSES_H_

#include <cstdint>
#include <deque>
#include <map>
#include <tuple>

#include "stampede/sim/run_control.h"

namespace stampede::report {

class StepCauses {
 public:
  // Returns the step that asked for the sync that `step` ends; 0 for other inputs.
  std::uint64_t OnStep(const StepView& step);
  // Returns the step that sent the message, which leaves now.
  std::uint64_t OnSent(const MessageName& name);
  bool IsSyncing(NodeId node) const {
    return nodes_.contains(node) && !nodes_.at(node).syncs.empty();
  }

 private:
  struct Node {
    std::uint64_t latest_step = 0;
    std::deque<std::uint64_t> syncs;
    // By receiver and type. They leave in order.
    std::map<std::tuple<NodeId, std::uint8_t>, std::deque<std::uint64_t>> sends;
  };
  std::map<NodeId, Node> nodes_;
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_STEP_CAUSES_H_
