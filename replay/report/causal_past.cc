#include "stampede/replay/report/causal_past.h"

#include <algorithm>

#include "stampede/replay/report/named_in_text.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::report {

std::vector<std::uint64_t> CausalPast(const RecordedRun& run) {
  if (run.steps.empty()) return {};
  std::vector<CausalLink> links;
  std::vector<std::uint64_t> latest(run.nodes(), 0);  // by node: its latest change
  for (const Step& step : run.steps) {
    std::uint64_t& change = latest[run.IndexOf(step.node)];
    links.push_back({step.because, change});
    if (step.changed) change = links.size();
  }
  const std::optional<Violation>& violation = run.outcome.violation;
  if (!violation.has_value()) return StepsBehind(links, {links.size()});
  auto [nodes, steps] = NamedIn(*violation, run);
  for (const NodeId node : nodes) steps.push_back(latest[run.IndexOf(node)]);
  if (violation->nodes.empty()) steps.insert(steps.end(), latest.begin(), latest.end());
  return StepsBehind(links, std::move(steps));
}

std::vector<std::uint64_t> StepsBehind(std::span<const CausalLink> links,
                                       std::vector<std::uint64_t> steps) {
  std::vector<bool> seen(links.size() + 1, false);
  std::vector<std::uint64_t> past;
  while (!steps.empty()) {
    const std::uint64_t step = steps.back();
    steps.pop_back();
    if (step == 0 || step > links.size() || seen[step]) continue;
    seen[step] = true;
    past.push_back(step);
    steps.push_back(links[step - 1].because);
    steps.push_back(links[step - 1].before);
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
