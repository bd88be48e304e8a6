#include <functional>
#include <map>

#include "stampede/core/values/visit.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"

namespace stampede::scenario::edits {
namespace {

// Maps a node to its new name, or to nullopt if the node is removed.
using NodeMap = std::function<std::optional<NodeId>(NodeId)>;

// Renames the nodes and drops the removed ones. Returns false if none remains.
bool Remap(const NodeMap& map, std::vector<NodeId>& nodes) {
  std::vector<NodeId> kept;
  for (const NodeId node : nodes) {
    if (const auto mapped = map(node)) kept.push_back(*mapped);
  }
  nodes = std::move(kept);
  return !nodes.empty();
}
bool Remap(const NodeMap& map, std::optional<NodeId>& node) {
  if (node.has_value()) node = map(*node);
  return node.has_value();
}
bool Remap(const NodeMap& map, std::vector<LinkPattern>& links) {
  std::vector<LinkPattern> kept;
  for (LinkPattern link : links) {
    const bool from = !link.from.has_value() || Remap(map, link.from);
    const bool to = !link.to.has_value() || Remap(map, link.to);
    if (from && to) kept.push_back(link);
  }
  links = std::move(kept);
  return !links.empty();
}
bool Remap(const NodeMap& map, std::vector<std::vector<NodeId>>& groups) {
  std::erase_if(groups, [&map](auto& group) { return !Remap(map, group); });
  return groups.size() > 1;
}

// A twin that outlives its replica gets a client as its identity, which no run accepts.
ByzantineOptions ByzantineRenumbered(const Scenario& from, const NodeMap& map) {
  ByzantineOptions to;
  for (const NodeId id : from.byzantine.replicas) {
    if (const auto mapped = map(id)) to.replicas.Add(*mapped);
  }
  std::uint16_t twin = from.byzantine.WithoutTwins(from.replicas);
  for (const NodeId identity : from.byzantine.twins) {
    if (map(NodeId::Replica(twin++)).has_value())
      to.twins.push_back(map(identity).value_or(NodeId::Client(0)));
  }
  for (MessageLie lie : from.byzantine.lies) {
    const auto sender = map(lie.from);
    if (!sender.has_value() || (lie.to.has_value() && !Remap(map, lie.to))) continue;
    lie.from = *sender;
    to.lies.push_back(std::move(lie));
  }
  return to;
}

// Renames the nodes in the steps. Drops steps of removed nodes; a fault keeps its other targets.
Scenario Renumbered(const Scenario& from, const NodeMap& map) {
  Scenario to = from;
  to.steps.clear();
  to.byzantine = ByzantineRenumbered(from, map);
  for (Step step : from.steps) {
    bool whole = true;
    const auto node = [&](NodeId& id) {
      const auto mapped = map(id);
      whole &= mapped.has_value();
      if (mapped.has_value()) id = *mapped;
    };
    const auto maybe = [&](std::optional<NodeId>& id) {
      if (id.has_value()) node(*id);
    };
    const auto packed_name = [&](std::uint64_t& input) { input = WithNodesRenamed(input, node); };
    const auto term = [&](Condition& claim) {
      for (auto* id : {&claim.node, &claim.other, &claim.message.from, &claim.message.to})
        maybe(*id);
      if (claim.kind == Condition::Kind::kInput) packed_name(claim.input);
    };
    const auto condition = [&](Condition& claim) {
      term(claim);
      for (Condition& next : claim.rest) term(next);
    };
    if (auto* after = std::get_if<AfterInput>(&step.trigger)) packed_name(after->input);
    if (auto* when = std::get_if<When>(&step.trigger)) condition(when->condition);
    if (auto* invoke = std::get_if<Invoke>(&step.action)) {
      node(invoke->client);
      maybe(invoke->to);
    }
    if (auto* fire = std::get_if<Fire>(&step.action)) node(fire->node);
    if (auto* on = std::get_if<OnMessages>(&step.action)) {
      for (MessagePattern& message : on->messages) {
        maybe(message.from);
        maybe(message.to);
      }
    }
    if (auto* inject = std::get_if<Inject>(&step.action)) {
      internal::Visit([&](auto& fault) { whole &= Remap(map, StruckOf(fault)); }, inject->fault);
    }
    if (auto* resume = std::get_if<Resume>(&step.action)) whole &= Remap(map, resume->nodes);
    if (auto* crash = std::get_if<Crash>(&step.action)) {
      node(crash->node);
      if (crash->input.has_value()) packed_name(*crash->input);
    }
    if (auto* entropy = std::get_if<Entropy>(&step.action)) packed_name(entropy->input);
    if (auto* restart = std::get_if<Restart>(&step.action)) node(restart->node);
    if (auto* sync = std::get_if<Sync>(&step.action)) node(sync->node);
    if (auto* hold = std::get_if<Hold>(&step.action)) node(hold->node);
    if (auto* upgrade = std::get_if<Upgrade>(&step.action)) node(upgrade->node);
    if (auto* clock = std::get_if<Clock>(&step.action)) node(clock->node);
    if (auto* until = std::get_if<Until>(&step.action)) condition(until->condition);
    if (auto* check = std::get_if<Check>(&step.action)) node(check->node);
    if (auto* check = std::get_if<CheckThat>(&step.action)) condition(check->condition);
    if (auto* never = std::get_if<Never>(&step.action)) condition(never->condition);
    if (whole) to.steps.push_back(std::move(step));
  }
  return to;
}

}  // namespace

Scenario WithoutNodes(const Scenario& from, NodeId first, int count) {
  const NodeMap map = [first, count](NodeId id) -> std::optional<NodeId> {
    if (id.is_client() != first.is_client() || id.index() < first.index()) return id;
    if (id.index() < first.index() + count) return std::nullopt;
    const auto index = static_cast<std::uint16_t>(id.index() - count);
    return id.is_client() ? NodeId::Client(index) : NodeId::Replica(index);
  };
  Scenario to = Renumbered(from, map);
  std::uint16_t& nodes = first.is_client() ? to.clients : to.replicas;
  nodes = static_cast<std::uint16_t>(nodes - count);
  return to;
}

Scenario OnOtherReplicas(const Scenario& from, const std::vector<NodeId>& replicas) {
  const NodeMap map = [&replicas](NodeId id) {
    return id.is_client() || id.index() >= replicas.size() ? id : replicas[id.index()];
  };
  Scenario to = Renumbered(from, map);
  for (Step& step : to.steps) {
    if (auto* heal = std::get_if<Heal>(&step.action)) Remap(map, heal->links);
  }
  return to;
}

std::optional<Scenario> OnFewerReplicas(const Scenario& from, std::uint16_t size) {
  if (!from.byzantine.twins.empty()) return std::nullopt;  // they must stay the last
  std::map<NodeId, NodeId> places;
  Renumbered(from, [&places](NodeId id) { return places[id] = id; });
  std::uint16_t spare = 0;
  for (auto& [id, place] : places) {
    if (id.is_client() || id.index() < size) continue;
    while (places.contains(NodeId::Replica(spare))) ++spare;
    if (spare >= size) return std::nullopt;
    place = NodeId::Replica(spare++);
  }
  if (spare == 0) return std::nullopt;
  Scenario to = Renumbered(from, [&places](NodeId id) { return places.at(id); });
  to.replicas = size;
  return to;
}

}  // namespace stampede::scenario::edits
