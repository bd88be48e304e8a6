// When and where hunts start the actions of hosted nodes. They count steps, since hardly any time
// passes in a walk. Those of binaries take time, and may be refused: see turns/operator.h.
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/values/node_id.h"
#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/adversaries/seeded_adversary.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// Splits "add-node-r3" into the action and its target, which is -1 if there is none.
std::pair<std::string_view, int> SplitAction(std::string_view name) {
  const std::size_t dash = name.rfind('-');
  const auto target =
      dash == std::string_view::npos ? std::nullopt : NodeId::Parse(name.substr(dash + 1));
  if (!target.has_value()) return {name, -1};
  return {name.substr(0, dash), target->index()};
}

}  // namespace

void SeededAdversary::StartAction(CheckedRun& run) {
  const AnyWorld& world = run.world();
  const FaultChoice& choice = world.settings().faults;
  // The salt of the workload differs also between runs that go on from one scenario.
  const internal::NamedDraws of_run(SubKey(world.settings().workload.salt, "actions"));
  if (!choice.Allows(FaultKind::kAction) ||
      !of_run.Flip("on", choice.RateOf(FaultKind::kAction).value_or(kMillion / 4 * 3)))
    return;
  const internal::NamedDraws draw = of_run.At(world.steps());
  const Vocabulary& words = world.nodes().facts().vocabulary;
  const std::uint8_t latest = TimerOfName(world.cause().packed_name);
  // Bugs hide where an action meets another one, or a request, that is not committed yet: a node is
  // removed and at once given the lead.
  const bool follows_action = world.input() == InputKind::kExpire && words.IsAction(latest) &&
                              draw.Flip("burst", kMillion / 2);
  const bool follows_request = world.input() == InputKind::kInvoke &&
                               of_run.Flip("near requests", kMillion / 3) &&
                               draw.Flip("near request", kMillion / 2);
  if (!follows_action && !follows_request &&
      draw.Uniform("now", 0, of_run.Logarithmic("steps apart", 8, 256)) != 0)
    return;

  // Most actions are for a leader, which may be a deposed one.
  const std::uint16_t replicas = world.slots().replicas;
  const bool is_for_leader = draw.Flip("leader", kMillion / 8 * 7);
  std::vector<NodeId> nodes;
  for (const NodeId node : world.up()) {
    if (follows_action ? node == world.latest_node()
                       : !is_for_leader || world.summaries()[node.index()].leading)
      nodes.push_back(node);
  }
  // A run has only some of the actions: removals would undo what additions pile up.
  const int same = follows_action && draw.Flip("same target", kMillion / 2)
                       ? SplitAction(words.timers[latest]).second
                       : -1;
  std::vector<std::uint8_t> timers;
  for (std::size_t timer = words.timers.size() - words.actions; timer < words.timers.size();
       ++timer) {
    const auto [action, target] = SplitAction(words.timers[timer]);
    if (!Chance(SubKey(of_run.Bits("subset"), action), kMillion / 4 * 3) ||
        (same >= 0 && target != same))
      continue;
    const std::size_t weight = target < 0 ? replicas : target < replicas ? 1 : 0;
    timers.insert(timers.end(), weight, static_cast<std::uint8_t>(timer));
  }
  if (timers.empty() || nodes.empty()) return;
  if (run.Do(FireTimer{nodes[Below(draw.Bits("node"), nodes.size())],
                       timers[Below(draw.Bits("action"), timers.size())]}))
    Count(FaultKind::kAction);
}

}  // namespace stampede
