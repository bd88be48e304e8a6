#include "stampede/replay/report/internal/step_causes.h"

namespace stampede::report {

std::uint64_t StepCauses::OnStep(const StepView& step) {
  Node& node = nodes_[step.node];
  if (step.input == InputKind::kBoot) node = {};  // a crash has discarded what waited
  node.latest_step = step.step;
  std::uint64_t cause = 0;
  if (step.input == InputKind::kSynced && !node.syncs.empty()) {
    cause = node.syncs.front();
    node.syncs.pop_front();
  }
  for (const EffectView& effect : step.effects) {
    if (effect.kind == EffectKind::kSync) node.syncs.push_back(step.step);
    if (effect.kind != EffectKind::kSend) continue;
    std::deque<std::uint64_t>& queue = node.sends[{effect.to, effect.type}];
    effect.at_once ? queue.push_front(step.step) : queue.push_back(step.step);
  }
  return cause;
}

std::uint64_t StepCauses::OnSent(const MessageName& name) {
  Node& node = nodes_[name.from];
  std::deque<std::uint64_t>& queue = node.sends[{name.to, name.type}];
  if (queue.empty()) return node.latest_step;  // no effect names a twin
  const std::uint64_t step = queue.front();
  queue.pop_front();
  return step;
}

}  // namespace stampede::report
