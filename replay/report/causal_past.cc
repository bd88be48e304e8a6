#include "stampede/replay/report/causal_past.h"

#include <algorithm>

#include "stampede/replay/report/named_in_text.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::report {

std::vector<std::uint64_t> CausalPast(const RecordedRun& run) {
  std::vector<CausalLink> links;
  for (const Step& step : run.steps) links.push_back({step.because, step.node, step.changed});
  const std::optional<Violation>& violation = run.outcome.violation;
  return CausalPast(links, {run.spec.replicas, run.spec.clients},
                    violation.has_value() ? &*violation : nullptr);
}

std::vector<std::uint64_t> CausalPast(std::span<const CausalLink> steps, const NodeSlots& nodes,
                                      const Violation* violation) {
  if (steps.empty()) return {};
  // For each step, the latest earlier step that changed the same node's state.
  std::vector<std::uint64_t> before(steps.size() + 1, 0);
  std::vector<std::uint64_t> latest(nodes.nodes(), 0);
  for (std::size_t i = 0; i < steps.size(); ++i) {
    std::uint64_t& change = latest[nodes.SlotOf(steps[i].node)];
    before[i + 1] = change;
    if (steps[i].changed) change = i + 1;
  }
  std::vector<std::uint64_t> open = {steps.size()};
  if (violation != nullptr) {
    const NamedInText named = NamedIn(*violation, steps.size(), nodes);
    open = named.steps;
    for (const NodeId node : named.nodes) open.push_back(latest[nodes.SlotOf(node)]);
    if (violation->nodes.empty()) open.insert(open.end(), latest.begin(), latest.end());
  }
  std::vector<bool> seen(steps.size() + 1, false);
  std::vector<std::uint64_t> past;
  while (!open.empty()) {
    const std::uint64_t step = open.back();
    open.pop_back();
    if (step == 0 || step > steps.size() || seen[step]) continue;
    seen[step] = true;
    past.push_back(step);
    open.push_back(steps[step - 1].because);
    open.push_back(before[step]);
  }
  std::sort(past.begin(), past.end());
  return past;
}

bool HidesState(const CheckedRun& run) {
  return !run.can_fork();
}

std::vector<std::uint64_t> EndOfCausalPast(const RecordedRun& run, std::size_t most) {
  std::vector<std::uint64_t> past = CausalPast(run);
  if (past.size() > most) past.erase(past.begin(), past.end() - static_cast<std::ptrdiff_t>(most));
  return past;
}

}  // namespace stampede::report
