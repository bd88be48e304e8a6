#include "stampede/core/groups/layout.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/process/check.h"
#include "stampede/core/text/suggest.h"

namespace stampede {
namespace {

constexpr LayoutRole kRoleOfAll = {.name = "replicas", .size = {1, 64}};

std::string RangeText(const GroupSizeRange& size) {
  return size.least == size.most ? absl::StrCat(size.least)
                                 : absl::StrCat(size.least, "..", size.most);
}

}  // namespace

bool ReplicaGroup::Is(std::string_view role_name) const {
  if (role->name == role_name) return true;
  STAMPEDE_CHECK(
      std::ranges::any_of(all_roles, [&](const LayoutRole& one) { return one.name == role_name; }),
      "the layout has the role that a step asks for");
  return false;
}

std::string ReplicaGroup::name() const {
  return std::string(role->name) + (is_only ? "" : std::to_string(index));
}

ClusterLayout ClusterLayout::Sized(const GroupSizes& sizes, std::uint16_t replicas) const {
  ClusterLayout sized = *this;
  if (roles_.empty()) {
    sized.count_ = 1;
    sized.first_[1] = replicas;
    return sized;
  }
  GroupSizes given = sizes;
  int left = replicas;
  for (std::size_t i = 0; i < count_; ++i) {
    if (sizes[i] == 0) given[i] = static_cast<std::uint8_t>(roles_[entries_[i].row].size.least);
    left -= given[i];
  }
  for (int before = 0; left > 0 && left != before;) {
    before = left;
    for (std::size_t i = 0; i < count_ && left > 0; ++i) {
      if (sizes[i] != 0 || given[i] == roles_[entries_[i].row].size.most) continue;
      ++given[i];
      --left;
    }
  }
  for (std::size_t i = 0; i < count_; ++i)
    sized.first_[i + 1] = static_cast<std::uint16_t>(sized.first_[i] + given[i]);
  return sized;
}

GroupSizes ClusterLayout::sizes() const {
  GroupSizes sizes{};
  for (std::size_t i = 0; i < count_ && is_declared(); ++i)
    sizes[i] = static_cast<std::uint8_t>(first_[i + 1] - first_[i]);
  return sizes;
}

absl::Status ClusterLayout::Validate(std::uint16_t replicas) const {
  if (!is_declared()) return absl::OkStatus();
  for (const ReplicaGroup group : *this) {
    if (group.size >= group.role->size.least && group.size <= group.role->size.most) continue;
    return absl::InvalidArgumentError(absl::StrCat(
        group.name(), " has ", RangeText(group.role->size), " replicas, not ", group.size));
  }
  if (replicas == this->replicas()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(replicas, " replicas do not fit the layout, ",
                                                 ShowRoles(roles_), ": the nearest is ",
                                                 this->replicas(), ", as ", ToString()));
}

ReplicaGroup ClusterLayout::operator[](std::size_t number) const {
  STAMPEDE_CHECK(number < count_, "the layout has a group of this number");
  const Entry& entry = entries_[number];
  return {is_declared() ? &roles_[entry.row] : &kRoleOfAll,
          static_cast<std::uint8_t>(number),
          entry.index,
          first_[number],
          static_cast<std::uint16_t>(first_[number + 1] - first_[number]),
          entry.is_only,
          roles_};
}

ReplicaGroup ClusterLayout::GroupOf(NodeId replica) const {
  STAMPEDE_CHECK(!replica.is_client(), "only a replica has a group");
  std::size_t number = 0;
  while (number < count_ && replica.index() >= first_[number + 1]) ++number;
  return (*this)[number];
}

ReplicaGroup ClusterLayout::Group(std::string_view role, std::size_t index) const {
  std::size_t number = 0;
  while (number < count_ && (entries_[number].index != index || !(*this)[number].Is(role)))
    ++number;
  STAMPEDE_CHECK(number < count_, "the layout has the role and the group that a step asks for");
  return (*this)[number];
}

std::size_t ClusterLayout::CountGroups(std::string_view role) const {
  std::size_t count = 0;
  for (const ReplicaGroup group : *this) count += group.Is(role) ? 1u : 0u;
  return count;
}

ReplicaSet ClusterLayout::MembersOf(std::string_view name) const {
  ReplicaSet members;
  for (const ReplicaGroup group : *this) {
    if (!name.empty() && (group.IsCalled(name) || group.role->zone == name))
      members = members | group.members();
  }
  return members;
}

std::string ClusterLayout::NameOf(NodeId node) const {
  if (!is_declared() || node.is_client() || node.index() >= replicas()) return node.ToString();
  const ReplicaGroup group = GroupOf(node);
  if (group.role->size.most == 1) return group.name();
  return group.name() + ".r" + std::to_string(group.PlaceOf(node));
}

std::optional<NodeId> ClusterLayout::Parse(std::string_view name) const {
  for (const NodeId replica : ReplicaSet::First(is_declared() ? replicas() : 0)) {
    if (NameOf(replica) == name) return replica;
  }
  return NodeId::Parse(name);
}

std::string ClusterLayout::ToString() const {
  std::string text;
  for (const ReplicaGroup group : *this) {
    absl::StrAppend(&text, text.empty() ? "" : ", ", group.name());
    if (group.role->size.most > 1) absl::StrAppend(&text, " of ", group.size);
  }
  return text;
}

std::string ShowRoles(std::span<const LayoutRole> roles) {
  std::string text;
  for (const ReplicaGroup group : ClusterLayout(roles, {}, 0)) {
    absl::StrAppend(&text, text.empty() ? "" : ", ", group.name());
    if (group.role->size.most > 1) absl::StrAppend(&text, " of ", RangeText(group.role->size));
    if (!group.role->zone.empty()) absl::StrAppend(&text, " in ", std::string(group.role->zone));
  }
  return text;
}

absl::Status SetGroupSize(std::span<const LayoutRole> roles, std::string_view name,
                          std::uint64_t size, GroupSizes& sizes) {
  if (roles.empty()) return absl::InvalidArgumentError("the protocol declares no groups");
  std::vector<std::string> names;
  bool found = false;
  for (const ReplicaGroup group : ClusterLayout(roles, {}, 0)) {
    names.push_back(group.name());
    if (!group.IsCalled(name)) continue;
    const GroupSizeRange range = group.role->size;
    if (size < static_cast<std::uint64_t>(range.least) ||
        size > static_cast<std::uint64_t>(range.most)) {
      return absl::InvalidArgumentError(
          absl::StrCat(group.name(), " has ", RangeText(range), " replicas, not ", size));
    }
    sizes[group.number] = static_cast<std::uint8_t>(size);
    found = true;
  }
  if (found) return absl::OkStatus();
  return absl::InvalidArgumentError("there is no group '" + std::string(name.substr(0, 64)) + "'" +
                                    Suggestion(name, names));
}

GroupSizes DrawGroupSizes(std::uint64_t key, std::span<const LayoutRole> roles, GroupSizes fixed,
                          std::optional<std::uint16_t> total) {
  const ClusterLayout least(roles, fixed, 0);
  GroupSizes sizes = least.sizes();
  std::vector<std::size_t> room;  // a group for each replica that it can gain
  for (const ReplicaGroup group : least) {
    if (fixed[group.number] != 0 || roles.empty()) continue;
    const GroupSizeRange range = group.role->size;
    room.insert(room.end(), static_cast<std::size_t>(range.most - range.least), group.number);
    if (total.has_value()) continue;
    sizes[group.number] =
        static_cast<std::uint8_t>(Between(SubKey(key, group.name()), range.least, range.most));
  }
  for (std::uint16_t count = least.replicas(); count < total.value_or(0) && !room.empty();
       ++count) {
    std::swap(room[Below(Draw(key, count), room.size())], room.back());
    ++sizes[room.back()];
    room.pop_back();
  }
  return sizes;
}

}  // namespace stampede
