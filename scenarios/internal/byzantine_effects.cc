#include "stampede/scenarios/internal/byzantine_effects.h"

#include <algorithm>
#include <cstdint>

#include "stampede/scenarios/run_values.h"
#include "stampede/sim/byzantine/liar.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

void ByzantineEffects::OnNodeStep(const scenario::Scenario& scenario, const Vocabulary& vocabulary,
                                  const CheckedRun& run, ScenarioResult& result) {
  const ByzantineOptions& options = scenario.byzantine;
  const std::uint16_t identities = options.WithoutTwins(scenario.replicas);
  const NodeId node = run.world().latest_node();
  if (node.is_client() || !options.replicas.Contains(options.IdentityOf(node, identities))) return;
  run.world().network().ForEachInFlight([&](const MessageName& name, bool /*held*/,
                                            std::uint64_t /*sent_in*/) {
    if (name.from != node) return;
    const std::string_view type = vocabulary.messages[name.type];
    FlatFields fields = FlatFieldsOf(type, [&](ValueWriter& out) { WriteMessage(run, name, out); });
    for (const MessageLie& lie : options.lies) {
      const bool is_on_link =
          lie.type == type && lie.from == node && lie.to.value_or(name.to) == name.to;
      if (is_on_link && lie.Explains(fields) && std::ranges::count(result.carried_lies, lie) == 0)
        result.carried_lies.push_back(lie);
    }
    if (!options.twins.empty()) sent_[node].emplace(type, std::move(fields));
  });
  // An instance that only lags behind the other contradicts nothing.
  for (std::size_t twin = 0; twin < options.twins.size(); ++twin) {
    if (result.equivocators.Contains(options.twins[twin])) continue;
    const auto& first = sent_[options.twins[twin]];
    const auto& second = sent_[NodeId::Replica(static_cast<std::uint16_t>(identities + twin))];
    if (!std::ranges::includes(first, second) && !std::ranges::includes(second, first))
      result.equivocators.Add(options.twins[twin]);
  }
}

}  // namespace stampede::internal
