#include "stampede/scenarios/internal/roles.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/scenarios/internal/layout_json.h"
#include "stampede/scenarios/internal/step_reader.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

enum CastRole : std::uint8_t {
  kThatLeader,
  kThatFollower,
  kTheLeader,
  kAFollower,
  kAnotherFollower
};
constexpr std::array<std::string_view, 5> kCastRoles = {
    "that leader", "that follower", "the leader", "a follower", "another follower"};

// A role is no part of a string in quotes, or of the name of a mark or status: "reached lost the
// leader".
bool CanNameNode(std::string_view before) {
  if (std::ranges::count(before, '"') % 2 != 0) return false;
  for (const std::string_view joint : {" and ", " or "}) {
    if (const std::size_t at = before.rfind(joint); at != std::string_view::npos)
      before.remove_prefix(at + joint.size());
  }
  const std::string term = " " + std::string(before);
  return std::ranges::none_of(
      std::array{" reached ", " mark ", " is ", " are "},
      [&](const char* word) { return term.find(word) != std::string::npos; });
}

// Returns whether `value` named the role.
bool PutNode(Json& value, std::string_view role, NodeId node) {
  bool named = false;
  if (value.is_array()) {
    for (Json& element : value) named |= PutNode(element, role, node);
  }
  if (!value.is_string()) return named;
  auto& text = value.get_ref<std::string&>();
  for (std::size_t at = text.find(role); at != std::string::npos; at = text.find(role, at + 1)) {
    if ((at > 0 && text[at - 1] != ' ' && text[at - 1] != '>') ||
        !CanNameNode(std::string_view(text).substr(0, at)))
      continue;
    text.replace(at, role.size(), node.ToString());
    named = true;
  }
  return named;
}

bool PutNodeInStep(Json& step, std::string_view role, NodeId node) {
  bool named = false;
  for (const auto& item : step.items()) {
    if (!IsWithoutNodes(item.key(), item.value())) named |= PutNode(item.value(), role, node);
  }
  return named;
}

// Of a group, the one with the highest term: a deposed leader may still believe that it leads.
absl::StatusOr<NodeId> FindLeader(const CheckedRun& run) {
  std::optional<NodeId> leader;
  const ClusterLayout layout = run.layout();
  for (const NodeId id : ReplicaSet::First(run.slots().replicas)) {
    const ReplicaSummary& summary = run.summaries()[id.index()];
    if (!run.IsUp(id) || !summary.leading) continue;
    if (leader.has_value() && !layout.GroupOf(id).members().Contains(*leader))
      return absl::FailedPreconditionError("several groups have a leader: name the replica");
    const ReplicaSummary& best = run.summaries()[leader.value_or(id).index()];
    if (!leader.has_value() ||
        std::pair(summary.epoch, summary.term) > std::pair(best.epoch, best.term))
      leader = id;
  }
  if (leader.has_value()) return *leader;
  return absl::FailedPreconditionError(
      R"(no replica is the leader now: wait with {"until": "any is primary"})");
}

absl::StatusOr<NodeId> FindFollower(std::optional<NodeId> other, std::uint64_t draw,
                                    const CheckedRun& run) {
  const auto leader = FindLeader(run);
  if (!leader.ok() && run.layout().size() > 1) return leader;
  std::vector<NodeId> followers;
  for (const NodeId id : run.layout().GroupOf(leader.value_or(NodeId::Replica(0))).members()) {
    const ReplicaSummary& summary = run.summaries()[id.index()];
    if (run.IsUp(id) && summary.member && !summary.leading && id != other) followers.push_back(id);
  }
  if (followers.empty()) return absl::FailedPreconditionError("there is no such replica now");
  return followers[Below(draw, followers.size())];
}

// See Step::written_items.
std::vector<std::uint32_t> WrittenItems(const Json& step, const ClusterLayout& layout) {
  for (const auto& entry : step.items()) {
    if (entry.key() == "partition" || IsWithoutNodes(entry.key(), entry.value())) continue;
    const Json list = entry.value().is_array() ? entry.value() : Json::array({entry.value()});
    std::vector<std::uint32_t> items;
    for (std::uint32_t i = 0; i < list.size(); ++i) {
      const Json numbered = StepWithNumbers(Json::object({{entry.key(), list[i]}}), layout);
      items.insert(items.end(), numbered.front().size(), i);
    }
    if (items.size() > list.size()) return items;
  }
  return {};
}

}  // namespace

absl::StatusOr<scenario::Step> ReadStepWithRoles(const Json& json, const std::string& where,
                                                 const Vocabulary& vocabulary,
                                                 const ClusterLayout& layout) {
  Json numbered = json;
  bool has_roles = false;
  for (std::size_t role = 0; role < kCastRoles.size() && json.is_object(); ++role) {
    const NodeId stand_in = NodeId::Replica(
        static_cast<std::uint16_t>(role % std::max<std::size_t>(1, layout.replicas())));
    has_roles |= PutNodeInStep(numbered, kCastRoles[role], stand_in);
  }
  auto step = ReadStep(StepWithNumbers(numbered, layout), where, vocabulary);
  if (step.ok() && layout.is_declared()) step->written_items.value = WrittenItems(numbered, layout);
  if (!step.ok() || !has_roles) return step;
  if (!vocabulary.summarizes)
    return absl::InvalidArgumentError(
        where + ": the protocol does not report its leader, so name the replica");
  for (const char* trigger : {"when", "after"}) {
    if (json.contains(trigger) && json[trigger] != numbered[trigger])
      return absl::InvalidArgumentError(where + "/" + trigger +
                                        R"(: a trigger cannot name a role; use "until")");
  }
  step->with_roles = JsonLine(json);
  return step;
}

absl::StatusOr<scenario::Action> RoleCast::ActionOf(const scenario::Step& step, std::uint64_t draw,
                                                    const Vocabulary& vocabulary,
                                                    const CheckedRun& run) {
  Json json = *ParseJson(step.with_roles);
  for (std::size_t role = 0; role < kCastRoles.size(); ++role) {
    if (Json tried = json; !PutNodeInStep(tried, kCastRoles[role], NodeId())) continue;
    std::optional<NodeId>& known = role == kThatLeader || role == kTheLeader ? leader_ : follower_;
    absl::StatusOr<NodeId> node = absl::FailedPreconditionError("no earlier step has named one");
    if (role == kTheLeader) {
      node = FindLeader(run);
    } else if (role == kAFollower || role == kAnotherFollower) {
      node = FindFollower(role == kAFollower ? std::nullopt : follower_, Mix(draw, role), run);
    } else if (known.has_value()) {
      node = *known;
    }
    if (!node.ok())
      return absl::FailedPreconditionError(std::string(kCastRoles[role]) + ": " +
                                           std::string(node.status().message()));
    if (role != kAnotherFollower) known = *node;
    PutNodeInStep(json, kCastRoles[role], *node);
  }
  auto cast = ReadStep(StepWithNumbers(json, run.layout()), "", vocabulary);
  if (!cast.ok()) return cast.status();
  return std::move(cast->action);
}

}  // namespace stampede::internal
